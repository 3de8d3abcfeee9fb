//! The branches as lanes above the axis: each starts where it left its parent.

use leptos::html::Div;
use leptos::prelude::*;
use player::Player;
use render::layout::time_axis::tenth;
use session::Contrast;
use view::seconds;
use view::timeline::Branch;

use crate::components::icons::Icon;
use crate::components::list::For;
use crate::components::popover::Popover;
use crate::playground::{Event, use_playground};
use crate::reactive::{Effect, Memo};

use super::Axis;

/// How high a lane is, in pixels; the style sheet has it, too.
const HEIGHT: f64 = 24.0;
/// How wide a letter is at most, on average, in pixels.
const LETTER: f64 = 6.7;
/// What is left at the end of a lane, for the button there, in pixels.
const ROOM: f64 = 74.0;

/// A button that shows the lanes. It appears once there are several branches.
#[component]
pub fn Branches(axis: Axis) -> impl IntoView {
    let count = Memo::new(move |_| axis.strip.with(|strip| strip.branches.len()));
    let several = Memo::new(move |_| count.get() > 1);
    let name = Signal::derive(move || format!("{} branches", count.get()));
    move || several.get().then(|| view! { <Popover name icon=Icon::Branch class="branches"><Lanes axis /></Popover> })
}

/// A lane for each branch.
#[component]
fn Lanes(axis: Axis) -> impl IntoView {
    let branches = Memo::new(move |_| axis.strip.with(|strip| strip.branches.clone()));
    let ids = move || branches.with(|branches| branches.iter().map(|branch| branch.id.clone()).collect::<Vec<_>>());
    // The lane that is shown is never out of sight.
    let list = NodeRef::<Div>::new();
    Effect::new(move |_| {
        let place = branches.with(|branches| branches.iter().position(|branch| branch.shown));
        if let (Some(list), Some(place)) = (list.get(), place) {
            let top = (HEIGHT * place as f64) as i32;
            let lowest = top - 3 * HEIGHT as i32;
            list.set_scroll_top(list.scroll_top().clamp(lowest.max(0), top));
        }
    });
    view! {
        <div class="lanes" node_ref=list role="group" aria-label="Branches">
            <For each=ids key=Clone::clone let:id>
                <Lane axis branches id />
            </For>
        </div>
    }
    .into_any()
}

/// One branch.
#[component]
fn Lane(axis: Axis, branches: Memo<Vec<Branch>>, id: String) -> impl IntoView {
    let playground = use_playground();
    let branch = Memo::new({
        let id = id.clone();
        move |_| branches.with(|branches| branches.iter().find(|branch| branch.id == id).cloned())
    });
    let shown = move || branch.with(|branch| branch.as_ref().is_some_and(|branch| branch.shown));
    let words = Memo::new(move |_| branch.with(|branch| branch.as_ref().map_or_else(String::new, describe)));
    let drawn = Memo::new(move |_| {
        let (window, width, explored_us) = (axis.window.get(), axis.width.get(), playground.explored_us.get());
        branch.with(|branch| {
            let Some(branch) = branch else { return Drawn::default() };
            let explored_us = if branch.shown { explored_us } else { branch.explored_us };
            let place = |at_us: u64| window.place(at_us, width);
            draw(branch, place, explored_us, width)
        })
    });
    let choose = {
        let id = id.clone();
        move |_| {
            playground.send(Event::ShowBranch(id.clone()));
        }
    };
    // The future that somebody looks at is a ghost on the stage; looking away ends it.
    let look = {
        let id = id.clone();
        move || {
            playground.send(Event::PreviewBranch((!untrack(shown)).then(|| id.clone())));
            let alike = playground.query(Player::preview_looks_alike);
            let alike =
                alike.then(|| format!("; it looks the same at {}", seconds(playground.time_us.get_untracked())));
            axis.hint.set(Some(words.get_untracked() + &alike.unwrap_or_default()));
        }
    };
    let look_too = look.clone();
    let away = move || {
        axis.hint.set(None);
        playground.send(Event::PreviewBranch(None));
    };
    on_cleanup(away);
    let path = move |class: &'static str, look: fn(&Drawn) -> &str| {
        view! { <path class=class d=move || drawn.with(|drawn| look(drawn).to_owned())></path> }
    };
    let letter = format!("{id} ");
    let compare = move || (!shown()).then(|| view! { <Compare id=id.clone() /> });
    view! {
        <div
            class="lane-row"
            on:pointerenter=move |_| look()
            on:pointerleave=move |_| away()
            on:focusin=move |_| look_too()
            on:focusout=move |_| away()
        >
            <button
                class="lane"
                title=move || words.get()
                aria-pressed=move || shown().to_string()
                aria-label=move || words.get()
                on:click=choose
            >
                <svg width=move || axis.width.get() height=HEIGHT aria-hidden="true">
                    {path("course", |drawn| &drawn.course)}
                    {path("given", |drawn| &drawn.marks)}
                    <text class="letter" x=move || drawn.with(|drawn| drawn.letter) y="16" text-anchor="middle">{letter}</text>
                    <text
                        class="name"
                        x=move || drawn.with(|drawn| drawn.words.0)
                        y="16"
                        text-anchor=move || drawn.with(|drawn| drawn.words.1)
                    >
                        {move || branch.with(|branch| branch.as_ref().map_or_else(String::new, |branch| branch.name.clone()))}
                    </text>
                </svg>
            </button>
            {compare}
        </div>
    }
    .into_any()
}

/// Puts the two futures side by side, on one clock, and ends that.
#[component]
fn Compare(id: String) -> impl IntoView {
    let playground = use_playground();
    let label = format!("Compare with branch {id}");
    let on = Memo::new({
        let id = id.clone();
        move |_| playground.contrast.with(|now| now.as_ref().is_some_and(|now| now.branch() == Some(&id)))
    });
    let click = move |_| {
        playground.send(Event::PreviewBranch(None));
        playground.send(Event::Compare((!on.get_untracked()).then(|| Contrast::of_branch(&id))));
    };
    view! {
        <button class="compare" title=label.clone() aria-label=label aria-pressed=move || on.get().to_string() on:click=click>
            "Compare"
        </button>
    }
    .into_any()
}

/// A branch in words.
fn describe(branch: &Branch) -> String {
    let Branch { id, parent, at_us, name, .. } = branch;
    let origin = match parent {
        Some(parent) => format!("it left {parent} at {}", seconds(*at_us)),
        None => "it was the first".to_owned(),
    };
    let shown = if branch.shown { ", shown" } else { "" };
    format!("Branch {id}: {name}; {origin}{shown}")
}

/// Where the parts of a lane go.
#[derive(Clone, Debug, Default, PartialEq)]
struct Drawn {
    letter: f64,
    course: String,
    marks: String,
    /// Where its name stands, and which end of it: behind the lane, or on it where there is no room.
    words: (f64, &'static str),
}

fn draw(branch: &Branch, place: impl Fn(u64) -> f64, explored_us: u64, width: f64) -> Drawn {
    let middle = HEIGHT / 2.0;
    let (from, to) = (place(branch.at_us), place(explored_us));
    // What lies outside is held on to by the nearer end of the axis.
    let left = from.clamp(0.0, (width - 30.0).max(0.0));
    let hooked = branch.parent.is_some() && from >= 0.0;
    // The letter stands before the hook where there is room.
    let (letter, start) = match hooked {
        true if left >= 12.0 => (left - 8.0, left + 10.0),
        true => (left + 18.0, left + 27.0),
        false => (left + 6.0, left + 14.0),
    };
    let (letter, start) = (tenth(letter), tenth(start));
    let end = tenth(to.clamp(start.min(width), width));
    let hook = if hooked { format!("M{} 0q0 {middle} 10 {middle}", tenth(left)) } else { String::new() };
    let course = format!("{hook}M{start} {middle}H{end}");
    let inside = branch.marks_us.iter().map(|at_us| place(*at_us)).filter(|x| (left..=end).contains(x));
    // The command that made the branch is where its course begins.
    let marks = inside.map(|x| format!("M{} {}v10", tenth(x.max(start)), middle - 5.0)).collect();
    let fits = branch.name.chars().count() as f64 * LETTER <= width - end - ROOM;
    let words = if fits { (end + 8.0, "start") } else { (width - ROOM, "end") };
    Drawn { letter, course, marks, words }
}
