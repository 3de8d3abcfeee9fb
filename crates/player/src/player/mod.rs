//! The [`Player`]: it routes each event to the state that it concerns. The other files hold the events that span several.

mod by_hand;
mod caption;
mod clock;
mod commands;
mod compare;
mod drag;
mod figure;
mod host_caption;
mod open;
mod restarts;
mod ring;
mod ring_input;
mod sites;
mod stage;
mod system_edits;
mod views;

use lab::commands::NamedCommand;
use lab::{InputError, LabInfo};
use session::explanation::Explanation;
use session::retime::retime;
use session::{Catalog, Contrast, Run};

pub use host_caption::HostCaption;

use crate::branch_preview::BranchPreview;
use crate::caption::{CaptionMode, remark};
use crate::comparison::{Comparison, Side};
use crate::display::Display;
use crate::event::{Event, Host, Output, Update};
use crate::history::History;
use crate::playback::{Playback, STEPS_PER_FRAME};
use crate::pointer::{AimedMessage, Pointer};
use crate::ring::RingInput;
use crate::run_view::{RunView, open_session};
use crate::stage::Surface;

/// The open run, and everything about how it is played and shown.
pub struct Player {
    catalog: &'static Catalog,
    first: RunView,
    comparison: Option<Comparison>,
    /// One for each [`Side`].
    surfaces: [Surface; 2],
    ring_inputs: [RingInput; 2],
    pane_preview: ring_input::PanePreview,
    playback: Playback,
    caption_mode: CaptionMode,
    display: Display,
    history: History,
    figure: Option<figure::Figure>,
    /// The moves that have replaced the run and can be undone, newest last.
    restarts: Vec<restarts::Restart>,
    /// The edits of the system that have dropped faults or positions, newest last.
    lossy_edits: Vec<system_edits::LossyEdit>,
    pointer: Pointer,
    aimed: Option<AimedMessage>,
    preview: Option<BranchPreview>,
    explanation: Option<Explanation>,
    delays_ready: bool,
    /// The rounds of replies that *Deliver all* may still deliver.
    rounds_left: u32,
    /// The real time of the latest frame that ran an experiment.
    experiment_ms: f64,
    /// The host's state at the latest event.
    host: Host,
    outputs: Vec<Output>,
}

impl Player {
    /// Opens a run at time 0. It has no views until [`Event::GoToStart`].
    pub fn new(catalog: &'static Catalog, run: &Run) -> Result<Self, InputError> {
        let mut player = Self {
            catalog,
            first: RunView::new(open_session(run)?),
            comparison: None,
            surfaces: Default::default(),
            ring_inputs: Default::default(),
            pane_preview: ring_input::PanePreview::default(),
            playback: Playback::new(run.entry.info.opening.speed),
            display: Display::new(run.entry.info),
            caption_mode: CaptionMode::default(),
            history: History::default(),
            figure: None,
            restarts: Vec::new(),
            lossy_edits: Vec::new(),
            pointer: Pointer::default(),
            aimed: None,
            preview: None,
            explanation: None,
            delays_ready: false,
            rounds_left: 0,
            experiment_ms: 0.0,
            host: Host::default(),
            outputs: Vec::new(),
        };
        player.update_surface(Side::First);
        Ok(player)
    }

    /// Handles an event from one side's components. This is the only way to change a player.
    pub fn handle(&mut self, side: Side, event: Event, host: Host) -> Update {
        self.host = host;
        // Each step of an explainer opens its run again, but the reader should see one picture that changes.
        let is_explainer_step =
            self.first.session.reveal().is_partial() && matches!(event, Event::Open { .. } | Event::Reveal(_));
        for surface in &mut self.surfaces {
            surface.begin_event((is_explainer_step || !event.is_jump()) && !host.prefers_reduced_motion, host.now_ms);
            if is_explainer_step {
                surface.request_glide();
            }
        }
        // A timer only continues an earlier event, such as the replay that a remark is about.
        if event.is_jump() && !matches!(event, Event::Timer(_)) || matches!(event, Event::Step(_)) {
            self.first.captions.drop_remark();
        }
        let is_hand_move = self.is_hand_move(&event);
        if is_hand_move {
            self.begin_hand_move();
        } else if event.is_jump() && !matches!(event, Event::Timer(_)) || matches!(event, Event::Undo | Event::Pause) {
            self.stop_delivering();
        }
        let result = self.end_nudge(&event).and(self.dispatch(side, event));
        if is_hand_move && result.is_ok() {
            self.end_hand_move();
        }
        self.sync_selection();
        self.sync_rings();
        self.sync_caption_modes();
        self.sync_caption_playback();
        let first = self.first.take_changes();
        if first.caption {
            self.announce_caption();
        }
        Update {
            result,
            first,
            second: self.comparison.as_mut().map(|it| it.second.take_changes()).unwrap_or_default(),
            has_lens_request: self.display.take_lens_request(),
            outputs: std::mem::take(&mut self.outputs),
        }
    }

    fn dispatch(&mut self, side: Side, event: Event) -> Result<(), InputError> {
        let lab = self.lab();
        match event {
            Event::TogglePlay if self.playback.is_playing() => self.pause(),
            Event::TogglePlay => {
                self.resume_automatically()?;
                self.playback.play();
            }
            Event::Play => self.playback.play(),
            Event::Pause => self.pause(),
            Event::Frame => self.frame(),
            Event::Timer(timer) => self.on_timer(timer),
            Event::SetSpeed(speed) => self.playback.set_speed(speed, lab.opening.speed),
            Event::ResumeAutomatically => self.resume_automatically()?,
            Event::DeliverAll => self.deliver_all()?,
            Event::StopAt(time_us) => self.playback.stop_at(time_us),
            Event::Step(count) => self.step(count),
            Event::StepBack => self.seek_step(Side::First, self.first.session.step_count().saturating_sub(1)),
            Event::Seek(time_us) => self.seek(time_us),
            Event::SeekInSlices(time_us) => self.seek_in_slices(time_us),
            Event::SeekStep(step) => self.seek_step(side, step),
            Event::LookAhead(until_us) => _ = self.first.session.advance(until_us, STEPS_PER_FRAME),
            Event::ReleaseCallout => self.release_callout(),
            Event::Linger => self.playback.linger(),
            Event::SetCaptionMode(mode) => self.caption_mode = mode,

            Event::Execute(NamedCommand::ByHand) => self.execute_by_hand(&[NamedCommand::ByHand])?,
            Event::Execute(command) => self.execute_on_stacks(command)?,
            Event::ExecuteAt { command, at_us: None } => self.execute(&command)?,
            Event::ExecuteAll(commands) => self.execute_all(&commands)?,
            Event::MissStroke => self.remark(remark::missed_stroke()),
            Event::MoveCut(inconsistency) => self.remark(remark::moved_cut(inconsistency.as_deref())),
            Event::ExecuteAt { command, at_us: Some(at_us) } => self.edit_past(|it| it.insert(&[command], at_us))?,
            Event::ExecuteJson(command) => self.change(|session| session.apply(&command))?,
            Event::PauseNode { node, length_us } => self.change(|session| session.pause_for(&node, length_us))?,
            Event::CountDistance(counts) => self.count_distance(counts)?,
            Event::ChangeSetting { param, setting } => self.change_setting(param, setting)?,
            Event::ActOnBoard { id, value } => self.act_on_board(id, value, None)?,
            Event::SendMessage { sender, receiver, at_us } => self.act_on_board(sender, receiver.into(), at_us)?,
            Event::Retime { step, at_us } => self.edit_past(|it| it.as_one_edit(|it| retime(it, step, at_us)))?,
            Event::ShiftClock { node, by_us } => self.edit_past(|session| session.shift_clock(&node, by_us))?,
            Event::Edit(edit) => self.edit_command(edit)?,
            Event::AddServer => self.add_server()?,
            Event::Undo if self.has_just_restarted() => self.undo_restart()?,
            Event::Undo => self.undo(),
            Event::TakeNextStep => self.take_next_step()?,
            Event::ReturnToGuide => self.return_to_guide()?,
            Event::ShowBranch(id) => self.show_branch(&id)?,

            Event::GoToStart(time_us) => self.go_to_start(time_us),
            Event::Open { run, time_us, archives } => self.open(&run, time_us, archives)?,
            Event::ReviewRecording { time_us, plays } => self.review_recording(time_us, plays),
            Event::Reset => self.restart(&self.fresh_run(), self.is_changed())?,
            Event::Reseed(seed) => self.reseed(seed)?,
            Event::ChooseVariant(id) => {
                // The page has paused at the violation, and the reader would have to find out why nothing moves.
                let resumes = self.first.captions.violation().is_some() && !self.host.prefers_reduced_motion;
                self.choose_variant(&id)?;
                self.play_if(resumes);
            }
            Event::SetSystem(text) => self.set_system(&text)?,
            Event::GiveState { node, texts } => self.give_state(&node, &texts)?,
            Event::GoBack => self.go_back()?,
            Event::Restore(saved) => self.restore(&saved)?,

            Event::OpenFigure(plan) => self.open_figure(*plan)?,
            Event::RewindFigure => self.rewind_figure()?,
            Event::SkipFigure => self.skip_figure(),
            Event::ActOnFigure(name) => self.act_on_figure(&name)?,

            Event::Compare(Some(contrast)) => self.compare(contrast)?,
            Event::Compare(None) => self.comparison = None,
            Event::CompareWith(text) => self.compare(Contrast::parse(&text, lab)?)?,
            Event::CompareSystem(text) => self.compare_system(&text)?,
            Event::CompareWithout(step) => self.compare_without(step)?,
            Event::CompareWholeRuns => self.compare_whole_runs()?,
            Event::MarkDiffering(nodes) if let Some(it) = &mut self.comparison => it.differing = nodes,
            Event::MarkDivergence(time_us) if let Some(it) = &mut self.comparison => it.divergence_us = time_us,
            Event::MarkDiffering(_) | Event::MarkDivergence(_) => {}
            Event::PreviewBranch(id) => self.preview = id.and_then(|id| self.preview_of(&id)),
            Event::Explain => self.explain()?,
            Event::CloseExplanation => self.close_explanation(),
            Event::DropExplanation => self.explanation = None,

            Event::SetViewport(viewport) => self.set_viewport(side, viewport),
            Event::MatchPicture(size) => self.match_picture(side, size),
            Event::SetVisible(is_visible) => self.set_visible(side, is_visible),
            Event::Reveal(reveal) => self.set_reveal(*reveal),
            Event::Ring(event) => self.on_ring_event(side, event)?,
            Event::DragNode { node, spot } => self.drag_node(side, node, spot),
            Event::EditSites(edit) => self.edit_sites(&edit)?,
            Event::ApplySiteFaults(faults) => self.change(|session| session.apply_site_faults(&faults))?,
            Event::SummarizeSites { verdict, details } => self.summarize_sites(&verdict, &details),
            Event::DropNode => self.drop_node(side)?,
            Event::CancelDrag => self.cancel_drag(side),
            Event::OpenStack(node) => self.open_stack(node.as_slice()),
            Event::NudgeNode { node, dx, dy } => self.nudge_node(side, node, dx, dy)?,
            Event::ChangeSide(node) => self.change_side(&node)?,
            Event::ToggleLink(a, b) => self.toggle_link(side, a, b)?,
            // Commands go to the first run, so only its messages can be caught.
            Event::Hover(_) | Event::RestPress(_) | Event::AimAtMessage { .. } if side == Side::Second => {
                self.aimed = None;
            }
            Event::Hover(spot) => self.pointer.move_to(spot),
            Event::RestPress(spot) => self.pointer.press(spot, self.host.now_ms),
            Event::AimAtMessage { spot, kind } => self.aimed = self.find_message(spot, kind),
            Event::CatchMessage => self.catch_message(),

            Event::Select(selection) => self.display.selected = selection,
            Event::PointAt(id) => self.display.pointed = id,
            Event::Highlight(names) => self.highlight(names),
            Event::ShowPicture(picture) => self.display.picture = picture,
            Event::SetZoom(zoom) => self.display.zoom = zoom,
            Event::AskPane { pane, name, value } => self.display.ask_pane(pane, name, value),
            Event::OpenLens(lens) => self.display.open_lens(lens),
            Event::CloseLens(lens) => self.display.lenses.retain(|open| *open != lens),
            Event::OpenOnlyLens(lens) => self.display.lenses = vec![lens],
            Event::RequestLenses(lenses) => self.display.request_lenses(lenses),
            Event::RequestNamedLenses(names) => self.display.request_named_lenses(&names, lab)?,
            Event::OpenDefaultLenses => self.display.open_default_lenses(lab),
        }
        Ok(())
    }

    fn lab(&self) -> &'static LabInfo {
        self.first.session.run_as_opened().entry.info
    }

    /// The open runs, each with its surface.
    fn sides_mut(&mut self) -> impl Iterator<Item = (&mut RunView, &mut Surface)> {
        let second = self.comparison.as_mut().map(|comparison| &mut comparison.second);
        std::iter::once(&mut self.first).chain(second).zip(&mut self.surfaces)
    }

    fn side_mut(&mut self, side: Side) -> Option<(&mut RunView, &mut Surface)> {
        self.sides_mut().nth(side as usize)
    }
}
