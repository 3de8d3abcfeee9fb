//! The difference between two runs that are shown side by side.
//!
//! If the first run changes a compared setting on its way, the second run shares its past, and gets its own value at the latest
//! such change. Whatever differs afterward is then due to the two values that the headings name.

use std::sync::Arc;

use lab::input::error::Quoted;
use lab::input::params::{ParamInfo, Setting, Settings};
use lab::narration::commands::format_setting;
use lab::runtime::summary::{Severity, SummaryLine};
use lab::{InputError, LabInfo, VariantKind};
use serde_json::Value;
use sim::{Command, ParamKey, Stamped};
use view::scene::Headline;

use crate::catalog::Catalog;
use crate::link;
use crate::operation::{VNODES_KEY, requested_vnodes};
use crate::run::Run;
use crate::session::Session;

/// How the second of two runs differs from the first: by its variant, by settings, by its system, or as another branch.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Contrast {
    /// The value of the address's `compare` parameter. Empty for a branch, which links cannot express, and for a system.
    pub text: String,
    difference: Difference,
}

#[derive(Clone, Debug, PartialEq, Eq)]
enum Difference {
    Variant(&'static str),
    /// Keys and values.
    Settings(Vec<(String, String)>),
    /// The letter of a branch of the same run.
    Branch(String),
    /// The text of the system before an edit.
    System(Arc<str>),
}

impl Contrast {
    /// Parses `VARIANT`, or a comma-separated list of `set.KEY:VALUE`, or a [`link::earlier_system`].
    /// [`Contrast::derive`] validates the settings.
    pub fn parse(text: &str, info: &'static LabInfo) -> Result<Self, InputError> {
        if let Some(payload) = text.strip_prefix(link::BEFORE) {
            let bytes =
                link::inflate(payload, link::INFLATED_MAX).map_err(|problem| InputError::new("compare", problem))?;
            return Ok(Self {
                text: String::new(),
                difference: Difference::System(String::from_utf8_lossy(&bytes).into()),
            });
        }
        let difference = if text.starts_with("set.") {
            Difference::Settings(text.split(',').map(parse_setting).collect::<Result<_, _>>()?)
        } else {
            Difference::Variant(info.variant(text).map_err(|error| error.within("compare"))?.id)
        };
        Ok(Self { text: text.to_owned(), difference })
    }

    /// Compares with another branch of the same run.
    #[must_use]
    pub fn of_branch(id: &str) -> Self {
        Self { text: String::new(), difference: Difference::Branch(id.to_owned()) }
    }

    /// Compares with the same run under the system of `before`.
    #[must_use]
    pub fn of_system(before: &Run) -> Self {
        Self { text: String::new(), difference: Difference::System(before.settings.source.clone().unwrap_or_default()) }
    }

    /// The earlier system, if the second run has one.
    #[must_use]
    pub fn system(&self) -> Option<&str> {
        if let Difference::System(text) = &self.difference { Some(text) } else { None }
    }

    /// The other branch, if the second run is one.
    #[must_use]
    pub fn branch(&self) -> Option<&str> {
        match &self.difference {
            Difference::Branch(id) => Some(id),
            Difference::Variant(_) | Difference::Settings(_) | Difference::System(_) => None,
        }
    }

    /// Derives the second run from the first. For a branch, use [`Session::run_of_branch`](crate::Session::run_of_branch).
    pub fn derive(&self, catalog: &Catalog, first: &Run) -> Result<Run, InputError> {
        let (info, compared) = (first.entry.info, self.compared_keys(first));
        let mut variant = first.variant;
        let mut settings = first.settings.clone();
        // The first run's changes of a compared setting would make the two runs alike again.
        let mut second = first.clone();
        second.commands.retain(|it| !changes_any(&it.command, &compared));

        match &self.difference {
            Difference::Branch(_) => {}
            Difference::System(text) => return first.with_system(text),
            Difference::Variant(id) => {
                variant = info.variant(id)?;
                for param in params_of(info, &compared) {
                    settings.reset(param);
                }
                if variant.kind == VariantKind::Correct {
                    add_overrides_without_flaw(first, &mut settings);
                }
            }
            Difference::Settings(changes) => {
                for (key, value) in changes {
                    settings.set(info.params, key, value)?;
                    if first.ignores_setting(key) {
                        return Err(first.ignored_setting_error(key));
                    }
                }
                if params_of(info, &compared).all(|param| param.live)
                    && let Some(index) = latest_change(first, &compared)
                {
                    second = fork(first, index, &settings, &compared);
                    settings = first.settings.clone();
                }
            }
        }

        // The commands are written with the first run's names, and validated when they are read: the second may have fewer nodes.
        let mut data = second.to_json();
        data["variant"] = variant.id.into();
        data["set"] = settings.to_json(info.params);
        if let (Difference::Variant(_), Some(fields)) = (&self.difference, data.as_object_mut()) {
            // A system would replace the variant's example.
            fields.remove("system");
        }
        Run::from_json(catalog, &data)
    }

    /// The time from which both runs have the settings that their labels name at the end, in µs.
    #[must_use]
    pub fn start_us(&self, first: &Run) -> u64 {
        latest_change(first, &self.compared_keys(first)).map_or(0, |index| first.commands[index].at_us)
    }

    /// The first run with the latest values of the compared settings from time 0 on, so that the whole runs can be compared.
    #[must_use]
    pub fn settled_first(&self, first: &Run) -> Run {
        let compared = self.compared_keys(first);
        let mut run = Run { end: None, ..first.clone() };
        for param in params_of(first.entry.info, &compared) {
            if let Some(setting) = first.commands.iter().rev().find_map(|it| new_value(&it.command, param.key)) {
                run.settings.put(param, setting);
            }
        }
        run.commands.retain(|it| !changes_any(&it.command, &compared));
        run
    }

    /// The keys of the settings in which the two runs differ.
    fn compared_keys(&self, first: &Run) -> Vec<&str> {
        match &self.difference {
            Difference::Settings(changes) => changes.iter().map(|(key, _)| key.as_str()).collect(),
            Difference::Variant(id) => {
                let second = first.entry.info.variant(id).unwrap_or(first.variant);
                [first.variant.flaw, first.variant.ignored, second.flaw, second.ignored].concat()
            }
            Difference::Branch(_) | Difference::System(_) => Vec::new(),
        }
    }

    /// Whether one of two compared variants has a setting as its flaw, or ignores it. No single control is then true of both runs.
    #[must_use]
    pub fn is_decided_by_variant(&self, first: &Run, key: &str) -> bool {
        matches!(self.difference, Difference::Variant(_)) && self.compared_keys(first).contains(&key)
    }

    /// Names one of the two runs as it plays now: by the values of the compared settings, or else by its variant.
    #[must_use]
    pub fn label(&self, session: &Session) -> String {
        let run = session.run_as_opened();
        let compared = self.compared_keys(run);
        let describe = |param: &ParamInfo| {
            let Setting { low, high } = session.setting_in_force(param);
            format!("{}: {}", param.title, format_setting(param, (low, high)))
        };

        let parts: Vec<String> = match &self.difference {
            Difference::Settings(_) => params_of(run.entry.info, &compared).map(describe).collect(),
            Difference::System(text) if run.settings.source.as_ref() == Some(text) => return "Before".to_owned(),
            Difference::System(_) => return "After".to_owned(),
            Difference::Variant(_) | Difference::Branch(_) => {
                let departures = session.departures_from_variant(&compared).into_iter().map(describe);
                std::iter::once(run.variant.title.to_owned()).chain(departures).collect()
            }
        };
        parts.join(", ")
    }
}

fn params_of(info: &'static LabInfo, keys: &[&str]) -> impl Iterator<Item = &'static ParamInfo> {
    info.params.iter().filter(|param| keys.contains(&param.key))
}

/// The value that a command gives to a setting, if it changes that.
fn new_value(command: &Command<Value>, key: &str) -> Option<Setting> {
    match *command {
        Command::Set { key: changed, value: (low, high) } if changed == ParamKey::of(key) => {
            Some(Setting { low, high })
        }
        _ if key == VNODES_KEY => requested_vnodes(command).map(Setting::number),
        _ => None,
    }
}

fn changes_any(command: &Command<Value>, keys: &[&str]) -> bool {
    keys.iter().any(|key| new_value(command, key).is_some())
}

/// The index of the last command that changes one of these settings.
fn latest_change(run: &Run, keys: &[&str]) -> Option<usize> {
    run.commands.iter().rposition(|it| changes_any(&it.command, keys))
}

/// A copy of a run in which, in place of one command, some live settings get the values that they have in `settings`.
fn fork(run: &Run, index: usize, settings: &Settings, keys: &[&str]) -> Run {
    let mut forked = run.clone();
    let Stamped { at_us, after, .. } = forked.commands.remove(index);
    for param in params_of(run.entry.info, keys) {
        let Setting { low, high } = settings.get(&[], param);
        let command = Command::Set { key: param.id(), value: (low, high) };
        forked.commands.insert(index, Stamped { at_us, after, command });
    }
    forked
}

/// Adds the settings that a run's variant overrides, apart from the flaw itself.
fn add_overrides_without_flaw(run: &Run, settings: &mut Settings) {
    for (key, setting) in run.variant.overrides {
        if let Some(param) = run.entry.info.params.iter().find(|param| param.key == *key)
            && !settings.has(param)
            && !run.variant.flaw.contains(key)
        {
            settings.put(param, *setting);
        }
    }
}

fn parse_setting(item: &str) -> Result<(String, String), InputError> {
    match item.strip_prefix("set.").and_then(|item| item.split_once(':')) {
        Some((key, value)) => Ok((key.to_owned(), value.to_owned())),
        None => Err(InputError::expected("compare", "a variant or set.KEY:VALUE[,…]", Quoted(item))),
    }
}

/// The results of one of two runs at one moment.
#[derive(Clone, Debug)]
pub struct Contender {
    title: String,
    /// The names of the violated properties.
    violated: Vec<&'static str>,
    worst_line: Option<SummaryLine>,
    headlines: Vec<Headline>,
}

impl Contender {
    /// Reads the checks of a session. `headlines` are those of its scene.
    #[must_use]
    pub fn new(title: String, session: &Session, headlines: Vec<Headline>) -> Self {
        let violated = session.verdicts().into_iter().filter(|it| it.status == "violated").map(|it| it.name).collect();
        Self { title, violated, worst_line: session.checks_summary().worst_line(), headlines }
    }

    fn severity(&self) -> Severity {
        self.worst_line.as_ref().map_or(Severity::Ok, |line| line.severity)
    }
}

/// States the most important difference between two runs: a violation, else damage or an outage, else a headline figure.
#[must_use]
pub fn describe_difference(first: &Contender, second: &Contender) -> String {
    let orders = [(first, second), (second, first)];
    for (one, other) in orders {
        if let Some(property) = one.violated.iter().find(|name| !other.violated.contains(name)) {
            return format!("Only “{}” violates {property}.", one.title);
        }
    }
    for (one, other) in orders {
        if let Some(line) = one.worst_line.as_ref().filter(|line| line.severity > other.severity()) {
            return format!("Only with “{}”: {}.", one.title, line.text);
        }
    }
    let pairs =
        || first.headlines.iter().zip(&second.headlines).filter(|(a, b)| a.label == b.label && a.value != b.value);
    match pairs().find(|(a, b)| a.warning != b.warning).or_else(|| pairs().next()) {
        Some((a, b)) => {
            format!("{}: {} with “{}”, {} with “{}”.", a.label, a.value, first.title, b.value, second.title)
        }
        None => "None so far in the checks or the figures.".to_owned(),
    }
}
