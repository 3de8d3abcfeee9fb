//! Finds the nodes that a line's roles and groups mean at the end of the story so far.

use lab::info::scenario::OwnerOf;
use view::Condition;
use view::lens::ring::{Key, Query, Ring};

use super::judge::Judge;
use super::network::LinkSet;
use super::playhead::Playhead;
use crate::problem::Problem;
use crate::story::action::{Action, RingAction};
use crate::story::cast::MemberId;
use crate::story::claim::{Claim, NodeClaim, NodeTest, RequestClaim, Tense};
use crate::story::nodes::{Links, Node, Nodes};

/// The most links that `drop … of messages` changes without naming them.
const LINKS_MAX: usize = 300;

impl Playhead {
    /// The ring as the picture shows it, with a key looked up or none.
    pub fn ring(&self, key: Option<&str>) -> Result<Ring, Problem> {
        let ring = self.session.ask(&Query { known: None, key: key.map(str::to_owned) });
        let ring = ring.ok_or_else(|| Problem::new("this lab has no ring"))?;
        Ok(match self.history.earlier_rings.baseline(ring.epoch) {
            Some(baseline) => baseline.apply(&ring),
            None => ring,
        })
    }

    pub fn owner_in(&self, ring: &Ring, key: &Key) -> Option<MemberId> {
        self.cast.with_id(&ring.servers[ring.owner(key)?].name)
    }

    /// The owner of a key, on a ring or in Chord.
    pub fn owner(&self, key: &str) -> Result<MemberId, Problem> {
        let nobody = || Problem::in_run(format!("no server owns {key}"));
        if self.info().capabilities.identifiers.is_some() {
            let owner = key.parse().ok().and_then(|key| self.session.ask(&OwnerOf(key)));
            return owner.map(sim::NodeId::index).ok_or_else(nobody);
        }
        let ring = self.ring(Some(key))?;
        let asked =
            ring.asked.as_ref().ok_or_else(|| Problem::new(format!("the key \"{key}\" is empty or too long")))?;
        self.owner_in(&ring, asked).ok_or_else(nobody)
    }

    pub fn node(&self, node: &Node) -> Result<MemberId, Problem> {
        if let Node::Owner(key) = node { self.owner(key) } else { self.cast.find(node) }
    }

    pub fn nodes(&self, nodes: &Nodes) -> Result<Vec<MemberId>, Problem> {
        self.cast.select(nodes, &|node| self.node(node))
    }

    /// Like [`nodes`](Self::nodes), but a role means the stopped node that had it: `restart leader`.
    pub fn stopped_nodes(&self, nodes: &Nodes) -> Result<Vec<MemberId>, Problem> {
        let cast = &self.cast;
        let stopped = |role: &str| cast.present().find(|&node| !cast[node].is_running() && cast[node].has_role(role));
        let find = |node: &Node| match node {
            Node::Role(role) => stopped(role).map_or_else(|| self.node(node), Ok),
            Node::OldLeader => stopped("leader").map_or_else(|| self.node(node), Ok),
            _ => self.node(node),
        };
        cast.select(nodes, &find)
    }

    /// Like [`nodes`](Self::nodes), but a group leaves out the nodes that are down, unless all are.
    fn running_nodes(&self, nodes: &Nodes) -> Result<Vec<MemberId>, Problem> {
        let mut found = self.nodes(nodes)?;
        if !matches!(nodes, Nodes::List(_)) && found.iter().any(|&node| self.cast[node].is_running()) {
            found.retain(|&node| self.cast[node].condition != Condition::Crashed);
        }
        Ok(found)
    }

    pub fn links(&self, links: &Links) -> Result<LinkSet, Problem> {
        let from = self.nodes(&links.from)?;
        let Some(to) = &links.to else { return Ok(LinkSet::around(from, &self.cast)) };
        let set = LinkSet { from, to: self.nodes(to)?, is_one_way: links.is_one_way };
        match links.from {
            Nodes::Everyone if set.iter().count() > LINKS_MAX => {
                Err(Problem::new("with this many nodes, name the links: `drop 30% of messages on A - B`"))
            }
            Nodes::Everyone => Ok(set),
            _ if set.from.iter().any(|node| set.to.contains(node)) => {
                Err(Problem::new("a link needs two different nodes"))
            }
            _ => Ok(set),
        }
    }

    /// Other servers join the largest side, unless they form their own. Clients stay with their server.
    pub fn sides(&self, named: &[Nodes], has_rest: bool) -> Result<Vec<Vec<MemberId>>, Problem> {
        let cast = &self.cast;
        let mut sides = named.iter().map(|side| self.nodes(side)).collect::<Result<Vec<_>, _>>()?;
        let listed = sides.concat();
        if let Some((_, &twice)) = listed.iter().enumerate().find(|&(index, node)| listed[..index].contains(node)) {
            return Err(Problem::new(format!("{} is on more than one side", cast[twice].name)));
        }

        sides.extend(has_rest.then(Vec::new));
        // An empty side if there is one, and otherwise the first of the largest.
        let default_side =
            (0..sides.len()).rev().max_by_key(|&side| (sides[side].is_empty(), sides[side].len())).unwrap_or(0);
        for node in cast.present().filter(|node| !listed.contains(node)) {
            let with_server =
                cast.companion(node).and_then(|server| sides.iter().position(|side| side.contains(&server)));
            sides[with_server.unwrap_or(default_side)].push(node);
        }
        if sides.len() < 2 || sides.iter().any(Vec::is_empty) {
            return Err(Problem::new("a split needs two sides: `split A, B | C`"));
        }
        Ok(sides)
    }

    /// Fails if an action names a role that nobody has. Of several, only the first counts.
    pub fn check_roles(&self, action: &Action) -> Result<(), Problem> {
        match action {
            Action::Crash(nodes) | Action::Pause(nodes) | Action::Isolate(nodes) | Action::Remove(nodes) => {
                self.nodes(nodes).map(drop)
            }
            Action::Ring(RingAction::Remove(nodes)) => self.nodes(nodes).map(drop),
            Action::Ring(RingAction::Move(moves)) => self.node(&moves[0].0).map(drop),
            Action::Restart(nodes) | Action::Resume(nodes) | Action::Recover { nodes, .. } => {
                self.stopped_nodes(nodes).map(drop)
            }
            Action::Split { sides, has_rest } => self.sides(sides, *has_rest).map(drop),
            Action::Cut(links) | Action::Slow(links, _) | Action::Lose(links, _) | Action::Heal(Some(links)) => {
                self.links(links).map(drop)
            }
            Action::DropNext(from, to) => self.node(from).and(self.node(to)).map(drop),
            Action::Clock(node, _) | Action::Drift(node, _) | Action::Look(node, _) | Action::Elect(node) => {
                self.node(node).map(drop)
            }
            Action::Request(request) => request.dispatch(&self.cast, &|node| self.node(node)).map(drop),
            Action::Timed(action, _) | Action::Before(action, _) => self.check_roles(action),
            Action::Together(parts) => parts.iter().try_for_each(|part| self.check_roles(part)),
            Action::Sequence(parts) => self.check_roles(&parts[0]),
            _ => Ok(()),
        }
    }

    /// A claim with its nodes, if it can be judged now.
    pub fn judgeable(&self, claim: &Claim) -> Option<Claim> {
        self.bind(claim).ok().filter(|claim| Judge::for_wait(self).check_subjects(claim).is_ok())
    }

    /// A claim with the nodes that its roles and groups mean now.
    pub fn bind(&self, claim: &Claim) -> Result<Claim, Problem> {
        let all = |claims: &[Claim]| claims.iter().map(|claim| self.bind(claim)).collect::<Result<Vec<_>, _>>();
        Ok(match claim {
            Claim::Node(claim) => {
                // Only a stopped node can refute `all nodes are up`, and it has a history like any other.
                let counts_stopped = claim.tense == Tense::Ever
                    || matches!(&claim.test, NodeTest::Is(state) if ["up", "down"].contains(&state.as_str()));
                let nodes = if counts_stopped { self.nodes(&claim.nodes)? } else { self.running_nodes(&claim.nodes)? };
                Claim::Node(NodeClaim { nodes: Nodes::named(nodes), ..claim.clone() })
            }
            Claim::Agree(Some(nodes)) => {
                Claim::Agree(Some(self.running_nodes(nodes)?).filter(|it| it.len() > 1).map(Nodes::named))
            }
            Claim::Request(claim) => {
                let node = claim.node.as_ref().map(|node| self.node(node).map(Node::Named)).transpose()?;
                Claim::Request(RequestClaim { node, ..claim.clone() })
            }
            Claim::Named(words, claim) => Claim::Named(words, Box::new(self.bind(claim)?)),
            Claim::SoFar(claim) => Claim::SoFar(Box::new(self.bind(claim)?)),
            Claim::Not(claim) => self.bind(claim)?.negated(),
            Claim::All(claims) => Claim::All(all(claims)?),
            Claim::Any(claims) => Claim::Any(all(claims)?),
            claim => claim.clone(),
        })
    }
}
