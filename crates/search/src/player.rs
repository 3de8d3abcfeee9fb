//! Plays a reactive plan. Its moves become ordinary commands, so a hit replays without the plan.

use check::FaultKind;
use check::sweep::Picks;
use serde_json::Value;
use sim::random::{Domain, Stream};
use sim::{Command, MessageId, NodeId, Stamped};

use crate::coverage::{Coverage, Event, Visit};
use crate::plan::{Fault, Move, Plan, Target};
use crate::replay::{RunOutcome, pick, result};
use crate::space::{RequestSamples, Space, choose};
use lab::InputError;
use lab::commands::ADDED_MAX;
use lab::input::names::Names;
use lab::runtime::erased::{Core, Opened};
use session::run::Run;

/// The number of requests in a probe.
const PROBES: usize = 12;

struct Player<'a> {
    space: &'a Space,
    core: Core,
    names: Names,
    /// Scheduled commands, mostly repairs, ordered by time.
    pending: Vec<Stamped<Value>>,
    picks: Picks,
    coverage: Coverage,
    moves: usize,
    /// The node at which the latest trigger fired.
    triggering: NodeId,
}

/// Plays a plan until the first violation. As in a blind sweep, all faults are repaired when the
/// model's chaos phase ends.
pub(crate) fn play(plan: &Plan, space: &Space) -> Result<(RunOutcome, Vec<Visit>), InputError> {
    let run = Run { seed: plan.seed, ..space.run.clone() };
    let Opened { core, names, .. } = (run.entry.open)(run.config(), run.seed, &[])?;
    let (pending, picks, coverage) = (Vec::new(), Picks::default(), Coverage::default());
    let mut player = Player {
        space,
        core,
        names: names.with_added(ADDED_MAX),
        pending,
        picks,
        coverage,
        moves: 0,
        triggering: NodeId(0),
    };
    let (chaos_us, horizon_us) = (space.model.chaos_us, space.model.horizon_us);
    let patience_us = chaos_us / 5;
    let (mut tail_us, mut full_length) = (patience_us * 3 / 4, plan.full_length);
    for next in &plan.moves {
        if next.trigger.is_some() && !player.run_until(chaos_us.min(player.now_us() + patience_us), next.trigger)? {
            // An event that stops recurring after all faults are repaired suggests a stuck system.
            let stopped = next.trigger == player.coverage.trigger && player.core.spans().count_in_charge() == 0;
            full_length |= stopped && player.pending.is_empty() && player.moves > 2;
            tail_us = 0;
            break;
        }
        if next.delay_us > 0 {
            player.run_until(chaos_us.min(player.now_us() + next.delay_us), None)?;
        }
        if player.now_us() >= chaos_us {
            break;
        }
        player.apply_move(next)?;
        if next.fault.is_some_and(Fault::has_delayed_effect) {
            player.run_until(chaos_us.min(player.now_us() + next.length_us), None)?;
        }
    }
    player.run_until(horizon_us.min(player.now_us() + tail_us), None)?;
    if full_length {
        player.repair()?;
        player.run_until(horizon_us, None)?;
    }
    Ok((result(&run, &player.core, &names), player.coverage.visits))
}

impl Player<'_> {
    fn now_us(&self) -> u64 {
        self.core.net().time_us()
    }

    fn observe(&mut self) -> Option<(NodeId, Event)> {
        self.coverage.observe(&self.core, &self.names, self.space, self.moves)
    }

    /// Runs until `end_us`, the trigger or a violation, whichever comes first. Returns whether the
    /// trigger fired.
    fn run_until(&mut self, end_us: u64, trigger: Option<Event>) -> Result<bool, InputError> {
        while !self.core.violated() {
            let due_us = self.pending.first().map(|next| next.at_us).filter(|&at_us| at_us <= end_us);
            if self.core.step_until(due_us.unwrap_or(end_us)) {
                if let Some((node, _)) = self.observe().filter(|&(_, event)| Some(event) == trigger) {
                    (self.triggering, self.coverage.trigger) = (node, trigger);
                    return Ok(true);
                }
                continue;
            }
            self.core.settle(due_us.unwrap_or(end_us));
            if due_us.is_none() {
                break;
            }
            let next = self.pending.remove(0);
            self.apply(next.command)?;
        }
        Ok(false)
    }

    fn apply(&mut self, mut command: Command<Value>) -> Result<(), InputError> {
        if let Command::Message { id, .. } = &mut command {
            *id = pick(&mut self.picks, &self.core, *id);
            if *id == MessageId::NONE {
                return Ok(());
            }
        }
        if !self.core.violated() {
            self.core.apply(command, &self.names, self.space.run.entry.info)?;
            self.observe();
        }
        Ok(())
    }

    fn repair(&mut self) -> Result<(), InputError> {
        std::mem::take(&mut self.pending).into_iter().try_for_each(|next| self.apply(next.command))
    }

    fn apply_move(&mut self, next: &Move) -> Result<(), InputError> {
        let (space, now_us) = (self.space, self.now_us());
        let random = &mut Stream::new(next.details, Domain::Faults, 0);
        let any = NodeId(random.range(0, u64::from(space.model.servers) - 1) as u32);
        let target = match next.target {
            Target::Triggering => self.triggering,
            Target::Leader => self.core.spans().in_charge()[1].map_or(any, |(node, _)| node),
            Target::Random => any,
        };
        self.moves += 1;
        if next.repairs {
            self.repair()?;
        }
        for stamped in
            fault_commands(next, if target.0 < space.model.servers { target } else { any }, now_us, space, random)
        {
            if stamped.at_us == now_us {
                self.apply(stamped.command)?;
            } else {
                self.pending.insert(self.pending.partition_point(|other| other.at_us <= stamped.at_us), stamped);
            }
        }
        if next.probes {
            return self.probe(target, random);
        }
        let (operation, count) = next.requests;
        let Some(requests) = space.requests.get(operation) else { return Ok(()) };
        (0..count).try_for_each(|_| self.request(requests, target, random))
    }

    /// Sends client requests alternately to the oldest and the newest leader.
    fn probe(&mut self, target: NodeId, random: &mut Stream) -> Result<(), InputError> {
        let Space { model, requests, .. } = self.space;
        let operations: Vec<_> = requests.iter().filter(|requests| requests.is_client_op).collect();
        for index in 1..=PROBES {
            let Some(requests) = choose(&operations, random) else { break };
            self.request(requests, self.core.spans().in_charge()[index % 2].map_or(target, |(node, _)| node), random)?;
            self.run_until(model.chaos_us.min(self.now_us() + model.chaos_us / 1_000), None)?;
        }
        Ok(())
    }

    /// Sends a request to the target, or to another node if sweeps never send this operation to the
    /// target.
    fn request(&mut self, requests: &RequestSamples, target: NodeId, random: &mut Stream) -> Result<(), InputError> {
        let node = requests.nodes.iter().find(|&&node| node == target).or(choose(&requests.nodes, random));
        match node.filter(|node| node.0 < self.space.nodes).zip(choose(&requests.ops, random)) {
            Some((&node, op)) => self.apply(Command::Request { node, op: op.clone() }),
            None => Ok(()),
        }
    }
}

/// Returns the commands that inject and repair a move's faults at `target`.
fn fault_commands(next: &Move, target: NodeId, now_us: u64, space: &Space, random: &mut Stream) -> Vec<Stamped<Value>> {
    let Some(fault) = next.fault else { return Vec::new() };
    let Space { model, nodes, .. } = space;
    let length_us = if fault == Fault::PartialSend { model.chaos_us / 100 } else { next.length_us };
    let span_us = (now_us, model.chaos_us.min(now_us + length_us));
    let others = |below: u32| (0..below).map(NodeId).filter(|&node| node != target).collect::<Vec<_>>();
    let reboot =
        |node, at_us| [Command::Crash(node), Command::Restart(node)].map(|command| Stamped::at(at_us, command));
    let mut commands = Vec::new();
    let mut push = |start, end| commands.extend([Stamped::at(span_us.0, start), Stamped::at(span_us.1, end)]);
    if next.drifts && model.kinds.contains(&FaultKind::ClockDrift) {
        let drift_ppm = model.drift_ppm_max as i32 * if random.happens(500_000) { 1 } else { -1 };
        for node in (0..model.servers).map(NodeId) {
            let clock = |drift_ppm| Command::Clock { node, offset_us: 0, drift_ppm };
            push(clock(if node == target { drift_ppm } else { -drift_ppm }), clock(0));
        }
    }
    match fault {
        Fault::Isolate(companions) => {
            // If the model allows single links to fail, let clients reach both sides.
            let mut rest = others(if model.kinds.contains(&FaultKind::Cut) { model.servers } else { *nodes });
            let mut side = vec![target];
            while side.len() <= companions as usize && rest.len() > 1 {
                side.push(rest.remove(random.range(0, rest.len() as u64 - 1) as usize));
            }
            if !rest.is_empty() {
                push(Command::Partition(vec![side, rest]), Command::HealAll);
            }
        }
        Fault::CutLinks | Fault::PartialSend => {
            let mut lost = others(*nodes);
            lost.retain(|_| random.happens(600_000));
            if !lost.is_empty() {
                push(Command::Partition(vec![vec![target], lost]), Command::HealAll);
            }
            if fault == Fault::PartialSend {
                commands.extend(reboot(target, span_us.1));
            }
        }
        Fault::Crash => push(Command::Crash(target), Command::Restart(target)),
        Fault::Reboot => commands.extend(reboot(target, now_us)),
        Fault::PowerCut => {
            push(Command::Crash(target), Command::Restart(target));
            commands.extend(others(model.servers).into_iter().flat_map(|node| reboot(node, now_us)));
        }
        Fault::HoldInbound => {
            for from in others(model.servers) {
                push(
                    Command::Hold { from, to: target, both: false },
                    Command::Release { from, to: target, both: false },
                );
            }
        }
        Fault::Pause => push(Command::Pause(target), Command::Resume(target)),
        Fault::Compound(fault) => {
            model.push_compound_fault(fault, target, &space.cluster, span_us, random, &mut commands)
        }
        Fault::Blind(kind) => model.push_fault(kind, *nodes, span_us, random, &mut commands),
    }
    commands
}
