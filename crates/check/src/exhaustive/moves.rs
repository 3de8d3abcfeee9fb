//! The moves of a search: a request, a delivery, a crash or restart, a pause or resume, a partition, or time passing.
//!
//! No message arrives by itself: its link is held, or time stops short of its arrival. A message arrives only through a
//! `deliver` command. A move includes everything that is then due at the same instant: disk syncs, and all timers that
//! expire together.

use std::rc::Rc;

use sim::{ClusterConfig, Command, DiskMode, InFlight, LinkChange, MessageAct, NodeId, Protocol, Stamped, World};

use super::{Bounds, Fault, Network, Requests, Scope, Searchable};

/// The requests and faults that a run has used so far, out of those that the scope allows.
#[derive(Clone, Copy, Default, Hash)]
pub(super) struct Usage {
    /// The number of the scope's requests that were submitted.
    requests: usize,
    /// The number of messages that stayed in flight while time passed.
    late: u32,
    /// Whether the run's one node fault was injected.
    fault: bool,
    /// The node that a partition has cut off, if any.
    isolated: Option<NodeId>,
}

/// A linked list of the commands so far, newest first. States share their common prefix.
struct Path<Op> {
    last: Stamped<Op>,
    previous: Option<Rc<Self>>,
}

/// A state of the search, with one path that reaches it.
#[derive(Clone)]
pub struct State<P: Protocol, O> {
    pub(super) world: World<P>,
    pub(super) oracle: O,
    pub(super) usage: Usage,
    path: Option<Rc<Path<P::Op>>>,
}

impl<P: Protocol, O: Searchable<P>> State<P, O> {
    /// Returns whether a property was violated on the path to this state.
    #[must_use]
    pub fn violated(&self) -> bool {
        self.oracle.violated()
    }

    /// See [`Searchable::landmarks`].
    #[must_use]
    pub fn landmarks(&self) -> Vec<(&'static str, bool)> {
        self.oracle.landmarks(&self.world)
    }

    /// Returns the cluster.
    #[must_use]
    pub const fn world(&self) -> &World<P> {
        &self.world
    }

    /// Returns the commands that lead to this state.
    #[must_use]
    pub fn commands(&self) -> Vec<Stamped<P::Op>> {
        let path = std::iter::successors(self.path.as_deref(), |path| path.previous.as_deref());
        let mut commands: Vec<_> = path.map(|path| path.last.clone()).collect();
        commands.reverse();
        commands
    }

    /// Returns the states after delivering each obsolete message. A search skips these, and tests check that skipping
    /// is sound.
    #[must_use]
    pub fn skipped(&self) -> Vec<Self> {
        let deliver = |flight: InFlight<'_, P::Msg>| {
            let mut state = self.after(Command::Message { id: flight.id, act: MessageAct::Deliver });
            state.world.step(&mut state.oracle);
            state
        };
        self.world.flights().into_iter().filter(|flight| self.is_obsolete(flight)).map(deliver).collect()
    }

    /// Returns a copy of this state with all obsolete messages dropped.
    fn without_obsolete(&self) -> Self {
        let mut state = self.clone();
        for flight in self.world.flights().iter().filter(|flight| self.is_obsolete(flight)) {
            state.apply(Command::Message { id: flight.id, act: MessageAct::Drop });
        }
        state
    }

    fn is_obsolete(&self, flight: &InFlight<'_, P::Msg>) -> bool {
        flight.held()
            && self
                .world
                .node(flight.id.to)
                .is_some_and(|receiver| O::is_obsolete(self.world.config(), flight.id.from, flight.msg, receiver))
    }

    /// Returns the messages in flight that are not obsolete.
    pub(super) fn relevant_flights(&self) -> Vec<InFlight<'_, P::Msg>> {
        let mut flights = self.world.flights();
        flights.retain(|flight| !self.is_obsolete(flight));
        flights
    }

    /// Applies a command now, and appends it to the path.
    fn apply(&mut self, command: Command<P::Op>) {
        let at_us = self.world.time_us();
        let last = Stamped { at_us, after: self.world.events_at(at_us), command };
        self.world.command(&last.command, &mut self.oracle);
        self.path = Some(Rc::new(Path { last, previous: self.path.take() }));
    }

    /// Returns a copy of this state with `command` applied.
    fn after(&self, command: Command<P::Op>) -> Self {
        let mut next = self.clone();
        next.apply(command);
        next
    }
}

/// The state space of a scope: an initial state and its transitions.
///
/// # Examples
///
/// `Replica` is the example protocol from [`Protocol`].
///
/// ```
/// # extern crate netsplit_check as check;
/// # mod example {
/// #     include!(concat!(env!("CARGO_MANIFEST_DIR"), "/../sim/src/example.rs.in"));
/// # }
/// # use example::{Replica, Value};
/// use check::exhaustive::{Bounds, Cut, Fault, Identity, Limits, Network, Scope, Searchable, Space};
/// use sim::{ClusterConfig, NodeId, World};
/// # use check::{At, Board, Names, Oracle, Property, Verdict};
/// # const MONOTONIC: Property = Property::always("monotonic", "Monotonic", "n2 never goes back");
/// # #[derive(Clone)]
/// # struct Monotonic { board: Board, previous: u64 }
/// # impl sim::Observer<Replica> for Monotonic {
/// #     fn observe(&mut self, record: &sim::Record<Replica>, world: &World<Replica>) {
/// #         let Some(&Replica { value }) = world.node(NodeId(1)) else { return };
/// #         if value < self.previous { self.board.violate(&MONOTONIC, At::of(record), |_| String::new()); }
/// #         self.previous = value;
/// #     }
/// # }
/// # impl Oracle<Replica> for Monotonic {
/// #     fn verdicts(&self, now_us: u64) -> Vec<Verdict> { self.board.verdicts(now_us, |_| String::new()) }
/// #     fn board(&self) -> Option<&Board> { Some(&self.board) }
/// # }
///
/// // `Monotonic` is the oracle from the example on `Oracle`.
/// impl Searchable<Replica> for Monotonic {
///     const SCOPES: &'static [Scope<Replica>] = &[Scope {
///         name: "two-writes",
///         set: "",
///         requests: |_| vec![(NodeId(0), Value(1)), (NodeId(0), Value(2))],
///         bounds: |_| Bounds { horizon_us: 0, fault: Fault::None, network: Network::Lossy { late: 0 } },
///     }];
///
///     fn identify(&self, identity: &mut Identity) {
///         identity.add(self.previous);
///     }
///
///     fn landmarks(&self, _: &World<Replica>) -> Vec<(&'static str, bool)> {
///         Vec::new()
///     }
/// }
///
/// let oracle = Monotonic { board: Board::new(&[MONOTONIC], Names::servers(2)), previous: 0 };
/// let space = Space::new(&Monotonic::SCOPES[0], 1, (), ClusterConfig::of(2), oracle);
/// let (coverage, counterexample) = space.search(Limits::default());
///
/// // Two requests, then two deliveries in reverse order.
/// assert_eq!((coverage.cut, coverage.depth), (Some(Cut::Violation), 4));
/// assert!(counterexample.is_some());
/// ```
pub struct Space<P: Protocol, O> {
    start: State<P, O>,
    requests: Requests<P>,
    bounds: Bounds,
}

impl<P: Protocol, O: Searchable<P>> Space<P, O> {
    /// Creates the state space of a scope. `seed` fixes the protocol's own random draws, on which the search does not
    /// branch.
    ///
    /// # Panics
    ///
    /// If disks take time to sync, or if the nodes send messages or have an event due when they first boot.
    pub fn new(scope: &Scope<P>, seed: u64, config: P::Config, cluster: ClusterConfig, mut oracle: O) -> Self {
        assert_eq!(
            cluster.disk_sync_us,
            (0, 0),
            "disks must sync instantly, because a move ends with all disks synced"
        );
        let requests = (scope.requests)(&config);
        let bounds = (scope.bounds)(&config);
        let nodes = cluster.nodes;

        let mut world = World::new(seed, config, cluster, &mut oracle);
        assert!(
            world.flights().is_empty() && world.next_event_us() != Some(0),
            "a search must start with no messages in flight and no events due"
        );
        let mut start = State { world, oracle, usage: Usage::default(), path: None };

        // Configure every link so that the search controls delivery.
        for (from, to) in (0..nodes).flat_map(|from| (from + 1..nodes).map(move |to| (NodeId(from), NodeId(to)))) {
            start.apply(match bounds.network {
                Network::Lossy { .. } => Command::Hold { from, to, both: true },
                Network::Timely { latency_us, .. } => {
                    let change = LinkChange { latency_us: Some((latency_us, latency_us)), ..LinkChange::default() };
                    Command::Link { from, to, both: true, change }
                }
            });
        }
        Self { start, requests, bounds }
    }

    /// Returns the state before the first move.
    #[must_use]
    pub fn start(&self) -> State<P, O> {
        self.start.clone()
    }

    /// Returns the states that are one move away.
    #[must_use]
    pub fn successors(&self, state: &State<P, O>) -> Vec<State<P, O>> {
        // A message is known to be obsolete only while its receiver is running, so drop obsolete messages before a
        // crash that may leave a node down.
        let pruned = (self.bounds.fault == Fault::Outage && self.may_crash(state)).then(|| state.without_obsolete());
        let state = pruned.as_ref().unwrap_or(state);
        let world = &state.world;
        let mut successors = Vec::new();

        // Submit a request. Time may pass only after all of the scope's requests are submitted.
        match self.requests.get(state.usage.requests).cloned() {
            Some((node, op)) if world.is_up(node) && !world.is_paused(node) => {
                let mut next = state.after(Command::Request { node, op });
                next.usage.requests += 1;
                self.finish_move(next, &mut successors);
            }
            Some(_) => {}
            None => self.advance_time(state, &mut successors),
        }
        for (node, op) in O::enabled_requests(world) {
            self.finish_move(state.after(Command::Request { node, op }), &mut successors);
        }

        // Deliver a message.
        for flight in state.relevant_flights().iter().filter(|flight| !world.is_paused(flight.id.to)) {
            self.finish_move(
                state.after(Command::Message { id: flight.id, act: MessageAct::Deliver }),
                &mut successors,
            );
        }

        // Inject or repair a fault.
        for node in world.node_ids() {
            if !world.is_up(node) {
                self.finish_move(state.after(Command::Restart(node)), &mut successors);
            } else if world.is_paused(node) {
                self.finish_move(state.after(Command::Resume(node)), &mut successors);
            } else if self.bounds.fault == Fault::Pause && !state.usage.fault {
                let mut next = state.after(Command::Pause(node));
                next.usage.fault = true;
                successors.push(next);
            } else if self.may_crash(state) {
                self.crash(state.clone(), node, &mut successors);
            }

            if matches!(self.bounds.network, Network::Timely { partition: true, .. }) && state.usage.isolated.is_none()
            {
                let rest = world.node_ids().filter(|&other| other != node).collect();
                let mut next = state.after(Command::Partition(vec![vec![node], rest]));
                next.usage.isolated = Some(node);
                successors.push(next);
            }
        }

        successors
    }

    /// Lets time pass until the next timer or tick, if the bounds allow it.
    fn advance_time(&self, state: &State<P, O>, successors: &mut Vec<State<P, O>>) {
        let world = &state.world;
        let now_us = world.time_us();
        let flights = state.relevant_flights();
        let timers = world.node_ids().filter(|&node| !world.is_paused(node)).flat_map(|node| world.timers(node));
        let timer_us = timers.map(|timer| timer.due_us).min().unwrap_or(u64::MAX);

        let mut until_us = timer_us;
        let mut usage = state.usage;
        match self.bounds.network {
            Network::Lossy { late } => {
                usage.late += flights.iter().filter(|flight| flight.sent_us == now_us).count() as u32;
                if usage.late > late {
                    return;
                }
            }
            Network::Timely { tick_us, .. } => until_us = until_us.min((now_us + 1).next_multiple_of(tick_us)),
        }

        let overdue = flights.iter().any(|flight| !flight.held() && flight.due_us <= until_us);
        if overdue || until_us > self.bounds.horizon_us {
            return;
        }

        let mut next = State { usage, ..state.clone() };
        if until_us == timer_us {
            next.world.step(&mut next.oracle);
        } else {
            next.world.idle_until(until_us);
        }
        self.finish_move(next, successors);
    }

    fn may_crash(&self, state: &State<P, O>) -> bool {
        matches!(self.bounds.fault, Fault::Reboot | Fault::Outage) && !state.usage.fault
    }

    /// Crashes a node, restarts it at once if the fault is a reboot, and finishes the move.
    fn crash(&self, mut state: State<P, O>, node: NodeId, successors: &mut Vec<State<P, O>>) {
        state.usage.fault = true;
        state.apply(Command::Crash(node));
        if self.bounds.fault == Fault::Reboot {
            state.apply(Command::Restart(node));
        }
        self.finish_move(state, successors);
    }

    /// Finishes a move by running the events that are due now. Before each sync, the search also tries a crash, so
    /// every prefix of the writes survives in some state.
    fn finish_move(&self, mut state: State<P, O>, successors: &mut Vec<State<P, O>>) {
        while !state.violated() && state.world.next_event_us() == Some(state.world.time_us()) {
            if self.may_crash(&state) {
                for node in state.world.node_ids().filter(|&node| state.world.unsynced_writes(node) > 0) {
                    let lose_unsynced = Command::Disk { node, mode: DiskMode::LoseUnsynced, sync_us: None };
                    self.crash(state.after(lose_unsynced), node, successors);
                }
            }
            state.world.step(&mut state.oracle);
        }
        successors.push(state);
    }
}
