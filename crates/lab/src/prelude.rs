//! Everything that a lab's files import: `use lab::prelude::*;`. Both `ops` and `params` have a `number`, so call those by their module.
//!
//! A lab presents a [`sim::Protocol`] and its [`check::Oracle`]. It consists of a [`LabInfo`], a [`Lab`] and a [`SceneModel`]. This is a
//! whole lab, in which a node tells its peers the news:
//!
//! ```
//! # extern crate netsplit_lab as lab;
//! use check::{At, Board, Oracle, Property};
//! use lab::prelude::*;
//! use sim::{Disk, Fx, Inspect, Message, Observer, Operation, Params, Protocol, RequestId};
//!
//! // The algorithm.
//!
//! #[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Params)]
//! struct Config {
//!     #[param(title = "Peers", default = 3, bounds = 2..=9)]
//!     nodes: u32,
//! }
//!
//! #[derive(Clone, Debug, PartialEq, Eq, Hash, Named, Operation)]
//! enum Op { Announce }
//!
//! #[derive(Clone, Debug, PartialEq, Eq, Hash, Named, Message)]
//! enum Msg { News }
//!
//! #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Named)]
//! enum Unused {}
//!
//! #[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
//! struct Peer {
//!     #[inspect]
//!     has_news: bool,
//! }
//!
//! impl Protocol for Peer {
//!     type Config = Config;
//!     type Msg = Msg;
//!     type Op = Op;
//!     type Ret = ();
//!     type Entry = ();
//!     type Timer = Unused;
//!     type Cell = Unused;
//!     type Note = Unused;
//!
//!     fn boot(_: &Disk<Self>, _: &mut Fx<'_, Self>) -> Self {
//!         Self { has_news: false }
//!     }
//!
//!     fn on_request(&mut self, id: RequestId, _: Op, fx: &mut Fx<'_, Self>) {
//!         self.has_news = true;
//!         for peer in fx.peers().collect::<Vec<_>>() {
//!             fx.send(peer, Msg::News);
//!         }
//!         fx.reply(id, ());
//!     }
//!
//!     fn on_message(&mut self, _: NodeId, _: Msg, _: &mut Fx<'_, Self>) {
//!         self.has_news = true;
//!     }
//!
//!     fn on_timer(&mut self, _: Unused, _: &mut Fx<'_, Self>) {}
//! }
//!
//! // Its check.
//!
//! const SPREAD: Property = Property::sometimes("spread", "Spread", "The news reaches a peer");
//!
//! #[derive(Clone)]
//! struct NewsOracle {
//!     board: Board,
//!     delivered: u64,
//! }
//!
//! impl Observer<Peer> for NewsOracle {
//!     fn observe(&mut self, record: &Record<Peer>, _: &World<Peer>) {
//!         self.board.observe(At::of(record));
//!         if let Event::Deliver { .. } = record.event {
//!             self.delivered += 1;
//!             self.board.see(&SPREAD, At::of(record), |_| "the news arrives".to_owned());
//!         }
//!     }
//! }
//!
//! impl Oracle<Peer> for NewsOracle {
//!     fn board(&self) -> Option<&Board> {
//!         Some(&self.board)
//!     }
//! }
//!
//! // The lab.
//!
//! static ENTRY: Entry = Entry::of::<NewsLab>(&LabInfo {
//!     id: "news",
//!     title: "Best-effort broadcast",
//!     variants: &[correct("A peer sends the news once.")],
//!     params: &[param(Config::NODES), LATENCY],
//!     ops: &[op("announce", "Announce", "Sends the news to all peers.")],
//!     metrics: &["delivered"],
//!     guide: GuideInfo {
//!         prompt: ("Announce the news.", "Then cut a link, and see who misses it."),
//!         actions: &[action("Announce", || vec![cmd::request("n1", Op::Announce)])],
//!         ..GuideInfo::DEFAULT
//!     },
//!     ..LabInfo::BASE
//! });
//!
//! struct NewsLab;
//!
//! impl Lab for NewsLab {
//!     type Protocol = Peer;
//!     type Oracle = NewsOracle;
//!     type Clients = NoClients;
//!
//!     lab::derived!(detail, message_look);
//!
//!     fn setup(run: RunConfig<'_>) -> Setup<Self> {
//!         let config: Config = run.config();
//!         let names = check::Names::servers(config.nodes);
//!         let oracle = NewsOracle { board: Board::new(&[SPREAD], names.clone()), delivered: 0 };
//!         let positions = layout::circle(config.nodes as usize);
//!         Setup::new(names, config, oracle, positions)
//!     }
//!
//!     fn scene_model(_: RunConfig<'_>) -> Box<dyn SceneModel<Self>> {
//!         Box::new(NewsScene)
//!     }
//!
//!     fn narrate(record: &Record<Peer>, _: &Names) -> Narration {
//!         match record.event {
//!             Event::Command(Command::Request { .. }) => milestone("announces the news"),
//!             Event::Deliver { .. } => event("hears the news"),
//!             _ => routine("starts"),
//!         }
//!     }
//!
//!     fn metrics(oracle: &NewsOracle, _: &ClientLedger, _: u64) -> Vec<u64> {
//!         vec![oracle.delivered]
//!     }
//! }
//!
//! #[derive(Clone)]
//! struct NewsScene;
//!
//! impl SceneModel<NewsLab> for NewsScene {
//!     fn identity(&self, _: NodeId, _: &Names) -> Identity {
//!         Identity::new("Peer", NodeKind::Service)
//!     }
//!
//!     fn scene(&self, LabContext { world, .. }: LabContext<'_, NewsLab>) -> Scene {
//!         let mut scene = Scene { flow: Flow::Mesh, ..Scene::default() };
//!         for node in world.node_ids() {
//!             let has_news = world.node(node).is_some_and(|peer| peer.has_news);
//!             let row = Row::new("News", if has_news { "yes" } else { "no" });
//!             scene.cards.push(Card { rows: vec![row], ..Card::new(node.index(), 0) });
//!         }
//!         scene
//!     }
//! }
//! #
//! # let settings = params::Settings::default();
//! # let run = RunConfig::new(ENTRY.info, &ENTRY.info.variants[0], &settings);
//! # assert_eq!((ENTRY.names)(run).len(), 3);
//! # assert!((ENTRY.open)(run, 1, &[]).is_ok());
//! ```
//!
//! A first lab implements these:
//!
//! | Trait | Items |
//! | --- | --- |
//! | `Protocol` | its types and four handlers |
//! | `Observer`, `Oracle` | `observe`, `board` |
//! | `Lab` | three types, `setup`, `scene_model`, and one line of `lab::derived!` |
//! | `SceneModel` | `identity`, `scene` |
//! | `ClientModel` | `can_serve` |
//!
//! From here, [`SceneModel::callout`] explains a state, a [`ClientModel`] checks that clients are served, and [`hint`]s guide the reader.
//! `cargo xtask new-lab` generates a lab with tests and a tour, and `docs/WRITING-A-LAB.md` walks through it.

pub use check::fault_plan::PlannedOps;
pub use check::template;
pub use check::transcript::Transcript;
pub use check::{FaultKind, FaultModel};
pub use serde_json::{Map, Value, json};
pub use sim::random::Stream;
pub use sim::{ClusterConfig, Command, Event, Flag, Metrics, Named, NodeId, Outcome, Record, World};
pub use view::lens::LensKind;
pub use view::lens::ring::count;
pub use view::narration::Weight;
pub use view::scene::*;
pub use view::{MessageShape, Pane, PaneInfo, PaneQuery, Picture, Stage, duration, layout, shapes};

pub use crate::clients::reach::*;
pub use crate::clients::recent::{Level, Samples, Window};
pub use crate::clients::requests::{self, RequestOutcome, RequestStep};
pub use crate::clients::{
    Cause, ClientFlow, ClientLedger, Health, Service, ServiceLimits, request_queue, round_trip_us,
};
pub use crate::cmd::{self, LabCommand, Reaction};
pub use crate::commands::ops::{self, ArgInfo, NUMBER_MAX, OpInfo, key, node, nodes, op, text};
pub use crate::definition::helpers::{
    DISK_SYNC, LATENCY, before_first, bug, clipped, correct, cost, hue, hues, latencies, live, quantity, range,
    running_row, servers, shortened, signed, stage_index,
};
pub use crate::definition::history_pane::{self, HISTORY};
pub use crate::definition::link::LinkContext;
pub use crate::definition::{
    Answers, ClientModel, Lab, LabContext, NoClients, RoleChange, RunConfig, SceneModel, Selected, SelectionAction,
    Setup,
};
pub use crate::facts::{Effect, Explanation, Finding, REQUEST, Rank, UserMove, offer_repair};
pub use crate::info::display_options::{DisplayOptions, display_option};
pub use crate::info::hints::{Action, Hint, action, hint};
pub use crate::info::pace::{LastSeen, Pace};
pub use crate::info::predicate::Predicate;
pub use crate::info::purposes::{self, ANY, NewValue, Purpose};
pub use crate::info::scenario::{
    Access, Grouping, Mistake, NumbersOf, Phrase, STARTING, ScenarioInfo, States, Store, Values, register, state_tags,
};
pub use crate::info::{
    Capabilities, ExportInfo, GivenInfo, GuideInfo, LabInfo, ListingInfo, OpeningInfo, Roles, SiteInfo, VariantInfo,
    VariantKind,
};
pub use crate::input::given::GivenField;
pub use crate::input::names::{CITIES, Names};
pub use crate::input::params::{self, DISTANCE, ParamInfo, Setting, choice, param, switch};
pub use crate::narration::{MESSAGES, Narration, OTHER, Topic, actor, event, from_notes, milestone, routine};
pub use crate::runtime::entry::Entry;
