//! A scenario's words for a lab's keys, values and examples: `x=901` becomes `cart=book`.

/// Texts of a lab, each with its replacement. A row whose label is replaced by nothing is left out.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Wording(pub Vec<(String, String)>);

impl Wording {
    /// Whether a row with this label is left out.
    #[must_use]
    pub fn drops(&self, label: &str) -> bool {
        self.0.iter().any(|(old, new)| old == label && new.is_empty())
    }

    /// Replaces whole words, the longest match first.
    pub fn edit(&self, text: &mut String) {
        if self.0.is_empty() {
            return;
        }

        let (mut edited, mut rest) = (String::new(), text.as_str());
        while let Some(first) = rest.chars().next() {
            let starts =
                |old: &str| rest.strip_prefix(old).is_some_and(|after| !after.starts_with(char::is_alphanumeric));
            let word = &rest[..rest.find(|it: char| !it.is_alphanumeric()).unwrap_or(rest.len()).max(first.len_utf8())];
            let found =
                self.0.iter().filter(|(old, _)| !old.is_empty() && starts(old)).max_by_key(|(old, _)| old.len());
            let (old, new) = found.map_or((word, word), |(old, new)| (old, new));
            edited.push_str(new);
            rest = &rest[old.len()..];
        }
        *text = edited;
    }
}
