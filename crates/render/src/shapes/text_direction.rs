//! The direction in which a line of text runs.

const LEFT_TO_RIGHT_MARK: char = '\u{200e}';
const RIGHT_TO_LEFT_MARK: char = '\u{200f}';

/// The base direction of a text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TextDirection {
    LeftToRight,
    RightToLeft,
}

impl TextDirection {
    /// The direction of the first letter or direction mark, as with `dir="auto"` in HTML.
    #[must_use]
    pub fn of(text: &str) -> Self {
        match text.chars().find(|&it| it.is_alphabetic() || matches!(it, LEFT_TO_RIGHT_MARK | RIGHT_TO_LEFT_MARK)) {
            Some(RIGHT_TO_LEFT_MARK | '\u{590}'..='\u{8ff}' | '\u{fb1d}'..='\u{fdff}' | '\u{fe70}'..='\u{fefc}') => {
                Self::RightToLeft
            }
            _ => Self::LeftToRight,
        }
    }

    /// Makes a text run this way. It gets an invisible mark if its first letter does not.
    #[must_use]
    pub fn apply(self, mut text: String) -> String {
        if Self::of(&text) != self {
            text.insert(0, if self == Self::LeftToRight { LEFT_TO_RIGHT_MARK } else { RIGHT_TO_LEFT_MARK });
        }
        text
    }
}
