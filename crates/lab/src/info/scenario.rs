//! The data with which a lab takes part in scenarios, and the facts that their claims are checked against.
//!
//! In a list of words, `|` separates the alternatives. In `events`, `states`, `claims` and `lines`, they mean exactly the same, and the
//! first is canonical.
//!
//! States are the tags from `SceneModel::states`. If a step can change a node's role, implement
//! `SceneModel::changing_role`. A lab that stores data also implements `stored` and `access`.

use sim::NodeId;

use crate::clients::Completion;

/// A table of texts.
pub type Pairs = &'static [(&'static str, &'static str)];

/// How a scenario sets a lab up, and the lab's own words.
#[derive(Clone, Copy, Debug)]
pub struct ScenarioInfo {
    /// The settings in which every scenario differs from the defaults, as key and value text. Those of the [traffic](Self::traffic)
    /// apply once it is on. Stored scenarios depend on them, and on `speed`.
    pub settings: Pairs,
    /// The pace of a story, in simulated seconds per real second. Its pauses and its patience are measured in it.
    pub speed: f64,
    /// The parameter that the number of names sets, if the lab has it.
    pub size: &'static str,
    /// The parameters that default to a majority of that number.
    pub majorities: &'static [&'static str],
    /// The letters that begin the ids of the nodes that take the names. If it is empty, all servers do.
    pub named: &'static str,
    /// The ids of the nodes that are not among the named servers, such as a load balancer.
    pub infrastructure: &'static [&'static str],
    /// The id of the one among them that takes the first of several names, such as a coordinator, or empty.
    pub named_first: &'static str,
    /// The roles that no node has until a line lists some. The plural of each is the setting that counts them.
    pub optional_roles: &'static [&'static str],
    /// For servers that form a chain, the orders in which the first line may list their ids, each with the settings that it implies.
    /// The first order that agrees with the names applies.
    pub orders: &'static [(&'static [&'static str], Pairs)],
    /// The way in which the named servers form groups, if `size` counts the groups.
    pub grouping: Option<Grouping>,
    /// Node ids, each with the words that mean that node.
    pub aliases: Pairs,
    /// The parameters that stop the background traffic when they are 0.
    pub traffic: &'static [&'static str],
    /// Whether the traffic stays on in a story that makes no request of its own.
    pub needs_load: bool,
    /// Other words for settings, each with its key.
    pub setting_words: Pairs,
    /// Other ways to request operations. The first that fits a line applies.
    pub phrases: &'static [Phrase],
    /// The length of a round in µs, for `wait 3 rounds`, or 0.
    pub round_us: u64,
    /// Whole lines, each with the line that it stands for.
    pub lines: Pairs,
    /// Lines that the lab refuses, each with the line to suggest.
    pub mistakes: &'static [Mistake],
    /// A sentence for the error about a line that the lab does not understand, or empty.
    pub advice: &'static str,
    /// The words for a unit of work, which a line may add or count: `enqueue 3 jobs`.
    pub nouns: &'static str,
    /// Words for events, each with the names that they mean: those of notes, or from `SceneModel::events`.
    pub events: Pairs,
    /// Events whose message a node sends at an earlier event, each with that one. A fault `before` the first comes before the second.
    pub sent_at: Pairs,
    /// The notes that hand work to another node. They count at the node that their step sends to.
    pub handovers: &'static str,
    /// The notes that end a phase whose successor may be over within the same step. The still of a wait for one shows its moment.
    pub phase_ends: &'static str,
    /// Words for a node's states, each with the [tags](States) or roles that they mean. The first word reads well after "is".
    pub states: Pairs,
    /// The lab's own synonyms of `has`, in a claim about a node's [`Values`].
    pub holding_verbs: &'static str,
    /// Words that stand for another claim.
    pub claims: Pairs,
    /// Replacements for the words of the lab's own example, in a picture whose nodes the author has named.
    pub neutral_words: Pairs,
    /// The way in which it stores keys and values, if it does.
    pub store: Option<Store>,
    /// The rows of a database whose operations name a "Row".
    pub rows: Rows,
}

impl ScenarioInfo {
    /// For a lab whose servers are counted by `nodes`, and whose traffic stays on.
    pub const DEFAULT: Self = Self {
        settings: &[],
        speed: 1.0,
        size: "nodes",
        majorities: &[],
        named: "",
        infrastructure: &[],
        named_first: "",
        optional_roles: &[],
        orders: &[],
        grouping: None,
        aliases: &[],
        traffic: &[],
        needs_load: false,
        setting_words: &[],
        phrases: &[],
        round_us: 0,
        lines: &[],
        mistakes: &[],
        advice: "",
        nouns: "",
        events: &[],
        sent_at: &[],
        handovers: "",
        phase_ends: "",
        states: &[],
        holding_verbs: "",
        claims: &[],
        neutral_words: &[],
        store: None,
        rows: Rows { fixed: &[], free: &[] },
    };

    /// The simulated time that passes in one second of a story, in µs.
    #[must_use]
    pub const fn second_us(&self) -> u64 {
        (self.speed * 1e6) as u64
    }
}

/// Groups of equal size, such as consumer groups. By default, each listed server is a group of its own.
#[derive(Clone, Copy, Debug)]
pub struct Grouping {
    /// The parameter that counts the members of each group.
    pub members: &'static str,
    /// The parameters that only matter within a group. If a story sets one, the listed servers form one group.
    pub shared: &'static [&'static str],
}

/// A line that is an error, because it is unclear or says something that the lab cannot do.
#[derive(Clone, Copy, Debug)]
pub struct Mistake {
    /// A pattern for the line, in the notation of `docs/SYNONYMS.md`.
    pub written: &'static str,
    /// The line that was probably meant.
    pub meant: &'static str,
    /// The reason for the error.
    pub cause: &'static str,
}

impl Mistake {
    #[must_use]
    pub const fn new(written: &'static str, meant: &'static str, cause: &'static str) -> Self {
        Self { written, meant, cause }
    }
}

/// Verbs for an operation.
#[derive(Clone, Copy, Debug)]
pub struct Phrase {
    pub verbs: &'static str,
    /// The operation's id. If it is empty, the line only changes `settings`.
    pub op: &'static str,
    /// The arguments that a line may leave out, in order. `#` is the line's count, `*` all other named servers, and an empty one is
    /// required. After `-`, a given number is negated; before `ms`, it may be a time.
    pub defaults: &'static [&'static str],
    /// The settings of a story that has such a line, unless its author chooses others.
    pub settings: Pairs,
    /// The id of the only node that gets it, or empty.
    pub node: &'static str,
    /// A claim that marks the middle of the operation, where a fault on the next line strikes.
    pub midpoint: &'static str,
    /// The notes that end the operation, if it begins by waiting for a timer. Its line plays until one of them.
    pub last_notes: &'static str,
    /// Whether it tells of the operation that an earlier line began, if there is one: `Payments votes no`.
    pub is_outcome: bool,
}

impl Phrase {
    #[must_use]
    pub const fn new(verbs: &'static str, op: &'static str) -> Self {
        Self { verbs, op, defaults: &[], settings: &[], node: "", midpoint: "", last_notes: "", is_outcome: false }
    }

    /// Sets the default arguments.
    #[must_use]
    pub const fn with(self, defaults: &'static [&'static str]) -> Self {
        Self { defaults, ..self }
    }

    /// Sets the implied settings.
    #[must_use]
    pub const fn sets(self, settings: Pairs) -> Self {
        Self { settings, ..self }
    }

    #[must_use]
    pub const fn on(self, node: &'static str) -> Self {
        Self { node, ..self }
    }

    #[must_use]
    pub const fn midpoint(self, midpoint: &'static str) -> Self {
        Self { midpoint, ..self }
    }

    #[must_use]
    pub const fn until(self, last_notes: &'static str) -> Self {
        Self { last_notes, ..self }
    }
}

/// The rows that a lab's protocol has.
#[derive(Clone, Copy, Debug)]
pub struct Rows {
    /// The rows of the lab's own examples, which keep their names.
    pub fixed: &'static [&'static str],
    /// The rows that stand for an author's own, in the order in which they are given out. All have the same initial value.
    pub free: &'static [&'static str],
}

/// The operations behind `write KEY=VALUE` and `read KEY`. Their arguments are a "Key", a value, both or neither.
#[derive(Clone, Copy, Debug)]
pub struct Store {
    /// The id of the operation that writes.
    pub write: &'static str,
    /// The id of the one that reads. If it is empty, a read looks at the node's own copy.
    pub read: &'static str,
    /// The picture's names for all keys, if there is a fixed number of them.
    pub keys: &'static [&'static str],
    /// The live parameter that sends clients to a server, counted from 1, or empty.
    pub contact: &'static str,
}

impl Store {
    /// Declares a store whose clients choose their server.
    #[must_use]
    pub const fn new(write: &'static str, read: &'static str, keys: &'static [&'static str]) -> Self {
        Self { write, read, keys, contact: "" }
    }
}

/// Keys with their values. An empty key is the only one, or the one that was read. A lab whose writes carry no value gives the ids of
/// [`Access::Write`] as values, oldest first.
pub type Values = Vec<(String, String)>;

/// The [`Values`] of a single register.
pub fn register(value: Option<impl ToString>) -> Values {
    value.map(|value| (String::new(), value.to_string())).into_iter().collect()
}

/// The tags of a node's present states, such as `prepared`. A story begins once no node has [`STARTING`].
pub type States = Vec<&'static str>;

/// The tag of a node that has yet to join its cluster.
pub const STARTING: &str = "starting";

/// Keeps the tags whose conditions hold.
#[must_use]
pub fn state_tags(conditions: &[(&'static str, bool)]) -> States {
    conditions.iter().filter(|(_, holds)| *holds).map(|(tag, _)| *tag).collect()
}

/// A step's part in a requested read or write.
#[derive(Clone, Debug)]
pub enum Access {
    /// A write without a value is requested.
    Write {
        /// Its id in [`Values`].
        id: String,
        /// Its name in the picture. `#` is its number among its client's writes.
        label: String,
    },
    /// A transaction begins.
    Begin {
        /// Its name in the picture, such as `T1`.
        label: String,
        client: NodeId,
    },
    /// A read is answered.
    Read(Values),
}

/// Asks for the data of a node: [`SceneModel::stored`](crate::definition::SceneModel::stored).
pub struct StoredAt(pub NodeId);

impl view::lens::LensQuery for StoredAt {
    type Answer = Values;
}

/// Asks for the client work that the latest step ended, and for its [`SceneModel::access`](crate::definition::SceneModel::access).
pub struct LatestStep(pub u64);

impl view::lens::LensQuery for LatestStep {
    type Answer = (Vec<Completion>, Option<Access>);
}

/// Asks for the [`SceneModel::events`](crate::definition::SceneModel::events) of the latest step.
pub struct LatestEvents;

impl view::lens::LensQuery for LatestEvents {
    type Answer = Vec<&'static str>;
}

/// Asks for the facts about a node. There is no answer if it has been removed, or not added yet.
pub struct FactsOf(pub NodeId);

impl view::lens::LensQuery for FactsOf {
    type Answer = NodeFacts;
}

/// The facts against which a claim about a node is checked.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodeFacts {
    /// Its [role on the stage](view::Node::role), in lower case. It is empty while the node is down.
    pub role: String,
    /// Whether it is up, paused or down.
    pub condition: view::Condition,
    /// Its states. A node that is down keeps those that follow from its disk.
    pub states: States,
}

/// Asks for the names that the lab's notes can have. A name may occur twice, and those that a user's script invents are missing.
pub struct NoteNames;

impl view::lens::LensQuery for NoteNames {
    type Answer = Vec<&'static str>;
}

/// Asks for the names that the types of the lab's messages can have. A name may occur twice.
pub struct MessageNames;

impl view::lens::LensQuery for MessageNames {
    type Answer = Vec<&'static str>;
}

/// Asks for the running member of a Chord ring that is responsible for a key. A key is taken modulo the size of the ring.
pub struct OwnerOf(pub u64);

impl view::lens::LensQuery for OwnerOf {
    type Answer = NodeId;
}

/// Asks for the numbers in the answer to an exercise. There is no answer while they do not exist.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NumbersOf {
    /// The terms of a server's log entries.
    Log(NodeId),
    /// The highest index that any server has committed.
    Committed,
    /// The values that a majority has accepted in the first slot. Only a bug makes it two.
    Chosen,
    /// The highest round that an idle proposer has used or seen.
    Round(NodeId),
    /// The identifiers in a node's finger table.
    Fingers(NodeId),
    /// The balance that a bank has recorded.
    Recorded(NodeId),
    /// The transfers that a snapshot has recorded in a channel.
    Channel { from: NodeId, to: NodeId },
}

impl view::lens::LensQuery for NumbersOf {
    type Answer = Vec<u64>;
}
