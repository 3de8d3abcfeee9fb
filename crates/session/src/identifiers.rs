//! Sets and checks a run's [identifiers](lab::input::identifiers), and takes them from the numbers in nodes' names.

use lab::InputError;
use lab::input::identifiers::{self, IdentifierInfo, number_in};
use lab::input::json::kind_of;
use lab::input::params::{IDENTIFIERS_KEY, ParamInfo};
use serde_json::Value;
use sim::NodeId;

use crate::run::Run;

impl Run {
    /// Sets a parameter or the identifiers from text. After the last setting, call [`Self::fit_identifiers`].
    pub fn set(&mut self, key: &str, text: &str) -> Result<(), InputError> {
        if self.is_identifiers(key) {
            self.settings.identifiers = identifiers::parse(text)?;
            return Ok(());
        }
        self.settings.set(self.entry.info.params, key, text)
    }

    /// Like [`Self::set`], from JSON.
    pub fn set_json(&mut self, key: &str, value: &Value) -> Result<(), InputError> {
        if !self.is_identifiers(key) {
            return self.settings.set_json(self.entry.info.params, key, value);
        }
        match value {
            Value::String(text) => self.set(key, text),
            other => Err(identifiers::error(format!("expected a string like \"1,4,9\", found {}", kind_of(other)))),
        }
    }

    fn is_identifiers(&self, key: &str) -> bool {
        key == IDENTIFIERS_KEY && self.entry.info.capabilities.identifiers.is_some()
    }

    /// Gives the run a node for each identifier, unless their number is set, and checks that the identifiers fit.
    pub fn fit_identifiers(&mut self) -> Result<(), InputError> {
        let (info, count) = (self.entry.info, self.settings.identifiers.len());
        if count == 0 {
            return Ok(());
        }

        if let Some(size) = self.param(info.scenario.size).filter(|size| !self.settings.has(size)) {
            let wrong_count =
                |_| identifiers::error(format!("expected {} to {} numbers, found {count}", size.min, size.max));
            self.settings.put(size, size.parse(&count.to_string()).map_err(wrong_count)?);
        }
        self.check_identifiers()?;
        self.fix_numbering_params();
        Ok(())
    }

    /// Fails if an identifier is too large for the other settings.
    pub(crate) fn check_identifiers(&self) -> Result<(), InputError> {
        let (Some(info), Some(&highest)) =
            (self.entry.info.capabilities.identifiers, self.settings.identifiers.iter().max())
        else {
            return Ok(());
        };
        self.check_size(info, &highest.to_string(), highest).map_err(identifiers::error)
    }

    /// Makes the numbers in the names of the run's first nodes their identifiers, and sorts the names into the nodes' order.
    ///
    /// # Errors
    ///
    /// Returns a warning if the numbers do not fit. They then stay labels, and nothing changes.
    pub fn number_nodes(&mut self, names: &mut [&str]) -> Result<(), String> {
        let Some(info) = self.entry.info.capabilities.identifiers else { return Ok(()) };
        let numbers = self.numbers_in(info, names);
        let numbers = numbers.map_err(|why| format!("the numbers in the names are only labels, because {why}"))?;

        if !(info.numbering)(&self.settings).by_node.starts_with(&numbers) {
            self.settings.identifiers = numbers;
            self.fix_numbering_params();
            names.sort_by_key(|name| number_in(name));
        }
        Ok(())
    }

    /// Makes the number in the name of a node that is about to be added its identifier.
    ///
    /// # Errors
    ///
    /// Returns a warning if the number does not fit. It then stays a label, and nothing changes.
    pub fn number_added_node(&mut self, node: NodeId, name: &str) -> Result<(), String> {
        let (Some(info), Some(number)) = (self.entry.info.capabilities.identifiers, number_in(name)) else {
            return Ok(());
        };
        let by_node = (info.numbering)(&self.settings).by_node;
        if by_node.get(node.index()) == Some(&number) {
            return Ok(());
        }

        let warning = |why: String| format!("the number in \"{name}\" is only a label, because {why}");
        self.check_size(info, name, number).map_err(warning)?;
        if by_node.iter().take(node.index()).any(|&taken| taken == number) {
            return Err(warning(format!("another node has the identifier {number}")));
        }
        if node.index() >= by_node.len() {
            return Err(warning("no identifier is left".to_owned()));
        }

        self.settings.identifiers = [&by_node[..node.index()], &[number]].concat();
        self.fix_numbering_params();
        Ok(())
    }

    /// The number in each name, or none at all.
    fn numbers_in(&self, info: &IdentifierInfo, names: &[&str]) -> Result<Vec<u32>, String> {
        let mut numbers = Vec::new();
        if names.iter().all(|name| number_in(name).is_none()) {
            return Ok(numbers);
        }

        for name in names {
            let number = number_in(name).ok_or_else(|| format!("{name} has none"))?;
            self.check_size(info, name, number)?;
            if let Some(other) = numbers.iter().position(|&taken| taken == number) {
                return Err(format!("{} and {name} have the same", names[other]));
            }
            numbers.push(number);
        }
        Ok(numbers)
    }

    fn check_size(&self, info: &IdentifierInfo, name: &str, number: u32) -> Result<(), String> {
        let max = (info.numbering)(&self.settings).max;
        if number <= max {
            return Ok(());
        }
        let advice = match info.limited_by {
            Some(key) if number <= identifiers::IDENTIFIER_MAX => format!(", unless you raise {key}"),
            _ => String::new(),
        };
        Err(format!("{name} is too large: identifiers go up to {max}{advice}"))
    }

    /// Sets the parameters that the identifiers rely on explicitly, so that neither a reader nor a random sweep changes them.
    fn fix_numbering_params(&mut self) {
        let info = self.entry.info;
        let limit = info.capabilities.identifiers.and_then(|identifiers| identifiers.limited_by);
        for key in [info.scenario.size].into_iter().chain(limit) {
            if let Some(param) = self.param(key) {
                self.settings.put(param, self.settings.get(self.variant.overrides, param));
            }
        }
    }

    fn param(&self, key: &str) -> Option<&'static ParamInfo> {
        self.entry.info.params.iter().find(|param| param.key == key)
    }
}
