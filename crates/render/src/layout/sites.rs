//! Lays out a cluster in its sites: a box for each, in two rows, and one link for each pair of boxes.

use view::geometry::{Point, Size, evenly_spaced};
use view::scene::Flow;
use view::shapes::along;

use super::detail::Detail;
use super::essentials::{self, PENALTY};
use super::nudge::move_to;
use super::plan::{LinkSeat, Plan, RIM, SITE_BUTTON_SIZE, SITE_HEAD_HEIGHT, Seat, SiteSeat};
use super::spec::{NodeSpec, Spec};
use crate::shapes::rect::Rect;

/// The size of the label that has a link's latency.
const LABEL_SIZE: Size = Size::new(56.0, 22.0);
const BOX_MAX: Size = Size::new(440.0, 230.0);
/// The radii that are tried for round nodes.
const RADII: [f64; 8] = [40.0, 34.0, 30.0, 26.0, 22.0, 18.0, 14.0, 10.0];
/// In a narrower area, two boxes stand one above the other.
const NARROW_WIDTH: f64 = 520.0;
/// The number of segments in a message's route.
const ROUTE_SEGMENTS: usize = 40;

/// The size of all servers, and the room below each for its tally or state.
#[derive(Clone, Copy)]
struct ServerSize {
    detail: Detail,
    body: Size,
    note_height: f64,
}

/// Seats each site's servers in a grid, as large as the fullest box allows.
pub fn plan(spec: &Spec, area: Rect) -> Option<Plan> {
    let rects = boxes(spec.sites.len(), area);
    let sites: Vec<SiteSeat> =
        rects.into_iter().zip(&spec.sites).map(|(rect, nodes)| SiteSeat { rect, nodes: nodes.clone() }).collect();
    let servers: Vec<&NodeSpec> = spec.nodes.iter().filter(|node| !node.is_client).collect();

    let (size, mut seats) = sizes(&servers).find_map(|size| Some((size, seat_servers(spec, &sites, size)?)))?;
    for client in spec.nodes.iter().filter(|node| node.is_client) {
        let site = sites.iter().find(|site| site.nodes.contains(&client.node))?;
        seats[client.node] = Seat::new(0, Detail::Round, site.button().moved(Point::new(-SITE_BUTTON_SIZE - 8.0, 0.0)));
    }

    let lacking = servers.iter().filter(|node| essentials::missing_label(node, &seats[node.node]).is_some()).count();
    let score = size.body.width.min(90.0) + 2.0 * size.note_height - PENALTY * lacking as f64;
    let site_links = links(&sites);
    Some(Plan { flow: Flow::Mesh, seats, sites, site_links, map: area, score, ..Plan::default() })
}

/// The boxes of `count` sites, in reading order.
fn boxes(count: usize, area: Rect) -> Vec<Rect> {
    let is_narrow = area.width < NARROW_WIDTH;
    let rows: &[usize] = match count {
        1 => &[1],
        2 if is_narrow => &[1, 1],
        2 => &[2],
        3 => &[2, 1],
        4 => &[2, 2],
        _ => &[2, 3],
    };
    let gap_x = (0.14 * area.width).clamp(LABEL_SIZE.width + 4.0, 150.0);
    let gap_y = if count > 3 { (0.18 * area.height).max(62.0) } else { (0.13 * area.height).max(36.0) };
    let span = |room: f64, gap: f64, count: usize| (room - gap * (count - 1) as f64) / count as f64;
    let height = span(area.height, gap_y, rows.len()).min(BOX_MAX.height);

    let mut rects = Vec::new();
    for (row, &columns) in rows.iter().enumerate() {
        // On a phone, a lone box needs the whole width.
        let sharing = if is_narrow || count == 1 { columns } else { columns.max(2) };
        let width = span(area.width, gap_x, sharing).min(BOX_MAX.width);
        let offset = |index: usize, count: usize, pitch: f64| (index as f64 - (count - 1) as f64 / 2.0) * pitch;
        let Point { x, y } = area.center();
        let y = y + offset(row, rows.len(), height + gap_y);
        rects.extend(
            (0..columns).map(|at| Rect::around(Point::new(x + offset(at, columns, width + gap_x), y), width, height)),
        );
    }
    rects
}

/// The sizes that the servers can have, the best first. Peers with roles are circles, and others are cards while those fit.
fn sizes<'a>(servers: &'a [&NodeSpec]) -> impl Iterator<Item = ServerSize> + 'a {
    let has_roles = servers.iter().any(|node| node.has_role);
    let card = |detail: Detail| {
        let sizes = servers.iter().map(|node| detail.size(node));
        let body = sizes.fold(Size::default(), |a, b| Size::new(a.width.max(b.width), a.height.max(b.height)));
        ServerSize { detail, body, note_height: detail.status_height() }
    };
    let cards = [Detail::Full(1), Detail::Compact(1)].into_iter().filter(move |_| !has_roles).map(card);
    let circle = |radius: f64| {
        let note_height = match radius {
            30.0.. => 36.0,
            18.0.. => 20.0,
            _ => 0.0,
        };
        ServerSize { detail: Detail::Round, body: Size::new(2.0 * radius, 2.0 * radius), note_height }
    };
    cards.chain(RADII.into_iter().map(circle))
}

/// Seats the servers of all sites at one size, if they fit.
fn seat_servers(spec: &Spec, sites: &[SiteSeat], size: ServerSize) -> Option<Vec<Seat>> {
    let rim = if size.detail == Detail::Round { RIM.min(size.body.width / 7.0) } else { 3.0 };
    let cell = Size::new(size.body.width + 2.0 * rim, size.body.height + 2.0 * rim + size.note_height);
    let is_server = |index: &usize| spec.nodes.iter().any(|node| node.node == *index && !node.is_client);

    let mut seats = Seat::blanks(spec);
    for site in sites {
        let servers: Vec<usize> = site.nodes.iter().copied().filter(is_server).collect();
        let Rect { x, y, width, height } = site.rect;
        let room = Rect::new(x + 3.0, y + SITE_HEAD_HEIGHT, width - 6.0, height - SITE_HEAD_HEIGHT - 3.0);
        let rows = servers.len().div_ceil(((room.width / cell.width) as usize).max(1));
        let is_too_tall = rows as f64 * cell.height > room.height;
        let is_too_wide = rows > 0 && cell.width > room.width;
        if is_too_tall || is_too_wide {
            return None;
        }

        for (row, nodes) in servers.chunks(servers.len().div_ceil(rows.max(1)).max(1)).enumerate() {
            let pitch = (room.width / nodes.len() as f64).min(cell.width.max(164.0));
            let top = room.y + (row as f64 + 0.5) * room.height / rows as f64 - cell.height / 2.0;
            for (column, &node) in nodes.iter().enumerate() {
                let middle = room.center().x + (column as f64 - (nodes.len() - 1) as f64 / 2.0) * pitch;
                let mut seat = Seat::new(0, size.detail, Rect::new(0.0, 0.0, size.body.width, size.body.height));
                move_to(&mut seat, Point::new(middle, top + rim + size.body.height / 2.0), site.rect);
                if size.detail == Detail::Round && size.note_height > 0.0 {
                    let center = Point::new(middle, top + cell.height - size.note_height / 2.0);
                    seat.note = Some(Rect::around(center, pitch - 2.0, size.note_height));
                }
                seats[node] = seat;
            }
        }
    }
    Some(seats)
}

/// Routes the link of each pair of sites, and places its label clear of the earlier ones.
fn links(sites: &[SiteSeat]) -> Vec<LinkSeat> {
    let mut seats: Vec<LinkSeat> = Vec::new();
    for a in 0..sites.len() {
        for b in a + 1..sites.len() {
            let points = link_points(sites, a, b);
            let even = evenly_spaced(&points, ROUTE_SEGMENTS);
            let at = |share: f64| Rect::around(along(&even, share), LABEL_SIZE.width, LABEL_SIZE.height);
            let is_free = |label: &Rect| seats.iter().all(|seat| !seat.label.intersects(label));
            let label = [0.5, 0.25, 0.75, 0.35, 0.65, 0.18, 0.82].map(at).into_iter().find(is_free);
            seats.push(LinkSeat { ends: (a, b), label: label.unwrap_or_else(|| at(0.5)), points });
        }
    }
    seats
}

fn link_points(sites: &[SiteSeat], a: usize, b: usize) -> Vec<Point> {
    let (from, to) = (sites[a].rect, sites[b].rect);
    let (from_center, to_center) = (from.center(), to.center());
    if from.y < to.y {
        let lean = 0.2 * (to_center.x - from_center.x);
        let [from_lean, to_lean] = [from, to].map(|rect| lean.clamp(-0.35 * rect.width, 0.35 * rect.width));
        vec![Point::new(from_center.x + from_lean, from.bottom()), Point::new(to_center.x - to_lean, to.y)]
    } else if b == a + 1 {
        vec![Point::new(from.right(), from_center.y), Point::new(to.x, from_center.y)]
    } else {
        // It passes above the box between them.
        let (start, end, y) = (from.right() - 8.0, to.x + 8.0, from.y - 13.0);
        vec![Point::new(start, from.y), Point::new(start + 10.0, y), Point::new(end - 10.0, y), Point::new(end, to.y)]
    }
}

/// The route between two nodes in different sites, which follows the link between those.
pub fn route(plan: &Plan, from: usize, to: usize) -> Option<Vec<Point>> {
    let site_of = |node| plan.sites.iter().position(|site| site.nodes.contains(&node));
    let (a, b) = (site_of(from)?, site_of(to)?);
    let mut points = plan.site_links.iter().find(|link| link.ends == (a.min(b), a.max(b)))?.points.clone();
    if a > b {
        points.reverse();
    }

    let (first, last) = (points[0], points[points.len() - 1]);
    points.insert(0, edge_toward(&plan.seats[from], first));
    points.push(edge_toward(&plan.seats[to], last));
    Some(evenly_spaced(&points, ROUTE_SEGMENTS))
}

/// The point of a node's outline that faces a spot.
pub fn edge_toward(seat: &Seat, spot: Point) -> Point {
    if seat.detail.has_corners() {
        return seat.body.nearest(spot);
    }
    let center = seat.body.center();
    center.lerp(spot, seat.body.width / 2.0 / spot.distance(center).max(1.0))
}
