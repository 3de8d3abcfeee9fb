//! Pointer input on the diagram: hover, click, drag, pinch and the wheel.

use leptos::ev::{MouseEvent, PointerEvent, WheelEvent};
use leptos::prelude::GetUntracked;
use render::diagrams::space_time::{SPAN_MIN, Viewport};
use view::geometry::Point;
use view::lens::space_time::DotId;

use crate::platform::{events, measure};
use crate::playground::{Event, Selection};

use super::drag::{Drag, Intent};
use super::{DiagramView, ZOOM};

/// How near a pointer has to come to an event, in pixels: of a mouse, and of a finger.
const REACH: [f64; 2] = [13.0, 22.0];
/// How near it has to come to an arrow, in pixels.
const ARROW_REACH: f64 = 6.0;
/// A pointer that has moved less has not dragged, in pixels.
pub(super) const SLIP: f64 = 9.0;

fn is_finger(event: &PointerEvent) -> bool {
    event.pointer_type() == "touch"
}

impl DiagramView {
    fn event_at(self, spot: Point, finger: bool) -> Option<DotId> {
        let viewport = self.viewport_now();
        let event =
            self.state.with_plot(&viewport, |plot| plot.nearest(&viewport, spot, REACH[usize::from(finger)]))?;
        self.state.dot(event)
    }

    /// The position of an event, in the diagram's units.
    pub(super) fn spot(self, event: &MouseEvent) -> Point {
        let Some(area) = self.area.get_untracked() else { return Point::new(0.0, 0.0) };
        let Point { x, y } = measure::element_spot(&area, event.client_x().into(), event.client_y().into());
        let scale = self.scale.get_untracked();
        Point::new(x / scale, y / scale)
    }

    /// Zooms with Ctrl, and otherwise pans. In the panel, a vertical turn is left to scroll the lenses.
    pub(super) fn wheel(self, event: &WheelEvent) {
        let (viewport, dx, dy) = (self.viewport_now(), event.delta_x(), event.delta_y());
        if event.ctrl_key() || event.meta_key() {
            self.zoom(if dy > 0.0 { ZOOM } else { 1.0 / ZOOM }, Some(viewport.along_across(self.spot(event)).0));
        } else if dx.abs() > dy.abs() {
            self.set(viewport.moved(dx));
        } else if self.in_panel {
            return;
        } else {
            self.set(viewport.moved(dy));
        }
        event.prevent_default();
    }

    pub(super) fn leave(self) {
        // A press on a name has not captured the pointer, so its release may never arrive.
        if matches!(self.drag.get_untracked(), Some(Drag { intent: Intent::Name(_), .. })) {
            self.drag.set(None);
        }
        if self.drag.get_untracked().is_none() {
            self.state.hovered.set(None);
            self.message.set(None);
        }
    }

    /// Forgets a pointer and its drag.
    pub(super) fn lift(self, event: &PointerEvent) {
        self.drag.set(None);
        self.fingers.update(|fingers| fingers.retain(|(id, _)| *id != event.pointer_id()));
    }

    pub(super) fn down(self, event: &PointerEvent) {
        if event.button() == 0 && events::target_matches(event, ".st-badge") {
            return self.press_name(self.spot(event));
        }
        if event.button() != 0 || events::target_matches(event, ".st-header, .st-cut") {
            return;
        }
        events::capture_pointer(event);
        let (id, spot, finger) = (event.pointer_id(), self.spot(event), is_finger(event));
        self.fingers.update(|fingers| fingers.push((id, spot)));
        if self.fingers.with_untracked(Vec::len) > 1 {
            self.drag.set(None);
            return;
        }
        self.drag.set(Some(Drag { from: spot, to: spot, intent: Intent::Click(self.event_at(spot, finger)) }));
    }

    /// Starts a drag that may send a message. Capturing the pointer now would take the click away from the name.
    fn press_name(self, spot: Point) {
        if self.is_editable()
            && let Some((process, _)) = self.state.with_plot(&self.viewport_now(), |plot| plot.nearest_lane(spot.y))
        {
            self.drag.set(Some(Drag { from: spot, to: spot, intent: Intent::Name(process) }));
        }
    }

    pub(super) fn moved(self, event: &PointerEvent) {
        let (id, spot, finger) = (event.pointer_id(), self.spot(event), is_finger(event));
        let before = self.fingers.with_untracked(|fingers| fingers.clone());
        self.fingers.update(|fingers| {
            if let Some(known) = fingers.iter_mut().find(|(known, _)| *known == id) {
                known.1 = spot;
            }
        });
        if let ([(_, a), (_, b)], Some(now)) = (&before[..], self.pinch()) {
            let viewport = self.viewport_now();
            let along = |spot: &Point| viewport.along_across(*spot).0;
            let was = ((along(a) - along(b)).abs().max(8.0), (along(a) + along(b)) / 2.0);
            let viewport = viewport.moved(was.1 - now.1).zoomed(was.0 / now.0, now.1);
            self.set(viewport);
            return;
        }
        match self.drag.get_untracked() {
            Some(Drag { from, to, mut intent }) => {
                match intent {
                    Intent::Click(_) | Intent::Name(_) if spot.distance(from) <= SLIP => return,
                    Intent::Click(_) => intent = self.intent(from, spot),
                    Intent::Name(process) => {
                        events::capture_pointer(event);
                        intent = Intent::SendNow(process);
                    }
                    _ => {}
                }
                if intent == Intent::Pan {
                    let viewport = self.viewport_now();
                    self.set(viewport.moved(viewport.along_across(to).0 - viewport.along_across(spot).0));
                }
                self.drag.set(Some(Drag { from, to: spot, intent }));
            }
            None => {
                let event = self.event_at(spot, finger);
                if self.state.hovered.get_untracked() != event {
                    self.state.hovered.set(event);
                }
                let viewport = self.viewport_now();
                let message = if event.is_some() {
                    None
                } else {
                    self.state.with_plot(&viewport, |plot| plot.message_at(&viewport, spot, ARROW_REACH))
                };
                if self.message.get_untracked() != message {
                    self.message.set(message);
                }
            }
        }
    }

    /// How far apart two fingers are along the axis, and their middle.
    fn pinch(self) -> Option<(f64, f64)> {
        let upright = self.upright.get_untracked();
        self.fingers.with_untracked(|fingers| match fingers[..] {
            [(_, a), (_, b)] => {
                let along = |spot: Point| if upright { spot.y } else { spot.x };
                Some(((along(a) - along(b)).abs().max(8.0), (along(a) + along(b)) / 2.0))
            }
            _ => None,
        })
    }

    pub(super) fn up(self, event: &PointerEvent) {
        let (drag, spot, finger) = (self.drag.get_untracked(), self.spot(event), is_finger(event));
        self.lift(event);
        let Some(drag) = drag else { return };
        match drag.intent {
            Intent::Click(Some(dot)) => self.click(dot),
            Intent::Click(None) => {
                let viewport = self.viewport_now();
                let reach = if finger { 2.0 * ARROW_REACH } else { ARROW_REACH };
                let message = self.state.with_plot(&viewport, |plot| plot.message_at(&viewport, spot, reach));
                self.click_message(message);
            }
            _ => drop(self.release(drag)),
        }
        if finger {
            self.state.hovered.set(None);
        }
    }

    /// An event is picked; many in one are looked at more closely.
    fn click(self, dot: DotId) {
        let viewport = self.viewport_now();
        let fold = self.state.number(dot).and_then(|event| {
            self.state.with_plot(&viewport, |plot| {
                let folded = plot.folded?;
                let mark = &folded.marks[*folded.mark_of.get(event as usize)? as usize];
                let (first, last) = (*mark.events.first()?, *mark.events.last()?);
                (mark.events.len() > 1
                    && self.state.playground.explanation.with_untracked(Option::is_none)
                    && self.state.picked.get_untracked()[0].is_none())
                .then(|| (plot.moment(first), plot.moment(last)))
            })
        });
        match fold {
            Some((from, until))
                if until - from > SPAN_MIN && (until - from) < (viewport.until - viewport.from) / 3.0 =>
            {
                let margin = (until - from) * 0.3;
                self.set(Viewport { from: from - margin, until: until + margin, ..viewport });
                self.state.fold.set(false);
            }
            _ => self.state.pick(dot),
        }
    }

    /// An arrow of an explanation asks what would have happened without it.
    /// A message that is on its way is picked, so that something can be done to it; elsewhere nothing is picked.
    fn click_message(self, message: Option<u32>) {
        let received = self.state.with(|diagram| diagram.messages.get(message? as usize)?.to);
        if received.is_some_and(|event| self.state.ask_what_if(event)) {
            return;
        }
        let under_way = message.and_then(|number| {
            self.state.with(|diagram| {
                let message = diagram.messages.get(number as usize)?;
                (message.to.is_none() && !message.lost).then(|| message.id.clone())
            })
        });
        match under_way {
            Some(id) => self.state.playground.send(Event::Select(Some(Selection::Message(id)))),
            None => {
                self.state.picked.set([None; 2]);
                self.state.playground.send(Event::Select(None));
            }
        }
    }
}
