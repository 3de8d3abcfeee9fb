//! A request for one of the lab's operations.

use lab::commands::ops::{OpFault, OpInfo, OpTarget};
use lab::commands::{NamedOp, OpArg};
use lab::info::LabInfo;
use lab::info::scenario::Phrase;

use super::cast::{Cast, Find, MemberId};
use super::claim::Claim;
use super::datum::Datum;
pub use super::datum::Kind;
use super::nodes::Node;
use crate::problem::Problem;
use crate::words::{after_verbs, is_listed};

pub const WRITE: &str = "write|put|post|propose|store|set|update|save|append";
pub const READ: &str = "read|get|query|look-up|fetch";
/// The setting that gives the next proposal its ballot.
pub const BALLOT_KEY: &str = "next-round";
/// Verbs that mean the same. Each stands for the first of its group that is an operation of the lab.
const SYNONYMS: &[&str] =
    &[WRITE, READ, "call|request|page|send", "elect|time-out|campaign", "fails|fail|break", "works|recover|fix|repair"];

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Argument {
    Number(i64),
    Text(String),
    Node(Node),
    Nodes(Vec<Node>),
}

#[derive(Clone, Debug)]
pub struct Request {
    pub op: &'static OpInfo,
    pub phrase: Phrase,
    /// The node before the verb.
    pub subject: Option<Node>,
    /// Whether that node is the first argument, and does not get the command: `Alice transfers 10 to Bob`.
    pub is_subject_argument: bool,
    /// The node after `to` or `from`.
    pub target: Option<Node>,
    /// One entry for each of the operation's arguments. The phrase has a default for each that is missing.
    pub arguments: Vec<Option<Argument>>,
    /// Stands in for the arguments of a store's read or write.
    pub datum: Option<Datum>,
    pub times: usize,
    /// The moment at which a fault on the next line strikes.
    pub midpoint: Option<Claim>,
    /// The round of a Paxos proposal: `with ballot 2`.
    pub ballot: Option<u64>,
}

/// A request with its nodes chosen.
pub struct Dispatch {
    /// The node that gets the command.
    pub node: MemberId,
    /// The server that the author wants a client to reach.
    pub server: Option<MemberId>,
    /// The operation. It has no arguments yet if the request has a datum.
    pub op: NamedOp,
}

/// The phrases that a text may begin with, most likely first, each with the rest of the text.
pub fn phrases<'a>(info: &LabInfo, text: &'a str) -> Vec<(Phrase, &'a str)> {
    let op_ids = info.ops.iter().map(|op| Phrase::new(op.id, op.id));
    let synonyms = SYNONYMS.iter().filter_map(|&verbs| {
        let op = verbs.split('|').find(|&verb| op_with_id(info, verb).is_some())?;
        let declared = info.scenario.phrases.iter().find(|it| it.op == op).copied();
        Some(Phrase { verbs, ..declared.unwrap_or(Phrase::new("", op)) })
    });

    let all =
        info.scenario.phrases.iter().copied().filter(|phrase| is_offered(info, phrase)).chain(op_ids).chain(synonyms);
    let mut found: Vec<_> = all.filter_map(|phrase| Some((phrase, after_verbs(text, phrase.verbs)?))).collect();
    found.sort_by_key(|(_, rest)| rest.len());
    found
}

/// Labs may share their phrases without having all the operations.
pub fn is_offered(info: &LabInfo, phrase: &Phrase) -> bool {
    !phrase.settings.is_empty() || op_with_id(info, phrase.op).is_some()
}

pub fn op_with_id(info: &LabInfo, id: &str) -> Option<&'static OpInfo> {
    info.ops.iter().find(|op| op.id == id)
}

impl Request {
    /// A request with the phrase's defaults.
    pub fn new(op: &'static OpInfo, phrase: Phrase, subject: Option<Node>) -> Self {
        Self {
            op,
            phrase,
            subject,
            is_subject_argument: false,
            target: None,
            arguments: vec![None; op.args.len()],
            datum: None,
            times: 1,
            midpoint: None,
            ballot: None,
        }
    }

    /// The lab's operation for the verb that a text begins with, if it has one.
    pub fn with_verb(info: &LabInfo, text: &str, subject: Option<MemberId>) -> Option<Self> {
        let subject = subject.map(Node::Named);
        let request = |(phrase, _): (Phrase, _)| Some(Self::new(op_with_id(info, phrase.op)?, phrase, subject.clone()));
        phrases(info, text).into_iter().find_map(request)
    }

    pub fn kind(&self) -> Kind {
        match self.op.id {
            id if is_listed(READ, id) => Kind::Read,
            id if is_listed(WRITE, id) || is_listed(self.phrase.verbs, "write") => Kind::Write,
            "delete" if self.datum.is_some() => Kind::Delete,
            _ => Kind::Other,
        }
    }

    /// The kind that claims call it by. A publish is a write to a log or a queue, although it replaces no value.
    pub fn kind_in_claims(&self) -> Kind {
        match self.op.id {
            "publish" => Kind::Write,
            "lookup" | "read-at" | "read-for-update" => Kind::Read,
            _ => self.kind(),
        }
    }

    /// Whether it impairs or repairs its node.
    pub fn is_fault(&self) -> bool {
        // A stall with arguments names a part of its node, such as a pipeline's stage.
        let is_stall = self.op.id == "stall" && self.op.args.is_empty();
        let is_slowdown = self.op.fault != OpFault::Never && (self.op.id == "slow" || is_stall);
        is_slowdown || is_listed("fails|works", self.op.id)
    }

    /// Whether it ends such a fault.
    pub fn is_repair(&self) -> bool {
        self.op.id == "works"
    }

    /// The data that it reads or writes. The only argument of another operation counts as a value.
    pub fn data(&self) -> Datum {
        match (&self.datum, &self.arguments[..]) {
            (Some(datum), _) => datum.clone(),
            (None, [Some(Argument::Text(key))]) if is_listed("Row|Table", self.op.args[0].name) => Datum::new(key, ""),
            (None, [Some(Argument::Text(text))]) => Datum::new("", text),
            (None, [Some(Argument::Node(_)), Some(Argument::Text(key))]) if self.kind() == Kind::Read => {
                Datum::new(key, "")
            }
            _ => Datum::default(),
        }
    }

    /// The default for an argument, in the notation of [`Phrase::defaults`].
    pub fn default_argument(&self, index: usize) -> &'static str {
        self.phrase.defaults.get(index).copied().unwrap_or_default()
    }

    fn is_taken_by(&self, node: MemberId, cast: &Cast) -> bool {
        cast.with_id(self.phrase.node).map_or_else(|| self.is_eligible_node(node, cast), |only| only == node)
    }

    fn is_eligible_node(&self, node: MemberId, cast: &Cast) -> bool {
        let member = &cast[node];
        // Servers take a client's operations only in a lab that can run without clients.
        let needs_client = cast.members.iter().any(|it| it.is_client)
            && !cast.info.params.iter().any(|it| it.key == "clients" && it.min == 0);
        match self.op.of {
            _ if !self.op.sent_to.is_empty() => self.op.can_be_sent_to(&member.id),
            OpTarget::Anybody => member.is_client || !needs_client,
            OpTarget::Servers if self.is_fault() => member.takes_name,
            OpTarget::Servers => member.takes_name || !member.is_client,
        }
    }

    /// The node that gets it if the line names none: a client, or else the leader, or else any that runs.
    pub fn default_node(&self, cast: &Cast) -> Result<MemberId, Problem> {
        let rank = |&node: &MemberId| (!cast[node].is_running(), !cast[node].is_client, Some(node) != cast.leader());
        let node = cast.present().filter(|&node| self.is_eligible_node(node, cast)).min_by_key(rank);
        node.ok_or_else(|| Problem::new(format!("no node of this run takes `{}`", self.op.id)))
    }

    /// Chooses its nodes.
    pub fn dispatch(&self, cast: &Cast, find: Find<'_>) -> Result<Dispatch, Problem> {
        let subject = if self.is_subject_argument { None } else { self.subject.as_ref().map(find).transpose()? };
        let target = self.target.as_ref().map(find).transpose()?;
        let taker = subject.into_iter().chain(target).find(|&node| self.is_taken_by(node, cast));
        let node = match taker.or_else(|| cast.with_id(self.phrase.node)) {
            Some(node) => node,
            None => self.default_node(cast)?,
        };

        let server = target.into_iter().chain(subject).find(|&other| other != node);
        // A client can pass a request on to the node before the verb, but a server cannot.
        let would_ignore_subject = !cast[node].is_client && target.is_none();
        if let Some(other) = server
            && (self.is_fault() || would_ignore_subject)
        {
            let takers: Vec<_> = cast.present().filter(|&it| self.is_taken_by(it, cast)).collect();
            return Err(Problem::new(format!(
                "`{}` is for {}, not {}",
                self.op.id,
                cast.names(&takers),
                cast[other].name
            )));
        }

        let args = if self.datum.is_some() { Vec::new() } else { self.values(cast, find)? };
        Ok(Dispatch { node, server, op: NamedOp { id: self.op.id, args } })
    }

    /// Its arguments, with the defaults filled in.
    pub fn values(&self, cast: &Cast, find: Find<'_>) -> Result<Vec<OpArg>, Problem> {
        let id = |node: &Node| find(node).map(|node| cast[node].id.clone());
        let mut values: Vec<OpArg> = Vec::new();
        for (index, argument) in self.arguments.iter().enumerate() {
            let default = self.default_argument(index);
            values.push(match argument {
                Some(Argument::Number(number)) if default.starts_with('-') => OpArg::Number(number.saturating_neg()),
                Some(Argument::Number(number)) => OpArg::Number(*number),
                Some(Argument::Text(text)) => OpArg::Text(text.clone()),
                Some(Argument::Node(node)) => OpArg::Text(id(node)?),
                Some(Argument::Nodes(nodes)) => OpArg::Nodes(nodes.iter().map(id).collect::<Result<_, _>>()?),
                None if default == "*" => {
                    let servers = cast.members.iter().filter(|it| it.takes_name).map(|it| it.id.clone());
                    OpArg::Nodes(servers.filter(|id| !values.contains(&OpArg::Text(id.clone()))).collect())
                }
                None => {
                    let number = default.replace('#', "1").trim_end_matches("ms").parse::<i64>();
                    number.map_or_else(|_| OpArg::Text(default.to_owned()), OpArg::Number)
                }
            });
        }
        Ok(values)
    }
}
