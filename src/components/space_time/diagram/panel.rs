//! The panel below the diagram on the stage, and its buttons that choose a clock.

use leptos::prelude::*;
use render::Rect;
use render::diagrams::space_time::CutSum;
use render::diagrams::space_time::panel::{Content, Panel, clock_name};
use render::output::svg::markup;
use session::sorting::sortings;
use view::geometry::Size;
use view::lens::comparison::Clock;
use view::lens::sorting::CLOCKS;

use super::DiagramView;
use crate::reactive::{Memo, RwSignal};

/// The panel's layout, if the diagram has something for it and `room` suffices for both.
pub(super) fn layout(picture: DiagramView, room: RwSignal<Size>) -> Memo<Option<Panel>> {
    let state = picture.state;
    Memo::new(move |_| {
        let is_explaining = state.playground.explanation.with(Option::is_some);
        let has_content = !state.named_clocks.get().is_empty() || state.cut.with(Option::is_some);
        let is_wanted =
            state.is_conversation.get() && has_content && !is_explaining || state.comparison.with(Option::is_some);
        let rows = if state.comparison.with(Option::is_some) { CLOCKS.len() } else { state.listed_clocks().len() };
        if is_wanted { Panel::within(room.get(), picture.headers.with(Vec::len), rows) } else { None }
    })
}

/// The verdict on two selected events, or else a cut's sum or the sorted events.
pub(super) fn content(picture: DiagramView, panel: Panel) -> Content {
    match picture.state.comparison.get_untracked() {
        Some(comparison) => Content::Comparison(comparison),
        None => picture.state.with_plot(&picture.viewport_now(), |plot| {
            if let Some(cut) = plot.cut {
                return Content::Sum(CutSum::new(plot.diagram, cut));
            }
            Content::Sortings(sortings(
                plot.diagram,
                plot.index,
                plot.now.step,
                picture.state.listed_clocks(),
                panel.capacity(),
            ))
        }),
    }
}

pub(super) fn view(picture: DiagramView, panel: Panel) -> AnyView {
    let state = picture.state;
    let step = Memo::new(move |_| {
        state.playground.revision.track();
        state.playground.read(session::Session::step_count)
    });
    let drawn = Memo::new(move |_| {
        state.version.track();
        state.comparison.track();
        step.track();
        state.cut.track();
        let content = content(picture, panel);
        state.with(|diagram| (markup(&panel.draw(diagram, &content, state.clock.get())), content.spoken(diagram)))
    });
    let Rect { width, height, .. } = panel.bounds;
    let is_verdict = Memo::new(move |_| state.comparison.with(Option::is_some));
    let title = move || {
        if is_verdict.get() || state.cut.with(Option::is_none) { "Order of events" } else { "Money at the cut" }
    };
    let is_live = move || is_verdict.get() || state.own_cut.with(Option::is_some);
    let button = move |(index, clock): (usize, Clock)| {
        let slot = panel.slot(index);
        let shares = [slot.y / height, 1.0 - slot.right() / width, 1.0 - slot.bottom() / height, slot.x / width];
        let label = format!("{} timestamps", clock_name(clock));
        view! {
            <button
                aria-label=label.clone()
                title=label
                aria-pressed=move || (state.clock.get() == clock).to_string()
                style:inset=shares.map(|share| format!("{:.3}%", 100.0 * share)).join(" ")
                on:click=move |_| state.clock.set(clock)
            ></button>
        }
    };
    view! {
        <div class="st-panel" role="group" aria-label=title style:height=move || format!("{}px", height * picture.scale.get())>
            <svg aria-hidden="true" viewBox=format!("0 0 {width} {height}") inner_html=move || drawn.get().0></svg>
            <p class="unseen" aria-live=move || if is_live() { "polite" } else { "off" }>{move || drawn.get().1}</p>
            {move || (!is_verdict.get() && state.listed_clocks().len() > 1).then(|| state.listed_clocks().iter().copied().enumerate().map(button).collect_view())}
        </div>
    }
.into_any()
}

/// The switch for the clocks that the guide has not named yet. It stands outside the panel, so it keeps the focus when that grows.
pub(super) fn all_clocks_button(picture: DiagramView, panel: Memo<Option<Panel>>) -> AnyView {
    let state = picture.state;
    let is_offered = Memo::new(move |_| {
        panel.get().is_some()
            && state.comparison.with(Option::is_none)
            && (1..CLOCKS.len()).contains(&state.named_clocks.get().len())
    });
    let button = move || {
        view! {
            <button
                class="st-all-clocks"
                aria-pressed=move || state.shows_all_clocks.get().to_string()
                on:click=move |_| state.shows_all_clocks.update(|shows| *shows = !*shows)
            >
                "All clocks"
            </button>
        }
    };
    (move || is_offered.get().then(button)).into_any()
}
