//! The meaning of a drag on the diagram: pan, move an event, send a message, or cut between two lines.

use lab::commands::NamedCommand;
use render::diagrams::space_time::{Axis, Preview};
use view::geometry::Point;
use view::lens::space_time::DotId;
use view::seconds;

use super::DiagramView;
use crate::playground::Event;

/// The distance from a line within which a drag starts on it, in pixels.
const LINE_REACH: f64 = 16.0;
/// The distance from a dot within which a drag takes it or its arrowhead.
const GRAB_REACH: f64 = 20.0;
/// The shortest stroke that cuts.
const CUT_LENGTH: f64 = 30.0;

/// A pointer that is down.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Drag {
    pub from: Point,
    pub to: Point,
    pub intent: Intent,
}

/// The kind of a drag, which its start and first direction decide.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Intent {
    /// It has not moved yet. It is on this event, or on none.
    Click(Option<DotId>),
    /// It has not moved yet, and is on the name of this process.
    Name(u32),
    Pan,
    /// It moves this event along its line.
    Retime(DotId),
    /// It sends a message from this process.
    Send(u32),
    /// It sends a message from this process at the present time, because it began on a name.
    SendNow(u32),
    Cut,
}

impl DiagramView {
    pub(super) fn intent(self, from: Point, to: Point) -> Intent {
        let viewport = self.viewport_now();
        let ((along, across), (to_along, to_across)) = (viewport.along_across(from), viewport.along_across(to));
        let (event, lane, is_between) = self.state.with_plot(&viewport, |plot| {
            let is_between =
                plot.lanes.iter().any(|lane| *lane < across) && plot.lanes.iter().any(|lane| *lane > across);
            (plot.nearest(&viewport, from, GRAB_REACH), plot.nearest_lane(across), is_between)
        });
        // A message slants, so anything but a flat stroke counts as across.
        let is_across = (to_across - across).abs() > 0.45 * (to_along - along).abs();
        let movable = event.and_then(|event| self.state.dot(event)).filter(|&dot| self.is_movable(dot));
        let is_editable = self.is_editable();
        match (lane, movable) {
            (Some((process, _)), _) if is_editable && is_across => Intent::Send(process),
            (_, Some(dot)) => Intent::Retime(dot),
            (Some((_, distance)), _) if is_editable && is_between && distance > LINE_REACH => Intent::Cut,
            _ => Intent::Pan,
        }
    }

    /// Whether drags can send messages and cut the network.
    pub(super) fn is_editable(self) -> bool {
        self.state.is_conversation.get_untracked() && !self.upright.get_untracked() && self.is_timed()
    }

    fn is_timed(self) -> bool {
        self.state.log.with_untracked(Option::is_none) && self.state.axis.get_untracked() == Axis::Time
    }

    /// Whether a step is a receipt or a command, which could have happened at another time. A comparison's second run
    /// is derived from the first, and cannot be edited.
    pub(super) fn is_movable(self, dot: DotId) -> bool {
        self.is_timed()
            && !self.state.playground.is_second()
            && self
                .state
                .playground
                .read(|session| session.event(dot.step))
                .is_some_and(|event| event["what"] == "deliver" || event["what"] == "command")
    }

    /// The time of an event after it is moved by so many pixels. A message never arrives before it is sent.
    pub(super) fn moved_time_us(self, dot: DotId, pixels: f64) -> Option<u64> {
        let (viewport, event) = (self.viewport_now(), self.state.number(dot)?);
        let by = viewport.moved(pixels).from - viewport.from;
        self.state.with_plot(&viewport, |plot| {
            let time_us = |event: u32| plot.diagram.events[event as usize].time_us;
            // A delay is drawn to scale, even where it reaches into a shortened pause.
            let moved_us =
                if by > 0.0 { time_us(event) as f64 + by } else { plot.scale.time_us(plot.moment(event) + by) };
            Some((moved_us as u64).max(self.send_of(event).map_or(0, |send| time_us(send) + 1)))
        })
    }

    pub(super) fn send_of(self, event: u32) -> Option<u32> {
        self.state.with(|diagram| diagram.messages.iter().find(|message| message.to == Some(event))?.from)
    }

    /// The time at a position along the axis, or `None` from the present on.
    fn past_us(self, along: f64) -> Option<u64> {
        let viewport = self.viewport_now();
        let moment = viewport.moment(along).max(viewport.from);
        self.state.with_plot(&viewport, |plot| (moment < plot.now.moment).then(|| plot.scale.time_us(moment) as u64))
    }

    fn receiver(self, sender: u32, to: Point) -> Option<u32> {
        let (receiver, _) = self.state.with_plot(&self.viewport_now(), |plot| plot.nearest_lane(to.y))?;
        (receiver != sender).then_some(receiver)
    }

    /// The partition between the lines above and below a stroke, if that is long enough.
    fn partition(self, drag: Drag) -> Option<NamedCommand> {
        let mut groups = vec![Vec::new(); 2];
        let lanes = self.state.with_plot(&self.viewport_now(), |plot| plot.lanes.to_vec());
        for (header, lane) in self.headers.get_untracked().into_iter().zip(lanes) {
            groups[usize::from(lane > drag.from.y)].extend(header.id);
        }
        let separates = groups.iter().all(|group| !group.is_empty());
        (separates && (drag.to.x - drag.from.x).abs() >= CUT_LENGTH).then_some(NamedCommand::Partition(groups))
    }

    fn pixels_along(self, drag: Drag) -> f64 {
        let viewport = self.viewport_now();
        viewport.along_across(drag.to).0 - viewport.along_across(drag.from).0
    }

    pub(super) fn preview(self, drag: Drag) -> Option<Preview> {
        let viewport = self.viewport_now();
        let (from, to, text) = match drag.intent {
            Intent::Click(_) | Intent::Name(_) | Intent::Pan => return None,
            Intent::Retime(dot) => {
                let (event, pixels) = (self.state.number(dot)?, self.pixels_along(drag));
                let spot = |event: u32| self.state.with_plot(&viewport, |plot| plot.spot(&viewport, event));
                let (along, across) = viewport.along_across(spot(event));
                (
                    spot(self.send_of(event).unwrap_or(event)),
                    viewport.spot(along + pixels, across),
                    seconds(self.moved_time_us(dot, pixels)?),
                )
            }
            Intent::Send(sender) | Intent::SendNow(sender) => {
                let lane = self.state.with_plot(&viewport, |plot| plot.lanes.get(sender as usize).copied())?;
                let caption = |receiver: u32| {
                    self.state.with(|diagram| format!("Send to {}", diagram.processes[receiver as usize]))
                };
                (
                    Point::new(drag.from.x, lane),
                    drag.to,
                    self.receiver(sender, drag.to).map(caption).unwrap_or_default(),
                )
            }
            Intent::Cut => (
                drag.from,
                Point::new(drag.to.x, drag.from.y),
                self.partition(drag).map_or("", |_| "Cut the network here").to_owned(),
            ),
        };
        Some(Preview { from, to, text, is_fault: drag.intent == Intent::Cut })
    }

    /// Applies a drag that has been released, if it has an effect on the run.
    pub(super) fn release(self, drag: Drag) -> Option<()> {
        let playground = self.state.playground;
        match drag.intent {
            Intent::Click(_) | Intent::Name(_) | Intent::Pan => return None,
            Intent::Retime(dot) => playground
                .send(Event::Retime { step: dot.step, at_us: self.moved_time_us(dot, self.pixels_along(drag))? }),
            Intent::Send(sender) => playground.send(Event::SendMessage {
                sender,
                receiver: self.receiver(sender, drag.to)?,
                at_us: self.past_us(drag.from.x),
            }),
            Intent::SendNow(sender) => {
                playground.send(Event::SendMessage { sender, receiver: self.receiver(sender, drag.to)?, at_us: None });
            }
            Intent::Cut => playground.send(Event::ExecuteAt {
                command: self.partition(drag)?,
                at_us: self.past_us(drag.from.x.min(drag.to.x)),
            }),
        }
        Some(())
    }
}
