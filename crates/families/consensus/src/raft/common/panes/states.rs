//! The states that a server can be in, who is where, and how often each transition was taken.

use crate::raft::{Raft, RaftOracle, Stance};
use sim::World;
use view::pane::{Block, Edge, Graph, Item, Layout, Node, Pane, PaneInfo, Pattern};

use lab::kit::hue;
use lab::names::Names;

/// Figure 4 of the paper, with crashes.
pub const STATES: PaneInfo = PaneInfo { id: "states", title: "States", heading: "States" };

/// An edge of the diagram. A `from` of `None` means any state.
struct Transition {
    from: Option<Stance>,
    to: Stance,
    cause: &'static str,
    count: u64,
}

/// The pane [`STATES`], with pre-candidates where there are any.
pub fn states(world: &World<Raft>, oracle: &RaftOracle, names: &Names) -> Pane {
    use Stance::{Candidate, Crashed, Follower, Leader, PreCandidate};
    let pre_vote = world.config().pre_vote;
    let candidate_y = if pre_vote { ROW } else { 0 };
    let mut stances = vec![
        (Follower, "Follower", (0, 0)),
        (Candidate, "Candidate", (RIGHT, candidate_y)),
        (Leader, "Leader", (RIGHT, candidate_y + ROW)),
        (Crashed, "Crashed", (0, candidate_y + ROW)),
    ];
    if pre_vote {
        stances.push((PreCandidate, "Pre-candidate", (RIGHT, 0)));
    }
    let transition = |from: Option<Stance>, to: Stance, cause: &'static str| {
        let from_each = stances.iter().map(|(stance, ..)| *stance).filter(|stance| from.is_none_or(|it| it == *stance));
        Transition { from, to, cause, count: from_each.map(|from| oracle.transitions(from, to)).sum() }
    };
    let deposed = if world.config().check_quorum { "newer term, or no quorum" } else { "newer term" };
    let first = if pre_vote { PreCandidate } else { Candidate };
    let mut transitions = vec![
        transition(Some(Follower), first, "times out"),
        transition(Some(first), Follower, "leader or newer term"),
        transition(Some(first), first, "times out again"),
        transition(Some(Candidate), Leader, "majority of votes"),
        transition(Some(Leader), Follower, deposed),
        transition(None, Crashed, "crashes"),
        transition(Some(Crashed), Follower, "restarts"),
    ];
    let mut rare = Vec::new();
    if pre_vote {
        transitions.push(transition(Some(PreCandidate), Candidate, "majority would vote"));
        transitions.push(transition(Some(Candidate), Follower, "leader or newer term"));
        rare.push(transition(Some(Candidate), PreCandidate, "times out"));
        rare.push(transition(Some(Follower), Candidate, "leader hands over"));
    }
    let server = |id| world.node(id).and_then(Raft::server);
    let occupants = |stance: Stance| {
        let here = world.node_ids().filter(|&id| !world.config().is_client(id));
        let here = here.filter(|&id| server(id).map_or(Crashed, Stance::of) == stance);
        let occupant = |id| match server(id) {
            Some(server) => Item::node(names.of(id)).hue(hue(server.term)),
            None => Item::node(names.of(id)).pattern(Pattern::Down),
        };
        here.map(occupant).collect::<Vec<Item>>()
    };
    let state = |&(stance, title, at): &(Stance, &str, (i32, i32))| {
        let holds = occupants(stance);
        let pattern = if holds.is_empty() { Pattern::Faint } else { Pattern::Strong };
        Node { item: Item::new(title).pattern(pattern), holds: Some(holds), at: Some(at), ..Node::default() }
    };
    let mut nodes: Vec<Node> = stances.iter().map(state).collect();
    let any = Item::new("Any state").pattern(Pattern::Faint);
    nodes.push(Node { item: any, at: Some((RIGHT * 3 / 4, candidate_y + ROW + 62)), ..Node::default() });
    let place = |stance: Stance| stances.iter().position(|(known, ..)| *known == stance);
    let edge = |transition: &Transition| {
        let from = transition.from.map_or(Some(stances.len()), place)?;
        Some(Edge { from, to: place(transition.to)?, item: Item::new(transition.cause), count: Some(transition.count) })
    };
    let edges = transitions.iter().filter_map(edge).collect();
    let title = |stance| place(stance).map_or("", |place| stances[place].1);
    // What happens seldom has no arrow of its own: it is told once it has happened.
    let told = rare.iter().filter(|transition| transition.count > 0).map(|transition| {
        let from = transition.from.map_or("Any state", title);
        Item::new(format!("{from} → {}: {}, {}×", title(transition.to), transition.cause, transition.count))
            .pattern(Pattern::Faint)
    });
    let caption = String::new();
    Pane::of([
        Block::Graph(Graph { caption, layout: Layout::Given, nodes, edges, cycle: Vec::new() }),
        Block::text(told),
    ])
}

/// How far apart those stand who want to lead, in pixels.
const ROW: i32 = 118;

/// How far to the right those stand who want to lead, in pixels.
const RIGHT: i32 = 196;
