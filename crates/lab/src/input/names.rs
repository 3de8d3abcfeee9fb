//! The names of a run's nodes.

use std::ops::Deref;

use sim::NodeId;

use crate::input::error::InputError;

/// Names for servers without roles, short enough to fit into a circle. See [`OpeningInfo::names`](crate::info::OpeningInfo::names).
pub const CITIES: &[&str] = &[
    "Paris", "Lima", "Tokyo", "Oslo", "Rome", "Cairo", "Delhi", "Seoul", "Quito", "Perth", "Lagos", "Bern", "Dubai",
    "Kyiv", "Hanoi", "Riga",
];

/// The names of the nodes that currently exist: a prefix of the unbounded sequence
/// [`check::Names`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Names {
    all: check::Names,
    len: usize,
}

impl From<check::Names> for Names {
    /// Takes the nodes that a run starts with.
    fn from(all: check::Names) -> Self {
        Self { len: all.first().count(), all }
    }
}

impl Deref for Names {
    type Target = check::Names;

    fn deref(&self) -> &check::Names {
        &self.all
    }
}

impl Names {
    /// Returns these names plus those of `count` nodes added later.
    #[must_use]
    pub fn with_added(&self, count: u32) -> Self {
        self.first(self.len + count as usize)
    }

    /// Returns the names of the first `count` nodes.
    #[must_use]
    pub fn first(&self, count: usize) -> Self {
        Self { all: self.all.clone(), len: count }
    }

    pub fn find(&self, name: &str) -> Result<NodeId, InputError> {
        self.all.find(name).filter(|node| node.index() < self.len).ok_or_else(|| {
            let known: Vec<&str> = (0..self.len as u32).map(|index| self.of(NodeId(index))).collect();
            InputError::unknown("", "node", name, &known)
        })
    }

    #[must_use]
    pub const fn len(&self) -> usize {
        self.len
    }

    #[must_use]
    pub const fn is_empty(&self) -> bool {
        self.len == 0
    }
}
