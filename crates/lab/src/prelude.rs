//! The imports of a lab's file: `use lab::prelude::*;`. Both `ops` and `params` have a `number`, so call those by their module.

pub use check::fault_plan::PlannedOps;
pub use check::transcript::Transcript;
pub use check::{FaultKind, FaultModel};
pub use serde_json::{Map, Value, json};
pub use sim::random::Stream;
pub use sim::{ClusterConfig, Command, Event, Flag, Metrics, Named, NodeId, Outcome, Record, World};
pub use view::lens::LensKind;
pub use view::narration::Weight;
pub use view::scene::*;
pub use view::{MessageShape, Pane, PaneInfo, PaneQuery, Picture, Stage, duration, layout, shapes};

pub use crate::clients::recent::{Level, Samples, Window};
pub use crate::clients::requests::{self, RequestOutcome, RequestStep};
pub use crate::clients::{Cause, ClientFlow, ClientLedger, Health, Service, ServiceLimits, round_trip_us};
pub use crate::cmd::{self, LabCommand, Reaction};
pub use crate::commands::ops::{self, ArgInfo, NUMBER_MAX, OpInfo, key, node, nodes, op, text};
pub use crate::definition::helpers::{
    DISK_SYNC, LATENCY, before_first, bug, correct, cost, hue, hues, latencies, live, range, servers, shortened,
    stage_index,
};
pub use crate::definition::link::LinkContext;
pub use crate::definition::{
    Answers, ClientModel, Lab, LabContext, NoClients, RoleChange, RunConfig, SceneModel, Selected, SelectionAction,
    Setup,
};
pub use crate::facts::{Effect, Explanation, Finding, Rank, UserMove, offer_repair};
pub use crate::info::hints::{Action, Hint, action, hint};
pub use crate::info::pace::{LastSeen, Pace};
pub use crate::info::predicate::Predicate;
pub use crate::info::scenario::{Access, Phrase, STARTING, ScenarioInfo, States, Values, state_tags};
pub use crate::info::{ExportInfo, GivenInfo, LabInfo, Roles, Showcase, SiteInfo, VariantInfo, VariantKind};
pub use crate::input::given::GivenField;
pub use crate::input::names::{CITIES, Names};
pub use crate::input::params::{self, DISTANCE, ParamInfo, Setting, choice, param, switch};
pub use crate::narration::{Narration, OTHER, Topic, actor, event, from_notes, milestone, routine};
pub use crate::runtime::entry::Entry;
