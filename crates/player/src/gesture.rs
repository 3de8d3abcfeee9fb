//! Recognizes the gestures of one pointer on a stage: a click, a drag of a node, a stroke that cuts links, and a loop that
//! partitions the network.

use lab::commands::{LinkRef, MessageAct, NamedCommand};
use render::Layout;
use render::layout::waiting::Waiting;
use view::Stage;
use view::cut::CutPreview;
use view::geometry::Point;

use crate::display::Selection;
use crate::event::Event;
pub use crate::pointer::CLICK_SLACK;
use crate::ring::RingEvent;
use crate::stacks;

/// Half the width of the band around a link that takes clicks.
pub const LINK_REACH: f64 = 13.0;
/// The most points of a stroke. A longer one ends there.
const STROKE_POINTS_MAX: usize = 512;

/// The thing under a press.
#[derive(Clone, Debug, PartialEq)]
pub enum Target {
    Node {
        id: String,
        center: Point,
    },
    /// A node that can be selected but not dragged, such as a lab's only machine.
    FixedNode(String),
    /// A token of the ring, pressed directly or by its node. The press sends [`RingEvent::Grab`].
    Token {
        server: Option<String>,
    },
    /// The message of the latest [`Event::AimAtMessage`]. A drag from there is a stroke.
    Message,
    Background,
    /// The background of a stage that has no links to cut.
    InertBackground,
}

/// An effect of a gesture.
#[derive(Debug)]
pub enum Action {
    Send(Event),
    /// Sends [`Event::Ring`].
    Ring(RingEvent),
}

#[derive(Clone)]
struct Press {
    target: Target,
    start: Point,
    has_moved: bool,
    /// Whether the pointer is back at its start.
    has_returned: bool,
}

/// The gesture in progress on one stage.
#[derive(Clone, Default)]
pub struct Gesture {
    press: Option<Press>,
    stroke: Vec<Point>,
    takes_click: bool,
}

impl Gesture {
    pub fn stroke(&self) -> &[Point] {
        &self.stroke
    }

    pub const fn is_pressed(&self) -> bool {
        self.press.is_some()
    }

    /// Whether something is being dragged or a stroke drawn.
    pub fn is_dragging(&self) -> bool {
        self.press.as_ref().is_some_and(|press| press.has_moved && !matches!(press.target, Target::FixedNode(_)))
    }

    /// Whether the pointer rests where it would start a stroke.
    pub fn is_resting(&self) -> bool {
        self.stroke.len() == 1
    }

    /// Whether the browser's next click is the end of this gesture, and should be ignored.
    pub const fn takes_click(&self) -> bool {
        self.takes_click
    }

    /// Notes a press that starts no gesture, such as one on a board's control.
    pub const fn press_elsewhere(&mut self) {
        self.takes_click = false;
    }

    pub fn press(&mut self, target: Target, spot: Point) {
        let stroke = if matches!(target, Target::Message | Target::Background) { vec![spot] } else { Vec::new() };
        *self = Self {
            press: Some(Press { target, start: spot, has_moved: false, has_returned: false }),
            stroke,
            takes_click: false,
        };
    }

    pub fn move_to(&mut self, spot: Point) -> Vec<Action> {
        let mut actions = Vec::new();
        let is_far = |from: Point| spot.distance(from) >= CLICK_SLACK;
        let Some(press) = &mut self.press else { return actions };
        if !press.has_moved {
            if !is_far(press.start) || press.target == Target::InertBackground {
                return actions;
            }
            (press.has_moved, self.takes_click) = (true, true);
            actions.push(Action::Send(Event::Hover(None)));
        }
        press.has_returned = !is_far(press.start);
        match &press.target {
            Target::Node { id, center } => {
                let spot = Point::new(center.x + spot.x - press.start.x, center.y + spot.y - press.start.y);
                actions.push(Action::Send(Event::DragNode { node: id.clone(), spot }));
            }
            Target::Token { .. } => actions.push(Action::Ring(RingEvent::Drag(spot))),
            _ if self.stroke.len() < STROKE_POINTS_MAX && self.stroke.last().copied().is_some_and(is_far) => {
                self.stroke.push(spot);
            }
            _ => {}
        }
        actions
    }

    /// Ends the gesture. `cut` is what the stroke would cut, and `is_on_control` says that a link or a node handles the click.
    pub fn release(&mut self, stage: &Stage, cut: &CutPreview, is_on_control: bool) -> Vec<Action> {
        let actions = match self.press.take() {
            Some(Press { target, has_moved: false, .. }) => self.click(target, is_on_control),
            Some(Press { target: Target::Node { .. }, has_returned: true, .. }) => {
                vec![Action::Send(Event::CancelDrag)]
            }
            Some(Press { target: Target::Node { .. }, .. }) => vec![Action::Send(Event::DropNode)],
            Some(Press { target: Target::Token { .. }, .. }) => vec![Action::Ring(RingEvent::Drop)],
            Some(Press { target: Target::Message | Target::Background, .. }) => {
                let commands = cut_commands(stage, cut);
                vec![Action::Send(if commands.is_empty() { Event::MissStroke } else { Event::ExecuteAll(commands) })]
            }
            _ => Vec::new(),
        };
        self.finish(actions)
    }

    /// Abandons the gesture, as when a second finger comes down. A stroke cuts nothing, and a node stays where it was dragged.
    pub fn cancel(&mut self) -> Vec<Action> {
        self.takes_click = true;
        let actions = match self.press.take() {
            Some(Press { target: Target::Node { .. }, has_returned: true, .. }) => {
                vec![Action::Send(Event::CancelDrag)]
            }
            Some(Press { target: Target::Node { .. }, has_moved: true, .. }) => vec![Action::Send(Event::DropNode)],
            Some(Press { target: Target::Token { .. }, .. }) => vec![Action::Ring(RingEvent::Cancel)],
            _ => Vec::new(),
        };
        self.finish(actions)
    }

    fn click(&mut self, target: Target, is_on_control: bool) -> Vec<Action> {
        // Selecting cannot wait for the browser's click, which may not come after an earlier drag by finger.
        let select = |id| Action::Send(Event::Select(Some(Selection::Node(id))));
        // In an explainer a selection can be a request, so the click must not repeat it.
        self.takes_click = !matches!(target, Target::Background | Target::InertBackground);
        match target {
            Target::Node { id, .. } | Target::FixedNode(id) => vec![select(id)],
            Target::Token { server: Some(id) } => vec![Action::Ring(RingEvent::Cancel), select(id)],
            Target::Token { server: None } => vec![Action::Ring(RingEvent::Release)],
            Target::Message => vec![Action::Send(Event::CatchMessage)],
            Target::Background | Target::InertBackground if is_on_control => Vec::new(),
            Target::Background | Target::InertBackground => {
                vec![Action::Ring(RingEvent::Cancel), Action::Send(Event::Select(None))]
            }
        }
    }

    fn finish(&mut self, mut actions: Vec<Action>) -> Vec<Action> {
        self.stroke.clear();
        // Ends the slowdown of a long press.
        actions.push(Action::Send(Event::Hover(None)));
        actions
    }
}

/// The effect that a stroke would have. One that crosses waiting messages loses those, and spares their links.
#[must_use]
pub fn preview_stroke(stage: &Stage, layout: &Layout, stroke: &[Point], has_links: bool) -> CutPreview {
    let waiting = Waiting::new(stage, layout);
    let messages: Vec<String> = waiting.crossed_by(stroke).map(|index| stage.messages[index].id.clone()).collect();
    if messages.is_empty() {
        CutPreview::of_stroke(stage, stroke, has_links)
    } else {
        CutPreview { messages, ..CutPreview::default() }
    }
}

/// The losses of waiting messages, the partition of a loop, or the cuts of an open stroke.
fn cut_commands(stage: &Stage, cut: &CutPreview) -> Vec<NamedCommand> {
    if !cut.messages.is_empty() {
        return cut.messages.iter().map(|id| NamedCommand::Message { id: id.clone(), act: MessageAct::Drop }).collect();
    }
    let id = |index: usize| stage.nodes[index].id.clone();
    if cut.nodes.is_empty() {
        let cuts = cut.links.iter().map(|&(a, b)| NamedCommand::Cut(LinkRef::between(&id(a), &id(b))));
        return cuts.flat_map(|command| stacks::expand(stage, command)).collect();
    }
    let inside: Vec<usize> = cut.nodes.iter().flat_map(|&node| stage.card_nodes(node)).collect();
    let outside = (0..stage.nodes.len()).filter(|index| !inside.contains(index)).map(id).collect();
    vec![NamedCommand::Partition(vec![inside.into_iter().map(id).collect(), outside])]
}
