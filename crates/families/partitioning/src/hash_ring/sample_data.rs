//! Named keys that the servers hold from the start, if `sample-data` is on.

use sim::NodeId;

use super::{Config, DurableState, Origin, Rings, Version, Versioned, View};

/// Short words, chosen so that their Murmur3 hashes lie far enough apart on the ring for each to have a label.
const NAMES: [&str; 24] = [
    "kiwi", "tart", "rye", "plum", "brie", "date", "fig", "lime", "taco", "ham", "egg", "apple", "corn", "nut",
    "mango", "pear", "kale", "rice", "oat", "mint", "gum", "herb", "cod", "pita",
];

impl Config {
    /// The name of the workload's key with this number, from 1.
    #[must_use]
    pub fn key_name(&self, number: u32) -> String {
        match self.sample_keys().get(number as usize - 1) {
            Some(name) => (*name).to_owned(),
            None => Self::key(number),
        }
    }

    /// The names of all the workload's keys.
    pub fn key_names(&self) -> impl Iterator<Item = String> {
        (1..=self.keys).map(|number| self.key_name(number))
    }

    /// Whether the workload uses a key.
    #[must_use]
    pub fn uses_key(&self, name: &str) -> bool {
        let number = name.strip_prefix('k').and_then(|number| number.parse::<u32>().ok());
        self.sample_keys().contains(&name)
            || number.is_some_and(|number| (1..=self.keys).contains(&number) && self.key_name(number) == name)
    }

    fn sample_keys(&self) -> &'static [&'static str] {
        if self.sample_data { &NAMES[..NAMES.len().min(self.keys as usize)] } else { &[] }
    }
}

impl DurableState {
    /// A server's state before its first log entry: its copies of the sample keys. Their version is lower than that of
    /// any write.
    pub(super) fn initial(config: &Config, server: NodeId) -> Self {
        if !config.sample_data {
            return Self::default();
        }

        let rings = Rings::new(config, &View::initial(config));
        let version = Version { counter: 0, origin: Origin { client: config.admin(), session: 0, number: 0 } };
        let local_keys = config.sample_keys().iter().filter(|key| rings.replicas(key).contains(server));
        Self {
            keys: local_keys.map(|&key| (key.to_owned(), Versioned { version, value: 1 })).collect(),
            ..Self::default()
        }
    }
}
