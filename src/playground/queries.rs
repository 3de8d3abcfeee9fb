//! Common questions about the run. Each tracks the views that its answer depends on, unless it says otherwise.

use lab::InputError;
use lab::commands::NamedCommand;
use lab::input::params::{ParamInfo, Setting};
use lab::runtime::state::Figure;
use lab::runtime::summary::SummaryLine;
use player::gesture::Target;
use player::ring::RingEvent;
use player::{Comparison, Player, Side};
use render::draw::distance::DistanceMarks;
use render::{Layout, Rect, Viewport};
use view::geometry::Point;
use view::scene::Scene;
use view::{Sentence, Stage};

use super::Playground;
use crate::platform::location;

impl Playground {
    pub fn is_second(self) -> bool {
        self.side == Side::Second
    }

    /// The second side, during a comparison.
    pub fn second(self) -> Option<Self> {
        self.contrast.with(Option::is_some).then(|| self.sides()[1])
    }

    /// Whether the second run is an earlier system, which goes before the first.
    pub fn is_second_shown_first(self) -> bool {
        self.contrast.with(|contrast| contrast.as_ref().is_some_and(|contrast| contrast.system().is_some()))
    }

    /// [`Player::side_title`].
    pub fn side_title(self) -> Option<String> {
        self.side_name(Player::side_title)
    }

    /// [`Player::side_label`].
    pub fn side_label(self) -> Option<String> {
        self.side_name(Player::side_label)
    }

    fn side_name(self, name: fn(&Player, Side) -> Option<String>) -> Option<String> {
        self.contrast.track();
        self.revision.track();
        self.query(|player| name(player, self.side))
    }

    /// The time from which two runs are compared, in µs. It is 0 for a single run.
    pub fn comparison_start_us(self) -> u64 {
        self.contrast.track();
        self.revision.track();
        self.query(|player| player.comparison().map_or(0, Comparison::start_us))
    }

    /// [`Player::figures`].
    pub fn figures(self) -> Vec<Figure> {
        self.contrast.track();
        self.revision.track();
        self.query(|player| player.figures(self.side))
    }

    /// [`Player::offers_setting`].
    pub fn offers_setting(self, key: &str) -> bool {
        self.contrast.track();
        self.variant.track();
        self.query(|player| player.offers_setting(key))
    }

    /// Reads the stage with its layout.
    pub fn with_layout<T>(self, read: impl FnOnce(&Stage, &Layout) -> T) -> Option<T> {
        self.stage.track();
        let (stage, layout) = self.query(|player| {
            let run = player.run(self.side);
            Some((run.stage().clone(), run.layout()?.clone()))
        })?;
        Some(read(&stage, &layout))
    }

    /// The marks of a moved node, if the stage has any.
    pub fn distance_marks(self) -> Option<DistanceMarks> {
        self.stage.track();
        self.query(|player| player.run(self.side).distance_marks().cloned())
    }

    pub fn with_scene<T>(self, read: impl FnOnce(&Scene) -> T) -> Option<T> {
        self.stage.with(|stage| stage.scene.as_ref().map(read))
    }

    pub fn viewport(self) -> Viewport {
        self.stage.track();
        self.query(|player| player.viewport(self.side))
    }

    pub fn has_board(self) -> bool {
        self.with_scene(|scene| !scene.board.is_empty()).unwrap_or(false)
    }

    /// [`Player::is_one_machine`].
    pub fn is_one_machine(self) -> bool {
        self.stage.track();
        self.query(Player::is_one_machine)
    }

    /// Whether the nodes are on an overlay that does not let them be moved.
    pub fn has_fixed_overlay(self) -> bool {
        self.stage.with(|stage| stage.overlay().is_some())
            && !self.query(|player| player.has_draggable_overlay(self.side))
    }

    /// [`Player::ring_target`]. Untracked.
    pub fn ring_target(self, node: Option<&str>, spot: Point) -> Option<Target> {
        self.query(|player| player.ring_target(self.side, node, spot))
    }

    /// [`Player::ring_event_for_key`]. Untracked.
    pub fn ring_event_for_key(self, node: Option<&str>, key: &str) -> Option<RingEvent> {
        self.query(|player| player.ring_event_for_key(self.side, node, key))
    }

    /// Whether messages are delivered by hand.
    pub fn is_by_hand(self) -> bool {
        self.stage.with(|stage| stage.by_hand.is_some())
    }

    /// Whether the run is the recording of a test.
    pub fn is_recording(self) -> bool {
        self.lab.track();
        self.read(|session| session.run_as_opened().is_recording())
    }

    /// Whether a tour highlights the control with this id.
    pub fn is_highlighted(self, control: &str) -> bool {
        self.highlight.with(|names| names.iter().any(|name| name == control))
    }

    /// The events that led to the violation, in order.
    pub fn causes(self) -> Vec<Sentence> {
        self.violation.get().map(|violation| self.read(|session| session.causes(&violation))).unwrap_or_default()
    }

    /// Whether a node is at fault for the violation.
    pub fn is_blamed(self, node: &str) -> bool {
        let blames = |violation| self.read(|session| session.blamed(&violation)).iter().any(|id| id == node);
        self.violation.get().is_some_and(blames)
    }

    /// [`player::RunView::status`].
    pub fn status(self) -> Option<SummaryLine> {
        self.revision.track();
        self.query(|player| player.run(self.side).status())
    }

    /// Whether a command is valid and would change anything now.
    pub fn has_effect(self, command: &NamedCommand) -> bool {
        self.revision.track();
        self.read(|session| session.has_effect(command))
    }

    /// The present value of a setting.
    pub fn setting(self, param: &ParamInfo) -> Setting {
        self.revision.track();
        self.read(|session| session.setting(param))
    }

    /// Puts the run's custom names into a label.
    pub fn renamed(self, text: &str) -> String {
        self.lab.track();
        self.read(|session| session.in_prose(text))
    }

    /// The box of a message as it is drawn.
    pub fn message_bounds(self, id: &str) -> Option<Rect> {
        self.stage.track();
        self.query(|player| player.message_bounds(self.side, id))
    }

    /// The time that is drawn. Untracked, because it changes in every frame.
    pub fn shown_us(self) -> f64 {
        self.query(|player| player.playback().shown_us())
    }

    /// The readers' link to the run as it is now. Untracked.
    pub fn share_url(self) -> Result<String, InputError> {
        Ok(location::base_url() + &self.query(Player::link)?)
    }

    /// The link by which the author gets the run back after a failure, with its comments. Untracked.
    pub fn recovery_url(self) -> Result<String, InputError> {
        Ok(location::base_url() + &self.query(|player| player.link_for(session::Audience::Author))?)
    }
}
