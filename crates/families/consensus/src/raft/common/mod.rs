//! The parts that both Raft labs share: setup, operations and displays.

mod acknowledged;
mod client_model;
#[cfg(test)]
mod client_tests;
mod detail;
#[cfg(test)]
mod disruption_tests;
mod given;
pub mod guide;
#[cfg(test)]
mod liveness_tests;
mod log_source;
mod operations;
pub mod panes;
mod purposes;
mod scene;
mod setup;
mod sites;
#[cfg(test)]
mod wipe_tests;
pub mod words;

pub(crate) use setup::GuardBugs;

use std::any::Any;

use lab::prelude::*;

use crate::raft::{AppendOutcome, Config, FollowerReads, Msg, Note, Raft, RaftOracle, Role, Timer};

pub use self::purposes::{ELECTION_PURPOSES, LOG_PURPOSES, WORKLOAD};
pub use given::GIVEN;
pub use operations::{
    ADD, ADD_LEARNER, ADD_SERVER, CHANGE_MEMBERS, FORCE_NEW_CLUSTER, GET, PROMOTE, PUT, REMOVE_SERVER, TIME_OUT,
    TRANSFER, WIPE_DISK, put,
};
pub use sites::SITES;

/// The playback speed of both labs.
pub const SPEED: f64 = 0.05;

/// How long callouts last in the scene, and the time window that its headlines cover.
const PACE: lab::prelude::Pace =
    lab::prelude::Pace::of(&LabInfo { opening: OpeningInfo { speed: SPEED, ..OpeningInfo::DEFAULT }, ..LabInfo::BASE });

/// The correct variant, which follows the paper.
pub const CORRECT: VariantInfo =
    correct("Whatever must survive a crash is on disk before any other node learns of it.");

/// The names of the roles, for the guide and the timeline.
pub const ROLES: Roles =
    Roles { holder: "leader", holds: "", seeker: "candidate", seeks: "candidate", number: "term", turning: "Election" };

/// Whether the lab is about the replicated log. Only that lab offers joint consensus.
fn is_log_lab(run: RunConfig<'_>) -> bool {
    run.info.ops.iter().any(|op| op.id == CHANGE_MEMBERS.id)
}

/// Returns a message's shape, and the hue of its term.
fn message_look(msg: &Msg) -> (MessageShape, Option<u32>) {
    let shape = match msg {
        Msg::RequestVote { .. } | Msg::PreVote { .. } | Msg::TimeoutNow { .. } | Msg::ReadIndex { .. } => {
            MessageShape::Triangle
        }
        Msg::ReadIndexReply { .. } => MessageShape::Diamond,
        Msg::RequestVoteReply { vote_granted: true, .. } | Msg::PreVoteReply { vote_granted: true, .. } => {
            MessageShape::Diamond
        }
        Msg::RequestVoteReply { .. } | Msg::PreVoteReply { .. } | Msg::NotLeader { .. } => MessageShape::Square,
        Msg::AppendEntries(_) | Msg::InstallSnapshot { .. } | Msg::ClientRequest { .. } => MessageShape::Circle,
        Msg::AppendEntriesReply { outcome: AppendOutcome::Matched(_), .. }
        | Msg::ClientReply { .. }
        | Msg::Received { .. } => MessageShape::Ring,
        Msg::AppendEntriesReply { .. } => MessageShape::Square,
    };

    let term = match msg {
        Msg::PreVote { next_term, .. } => Some(*next_term),
        other => other.term(),
    };
    (shape, term.and_then(hue))
}

/// The implementation of both Raft labs, which differ only in their `LabInfo`.
pub struct RaftLab;

impl Lab for RaftLab {
    type Protocol = Raft;
    type Oracle = RaftOracle;
    type Clients = client_model::RaftClients;

    lab::derived!(metrics);

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        setup::setup(run)
    }

    fn is_sound(run: RunConfig<'_>) -> bool {
        run.config::<Config>().follower_reads != FollowerReads::Stale
    }

    fn uses_link(_: &World<Raft>, link: LinkContext<'_>) -> bool {
        !link.joins_clients()
    }

    fn scene_model(run: RunConfig<'_>) -> Box<dyn SceneModel<Self>> {
        Box::new(scene::RaftScene::new(run))
    }

    fn message_look(msg: &Msg) -> (MessageShape, Option<u32>) {
        message_look(msg)
    }

    fn detail(raft: &Raft, names: &Names) -> Value {
        detail::detail(raft, names)
    }

    fn narrate(record: &Record<Raft>, names: &Names) -> Narration {
        words::narrate(record, names).counted(words::topic(record))
    }

    fn outcome(request: &RequestStep<'_, Raft>) -> RequestOutcome {
        words::outcome(request)
    }

    fn role_change(note: &Note) -> Option<RoleChange> {
        match note {
            Note::BecameLeader { term, .. } => Some(RoleChange::Holds(*term)),
            Note::BecameCandidate { term } => Some(RoleChange::Seeks(*term)),
            Note::SteppedDown { .. } => Some(RoleChange::Ends),
            _ => None,
        }
    }

    fn opening_us(LabContext { world, .. }: LabContext<'_, Self>) -> u64 {
        before_first(world, OPENING_LEAD_US, |_, timer| timer == Timer::Election)
    }

    fn query(question: &dyn Any, context: LabContext<'_, Self>) -> Option<Box<dyn Any>> {
        Some(Box::new(given::numbers(*question.downcast_ref()?, context)?))
    }

    fn pane(id: &str, LabContext { world, oracle, names, .. }: LabContext<'_, Self>, ask: &PaneQuery) -> Pane {
        match id {
            _ if id == panes::PROGRESS.id => panes::progress(world, names, ask),
            _ if id == panes::STATES.id => panes::states(world, oracle, names),
            _ if id == panes::LOG.id => panes::log(world, names, ask),
            _ if id == panes::HISTORY.id => panes::history(world, oracle, names, ask),
            _ => Pane::default(),
        }
    }
}

/// The labs open this long before the first election timeout: about a second at their playback speed.
const OPENING_LEAD_US: u64 = 50_000;

const fn role_name(role: &Role) -> &'static str {
    match role {
        Role::Follower { .. } => "follower",
        Role::PreCandidate { .. } => "pre-candidate",
        Role::Candidate { .. } => "candidate",
        Role::Leader(_) => "leader",
    }
}
