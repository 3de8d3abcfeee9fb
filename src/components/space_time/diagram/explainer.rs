//! The diagram during an explainer. It has two gestures: a tap on a name, and a drag that sends a message.

use leptos::ev::PointerEvent;
use leptos::prelude::*;
use render::diagrams::space_time::{Axis, ExplainerDiagram, Preview};
use session::{Session, diagram_sheet};
use view::geometry::{Point, Size};

use super::super::use_space_time;
use super::DiagramView;
use super::drag::{Drag, Intent};
use super::gesture::SLIP;
use super::headers::node_button;
use crate::app::tour::TourEvent;
use crate::app::use_router;
use crate::components::drawing::drawing;
use crate::components::ghost_finger::ghost_finger;
use crate::components::list::For;
use crate::platform::events;
use crate::playground::Event;
use crate::reactive::{Effect, Memo};

#[component]
pub(super) fn ExplainerView() -> impl IntoView {
    let (state, tours) = (use_space_time(), use_router().tours());
    state.subscribe();
    untrack(|| state.close_log());
    state.axis.set(Axis::Time);
    let picture = DiagramView::new(state, false.into(), false);
    picture.track_size();
    let now = picture.track_present();
    let drawn = Memo::new(move |_| {
        state.version.track();
        now.track();
        let (headers, reveal, size) = (picture.headers.get(), state.playground.reveal.get(), picture.size.get());
        let command_times_us = state.playground.read(Session::command_times_us);
        state.with_plot(&picture.viewport_now(), |plot| {
            diagram_sheet::explainer(plot, &headers, &reveal, size, &command_times_us)
        })
    });
    let relation = Memo::new(move |_| drawn.with(|it| it.relation));
    Effect::new(move |_| tours.send(TourEvent::Compared(relation.get())));
    picture.export_with(move |theme| drawn.with(|it| it.sheet.clone().svg(theme, &picture.title())));
    let scrolls = Memo::new(move |_| drawn.with(|it| it.focus.is_some()));
    let sheet_size = Memo::new(move |_| drawn.with(|it| it.sheet.size()));
    let extent = move || {
        let (Size { width, height }, scale) = (sheet_size.get(), picture.scale.get());
        [width, height].map(|length| {
            if scrolls.get() || picture.is_picture { format!("{}px", length * scale) } else { "100%".to_owned() }
        })
    };
    follow_focus(picture, drawn);
    // Words that quote timestamps would be wrong after a message that they do not expect.
    let takes_drags = Memo::new(move |_| {
        !scrolls.get()
            && tours.step.with(|step| {
                step.as_ref().is_some_and(|step| step.kind != tours::StepKind::Guided || step.gesture.is_some())
            })
    });
    let hint = Memo::new(move |_| tours.pending_gesture().map(|gesture| drawn.with(|it| it.gesture_path(&gesture))));
    let summary = Memo::new(move |_| tours.is_free_play().then(|| drawn.with(|it| it.summary.clone())));
    let sender = Sender { picture, drawn };
    view! {
        <div class="st">
            <div
                class="st-area st-explainer"
                class:takes-drags=move || takes_drags.get()
                class:scrolls=move || scrolls.get()
                tabindex=move || scrolls.get().then_some("0")
                node_ref=picture.area
                on:pointerdown=move |event| {
                    if takes_drags.get_untracked() {
                        sender.down(&event);
                    }
                }
                on:pointermove=move |event| sender.moved(&event)
                on:pointerup=move |_| sender.up()
                on:pointercancel=move |_| picture.drag.set(None)
                on:pointerleave=move |_| picture.drag.set(None)
            >
                <svg
                    class="st-art"
                    role="group"
                    aria-label=move || drawn.with(|it| it.sheet.description().to_owned())
                    style:width=move || extent()[0].clone()
                    style:height=move || extent()[1].clone()
                    viewBox=move || sheet_size.with(|Size { width, height }| format!("0 0 {width} {height}"))
                >
                    {drawing("st-sheet", Box::new(move || drawn.with(|it| it.sheet.figures().to_vec())))}
                    {name_buttons(picture, drawn)}
                    {move || hint.get().as_deref().map(ghost_finger)}
                    {drawing("st-ghost", Box::new(move || sender.preview()))}
                </svg>
                <div class="st-pinned" style:width=move || extent()[0].clone() style:height=move || extent()[1].clone()>
                    {move || scrolls.get().then(|| pinned_names(drawn))}
                </div>
            </div>
            <p class="unseen" aria-live="polite">{move || summary.get()}</p>
        </div>
    }
    .into_any()
}

/// Scrolls to each new event of a diagram that is larger than its area.
fn follow_focus(picture: DiagramView, drawn: Memo<ExplainerDiagram>) {
    let focus = Memo::new(move |_| drawn.with(|it| it.focus));
    Effect::new(move |_| {
        if let (Some(Point { x, y }), Some(area)) = (focus.get(), picture.area.get()) {
            let (Size { width, height }, scale) = (picture.size.get_untracked(), picture.scale.get_untracked());
            // The picture gets its size after this effect.
            request_animation_frame(move || {
                area.scroll_to_with_x_and_y((x - width / 2.0) * scale, (y - 0.75 * height) * scale)
            });
        }
    });
}

/// A copy of the names that stays in view while the diagram scrolls.
fn pinned_names(drawn: Memo<ExplainerDiagram>) -> AnyView {
    let band = Memo::new(move |_| {
        drawn.with(|it| {
            let badge = it.lanes.first().map(|lane| lane.badge.grown(4.0)).unwrap_or_default();
            render::Rect { x: 0.0, width: it.sheet.size().width, ..badge }
        })
    });
    view! {
        <svg
            aria-hidden="true"
            style:margin-top=move || band.with(|it| format!("{}%", 100.0 * it.y / it.width))
            viewBox=move || band.with(|it| format!("0 {} {} {}", it.y, it.width, it.height))
        >
            {drawing("st-pinned-names", Box::new(move || drawn.with(|it| it.pinned.clone())))}
        </svg>
    }
    .into_any()
}

fn name_buttons(picture: DiagramView, drawn: Memo<ExplainerDiagram>) -> AnyView {
    let lanes = Memo::new(move |_| drawn.with(|it| it.lanes.clone()));
    let processes = move || lanes.with(|all| all.iter().map(|lane| lane.process).collect::<Vec<_>>());
    let button = move |process: u32| {
        let header = Memo::new(move |_| picture.headers.get().into_iter().nth(process as usize).unwrap_or_default());
        let area = Memo::new(move |_| {
            let lane = lanes.get().into_iter().find(|lane| lane.process == process);
            lane.map(|lane| lane.badge.grown(7.0)).unwrap_or_default()
        });
        node_button(picture.state, header, area)
    };
    view! { <For each=processes key=|process| *process children=button /> }.into_any()
}

/// Turns a drag between two lines, or their names, into a message at the present time.
#[derive(Clone, Copy)]
struct Sender {
    picture: DiagramView,
    drawn: Memo<ExplainerDiagram>,
}

impl Sender {
    fn down(self, event: &PointerEvent) {
        let from = self.picture.spot(event);
        let starts = event.button() == 0 && event.is_primary();
        self.picture.drag.set(starts.then_some(Drag { from, to: from, intent: Intent::Click(None) }));
    }

    fn moved(self, event: &PointerEvent) {
        let Some(mut drag) = self.picture.drag.get_untracked() else { return };
        drag.to = self.picture.spot(event);
        if matches!(drag.intent, Intent::Click(_))
            && drag.to.distance(drag.from) > SLIP
            && let Some(lane) = self.drawn.with_untracked(|it| it.nearest_lane(drag.from).cloned())
        {
            // An earlier capture would take the click away from a name.
            events::capture_pointer(event);
            (drag.intent, drag.from.y) = (Intent::Send(lane.process), lane.badge.center().y);
        }
        self.picture.drag.set(Some(drag));
    }

    fn up(self) {
        let drag = self.picture.drag.get_untracked();
        self.picture.drag.set(None);
        if let Some(Drag { to, intent: Intent::Send(sender), .. }) = drag
            && let Some(receiver) = self.drawn.with_untracked(|it| Some(it.nearest_lane(to)?.process))
            && receiver != sender
        {
            self.picture.state.playground.send(Event::SendMessage { sender, receiver, at_us: None });
        }
    }

    fn preview(self) -> Vec<render::Figure> {
        let Some(Drag { from, to, intent: Intent::Send(_) }) = self.picture.drag.get() else { return Vec::new() };
        Preview { from, to, text: String::new(), is_fault: false }.draw(&self.picture.viewport_now())
    }
}
