//! The state of a run at one moment, as data: what `getState()` and `run --json` show.

use check::Verdict;
use serde::Serialize;
use serde_json::Value;
use view::{Pool, Work};

/// Everything that can be seen of a run at one moment.
#[derive(Clone, Debug, Serialize)]
pub struct State {
    /// The lab.
    pub lab: &'static str,
    /// The variant.
    pub variant: &'static str,
    /// The seed.
    pub seed: u64,
    /// What was set.
    pub set: Value,
    /// Simulated time, in µs.
    pub time_us: u64,
    /// Steps so far.
    pub step: u64,
    /// 16 hexadecimal digits that depend on every step and all state.
    pub digest: String,
    /// The nodes.
    pub nodes: Vec<NodeState>,
    /// One entry per direction of a link.
    pub links: Vec<LinkState>,
    /// The messages on their way, in the order of their ids.
    pub in_flight: Vec<MessageState>,
    /// How the properties stand.
    pub verdicts: Vec<VerdictState>,
    /// The branch that is shown.
    pub branch: String,
    /// All branches.
    pub branches: Vec<BranchState>,
}

/// Where a recorded run ended, to check a replay against.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct End {
    /// The last step.
    pub step: u64,
    /// The time, in µs.
    pub time_us: u64,
    /// The digest right after that step, 16 hexadecimal digits.
    pub digest: String,
}

/// A node.
#[derive(Clone, Debug, Serialize)]
pub struct NodeState {
    /// Its name.
    pub id: String,
    /// What it is; `crashed` while it is down.
    pub role: String,
    /// Whether the machine runs.
    pub up: bool,
    /// Whether the process is paused.
    pub paused: bool,
    /// Where it stands.
    pub x: i32,
    /// Where it stands.
    pub y: i32,
    /// The line below its name.
    pub label: String,
    /// The lab's own fields; null while it is down.
    pub detail: Value,
    /// Its workers and queues in numbers, where the lab shows them on the stage.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub work: Option<WorkState>,
}

/// What a node works on, and what waits there.
#[derive(Clone, Debug, Serialize)]
pub struct WorkState {
    /// Workers and the queue before them.
    pub pools: Vec<PoolState>,
    /// How busy its workers were in the last two seconds, in parts per million; null where that is not measured.
    pub busy_ppm: Option<u32>,
}

/// Workers and the queue before them.
#[derive(Clone, Debug, Serialize)]
pub struct PoolState {
    /// What it is called where a node has several.
    pub name: String,
    /// How much waits.
    pub waiting: usize,
    /// For how much there is room to wait; null without a limit.
    pub room: Option<u32>,
    /// How much is being worked on.
    pub running: usize,
    /// How many workers there are; null where whatever comes is begun at once.
    pub workers: Option<u32>,
}

impl WorkState {
    /// The same in numbers; none where there is nothing.
    pub fn of(work: &Work) -> Option<Self> {
        let pool = |pool: &Pool| PoolState {
            name: pool.name.clone(),
            waiting: pool.waiting.len(),
            room: pool.room,
            running: pool.running.len(),
            workers: pool.workers,
        };
        let state = || Self { pools: work.pools.iter().map(pool).collect(), busy_ppm: work.busy_ppm };
        (*work != Work::default()).then(state)
    }
}

/// One direction of a link.
#[derive(Clone, Debug, Serialize)]
pub struct LinkState {
    /// The sender.
    pub from: String,
    /// The receiver.
    pub to: String,
    /// Whether messages pass.
    pub up: bool,
    /// Whether messages are frozen.
    pub held: bool,
}

/// A message on its way.
#[derive(Clone, Debug, Serialize)]
pub struct MessageState {
    /// Its name.
    pub id: String,
    /// The sender.
    pub from: String,
    /// The receiver.
    pub to: String,
    /// Its kind.
    pub kind: &'static str,
    /// When it left, in µs.
    pub sent_us: u64,
    /// When it arrives, in µs.
    pub due_us: u64,
    /// Whether it is frozen.
    pub held: bool,
}

/// What a node said about itself in some step.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct NoteState {
    /// The step.
    pub step: u64,
    /// When, in µs.
    pub time_us: u64,
    /// The node.
    pub node: String,
    /// The note's name, as in [`crate::trace`].
    pub note: &'static str,
}

/// How one property stands.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct VerdictState {
    /// The literature's name.
    pub name: &'static str,
    /// Stable identifier.
    pub property: &'static str,
    /// `always`, `eventually` or `sometimes`.
    pub kind: &'static str,
    /// `holds`, `violated`, `pending`, `met` or `unseen`.
    pub status: &'static str,
    /// The step that shows it, if one does.
    pub step: Option<u64>,
    /// The time of that step, in µs.
    pub time_us: Option<u64>,
    /// Why.
    pub reason: Option<String>,
    /// The property in one short sentence.
    pub claim: &'static str,
    /// What the verdict rests on.
    pub basis: String,
    /// Why a pending check is suspended, if it is: its premise does not hold.
    pub suspended: Option<&'static str>,
}

impl From<Verdict> for VerdictState {
    fn from(verdict: Verdict) -> Self {
        let Verdict { property, status, evidence, basis } = verdict;
        Self {
            name: property.name,
            property: property.id,
            kind: property.kind.name(),
            status: status.name(),
            step: evidence.as_ref().map(|evidence| evidence.step),
            time_us: evidence.as_ref().map(|evidence| evidence.time_us),
            reason: evidence.map(|evidence| evidence.reason),
            claim: property.claim,
            basis,
            suspended: None,
        }
    }
}

/// A branch.
#[derive(Clone, Debug, Serialize)]
pub struct BranchState {
    /// Its name: a, b, c and so on.
    pub id: String,
    /// The branch it left.
    pub parent: Option<String>,
    /// When it left, in µs.
    pub at_us: u64,
}

/// A branch's name: a to z, then a1, b1 and so on.
#[must_use]
pub fn branch_name(index: u32) -> String {
    let letter = char::from(b'a' + (index % 26) as u8);
    match index / 26 {
        0 => letter.to_string(),
        round => format!("{letter}{round}"),
    }
}

/// A digest as it is written everywhere.
#[must_use]
pub fn digest_text(digest: u64) -> String {
    format!("{digest:016x}")
}

/// Something that a lab counts or measures.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Figure {
    /// What it is called.
    pub name: String,
    /// It, with its unit.
    pub text: String,
    /// It, in the unit of the metric.
    pub value: u64,
}
