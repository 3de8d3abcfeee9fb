//! Read-only access to the player.

use lab::InputError;
use lab::runtime::state::Figure;
use render::{Rect, Viewport};
use serde_json::{Value, json};
use session::explanation::Explanation;
use session::{Audience, Catalog, link};
use view::{Stage, Theme};

use super::Player;
use crate::branch_preview::node_difference;
use crate::comparison::{Comparison, Side};
use crate::display::Display;
use crate::playback::Playback;
use crate::pointer::HoveredMessage;
use crate::run_view::RunView;

impl Player {
    /// One side's run. Without a comparison both sides are the first, so a second stage that is about to close still has one.
    pub fn run(&self, side: Side) -> &RunView {
        match (&self.comparison, side) {
            (Some(comparison), Side::Second) => &comparison.second,
            _ => &self.first,
        }
    }

    pub(crate) const fn catalog(&self) -> &'static Catalog {
        self.catalog
    }

    pub const fn playback(&self) -> &Playback {
        &self.playback
    }

    pub const fn display(&self) -> &Display {
        &self.display
    }

    pub const fn comparison(&self) -> Option<&Comparison> {
        self.comparison.as_ref()
    }

    pub const fn explanation(&self) -> Option<&Explanation> {
        self.explanation.as_ref()
    }

    /// The stage of the previewed branch.
    pub fn preview(&self) -> Option<&Stage> {
        self.preview.as_ref()?.stage()
    }

    /// Whether a branch is previewed and none of its nodes looks different.
    pub fn preview_looks_alike(&self) -> bool {
        self.preview().is_some_and(|preview| {
            (0..preview.nodes.len()).all(|index| node_difference(preview, index, self.first.stage()).is_none())
        })
    }

    pub const fn viewport(&self, side: Side) -> Viewport {
        self.surfaces[side as usize].viewport
    }

    /// Whether the run plays on a visible stage, an answer is being worked out, or nodes are gliding.
    pub fn wants_frames(&self) -> bool {
        let [first, second] = &self.surfaces;
        let is_answering = first.is_visible && self.first.captions.answers.is_busy();
        self.plays_visibly() || is_answering || first.is_gliding() || self.comparison.is_some() && second.is_gliding()
    }

    pub(super) fn plays_visibly(&self) -> bool {
        let [first, second] = &self.surfaces;
        self.playback.is_playing() && (first.is_visible || self.comparison.is_some() && second.is_visible)
    }

    /// Whether the run is still being replayed to its start, so that scripts should wait.
    pub const fn delays_ready(&self) -> bool {
        self.delays_ready
    }

    /// Whether the run plays so fast that only the canvas is drawn in every frame.
    pub fn is_fast_forward(&self) -> bool {
        self.playback.is_fast_forward(self.lab().opening.speed)
    }

    /// Whether playback is slowed because a press rests near a message.
    pub fn is_slowed(&self) -> bool {
        self.pointer.is_slowing(self.playback.speed())
    }

    /// Whether the lab runs on one machine, so that it has no use for the network's tools.
    pub fn is_one_machine(&self) -> bool {
        let stage = self.first.stage();
        stage.nodes.len() == 1 && stage.scene.as_ref().is_some_and(|scene| !scene.board.is_empty())
    }

    pub fn hovered_message(&self) -> Option<HoveredMessage> {
        if self.first.session.is_by_hand() {
            return None;
        }
        let messages = self.first.messages(self.host.prefers_reduced_motion);
        self.pointer.hovered(&messages, self.playback.shown_us(), !self.playback.is_playing())
    }

    /// Whether the latest [`Event::AimAtMessage`](crate::Event::AimAtMessage) found one.
    pub const fn has_aimed_message(&self) -> bool {
        self.aimed.is_some()
    }

    /// The box of a message as it is drawn.
    pub fn message_bounds(&self, side: Side, id: &str) -> Option<Rect> {
        self.run(side).messages(self.host.prefers_reduced_motion).bounds(id, self.playback.shown_us())
    }

    /// A short name for one side of a comparison: its variant, its settings or `Branch b`.
    pub fn side_title(&self, side: Side) -> Option<String> {
        Some(self.comparison()?.title(side, &self.first.session))
    }

    /// The side's title, and for a branch what was done in it.
    pub fn side_label(&self, side: Side) -> Option<String> {
        Some(self.comparison()?.label(side, &self.first.session))
    }

    /// One side's metrics. Those of two runs side by side cover the same period, from [`Comparison::start_us`] on.
    pub fn figures(&self, side: Side) -> Vec<Figure> {
        let session = self.run(side).session();
        self.comparison().map_or_else(|| session.figures(), |comparison| comparison.figures(side, session))
    }

    /// Whether a setting may have a control. It has none if that would contradict a variant on the screen.
    pub fn offers_setting(&self, key: &str) -> bool {
        let run = self.first.session.run_as_opened();
        !run.ignores_setting(key) && !self.comparison().is_some_and(|it| it.contrast.is_decided_by_variant(run, key))
    }

    /// Whether the run is a bug's recording on the way to its end, where playback will stop.
    pub fn is_showing_bug(&self) -> bool {
        let session = &self.first.session;
        let Some(end) = &session.run_as_opened().end else { return false };
        self.playback.stop_us() == Some(end.time_us) && session.time_us() < end.time_us && !session.has_own_move()
    }

    /// The name of the run that [`Event::GoBack`](crate::Event::GoBack) would open.
    pub fn previous_label(&self) -> Option<String> {
        self.history.label(self.first.session.run_as_opened())
    }

    /// The first stage as a standalone SVG.
    pub fn to_svg(&self, theme: Theme) -> String {
        self.first.to_svg(self.viewport(Side::First), self.playback.shown_us(), theme)
    }

    /// The open run with its branches and its comparison, and the history, as JSON.
    pub fn save(&self) -> Value {
        json!({
            "open": self.first.session.to_kept(),
            "before": self.history.to_json(),
            "compare": self.compare_param(),
            "compared_branch": self.comparison().and_then(|comparison| comparison.contrast.branch()),
            "earlier_system": self.earlier_system(),
        })
    }

    /// The value of the address's `compare` parameter, if that can express the comparison.
    fn compare_param(&self) -> Option<&str> {
        Some(self.comparison()?.contrast.text.as_str()).filter(|text| !text.is_empty())
    }

    /// Like [`Player::save`], without the other branches and the earlier runs. Restoring it tells the user so.
    pub fn save_current_branch(&self) -> Value {
        let open = self.first.session.current_branch_to_kept();
        json!({"open": open, "compare": self.compare_param(), "earlier_system": self.earlier_system(), "is_partial": true})
    }

    fn earlier_system(&self) -> Option<&str> {
        self.comparison()?.contrast.system()
    }

    /// The query and the fragment of a link for readers. Fails for a recording, and for a run that is too large.
    pub fn link(&self) -> Result<String, InputError> {
        self.link_for(Audience::Readers)
    }

    /// Like [`Player::link`], for any audience.
    pub fn link_for(&self, audience: Audience) -> Result<String, InputError> {
        let mut run = self.first.session.run();
        if run.is_recording() {
            return Err(InputError::new("", "a recording has no link; share the folder of the test"));
        }
        // An explanation pauses before its violation, but the link should show it.
        if let Some(Explanation { violation, .. }) = &self.explanation {
            let mut session = run.open()?;
            session.seek_step(violation.step);
            if session.time_us() < violation.time_us {
                session.seek(violation.time_us);
            }
            run = session.run();
        }
        let fragment = link::encode_for(audience, &run, self.earlier_system())?;
        Ok(match self.compare_param() {
            Some(text) => format!("?compare={text}{fragment}"),
            None => fragment,
        })
    }
}
