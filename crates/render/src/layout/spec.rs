//! The facts about a scene that decide its layout. They exclude every value that changes during a run, except for the
//! room that an author's words need.

use view::Stage;
use view::geometry::Size;
use view::layout::Place;
use view::scene::{Card, Content, Flow, Lesson, NodeKind, Scene, Shelf, ShelfKind};

use super::annotations::{StepArrow, StillMarks};
use super::spacing::Spacing;
use super::word_room::WordRoom;
use crate::board::SizeRange;
use crate::shapes::text::Font;

/// The fewest cells that a log in a table shows.
pub const LOG_CELLS_MIN: usize = 6;

/// The most nodes in a tier that are told apart by name.
const NAMED_MAX: usize = 8;
/// A still that is narrower than this has no space to spare, in pixels.
const ROOMY_WIDTH_MIN: f64 = 560.0;

/// The input of the layout.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Spec {
    pub flow: Flow,
    pub to_scale: bool,
    /// The nodes, in the order of their cards.
    pub nodes: Vec<NodeSpec>,
    /// The tier of each group.
    pub group_tiers: Vec<usize>,
    /// The ends of the links that have a gate.
    pub gates: Vec<(usize, usize)>,
    pub board: Vec<BoardSpec>,
    /// The nodes of each site, if there are sites.
    pub sites: Vec<Vec<usize>>,
    /// Whether the cells of its logs hold only short numbers.
    pub has_terse_logs: bool,
    /// Whether it has only the nodes of one side.
    pub is_subset: bool,
    /// If set, it is a still with these arrows.
    pub still_arrows: Option<Vec<ArrowSpec>>,
    pub spacing: Spacing,
    /// The number of positions that its logs span, if that is fixed.
    pub log_length: Option<usize>,
}

/// The facts that decide a node's size.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct NodeSpec {
    pub node: usize,
    pub tier: usize,
    /// The width of its name on a full card.
    pub title_width: f64,
    /// The width of its name on a compact card or in a table.
    pub label_width: f64,
    /// The number of characters to reserve for a row's label and value.
    pub chars: usize,
    pub word_room: WordRoom,
    pub rows: usize,
    pub outcomes: bool,
    /// The number of cursors on its log, if it has one.
    pub log_cursors: Option<usize>,
    pub queue: bool,
    pub small: bool,
    pub is_client: bool,
    pub has_name: bool,
    pub has_role: bool,
    /// Whether its tier has too many nodes for each to be essential.
    pub is_one_of_many: bool,
    /// Its radius in run positions, if it is one of a crowd.
    pub crowd: Option<u32>,
    /// The size of the part of the board that it owns.
    pub annex: Option<SizeRange>,
    /// Whether that part is the lesson.
    pub annex_is_lesson: bool,
    /// The row of its card that is the lesson, if any.
    pub lesson_row: Option<usize>,
    /// The place that an author has given it.
    pub place: Option<Place>,
    /// Whether it is left out of a picture with such places, or of a still with tiers. In any other, a hidden node keeps its room.
    pub is_hidden: bool,
}

/// An arrow of a still.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct ArrowSpec {
    pub ends: (usize, usize),
    /// The size of its label's text.
    pub label: Size,
}

impl ArrowSpec {
    fn new(stage: &Stage, arrow: &StepArrow) -> Option<Self> {
        let index = |id: &str| stage.nodes.iter().position(|node| node.id == id);
        let width = arrow.labels.iter().map(|(text, _)| Font::SMALL_BOLD.width(text)).fold(0.0, f64::max);
        let height = arrow.labels.len() as f64 * StepArrow::LINE_HEIGHT;
        Some(Self { ends: (index(&arrow.from)?, index(&arrow.to)?), label: Size::new(width, height) })
    }
}

/// The facts that decide a part's place.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct BoardSpec {
    pub size: SizeRange,
    pub owner: Option<usize>,
    pub is_lesson: bool,
    pub starts_row: bool,
    /// Whether it can use more than its full height.
    pub grows: bool,
}

impl BoardSpec {
    fn new(scene: &Scene, index: usize) -> Self {
        let part = &scene.board[index];
        Self {
            size: crate::board::size(part),
            owner: part.owner,
            is_lesson: scene.lesson == Some(Lesson::Part(index)),
            starts_row: part.starts_row,
            grows: !matches!(part.content, Content::Listing(_) | Content::Strips(_)),
        }
    }
}

impl NodeSpec {
    fn new(stage: &Stage, scene: &Scene, card: &Card, board: &[BoardSpec]) -> Self {
        let node = &stage.nodes[card.node];
        let shelf = scene.shelves.iter().find(|shelf| shelf.owner == card.node);
        let annex = board.iter().find(|part| part.owner == Some(card.node));
        let lesson_row = match scene.lesson {
            Some(Lesson::Row { node, row }) if node == card.node && row < card.rows.len() => Some(row),
            _ => None,
        };

        Self {
            node: card.node,
            tier: card.tier,
            title_width: Font::NAME.width(stage.name(card.node)),
            label_width: Font::SMALL_BOLD.width(stage.name(card.node)),
            chars: card.chars,
            word_room: if stage.renames.has_wording() {
                WordRoom::of(card, &scene.shelves).limited()
            } else {
                WordRoom::default()
            },
            rows: card.rows.len().min(3),
            outcomes: card.outcomes.is_some(),
            log_cursors: shelf.filter(|shelf| shelf.kind == ShelfKind::Log).map(|shelf| shelf.cursors.len()),
            queue: shelf.is_some_and(|shelf| shelf.kind == ShelfKind::Queue),
            small: node.small,
            is_client: node.identity.kind == NodeKind::Client,
            has_name: !node.identity.name.is_empty(),
            has_role: node.title.is_some(),
            is_one_of_many: scene.cards.iter().filter(|other| other.tier == card.tier).nth(NAMED_MAX).is_some(),
            crowd: node.crowd,
            annex: annex.map(|part| part.size),
            annex_is_lesson: annex.is_some_and(|part| part.is_lesson),
            lesson_row,
            place: node.place.filter(|_| !node.is_hidden),
            is_hidden: node.is_hidden && stage.nodes.iter().any(|it| it.place.is_some()),
        }
    }

    /// Whether it has a log or a queue that must be shown.
    pub const fn needs_shelf(&self) -> bool {
        !self.is_one_of_many && (self.queue || self.log_cursors.is_some())
    }
}

impl Spec {
    /// Whether the board is the whole picture.
    pub fn is_one_machine(&self) -> bool {
        self.nodes.len() == 1 && self.has_free_parts()
    }

    pub fn new(stage: &Stage, scene: &Scene) -> Self {
        let board: Vec<BoardSpec> = (0..scene.board.len()).map(|index| BoardSpec::new(scene, index)).collect();
        let nodes = scene.cards.iter().map(|card| NodeSpec::new(stage, scene, card, &board));
        Self {
            flow: scene.flow,
            to_scale: scene.to_scale,
            nodes: nodes.collect(),
            group_tiers: scene.groups.iter().map(|group| group.tier).collect(),
            gates: scene.wires.iter().filter(|wire| wire.gate.is_some()).map(|wire| (wire.from, wire.to)).collect(),
            board,
            sites: stage.sites.list.iter().map(|site| site.nodes.clone()).collect(),
            has_terse_logs: scene.shelves.iter().any(|shelf| shelf.is_terse),
            is_subset: false,
            still_arrows: None,
            spacing: Spacing::TIGHT,
            log_length: None,
        }
    }

    /// The spec of a still of this width, in pixels. Its values never change, so each one gets the room that it needs.
    pub fn of_still(stage: &Stage, scene: &Scene, still: &StillMarks, width: f64) -> Self {
        let spacing = if width < ROOMY_WIDTH_MIN { Spacing::TIGHT } else { Spacing::ROOMY };
        let arrows = still.planned_arrows.iter().filter_map(|arrow| ArrowSpec::new(stage, arrow));
        let mut spec = Self { still_arrows: Some(arrows.collect()), spacing, ..Self::new(stage, scene) };
        let first = scene.shelves.iter().map(|shelf| shelf.first).min().unwrap_or(0);
        spec.log_length = scene.shelves.iter().map(|shelf| (shelf.end() - first) as usize).max();
        for (node, card) in spec.nodes.iter_mut().zip(&scene.cards) {
            let words = WordRoom::of(card, &scene.shelves);
            node.word_room = if spacing == Spacing::ROOMY { words.padded() } else { words.limited() };
            node.is_hidden |= scene.flow != Flow::Mesh && stage.nodes[card.node].is_hidden;
        }
        spec
    }

    /// The most cells that a log needs room for.
    pub fn log_cells_max(&self) -> usize {
        self.log_length.map_or(Shelf::CELLS_MAX, |length| (length + 1).clamp(LOG_CELLS_MIN, Shelf::CELLS_MAX))
    }

    /// The arrows, if it is a still.
    pub fn arrows(&self) -> &[ArrowSpec] {
        self.still_arrows.as_deref().unwrap_or_default()
    }

    /// The same scene with only some of its nodes. They keep their indices.
    pub fn subset(&self, keeps: &dyn Fn(usize) -> bool) -> Self {
        let mut subset = Self { is_subset: true, ..self.clone() };
        subset.nodes.retain(|node| keeps(node.node));
        subset.gates.retain(|&(from, to)| keeps(from) && keeps(to));
        subset
    }

    /// The number of nodes in each tier that has any.
    pub fn tier_sizes(&self) -> impl Iterator<Item = usize> {
        let tiers = 0..=self.nodes.iter().map(|node| node.tier).max().unwrap_or(0);
        tiers.map(|tier| self.nodes.iter().filter(|node| node.tier == tier).count()).filter(|&count| count > 0)
    }

    pub fn has_places(&self) -> bool {
        self.nodes.iter().any(|node| node.place.is_some())
    }

    /// Whether the scene marks its lesson.
    pub fn has_lesson(&self) -> bool {
        self.board.iter().any(|part| part.is_lesson) || self.nodes.iter().any(|node| node.lesson_row.is_some())
    }

    /// Whether a part of the board has no owner.
    pub fn has_free_parts(&self) -> bool {
        self.board.iter().any(|part| part.owner.is_none())
    }

    /// The nodes that take room in their tiers.
    pub fn seated_nodes(&self) -> impl Iterator<Item = &NodeSpec> {
        self.nodes.iter().filter(|node| !node.is_hidden || self.still_arrows.is_none() || self.has_places())
    }

    /// The nodes that have a log.
    pub fn log_owners(&self) -> impl Iterator<Item = &NodeSpec> {
        self.nodes.iter().filter(|node| node.log_cursors.is_some())
    }
}
