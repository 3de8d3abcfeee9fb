//! Display metadata for a protocol's messages and state, independent of any renderer or data format.

use std::collections::VecDeque;

use crate::map::{Map, Set};
use crate::network::NodeId;

/// The role of a message in its protocol. A renderer draws each kind with its own shape.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MessageKind {
    /// Asks for something.
    Request,
    /// Grants or answers a request.
    Reply,
    /// Refuses a request, or reports a failure.
    Refusal,
    /// Routine traffic, such as heartbeats and replication.
    Data,
    /// Acknowledges routine traffic.
    Ack,
}

/// Display metadata for a message. See [`macro@crate::Message`].
pub trait Message {
    /// Returns the message's role in the protocol.
    fn kind(&self) -> MessageKind;

    /// Returns the number that selects the message's color, such as a term or a transaction id. Equal numbers get the
    /// same color.
    fn hue(&self) -> Option<u64>;
}

/// A snapshot of some state. Nodes are stored as ids, not as text, so that the viewer can show their names.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Detail {
    /// No value.
    None,
    /// A flag.
    Bool(bool),
    /// A signed number.
    Signed(i64),
    /// An unsigned number.
    Unsigned(u64),
    /// A string.
    Text(String),
    /// A node.
    Node(NodeId),
    /// A sequence.
    List(Vec<Detail>),
    /// Keys with their values, in order.
    Map(Vec<(Detail, Detail)>),
}

/// State that can be shown. See [`macro@crate::Inspect`].
pub trait Inspect {
    /// Returns a snapshot of the visible state.
    fn inspect(&self) -> Detail;
}

macro_rules! inspect_scalars {
    ($($variant:ident: $($scalar:ty),+;)*) => {$($(
        impl Inspect for $scalar {
            fn inspect(&self) -> Detail {
                Detail::$variant((*self).into())
            }
        }
    )+)*};
}
inspect_scalars! {
    Bool: bool;
    Signed: i32, i64;
    Unsigned: u8, u16, u32, u64;
    Node: NodeId;
}

impl Inspect for usize {
    fn inspect(&self) -> Detail {
        Detail::Unsigned(*self as u64)
    }
}

impl Inspect for str {
    fn inspect(&self) -> Detail {
        Detail::Text(self.to_owned())
    }
}

impl Inspect for String {
    fn inspect(&self) -> Detail {
        self.as_str().inspect()
    }
}

impl<T: Inspect + ?Sized> Inspect for &T {
    fn inspect(&self) -> Detail {
        T::inspect(self)
    }
}

impl<T: Inspect + ?Sized> Inspect for Box<T> {
    fn inspect(&self) -> Detail {
        T::inspect(self)
    }
}

impl<T: Inspect> Inspect for Option<T> {
    fn inspect(&self) -> Detail {
        self.as_ref().map_or(Detail::None, T::inspect)
    }
}

impl<A: Inspect, B: Inspect> Inspect for (A, B) {
    fn inspect(&self) -> Detail {
        Detail::List(vec![self.0.inspect(), self.1.inspect()])
    }
}

impl<T: Inspect, const N: usize> Inspect for [T; N] {
    fn inspect(&self) -> Detail {
        Detail::List(self.iter().map(T::inspect).collect())
    }
}

impl<T: Inspect> Inspect for Vec<T> {
    fn inspect(&self) -> Detail {
        Detail::List(self.iter().map(T::inspect).collect())
    }
}

impl<T: Inspect> Inspect for VecDeque<T> {
    fn inspect(&self) -> Detail {
        Detail::List(self.iter().map(T::inspect).collect())
    }
}

impl<T: Inspect + Ord> Inspect for Set<T> {
    fn inspect(&self) -> Detail {
        Detail::List(self.iter().map(T::inspect).collect())
    }
}

impl<K: Inspect + Ord, V: Inspect> Inspect for Map<K, V> {
    fn inspect(&self) -> Detail {
        Detail::Map(self.iter().map(|(key, value)| (key.inspect(), value.inspect())).collect())
    }
}
