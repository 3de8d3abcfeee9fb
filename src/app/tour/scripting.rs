//! Implements the tour methods of `window.netsplit`. The presenter view, the tour editor and embeds all use them.

use lab::InputError;
use leptos::prelude::*;
use player::tour::Autoplay;
use serde_json::{Value, json};
use tours::{Player, StepStatus, link, words};

use crate::loader::{LoadFailure, Resource};
use crate::platform::api::{self, Settle, Topic, TourCall};
use crate::platform::location;
use crate::reactive::Effect;

use super::address::Origin;
use super::{TourEvent, Tours};

impl api::TourApi for Tours {
    fn load(&self, text: String, step: usize, settle: Settle) {
        let (this, on_failure) = (*self, reject_on_failure(&settle));
        let is_name = !text.is_empty() && text.bytes().all(|letter| letter.is_ascii_alphanumeric() || letter == b'-');
        match catalog::catalog().find_tour(&text) {
            Ok(tour) => {
                let open = move || this.open_for_script(tour.text().unwrap_or_default().to_owned(), step, settle);
                self.with_built_in(tour, open, on_failure);
            }
            Err(error) if is_name => settle(Err(error.to_string())),
            Err(_) => self.open_for_script(text, step, settle),
        }
    }

    fn play_scenario(&self) -> bool {
        self.try_send(TourEvent::PlayThrough)
    }

    fn call(&self, call: TourCall) -> Result<Value, InputError> {
        let count = self.control.with_value(|control| Some(control.reader()?.tour().steps.len()));
        match (call, count) {
            (TourCall::Describe, _) => {
                Ok(self.control.with_value(|control| control.reader().map_or(Value::Null, |it| self.describe(it))))
            }
            (TourCall::Next, _) => Ok(self.try_send(TourEvent::Advance).into()),
            (TourCall::Previous, _) => Ok(self.try_send(TourEvent::Back).into()),
            (TourCall::End, _) => {
                self.send(TourEvent::End);
                Ok(if count.is_some() { true.into() } else { Value::Null })
            }
            (TourCall::Link { .. } | TourCall::GoTo(_), None) => Err(InputError::new("", "no tour is open")),
            (TourCall::Link { has_notes }, Some(_)) => {
                let text = self.text.get_value();
                let link = if has_notes { link::encode_verbatim(&text) } else { scenario::link(&text) };
                Ok((location::base_url() + &link.map_err(|error| error.as_input())?).into())
            }
            (TourCall::GoTo(step), Some(count)) if step < count => Ok(self.try_send(TourEvent::Enter(step)).into()),
            (TourCall::GoTo(step), Some(count)) => {
                Err(InputError::expected("step", format!("at most {}", count - 1), step))
            }
        }
    }
}

fn reject_on_failure(settle: &Settle) -> impl FnOnce(LoadFailure) + use<> {
    let settle = settle.clone();
    move |failure| {
        let problem = match failure {
            LoadFailure::Superseded => "is superseded by a newer one".to_owned(),
            LoadFailure::Failed(problem) => format!("could not be loaded: {problem}"),
        };
        settle(Err(InputError::new("tour", problem).to_string()));
    }
}

fn describe_paragraphs(paragraphs: &[words::Paragraph]) -> Value {
    paragraphs.iter().map(|spans| spans.iter().map(describe_span).collect::<Value>()).collect()
}

fn describe_span(span: &words::Span) -> Value {
    let style = match span {
        words::Span::Plain(_) => "plain",
        words::Span::Emphasis(_) => "emphasis",
        words::Span::Code(_) => "code",
    };
    json!({"text": span.text(), "style": style})
}

const fn name(standing: StepStatus) -> &'static str {
    match standing {
        StepStatus::Asking => "asking",
        StepStatus::Reading => "reading",
        StepStatus::Inviting => "inviting",
        StepStatus::Waiting => "waiting",
        StepStatus::Reached => "reached",
        StepStatus::Missed => "missed",
        StepStatus::Away => "away",
    }
}

impl Tours {
    /// From now on, emits a `tour` event whenever the step or its status changes.
    pub fn emit_events(self) {
        Effect::new(move |before: Option<()>| {
            let standing = name(self.standing.get());
            let place = self.step.with(|step| step.as_ref().map(|step| (step.index, step.count)));
            if before.is_some() {
                let told = |(index, count)| json!({"index": index, "count": count, "standing": standing});
                // This effect must not track the signals that a listener reads.
                untrack(|| api::emit(Topic::Tour, || place.map_or(Value::Null, told)));
            }
        });
    }

    /// Loads the lab of a tour in a text or a link, then opens the tour at a step, paused.
    fn open_for_script(self, text: String, step: usize, settle: Settle) {
        let is_link = !text.contains('\n') && text.rsplit('#').next().is_some_and(link::looks_like_tour);
        let text = match if is_link { link::decode(&text) } else { Ok(text) } {
            Ok(text) => text,
            Err(error) => return settle(Err(error.to_string())),
        };
        let (code, on_failure) = (Resource::of_tour(&text), reject_on_failure(&settle));
        let open = move || match self.read(&text) {
            Ok(player) => {
                self.open(player, &text, Origin::Text, step, Autoplay::Off);
                settle(Ok(Value::Null));
            }
            Err(error) => settle(Err(error.report("tour"))),
        };
        self.app.loader.request(code, open, on_failure);
    }

    fn describe(self, player: &Player) -> Value {
        let tour = player.tour();
        let steps = tour.steps.iter().zip(&player.plan().stops).map(|(step, stop)| {
            json!({
                "words": words::plain(&step.words),
                "notes": step.notes,
                "question": step.prediction.as_ref().map(|asked| &asked.question),
                "reveal": step.prediction.as_ref().map(|asked| &asked.reveal),
                "action": step.attempt.as_ref().map(|attempt| &attempt.label),
                "gesture": step.attempt.as_ref().is_some_and(|attempt| attempt.gesture.is_some()),
                "goals": step.goals.iter().map(|goal| goal.says.as_str()).collect::<Value>(),
                "lenses": step.lenses.iter().chain(&step.highlight).map(String::as_str).filter(|id| step.base.entry.info.lens(id).is_some()).collect::<Value>(),
                "paragraphs": describe_paragraphs(&step.words),
                "slide": describe_paragraphs(if step.slide.is_empty() { &step.words } else { &step.slide }),
                "answers": step.prediction.iter().flat_map(|asked| &asked.answers).map(|answer| answer.says.as_str()).collect::<Value>(),
                "start_us": stop.start_us,
                "end_us": stop.end_us,
            })
        });
        json!({
            "id": tour.id,
            "title": tour.title,
            "text": self.text.get_value(),
            "built_in": self.is_built_in(&tour.id),
            "explainer": tour.is_explainer(),
            "scenario": tour.scenario.as_ref().map(tours::ScenarioPlan::to_json),
            "index": player.index(),
            "standing": name(self.standing.get_untracked()),
            "steps": Value::Array(steps.collect()),
        })
    }
}
