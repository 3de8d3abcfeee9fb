//! The open run and the signals that components read from it.
//!
//! [`Playground`] is a handle to one run. Only this module touches its session; the rest of the page reads signals and gives
//! commands.
//!
//! | File | Job |
//! | --- | --- |
//! | `clock.rs` | the frame loop: play, pause, step and seek |
//! | `commands.rs` | commands, undo, branches and restarts |
//! | `board.rs` | presses and drags on a scene's board |
//! | `publish.rs` | updates the signals and the canvas from the session |
//! | `arrange.rs` | builds the stage to show, and lays out its scene |
//! | `settings.rs` | reads and changes one setting |
//! | `hand.rs` | slows down for a pointer near a message, and catches the message |
//! | `pair.rs` | a second run beside the first |
//! | `ghost.rs` | a preview of another branch |
//! | `history.rs` | the runs that were open before |
//! | `explain.rs` | explains a violation |

mod arrange;
mod board;
mod catch_up;
mod clock;
mod commands;
mod diagram;
mod drag;
mod explain;
mod ghost;
mod hand;
mod history;
mod pair;
mod publish;
mod settings;
mod story;
mod system;

use lab::info::{LabInfo, VariantInfo};
use lab::state::VerdictState;
use lab::{InputError, Map};
use leptos::prelude::*;
use render::pace::Pacer;
use session::explanation::Explanation;
use session::{Contrast, Run, Session, link};
use view::layout::Point;
use view::lens::LensKind;
use view::pane::{Id, PaneAsk};
use view::zoom::Zoom;
use view::{Picture, Sentence, Stage};

use crate::notices::Notices;
use crate::platform::canvas::Painter;
use crate::platform::frame::FrameLoop;
use crate::platform::{api, crash, location};
use crate::reactive::{RwSignal, StoredValue};

use arrange::SceneView;
pub use clock::Effort;
pub use ghost::difference;
use hand::Hand;
pub use hand::{Catch, FINGER_REACH, Hovered, REACH};
use history::RunHistory;
use pair::Role;
pub use pair::read_contrast;
pub use publish::Drawer;

/// What somebody has picked on the stage, by name.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Selection {
    /// A node.
    Node(String),
    /// A link, by its ends, in the order of the stage.
    Link(String, String),
    /// A message on its way.
    Message(String),
}

/// What only this module touches.
struct Player {
    session: Session,
    /// Another branch, while somebody looks at it.
    ghost: Option<Session>,
    history: RunHistory,
    /// Whether it is one of two runs side by side.
    role: Role,
    /// A node under somebody's hand, and where it is held.
    held: Option<(String, Point)>,
    /// Whether the stage is on the screen.
    seen: bool,
    effort: Effort,
    hand: Hand,
    scene: SceneView,
    pacer: Pacer,
    /// The moment that is drawn; runs between steps, which the session cannot.
    shown_us: f64,
    frame_ms: Option<f64>,
    /// Where playing stops, in µs, once it gets there from before.
    stop_us: Option<u64>,
    /// The time at which a brief playback pauses again, in µs.
    brief_until_us: Option<u64>,
    painter: Option<Painter>,
    /// Draws the stage as SVG while it is no picture that the run has of itself.
    drawer: Option<Drawer>,
    frames: Option<FrameLoop>,
    /// The step that the signals show.
    published_step: u64,
    story: story::Narrator,
    labelled_ms: f64,
    verdicts: Vec<VerdictState>,
    branch: String,
}

/// A handle on an open run; copies share it.
#[derive(Clone, Copy)]
pub struct Playground {
    player: StoredValue<Player>,
    /// What the page says about somebody's input.
    pub notices: Notices,
    /// The cluster, anew after each step.
    pub stage: RwSignal<Stage>,
    /// Grows when a step changes the board or the callout's target, which do not wait for the stage's next update.
    pub board_revision: RwSignal<u32>,
    /// Whether it plays.
    pub playing: RwSignal<bool>,
    /// Simulated seconds per real second.
    pub speed: RwSignal<f64>,
    /// Whether playback sets its own pace: it skips dead time and slows at key events.
    pub auto_pace: RwSignal<bool>,
    /// Whether it plays slower than its speed, for a hand near a message.
    pub slowed: RwSignal<bool>,
    /// The message under the hand.
    pub hovered: RwSignal<Option<Hovered>>,
    /// Simulated time for labels, at most ten times a second while it plays.
    pub time_us: RwSignal<u64>,
    /// The furthest time simulated.
    pub explored_us: RwSignal<u64>,
    /// How the properties stand.
    pub verdicts: RwSignal<Vec<VerdictState>>,
    /// The newest turning point.
    pub caption: RwSignal<Option<Sentence>>,
    /// The story so far, oldest first.
    pub log: RwSignal<Vec<Sentence>>,
    /// How the broken promise came about that the stage tells of, in order; nothing where none is.
    pub causes: RwSignal<Vec<Sentence>>,
    /// The violation that is being explained, if one is.
    pub explanation: RwSignal<Option<Explanation>>,
    /// What a screen reader is told.
    pub announcement: RwSignal<String>,
    /// The lab.
    pub lab: RwSignal<&'static LabInfo>,
    /// The variant.
    pub variant: RwSignal<&'static VariantInfo>,
    /// The seed.
    pub seed: RwSignal<u64>,
    /// Grows whenever the story is told anew: the same step may be another one then.
    pub retellings: RwSignal<u32>,
    /// How another branch stands at this moment, while somebody looks at it.
    pub ghost: RwSignal<Option<Stage>>,
    /// Grows with each run that is opened from outside.
    pub loads: RwSignal<u32>,
    /// The open lenses. The panel shows those of its selected tab.
    pub lenses: RwSignal<Vec<LensKind>>,
    /// The lenses that an address, a tour or a pane has asked for. The panel shows them together.
    pub requested_lenses: RwSignal<Vec<LensKind>>,
    /// What the stage is a picture of.
    pub picture: RwSignal<Picture>,
    /// How near the stage is; two stages side by side have it in common.
    pub zoom: RwSignal<Zoom>,
    /// What is picked on the stage.
    pub selected: RwSignal<Option<Selection>>,
    /// What somebody points at, on the stage or in a pane; it lights up wherever it is shown.
    pub pointed: RwSignal<Option<Id>>,
    /// What the reader has chosen in each pane, by its id.
    pub asks: RwSignal<Map<&'static str, PaneAsk>>,
    /// What is lit up, by name: nodes, links such as `n1-n2`, controls, lenses.
    pub highlight: RwSignal<Vec<String>>,
    /// Grows when lenses have to look again: at most ten times a second while it plays.
    pub revision: RwSignal<u64>,
    /// In what a second run beside this one differs, if there is one.
    pub contrast: RwSignal<Option<Contrast>>,
    /// The run that stands beside this one.
    pub beside: RwSignal<Option<Playground>>,
    /// The nodes whose state differs between the two, by name.
    pub differing: RwSignal<Vec<String>>,
    /// When the two first diverge, in µs, once that is known.
    pub divergence_us: RwSignal<Option<u64>>,
}

impl Playground {
    /// Opens a run, at time 0. Whoever opens it says where to go.
    pub fn open(run: &Run, notices: Notices) -> Self {
        let info = run.entry.info;
        let this = Self {
            player: StoredValue::new(Player::new(run, Role::Alone)),
            notices,
            stage: RwSignal::new(Stage::default()),
            board_revision: RwSignal::new(0),
            playing: RwSignal::new(false),
            speed: RwSignal::new(info.speed),
            auto_pace: RwSignal::new(true),
            slowed: RwSignal::new(false),
            hovered: RwSignal::new(None),
            time_us: RwSignal::new(0),
            explored_us: RwSignal::new(0),
            verdicts: RwSignal::new(Vec::new()),
            caption: RwSignal::new(None),
            log: RwSignal::new(Vec::new()),
            causes: RwSignal::new(Vec::new()),
            explanation: RwSignal::new(None),
            announcement: RwSignal::new(String::new()),
            lab: RwSignal::new(info),
            variant: RwSignal::new(run.variant),
            seed: RwSignal::new(run.seed),
            retellings: RwSignal::new(0),
            ghost: RwSignal::new(None),
            loads: RwSignal::new(0),
            lenses: RwSignal::new(info.opening_lenses.to_vec()),
            requested_lenses: RwSignal::new(Vec::new()),
            picture: RwSignal::new(info.picture),
            zoom: RwSignal::new(Zoom::default()),
            selected: RwSignal::new(None),
            pointed: RwSignal::new(None),
            asks: RwSignal::new(Map::new()),
            highlight: RwSignal::new(Vec::new()),
            revision: RwSignal::new(0),
            contrast: RwSignal::new(None),
            beside: RwSignal::new(None),
            differing: RwSignal::new(Vec::new()),
            divergence_us: RwSignal::new(None),
        };
        let frames = FrameLoop::new(move |now_ms| this.frame(now_ms));
        this.player.update_value(|player| player.frames = Some(frames));
        this
    }

    /// Goes to where the run is best seen first: a given time, its recorded end, or the lab's
    /// opening.
    pub fn go_to_start(self, time_us: Option<u64>) {
        let (has_source, end_us) = self.read(|session| {
            let run = session.run_as_opened();
            (run.settings.source.is_some(), run.end.as_ref().map(|end| end.time_us))
        });
        match time_us.max(end_us) {
            Some(until_us) if has_source => self.catch_up(until_us, move || self.jump_to_start(time_us)),
            // Programs expect a later run to be at its start when the call returns.
            Some(until_us) if let Some(delay) = api::delay_ready() => self.catch_up(until_us, move || {
                self.jump_to_start(time_us);
                drop(delay);
            }),
            _ => self.jump_to_start(time_us),
        }
    }

    fn jump_to_start(self, time_us: Option<u64>) {
        let (divergence, remarks) = self.with_session(|session| {
            let recorded = session.run_as_opened().end.is_some();
            let divergence = if recorded { session.check_end().err() } else { None };
            let remarks = session.remarks_at_end();
            match time_us {
                Some(time_us) => session.seek(time_us),
                None if recorded => {}
                None => session.go_to_opening(),
            }
            (divergence, remarks)
        });
        let differs = divergence.map(|divergence| {
            format!("This run differs from its recording from step {} on: {}", divergence.step, divergence.what)
        });
        let is_error = differs.is_some();
        let said = differs.into_iter().chain(remarks).collect::<Vec<_>>().join(". ");
        if is_error {
            self.report(said);
        } else if !said.is_empty() {
            // The run shows what it did; who recorded it is worth a word, and no error.
            self.notices.problem.set(Some(said));
        }
        self.publish();
        self.update_crash_link();
    }

    /// Shows another run in place of this one, at a time or where it is best seen first.
    pub fn replace(self, run: &Run, time_us: Option<u64>) {
        self.pause();
        let session = open_session(run);
        self.player.update_value(|player| {
            let before = std::mem::replace(&mut player.session, session);
            player.history.on_replaced(before);
        });
        self.reset_signals();
        self.go_to_start(time_us);
    }

    /// Clears what was shown of the previous session.
    fn reset_signals(self) {
        let run = self.read(|session| session.run_as_opened().clone());
        self.player.update_value(|player| {
            player.ghost = None;
            player.story.reset();
            player.stop_us = None;
        });
        self.ghost.set(None);
        self.explanation.set(None);
        self.log.set(Vec::new());
        self.caption.set(None);
        self.select(None);
        self.pointed.set(None);
        self.asks.set(Map::new());
        let is_other_lab = run.entry.info.id != self.lab.get_untracked().id;
        self.lab.set(run.entry.info);
        if is_other_lab {
            self.open_default_lenses();
            self.picture.set(run.entry.info.picture);
        }
        self.variant.set(run.variant);
        self.seed.set(run.seed);
    }

    /// Playing stops at a time, once it gets there from before.
    pub fn stop_at(self, until_us: Option<u64>) {
        self.player.update_value(|player| player.stop_us = until_us);
    }

    /// Opens the lenses that somebody asks for by name; says which names are none.
    pub fn open_lenses(self, names: &[String]) {
        let lab = self.lab.get_untracked();
        let (known, unknown): (Vec<_>, Vec<_>) = names.iter().partition(|name| lab.lens(name).is_some());
        self.request_lenses(known.iter().filter_map(|name| lab.lens(name)).collect());
        if !unknown.is_empty() {
            let all: Vec<_> = lab.lenses.iter().map(|kind| kind.id()).collect();
            let unknown: Vec<_> = unknown.iter().map(|name| name.as_str()).collect();
            self.report(format!("lens: there is no lens {}; there are {}", unknown.join(", "), all.join(", ")));
        }
    }

    /// Puts the run's custom names into a label. Tracks the loading of another run.
    pub fn renamed(self, text: &str) -> String {
        self.loads.track();
        self.read(|session| session.renames().text(text))
    }

    /// Opens these lenses in place of the others, and brings them into view.
    pub fn request_lenses(self, lenses: Vec<LensKind>) {
        self.lenses.set(lenses.clone());
        self.requested_lenses.set(lenses);
    }

    /// Opens the lab's default lenses in place of the others.
    pub fn open_default_lenses(self) {
        self.lenses.set(self.lab.get_untracked().opening_lenses.to_vec());
        self.requested_lenses.set(Vec::new());
    }

    /// Whether the run is the recording of a test. Tracks the lab.
    pub fn is_recording(self) -> bool {
        self.lab.track();
        self.read(|session| session.run_as_opened().is_recording())
    }

    /// Whether a tour highlights the control with this id.
    pub fn is_highlighted(self, control: &str) -> bool {
        self.highlight.with(|names| names.iter().any(|name| name == control))
    }

    /// Picks a node, a link or a message, or nothing.
    pub fn select(self, what: Option<Selection>) {
        if self.selected.with_untracked(|now| *now != what) {
            self.selected.set(what);
        }
    }

    /// The link to the run as it is now; fails when the run is too large for one.
    pub fn share_url(self) -> Result<String, InputError> {
        let mut run = self.read(Session::run);
        // An explanation pauses before its violation, but whoever gets the link is meant to see that.
        let explained =
            self.explanation.with_untracked(|it| it.as_ref().map(|it| (it.violation.step, it.violation.time_us)));
        if let Some((step, time_us)) = explained {
            let mut session = run.open()?;
            session.seek_step(step);
            if session.time_us() < time_us {
                session.seek(time_us);
            }
            run = session.run();
        }
        self.url(&run, link::encode)
    }

    /// The same, longer, and without what compresses: for the page's own use. None before it can be written.
    pub fn long_url(self) -> Option<String> {
        let link = link::encode;
        self.url(&self.read(Session::run), link).ok()
    }

    fn url(self, run: &Run, encode: fn(&Run) -> Result<String, InputError>) -> Result<String, InputError> {
        if run.is_recording() {
            return Err(InputError::new("", "a recording has no link; share the folder of the test"));
        }
        let contrast = self.contrast.get_untracked().filter(|contrast| !contrast.text.is_empty());
        let compare = contrast.map(|contrast| format!("?compare={}", contrast.text));
        Ok(format!("{}{}{}", location::base_url(), compare.unwrap_or_default(), encode(run)?))
    }

    /// Shows a problem on the page.
    pub fn report(self, problem: String) {
        self.notices.report(problem);
    }

    /// Looks at the session. Never set a signal in there: whoever listens may look as well.
    pub fn read<T>(self, look: impl FnOnce(&Session) -> T) -> T {
        self.player.try_with_value(|player| look(&player.session)).expect("the playground lives as long as the page")
    }

    fn with_session<T>(self, act: impl FnOnce(&mut Session) -> T) -> T {
        self.player
            .try_update_value(|player| act(&mut player.session))
            .expect("the playground lives as long as the page")
    }

    /// Updates the link that the crash screen offers.
    pub fn update_crash_link(self) {
        if let Some(link) = self.long_url() {
            crash::remember_link(link);
        }
    }
}

impl Player {
    fn new(run: &Run, role: Role) -> Self {
        Self {
            session: open_session(run),
            ghost: None,
            history: RunHistory::default(),
            role,
            held: None,
            seen: true,
            effort: Effort::default(),
            hand: Hand::default(),
            scene: SceneView::default(),
            pacer: Pacer::default(),
            shown_us: 0.0,
            frame_ms: None,
            stop_us: None,
            brief_until_us: None,
            painter: None,
            drawer: None,
            frames: None,
            published_step: 0,
            story: story::Narrator::default(),
            labelled_ms: f64::NEG_INFINITY,
            verdicts: Vec::new(),
            branch: String::new(),
        }
    }
}

fn open_session(run: &Run) -> Session {
    run.open().expect("a run has been checked before it gets here").with_display_names()
}

/// The run that the parts below a stage are about: on a page with one run, that one.
pub fn use_playground() -> Playground {
    expect_context::<Playground>()
}
