//! The history of a store's clients as a pane, the same in every lab; and the histories of other labs' runs, for a pane that
//! [needs](Pane::needs) them.

use std::cell::RefCell;
use std::rc::Rc;

use check::transcript::{Transcript, Witness};
use view::pane::{Block, Does, Id, Item, Lane, Lanes, Mark, Pane, PaneInfo, Pattern, RunAt, Span};

/// Operations by client.
pub const HISTORY: PaneInfo = PaneInfo { id: "history", title: "Operations", heading: "What clients were told" };

/// So much time is shown, in µs.
const WINDOW_US: u64 = 1_000_000;

/// The pane [`HISTORY`]: the last second, and below it the witness.
#[must_use]
pub fn pane(transcript: &Transcript, now_us: u64) -> Pane {
    let found = transcript.witness.as_ref();
    let recent = |place: usize| transcript.calls[place].ended.is_none_or(|at| at.time_us + WINDOW_US >= now_us);
    let lanes = lanes(transcript, found.map_or(&[], |found| &found.calls), &recent);
    let mut pane = Pane::of([Block::Lanes(Lanes::recent("Operations of the last second", now_us, WINDOW_US, lanes))]);
    if let Some(found) = found {
        show(&mut pane, transcript, found, "Go to that moment", Does::Seek(found.time_us));
    }
    pane
}

/// Adds a witness to a pane: in words, with a button, and its operations alone on their lanes.
pub fn show(pane: &mut Pane, transcript: &Transcript, witness: &Witness, title: &str, does: Does) {
    let Witness { reason, time_us, calls } = witness;
    pane.blocks.push(Block::text([Item::new(reason).pattern(Pattern::Fault).full(reason).act(title, does)]));
    if let Some(from) = calls.iter().map(|place| transcript.calls[*place].asked.time_us).min() {
        let lanes = lanes(transcript, calls, &|place| calls.contains(&place));
        // Behind the last one there is room for its words.
        let until = time_us + time_us.saturating_sub(from);
        let caption = "The operations that show it".to_owned();
        pane.blocks.push(Block::Lanes(Lanes { caption, from, until, lanes, ..Lanes::default() }));
    }
}

/// A lane for each client.
fn lanes(transcript: &Transcript, lit: &[usize], shown: &dyn Fn(usize) -> bool) -> Vec<Lane> {
    let names = &transcript.names;
    let lane = |name| Lane { head: Item::node(name), ..Lane::default() };
    let mut lanes: Vec<Lane> = names.first().filter(|name| name.starts_with('c')).map(lane).collect();
    for (place, call) in transcript.calls.iter().enumerate().filter(|(place, _)| shown(*place)) {
        let mut item = Item::new(&call.words).id(Id::Op(call.asked.step));
        if lit.contains(&place) {
            item = item.pattern(Pattern::Fault).mark(Some(if lit.last() == Some(&place) {
                Mark::No
            } else {
                Mark::Doubt
            }));
        }
        if let Some(lane) = lanes.iter_mut().find(|lane| lane.head.text == names.of(call.client)) {
            lane.spans.push(Span { item, from: call.asked.time_us, until: call.ended.map(|at| at.time_us) });
        }
    }
    lanes
}

thread_local! {
    /// Runs are pure, so nobody can tell whether a history was remembered. There are as many as panes name.
    static PLAYED: RefCell<Vec<(RunAt, Rc<Transcript>)>> = const { RefCell::new(Vec::new()) };
}

/// The history of a run, once somebody has [played](session::Run::play_for) it.
#[must_use]
pub fn of(need: &RunAt) -> Option<Rc<Transcript>> {
    PLAYED.with_borrow(|all| all.iter().find(|(known, _)| known == need).map(|(_, transcript)| Rc::clone(transcript)))
}

pub fn keep(need: RunAt, transcript: Transcript) {
    PLAYED.with_borrow_mut(|all| all.push((need, Rc::new(transcript))));
}
