//! A run in progress, with typed access to its world and oracle.

use std::rc::Rc;

use check::{Oracle, Property, Status, Verdict};
use lab::Entry;
use lab::clients::ServiceReport;
use lab::cmd::{LabCommand, Resolver};
use lab::commands::ADDED_MAX;
use lab::commands::ops;
use lab::definition::{Lab, LabContext, Setup};
use lab::input::names::Names;
use lab::runtime::checks::Checks;
use lab::runtime::typed::TypedLab;
use serde_json::Value;
use session::Run;
use sim::simulation::Simulation;
use sim::{Command, NodeId, Protocol, Record, Stamped, World};

use crate::mutant::Mutation;
use crate::proof::witness;

type Op<L> = <<L as Lab>::Protocol as Protocol>::Op;

/// A lab's protocol running under its real oracle. [`Scenario`](crate::Scenario) starts one.
///
/// Every method panics on a name or id that the lab does not have.
pub struct Trial<L: Lab> {
    entry: &'static Entry,
    names: Names,
    scheduled: Vec<Stamped<Op<L>>>,
    lab: TypedLab<L>,
    checks: Checks,
    mutation: Option<Mutation<L::Protocol>>,
    /// The time of the verdicts. Only hand-built steps move it past the world's time.
    now_us: u64,
}

impl<L: Lab> Trial<L> {
    #[track_caller]
    pub(crate) fn new(run: &Run, setup: Setup<L>) -> Self {
        let ids = setup.names.clone();
        let boots = setup.cluster.nodes;
        let lab = TypedLab::new(setup, run.seed);
        let checks = Checks::new(run.config(), ids.clone(), &lab);

        let mut trial =
            Self { entry: run.entry, names: ids.into(), scheduled: Vec::new(), lab, checks, mutation: None, now_us: 0 };
        for _ in 0..boots {
            trial.step(0);
        }
        for Stamped { at_us, after, command } in run.commands.iter().cloned() {
            trial.scheduled.push(Stamped { at_us, after, command: trial.read_op(command) });
        }
        trial
    }

    /// Runs every event and scheduled command up to a time in ms.
    pub fn run_until_ms(&mut self, time_ms: u64) -> &mut Self {
        self.run_until_us(time_ms * 1_000)
    }

    /// Runs every event and scheduled command up to a time in µs.
    pub fn run_until_us(&mut self, time_us: u64) -> &mut Self {
        while self.step(time_us) {}
        if time_us > self.world().time_us() {
            self.lab.cluster.idle_until(time_us);
        }
        self.now_us = self.lab.cluster.world.time_us();
        self
    }

    /// Runs step by step until `done` holds, and panics if that takes past `limit_ms`.
    #[track_caller]
    pub fn run_until(&mut self, limit_ms: u64, done: impl Fn(&Self) -> bool) -> &mut Self {
        while !done(self) {
            assert!(self.step(limit_ms * 1_000), "not done after {limit_ms} ms");
            self.now_us = self.lab.cluster.world.time_us();
        }
        self
    }

    /// Applies a command now.
    #[track_caller]
    pub fn apply(&mut self, command: impl Into<LabCommand>) -> &mut Self {
        let command = self.resolve(&command.into());
        self.lab.cluster.command(command);
        self.check_latest_step();
        self
    }

    /// Applies a command that the oracle does not observe, so that the protocol gets the blame for its effects.
    #[track_caller]
    pub fn apply_unobserved(&mut self, command: impl Into<LabCommand>) -> &mut Self {
        let command = self.resolve(&command.into());
        self.lab.cluster.command(command);
        self
    }

    /// Alters every later record before the oracle sees it.
    pub fn tamper(&mut self, mutate: impl Fn(&mut Record<L::Protocol>, &World<L::Protocol>) + 'static) -> &mut Self {
        self.mutation = Some(Rc::new(mutate));
        self
    }

    /// The current time, in µs.
    pub fn time_us(&self) -> u64 {
        self.now_us
    }

    /// The cluster.
    pub fn world(&self) -> &World<L::Protocol> {
        &self.lab.cluster.world
    }

    /// The oracle.
    pub fn oracle(&self) -> &L::Oracle {
        &self.lab.oracle
    }

    /// The state of the service, with the verdict on `clients-served`.
    #[track_caller]
    pub fn service(&self) -> ServiceReport {
        self.checks.service(&self.lab).expect("a lab with a workload")
    }

    /// The state of the service in a sentence, as the summary has it.
    #[track_caller]
    pub fn service_text(&self) -> String {
        self.service().describe(&self.names)
    }

    /// The argument of a lab's pane functions.
    pub fn context(&self) -> LabContext<'_, L> {
        self.lab.context(self.checks.context(&self.names))
    }

    /// The id of a node.
    #[track_caller]
    pub fn id(&self, name: &str) -> NodeId {
        self.names.with_added(ADDED_MAX).find(name).expect("a node of the lab")
    }

    /// The state of a node that is up.
    #[track_caller]
    pub fn node(&self, name: &str) -> &L::Protocol {
        let Some(node) = self.world().node(self.id(name)) else { panic!("{name} is down") };
        node
    }

    /// The visible state of a node that is up: [`Lab::detail`].
    #[track_caller]
    pub fn detail(&self, name: &str) -> Value {
        L::detail(self.node(name), &self.names)
    }

    /// The value of a metric.
    #[track_caller]
    pub fn metric(&self, id: &str) -> u64 {
        let known = self.entry.metrics();
        let Some(index) = known.iter().position(|known| *known == id) else { panic!("no metric {id} in {known:?}") };
        self.checks.metrics(&self.lab, self.now_us)[index]
    }

    /// The values of several metrics.
    pub fn metrics<const N: usize>(&self, ids: [&str; N]) -> [u64; N] {
        ids.map(|id| self.metric(id))
    }

    /// The verdicts on the lab's own properties. [`Trial::service`] has the one on `clients-served`.
    pub fn verdicts(&self) -> Vec<Verdict> {
        witness(self.oracle().verdicts(self.now_us))
    }

    /// The verdict on one property.
    #[track_caller]
    pub fn verdict(&self, property: &Property) -> Verdict {
        self.verdicts().into_iter().find(|verdict| verdict.property == *property).expect("a property of the lab")
    }

    /// The status of one property.
    #[track_caller]
    pub fn status(&self, property: &Property) -> Status {
        self.verdict(property).status
    }

    /// The ids of the violated properties.
    pub fn violated(&self) -> Vec<&'static str> {
        self.violations().map(|verdict| verdict.property.id).collect()
    }

    /// Asserts that a property is violated, and returns the reason.
    #[track_caller]
    pub fn violation(&self, property: &Property) -> String {
        let verdict = self.verdict(property);
        assert_eq!(verdict.status, Status::Violated, "{verdict:?}");
        verdict.evidence.expect("a violation has evidence").reason
    }

    /// Asserts that no property is violated.
    #[track_caller]
    pub fn assert_no_violation(&self) -> &Self {
        let violations: Vec<Verdict> = self.violations().collect();
        assert!(violations.is_empty(), "expected no violation, found {violations:#?}");
        self
    }

    /// Why the premise of a property does not hold, if its check is suspended.
    pub fn suspension(&self, property: &Property) -> Option<&'static str> {
        self.oracle().suspension(property)
    }

    /// The ids of the properties whose premise does not hold.
    pub fn suspended(&self) -> Vec<&'static str> {
        let properties = self.verdicts().into_iter().map(|verdict| verdict.property);
        properties.filter(|property| self.suspension(property).is_some()).map(|property| property.id).collect()
    }

    fn violations(&self) -> impl Iterator<Item = Verdict> {
        self.verdicts().into_iter().filter(|verdict| verdict.status == Status::Violated)
    }

    #[track_caller]
    pub(crate) fn resolve(&self, command: &LabCommand) -> Command<Op<L>> {
        let names = self.names.with_added(ADDED_MAX);
        self.read_op(command.resolve(&Resolver::new(self.entry.info.params, &names)).expect("a valid command"))
    }

    #[track_caller]
    fn read_op(&self, command: Command<Value>) -> Command<Op<L>> {
        let names = self.names.with_added(ADDED_MAX);
        command.try_map_op(|op| ops::read(&op, &names, self.entry.info.ops)).expect("an operation of the lab")
    }

    /// Applies a command to the world alone.
    pub(crate) fn change_world(&mut self, command: &Command<Op<L>>) {
        self.lab.cluster.command(command.clone());
    }

    /// Shows the oracle a record that the world did not produce.
    pub(crate) fn observe(&mut self, record: &Record<L::Protocol>) {
        self.lab.cluster.record = record.clone();
        self.check_latest_step();
    }

    fn step(&mut self, horizon_us: u64) -> bool {
        let has_stepped = self.lab.cluster.step(&self.scheduled, horizon_us);
        if has_stepped {
            self.check_latest_step();
        }
        has_stepped
    }

    /// Passes the latest record to the checks, through the mutation if there is one.
    fn check_latest_step(&mut self) {
        if let Some(mutate) = &self.mutation {
            mutate(&mut self.lab.cluster.record, &self.lab.cluster.world);
        }
        self.checks.observe(&mut self.lab);
    }

    /// Advances the time of the verdicts, but not that of the world.
    #[track_caller]
    pub(crate) fn skip_to_us(&mut self, time_us: u64) {
        assert!(time_us >= self.now_us, "time runs backwards");
        self.now_us = time_us;
    }
}
