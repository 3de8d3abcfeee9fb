//! The components that a published page loads on demand. Show one with [`Part::show`] and never name it directly, or its code
//! moves into the caller's chunk. `chunks/` assigns parts to chunks.

use leptos::prelude::*;
use view::PaneInfo;

use super::more::MenuForm;
use super::timeline::Axis;
use crate::playground::Selection;
use crate::reactive::{Memo, RwSignal};

/// A part of the page.
#[derive(Clone)]
pub enum Part {
    /// What netsplit is.
    Introduction,
    /// Below the live lab of the home page.
    HeroBar,
    /// All labs, as cards. The memo says when it is time to fetch the sections below them.
    Catalog(Memo<bool>),
    /// The home page's sections below the labs.
    Discovery,
    /// The time axis, the branches and the speed menu.
    Timeline,
    /// The items of the More menu, and the form that one of them opens.
    MoreItems(RwSignal<Option<MenuForm>>),
    /// The lenses beside the stage.
    Panel,
    /// How another branch stands.
    Ghosts,
    /// What a shared link begins with.
    Sent,
    /// The stage of a second run beside the first.
    SecondStage,
    /// The hint and the difference, above two runs.
    ComparisonBar,
    /// The heading of one of two runs.
    Side,
    /// Figures about the engine, for `debug=1`.
    Debug,
    /// The space-time diagram on the stage; upright on a narrow page.
    Diagram(RwSignal<bool>),
    SpaceTimeBar,
    SpaceTimeLens,
    ComparisonLens,
    /// A log to show in place of the run.
    LogForm,
    /// Fetches the log that the address names.
    LogLoader,
    /// The buttons and sliders over a scene's board.
    BoardControls,
    RingLayer,
    RingBar,
    /// The lookup field and the keyboard control on the ring.
    RingControls,
    VnodeSlider,
    /// What is asked of the ring, above or below its pane.
    RingFields(bool),
    Checks,
    Metrics,
    /// What was done, as a list that can be changed.
    CommandList,
    /// How a broken promise came about, and the same run done right.
    Causes,
    /// The same on the time axis.
    CauseMarks(Axis),
    /// The story of a violation.
    Explanation,
    /// The same on the space-time diagram.
    StoryMarks,
    /// How two runs side by side differ.
    Differences,
    /// Where they first diverge, on the time axis.
    DivergenceMark(Axis),
    Inspector,
    Code,
    Script,
    System,
    Pane(&'static PaneInfo),
    /// What can be done to what is picked.
    Actions(Selection),
    /// An operation to ask of one node, or of whoever can be asked.
    AskForm(Option<String>),
    SettingsForm,
    SplitForm,
    /// What a second run beside the first is.
    CompareForm,
    /// The link to the run.
    Links,
    /// The link from an embed to the whole page.
    WayOut,
    /// What scripts of other pages speak to: it installs itself, and shows nothing.
    Interface,
    TourCard,
    ChallengeCard,
    /// The links to the open lab's challenges.
    LabChallenges,
    /// The help sheet, and whether it is open.
    Help(RwSignal<bool>),
    /// What can be heard of a run.
    Tones,
}

/// The function that renders parts, as context. The indirection keeps components from importing each other through [`Part`].
#[derive(Clone, Copy)]
pub struct PartRenderer(pub fn(Part) -> AnyView);

impl Part {
    /// Renders the part, loading its chunk first if necessary.
    pub fn show(self) -> AnyView {
        expect_context::<PartRenderer>().0(self)
    }
}
