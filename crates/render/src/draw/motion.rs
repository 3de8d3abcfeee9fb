//! Draws what moves between steps: timers, leases and messages.

use view::geometry::Point;
use view::scene::{Flow, Scene, Slot, Target, TokenKind};
use view::shapes::{self, Anchor};
use view::stage::LossPhase;
use view::{Message, MessageShape, Stage};

use super::{card, link, round};
use crate::layout::detail::Detail;
use crate::layout::plan::ShelfStyle;
use crate::layout::shelf_window::ShelfWindow;
use crate::layout::waiting::{Label, Waiting};
use crate::layout::{Layout, groups};
use crate::shapes::color::Color;
use crate::shapes::figure::{Drawing, fill, stroke};
use crate::shapes::icons;
use crate::shapes::marks::TOKEN_RADIUS;
use crate::shapes::rect::Rect;
use crate::shapes::text::Font;

/// The most messages that show their labels at once. The others are dots.
const LABELS_MAX: usize = 5;
/// With more messages than this, those without a label are specks.
const CROWD_MIN: usize = 200;
const PILL_HEIGHT: f64 = 21.0;
/// The share of a flight in which a value leaves its cell, and in which it lands.
const HOP: f64 = 0.16;
/// The number of points at which a route is searched for room.
const PROBES: u32 = 24;

/// The look of a message.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Kind {
    Request,
    Reply,
    Refusal,
    Lost,
}

/// A message, a lost message or a bounced call at one moment.
struct Flight<'a> {
    ends: (usize, usize),
    /// The share of the way behind it.
    share: f64,
    kind: Kind,
    hue: Option<u32>,
    label: Option<&'a str>,
    /// The points that it leaves from and lands at, if those are not the ends of its link.
    cells: [Option<Point>; 2],
    /// The share of the way at which a refusal turned back.
    bar: f64,
    /// The share of the way beyond which it never gets.
    end: f64,
    /// Its label's box, if it has found room.
    pill: Option<Rect>,
    /// The number of waiting messages behind it, or `None` if it is itself behind another.
    stacked: Option<usize>,
}

pub fn draw(out: &mut Drawing, stage: &Stage, scene: &Scene, layout: &Layout, time_us: f64, still: bool) {
    timers(out, stage, scene, layout, time_us);
    let waiting = Waiting::new(stage, layout);
    for (_, rect) in &waiting.timers {
        out.circle(rect.center(), rect.width / 2.0, fill(Color::Panel).stroke(Color::Ink, 1.2));
        out.icon(icons::STOPWATCH, rect.center(), 17.0, Color::Ink);
    }

    let mut flights = flights_among(stage, scene, layout, &waiting, (time_us, still));
    flights.retain(|flight| flight.stacked.is_some());
    for flight in flights.iter().filter(|flight| flight.pill.is_some() || flights.len() <= CROWD_MIN) {
        trail(out, stage, scene, layout, flight);
    }
    let call_labels: Vec<Rect> = layout.arrows().iter().filter_map(|arrow| Some(arrow.label.as_ref()?.rect)).collect();
    // A message passes behind the label of a call.
    let is_behind = |flight: &Flight<'_>| {
        let center = shapes::point_on_link(stage, flight.ends, flight.share);
        call_labels.iter().any(|label| label.contains(center))
    };
    let unlabeled =
        flights.iter().filter(|flight| flight.pill.is_none() && (call_labels.is_empty() || !is_behind(flight)));
    if flights.len() > CROWD_MIN {
        crowd(out, stage, unlabeled);
    } else {
        unlabeled.for_each(|flight| dot(out, flight.kind, flight.hue, dot_center(stage, scene, layout, flight)));
    }
    for flight in &flights {
        if let (Some(rect), Some(label)) = (flight.pill, flight.label) {
            pill(out, stage, flight, rect, label);
        }
    }
}

/// The boxes of the labels that are on their links, and not over a card because they are leaving or landing.
pub fn label_boxes(stage: &Stage, scene: &Scene, layout: &Layout, time_us: f64) -> Vec<Rect> {
    let flights = flights(stage, scene, layout, time_us, false);
    flights.iter().filter(|flight| flight.hop().is_none()).filter_map(|flight| flight.pill).collect()
}

/// The center of each of the stage's messages, and its label's box if that is shown.
pub fn message_places(
    stage: &Stage,
    scene: &Scene,
    layout: &Layout,
    time_us: f64,
    still: bool,
) -> Vec<(Point, Option<Rect>)> {
    let flights = flights(stage, scene, layout, time_us, still);
    let place = |flight: &Flight<'_>| (dot_center(stage, scene, layout, flight), flight.pill);
    flights[..stage.messages.len()].iter().map(place).collect()
}

fn timers(out: &mut Drawing, stage: &Stage, scene: &Scene, layout: &Layout, time_us: f64) {
    for card in scene.cards.iter().filter(|card| !stage.nodes[card.node].is_hidden) {
        let (node, seat) = (&stage.nodes[card.node], &layout.plan.seats[card.node]);
        let is_round = matches!(seat.detail, Detail::Round | Detail::Dot);
        if let Some(arc) = shapes::timer_arc(node, time_us).filter(|_| seat.detail == Detail::Round) {
            let color = if shapes::pulse(arc).is_some() { Color::Ink } else { Color::Mute };
            let share = (arc.1 - arc.0) / std::f64::consts::TAU;
            let radius = seat.body.width / 2.0 + round::TIMER_GAP;
            out.circle(seat.body.center(), radius, stroke(Color::Line, 3.5));
            out.arc(seat.body.center(), radius, share, stroke(color, 3.5));
        }
        if let Some(token) = card.token.as_ref().filter(|token| token.valid)
            && let TokenKind::Lease { from_us, until_us } = token.kind
        {
            let left = (until_us as f64 - time_us) / until_us.saturating_sub(from_us).max(1) as f64;
            let center = if is_round { round::token_center(token, seat) } else { card::token_center(seat) };
            out.arc(center, TOKEN_RADIUS + 2.5, left.max(0.0), stroke(Color::Ink, 2.4));
        }
    }
}

/// Lists everything in flight, and gives labels to those that matter most.
fn flights<'a>(stage: &'a Stage, scene: &'a Scene, layout: &Layout, time_us: f64, still: bool) -> Vec<Flight<'a>> {
    flights_among(stage, scene, layout, &Waiting::new(stage, layout), (time_us, still))
}

fn flights_among<'a>(
    stage: &'a Stage,
    scene: &'a Scene,
    layout: &Layout,
    waiting: &Waiting,
    (time_us, still): (f64, bool),
) -> Vec<Flight<'a>> {
    let mut flights: Vec<Flight<'a>> =
        stage.messages.iter().map(|message| Flight::of(message, scene, layout, time_us, still)).collect();
    let waiting_count = if stage.by_hand.is_some() { flights.len() } else { 0 };
    for flight in &mut flights[..waiting_count] {
        flight.stacked = None;
    }
    for label in &waiting.labels {
        flights[label.message].wait_at(label, stage, layout, still);
    }

    for loss in &stage.losses {
        let recorded_end = f64::from(loss.at_ppm) / 1e6;
        // A message that was sent into a partition dies at the border. One that the cut overtook dies where it was.
        let regions = if loss.flight_us > 0 { layout.plan.regions.as_ref() } else { None };
        let end = regions.and_then(|it| it.crossing(stage, (loss.from, loss.to))).unwrap_or(recorded_end);
        let (kind, share) = match loss.phase_at(time_us) {
            Some(LossPhase::Flying(share)) if !still => (Kind::of(loss.shape), share * end / recorded_end.max(1e-6)),
            Some(_) => (Kind::Lost, end.min(open_span(stage, layout, (loss.from, loss.to)).1)),
            None => continue,
        };
        flights.push(Flight { end, ..Flight::new((loss.from, loss.to), share, kind, loss.hue, loss.label.as_deref()) });
    }
    flights.extend(bounces(stage, scene, layout, time_us, still));
    let mut taken = layout.taken();
    taken.extend(groups::place(&layout.plan, scene).iter().map(|group| group.label));
    taken.extend(layout.headings.iter().map(|heading| heading.rect));
    taken.extend(stage.links.iter().filter_map(|it| link::cut_box(stage, it)));
    let subject = match scene.callout.as_ref().map(|callout| callout.target) {
        Some(Target::Link(a, b)) => Some((a, b)),
        _ => None,
    };
    let rank = |flight: &Flight<'_>| match flight.kind {
        _ if subject.is_some_and(|(a, b)| flight.ends == (a, b) || flight.ends == (b, a)) => 0,
        Kind::Refusal => 1,
        Kind::Request | Kind::Reply => 2,
        Kind::Lost => 3,
    };
    taken.extend(waiting.labels.iter().map(|label| label.rect));
    let mut pills: Vec<Rect> = Vec::new();
    // Of a broadcast, or of a loss that repeats, one message has the label. Among three nodes, each link has room for its own.
    let mut written = Vec::new();
    for wanted in 0..4 {
        for flight in
            flights[waiting_count..].iter_mut().filter(|flight| flight.label.is_some() && rank(flight) == wanted)
        {
            let link = (stage.nodes.len() <= 3 && flight.kind != Kind::Lost).then_some(flight.ends);
            let text = (flight.label, flight.kind.is_failure(), link);
            if pills.len() < LABELS_MAX && !written.contains(&text) && layout.scale >= 1.0 {
                let is_free = |rect: &Rect| !pills.iter().any(|pill| pill.intersects(rect));
                flight.pill = flight.find_room(stage, layout.plan.bounds, &taken).filter(is_free);
                pills.extend(flight.pill);
                written.extend(flight.pill.map(|_| text));
            }
        }
    }
    flights
}

/// The calls that gates are turning back.
fn bounces<'a>(stage: &Stage, scene: &'a Scene, layout: &Layout, time_us: f64, still: bool) -> Vec<Flight<'a>> {
    let bounce = |seat: &crate::layout::routes::GateSeat| {
        let (caller, callee) = seat.ends;
        let bounce = scene.wire(caller, callee)?.gate.as_ref()?.bounce.as_ref()?;
        let done = (time_us - bounce.at_us as f64) / bounce.lasts_us.max(1) as f64;
        let in_gate =
            |share: &f64| seat.switch.grown(7.0).contains(shapes::point_on_link(stage, (callee, caller), *share));
        let bar = probes().rev().find(in_gate)? + 0.5 / f64::from(PROBES);
        let share = bar + (1.0 - bar) * if still { 0.5 } else { done };
        let flight = Flight::new((callee, caller), share, Kind::Refusal, None, Some(&bounce.label));
        (0.0..1.0).contains(&done).then_some(Flight { bar, ..flight })
    };
    layout.gates.iter().filter_map(bounce).collect()
}

fn probes() -> impl DoubleEndedIterator<Item = f64> {
    (0..=PROBES).map(|step| f64::from(step) / f64::from(PROBES))
}

impl Kind {
    pub(super) const fn of(shape: MessageShape) -> Self {
        match shape {
            MessageShape::Triangle | MessageShape::Circle => Self::Request,
            MessageShape::Diamond | MessageShape::Ring => Self::Reply,
            MessageShape::Square => Self::Refusal,
        }
    }

    const fn is_failure(self) -> bool {
        matches!(self, Self::Refusal | Self::Lost)
    }
}

impl<'a> Flight<'a> {
    const fn new(ends: (usize, usize), share: f64, kind: Kind, hue: Option<u32>, label: Option<&'a str>) -> Self {
        Self { ends, share, kind, hue, label, cells: [None; 2], bar: 0.0, end: 1.0, pill: None, stacked: Some(0) }
    }

    fn of(message: &'a Message, scene: &Scene, layout: &Layout, time_us: f64, still: bool) -> Self {
        let label = message.label.as_ref();
        let cell = |node: usize, slot: Option<Slot>| {
            let seat = &layout.plan.seats[node];
            match slot? {
                Slot::Row(row) => card::value_center(seat, row),
                Slot::Board(place) => layout.find_on_board(scene, place).map(|item| item.center()),
                Slot::Cell(position) => {
                    let shelf = seat.shelf.filter(|shelf| shelf.style == ShelfStyle::Beside)?;
                    Some(ShelfWindow::new(scene, &shelf).cell(position).center())
                }
            }
        };
        let share = if still && message.held_at_ppm.is_none() { 0.5 } else { message.progress(time_us) };
        let text = label.map(|label| &*label.text);
        // A message that waits at a paused node has not landed.
        let lands = label.and_then(|label| label.lands).filter(|_| share < 1.0);
        Self {
            cells: [cell(message.from, label.and_then(|label| label.leaves)), cell(message.to, lands)],
            ..Self::new((message.from, message.to), share, Kind::of(message.shape), message.hue, text)
        }
    }

    /// Makes a message fly from just outside its sender to the place where it waits to be delivered by hand.
    fn wait_at(&mut self, label: &Label, stage: &Stage, layout: &Layout, still: bool) {
        let ends = self.ends;
        let pill_at = |share: f64| {
            let [here, there] = [share, label.share].map(|share| shapes::point_on_link(stage, ends, share));
            label.rect.moved(Point::new(here.x - there.x, here.y - there.y))
        };
        let taken = layout.taken();
        let is_clear = |share: &f64| !taken.iter().any(|rect| rect.intersects(&pill_at(*share)));
        let start = probes().take_while(|&share| share < label.share).find(is_clear).unwrap_or(label.share);

        let progress = if still { 1.0 } else { self.share };
        self.share = start + progress * (label.share - start);
        self.pill = Some(pill_at(self.share));
        self.stacked = Some(label.stacked);
        self.cells = [None; 2];
    }

    /// The cell that it is leaving or landing in, and how near it is to that, from 0 to 1.
    fn hop(&self) -> Option<(Point, f64)> {
        match self.cells {
            [Some(cell), _] if self.share < HOP => Some((cell, 1.0 - self.share / HOP)),
            [_, Some(cell)] if self.share > 1.0 - HOP => Some((cell, 1.0 - (1.0 - self.share) / HOP)),
            _ => None,
        }
    }

    /// Places the label at the nearest point of the link where it covers nothing. A label that is wider than the gap between
    /// two cards finds no room.
    fn find_room(&self, stage: &Stage, bounds: Rect, taken: &[Rect]) -> Option<Rect> {
        let icon_width = if self.kind.is_failure() { 14.0 } else { 0.0 };
        let width = Font::SMALL_BOLD.width(self.label?) + icon_width + 16.0;
        let at = |share: f64| {
            Rect::around(shapes::point_on_link(stage, self.ends, share), width, PILL_HEIGHT).within(&bounds)
        };
        let is_free = |share: &f64| {
            (self.bar..=self.end).contains(share) && !taken.iter().any(|room| room.intersects(&at(*share)))
        };
        let share = if is_free(&self.share) {
            self.share
        } else {
            let distance = |share: &f64| ((share - self.share).abs() * 1e3) as u32;
            probes().filter(is_free).min_by_key(distance)?
        };
        let Some((cell, nearness)) = self.hop() else { return Some(at(share)) };
        let eased = nearness * nearness * (3.0 - 2.0 * nearness);
        Some(Rect::around(shapes::along(&[at(share).center(), cell], eased), width, PILL_HEIGHT).within(&bounds))
    }
}

/// The direction of a link at a share of its way, as a unit vector.
fn direction(stage: &Stage, ends: (usize, usize), share: f64) -> Point {
    let (from, to) =
        (shapes::point_on_link(stage, ends, share - 0.03), shapes::point_on_link(stage, ends, share + 0.03));
    let length = to.distance(from).max(0.01);
    Point::new((to.x - from.x) / length, (to.y - from.y) / length)
}

/// The first and last share of a link that is clear of its two cards, with their tokens and statuses. Moving things are drawn
/// above the cards, so they must stay within it.
fn open_span(stage: &Stage, layout: &Layout, ends: (usize, usize)) -> (f64, f64) {
    let is_clear = |share: &f64| {
        let point = shapes::point_on_link(stage, ends, *share);
        let seats = [&layout.plan.seats[ends.0], &layout.plan.seats[ends.1]];
        !seats.iter().any(|seat| seat.detail.has_corners() && seat.slot().grown(3.0).contains(point))
    };
    (probes().find(is_clear).unwrap_or(0.5), probes().rev().find(is_clear).unwrap_or(0.5))
}

/// The place of a message on its link. Where the link runs behind a card's status, the message waits just outside it.
fn dot_center(stage: &Stage, scene: &Scene, layout: &Layout, flight: &Flight<'_>) -> Point {
    let center = shapes::point_on_link(stage, flight.ends, flight.share);
    let is_on_status = |node: usize| {
        let seat = &layout.plan.seats[node];
        let status = Rect { y: seat.body.bottom(), height: seat.detail.status_height(), ..seat.body };
        seat.detail.has_corners()
            && status.grown(1.0).contains(center)
            && scene.card(node).is_some_and(|card| card.status.is_some())
    };
    if !is_on_status(flight.ends.0) && !is_on_status(flight.ends.1) {
        return center;
    }
    let (start, end) = open_span(stage, layout, flight.ends);
    shapes::point_on_link(stage, flight.ends, flight.share.clamp(start, end))
}

/// The link under a labeled message if that is not drawn anyway, and the bar at which a refusal turned back.
fn trail(out: &mut Drawing, stage: &Stage, scene: &Scene, layout: &Layout, flight: &Flight<'_>) {
    if flight.label.is_none() || stage.sides.separate(flight.ends.0, flight.ends.1) {
        return;
    }
    let (open_from, end) = open_span(stage, layout, flight.ends);
    let start = flight.bar.max(open_from);
    let way: Vec<Point> =
        probes().map(|it| shapes::point_on_link(stage, flight.ends, start + it * (end - start))).collect();
    if flight.kind == Kind::Refusal {
        let (Point { x, y }, heading) = (way[0], direction(stage, flight.ends, start));
        let reach = if scene.flow == Flow::Mesh { 9.0 } else { 14.0 };
        out.line(&way, stroke(Color::Fault, 1.6));
        out.line(
            &[
                Point::new(x + heading.y * reach, y - heading.x * reach),
                Point::new(x - heading.y * reach, y + heading.x * reach),
            ],
            stroke(Color::Fault, 4.0),
        );
    } else if flight.kind != Kind::Lost && scene.wire(flight.ends.0, flight.ends.1).is_none() {
        out.line(&way, stroke(Color::Cut, 0.9));
    }
}

/// Draws messages as specks, with one path per color.
fn crowd<'a>(out: &mut Drawing, stage: &Stage, flights: impl Iterator<Item = &'a Flight<'a>>) {
    let mut by_color: Vec<(Color, Vec<Point>)> = Vec::new();
    for flight in flights {
        let hue = flight.hue.map_or(Color::Mute, Color::Hue);
        let color = if flight.kind.is_failure() { Color::Fault } else { hue };
        let center = shapes::point_on_link(stage, flight.ends, flight.share);
        match by_color.iter_mut().find(|(known, _)| known.name() == color.name()) {
            Some((_, centers)) => centers.push(center),
            None => by_color.push((color, vec![center])),
        }
    }
    for (color, centers) in by_color {
        out.squares(&centers, 5.0, color);
    }
}

pub(super) fn dot(out: &mut Drawing, kind: Kind, hue: Option<u32>, center: Point) {
    let hue = hue.map_or(Color::Mute, Color::Hue);
    match kind {
        Kind::Request => out.circle(center, 5.0, fill(hue).stroke(Color::OnHue, 1.0)),
        Kind::Reply => out.circle(center, 4.0, fill(Color::Panel).stroke(hue, 2.2)),
        Kind::Refusal => out.rect(Rect::around(center, 9.0, 9.0), 1.5, fill(Color::Fault)),
        Kind::Lost => out.icon(icons::CROSS, center, 16.0, Color::Fault),
    }
}

fn pill(out: &mut Drawing, stage: &Stage, flight: &Flight<'_>, rect: Rect, label: &str) {
    let (ground, edge, ink) = match (flight.kind, flight.hue) {
        (Kind::Refusal | Kind::Lost, _) => (Color::FaultGround, Color::Fault, Color::Fault),
        (Kind::Request, Some(hue)) => (Color::Hue(hue), Color::OnHue, Color::OnHue),
        (Kind::Reply, Some(hue)) => (Color::Tint(hue), Color::Ink, Color::Ink),
        (_, None) => (Color::Panel, Color::Ink, Color::Ink),
    };
    let Point { x, y } = rect.center();
    if flight.kind != Kind::Lost && flight.hop().is_none() {
        let heading = direction(stage, flight.ends, flight.share);
        let edge_distance =
            (rect.width / 2.0 / heading.x.abs().max(0.01)).min(rect.height / 2.0 / heading.y.abs().max(0.01));
        let point = |ahead: f64, aside: f64| {
            Point::new(
                x + heading.x * (edge_distance + ahead) - heading.y * aside,
                y + heading.y * (edge_distance + ahead) + heading.x * aside,
            )
        };
        let color = if flight.kind == Kind::Refusal { Color::Fault } else { Color::Ink };
        out.line(&[point(12.0, 0.0), point(3.0, 4.5), point(5.0, 0.0), point(3.0, -4.5)], fill(color));
    }
    let stacked = flight.stacked.filter(|&count| count > 0);
    if stacked.is_some() {
        out.rect(rect.moved(Point::new(3.0, -4.0)), PILL_HEIGHT, fill(Color::Panel).stroke(Color::Mute, 1.2));
    }
    if matches!(ground, Color::Tint(_)) {
        out.rect(rect, PILL_HEIGHT, fill(Color::Panel));
    }
    out.rect(rect, PILL_HEIGHT, fill(ground).stroke(edge, 1.2).dashed_if(flight.kind == Kind::Lost));
    if flight.kind.is_failure() {
        out.icon(icons::CROSS, Point::new(rect.x + 13.0, y), 13.0, ink);
    }
    out.text(Point::new(rect.right() - 8.0, y), label, Font::SMALL_BOLD, Anchor::End, ink);
    if let Some(count) = stacked {
        let text = format!("+{count}");
        let badge =
            Rect::around(Point::new(rect.right() + 2.0, rect.y - 4.0), Font::SMALL_BOLD.width(&text) + 8.0, 16.0);
        out.rect(badge, 8.0, fill(Color::Ink));
        out.text(badge.center(), &text, Font::SMALL_BOLD, Anchor::Middle, Color::Panel);
    }
}

#[cfg(test)]
mod tests {
    use view::scene::{Card, Row, Status, StatusKind};

    use super::*;
    use crate::{Arranger, Viewport};

    #[test]
    fn a_dot_stays_off_the_statuses_of_a_row_of_cards() {
        let status = Some(Status::new(StatusKind::Blocked, "Shuffling"));
        let card = |node| Card { rows: vec![Row::new("Task", "reduce")], status: status.clone(), ..Card::new(node, 0) };
        let scene = Scene { flow: Flow::Down, cards: (0..4).map(card).collect(), ..Scene::default() };
        let node = |index| view::Node { id: format!("n{index}"), ..view::Node::default() };
        let mut stage = Stage { nodes: (1..=4).map(node).collect(), scene: Some(scene.clone()), ..Stage::default() };
        let layout = Arranger::default().arrange(&mut stage, Viewport::new(972.0, 560.0)).unwrap();
        for ends in [(0, 1), (0, 3), (3, 1)] {
            for share in probes() {
                let center = dot_center(&stage, &scene, &layout, &Flight::new(ends, share, Kind::Request, None, None));
                assert!(!layout.plan.seats.iter().any(|seat| seat.slot().contains(center)), "{ends:?} at {share}");
            }
        }
    }

    #[test]
    fn a_loss_label_leaves_the_cut_mark_visible() {
        let scene = Scene { flow: Flow::Right, cards: vec![Card::new(0, 0), Card::new(1, 1)], ..Scene::default() };
        let node = |index| view::Node { id: format!("n{index}"), ..view::Node::default() };
        let cut = view::Link { a: 0, b: 1, forward: false, backward: true, held: false };
        let loss = view::stage::Loss {
            from: 0,
            to: 1,
            shape: MessageShape::Circle,
            hue: None,
            lost_us: 0,
            at_ppm: 750_000,
            flight_us: 0,
            burst_us: 1_000,
            label: Some("ack".into()),
        };
        let mut stage = Stage {
            nodes: (1..=2).map(node).collect(),
            links: vec![cut],
            losses: vec![loss],
            scene: Some(scene.clone()),
            ..Stage::default()
        };
        let layout = Arranger::default().arrange(&mut stage, Viewport::new(972.0, 560.0)).unwrap();
        let labels = label_boxes(&stage, &scene, &layout, 500.0);
        assert!(!labels[0].intersects(&link::cut_box(&stage, &cut).unwrap()));
    }
}
