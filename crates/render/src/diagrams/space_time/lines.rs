//! Draws the lines of the processes, their downtime, and the link outages between them.

use view::lens::space_time::{Message, Outage, ProcessChange};

use super::labels::{Labeler, Note};
use super::{Plot, Viewport};
use crate::shapes::color::Color;
use crate::shapes::figure::{Drawing, Figure, fill, stroke};
use crate::shapes::identity::Owner;
use crate::shapes::rect::Rect;

/// The most processes that the label of a partition names.
const NAMED_MAX: usize = 3;

impl Plot<'_> {
    pub(super) fn draw_lines(&self, viewport: &Viewport) -> Vec<Figure> {
        let mut out = Drawing::default();
        for process in 0..self.index.transitions.len() as u32 {
            self.draw_line(&mut out, viewport, process);
        }
        out.figures
    }

    /// Draws the line of a process, dotted while it is down.
    pub(super) fn draw_line(&self, out: &mut Drawing, viewport: &Viewport, process: u32) {
        let line_start = viewport.line_start();
        let line_end = viewport.line_end();
        let place = |moment: f64| viewport.place(moment).max(line_start).min(line_end);
        let lane = self.lane(process);
        let up_style = if self.is_conversation { stroke(Color::Hue(process), 3.0) } else { stroke(Color::Cut, 1.8) };
        let mut segment = |start_event: Option<u32>, until: f64, is_down: bool| {
            let from = start_event.map_or(line_start, |event| place(self.moment(event)));
            if until > from {
                let style = if is_down { stroke(Color::Fault, 1.8).dotted() } else { up_style };
                let out = &mut out.scope((self.name(process), start_event.map(|event| self.event(event).step)));
                out.line(&[viewport.spot(from, lane), viewport.spot(until, lane)], style);
            }
        };

        let mut start_event = None;
        let mut is_down = false;
        for &event in &self.index.transitions[process as usize] {
            let goes_down = self.event(event).process_change == ProcessChange::Down;
            if goes_down != is_down {
                segment(start_event, place(self.moment(event)), is_down);
                start_event = Some(event);
                is_down = goes_down;
            }
        }
        segment(start_event, if self.is_conversation { line_end } else { place(self.now.moment) }, is_down);
    }

    /// The outages in view, the latest first, with their starts and ends along the axis. Logical steps have no place for one.
    fn outage_extents(&self, viewport: &Viewport) -> Vec<(&Outage, f64, f64)> {
        let end = viewport.line_end();
        let place =
            |time_us: u64| viewport.place(self.scale.moment(time_us as f64)).max(viewport.line_start()).min(end);
        let outages = if self.has_time_axis() { &self.diagram.outages[..] } else { &[] };
        let extents = outages.iter().rev().map(|it| (it, place(it.from_us), it.until_us.map_or(end, place)));
        extents.filter(|(_, from, until)| until > from).collect()
    }

    /// The names of the outages, for a picture that places its own texts.
    pub(super) fn outage_notes(&self, viewport: &Viewport) -> Vec<Note> {
        let mut notes = Vec::new();
        for (outage, from, until) in self.outage_extents(viewport) {
            let Some(&across) = self.barriers(outage).first() else { continue };
            let alongs = [0.5, 0.2, 0.8].map(|share| from + share * (until - from));
            notes.push(Note {
                owner: Owner::default().child(("outage", outage.from_us)),
                text: self.describe_outage(outage),
                ink: Color::Fault,
                places: alongs
                    .iter()
                    .flat_map(|&along| [-16.0, 16.0].map(|aside| viewport.spot(along, across + aside)))
                    .collect(),
            });
        }
        notes
    }

    /// The name of each past stretch in which a process was down. Its header shows a present one.
    pub(super) fn downtime_notes(&self, viewport: &Viewport, process: u32) -> Vec<Note> {
        let mut notes = Vec::new();
        for &[down, up] in self.index.transitions[process as usize].array_windows() {
            let [from, until] = [down, up].map(|event| viewport.place(self.moment(event)));
            let alongs = [0.5, 0.15, 0.85].map(|share| from + share * (until - from));
            if self.event(down).process_change == ProcessChange::Down && alongs[0] > viewport.line_start() {
                notes.push(Note {
                    owner: Owner::default().child(("downtime", self.event(down).step)),
                    text: self.diagram.renames.reword("crashed"),
                    ink: Color::Fault,
                    places: alongs
                        .iter()
                        .flat_map(|&along| [-16.0, 16.0].map(|aside| viewport.spot(along, self.lane(process) + aside)))
                        .collect(),
                });
            }
        }
        notes
    }

    /// Draws each outage as a barrier between the lines that it separates.
    pub(super) fn draw_outages(&self, viewport: &Viewport, labeler: &mut Labeler<'_>) -> Vec<Figure> {
        let mut out = Drawing::default();
        for (outage, from, until) in self.outage_extents(viewport) {
            let out = &mut out.scope(outage.from_us);
            let barriers = self.barriers(outage);
            for &across in &barriers {
                let Rect { width, height, .. } = viewport.rect(until - from, 12.0);
                let center = viewport.spot(f64::midpoint(from, until), across);
                out.rect(Rect::around(center, width, height), 3.0, fill(Color::FaultGround));
                let ends = [viewport.spot(from, across), viewport.spot(until, across)];
                out.line(&ends, stroke(Color::Fault, 2.0).dashed_if(true));
            }
            if let Some(&across) = barriers.first() {
                labeler.label_outage(out.owner, &self.describe_outage(outage), from, across);
            }
        }
        out.figures
    }

    /// The positions of an outage's barriers: between neighbors whose link is cut, or else across the first cut link.
    pub(super) fn barriers(&self, outage: &Outage) -> Vec<f64> {
        let mut order: Vec<u32> = (0..self.lanes.len() as u32).collect();
        order.sort_by(|a, b| self.lane(*a).total_cmp(&self.lane(*b)));
        let middle = |pair: &[u32]| f64::midpoint(self.lane(pair[0]), self.lane(pair[1]));
        let is_cut = |pair: &&[u32]| outage.cuts(pair[0], pair[1]) || outage.cuts(pair[1], pair[0]);
        let mut barriers: Vec<f64> = order.windows(2).filter(is_cut).map(middle).collect();
        if barriers.is_empty()
            && let Some(&(a, b)) = outage.links.first()
        {
            barriers.extend(order.windows(2).find(|pair| pair[0] == a || pair[0] == b).map(middle));
        }
        barriers
    }

    /// The outage that blocked a lost message, and the position of the first barrier in its way.
    pub(super) fn blocking_outage(&self, message: &Message) -> Option<(&Outage, f64)> {
        let sent_us = self.event(message.from?).time_us;
        let outages = &self.diagram.outages;
        let outage = outages[..outages.partition_point(|it| it.from_us <= sent_us)].last()?;
        if outage.until_us.is_some_and(|until_us| until_us < sent_us) || !outage.cuts(message.sender, message.receiver)
        {
            return None;
        }
        let (from, to) = (self.lane(message.sender), self.lane(message.receiver));
        let crossed = self.barriers(outage).into_iter().filter(|across| (from.min(to)..from.max(to)).contains(across));
        Some((outage, crossed.reduce(if from < to { f64::min } else { f64::max })?))
    }

    pub(super) fn describe_outage(&self, outage: &Outage) -> String {
        let name = |process: u32| self.name(process);
        let cut_off = cut_off_sides(outage, self.diagram.processes.len() as u32);
        let text = match &outage.links[..] {
            &[(a, b)] => format!("{} → {} cut", name(a), name(b)),
            &[(a, b), back] if back == (b, a) => format!("{}–{} cut", name(a), name(b)),
            _ if (1..=NAMED_MAX).contains(&cut_off.concat().len()) => {
                let names = |side: &Vec<u32>| side.iter().map(|&process| name(process)).collect::<Vec<_>>().join(", ");
                format!("{} cut off", cut_off.iter().map(names).collect::<Vec<_>>().join(" | "))
            }
            links => format!("{} links cut", links.iter().filter(|&&(a, b)| a < b || !outage.cuts(b, a)).count()),
        };
        self.diagram.renames.reword_rest(&text)
    }
}

/// The sides of a partition, apart from the largest. There are none if an outage is not a partition, or if it has three or
/// more sides and none is the largest.
fn cut_off_sides(outage: &Outage, process_count: u32) -> Vec<Vec<u32>> {
    let reached_by = |from: u32| (0..process_count).filter(|&to| !outage.cuts(from, to)).collect::<Vec<_>>();
    let mut sides: Vec<Vec<u32>> = (0..process_count).map(reached_by).collect();
    sides.sort_by(|a, b| a.len().cmp(&b.len()).then(a.cmp(b)));
    sides.dedup();
    let is_tied = matches!(&sides[..], [_, .., second, largest] if second.len() == largest.len());
    if sides.concat().len() != process_count as usize || is_tied {
        return Vec::new();
    }
    sides.pop();
    sides
}

#[cfg(test)]
mod tests {
    use super::*;

    fn cut_off(pairs: &[(u32, u32)]) -> Vec<Vec<u32>> {
        let mut links: Vec<_> = pairs.iter().flat_map(|&(a, b)| [(a, b), (b, a)]).collect();
        links.sort_unstable();
        cut_off_sides(&Outage { from_us: 0, until_us: None, links }, 4)
    }

    #[test]
    fn a_partition_cuts_off_all_sides_but_the_largest() {
        assert_eq!(cut_off(&[(0, 3), (1, 3), (2, 3)]), [[3]]);
        assert_eq!(cut_off(&[(0, 1), (0, 2), (0, 3), (1, 2), (1, 3)]), [[0], [1]]);
    }

    #[test]
    fn no_side_is_singled_out_if_all_processes_are_alone() {
        assert!(cut_off(&[(0, 1), (0, 2), (0, 3), (1, 2), (1, 3), (2, 3)]).is_empty());
    }

    #[test]
    fn cuts_that_leave_a_way_around_cut_nobody_off() {
        assert!(cut_off(&[(0, 1), (0, 2)]).is_empty());
    }
}
