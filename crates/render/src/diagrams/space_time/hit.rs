//! Hit testing, and the neighbors of an event.

use view::geometry::{Point, distance_to_segment};

use super::{Plot, Viewport};

impl Plot<'_> {
    /// The process whose line is nearest to a position across the axis, and its distance in pixels.
    #[must_use]
    pub fn nearest_lane(&self, across: f64) -> Option<(u32, f64)> {
        (0..).zip(self.lanes.iter().map(|lane| (lane - across).abs())).min_by(|a, b| a.1.total_cmp(&b.1))
    }

    /// The event nearest to a spot, at most `reach` pixels away.
    #[must_use]
    pub fn nearest(&self, viewport: &Viewport, spot: Point, reach: f64) -> Option<u32> {
        let (along, across) = viewport.along_across(spot);
        let (from, until) = (viewport.moment(along - reach), viewport.moment(along + reach));
        let mut best: Option<(f64, u32)> = None;
        for (process, &lane) in self.lanes.iter().enumerate() {
            if (lane - across).abs() > reach + self.gap(viewport) / 2.0 || process >= self.index.lines.len() {
                continue;
            }
            let near = self.events_within(process, from, until);
            for (place, &event) in near.iter().enumerate() {
                if self.is_covered(event, near.get(place + 1)) {
                    continue;
                }
                let distance =
                    (viewport.place(self.moment(event)) - along).hypot(self.across(viewport, event) - across);
                if distance <= reach && best.is_none_or(|(known, _)| distance < known) {
                    best = Some((distance, event));
                }
            }
        }
        best.map(|(_, event)| event)
    }

    /// The event nearest to this one along the axis, on the next or previous line that has events and is not put aside.
    #[must_use]
    pub fn beside(&self, event: u32, is_forward: bool) -> Option<u32> {
        let moment = self.moment(event);
        let here = self.event(event).process as usize;
        let others: Vec<usize> =
            if is_forward { (here + 1..self.index.lines.len()).collect() } else { (0..here).rev().collect() };
        others.into_iter().filter(|&process| !self.is_aside(process)).find_map(|process| {
            let line = &self.index.lines[process];
            let place = line.partition_point(|&event| self.moment(event) < moment);
            let near = [place.checked_sub(1), Some(place)].into_iter().flatten().filter_map(|place| line.get(place));
            near.copied().min_by(|&a, &b| (self.moment(a) - moment).abs().total_cmp(&(self.moment(b) - moment).abs()))
        })
    }

    /// The index of the message whose arrow is nearest to a point, at most `reach` pixels away.
    #[must_use]
    pub fn message_at(&self, viewport: &Viewport, spot: Point, reach: f64) -> Option<u32> {
        let mut best: Option<(f64, u32)> = None;
        for (number, message) in (0u32..).zip(&self.diagram.messages) {
            let Some(route) = self.route(viewport, message) else { continue };
            let distance = distance_to_segment(spot, [route.from, route.until]);
            if distance <= reach && best.is_none_or(|(known, _)| distance < known) {
                best = Some((distance, number));
            }
        }
        best.map(|(_, number)| number)
    }
}
