//! Converts client operations to and from a name and arguments, as used in scripts, URLs and forms.

use std::vec::IntoIter;

use crate::network::NodeId;
use crate::protocol::Named;

/// An argument of an operation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Arg {
    /// A node.
    Node(NodeId),
    /// A list of nodes.
    Nodes(Vec<NodeId>),
    /// A number.
    Number(i64),
    /// A key or other string.
    Text(String),
}

/// An iterator over an operation's arguments, in field order.
pub type Args = IntoIter<Arg>;

/// A client operation, named by [`Named::name`], whose fields are its arguments. See [`macro@crate::Operation`].
pub trait Operation: Named + Sized {
    /// Parses an operation, or returns `None` if the name is unknown or the arguments do not match.
    fn read(name: &str, args: &mut Args) -> Option<Self>;

    /// Returns the arguments in field order.
    fn args(&self) -> Vec<Arg>;
}

/// A type that can be a field of an [`Operation`].
pub trait Argument: Sized {
    /// Parses a value from the front of `args`.
    fn take(args: &mut Args) -> Option<Self>;

    /// Converts the value to an argument.
    fn arg(&self) -> Arg;
}

impl Argument for NodeId {
    fn take(args: &mut Args) -> Option<Self> {
        args.next().and_then(|arg| if let Arg::Node(node) = arg { Some(node) } else { None })
    }

    fn arg(&self) -> Arg {
        Arg::Node(*self)
    }
}

/// Accepts either one list of nodes or any number of consecutive nodes.
impl Argument for Vec<NodeId> {
    fn take(args: &mut Args) -> Option<Self> {
        if let [Arg::Nodes(_), ..] = args.as_slice() {
            return args.next().and_then(|arg| if let Arg::Nodes(nodes) = arg { Some(nodes) } else { None });
        }

        let mut nodes = Self::new();
        while let [Arg::Node(node), ..] = *args.as_slice() {
            nodes.push(node);
            args.next();
        }
        Some(nodes)
    }

    fn arg(&self) -> Arg {
        Arg::Nodes(self.clone())
    }
}

impl Argument for String {
    fn take(args: &mut Args) -> Option<Self> {
        args.next().and_then(|arg| if let Arg::Text(text) = arg { Some(text) } else { None })
    }

    fn arg(&self) -> Arg {
        Arg::Text(self.clone())
    }
}

macro_rules! numbers {
    ($($number:ty),*) => {$(
        impl Argument for $number {
            fn take(args: &mut Args) -> Option<Self> {
                args.next().and_then(|arg| if let Arg::Number(number) = arg { number.try_into().ok() } else { None })
            }

            fn arg(&self) -> Arg {
                Arg::Number(i64::try_from(*self).unwrap_or(i64::MAX))
            }
        }
    )*};
}
numbers!(i64, u64, u32);
