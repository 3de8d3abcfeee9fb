//! The panel: which lenses are open, as sections beside the stage, or one at a time as a sheet on
//! phones.

use leptos::prelude::*;
use view::lens::LensKind;

use crate::app::tour::Tours;
use crate::components::list::For;
use crate::playground::{Playground, use_playground};
use crate::reactive::{Effect, Memo};

use super::lenses::story::Story;
use super::lenses::wire::Wire;
use super::parts::Part;
use super::sheet::{Sheet, button_id};
use super::space_time::Place;

/// Lenses that explain what happened, in the order of their buttons.
const EXPLAIN: [LensKind; 4] = [LensKind::Story, LensKind::Checks, LensKind::SpaceTime, LensKind::Comparison];
/// Lenses that show what is there, behind those that a lab has of its own.
const INSPECT: [LensKind; 4] = [LensKind::Metrics, LensKind::Inspector, LensKind::Wire, LensKind::Code];

/// What the panel shows.
#[derive(Clone, Copy)]
struct PanelState {
    playground: Playground,
    sheet: Sheet,
    /// Whether the stage shows a log. The run's checks and steps say nothing of that.
    logged: Memo<bool>,
}

impl PanelState {
    /// Whether a lens can be seen.
    fn shows(self, kind: LensKind) -> bool {
        self.offers(kind)
            && if self.sheet.narrow.get() {
                self.sheet.is_up(kind)
            } else {
                self.logged.get() || self.playground.lenses.with(|open| open.contains(&kind))
            }
    }

    fn offers(self, kind: LensKind) -> bool {
        self.playground.lab.with(|lab| lab.lenses.contains(&kind))
            && (kind == LensKind::Comparison || !self.logged.get())
    }

    fn toggle(self, kind: LensKind) {
        if self.sheet.narrow.get_untracked() {
            self.sheet.toggle(kind);
        } else {
            self.playground.lenses.update(|open| match open.iter().position(|known| *known == kind) {
                Some(position) => drop(open.remove(position)),
                None => open.push(kind),
            });
        }
    }

    /// Opens a lens beside the stage. A sheet would cover what somebody looks at.
    fn open_beside(self, kind: LensKind) {
        if !self.playground.lenses.with_untracked(|open| open.contains(&kind)) {
            self.playground.lenses.update(|open| open.push(kind));
        }
    }
}

/// The lenses.
#[component]
pub fn Panel() -> impl IntoView {
    let playground = use_playground();
    let sheet = Sheet::new();
    provide_context(sheet);
    let place = Place::of_lab();
    let panel = PanelState { playground, sheet, logged: Memo::new(move |_| place.is_logged()) };
    let violated = Memo::new(move |_| {
        playground.verdicts.with(|verdicts| verdicts.iter().any(|verdict| verdict.status == "violated"))
    });
    let suspended = Memo::new(move |_| {
        playground.verdicts.with(|verdicts| verdicts.iter().filter(|verdict| verdict.suspended.is_some()).count())
    });
    Effect::new(move |_| {
        if violated.get() {
            panel.open_beside(LensKind::Checks);
        }
    });
    // Two runs stand side by side so that their numbers can be compared.
    Effect::new(move |_| {
        if playground.contrast.with(Option::is_some) {
            panel.open_beside(LensKind::Metrics);
        }
    });
    // A tour needs the room of a sheet.
    let tours = expect_context::<Tours>();
    Effect::new(move |_| {
        if tours.is_running() {
            sheet.put_away();
        }
    });
    let buttons = move || {
        let button = move |kind: LensKind| {
            let alarm = move || {
                (kind == LensKind::Checks && violated.get()).then(
                    || view! { <b class="alarm" aria-hidden="true">"!"</b><span class="unseen">" (violated)"</span> },
                )
            };
            let suspensions = move || {
                (kind == LensKind::Checks && suspended.get() > 0).then(|| format!("{} suspended", suspended.get()))
            };
            view! {
                <button
                    id=button_id(kind)
                    class:suspensions=move || suspensions().is_some()
                    title=suspensions
                    aria-pressed=move || panel.shows(kind).to_string()
                    on:click=move |_| panel.toggle(kind)
                >
                    {kind.title()}
                    {alarm}
                </button>
            }
        };
        let lenses = playground.lab.get().lenses;
        let offered = |kinds: &[LensKind]| kinds.iter().copied().filter(|&kind| panel.offers(kind)).collect::<Vec<_>>();
        let of_lab = |kind: &&LensKind| matches!(kind, LensKind::Pane(_)) && panel.offers(**kind);
        let mut inspect: Vec<_> = lenses.iter().filter(of_lab).copied().collect();
        inspect.extend(offered(&INSPECT));
        let group = move |(name, kinds): (&'static str, Vec<LensKind>)| {
            view! {
                <div class="lens-group" role="group" aria-label=name>
                    <span aria-hidden="true">{name}</span>
                    {kinds.into_iter().map(button).collect_view()}
                </div>
            }
        };
        let groups = [("Explain", offered(&EXPLAIN)), ("Inspect", inspect)];
        groups.into_iter().filter(|(_, kinds)| !kinds.is_empty()).map(group).collect_view()
    };
    // The order is the lab's; each comes and goes by itself, so that what stays keeps its focus.
    let kinds = move || playground.lab.get().lenses.to_vec();
    let lens = move |kind: LensKind| {
        let shown = Memo::new(move |_| panel.shows(kind));
        match kind {
            // The log is always there for those who hear the page.
            LensKind::Story => view! { <Story shown=shown /> }.into_any(),
            // So is the list of messages, which nobody could reach otherwise without seeing them move.
            LensKind::Wire => view! { <Wire shown=shown /> }.into_any(),
            kind => (move || shown.get().then(|| one(kind))).into_any(),
        }
    };
    let explained = Memo::new(move |_| playground.explanation.with(Option::is_some));
    let paired = Memo::new(move |_| playground.contrast.with(Option::is_some));
    let when = |wanted: Memo<bool>, part: Part| move || wanted.get().then(|| part.clone().show());
    view! {
        <div class="lens-bar" role="group" aria-label="Lenses">{buttons}</div>
        // It scrolls, also for keyboards, and also where nothing in it takes the focus.
        <div class="lens-list" tabindex="0">
            {when(explained, Part::Explanation)}
            {when(paired, Part::Differences)}
            <For each=kinds key=|kind| *kind let:kind>{lens(kind)}</For>
        </div>
    }
}

fn one(kind: LensKind) -> AnyView {
    let part = match kind {
        LensKind::Checks => Part::Checks,
        LensKind::Metrics => Part::Metrics,
        LensKind::Inspector => Part::Inspector,
        LensKind::Code => Part::Code,
        LensKind::SpaceTime => Part::SpaceTimeLens,
        LensKind::Comparison => Part::ComparisonLens,
        LensKind::Pane(info) => Part::Pane(info),
        LensKind::Wire | LensKind::Story => return ().into_any(),
    };
    part.show()
}
