//! What labs about atomic commitment have in common: transfers between accounts, locks, and a coordinator to cut off.

#[cfg(test)]
mod tests;

use std::marker::PhantomData;
use std::ops::Deref;

use check::Oracle;
use lab::prelude::*;
use sim::Set;

use super::{COORDINATOR, Commitment, CoordinatorLog, Msg, Note, Timer, Tx, Witness, panes, words};

/// What a lab about atomic commitment fills in as its protocol has something else to say.
pub(crate) const BASE: LabInfo =
    LabInfo {
        family: "Transactions and coordination",
        ops: &[op("transfer", "Transfer", "The coordinator moves money from one account to each of the others.").with(
            &[node("From", "n2"), nodes("To", &["n3", "n4"], 8), ops::number("Amount for each", 10, (1, 1_000))],
        )],
        metrics: Witness::METRICS,
        speed: 0.02,
        roles: Some(&Roles {
            holder: "coordinator",
            holds: "coordinates",
            seeker: "account in doubt",
            seeks: "in doubt",
            number: "transaction",
            turning: "Vote",
        }),
        lenses: lab::lenses![
            LensKind::Pane(&panes::TRANSACTIONS),
            LensKind::Pane(&panes::LOCKS),
            LensKind::Pane(&panes::DISKS)
        ],
        opening_lenses: &[LensKind::Pane(&panes::TRANSACTIONS), LensKind::Pane(&panes::LOCKS), LensKind::Checks],
        ..LabInfo::BASE
    };

/// How many accounts there are.
pub(crate) const PARTICIPANTS: ParamInfo = params::number("participants", "Participants", 4, (2, 8), "");

/// How often the coordinator begins a transaction of its own accord.
pub(crate) const TRANSFERS: ParamInfo =
    live(params::number("transfer-every-ms", "Transfer interval (0 = off)", 120, (0, 60_000), "ms"));

/// How long anybody waits before he does something about it.
pub(crate) const TIMEOUT: ParamInfo = params::number("timeout-ms", "Timeout", 150, (10, 10_000), "ms");

/// How long before the first transaction a lab opens, in µs.
const OPENING_LEAD_US: u64 = 10_000;

/// A protocol with what its lab shows of it and no other does.
pub(crate) trait Staged: Commitment {
    /// Its oracle: the witness, and what the protocol promises besides.
    type Oracle: Oracle<Self> + Deref<Target = Witness>;

    /// Its oracle before the first step, for a run that claims to survive these faults.
    fn oracle(names: check::Names, faults: &FaultModel) -> Self::Oracle;

    /// What it claims to survive.
    fn fault_model(config: &Self::Config) -> FaultModel;

    /// What a node does about a transaction that it has no outcome of, in a word or two: `locked`. Empty for a coordinator
    /// that counts votes.
    fn state(&self, tx: Tx) -> &'static str;

    /// Whether the node is in charge.
    fn leads(&self) -> bool {
        self.log().is_some()
    }

    /// What else there is of a participant's state as data, in documented fields.
    fn detail(&self) -> Vec<(&'static str, Value)>;
}

/// The lab of a protocol.
pub(crate) struct CommitLab<P>(PhantomData<P>);

impl<P: Staged> Lab for CommitLab<P> {
    type Protocol = P;
    type Oracle = P::Oracle;

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        let config = super::Config { bugs: run.bugs(), ..run.config() };
        let names = check::Names::servers(config.participants + 1);
        let fault_model = P::fault_model(&config);
        let oracle = P::oracle(names.clone(), &fault_model);
        let mut layout = layout::fan(config.participants as usize + 1);
        // Room above the coordinator for its crown and its decision.
        layout[0].y += 20;
        Setup { fault_model, ..Setup::new(names, config, oracle, layout) }
    }

    fn decorate_stage(world: &World<P>, _: &Names, stage: &mut Stage) {
        for (id, node) in world.node_ids().zip(&mut stage.nodes) {
            node.in_charge = world.node(id).map_or(id == COORDINATOR, P::leads);
            let Some(state) = world.node(id) else { continue };
            match state.log() {
                Some(log) => dress_coordinator(log, |tx| state.state(tx), node),
                None => dress_participant(state, node),
            }
        }
    }

    fn message_look(msg: &Msg) -> (MessageShape, Option<u32>) {
        let shape = match msg {
            Msg::Prepare { .. } | Msg::DecisionRequest { .. } | Msg::Elect { .. } | Msg::StateRequest { .. } => {
                MessageShape::Triangle
            }
            Msg::PreCommit { .. } => MessageShape::Circle,
            Msg::Vote { yes: true, .. } | Msg::Decision { commit: true, .. } => MessageShape::Diamond,
            Msg::Vote { yes: false, .. } | Msg::Decision { commit: false, .. } => MessageShape::Square,
            Msg::Ack { .. } | Msg::InDoubtToo { .. } | Msg::PreCommitted { .. } | Msg::Recovered { .. } => {
                MessageShape::Ring
            }
        };
        (shape, hue(msg.tx()))
    }

    /// For the coordinator: `newest`, and the `open` transactions with their `outcome` (none before there is one) and
    /// who is `missing`. For a participant: `balance`, what it has `prepared`, `outcomes`, and what its protocol adds.
    fn detail(node: &P, names: &Names) -> Value {
        if let Some(CoordinatorLog { records, missing, .. }) = node.log() {
            let open = records.open.iter().map(|(tx, open)| {
                let missing = missing.get(tx).into_iter().flatten().map(|&node| names.of(node));
                let (does, outcome) = (words::changes(&open.parts, names), open.outcome.map(outcome));
                (title(tx), json!({"does": does, "outcome": outcome, "missing": missing.collect::<Vec<_>>()}))
            });
            return json!({"newest": records.newest, "open": open.collect::<Map<_, _>>()});
        }
        let Some(account) = node.account() else { return Value::Null };
        let outcomes = account.outcomes.iter().map(|(tx, &commit)| (title(tx), outcome(commit).into()));
        let mut detail = json!({
            "balance": account.balance,
            "prepared": account.prepared.keys().map(title).collect::<Vec<_>>(),
            "outcomes": outcomes.collect::<Map<_, Value>>(),
        });
        node.detail().into_iter().for_each(|(key, value)| detail[key] = value);
        detail
    }

    fn narrate(record: &Record<P>, names: &Names) -> Narration {
        words::tell(record, names)
    }

    fn role_change(note: &Note) -> Option<RoleChange> {
        match note {
            Note::Prepared { tx } | Note::InDoubt { tx } => Some(RoleChange::Seeks(*tx)),
            Note::TookOver { tx } => Some(RoleChange::Holds(*tx)),
            Note::Decided { .. } => Some(RoleChange::Ends),
            _ => None,
        }
    }

    fn metrics(oracle: &P::Oracle) -> Vec<u64> {
        oracle.metrics()
    }

    fn opening_us(world: &World<P>) -> u64 {
        before_first(world, OPENING_LEAD_US, |_, timer| timer == Timer::Workload)
    }

    fn pane(id: &str, look: LabContext<'_, Self>, _ask: &PaneAsk) -> Pane {
        if id == panes::TRANSACTIONS.id {
            panes::transactions(look)
        } else if id == panes::DISKS.id {
            panes::disks(look)
        } else {
            panes::locks(look)
        }
    }
}

/// What people call a transaction.
pub(crate) fn title(tx: &Tx) -> String {
    format!("T{tx}")
}

const fn outcome(commit: bool) -> &'static str {
    if commit { "commit" } else { "abort" }
}

/// The newest transaction that has not ended gives the coordinator its hue; `state` is what it does about one.
fn dress_coordinator(log: &CoordinatorLog, state: impl Fn(Tx) -> &'static str, node: &mut view::Node) {
    node.role = "coordinator".into();
    let Some((tx, open)) = log.records.open.last_key_value() else { return };
    node.hue = hue(*tx);
    node.label = title(tx);
    let missing = log.missing.get(tx).map_or(0, Set::len);
    match (open.outcome, state(*tx)) {
        (Some(commit), _) => node.remark = Some(format!("T{tx}: {}", outcome(commit))),
        (None, "") => node.badge = Some(format!("{} / {} yes", open.parts.len() - missing, open.parts.len())),
        (None, state) => node.remark = Some(format!("T{tx}: {state}")),
    }
}

fn dress_participant<P: Staged>(participant: &P, node: &mut view::Node) {
    node.role = "participant".into();
    let Some(account) = participant.account() else { return };
    node.label = account.balance.to_string();
    if let Some(tx) = account.locked_by() {
        node.contends = true;
        node.hue = hue(tx);
        node.remark = Some(format!("{} · T{tx}", participant.state(tx)));
    }
}
