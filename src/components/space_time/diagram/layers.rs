//! The SVG layers of the diagram. `render` draws them.

use leptos::prelude::*;
use render::Figure;
use render::diagrams::space_time::panel::Panel;
use render::diagrams::space_time::{Class, Focus, Highlight, Layers, Sheet};
use view::Theme;

use super::DiagramView;
use super::headers::headers;
use super::story::StoryMarks;
use super::window::Present;
use crate::components::drawing::drawing;
use crate::reactive::Memo;

impl DiagramView {
    /// Calls `draw` with the events to emphasize: the causal cone, the compared pair and the search results in `found`.
    fn with_highlight<T>(self, found: &[u32], draw: impl FnOnce(&Highlight<'_>) -> T) -> T {
        let (cone, comparison) = (self.state.cone.get(), self.state.comparison.get());
        draw(&Highlight {
            focus: cone.as_ref().map(|cone| Focus { event: cone.event, past: &cone.past, future: &cone.future }),
            picked: self.state.picked.get().map(|dot| self.state.number(dot?)),
            chain: comparison.as_ref().map_or(&[], |comparison| &comparison.chain),
            found,
            all_timestamps: false,
        })
    }

    /// The title of an exported picture.
    pub(super) fn title(self) -> String {
        let now_us = self.state.playground.shown_us();
        match self.state.log.get() {
            Some(log) => log.name,
            None => self.state.playground.read(|session| session::picture::title(session, now_us)),
        }
    }

    /// The view as a standalone SVG.
    pub(super) fn to_svg(self, panel: Option<Panel>, theme: Theme) -> String {
        let (state, viewport, headers) = (self.state, self.viewport(), self.headers.get());
        let content = panel.map(|panel| super::panel::content(self, panel));
        self.with_highlight(&[], |highlight| {
            state.with_plot(&viewport, |plot| {
                Sheet::new(plot, &viewport, highlight, &headers, panel.zip(content.as_ref())).svg(theme, &self.title())
            })
        })
    }
}

/// The SVG element: the layers, an explanation's marks, the headers and the preview of a drag.
pub(super) fn art(picture: DiagramView, now: Present) -> AnyView {
    let state = picture.state;
    let drawn = Memo::new(move |_| {
        state.version.track();
        now.track();
        state.clock.track();
        state.cut.track();
        state.aside.track();
        let viewport = picture.viewport();
        let draw = |highlight: &Highlight<'_>| state.with_plot(&viewport, |plot| plot.draw(&viewport, highlight));
        state.found.with(|found| picture.with_highlight(found, draw))
    });
    let size = move || {
        let viewport = picture.viewport();
        if viewport.upright { (viewport.across, viewport.along) } else { (viewport.along, viewport.across) }
    };
    let drag_preview = move || {
        let figures = picture.preview(picture.drag.get()?)?.draw(&picture.viewport());
        Some(view! { <g class="st-ghost" aria-hidden="true" inner_html=render::output::svg::markup(&figures)></g> })
    };
    view! {
        <svg
            class="st-art"
            width=move || size().0 * picture.scale.get()
            height=move || size().1 * picture.scale.get()
            viewBox=move || format!("0 0 {} {}", size().0, size().1)
        >
            {layers(drawn)}
            {move || state.playground.explanation.with(Option::is_some).then(|| view! { <StoryMarks picture /> })}
            {headers(picture)}
            {super::cut::handles(picture)}
            {drag_preview}
        </svg>
    }
    .into_any()
}

/// The layers, from the bottom up.
fn layers(drawn: Memo<Layers>) -> AnyView {
    let group = |class: &'static str, layer: fn(&Layers) -> &[Figure]| {
        drawing(class, Box::new(move || drawn.with(|drawn| layer(drawn).to_vec())))
    };
    view! {
        <g aria-hidden="true">
            {group("st-time", |drawn| &drawn.axis)}
            {group("st-now", |drawn| &drawn.now)}
            {group("st-cuts", |drawn| &drawn.cuts)}
            {group("st-lines", |drawn| &drawn.lines)}
            {Class::ALL.iter().map(|&class| class_path(class, drawn)).collect_view()}
            {group("st-dots", |drawn| &drawn.dots)}
            {group("st-label dim", |drawn| &drawn.dim_labels)}
            {group("st-label", |drawn| &drawn.labels)}
        </g>
    }
    .into_any()
}

/// The path of a class. It can be very long, so it is set as an attribute and not parsed as markup.
fn class_path(class: Class, drawn: Memo<Layers>) -> AnyView {
    let Figure::Path { fill, stroke, width, dash, .. } = class.figure(String::new()) else { return ().into_any() };
    let dashes = (!dash.is_empty()).then(|| dash.iter().map(f64::to_string).collect::<Vec<_>>().join(" "));
    view! {
        <path
            class=format!("fill-{} stroke-{}", fill.name(), stroke.name())
            data-shows=format!("{class:?}")
            stroke-width=width
            stroke-dasharray=dashes
            d=move || drawn.with(|drawn| drawn.paths[class as usize].clone())
        ></path>
    }
    .into_any()
}
