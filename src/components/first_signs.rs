//! On a first visit the stage says once what three of its signs mean: the crown, the arc of a timer, a message on its way. The
//! words are the lab's; they go after some seconds, or upon the first thing that somebody does.

use leptos::prelude::*;
use view::callout::{Callout, beside};
use view::geometry::Spot;
use view::shapes::{self, MESSAGE_RADIUS, NODE_RADIUS, TIMER_RADIUS};
use view::{Condition, Picture, Stage, work};

use crate::platform::events;
use crate::platform::frame::FrameLoop;
use crate::playground::use_playground;
use crate::reactive::{RwSignal, StoredValue};

use super::first_visit::FirstVisit;
use super::stage::Fit;
use super::words::TIMER;

/// How long the words stay, in ms.
const STAY_MS: f64 = 10_000.0;
/// How long they take to go.
const GO_MS: f64 = 260.0;
/// Words about messages go sooner when none has come for so long.
const LONELY_MS: f64 = 1_800.0;
/// Where the card with what to try may reach into the stage.
const CARD: Callout = Callout { middle: (80.0, 120.0), half: (80.0, 120.0) };

/// How much further than it has to be a line is, in units of the stage.
const LINE: f64 = 12.0;

/// No line to a message is longer than this.
const LONGEST: f64 = 120.0;

/// What a sign belongs to, by places in the stage.
#[derive(Clone, PartialEq)]
enum Of {
    Crown(usize),
    Timer(usize),
    /// Messages of a kind, from one node to another.
    Messages(usize, usize, String),
}

impl Of {
    /// How far messages go; nothing for what stays.
    fn way(&self, stage: &Stage) -> f64 {
        match *self {
            Self::Crown(_) | Self::Timer(_) => 0.0,
            Self::Messages(from, to, _) => {
                let [from, to] = [from, to].map(|node| middle(stage, node));
                (from.0 - to.0).hypot(from.1 - to.1)
            }
        }
    }
}

/// Words beside a sign.
#[derive(Clone, PartialEq)]
struct Told {
    lines: Vec<String>,
    callout: Callout,
    of: Of,
}

impl Told {
    /// The line to the sign; a message may have arrived, and then there is none.
    fn line(&self, stage: &Stage, shown_us: f64) -> Option<[Spot; 2]> {
        match &self.of {
            Of::Crown(node) => self.callout.line(crown(stage, *node), 17.0),
            Of::Timer(node) => self.callout.line(arc(stage, *node), 1.0),
            Of::Messages(from, to, kind) => {
                let is_meant = |message: &&view::Message| {
                    message.from == *from
                        && message.to == *to
                        && message.kind == *kind
                        && (0.02..0.98).contains(&message.progress(shown_us))
                };
                let message = stage.messages.iter().find(is_meant)?;
                let line = self.callout.line(shapes::message_position(stage, message, shown_us), MESSAGE_RADIUS + 4.0);
                line.filter(|[from, to]| (from.0 - to.0).hypot(from.1 - to.1) < LONGEST)
            }
        }
    }

    /// Whether the sign is there, or will be again.
    fn holds(&self, stage: &Stage) -> bool {
        match self.of {
            Of::Crown(node) => is_in_charge(stage, node),
            Of::Timer(node) => stage.nodes.get(node).is_some_and(|node| node.timer_us.is_some()),
            Of::Messages(..) => true,
        }
    }
}

fn is_in_charge(stage: &Stage, node: usize) -> bool {
    stage.nodes.get(node).is_some_and(|node| node.in_charge && node.condition == Condition::Up)
}

fn middle(stage: &Stage, node: usize) -> Spot {
    stage.nodes.get(node).map_or((0.0, 0.0), |node| (f64::from(node.position.x), f64::from(node.position.y)))
}

fn crown(stage: &Stage, node: usize) -> Spot {
    let (x, y) = middle(stage, node);
    (x, y - NODE_RADIUS - 14.0)
}

/// Where the arc of a timer is for longest: it begins at the top, and goes on clockwise.
fn arc(stage: &Stage, node: usize) -> Spot {
    let (x, y) = middle(stage, node);
    let out = (TIMER_RADIUS + 2.0) * std::f64::consts::FRAC_1_SQRT_2;
    (x + out, y - out)
}

/// Words in two lines, where there is no room for one.
fn lines_of(words: &str, in_two: bool) -> Vec<String> {
    let middle = words.len() / 2;
    let spaces = words.match_indices(' ').map(|(at, _)| at);
    match spaces.min_by_key(|at| at.abs_diff(middle)).filter(|_| in_two) {
        Some(at) => vec![words[..at].to_owned(), words[at + 1..].to_owned()],
        None => vec![words.to_owned()],
    }
}

/// The signs that words can stand beside, each with a spot.
fn signs(stage: &Stage, holder: Option<&str>) -> [(Vec<(Of, Spot)>, String); 3] {
    let large = || (0..stage.nodes.len()).filter(|&node| !stage.nodes[node].small && stage.nodes[node].crowd.is_none());
    let crowns = large().filter(|&node| holder.is_some() && is_in_charge(stage, node));
    let crowns = crowns.map(|node| (Of::Crown(node), crown(stage, node))).collect();
    let timers = large().filter(|&node| stage.nodes[node].timer_us.is_some() && !is_in_charge(stage, node));
    // Who is in charge sends the same again and again; where nobody can be, any will do.
    let first = stage.messages.iter().find(|message| holder.is_none() || is_in_charge(stage, message.from));
    let kind = first.map(|message| message.kind.clone()).unwrap_or_default();
    let halfway = |message: &view::Message| {
        let [from, to] = shapes::rim_to_rim(&stage.nodes[message.from], &stage.nodes[message.to]);
        let of = Of::Messages(message.from, message.to, kind.clone());
        (of, ((from.0 + to.0) / 2.0, (from.1 + to.1) / 2.0))
    };
    let alike = |message: &&view::Message| {
        first.is_some_and(|first| (first.from, &first.kind) == (message.from, &message.kind))
    };
    let messages = stage.messages.iter().filter(alike).map(halfway).collect();
    [
        (crowns, holder.unwrap_or_default().to_owned()),
        (timers.map(|node| (Of::Timer(node), arc(stage, node))).collect(), TIMER.to_owned()),
        (messages, format!("message: {}", kind.replace('-', " "))),
    ]
}

/// The words, and lines to what they mean.
#[component]
pub fn FirstSigns() -> impl IntoView {
    let (playground, fit, visit) = (use_playground(), expect_context::<Fit>(), expect_context::<FirstVisit>());
    let told = [0; 3].map(|_| RwSignal::new(None::<Told>));
    let lines = [0; 3].map(|_| RwSignal::new(None::<[Spot; 2]>));
    let (over, gone) = (RwSignal::new(false), RwSignal::new(false));
    let frames = StoredValue::new(None::<FrameLoop>);
    // How long there have been words, in ms, and when that was.
    let since = StoredValue::new((0.0, None::<f64>));
    // When a message was last pointed at.
    let pointed_ms = StoredValue::new(0.0);
    let look = move |now_ms: f64| {
        let (up_ms, before_ms) = since.get_value();
        let any = told.iter().any(|told| told.with_untracked(Option::is_some));
        let passed_ms = before_ms.filter(|_| any).map_or(0.0, |before_ms| (now_ms - before_ms).clamp(0.0, 100.0));
        since.set_value((up_ms + passed_ms, Some(now_ms)));
        if up_ms > STAY_MS + GO_MS {
            gone.set(true);
            frames.with_value(|frames| frames.iter().for_each(FrameLoop::stop));
            return;
        }
        if up_ms > STAY_MS {
            if !over.get_untracked() {
                over.set(true);
            }
            return;
        }
        if playground.picture.get_untracked() != Picture::Network {
            return;
        }
        let (grown, shown_us) = (fit.grown(), playground.shown_us());
        let holder = playground.lab.get_untracked().roles.map(|roles| roles.holder);
        playground.stage.with_untracked(|stage| {
            for (place, (signs, words)) in signs(stage, holder).into_iter().enumerate() {
                // Messages that do not come again are not worth waiting for.
                let lonely = place == 2 && now_ms - pointed_ms.get_value() > LONELY_MS;
                let holds = |told: &Told| told.holds(stage) && !lonely;
                if told[place].with_untracked(|told| told.as_ref().is_some_and(|told| !holds(told))) {
                    told[place].set(None);
                }
                if told[place].with_untracked(Option::is_none) {
                    let text = lines_of(&words, grown > 1.15 || place == 2);
                    let longest = text.iter().map(|line| line.chars().count()).max().unwrap_or_default();
                    let half = ((3.5 * longest as f64 + 2.0) * grown, 8.0 * text.len() as f64 * grown);
                    let crowns = (0..stage.nodes.len()).filter(|&node| place > 0 && is_in_charge(stage, node));
                    let crowns = crowns.map(|node| Callout { middle: crown(stage, node), half: (16.0, 10.0) });
                    let others =
                        told.iter().filter_map(|told| told.with_untracked(|told| Some(told.as_ref()?.callout)));
                    let taken: Vec<_> = crowns.chain(others).chain(work::covered(stage, grown)).chain([CARD]).collect();
                    let fits = signs.into_iter().filter_map(|(of, spot)| {
                        // With room for the line.
                        let (against, found) = beside(stage, &taken, spot, (half.0 + LINE, half.1 + LINE / 2.0))?;
                        // Beside a short way a message is never far.
                        let against = against + of.way(stage) * 0.3;
                        Some((against, Told { lines: text.clone(), callout: Callout { half, ..found }, of }))
                    });
                    if let Some((_, best)) = fits.min_by(|(one, _), (other, _)| one.total_cmp(other)) {
                        if place == 2 {
                            pointed_ms.set_value(now_ms);
                        }
                        told[place].set(Some(best));
                        visit.explained();
                    }
                }
                let line = told[place].with_untracked(|told| told.as_ref()?.line(stage, shown_us));
                if place == 2 && line.is_some() {
                    pointed_ms.set_value(now_ms);
                }
                if lines[place].with_untracked(|before| *before != line) {
                    lines[place].set(line);
                }
            }
        });
    };
    let begun = FrameLoop::new(look);
    begun.start();
    frames.set_value(Some(begun.clone()));
    events::Guard::new(move || begun.end()).keep();
    let act = move || {
        since.update_value(|(up_ms, _)| *up_ms = up_ms.max(STAY_MS + 1.0));
        visit.explained();
    };
    events::on_pointer_down(move |_| act()).keep();
    events::on_key_down(move |_| act()).keep();
    let one = move |place: usize| {
        let line = move || {
            let path = |[from, to]: [Spot; 2]| format!("M{:.1} {:.1}L{:.1} {:.1}", from.0, from.1, to.0, to.1);
            lines[place].get().map(path).unwrap_or_default()
        };
        let words = move || {
            told[place].get().map(|Told { lines, callout, .. }| {
                let ((x, y), (_, half)) = (callout.middle, callout.half);
                let high = 2.0 * half / lines.len() as f64;
                let text = lines.into_iter().enumerate().map(|(at, words)| {
                    let y = y - half + high * (at as f64 + 0.77);
                    view! { <text x=x y=y text-anchor="middle">{words}</text> }
                });
                view! {
                    <g>
                        <path d=line></path>
                        {text.collect_view()}
                    </g>
                }
            })
        };
        view! { {words} }
    };
    move || {
        (!gone.get()).then(|| {
            view! { <g class="signs-told" class:over=move || over.get() aria-hidden="true">{one(0)}{one(1)}{one(2)}</g> }
        })
    }
}
