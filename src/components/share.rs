//! The run to take along: its link, the line that embeds it, a file, a line for a terminal. And the way back in.

use leptos::prelude::*;

use crate::app::tour::FILE_BYTES_MAX;
use crate::app::{use_app, use_router};
use crate::platform::{clipboard, events, files, location};
use crate::playground::{Event, use_playground};
use crate::reactive::{Effect, RwSignal};

use super::dialogs::{Dialog, prefetch_workbench};
use super::popover::{Closer, Popover};

/// A button that copies the link, and shows it to be copied by hand.
#[component]
pub fn Share() -> impl IntoView {
    view! {
        <div class="if-wide" data-control="share" on:pointerenter=|_| prefetch_workbench()>
            <Popover name="Share" below=true>
                {Dialog::Share.show()}
            </Popover>
        </div>
    }
    .into_any()
}

/// The link, and the line.
#[component]
pub fn Links() -> impl IntoView {
    let playground = use_playground();
    let closer = expect_context::<Closer>();
    if use_app().shows_log.get_untracked() {
        return view! { <p>"A log stays on this machine, so it has no link. Close the log to share or export the run."</p> }
            .into_any();
    }
    playground.send(Event::Pause);
    let url = match playground.share_url() {
        Ok(url) => url,
        Err(problem) => return view! { <p>{problem.to_string()}</p> }.into_any(),
    };
    let link = url.replacen(&location::base_url(), &location::shared_base_url(playground.lab.get_untracked().id), 1);
    let copied = RwSignal::new(false);
    clipboard::copy(&link, move |worked| {
        copied.set(worked);
    });
    // A link that no longer shows what is on the stage would mislead.
    let shown_at_us = playground.time_us.get_untracked();
    Effect::new(move |_| {
        if playground.time_us.get() != shown_at_us {
            closer.close();
        }
    });
    let branches = playground.read(|session| session.strip().branches.len());
    let only = (branches > 1).then_some(" It contains the current branch only.");
    let frame = format!(
        "<iframe src=\"{}\" title=\"netsplit\" width=\"800\" height=\"600\" loading=\"lazy\" allow=\"fullscreen\"></iframe>",
        url.replacen('#', "?embed=1#", 1),
    );
    let length = link.len();
    let run = playground.read(|session| session.run());
    let name = format!("{}-seed-{}.json", run.entry.info.id, run.seed);
    let file = run.to_json().to_string();
    let has_script = run.entry.info.takes_script() && run.settings.source.is_some();
    let script_note = has_script.then_some(" The link includes your whole script, with its comments.");
    let said = RwSignal::new(String::new());
    let copy_line = move |_| match run.command_line() {
        Ok(line) => clipboard::copy(&line.clone(), move |worked| {
            said.set(if worked { "The command line is copied.".to_owned() } else { line });
        }),
        Err(error) => said.set(error.to_string()),
    };
    let tours = use_router().tours();
    let choose = move |event: leptos::ev::Event| {
        files::read_selected(&event, FILE_BYTES_MAX, lab::input::text::decode, move |files| match files {
            Ok(mut files) => {
                closer.close();
                if let Some((name, text)) = files.pop() {
                    tours.open_file(name, text);
                }
            }
            Err(problem) => said.set(problem),
        });
    };
    view! {
        <p>
            {move || if copied.get() { "The link is copied." } else { "Copy this link." }}
            " Whoever opens it sees this run, step for step." {only} {script_note}
        </p>
        <label class="entry">
            <span>{format!("Link, {length} characters")}</span>
            <input
                type="text"
                readonly=true
                aria-label="Link to this run"
                prop:value=link
                on:focus=move |event| events::select_input_text(&event)
            />
        </label>
        <label class="entry">
            <span>"Embed"</span>
            <input
                type="text"
                readonly=true
                aria-label="HTML to embed this run"
                prop:value=frame
                on:focus=move |event| events::select_input_text(&event)
            />
        </label>
        <div class="row even">
            <button on:click=move |_| files::download(&name, &file)>"Save run…"</button>
            <button on:click=copy_line>"Copy as command line"</button>
            <button data-addon="export">"Export…"</button>
            <button data-addon="editor">"Write a tour…"</button>
            <button data-addon="history">"Check a history…"</button>
            <button data-addon="report">"Report a mistake…"</button>
        </div>
        <p class="small" aria-live="polite">{move || said.get()}</p>
        <label class="entry">
            <span>"Open a saved run or a scenario"</span>
            <input type="file" accept=".json,.netsplit,.svg,.txt,application/json,text/plain" on:change=choose />
        </label>
    }
    .into_any()
}
