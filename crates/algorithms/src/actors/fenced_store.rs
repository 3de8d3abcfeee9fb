//! A durable register that rejects writes with a stale fencing token.
//!
//! Burrows, "The Chubby lock service", 2006, section 2.4.

use sim::{Actor, Disk, Fx, Named, NodeId, Protocol, RequestId};

use super::Embeds;

/// The messages of a [`FencedStore`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Named)]
pub enum FencedMsg {
    /// A write from the holder of a lock or lease.
    Write {
        /// The fencing token that came with the lock.
        token: u64,
        /// The new value.
        value: u64,
    },
    /// The write with this token is on disk.
    WriteOk(u64),
    /// The write with this token was rejected, because the store has seen a higher one.
    StaleToken(u64),
}

/// The outcome of a write at a [`FencedStore`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Named)]
pub enum FencedNote {
    /// The store applied this node's write, which had this token.
    Applied(NodeId, u64),
    /// The store rejected this node's write, which had this token.
    Fenced(NodeId, u64),
}

/// A register with a fence. The value and the token share one disk cell, so a crash cannot separate them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Named)]
pub struct FencedStore {
    /// The highest token of any applied write.
    pub token: u64,
    /// The value of the last applied write.
    pub value: u64,
}

impl<P> Actor<P> for FencedStore
where
    P: Protocol<Msg: Embeds<FencedMsg>, Cell: Embeds<Self>, Note: Embeds<FencedNote>>,
{
    fn boot(disk: &Disk<P>, _: &mut Fx<'_, P>) -> Self {
        disk.cells().iter().find_map(Embeds::embedded).copied().unwrap_or_default()
    }

    fn on_message(&mut self, from: NodeId, msg: P::Msg, fx: &mut Fx<'_, P>) {
        let Some(&FencedMsg::Write { token, value }) = msg.embedded() else { return };
        if token < self.token {
            fx.note(FencedNote::Fenced(from, token).into());
            fx.send(from, FencedMsg::StaleToken(token).into());
            return;
        }

        *self = Self { token, value };
        fx.save((*self).into());
        fx.note(FencedNote::Applied(from, token).into());
        fx.send_durable(from, FencedMsg::WriteOk(token).into());
    }

    fn on_request(&mut self, _: RequestId, _: P::Op, _: &mut Fx<'_, P>) {}
}
