//! The inputs and outputs of a [`Player`](crate::Player).

use lab::InputError;
use lab::commands::NamedCommand;
use lab::input::given::GivenField;
use lab::input::params::{ParamInfo, Setting};
use lab::input::sites::SiteFault;
use lab::runtime::state::NoteState;
use render::Viewport;
use render::layout::reveal::Reveal;
use serde_json::Value;
use session::sites::SiteEdit;
use session::{Contrast, Edit, Run};
use tours::figure::FigurePlan;
use view::Picture;
use view::geometry::Point;
use view::lens::LensKind;
use view::pane::Id;
use view::zoom::Zoom;

use crate::caption::CaptionMode;
use crate::catch_up::CatchUp;
use crate::comparison::Side;
use crate::display::Selection;
use crate::pointer::PressKind;
use crate::ring::RingEvent;
use crate::run_view::Changes;

/// The state of the host at the time of an event.
#[derive(Clone, Copy, Debug, Default)]
pub struct Host {
    /// Real time, from any fixed origin.
    pub now_ms: f64,
    pub prefers_reduced_motion: bool,
    /// Whether the page has yet to tell scripts that it is ready. Until then, a long run may open in slices.
    pub is_starting: bool,
    /// Whether to produce [`Output::Note`].
    pub wants_notes: bool,
    /// Whether to compare verdicts in every frame, and not only when labels refresh.
    pub wants_verdicts: bool,
}

/// An input to the player. Times are simulated µs, and spots are in stage units. In a comparison, both runs share one clock, and
/// commands from either stage go to the first run.
#[derive(Clone, Debug)]
pub enum Event {
    // Playback. Stepping and seeking pause.
    Play,
    Pause,
    TogglePlay,
    /// An animation frame. The host sends these while [`Player::wants_frames`](crate::Player::wants_frames).
    Frame,
    /// A timer from [`Output::SetTimer`] has expired.
    Timer(Timer),
    /// Sets simulated seconds per real second. `None` restores the lab's speed and automatic pacing.
    SetSpeed(Option<f64>),
    /// Ends delivery by hand, if the run is at that point, and plays on.
    ResumeAutomatically,
    /// Delivers all that waits during delivery by hand, and then the replies.
    DeliverAll,
    /// Makes playback pause when it reaches a time.
    StopAt(Option<u64>),
    Step(u64),
    StepBack,
    Seek(u64),
    /// Like `Seek`, but the part that has not been simulated yet may finish later.
    SeekInSlices(u64),
    /// Goes to the moment right after a step of the sender's run.
    SeekStep(u64),
    /// Simulates one frame's worth of steps toward a time without showing them. A seek must follow.
    LookAhead(u64),
    /// Removes a callout that is only lingering, which would never expire during a pause.
    ReleaseCallout,
    /// Shows the present moment for a while before playback moves on. Pausing ends the wait.
    Linger,
    SetCaptionMode(CaptionMode),

    // Changes to the run. Each is one step for `Undo`.
    Execute(NamedCommand),
    /// Executes several commands now. One that fails does not stop the others.
    ExecuteAll(Vec<NamedCommand>),
    /// Ends a stroke that cuts nothing. The run stays as it is, and the caption says so.
    MissStroke,
    /// Moves the cut through a space-time diagram, which changes no run. It has the cut's inconsistency, if there is one.
    MoveCut(Option<String>),
    /// Executes a command at an earlier time, or else now.
    ExecuteAt {
        command: NamedCommand,
        at_us: Option<u64>,
    },
    /// Executes a command in JSON, as scripts and panes supply it.
    ExecuteJson(Value),
    PauseNode {
        node: String,
        length_us: u64,
    },
    /// Sets whether distance on the stage counts as latency.
    CountDistance(bool),
    /// Changes a live setting with a command. Any other setting restarts the run.
    ChangeSetting {
        param: &'static ParamInfo,
        setting: Setting,
    },
    /// A press or a drag on the board. `value` is a drag's new position.
    ActOnBoard {
        id: u32,
        value: u64,
    },
    /// Sends a message in a conversation, at an earlier time or else now.
    SendMessage {
        sender: u32,
        receiver: u32,
        at_us: Option<u64>,
    },
    /// Moves the event of a step to another time, in a branch.
    Retime {
        step: u64,
        at_us: u64,
    },
    /// Shifts a node's wall clock, and with it the timestamps since it was last set.
    ShiftClock {
        node: String,
        by_us: i64,
    },
    /// Mutes, moves or removes a command, in a branch.
    Edit(Edit),
    Undo,
    /// Adds a server to the hash ring.
    AddServer,
    /// Changes the sites, and replays the user's faults up to the present.
    EditSites(SiteEdit),
    /// Applies faults or repairs to whole sites.
    ApplySiteFaults(Vec<SiteFault>),
    /// Gives the result of the survival table, which answers the latest `EditSites`.
    SummarizeSites {
        verdict: String,
        details: String,
    },
    /// Presses the button that the caption's answer offers.
    TakeNextStep,
    /// Rewinds to where the reader left the guide.
    ReturnToGuide,
    ShowBranch(String),

    // Opening a run.
    /// Goes to a time, or else to the run's recorded end or the lab's opening. A new player needs this first.
    GoToStart(Option<u64>),
    /// Replaces the run, ends a comparison, and continues as `GoToStart`. With `archives`, a changed run goes into the history.
    Open {
        run: Box<Run>,
        time_us: Option<u64>,
        archives: bool,
    },
    /// Simulates a test's recording to its end, so that the timeline has all of it. Then goes to the time or to the violation,
    /// or else starts from the beginning.
    ReviewRecording {
        time_us: Option<u64>,
        plays: bool,
    },
    /// Restarts the run without its commands.
    Reset,
    /// Restarts with this seed, or else the next one.
    Reseed(Option<u64>),
    ChooseVariant(String),
    /// Replaces the run's system, and replays the user's faults up to the present.
    SetSystem(String),
    /// Restarts by hand, with other given state for a node.
    GiveState {
        node: String,
        texts: Vec<(&'static GivenField, String)>,
    },
    /// Returns to the previous run as it was left.
    GoBack,
    /// Restores the result of [`Player::save`](crate::Player::save).
    Restore(Value),

    // A figure in a document. For a figure of a tour's step, the host first enters that step.
    /// Makes the page a figure, and continues as `RewindFigure`.
    OpenFigure(Box<FigurePlan>),
    /// Discards what the reader did, and pauses at the figure's beginning.
    RewindFigure,
    /// Goes to the moment at which the figure would pause.
    SkipFigure,
    /// Performs one of the figure's named actions.
    ActOnFigure(String),

    // Comparing and explaining.
    /// Opens or closes a second run beside the first.
    Compare(Option<Contrast>),
    /// Opens the second run that a `compare` parameter describes.
    CompareWith(String),
    /// Replays the run beside the same run under this earlier system.
    CompareSystem(String),
    /// Drops the message that a step received, in a new branch, and compares the branches at the time of the violation.
    CompareWithout(u64),
    /// Replays both runs with their present values of the compared settings from time 0 on.
    CompareWholeRuns,
    /// Marks the nodes whose state differs between the two runs.
    MarkDiffering(Vec<String>),
    /// Marks the time at which the two runs first diverge.
    MarkDivergence(Option<u64>),
    /// Starts or ends the preview of another branch.
    PreviewBranch(Option<String>),
    /// Pauses one step before the first violation and shows what led to it.
    Explain,
    /// Ends the explanation and returns to the lab's own picture.
    CloseExplanation,
    /// Ends the explanation and keeps the picture.
    DropExplanation,

    // The sender's stage.
    SetViewport(Viewport),
    /// Lays the stage out as an animated figure with a stage of this size is, and so without the board's buttons.
    MatchPicture(view::geometry::Size),
    /// Nothing is simulated while no stage is visible.
    SetVisible(bool),
    Ring(RingEvent),
    /// Shows a node at a spot. The run does not change until `DropNode`.
    DragNode {
        node: String,
        spot: Point,
    },
    /// Drops the dragged node at the nearest free place. If it has crossed a partition's border, it changes sides.
    DropNode,
    /// Ends a drag without moving the node.
    CancelDrag,
    /// Shows the replicas of this node's component in place of their stacked card, and stacks all others.
    OpenStack(Option<String>),
    /// Moves a node as a short drag would. If that changes latencies, the node is dropped once no further step follows.
    NudgeNode {
        node: String,
        dx: i32,
        dy: i32,
    },
    /// Moves a node to the next side of the partition.
    ChangeSide(String),
    /// Cuts the link between the nodes with these indices, or heals it if either direction is cut, and selects it.
    ToggleLink(usize, usize),
    /// Sets the position of a pointer that is not pressed.
    Hover(Option<Point>),
    /// Begins a press that may become a long one. Until the next `Hover`, playback slows while a message is near it.
    RestPress(Point),
    /// Looks for the message that a press is aimed at.
    AimAtMessage {
        spot: Point,
        kind: PressKind,
    },
    /// Pauses and selects that message. If it has arrived since, the run rewinds to when it was in flight.
    CatchMessage,

    // Display options.
    Select(Option<Selection>),
    PointAt(Option<Id>),
    Highlight(Vec<String>),
    /// Limits the picture to some nodes and parts, also in later runs of this lab.
    Reveal(Box<Reveal>),
    ShowPicture(Picture),
    SetZoom(Zoom),
    /// Sets or removes one argument of a pane.
    AskPane {
        pane: &'static str,
        name: String,
        value: Option<String>,
    },
    OpenLens(LensKind),
    CloseLens(LensKind),
    OpenOnlyLens(LensKind),
    /// Opens these lenses in place of the others, and brings them into view.
    RequestLenses(Vec<LensKind>),
    /// The same by name. Unknown names are an error, and the others still open.
    RequestNamedLenses(Vec<String>),
    OpenDefaultLenses,
}

impl Event {
    /// Whether it goes to another moment or run.
    pub(crate) const fn is_jump(&self) -> bool {
        let is_seek = matches!(
            self,
            Self::Seek(_) | Self::SeekInSlices(_) | Self::SeekStep(_) | Self::StepBack | Self::Timer(_) | Self::Explain
        );
        let is_restart = matches!(
            self,
            Self::GoToStart(_) | Self::Reset | Self::Reseed(_) | Self::ChooseVariant(_) | Self::GiveState { .. }
        );
        let is_other_run = matches!(self, Self::Open { .. } | Self::Restore(_) | Self::GoBack | Self::ShowBranch(_));
        let is_figure =
            matches!(self, Self::OpenFigure(_) | Self::RewindFigure | Self::SkipFigure | Self::ActOnFigure(_));
        is_seek || is_restart || is_other_run || is_figure
    }
}

/// The result of one event.
#[derive(Debug)]
pub struct Update {
    /// The reason, if the event was refused in whole or in part.
    pub result: Result<(), InputError>,
    pub first: Changes,
    pub second: Changes,
    /// Whether lenses were requested, even the same ones again.
    pub has_lens_request: bool,
    pub outputs: Vec<Output>,
}

/// A side effect for the host.
#[derive(Clone, Debug)]
pub enum Output {
    SetTimer {
        after_ms: f64,
        timer: Timer,
    },
    /// An error that did not stop the event.
    Error(String),
    /// A remark for the notice banner.
    Notice(String),
    ClearNotice,
    /// A milestone for screen readers.
    Announce(String),
    /// A node wrote a note while the run played or was stepped.
    Note(NoteState),
    /// The run has other commands or is another run, so its link has changed.
    RunChanged,
    /// A run came back from the history or from a reload.
    RunRestored,
}

/// Deferred work, which the host passes back in [`Event::Timer`].
#[derive(Clone, Debug)]
pub struct Timer(pub(crate) Task);

#[derive(Clone, Debug)]
pub(crate) enum Task {
    CatchUp(CatchUp),
    /// Drops a node that keys have moved, unless one has been pressed since.
    EndNudge {
        pressed_ms: f64,
    },
    /// Updates a story, unless there has been another jump since this one.
    EndScrub {
        side: Side,
        jumped_ms: f64,
    },
    /// Lets the ring's pane follow a preview again.
    EndPaneInterval,
}
