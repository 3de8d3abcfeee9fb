//! The requests that have no answer yet. One bit each is enough to count answers that come very late.

use algorithms::bounded::keep_last;
use sim::Map;

/// The most words of 64 requests. The largest workload fits.
const WORDS_MAX: usize = 16_384;

#[derive(Clone, Debug, Default)]
pub(super) struct Unanswered(Map<u64, u64>);

impl Unanswered {
    pub fn insert(&mut self, request: u64) {
        *self.0.entry(request / 64).or_default() |= 1 << (request % 64);
        keep_last(&mut self.0, WORDS_MAX);
    }

    /// Records an answer, and returns whether it is the request's first.
    pub fn remove(&mut self, request: u64) -> bool {
        let (index, bit) = (request / 64, 1 << (request % 64));
        let Some(word) = self.0.get_mut(&index) else { return false };
        let is_first = *word & bit != 0;
        *word &= !bit;
        if *word == 0 {
            self.0.remove(&index);
        }
        is_first
    }
}
