//! Jumps from one turning point to the next, also to those that nobody has simulated yet.

use lab::Roles;
use lab::commands::TIME_US_MAX;
use leptos::prelude::*;
use view::seconds;
use view::timeline::{JumpKind, Strip, Target};

use crate::components::icons::{Glyph, Icon};
use crate::platform::events::Guard;
use crate::platform::frame::FrameLoop;
use crate::playground::{Event, Playground, use_playground};
use crate::reactive::{Memo, StoredValue};

use super::Axis;
use super::speed::change_speed;

/// How far ahead is looked for something that has not been simulated yet, in µs.
const AHEAD_US: u64 = 30_000_000;

/// Looking ahead for a turning point.
#[derive(Clone, Copy)]
struct Search {
    jump_kind: JumpKind,
    /// Where it began, as time and step.
    from: (u64, u64),
    until_us: u64,
    /// Where it is now. If the run is somewhere else, somebody has gone there, and the search is over.
    at: (u64, u64),
}

/// Jumps; copies share it.
#[derive(Clone, Copy)]
pub struct Jumper {
    playground: Playground,
    axis: Axis,
    search: StoredValue<Option<Search>>,
    frames: StoredValue<Option<FrameLoop>>,
}

impl Jumper {
    pub fn new(playground: Playground, axis: Axis) -> Self {
        let this = Self { playground, axis, search: StoredValue::new(None), frames: StoredValue::new(None) };
        let frames = FrameLoop::new(move |_| this.look_on());
        this.frames.set_value(Some(frames.clone()));
        Guard::new(move || frames.end()).keep();
        this
    }

    /// Takes a key press; returns whether it means something here.
    pub fn key(self, key: &str) -> bool {
        match key {
            "[" => self.back(JumpKind::Any),
            "]" => self.on(JumpKind::Any),
            "<" => change_speed(self.playground, false),
            ">" => change_speed(self.playground, true),
            _ => return false,
        }
        true
    }

    /// Goes somewhere.
    pub fn go(self, target: Target) {
        self.stop();
        match target.step {
            Some(step) => self.playground.send(Event::SeekStep(step)),
            None => self.playground.send(Event::Seek(target.at_us)),
        }
    }

    /// The last turning point before the present, if there is one.
    fn before(self, jump_kind: JumpKind) -> Option<Target> {
        self.find(jump_kind, Strip::before)
    }

    /// The next that is known.
    fn after(self, jump_kind: JumpKind) -> Option<Target> {
        self.find(jump_kind, Strip::after)
    }

    fn find(self, jump_kind: JumpKind, look: fn(&Strip, JumpKind, (u64, u64)) -> Option<Target>) -> Option<Target> {
        self.axis.strip.with(|strip| look(strip, jump_kind, self.here()))
    }

    fn here(self) -> (u64, u64) {
        self.playground.read(|session| (session.time_us(), session.step_count()))
    }

    /// Goes to the last turning point before the present.
    fn back(self, jump_kind: JumpKind) {
        self.playground.send(Event::Pause);
        match untrack(|| self.before(jump_kind)) {
            Some(target) => self.go(target),
            None => self.say(format!(
                "No {} before this",
                noun(jump_kind, self.playground.lab.get_untracked().capabilities.roles)
            )),
        }
    }

    /// Goes to the next turning point, and looks ahead for it if none is known.
    fn on(self, jump_kind: JumpKind) {
        self.playground.send(Event::Pause);
        match untrack(|| self.after(jump_kind)) {
            Some(target) => self.go(target),
            // Faults are given by people; the run itself brings none.
            None if jump_kind == JumpKind::Fault => self.say("No fault after this".to_owned()),
            None => {
                let from = self.here();
                let known_us = self.playground.read(|session| session.explored_us()).max(from.0);
                let until_us = (known_us + AHEAD_US).min(TIME_US_MAX);
                self.search.set_value(Some(Search { jump_kind, from, until_us, at: from }));
                self.frames.with_value(|frames| frames.iter().for_each(FrameLoop::start));
            }
        }
    }

    fn stop(self) {
        self.search.set_value(None);
        self.frames.with_value(|frames| frames.iter().for_each(FrameLoop::stop));
    }

    /// One frame of looking ahead.
    fn look_on(self) {
        let Some(search) = self.search.get_value() else { return self.stop() };
        if self.here() != search.at || self.playground.playing.get_untracked() {
            self.axis.notice.set(None);
            return self.stop();
        }
        self.playground.send(Event::LookAhead(search.until_us));
        let found = self.playground.read(|session| session.strip().after(search.jump_kind, search.from));
        if let Some(target) = found {
            return self.go(target);
        }
        let (at_us, step) = self.here();
        if at_us < search.until_us {
            self.search.set_value(Some(Search { at: (at_us, step), ..search }));
            let what = noun(search.jump_kind, self.playground.lab.get_untracked().capabilities.roles);
            self.axis
                .notice
                .set(Some((search.from.0, format!("Looking ahead for the next {what}: {}", seconds(at_us)))));
            return;
        }
        // Back to where it began, which may lie between two steps.
        self.stop();
        self.playground.send(Event::SeekStep(search.from.1));
        if self.here().0 < search.from.0 {
            self.playground.send(Event::Seek(search.from.0));
        }
        self.say(format!(
            "No {} up to {}",
            noun(search.jump_kind, self.playground.lab.get_untracked().capabilities.roles),
            seconds(search.until_us)
        ));
    }

    fn say(self, text: String) {
        self.playground.notices.announcement.set(text.clone());
        self.axis.notice.set(Some((self.here().0, text)));
    }
}

fn noun(jump_kind: JumpKind, roles: Option<&Roles>) -> String {
    let word = match jump_kind {
        JumpKind::Role => return roles.map_or("turning point", |roles| roles.turning).to_ascii_lowercase(),
        JumpKind::Fault => "fault",
        JumpKind::Violation => "violation",
        JumpKind::Any => "turning point",
    };
    word.to_owned()
}

/// The times of which one can see as much as one wants, in µs.
const ZOOMS: [(&str, Option<u64>); 3] = [("Whole run", None), ("10 s", Some(10_000_000)), ("1 s", Some(1_000_000))];

/// The speed menu's rows for jumps, the timeline's zoom and, on phones, the branches.
#[component]
pub fn Jumps(axis: Axis, jumper: Jumper) -> impl IntoView {
    let zoom = move |event| {
        let chosen = event_target_value(&event);
        if let Some((_, zoom)) = ZOOMS.iter().find(|(name, _)| *name == chosen) {
            axis.zoom.set(*zoom);
        }
    };
    let option = |(name, zoom): (&'static str, Option<u64>)| {
        view! { <option value=name selected=move || axis.zoom.get() == zoom>{name}</option> }
    };
    // Where nobody can be in charge there is nothing of the kind to jump to.
    let playground = use_playground();
    let elections = move || {
        let roles = playground.lab.get().capabilities.roles?;
        Some(view! { <Pair jumper jump_kind=JumpKind::Role name=roles.turning /> })
    };
    view! {
        {elections}
        <Pair jumper jump_kind=JumpKind::Fault name="Fault" />
        <Pair jumper jump_kind=JumpKind::Violation name="Violation" />
        <BranchChoice axis />
        <label class="pair">
            <span>"Zoom"</span>
            <select aria-label="Zoom" title="How much of the run the timeline shows" on:change=zoom>{ZOOMS.map(option)}</select>
        </label>
    }
    .into_any()
}

/// Back and on to one kind of turning point.
#[component]
fn Pair(jumper: Jumper, jump_kind: JumpKind, name: &'static str) -> impl IntoView {
    let playground = use_playground();
    let moved = move || {
        playground.revision.track();
        playground.time_us.track();
    };
    let none_before = Memo::new(move |_| {
        moved();
        jumper.before(jump_kind).is_none()
    });
    let none_after = Memo::new(move |_| {
        moved();
        jump_kind == JumpKind::Fault && jumper.after(jump_kind).is_none()
    });
    let noun = noun(jump_kind, playground.lab.get_untracked().capabilities.roles);
    view! {
        <div class="pair" role="group" aria-label=name>
            <span aria-hidden="true">{name}</span>
            <button
                aria-label=format!("Previous {noun}")
                aria-disabled=move || none_before.get().to_string()
                on:click=move |_| jumper.back(jump_kind)
            >
                <Glyph icon=Icon::Back />
            </button>
            <button
                aria-label=format!("Next {noun}")
                aria-disabled=move || none_after.get().to_string()
                on:click=move |_| jumper.on(jump_kind)
            >
                <Glyph icon=Icon::On />
            </button>
        </div>
    }
    .into_any()
}

/// The branches where there is no room for lanes.
#[component]
fn BranchChoice(axis: Axis) -> impl IntoView {
    let playground = use_playground();
    let branches = move || axis.strip.with(|strip| strip.branches.clone());
    let options = move || {
        let option = |branch: view::timeline::Branch| {
            view! { <option value=branch.id.clone() selected=branch.shown>{format!("{}: {}", branch.id, branch.name)}</option> }
        };
        branches().into_iter().map(option).collect_view()
    };
    let choose = move |event| {
        playground.send(Event::ShowBranch(event_target_value(&event)));
    };
    let several = Memo::new(move |_| axis.strip.with(|strip| strip.branches.len() > 1));
    let select = move || {
        several.get().then(|| view! { <select class="branch" aria-label="Branch" on:change=choose>{options}</select> })
    };
    view! { {select} }.into_any()
}
