//! Keys on a picture of the diagram: from event to event, along messages, nearer and further.

use super::{DiagramView, ZOOM};
use crate::playground::Event;

/// The distance by which a key moves an event, in pixels.
const NUDGE: f64 = 40.0;

impl DiagramView {
    /// Moves an event along its line, and returns its index in the new branch.
    fn nudge(self, event: u32, pixels: f64) -> Option<u32> {
        let dot = self.state.dot(event).filter(|&dot| self.is_movable(dot))?;
        let at_us = self.moved_time_us(dot, pixels)?;
        let process = self.state.with(|diagram| diagram.events[event as usize].process);
        self.state.playground.send(Event::Retime { step: dot.step, at_us });
        self.state.follow();
        let moved = self
            .state
            .with(|diagram| diagram.events.iter().rposition(|it| (it.process, it.time_us) == (process, at_us)));
        moved.map(|event| event as u32)
    }

    pub(super) fn key(self, event: &leptos::ev::KeyboardEvent) {
        if event.ctrl_key() || event.alt_key() || event.meta_key() {
            return;
        }
        let forth_keys = if self.upright.get_untracked() {
            ["ArrowUp", "ArrowDown", "ArrowLeft", "ArrowRight"]
        } else {
            ["ArrowLeft", "ArrowRight", "ArrowUp", "ArrowDown"]
        };
        let key = event.key();
        let here = self.state.hovered.get_untracked().or(self.state.picked.get_untracked()[0]);
        let here = here.and_then(|dot| self.state.number(dot));
        let viewport = self.viewport_now();
        let next = |event: u32, forth: bool| {
            self.state.with_plot(&viewport, |plot| {
                let line = &plot.index.lines[plot.diagram.events[event as usize].process as usize];
                let place = line.binary_search(&event).ok()?;
                if forth { line.get(place + 1) } else { line.get(place.checked_sub(1)?) }.copied()
            })
        };
        let beside = |event: u32, forth: bool| self.state.with_plot(&viewport, |plot| plot.beside(event, forth));
        let messages = |event: u32, forth: bool| {
            self.state.with(|diagram| {
                let mut ends = diagram.messages.iter().filter_map(|message| message.from.zip(message.to));
                if forth {
                    ends.find(|(from, _)| *from == event).map(|(_, to)| to)
                } else {
                    ends.find(|(_, to)| *to == event).map(|(from, _)| from)
                }
            })
        };
        let goal = match (key.as_str(), here) {
            ("Escape", _) if self.drag.get_untracked().is_some() => {
                self.drag.set(None);
                None
            }
            (key, Some(here)) if event.shift_key() && forth_keys[..2].contains(&key) => {
                self.nudge(here, if key == forth_keys[0] { -NUDGE } else { NUDGE })
            }
            ("Escape", _) => {
                let nothing =
                    self.state.hovered.get_untracked().is_none() && self.state.picked.get_untracked() == [None; 2];
                if nothing {
                    return;
                }
                self.state.hovered.set(None);
                self.state.picked.set([None; 2]);
                event.prevent_default();
                return;
            }
            ("+" | "=", _) => {
                self.zoom(1.0 / ZOOM, None);
                event.prevent_default();
                return;
            }
            ("-", _) => {
                self.zoom(ZOOM, None);
                event.prevent_default();
                return;
            }
            ("0", _) => {
                self.fit();
                event.prevent_default();
                return;
            }
            ("Enter", Some(here)) => {
                if let Some(dot) = self.state.dot(here) {
                    self.state.pick(dot);
                }
                event.prevent_default();
                return;
            }
            (key, None) if forth_keys.contains(&key) || key == "Home" || key == "End" => {
                // From nowhere one comes to the newest event in sight.
                self.state.with_plot(&viewport, |plot| {
                    let last = (0..plot.diagram.events.len() as u32)
                        .rev()
                        .find(|&event| plot.moment(event) <= viewport.until.min(plot.now.moment));
                    last.or((!plot.diagram.events.is_empty()).then_some(0))
                })
            }
            (key, Some(here)) if key == forth_keys[0] => next(here, false),
            (key, Some(here)) if key == forth_keys[1] => next(here, true),
            (key, Some(here)) if key == forth_keys[2] => beside(here, false),
            (key, Some(here)) if key == forth_keys[3] => beside(here, true),
            ("d" | "D", Some(here)) if messages(here, false).is_some() => {
                self.state.ask_what_if(here);
                return;
            }
            ("m", Some(here)) => messages(here, true),
            ("M", Some(here)) => messages(here, false),
            ("Home", Some(here)) => self.state.with_plot(&viewport, |plot| {
                plot.index.lines[plot.diagram.events[here as usize].process as usize].first().copied()
            }),
            ("End", Some(here)) => self.state.with_plot(&viewport, |plot| {
                plot.index.lines[plot.diagram.events[here as usize].process as usize].last().copied()
            }),
            _ => return,
        };
        event.prevent_default();
        if let Some(dot) = goal.and_then(|event| self.state.dot(event)) {
            self.state.hovered.set(Some(dot));
            self.reveal(dot);
        }
    }
}
