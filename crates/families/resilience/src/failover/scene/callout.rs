//! Chooses the callout that explains the current situation.

use lab::prelude::*;

use super::{FailoverScene, fault, is_recent};
use crate::failover::lab::PACE;
use crate::failover::oracle::{FailoverOracle, region_index};
use crate::failover::words::PLACES;
use crate::failover::{Node, Note, REGIONS, ROUTER};

/// An event that stays explained for a while. Regions are given by index.
#[derive(Clone, Copy)]
pub(super) enum Notice {
    /// The router started a failover before the set number of checks had failed.
    Hasty,
    /// The router switched to a new primary, which lacks `lost` acknowledged writes.
    Promoted { planned: bool, lost: u64 },
    /// An old primary threw away the writes that only it had.
    Discarded(usize),
}

impl FailoverScene {
    pub(super) fn notice_of(
        &self,
        node: NodeId,
        note: &Note,
        world: &World<Node>,
        oracle: &FailoverOracle,
    ) -> Option<Notice> {
        match *note {
            Note::GivesUp(region) => {
                let failed = world.node(ROUTER)?.router()?.health[region_index(region)?].bad;
                (failed < world.config().failures).then_some(Notice::Hasty)
            }
            Note::Moved { planned, .. } => {
                Some(Notice::Promoted { planned, lost: oracle.downtime.promotions.back()?.lost })
            }
            Note::Follows => {
                let region = region_index(node)?;
                let is_held = self.notice.is_some_and(|(_, at_us)| world.time_us() < at_us + PACE.callout_us);
                (!is_held && self.writes.has_diverged(region, oracle)).then_some(Notice::Discarded(region))
            }
            _ => None,
        }
    }

    pub(super) fn callout(&self, world: &World<Node>, oracle: &FailoverOracle) -> Option<Callout> {
        let at_router = |title: &str, text: &str| Some(Callout::new(Target::Node(ROUTER.index()), title, text));
        let Some(router) = world.node(ROUTER).and_then(Node::router).filter(|_| !world.is_paused(ROUTER)) else {
            return at_router(
                "The router is not running.",
                "No request gets through, and nothing can start a failover.",
            );
        };
        let (primary, notice) = (oracle.head.primary, self.recent_notice(world));
        let name = PLACES[primary];
        if let Some(Notice::Hasty) = notice {
            return at_router(
                "One bad check started a failover.",
                "Without hysteresis, every hiccup moves the primary.",
            );
        }
        if let Some(fault) = fault(world, primary) {
            if is_recent(self.starved_read_us, world) {
                return at_router(
                    "Reads time out, too.",
                    "One region uses up the deadline, so the others are never tried.",
                );
            }
            return Some(self.explain_outage(fault, world, oracle));
        }
        if let Some(hand_over) = router.hand_over {
            let text = format!("The router rejects writes until {} has caught up.", PLACES[hand_over.to]);
            return at_router("A failback is under way.", &text);
        }
        let mut region = primary;
        let (title, text) = match notice {
            Some(Notice::Promoted { lost: 0, planned: true }) => {
                ("The failback lost nothing.".into(), format!("Writes were paused until {name} had all of them."))
            }
            Some(Notice::Promoted { lost: 0, .. }) => {
                ("This failover lost nothing.".into(), format!("Every acknowledged write had reached {name} in time."))
            }
            Some(Notice::Promoted { lost, .. }) => {
                region = (0..REGIONS.len()).find(|&it| self.writes.has_diverged(it, oracle)).unwrap_or(primary);
                let (writes, them) = if lost == 1 { ("write is", "it") } else { ("writes are", "them") };
                (format!("{lost} acknowledged {writes} lost."), format!("{name} took over without {them}."))
            }
            Some(Notice::Discarded(old)) => {
                region = old;
                let title = format!("{} discarded its extra writes.", PLACES[old]);
                (title, format!("They conflicted with the history of {name}, the new primary."))
            }
            _ if oracle.downtime.promotions.is_empty() => (
                "Replication is asynchronous.".into(),
                format!("A write is red while it is acknowledged, but exists only in {name}."),
            ),
            _ => return None,
        };
        Some(Callout::new(Target::Shelf(REGIONS[region].index()), title, text))
    }

    fn explain_outage(&self, fault_text: &str, world: &World<Node>, oracle: &FailoverOracle) -> Callout {
        let primary = oracle.head.primary;
        let (node, name) = (REGIONS[primary], PLACES[primary]);
        let is_reachable = world.link_up(ROUTER, node) && world.link_up(node, ROUTER);
        if !world.config().deep_checks && is_reachable && world.is_up(node) && !world.is_paused(node) {
            let text = format!("{name} {fault_text}, but it passes shallow health checks.");
            return Callout::new(Target::Node(node.index()), "This is a gray failure.", text);
        }
        let text = if (0..REGIONS.len()).all(|region| fault(world, region).is_some()) {
            "No standby is healthy either, so writes fail until a region recovers."
        } else if self.writes.at_risk(oracle) > 0 {
            "No standby has the red writes. A failover now would lose them."
        } else {
            "Writes fail until it recovers or a standby takes over."
        };
        Callout::new(Target::Shelf(node.index()), format!("{name} {fault_text}."), text)
    }
}
