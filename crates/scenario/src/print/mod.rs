//! Writes a typed line as its canonical text.

mod annotation;
mod claim;
mod hand;
mod names;
mod place;
mod ring_positions;

use lab::input::params::{ParamInfo, Setting};
use render::layout::reveal::Part;
use serde_json::Value;

use crate::story::action::{Action, Keys, RingAction, Settings};
use crate::story::cast::Cast;
use crate::story::event::{Event, Fate};
use crate::story::nodes::{Links, Node};
use crate::story::request::{Argument, Kind, Request};
use crate::story::{CLOCKS, Shown, Statement};
use crate::words::{first, third_person};
pub use claim::claim;
pub use hand::{ends, hand};
use names::signed;
pub use names::{datum, duration, name, node, nodes, share, word};
pub use place::{place, places};
pub use ring_positions::{placements, positions};

pub fn statement(statement: &Statement, cast: &Cast) -> String {
    let shown = |items: &[Shown]| {
        let item = |item: &Shown| match *item {
            Shown::Node(member) => node(&Node::Named(member), cast),
            Shown::Majority => "majority".to_owned(),
            Shown::Kind(ref kind) => kind.clone(),
            Shown::Part(part) => id_of(Part::ALL, part),
        };
        items.iter().map(item).collect::<Vec<_>>().join(", ")
    };
    match statement {
        Statement::Act(it) => action(it, cast),
        Statement::Expect(it) => format!("expect {}", claim(it, cast)),
        Statement::Show(items) => format!("show {}", shown(items)),
        Statement::Hide(items) => format!("hide {}", shown(items)),
        Statement::ShowClocks(clocks) if clocks.is_empty() => "show none".to_owned(),
        Statement::ShowClocks(clocks) => {
            format!("show {}", clocks.iter().map(|&part| id_of(&CLOCKS, part)).collect::<Vec<_>>().join(", "))
        }
        Statement::Annotate(it) => annotation::annotation(it, cast),
        Statement::ShowVersions(key) => format!("show versions of {}", word(key)),
        Statement::ShowSequence => "show sequence".to_owned(),
        Statement::Start => "start here".to_owned(),
        Statement::Still => "still here".to_owned(),
        Statement::Remark(_) => String::new(),
    }
}

fn id_of(table: &[(&str, Part)], part: Part) -> String {
    table.iter().find(|(_, known)| *known == part).map_or("", |(id, _)| id).to_owned()
}

pub fn action(action: &Action, cast: &Cast) -> String {
    let on = |verb: &str, list| format!("{verb} {}", nodes(list, cast));
    match action {
        Action::Crash(list) => on("crash", list),
        Action::Pause(list) => on("pause", list),
        Action::Restart(list) => on("restart", list),
        Action::Resume(list) => on("resume", list),
        Action::Recover { nodes: list, .. } => on("recover", list),
        Action::Isolate(list) => on("isolate", list),
        Action::Remove(list) | Action::Ring(RingAction::Remove(list)) => on("remove", list),
        Action::Split { sides, has_rest } => {
            let rest = (*has_rest && sides.len() > 1).then(|| "rest".to_owned());
            format!("split {}", sides.iter().map(|side| nodes(side, cast)).chain(rest).collect::<Vec<_>>().join(" | "))
        }
        Action::Lose(it, ppm) if *it == Links::everywhere() => format!("drop {} of messages", share(*ppm)),
        Action::Cut(_) | Action::Slow(..) | Action::Lose(..) | Action::Heal(Some(_)) => {
            on_links(std::slice::from_ref(action), cast)
        }
        Action::Together(parts) => on_links(parts, cast),
        Action::DropNext(from, to) => format!("drop next message from {} to {}", node(from, cast), node(to, cast)),
        Action::Heal(None) => "heal".to_owned(),
        Action::Clock(it, offset_us) => format!("clock {} {}", node(it, cast), signed(*offset_us, duration)),
        Action::Drift(it, ppm) => format!("drift {} {}", node(it, cast), signed(*ppm, share)),
        Action::Set(it) => settings(it),
        Action::Arrange { verb, node: member, .. } => format!("{verb} {}", node(&Node::Named(*member), cast)),
        Action::Timed(fault, length_us) => format!("{} for {}", self::action(fault, cast), duration(*length_us)),
        Action::Before(it, event) => format!("{} before {}", self::action(it, cast), claim(event, cast)),
        Action::Sequence(parts) => {
            let mut cast = cast.clone();
            let mut steps = Vec::new();
            for part in parts {
                steps.push(self::action(part, &cast));
                part.plan_servers(&mut cast);
            }
            steps.join(", then ")
        }
        Action::Look(it, key) if key.is_empty() => format!("read from {}", node(it, cast)),
        Action::Look(it, key) => format!("read {} from {}", word(key), node(it, cast)),
        Action::Elect(it) => format!("elect {}", node(it, cast)),
        Action::Add(names, site) | Action::Ring(RingAction::Add(names, site)) => {
            let place = site.map(|site| format!(" to {}", name(&cast.sites[site].0))).unwrap_or_default();
            match &names[..] {
                [only] if only.is_empty() => format!("add 1 server{place}"),
                [one, ..] if one.is_empty() => format!("add {} servers{place}", names.len()),
                _ => format!("add {}{place}", names.iter().map(|it| word(it)).collect::<Vec<_>>().join(", ")),
            }
        }
        Action::Request(it) if let Some(round) = it.ballot => format!("{} with ballot {round}", request(it, cast)),
        Action::Request(it) => request(it, cast),
        Action::Hand(it) => hand(it, cast),
        Action::Event(it) => event(it, cast),
        Action::Ring(RingAction::AddKeys(Keys::Count(count))) => {
            format!("add {}", view::lens::ring::count(*count, "key"))
        }
        Action::Ring(RingAction::AddKeys(Keys::Named(keys))) => {
            let key = |key: &String| if key.parse::<usize>().is_ok() { format!("\"{key}\"") } else { word(key) };
            format!("keys {}", keys.iter().map(key).collect::<Vec<_>>().join(", "))
        }
        Action::Ring(RingAction::AddAt { names, positions, site }) => {
            let place = site.map(|site| format!(" to {}", name(&cast.sites[site].0))).unwrap_or_default();
            format!("add {}{place}", placements(names.iter().map(|it| word(it)).zip(positions), "at"))
        }
        Action::Ring(RingAction::Move(moves)) => {
            format!("move {}", placements(moves.iter().map(|(server, own)| (node(server, cast), own)), "to"))
        }
        Action::Ring(RingAction::LookUp(key)) => format!("look up {}", word(key)),
        Action::Ring(RingAction::Read(key)) => format!("read {}", word(key)),
        Action::Ring(RingAction::Write(key, value)) => format!("write {}={value}", word(key)),
        Action::Ring(RingAction::Vnodes(count)) => format!("set vnodes = {count}"),
        Action::Wait(length_us) => format!("wait {}", duration(*length_us)),
        Action::Settle => "wait".to_owned(),
        Action::WaitFor(it) => format!("wait for {}", claim(it, cast)),
        Action::Say => "say".to_owned(),
    }
}

pub fn settings(settings: &Settings) -> String {
    format!("set {}", assignments(settings).join(", "))
}

/// Each setting in the form `w = 2`.
pub fn assignments(settings: &Settings) -> Vec<String> {
    settings.iter().map(|&(param, value)| format!("{} = {}", param.key, setting(param, value))).collect()
}

/// A setting's value. A range with equal ends is one number.
pub fn setting(param: &ParamInfo, value: Setting) -> String {
    amount(&param.to_json(value))
}

/// A number, or a text without its quotes.
pub fn bare(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_string(), str::to_owned)
}

/// Like [`bare`], but a range with equal ends is one number.
pub fn amount(value: &Value) -> String {
    let text = bare(value);
    match text.split_once("..") {
        Some((low, high)) if low == high => low.to_owned(),
        _ => text,
    }
}

/// One fault or repair, on the links of each part.
fn on_links(parts: &[Action], cast: &Cast) -> String {
    let list = parts.iter().filter_map(Action::links).map(|it| links(it, cast)).collect::<Vec<_>>().join(", ");
    match &parts[0] {
        Action::Slow(_, latency_us) => format!("slow {list} {}", duration(*latency_us)),
        Action::Lose(_, ppm) => format!("drop {} of messages on {list}", share(*ppm)),
        Action::Heal(_) => format!("heal {list}"),
        _ => format!("cut {list}"),
    }
}

fn links(links: &Links, cast: &Cast) -> String {
    let (from, sign) = (nodes(&links.from, cast), if links.is_one_way { "->" } else { "-" });
    links.to.as_ref().map_or_else(|| from.clone(), |to| format!("{from} {sign} {}", nodes(to, cast)))
}

fn request(request: &Request, cast: &Cast) -> String {
    // A fault reads better after its node: `Payments fails`.
    if request.is_fault() && request.subject.is_none() && request.target.is_some() {
        return self::request(&Request { subject: request.target.clone(), target: None, ..request.clone() }, cast);
    }

    let verb = first(request.phrase.verbs).replace('-', " ");
    let mut parts = match &request.subject {
        Some(subject) if verb.ends_with('s') => vec![node(subject, cast), verb],
        Some(subject) => vec![node(subject, cast), third_person(&verb)],
        None if verb.ends_with('s') => vec![verb],
        None => vec![first(request.phrase.verbs).to_owned()],
    };

    let given = request.arguments.iter().flatten().skip(usize::from(request.is_subject_argument));
    parts.extend(given.map(|argument| match argument {
        Argument::Number(number) if request.is_fault() && request.arguments.len() == 1 => format!("by {number}"),
        Argument::Number(number) => number.to_string(),
        // Without quotes, a text could read as a number, a node or a unit of work.
        Argument::Text(text) => format!("\"{text}\""),
        Argument::Node(it) => node(it, cast),
        Argument::Nodes(list) => list.iter().map(|it| node(it, cast)).collect::<Vec<_>>().join(", "),
    }));
    parts.extend(request.datum.iter().filter_map(|it| match (it.key.as_str(), it.value.as_str()) {
        ("", "") => None,
        (key, "") => Some(word(key)),
        _ => Some(datum(it)),
    }));

    let preposition = match request.kind() {
        Kind::Read => "from",
        Kind::Write => "to",
        Kind::Delete | Kind::Other => "at",
    };
    parts.extend(request.target.iter().map(|target| format!("{preposition} {}", node(target, cast))));
    parts.extend((request.times > 1).then(|| format!("{} times", request.times)));
    parts.join(" ")
}

fn event(event: &Event, cast: &Cast) -> String {
    let process = |member| node(&Node::Named(member), cast);
    let clause =
        |keyword: &str, name: &str| if name.is_empty() { String::new() } else { format!(" {keyword}{}", word(name)) };
    match event {
        Event::Local { node, name } if name.is_empty() => format!("{} ticks", process(*node)),
        Event::Local { node, name } => format!("{} does {}", process(*node), word(name)),
        Event::Send(_) | Event::Multicast(_) => {
            let it = &event.messages()[0];
            let from = process(it.from);
            let to = event.messages().iter().map(|message| process(message.to)).collect::<Vec<_>>().join(", ");
            if it.is_arrow {
                format!("{from} {} {to}", if it.fate == Fate::Lost { "-x" } else { "->" })
            } else {
                format!("{from} sends{} to {to}{}", clause("", &it.name), clause("as ", &it.send_name))
            }
        }
        Event::Receive(it) => {
            let verb = if it.is_lost { "never receives" } else { "receives" };
            let from = it.from.map(|from| format!(" from {}", process(from))).unwrap_or_default();
            let to = it.to.map(process).unwrap_or_default();
            format!("{to} {verb}{}{from}{}", clause("", &it.name), clause("as ", &it.event_name))
        }
    }
}
