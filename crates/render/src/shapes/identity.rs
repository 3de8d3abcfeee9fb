//! The identity of a shape from frame to frame.
//!
//! A shape is identified by its owner, such as a node, a row or a message, and by the call that draws it. So it keeps its identity
//! while it moves or changes its color or text, and while other shapes come and go. Code that draws several things in a loop names each
//! owner with `Drawing::scope`, and a helper that draws for several callers is `#[track_caller]`. The shapes of such a helper differ
//! only by their order, so its optional ones must come last.
//!
//! Identities differ between builds. Compare them, but never write them to a file or sort output by them.

use std::collections::BTreeMap;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::panic::Location;

/// A hash of the nested things that a shape belongs to, such as a row of a node's card.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Owner(u64);

impl Owner {
    /// The owner with this key within `self`. Equal keys from different calls give different owners.
    #[track_caller]
    pub fn child(self, key: impl Hash) -> Self {
        let mut hasher = DefaultHasher::new();
        (self, Location::caller(), key).hash(&mut hasher);
        Self(hasher.finish())
    }

    /// The key of the shape that the caller draws for this owner.
    #[track_caller]
    pub const fn shape(self) -> ShapeKey {
        ShapeKey { owner: self, call: Location::caller() }
    }
}

/// A shape's owner, and the call that drew it. Interchangeable shapes, such as the ticks of a dial, share a key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ShapeKey {
    owner: Owner,
    call: &'static Location<'static>,
}

/// Identifies one shape of a frame, and the same shape in other frames.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ShapeId {
    key: ShapeKey,
    /// The number of earlier shapes in the frame with the same key.
    repeat: usize,
}

impl ShapeId {
    /// Returns a distinct id for each of a frame's keys.
    pub fn of_frame(keys: impl IntoIterator<Item = ShapeKey>) -> Vec<Self> {
        let mut counts = BTreeMap::new();
        let mut ids = Vec::new();
        for key in keys {
            let count = counts.entry(key).or_insert(0);
            ids.push(Self { key, repeat: *count });
            *count += 1;
        }
        ids
    }
}
