//! Plays a figure's plan: its opening, its actions, and the pause or the loop at the end of a scene.

use lab::InputError;
use session::Run;
use tours::figure::{FigureAction, FigurePlan, FigureScene, FigureSubject};

use super::Player;

/// The plan of a figure, and the state of its current scene.
pub(super) struct Figure {
    plan: FigurePlan,
    end_us: Option<u64>,
    /// The run before the reader did anything.
    run: Run,
    /// Once the reader has acted, the run plays past the scene's end, so that they see the consequences.
    is_untouched: bool,
}

impl Player {
    /// The plan, if the page is a figure.
    pub fn figure(&self) -> Option<&FigurePlan> {
        self.figure.as_ref().map(|figure| &figure.plan)
    }

    /// The time at which the figure will next pause or repeat, in µs.
    pub fn figure_end_us(&self) -> Option<u64> {
        self.figure.as_ref().filter(|figure| figure.is_untouched)?.end_us
    }

    /// Whether the run differs from the scene's own. The steps of a tour differ anyway, and the tour control knows more.
    pub(super) fn is_figure_touched(&self) -> bool {
        self.figure.as_ref().is_some_and(|it| !it.is_untouched && it.plan.subject != FigureSubject::TourStep)
    }

    pub(super) fn open_figure(&mut self, plan: FigurePlan) -> Result<(), InputError> {
        self.figure = Some(Figure { run: plan.opening.run.clone(), plan, end_us: None, is_untouched: false });
        self.rewind_figure()
    }

    /// Discards what the reader did, and pauses at the figure's beginning.
    pub(super) fn rewind_figure(&mut self) -> Result<(), InputError> {
        let plan = self.require_figure()?;
        let opening = plan.opening.clone();
        match plan.subject {
            FigureSubject::Lab | FigureSubject::Link => return self.open_figure_scene(&opening),
            // Opening a run would close the second one.
            FigureSubject::Comparison => self.undo_down_to(opening.run.commands.len())?,
            // The tour control has opened the step.
            FigureSubject::TourStep => {}
        }
        self.seek(opening.start_us);
        self.begin_figure_scene(opening.end_us);
        Ok(())
    }

    pub(super) fn act_on_figure(&mut self, name: &str) -> Result<(), InputError> {
        let end_us = match self.require_figure()?.action(name)?.clone() {
            FigureAction::Scene(scene) => {
                self.open_figure_scene(&scene)?;
                scene.end_us
            }
            FigureAction::Commands { commands, end_us } => {
                // Otherwise "restart" could come before the crash that it answers.
                self.skip_to_last_command();
                for command in &commands {
                    self.change(|session| session.apply(command))?;
                }
                end_us
            }
        };
        let now_us = self.first.session.time_us();
        self.begin_figure_scene(end_us.filter(|&end_us| end_us > now_us));
        Ok(())
    }

    /// Records whether the run is still the scene's own. Undoing a move makes it so again.
    pub(super) fn check_figure_run(&mut self) {
        if let Some(figure) = &mut self.figure {
            let run = self.first.session.run();
            figure.is_untouched = run.entry.info.id == figure.run.entry.info.id && run.commands == figure.run.commands;
        }
    }

    /// Pauses at the scene's end, or starts the loop over. Returns false if playback has not reached that end.
    pub(super) fn end_figure_scene_if_due(&mut self) -> bool {
        let now_us = self.first.session.time_us();
        let Some(end_us) = self.figure_end_us().filter(|&end_us| end_us <= now_us) else { return false };
        let Some(figure) = &mut self.figure else { return false };

        if let Some(range) = figure.plan.repeat.filter(|range| range.to_us == end_us) {
            self.first.captions.drop_remark();
            self.seek(range.from_us);
            self.playback.play();
        } else {
            figure.end_us = None;
            self.seek(end_us);
        }
        true
    }

    /// Shows the moment at which the figure would pause, without playing up to it.
    pub(super) fn skip_figure(&mut self) {
        if let Some(end_us) = self.figure.as_mut().and_then(|figure| figure.end_us.take()) {
            self.seek(end_us);
        }
    }

    fn require_figure(&self) -> Result<&FigurePlan, InputError> {
        self.figure().ok_or_else(|| InputError::new("", "no figure is open"))
    }

    fn open_figure_scene(&mut self, scene: &FigureScene) -> Result<(), InputError> {
        self.open(&scene.run, Some(scene.start_us), false)?;
        // A run with a script or a system may open in slices.
        self.seek(scene.start_us);
        self.begin_figure_scene(scene.end_us);
        Ok(())
    }

    fn begin_figure_scene(&mut self, end_us: Option<u64>) {
        if let Some(figure) = &mut self.figure {
            figure.end_us = end_us;
            figure.run = self.first.session.run();
            figure.is_untouched = true;
        }
    }

    fn skip_to_last_command(&mut self) {
        let session = &self.first.session;
        if let Some(&last_us) = session.command_times_us().last().filter(|&&last_us| last_us > session.time_us()) {
            self.seek(last_us);
        }
    }

    /// Returns to the first branch, and undoes all but its first `count` commands.
    fn undo_down_to(&mut self, count: usize) -> Result<(), InputError> {
        self.show_branch("a")?;
        self.skip_to_last_command();
        while self.first.session.command_times_us().len() > count && self.first.session.can_undo() {
            self.undo();
        }
        Ok(())
    }
}
