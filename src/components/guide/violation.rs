//! The guide's notice of a violation.

use leptos::prelude::*;

use super::causes::Causes;
use crate::components::stage::causes::Broken;
use crate::playground::{Event, use_playground};
use crate::reactive::Memo;

/// The failed check and the reason. Empty while every check holds.
#[component]
pub fn ViolationNotice() -> impl IntoView {
    let playground = use_playground();
    let Broken(broken) = expect_context();
    move || {
        broken.get().map(|violation| {
            let (title, step, time_us) = (violation.title(), violation.step, violation.time_us);
            // After a rewind the checks hold again, and the notice must not contradict them.
            let is_ahead = Memo::new(move |_| {
                playground.revision.track();
                playground.read(|session| session.step_count() < step || session.time_us() < time_us)
            });
            let coming = match title.strip_suffix(" violated") {
                Some(subject) => format!("{subject} about to be violated"),
                None => format!("{title} is about to happen"),
            };
            let title = move || if is_ahead.get() { coming.clone() } else { title.clone() };
            let go = move |_| {
                playground.send(Event::SeekStep(step));
                // A deadline passes between steps.
                if playground.read(session::Session::time_us) < time_us {
                    playground.send(Event::Seek(time_us));
                }
            };
            view! {
                <section class="broken" class:ahead=move || is_ahead.get() aria-label="What broke">
                    <button class="verdict-banner" title="Go to the step that shows it" on:click=go>
                        <b>{title}</b>
                        <span>{violation.reason}</span>
                    </button>
                    <Causes />
                </section>
            }
        })
    }
}
