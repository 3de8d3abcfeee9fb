//! A visitor's progress: solved challenges, finished tours and opened labs, and the file that carries it to another browser.

use serde_json::{Value, json};

use lab::InputError;
use lab::input::json::{self, Fields, kind_of};

/// The version of the file format.
const FORMAT_VERSION: u64 = 1;

/// The largest file, in bytes.
pub const FILE_BYTES_MAX: usize = 64 * 1024;

/// The longest id, in bytes.
const ID_MAX: usize = 130;

/// A set of ids, in the order in which they were added. Unknown ids are kept, because a newer version may know them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct IdSet(Vec<String>);

impl IdSet {
    /// Parses the stored form: ids separated by spaces.
    #[must_use]
    pub fn from_stored(text: &str) -> Self {
        Self(text.split_whitespace().map(str::to_owned).collect())
    }

    /// Writes the stored form.
    #[must_use]
    pub fn to_stored(&self) -> String {
        self.0.join(" ")
    }

    #[must_use]
    pub fn contains(&self, id: &str) -> bool {
        self.0.iter().any(|known| known == id)
    }

    /// Adds an id, and returns whether it is new.
    pub fn insert(&mut self, id: &str) -> bool {
        let is_new = !self.contains(id);
        if is_new {
            self.0.push(id.to_owned());
        }
        is_new
    }

    /// Adds the ids of another set, and returns how many are new.
    fn merge(&mut self, other: &Self) -> usize {
        other.0.iter().filter(|id| self.insert(id)).count()
    }

    fn read(fields: &mut Fields<'_>, key: &'static str) -> Result<Self, InputError> {
        let items = match fields.need(key)? {
            Value::Array(items) => items,
            other => return Err(InputError::expected(key, "a list of ids", kind_of(other))),
        };
        let is_allowed = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit() || matches!(byte, b'-' | b'/');
        let read = |(index, item): (usize, &Value)| match item.as_str() {
            Some(id) if (1..=ID_MAX).contains(&id.len()) && id.bytes().all(is_allowed) => Ok(id.to_owned()),
            _ => Err(InputError::new(format!("{key}[{index}]"), "must be an id made of a–z, 0–9, - and /")),
        };
        items.iter().enumerate().map(read).collect::<Result<_, _>>().map(Self)
    }
}

/// Everything that a visitor has completed.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Completion {
    /// The solved challenges, as `LAB/ID`.
    pub challenges: IdSet,
    /// The built-in tours that were followed to their end.
    pub tours: IdSet,
    /// The labs that were opened.
    pub labs: IdSet,
}

impl Completion {
    /// Writes the text of a progress file.
    #[must_use]
    pub fn export(&self) -> String {
        let Self { challenges, tours, labs } = self;
        json!({"netsplit-progress": FORMAT_VERSION, "challenges": challenges.0, "tours": tours.0, "labs": labs.0})
            .to_string()
    }

    /// Adds the contents of a progress file, and returns the number of new challenges and tours. Nothing is ever removed, and
    /// an invalid file changes nothing.
    pub fn import(&mut self, text: &str) -> Result<usize, InputError> {
        if text.len() > FILE_BYTES_MAX {
            return Err(InputError::new(
                "",
                format!("the file is too large; the limit is {} KiB", FILE_BYTES_MAX / 1024),
            ));
        }
        let value = json::parse(text.as_bytes(), "it is not JSON")?;
        let mut fields = Fields::of(&value, "a progress file")?;
        match fields.whole("netsplit-progress", u64::MAX)? {
            Some(FORMAT_VERSION) => {}
            Some(other) => {
                return Err(InputError::new("", format!("format {other} needs a newer version of netsplit")));
            }
            None => return Err(InputError::new("", "this is not a progress file: it has no \"netsplit-progress\"")),
        }
        let challenges = IdSet::read(&mut fields, "challenges")?;
        let tours = IdSet::read(&mut fields, "tours")?;
        let labs = IdSet::read(&mut fields, "labs")?;
        fields.finish()?;
        self.labs.merge(&labs);
        Ok(self.challenges.merge(&challenges) + self.tours.merge(&tours))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn completion(challenges: &str, tours: &str) -> Completion {
        Completion {
            challenges: IdSet::from_stored(challenges),
            tours: IdSet::from_stored(tours),
            labs: IdSet::from_stored("paxos"),
        }
    }

    #[test]
    fn an_import_adds_to_what_is_there_and_keeps_unknown_ids() {
        let mut here = completion("race/end-at-two", "one-more-look");
        let file = completion("race/end-at-two future/challenge", "three-of-five").export();
        assert_eq!(here.import(&file), Ok(2));
        assert_eq!(here, completion("race/end-at-two future/challenge", "one-more-look three-of-five"));
        assert_eq!(here.import(&file), Ok(0));
    }

    #[test]
    fn a_damaged_file_changes_nothing() {
        let before = completion("race/end-at-two", "one-more-look");
        let file = completion("saga/new", "three-of-five").export();
        let mut damaged: Vec<String> = (0..file.len()).map(|length| file[..length].to_owned()).collect();
        damaged.push(" ".repeat(FILE_BYTES_MAX) + &file);
        for text in damaged {
            let mut here = before.clone();
            assert!(here.import(&text).is_err(), "{text}");
            assert_eq!(here, before);
        }
    }

    #[test]
    fn errors_name_the_cause_and_the_place() {
        let file = completion("saga/new", "three-of-five").export();
        for (text, expected) in [
            (file.replace("three-of-five", "<b>"), "tours[0]: must be an id"),
            (file.replace(r#"["paxos"]"#, "7"), "labs: expected a list"),
            (file.replace(":1,", ":2,"), "format 2 needs a newer version"),
            (r#"{"format":1,"lab":"paxos"}"#.to_owned(), "not a progress file"),
        ] {
            let mut here = Completion::default();
            let error = here.import(&text).unwrap_err().to_string();
            assert!(error.contains(expected), "{error}");
            assert_eq!(here, Completion::default());
        }
    }
}
