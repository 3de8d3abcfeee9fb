//! All checks of a run: the lab's oracle, and the client ledger with its judge.
//!
//! Apart from the label of a lost message and the facts that a hint waits for, no text is made while a run is
//! simulated. A step gets its narration when it is looked at. Sweeps collect no facts, and their ledger keeps no recent
//! results.

use std::borrow::Cow;
use std::rc::Rc;

use check::{At, Status, Verdict};
use sim::{Command, Net, NodeId, ParamKey};

use crate::clients::{
    CLIENTS_SERVED, Cause, ClientFlow, ClientLedger, ClientState, Faults, Health, Judge, ServiceReport, Traffic,
};
use crate::commands::distance::{CommandRole, Distances};
use crate::info::RunConfig;
use crate::info::display_options::DisplayOptions;
use crate::info::pace::Pace;
use crate::input::names::Names;
use crate::runtime::causes::{CauseFinder, Extent};
use crate::runtime::typed::{AnyEvent, AnyOutcome, ClientTraits, LabChecks, StepKind, StepSummary, ViewContext};

/// Shows each step to the lab's oracle, then enters it in the client ledger.
#[derive(Clone)]
pub struct Checks {
    causes: CauseFinder,
    clients: ClientTraits,
    keeps_ledger: bool,
    traffic: Traffic,
    ledger: ClientLedger,
    judge: Judge,
    names: check::Names,
    display: DisplayOptions,
}

impl Checks {
    /// Creates the checks for a run that has not started.
    #[must_use]
    pub fn new(run: RunConfig<'_>, names: check::Names, lab: &dyn LabChecks) -> Self {
        let causes = CauseFinder::default();
        let clients = lab.client_traits();
        Self {
            ledger: ClientLedger::new(causes.limits(lab), Pace::of(run.info).window_us),
            causes,
            clients,
            keeps_ledger: clients.has_workload,
            traffic: Traffic::default(),
            judge: Judge::default(),
            names,
            display: DisplayOptions::of(run),
        }
    }

    /// Leaves out what only displays need, for a sweep. A benchmark can leave out the whole ledger.
    #[cfg(not(target_family = "wasm"))]
    pub(crate) const fn simplify_for_sweep(&mut self, keeps_ledger: bool) {
        self.keeps_ledger &= keeps_ledger;
        self.ledger.keeps_history = false;
    }

    pub(crate) const fn ledger(&self) -> &ClientLedger {
        &self.ledger
    }

    /// The noun for the clients' work.
    pub(crate) const fn unit(&self) -> &'static str {
        self.clients.unit
    }

    /// Whether a command would change anything, a display option included.
    pub(crate) fn would_change(&self, command: &Command<()>, lab: &dyn LabChecks) -> bool {
        let would_set =
            |key: ParamKey, value| lab.cluster().would_set(key, value) || self.display.would_set(key, value);
        lab.net().would_change(command, &would_set)
    }

    /// The lengths of the links.
    pub fn distances(&self) -> &Distances {
        &self.causes.distances
    }

    /// The shared part of the view from which the lab builds its displays.
    pub const fn context<'a>(&'a self, names: &'a Names) -> ViewContext<'a> {
        ViewContext { ledger: &self.ledger, names, display: &self.display }
    }

    /// The state of the service at the run's time, if the lab has a workload.
    pub fn service(&self, lab: &dyn LabChecks) -> Option<ServiceReport> {
        if !self.clients.has_workload {
            return None;
        }

        let at = now(lab.net());
        let ledger = self.ledger_at(at.time_us);
        let miss = self.judge.miss_at(&ledger, at, &self.causes.of_outage(lab));

        let find_cause = |flow| self.causes.find(flow, Extent::Failures, lab);
        let report = ServiceReport::new(&ledger, at.time_us, self.clients.unit, miss, &find_cause);
        let report = report.or_cause(&|flow| self.causes.find_far_node(flow, Extent::Failures, lab));
        Some(report.with_faults(|flow| self.faults(lab.net(), &ledger.clients_except(flow.client))))
    }

    /// The state of a node's work, if it has had any: its oldest unfinished work, or else a kind that could not be served now.
    pub(crate) fn client_state(&self, client: NodeId, lab: &dyn LabChecks) -> Option<ClientState> {
        let now_us = lab.net().time_us();
        let ledger = self.ledger_at(now_us);
        let find_cause = |flow| self.causes.find(flow, Extent::Failures, lab);
        let oldest = ledger.waiting(client).next();
        let flow = match oldest {
            Some((_, kind, _)) => ClientFlow { client, kind },
            None => ledger.flows_of(client).min_by_key(|&flow| find_cause(flow).is_none())?,
        };

        // Without a fault, a cause only explains trouble that there is.
        let has_trouble = || self.service(lab).is_some_and(|service| !service.is_normal());
        let cause = find_cause(flow).filter(|cause| !matches!(cause, Cause::Other(_)) || has_trouble());
        let is_long = |waited_us: &u64| *waited_us > ledger.window(now_us).length_us() / 2;
        let waited_us = oldest.map(|(.., began_us)| now_us - began_us).filter(is_long);
        let faults = self.faults(lab.net(), &ledger.clients_except(client));
        Some(ClientState { kind: flow.kind, waited_us, cause, faults })
    }

    /// The present faults, except those of `bystanders` and of unused links.
    pub(crate) fn faults(&self, net: &Net, bystanders: &[NodeId]) -> Faults {
        let disk = |node| self.causes.check_disk(node, net);
        let health = Health::new(net, &disk).allowing(self.distances());
        self.traffic.faults(health, net, bystanders).with_far(self.distances().farthest(net))
    }

    /// The number of acknowledged writes that are lost, if the lab stores data.
    pub fn lost_writes(&self, lab: &dyn LabChecks) -> Option<u64> {
        self.clients.stores_data.then(|| lab.lost_writes())
    }

    /// The values of [`Entry::metrics`](crate::Entry::metrics) at a time that is not before the latest step.
    pub fn metrics(&self, lab: &dyn LabChecks, now_us: u64) -> Vec<u64> {
        let ledger = self.ledger_at(now_us);
        let mut values = lab.metrics(&ledger, now_us);
        if self.clients.has_workload {
            values.extend(ledger.totals().values().into_iter().chain(self.lost_writes(lab)));
        }
        values
    }

    /// The ledger without the work that has timed out since the latest step.
    fn ledger_at(&self, now_us: u64) -> Cow<'_, ClientLedger> {
        let mut ledger = Cow::Borrowed(&self.ledger);
        if ledger.has_expired(now_us) {
            ledger.to_mut().advance(now_us);
            ledger.to_mut().expire();
        }
        ledger
    }
}

/// Following a run.
impl Checks {
    /// Observes the step that the lab has just executed.
    #[inline]
    pub fn observe(&mut self, lab: &mut dyn LabChecks) -> StepSummary {
        let step = lab.observe_oracle();
        if step.kind == StepKind::Command {
            self.observe_command(step, lab);
            return step;
        }
        if !self.keeps_ledger {
            return step;
        }

        if self.ledger.keeps_history && step.has_outcomes {
            self.observe_traffic(lab);
        }
        let previous_us = self.ledger.advance(step.at.time_us);
        let is_io = matches!(step.kind, StepKind::Deliver | StepKind::Synced);
        let io_wait_us = if is_io { step.at.time_us - previous_us } else { 0 };
        self.judge.before_event(&mut self.ledger, step.at, io_wait_us, &self.causes.of_outage(lab));
        lab.observe_clients(&mut self.ledger);

        if step.kind == StepKind::Synced && !self.causes.backlogs.is_empty() {
            self.observe_backlogs(None, lab.net());
        }
        self.judge.after_step(&mut self.ledger, step.at, step.is_idle, &self.causes.of_outage(lab));
        step
    }

    /// Enters a step in the ledger, without the oracle, and without judging the service.
    pub(crate) fn observe_for_probe(&mut self, lab: &mut dyn LabChecks) {
        self.ledger.keeps_history = false;
        self.ledger.advance(lab.net().time_us());
        lab.observe_clients(&mut self.ledger);
    }

    #[inline(never)]
    fn observe_command(&mut self, step: StepSummary, lab: &mut dyn LabChecks) {
        let AnyEvent::Command(command) = lab.cluster().record().event() else { return };
        if self.ledger.keeps_history {
            self.observe_for_displays(&command, step.at, lab);
        }
        if !self.keeps_ledger {
            return;
        }

        self.ledger.advance(step.at.time_us);
        self.judge.before_command(&mut self.ledger, step.at);
        if matches!(
            command,
            Command::Link { .. }
                | Command::Message { .. }
                | Command::Set { .. }
                | Command::Manual(_)
                | Command::HealAll
        ) {
            self.causes.delayed_until_us = Some(step.at.time_us);
        }

        // Most commands of a sweep are on links, and take a short path unless they lose a message.
        let is_on_links = matches!(
            command,
            Command::Cut { .. }
                | Command::Heal { .. }
                | Command::Partition(_)
                | Command::HealAll
                | Command::Link { .. }
        );
        if is_on_links && !step.has_outcomes && self.distances().role() == CommandRole::Own {
            self.ledger.disturb();
        } else {
            self.observe_other_command(&command, lab);
        }

        match command {
            Command::Disk { node, .. } => self.observe_backlogs(Some(node), lab.net()),
            _ if self.causes.backlogs.is_empty() => {}
            _ => self.observe_backlogs(None, lab.net()),
        }
        self.judge.after_step(&mut self.ledger, step.at, step.is_idle, &self.causes.of_outage(lab));
    }

    /// A command that can begin or end work.
    fn observe_other_command(&mut self, command: &Command<()>, lab: &mut dyn LabChecks) {
        let ledger = &mut self.ledger;
        let wanted = |ledger: &ClientLedger| ledger.totals().ended() + ledger.totals().waiting;
        let wanted_before = wanted(ledger);

        lab.observe_clients(ledger);
        match *command {
            Command::Crash(node) if !self.clients.survives_crash => ledger.abandon(node),
            Command::RemoveNode(node) => ledger.abandon(node),
            _ => {}
        }

        let is_request = matches!(command, Command::Request { .. });
        if is_request || matches!(command, Command::Set { .. }) || self.causes.distances.role().is_implied() {
            ledger.set_limits(self.causes.limits(lab));
        }
        if !is_request || wanted(ledger) == wanted_before {
            ledger.disturb();
        }
    }

    fn observe_for_displays(&mut self, command: &Command<()>, at: At, lab: &dyn LabChecks) {
        Rc::make_mut(&mut self.causes.distances).observe(command, lab.net());
        if let Command::Set { key, value } = *command {
            self.display.set(key, value);
        }
        if matches!(command, Command::Set { .. } | Command::Manual(_)) {
            self.ledger.restart_window(at.time_us);
        }
        if self.keeps_ledger {
            self.observe_traffic(lab);
        }
    }

    /// Notes the links on which a fault may have hit a message.
    #[inline(never)]
    fn observe_traffic(&mut self, lab: &dyn LabChecks) {
        let may_be_delayed = self.causes.delayed_until_us.is_some();
        if !may_be_delayed && !lab.outcome_kinds().has_losses {
            return;
        }

        for outcome in lab.cluster().record().outcomes() {
            match outcome {
                AnyOutcome::Lost { id, .. } => self.traffic.record(id.from, id.to),
                AnyOutcome::Sent { id, .. } if may_be_delayed => self.traffic.record(id.from, id.to),
                _ => {}
            }
        }
    }

    #[cold]
    fn observe_backlogs(&mut self, changed: Option<NodeId>, net: &Net) {
        if self.causes.backlogs.update(changed, net) {
            self.ledger.disturb();
        }
    }
}

/// For sweeps, which look only for violations. [`Checks::service`] has the full verdict on `clients-served`.
impl Checks {
    /// Whether the oracle or the judge has found a violation.
    #[inline]
    pub(crate) fn violated(&self, lab: &dyn LabChecks) -> bool {
        lab.violated() || self.judge.miss().is_some()
    }

    pub(crate) fn verdicts(&self, lab: &dyn LabChecks) -> Vec<Verdict> {
        let mut verdicts = lab.verdicts(lab.net().time_us());
        if let Some(miss) = self.judge.miss() {
            let evidence = Some(miss.evidence(&self.names));
            verdicts.push(Verdict {
                property: CLIENTS_SERVED,
                status: Status::Violated,
                evidence,
                basis: String::new(),
            });
        }
        verdicts
    }

    /// Judges the service at the end of a run, which may be later than its last step.
    pub(crate) fn finish(&mut self, lab: &dyn LabChecks) {
        let at = now(lab.net());
        self.ledger.advance(at.time_us);
        self.judge.review(&mut self.ledger, at, &self.causes.of_outage(lab));
    }
}

const fn now(net: &Net) -> At {
    At { step: net.step_count(), time_us: net.time_us() }
}
