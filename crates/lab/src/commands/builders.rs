//! Typed commands for a lab's buttons and tests: `cmd::crash("n2")`, `cmd::request(cmd::LEADER, Op::Resign)`.
//!
//! A [`LabCommand`] refers to nodes by name or by role, so it is written before a cluster exists and resolved against one
//! when it is used.

use serde_json::Value;
use sim::params::ParamValue;
use sim::{Arg, Command, DiskMode, LinkChange, NodeId, Operation, ParamKey, Stamped};

use crate::commands::cast::Cast;
use crate::commands::ops;
use crate::input::error::InputError;
use crate::input::names::Names;
use crate::input::params::{self, ParamInfo, Setting};

/// A reference to a node. Commands also take a name or a [`NodeId`] directly.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum NodeRef {
    Name(String),
    Id(NodeId),
    /// See [`LEADER`].
    Leader,
    /// See [`OLD_LEADER`].
    OldLeader,
    /// See [`TRIGGERING_NODE`].
    Triggering,
    /// See [`LEADER_CLIENT`].
    LeaderClient,
    /// See [`OLD_LEADER_CLIENT`].
    OldLeaderClient,
    /// In the opening prompt, the node that the user has selected, or else the node with this name.
    SelectedOr(&'static str),
}

/// The node that took charge most recently: `{new}` in a hint's text.
pub const LEADER: NodeRef = NodeRef::Leader;

/// The node that has been in charge for longest: `{old}` in a hint's text.
pub const OLD_LEADER: NodeRef = NodeRef::OldLeader;

/// A client that reaches [`LEADER`] but no older leader, or else that leader itself.
pub const LEADER_CLIENT: NodeRef = NodeRef::LeaderClient;

/// A client that reaches [`OLD_LEADER`] but not [`LEADER`], or else that leader itself.
pub const OLD_LEADER_CLIENT: NodeRef = NodeRef::OldLeaderClient;

/// The node that triggered the hint: `{who}` in a hint's text.
pub const TRIGGERING_NODE: NodeRef = NodeRef::Triggering;

impl From<&str> for NodeRef {
    fn from(name: &str) -> Self {
        Self::Name(name.to_owned())
    }
}

impl From<String> for NodeRef {
    fn from(name: String) -> Self {
        Self::Name(name)
    }
}

impl From<NodeId> for NodeRef {
    fn from(id: NodeId) -> Self {
        Self::Id(id)
    }
}

/// The run against which a command is resolved.
#[derive(Clone, Copy, Debug)]
pub struct Resolver<'a> {
    pub params: &'a [ParamInfo],
    /// The nodes that a command may name.
    pub names: &'a Names,
    /// The nodes that hold each role.
    pub cast: Cast,
}

impl<'a> Resolver<'a> {
    /// A resolver in which no node holds a role.
    #[must_use]
    pub fn new(params: &'a [ParamInfo], names: &'a Names) -> Self {
        Self { params, names, cast: Cast::default() }
    }

    fn node(&self, node: &NodeRef) -> Result<NodeId, InputError> {
        let holder = match node {
            NodeRef::Name(name) => return self.names.find(name),
            NodeRef::SelectedOr(name) => return self.cast.who.map_or_else(|| self.names.find(name), Ok),
            NodeRef::Id(id) => Some(*id),
            NodeRef::Leader => self.cast.new.map(|(leader, _)| leader),
            NodeRef::OldLeader => self.cast.old.map(|(leader, _)| leader),
            NodeRef::Triggering => self.cast.who,
            NodeRef::OldLeaderClient => self.cast.old_client.or(self.cast.old.map(|(leader, _)| leader)),
            NodeRef::LeaderClient => self.cast.new_client.or(self.cast.new.map(|(leader, _)| leader)),
        };
        holder.ok_or_else(|| InputError::new("node", "no node has this role now"))
    }
}

/// An operation without its Rust type.
#[derive(Clone, PartialEq)]
pub(crate) struct ErasedOp {
    pub id: &'static str,
    pub args: Vec<Arg>,
}

impl ErasedOp {
    pub(crate) fn of(op: &impl Operation) -> Self {
        Self { id: op.name(), args: op.args() }
    }
}

type Resolve = dyn Fn(&Resolver<'_>) -> Result<Command<ErasedOp>, InputError>;

/// The effect of a gesture on the board.
pub enum Reaction {
    /// These commands apply now.
    Commands(Vec<LabCommand>),
    /// The run starts over with these commands in place of its own. A parameter that is not live can be set at time 0.
    Restart(Vec<TimedCommand>),
}

/// A command whose nodes are not resolved yet.
pub struct LabCommand(Box<Resolve>);

impl LabCommand {
    fn new(resolve: impl Fn(&Resolver<'_>) -> Result<Command<ErasedOp>, InputError> + 'static) -> Self {
        Self(Box::new(resolve))
    }

    /// The command as a run stores it. Fails for an unknown node or parameter, a value out of range, or a vacant role.
    pub fn resolve(&self, resolver: &Resolver<'_>) -> Result<Command<Value>, InputError> {
        self.resolve_nodes(resolver)?.try_map_op(|op| Ok(ops::write_args(op.id, op.args, resolver.names)))
    }

    pub(crate) fn resolve_nodes(&self, resolver: &Resolver<'_>) -> Result<Command<ErasedOp>, InputError> {
        (self.0)(resolver)
    }

    /// Restricts a command on a link to the direction from its first node to its second.
    #[must_use]
    pub fn one_way(self) -> Self {
        Self::new(move |resolver| {
            let mut command = self.resolve_nodes(resolver)?;
            match &mut command {
                Command::Cut { both, .. }
                | Command::Heal { both, .. }
                | Command::Link { both, .. }
                | Command::Hold { both, .. }
                | Command::Release { both, .. } => *both = false,
                _ => return Err(InputError::new("", "only a command on a link has a direction")),
            }
            Ok(command)
        })
    }

    /// Schedules the command at a time in ms.
    #[must_use]
    pub fn at_ms(self, time_ms: u64) -> TimedCommand {
        self.at_us(time_ms * 1_000)
    }

    /// A command that needs no names or settings.
    fn fixed(command: Command<ErasedOp>) -> Self {
        Self::new(move |_| Ok(command.clone()))
    }

    /// Schedules the command at a time in µs.
    #[must_use]
    pub fn at_us(self, at_us: u64) -> TimedCommand {
        TimedCommand { at_us, command: self }
    }
}

/// For commands that have no constructor here.
impl<Op: Operation + Clone + 'static> From<Command<Op>> for LabCommand {
    fn from(command: Command<Op>) -> Self {
        Self::fixed(command.map_op(&ErasedOp::of))
    }
}

/// A command and its time. It runs before the other events of that instant.
pub struct TimedCommand {
    pub at_us: u64,
    pub command: LabCommand,
}

impl TimedCommand {
    /// See [`LabCommand::resolve`].
    pub fn resolve(&self, resolver: &Resolver<'_>) -> Result<Stamped<Value>, InputError> {
        Ok(Stamped::at(self.at_us, self.command.resolve(resolver)?))
    }
}

fn on_node(node: NodeRef, build: impl Fn(NodeId) -> Command<ErasedOp> + 'static) -> LabCommand {
    LabCommand::new(move |resolver| Ok(build(resolver.node(&node)?)))
}

fn on_link(from: NodeRef, to: NodeRef, build: impl Fn(NodeId, NodeId) -> Command<ErasedOp> + 'static) -> LabCommand {
    LabCommand::new(move |resolver| Ok(build(resolver.node(&from)?, resolver.node(&to)?)))
}

/// Submits one of the lab's operations to a node.
pub fn request(node: impl Into<NodeRef>, op: impl Operation + 'static) -> LabCommand {
    let node = node.into();
    LabCommand::new(move |resolver| Ok(Command::Request { node: resolver.node(&node)?, op: ErasedOp::of(&op) }))
}

/// Changes a parameter: `set(Config::TIMEOUT_MS, 150)`, `set(LATENCY, 10..=15)`, `set(Config::MODE, Mode::Async)`.
pub fn set(param: impl Into<ParamKey>, value: impl ParamValue) -> LabCommand {
    let key = param.into();
    let (low, high) = value.to_range();
    LabCommand::new(move |resolver| {
        let param = resolver.params.iter().find(|param| param.id() == key);
        param.ok_or_else(|| InputError::new("key", "is not a parameter of this lab"))?.check(Setting { low, high })?;
        Ok(Command::Set { key, value: (low, high) })
    })
}

/// Changes a parameter by its key and its value as text, for tests that loop over settings. Prefer [`set`].
#[must_use]
pub fn set_text(key: &str, text: &str) -> LabCommand {
    let (key, text) = (key.to_owned(), text.to_owned());
    LabCommand::new(move |resolver| {
        let param = params::find(resolver.params, &key)?;
        let Setting { low, high } = param.parse(&text)?;
        Ok(Command::Set { key: param.id(), value: (low, high) })
    })
}

/// Crashes a node. It keeps its disk.
pub fn crash(node: impl Into<NodeRef>) -> LabCommand {
    on_node(node.into(), Command::Crash)
}

/// Restarts a crashed node.
pub fn restart(node: impl Into<NodeRef>) -> LabCommand {
    on_node(node.into(), Command::Restart)
}

/// Pauses a node. It keeps its memory.
pub fn pause(node: impl Into<NodeRef>) -> LabCommand {
    on_node(node.into(), Command::Pause)
}

/// Resumes a paused node.
pub fn resume(node: impl Into<NodeRef>) -> LabCommand {
    on_node(node.into(), Command::Resume)
}

/// Adds a blank machine.
pub fn add_node(node: impl Into<NodeRef>) -> LabCommand {
    on_node(node.into(), Command::AddNode)
}

/// Builds a button's command for the node that will be added next.
pub fn with_next_node(build: fn(NodeId) -> LabCommand) -> LabCommand {
    LabCommand::new(move |resolver| build(NodeId(resolver.names.len() as u32)).resolve_nodes(resolver))
}

/// Removes a machine and its disk for good.
pub fn remove_node(node: impl Into<NodeRef>) -> LabCommand {
    on_node(node.into(), Command::RemoveNode)
}

/// Sets the offset and drift of a node's clock.
pub fn clock(node: impl Into<NodeRef>, offset_us: i64, drift_ppm: i32) -> LabCommand {
    on_node(node.into(), move |node| Command::Clock { node, offset_us, drift_ppm })
}

/// Sets the failure mode of a node's disk.
pub fn disk(node: impl Into<NodeRef>, mode: DiskMode) -> LabCommand {
    on_node(node.into(), move |node| Command::Disk { node, mode, sync_us: None })
}

/// Cuts a link.
pub fn cut(from: impl Into<NodeRef>, to: impl Into<NodeRef>) -> LabCommand {
    on_link(from.into(), to.into(), |from, to| Command::Cut { from, to, both: true })
}

/// Heals a link.
pub fn heal(from: impl Into<NodeRef>, to: impl Into<NodeRef>) -> LabCommand {
    on_link(from.into(), to.into(), |from, to| Command::Heal { from, to, both: true })
}

/// Freezes the messages on a link.
pub fn hold(from: impl Into<NodeRef>, to: impl Into<NodeRef>) -> LabCommand {
    on_link(from.into(), to.into(), |from, to| Command::Hold { from, to, both: true })
}

/// Unfreezes a link.
pub fn release(from: impl Into<NodeRef>, to: impl Into<NodeRef>) -> LabCommand {
    on_link(from.into(), to.into(), |from, to| Command::Release { from, to, both: true })
}

/// Changes the latency, loss or other properties of a link.
pub fn link(from: impl Into<NodeRef>, to: impl Into<NodeRef>, change: LinkChange) -> LabCommand {
    on_link(from.into(), to.into(), move |from, to| Command::Link { from, to, both: true, change })
}

/// Gives a link a fixed latency.
pub fn delay(from: impl Into<NodeRef>, to: impl Into<NodeRef>, latency_ms: u64) -> LabCommand {
    let latency_us = latency_ms * 1_000;
    link(from, to, LinkChange { latency_us: Some((latency_us, latency_us)), ..LinkChange::default() })
}

/// Cuts every link between different groups. Nodes that are in no group keep their links.
pub fn partition<N: Into<NodeRef> + Clone>(groups: &[&[N]]) -> LabCommand {
    let groups: Vec<Vec<NodeRef>> = groups.iter().map(|group| group.iter().cloned().map(N::into).collect()).collect();
    LabCommand::new(move |resolver| {
        let resolve_group = |group: &Vec<NodeRef>| group.iter().map(|node| resolver.node(node)).collect();
        Ok(Command::Partition(groups.iter().map(resolve_group).collect::<Result<_, _>>()?))
    })
}

/// Partitions the nodes that `side_of` picks for a node from all others.
pub fn partition_around(node: impl Into<NodeRef>, side_of: fn(NodeId, &Names) -> Vec<NodeId>) -> LabCommand {
    let node = node.into();
    LabCommand::new(move |resolver| {
        let side = side_of(resolver.node(&node)?, resolver.names);
        let others = (0..resolver.names.len() as u32).map(NodeId).filter(|other| !side.contains(other)).collect();
        Ok(Command::Partition(vec![side, others]))
    })
}

/// Heals every link.
#[must_use]
pub fn heal_all() -> LabCommand {
    LabCommand::new(|_| Ok(Command::HealAll))
}

#[cfg(test)]
mod tests {
    use serde_json::json;
    use sim::Named;

    use super::*;
    use crate::input::params::{DISTANCE, Shape, number};

    #[derive(Clone, Named, Operation)]
    enum Op {
        Forward(NodeId, u64),
    }

    const LATENCY: ParamInfo =
        ParamInfo { shape: Shape::Range, ..number("latency-ms", "Latency", 5, (0, 10_000), "ms") };
    const N1: NodeId = NodeId(0);
    const N2: NodeId = NodeId(1);
    const N3: NodeId = NodeId(2);

    /// Resolves a command among three servers, of which n3 leads.
    fn resolve(command: LabCommand) -> Result<Command<Value>, String> {
        let names = Names::from(check::Names::servers(3));
        let cast = Cast { new: Some((N3, 1)), ..Cast::default() };
        command.resolve(&Resolver { params: &[LATENCY], names: &names, cast }).map_err(|error| error.to_string())
    }

    #[test]
    fn nodes_are_found_by_name_id_or_role() {
        assert_eq!(resolve(cut("n1", LEADER)), Ok(Command::Cut { from: N1, to: N3, both: true }));
        assert_eq!(resolve(heal(N2, "n1").one_way()), Ok(Command::Heal { from: N2, to: N1, both: false }));
        assert_eq!(resolve(partition(&[&["n1"], &["n2", "n3"]])), Ok(Command::Partition(vec![vec![N1], vec![N2, N3]])));
        let op = json!({"forward": ["n2", 7]});
        assert_eq!(resolve(request(LEADER, Op::Forward(N2, 7))), Ok(Command::Request { node: N3, op }));
    }

    #[test]
    fn a_parameter_is_set_by_value_or_by_text() {
        let expected = Ok(Command::Set { key: ParamKey::LATENCY_MS, value: (10, 15) });
        assert_eq!(resolve(set(LATENCY, 10..=15)), expected);
        assert_eq!(resolve(set_text("latency-ms", "10..15")), expected);
    }

    #[test]
    fn what_does_not_fit_the_run_is_an_error() {
        for (command, problem) in [
            (crash("n4"), "unknown node \"n4\""),
            (crash(OLD_LEADER), "no node has this role now"),
            (crash("n1").one_way(), "only a command on a link has a direction"),
            (set(DISTANCE, 1), "is not a parameter of this lab"),
            (set(LATENCY, 10_001), "10001 is out of range"),
        ] {
            let error = resolve(command).unwrap_err();
            assert!(error.contains(problem), "{error}");
        }
    }
}
