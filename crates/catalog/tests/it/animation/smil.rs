//! Plays the SMIL of an animation as a browser would, from the specification and without the writer's code.

use std::f64::consts::TAU;

use render::Rect;
use roxmltree::Node;
use view::geometry::Point;

/// A path or a text as it is seen at one time.
#[derive(Clone, Debug)]
pub struct Shape {
    /// Everything but its place.
    look: String,
    /// Its coordinates, in pixels.
    numbers: Vec<f64>,
    /// The box around the points that it names. It covers at least these.
    core: Option<Rect>,
}

impl Shape {
    pub fn matches(&self, other: &Self, tolerance: f64) -> bool {
        self.look == other.look
            && self.numbers.len() == other.numbers.len()
            && self.numbers.iter().zip(&other.numbers).all(|(a, b)| (a - b).abs() <= tolerance)
    }

    pub fn overlaps(&self, other: &Self) -> bool {
        self.core.zip(other.core).is_some_and(|(ours, theirs)| ours.intersects(&theirs))
    }

    fn include(&mut self, point: Point) {
        let dot = Rect::around(point, 1.0, 1.0);
        self.core = Some(self.core.map_or(dot, |core| core.union(&dot)));
    }
}

#[derive(Clone, Copy)]
struct Transform {
    x: f64,
    y: f64,
    scale: f64,
}

/// The shapes within an element at a time in seconds, in painting order. The element's own transform does not count.
pub fn shapes(parent: Node<'_, '_>, time: f64) -> Vec<Shape> {
    let mut shapes = Vec::new();
    for child in parent.children() {
        collect(child, time, Transform { x: 0.0, y: 0.0, scale: 1.0 }, &mut shapes);
    }
    shapes
}

fn collect(node: Node<'_, '_>, time: f64, mut at: Transform, shapes: &mut Vec<Shape>) {
    if animated(node, "display", time).as_deref().or(node.attribute("display")) == Some("none") {
        return;
    }
    if let Some(offset) = animated(node, "motion", time) {
        let offset = numbers(&offset);
        at = Transform { x: at.x + at.scale * offset[0], y: at.y + at.scale * offset[1], ..at };
    }
    if let Some(transform) = node.attribute("transform") {
        let [x, y, scale] = numbers(transform)[..] else { panic!("{transform}") };
        at = Transform { x: at.x + at.scale * x, y: at.y + at.scale * y, scale: at.scale * scale };
    }

    match node.tag_name().name() {
        "g" => node.children().for_each(|child| collect(child, time, at, shapes)),
        "path" => shapes.push(path(node, time, at)),
        "text" => {
            let [x, y] = ["x", "y"].map(|name| node.attribute(name).unwrap().parse::<f64>().unwrap());
            let look = format!("{} {}", look(node, at, &["x", "y"]), node.text().unwrap_or_default());
            let anchor = Point::new(at.x + at.scale * x, at.y + at.scale * y);
            let core = Some(Rect::around(anchor.moved(0.0, -4.0), 2.0, 8.0));
            shapes.push(Shape { look, numbers: anchor.to_array().to_vec(), core });
        }
        "" | "set" | "animate" | "animateMotion" => {}
        other => panic!("the player does not allow <{other}>"),
    }
}

fn look(node: Node<'_, '_>, at: Transform, ignored: &[&str]) -> String {
    let attributes = node.attributes().filter(|it| !ignored.contains(&it.name()));
    let attributes: Vec<String> = attributes.map(|it| format!("{}={}", it.name(), it.value())).collect();
    format!("{} scale={:.3}", attributes.join(" "), at.scale)
}

fn path(node: Node<'_, '_>, time: f64, at: Transform) -> Shape {
    let mut d = animated(node, "d", time).unwrap_or_else(|| node.attribute("d").unwrap().to_owned());
    let mut ignored = vec!["d", "transform"];
    if let Some(offset) = animated(node, "stroke-dashoffset", time) {
        // The dash covers an arc of a circle.
        let [x, y, radius, ..] = numbers(&d)[..] else { panic!("{d}") };
        let angle = (numbers(node.attribute("stroke-dasharray").unwrap())[0] - numbers(&offset)[0]) / radius;
        assert!(angle < TAU + 0.01, "{d}");
        let (end_x, end_y) = (x + radius * angle.sin(), y + radius * (1.0 - angle.cos()));
        d = format!("M{x} {y}A{radius} {radius} 0 0 1 {end_x:.2} {end_y:.2}");
        ignored.push("stroke-dasharray");
    }

    let mut shape = Shape { look: look(node, at, &ignored), numbers: Vec::new(), core: None };
    let mut pen = Point::new(0.0, 0.0);
    for (start, letter) in d.match_indices(char::is_alphabetic) {
        shape.look.push_str(letter);
        let arguments = numbers(d[start + 1..].split(char::is_alphabetic).next().unwrap());
        for (index, argument) in arguments.into_iter().enumerate() {
            let origin = match (letter, index) {
                // The flag for a large arc.
                ("A", 3) => continue,
                ("A", 0..=4) => 0.0,
                ("A", 5) | ("H", _) => at.x,
                ("A" | "V", _) => at.y,
                _ if letter.starts_with(char::is_lowercase) => 0.0,
                _ => [at.x, at.y][index % 2],
            };
            shape.numbers.push(origin + at.scale * argument);
        }

        pen = match (letter, &shape.numbers[..]) {
            ("z" | "Z", _) => pen,
            ("H", &[.., x]) => Point::new(x, pen.y),
            ("V", &[.., y]) => Point::new(pen.x, y),
            ("h", &[.., dx]) => pen.moved(dx, 0.0),
            ("v", &[.., dy]) => pen.moved(0.0, dy),
            (_, &[.., dx, dy]) if letter.starts_with(char::is_lowercase) => pen.moved(dx, dy),
            (_, &[.., x, y]) => Point::new(x, y),
            _ => panic!("{d}"),
        };
        // An icon's path may repeat a command without its letter.
        if node.attribute("transform").is_none() || letter == "M" {
            shape.include(pen);
        }
    }
    shape
}

/// The value that an active animation gives to an attribute of its parent.
fn animated(parent: Node<'_, '_>, attribute: &str, time: f64) -> Option<String> {
    let animation = parent.children().find(|child| match child.tag_name().name() {
        "animateMotion" => attribute == "motion",
        _ => child.attribute("attributeName") == Some(attribute),
    })?;
    let instants = |name| -> Vec<f64> {
        let list = animation.attribute(name).unwrap_or_default().split_terminator(';');
        list.map(|it| it.strip_prefix("t.begin+").unwrap().strip_suffix('s').unwrap().parse().unwrap()).collect()
    };
    let begin = instants("begin").into_iter().rfind(|&begin| begin <= time)?;
    let end = match animation.attribute("dur") {
        Some(duration) => begin + numbers(duration)[0],
        None => instants("end").into_iter().find(|&end| end > begin).unwrap(),
    };
    if time >= end {
        return None;
    }
    if let Some(value) = animation.attribute("to") {
        return Some(value.to_owned());
    }

    let values: Vec<&str> = animation.attribute("values").unwrap().split(';').collect();
    let key_times = numbers(animation.attribute("keyTimes").unwrap_or("0;1"));
    let is_discrete = animation.attribute("calcMode") == Some("discrete");
    // A browser ignores an animation that breaks these rules.
    assert_eq!((key_times.len(), key_times[0]), (values.len(), 0.0));
    assert!(key_times.is_sorted() && (is_discrete || key_times.last() == Some(&1.0)));

    let progress = (time - begin) / (end - begin);
    let index = key_times.iter().rposition(|&key_time| key_time <= progress).unwrap();
    if is_discrete {
        return Some(values[index].to_owned());
    }
    let share = (progress - key_times[index]) / (key_times[index + 1] - key_times[index]);
    Some(blend(values[index], values[index + 1], share))
}

/// Interpolates the numbers of two texts with the same letters.
fn blend(from: &str, to: &str, share: f64) -> String {
    let letters = |text: &str| text.matches(char::is_alphabetic).collect::<String>();
    assert_eq!(letters(from), letters(to));

    let mut out = String::new();
    for (from, to) in from.split_inclusive(char::is_alphabetic).zip(to.split_inclusive(char::is_alphabetic)) {
        for (a, b) in numbers(from).into_iter().zip(numbers(to)) {
            out += &format!(" {:.3}", a + (b - a) * share);
        }
        out += &letters(from);
    }
    out
}

fn numbers(text: &str) -> Vec<f64> {
    let text = text.replace('-', " -");
    let is_separator = |character: char| !matches!(character, '0'..='9' | '.' | '-');
    text.split(is_separator).filter_map(|number| number.parse().ok()).collect()
}
