//! Splits a figure into its form, which is fixed, and its values, which an animation can interpolate.

use std::f64::consts::TAU;

use view::geometry::Point;

use crate::shapes::color::Color;
use crate::shapes::figure::{Figure, push_command};
use crate::shapes::path::{self, Command};

/// Coordinates are rounded to tenths, so two numbers that stand for the same one may differ by this much.
pub const ROUNDING: f64 = 0.21;

/// The indexes of the two flags among the arguments of an arc.
const ARC_FLAGS: std::ops::Range<usize> = 3..5;

/// The part of a figure that stays the same while one element animates it.
#[derive(Clone, Debug)]
pub struct Form {
    /// The figure without its geometry.
    style: Figure,
    pub geometry: Geometry,
}

/// The meaning of a figure's values.
#[derive(Clone, Debug, PartialEq)]
pub enum Geometry {
    /// A text or an icon. The values are its x and y.
    Point,
    /// A part of a circle, clockwise from the top, such as a timer. The values are the x and y of the top, and the length.
    /// Interpolating the end point in place of the length would bend the circle.
    Sweep { radius: f64 },
    /// Any other path. The values are the arguments of its commands, which here keep only the flags of arcs.
    Path(Vec<Command>),
}

/// The way in which a value changes when its figure moves.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Axis {
    X,
    Y,
    Neither,
}

impl Form {
    /// Returns a figure's form and its values.
    pub fn split(figure: &Figure) -> (Self, Vec<f64>) {
        let mut style = figure.clone();
        let (geometry, values) = match &mut style {
            Figure::Text { x, y, .. } | Figure::Icon { x, y, .. } => {
                (Geometry::Point, vec![std::mem::take(x), std::mem::take(y)])
            }
            Figure::Path { d, fill, dash, .. } => {
                let commands = path::parse(&std::mem::take(d));
                let is_plain_line = *fill == Color::None && dash.is_empty();
                match split_sweep(&commands) {
                    Some(sweep) if is_plain_line => sweep,
                    _ => split_path(commands),
                }
            }
        };
        (Self { style, geometry }, values)
    }

    pub fn is_same_as(&self, other: &Self) -> bool {
        self.geometry == other.geometry && self.style.looks_like(&other.style)
    }

    /// The distance by which the figure has moved between two sets of values, if it has kept its outline.
    pub fn translation(&self, from: &[f64], to: &[f64]) -> Option<Point> {
        let axes = self.axes();
        let change = |axis| axes.iter().position(|it| *it == axis).map(|index| to[index] - from[index]);
        let offset = Point::new(change(Axis::X)?, change(Axis::Y)?);

        for (index, axis) in axes.iter().enumerate() {
            let expected = match axis {
                Axis::X => offset.x,
                Axis::Y => offset.y,
                Axis::Neither => 0.0,
            };
            if (to[index] - from[index] - expected).abs() > ROUNDING {
                return None;
            }
        }
        Some(offset)
    }

    fn axes(&self) -> Vec<Axis> {
        use Axis::{Neither, X, Y};
        let commands = match &self.geometry {
            Geometry::Point => return vec![X, Y],
            Geometry::Sweep { .. } => return vec![X, Y, Neither],
            Geometry::Path(commands) => commands,
        };

        let mut axes = Vec::new();
        for command in commands {
            let pattern: &[Axis] = match command.letter {
                'a'..='z' => &[Neither],
                'H' => &[X],
                'V' => &[Y],
                'A' => &[Neither, Neither, Neither, Neither, Neither, X, Y],
                _ => &[X, Y],
            };
            axes.extend(pattern.iter().cycle().take(command.arguments.len()));
        }
        axes
    }
}

/// The path data for the commands of a [`Geometry::Path`] with these values.
pub fn path_data(commands: &[Command], mut values: &[f64]) -> String {
    let mut d = String::new();
    for command in commands {
        let (arguments, rest) = values.split_at(command.arguments.len());
        push_command(&mut d, command.letter, arguments);
        values = rest;
    }
    d
}

fn split_path(mut commands: Vec<Command>) -> (Geometry, Vec<f64>) {
    let mut values = Vec::new();
    for command in &mut commands {
        let is_arc = command.letter.eq_ignore_ascii_case(&'a');
        for (index, argument) in command.arguments.iter_mut().enumerate() {
            let is_flag = is_arc && ARC_FLAGS.contains(&index);
            values.push(if is_flag { *argument } else { std::mem::take(argument) });
        }
    }
    (Geometry::Path(commands), values)
}

/// Recognizes the paths of `Drawing::arc`.
fn split_sweep(commands: &[Command]) -> Option<(Geometry, Vec<f64>)> {
    let [Command { letter: 'M', arguments: start }, Command { letter: 'A', arguments: arc }] = commands else {
        return None;
    };
    let (&[x, y], &[radius, _, _, is_large, 1.0, end_x, end_y]) = (&start[..], &arc[..]) else { return None };

    let right = end_x - x;
    let up = y + radius - end_y;
    let is_on_circle = ((right * right + up * up).sqrt() - radius).abs() <= ROUNDING;
    let angle = right.atan2(up).rem_euclid(TAU);
    // Two circles pass through both ends. The flag chooses between them.
    let is_this_circle = right.abs() <= ROUNDING || (right < 0.0) == (is_large > 0.0);

    let length = (angle * radius * 10.0).round() / 10.0;
    (is_on_circle && is_this_circle).then(|| (Geometry::Sweep { radius }, vec![x, y, length]))
}
