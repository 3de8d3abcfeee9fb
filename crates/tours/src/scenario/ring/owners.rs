//! Finds the owners of keys, and checks claims about them.

use view::lens::ring::{Key, Query, Ring, count};

use crate::scenario::bound::Bound;
use crate::scenario::cast::MemberId;
use crate::scenario::phrase::{self, skip, unquoted};
use crate::scenario::playhead::Playhead;
use crate::scenario::problem::Problem;
use crate::scenario::vocabulary::means;

/// The ring as the picture shows it, with a key looked up or none.
pub(super) fn ring(playhead: &Playhead, key: Option<&str>) -> Result<Ring, Problem> {
    playhead
        .session
        .ask(&Query { known: None, key: key.map(str::to_owned) })
        .ok_or_else(|| Problem::new("this lab has no ring"))
}

fn owner_in(ring: &Ring, key: &Key, playhead: &Playhead) -> Option<MemberId> {
    playhead.cast.with_id(&ring.servers[ring.owner(key)?].name)
}

pub(super) fn owner(key: &str, playhead: &Playhead) -> Result<MemberId, Problem> {
    let ring = ring(playhead, Some(unquoted(key)))?;
    let asked = ring.asked.as_ref().ok_or_else(|| Problem::new(format!("the key \"{key}\" is empty or too long")))?;
    owner_in(&ring, asked, playhead).ok_or_else(|| Problem::in_run(format!("no server owns {key}")))
}

/// Replaces each `owner of KEY` by that server's name.
pub(super) fn with_owners_named(text: &str, playhead: &Playhead) -> Result<String, Problem> {
    let Some(&(before, rest)) = phrase::splits(text, "owner of ").first() else { return Ok(text.to_owned()) };
    let (key, rest) = rest.split_at(rest.find([' ', ',']).unwrap_or(rest.len()));
    let (name, space) = (&playhead.cast[owner(key, playhead)?].name, if rest.starts_with(' ') { " " } else { "" });
    Ok(format!("{before} {name}{space}{}", with_owners_named(rest.trim_start(), playhead)?).trim().to_owned())
}

/// Reads `no keys`, `some keys` or `fewer than 40% of the keys`.
pub(super) fn key_count(text: &str) -> Option<Bound> {
    let text = text
        .replace("few keys", "under half keys")
        .replace("most keys", "over half keys")
        .replace("all keys", "100% keys");
    let (bound, noun) = Bound::take(&text).unwrap_or_else(|| match phrase::after(&text, "no") {
        Some(noun) => (Bound::NONE, noun.to_owned()),
        None => (Bound::SOME, text.clone()),
    });
    (means("keys", &noun) && phrase::after(&text, "key").is_none()).then_some(bound)
}

/// Checks `X has N keys`, `X owns KEY` or `owner of KEY is X`, and returns whether the claim is one of these.
pub(super) fn check(claim: &str, playhead: &Playhead) -> Result<bool, Problem> {
    let (claim, cast) = (skip(skip(claim, &["that"]), &["the"]), &playhead.cast);
    let split = |words: &[&str]| words.iter().find_map(|word| phrase::splits(claim, word).pop());
    let owner_is = split(&[" is "]).filter(|(_, node)| cast.named(node).is_some());
    let key_first = owner_is
        .and_then(|(subject, node)| Some((phrase::after(subject, "owner of")?, node)))
        .or_else(|| split(&[" belongs to ", " is on ", " is owned by ", " maps to ", " goes to ", " on "]));
    let Some((node, object)) = key_first.map(|(key, node)| (node, key)).or_else(|| split(&[" owns ", " has "])) else {
        return Ok(false);
    };
    let node = cast.find(&with_owners_named(node, playhead)?)?;
    let refuted = |actual: String| Err(Problem::in_run(format!("expected \"{claim}\", but {actual}")));
    if let Some(bound) = key_count(object) {
        let ring = ring(playhead, None)?;
        let actual = ring.keys.iter().filter(|key| owner_in(&ring, key, playhead) == Some(node)).count();
        return if bound.admits_part(actual, ring.keys.len()) {
            Ok(true)
        } else {
            refuted(format!("{} has {}", cast[node].name, count(actual, "key")))
        };
    }
    if object.ends_with(" keys") {
        return Err(Problem::new("a number is missing: `expect A has at least 3 keys`"));
    }
    for key in phrase::items(&object.replace(" and ", ",")) {
        let actual = owner(phrase::after(key, "key").filter(|it| !it.is_empty()).unwrap_or(key), playhead)?;
        if actual != node {
            return refuted(format!("{} owns {key}", cast[actual].name));
        }
    }
    Ok(true)
}
