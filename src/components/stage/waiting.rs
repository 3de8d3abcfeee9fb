//! The buttons over the messages and timers that wait during delivery by hand. The canvas draws them.

use lab::commands::{MessageAct, NamedCommand};
use leptos::ev::KeyboardEvent;
use leptos::prelude::*;
use render::Rect;
use render::layout::reveal::Reveal;
use render::layout::waiting::Waiting;
use session::Session;
use view::Stage;

use crate::components::guide::CAPTION_ID;
use crate::components::list::For;
use crate::platform::focus;
use crate::playground::{Event, Selection, use_playground};
use crate::reactive::{Memo, RwSignal};

use super::gesture::Gestures;

/// The margin by which a button is larger than its picture, for a finger.
const MARGIN: f64 = 4.0;

#[derive(Clone, PartialEq, Eq, Hash)]
enum Choice {
    Message(String),
    Timer { node: String, index: u32 },
}

#[derive(Clone, PartialEq)]
struct Button {
    choice: Choice,
    label: String,
    rect: Rect,
}

/// The messages, oldest first, and then the timers.
#[component]
pub fn WaitingButtons() -> impl IntoView {
    let playground = use_playground();
    let buttons = Memo::new(move |_| {
        playground.revision.track();
        playground.with_layout(|stage, layout| buttons(stage, &Waiting::new(stage, layout))).unwrap_or_default()
    });
    let choices = move || buttons.get().into_iter().map(|button| button.choice).collect::<Vec<_>>();
    view! {
        <For each=choices key=Clone::clone children=move |choice| button(choice, buttons) />
        <LogRows />
    }
    .into_any()
}

/// Whether the selected node's form for its given state is open, as context.
#[derive(Clone, Copy)]
pub struct GivenFormOpen(pub RwSignal<bool>);

/// A click on a log opens its node's form. The keyboard reaches that form through the node.
#[component]
fn LogRows() -> impl IntoView {
    let playground = use_playground();
    let GivenFormOpen(is_open) = expect_context();
    let rows: Memo<Vec<(String, Rect)>> = Memo::new(move |_| {
        let is_offered = playground.read(Session::has_given_logs) && !playground.reveal.with(Reveal::is_partial);
        let rows = playground.with_layout(|stage, layout| {
            let logs = Waiting::new(stage, layout).logs;
            logs.into_iter().map(|(node, rect)| (stage.nodes[node].id.clone(), rect)).collect()
        });
        if is_offered { rows.unwrap_or_default() } else { Vec::new() }
    });
    let row = move |(node, Rect { x, y, width, height }): (String, Rect)| {
        let open = move |_| {
            playground.send(Event::Select(Some(Selection::Node(node.clone()))));
            is_open.set(true);
        };
        view! { <rect class="waiting log-row" aria-hidden="true" x=x y=y width=width height=height rx="6" on:click=open></rect> }
    };
    move || rows.get().into_iter().map(row).collect_view()
}

fn buttons(stage: &Stage, waiting: &Waiting) -> Vec<Button> {
    let mut buttons = Vec::new();
    for label in &waiting.labels {
        let message = &stage.messages[label.message];
        let text = message.label.as_ref().map_or("", |label| &label.text);
        let behind = if label.stacked > 0 { format!(", with {} more behind it", label.stacked) } else { String::new() };
        buttons.push(Button {
            choice: Choice::Message(message.id.clone()),
            label: format!("Deliver “{text}” from {} to {}{behind}", stage.name(message.from), stage.name(message.to)),
            rect: label.rect.grown(MARGIN),
        });
    }
    for (timer, rect) in &waiting.timers {
        buttons.push(Button {
            choice: Choice::Timer { node: stage.nodes[timer.node].id.clone(), index: timer.index },
            label: format!("Fire the {} timer of {}", timer.name.replace('-', " "), stage.name(timer.node)),
            rect: rect.grown(MARGIN),
        });
    }
    buttons
}

fn button(choice: Choice, buttons: Memo<Vec<Button>>) -> AnyView {
    let playground = use_playground();
    let gestures = expect_context::<Gestures>();
    let is_message = matches!(choice, Choice::Message(_));
    let own = {
        let choice = choice.clone();
        Memo::new(move |_| buttons.get().into_iter().find(|button| button.choice == choice))
    };
    let rect = move || own.get().map(|button| button.rect).unwrap_or_default();
    let label = move || own.get().map(|button| button.label);
    let is_threatened = {
        let choice = choice.clone();
        move || matches!(&choice, Choice::Message(id) if gestures.cut_preview.with(|it| it.messages.contains(id)))
    };

    let choose = move |act: MessageAct| {
        playground.send(Event::Execute(match choice.clone() {
            Choice::Message(id) => NamedCommand::Message { id, act },
            Choice::Timer { node, index } => NamedCommand::Fire { node, index },
        }));
    };
    let on_click = {
        let choose = choose.clone();
        move |_| {
            if !gestures.takes_click() {
                choose(MessageAct::Deliver);
            }
        }
    };
    let on_key = move |event: KeyboardEvent| {
        let act = match event.key().as_str() {
            "Enter" | " " => MessageAct::Deliver,
            "Delete" | "x" | "X" if is_message => MessageAct::Drop,
            _ => return,
        };
        event.prevent_default();
        // The button is about to disappear.
        focus::by_id(CAPTION_ID);
        choose(act);
    };

    view! {
        <rect
            class="waiting"
            class:threatened=is_threatened
            role="button"
            tabindex="0"
            aria-label=label
            aria-keyshortcuts=is_message.then_some("Delete")
            x=move || rect().x
            y=move || rect().y
            width=move || rect().width
            height=move || rect().height
            rx=move || rect().height / 2.0
            on:click=on_click
            on:keydown=on_key
        >
            {leptos::svg::title().child(label)}
        </rect>
    }
    .into_any()
}
