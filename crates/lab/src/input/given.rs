//! Given state: what nodes have on disk before a run begins, as in an exercise that starts from given logs.
//!
//! A lab declares its [`GivenField`]s. A run gives a node a list of whole numbers for each, and the lab's `setup` turns them
//! into the protocol's configuration, from which [`sim::Protocol::initial_writes`] fills the disks.
//!
//! To take given state, list the fields in `Capabilities::given`. The lab `paxos` has a small example, in `lab/given.rs`.

use serde_json::{Map, Value};
use sim::NodeId;

use crate::input::error::{InputError, Quoted};
use crate::input::json::{kind_of, object};
use crate::input::names::Names;

/// One part of a node's given state.
#[derive(Debug, PartialEq, Eq)]
pub struct GivenField {
    /// The key in a run file, and the first word of its line in a scenario.
    pub key: &'static str,
    /// The label of its field: "Starting log".
    pub title: &'static str,
    /// A description of its numbers, as it reads after "expected".
    pub expected: &'static str,
    /// A valid text.
    pub example: &'static str,
    /// The smallest and the largest count of numbers.
    pub count: (usize, usize),
    /// The smallest and the largest of each number. The last pair also applies to all later numbers.
    pub bounds: &'static [(u64, u64)],
    /// The position of the number that is a stored value, for which a scenario may write a word.
    pub value_at: Option<usize>,
}

impl GivenField {
    /// Parses numbers that are separated by spaces or commas. An empty text gives none.
    pub fn parse(&self, text: &str) -> Result<Vec<u64>, InputError> {
        let words = text.split(|it: char| it == ',' || it.is_whitespace()).filter(|word| !word.is_empty());
        let number = |word: &str| word.parse().map_err(|_| InputError::expected("", self.expected, Quoted(word)));
        let numbers = words.take(self.count.1 + 1).map(number).collect::<Result<Vec<_>, _>>()?;
        if numbers.is_empty() { Ok(numbers) } else { self.check(&numbers).map(|()| numbers) }
    }

    /// Fails unless the numbers have the right count and sizes.
    pub fn check(&self, numbers: &[u64]) -> Result<(), InputError> {
        let (fewest, most) = self.count;
        if !(fewest..=most).contains(&numbers.len()) {
            let found = if numbers.len() > most { "too many numbers" } else { "too few numbers" };
            return Err(InputError::expected("", self.expected, found));
        }

        for (position, number) in numbers.iter().enumerate() {
            let (min, max) = self.bounds[position.min(self.bounds.len() - 1)];
            if !(min..=max).contains(number) {
                return Err(InputError::expected("", self.expected, number));
            }
        }
        Ok(())
    }

    fn read(&self, value: &Value) -> Result<Vec<u64>, InputError> {
        let items = value.as_array().map_or(std::slice::from_ref(value), Vec::as_slice);
        let number = |item: &Value| item.as_u64().ok_or_else(|| InputError::expected("", self.expected, kind_of(item)));
        let numbers = items.iter().map(number).collect::<Result<Vec<_>, _>>()?;
        self.check(&numbers).map(|()| numbers)
    }
}

/// The given state of a run, ordered by node.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Given(Vec<Entry>);

#[derive(Clone, Debug, PartialEq, Eq)]
struct Entry {
    node: NodeId,
    field: &'static GivenField,
    numbers: Vec<u64>,
}

impl Given {
    #[must_use]
    pub const fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns the numbers that a node has for a field, or none.
    #[must_use]
    pub fn get(&self, node: NodeId, field: &GivenField) -> &[u64] {
        let found = self.0.iter().find(|entry| entry.node == node && entry.field.key == field.key);
        found.map_or(&[], |entry| &entry.numbers)
    }

    /// Replaces the numbers that a node has for a field. With none, the field is not given.
    pub fn set(&mut self, node: NodeId, field: &'static GivenField, numbers: Vec<u64>) {
        self.0.retain(|entry| entry.node != node || entry.field.key != field.key);
        if !numbers.is_empty() {
            self.0.insert(self.0.partition_point(|entry| entry.node <= node), Entry { node, field, numbers });
        }
    }

    pub fn iter(&self) -> impl Iterator<Item = (NodeId, &'static GivenField, &[u64])> {
        self.0.iter().map(|entry| (entry.node, entry.field, &entry.numbers[..]))
    }

    /// Reads `{"n1": {"log": [1, 1, 2], "term": 3}}`.
    pub fn from_json(value: &Value, known: &'static [GivenField], names: &Names) -> Result<Self, InputError> {
        let mut given = Self::default();
        for (name, fields) in object(value)? {
            let node = names.find(name).map_err(|error| error.within(name))?;
            for (key, value) in object(fields).map_err(|error| error.within(name))? {
                let Some(field) = known.iter().find(|field| field.key == key) else {
                    let known: Vec<_> = known.iter().map(|field| field.key).collect();
                    return Err(InputError::unknown(name.as_str(), "field", key, &known));
                };
                given.set(node, field, field.read(value).map_err(|error| error.within(key).within(name))?);
            }
        }
        Ok(given)
    }

    #[must_use]
    pub fn to_json(&self, names: &Names) -> Value {
        let mut nodes = Value::Object(Map::new());
        for (node, field, numbers) in self.iter() {
            nodes[names.of(node)][field.key] = if field.count.1 == 1 { numbers[0].into() } else { numbers.into() };
        }
        nodes
    }
}
