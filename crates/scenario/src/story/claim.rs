//! The conditions of `expect` and `wait for`.

use std::cmp::Ordering;

use view::lens::space_time::Relation;

use super::bound::Bound;
use super::datum::{Datum, Kind};
use super::nodes::{Node, Nodes};
use super::numbers::NumbersClaim;

#[derive(Clone, Debug, PartialEq)]
pub enum Claim {
    /// This property is violated, or with `None` any property. It counts even if the lab excuses it.
    Violated(Option<&'static str>),
    Node(NodeClaim),
    /// Some node has a role. A new one did not have it before the latest fault.
    Role {
        role: String,
        is_new: bool,
    },
    /// Exactly one node leads.
    OneLeader,
    /// At least two nodes lead at once, now or at any time so far.
    TwoLeaders(Tense),
    /// These nodes store the same data. `None` means all nodes that store data.
    Agree(Option<Nodes>),
    /// Every running node that stores data has this datum.
    Everywhere(Datum),
    /// A majority of the servers has stored a datum at some time.
    Committed(Datum),
    /// No majority has ever stored a datum, and no write of it was acknowledged.
    Uncommitted(Datum),
    /// No running node has a datum, and none will get it back.
    Lost(Datum),
    /// The number of occurrences of an event is within a bound.
    Event(Word, Bound),
    /// A metric, multiplied by a factor, is within a bound.
    Metric {
        id: &'static str,
        factor: u64,
        bound: Bound,
    },
    Request(RequestClaim),
    Ring(RingClaim),
    Clock(ClockClaim),
    Numbers(NumbersClaim),
    /// One of the lab's own claims, and its meaning.
    Named(&'static str, Box<Self>),
    /// A claim that counts from the story's start, and for which `expect` does not wait.
    SoFar(Box<Self>),
    All(Vec<Self>),
    Any(Vec<Self>),
    Not(Box<Self>),
}

/// One of a lab's words for an event or a state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Word {
    pub text: &'static str,
    /// The names of the notes or the tags that it stands for.
    pub meaning: &'static str,
}

impl Word {
    /// An entry of one of a lab's tables.
    pub fn of(&(words, meaning): &(&'static str, &'static str)) -> Self {
        Self { text: crate::words::first(words), meaning }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Tense {
    Now,
    Ever,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Quantifier {
    All,
    Any,
}

#[derive(Clone, Debug, PartialEq)]
pub struct NodeClaim {
    pub nodes: Nodes,
    pub quantifier: Quantifier,
    pub tense: Tense,
    pub is_negated: bool,
    pub test: NodeTest,
}

#[derive(Clone, Debug, PartialEq)]
pub enum NodeTest {
    /// It has a role, or is up, down, paused, removed or isolated.
    Is(String),
    State(Word),
    /// It stores a datum. An empty value means that it lacks the key.
    Has(Datum),
    Owns(String),
    /// The number or share of a ring's keys that it owns is within a bound.
    Keys(Bound),
    /// The number of occurrences of an event at it is within a bound.
    Event(Word, Bound),
    /// It has had an event more often than each other server, or less often.
    Extreme(Word, Ordering),
}

/// A claim about the requests that earlier lines have made.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RequestClaim {
    /// `None` means requests of any kind.
    pub kind: Option<Kind>,
    pub selection: Selection,
    /// Only the requests of or to this node.
    pub node: Option<Node>,
    pub test: RequestTest,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Selection {
    Last,
    /// The last one, and all others since the latest fault or repair.
    Recent,
    /// At least one in the whole story.
    Any,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RequestTest {
    Succeeds,
    /// It is rejected, or has no answer.
    Fails,
    /// It is answered with a refusal or an error.
    Rejected,
    /// It still waits, or its client has given up.
    Unanswered,
    Degraded,
    /// It misses a write that was acknowledged before it began.
    Stale,
    Fresh,
    Returns(Datum),
}

/// The words for the tests without a value, in the singular and the plural.
pub const REQUEST_TESTS: [(&str, &str, RequestTest); 7] = [
    ("succeeds", "succeed", RequestTest::Succeeds),
    ("fails", "fail", RequestTest::Fails),
    ("is rejected", "are rejected", RequestTest::Rejected),
    ("has no answer", "have no answer", RequestTest::Unanswered),
    ("is degraded", "are degraded", RequestTest::Degraded),
    ("is stale", "are stale", RequestTest::Stale),
    ("is fresh", "are fresh", RequestTest::Fresh),
];

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RingClaim {
    Balanced,
    /// Exactly these running servers store the key.
    Holders {
        key: String,
        servers: Nodes,
    },
    /// The effect of the latest change: `user:1 moved to D`, or without `is_move` `user:1 stayed`.
    Moves {
        keys: KeySet,
        is_move: bool,
        target: Option<Node>,
    },
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum KeySet {
    Amount(Bound),
    /// Some keys of one server, and none of another.
    OnlyOf(Vec<Node>),
    One(String),
}

/// A claim in a clock exercise. Its texts name events, messages or processes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ClockClaim {
    /// A single number is a Lamport timestamp.
    Stamp(String, Vec<u64>),
    Order(String, Relation, String),
}

impl NodeClaim {
    pub const fn new(nodes: Nodes, test: NodeTest) -> Self {
        Self { nodes, quantifier: Quantifier::All, tense: Tense::Now, is_negated: false, test }
    }
}

impl Claim {
    pub fn negated(self) -> Self {
        Self::Not(Box::new(self))
    }

    /// Joins claims with [`Self::All`] or [`Self::Any`], unless there is only one.
    pub fn join(mut claims: Vec<Self>, junction: fn(Vec<Self>) -> Self) -> Self {
        if claims.len() == 1 { claims.remove(0) } else { junction(claims) }
    }

    /// The claim that `no` denies: this one, for any node or request and at any time so far.
    pub fn at_any_time(self) -> Self {
        match self {
            Self::Node(claim) if matches!(claim.test, NodeTest::Is(_) | NodeTest::State(_) | NodeTest::Has(_)) => {
                Self::Node(NodeClaim { quantifier: Quantifier::Any, tense: Tense::Ever, ..claim })
            }
            Self::Request(claim) => Self::Request(RequestClaim { selection: Selection::Any, ..claim }),
            Self::TwoLeaders(_) => Self::TwoLeaders(Tense::Ever),
            Self::Named(word, claim) => Self::Named(word, Box::new(claim.at_any_time())),
            Self::Any(claims) => Self::Any(claims.into_iter().map(Self::at_any_time).collect()),
            claim => claim,
        }
    }

    /// The leaves of the claim's tree.
    pub fn atoms(&self) -> Vec<&Self> {
        match self {
            Self::All(claims) | Self::Any(claims) => claims.iter().flat_map(Self::atoms).collect(),
            Self::Named(_, claim) | Self::SoFar(claim) | Self::Not(claim) => claim.atoms(),
            atom => vec![atom],
        }
    }

    /// Whether `expect` judges it at once.
    pub fn is_immediate(&self) -> bool {
        match self {
            Self::Not(claim) => claim.is_immediate(),
            Self::All(claims) | Self::Any(claims) => {
                matches!(claims.last(), Some(Self::SoFar(_))) || claims.iter().all(Self::is_immediate)
            }
            Self::Node(claim) => matches!(claim.test, NodeTest::Owns(_) | NodeTest::Keys(_)),
            _ => matches!(self, Self::SoFar(_) | Self::Ring(_) | Self::Clock(_)),
        }
    }

    /// Whether it could be true merely because the run has not got far enough.
    pub fn needs_calm(&self) -> bool {
        match self {
            Self::All(claims) | Self::Any(claims) => claims.iter().any(Self::needs_calm),
            Self::Named(_, claim) => claim.needs_calm(),
            Self::Not(claim) => claim.is_count(),
            Self::Event(_, bound) | Self::Metric { bound, .. } => bound.has_maximum(),
            Self::Node(NodeClaim { test: NodeTest::Event(_, count), .. }) => count.has_maximum(),
            Self::Node(claim) => matches!(claim.test, NodeTest::Extreme(..)) && !claim.is_negated,
            Self::Request(claim) => {
                matches!(claim.test, RequestTest::Fails | RequestTest::Rejected | RequestTest::Unanswered)
            }
            _ => false,
        }
    }

    fn is_count(&self) -> bool {
        match self {
            Self::Named(_, claim) | Self::SoFar(claim) => claim.is_count(),
            Self::All(claims) | Self::Any(claims) => claims.iter().any(Self::is_count),
            _ => matches!(self, Self::Event(..) | Self::Metric { .. }),
        }
    }

    /// Whether it describes a state that may pass before the run is calm.
    pub fn is_momentary(&self) -> bool {
        match self {
            Self::All(claims) | Self::Any(claims) => claims.iter().all(Self::is_momentary),
            Self::Named(_, claim) => claim.is_momentary(),
            Self::Node(claim) => {
                let is_state = matches!(claim.test, NodeTest::State(_));
                is_state && !claim.is_negated && claim.tense == Tense::Now
            }
            _ => false,
        }
    }
}
