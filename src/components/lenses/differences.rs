//! How two runs side by side differ: where they first diverge, and which checks, nodes and fields differ right now.

use leptos::prelude::*;
use player::Side;
use serde_json::Value;
use session::Session;
use session::compare::{Alignment, DivergenceSearch, FieldDiff, FirstDivergence, NodeDiff};
use view::{Sentence, seconds};

use super::checks::status_word;
use crate::platform::timers;
use crate::playground::{Event, Playground, Selection, use_playground};
use crate::reactive::{Effect, Memo, RwSignal, StoredValue};

/// The heading, where the focus goes when a comparison opens from an explanation.
pub const DIFFERENCES_ID: &str = "differences";

/// The search for the divergence works this long, then rests this long, in ms.
const SLICE_MS: (f64, f64) = (3.0, 13.0);
/// It takes this many steps between looks at the clock, so that it makes progress on a slow machine too.
const BATCH: u32 = 8;
/// While the runs play, nodes are compared at most this often, in ms, and for at most this share of the time.
const REFRESH_MS: f64 = 250.0;
const REFRESH_SHARE: f64 = 0.03;
/// How many nodes are listed, how many fields of each, and how many of the selected one.
const NODES_MAX: usize = 12;
const FIELDS_MAX: usize = 4;
const SELECTED_FIELDS_MAX: usize = 200;
/// Longer values are cut short.
const LETTERS_MAX: usize = 60;

/// The search for the first divergence, in the background; copies share it.
#[derive(Clone, Copy)]
struct Aligner {
    playground: Playground,
    search: StoredValue<Option<DivergenceSearch>>,
    scheduled: StoredValue<bool>,
    /// None while it is not known.
    result: RwSignal<Option<Alignment>>,
}

impl Aligner {
    /// Catches up with the runs, from the start if either has changed.
    fn follow(self, second: Playground) {
        let runs = [self.playground, second].map(|playground| playground.read(Session::run));
        if !self.search.with_value(|search| search.as_ref().is_some_and(|search| search.compares(&runs))) {
            self.search.set_value(DivergenceSearch::new(&runs).ok());
            self.result.set(None);
        }
        if !self.scheduled.get_value() && matches!(self.result.get_untracked(), None | Some(Alignment::Same)) {
            self.work();
        }
    }

    fn work(self) {
        let (until_us, end_ms) = (self.playground.explored_us.get_untracked(), timers::now_ms() + SLICE_MS.0);
        let slice = |search: &mut DivergenceSearch| loop {
            let result = (0..BATCH).find_map(|_| search.advance(until_us));
            if result.is_some() || timers::now_ms() >= end_ms {
                return result;
            }
        };
        // The comparison may have been closed since this was scheduled.
        let Some(result) = self.search.try_update_value(|search| search.as_mut().map(slice)).flatten() else { return };
        // One slice of delay is not worth saying.
        let is_news = result.is_some() || self.scheduled.get_value();
        self.scheduled.set_value(result.is_none());
        if result.is_none() {
            timers::after_ms(SLICE_MS.1, move || self.work());
        }
        if is_news && result != self.result.get_untracked() {
            self.result.set(result);
        }
    }
}

/// The differences, at the top of the panel. It also tells the stages and the timeline what to mark.
#[component]
pub fn Differences() -> impl IntoView {
    let playground = use_playground();
    let result = RwSignal::new(None);
    let aligner = Aligner { playground, search: StoredValue::new(None), scheduled: StoredValue::new(false), result };
    let (nodes, checks) = (RwSignal::new(Vec::<NodeDiff>::new()), RwSignal::new(Vec::<FieldDiff>::new()));
    let due_ms = StoredValue::new(0.0);
    Effect::new(move |_| {
        playground.revision.track();
        let Some(second) = playground.second() else { return };
        let began_ms = timers::now_ms();
        if playground.playing.get() && began_ms < due_ms.get_value() {
            return;
        }
        let differing =
            playground.query(|it| it.run(Side::First).session().differing_nodes(it.run(Side::Second).session()));
        playground.send(Event::MarkDiffering(differing.iter().map(|diff| diff.node.clone()).collect()));
        nodes.set(differing);
        let verdicts = playground.verdicts.get_untracked().into_iter().zip(second.verdicts.get_untracked());
        let verdicts =
            verdicts.filter(|(a, b)| a.name == b.name && (a.status == "violated") != (b.status == "violated"));
        let rows = verdicts.map(|(a, b)| FieldDiff {
            field: a.name.into(),
            a: status_word(&a).into(),
            b: status_word(&b).into(),
        });
        checks.set(rows.collect());
        due_ms.set_value(began_ms + REFRESH_MS.max((timers::now_ms() - began_ms) / REFRESH_SHARE));
        aligner.follow(second);
    });
    Effect::new(move |_| {
        playground.send(Event::MarkDivergence(match result.get() {
            Some(Alignment::Diverged(first)) => Some(first.time_us),
            _ => None,
        }));
    });
    let titles = Memo::new(move |_| playground.sides().map(|side| side.side_title().unwrap_or_default()));
    let divergence = move || match result.get() {
        None => note("Looking for the first divergence…".into()),
        Some(Alignment::Same) => note("No divergence found so far.".into()),
        Some(Alignment::SameUntil(time_us)) => {
            note(format!("No divergence up to {}, where the search stops.", seconds(time_us)))
        }
        Some(Alignment::Diverged(first)) => first_divergence(playground, *first, titles.get()),
    };
    let table = move || {
        let (mut nodes, mut checks, [mut a, mut b]) = (nodes.get(), checks.get(), titles.get());
        if playground.is_second_shown_first() {
            std::mem::swap(&mut a, &mut b);
            for field in nodes.iter_mut().flat_map(|diff| &mut diff.fields).chain(&mut checks) {
                std::mem::swap(&mut field.a, &mut field.b);
            }
        }
        if nodes.is_empty() && checks.is_empty() {
            return note("No node's memory differs right now.".into());
        }
        let selected = playground.selected.get();
        let selected = nodes.iter().position(|diff| matches!(&selected, Some(Selection::Node(id)) if *id == diff.node));
        let selected = selected.map(|place| nodes.remove(place));
        let is_cut = nodes.len() > NODES_MAX || nodes.iter().any(|diff| diff.fields.len() > FIELDS_MAX);
        view! {
            <table class="figures">
                <thead>
                    <tr><th scope="col">"Differs now"</th><th scope="col">{a}</th><th scope="col">{b}</th></tr>
                </thead>
                {(!checks.is_empty()).then(|| group("Checks", &checks, usize::MAX))}
                {selected.map(|diff| group(&name_of(playground, &diff.node), &diff.fields, SELECTED_FIELDS_MAX))}
                {nodes.iter().take(NODES_MAX).map(|diff| group(&name_of(playground, &diff.node), &diff.fields, FIELDS_MAX)).collect_view()}
            </table>
            {is_cut.then(|| note("Select a marked node to see all of its differences.".into()))}
        }
        .into_any()
    };
    view! {
        <section class="lens differences" aria-labelledby=DIFFERENCES_ID>
            <div class="lens-head"><h2 id=DIFFERENCES_ID tabindex="-1">"Differences"</h2></div>
            {divergence}
            <div class="state-diff" class:playing=move || playground.playing.get() role="group" aria-label="State" tabindex="0">
                {table}
            </div>
        </section>
    }
    .into_any()
}

/// The name that a node has on the stage.
fn name_of(playground: Playground, id: &str) -> String {
    playground.stage.with_untracked(|stage| {
        stage.nodes.iter().position(|node| node.id == id).map_or(id, |index| stage.name(index)).to_owned()
    })
}

fn note(text: String) -> AnyView {
    view! { <p>{text}</p> }.into_any()
}

fn first_divergence(playground: Playground, first: FirstDivergence, mut titles: [String; 2]) -> AnyView {
    let FirstDivergence { time_us, text, mut steps } = first;
    if playground.is_second_shown_first() {
        titles.reverse();
        steps.reverse();
    }
    let same_words = matches!(&steps, [Some(a), Some(b)] if a.text == b.text);
    let titles = if same_words { vec!["Both".to_owned()] } else { titles.into() };
    let side =
        |(title, step): (String, Option<Sentence>)| step.map(|step| view! { <p><b>{title}": "</b>{step.text}</p> });
    view! {
        <button class="divergence" on:click=move |_| playground.send(Event::Seek(time_us))>
            <b>{format!("First divergence at {}", seconds(time_us))}</b>
            <span>{text}</span>
        </button>
        {titles.into_iter().zip(steps).filter_map(side).collect_view()}
    }
    .into_any()
}

/// The rows of one node, or of the checks.
fn group(name: &str, fields: &[FieldDiff], most: usize) -> AnyView {
    let count = (fields.len() > most).then(|| format!(" {most} of {} fields", fields.len()));
    let row = |FieldDiff { field, a, b }: &FieldDiff| {
        let (field, a, b) = (field.replace('_', " "), text_of(a), text_of(b));
        view! { <tr><th scope="row">{field}</th><td>{a}</td><td>{b}</td></tr> }
    };
    view! {
        <tbody>
            <tr><th scope="rowgroup" colspan="3"><b>{name.to_owned()}</b>{count}</th></tr>
            {fields.iter().take(most).map(row).collect_view()}
        </tbody>
    }
    .into_any()
}

fn text_of(value: &Value) -> String {
    let text = match value {
        Value::Null => "none".to_owned(),
        Value::String(text) => text.clone(),
        other => other.to_string().replace("\":", ": ").replace(",\"", ", ").replace('"', ""),
    };
    match text.char_indices().nth(LETTERS_MAX) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text,
    }
}
