//! Draws the lookup of a key: the field and its answer in the middle, and the walk to the key's owner.

use view::geometry::Point;
use view::lens::ring::Scheme;
use view::shapes::{Anchor, along};

use super::paths::{arrowhead, clockwise_arcs};
use super::{Frame, Model, keys, seats};
use crate::layout::reveal::Part;
use crate::shapes::color::Color;
use crate::shapes::figure::{Drawing, fill, stroke};
use crate::shapes::rect::Rect;
use crate::shapes::text::Font;

/// The stroke width of the path to a key's owner.
const WALK_WIDTH: f64 = 2.4;

/// A line of the answer, in a long and a short form.
struct Line {
    forms: [String; 2],
    color: Color,
}

/// Whether the field has a text that the lab does not accept as a key.
fn is_refused(model: &Model<'_>) -> bool {
    !model.input.key.is_empty() && model.ring.asked.is_none()
}

/// The replicas of the key on the ring that is shown, the owner first.
fn replicas(Model { ring, circle, tally, .. }: &Model<'_>) -> Vec<usize> {
    if !tally.is_preview {
        return ring.looked_up().newest().to_vec();
    }
    let walk = circle.walk(ring.looked_up().position, ring.count);
    let servers = ring.servers_of(circle);
    walk.iter().filter(|(_, is_new)| *is_new).filter_map(|(token, _)| servers[token.member]).collect()
}

/// The replicas that the lookup leads to. It stops before the first one that is hidden.
pub fn shown_replicas(model: &Model<'_>) -> Vec<usize> {
    if !model.reveal.shows(Part::Lookup) {
        return Vec::new();
    }
    replicas(model).into_iter().take_while(|&server| !model.is_hidden(server)).collect()
}

fn answer(model: &Model<'_>) -> Vec<Line> {
    let line = |long: &str, short: &str, color| Line { forms: [long.to_owned(), short.to_owned()], color };
    if is_refused(model) {
        return vec![line("This key is too long", "Too long", Color::Fault)];
    }

    let ring = model.ring;
    let replicas = replicas(model);
    let position = ring.looked_up().position;
    let percent = (u64::from(position) * 100) >> 32;
    let (long, short) = match ring.scale {
        Some(scale) => {
            let place = format!("is at {}{}", scale.position(position), if scale.is_labeled() { "" } else { "°" });
            (place.clone(), place)
        }
        None => (format!("hashes to the {percent}% mark"), format!("is at {percent}%")),
    };
    let mut lines = vec![line(&long, &short, Color::Mute)];
    let names: Vec<&str> = replicas.iter().map(|&server| model.name(server)).collect();
    let Some((owner, copies)) = names.split_first() else {
        lines.push(line("The lookup finds no server", "No owner", Color::Fault));
        return lines;
    };

    let servers = model.circle.membership.servers.len().max(1);
    let rule = match ring.scheme {
        Scheme::Clockwise if model.circle.tokens.len() > servers => "Next virtual node".to_owned(),
        Scheme::Clockwise => "Next server clockwise".to_owned(),
        Scheme::Unsorted => "First match in the list".to_owned(),
        Scheme::Rendezvous => "Highest score".to_owned(),
        Scheme::Modulo => format!("Hash mod {servers} is {}", position as usize % servers),
    };
    lines.push(line(&format!("{rule}: {owner}"), &format!("Owner: {owner}"), Color::Ink));

    if keys::is_unreachable(model, ring.looked_up()) {
        lines.push(line("It is out of reach", "Out of reach", Color::Fault));
    } else if keys::is_lost(ring, ring.looked_up()) {
        lines.push(line("Its value was lost", "Lost", Color::Fault));
    } else if !copies.is_empty() {
        let copies = copies.join(", ");
        lines.push(line(&format!("Copies on {copies}"), &format!("+ {copies}"), Color::Mute));
    }
    lines
}

/// The lookup in words.
pub fn describe(model: &Model<'_>) -> String {
    let lines: Vec<String> = answer(model).into_iter().map(|Line { forms: [long, _], .. }| long + ".").collect();
    let subject = if is_refused(model) { String::new() } else { format!("The key {} ", model.ring.looked_up().name) };
    subject + &lines.join(" ")
}

/// Draws the field and the answer. The page lays a real text field over the drawn one.
pub fn draw_hub(model: &Model<'_>, taken: &mut Vec<Rect>) -> Drawing {
    let mut out = Drawing::default();
    let frame = &model.frame;
    let Some(field) = frame.field else { return out };
    let size = (frame.radius / 14.0).clamp(12.0, 14.0).round();
    out.rect(field, 8.0, fill(Color::Panel).stroke(Color::Accent, 1.6));
    let font = Font { size: 16.0, bold: false };
    let name = font.shorten(&model.ring.looked_up().name, field.width - 12.0);
    out.text(field.center(), &name, font, Anchor::Middle, Color::Ink);
    taken.push(field);

    let mut write = |row: usize, Line { forms, color }: Line, y: f64| {
        let font = Font { size, bold: color != Color::Mute };
        let rect = |text: &str| Rect::around(Point::new(frame.center.x, y), font.width(text), size + 2.0);
        let fits = |text: &&String| font.width(text) <= 1.1 * frame.radius && frame.is_free(rect(text), taken);
        if let Some(text) = forms.iter().find(fits) {
            out.scope(row).text(rect(text).center(), text, font, Anchor::Middle, color);
            taken.push(rect(text));
        }
    };
    write(0, Line { forms: ["Type any key".to_owned(), "Key".to_owned()], color: Color::Mute }, field.y - size + 2.0);
    let pitch = 3.0 * size - 21.0;
    for (index, line) in answer(model).into_iter().enumerate() {
        write(index + 1, line, field.bottom() + (index as f64 + 0.8) * pitch);
    }
    out
}

/// Draws the path from the key to its owner, and on to its other replicas.
pub fn draw_walk(model: &Model<'_>, bodies: &[Rect]) -> Drawing {
    let mut out = Drawing::default();
    let frame = &model.frame;
    if is_refused(model) || !model.shows_example() {
        return out;
    }

    let position = model.ring.looked_up().position;
    let halo = frame.dot_radius + 3.0;
    if !model.reveal.shows(Part::Lookup) {
        draw_arc_from_zero(&mut out, frame, position);
    } else if model.ring.scheme == Scheme::Clockwise {
        draw_clockwise_walk(&mut out, model, position, halo);
    } else if let Some(owner) = shown_replicas(model).first().and_then(|&server| model.node_of(server)) {
        let route = seats::route(frame, Rect::around(frame.point(position, 0.0), halo, halo), bodies[owner]);
        out.line(&route, stroke(Color::Accent, WALK_WIDTH));
        arrowhead(&mut out, along(&route, 0.95), along(&route, 1.0), Color::Accent);
    }
    out.circle(frame.point(position, 0.0), halo, stroke(Color::Accent, WALK_WIDTH));
    out
}

/// Draws an arrow inside the band from hash 0 to a position.
fn draw_arc_from_zero(out: &mut Drawing, frame: &Frame, position: u32) {
    let lane = -frame.band / 2.0 - 12.0;
    let [a, b, c] = clockwise_arcs(frame, 0, position.into(), lane);
    let [mark, start] = [frame.band / 2.0, lane].map(|offset| frame.point(0, offset).to_array());
    out.path(&[('M', &mark), ('L', &start), ('A', &a), ('A', &b), ('A', &c)], stroke(Color::Accent, WALK_WIDTH));
    arrowhead(out, frame.point(frame.advance(position, -8.0), lane), frame.point(position, lane), Color::Accent);
    out.text(frame.point(0, frame.band / 2.0 + 7.0), "0", Font::SMALL_BOLD, Anchor::Middle, Color::Ink);
}

/// Draws an arc inside the band, with an arrow out to each virtual node that yields a replica.
fn draw_clockwise_walk(out: &mut Drawing, model: &Model<'_>, start: u32, halo: f64) {
    let frame = &model.frame;
    let inside_tiles = if frame.has_outer_lane { -frame.band / 2.0 - 4.0 } else { -0.65 * seats::tile_size(model) };
    let lane = inside_tiles - (0.07 * frame.radius).max(10.0);
    let point = |position: u32, offset: f64| frame.point(position, offset).to_array();

    // The walk passes a server that the client has ejected, or whose site already has a copy.
    let replicas = shown_replicas(model);
    let servers = model.ring.servers_of(model.circle);
    let mut stops = model.circle.walk(start, servers.len());
    stops.retain(|(token, is_new)| *is_new && servers[token.member].is_some_and(|it| replicas.contains(&it)));

    let mut from = start;
    let mut is_owner = true;
    for (token, _) in stops {
        let out = &mut out.scope(model.circle.name(token.member));
        let to = token.position;
        let tip = if token.index == 0 { inside_tiles - 1.0 } else { -frame.band / 2.0 - 5.0 };
        let [a, b, c] = clockwise_arcs(frame, from, to.wrapping_sub(from).into(), lane);
        let first = point(from, if is_owner { -halo } else { lane });
        let style = stroke(Color::Accent, if is_owner { WALK_WIDTH } else { 1.3 }).dashed_if(!is_owner);
        out.path(
            &[('M', &first), ('L', &point(from, lane)), ('A', &a), ('A', &b), ('A', &c), ('L', &point(to, tip))],
            style,
        );
        arrowhead(out, frame.point(to, lane), frame.point(to, tip), Color::Accent);
        (from, is_owner) = (to, false);
    }
}
