//! Leads through a tour: reads it, shows its scenes in the playground, and says on the card how the step stands.
//!
//! What a tour is and how a reader gets through it is [`tours`]'s business.

use lab::InputError;
use leptos::prelude::*;
use serde_json::Value;
use tours::words::{Paragraph, Span};
use tours::{Player, Prediction, Progress, Scene, Standing, Tour, TourError, link};

use crate::platform::api::{Settle, TourCall};
use crate::platform::{dom, focus, media};
use crate::reactive::{Memo, RwSignal};

use super::super::icons::{Glyph, Icon};
use super::{Ending, OFFER, Shown, Tours};

/// The id of the button that goes on; focus moves there when another button goes.
const NEXT: &str = "tour-next";
/// The id of the button that does what the step asks for, or brings the reader back to it.
const OFFERED: &str = "tour-offered";
/// The id of the card, which scrolls where it is low.
const CARD: &str = "tour-card";
/// The id of a step's question, which names the group of its answers.
const QUESTION: &str = "tour-question";
/// The id of the button that hands over the run at the end of a tour.
const PLAY_ON: &str = "tour-play-on";

/// What the page does with tours, as functions that may come later than the page.
#[derive(Clone, Copy)]
pub struct Guide {
    /// The text of a tour that is a link.
    pub decode: fn(&str) -> Result<String, InputError>,
    /// Starts the tour of a text, which has a name for errors.
    pub begin: fn(Tours, &str, String),
    /// Starts a tour whose lab's code is there, by name and text; the last says whether somebody has chosen it on the
    /// page.
    pub take: fn(Tours, &str, &str, bool),
    /// Looks how the step stands.
    pub look: fn(Tours),
    /// Takes a key; the last says whether somebody presents.
    pub key: fn(Tours, &str, bool) -> bool,
    /// Opens a tour for a script, at a step.
    pub open: fn(Tours, String, usize, Settle),
    /// Answers a script.
    pub answer: fn(Tours, TourCall) -> Result<Value, InputError>,
}

impl Guide {
    pub const HERE: Self = Self {
        decode: link::decode,
        begin: Tours::begin,
        take: Tours::take,
        look: Tours::look,
        key: Tours::take_key,
        open: Tours::open,
        answer: Tours::answer,
    };
}

impl Tours {
    /// Starts a tour once the code of its lab is there.
    fn begin(self, name: &str, text: String) {
        let name = name.to_owned();
        match Tour::lab_of(catalog::catalog(), &text) {
            Some(lab) => self.desk.fetch(lab, move || self.take(&name, &text, false), drop),
            // Without a lab it cannot be read; reading it says why.
            None => self.take(&name, &text, false),
        }
    }

    /// Starts a tour whose lab's code is there; `plays` says whether somebody has chosen it on the page.
    fn take(self, name: &str, text: &str, plays: bool) {
        match self.lead(text, 0, plays) {
            Ok(()) if plays => focus::when_rendered(NEXT),
            Ok(()) => {}
            Err(error) => self.desk.notices.report(format!("{name}: {error}")),
        }
    }

    /// Reads a tour and shows a step of it, or its last one. A wrong text changes nothing.
    pub(super) fn lead(self, text: &str, step: usize, plays: bool) -> Result<(), TourError> {
        let player = Player::new(Tour::read(catalog::catalog(), text)?)?;
        let step = step.min(player.tour().steps.len() - 1);
        self.player.set_value(Some(player));
        self.text.set_value(text.to_owned());
        self.ending.set(None);
        self.show(|player| player.enter(step).into(), plays);
        Ok(())
    }

    /// Shows a scene of the player, and the step it belongs to.
    fn show(self, scene: impl FnOnce(&mut Player) -> OwnScene, plays: bool) {
        let found = self.player.try_update_value(|player| {
            let player = player.as_mut()?;
            let scene = scene(player);
            let step = player.step();
            let shown = Shown {
                title: player.tour().title.clone(),
                index: player.index(),
                count: player.tour().steps.len(),
                words: step.words.clone(),
                prediction: step.prediction.clone(),
                goals: step.goals.iter().map(|goal| goal.says.clone()).collect(),
                label: step.attempt.as_ref().map(|attempt| attempt.label.clone()),
            };
            Some((scene, shown, step.highlight.clone(), step.lenses.clone()))
        });
        let Some((scene, shown, highlight, lenses)) = found.flatten() else { return };
        let playground = self.desk.show(&scene.run, Some(scene.time_us));
        dom::mark_preset_settings(true);
        playground.stop_at(scene.until_us);
        playground.speed.set(scene.speed);
        playground.highlight.set(highlight);
        // The stage is always there.
        let lenses: Vec<String> = lenses.into_iter().filter(|lens| lens != "stage").collect();
        if !lenses.is_empty() {
            playground.open_lenses(&lenses);
        }
        if self.home.get_untracked() {
            self.home.set(false);
        }
        self.shown.set(Some(shown));
        dom::scroll_within(CARD, false);
        self.look();
        if scene.plays && plays && !media::prefers_reduced_motion() {
            playground.play();
        }
    }

    /// Looks how the step stands; a step that has got where it wanted stops.
    fn look(self) {
        let Some(playground) = self.desk.open_run() else { return };
        let found = self.player.try_update_value(|player| {
            let player = player.as_mut()?;
            let standing = playground.read(|session| player.look(session));
            Some((standing, player.step().go_on, player.progress().clone()))
        });
        let Some((standing, goes_on, progress)) = found.flatten() else { return };
        let came_true = progress.came_true.is_some();
        if self.progress.with_untracked(|before| *before != progress) {
            self.progress.set(progress);
            if came_true {
                dom::scroll_within(CARD, true);
            }
        }
        if standing == self.standing.get_untracked() {
            return;
        }
        self.standing.set(standing);
        if standing == Standing::Reached && !goes_on && playground.playing.get_untracked() {
            playground.pause();
        }
    }

    /// Takes an answer to the step's question, or none from somebody who would rather see, and lets the run go on.
    fn say(self, answer: Option<usize>) {
        self.player.update_value(|player| {
            if let Some(player) = player {
                player.answer(answer);
            }
        });
        self.look();
        if self.standing.get_untracked() == Standing::Waiting
            && let Some(playground) = self.desk.open_run()
            && !media::prefers_reduced_motion()
        {
            playground.play();
        }
    }

    /// Whether the step has a question whose answer cannot be seen yet, and what it waits for is the reader.
    fn has_open_question(self) -> bool {
        let asked = self.shown.with_untracked(|shown| shown.as_ref().is_some_and(|shown| shown.prediction.is_some()));
        asked && matches!(self.standing.get_untracked(), Standing::Asking | Standing::Inviting)
    }

    /// Goes on. In front of others an open question is answered first, by what happens.
    fn forward(self) {
        if !(self.present.get_untracked() && self.has_open_question()) {
            return self.next();
        }
        self.reveal();
    }

    /// Does what the step asks of the reader; false when it asks nothing.
    pub(super) fn reveal(self) -> bool {
        let asks = self.standing.get_untracked() == Standing::Asking;
        if asks {
            self.say(None);
        }
        let invites = self.standing.get_untracked() == Standing::Inviting;
        if invites {
            self.show(|player| player.attempt().into(), true);
        }
        asks || invites
    }

    pub(super) fn index(self) -> usize {
        self.shown.with_untracked(|shown| shown.as_ref().map_or(0, |shown| shown.index))
    }

    /// The next step; behind the last one the tour is over.
    fn next(self) {
        let last = self.shown.with_untracked(|shown| shown.as_ref().is_none_or(|shown| shown.index + 1 == shown.count));
        if last { self.finish() } else { self.enter(self.index() + 1) }
    }

    fn back(self) {
        if let Some(before) = self.index().checked_sub(1) {
            self.enter(before);
        }
    }

    pub(super) fn enter(self, index: usize) {
        self.show(|player| player.enter(index).into(), true);
    }

    /// Ends the tour; the run stays.
    fn leave(self) {
        self.end();
        focus::by_id(OFFER);
    }

    /// Ends the tour behind its last step: says what there was to see, and leaves the run to the reader.
    fn finish(self) {
        let ending = self.player.with_value(|player| {
            let tour = player.as_ref()?.tour();
            let saw = if tour.saw.is_empty() { format!("“{}”", tour.title) } else { tour.saw.clone() };
            Some(Ending { saw, next: catalog::catalog().tour_after(&tour.id, tour.run().entry.info.id) })
        });
        if let Some(playground) = self.desk.open_run() {
            playground.pause();
            playground.stop_at(None);
        }
        self.end();
        self.ending.set(ending);
        focus::when_rendered(PLAY_ON);
    }

    /// Takes the run over from a tour that has ended.
    fn play_on(self) {
        self.ending.set(None);
        focus::by_id(OFFER);
        if let Some(playground) = self.desk.open_run()
            && !media::prefers_reduced_motion()
        {
            playground.play();
        }
    }

    /// Takes a key: of slides, for somebody who presents, or of the card.
    fn take_key(self, key: &str, presenting: bool) -> bool {
        match key {
            "1" | "2" | "3" | "4" if self.standing.get_untracked() == Standing::Asking => {
                self.choose_answer(usize::from(key.as_bytes()[0] - b'1'));
            }
            " " | "ArrowRight" if presenting => self.forward(),
            "ArrowLeft" if presenting => self.back(),
            "n" | "N" | "PageDown" if !presenting => self.forward(),
            "p" | "P" | "PageUp" if !presenting => self.back(),
            "Escape" if !presenting => self.leave(),
            _ => return false,
        }
        true
    }

    /// Takes an answer by its place, if there is one there.
    fn choose_answer(self, place: usize) {
        let count = self.shown.with_untracked(|shown| {
            shown.as_ref().and_then(|shown| shown.prediction.as_ref()).map_or(0, |prediction| prediction.answers.len())
        });
        if place < count {
            self.say(Some(place));
            let invites = self.standing.get_untracked() == Standing::Inviting;
            focus::when_rendered(if invites { OFFERED } else { NEXT });
        }
    }

    fn plays(self) -> bool {
        self.desk.playground.get().is_some_and(|playground| playground.playing.get())
    }

    /// What the middle button does, as the step stands.
    fn offer(self) -> Option<Offer> {
        match self.standing.get() {
            Standing::Inviting => Some(Offer::Attempt),
            Standing::Waiting if !self.plays() => Some(Offer::Watch),
            Standing::Missed => Some(Offer::Again),
            Standing::Away => Some(Offer::Return),
            Standing::Asking | Standing::Reading | Standing::Waiting | Standing::Reached => None,
        }
    }

    fn accept(self, offer: Offer) {
        match offer {
            Offer::Attempt => self.show(|player| player.attempt().into(), true),
            Offer::Watch => {
                if let Some(playground) = self.desk.open_run() {
                    playground.play();
                }
            }
            Offer::Again | Offer::Return => self.enter(self.index()),
        }
        focus::by_id(NEXT);
    }
}

/// What the middle button offers.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Offer {
    Attempt,
    Watch,
    Again,
    Return,
}

/// A scene that has left the player.
struct OwnScene {
    run: session::Run,
    time_us: u64,
    until_us: Option<u64>,
    plays: bool,
    speed: f64,
}

impl From<Scene<'_>> for OwnScene {
    fn from(scene: Scene<'_>) -> Self {
        let Scene { run, time_us, plays, until_us, speed } = scene;
        Self { run: run.clone(), time_us, until_us, plays, speed }
    }
}

/// The card of the tour that is on.
#[component]
pub fn TourCard() -> impl IntoView {
    let tours = expect_context::<Tours>();
    // The card stays as it is from step to step, so that focus does.
    let on = Memo::new(move |_| tours.shown.with(Option::is_some));
    move || if on.get() { card(tours) } else { tours.ending.get().map(|ending| last_card(tours, &ending)).into_any() }
}

/// What there was to see, and where to go from here.
fn last_card(tours: Tours, ending: &Ending) -> AnyView {
    let next = ending.next.map(|next| {
        view! { <button on:click=move |_| tours.choose(next.id)><span>"Next: "</span>{next.title}</button> }
    });
    view! {
        <section class="tour ending" aria-label="What next">
            <h1>{format!("You saw {}.", ending.saw)}</h1>
            <div class="tour-way">
                {next}
                <button id=PLAY_ON class="primary" on:click=move |_| tours.play_on()>"Play with this run"</button>
            </div>
        </section>
    }
    .into_any()
}

fn card(tours: Tours) -> AnyView {
    let shown = tours.shown;
    let field = move |read: fn(&Shown) -> usize| move || shown.with(|shown| shown.as_ref().map_or(0, read));
    let (index, count) = (field(|shown| shown.index), field(|shown| shown.count));
    let title = move || shown.with(|shown| shown.as_ref().map(|shown| shown.title.clone()));
    let words = move || shown.with(|shown| shown.iter().flat_map(|shown| &shown.words).map(paragraph).collect_view());
    let prediction = move || shown.with(|shown| shown.as_ref().and_then(|shown| shown.prediction.clone()));
    let question = move || prediction().map(|asked| view! { <p id=QUESTION class="question">{asked.question}</p> });
    let answers = move || prediction().map(|asked| answers(tours, asked));
    let goals = move || {
        let goals = shown.with(|shown| shown.as_ref().map_or_else(Vec::new, |shown| shown.goals.clone()));
        (!goals.is_empty()).then(|| goal_list(tours.progress, goals))
    };
    let dots = move || {
        let now = index();
        (0..count()).map(|dot| view! { <i class:done={dot <= now}></i> }).collect_view()
    };
    let offer = Memo::new(move |_| tours.offer());
    let offer_label = move || match offer.get() {
        Some(Offer::Attempt) => shown.with(|shown| shown.as_ref().and_then(|shown| shown.label.clone())),
        Some(Offer::Watch) => Some("Watch".to_owned()),
        Some(Offer::Again) => Some("Restart this step".to_owned()),
        Some(Offer::Return) => Some("Return to the tour".to_owned()),
        None => None,
    };
    let status = move || match tours.standing.get() {
        Standing::Away => "You have left the tour.",
        Standing::Missed => "That did not happen in time.",
        Standing::Reached => "Ready for the next step.",
        Standing::Waiting if tours.plays() => "Running…",
        Standing::Asking | Standing::Reading | Standing::Inviting | Standing::Waiting => "",
    };
    let lit = move || matches!(tours.standing.get(), Standing::Reading | Standing::Reached);
    let next = move || if index() + 1 == count() { "Finish" } else { "Next" };
    view! {
        <section id=CARD class="tour" aria-label="Tour">
            <div class="tour-head">
                <h1>{title}</h1>
                <p class="tour-place">
                    <span>{move || format!("Step {} of {}", index() + 1, count())}</span>
                    <span class="dots" aria-hidden="true">{dots}</span>
                </p>
                <button class="square bare" aria-label="Leave the tour" title="Leave the tour (Esc)" on:click=move |_| tours.leave()>
                    <Glyph icon=Icon::Cross />
                </button>
            </div>
            <div class="tour-words" aria-live="polite">
                {words}
                {question}
            </div>
            {answers}
            {goals}
            <p class="tour-status" class:alone=move || offer.get() == Some(Offer::Return) role="status">{status}</p>
            <div class="tour-way">
                {move || {
                    offer_label().map(|label| {
                        view! {
                            <button id=OFFERED class="tour-offer primary" on:click=move |_| {
                                if let Some(offer) = offer.get_untracked() {
                                    tours.accept(offer);
                                }
                            }>{label}</button>
                        }
                    })
                }}
                <button
                    aria-disabled=move || (index() == 0).to_string()
                    title="Previous step (P)"
                    on:click=move |_| tours.back()
                >"Back"</button>
                <button id=NEXT class:primary=lit title="Next step (N)" on:click=move |_| tours.forward()>{next}</button>
            </div>
        </section>
    }
    .into_any()
}

/// The answers to a step's question; later what was said, beside what came true.
fn answers(tours: Tours, asked: Prediction) -> AnyView {
    let progress = tours.progress;
    let known = Memo::new(move |_| progress.with(|progress| progress.came_true.is_some()));
    let one = |(place, says): (usize, String)| {
        let said = move || progress.with(|progress| progress.said == Some(place));
        view! {
            <button
                class:so=move || progress.with(|progress| progress.came_true == Some(Some(place)))
                aria-pressed=move || said().to_string()
                aria-disabled=move || known.get().to_string()
                on:click=move |_| {
                    if !known.get_untracked() {
                        tours.choose_answer(place);
                    }
                }
            >{says}</button>
        }
    };
    let buttons = asked.answers.iter().map(|answer| answer.says.clone()).enumerate().map(one).collect_view();
    view! {
        <div class="answers" role="group" aria-labelledby=QUESTION>{buttons}</div>
        <p class="reveal" role="status">{move || progress.with(|progress| reveal(&asked, progress))}</p>
    }
    .into_any()
}

/// What happened, beside what was predicted; empty while that cannot be seen.
fn reveal(asked: &Prediction, progress: &Progress) -> String {
    let Some(came_true) = progress.came_true else { return String::new() };
    let says = |place: usize| asked.answers[place].says.as_str();
    let said = match progress.said {
        Some(place) if came_true == Some(place) => "You were right. ".to_owned(),
        Some(place) => format!("You said “{}”. ", says(place)),
        None => String::new(),
    };
    match came_true {
        Some(place) if place == asked.right => format!("{said}{}", asked.reveal),
        Some(place) => format!("{said}This time it is “{}”.", says(place)),
        None => format!("{said}This time something else happened."),
    }
}

/// What there is to reach, ticked as it is.
fn goal_list(progress: RwSignal<Progress>, goals: Vec<String>) -> AnyView {
    let one = |(place, says): (usize, String)| {
        let met = Memo::new(move |_| progress.with(|progress| progress.met.get(place).copied().unwrap_or(false)));
        view! {
            <li class:met=move || met.get()>
                <span class="unseen">{move || if met.get() { "Reached: " } else { "To reach: " }}</span>
                {says}
            </li>
        }
    };
    view! { <ul class="tour-goals" aria-label="Goals">{goals.into_iter().enumerate().map(one).collect_view()}</ul> }
        .into_any()
}

fn paragraph(paragraph: &Paragraph) -> impl IntoView + use<> {
    let spans: Vec<AnyView> = paragraph
        .iter()
        .map(|span| match span {
            // A number and its unit stay together.
            Span::Plain(text) => text.replace(" %", "\u{a0}%").into_any(),
            Span::Emphasis(text) => view! { <em>{text.clone()}</em> }.into_any(),
            Span::Code(text) => view! { <code>{text.clone()}</code> }.into_any(),
        })
        .collect();
    view! { <p>{spans}</p> }
}
