//! The guide during a tour: a step's text, question and goals, and the buttons that move through the tour.

use leptos::prelude::*;
use tours::words::{Link, Paragraph, Span, split_link};
use tours::{Prediction, Progress, StepStatus};

use super::caption::ViolationLine;
use crate::app::tour::{Ending, StepAction, StepContent, TourEvent, Tours, ids};
use crate::components::icons::{Glyph, Icon};
use crate::reactive::{Memo, RwSignal};

/// The id of a step's question, which labels its group of answers.
pub(super) const QUESTION: &str = "tour-question";

/// Shows the current step, or the tour's ending.
#[component]
pub fn TourCard() -> impl IntoView {
    let tours = expect_context::<Tours>();
    // The card is not rebuilt between steps, so that it keeps the focus.
    let on = Memo::new(move |_| tours.step.with(Option::is_some));
    move || if on.get() { card(tours) } else { tours.ending.get().map(|ending| last_card(tours, &ending)).into_any() }
}

/// The summary after the last step, with a link to the next tour.
fn last_card(tours: Tours, ending: &Ending) -> AnyView {
    let next = ending.next.map(|next| {
        view! { <button on:click=move |_| tours.choose(next.id)>{format!("Next: {}", next.title)}</button> }
    });
    view! {
        <section class="caption ending" aria-label="What next">
            <div class="caption-words"><h1>{format!("You saw {}.", ending.saw)}</h1></div>
            <div class="acts">
                {next}
                <button id=ids::PLAY_ON class="primary" on:click=move |_| tours.send(TourEvent::PlayOn)>"Play with this run"</button>
            </div>
        </section>
    }
    .into_any()
}

fn card(tours: Tours) -> AnyView {
    let step = tours.step;
    let is_new_run = move || step.with(|step| step.as_ref().is_some_and(|step| step.is_new_run));
    let field = move |read: fn(&StepContent) -> usize| move || step.with(|step| step.as_ref().map_or(0, read));
    let (index, count) = (field(|step| step.index), field(|step| step.count));
    let title = move || step.with(|step| step.as_ref().map(|step| step.title.clone()));
    let words = move || step.with(|step| step.iter().flat_map(|step| &step.words).map(paragraph).collect_view());
    let prediction = move || step.with(|step| step.as_ref().and_then(|step| step.prediction.clone()));
    let question = move || prediction().map(|asked| view! { <p id=QUESTION class="question">{asked.question}</p> });
    let answers = move || prediction().map(|asked| answers(tours, &asked));
    let outcome = move || {
        prediction().map(|asked| tours.progress.with(|progress| reveal(&asked, progress))).filter(|it| !it.is_empty())
    };
    let goals = move || {
        let goals = step.with(|step| step.as_ref().map_or_else(Vec::new, |step| step.goals.clone()));
        (!goals.is_empty()).then(|| goal_list(tours.progress, goals))
    };
    let action = Memo::new(move |_| tours.action());
    let action_label = move || match action.get() {
        Some(StepAction::Attempt) => step.with(|step| step.as_ref().and_then(|step| step.label.clone())),
        Some(StepAction::Watch) => Some("Watch".to_owned()),
        Some(StepAction::Again) => Some("Restart this step".to_owned()),
        Some(StepAction::Return) => Some("Return to the tour".to_owned()),
        None => None,
    };
    let perform = move |_| {
        if let Some(action) = action.get_untracked() {
            tours.send(TourEvent::Perform(action));
        }
    };
    let action_button = move || {
        action_label()
            .map(|label| view! { <button id=ids::ACTION class="tour-offer primary" on:click=perform>{label}</button> })
    };
    let status = move || match tours.standing.get() {
        StepStatus::Away => "You have left the tour.",
        StepStatus::Missed => "That did not happen in time.",
        StepStatus::Reached => "Ready for the next step.",
        StepStatus::Waiting if tours.is_playing() => "Running…",
        StepStatus::Asking | StepStatus::Reading | StepStatus::Inviting | StepStatus::Waiting => "",
    };
    // The buttons show the other statuses, so only screen readers need them in words.
    let is_off_track = move || matches!(tours.standing.get(), StepStatus::Away | StepStatus::Missed);
    let lit = move || matches!(tours.standing.get(), StepStatus::Reading | StepStatus::Reached);
    let next = move || if index() + 1 == count() { "Finish" } else { "Next" };
    view! {
        <section class="tour" aria-label="Tour">
            <div class="tour-head">
                <h1>{title}</h1>
                <p class="tour-place">
                    <span class="unseen">{move || format!("Step {} of {}", index() + 1, count())}</span>
                    <progress aria-hidden="true" max=count value=move || index() + 1></progress>
                    {move || is_new_run().then(|| view! { <span class="new-run">"New run"</span> })}
                </p>
            </div>
            <div class="tour-text">
                <div class="tour-notes">
                    <p class="tour-status" class:unseen=move || !is_off_track() role="status">{status}</p>
                    <ViolationLine />
                </div>
                // It scrolls if the text is too long, so the keyboard must reach it.
                <div id=ids::TEXT class="tour-body" tabindex="0">
                    <div class="tour-words" aria-live="polite">{words}</div>
                    <p class="reveal" role="status">{outcome}</p>
                </div>
            </div>
            <div id=ids::TASK class="tour-task">
                <div aria-live="polite">{question}</div>
                {answers}
                {goals}
            </div>
            {action_button}
            <div class="tour-way">
                <button
                    id="tour-back"
                    aria-disabled=move || (index() == 0).to_string()
                    title="Previous step (P)"
                    on:click=move |_| tours.send(TourEvent::Back)
                >"Back"</button>
                <button id=ids::NEXT class:primary=lit title="Next step (N)" on:click=move |_| tours.send(TourEvent::Forward)>{next}</button>
                <button class="square bare" aria-label="Leave the tour" title="Leave the tour (Esc)" on:click=move |_| tours.send(TourEvent::Leave)>
                    <Glyph icon=Icon::Cross />
                </button>
            </div>
        </section>
    }
    .into_any()
}

/// The answer buttons of a step's question.
pub(super) fn answers(tours: Tours, asked: &Prediction) -> AnyView {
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
                        tours.send(TourEvent::Answer(place));
                    }
                }
            >{says}</button>
        }
    };
    let buttons = asked.answers.iter().map(|answer| answer.says.clone()).enumerate().map(one).collect_view();
    view! { <div class="answers" role="group" aria-labelledby=QUESTION>{buttons}</div> }.into_any()
}

/// Compares the outcome with the prediction. Empty until the outcome is known.
pub(super) fn reveal(asked: &Prediction, progress: &Progress) -> String {
    let Some(came_true) = progress.came_true else { return String::new() };
    let says = |place: usize| asked.answers[place].says.as_str();
    let said = match progress.said {
        Some(place) if came_true == Some(place) => "You were right. ".to_owned(),
        Some(place) => format!("Not “{}”. ", says(place)),
        None => String::new(),
    };
    match came_true {
        Some(place) if place == asked.right => format!("{said}{}", asked.reveal),
        Some(place) => format!("{said}This time it is “{}”.", says(place)),
        None => format!("{said}This time something else happened."),
    }
}

/// The step's goals as a checklist.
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

fn with_links(mut text: &str) -> Vec<AnyView> {
    // A number and its unit stay together.
    let plain = |text: &str| text.replace(" %", "\u{a0}%").replace(" ms", "\u{a0}ms").into_any();
    let mut parts = Vec::new();
    while let Some((before, Link { address, host }, after)) = split_link(text) {
        let (href, title, host) = (address.to_owned(), address.to_owned(), host.to_owned());
        let link = view! { <a href=href title=title target="_blank" rel="noopener noreferrer">{host}</a> };
        parts.extend([plain(before), link.into_any()]);
        text = after;
    }
    parts.push(plain(text));
    parts
}

pub(super) fn paragraph(paragraph: &Paragraph) -> impl IntoView + use<> {
    view! { <p>{paragraph.iter().map(span).collect_view()}</p> }
}

pub(super) fn span(span: &Span) -> AnyView {
    match span {
        Span::Plain(text) => with_links(text).into_any(),
        Span::Emphasis(text) => view! { <em>{text.clone()}</em> }.into_any(),
        Span::Code(text) => view! { <code>{text.clone()}</code> }.into_any(),
    }
}
