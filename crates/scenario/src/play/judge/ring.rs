//! Judges claims about a whole ring: the keys that a line moved, and its balance.

use view::lens::ring::{Key, Ring, count, percent};

use super::Verdict;
use crate::play::playhead::Playhead;
use crate::problem::Problem;
use crate::story::cast::MemberId;
use crate::story::claim::{KeySet, RingClaim};
use crate::story::nodes::{Node, Nodes};

/// The largest share of a balanced ring, against a fair one.
const BALANCED_PPM_MAX: u32 = 1_250_000;

/// The number of a server's keys, and of all keys.
pub fn keys_of(playhead: &Playhead, node: MemberId) -> Option<(usize, usize)> {
    let ring = playhead.ring(None).ok()?;
    Some((ring.keys.iter().filter(|key| playhead.owner_in(&ring, key) == Some(node)).count(), ring.keys.len()))
}

pub(super) fn judge(playhead: &Playhead, claim: &RingClaim) -> Result<Verdict, Problem> {
    let ring = playhead.ring(None)?;
    let (keys, is_move, target) = match claim {
        RingClaim::Balanced => return Ok(balance(&ring)),
        RingClaim::Holders { key, servers } => return holders(playhead, &ring, key, servers),
        RingClaim::Moves { keys, is_move, target } => (keys, is_move, target),
    };

    let server_index = |node: &Node| {
        let member = &playhead.cast[playhead.node(node)?];
        let index = ring.servers.iter().position(|server| server.name == member.id);
        index.ok_or_else(|| Problem::in_run(format!("{} is no server of the ring", member.name)))
    };
    let target = target.as_ref().map(server_index).transpose()?;
    let has_moved = |key: &&Key| key.previous != ring.owner(key);
    let fits = |key: &&Key| has_moved(key) == *is_move && (target.is_none() || ring.owner(key) == target);
    let moved: Vec<_> = ring.keys.iter().filter(has_moved).collect();
    // As in the picture, the keys that were written after the change do not count.
    let counted = || ring.keys.iter().filter(|key| !key.is_new);
    let total = counted().count();
    let percent = (100 * moved.len()).checked_div(total).unwrap_or(0);
    let summary = format!("the last change moved {} of {} ({percent}%)", moved.len(), count(total, "key"));

    Ok(match keys {
        KeySet::Amount(bound) => Verdict::new(bound.admits_part(counted().filter(fits).count(), total), summary),
        KeySet::OnlyOf(nodes) => {
            let sources: Vec<usize> = nodes.iter().map(server_index).collect::<Result<_, _>>()?;
            let is_theirs = |key: &Key| key.previous.is_some_and(|owner| sources.contains(&owner));
            let summary = match moved.iter().find(|key| !is_theirs(key)) {
                Some(other) => format!("{summary}, such as {}", describe_move(playhead, &ring, other)),
                None => summary,
            };
            Verdict::new(!moved.is_empty() && moved.iter().all(|key| is_theirs(key) && fits(key)), summary)
        }
        KeySet::One(name) => {
            let key = find_key(&ring, name)?;
            let owner = &playhead.cast[playhead.owner(name)?].name;
            Verdict::new(fits(&key), format!("it {} {owner}", if has_moved(&key) { "moved to" } else { "stayed on" }))
        }
    })
}

/// A key with its former owner: "cpu from Oak".
fn describe_move(playhead: &Playhead, ring: &Ring, key: &Key) -> String {
    match key.previous.and_then(|owner| playhead.cast.with_id(&ring.servers[owner].name)) {
        Some(owner) => format!("{} from {}", key.name, playhead.cast[owner].name),
        None => key.name.clone(),
    }
}

fn balance(ring: &Ring) -> Verdict {
    let (largest_ppm, _) = ring.newest().spread_ppm();
    Verdict::new(
        largest_ppm <= BALANCED_PPM_MAX,
        format!("the largest share is {} of a fair one", percent(largest_ppm)),
    )
}

/// Compares some servers with the running ones that store a key.
fn holders(playhead: &Playhead, ring: &Ring, name: &str, servers: &Nodes) -> Result<Verdict, Problem> {
    let key = find_key(ring, name)?;
    let cast = &playhead.cast;
    let actual: Vec<MemberId> =
        ring.holders(key).iter().filter_map(|&it| cast.with_id(&ring.servers[it].name)).collect();
    let claimed = playhead.nodes(servers)?;

    let is_same = actual.iter().all(|it| claimed.contains(it)) && claimed.iter().all(|it| actual.contains(it));
    let evidence = match actual.len() {
        0 => format!("no running server holds {name}"),
        1 => format!("only {} holds {name}", cast.names(&actual)),
        _ => format!("{} hold {name}", cast.names(&actual)),
    };
    Ok(Verdict::new(is_same, evidence))
}

fn find_key<'a>(ring: &'a Ring, name: &str) -> Result<&'a Key, Problem> {
    let known = || ring.keys.iter().map(|key| key.name.as_str()).collect::<Vec<_>>();
    ring.keys.iter().find(|key| key.name == name).ok_or_else(|| Problem::unknown("key", name, &known()))
}
