//! Places labels, speech bubbles and timestamps beside events, as far as there is room.

use view::geometry::{Point, Size, distance_to_segment};
use view::lens::comparison::Clock;
use view::lens::space_time::{Message, SpaceTime};
use view::shapes::Anchor;

use super::dots::OVERSCAN;
use super::{Highlight, Plot, Route, Viewport, event_key};
use crate::shapes::color::Color;
use crate::shapes::figure::{Drawing, Figure, fill};
use crate::shapes::identity::Owner;
use crate::shapes::rect::Rect;
use crate::shapes::text::Font;

/// The least distance between lines that have labels, in pixels.
const LABELED_GAP: f64 = 36.0;
/// The same for the labels of ordinary receipts in a conversation.
const MINOR_GAP: f64 = 64.0;
/// The same for a second row of texts, and the distance between the rows.
const SECOND_ROW_GAP: f64 = 74.0;
const ROW_PITCH: f64 = 19.0;
/// The most events that get labels.
pub(super) const LABELS_MAX: usize = 90;
/// With more events or arrows in view, a label tries only one place.
const SPARSE_MAX: usize = 48;
/// In a crowded diagram, one event in this many pixels of a line may get a label.
const CROWDED_PITCH: f64 = 36.0;
const TEXT_WIDTH_MAX: f64 = 170.0;
/// A text is left out rather than shortened to less than this.
const SHORTENED_WIDTH_MIN: f64 = 40.0;
const TEXT_HEIGHT: f64 = 14.0;
/// The distance from a line to its labels.
const CLEARANCE: f64 = 11.0;
/// The sides of a line, as signs of y.
const ABOVE: f64 = -1.0;
const BELOW: f64 = 1.0;
/// With more processes, a vector names its entries: `[a:1 c:2]` instead of `[1 0 2]`.
const POSITIONAL_ENTRIES_MAX: usize = 8;
/// The width that a bubble adds to its text.
pub(super) const BUBBLE_PADDING: f64 = 16.0;

/// The importance of a label. Earlier ranks are placed first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Rank {
    Essential,
    Major,
    Normal,
    Fold,
    Routine,
}

/// The layer of a label, as an index into [`Labeler::layers`].
#[derive(Clone, Copy, PartialEq, Eq)]
enum Tone {
    Normal,
    Dim,
}

/// An event that should get a label.
pub(super) struct LabelRequest {
    pub rank: Rank,
    pub event: u32,
    /// The position along the axis, in pixels.
    pub at: f64,
    /// The text for a group of collapsed events.
    pub summary: Option<String>,
}

/// The text of a span or a cut, with the centers that it may have.
pub(super) struct Note {
    pub owner: Owner,
    pub text: String,
    pub ink: Color,
    pub places: Vec<Point>,
}

/// Places texts so that none overlaps another.
pub(super) struct Labeler<'a> {
    plot: &'a Plot<'a>,
    viewport: &'a Viewport,
    routes: &'a [(&'a Message, Route)],
    bounds: Rect,
    gap: f64,
    is_crowded: bool,
    taken: Vec<Rect>,
    notes: Vec<Note>,
    /// The normal and the dim labels.
    layers: [Drawing; 2],
}

impl<'a> Labeler<'a> {
    pub fn new(plot: &'a Plot<'a>, viewport: &'a Viewport, routes: &'a [(&'a Message, Route)]) -> Self {
        let head = viewport.head() - 14.0;
        let across = viewport.across - if viewport.upright { 0.0 } else { 15.0 };
        Self {
            plot,
            viewport,
            routes,
            bounds: viewport.rect(viewport.along - head, across).moved(viewport.spot(head, 0.0)),
            gap: plot.gap(viewport),
            is_crowded: routes.len() > SPARSE_MAX,
            taken: Vec::new(),
            notes: Vec::new(),
            layers: Default::default(),
        }
    }

    /// Names an outage, just before its barrier starts, or beside the barrier if that covers fewer arrows.
    pub fn label_outage(&mut self, owner: Owner, text: &str, from: f64, across: f64) {
        let size = Point::new(Font::SMALL_BOLD.width(text) + 12.0, 18.0);
        let (length, thickness) = self.viewport.along_across(size);
        let places =
            [(from - length / 2.0, across), (from + length / 2.0, across + thickness)].map(|(along, across)| {
                Rect::around(self.viewport.spot(along, across), size.x, size.y).within(&self.bounds)
            });
        if let Some(rect) = self.clearest(places) {
            self.taken.push(rect);
            let out = &mut self.layers[Tone::Normal as usize].scope(owner);
            out.rect(rect, 5.0, fill(Color::FaultGround).stroke(Color::Fault, 1.0));
            out.text(rect.center(), text, Font::SMALL_BOLD, Anchor::Middle, Color::Fault);
        }
    }

    /// Keeps texts out of an area, and returns whether it was free.
    pub fn reserve(&mut self, rect: Rect) -> bool {
        let is_free = !self.taken.iter().any(|other| other.intersects(&rect));
        self.taken.push(rect);
        is_free
    }

    /// Adds a text at one of these places, if the bubbles leave room.
    pub fn note(&mut self, owner: Owner, text: &str, ink: Color, places: &[Point]) {
        self.notes.push(Note { owner, text: text.to_owned(), ink, places: places.to_vec() });
    }

    /// The reserved areas and the notes, for a picture that places its own texts.
    pub fn into_unplaced(self) -> (Vec<Rect>, Vec<Note>) {
        (self.taken, self.notes)
    }

    fn place_notes(&mut self) {
        for Note { owner, text, ink, places } in std::mem::take(&mut self.notes) {
            let boxes =
                places.into_iter().map(|center| Rect::around(center, Font::SMALL_BOLD.width(&text) + 4.0, TEXT_HEIGHT));
            if let Some(rect) = self.clearest(boxes) {
                self.taken.push(rect);
                let out = &mut self.layers[Tone::Normal as usize].scope(owner);
                out.rect(rect, 3.0, fill(Color::Ground));
                out.text(rect.center(), &text, Font::SMALL_BOLD, Anchor::Middle, ink);
            }
        }
    }

    /// Labels the events, and returns the normal and the dim layer.
    pub fn finish(mut self, highlight: &Highlight<'_>, mut requests: Vec<LabelRequest>) -> [Vec<Figure>; 2] {
        let has_room = self.gap >= LABELED_GAP || self.viewport.upright;
        requests.retain(|it| has_room && (self.viewport.head() - OVERSCAN..self.viewport.along).contains(&it.at));
        if highlight.all_timestamps {
            for request in &requests {
                self.draw_required_timestamp(request);
            }
        }

        self.is_crowded |= requests.len() > SPARSE_MAX;
        if self.is_crowded {
            let process = |it: &LabelRequest| self.plot.event(it.event).process;
            requests.dedup_by(|next, kept| {
                process(next) == process(kept) && next.rank >= kept.rank && next.at - kept.at < CROWDED_PITCH
            });
        }
        requests.sort_by(|a, b| a.rank.cmp(&b.rank).then(a.at.total_cmp(&b.at)));

        let labeled = self.draw_by_rank(highlight, &requests);
        self.label_minor_receipts(labeled);
        self.layers.map(|layer| layer.figures)
    }

    /// Draws labels, timestamps and notes, and returns the requests that it kept. Bubbles and their timestamps get their room first.
    fn draw_by_rank<'r>(
        &mut self,
        highlight: &Highlight<'_>,
        requests: &'r [LabelRequest],
    ) -> Vec<(&'r LabelRequest, Tone)> {
        let bubbles = requests.iter().take_while(|it| self.has_bubble(it)).count();
        let mut labeled = Vec::new();
        for group in [&requests[..bubbles], &requests[bubbles..]] {
            let first = labeled.len();
            for request in group {
                if labeled.len() == LABELS_MAX {
                    break;
                }
                let tone = self.tone(highlight, request.event);
                if self.is_minor(request) || self.draw_label(request, tone) || !self.is_crowded {
                    labeled.push((request, tone));
                }
            }
            if !highlight.all_timestamps {
                for &(request, tone) in &labeled[first..] {
                    self.draw_timestamp(request, tone);
                }
            }
            self.place_notes();
        }
        labeled
    }

    /// Of the ordinary receipts with the same label, only the latest shows it.
    fn label_minor_receipts(&mut self, labeled: Vec<(&LabelRequest, Tone)>) {
        let plot = self.plot;
        let mut shown = Vec::new();
        for (request, tone) in labeled.into_iter().rev() {
            let text = &plot.event(request.event).label;
            if self.is_minor(request)
                && self.gap >= MINOR_GAP
                && !shown.contains(&text)
                && self.draw_label(request, tone)
            {
                shown.push(text);
            }
        }
    }

    /// Draws a timestamp in the nearest free row beside its event, preferably below the line.
    fn draw_required_timestamp(&mut self, request: &LabelRequest) {
        let text = timestamp(self.plot.diagram, request.event, self.plot.clock);
        if text.is_empty() {
            return;
        }
        let font = Font::SMALL_BOLD;
        let lane = self.plot.lane(self.plot.event(request.event).process);
        let near = CLEARANCE + TEXT_HEIGHT / 2.0;
        let width = font.width(&text) + 4.0;
        let place =
            |row: f64| Rect::around(Point::new(request.at, lane + row), width, TEXT_HEIGHT).within(&self.bounds);

        // A bubble needs the room above its dot. A receipt's timestamp must not hide the head of its arrow.
        let side = if !self.has_bubble(request) && self.arrows_under(&place(near)) > 0 { ABOVE } else { BELOW };
        let places = [near, near + ROW_PITCH, -near, -near - ROW_PITCH].map(|row| place(side * row));
        if let Some(rect) = places.into_iter().find(|rect| self.is_free(rect)) {
            self.taken.push(rect);
            let out = &mut self.layers[Tone::Normal as usize].scope(event_key(self.plot.diagram, request.event));
            out.rect(rect, 0.0, fill(Color::Ground));
            out.text(rect.center(), &text, font, Anchor::Middle, Color::Ink);
        }
    }

    fn draw_timestamp(&mut self, request: &LabelRequest, tone: Tone) {
        if request.summary.is_none() && !self.viewport.upright {
            let text = timestamp(self.plot.diagram, request.event, self.plot.clock);
            let is_bold = self.has_bubble(request) && tone == Tone::Normal;
            let style = if is_bold { (Font::SMALL_BOLD, Color::Ink) } else { (Font::SMALL, Color::Mute) };
            self.text(request, &text, style, BELOW, tone);
        }
    }

    /// Whether it is an ordinary receipt in a conversation. Its texts get only the room that is left, and never cover an arrow.
    fn is_minor(&self, request: &LabelRequest) -> bool {
        self.plot.is_conversation && request.rank > Rank::Major && self.plot.index.only_receives[request.event as usize]
    }

    fn tone(&self, highlight: &Highlight<'_>, event: u32) -> Tone {
        let is_unrelated = highlight.focus.is_some_and(|it| !it.is_at_or_after(event) && !it.is_at_or_before(event));
        let is_out_of_focus = is_unrelated && !highlight.picked.contains(&Some(event));
        let is_to_come = self.plot.event(event).step > self.plot.now.step;
        if is_out_of_focus || is_to_come { Tone::Dim } else { Tone::Normal }
    }

    fn has_bubble(&self, request: &LabelRequest) -> bool {
        !self.viewport.upright && self.plot.has_bubble(request.event)
    }

    /// Draws an event's label, and returns whether there was room.
    fn draw_label(&mut self, request: &LabelRequest, tone: Tone) -> bool {
        let event = self.plot.event(request.event);
        if !self.has_bubble(request) {
            let is_secondary = self.plot.is_conversation && request.rank > Rank::Major;
            let ink = if is_secondary || tone == Tone::Dim { Color::Mute } else { Color::Ink };
            let text = request.summary.as_ref().unwrap_or(&event.label);
            return self.text(request, text, (Font::SMALL, ink), ABOVE, tone);
        }

        let is_roomy = self.gap >= 76.0 && self.viewport.along >= 560.0;
        let (font, height) = if is_roomy { (Font::NAME, 26.0) } else { (Font::SMALL_BOLD, 18.0) };
        let text = shorten(font, &event.label, TEXT_WIDTH_MAX);
        let side = if event.annotation.as_ref().is_some_and(|it| it.interval.is_some()) { BELOW } else { ABOVE };
        let Some(rect) = self.place(request, Size::new(font.width(&text) + BUBBLE_PADDING, height), side) else {
            return false;
        };
        let out = &mut self.layers[tone as usize].scope(event_key(self.plot.diagram, request.event));
        bubble(out, rect, &text, font, event.process);
        true
    }

    #[track_caller]
    fn text(&mut self, request: &LabelRequest, text: &str, (font, ink): (Font, Color), side: f64, tone: Tone) -> bool {
        let room = match (self.viewport.upright, &request.summary) {
            (true, _) => {
                self.gap.min(self.viewport.across - self.plot.lane(self.plot.event(request.event).process)) - 16.0
            }
            (false, Some(_)) => self.viewport.along,
            (false, None) => TEXT_WIDTH_MAX,
        };
        let would_be_stub = room < SHORTENED_WIDTH_MIN && font.width(text) > room;
        if text.is_empty() || would_be_stub {
            return false;
        }

        let text = shorten(font, text, room);
        let Some(rect) = self.place(request, Size::new(font.width(&text) + 4.0, TEXT_HEIGHT), side) else {
            return false;
        };
        let out = &mut self.layers[tone as usize].scope(event_key(self.plot.diagram, request.event));
        out.path(
            &[('M', &[rect.x, rect.y]), ('h', &[rect.width]), ('v', &[rect.height]), ('H', &[rect.x])],
            fill(Color::Ground),
        );
        out.text(rect.center(), &text, font, Anchor::Middle, ink);
        true
    }

    /// Reserves a free box beside an event, off the arrows if possible. It prefers the given `side` of the line.
    fn place(&mut self, request: &LabelRequest, Size { width, height }: Size, side: f64) -> Option<Rect> {
        let lane = self.plot.lane(self.plot.event(request.event).process);
        let stacked = self.plot.stacked(self.viewport, request.event);
        let clearance = CLEARANCE + stacked.reach;
        let side = if stacked.reach > 0.0 { stacked.offset.signum() } else { side };
        let candidate = |direction: Point| {
            let center = if self.viewport.upright {
                Point::new(lane + clearance + width / 2.0, request.at)
            } else {
                Point::new(request.at, lane)
                    .moved(direction.x * (width / 2.0 + 2.0), direction.y * (clearance + height / 2.0))
            };
            let rect = Rect::around(center, width, height);
            Rect { y: rect.y, ..rect.within(&self.bounds) }
        };

        let directions = [(0.0, side), (0.0, -side), (-1.0, side), (1.0, side), (-1.0, -side), (1.0, -side)]
            .map(|(x, y)| Point::new(x, y));
        let rect = if self.is_crowded {
            Some(candidate(directions[0])).filter(|rect| self.is_free(rect))?
        } else if let Some(rect) = self.clearest(directions.map(candidate)) {
            rect
        } else if self.has_bubble(request) && self.gap >= SECOND_ROW_GAP {
            // A bubble's texts may go into a second row, if that is still on their own side of the gap.
            let second_row = directions.map(|it| candidate(it).moved(Point::new(0.0, it.y * ROW_PITCH)));
            second_row.into_iter().find(|rect| self.is_free(rect))?
        } else {
            return None;
        };

        let may_cover_arrow = || self.is_crowded || self.arrows_under(&rect) > 0;
        if self.is_minor(request) && may_cover_arrow() {
            return None;
        }
        self.taken.push(rect);
        Some(rect)
    }

    /// The first of the free boxes that cover the fewest arrows.
    fn clearest(&self, boxes: impl IntoIterator<Item = Rect>) -> Option<Rect> {
        boxes.into_iter().filter(|rect| self.is_free(rect)).min_by_key(|rect| self.arrows_under(rect))
    }

    fn is_free(&self, rect: &Rect) -> bool {
        let padded = Rect::around(rect.center(), rect.width + 8.0, rect.height);
        self.bounds.grown(0.5).encloses(rect) && !self.taken.iter().any(|other| other.intersects(&padded))
    }

    fn arrows_under(&self, rect: &Rect) -> usize {
        let is_under = |route: &Route| {
            let ends = [route.from, route.expected.unwrap_or(route.until)];
            let mut samples =
                (0..6).map(|step| Point::new(rect.x + rect.width * (f64::from(step) + 0.5) / 6.0, rect.center().y));
            let reach = Rect::around(ends[0], 8.0, 8.0).union(&Rect::around(ends[1], 8.0, 8.0));
            reach.intersects(rect) && samples.any(|spot| distance_to_segment(spot, ends) < rect.height / 2.0 + 1.0)
        };
        self.routes.iter().filter(|(_, route)| is_under(route)).count()
    }
}

/// Shortens a text of any length. A line of a log can be far longer than any label.
pub(super) fn shorten(font: Font, text: &str, room: f64) -> String {
    let mut width = 0.0;
    let mut kept = 0;
    for (start, letter) in text.char_indices() {
        if width + font.size <= room {
            kept = start;
        }
        width += font.width(letter.encode_utf8(&mut [0; 4]));
        if width > room + 0.01 {
            return format!("{}…", text[..kept].trim_end());
        }
    }
    text.to_owned()
}

/// Draws a speech bubble in a process's color.
pub(super) fn bubble(out: &mut Drawing, rect: Rect, text: &str, font: Font, process: u32) {
    out.rect(rect, rect.height, fill(Color::Panel));
    out.rect(rect, rect.height, fill(Color::Tint(process)).stroke(Color::Frame, 1.0));
    out.text(rect.center(), text, font, Anchor::Middle, Color::Ink);
}

/// An event's timestamp by one clock, or nothing if its process keeps no clocks.
pub(super) fn timestamp(diagram: &SpaceTime, event: u32, clock: Clock) -> String {
    let stamp = &diagram.events[event as usize].stamp;
    let names = &diagram.processes;
    let text = match clock {
        _ if stamp.vector.is_empty() => None,
        Clock::Wall => stamp.wall_us.map(|wall_us| format!("{} ms", wall_us.div_euclid(1_000))),
        Clock::Lamport => stamp.lamport.map(|count| count.to_string()),
        Clock::Hybrid => stamp.hybrid.map(|(wall_us, count)| format!("{}+{count}", wall_us.div_euclid(1_000))),
        Clock::Vector => {
            // Entries without a line of their own, such as a restarted process's, follow by name.
            let names = if names.len() > POSITIONAL_ENTRIES_MAX { &[] } else { &names[..] };
            let count = |name: &String| stamp.vector.iter().find(|it| it.0 == *name).map_or(0, |it| it.1).to_string();
            let others =
                stamp.vector.iter().filter(|it| !names.contains(&it.0)).map(|(name, count)| format!("{name}:{count}"));
            // One space is too narrow to tell the entries apart.
            Some(format!("[{}]", names.iter().map(count).chain(others).collect::<Vec<_>>().join(" \u{a0}")))
        }
    };
    text.unwrap_or_default()
}
