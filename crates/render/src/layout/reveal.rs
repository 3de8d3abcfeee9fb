//! The nodes and parts of a picture that an explainer has shown so far.

use std::any::Any;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::sync::Arc;

use view::layout::{HEIGHT, Place, Position, WIDTH};
use view::lens::comparison::Clock;
use view::lens::sequence::Sequence;
use view::lens::space_time::SpaceTime;
use view::lens::versions::VersionsOf;
use view::scene::{Headline, NodeKind, Scene, ShelfKind};
use view::sides::Sides;
use view::{Condition, Node, Picture, Renames, Stage, Wording};

use super::annotations::Annotations;
use super::ring_baseline::RingBaseline;

/// A part of a picture that can be shown or hidden.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Part {
    /// All nodes that are not clients.
    Servers,
    Clients,
    /// The working links.
    Links,
    /// The messages in flight.
    Messages,
    /// The text on messages.
    Labels,
    /// The timer arcs, or a diagram's intervals and waits.
    Timers,
    /// The line below a round node's name, such as its term.
    Terms,
    /// The votes that a node has collected.
    Tallies,
    /// The rows and recent outcomes on a node's card, or a diagram's cut and its sum.
    Values,
    /// A node's status. A crash or a pause is always shown.
    Statuses,
    /// Groups of nodes, and which side of a partition has a quorum.
    Quorums,
    /// Logs and queues.
    Logs,
    /// The data and work inside machines. In a scene without a board, that is its queues.
    Board,
    /// The headline figures.
    Figures,
    /// The survival table of a cluster with sites.
    SurvivalTable,
    /// The hash ring. Without it, the servers stand in a row below their keys.
    Ring,
    /// The ring's keys.
    Keys,
    /// One key and its hash.
    Hash,
    /// That key's path to its owner and its other replicas.
    Lookup,
    /// The owner of each key and each arc.
    Owners,
    /// The number of keys on each server.
    Bars,
    /// The keys that move when the ring changes.
    Moves,
    /// Wall-clock timestamps.
    WallClocks,
    /// The error of each wall clock.
    Skews,
    /// Lamport timestamps.
    LamportClocks,
    /// Vector timestamps.
    VectorClocks,
    /// Hybrid logical timestamps.
    HybridClocks,
    /// The latest messages, sorted by the clock that is shown.
    Order,
    /// The vectors of the latest two messages, entry by entry. It takes the place of the order.
    Comparison,
    /// The line that names a violated property.
    Alerts,
}

impl Part {
    /// Every part, with its id in tours. `states` is another name for `terms`, for labs that have none.
    pub const ALL: &[(&str, Self)] = &[
        ("servers", Self::Servers),
        ("clients", Self::Clients),
        ("links", Self::Links),
        ("messages", Self::Messages),
        ("labels", Self::Labels),
        ("timers", Self::Timers),
        ("terms", Self::Terms),
        ("states", Self::Terms),
        ("tallies", Self::Tallies),
        ("values", Self::Values),
        ("statuses", Self::Statuses),
        ("quorums", Self::Quorums),
        ("logs", Self::Logs),
        ("board", Self::Board),
        ("figures", Self::Figures),
        ("survival-table", Self::SurvivalTable),
        ("ring", Self::Ring),
        ("keys", Self::Keys),
        ("hash", Self::Hash),
        ("lookup", Self::Lookup),
        ("owners", Self::Owners),
        ("bars", Self::Bars),
        ("moves", Self::Moves),
        ("wall-clocks", Self::WallClocks),
        ("skews", Self::Skews),
        ("lamport-clocks", Self::LamportClocks),
        ("vector-clocks", Self::VectorClocks),
        ("hybrid-clocks", Self::HybridClocks),
        ("order", Self::Order),
        ("comparison", Self::Comparison),
        ("alerts", Self::Alerts),
    ];

    /// The part with this id.
    #[must_use]
    pub fn parse(id: &str) -> Option<Self> {
        Self::ALL.iter().find(|(known, _)| *known == id).map(|(_, part)| *part)
    }
}

/// A space-time diagram that shows every event, evenly spaced.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Worksheet {
    /// The diagram at the end of the story. It decides the layout, so that nothing moves between steps.
    pub complete: SpaceTime,
    /// A remark on the whole diagram, or nothing.
    pub remark: String,
}

/// A step of a story whose picture is a sequence diagram.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SequenceStep {
    /// The diagram of the whole story.
    pub diagram: Arc<Sequence>,
    pub step: usize,
    /// The simulated time that the step takes, in µs.
    pub period_us: Range<u64>,
}

impl SequenceStep {
    /// The number of rows that are shown at a time. The step's rows share its period equally, so that a reader can follow each.
    #[must_use]
    pub fn rows_at(&self, time_us: u64) -> f64 {
        let Range { start, end } = self.period_us;
        let share = if time_us >= end { 1.0 } else { time_us.saturating_sub(start) as f64 / (end - start) as f64 };
        let rows = self.diagram.rows_of(self.step);
        rows.start as f64 + rows.len() as f64 * share
    }
}

/// The request to draw a ring as an author's figure. `diagrams::ring::figure` makes it.
#[derive(Clone, Copy, Debug)]
pub struct RingFigure {
    /// A handle to the code that lays the figure out.
    pub(crate) code: &'static (dyn Any + Send + Sync),
    /// The width of the widest name beside the ring.
    pub(crate) label_width: u32,
    /// Whether any step shows [`Part::Bars`].
    pub(crate) has_bars: bool,
}

/// All figures have the same code.
impl PartialEq for RingFigure {
    fn eq(&self, other: &Self) -> bool {
        (self.label_width, self.has_bars) == (other.label_width, other.has_bars)
    }
}

impl Eq for RingFigure {}

/// The handle has no state. The page requires this of whatever a query of the player captures.
impl std::panic::RefUnwindSafe for RingFigure {}

/// A selection of nodes and parts. The default is the whole picture.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Reveal {
    /// The parts that are shown, or `None` outside an explainer.
    parts: Option<BTreeSet<Part>>,
    /// The nodes that are shown or hidden by id. They override [`Part::Servers`] and [`Part::Clients`].
    nodes: BTreeMap<String, bool>,
    /// A scenario's own words for the lab's keys, values and examples. A session puts them into all of its texts.
    pub wording: Wording,
    /// A scenario's places for nodes, by their ids.
    pub places: BTreeMap<String, Place>,
    /// If set, it replaces the space-time diagram that has a time axis.
    pub worksheet: Option<Arc<Worksheet>>,
    /// If set, the picture is a sequence diagram.
    pub sequence: Option<SequenceStep>,
    /// The kinds of message that an author has shown or hidden, in order.
    pub message_kinds: Vec<(String, bool)>,
    /// An author's highlights, notes and cones.
    pub annotations: Annotations,
    /// Whether a headline gives the size of the quorum.
    pub shows_majority: bool,
    /// If set, the picture is a network with the graph of this key's versions.
    pub versions: Option<VersionsOf>,
    /// Whether a ring names all of its keys, if they are few.
    pub names_keys: bool,
    /// If set, a ring is drawn with discs and arrows.
    pub ring_figure: Option<RingFigure>,
    /// If set, a ring counts the keys that have moved since then.
    pub ring_baseline: Option<RingBaseline>,
    /// Whether a diagram without timestamps keeps its ordinary look, which has room for long and busy runs.
    pub keeps_full_diagram: bool,
    /// Whether [`Part::Comparison`] skips the messages that no command sent, such as automatic replies.
    pub compares_requests_only: bool,
}

impl Reveal {
    /// The empty picture that an explainer starts from. It still reports a violation.
    #[must_use]
    pub fn nothing() -> Self {
        Self {
            parts: Some(BTreeSet::from([Part::Alerts])),
            nodes: BTreeMap::new(),
            wording: Wording::NONE,
            places: BTreeMap::new(),
            worksheet: None,
            sequence: None,
            message_kinds: Vec::new(),
            versions: None,
            annotations: Annotations::NONE,
            shows_majority: false,
            names_keys: false,
            ring_figure: None,
            ring_baseline: None,
            keeps_full_diagram: false,
            compares_requests_only: false,
        }
    }

    /// Whether this is an explainer's selection, as opposed to a lab's whole picture.
    #[must_use]
    pub const fn is_partial(&self) -> bool {
        self.parts.is_some()
    }

    /// The kind of picture that shows it, given the lab's usual one.
    #[must_use]
    pub const fn picture(&self, usual: Picture) -> Picture {
        if self.sequence.is_some() { Picture::Sequence } else { self.stage_picture(usual) }
    }

    /// The kind of picture on which a reader acts, given the lab's usual one.
    #[must_use]
    pub const fn stage_picture(&self, usual: Picture) -> Picture {
        if self.versions.is_some() { Picture::Network } else { usual }
    }

    /// Whether a space-time diagram has the explainers' look, with a few large events.
    #[must_use]
    pub const fn simplifies_diagram(&self, has_clocks: bool) -> bool {
        self.is_partial() && (has_clocks || !self.keeps_full_diagram)
    }

    /// Whether it belongs to a scenario, whose diagram keeps everything that its lines did in view.
    pub(crate) const fn is_of_story(&self) -> bool {
        self.keeps_full_diagram || self.annotations.annotator.is_some()
    }

    /// Shows or hides a part of an explainer's picture.
    pub fn set_part(&mut self, part: Part, is_shown: bool) {
        let parts = self.parts.get_or_insert_default();
        if is_shown {
            parts.insert(part);
        } else {
            parts.remove(&part);
        }
    }

    pub fn set_node(&mut self, id: &str, is_shown: bool) {
        self.nodes.insert(id.to_owned(), is_shown);
    }

    /// Whether a node has been shown or hidden by its id, if either.
    #[must_use]
    pub fn choice_for(&self, id: &str) -> Option<bool> {
        self.nodes.get(id).copied()
    }

    /// Whether a message has been shown or hidden by its kind, if either.
    #[must_use]
    pub fn choice_for_message(&self, type_name: &str, label: &str) -> Option<bool> {
        let latest = self.message_kinds.iter().rfind(|(kind, _)| view::message_kind::matches(kind, type_name, label));
        latest.map(|&(_, is_shown)| is_shown)
    }

    #[must_use]
    pub fn shows(&self, part: Part) -> bool {
        self.parts.as_ref().is_none_or(|parts| parts.contains(&part))
    }

    /// The clock whose timestamps a diagram shows. Of several, it is the one that captures the most causality.
    #[must_use]
    pub fn clock(&self) -> Option<Clock> {
        let clocks = [
            (Part::VectorClocks, Clock::Vector),
            (Part::HybridClocks, Clock::Hybrid),
            (Part::LamportClocks, Clock::Lamport),
            (Part::WallClocks, Clock::Wall),
        ];
        clocks.into_iter().find(|(part, _)| self.shows(*part)).map(|(_, clock)| clock)
    }

    fn shows_node(&self, node: &Node) -> bool {
        let group = if node.identity.kind == NodeKind::Client { Part::Clients } else { Part::Servers };
        self.nodes.get(&node.id).copied().unwrap_or(self.shows(group))
    }

    /// Removes everything from a stage that is not shown. A hidden node is only marked, so that the layout keeps its place free.
    pub fn apply(&self, stage: &mut Stage) {
        if !self.is_partial() {
            return;
        }
        for node in &mut stage.nodes {
            node.is_hidden = !self.shows_node(node);
            node.place = self.places.get(&node.id).copied();
            self.clear_unless(Part::Timers, &mut node.timer_us);
            // Timers are drawn above the veil of a highlight.
            node.timer_us.take_if(|_| self.annotations.dims(&node.id) || self.annotations.still.is_some());
            self.clear_unless(Part::Terms, &mut node.label);
            self.clear_unless(Part::Statuses, &mut node.remark);
        }
        if let Some(by_hand) = &mut stage.by_hand {
            self.clear_unless(Part::Timers, &mut by_hand.timers);
        }

        center_lone_node(stage);
        let is_side_shown = |side: &usize| stage.sides.members(*side).any(|node| !stage.nodes[node].is_hidden);
        if (0..stage.sides.count()).filter(is_side_shown).count() < 2 {
            stage.sides = Sides::default();
        }

        let joins_shown = |a: usize, b: usize| !stage.nodes[a].is_hidden && !stage.nodes[b].is_hidden;
        stage.links.retain(|link| joins_shown(link.a, link.b) && (self.shows(Part::Links) || !link.up()));
        // So are messages. Those between two dimmed nodes would draw the eye away.
        let is_dimmed = |node: usize| self.annotations.dims(&stage.nodes[node].id);
        let shows_message = |from: usize, to: usize| {
            self.shows(Part::Messages) && joins_shown(from, to) && !(is_dimmed(from) && is_dimmed(to))
        };
        stage.messages.retain_mut(|message| {
            let label = message.label.as_ref().map_or("", |label| &label.text);
            let is_hidden = self.choice_for_message(&message.kind, label) == Some(false);
            self.clear_unless(Part::Labels, &mut message.label);
            !is_hidden && shows_message(message.from, message.to)
        });
        stage.losses.retain_mut(|loss| {
            self.clear_unless(Part::Labels, &mut loss.label);
            shows_message(loss.from, loss.to)
        });

        if let Some(scene) = &mut stage.scene {
            scene.wires.retain(|wire| self.shows(Part::Links) && joins_shown(wire.from, wire.to));
            let majority = self.shows_majority.then(|| majority_headline(scene, &stage.renames));
            self.apply_to_scene(scene, &stage.nodes);
            scene.headlines.splice(0..0, majority);
            // A lesson by hand is about the order of messages, and not about settings.
            if stage.by_hand.is_some() {
                scene.controls.clear();
            }
        }
        self.annotations.trim_still(stage);
    }

    fn apply_to_scene(&self, scene: &mut Scene, nodes: &[Node]) {
        for card in &mut scene.cards {
            let node = &nodes[card.node];
            self.clear_unless(Part::Tallies, &mut card.tally);
            self.clear_unless(Part::Values, &mut card.rows);
            self.clear_unless(Part::Values, &mut card.outcomes);
            if node.condition == Condition::Up {
                self.clear_unless(Part::Statuses, &mut card.status);
            }
        }
        for component in scene.architecture.iter_mut().flat_map(|it| &mut it.components) {
            self.clear_unless(Part::Values, &mut component.rows);
            if component.nodes.iter().all(|&node| nodes[node].condition == Condition::Up) {
                self.clear_unless(Part::Statuses, &mut component.status);
            }
        }

        self.clear_unless(Part::Quorums, &mut scene.quorum);
        self.clear_unless(Part::Quorums, &mut scene.groups);
        self.clear_unless(Part::Figures, &mut scene.headlines);
        // A conversation's callouts quote the timestamps of clocks that may be hidden.
        if scene.conversation.is_some() {
            scene.callout = None;
        }
        for peer in scene.overlay.iter_mut().flat_map(|overlay| &mut overlay.peers) {
            self.clear_unless(Part::Links, &mut peer.successor);
            self.clear_unless(Part::Board, &mut peer.table);
        }
        for group in &mut scene.groups {
            group.members.retain(|&node| !nodes[node].is_hidden);
        }

        let shows_queues = self.shows(Part::Board) && scene.board.is_empty();
        scene.shelves.retain(|shelf| {
            let is_shown = self.shows(Part::Logs) || (shows_queues && shelf.kind == ShelfKind::Queue);
            is_shown && !nodes[shelf.owner].is_hidden
        });
        // The parts of a board refer to each other by index, so they appear together.
        if !self.shows(Part::Board)
            || scene.board.iter().filter_map(|part| part.owner).any(|node| nodes[node].is_hidden)
        {
            scene.board.clear();
            scene.moves.clear();
        }
    }

    fn clear_unless<T: Default>(&self, part: Part, value: &mut T) {
        if !self.shows(part) {
            *value = T::default();
        }
    }
}

/// The size of a scene's quorum. There is none while the members change.
fn majority_headline(scene: &Scene, renames: &Renames) -> Headline {
    let value = match &scene.quorum {
        Some(quorum) => format!("{} of {}", quorum.needed, quorum.voters.len()),
        None => "changing".to_owned(),
    };
    Headline { label: renames.text("Quorum").into(), value: renames.text(&value), ..Headline::default() }
}

/// Puts a mesh's only shown node in the middle. It glides to its own place when others join it.
fn center_lone_node(stage: &mut Stage) {
    if let [only] = stage.shown_nodes().collect::<Vec<_>>()[..]
        && !stage.nodes[only].moved
    {
        stage.nodes[only].position = Position { x: WIDTH / 2, y: HEIGHT / 2 };
    }
}
