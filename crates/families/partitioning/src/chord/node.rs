//! A Chord node: its pointers, its handlers, and the timeouts by which it detects failures.

use sim::{Disk, Fx, Inspect, Map, NodeId, Protocol, RequestId, cell};

use super::identifiers::{Id, successor_in};
use super::{Cell, Claim, Config, Directory, Lookup, Msg, Note, Op, Purpose, Serial, Timer, workload};

/// The RNG stream for the time of a node's first stabilization.
const DRAW_PHASE: u32 = 1;

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Inspect)]
pub(super) struct Node {
    #[inspect("identifier")]
    pub id: Id,
    /// The next nodes clockwise, nearest first. It is empty until the node has joined.
    #[inspect]
    pub successors: Vec<Id>,
    #[inspect]
    pub predecessor: Option<Id>,
    /// Entry i is the successor of id + 2^i, if that is known.
    #[inspect]
    pub fingers: Vec<Option<Id>>,
    pub next_finger: u32,
    pub join_attempts: u32,
    /// The queries that await a reply.
    pub queries: Map<Serial, Query>,
    /// The application's lookups that await an answer.
    pub lookups: Map<Serial, Lookup>,
    pub directory: Directory,
    last_serial: Serial,
}

/// The step that a reply or a timeout continues.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) enum Query {
    StabilizeFromSuccessor,
    StabilizeFromPredecessor,
    /// If `old` is dead, `candidate` replaces it as the predecessor.
    Rectify {
        old: Id,
        candidate: Id,
    },
    /// A lookup went to `to`, after the nodes in `silent` failed to take it.
    Forward {
        lookup: Lookup,
        to: Id,
        silent: Vec<Id>,
    },
}

impl Protocol for Node {
    type Config = Config;
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Option<Id>;
    type Cell = Cell;
    type Entry = ();
    type Note = Note;

    fn boot(disk: &Disk<Self>, fx: &mut Fx<'_, Self>) -> Self {
        let config = fx.config();
        let Some(id) = config.space.id(fx.me()) else { return Self::default() };
        let last_serial = u64::from(fx.incarnation()) << 32;
        let mut node = Self { id, fingers: vec![None; config.bits as usize], last_serial, ..Self::default() };
        if let Some(&claim) = cell!(disk, Cell::Identifier) {
            node.id = claim.id;
            node.directory.add(fx.me(), claim);
        }

        if fx.incarnation() == 0 && fx.me().0 < config.nodes {
            node.start_in_first_ring(fx);
        } else {
            node.maintain(fx);
        }
        workload::schedule_lookup(fx);
        node
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, fx: &mut Fx<'_, Self>) {
        let Some((sender, msg)) = self.receive(from, msg, fx) else { return };
        // Until it has joined again, a restarted node must look dead to those that still point to it.
        if !self.is_member() && !matches!(msg, Msg::Found { .. }) {
            return;
        }
        match msg {
            Msg::FindSuccessor { query, mut lookup } => {
                self.send_to(from, Msg::Alive { query }, fx);
                lookup.path.push(self.id);
                self.find_successor(lookup, Vec::new(), fx);
            }
            Msg::Found { lookup, successors } => self.on_found(sender, lookup, successors, fx),
            Msg::GetNeighbors { query } => {
                let (predecessor, successors) = (self.predecessor, self.successors.clone());
                self.send_to(from, Msg::Neighbors { query, predecessor, successors }, fx);
            }
            Msg::Neighbors { query, predecessor, successors } => match self.end_query(query, fx) {
                Some(Query::StabilizeFromSuccessor) => {
                    self.stabilize_from_successor(sender, predecessor, &successors, fx)
                }
                Some(Query::StabilizeFromPredecessor) => self.stabilize_from_predecessor(sender, &successors, fx),
                _ => {}
            },
            Msg::Notify => self.rectify(sender, fx),
            Msg::Ping { query } => self.send_to(from, Msg::Alive { query }, fx),
            Msg::Alive { query } => {
                self.end_query(query, fx);
            }
            Msg::WithAddresses { .. } => unreachable!("addresses are removed on receipt"),
        }
    }

    fn on_timer(&mut self, timer: Timer, fx: &mut Fx<'_, Self>) {
        match timer {
            Timer::Maintenance => self.maintain(fx),
            Timer::QueryTimeout(query) => match self.queries.remove(&query) {
                Some(Query::StabilizeFromSuccessor) => self.drop_successor(fx),
                Some(Query::StabilizeFromPredecessor) => self.notify_successor(fx),
                Some(Query::Rectify { old, candidate }) => self.replace_predecessor(old, candidate, fx),
                Some(Query::Forward { lookup, to, silent }) => self.route_around(to, lookup, silent, fx),
                None => {}
            },
            Timer::LookupTimeout(serial) => self.fail_lookup(serial, fx),
            Timer::Workload => {
                if self.is_member() && fx.config().lookup_us > 0 {
                    self.start_lookup(workload::random_key(fx), None, fx);
                }
                workload::schedule_lookup(fx);
            }
        }
    }

    fn on_request(&mut self, id: RequestId, op: Op, fx: &mut Fx<'_, Self>) {
        let space = &fx.config().space;
        match op {
            Op::Lookup(key) if self.is_member() => self.start_lookup(key, Some(id), fx),
            Op::Rejoin(chosen) if space.id(fx.me()).is_some() => self.rejoin(chosen % space.size, id, fx),
            Op::Lookup(_) | Op::Rejoin(_) => fx.reply(id, None),
        }
    }

    fn load_timer(&self, _: NodeId, config: &Config) -> Option<(Timer, u64)> {
        (config.lookup_us > 0).then_some((Timer::Workload, config.lookup_us))
    }
}

impl Node {
    pub const fn is_member(&self) -> bool {
        !self.successors.is_empty()
    }

    /// Zave's proof needs a first ring of at least r + 1 nodes, so they start with ideal pointers.
    fn start_in_first_ring(&mut self, fx: &mut Fx<'_, Self>) {
        let config = fx.config();
        let ring = config.space.first(config.nodes);
        let ahead = |steps: u32| ring[((fx.me().0 + steps) % config.nodes) as usize];
        self.successors = (1..=config.successors).map(ahead).collect();
        self.predecessor = Some(ahead(config.nodes - 1));
        self.fingers = (0..config.bits).map(|i| successor_in(ring, config.space.finger_start(self.id, i))).collect();
        self.next_finger = fx.me().0 % config.bits;
        let phase_us = fx.draw(DRAW_PHASE, 1, config.stabilize_us);
        fx.set_timer(Timer::Maintenance, phase_us);
    }

    fn maintain(&mut self, fx: &mut Fx<'_, Self>) {
        if self.is_member() {
            self.stabilize(fx);
            self.fix_next_finger(fx);
        } else {
            self.ask_to_join(fx);
        }
        fx.set_timer(Timer::Maintenance, fx.config().stabilize_us);
    }

    /// Forgets all pointers, and starts to join with another identifier.
    fn rejoin(&mut self, id: Id, request: RequestId, fx: &mut Fx<'_, Self>) {
        let open: Vec<Serial> = self.lookups.keys().copied().collect();
        for serial in open {
            self.fail_lookup(serial, fx);
        }
        fx.note(Note::Left { former: self.id, id });

        let claim = Claim { order: (request.at_us, request.ordinal), has_joined: false, id };
        let mut directory = std::mem::take(&mut self.directory);
        directory.add(fx.me(), claim);
        fx.save(Cell::Identifier(claim));

        let fingers = vec![None; self.fingers.len()];
        *self = Self { id, fingers, directory, last_serial: self.last_serial, ..Self::default() };
        fx.reply(request, Some(id));
        self.maintain(fx);
    }

    /// Sends a message to the node with an identifier. If no machine has it any longer, no reply will come.
    pub fn send(&self, to: Id, msg: Msg, fx: &mut Fx<'_, Self>) {
        if let Some(machine) = self.directory.address(to, &fx.config().space).filter(|it| it.0 < fx.nodes()) {
            self.send_to(machine, msg, fx);
        }
    }

    pub fn send_to(&self, machine: NodeId, msg: Msg, fx: &mut Fx<'_, Self>) {
        if self.directory.is_empty() {
            fx.send(machine, msg);
        } else {
            fx.send(machine, Msg::WithAddresses { directory: self.directory.clone(), msg: Box::new(msg) });
        }
    }

    /// Returns a message with its sender's identifier, unless it was meant for an identifier that this node has left.
    fn receive(&mut self, from: NodeId, msg: Msg, fx: &Fx<'_, Self>) -> Option<(Id, Msg)> {
        let (directory, msg) = match msg {
            Msg::WithAddresses { directory, msg } => (directory, *msg),
            msg => (Directory::default(), msg),
        };
        self.directory.merge(&directory);

        let space = &fx.config().space;
        // A new node knows only the address of its contact.
        let is_for_anyone =
            matches!(&msg, Msg::FindSuccessor { lookup, .. } if lookup.purpose == Purpose::Join && lookup.hops() == 0);
        let is_mine = is_for_anyone || directory.id(fx.me(), space) == Some(self.id);
        is_mine.then_some((directory.id(from, space)?, msg))
    }

    pub const fn next_serial(&mut self) -> Serial {
        self.last_serial += 1;
        self.last_serial
    }

    /// Sends a query. A node that does not reply in time is taken for dead.
    pub fn ask(&mut self, to: Id, step: Query, fx: &mut Fx<'_, Self>) {
        let query = self.next_serial();
        let msg = match &step {
            Query::StabilizeFromSuccessor | Query::StabilizeFromPredecessor => Msg::GetNeighbors { query },
            Query::Rectify { .. } => Msg::Ping { query },
            Query::Forward { lookup, .. } => Msg::FindSuccessor { query, lookup: lookup.clone() },
        };
        self.queries.insert(query, step);
        self.send(to, msg, fx);
        fx.set_timer(Timer::QueryTimeout(query), fx.config().timeout_us);
    }

    /// Returns the step that a reply continues, or `None` for a late or repeated reply.
    fn end_query(&mut self, query: Serial, fx: &mut Fx<'_, Self>) -> Option<Query> {
        fx.cancel_timer(Timer::QueryTimeout(query));
        self.queries.remove(&query)
    }
}
