//! A run that a session plays, with all its observers.

use std::rc::Rc;

use sim::simulation::{Seekable, Simulation};
use sim::{Command, Net, NodeId, Stamped};
use view::scene::{MessageLabel, Scene};

use super::checked_run::CheckedRun;
use super::request_log::RequestLog;
use super::tracker::{LatestStep, Tracker};
use crate::clients::{METRICS, ServiceReport};
use crate::definition::RunConfig;
use crate::facts::common::Sources;
use crate::facts::{Facts, FollowedRequest, Harm};
use crate::info::hints::Progress;
use crate::info::pace::Pace;
use crate::info::verdict::VerdictState;
use crate::info::{LabInfo, VariantKind};
use crate::input::names::Names;
use crate::runtime::checks::Checks;
use crate::runtime::typed::{AnyCluster, AnyLab, AnyMessage, AnyOp, AnySetup, StepKind, StepSummary, ViewContext};

/// The two sets of names of a run's nodes.
#[derive(Clone, Copy)]
pub struct Vocabulary<'a> {
    /// The names from which scenes are built: the author's, or else the ids.
    pub short: &'a Names,
    /// The names for sentences.
    pub shown: &'a Names,
}

/// A checked run with its scene model, and the tracker that every lab has.
#[derive(Clone)]
pub(super) struct ShownRun {
    checked: CheckedRun,
    pub tracker: Tracker,
    pub info: &'static LabInfo,
    /// The names of the initial nodes.
    pub names: Rc<Names>,
    /// The user's latest request.
    request: Option<FollowedRequest>,
    pub requests: RequestLog,
    /// The earliest time for the next look at a hint's evidence, in µs.
    evidence_due_us: u64,
}

impl ShownRun {
    /// Creates a run whose first steps boot its nodes.
    pub fn new(run: RunConfig<'_>, setup: Box<dyn AnySetup>, seed: u64) -> Self {
        // Hints describe the correct variant without sites, so other runs get none.
        let has_hints = run.variant.kind == VariantKind::Correct && run.sites().is_empty();
        let hints = if has_hints { run.info.guide.hints } else { &[] };
        let tracker = Tracker::new(Progress::new(run.info.guide.actions, hints, setup.fault_model().servers));
        let names = Rc::new(Names::from(setup.names().clone()));

        let mut checked = CheckedRun::new(run, setup, seed);
        checked.lab.show(run);
        Self {
            checked,
            tracker,
            info: run.info,
            names,
            request: None,
            requests: RequestLog::default(),
            evidence_due_us: 0,
        }
    }

    pub fn lab(&self) -> &dyn AnyLab {
        &*self.checked.lab
    }

    pub const fn checks(&self) -> &Checks {
        &self.checked.checks
    }

    pub const fn context<'a>(&'a self, names: &'a Names) -> ViewContext<'a> {
        self.checks().context(names)
    }

    /// A message's label on the stage, where routine traffic has none.
    pub fn stage_label(&self, msg: &dyn AnyMessage, names: &Names) -> Option<MessageLabel> {
        stage_label(self.lab(), msg, names)
    }

    /// Collects the facts of the present moment.
    pub fn facts(&self, names: Vocabulary<'_>) -> Facts {
        self.facts_with_scene(names, &self.lab().scene(self.context(names.short)))
    }

    /// Like [`Self::facts`], given the scene of the present moment.
    pub fn facts_with_scene(&self, names: Vocabulary<'_>, scene: &Scene) -> Facts {
        let lab = self.lab();
        let net = lab.net();
        let time_us = net.time_us();
        let context = self.context(names.shown);
        let ledger = context.ledger;
        let service = self.checks().service(lab);

        let to_state =
            |verdict: check::Verdict| VerdictState { suspended: lab.suspension(&verdict.property), ..verdict.into() };
        let verdicts: Vec<VerdictState> = lab.verdicts(time_us).into_iter().map(to_state).collect();
        let violations = verdicts.iter().filter(|verdict| verdict.status == "violated").count();
        let harm = Harm {
            violations: violations + usize::from(service.as_ref().is_some_and(ServiceReport::is_violated)),
            lost_writes: self.checks().lost_writes(lab).unwrap_or(0),
            damage: lab.damage(context),
        };

        let mut findings = lab.findings(context).unwrap_or_default();
        let sources = Sources {
            info: self.info,
            names: names.shown,
            net,
            scene,
            callout: &|| lab.callout(self.context(names.short)),
            ledger,
            service: service.as_ref(),
            harm: &harm,
            request: self.request,
            latest: self.requests.states().last().copied(),
        };
        sources.complete(&mut findings);

        let metric_names = self.info.metrics.iter().copied().chain(METRICS);
        Facts {
            time_us,
            findings,
            headlines: scene.headlines.clone(),
            verdicts,
            metrics: metric_names.zip(self.checks().metrics(lab, time_us)).collect(),
            leaders: self.tracker.leaders(net),
            roles: roles(scene, net),
            cause: service.and_then(|service| service.cause),
            totals: *ledger.totals(),
            unit: self.checks().unit(),
            latency_us: ledger.recent().latencies_us.within(ledger.window(time_us)).mean(),
            request: self.request,
            harm,
            lost_messages: self.tracker.lost_messages,
            hints_reached: self.tracker.progress().casts.len(),
        }
    }

    /// Shows a step that has been checked to the other observers.
    fn observe(&mut self, summary: StepSummary) {
        let CheckedRun { lab, checks, .. } = &mut self.checked;
        let command = if summary.kind == StepKind::Command { lab.cluster().record().command() } else { None };
        let step = LatestStep { at: summary.at, command: command.as_ref(), outcomes: lab.outcome_kinds() };

        self.tracker.role = checks.distances().role();
        self.tracker.observe_adherence(step, &**lab, self.info, &self.names, checks);
        self.tracker.observe(step, &**lab);
        lab.observe_scene(checks.context(&self.names));

        if let Some(Command::Request { node, .. }) = command {
            self.request = FollowedRequest::begun(checks.ledger(), node, step.at.step, step.at.time_us);
        }
        if let Some(request) = &mut self.request {
            request.observe(checks.ledger(), step.at.step);
        }
        self.requests.observe(step, &**lab, self.request);

        let progress = self.tracker.progress();
        if progress.triggered.is_some() && progress.departure.is_none() && step.at.time_us >= self.evidence_due_us {
            self.check_evidence(step.at);
        }

        if step.outcomes.has_losses || summary.kind == StepKind::Vanish {
            let lab = &*self.checked.lab;
            self.tracker.observe_losses(lab, &|msg| Some(stage_label(lab, msg, &self.names)?.text));
        }
    }

    /// Checks the evidence of a hint that has been triggered. Facts are costly, so it does so a few times a second on screen,
    /// and only for as long as the guide waits.
    #[cold]
    fn check_evidence(&mut self, at: check::At) {
        self.evidence_due_us = at.time_us + Pace::of(self.info).key_moment_us;
        let names = self.names.with_added(self.net().machine_count().saturating_sub(self.names.len()) as u32);
        let facts = self.facts(Vocabulary { short: &names, shown: &names });
        if self.tracker.progress().next_evidence().is_some_and(|evidence| evidence.holds(&facts)) {
            self.tracker.conclude(at.step, at.time_us);
        }
    }
}

impl Simulation for ShownRun {
    type Op = AnyOp;

    fn net(&self) -> &Net {
        self.checked.net()
    }

    fn applied(&self) -> usize {
        self.checked.applied()
    }

    fn next_event_us(&mut self) -> Option<u64> {
        self.checked.next_event_us()
    }

    fn step(&mut self, commands: &[Stamped<AnyOp>], horizon_us: u64) -> bool {
        let Some(step) = self.checked.checked_step(commands, horizon_us) else { return false };
        self.observe(step);
        true
    }

    fn idle_until(&mut self, time_us: u64) {
        self.checked.idle_until(time_us);
    }
}

impl Seekable for ShownRun {
    type Replay = Box<dyn AnyCluster>;

    fn replay(&self) -> Box<dyn AnyCluster> {
        self.lab().cluster().boxed_clone()
    }

    fn extra_work(&self) -> u64 {
        self.lab().extra_work()
    }

    fn keyframe_bytes(&self) -> usize {
        self.lab().cluster().keyframe_bytes()
    }

    fn bytes_estimate(&self) -> usize {
        let cluster = self.lab().cluster();
        size_of::<Self>() + size_of_val(self.lab()) - size_of_val(cluster) + cluster.bytes_estimate()
    }
}

fn stage_label(lab: &dyn AnyLab, msg: &dyn AnyMessage, names: &Names) -> Option<MessageLabel> {
    lab.label(msg, names).filter(|label| !label.is_routine)
}

fn roles(scene: &Scene, net: &Net) -> Vec<(NodeId, &'static str)> {
    let role = |node: NodeId| scene.card(node.index()).map_or(scene.default_role, |card| card.role);
    net.node_ids().filter(|&node| net.is_up(node)).map(|node| (node, role(node))).collect()
}
