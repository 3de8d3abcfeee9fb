//! Keys and values in the author's words.

/// A key and a value. Either may be empty.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Datum {
    pub key: String,
    pub value: String,
}

impl Datum {
    pub fn new(key: &str, value: &str) -> Self {
        Self { key: key.to_owned(), value: value.to_owned() }
    }

    pub fn has_key(&self, key: &str) -> bool {
        key.is_empty() || self.key.is_empty() || self.key == key
    }

    pub fn text(&self) -> String {
        if self.key.is_empty() { self.value.clone() } else { format!("{}={}", self.key, self.value) }
    }

    /// Whether some data has it. An empty value means that the data lacks the key.
    pub fn is_in(&self, data: &[Self]) -> bool {
        let mut values = data.iter().filter(|it| it.has_key(&self.key));
        if self.value.is_empty() { values.next().is_none() } else { values.any(|it| it.value == self.value) }
    }
}

/// Data in a sentence.
pub fn describe(data: &[Datum]) -> String {
    if data.is_empty() { "nothing".to_owned() } else { data.iter().map(Datum::text).collect::<Vec<_>>().join(" and ") }
}

/// The kind of a request's access to its data.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    Read,
    Write,
    Delete,
    Other,
}

/// The first code for a value that is no number. A stage is unlikely to show it for another reason.
const FIRST_CODE: i64 = 871;

/// Interns a value for a lab that stores only numbers: `tea` may become 871. A number is its own code, unless that is taken.
pub fn code_of(codes: &mut Vec<(i64, String)>, value: &str) -> i64 {
    if let Some((number, _)) = codes.iter().find(|(_, known)| known == value) {
        return *number;
    }
    let mut candidates = value.parse::<i64>().into_iter().chain(FIRST_CODE..i64::MAX);
    let number = candidates.find(|it| codes.iter().all(|(taken, _)| taken != it)).unwrap_or(FIRST_CODE);
    codes.push((number, value.to_owned()));
    number
}
