//! Pagination: the part of a long sequence that a pane shows, and the buttons that move it.

use super::{PaneAction, PaneQuery, Tool};

/// The pane argument that holds the number of the last visible entry.
const LAST: &str = "last";
/// The value of [`LAST`] that keeps the page at the end of the sequence as it grows.
const END: &str = "end";

/// The visible part of a sequence whose entries are numbered from 1.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Page {
    /// The first visible entry.
    pub first: u64,
    /// The last visible entry, or `first - 1` if the sequence is empty.
    pub last: u64,
    /// The last entry of the sequence.
    pub end: u64,
    size: u64,
}

impl Page {
    /// Returns a page of at most `size` entries. It ends at the entry that the user chose, or else at `end`, and never
    /// starts before 1.
    #[must_use]
    pub fn of(query: &PaneQuery, size: u32, end: u64) -> Self {
        Self::opened_at(end, query, size, end)
    }

    /// Like [`Page::of`], but the page ends at `default_last` until the user chooses an entry.
    #[must_use]
    pub fn opened_at(default_last: u64, query: &PaneQuery, size: u32, end: u64) -> Self {
        let size = u64::from(size.max(1));
        let requested: Option<u64> = query.arg(LAST).map_or(Some(default_last), |last| last.parse().ok());
        let last = requested.map_or(end, |last| last.max(size).min(end));
        Self { first: last.saturating_sub(size - 1).max(1), last, end, size }
    }

    /// Returns the buttons that move back and forward by half a page. `plural` names the entries.
    #[must_use]
    pub fn tools(&self, plural: &str) -> Vec<Tool> {
        let step = (self.size / 2).max(1);
        let earlier = self.last.saturating_sub(step).max(self.size);
        let later = self.last.saturating_add(step);
        let later = if later < self.end { later.to_string() } else { END.to_owned() };

        let end_at = |last: String| PaneAction::SetArg(LAST.to_owned(), last);
        vec![
            Tool::new("‹", format!("Earlier {plural}"), (self.first > 1).then(|| end_at(earlier.to_string()))),
            Tool::new("›", format!("Later {plural}"), (self.last < self.end).then(|| end_at(later))),
        ]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ending_at(last: &str) -> PaneQuery {
        PaneQuery { args: [(LAST.to_owned(), last.to_owned())].into() }
    }

    #[test]
    fn a_page_follows_the_end_and_never_starts_before_the_first_entry() {
        let page = |query: &PaneQuery, end| {
            let page = Page::of(query, 8, end);
            (page.first, page.last)
        };
        let no_choice = PaneQuery::default();

        assert_eq!(page(&no_choice, 0), (1, 0));
        assert_eq!(page(&no_choice, 5), (1, 5));
        assert_eq!(page(&no_choice, 20), (13, 20));
        assert_eq!(page(&ending_at("12"), 20), (5, 12));
        assert_eq!(page(&ending_at("3"), 20), (1, 8), "a page is full if there are enough entries");
        assert_eq!(page(&ending_at("99"), 20), (13, 20), "after a seek back, the sequence may end earlier");
        assert_eq!(page(&ending_at("-1"), 20), (13, 20));
        assert_eq!(page(&ending_at(&u64::MAX.to_string()), u64::MAX).1, u64::MAX);

        // The default applies only until the user chooses an entry.
        let opened = |query: &PaneQuery| Page::opened_at(2, query, 8, 20);
        assert_eq!((opened(&no_choice).first, opened(&no_choice).last), (1, 8));
        assert_eq!((opened(&ending_at(END)).last, opened(&ending_at("12")).last), (20, 12));
    }

    #[test]
    fn the_buttons_page_to_the_start_and_back_to_the_end() {
        let mut query = PaneQuery::default();
        let mut press = |tool: usize, end| {
            let page = Page::of(&query, 8, end);
            if let Some(PaneAction::SetArg(name, value)) = page.tools("entries").swap_remove(tool).action {
                query.args.insert(name, value);
            }
            let page = Page::of(&query, 8, end);
            (page.first, page.last)
        };

        assert_eq!([press(0, 20), press(0, 20), press(0, 20)], [(9, 16), (5, 12), (1, 8)]);
        assert_eq!(press(0, 20), (1, 8), "there is no earlier page");
        assert_eq!([press(1, 20), press(1, 20), press(1, 20)], [(5, 12), (9, 16), (13, 20)]);
        assert_eq!(press(1, 30), (23, 30), "the page follows the end again");
    }
}
