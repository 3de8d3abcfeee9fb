//! Two runs side by side, on one clock: the second is the first under another variant or other settings, or another branch
//! of it.
//!
//! A run is data, so the second is derived from the first: whenever what somebody did is no longer what it has, it is
//! derived anew and brought to the same moment. Nothing is given to it alone: what is done on its stage goes to the
//! first run, and comes back that way.

use lab::InputError;
use leptos::prelude::*;
use serde_json::Value;
use session::{Contrast, Run};
use view::Stage;

use super::clock::STEPS_PER_FRAME;
use super::{Player, Playground, open_session};
use crate::platform::timers;
use crate::reactive::{RwSignal, StoredValue};

/// Parses a `compare` parameter and checks that the second run can be derived from `run`. Needs the codec.
pub fn read_contrast(text: &str, run: &Run) -> Result<Contrast, InputError> {
    let contrast = Contrast::parse(text, run.entry.info)?;
    derive(&contrast, &Run { end: None, ..run.clone() }).map_err(|error| error.within("compare"))?;
    Ok(contrast)
}

fn derive(contrast: &Contrast, first: &Run) -> Result<Run, InputError> {
    contrast.derive(catalog::catalog(), first)
}

/// A run as data. There is no second run without what writes it.
fn data_of(run: &Run) -> Value {
    run.to_json()
}

/// What a run is in a pair.
#[derive(Clone)]
pub(super) enum Role {
    /// It stands by itself.
    Alone,
    /// The run that is acted on, and the one beside it.
    First(Playground),
    /// The run beside another one.
    Second {
        first: Playground,
        contrast: Contrast,
        /// The first run when it was last derived, without its end.
        original: Value,
    },
}

impl Playground {
    /// Opens the run beside this one; it lives as long as what is around the call.
    pub fn open_beside(self, contrast: Contrast) -> Result<Self, InputError> {
        let original = Run { end: None, ..self.read(|session| session.run()) };
        let run = self.second_run(&contrast, &original)?;
        let role = Role::Second { first: self, contrast, original: data_of(&original) };
        let second = Self {
            player: StoredValue::new(Player::new(&run, role)),
            stage: RwSignal::new(Stage::default()),
            board_revision: RwSignal::new(0),
            time_us: RwSignal::new(0),
            explored_us: RwSignal::new(0),
            verdicts: RwSignal::new(Vec::new()),
            caption: RwSignal::new(None),
            log: RwSignal::new(Vec::new()),
            causes: RwSignal::new(Vec::new()),
            explanation: RwSignal::new(None),
            announcement: RwSignal::new(String::new()),
            variant: RwSignal::new(run.variant),
            retellings: RwSignal::new(0),
            revision: RwSignal::new(0),
            // The rest is the same for both: whether it plays, what is picked, what the stage is a picture of.
            ..self
        };
        self.player.update_value(|player| player.role = Role::First(second));
        self.beside.set(Some(second));
        on_cleanup(move || {
            self.player.update_value(|player| player.role = Role::Alone);
            self.beside.set(None);
        });
        second.include_early_milestones();
        second.follow();
        Ok(second)
    }

    /// The run to show beside this one, whose current data is `run`.
    fn second_run(self, contrast: &Contrast, run: &Run) -> Result<Run, InputError> {
        let Some(id) = contrast.branch() else { return derive(contrast, run) };
        let branch = self.read(|session| session.run_of_branch(id));
        branch.ok_or_else(|| InputError::new("", format!("there is no branch \"{id}\"")))
    }

    /// A short name for this run of a pair: its variant, its settings or `Branch b`.
    pub fn title_in_pair(self, contrast: &Contrast) -> String {
        match self.branch_in_pair(contrast) {
            Some(id) => format!("Branch {id}"),
            None => self.read(|session| contrast.label(session.run_as_opened())),
        }
    }

    /// The title, and for a branch what was done in it.
    pub fn label_in_pair(self, contrast: &Contrast) -> String {
        let title = self.title_in_pair(contrast);
        let Some(id) = self.branch_in_pair(contrast) else { return title };
        let branches = self.acting().read(|session| session.strip().branches);
        let name = branches.into_iter().find(|branch| branch.id == id).map(|branch| branch.name);
        format!("{title}: {}", name.unwrap_or_default())
    }

    /// The branch that this run shows, if the pair differs by branch.
    fn branch_in_pair(self, contrast: &Contrast) -> Option<String> {
        let other = contrast.branch()?;
        Some(if self.is_second() { other.to_owned() } else { self.read(|session| session.branch()) })
    }

    /// The run beside this one, if there is one.
    pub(super) fn second(self) -> Option<Self> {
        self.player.with_value(|player| if let Role::First(second) = player.role { Some(second) } else { None })
    }

    /// The run that is acted on: of two the first, otherwise this one.
    pub fn acting(self) -> Self {
        self.player.with_value(|player| if let Role::Second { first, .. } = player.role { first } else { self })
    }

    /// Whether it stands beside another run.
    pub fn is_second(self) -> bool {
        self.player.with_value(|player| matches!(player.role, Role::Second { .. }))
    }

    /// Comes to where the first run is, by what was done there.
    pub(super) fn follow(self) {
        let Role::Second { first, contrast, original } = self.player.with_value(|player| player.role.clone()) else {
            return;
        };
        // Another run is opened, and this one goes.
        if first.contrast.with_untracked(|now| now.as_ref() != Some(&contrast)) {
            return;
        }
        let now = Run { end: None, ..first.read(|session| session.run()) };
        let data = data_of(&now);
        if data != original {
            let run = match first.second_run(&contrast, &now) {
                Ok(run) => run,
                Err(error) => {
                    first.contrast.set(None);
                    return self.report(error.within("compare").to_string());
                }
            };
            self.player.update_value(|player| {
                player.session = open_session(&run);
                player.role = Role::Second { first, contrast, original: data };
                player.story.reset();
            });
            self.log.set(Vec::new());
            self.caption.set(None);
            self.variant.set(run.variant);
        }
        let (time_us, shown_us) = (first.read(|session| session.time_us()), first.shown_us());
        self.with_session(|session| session.seek(time_us));
        self.player.update_value(|player| player.shown_us = shown_us);
        self.show(timers::now_ms(), true);
    }

    /// Simulates on towards a moment that the clock wants to show; returns the one that it got to.
    pub(super) fn go_along(self, until_us: f64) -> f64 {
        let got_there = self.with_session(|session| session.advance(until_us as u64, STEPS_PER_FRAME));
        if got_there { until_us } else { self.read(|session| session.time_us()) as f64 }
    }

    /// Shows the moment that the first run shows.
    pub(super) fn show_along(self, shown_us: f64, now_ms: f64) {
        self.player.update_value(|player| player.shown_us = shown_us);
        self.show(now_ms, false);
    }
}
