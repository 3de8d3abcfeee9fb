//! Presents a recording as a lab of its own, which is in no catalog.

#[cfg(test)]
mod tests;

use std::cell::RefCell;
use std::rc::Rc;

use check::Property;
use lab::InputError;
use lab::prelude::*;

use super::oracle::{self, RecordedVerdict};
use super::panes::{self, MESSAGES, PLOTS, STDERR, VERDICT};
use super::purposes::PURPOSES;
use super::scene::{self, RecordingScene};
use super::{BANDWIDTH_BPS, Config, Msg, Node, read, schedule, words};
use crate::common::{clip, message_shape};

const TITLE_CHARS_MAX: usize = 40;

const INFO: LabInfo = LabInfo {
    // `Run::is_recording` goes by this id.
    id: "recording",
    listing: ListingInfo { family: "Your own", ..ListingInfo::DEFAULT },
    variants: &[correct("The nodes repeat what the test has recorded.")],
    guide: GuideInfo { purposes: PURPOSES, ..GuideInfo::DEFAULT },
    opening: OpeningInfo {
        speed: 0.2,
        lenses: &[LensKind::Pane(&PLOTS), LensKind::Pane(&STDERR)],
        ..OpeningInfo::DEFAULT
    },
    capabilities: Capabilities {
        lenses: &[
            LensKind::Pane(&VERDICT),
            LensKind::Pane(&PLOTS),
            LensKind::Pane(&STDERR),
            LensKind::Pane(&MESSAGES),
            LensKind::Checks,
            LensKind::SpaceTime,
            LensKind::Wire,
            LensKind::Story,
        ],
        ..Capabilities::DEFAULT
    },
    ..LabInfo::BASE
};

/// A recording with its lab.
#[derive(Clone)]
struct Loaded {
    info: &'static LabInfo,
    config: Config,
    properties: Rc<[Property]>,
}

thread_local! {
    /// A run refers to its lab by a static pointer, so a recording stays loaded. A page opens one.
    static LOADED: RefCell<Vec<Loaded>> = const { RefCell::new(Vec::new()) };
}

fn loaded(run: RunConfig<'_>) -> Loaded {
    let found = LOADED.with_borrow(|all| all.iter().find(|it| std::ptr::eq(it.info, run.info)).cloned());
    found.expect("only `open` makes this lab")
}

/// Reads the JSON that `netsplit open` serves, and returns a lab that replays it.
///
/// # Errors
///
/// Fails if the text is not such a recording.
pub fn open(text: &str) -> Result<&'static Entry, InputError> {
    let json = lab::input::json::parse(text.as_bytes(), "it is not the recording of a test")?;
    let recording = read::read(&json).map_err(|problem| InputError::new("", problem))?;
    let (heading, text) = words::prompt(&recording);
    let info: &LabInfo = Box::leak(Box::new(LabInfo {
        title: format!("Test {}", clip(&recording.title, TITLE_CHARS_MAX)).leak(),
        guide: GuideInfo { prompt: (heading, text.leak()), ..INFO.guide },
        capabilities: Capabilities { recorded_until_us: recording.end_us, ..INFO.capabilities },
        ..INFO
    }));
    let (properties, schedules) = (oracle::properties(&recording), schedule::schedules(&recording).into());
    let config = Config { recording: Rc::new(recording), schedules };
    LOADED.with_borrow_mut(|all| all.push(Loaded { info, config, properties }));
    Ok(Box::leak(Box::new(Entry {
        open: |run, seed, _| {
            (Entry::of::<RecordingLab>(run.info).open)(run, seed, &loaded(run).config.recording.commands)
        },
        ..Entry::of::<RecordingLab>(info)
    })))
}

pub(super) struct RecordingLab;

impl Lab for RecordingLab {
    type Protocol = Node;
    type Oracle = RecordedVerdict;
    // The verdict is the test's. A ledger would add a check of its own.
    type Clients = NoClients;

    lab::derived!(narrate);

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        let Loaded { config, properties, .. } = loaded(run);
        let names = check::Names::new(config.recording.names.iter().cloned());
        let oracle = RecordedVerdict::new(&config.recording, properties, names.clone());
        let layout = scene::layout(&config.recording);
        let mut setup = Setup::<Self>::new(names, config, oracle, layout);
        setup.cluster.link.bandwidth_bps = BANDWIDTH_BPS;
        setup
    }

    fn scene_model(run: RunConfig<'_>) -> Box<dyn SceneModel<Self>> {
        Box::new(RecordingScene::new(loaded(run).config.recording))
    }

    fn uses_link(_: &World<Node>, link: LinkContext<'_>) -> bool {
        !link.joins_clients()
    }

    fn message_look(msg: &Msg) -> (MessageShape, Option<u32>) {
        (message_shape(msg.name()), None)
    }

    fn detail(_: &Node, _: &Names) -> Value {
        json!({})
    }

    fn metrics(_: &RecordedVerdict, _: &ClientLedger, _: u64) -> Vec<u64> {
        Vec::new()
    }

    fn pane(id: &str, context: LabContext<'_, Self>, _: &PaneQuery) -> Pane {
        panes::pane(id, &context.world.config().recording, context.world.time_us())
    }
}
