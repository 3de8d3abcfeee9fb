//! Compares two events of a space-time diagram by wall, Lamport, vector and hybrid clocks.
//!
//! If the algorithm keeps its own clocks, their readings are used even when they are wrong.
//! Otherwise each clock is derived from the diagram, as if every process had kept it.

use std::collections::VecDeque;

use algorithms::clocks::{Hybrid, HybridClock, Order};
use sim::clock::{WALL_AT_START_US, since_start_us};
use view::lens::comparison::{Accuracy, Clock, ClockVerdict, ComparedEvent, Comparison, Component};
use view::lens::space_time::{Event, Relation, SpaceTime, Stamp, reading_ms};

/// Compares two events. Returns `None` if either does not exist.
#[must_use]
pub fn compare(diagram: &SpaceTime, first: u32, second: u32) -> Option<Comparison> {
    let (a, b) = (diagram.events.get(first as usize)?, diagram.events.get(second as usize)?);
    let relation = diagram.relation(first, second);
    let has_own_clocks = diagram.events.iter().any(|event| !event.stamp.vector.is_empty());
    let [stamp_a, stamp_b] =
        if has_own_clocks { [a.stamp.clone(), b.stamp.clone()] } else { derive_stamps(diagram, [first, second]) };
    let name = |event: &Event| diagram.processes.get(event.process as usize).cloned().unwrap_or_default();
    let picked =
        |number: u32, event: &Event| ComparedEvent { event: number, process: name(event), label: event.label.clone() };
    let components = components(&diagram.processes, &stamp_a, &stamp_b, has_own_clocks);
    let mut clocks = Vec::new();
    if let (Some(wall_a), Some(wall_b)) = (stamp_a.wall_us, stamp_b.wall_us) {
        clocks.push(compare_wall((a, wall_a, &name(a)), (b, wall_b, &name(b)), relation));
    }
    if let (Some(x), Some(y)) = (stamp_a.lamport, stamp_b.lamport) {
        let readings = format!("{x} {} {y}", sign(Order::total(&x, &y)));
        clocks.push(compare_scalar(Clock::Lamport, Order::total(&x, &y), readings, relation));
    }
    if !stamp_a.vector.is_empty() && !stamp_b.vector.is_empty() {
        clocks.push(compare_vector(&components, diagram.processes.len(), relation));
    }
    if let (Some(x), Some(y)) = (stamp_a.hybrid, stamp_b.hybrid) {
        let readings = format!("{} {} {}", hybrid_text(x), sign(Order::total(&x, &y)), hybrid_text(y));
        clocks.push(compare_scalar(Clock::Hybrid, Order::total(&x, &y), readings, relation));
    }
    let chain = match relation {
        Relation::Before => causal_chain(diagram, first, second),
        Relation::After => causal_chain(diagram, second, first),
        Relation::Equal | Relation::Concurrent => Vec::new(),
    };
    let sentence = sentence(diagram, relation, &chain, &components);
    let (first, second) = (picked(first, a), picked(second, b));
    Some(Comparison { first, second, relation, clocks, components, sentence, chain })
}

/// Finds the latest message that, by the wall clocks at its two ends, arrived before it was sent.
/// Returns its send and receive events.
#[must_use]
pub fn wall_reversal(diagram: &SpaceTime) -> Option<(u32, u32)> {
    let wall_us = |event: u32| diagram.events.get(event as usize)?.stamp.wall_us;
    let reversed =
        |&(from, to): &(u32, u32)| wall_us(from).zip(wall_us(to)).is_some_and(|(sent, arrived)| arrived < sent);
    diagram
        .messages
        .iter()
        .filter_map(|message| message.from.zip(message.to))
        .filter(reversed)
        .max_by_key(|(_, to)| *to)
}

/// Derives the timestamps that two events would have if every process kept all the clocks.
fn derive_stamps(diagram: &SpaceTime, pair: [u32; 2]) -> [Stamp; 2] {
    let lamport = diagram.logical_steps();
    let timed = diagram.events.iter().all(|event| event.stamp.wall_us.is_some());
    let hybrid = if timed { hybrid_readings(diagram) } else { Vec::new() };
    pair.map(|number| {
        let mut counts = vec![0u64; diagram.processes.len()];
        let past = diagram.past(number);
        for (other, event) in diagram.events.iter().enumerate() {
            if (past[other] || other == number as usize)
                && let Some(count) = counts.get_mut(event.process as usize)
            {
                *count += 1;
            }
        }
        let vector = diagram.processes.iter().cloned().zip(counts).filter(|(_, count)| *count > 0);
        Stamp {
            wall_us: diagram.events[number as usize].stamp.wall_us,
            lamport: Some(u64::from(lamport[number as usize]) + 1),
            vector: vector.collect(),
            hybrid: hybrid.get(number as usize).map(|reading| (since_start_us(reading.wall_us), reading.count)),
        }
    })
}

fn hybrid_readings(diagram: &SpaceTime) -> Vec<Hybrid> {
    let mut clocks = vec![HybridClock::default(); diagram.processes.len()];
    let mut sent = vec![None; diagram.events.len()];
    for message in &diagram.messages {
        if let Some(to) = message.to.and_then(|to| sent.get_mut(to as usize)) {
            *to = message.from.or(*to);
        }
    }
    let mut readings: Vec<Hybrid> = Vec::with_capacity(diagram.events.len());
    for (event, sent) in diagram.events.iter().zip(sent) {
        let wall_us = WALL_AT_START_US.saturating_add_signed(event.stamp.wall_us.unwrap_or(0));
        let attached = sent.and_then(|from| readings.get(from as usize)).copied();
        let reading = match (clocks.get_mut(event.process as usize), attached) {
            (Some(clock), Some(attached)) => clock.receive(attached, wall_us),
            (Some(clock), None) => clock.tick(wall_us),
            (None, _) => Hybrid { wall_us, count: 0 },
        };
        readings.push(reading);
    }
    readings
}

fn components(processes: &[String], a: &Stamp, b: &Stamp, in_line_order: bool) -> Vec<Component> {
    let mut all: Vec<Component> = Vec::new();
    for (process, count) in &a.vector {
        all.push(Component { process: process.clone(), first: *count, second: 0 });
    }
    for (process, count) in &b.vector {
        match all.iter_mut().find(|component| component.process == *process) {
            Some(component) => component.second = *count,
            None => all.push(Component { process: process.clone(), first: 0, second: *count }),
        }
    }
    // A short vector is written without names, so it needs an entry for every process, as in the diagram.
    if !all.is_empty() && processes.len() <= INLINE_ENTRIES_MAX {
        for process in processes {
            if all.iter().all(|component| component.process != *process) {
                all.push(Component { process: process.clone(), first: 0, second: 0 });
            }
        }
    }
    all.sort_by(|a, b| a.process.len().cmp(&b.process.len()).then_with(|| a.process.cmp(&b.process)));
    // A process's own vectors read as they do beside its events, in the order of the diagram's lines.
    if in_line_order {
        all.sort_by_key(|it| processes.iter().position(|name| *name == it.process).unwrap_or(usize::MAX));
    }
    all
}

const fn sign(order: Order) -> &'static str {
    match order {
        Order::Before => "<",
        Order::After => ">",
        Order::Equal => "=",
        Order::Concurrent => "∥",
    }
}

/// Compares two wall-clock readings. Wall clocks report an order even for concurrent events.
fn compare_wall(
    (a, wall_a, at_a): (&Event, i64, &str),
    (b, wall_b, at_b): (&Event, i64, &str),
    relation: Relation,
) -> ClockVerdict {
    let order = Order::total(&wall_a, &wall_b);
    let by = duration_text(wall_a.abs_diff(wall_b));
    let verdict = match order {
        Order::Before => format!("before, by {by}"),
        Order::After => format!("after, by {by}"),
        Order::Equal | Order::Concurrent => "the same".to_owned(),
    };
    // Concurrent events have no causal order, so judge by true time.
    let truth = match relation {
        Relation::Before => Order::Before,
        Relation::After => Order::After,
        Relation::Equal => Order::Equal,
        Relation::Concurrent => Order::total(&a.time_us, &b.time_us),
    };
    let ahead = |wall_us: i64, event: &Event| i128::from(wall_us) - i128::from(event.time_us);
    let skew = ahead(wall_a, a) - ahead(wall_b, b);
    let (accuracy, why) = if order == truth {
        let why = if relation == Relation::Concurrent { "right by chance" } else { "right, this time" };
        (Accuracy::Inconclusive, why.to_owned())
    } else if order == Order::Equal {
        (Accuracy::Inconclusive, "cannot tell".to_owned())
    } else {
        let (slow, fast) = if skew > 0 { (at_b, at_a) } else { (at_a, at_b) };
        let skew = duration_text(skew.unsigned_abs().min(u128::from(u64::MAX)) as u64);
        (Accuracy::Wrong, format!("lies: {slow} is {skew} behind {fast}"))
    };
    let readings = format!("{} {} {}", reading_ms(wall_a), sign(order), reading_ms(wall_b));
    ClockVerdict { clock: Clock::Wall, readings, verdict, accuracy, why }
}

/// Compares two readings of a totally ordered logical clock.
///
/// An effect always has a larger reading than its cause. So C(a) < C(b) implies only that b did not
/// happen before a, and C(a) = C(b) implies that two distinct events are concurrent.
fn compare_scalar(clock: Clock, order: Order, readings: String, relation: Relation) -> ClockVerdict {
    let contradicts = matches!(
        (relation, order),
        (Relation::Before, Order::After | Order::Equal) | (Relation::After, Order::Before | Order::Equal)
    );
    let verdict = match order {
        Order::Before => "not after",
        Order::After => "not before",
        Order::Equal | Order::Concurrent if relation == Relation::Equal => "equal",
        Order::Equal | Order::Concurrent => "concurrent",
    };
    let (accuracy, why) = match (contradicts, relation, order) {
        (true, Relation::Before, _) => (Accuracy::Wrong, "lies: it was before"),
        (true, ..) => (Accuracy::Wrong, "lies: it was after"),
        (false, Relation::Equal, _) => (Accuracy::Exact, "the same event"),
        (false, Relation::Concurrent, Order::Equal) => (Accuracy::Exact, "equal at two events"),
        (false, Relation::Concurrent, _) => (Accuracy::Inconclusive, "unequal: cannot say “concurrent”"),
        (false, ..) => (Accuracy::Inconclusive, "and that is all it says"),
    };
    ClockVerdict { clock, readings, verdict: verdict.to_owned(), accuracy, why: why.to_owned() }
}

/// The longest vector that fits on one line.
const INLINE_ENTRIES_MAX: usize = 4;

fn compare_vector(components: &[Component], process_count: usize, relation: Relation) -> ClockVerdict {
    let less = components.iter().any(|component| component.first < component.second);
    let more = components.iter().any(|component| component.first > component.second);
    let reported = match (less, more) {
        (false, false) => Relation::Equal,
        (true, false) => Relation::Before,
        (false, true) => Relation::After,
        (true, true) => Relation::Concurrent,
    };
    let (accuracy, why) = if reported == relation {
        (Accuracy::Exact, "exact".to_owned())
    } else {
        (Accuracy::Wrong, format!("lies: {}", relation_text(relation)))
    };
    let signs = [(Relation::Equal, "="), (Relation::Before, "<"), (Relation::After, ">"), (Relation::Concurrent, "∥")];
    let sign = signs.into_iter().find(|(relation, _)| *relation == reported).map_or("", |(_, sign)| sign);
    let counts = |count: fn(&Component) -> u64| {
        let counts: Vec<String> = components.iter().map(|component| count(component).to_string()).collect();
        format!("[{}]", counts.join(" "))
    };
    // Long vectors appear only in the table.
    let readings = if components.len().max(process_count) > INLINE_ENTRIES_MAX {
        format!("{sign}, see the table")
    } else {
        format!("{} {sign} {}", counts(|component| component.first), counts(|component| component.second))
    };
    ClockVerdict { clock: Clock::Vector, readings, verdict: relation_text(reported).to_owned(), accuracy, why }
}

/// Returns the word for a happened-before relation.
#[must_use]
pub const fn relation_text(relation: Relation) -> &'static str {
    match relation {
        Relation::Before => "before",
        Relation::After => "after",
        Relation::Equal => "equal",
        Relation::Concurrent => "concurrent",
    }
}

/// Returns the shortest causal chain from one event to another.
fn causal_chain(diagram: &SpaceTime, from: u32, to: u32) -> Vec<u32> {
    let index = diagram.index();
    // Search breadth-first, backwards. Prefer messages to local predecessors, which makes the chain
    // easier to see.
    let mut next = vec![None; diagram.events.len()];
    let mut queue = VecDeque::from([to]);
    while let Some(event) = queue.pop_front() {
        if event == from {
            break;
        }
        for &cause in index.causes(event).iter().rev() {
            if cause >= from && cause != to && next[cause as usize].is_none() {
                next[cause as usize] = Some(event);
                queue.push_back(cause);
            }
        }
    }
    let mut path = vec![from];
    while let Some(event) = path.last().and_then(|&event| next[event as usize]) {
        path.push(event);
    }
    path
}

fn sentence(diagram: &SpaceTime, relation: Relation, chain: &[u32], components: &[Component]) -> String {
    let process = |number: &u32| diagram.processes[diagram.events[*number as usize].process as usize].as_str();
    match relation {
        Relation::Equal => "This is one and the same event.".to_owned(),
        Relation::Before | Relation::After => {
            let mut hops: Vec<&str> = chain.iter().map(process).collect();
            hops.dedup();
            let (earlier, later) = if relation == Relation::Before { ("first", "second") } else { ("second", "first") };
            match hops[..] {
                [alone] => format!("Both are events of {alone}; the {earlier} came before the {later}."),
                _ => format!("The {later} knows of the {earlier}, by way of {}.", hops.join(" → ")),
            }
        }
        Relation::Concurrent => {
            let names = |test: fn(&Component) -> bool| {
                let names: Vec<&str> =
                    components.iter().filter(|component| test(component)).map(|part| part.process.as_str()).collect();
                names.join(", ")
            };
            let first = names(|component| component.first > component.second);
            let second = names(|component| component.first < component.second);
            let more = match (first.as_str(), second.as_str()) {
                ("", _) | (_, "") => String::new(),
                (first, second) => format!("The first knows more of {first}, the second more of {second}. "),
            };
            format!("{more}Neither has heard of the other, so there is no order between them.")
        }
    }
}

/// Formats a duration, such as `12.5 ms` or `13.2 s`.
fn duration_text(span_us: u64) -> String {
    let (value, unit) = match span_us {
        0..1_000 => return format!("{span_us} µs"),
        1_000..10_000_000 => (span_us / 100, "ms"),
        _ => (span_us / 100_000, "s"),
    };
    let text = format!("{}.{}", value / 10, value % 10);
    format!("{} {unit}", text.trim_end_matches(".0"))
}

fn hybrid_text((wall_us, count): (i64, u64)) -> String {
    if count == 0 { reading_ms(wall_us) } else { format!("{}+{count}", reading_ms(wall_us)) }
}
