//! The checks of PBFT. They compare honest replicas and clients with a bank of their own, and promise nothing beyond f traitors.

use algorithms::bounded::keep_last;
use check::{At, Board, Names, Oracle, Property, Reason};
use sim::{Map, Metrics, NodeId, Observer, Record, Set, World};

use super::bank::{AMOUNT, Digest, Payee, Receipt, Request};
use super::{Behavior, Msg, Node, Replica, Seq};

pub(super) const AGREEMENT: Property = Property::always(
    "agreement",
    "Agreement",
    "Honest replicas execute the same requests in the same order, once each",
);
pub(super) const TRUE_RESULTS: Property =
    Property::always("true-results", "True Results", "A client accepts only the real result of its request");
pub(super) const VALIDITY: Property =
    Property::always("validity", "Validity", "Honest replicas execute a request only if its client made it");
const REPLACED: Property =
    Property::sometimes("traitor-replaced", "Traitor Replaced", "A view change replaces a primary that is a traitor");

/// The number of sequence numbers that are kept for comparison.
const KEPT: usize = 256;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Metrics)]
pub(super) struct PbftMetrics {
    pub requests_executed: u64,
    /// Pre-prepares, prepares and commits, except those inside a new-view or catch-up message.
    pub agreement_messages: u64,
    /// The highest view that an honest replica has entered.
    pub view: u64,
    /// The number of replicas that have ever been traitors.
    pub traitors: u64,
    /// The number of honest replicas that have departed from the first execution.
    pub diverged: u64,
    pub wrong_results: u64,
}

/// The first execution of a sequence number by an honest replica.
#[derive(Clone, Debug)]
struct Execution {
    digest: Digest,
    node: NodeId,
    step: u64,
    /// The right balances afterward.
    balances: Map<Payee, u64>,
}

/// A result that a client has accepted.
#[derive(Clone, Copy, Debug)]
struct Claim {
    client: NodeId,
    receipt: Receipt,
    /// The step that sent the deciding reply.
    reply_step: Option<u64>,
}

#[derive(Clone, Debug)]
pub(super) struct PbftOracle {
    board: Board,
    pub metrics: PbftMetrics,
    /// A lie stays in the logs, so a traitor counts even after it has become honest again.
    pub traitors: Set<NodeId>,
    tolerated: usize,
    executions: Map<Seq, Execution>,
    balances: Map<Payee, u64>,
    /// The payee of each client's latest requests, by timestamp.
    sent: Map<NodeId, Map<u64, Payee>>,
    /// The results that clients accepted before any honest replica had executed their requests.
    claims: Vec<Claim>,
    /// The right result of each client's latest request.
    results: Map<NodeId, Receipt>,
    /// The last sequence number of each replica, and the last timestamp of each client, that was checked.
    checked: Map<NodeId, u64>,
    pub diverged: Set<NodeId>,
    /// The clients whose latest result is wrong.
    pub deceived: Set<NodeId>,
}

impl PbftOracle {
    pub fn new(names: Names, replicas: u32) -> Self {
        Self {
            board: Board::new(&[AGREEMENT, VALIDITY, TRUE_RESULTS, REPLACED], names),
            metrics: PbftMetrics::default(),
            traitors: Set::new(),
            tolerated: (replicas as usize - 1) / 3,
            executions: Map::new(),
            balances: Map::new(),
            sent: Map::new(),
            claims: Vec::new(),
            results: Map::new(),
            checked: Map::new(),
            diverged: Set::new(),
            deceived: Set::new(),
        }
    }

    pub const fn has_too_many_traitors(&self) -> bool {
        self.traitors.len() > self.tolerated
    }

    fn last_seq(&self) -> Seq {
        self.executions.keys().next_back().copied().unwrap_or(0)
    }

    fn fail(&mut self, property: &Property, at: At, reason: impl FnOnce(&Names) -> Reason) {
        if self.has_too_many_traitors() {
            self.board.concede_with(property, at, "a third or more of the replicas were traitors", reason);
        } else {
            self.board.violate_with(property, at, reason);
        }
    }

    fn check_replica(&mut self, at: At, node: NodeId, replica: &Replica) {
        let checked = self.checked.insert(node, replica.bank.seq).unwrap_or(0);
        if checked == replica.bank.seq {
            return;
        }
        for (&seq, &digest) in replica.history.range(checked + 1..) {
            match self.executions.get(&seq) {
                Some(first) if first.digest != digest => self.diverge(at, node, seq, "executes a different request as"),
                None if self.last_seq() + 1 == seq => {
                    self.execute(at, node, seq, digest);
                }
                _ => {}
            }
        }
        match self.executions.get(&replica.bank.seq) {
            Some(first) if first.balances != replica.bank.balances => {
                self.diverge(at, node, replica.bank.seq, "has other balances after");
            }
            None if self.last_seq() < replica.bank.seq => {
                self.skip(at, node, replica);
            }
            _ => {}
        }
    }

    /// A replica has passed numbers that no honest one has executed. The checks go on from its state.
    fn skip(&mut self, at: At, node: NodeId, replica: &Replica) {
        let seq = replica.bank.seq;
        self.fail(&AGREEMENT, at, |names| {
            let text = format!("{} skips to #{seq}, past requests that no honest replica executed", names.of(node));
            Reason::new(text).blames([node])
        });
        (self.balances, self.results) = (replica.bank.balances.clone(), replica.bank.receipts.clone());
        self.execute(at, node, seq, replica.history.get(&seq).copied().flatten());
    }

    fn execute(&mut self, at: At, node: NodeId, seq: Seq, digest: Digest) {
        if let Some(request) = digest
            && self.results.get(&request.client).is_none_or(|last| last.timestamp < request.timestamp)
        {
            let balance = self.balances.entry(request.payee).or_default();
            *balance += AMOUNT;
            self.results.insert(request.client, Receipt { timestamp: request.timestamp, balance: *balance });
            self.metrics.requests_executed += 1;
            self.check_validity(at, node, request);
            self.check_claims(at);
        }
        self.executions.insert(seq, Execution { digest, node, step: at.step, balances: self.balances.clone() });
        keep_last(&mut self.executions, KEPT);
    }

    fn diverge(&mut self, at: At, node: NodeId, seq: Seq, difference: &str) {
        let Execution { node: first, step, .. } = self.executions[&seq];
        self.diverged.insert(node);
        self.metrics.diverged = self.diverged.len() as u64;
        self.fail(&AGREEMENT, at, |names| {
            Reason::new(format!("{} {difference} #{seq} than {} did", names.of(node), names.of(first)))
                .involves([node, first])
                .cites([step])
        });
    }

    fn check_view(&mut self, at: At, replica: &Replica, world: &World<Node>) {
        if replica.promises.entered_view() > self.metrics.view {
            let old = world.config().primary(self.metrics.view);
            if self.traitors.contains(&old) {
                self.board.see(&REPLACED, at, |names| format!("the view of {} has ended", names.of(old)));
            }
            self.metrics.view = replica.promises.entered_view();
        }
    }

    /// A traitor may ask for anything in its own name.
    fn check_validity(&mut self, at: At, node: NodeId, Request { client, timestamp, payee }: Request) {
        let was_sent = self.sent.get(&client).is_some_and(|sent| sent.get(&timestamp) == Some(&payee));
        if !was_sent && !self.traitors.contains(&client) {
            self.fail(&VALIDITY, at, |names| {
                let text = format!("{} executes a request that {} never made", names.of(node), names.of(client));
                Reason::new(text).blames([node]).involves([client])
            });
        }
    }

    fn check_client(&mut self, record: &Record<Node>, client: NodeId, receipt: Receipt) {
        if self.checked.insert(client, receipt.timestamp) != Some(receipt.timestamp) {
            self.deceived.remove(&client);
            self.claims.push(Claim { client, receipt, reply_step: record.cause });
            self.check_claims(At::of(record));
            self.claims.truncate(KEPT);
        }
    }

    /// Judges each accepted result once an honest replica has executed its request, or a later one of that client.
    fn check_claims(&mut self, at: At) {
        for claim in std::mem::take(&mut self.claims) {
            match self.results.get(&claim.client) {
                Some(&result) if result == claim.receipt => {}
                Some(result) if result.timestamp >= claim.receipt.timestamp => self.refute(at, claim),
                _ => self.claims.push(claim),
            }
        }
    }

    fn refute(&mut self, at: At, Claim { client, receipt, reply_step }: Claim) {
        self.deceived.insert(client);
        self.metrics.wrong_results += 1;
        self.fail(&TRUE_RESULTS, at, |names| {
            let text = format!("{} believes that Bob has ${}, which is false", names.of(client), receipt.balance);
            Reason::new(text).blames([client]).cites(reply_step)
        });
    }
}

/// Iterates over the replicas that are up.
pub(super) fn replicas(world: &World<Node>) -> impl Iterator<Item = (NodeId, &Replica)> {
    world.config().replicas().filter_map(|node| Some((node, world.node(node)?.replica()?)))
}

impl Observer<Node> for PbftOracle {
    fn observe(&mut self, record: &Record<Node>, world: &World<Node>) {
        let at = At::of(record);
        self.board.observe(at);
        let Some(node) = record.event.node() else { return };
        for (_, msg) in record.sent(world).filter(|(id, _)| id.copy == 0) {
            match msg {
                Msg::PrePrepare(_) | Msg::Vote { .. } => self.metrics.agreement_messages += 1,
                Msg::Request(request) if request.client == node => {
                    let sent = self.sent.entry(node).or_default();
                    sent.insert(request.timestamp, request.payee);
                    keep_last(sent, KEPT);
                }
                _ => {}
            }
        }
        match world.node(node) {
            Some(Node::Replica(replica)) if replica.behavior == Behavior::Honest => {
                self.check_replica(at, node, replica);
                self.check_view(at, replica, world);
            }
            Some(Node::Replica(_)) => {
                self.traitors.insert(node);
                self.metrics.traitors = self.traitors.len() as u64;
            }
            Some(Node::Client(client)) => {
                if let Some(accepted) = client.accepted {
                    self.check_client(record, node, accepted);
                }
            }
            None => {
                self.checked.remove(&node);
            }
        }
    }
}

impl Oracle<Node> for PbftOracle {
    fn basis(&self, property: &Property, _now_us: u64) -> String {
        match (*property, self.executions.keys().next()) {
            (AGREEMENT, Some(first @ 2..)) => format!("requests compared from #{first} on"),
            (AGREEMENT | VALIDITY | TRUE_RESULTS, _) => format!("requests checked: {}", self.metrics.requests_executed),
            _ => String::new(),
        }
    }

    fn board(&self) -> Option<&Board> {
        Some(&self.board)
    }
}
