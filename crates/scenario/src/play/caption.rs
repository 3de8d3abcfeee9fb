//! The sentences for lines that have no caption.

use lab::commands::OpArg;
use lab::commands::ops::ArgKind;
use lab::narration::commands::capital;
use view::duration;
use view::lens::ring::count;

use super::judge::Judge;
use super::playhead::Playhead;
use crate::print;
use crate::problem::Problem;
use crate::story::action::{Action, Settings};
use crate::story::cast::{Cast, LEADER, MemberId};
use crate::story::claim::{Claim, NodeClaim, NodeTest, Quantifier, Word};
use crate::story::datum::{self, Kind};
use crate::story::nodes::Nodes;
use crate::story::request::{Argument, Request};
use crate::words::{is_listed, listed, third_person};

/// Describes an action that is about to be performed. A wait for a claim is described when it ends.
pub fn of_action(action: &Action, playhead: &Playhead) -> Result<Option<String>, Problem> {
    let cast = &playhead.cast;
    let sentence = |nodes: Vec<MemberId>, one: &str, many: &str| {
        format!("{} {}.", cast.names(&nodes), if cast.each_name(&nodes, |_| "").len() == 1 { one } else { many })
    };
    let name = |node| playhead.node(node).map(|node| cast[node].name.as_str());
    Ok(Some(match action {
        Action::Crash(nodes) => sentence(playhead.nodes(nodes)?, "crashes", "crash"),
        Action::Pause(nodes) => sentence(playhead.nodes(nodes)?, "pauses", "pause"),
        Action::Restart(nodes) => sentence(playhead.stopped_nodes(nodes)?, "restarts", "restart"),
        Action::Resume(nodes) => sentence(playhead.stopped_nodes(nodes)?, "resumes", "resume"),
        Action::Isolate(nodes) => sentence(playhead.nodes(nodes)?, "is cut off", "are cut off"),
        Action::Remove(nodes) => sentence(playhead.nodes(nodes)?, "leaves", "leave"),
        Action::Split { .. } => "The network splits.".to_owned(),
        Action::Cut(links) | Action::Slow(links, _) | Action::Lose(links, _) | Action::Heal(Some(links)) => {
            playhead.links(links)?.describe(&state_of_links(action), cast)
        }
        Action::Together(parts) => {
            let mut names = Vec::new();
            for links in parts.iter().filter_map(Action::links) {
                names.extend(playhead.links(links)?.iter().map(|link| link.describe(cast)));
            }
            let names: Vec<&str> = names.iter().map(String::as_str).collect();
            format!("The links {} are {}.", listed(&names), state_of_links(&parts[0]))
        }
        Action::DropNext(from, to) => format!("The next message from {} to {} will be lost.", name(from)?, name(to)?),
        Action::Heal(None) => "The network heals.".to_owned(),
        Action::Clock(node, offset_us) => {
            let direction = if *offset_us < 0 { "behind" } else { "ahead" };
            format!("{}’s clock is {} {direction}.", name(node)?, duration(offset_us.unsigned_abs()))
        }
        Action::Drift(node, ppm) => {
            format!(
                "{}’s clock runs {} {}.",
                name(node)?,
                print::share(ppm.unsigned_abs()),
                if *ppm < 0 { "slow" } else { "fast" }
            )
        }
        Action::Set(settings) => of_settings(settings),
        Action::Arrange { verb, node, .. } => format!("{} will {verb}.", cast[*node].name),
        Action::Timed(fault, length_us) => {
            let text = of_action(fault, playhead)?.unwrap_or_default();
            format!("{} for {}.", text.trim_end_matches('.'), duration(*length_us))
        }
        Action::Elect(node) => format!("{} is elected.", name(node)?),
        Action::Add(names, site) => {
            let place = cast.in_site(site.unwrap_or(0));
            match &names[..] {
                [only] => format!("{} joins{place}.", if only.is_empty() { "A server" } else { only }),
                [first, ..] if first.is_empty() => format!("{} servers join{place}.", names.len()),
                _ => format!("{} join{place}.", listed(&names.iter().map(String::as_str).collect::<Vec<_>>())),
            }
        }
        Action::Look(node, key) => match playhead.stored(playhead.node(node)?) {
            Some(mut data) => {
                data.retain(|it| it.has_key(key));
                format!("{} has {}.", name(node)?, datum::describe(&data))
            }
            None => format!("{} gives no answer.", name(node)?),
        },
        Action::Request(request) => of_request(request, playhead)?,
        Action::Wait(length_us) => format!("Time moves on by {}.", duration(*length_us)),
        Action::Settle => "The system settles.".to_owned(),
        _ => return Ok(None),
    }))
}

/// The words for what a link fault or a repair does to its links.
fn state_of_links(action: &Action) -> String {
    match action {
        Action::Slow(_, latency_us) => format!("slowed to {}", duration(*latency_us)),
        Action::Lose(_, ppm) => format!("losing {} of messages", print::share(*ppm)),
        Action::Heal(_) => "repaired".to_owned(),
        _ => "cut".to_owned(),
    }
}

fn of_settings(settings: &Settings) -> String {
    let clause = |&(param, value): &(&'static lab::input::params::ParamInfo, _)| {
        let text = print::setting(param, value);
        let title = param
            .choices()
            .iter()
            .find(|(id, _)| *id == text && param.kind() != "switch")
            .map(|(_, title)| format!("“{title}”"));
        let amount = format!("{text} {}", param.unit);
        format!("“{}” is set to {}", param.short_title(), title.as_deref().unwrap_or(amount.trim_end()))
    };
    format!("{}.", settings.iter().map(clause).collect::<Vec<_>>().join(", and "))
}

fn of_request(request: &Request, playhead: &Playhead) -> Result<String, Problem> {
    let cast = &playhead.cast;
    let find = |node: &_| playhead.node(node);
    let dispatch = request.dispatch(cast, &find)?;
    let actor = &cast[dispatch.node].name;
    let times = if request.times > 1 { format!(", {} times", request.times) } else { String::new() };
    let preposition = if request.kind() == Kind::Read { "from" } else { "to" };
    let place = dispatch.server.map(|server| format!(" {preposition} {}", cast[server].name)).unwrap_or_default();

    if let Some((verb, data)) = access(request) {
        return Ok(if cast[dispatch.node].takes_name && !cast[dispatch.node].is_client {
            format!("{actor} is asked to {verb} {data}{times}.")
        } else {
            format!("{actor} {verb}s {data}{place}{times}.")
        });
    }

    Ok(format!("{actor} {}{place}{times}.", third_person(&predicate(request, playhead)?)))
}

/// The words for a request that follow "the request": "to remove B".
pub fn purpose(request: &Request, playhead: &Playhead) -> Result<String, Problem> {
    if let Some((verb, data)) = access(request) {
        return Ok(format!("to {verb} {data}"));
    }
    Ok(match (request.op.id, &request.arguments[..]) {
        ("add-server", [Some(Argument::Node(node))]) => purpose_of_adding(playhead.node(node)?, &playhead.cast),
        _ => format!("to {}", predicate(request, playhead)?),
    })
}

pub fn purpose_of_adding(server: MemberId, cast: &Cast) -> String {
    format!("to add {}{}", cast[server].name, cast.in_site(cast.site_of(server)))
}

/// The verb and the object of a read, a write or a deletion.
fn access(request: &Request) -> Option<(&'static str, String)> {
    let datum = request.datum.as_ref()?;
    let (verb, data) = match request.kind() {
        Kind::Read => ("read", datum.key.clone()),
        Kind::Delete => ("delete", datum.key.clone()),
        _ if datum.value.is_empty() => ("write", datum.key.clone()),
        _ => ("write", datum.text()),
    };
    Some((verb, if data.is_empty() { "a value".to_owned() } else { data }))
}

/// The operation's own words for a request, in the infinitive: "transfer 10 to Bob".
fn predicate(request: &Request, playhead: &Playhead) -> Result<String, Problem> {
    let mut rest = request.op.predicate;
    if rest.is_empty() {
        let mut title = request.op.title.to_owned();
        title[..1].make_ascii_lowercase();
        return Ok(title);
    }

    let values = request.values(&playhead.cast, &|node| playhead.node(node))?;
    let mut text = String::new();
    while let Some((words, tail)) = rest.split_once('{') {
        let (placeholder, tail) = tail.split_once('}').expect("a placeholder is closed");
        let (index, noun) = placeholder.split_once(' ').unwrap_or((placeholder, ""));
        let index: usize = index.parse().expect("a placeholder begins with an argument's index");
        text += words;
        text += &argument(request.op.args[index].kind, &values[index], noun, &playhead.cast);
        rest = tail;
    }
    Ok(text + rest)
}

/// An argument, with the word from its placeholder.
fn argument(kind: ArgKind, value: &OpArg, noun: &str, cast: &Cast) -> String {
    let name = |id: &String| cast.with_id(id).map_or(id, |node| &cast[node].name).clone();
    match value {
        OpArg::Number(number) => match usize::try_from(*number) {
            Ok(amount) if !noun.is_empty() => count(amount, noun),
            _ => number.to_string(),
        },
        OpArg::Text(id) if matches!(kind, ArgKind::Node(_)) => name(id),
        OpArg::Text(text) => text.clone(),
        OpArg::Nodes(ids) => {
            let names: Vec<String> = ids.iter().map(name).collect();
            let list = listed(&names.iter().map(String::as_str).collect::<Vec<_>>());
            if noun.is_empty() || ids.len() == 1 { list } else { format!("{noun} of {list}") }
        }
    }
}

/// Describes a bound claim that has just come true.
pub fn of_claim(claim: &Claim, playhead: &Playhead) -> String {
    let cast = &playhead.cast;
    let sentence = |text: String| {
        let has_name = cast.members.iter().any(|member| text.starts_with(&member.name));
        format!("{}.", if has_name { text } else { capital(&text) })
    };
    let narrated = |event: Word| {
        let note = playhead.history.notes.iter().rfind(|note| is_listed(event.meaning, note.name))?;
        playhead.session.sentence(note.step).map(|it| format!("{}.", it.text.trim_end_matches('.')))
    };

    let described = match claim {
        Claim::Role { role, is_new } => {
            let holder = if is_listed(LEADER, role) {
                cast.leader()
            } else {
                cast.present().find(|&it| cast[it].has_role(role))
            };
            holder.map(|node| format!("{} is {}{role}.", cast[node].name, if *is_new { "the new " } else { "" }))
        }
        Claim::Event(event, count) | Claim::Node(NodeClaim { test: NodeTest::Event(event, count), .. })
            if !count.admits(0) =>
        {
            narrated(*event)
        }
        Claim::Named(_, claim) | Claim::SoFar(claim) => return of_claim(claim, playhead),
        Claim::All(claims) if !claims.is_empty() => return of_claim(&claims[claims.len() - 1], playhead),
        Claim::Any(claims) => {
            let judge = Judge::for_wait(playhead);
            claims.iter().find(|claim| judge.holds(claim)).map(|claim| of_claim(claim, playhead))
        }
        Claim::Node(it) if it.quantifier == Quantifier::Any => {
            let one = |node| {
                Claim::Node(NodeClaim { quantifier: Quantifier::All, nodes: Nodes::named([node]), ..it.clone() })
            };
            return of_claim(&Claim::Any(it.nodes.ids().unwrap_or_default().into_iter().map(one).collect()), playhead);
        }
        Claim::OneLeader => cast.leader().map(|node| format!("Only {} leads.", cast[node].name)),
        Claim::Agree(_) => Some("The copies agree.".to_owned()),
        Claim::Metric { id, .. } => {
            let mut figures = playhead.session.metrics().into_iter().zip(playhead.session.figures());
            figures
                .find(|((name, _), _)| name == id)
                .map(|(_, figure)| format!("“{}” is now {}.", figure.name, figure.text))
        }
        Claim::Node(it) => {
            let text = print::claim(claim, cast);
            // A sentence joins its last two subjects with "and".
            match (it.nodes.ids(), text.strip_prefix(&print::nodes(&it.nodes, cast))) {
                (Some(ids), Some(predicate)) => Some(sentence(format!("{}{predicate}", cast.names(&ids)))),
                _ => Some(sentence(text)),
            }
        }
        Claim::Everywhere(_) | Claim::Committed(_) | Claim::Lost(_) => Some(format!("{}.", print::claim(claim, cast))),
        Claim::Request(_) => Some(format!("The {}.", print::claim(claim, cast).trim_start_matches("all "))),
        _ => None,
    };
    described.unwrap_or_else(|| format!("Now “{}” is true.", print::claim(claim, cast)))
}
