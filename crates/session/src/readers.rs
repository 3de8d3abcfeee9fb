//! Makes the readers' copy of a run, whose system has no comments. A script is code, and stays whole.

use std::borrow::Cow;

use lab::input::text::normalize;

use crate::Run;
use crate::toml_text::{apply, comment_removals, tokens_of};

/// Whom a copy of a run is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Audience {
    /// Other people, who get no comments.
    Readers,
    /// The author, who must lose nothing: the copy stands in for their own.
    Author,
}

impl Run {
    /// Returns this run without the comments of its system. It has the same steps and digests.
    #[must_use]
    pub fn for_readers(&self) -> Cow<'_, Self> {
        if self.entry.info.takes_system()
            && let Some(Cow::Owned(system)) = self.settings.source.as_deref().map(system_for_readers)
        {
            let mut run = self.clone();
            run.settings.source = Some(system.into());
            return Cow::Owned(run);
        }
        Cow::Borrowed(self)
    }
}

/// Removes the comments of a system. The result is borrowed if it has none.
#[must_use]
pub fn system_for_readers(system: &str) -> Cow<'_, str> {
    let text = normalize(system);
    let edits = comment_removals(&tokens_of(&text));
    if edits.is_empty() { system.into() } else { apply(&text, edits).into() }
}
