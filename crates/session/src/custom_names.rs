//! Reads and validates a run's custom node names.

use lab::InputError;
use lab::commands::ADDED_MAX;
use lab::input::json::kind_of;
use lab::input::names::Names;
use serde_json::Value;

/// The longest name, in characters.
pub const NAME_CHARS_MAX: usize = 24;

/// Names that an author has given to nodes, by id. They affect only what is shown.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CustomNames(Vec<(String, String)>);

impl CustomNames {
    /// Each id with its name.
    #[must_use]
    pub fn pairs(&self) -> &[(String, String)] {
        &self.0
    }

    /// Names one of the nodes in `ids`, or one that may be added later.
    pub fn set(&mut self, ids: &Names, id: &str, name: &str) -> Result<(), InputError> {
        let place = format!("names.{id}");
        if !may_exist(ids, id) {
            ids.find(id).map_err(|error| error.within(&place))?;
        }
        let (name, length) = (name.trim(), name.trim().chars().count());
        let problem = if !(1..=NAME_CHARS_MAX).contains(&length) {
            format!("has {length} characters; expected 1 to {NAME_CHARS_MAX}")
        } else if lab::input::text::has_controls(name) {
            "has a line break or a control character".to_owned()
        } else if let Some((other, _)) = self.0.iter().find(|(other, known)| other != id && known == name) {
            format!("is already the name of {other}")
        } else {
            self.0.retain(|(other, _)| other != id);
            self.0.push((id.to_owned(), name.to_owned()));
            return Ok(());
        };
        Err(InputError::new(place, problem))
    }

    /// Reads a table of ids and names.
    pub fn from_json(ids: &Names, value: &Value) -> Result<Self, InputError> {
        let Value::Object(table) = value else {
            return Err(InputError::expected("names", "an object", kind_of(value)));
        };
        let mut names = Self::default();
        for (id, name) in table {
            let wrong = || InputError::expected(format!("names.{id}"), "a string", kind_of(name));
            names.set(ids, id, name.as_str().ok_or_else(wrong)?)?;
        }
        Ok(names)
    }

    /// Writes the table, without the nodes that a change of settings has removed.
    #[must_use]
    pub fn to_json(&self, ids: &Names) -> Value {
        let mut table = serde_json::Map::new();
        for (id, name) in self.0.iter().filter(|(id, _)| may_exist(ids, id)) {
            table.insert(id.clone(), name.as_str().into());
        }
        Value::Object(table)
    }
}

fn may_exist(ids: &Names, id: &str) -> bool {
    ids.with_added(ADDED_MAX).find(id).is_ok()
}
