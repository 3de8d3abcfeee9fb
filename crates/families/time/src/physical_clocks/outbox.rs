//! The send queue of a node's operating system, in which each message waits for a random time.
//!
//! Software timestamps are taken before this wait, so it adds jitter to them. PTP's hardware timestamps are taken after
//! it.

use sim::{Fx, NodeId};

use super::node::DRAW_QUEUEING;
use super::{Msg, Node, Timer};

/// The maximum number of queued messages. Further messages are dropped.
const OUTBOX_MAX: usize = 64;

/// A message that waits in the operating system.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct QueuedMessage {
    /// Identifies the message's timer.
    seq: u64,
    to: NodeId,
    msg: Msg,
}

impl Node {
    /// Hands a message to the operating system, which transmits it after a random queueing delay.
    pub(super) fn enqueue(&mut self, to: NodeId, msg: Msg, fx: &mut Fx<'_, Self>) {
        let delay_us = match fx.config().queueing_us {
            0 => 0,
            max_us => fx.draw(DRAW_QUEUEING, 0, max_us),
        };

        if delay_us == 0 {
            self.transmit(to, msg, fx);
        } else if self.outbox.len() < OUTBOX_MAX {
            let seq = self.next_seq();
            self.outbox.push(QueuedMessage { seq, to, msg });
            fx.set_timer(Timer::Transmit(seq), delay_us);
        }
    }

    /// Transmits a message whose queueing delay is over.
    pub(super) fn on_transmit_timer(&mut self, seq: u64, fx: &mut Fx<'_, Self>) {
        if let Some(index) = self.outbox.iter().position(|queued| queued.seq == seq) {
            let QueuedMessage { to, msg, .. } = self.outbox.remove(index);
            self.transmit(to, msg, fx);
        }
    }

    /// Puts a message on the wire, and takes PTP's hardware timestamps.
    fn transmit(&mut self, to: NodeId, msg: Msg, fx: &mut Fx<'_, Self>) {
        let hardware = self.read_clock(fx);
        fx.send(to, msg.clone());

        match msg {
            Msg::Sync { nonce } => self.on_sync_transmitted(to, nonce, hardware, fx),
            Msg::DelayRequest { nonce } => self.on_delay_request_transmitted(nonce, hardware),
            _ => {}
        }
    }
}
