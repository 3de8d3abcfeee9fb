//! Tours by remote control: what scripts can ask of them. Presenter, editor and embeds all come this way.

use lab::InputError;
use leptos::prelude::*;
use serde_json::{Value, json};
use tours::{Player, Standing, Tour, link, words};

use crate::desk::Refusal;
use crate::platform::api::{self, Settle, Topic, TourCall};
use crate::platform::location;

use super::Tours;
use super::guide::Guide;

impl api::TourApi for Tours {
    fn load(&self, text: String, step: usize, settle: Settle) {
        let (this, refused) = (*self, refuse(&settle));
        let open = move |guide: Guide, text: String, settle| {
            this.guide.set_value(Some(guide));
            (guide.open)(this, text, step, settle);
        };
        let is_name = !text.is_empty() && text.bytes().all(|letter| letter.is_ascii_alphanumeric() || letter == b'-');
        match catalog::catalog().find_tour(&text) {
            Ok(shelved) => {
                let open = move |guide| open(guide, shelved.text().unwrap_or_default().to_owned(), settle);
                self.desk.fetch_tour(shelved, open, refused);
            }
            Err(error) if is_name => settle(Err(error)),
            Err(_) => self.desk.fetch_guide(move |guide| open(guide, text, settle), refused),
        }
    }

    fn call(&self, call: TourCall) -> Result<Value, InputError> {
        let on = self.shown.with_untracked(Option::is_some);
        match (self.guide.get_value().filter(|_| on), call) {
            (Some(guide), _) => (guide.answer)(*self, call),
            (None, TourCall::Describe) => Ok(Value::Null),
            (None, TourCall::End) => {
                self.end();
                Ok(Value::Null)
            }
            (None, TourCall::Next | TourCall::Previous) => Ok(false.into()),
            (None, TourCall::Link | TourCall::GoTo(_)) => Err(InputError::new("", "no tour is open")),
        }
    }
}

fn refuse(settle: &Settle) -> impl FnOnce(Refusal) + use<> {
    let settle = settle.clone();
    move |refusal| {
        let problem = match refusal {
            Refusal::Superseded => "is superseded by a newer one".to_owned(),
            Refusal::Failed(problem) => format!("could not be loaded: {problem}"),
        };
        settle(Err(InputError::new("tour", problem)));
    }
}

const fn name(standing: Standing) -> &'static str {
    match standing {
        Standing::Asking => "asking",
        Standing::Reading => "reading",
        Standing::Inviting => "inviting",
        Standing::Waiting => "waiting",
        Standing::Reached => "reached",
        Standing::Missed => "missed",
        Standing::Away => "away",
    }
}

impl Tours {
    /// Tells scripts of each other step or standing, from now on.
    pub fn tell_scripts(self) {
        crate::reactive::Effect::new(move |before: Option<()>| {
            let standing = name(self.standing.get());
            let place = self.shown.with(|shown| shown.as_ref().map(|shown| (shown.index, shown.count)));
            if before.is_some() {
                let told = |(index, count)| json!({"index": index, "count": count, "standing": standing});
                // What a listener reads is not this effect's business.
                untrack(|| api::emit(Topic::Tour, || place.map_or(Value::Null, told)));
            }
        });
    }

    /// Opens the tour of a text or a link at a step, paused, once the code of its lab is there.
    pub(super) fn open(self, text: String, step: usize, settle: Settle) {
        let is_link = !text.contains('\n') && text.rsplit('#').next().is_some_and(link::looks_like_tour);
        let text = match if is_link { link::decode(&text) } else { Ok(text) } {
            Ok(text) => text,
            Err(error) => return settle(Err(error)),
        };
        let (lab, refused) = (Tour::lab_of(catalog::catalog(), &text), refuse(&settle));
        let open =
            move || settle(self.lead(&text, step, false).map(|()| Value::Null).map_err(|error| error.as_input()));
        match lab {
            Some(lab) => self.desk.fetch(lab, open, refused),
            None => open(),
        }
    }

    /// Answers about the tour that is on.
    pub(super) fn answer(self, call: TourCall) -> Result<Value, InputError> {
        let (index, count) =
            (self.index(), self.shown.with_untracked(|shown| shown.as_ref().map_or(0, |shown| shown.count)));
        match call {
            TourCall::Describe => {
                return Ok(self
                    .player
                    .with_value(|player| player.as_ref().map_or(Value::Null, |player| self.describe(player))));
            }
            TourCall::Link => {
                let link = self.text.with_value(|text| link::encode(text)).map_err(|error| error.as_input())?;
                return Ok((location::base_url() + &link).into());
            }
            TourCall::GoTo(step) if step < count => self.enter(step),
            TourCall::GoTo(_) => return Err(InputError::new("step", format!("is at most {}", count - 1))),
            TourCall::Next if self.reveal() => {}
            TourCall::Next if index + 1 < count => self.enter(index + 1),
            TourCall::Previous if index > 0 => self.enter(index - 1),
            TourCall::Next | TourCall::Previous => return Ok(false.into()),
            TourCall::End => self.end(),
        }
        Ok(true.into())
    }

    fn describe(self, player: &Player) -> Value {
        let tour = player.tour();
        let steps = tour.steps.iter().zip(&player.plan().stops).map(|(step, stop)| {
            json!({
                "words": words::plain(&step.words),
                "notes": step.notes,
                "question": step.prediction.as_ref().map(|asked| &asked.question),
                "start_us": stop.start_us,
                "end_us": stop.end_us,
            })
        });
        let text = self.text.get_value();
        // An edited copy keeps its id, so the text has to match too.
        let built_in = catalog::catalog().find_tour(&tour.id).is_ok_and(|entry| entry.text() == Some(text.as_str()));
        json!({
            "id": tour.id,
            "title": tour.title,
            "text": text,
            "built_in": built_in,
            "index": player.index(),
            "standing": name(self.standing.get_untracked()),
            "steps": Value::Array(steps.collect()),
        })
    }
}
