//! A run as data: a lab, a variant, a seed, settings and timed commands.

use std::sync::Arc;

use serde_json::{Map, Value, json};
use sim::{Command, NodeId, Stamped};
use view::layout::Position;

use crate::catalog::Catalog;
use crate::custom_names::CustomNames;
use crate::migration::StoredFormat;
use lab::Entry;
use lab::cmd::Resolver;
use lab::commands::{self, COMMANDS_MAX, FAR, TIME_US_MAX};
use lab::definition::RunConfig;
use lab::info::scenario::Pairs;
use lab::info::{VariantInfo, VariantKind};
use lab::input::error::{InputError, Quoted};
use lab::input::json::{Fields, check_depth, kind_of};
use lab::input::names::Names;
use lab::input::params::{ParamInfo, Setting, Settings};
pub use lab::runtime::state::End;

/// The version of the run JSON format. Earlier ones are [migrated](crate::migration) when they are read.
pub const FORMAT_VERSION: u64 = 9;

/// The largest script or system, in bytes.
pub const SCRIPT_BYTES_MAX: usize = 64 * 1024;

/// The engine version. It is incremented whenever any golden digest changes.
pub const ENGINE_VERSION: u64 = 3;

/// The largest seed. JavaScript represents every integer up to this one exactly.
pub const SEED_MAX: u64 = (1 << 53) - 1;

/// Everything needed to reproduce a simulation.
#[derive(Clone, Debug)]
pub struct Run {
    /// The lab.
    pub entry: &'static Entry,
    /// The variant.
    pub variant: &'static VariantInfo,
    /// The seed.
    pub seed: u64,
    /// The parameters that were set explicitly.
    pub settings: Settings,
    /// The commands, ordered by time. Operations are stored as JSON.
    pub commands: Vec<Stamped<Value>>,
    /// The positions of nodes that the user has moved.
    pub layout: sim::Map<NodeId, Position>,
    /// Whether dragging a node on the page changes the latency of its links. It has no effect on a replay.
    pub drag_latency: bool,
    /// The names that an author has given to nodes.
    pub custom_names: CustomNames,
    /// The point at which the recording ended.
    pub end: Option<End>,
    /// The engine version that recorded the run.
    pub engine: u64,
    /// The [lab revision](lab::info::LabInfo::revision) that recorded the run.
    pub revision: u64,
    /// The settings that the alias in a run of an earlier format would select today. That run keeps its meaning, so they have no effect.
    pub ignored_alias_settings: Vec<(&'static ParamInfo, Setting)>,
}

impl Run {
    /// Creates a run of the lab with this id: variant `correct`, seed 1 and default settings.
    pub fn of_lab(catalog: &Catalog, id: &str) -> Result<Self, InputError> {
        catalog.find(id)?.entry().map(Self::of_entry)
    }

    /// Creates a default run of a lab, which need not be in a catalog.
    #[must_use]
    pub fn of_entry(entry: &'static Entry) -> Self {
        Self {
            entry,
            variant: &entry.info.variants[0],
            seed: 1,
            settings: Settings::default(),
            commands: Vec::new(),
            layout: sim::Map::new(),
            drag_latency: false,
            custom_names: CustomNames::default(),
            end: None,
            engine: ENGINE_VERSION,
            revision: entry.info.revision,
            ignored_alias_settings: Vec::new(),
        }
    }

    /// Creates a run with the settings that the page opens the lab with.
    pub fn of_opening(entry: &'static Entry) -> Result<Self, InputError> {
        let mut run = Self::of_entry(entry);
        for (key, value) in entry.info.opening.settings {
            run.settings.set(entry.info.params, key, value)?;
        }
        Ok(run)
    }

    /// Gives the nodes [the opening's names](lab::info::OpeningInfo::names), and makes drags change latency.
    ///
    /// # Errors
    ///
    /// Fails if the lab declares an invalid name.
    pub fn into_plain(mut self) -> Result<Self, InputError> {
        let info = self.entry.info;
        let ids = self.names();
        for (index, name) in info.opening.names.iter().enumerate() {
            self.custom_names.set(&ids, &format!("n{}", index + 1), name)?;
        }
        self.drag_latency = ids.len() > 1 && info.opening.picture != view::Picture::Ring && !info.takes_system();
        Ok(self)
    }

    /// Changes the variant. Its own settings replace those of the opening, and a bug gets those that the guide
    /// [holds back](lab::info::GuideInfo::holds_back). Values that the user has chosen stay.
    #[must_use]
    pub fn with_variant(mut self, variant: &'static VariantInfo) -> Self {
        let info = self.entry.info;
        for param in info.params {
            let value_in = |table: Pairs| param.parse(table.iter().find(|(key, _)| *key == param.key)?.1).ok();
            if value_in(info.opening.settings) != Some(self.settings.get(&[], param)) {
                continue;
            }

            if variant.overrides.iter().any(|(key, _)| *key == param.key) {
                self.settings.reset(param);
            } else if variant.kind != VariantKind::Correct
                && let Some(value) = value_in(info.guide.holds_back)
            {
                self.settings.put(param, value);
            }
        }
        Self { variant, ..self }
    }

    /// Replaces the run's commands. Those that set a parameter that is not live, at time 0, become settings.
    pub(crate) fn restarted_with(self, commands: Vec<lab::cmd::TimedCommand>) -> Result<Self, InputError> {
        let (entry, mut run) = (self.entry, Self { commands: Vec::new(), end: None, ..self });
        for command in commands {
            let names = run.initial_names().with_added(commands::ADDED_MAX);
            let stamped = command.resolve(&Resolver::new(entry.info.params, &names))?;
            if let Command::Set { key, value: (low, high) } = stamped.command
                && let Some(param) = entry.info.schema().param_set_by(key)
                && !param.live
                && stamped.at_us == 0
            {
                run.settings.put(param, Setting { low, high });
            } else {
                run.commands.push(stamped);
            }
        }
        Ok(run)
    }

    /// Returns the run's variant and settings as the lab sees them.
    #[must_use]
    pub const fn config(&self) -> RunConfig<'_> {
        RunConfig::new(self.entry.info, self.variant, &self.settings)
    }

    /// Returns whether the run was recorded by the current engine and lab revision, so that its
    /// digests are comparable.
    #[must_use]
    pub const fn is_current(&self) -> bool {
        self.engine == ENGINE_VERSION && self.revision == self.entry.info.revision
    }

    /// Returns whether the run replays the test of an outside program. It takes no commands, and has no link.
    #[must_use]
    pub fn is_recording(&self) -> bool {
        self.entry.info.id == "recording"
    }

    /// Returns warnings for a user who compares this run with its recording. Usually empty.
    ///
    /// An earlier engine is worth one only if the replay misses its end.
    #[must_use]
    pub fn remarks(&self) -> Vec<String> {
        self.remarks_with(self.engine > ENGINE_VERSION || self.revision != self.entry.info.revision)
    }

    /// Returns the warnings for a replay that misses its recorded end.
    #[must_use]
    pub fn remarks_on_divergence(&self) -> Vec<String> {
        self.remarks_with(!self.is_current())
    }

    pub(crate) fn remarks_with(&self, names_versions: bool) -> Vec<String> {
        let mut remarks = Vec::new();
        if names_versions {
            let version = |engine, revision| format!("engine {engine}, revision {revision} of {}", self.entry.info.id);
            remarks.push(format!(
                "The run was recorded by {}, and this is {}: its end is compared by step and time, not by digest",
                version(self.engine, self.revision),
                version(ENGINE_VERSION, self.entry.info.revision)
            ));
        }
        for (param, value) in &self.ignored_alias_settings {
            let (key, value) = (param.key, param.to_json(*value));
            remarks.push(format!(
                "An alias selects no algorithm in a run file before format 9; add \"{key}\": {value} to \"set\""
            ));
        }
        remarks
    }

    /// Returns the names of the run's nodes, including those that commands add.
    #[must_use]
    pub fn names(&self) -> Names {
        let initial = self.initial_names();
        initial.with_added(commands::added(&self.commands, initial.len()))
    }

    /// Returns the names of the nodes that exist from the start.
    pub(crate) fn initial_names(&self) -> Names {
        (self.entry.names)(self.config())
    }

    /// Validates and sets a node's custom name.
    pub fn set_name(&mut self, id: &str, name: &str) -> Result<(), InputError> {
        self.custom_names.set(&self.names(), id, name)
    }

    /// Validates and sets the seed.
    pub fn set_seed(&mut self, seed: u64) -> Result<(), InputError> {
        self.seed = check_seed(seed)?;
        Ok(())
    }

    /// Validates and sets the script that the nodes run. A byte order mark and the kind of line ends make no difference.
    pub fn set_script(&mut self, source: &str) -> Result<(), InputError> {
        if !self.entry.info.takes_script() {
            return Err(InputError::new("script", format!("{} runs no script; own-node does", self.entry.info.id)));
        }
        self.settings.source = Some(checked_source(source, "script")?);
        Ok(())
    }

    /// Replaces the commands with those parsed from a JSON array.
    pub fn set_commands(&mut self, value: &Value) -> Result<(), InputError> {
        let entry = self.entry;
        let roster = self.config().roster(&self.initial_names());
        self.commands = commands::read_commands(value, &roster, |op| {
            (entry.check_op)(op, roster.names(), entry.info.ops)?;
            Ok(op.clone())
        })?;
        Ok(())
    }

    /// Reads a run from JSON.
    pub fn from_json(catalog: &Catalog, value: &Value) -> Result<Self, InputError> {
        check_depth(value)?;
        let mut fields = Fields::of(value, "a run")?;
        let format = StoredFormat::Run(format_of(&mut fields)?);
        let (engine, revision) = (fields.whole("engine", u64::MAX)?, fields.whole("revision", u64::MAX)?);
        let name = fields.text("lab")?;
        let mut run = Self::of_lab(catalog, name)?;
        run.engine = engine.unwrap_or(run.engine);
        run.revision = revision.unwrap_or(run.revision);
        if let Some(variant) = fields.get("variant") {
            let id = variant.as_str().ok_or_else(|| InputError::expected("variant", "a string", kind_of(variant)))?;
            run.variant = run.entry.info.variant(id)?;
        }
        if format.has_alias_settings() {
            run.select_alias(name);
        }
        run.set_seed(fields.whole("seed", SEED_MAX)?.unwrap_or(1))?;
        if let Some(set) = fields.get("set") {
            let Value::Object(set) = set else {
                return Err(InputError::expected("set", "an object", kind_of(set)));
            };
            for (key, value) in set {
                run.set_json(key, value)?;
            }
            run.fit_identifiers()?;
        }
        run.ignored_alias_settings = run.alias_changes(name);
        run.ignored_alias_settings.retain(|(param, _)| !run.settings.has(param));
        match fields.get("script") {
            Some(Value::String(source)) => run.set_script(source)?,
            Some(other) => return Err(InputError::expected("script", "a string", kind_of(other))),
            None => {}
        }
        if fields.get("system").is_some() {
            run.set_system(fields.text("system")?)?;
        }
        if value.get("format").is_none() {
            run.check_format_is_irrelevant(name)?;
        }
        format.migrate(run.entry.info, &mut run.settings);
        if let Some(sites) = fields.get("sites") {
            run.site_info()?;
            run.set_sites(lab::input::sites::Sites::from_json(sites)?)?;
        }
        if let Some(added_to) = fields.get("added_to") {
            run.read_added_to(added_to).map_err(|error| error.within("added_to"))?;
        }
        if let Some(given) = fields.get("given") {
            run.set_given(given)?;
        }
        if let Some(positions) = fields.get("positions") {
            run.set_positions(positions)?;
        }
        if let Some(commands) = fields.get("commands") {
            run.set_commands(commands)?;
        }
        if let Some(layout) = fields.get("layout") {
            run.layout = read_layout(layout, &run.names()).map_err(|error| error.within("layout"))?;
        }
        if let Some(value) = fields.get("drag_latency") {
            let expected = || InputError::expected("drag_latency", "true or false", kind_of(value));
            run.drag_latency = value.as_bool().ok_or_else(expected)?;
        }
        if let Some(names) = fields.get("names") {
            run.custom_names = CustomNames::from_json(&run.names(), names)?;
        }
        if let Some(end) = fields.get("end") {
            run.end = Some(read_end(end).map_err(|error| error.within("end"))?);
        }
        fields.finish()?;
        Ok(run)
    }

    /// Refuses a run without a format if the first and the newest give different results. `name` is the run's name for its lab.
    fn check_format_is_irrelevant(&self, name: &str) -> Result<(), InputError> {
        let difference = match self.ignored_alias_settings.first() {
            Some((param, value)) => Some(format!("whether {name} sets {} to {}", param.key, param.to_json(*value))),
            None => StoredFormat::Run(1).changed_default(self.entry.info, self.variant, &self.settings),
        };
        let Some(difference) = difference else { return Ok(()) };

        let problem = format!(
            "is missing, and it decides {difference}; add \"format\": {FORMAT_VERSION} for the current behavior, \
             or \"format\": 1 to keep the result of earlier releases"
        );
        Err(InputError::new("format", problem))
    }

    /// Writes the run as JSON, omitting unset parameters, an empty layout and a missing end.
    #[must_use]
    pub fn to_json(&self) -> Value {
        let names = self.names();
        self.to_json_with(self.commands_json(&names).collect(), &names)
    }

    /// The text of [`Run::to_json`]. It converts one command at a time, because a command takes kilobytes as a [`Value`].
    #[must_use]
    pub fn to_json_text(&self) -> String {
        let names = self.names();
        let rest = self.to_json_with(Value::Null, &names).to_string();
        // Inside a string, the quotes would be escaped.
        let (before, after) = rest.split_once("\"commands\":null").expect("a run has the field");

        let mut text = format!("{before}\"commands\":[");
        for (index, command) in self.commands_json(&names).enumerate() {
            if index > 0 {
                text.push(',');
            }
            text += &command.to_string();
        }
        text + "]" + after
    }

    fn commands_json(&self, names: &Names) -> impl Iterator<Item = Value> {
        debug_assert!(self.commands.len() <= COMMANDS_MAX, "a run has too many commands");
        self.commands
            .iter()
            .map(|stamped| commands::write_stamped(stamped, names, self.entry.info.schema(), Value::clone))
    }

    fn to_json_with(&self, commands: Value, names: &Names) -> Value {
        let mut map = Map::new();
        map.insert("format".into(), FORMAT_VERSION.into());
        map.insert("engine".into(), self.engine.into());
        map.insert("revision".into(), self.revision.into());
        map.insert("lab".into(), self.entry.info.id.into());
        map.insert("variant".into(), self.variant.id.into());
        map.insert("seed".into(), self.seed.into());
        let info = self.entry.info;
        map.insert("set".into(), self.settings.to_json(info.params));
        if let Some(source) = &self.settings.source {
            map.insert(if info.takes_system() { "system" } else { "script" }.into(), (**source).into());
        }
        if !self.sites().is_empty() {
            map.insert("sites".into(), self.sites().to_json());
        }
        if !self.sites().added().is_empty() {
            map.insert("added_to".into(), self.added_to_json());
        }
        if !self.settings.state.is_empty() {
            map.insert("given".into(), self.settings.state.to_json(names));
        }
        if let Some(positions) = self.positions_json(names) {
            map.insert("positions".into(), positions);
        }
        map.insert("commands".into(), commands);
        if !self.layout.is_empty() {
            let layout =
                self.layout.iter().map(|(&node, point)| (names.of(node).to_owned(), json!([point.x, point.y])));
            map.insert("layout".into(), Value::Object(layout.collect()));
        }
        if self.drag_latency {
            map.insert("drag_latency".into(), true.into());
        }
        if !self.custom_names.pairs().is_empty() {
            map.insert("names".into(), self.custom_names.to_json(names));
        }
        if let Some(End { step, time_us, digest }) = &self.end {
            map.insert("end".into(), json!({"step": step, "time_us": time_us, "digest": digest}));
        }
        Value::Object(map)
    }
}

/// Reads a run's format. A run that declares none has the first, and is refused if that changes its result.
pub(crate) fn format_of(fields: &mut Fields<'_>) -> Result<u64, InputError> {
    let format = fields.whole("format", u64::MAX)?.unwrap_or(1);
    if !(1..=FORMAT_VERSION).contains(&format) {
        let problem = format!("unknown format {format}; this netsplit reads formats 1 to {FORMAT_VERSION}");
        return Err(InputError::new("format", problem));
    }
    Ok(format)
}

/// Normalizes a script or a system, and checks its size.
pub(crate) fn checked_source(text: &str, place: &str) -> Result<Arc<str>, InputError> {
    let text = lab::input::text::normalize(text);
    if text.len() > SCRIPT_BYTES_MAX {
        let (size, limit) = (text.len().div_ceil(1024), SCRIPT_BYTES_MAX / 1024);
        return Err(InputError::new(place, format!("has {size} KiB; the limit is {limit} KiB")));
    }
    Ok(text.into_owned().into())
}

/// Rejects a seed above [`SEED_MAX`].
pub fn check_seed(seed: u64) -> Result<u64, InputError> {
    if seed > SEED_MAX {
        return Err(InputError::new("seed", format!("{seed} is too large; the limit is {SEED_MAX}")));
    }
    Ok(seed)
}

fn read_layout(value: &Value, names: &Names) -> Result<sim::Map<NodeId, Position>, InputError> {
    let Value::Object(map) = value else {
        return Err(InputError::expected("", "an object", kind_of(value)));
    };
    let mut layout = sim::Map::new();
    for (name, position) in map {
        let node = names.find(name).map_err(|error| error.within(name))?;
        let point = match position.as_array().map(Vec::as_slice) {
            Some([x, y]) => x.as_i64().zip(y.as_i64()).filter(|(x, y)| x.abs() <= FAR && y.abs() <= FAR),
            _ => None,
        };
        let (x, y) = point.ok_or_else(|| InputError::expected(name.as_str(), "a pair of whole numbers", position))?;
        layout.insert(node, Position { x: x as i32, y: y as i32 });
    }
    Ok(layout)
}

fn read_end(value: &Value) -> Result<End, InputError> {
    let mut fields = Fields::of(value, "the recorded end")?;
    let step = fields.whole("step", u64::MAX)?.ok_or_else(|| InputError::new("step", "is missing"))?;
    let time_us = fields.whole("time_us", TIME_US_MAX)?.ok_or_else(|| InputError::new("time_us", "is missing"))?;
    let digest = fields.text("digest")?;
    if digest.len() != 16 || !digest.bytes().all(|byte| matches!(byte, b'0'..=b'9' | b'a'..=b'f')) {
        return Err(InputError::expected("digest", "16 lowercase hexadecimal digits", Quoted(digest)));
    }
    let end = End { step, time_us, digest: digest.to_owned() };
    fields.finish()?;
    Ok(end)
}
