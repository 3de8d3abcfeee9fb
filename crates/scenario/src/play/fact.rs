//! The facts about nodes that a claim can ask about, now or at any time so far.

use lab::info::predicate::FactSource;
use lab::info::scenario::{FactsOf, NodeFacts};
use lab::runtime::state::VerdictState;
use session::Session;
use sim::NodeId;
use view::Condition;

use super::history::History;
use crate::story::action::Action;
use crate::story::cast::{Cast, MemberId, is_same_role};
use crate::story::claim::{Claim, NodeTest, Tense};
use crate::story::datum::Datum;
use crate::story::{Story, StoryLine};
use crate::words::is_listed;

#[derive(Clone, Debug, PartialEq)]
pub enum Fact {
    /// A node has a role, a state or a datum.
    Node(MemberId, NodeTest),
    TwoLeaders,
    OnMajority(Datum),
}

/// The facts whose history a story's claims need.
pub fn watched(story: &Story) -> Vec<Fact> {
    let added = story.lines.iter().filter_map(StoryLine::action).flat_map(Action::parts).flat_map(Action::added);
    let node_count = story.setup.run.names().len() + added.count();

    let mut facts = Vec::new();
    for claim in story.lines.iter().flat_map(|line| line.claims()).flat_map(Claim::atoms) {
        let needed = match claim {
            Claim::Node(claim) if claim.tense == Tense::Ever => {
                let nodes = claim.nodes.ids().unwrap_or_else(|| (0..node_count).collect());
                nodes.into_iter().map(|node| Fact::Node(node, claim.test.clone())).collect()
            }
            Claim::TwoLeaders(Tense::Ever) => vec![Fact::TwoLeaders],
            Claim::Committed(datum) | Claim::Uncommitted(datum) => vec![Fact::OnMajority(datum.clone())],

            _ => Vec::new(),
        };
        for fact in needed {
            if !facts.contains(&fact) {
                facts.push(fact);
            }
        }
    }
    facts
}

/// A run at one moment. It reads ground truth, so it is right between two updates of the cast too.
#[derive(Clone, Copy)]
pub struct Present<'a> {
    pub session: &'a Session,
    pub cast: &'a Cast,
    pub history: &'a History,
}

impl Present<'_> {
    /// Whether a fact holds. It is `None` for the data of a node that is down.
    pub fn truth(&self, fact: &Fact) -> Option<bool> {
        let copies = |datum: &Datum| {
            self.cast.servers().filter(|&node| self.stored(node).is_some_and(|data| datum.is_in(&data))).count()
        };
        Some(match fact {
            Fact::Node(node, NodeTest::Is(state)) => self.is(*node, state),
            Fact::Node(node, NodeTest::State(word)) => self.facts(*node).is_some_and(|facts| {
                let has_role = facts.condition == Condition::Up && is_listed(word.meaning, &facts.role);
                has_role || facts.states.iter().any(|tag| is_listed(word.meaning, tag))
            }),
            Fact::Node(node, NodeTest::Has(datum)) => datum.is_in(&self.stored(*node)?),
            Fact::Node(..) => return None,
            Fact::TwoLeaders => self.leaders().len() >= 2,
            Fact::OnMajority(datum) => 2 * copies(datum) > self.cast.servers().count(),
        })
    }

    pub fn facts(&self, node: MemberId) -> Option<NodeFacts> {
        self.session.ask(&FactsOf(NodeId(node as u32)))
    }

    /// Whether a node has a role, or is up, down, paused, removed or isolated.
    pub fn is(&self, node: MemberId, state: &str) -> bool {
        let Some(facts) = self.facts(node) else { return state == "removed" && node < self.cast.members.len() };
        match facts.condition {
            _ if state == "isolated" => self.cast.is_isolated(node),
            Condition::Up => {
                let is_client = state == "client" && self.cast.members.get(node).is_some_and(|it| it.is_client);
                state == "up" || is_client || is_same_role(&facts.role, state) || facts.states.contains(&state)
            }
            Condition::Paused => state == "paused",
            Condition::Crashed => state == "down",
        }
    }

    pub fn leaders(&self) -> Vec<MemberId> {
        self.cast.present().filter(|&node| self.is(node, "leader")).collect()
    }

    /// The data of a node, unless it is down or stores none.
    pub fn stored(&self, node: MemberId) -> Option<Vec<Datum>> {
        self.cast.members.get(node).filter(|member| !member.is_removed)?;
        self.history.stored(self.session, node)
    }
}

impl FactSource for Present<'_> {
    fn verdict(&self, property: &str) -> Option<VerdictState> {
        self.session.verdicts().into_iter().find(|verdict| verdict.property == property)
    }

    fn metric(&self, name: &str) -> Option<u64> {
        self.session.metrics().get(name)?.as_u64()
    }
}
