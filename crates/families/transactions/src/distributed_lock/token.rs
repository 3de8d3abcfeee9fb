//! Fencing tokens.

use std::fmt;

/// A fencing token. With a bug it is a wall-clock reading, which may be negative.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct FencingToken(pub i64);

impl FencingToken {
    /// Stands for no token, and is below all others.
    pub const NONE: Self = Self(i64::MIN);

    /// The token after this one, and at least `first`.
    pub fn next(self, first: u64) -> Self {
        Self((self.0 + 1).max(first.cast_signed()))
    }

    /// The number that is shown. It is 0 for no token.
    pub fn number(self) -> i64 {
        if self == Self::NONE { 0 } else { self.0 }
    }

    /// Whether it has at most this many characters.
    pub fn fits(self, chars: usize) -> bool {
        self.to_string().len() <= chars
    }
}

impl Default for FencingToken {
    fn default() -> Self {
        Self::NONE
    }
}

impl fmt::Display for FencingToken {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.number().fmt(formatter)
    }
}

impl fmt::Debug for FencingToken {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, formatter)
    }
}
