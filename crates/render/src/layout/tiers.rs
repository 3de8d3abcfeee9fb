//! Places cards in columns or rows, each tier with as much detail as the area allows.
//!
//! *Depth* is measured along the flow, and *breadth* across it.

use view::geometry::Point;
use view::scene::{Flow, Shelf};

use super::board::Fit;
use super::detail::{COMPACT_WIDTH_MAX, Detail};
use super::essentials::{self, DATA_WEIGHT, LESSON_FACTOR, Missing, PENALTY, lesson_factor};
use super::log_table::FLAG_HEIGHT;
use super::plan::{FRAME_PADDING, GROUP_LABEL_HEIGHT, Plan, Seat, ShelfSeat, ShelfStyle};
use super::queue::QueueSize;
use super::spec::{NodeSpec, Spec};
use crate::shapes::rect::Rect;

/// The space between the lanes of a tier.
const LANE_GAP: f64 = 6.0;
const LOG_CELL_PITCH: f64 = 34.0;
const LOG_CELL_HEIGHT: f64 = 28.0;
/// The space between a card and its log.
const LOG_GAP: f64 = 14.0;
const PHONE_WIDTH: f64 = 400.0;

/// The score for a part of the board that has an owner, on top of its fit. Its full width earns as much again.
const ANNEX_SCORE: f64 = 120.0;

/// The score for gaps of the wanted size, and the same where a still's arrows need them.
const GAP_SCORE: f64 = 60.0;
const ARROW_GAP_SCORE: f64 = 150.0;
/// The length of an arrow beyond its label.
const LABEL_ROOM: f64 = 60.0;

/// The score that a tier loses by taking several lanes, because links then pass between its nodes.
const WRAP_COST: f64 = 600.0;

/// One way to draw a tier.
#[derive(Clone)]
struct Choice {
    /// A seat for each node, with the top left corner of its envelope at the origin.
    seats: Vec<(usize, Seat)>,
    /// The size of the envelope, which contains any one node with its shelf and group labels.
    depth: f64,
    breadth: f64,
    /// The number of columns or rows that the nodes take.
    lanes: usize,
    score: f64,
}

impl Choice {
    fn total_depth(&self) -> f64 {
        self.lanes as f64 * (self.depth + LANE_GAP) - LANE_GAP
    }
}

/// The size of the shelves in a tier.
#[derive(Clone, Copy)]
enum Shelves {
    Dropped,
    /// Logs with this many cells.
    Logs(usize),
    /// Queues. A log in the same tier has as many cells.
    Queues(QueueSize),
}

impl Shelves {
    /// A rating of how much they show.
    fn score(self, spec: &Spec) -> f64 {
        match self {
            Self::Dropped => 0.0,
            Self::Logs(count) => 190.0 + 2.0 * count as f64,
            Self::Queues(size) => size.score(spec),
        }
    }
}

/// The space before a tier, for links, labeled messages and gates.
#[derive(Clone, Copy)]
struct Gap {
    least: f64,
    wanted: f64,
    most: f64,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum LogPlace {
    Table,
    BesideOwner,
}

/// The problem of fitting a scene's tiers into an area.
pub struct Tiers<'a> {
    pub spec: &'a Spec,
    pub area: Rect,
    /// [`Flow::Right`] or [`Flow::Down`].
    pub flow: Flow,
    pub logs: LogPlace,
}

impl Tiers<'_> {
    /// Returns the best arrangement, or `None` if there is not enough room for any.
    pub fn plan(&self) -> Option<Plan> {
        let mut tiers: Vec<usize> = self.spec.seated_nodes().map(|node| node.tier).collect();
        tiers.sort_unstable();
        tiers.dedup();

        let choices: Vec<Vec<Choice>> = tiers.iter().map(|&tier| self.choices(tier)).collect();
        let gaps: Vec<Gap> = tiers.iter().skip(1).map(|&tier| self.gap_before(tier)).collect();
        let (score, picked) = self.pick_best(&choices, &gaps, self.oriented(self.area.width, self.area.height).0)?;
        Some(self.place(&picked, &gaps, score))
    }

    /// Converts between (x, y) and (depth, breadth), in either direction.
    fn oriented(&self, a: f64, b: f64) -> (f64, f64) {
        if self.flow == Flow::Right { (a, b) } else { (b, a) }
    }

    fn gap_before(&self, tier: usize) -> Gap {
        let is_in_tier = |index: usize| self.spec.nodes.iter().any(|node| node.node == index && node.tier == tier);
        let gated = self.spec.gates.iter().any(|&(_, to)| is_in_tier(to));
        let gap = match (self.flow, gated) {
            (Flow::Right, false) => Gap { least: 44.0, wanted: 140.0, most: 260.0 },
            (Flow::Right, true) => Gap { least: 124.0, wanted: 250.0, most: 330.0 },
            (_, false) => Gap { least: self.spec.spacing.rows, wanted: 64.0, most: 130.0 },
            (_, true) => Gap { least: 64.0, wanted: 110.0, most: 170.0 },
        };

        let entering = self.spec.arrows().iter().filter(|arrow| is_in_tier(arrow.ends.0) != is_in_tier(arrow.ends.1));
        let label_depth =
            entering.map(|arrow| self.oriented(arrow.label.width, arrow.label.height).0).fold(0.0, f64::max);
        let wanted = gap.wanted.max(gap.least + label_depth + LABEL_ROOM * f64::from(label_depth > 0.0));
        Gap { wanted, most: gap.most.max(wanted + 1.0), ..gap }
    }

    /// Tries every combination of choices. `spare` is the depth that is left for them and the gaps.
    fn pick_best<'c>(&self, tiers: &'c [Vec<Choice>], gaps: &[Gap], spare: f64) -> Option<(f64, Vec<&'c Choice>)> {
        let least: f64 = gaps.iter().map(|gap| gap.least).sum();
        if spare < least {
            return None;
        }
        let Some((choices, later)) = tiers.split_first() else {
            let wanted: f64 = gaps.iter().map(|gap| gap.wanted).sum();
            let roominess = if gaps.is_empty() { 1.0 } else { ((spare - least) / (wanted - least)).min(1.0) };
            let weight = if self.spec.arrows().is_empty() { GAP_SCORE } else { ARROW_GAP_SCORE };
            return Some((weight * roominess, Vec::new()));
        };

        let mut best: Option<(f64, Vec<&Choice>)> = None;
        for choice in choices {
            if let Some((score, mut picked)) = self.pick_best(later, gaps, spare - choice.total_depth())
                && best.as_ref().is_none_or(|(best, _)| score + choice.score > *best)
            {
                picked.insert(0, choice);
                best = Some((score + choice.score, picked));
            }
        }
        best
    }

    fn choices(&self, tier: usize) -> Vec<Choice> {
        let nodes: Vec<&NodeSpec> = self.spec.seated_nodes().filter(|node| node.tier == tier).collect();
        let mut sizes = Vec::new();
        if nodes.iter().any(|node| node.queue) {
            sizes.extend(QueueSize::CHOICES.map(Shelves::Queues));
        } else if nodes.iter().any(|node| self.has_shelf(node)) {
            sizes.extend([Shelf::CELLS_MAX, 9, 6].map(|count| Shelves::Logs(count.min(self.spec.log_cells_max()))));
        }
        sizes.push(Shelves::Dropped);
        let fits: &[Fit] = if nodes.iter().any(|node| node.annex.is_some()) { &Fit::CHOICES } else { &[] };

        let mut choices = Vec::new();
        for detail in Detail::CHOICES {
            choices.extend(sizes.iter().filter_map(|&shelves| self.choice(&nodes, detail, shelves, None)));
            for &fit in fits {
                // Between its least and its full width, a part takes a share of the stage.
                let shares: &[f64] = if self.flow == Flow::Right { &[1.0, 0.55, 0.45, 0.36] } else { &[1.0] };
                for &share in shares {
                    choices.extend(self.choice(&nodes, detail, Shelves::Dropped, Some((fit, share))));
                }
            }
        }

        // A choice that is deeper than another and no better is never picked.
        let is_dominated = |index: usize| {
            let (depth, score) = (choices[index].total_depth(), choices[index].score);
            let beats = |(other, it): (usize, &Choice)| {
                let wins_tie = it.score == score && other < index;
                it.total_depth() <= depth && (it.score > score || wins_tie)
            };
            choices.iter().enumerate().any(beats)
        };
        (0..choices.len()).filter(|&index| !is_dominated(index)).map(|index| choices[index].clone()).collect()
    }

    /// Sizes a tier. `annex` is the fit of the annexes, and their share of the area's width.
    fn choice(
        &self,
        nodes: &[&NodeSpec],
        detail: Detail,
        shelves: Shelves,
        annex: Option<(Fit, f64)>,
    ) -> Option<Choice> {
        let spacing = self.spec.spacing.neighbors;
        let tier = nodes[0].tier;
        let count = nodes.len();
        let (_, room) = self.oriented(self.area.width, self.area.height);
        let width = self.card_width(nodes, detail, room);
        let groups = self.spec.group_tiers.iter().filter(|&&grouped| grouped == tier).count().min(2);
        let group_height = if groups == 0 { 0.0 } else { groups as f64 * GROUP_LABEL_HEIGHT + 6.0 };

        let mut envelope = Rect::default();
        let mut seats = Vec::new();
        let mut annex_score = 0.0;
        for node in nodes {
            let mut seat = Seat::new(tier, detail, Rect::new(0.0, 0.0, width, detail.size(node).height));
            seat.shelf = self.shelf(node, seat.body, shelves);
            seat.group_height = group_height;
            if let (Some(size), Some((fit, share))) = (node.annex, annex) {
                let per_row = if self.flow == Flow::Down { count as f64 } else { 1.0 };
                let room = (self.area.width * share + spacing) / per_row - spacing - 2.0 * FRAME_PADDING;
                let fitted = fit.size(size, room.floor())?;
                // It is at least as wide as the card.
                let annex_width = fitted.width.max(width);
                let top = seat.slot().bottom() + 2.0;
                seat.annex = Some(Rect::new((width - annex_width) / 2.0, top, annex_width, fitted.height));
                let score = fit.score() + ANNEX_SCORE * (1.0 + (annex_width / size.width).min(1.0));
                annex_score += score * lesson_factor(node.annex_is_lesson) as f64;
            }
            let slot = seat.extent();
            envelope = seat.rooms().fold(envelope, |all, room| all.union(&room));
            envelope = envelope.union(&Rect { height: slot.height + group_height, ..slot });
            seats.push((node.node, seat));
        }
        for (_, seat) in &mut seats {
            seat.shift(Point::new(-envelope.x, -envelope.y));
        }

        let (depth, breadth) = self.oriented(envelope.width, envelope.height);
        let per_lane = ((room + spacing) / (breadth + spacing)) as usize;
        let wraps = per_lane < count;
        let is_bare_dot = detail == Detail::Dot && matches!(shelves, Shelves::Dropped);
        let wraps_many_cards = wraps && nodes[0].is_one_of_many && !is_bare_dot;
        if per_lane == 0 || wraps_many_cards {
            return None;
        }

        let lacking: usize = nodes.iter().zip(&seats).map(|(node, (_, seat))| self.lacking(node, seat)).sum();
        let score = card_score(nodes, detail) + shelves.score(self.spec) + annex_score
            - PENALTY * lacking as f64
            - if wraps && !nodes[0].is_one_of_many { WRAP_COST } else { 0.0 };
        Some(Choice { seats, depth, breadth, lanes: count.div_ceil(per_lane), score })
    }

    /// The common width of the cards in a tier that has this much `room` across the flow.
    fn card_width(&self, nodes: &[&NodeSpec], detail: Detail, room: f64) -> f64 {
        let mut width = nodes.iter().map(|node| detail.size(node).width).fold(0.0, f64::max);
        if matches!(detail, Detail::Compact(_)) {
            let spacing = self.spec.spacing.neighbors;
            let share = (room + spacing) / nodes.len() as f64 - spacing;
            // Above a board, three columns have to fit across a phone.
            let column = if self.spec.has_free_parts() && self.area.width < PHONE_WIDTH { 90.0 } else { 100.0 };
            width = width.max(if self.flow == Flow::Down { share.min(COMPACT_WIDTH_MAX).floor() } else { column });
            if self.spec.is_subset {
                // A side's box can be narrower than any stage that a lab has fitted its texts to.
                width = nodes.iter().map(|node| 5.2 * node.chars as f64 + 6.0).fold(width, f64::max);
            }
        }
        width
    }

    /// Counts the essential parts that a node lacks in a seat. Without its name, it has no value either.
    fn lacking(&self, node: &NodeSpec, seat: &Seat) -> usize {
        let label =
            essentials::missing_label(node, seat).map_or(0, |it| if matches!(it, Missing::Name(_)) { 2 } else { 1 });
        let shelf = node.needs_shelf() && self.has_shelf(node) && seat.shelf.is_none();
        let annex = node.annex.is_some() && seat.annex.is_none();
        let data = usize::from(shelf)
            + usize::from(annex) * lesson_factor(node.annex_is_lesson)
            + usize::from(essentials::lacks_lesson_row(node, seat)) * LESSON_FACTOR;
        label + DATA_WEIGHT * data
    }

    /// Whether a node has a queue or a log that goes next to its card.
    fn has_shelf(&self, node: &NodeSpec) -> bool {
        let has_log_beside = self.logs == LogPlace::BesideOwner && node.log_cursors.is_some();
        node.queue || has_log_beside
    }

    /// Places a node's shelf relative to its body.
    fn shelf(&self, node: &NodeSpec, body: Rect, shelves: Shelves) -> Option<ShelfSeat> {
        let count = match shelves {
            Shelves::Dropped => return None,
            Shelves::Queues(size) if node.queue => return Some(size.seat(body, self.flow)),
            Shelves::Queues(QueueSize { count, .. }) | Shelves::Logs(count) => count,
        };

        let cursors = node.log_cursors.filter(|_| self.has_shelf(node))?;
        let above = 20.0 + if cursors >= 2 { FLAG_HEIGHT } else { 0.0 };
        let below = if cursors >= 1 { FLAG_HEIGHT + 2.0 } else { 0.0 };
        let pitch = node.word_room.cell_pitch.max(LOG_CELL_PITCH);
        let cells = Rect::new(body.right() + LOG_GAP, 3.0, count as f64 * pitch, LOG_CELL_HEIGHT);
        let room = Rect::new(cells.x, cells.y - above, cells.width, above + cells.height + below);
        Some(ShelfSeat { style: ShelfStyle::Beside, cells, count, room })
    }

    /// Spreads the tiers over the area.
    fn place(&self, tiers: &[&Choice], gaps: &[Gap], score: f64) -> Plan {
        let (depth, breadth) = self.oriented(self.area.width, self.area.height);
        let (start, side) = self.oriented(self.area.x, self.area.y);
        let spare = depth - tiers.iter().map(|tier| tier.total_depth()).sum::<f64>();
        let (least, most) = gaps.iter().fold((0.0, 0.0), |(least, most), gap| (least + gap.least, most + gap.most));
        let share = if gaps.is_empty() { 0.0 } else { ((spare - least) / (most - least)).min(1.0) };

        let mut along = start + (spare - least - share * (most - least)) / 2.0;
        let mut seats = Seat::blanks(self.spec);
        let mut group_padding: f64 = 8.0;
        for (number, tier) in tiers.iter().enumerate() {
            let per_lane = tier.seats.len().div_ceil(tier.lanes);
            let count = per_lane as f64;
            let gap_max = if per_lane == 2 && self.flow == Flow::Down { 0.22 * breadth } else { 44.0 };
            let neighbor_gap =
                ((breadth - count * tier.breadth) / (count + 0.5)).min(gap_max).max(self.spec.spacing.neighbors);
            let first = side + (breadth - count * (tier.breadth + neighbor_gap) + neighbor_gap) / 2.0;
            for (index, (node, seat)) in tier.seats.iter().enumerate() {
                let lane = (index / per_lane) as f64 * (tier.depth + LANE_GAP);
                let across = first + (index % per_lane) as f64 * (tier.breadth + neighbor_gap);
                seats[*node] = seat.clone();
                let (x, y) = self.oriented(along + lane, across);
                seats[*node].shift(Point::new(x, y));
                if seat.group_height > 0.0 {
                    // In a column, a group's sides have no neighbor to keep clear of.
                    let least = if self.flow == Flow::Right { LANE_GAP } else { 0.0 };
                    group_padding = group_padding.min(least.max(neighbor_gap / 2.0));
                }
            }
            along +=
                tier.total_depth() + gaps.get(number).map_or(0.0, |gap| gap.least + share * (gap.most - gap.least));
        }
        Plan { flow: self.flow, seats, score, group_padding, ..Plan::default() }
    }
}

/// A rating of how much a tier's cards show.
fn card_score(nodes: &[&NodeSpec], detail: Detail) -> f64 {
    let count = nodes.len();
    let weight = 1.0 + 0.2 * (count.min(4) - 1) as f64;
    weight * nodes.iter().map(|node| detail.score(node)).sum::<f64>() / count as f64
}
