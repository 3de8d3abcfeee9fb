//! The built-in challenges, from the files in `challenges/`.

use std::sync::OnceLock;

use lab::InputError;
use tours::challenge::ChallengeEntry;

/// The title and the file of each level, from easy to hard.
const FILES: [(&str, &str); 3] = [
    ("Easy", include_str!("../challenges/easy.toml")),
    ("Medium", include_str!("../challenges/medium.toml")),
    ("Hard", include_str!("../challenges/hard.toml")),
];

/// The challenges of one difficulty.
#[derive(Debug)]
pub struct Level {
    pub title: &'static str,
    pub challenges: Vec<ChallengeEntry>,
}

/// Returns the levels, from easy to hard.
///
/// # Panics
///
/// Panics if a built-in file is invalid, which a test rules out.
#[must_use]
pub fn levels() -> &'static [Level] {
    static LEVELS: OnceLock<[Level; 3]> = OnceLock::new();
    LEVELS.get_or_init(|| {
        FILES.map(|(title, text)| match ChallengeEntry::read_all(text) {
            Ok(challenges) => Level { title, challenges },
            Err(error) => panic!("{title} challenges: {error}"),
        })
    })
}

/// Iterates over all challenges in order of difficulty.
pub fn all() -> impl Iterator<Item = &'static ChallengeEntry> + Clone {
    levels().iter().flat_map(|level| &level.challenges)
}

/// Finds a challenge by its id, `LAB/ID`.
pub fn find(id: &str) -> Result<&'static ChallengeEntry, InputError> {
    all().find(|entry| entry.id == id).ok_or_else(|| {
        let known: Vec<_> = all().map(|entry| entry.id.as_str()).collect();
        InputError::unknown("challenge", "challenge", id, &known)
    })
}

/// Returns the first unsolved challenge after this one, or else before it.
pub fn next_after(id: &str, is_solved: impl Fn(&str) -> bool) -> Option<&'static ChallengeEntry> {
    let later = all().skip_while(|entry| entry.id != id);
    later.chain(all()).find(|entry| entry.id != id && !is_solved(&entry.id))
}
