//! Places a worksheet's names and events.

use std::collections::BTreeMap;

use view::geometry::{Point, Size};
use view::lens::space_time::ProcessChange;

use super::super::Painter;
use super::card::LINE_EM;
use crate::layout::reveal::Part;
use crate::shapes::rect::Rect;

/// The free space around the picture, in pixels.
pub const MARGIN: f64 = 6.0;
/// The widest card or name while time runs to the right, and the least room for one while it runs down, in ems.
const CARD_MAX_EM: f64 = 9.0;
const CARD_MIN_EM: f64 = 6.5;
/// The least space between cards along a line, and the space for arrows between horizontal lines, in ems.
const GAP_EM: f64 = 0.8;
const ARROW_EM: f64 = 2.0;
/// The least distance along the time axis that a message covers in a packed picture, in ems.
const SLANT_EM: f64 = 1.5;
/// The length of a cut that no card follows, in ems.
const FINAL_OUTAGE_EM: f64 = 5.0;

/// How events are spread along horizontal lines.
#[derive(Clone, Copy)]
pub enum Spacing {
    /// In columns of equal width.
    Even,
    /// As closely as their own line and their causes allow.
    Packed,
}

/// The layout at one font size.
pub struct Grid {
    pub em: f64,
    /// Whether time runs down.
    pub is_upright: bool,
    pub size: Size,
    /// The width at which names wrap.
    pub card_room: f64,
    /// The box with each shown process's name.
    pub badges: BTreeMap<u32, Rect>,
    /// The center of each event that has a card.
    pub spots: BTreeMap<u32, Point>,
}

impl Painter<'_> {
    /// Groups the events into ranks, in order. Concurrent events that follow each other share a rank, unless a cut
    /// begins or ends between them.
    fn ranks(&self) -> Vec<Vec<u32>> {
        let mut ranks: Vec<Vec<u32>> = Vec::new();
        for (index, event) in (0u32..).zip(&self.plot.diagram.events) {
            let is_crash_or_restart = event.process_change != ProcessChange::Same && event.time_us > 0;
            let has_card = event.stamp.lamport.is_some() || is_crash_or_restart;
            if !has_card || !self.is_shown(event.process) {
                continue;
            }
            let precedes = |other: &u32| {
                let earlier = self.plot.event(*other);
                let mut changes_us = self.plot.diagram.outages.iter().flat_map(|it| [Some(it.from_us), it.until_us]);
                earlier.process == event.process
                    || self.plot.index.causes(index).contains(other)
                    || changes_us.any(|it| it.is_some_and(|us| earlier.time_us < us && us <= event.time_us))
            };
            match ranks.last_mut() {
                Some(rank) if !rank.iter().any(precedes) => rank.push(index),
                _ => ranks.push(vec![index]),
            }
        }
        ranks
    }

    /// The size that holds each of these events' cards.
    fn card_size(&self, events: &[u32], room: f64) -> Size {
        let cards = events.iter().map(|&event| self.card(event, room));
        cards.fold(Size::default(), |size, card| Size::new(card.width.max(size.width), card.height.max(size.height)))
    }

    pub(super) fn name_lines(&self, process: u32, room: f64) -> Vec<String> {
        // A name is never broken within a word.
        self.font().wrap(&self.headers[process as usize].name, room - 0.6 * self.em)
    }

    /// The size that holds each process's name, and its clock's skew if that is shown.
    fn badge_size(&self, room: f64) -> Size {
        let names: Vec<_> = self.shown_processes().into_iter().map(|process| self.name_lines(process, room)).collect();
        let (least_em, extra_lines) = if self.reveal.shows(Part::Skews) { (4.5, 1) } else { (2.0, 0) };
        let width = names.iter().flatten().map(|line| self.font().width(line)).fold(least_em * self.em, f64::max);
        let lines = names.iter().map(Vec::len).max().unwrap_or(1) + extra_lines;
        Size::new(width + 0.6 * self.em, (lines as f64 * LINE_EM + 0.8) * self.em)
    }

    /// Each event's least distance from the start of its line. Two cards on one line are at least `pitch` apart.
    fn offsets(&self, ranks: &[Vec<u32>], pitch: f64, spacing: Spacing) -> BTreeMap<u32, f64> {
        let mut offsets: BTreeMap<u32, f64> = BTreeMap::new();
        let mut line_ends: BTreeMap<u32, f64> = BTreeMap::new();
        for (column, rank) in ranks.iter().enumerate() {
            for &event in rank {
                let line_end = line_ends.entry(self.plot.event(event).process).or_default();
                let causes = self.plot.index.causes(event).iter().filter_map(|cause| offsets.get(cause));
                let offset = match spacing {
                    Spacing::Even => column as f64 * pitch,
                    Spacing::Packed => causes.map(|cause| cause + SLANT_EM * self.em).fold(*line_end, f64::max),
                };
                *line_end = offset + pitch;
                offsets.insert(event, offset);
            }
        }
        offsets
    }

    /// The room after the last card, for a cut that begins only then and lasts.
    fn final_outage_room(&self, ranks: &[Vec<u32>]) -> f64 {
        let last_us = ranks.iter().flatten().map(|&event| self.plot.event(event).time_us).max();
        let outage = self.plot.diagram.outages.last();
        let is_final = outage.is_some_and(|it| it.until_us.is_none() && Some(it.from_us) > last_us);
        if is_final { FINAL_OUTAGE_EM * self.em } else { 0.0 }
    }

    /// Lets time run to the right below `top`, if everything fits.
    pub(super) fn horizontal_grid(&self, size: Size, top: f64, spacing: Spacing) -> Option<Grid> {
        let ranks = self.ranks();
        let processes = self.shown_processes();
        let card_room = CARD_MAX_EM * self.em;
        let card = self.card_size(&ranks.concat(), card_room);
        let badge = self.badge_size(card_room);
        let left = 2.0 * MARGIN + badge.width;
        let tallest = card.height.max(badge.height);
        let pitch = card.width + GAP_EM * self.em;
        let offsets = self.offsets(&ranks, pitch, spacing);
        let length = offsets.values().copied().fold(0.0, f64::max) + pitch + self.final_outage_room(&ranks);
        let stretch = (size.width - left - 3.0 * MARGIN) / length;
        let gaps = (processes.len().max(2) - 1) as f64;
        let gap = ((size.height - top - MARGIN - tallest) / gaps).min(tallest + 2.5 * ARROW_EM * self.em);
        if stretch < 1.0 || gap < tallest + ARROW_EM * self.em {
            return None;
        }

        let first = (top + size.height - MARGIN - gaps * gap) / 2.0;
        let place = |lane: u32| {
            let center = Point::new(MARGIN + badge.width / 2.0, first + f64::from(lane) * gap);
            Rect::around(center, badge.width, badge.height)
        };
        let badges: BTreeMap<u32, Rect> = processes.into_iter().zip((0..).map(place)).collect();

        let mut spots = BTreeMap::new();
        for (event, offset) in offsets {
            let x = left + (offset + pitch / 2.0) * stretch;
            spots.insert(event, Point::new(x, badges[&self.plot.event(event).process].center().y));
        }
        Some(Grid { em: self.em, is_upright: false, size, card_room, badges, spots })
    }

    /// Lets time run down from `top`. The picture grows as far as it must.
    pub(super) fn upright_grid(&self, size: Size, top: f64) -> Grid {
        let ranks = self.ranks();
        let processes = self.shown_processes();
        let least_room = CARD_MIN_EM * self.em;
        let count = processes.len().max(1) as f64;
        let space = ARROW_EM * self.em;
        let narrowest = self.card_size(&ranks.concat(), least_room).width.max(self.badge_size(least_room).width);
        let width = size.width.max((count * (narrowest + space) - space + 2.0 * MARGIN).ceil());
        let gap = (width - 2.0 * MARGIN + space) / count;
        let card_room = (gap - space).clamp(least_room, 2.0 * CARD_MAX_EM * self.em);

        let badge = self.badge_size(card_room);
        let first = MARGIN + (gap - space) / 2.0;
        let place = |lane: u32| {
            Rect::around(Point::new(first + f64::from(lane) * gap, top + badge.height / 2.0), badge.width, badge.height)
        };
        let badges: BTreeMap<u32, Rect> = processes.into_iter().zip((0..).map(place)).collect();

        let mut spots = BTreeMap::new();
        let mut bottom = top + badge.height;
        for rank in &ranks {
            let height = self.card_size(rank, card_room).height;
            bottom += GAP_EM * self.em + height;
            let y = bottom - height / 2.0;
            for &event in rank {
                spots.insert(event, Point::new(badges[&self.plot.event(event).process].center().x, y));
            }
        }
        let size = Size::new(width, size.height.max((bottom + space + self.final_outage_room(&ranks)).ceil()));
        Grid { em: self.em, is_upright: true, size, card_room, badges, spots }
    }
}
