//! Names the user's requests, and explains a selected site and the moves that change nothing.

use lab::prelude::*;
use sim::DiskMode;

use super::Situation;
use super::reach::{blocker, is_sold_out, sale_us, voters};
use crate::cap::{Op, Store};

/// Names a move that is a single request.
pub fn name_request(made: UserMove<'_, Op>, names: &Names) -> Option<String> {
    let Command::Request { node, op } = made.only()? else { return None };
    let name = names.of(*node);
    Some(match op {
        Op::Buy => format!("You sent a buyer to {name}."),
        Op::Read => format!("You asked {name} how many seats are sold."),
    })
}

impl Situation<'_> {
    pub fn explain_move(&self, made: UserMove<'_, Op>, effect: Effect) -> Option<Explanation> {
        if effect != Effect::None {
            return None;
        }
        if let Some(site) = made.dragged() {
            return self.explain_drag(site);
        }

        match made.only()? {
            Command::Clock { .. } => Some(Explanation::new(
                "No sale depends on the time of day.",
                "Ballots are counters, and a clock only measures timeouts.",
            )),
            Command::Disk { mode: DiskMode::LoseUnsynced | DiskMode::Torn, .. } => Some(Explanation::new(
                "No confirmed sale is at risk.",
                "A site answers only once its records are safely on disk.",
            )),
            Command::Cut { from, to, .. } | Command::Heal { from, to, .. } | Command::Link { from, to, .. } => {
                let (site, fault) = [*from, *to].into_iter().find_map(|site| Some((site, self.fault_of(site)?)))?;
                let text = format!("{} is {fault}.", self.names.of(site));
                Some(Explanation::new("No sale depends on that link for now.", text).at(site))
            }
            _ => None,
        }
    }

    fn explain_drag(&self, site: NodeId) -> Option<Explanation> {
        if !self.sellers().contains(&site) {
            return None;
        }

        let text = match self.config.store {
            Store::Cp => format!("Two round trips to a majority take {}.", duration(sale_us(self.world, site)?)),
            Store::Ap => "On an AP store, a sale waits for no other site.".to_owned(),
        };
        Some(Explanation::new(format!("{} can still sell in time.", self.names.of(site)), text).at(site))
    }

    pub fn explain_node(&self, node: NodeId) -> Option<Explanation> {
        let site = self.world.node(node).filter(|_| is_running(self.world, node))?;
        let name = self.names.of(node);
        if node.0 >= self.config.nodes {
            return Some(Explanation::new(format!("{name} sells nothing."), "The set of sites is fixed at the start."));
        }
        if let Some(blocker) = blocker(self.world, node) {
            return Some(self.explain_blocker(format!("{name} cannot sell a seat."), node, blocker));
        }
        if is_sold_out(self.world, node) {
            return Some(Explanation::new(format!("{name} is sold out."), "Its copy has no seat left."));
        }

        if self.config.store == Store::Ap {
            let title = format!("{name} sells from its own copy.");
            return Some(match self.unheard_by(node).as_slice() {
                [] => Explanation::new(title, "It waits for nobody, and tells the other sites afterward."),
                unheard => {
                    let text =
                        format!("It hears nothing from {}, so it may sell the same seats.", self.names.list(unheard));
                    Explanation::new(title, text).offer("Heal the network", vec![cmd::heal_all()])
                }
            });
        }

        let title = match (site.current_op(), &site.proposal) {
            (None, _) => format!("{name} waits for a customer."),
            (Some(_), Some(proposal)) if proposal.owner.is_some() => {
                format!("{name} waits for votes on the sale of seat {}.", proposal.ticket)
            }
            (Some(_), Some(proposal)) => format!("{name} asks whether seat {} is free.", proposal.ticket),
            (Some(Op::Read), None) => format!("{name} waits to learn the latest sale."),
            (Some(Op::Buy), None) => {
                let text = "A site lets a rival’s bid go first, and proposes no sale that would end too late.";
                return Some(Explanation::new(format!("{name} has no ballot under way."), text));
            }
        };
        let voters: Vec<NodeId> = voters(self.world, node).collect();
        let text = format!(
            "It needs {} of {} sites, itself included, and {} vote.",
            self.config.quorum(),
            self.config.nodes,
            self.subject(&voters, "can", "can")
        );
        Some(Explanation::new(title, text))
    }
}
