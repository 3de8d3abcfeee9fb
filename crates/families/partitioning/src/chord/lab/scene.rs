//! The stage: the ring of successors, one finger table, and the route of the reader's latest lookup.

use lab::prelude::overlay::{Overlay, Peer, Route, Shortcut};
use lab::prelude::*;

use super::answers::{Arrival, Departure, Request, RequestState, cut_off_machines, no_ring};
use super::ring_state::RingState;
use super::words::{key_of, node_name};
use super::{ChordLab, INFO, reasons, words};
use crate::chord::identifiers::successor_in;
use crate::chord::{Id, IdSpace, Lookup, Msg, Node, Note, Op, Purpose};

const PACE: Pace = Pace::of(&INFO);

pub(super) type Context<'a> = LabContext<'a, ChordLab>;

#[derive(Clone)]
pub(super) struct ChordScene {
    /// The present identifiers of the machines.
    space: IdSpace,
    /// The latest requested lookup. Any other command clears it, because its answer may no longer hold.
    followed: Option<(Purpose, Route)>,
    /// The latest event that deserves a callout, and its node.
    latest: Option<(NodeId, Note)>,
    latest_seen: LastSeen,
    /// The hops of each lookup, in tenths.
    hops: Samples,
    /// The latest command, if it is a request.
    pub request: Option<Request>,
    pub arrival: Option<Arrival>,
    pub departure: Option<Departure>,
    /// The sender and the receiver of the latest answer that an application's lookup has lost.
    pub lost_answer: Option<(NodeId, NodeId)>,
    /// The latest node that an answer named although it had left, and the time of that answer.
    pub stale_answer: Option<(Id, u64)>,
    /// The smaller side of the network, as of the latest command that cut or healed links.
    pub cut_off: Vec<NodeId>,
}

impl ChordScene {
    pub fn new(space: IdSpace) -> Self {
        Self {
            space,
            followed: None,
            latest: None,
            latest_seen: LastSeen::default(),
            hops: Samples::EMPTY,
            request: None,
            arrival: None,
            departure: None,
            lost_answer: None,
            stale_answer: None,
            cut_off: Vec::new(),
        }
    }

    /// Extends the route by a note, and returns whether the note deserves a callout.
    fn follow(&mut self, note: &Note) -> bool {
        let route = |lookup: &Lookup, next: Option<Id>, owner| {
            let path = lookup.path.iter().copied().chain(next).collect();
            Some((lookup.purpose, Route { key: lookup.key, path, owner }))
        };
        let is_followed = |lookup: &Lookup| self.followed.as_ref().is_some_and(|(it, _)| *it == lookup.purpose);
        self.followed = match note {
            Note::LookupStarted(lookup) if lookup.is_requested() => route(lookup, None, None),
            Note::Forwarded { lookup, to } if is_followed(lookup) => route(lookup, Some(*to), None),
            Note::Found { lookup, owner } if is_followed(lookup) => route(lookup, None, Some(*owner)),
            Note::LookupFailed(lookup) if is_followed(lookup) => None,
            _ => return matches!(note, Note::Joined { .. } | Note::NewSuccessor(_) | Note::SuccessorDropped { .. }),
        };
        true
    }

    fn follow_command(&mut self, command: &Command<Op>, time_us: u64) {
        self.followed = None;
        self.latest = None;
        self.request = None;
        if let Some(departure) = &mut self.departure {
            departure.is_latest_command = false;
        }

        match *command {
            Command::Request { node, op } => {
                self.request = Some(Request { node, op, time_us, state: RequestState::Refused })
            }
            Command::AddNode(machine) | Command::Restart(machine) => {
                self.arrival = Some(Arrival { machine, former: None })
            }
            Command::Crash(machine) | Command::RemoveNode(machine) => {
                self.departure = Some(Departure { machine, is_latest_command: true, is_noticed: false })
            }
            _ => {}
        }
    }

    /// Follows the user's request. It must see a note before [`Self::follow`] does.
    fn follow_request(&mut self, machine: NodeId, note: &Note, context: Context<'_>) {
        let Some(request) = self.request.as_mut().filter(|request| request.node == machine) else { return };
        let is_followed = |lookup: &Lookup| self.followed.as_ref().is_some_and(|(it, _)| *it == lookup.purpose);
        request.state = match note {
            Note::LookupStarted(lookup) if lookup.is_requested() => RequestState::Running,
            Note::Found { lookup, owner } if is_followed(lookup) => {
                let rightful = successor_in(&context.oracle.members(), lookup.key);
                RequestState::Answered { lookup: lookup.clone(), owner: *owner, rightful }
            }
            Note::LookupFailed(lookup) if is_followed(lookup) => RequestState::TimedOut,
            Note::Left { former, .. } => {
                self.arrival = Some(Arrival { machine, former: Some(*former) });
                RequestState::Running
            }
            _ => return,
        };
    }

    /// Notes an application's answer that a link has lost as it was sent.
    fn follow_losses(&mut self, record: &Record<Node>) {
        for outcome in &record.outcomes {
            if let Outcome::Lost { id, msg, .. } = outcome
                && let Msg::Found { lookup, .. } = msg.content()
                && matches!(lookup.purpose, Purpose::Client { .. })
            {
                self.lost_answer = Some((id.from, id.to));
            }
        }
    }

    fn route(&self) -> Option<&Route> {
        self.followed.as_ref().map(|(_, route)| route)
    }

    fn overlay(&self, world: &World<Node>) -> Overlay {
        let peer = |id: NodeId| {
            let node = world.node(id);
            let fingers = node.iter().flat_map(|node| &node.fingers).enumerate();
            let table = fingers.map(|(index, &target)| Shortcut { offset: 1 << index, target });
            Some(Peer {
                node: id.index(),
                position: self.space.id(id)?,
                successor: node.and_then(|node| node.successors.first().copied()),
                table: if world.config().fingers { table.collect() } else { Vec::new() },
            })
        };
        // The paper's example starts at the second node.
        let origin = self.route().and_then(|route| self.space.machine(route.path[0]));
        let candidates = origin.into_iter().chain([NodeId(1)]).chain(world.node_ids());
        Overlay {
            size: self.space.size,
            peers: world.node_ids().filter_map(peer).collect(),
            table_title: "Fingers",
            focus: candidates.filter_map(|id| world.node(id)).find(|node| node.is_member()).map(|node| node.id),
            route: self.route().cloned(),
            lookup_op: "lookup",
        }
    }

    fn role(&self, id: NodeId, node: &Node) -> &'static str {
        match self.space.id(id) {
            None => "spare",
            Some(_) if node.is_member() => "member",
            Some(_) => "newcomer",
        }
    }

    fn card(&self, id: NodeId, LabContext { world, oracle, .. }: Context<'_>) -> Card {
        let card = Card::new(id.index(), 0);
        let Some(node) = world.node(id) else { return card };
        let card = card.role(self.role(id, node));
        if self.space.id(id).is_none() {
            return Card { status: Some(Status::new(StatusKind::Idle, "Spare: ring is full")), ..card };
        }
        if !node.is_member() {
            return Card { status: Some(Status::new(StatusKind::Blocked, "Joining")), ..card };
        }
        let ring = oracle.rings.iter().position(|ring| oracle.rings.len() > 1 && ring.contains(&node.id));
        Card {
            rows: vec![Row::new("Successors", words::list(&node.successors))],
            hue: ring.and_then(|index| hue(index as u64 + 1)),
            ..card
        }
    }

    fn event_callout(&self, LabContext { world, oracle, names, .. }: Context<'_>) -> Option<Finding> {
        let (node, note) = self.latest.as_ref()?;
        if !self.latest_seen.is_within(PACE.callout_us, world.time_us()) {
            return None;
        }
        let id = self.space.id(*node)?;
        let (subject, finding_id, title, text) = match note {
            Note::Found { lookup, owner } if oracle.is_right(lookup.key, *owner) => (
                *owner,
                "owner-found",
                format!("{} owns key {}.", node_name(owner, names), key_of(lookup)),
                format!("{}, the last one before the key, named its successor.", node_name(lookup.path.last()?, names)),
            ),
            Note::Found { lookup, owner } => (
                *owner,
                "wrong-owner",
                format!("{} got a wrong answer for key {}.", node_name(id, names), key_of(lookup)),
                match oracle.skipped(lookup.key, *owner) {
                    Some(closer) => format!(
                        "It was told {}, but {} comes first.",
                        node_name(owner, names),
                        node_name(closer, names)
                    ),
                    None => format!("It was told {}, which has left the ring.", node_name(owner, names)),
                },
            ),
            Note::LookupFailed(lookup) => (
                id,
                "lookup-failed",
                format!("The lookup failed for key {}.", key_of(lookup)),
                "No answer came in time.".to_owned(),
            ),
            _ if oracle.rings.len() > 1 => return None,
            Note::Joined { successor, .. } => (
                id,
                "joined",
                format!("{} joined before {}.", node_name(id, names), node_name(successor, names)),
                "The others find out by stabilizing.".to_owned(),
            ),
            Note::NewSuccessor(next) => (
                id,
                "closer-successor",
                format!("{} found a closer successor.", node_name(id, names)),
                format!("Its old successor told it about {}.", node_name(next, names)),
            ),
            Note::SuccessorDropped { silent, next } => (
                id,
                "successor-dropped",
                format!("{} took {} for dead.", node_name(id, names), node_name(silent, names)),
                if *next == id {
                    "It knows no other node.".to_owned()
                } else {
                    format!("It moved on to {}.", node_name(next, names))
                },
            ),
            _ => return None,
        };
        let machine = world.node_ids().find(|&machine| self.space.id(machine) == Some(subject)).unwrap_or(*node);
        Some(Finding::at(machine, finding_id, title, text))
    }

    fn state_callout(&self, LabContext { world, oracle, .. }: Context<'_>) -> Option<Finding> {
        if oracle.metrics.members == 0 {
            return Some(no_ring().about(world.node_ids().next()?));
        }
        let smallest = oracle.rings.iter().min_by_key(|ring| ring.len())?;
        let machine = self.space.machine(smallest[0])?;
        (oracle.rings.len() > 1).then(|| {
            let text = "Each has its own owner for every key, and Chord has no step that merges them.";
            Finding::at(machine, "separate-rings", format!("There are {} separate rings.", oracle.rings.len()), text)
        })
    }
}

fn in_tenths(label: &'static str, history: Vec<u64>) -> Headline {
    Headline::formatted(label, history, |tenths| format!("{}.{}", tenths / 10, tenths % 10))
}

impl SceneModel<ChordLab> for ChordScene {
    fn observe(&mut self, record: &Record<Node>, context: Context<'_>) {
        if let Event::Command(command) = &record.event {
            self.space = context.oracle.space().clone();
            self.follow_command(command, record.time_us);
            if matches!(command, Command::Partition(_) | Command::Cut { .. } | Command::Heal { .. } | Command::HealAll)
            {
                self.cut_off = cut_off_machines(context.world.net());
            }
        }
        self.follow_losses(record);

        for (node, note) in record.noted() {
            self.follow_request(node, note, context);
            if let Note::SuccessorDropped { silent, .. } = note
                && let Some(departure) = &mut self.departure
                && self.space.id(departure.machine) == Some(*silent)
            {
                departure.is_noticed |= self.space.id(node) == Some(RingState::new(context).predecessor(*silent));
            }
            if let Note::Found { lookup, owner } = note {
                if !context.oracle.members().contains(owner) {
                    self.stale_answer = Some((*owner, record.time_us));
                }
                self.hops.add(context.window(), 10 * lookup.hops());
            }
            if self.follow(note) {
                self.latest = Some((node, note.clone()));
                self.latest_seen.mark(record.time_us);
            }
        }
    }

    fn identity(&self, node: NodeId, _: &Names) -> Identity {
        Identity::new(self.space.id(node).map(|id| format!("Node {id}")).unwrap_or_default(), NodeKind::Service)
    }

    fn scene(&self, context: Context<'_>) -> Scene {
        Scene {
            flow: Flow::Mesh,
            cards: context.world.node_ids().map(|id| self.card(id, context)).collect(),
            overlay: Some(self.overlay(context.world)),
            headlines: vec![self.hops.mean_headline(in_tenths, "Mean hops, all nodes", context.window())],
            key_moment: self.route().is_some_and(|route| route.owner.is_none()),
            ..Scene::default()
        }
    }

    fn callout(&self, context: Context<'_>) -> Option<Finding> {
        self.event_callout(context).or_else(|| self.state_callout(context))
    }

    fn changing_role(&self, node: NodeId, context: Context<'_>) -> Option<&'static str> {
        Some(self.role(node, context.world.node(node)?))
    }

    fn states(&self, node: NodeId, context: Context<'_>) -> States {
        state_tags(&[(STARTING, self.changing_role(node, context) == Some("newcomer"))])
    }

    fn label(&self, msg: &Msg, _: &Names) -> Option<MessageLabel> {
        let text = match msg.content() {
            Msg::FindSuccessor { lookup, .. } if lookup.is_requested() => {
                return Some(
                    MessageLabel::new(format!("{}?", lookup.key)).in_diagram(format!("who owns {}?", lookup.key)),
                );
            }
            Msg::FindSuccessor { lookup, .. } if lookup.purpose == Purpose::Join => format!("join {}", lookup.key),
            Msg::Found { lookup, successors } if lookup.is_requested() => format!("owner {}", successors[0]),
            Msg::Found { lookup, successors } if lookup.purpose == Purpose::Join => format!("before {}", successors[0]),
            _ => return None,
        };
        Some(MessageLabel::new(text))
    }

    fn answers(&self) -> Option<&dyn Answers<ChordLab>> {
        Some(self)
    }
}

impl Answers<ChordLab> for ChordScene {
    fn findings(&self, context: Context<'_>) -> Vec<Finding> {
        self.all_findings(context)
    }

    fn name_move(&self, made: UserMove<'_, Op>, context: Context<'_>) -> Option<String> {
        made.request().map(|(machine, op)| self.name_request(machine, *op, context))
    }

    fn explain_move(&self, made: UserMove<'_, Op>, effect: Effect, context: Context<'_>) -> Option<Explanation> {
        reasons::reason_for(made, effect, context)
    }

    fn explain_node(&self, node: NodeId, context: Context<'_>) -> Option<Explanation> {
        reasons::describe_node(node, context)
    }
}
