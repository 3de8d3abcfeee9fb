//! Makes and repairs the faults of nodes, links and clocks.

use lab::commands::{LinkRef, NamedCommand};
use view::Condition;

use super::Performer;
use crate::play::network::{Damage, LinkSet, Repair};
use crate::play::remark::Remedy;
use crate::problem::Problem;
use crate::story::action::Action;
use crate::story::cast::MemberId;
use crate::story::nodes::{Links, Nodes};
use crate::story::request::Request;

/// The error that the story has given a node's clock.
#[derive(Clone, Copy, Default)]
pub struct ClockSkew {
    offset_us: i64,
    drift_ppm: i64,
}

impl Performer {
    pub(super) fn apply_fault(&mut self, action: &Action) -> Result<(), Problem> {
        self.playhead.network.begin_fault();
        self.apply_part_of_fault(action)
    }

    fn apply_part_of_fault(&mut self, action: &Action) -> Result<(), Problem> {
        self.mark_named_nodes(action);
        let playhead = &self.playhead;
        match action {
            Action::Crash(nodes) => playhead.nodes(nodes)?.into_iter().try_for_each(|node| self.crash(node)),
            Action::Pause(nodes) => {
                playhead.nodes(nodes)?.into_iter().try_for_each(|node| self.on_node(NamedCommand::Pause, node))
            }
            Action::Restart(nodes) => {
                playhead.stopped_nodes(nodes)?.into_iter().try_for_each(|node| self.restart(node))
            }
            Action::Resume(nodes) => playhead.stopped_nodes(nodes)?.into_iter().try_for_each(|node| self.resume(node)),
            Action::Isolate(nodes) => self.isolate(playhead.nodes(nodes)?),
            Action::Split { sides, has_rest } => self.split(&playhead.sides(sides, *has_rest)?),
            Action::Cut(links) => {
                let links = playhead.links(links)?;
                self.playhead.network.record(&links, Damage::Cut);
                self.on_links(&links, NamedCommand::Cut)
            }
            Action::Slow(links, latency_us) => {
                let links = playhead.links(links)?;
                self.playhead.slowest_us = self.playhead.slowest_us.max(*latency_us);
                self.degrade(&links, Damage::Slow { latency_us: *latency_us })
            }
            Action::Lose(links, ppm) => self.degrade(&playhead.links(links)?, Damage::Lossy { loss_ppm: *ppm as u32 }),
            Action::DropNext(from, to) => {
                let pair = (playhead.node(from)?, playhead.node(to)?);
                self.playhead.doomed.push(pair);
                for node in [pair.0, pair.1] {
                    self.playhead.cast.members[node].is_used = true;
                }
                Ok(())
            }
            Action::Heal(links) => self.heal(links.as_ref()),
            Action::Clock(node, offset_us) => {
                self.set_clock(playhead.node(node)?, |clock| clock.offset_us = *offset_us)
            }
            Action::Drift(node, ppm) => self.set_clock(playhead.node(node)?, |clock| clock.drift_ppm = *ppm),
            Action::Together(parts) => parts.iter().try_for_each(|part| self.apply_part_of_fault(part)),
            Action::Timed(fault, length_us) => self.apply_timed(fault, *length_us),
            _ => Ok(()),
        }
    }

    /// Keeps the nodes that a network fault names in the picture, even if they are idle.
    fn mark_named_nodes(&mut self, action: &Action) {
        let named: Vec<&Nodes> = match (action, action.links()) {
            (Action::Isolate(nodes), _) => vec![nodes],
            (Action::Split { sides, .. }, _) => sides.iter().collect(),
            (_, Some(links)) => [&links.from].into_iter().chain(&links.to).collect(),
            _ => Vec::new(),
        };
        for nodes in named.into_iter().filter(|nodes| matches!(nodes, Nodes::List(_))) {
            for member in self.playhead.nodes(nodes).unwrap_or_default() {
                self.playhead.cast.members[member].is_used = true;
            }
        }
    }

    /// Applies a fault and schedules its end. The story goes on meanwhile.
    fn apply_timed(&mut self, fault: &Action, length_us: u64) -> Result<(), Problem> {
        let end_us = self.playhead.now_us().saturating_add(length_us);
        let repairs = match fault {
            Action::Crash(nodes) | Action::Pause(nodes) => {
                let nodes = self.playhead.nodes(nodes)?;
                self.apply_part_of_fault(fault)?;
                // The end of a pause does not bring back a node that is down.
                let ends_outage = |&&node: &&MemberId| {
                    matches!(fault, Action::Crash(_)) || self.playhead.cast[node].condition != Condition::Crashed
                };
                self.outage_ends_us.extend(nodes.iter().filter(ends_outage).map(|&node| (node, end_us)));
                let undo = if matches!(fault, Action::Crash(_)) { NamedCommand::Restart } else { NamedCommand::Resume };
                nodes.into_iter().map(|node| Repair::Command(undo(self.id(node)))).collect()
            }
            Action::Request(request) => {
                let node = self.send(request)?.node;
                self.repair_command(node)?.map(Repair::Command).into_iter().collect()
            }
            _ => {
                let id = self.playhead.network.begin_fault();
                self.apply_part_of_fault(fault)?;
                vec![Repair::Links(id)]
            }
        };

        self.playhead.play_for(0)?;
        for repair in repairs {
            self.playhead.schedule(end_us, repair);
        }
        Ok(())
    }

    /// The lab's own repair of a node that is slow or failing.
    fn repair_command(&self, node: MemberId) -> Result<Option<NamedCommand>, Problem> {
        let Some(request) = Request::with_verb(self.playhead.info(), "recover", Some(node)) else { return Ok(None) };
        let dispatch = request.dispatch(&self.playhead.cast, &|node| self.playhead.node(node))?;
        Ok(Some(NamedCommand::Request { node: self.id(dispatch.node), op: dispatch.op }))
    }

    /// Undoes the fault that the nodes have.
    pub(super) fn recover(&mut self, nodes: &Nodes, otherwise: Option<&Action>) -> Result<(), Problem> {
        let (nodes, cast) = (self.playhead.stopped_nodes(nodes)?, &self.playhead.cast);
        let nodes_in =
            |condition| nodes.iter().copied().filter(|&node| cast[node].condition == condition).collect::<Vec<_>>();
        let (crashed, paused) = (nodes_in(Condition::Crashed), nodes_in(Condition::Paused));
        let has_bad_links = nodes.iter().any(|&node| self.playhead.network.affects(node));
        let heal = Action::Heal(Some(Links::around(Nodes::named(nodes.iter().copied()))));

        let mut repairs = Vec::new();
        let are_all_running = crashed.is_empty() && paused.is_empty();
        if has_bad_links && are_all_running {
            repairs.push(heal);
        }
        repairs.extend((!paused.is_empty()).then(|| Action::Resume(Nodes::named(paused))));
        repairs.extend((!crashed.is_empty()).then(|| Action::Restart(Nodes::named(crashed))));
        if repairs.is_empty() {
            if otherwise.is_none() {
                let text = format!("{} has no fault to recover from, so this line does nothing", cast.names(&nodes));
                self.warn(text, Some(Remedy::Replace(Action::Restart(Nodes::named(nodes)))));
            }
            repairs.extend(otherwise.cloned());
        }
        repairs.iter().try_for_each(|repair| self.perform(repair))
    }

    fn crash(&mut self, node: MemberId) -> Result<(), Problem> {
        if let Some(data) = self.playhead.stored(node) {
            self.playhead.history.data_at_crash.insert(node, data);
        }
        if self.playhead.cast[node].has_role("leader") {
            self.playhead.history.crashed_leaders.push(node);
        }
        self.on_node(NamedCommand::Crash, node)
    }

    pub(super) fn on_node(&mut self, command: fn(String) -> NamedCommand, node: MemberId) -> Result<(), Problem> {
        self.outage_ends_us.remove(&node);
        self.playhead.cast.members[node].is_used = true;
        self.playhead.apply(&command(self.id(node)))
    }

    pub(super) fn on_links(&mut self, links: &LinkSet, command: fn(LinkRef) -> NamedCommand) -> Result<(), Problem> {
        for link in links.iter() {
            self.playhead.apply_if_needed(&command(link.named(&self.playhead.cast)))?;
        }
        Ok(())
    }

    /// Plays to the end of a node's crash or pause, and returns whether it has one.
    fn play_out_timed(&mut self, node: MemberId) -> Result<bool, Problem> {
        let Some(end_us) = self.outage_ends_us.remove(&node) else { return Ok(false) };
        self.playhead.play_to(end_us).map(|()| true)
    }

    /// A line that ends an outage early must not leave its planned end to cut a later one short.
    fn cancel_end_of_outage(&mut self, node: MemberId) {
        let id = self.id(node);
        self.playhead.scheduled.retain(|(_, repair)| {
            !matches!(repair, Repair::Command(NamedCommand::Restart(it) | NamedCommand::Resume(it)) if *it == id)
        });
    }

    /// A node that is not down crashes first.
    fn restart(&mut self, node: MemberId) -> Result<(), Problem> {
        if self.play_out_timed(node)? {
            return Ok(());
        }
        self.cancel_end_of_outage(node);
        self.playhead.apply_if_needed(&NamedCommand::Crash(self.id(node)))?;
        self.on_node(NamedCommand::Restart, node)
    }

    fn resume(&mut self, node: MemberId) -> Result<(), Problem> {
        if self.play_out_timed(node)? {
            return Ok(());
        }
        self.cancel_end_of_outage(node);
        let member = &self.playhead.cast[node];
        let name = &member.name;
        match member.condition {
            Condition::Paused => self.on_node(NamedCommand::Resume, node),
            Condition::Crashed => {
                Err(Problem::in_run(format!("{name} is down, not paused; after a crash, use `restart`")))
            }
            _ if member.is_running() => Err(Problem::in_run(format!("{name} is running, not paused"))),
            _ => Err(Problem::in_run(format!("{name} is {}, not paused", member.state()))),
        }
    }

    fn isolate(&mut self, nodes: Vec<MemberId>) -> Result<(), Problem> {
        let links = LinkSet::around(nodes, &self.playhead.cast);
        self.playhead.network.record(&links, Damage::Isolation);
        self.playhead.apply(&self.partition_command(&[links.from, links.to]))
    }

    fn split(&mut self, sides: &[Vec<MemberId>]) -> Result<(), Problem> {
        self.playhead.network.forget_cuts();
        for (index, side) in sides.iter().enumerate() {
            self.playhead.network.record(&LinkSet::between(side.clone(), sides[index + 1..].concat()), Damage::Split);
        }
        self.playhead.apply_if_needed(&NamedCommand::HealAll)?;
        self.playhead.apply(&self.partition_command(sides))
    }

    pub(super) fn partition_command(&self, sides: &[Vec<MemberId>]) -> NamedCommand {
        NamedCommand::Partition(sides.iter().map(|side| side.iter().map(|&node| self.id(node)).collect()).collect())
    }

    /// Changes one property of some links, and keeps their others.
    fn degrade(&mut self, links: &LinkSet, damage: Damage) -> Result<(), Problem> {
        self.playhead.network.record(links, damage);
        for link in links.iter() {
            let command = self.playhead.network.link_command(link, &self.playhead.cast);
            self.playhead.apply_if_needed(&command)?;
        }
        Ok(())
    }

    fn heal(&mut self, links: Option<&Links>) -> Result<(), Problem> {
        let timed = self.playhead.scheduled.iter().rfind(|(_, repair)| matches!(repair, Repair::Links(_)));
        if links.is_none()
            && let Some((end_us, _)) = timed
        {
            let left_us = end_us - self.playhead.now_us();
            let text = format!("this ends a fault that has {} left", view::duration(left_us));
            self.warn(text, Some(Remedy::InsertBefore(Action::Wait(left_us.div_ceil(1_000) * 1_000))));
        }

        let set = links.map(|links| self.playhead.links(links)).transpose()?;
        match &set {
            Some(set) => {
                if links.is_some_and(|links| links.to.is_none()) {
                    self.check_heal_of_nodes(set);
                }
                self.on_links(set, NamedCommand::Heal)?;
            }
            None => self.playhead.apply(&NamedCommand::HealAll)?,
        }

        let is_healed = |node: &mut MemberId| set.as_ref().is_none_or(|it| it.from.contains(node));
        for node in self.impaired.extract_if(.., is_healed).collect::<Vec<_>>() {
            if let Some(command) = self.repair_command(node)? {
                self.playhead.apply(&command)?;
            }
        }
        let resets = self.playhead.network.heal(set.as_ref(), &self.playhead.cast);
        resets.iter().try_for_each(|command| self.playhead.apply(command))
    }

    /// Warns if `heal A` does more or less than its author may think.
    fn check_heal_of_nodes(&mut self, links: &LinkSet) {
        let (cast, network) = (&self.playhead.cast, &self.playhead.network);
        let down = links
            .from
            .iter()
            .copied()
            .find(|&node| cast[node].condition == Condition::Crashed && !network.affects(node));
        if let Some(node) = down {
            let text = format!("{} is down, and `heal` only repairs links", cast[node].name);
            self.warn(text, Some(Remedy::Replace(Action::Restart(Nodes::named([node])))));
        } else if let Some(other) = network.bystander(links) {
            let text = format!(
                "this also reconnects {} to {}, which is isolated; to repair less, name the links",
                cast.names(&links.from),
                cast[other].name
            );
            self.warn(text, None);
        }
    }

    fn set_clock(&mut self, node: MemberId, change: impl FnOnce(&mut ClockSkew)) -> Result<(), Problem> {
        let clock = self.clocks.entry(node).or_default();
        change(clock);
        let ClockSkew { offset_us, drift_ppm } = *clock;
        self.playhead.apply(&NamedCommand::clock(self.id(node), offset_us, drift_ppm)?)
    }
}
