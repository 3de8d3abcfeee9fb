//! State that stays out of a run's digest.

use std::fmt;
use std::hash::{Hash, Hasher};

/// A value that hashes nothing. It must follow from earlier events, so that a digest changes only once the value affects a run.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct Unhashed<T>(pub T);

impl<T> Hash for Unhashed<T> {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}

impl<T: fmt::Debug> fmt::Debug for Unhashed<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}
