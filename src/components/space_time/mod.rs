//! The space-time diagram on the stage and in the panel: which diagram it is, what is picked in it, and what is asked
//! of it.

pub mod bar;
pub mod comparison;
pub mod diagram;
pub mod log;

use std::sync::Arc;

use leptos::prelude::*;
use leptos::reactive::owner::WeakOwner;
use player::diagram::{DiagramState, Followed, Options, Recorded};
use render::diagrams::space_time::{Axis, Now, Plot, Viewport};
use session::comparison::compare;
use view::Picture;
use view::global_state::Cut;
use view::lens::comparison::Clock;
use view::lens::sorting::CLOCKS;
use view::lens::space_time::{DotId, SpaceTime};
use view::lens::{Comparison, LensKind};

use crate::app::use_app;
use crate::playground::{Event, Playground};
use crate::reactive::{Effect, Memo, RwSignal, StoredValue};

use super::lenses::Frame;
use super::lenses::explanation::what_if;
use diagram::Diagram;

/// A log that somebody opened, in place of the run.
#[derive(Clone, Debug, PartialEq)]
pub struct OpenLog {
    /// What it is called.
    pub name: String,
    /// What its executions are called.
    pub executions: Arc<Vec<String>>,
    /// Which of them is shown.
    pub shown: usize,
    /// How many events that has.
    pub events: usize,
    /// What is wrong in it, line by line.
    pub malformed: Arc<Vec<(u32, String)>>,
}

/// The past and the future of an event.
#[derive(Clone, Debug, PartialEq)]
pub struct Cone {
    pub event: u32,
    pub past: Arc<Vec<bool>>,
    pub future: Arc<Vec<bool>>,
}

impl Cone {
    /// The number of events before, after and concurrent. If the lab has clocks, only the events that tick them count.
    fn counts(&self, diagram: &SpaceTime) -> (usize, usize, usize) {
        let has_own_clocks = diagram.events.iter().any(|event| !event.stamp.vector.is_empty());
        let (mut before, mut after, mut concurrent) = (0, 0, 0);
        for (index, event) in diagram.events.iter().enumerate().take(self.past.len()) {
            if index == self.event as usize || has_own_clocks && event.stamp.vector.is_empty() {
                continue;
            }
            if self.past[index] {
                before += 1;
            } else if self.future[index] {
                after += 1;
            } else {
                concurrent += 1;
            }
        }
        (before, after, concurrent)
    }
}

/// Where the diagram of a playground has its place: whether the stage shows it, and of what. The diagram itself is made
/// when something draws it for the first time, because its code comes only then. Copies share it.
#[derive(Clone, Copy)]
pub struct Place {
    playground: Playground,
    /// Whether the stage shows it.
    pub shown: Memo<bool>,
    /// Whether the user has opened the diagram's tools.
    pub tools_open: RwSignal<bool>,
    /// The log that is shown instead of the run.
    log: RwSignal<Option<OpenLog>>,
    /// Who owns the diagram: what draws it may come and go.
    owner: StoredValue<Option<WeakOwner>>,
    made: StoredValue<Option<SpaceTimeState>>,
}

impl Place {
    /// The place in a playground, for as long as what is around the call lives.
    pub fn new(playground: Playground) -> Self {
        Self {
            playground,
            shown: Memo::new(move |_| playground.picture.get() == Picture::SpaceTime),
            tools_open: RwSignal::new(false),
            log: RwSignal::new(None),
            owner: StoredValue::new(Owner::current().map(|owner| owner.downgrade())),
            made: StoredValue::new(None),
        }
    }

    /// Whether the stage shows a log instead of the run.
    pub fn is_logged(self) -> bool {
        self.shown.get() && self.log.with(Option::is_some)
    }

    /// The place, for the stage of a lab.
    pub fn of_lab() -> Self {
        expect_context::<Self>()
    }

    fn diagram(self) -> SpaceTimeState {
        self.made.get_value().unwrap_or_else(|| {
            let owner = self.owner.get_value().and_then(|owner| owner.upgrade()).unwrap_or_default();
            let made = owner.with(|| SpaceTimeState::new(self));
            self.made.set_value(Some(made));
            made
        })
    }
}

/// The diagram of the page; copies share it.
#[derive(Clone, Copy)]
pub struct SpaceTimeState {
    pub playground: Playground,
    cache: StoredValue<DiagramState>,
    /// Grows when the diagram is another one, or has more in it.
    pub version: RwSignal<u32>,
    /// Grows when the diagram begins anew: the run is another one, or its past is.
    pub beginnings: RwSignal<u32>,
    /// The present moment in µs, finer than a step.
    pub now_us: RwSignal<f64>,
    /// Whether the stage shows it.
    pub shown: Memo<bool>,
    /// How many pictures of it there are.
    readers: RwSignal<u32>,
    /// The log that is shown instead of the run.
    pub log: RwSignal<Option<OpenLog>>,
    /// What the long axis means.
    pub axis: RwSignal<Axis>,
    /// Whether the lines are people, with clocks to drag.
    pub is_conversation: Memo<bool>,
    /// The clock whose timestamps a conversation shows.
    pub clock: RwSignal<Clock>,
    /// The clocks that the lab has introduced so far.
    pub named_clocks: Memo<&'static [Clock]>,
    /// Whether the user has asked for the other clocks too.
    pub shows_all_clocks: RwSignal<bool>,
    /// The cut that the user has dragged. It lasts until the lab's own cut or the run's past changes.
    pub own_cut: RwSignal<Option<Cut>>,
    /// The cut that is shown.
    pub cut: Memo<Option<Cut>>,
    /// The stage index of the node whose header has a halo.
    pub subject: Memo<Option<usize>>,
    /// Whether routine events are folded.
    pub fold: RwSignal<bool>,
    /// Which processes are put aside, by name.
    pub aside: RwSignal<Vec<String>>,
    /// The events that are compared.
    pub picked: RwSignal<[Option<DotId>; 2]>,
    /// The event under the pointer, or reached by keyboard.
    pub hovered: RwSignal<Option<DotId>>,
    /// What is searched for.
    pub wanted: RwSignal<String>,
    /// The events that were found, by number.
    pub found: Memo<Vec<u32>>,
    /// The past and the future of the event in focus.
    pub cone: Memo<Option<Cone>>,
    /// The two events that are compared.
    pub comparison: Memo<Option<Comparison>>,
    /// A request to every view: to show an event, or else everything.
    pub shows: RwSignal<Option<DotId>>,
}

impl SpaceTimeState {
    /// The diagram of a playground.
    fn new(place: Place) -> Self {
        let Place { playground, shown, log, .. } = place;
        let cache = StoredValue::new(DiagramState::default());
        let pause_us =
            Memo::new(move |_| playground.with_scene(|scene| Some(scene.conversation.as_ref()?.pause_us)).flatten());
        let version = RwSignal::new(0);
        let (picked, hovered) = (RwSignal::new([None; 2]), RwSignal::new(None));
        let wanted = RwSignal::new(String::new());
        let number = move |dot: DotId| cache.with_value(|cache| cache.diagram().find(dot));
        let events_of = move |step: u64| cache.with_value(|cache| cache.diagram().events_of(step));
        let found = Memo::new(move |_| {
            version.track();
            wanted.with(|wanted| cache.with_value(|cache| cache.diagram().search(wanted)))
        });
        // The cone of a violation stays lit while the pointer is on its way to an arrow.
        let focus = Memo::new(move |_| {
            hovered.get().filter(|_| playground.explanation.with(Option::is_none)).or(picked.get()[0])
        });
        let cone = Memo::new(move |_| {
            version.track();
            let Some(focus) = focus.get() else {
                return playground.explanation.with(|explanation| {
                    let steps = &explanation.as_ref()?.cone;
                    let mut past = vec![false; cache.with_value(|cache| cache.diagram().events.len())];
                    let future = Arc::new(past.clone());
                    steps.iter().flat_map(|&step| events_of(step)).for_each(|event| past[event as usize] = true);
                    Some(Cone { event: events_of(*steps.last()?).next_back()?, past: Arc::new(past), future })
                });
            };
            let event = number(focus)?;
            Some(cache.with_value(|cache| Cone {
                event,
                past: Arc::new(cache.index.past(event)),
                future: Arc::new(cache.index.future(event)),
            }))
        });
        let comparison = Memo::new(move |before: Option<&Option<Comparison>>| {
            version.track();
            let [first, second] = picked.get().map(|dot| dot.and_then(number));
            let (first, second) = (first?, second?);
            // What happened stays as it was: a diagram that has only grown says the same.
            let known = before.and_then(Option::as_ref);
            let same = known.filter(|known| (known.first.event, known.second.event) == (first, second));
            same.cloned().or_else(|| cache.with_value(|cache| compare(cache.diagram(), first, second)))
        });
        let own_cut = RwSignal::new(None);
        let lab_cut =
            Memo::new(move |_| playground.with_scene(|scene| scene.conversation.as_ref()?.cut.clone()).flatten());
        let this = Self {
            playground,
            cache,
            version,
            beginnings: RwSignal::new(0),
            now_us: RwSignal::new(0.0),
            shown,
            readers: RwSignal::new(0),
            log,
            axis: RwSignal::new(Axis::Time),
            is_conversation: Memo::new(move |_| pause_us.get().is_some() && log.with(Option::is_none)),
            clock: RwSignal::new(Clock::Vector),
            named_clocks: Memo::new(move |_| {
                playground.with_scene(|scene| Some(scene.conversation.as_ref()?.clocks)).flatten().unwrap_or(&CLOCKS)
            }),
            shows_all_clocks: RwSignal::new(false),
            subject: Memo::new(move |_| playground.caption.with(player::Caption::node)),
            own_cut,
            cut: Memo::new(move |_| own_cut.get().or_else(|| lab_cut.get())),
            fold: RwSignal::new(true),
            aside: RwSignal::new(Vec::new()),
            picked,
            hovered,
            wanted,
            found,
            cone,
            comparison,
            shows: RwSignal::new(None),
        };
        // A run that a script loads replaces the log.
        let script_loads = use_app().script_loads;
        Effect::new(move |before: Option<u32>| {
            let loads = script_loads.get();
            if before.is_some_and(|before| before != loads) {
                this.close_log();
            }
            loads
        });
        Effect::new(move |_| {
            let pause_us = pause_us.get();
            this.recompute(|cache| cache.pause_us = pause_us);
        });
        this.follow_named_clocks();
        Effect::new(move |_| {
            lab_cut.track();
            this.beginnings.track();
            own_cut.set(None);
        });
        // The comparison asks for the diagram as well.
        let wanted = Memo::new(move |_| {
            this.readers.get() > 0
                || playground.lenses.with(|open| open.contains(&LensKind::Comparison))
                    && playground.lab.with(|lab| lab.capabilities.lenses.contains(&LensKind::Comparison))
        });
        Effect::new(move |_| {
            playground.revision.track();
            playground.story_version.track();
            if wanted.get() {
                this.follow();
            }
        });
        Effect::new(move |before: Option<(bool, Axis)>| {
            let now = (this.fold.get(), this.axis.get());
            if before.is_some_and(|before| before != now) {
                this.recompute(|_| {});
            }
            now
        });
        this
    }

    /// Shows the timestamps of the clock that a tour highlights, or else of the one that was introduced last.
    fn follow_named_clocks(self) {
        let is_lamport = Memo::new(move |_| self.playground.is_highlighted("lamport-clock"));
        Effect::new(move |_| {
            // Hiding the other clocks may hide the chosen one.
            self.shows_all_clocks.track();
            let newest = self.named_clocks.get().last().copied().unwrap_or(Clock::Vector);
            self.clock.set(if is_lamport.get() { Clock::Lamport } else { newest });
        });
    }

    /// The clocks that the panel lists.
    pub fn listed_clocks(self) -> &'static [Clock] {
        let named = self.named_clocks.get();
        if self.shows_all_clocks.get() && !named.is_empty() { &CLOCKS } else { named }
    }

    /// Keeps the diagram up to date for the lifetime of the calling component.
    pub fn subscribe(self) {
        self.readers.update(|count| *count += 1);
        // A picture may have been removed in the middle of a drag.
        if self.cache.with_value(|cache| cache.preview.is_some()) {
            self.preview_clock(None);
        }
        on_cleanup(move || {
            self.readers.update(|count| *count -= 1);
        });
    }

    /// Takes in what the run has done since the last time.
    pub fn follow(self) {
        let now_us = self.playground.shown_us();
        if self.now_us.get_untracked() != now_us {
            self.now_us.set(now_us);
        }
        if self.log.with_untracked(Option::is_some) {
            return;
        }
        let story_version = self.playground.story_version.get_untracked();
        let ahead =
            self.playground.explanation.with_untracked(|shown| shown.as_ref().map_or(0, |shown| shown.violation.step));
        let options = self.options();
        let follow = |cache: &mut DiagramState| {
            self.playground.read(|session| cache.follow(session, story_version, ahead, options))
        };
        let Followed { is_new, has_changed } = self.cache.try_update_value(follow).unwrap_or_default();
        if is_new {
            self.picked.set([None; 2]);
            self.hovered.set(None);
        }
        if has_changed {
            self.version.update(|version| *version += 1);
        }
        if is_new {
            self.beginnings.update(|count| *count += 1);
        }
    }

    fn options(self) -> Options {
        Options { fold: self.fold.get_untracked(), axis: self.axis.get_untracked() }
    }

    /// Shows a log in place of the run: its first execution with anything in it.
    pub fn open_log(self, name: String, recorded: Vec<Recorded>) {
        self.playground.send(Event::Pause);
        let first = recorded.iter().position(|one| !one.diagram.events.is_empty()).unwrap_or(0);
        let executions = Arc::new(recorded.iter().map(|one| one.label.clone()).collect());
        self.log.set(Some(OpenLog { name, executions, shown: first, events: 0, malformed: Arc::default() }));
        self.cache.update_value(|cache| cache.recorded = recorded);
        self.playground.send(Event::ShowPicture(Picture::SpaceTime));
        self.show_execution(first);
    }

    /// Shows another execution of the log that is open. The search stays, as it may have been typed while the log loaded.
    pub fn show_execution(self, which: usize) {
        self.forget_picks();
        self.log.update(|log| {
            if let Some(log) = log {
                log.shown = which;
                (log.events, log.malformed) = self.cache.with_value(|cache| {
                    let shown = &cache.recorded[which];
                    (shown.diagram.events.len(), Arc::new(shown.malformed.clone()))
                });
            }
        });
        self.recompute(|cache| cache.shown = which);
        self.show(None);
    }

    /// Shows the run again.
    pub fn close_log(self) {
        if self.log.with_untracked(Option::is_none) {
            return;
        }
        self.log.set(None);
        self.forget_picks();
        self.wanted.set(String::new());
        self.recompute(|cache| cache.recorded = Vec::new());
        self.follow();
        self.show(None);
    }

    /// Shows the run as it would be with a node's clock shifted by so many µs, or as it is.
    pub fn preview_clock(self, shift: Option<(&str, i64)>) {
        let shifted =
            shift.and_then(|(node, by_us)| self.playground.read(|session| session.with_shifted_clock(node, by_us)));
        self.picked.set([None; 2]);
        self.hovered.set(None);
        self.recompute(|cache| cache.preview = shifted.map(|session| session.displayed_space_time()));
    }

    /// Changes the diagram's source, and derives the rest again.
    fn recompute(self, act: impl FnOnce(&mut DiagramState)) {
        self.cache.update_value(|cache| {
            act(cache);
            cache.recompute(self.options());
        });
        self.version.update(|version| *version += 1);
    }

    fn forget_picks(self) {
        self.picked.set([None; 2]);
        self.hovered.set(None);
        self.aside.set(Vec::new());
    }

    /// Asks every picture to show an event, or everything.
    pub fn show(self, dot: Option<DotId>) {
        self.shows.set(dot);
    }

    /// Looks at the diagram.
    pub fn with<T>(self, look: impl FnOnce(&SpaceTime) -> T) -> T {
        self.cache.with_value(|cache| look(cache.diagram()))
    }

    /// Looks at the diagram as it is drawn in a box.
    pub fn with_plot<T>(self, viewport: &Viewport, look: impl FnOnce(&Plot<'_>) -> T) -> T {
        let steps = self.playground.read(|session| session.step_count());
        let logged = self.log.with_untracked(Option::is_some);
        let aside = self.aside_by_number();
        let lanes = viewport.lanes(&aside);
        let now_us = self.now_us.get_untracked();
        let is_conversation = self.is_conversation.get_untracked();
        let cut = self.cut.get_untracked();
        self.cache.with_value(|cache| {
            let last = cache.columns.iter().max().map_or(0.0, |&column| f64::from(column));
            let steps =
                cache.preview.as_ref().and_then(|preview| preview.events.last()).map_or(steps, |event| event.step);
            let (moment, step) = match (logged, cache.columns.is_empty()) {
                (true, _) => (last, u64::MAX),
                (false, true) => (cache.scale.moment(now_us), steps),
                (false, false) => (last, steps),
            };
            look(&Plot {
                diagram: cache.diagram(),
                index: &cache.index,
                columns: &cache.columns,
                scale: &cache.scale,
                is_conversation,
                clock: if is_conversation { self.clock.get_untracked() } else { Clock::Vector },
                cut: cut.as_ref(),
                folded: cache.folded.as_ref(),
                lanes: &lanes,
                aside: &aside,
                now: Now { moment, step },
            })
        })
    }

    /// Which processes are put aside, by number.
    pub fn aside_by_number(self) -> Vec<bool> {
        self.aside
            .with(|aside| self.with(|diagram| diagram.processes.iter().map(|name| aside.contains(name)).collect()))
    }

    /// Whether there is anything to fold.
    pub fn has_routine(self) -> bool {
        self.cache.with_value(|cache| cache.has_routine)
    }

    /// The index of an event.
    pub fn number(self, dot: DotId) -> Option<u32> {
        self.with(|diagram| diagram.find(dot))
    }

    /// The index of a step's first event.
    pub fn first_of(self, step: u64) -> Option<u32> {
        self.with(|diagram| diagram.events_of(step).next())
    }

    /// The id of an event.
    pub fn dot(self, event: u32) -> Option<DotId> {
        self.with(|diagram| diagram.dot(event))
    }

    /// The step of an event, if it is in the cone of the violation that is being explained.
    pub fn step_in_cone(self, event: u32) -> Option<u64> {
        let step = self.dot(event)?.step;
        self.playground.explanation.with_untracked(|shown| shown.as_ref()?.cone.contains(&step).then_some(step))
    }

    /// Tries the run without the message that an event of that cone received; returns whether it is such an event.
    pub fn ask_what_if(self, event: u32) -> bool {
        let Some(step) = self.step_in_cone(event) else { return false };
        what_if(self.playground, step);
        true
    }

    /// Picks an event to compare: the first of two, then the second; a third one takes the place of the second.
    pub fn pick(self, dot: DotId) {
        self.picked.update(|picked| {
            *picked = match *picked {
                [None, _] => [Some(dot), None],
                [Some(first), None] if first == dot => [None, None],
                [Some(first), Some(second)] if second == dot => [Some(first), None],
                [Some(first), Some(second)] if first == dot => [Some(second), None],
                [first, _] => [first, Some(dot)],
            };
        });
    }

    /// An event in words: where, what, and how it stands to the one that is picked.
    pub fn spoken(self, dot: DotId) -> Option<String> {
        let [first, _] = self.picked.get();
        self.cache.with_value(|cache| cache.spoken(dot, first))
    }

    /// How many events are in the past of one, in its future, and beside it.
    pub fn counts(self) -> Option<(usize, usize, usize)> {
        if self.playground.explanation.with(Option::is_some) && self.picked.get()[0].is_none() {
            return None;
        }
        self.cone.with(|cone| {
            let cone = cone.as_ref()?;
            Some(self.with(|diagram| cone.counts(diagram)))
        })
    }
}

/// The diagram as a lens of the panel.
#[component]
pub fn SpaceTimeLens() -> impl IntoView {
    let state = use_space_time();
    let large = view! {
        <button
            class="quiet"
            aria-pressed=move || state.shown.get().to_string()
            on:click=move |_| state.playground.send(Event::ShowPicture(Picture::SpaceTime))
        >
            "On the stage"
        </button>
    };
    view! {
        <Frame kind=LensKind::SpaceTime tools=large.into_any()>
            <Diagram upright=true in_panel=true />
        </Frame>
    }
    .into_any()
}

/// The diagram, for components of a lab.
pub fn use_space_time() -> SpaceTimeState {
    Place::of_lab().diagram()
}
