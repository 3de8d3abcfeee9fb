//! Recently lost messages, with the data for animating each loss.
//!
//! They are collected during simulation and stored in the keyframes, so they are the same at a given time whether it
//! was reached by playing or by seeking.

use std::rc::Rc;

use sim::{MessageId, Net, NodeId};
use view::{Loss, MessageShape};

use crate::runtime::typed::AnyMessage;

/// The maximum number of losses kept. The oldest are dropped first.
const LOSSES_MAX: usize = 200;

/// Positions along a route. The first two match `view::shapes::cut_mark`.
const HALFWAY_PPM: u32 = 500_000;
const NEAR_RECEIVER_PPM: u32 = 750_000;
pub(super) const ARRIVED_PPM: u32 = 1_000_000;

#[derive(Clone, Debug)]
pub struct Lost {
    pub from: NodeId,
    pub to: NodeId,
    /// The animation data. Its `from` and `to` stage indices are not filled in yet.
    pub look: Loss,
}

/// A loss, with its message if it has a label.
pub(super) type RecentLoss = (Lost, Option<Rc<dyn AnyMessage>>);

/// Recent losses, oldest first.
#[derive(Clone, Default)]
pub(super) struct Losses(Vec<RecentLoss>);

impl Losses {
    pub(super) fn all(&self) -> &[RecentLoss] {
        &self.0
    }

    /// Records a message lost just now, after traveling `passed_ppm` of its route. `None` means that it was lost when
    /// sent: it is then drawn flying to the cut, or halfway for a random loss.
    pub(super) fn record(
        &mut self,
        net: &Net,
        id: MessageId,
        look: (MessageShape, Option<u32>),
        labeled: Option<(String, Rc<dyn AnyMessage>)>,
        passed_ppm: Option<u32>,
    ) {
        let now_us = net.time_us();
        let way_us = net.longest_way_us(id.from, id.to);
        let one_way_cut = !net.link_up(id.from, id.to) && net.link_up(id.to, id.from);
        let at_ppm = passed_ppm.unwrap_or(if one_way_cut { NEAR_RECEIVER_PPM } else { HALFWAY_PPM });
        // A message that has waited for delivery by hand was still in front of its receiver.
        let at_ppm = if net.is_manual() { at_ppm.min(NEAR_RECEIVER_PPM) } else { at_ppm };
        let flight_us = if passed_ppm.is_some() { 0 } else { way_us / 1_000 * u64::from(at_ppm) / 1_000 };

        self.0.retain(|(lost, _)| lost.look.end_us() > now_us);
        if self.0.len() == LOSSES_MAX {
            self.0.remove(0);
        }

        let (shape, hue) = look;
        let (label, msg) = labeled.unzip();
        let lost_us = now_us.saturating_add(flight_us);
        let burst_us = way_us.saturating_mul(3) / 2;
        let look = Loss { from: 0, to: 0, shape, hue, lost_us, at_ppm, flight_us, burst_us, label };
        self.0.push((Lost { from: id.from, to: id.to, look }, msg));
    }
}
