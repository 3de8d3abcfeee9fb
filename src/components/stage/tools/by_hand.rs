//! A node's forms for exercises: all that waits for it during delivery by hand, and its given state.

use lab::commands::{MessageAct, NamedCommand};
use lab::input::given::GivenField;
use leptos::ev::SubmitEvent;
use leptos::prelude::*;

use super::fields::{Text, field};
use super::selection::Act;
use crate::components::popover::Closer;
use crate::playground::{Event, use_playground};
use crate::reactive::{Memo, RwSignal};

/// Every message that waits for a node, including those that the stage stacks, and each of its timers.
#[component]
pub fn WaitingList(id: String) -> impl IntoView {
    let playground = use_playground();
    let messages = {
        let id = id.clone();
        Memo::new(move |_| {
            playground.revision.track();
            playground.stage.with(|stage| {
                let mut own: Vec<_> = stage.messages.iter().filter(|it| stage.nodes[it.to].id == id).collect();
                own.sort_by_key(|it| it.sent_us);
                let describe = |it: &view::Message| {
                    let text = it.label.as_ref().map_or("", |label| &label.text);
                    (it.id.clone(), format!("“{text}” from {}", stage.name(it.from)))
                };
                own.into_iter().map(describe).collect::<Vec<_>>()
            })
        })
    };
    let timers = {
        let id = id.clone();
        Memo::new(move |_| {
            playground.revision.track();
            playground.read(|session| session.node_id(&id).map(|node| session.waiting_timers(node)).unwrap_or_default())
        })
    };

    let message_row = |(id, name): (String, String)| {
        let act = |act| NamedCommand::Message { id: id.clone(), act };
        view! {
            <div class="row" role="group" aria-label=name.clone()>
                <span>{name.clone()}</span>
                <Act name="Deliver" command=act(MessageAct::Deliver) />
                <Act name="Drop" command=act(MessageAct::Drop) />
                <Act name="Duplicate" command=act(MessageAct::Duplicate) />
            </div>
        }
    };
    let timer_button = move |(index, name): (u32, &'static str)| {
        let name = format!("Fire the {} timer", name.replace('-', " "));
        view! { <Act name command=NamedCommand::Fire { node: id.clone(), index } /> }
    };
    view! {
        <div class="waiting-list">
            {move || messages.with(Vec::is_empty).then(|| view! { <p class="small">"No message is waiting here."</p> })}
            {move || messages.get().into_iter().map(message_row).collect_view()}
            <div class="row">{move || (0..).zip(timers.get()).map(timer_button.clone()).collect_view()}</div>
        </div>
    }
    .into_any()
}

/// A node's given state. A refused text stays in its field, with the reason below it.
#[component]
pub fn GivenForm(id: String) -> impl IntoView {
    let playground = use_playground();
    let closer = expect_context::<Closer>();
    let texts = playground.read(|session| session.given_texts(&id));
    let fields: Vec<(&'static GivenField, RwSignal<String>)> =
        texts.into_iter().map(|(given, text)| (given, field(&text))).collect();
    let inputs = fields.iter().map(|&(given, value)| {
        view! { <Text name=format!("{}, such as {}", given.title, given.example.replace(' ', "\u{2002}")) value /> }
    });
    let inputs = inputs.collect_view();

    let error = RwSignal::new(None::<String>);
    let submit = move |event: SubmitEvent| {
        event.prevent_default();
        let texts = fields.iter().map(|(given, text)| (*given, text.get_untracked())).collect();
        match playground.try_send(Event::GiveState { node: id.clone(), texts }) {
            Ok(()) => closer.close(),
            Err(refusal) => error.set(Some(format!("{}.", lab::narration::commands::capital(&refusal.problem)))),
        }
    };
    view! {
        <form on:submit=submit>
            <div class="fields">{inputs}</div>
            {move || error.get().map(|error| view! { <p class="field-error" role="alert">{error}</p> })}
            <div class="row">
                <button class="primary" type="submit">"Start over by hand"</button>
            </div>
        </form>
    }
    .into_any()
}
