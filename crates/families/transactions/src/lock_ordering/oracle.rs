//! The checks of locking. Progress is judged from the clients alone, so it does not rely on the database finding its own cycles.

use algorithms::bounded::LastN;
use check::works::{Backlogs, Bounds};
use check::{At, Board, Names, Oracle, Property, Reason};
use sim::{Command, Event, Map, Metrics, NodeId, Observer, Outcome, Record, World, Write, cell};

use super::client::Transfer;
use super::database::{IDLE_US, Locks};
use super::{Account, Cell, Config, DATABASE, Msg, Node, Note, OPENING_BALANCE, Strategy, Tx, name};
use crate::deadlines::{Allowance, BACKLOG, Deadlines, Wait, process_fault, round_trip_us, write_delay_us};

pub(super) const FREEDOM: Property = Property::eventually(
    "deadlock-freedom",
    "Deadlock Freedom",
    "Every cycle in the wait-for graph is eventually broken",
);
const PROGRESS: Property =
    Property::eventually("progress", "Progress", "While transfers are pending, some of them finish");
const CONSERVATION: Property =
    Property::always("conservation", "Conservation", "The balances always add up to the same total");
const SERIALIZABILITY: Property =
    Property::always("serializability", "Serializability", "Each commit applies its transfer to the latest balances");
const CONTENTION: Property = Property::sometimes("contention", "Contention", "A transfer has to wait for a lock");

/// `finished`, `pending` and `refused` count transfers as the clients see them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Metrics)]
pub(super) struct BankMetrics {
    pub finished: u64,
    pub deadlocks: u64,
    pub victims: u64,
    pub waits: u64,
    pub pending: u64,
    pub refused: u64,
}

/// The number of claims kept for the pane, and of commit requests.
const KEPT: usize = 100;
/// An aborted attempt and a whole one take this many round trips: two locks and an ending each.
const ROUND_TRIPS: u64 = 6;
/// With longer latencies, a working client's requests can be so far apart that the database takes it for dead.
pub(super) const WAY_MAX_US: u64 = 1_000_000;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ClaimState {
    Holds,
    Waits,
    Deadlocked,
}

/// A time during which a client held a lock, or wanted it.
#[derive(Clone, Copy, Debug)]
pub(super) struct Claim {
    pub client: NodeId,
    pub account: Account,
    pub state: ClaimState,
    pub from: At,
    pub until_us: Option<u64>,
}

/// A client's request to commit, and the transfer behind it.
#[derive(Clone, Copy, Debug)]
struct CommitRequest {
    client: NodeId,
    tx: Tx,
    transfer: Transfer,
    step: u64,
}

#[derive(Clone, Debug)]
pub(super) struct BankOracle {
    board: Board,
    backlogs: Backlogs,
    pub claims: Vec<Claim>,
    /// The balances as the database last wrote them.
    balances: Vec<u32>,
    /// The step of that write.
    written_step: Option<u64>,
    commits: LastN<CommitRequest, KEPT>,
    /// The commit request that each client awaits an answer to.
    awaited: Map<NodeId, Tx>,
    /// Since when the database has been running on time.
    running_us: Option<u64>,
    progress: Deadlines<()>,
    written: u64,
    /// The metrics, except `pending`, which comes from the client ledger.
    pub metrics: BankMetrics,
}

/// The longest that a cycle may last.
fn cycle_us(config: &Config) -> u64 {
    config.timeout_us.max(config.detect_us) * 5 / 4 + 250_000
}

/// The longest gap between commits: every client may have a dead transaction or a deadlock to clear first.
/// Messages and writes come on top of that.
pub(super) fn progress_us(config: &Config, clients: u64) -> u64 {
    IDLE_US + clients * (cycle_us(config) + 2 * config.work_us + 1_000_000)
}

/// "c1 waits for c2, which waits for c1".
pub(super) fn chain<'a>(cycle: &[NodeId], name: &dyn Fn(NodeId) -> &'a str) -> String {
    match cycle {
        [] => String::new(),
        [only] => format!("{} waits for itself", name(*only)),
        [first, rest @ ..] => {
            let rest: Vec<_> = rest.iter().chain([first]).map(|id| name(*id)).collect();
            format!("{} waits for {}", name(*first), rest.join(", which waits for "))
        }
    }
}

/// Returns whether a client waits for a lock that does not come after all the locks that it holds.
fn is_out_of_order(locks: &Locks, client: NodeId) -> bool {
    locks.blocker(client).is_some_and(|(wanted, _)| locks.held(client).any(|held| held >= wanted))
}

fn has_transfers(world: &World<Node>, id: NodeId) -> bool {
    world.node(id).and_then(Node::client).is_some_and(|client| !client.transfers.is_empty())
}

impl BankOracle {
    pub fn new(names: Names, accounts: usize) -> Self {
        Self {
            board: Board::new(&[FREEDOM, PROGRESS, CONSERVATION, SERIALIZABILITY, CONTENTION], names),
            backlogs: Backlogs::default(),
            claims: Vec::new(),
            balances: vec![OPENING_BALANCE; accounts],
            written_step: None,
            commits: LastN::new(),
            awaited: Map::new(),
            running_us: None,
            progress: Deadlines::new(PROGRESS, "transfers have been pending", "none has finished"),
            written: 0,
            metrics: BankMetrics::default(),
        }
    }

    /// Follows the clients' requests and the answers that they get. Returns whether a transfer has finished.
    fn follow_clients(&mut self, record: &Record<Node>, world: &World<Node>) -> bool {
        let transfers = |id| world.node(id).and_then(Node::client).map_or(&[][..], |client| &client.transfers);
        let is_refusal = |it: &&Outcome<Node>| matches!(it, Outcome::Refused(_) | Outcome::Replied { ret: false, .. });
        self.metrics.refused += record.outcomes.iter().filter(is_refusal).count() as u64;
        let mut finished = false;
        match record.event {
            Event::Deliver { id, msg: Msg::Committed { tx } } if self.awaited.get(&id.to) == Some(&tx) => {
                self.awaited.remove(&id.to);
                self.metrics.finished += 1;
                finished = true;
            }
            Event::Command(Command::Crash(client) | Command::RemoveNode(client)) => drop(self.awaited.remove(&client)),
            _ => {}
        }
        for (id, msg) in record.sent(world).filter(|(id, _)| record.event.node() == Some(id.from)) {
            if let (&Msg::Commit { tx, .. }, Some(&transfer)) = (msg, transfers(id.from).first())
                && self.awaited.insert(id.from, tx) != Some(tx)
            {
                self.commits.push(CommitRequest { client: id.from, tx, transfer, step: record.step });
            }
        }
        finished
    }

    /// Checks each ledger that the database writes against the one before it.
    fn follow_ledger(&mut self, record: &Record<Node>, world: &World<Node>) {
        if let Event::Command(Command::Crash(DATABASE)) = record.event {
            match cell!(world.disk(DATABASE), Cell::Ledger) {
                Some(ledger) => self.balances.clone_from(&ledger.balances),
                None => self.balances.fill(OPENING_BALANCE),
            }
        }
        for outcome in &record.outcomes {
            let Outcome::Wrote { write: Write::Save(Cell::Ledger(ledger)), .. } = outcome else { continue };
            let (at, before) = (At::of(record), std::mem::replace(&mut self.balances, ledger.balances.clone()));
            self.written += 1;
            let (total, due) = (ledger.balances.iter().sum::<u32>(), OPENING_BALANCE * before.len() as u32);
            let request = match record.event {
                Event::Deliver { id, msg: Msg::Commit { tx, .. } } => {
                    self.commits.iter().find(|request| request.client == id.from && request.tx == tx).copied()
                }
                _ => None,
            };
            if total != due {
                self.board.violate_with(&CONSERVATION, at, |_| {
                    Reason::new(format!("the balances add up to {total} instead of {due}"))
                        .involves([DATABASE])
                        .involves(request.map(|request| request.client))
                        .cites(self.written_step)
                        .cites(request.map(|request| request.step))
                });
            }
            if let Some(request) = request {
                self.check_commit(at, request, before);
            }
            self.written_step = Some(at.step);
        }
    }

    fn check_commit(&mut self, at: At, request: CommitRequest, mut due: Vec<u32>) {
        let CommitRequest { client, transfer: Transfer { from, to, amount }, step, .. } = request;
        if due[usize::from(from)] >= amount {
            due[usize::from(from)] -= amount;
            due[usize::from(to)] += amount;
        }
        if let Some((account, (is, due))) = (0..).zip(self.balances.iter().zip(due)).find(|(_, (is, due))| *is != due) {
            self.board.violate_with(&SERIALIZABILITY, at, |names| {
                let (client_name, account) = (names.of(client), name(account));
                Reason::new(format!("the commit of {client_name} leaves {is} in {account} instead of {due}"))
                    .involves([DATABASE, client])
                    .cites(self.written_step)
                    .cites([step])
            });
        }
    }

    /// Checks the age of the oldest cycle, counting only the time since the database has been running.
    fn check_cycles(&mut self, at: At, locks: &Locks, strategy: Strategy, bound_us: u64) {
        let running_us = *self.running_us.get_or_insert(at.time_us);
        let Some(oldest) = self.claims.iter().find(|it| it.state == ClaimState::Deadlocked && it.until_us.is_none())
        else {
            return self.board.meet(&FREEDOM);
        };
        self.board.lack(&FREEDOM);
        if at.time_us > oldest.from.time_us.max(running_us) + bound_us {
            self.board.miss_with(&FREEDOM, at, |names| {
                let cycle = locks.cycle_through(oldest.client).unwrap_or_default();
                let at_fault = match strategy {
                    Strategy::Ordered => cycle.iter().copied().filter(|&id| is_out_of_order(locks, id)).collect(),
                    Strategy::Timeout | Strategy::Detect => vec![DATABASE],
                    Strategy::None => Vec::new(),
                };
                let claims = self.claims.iter().filter(|it| it.until_us.is_none() && cycle.contains(&it.client));
                Reason::new(format!("{}, and nothing breaks the cycle", chain(&cycle, &|id| names.of(id))))
                    .blames(at_fault)
                    .involves(cycle.iter().copied())
                    .cites(claims.map(|claim| claim.from.step))
            });
        }
    }

    /// The time until the next transfer has to finish, or nothing if none is pending. One working client is enough, because
    /// the database aborts silent ones. A faulty client that it still hears can keep its locks, though.
    fn allowance(&self, world: &World<Node>) -> Option<Allowance> {
        let bounds = Bounds { way_us: WAY_MAX_US, ..Bounds::configured(world) };
        let (mut round_trip, mut silent) = (None, None);
        for id in world.node_ids() {
            if !has_transfers(world, id) && !self.awaited.contains_key(&id) {
                continue;
            }
            let link_fault =
                || bounds.link_fault(world, id, DATABASE).or_else(|| bounds.link_fault(world, DATABASE, id));
            let is_heard = !world.is_paused(id) && world.link_up(id, DATABASE) && !world.link_held(id, DATABASE);
            match process_fault(world, id).or_else(link_fault) {
                None => round_trip = round_trip.max(Some(round_trip_us(world, id, DATABASE))),
                Some(why) if is_heard => return Some(Err(why)),
                Some(why) => silent = Some(why),
            }
        }
        let Some(round_trip_us) = round_trip else { return silent.map(Err) };
        if let Some(why) = bounds.node_fault(world, DATABASE).or(self.backlogs.contains(DATABASE).then_some(BACKLOG)) {
            return Some(Err(why));
        }
        let clients = world.machine_count() as u64 - 1;
        let transfer_us = ROUND_TRIPS * round_trip_us + write_delay_us(world, DATABASE);
        Some(Ok(progress_us(world.config(), clients) + clients * transfer_us))
    }

    /// Brings the claims in line with the lock table.
    fn track(&mut self, at: At, locks: &Locks) {
        let waiting =
            |client| if locks.cycle_through(client).is_some() { ClaimState::Deadlocked } else { ClaimState::Waits };
        let held = locks.holders.iter().map(|(account, client)| (*client, *account, ClaimState::Holds));
        let mut new: Vec<_> =
            held.chain(locks.waits.iter().map(|it| (it.client, it.account, waiting(it.client)))).collect();
        for claim in self.claims.iter_mut().filter(|claim| claim.until_us.is_none()) {
            let before = new.len();
            new.retain(|it| *it != (claim.client, claim.account, claim.state));
            claim.until_us = (new.len() == before).then_some(at.time_us);
        }
        for (client, account, state) in new {
            let oldest = self.claims.iter().position(|claim| claim.until_us.is_some());
            if let Some(oldest) = oldest.filter(|_| self.claims.len() >= KEPT) {
                self.claims.remove(oldest);
            }
            self.claims.push(Claim { client, account, state, from: at, until_us: None });
        }
    }
}

impl Observer<Node> for BankOracle {
    fn observe(&mut self, record: &Record<Node>, world: &World<Node>) {
        let at = At::of(record);
        self.board.observe(at);
        self.backlogs.observe(record, world);
        for note in record.notes() {
            match *note {
                Note::Waits(client, account) | Note::Deadlocked(client, account) => {
                    self.metrics.waits += 1;
                    self.metrics.deadlocks += u64::from(matches!(note, Note::Deadlocked(..)));
                    self.board
                        .see(&CONTENTION, at, |names| format!("{} waits for {}", names.of(client), name(account)));
                }
                Note::Victim(..) => self.metrics.victims += 1,
                Note::Locked(..) | Note::Abandoned(_) | Note::Finished(_) => {}
            }
        }
        self.follow_ledger(record, world);
        let finished = self.follow_clients(record, world);
        let (database, none) = (world.node(DATABASE).and_then(Node::database), Locks::default());
        let locks = database.map_or(&none, |database| &database.locks);
        self.track(at, locks);
        if let Some(why) = process_fault(world, DATABASE) {
            self.running_us = None;
            self.board.excuse(&FREEDOM, why);
        } else {
            self.check_cycles(at, locks, world.config().strategy, cycle_us(world.config()));
        }
        // A fault or a new setting also restarts the wait for progress.
        if finished || matches!(&record.event, Event::Command(command) if !matches!(command, Command::Request { .. })) {
            self.progress.update(&mut self.board, at, None);
        }
        let wait = self.allowance(world).map(|allowance| {
            let client = world.node_ids().find(|&id| has_transfers(world, id)).unwrap_or(DATABASE);
            Wait { key: (), allowance, nodes: [DATABASE, client], step: at.step }
        });
        self.progress.update(&mut self.board, at, wait);
    }
}

impl Oracle<Node> for BankOracle {
    fn basis(&self, property: &Property, _now_us: u64) -> String {
        let deadlocked = self.claims.iter().any(|it| it.state == ClaimState::Deadlocked && it.until_us.is_none());
        match *property {
            FREEDOM if deadlocked => "there is a cycle right now".into(),
            CONSERVATION | SERIALIZABILITY => format!("commits checked: {}", self.written),
            _ => String::new(),
        }
    }

    fn board(&self) -> Option<&Board> {
        Some(&self.board)
    }
}

#[cfg(test)]
mod tests;
