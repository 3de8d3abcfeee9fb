//! Lab parameters: their declarations, bounds, units and values.

use std::sync::Arc;

use serde_json::Value;
pub use sim::params::ParamKind as Shape;
use sim::{Map, ParamKey, ParamSpec};

use crate::input::error::{InputError, Quoted, alternatives};
use crate::input::given::Given;
use crate::input::positions::Positions;
use crate::input::sites::Sites;

/// The value of a parameter: `low == high` for a number.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Setting {
    pub low: u64,
    /// The upper bound, inclusive.
    pub high: u64,
}

impl Setting {
    #[must_use]
    pub const fn number(value: u64) -> Self {
        Self { low: value, high: value }
    }
}

/// One parameter of a lab.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ParamInfo {
    /// Stable kebab-case key; ends in its unit where it has one.
    pub key: &'static str,
    pub title: &'static str,
    /// The kind of value that it accepts.
    pub shape: Shape,
    pub default: Setting,
    /// Smallest number accepted.
    pub min: u64,
    /// Largest number accepted.
    pub max: u64,
    /// Its unit, such as `ms`; empty for counts.
    pub unit: &'static str,
    /// Whether it can be changed during a run.
    pub live: bool,
    /// Whether it is a [display option](crate::info::display_options), which changes only the picture.
    pub is_display_option: bool,
}

/// Converts a parameter declared on a configuration field: `param(Config::TIMEOUT_MS)`.
#[must_use]
pub const fn param(spec: ParamSpec) -> ParamInfo {
    let ParamSpec { key, title, kind, default: (low, high), bounds: (min, max), unit, live } = spec;
    ParamInfo {
        key,
        title,
        shape: kind,
        default: Setting { low, high },
        min,
        max,
        unit,
        live,
        is_display_option: false,
    }
}

impl From<ParamInfo> for ParamKey {
    fn from(param: ParamInfo) -> Self {
        param.id()
    }
}

/// Declares a numeric parameter that is fixed for the whole run.
pub const fn number(
    key: &'static str,
    title: &'static str,
    default: u64,
    (min, max): (u64, u64),
    unit: &'static str,
) -> ParamInfo {
    ParamInfo {
        key,
        title,
        shape: Shape::Number,
        default: Setting::number(default),
        min,
        max,
        unit,
        live: false,
        is_display_option: false,
    }
}

/// Declares an on/off parameter.
#[must_use]
pub const fn switch(key: &'static str, title: &'static str, on: bool) -> ParamInfo {
    ParamInfo { shape: Shape::Switch, ..number(key, title, on as u64, (0, 1), "") }
}

/// Declares a choice among `(id, title)` pairs. The first is the default.
#[must_use]
pub const fn choice(
    key: &'static str,
    title: &'static str,
    words: &'static [(&'static str, &'static str)],
) -> ParamInfo {
    let max = words.len() as u64 - 1;
    ParamInfo { shape: Shape::Choice(words), ..number(key, title, 0, (0, max), "") }
}

impl ParamInfo {
    /// Returns the title without its remark in parentheses: `Window` for `Window (0 is unlimited)`.
    #[must_use]
    pub fn short_title(&self) -> &'static str {
        self.title.split_once(" (").map_or(self.title, |(name, _)| name)
    }

    /// Whether the value is a share of a whole in parts per million, which is shown as a percentage.
    #[must_use]
    pub fn is_share(&self) -> bool {
        self.shape == Shape::Number && self.unit == "ppm" && self.max == 1_000_000
    }

    #[must_use]
    pub const fn by_default(self, value: u64) -> Self {
        self.by_default_range(value, value)
    }

    #[must_use]
    pub const fn by_default_range(self, low: u64, high: u64) -> Self {
        Self { default: Setting { low, high }, ..self }
    }

    /// Sets the bounds.
    #[must_use]
    pub const fn within(self, min: u64, max: u64) -> Self {
        Self { min, max, ..self }
    }

    /// The key used in commands and records.
    #[must_use]
    pub const fn id(&self) -> ParamKey {
        ParamKey::of(self.key)
    }

    /// The serialized name of the parameter's kind.
    #[must_use]
    pub const fn kind(&self) -> &'static str {
        match self.shape {
            Shape::Number => "number",
            Shape::Range => "range",
            Shape::Switch => "switch",
            Shape::Choice(_) => "choice",
        }
    }

    /// Serializes a setting as a number, a range `a..b`, `on` or `off`, or the id of a choice.
    #[must_use]
    pub fn to_json(&self, setting: Setting) -> Value {
        match self.shape {
            Shape::Number => Value::from(setting.low),
            Shape::Range => Value::from(format!("{}..{}", setting.low, setting.high)),
            Shape::Switch => if setting.low == 0 { "off" } else { "on" }.into(),
            Shape::Choice(words) => words[setting.low as usize].0.into(),
        }
    }

    /// Returns the options as `(id, title)` pairs. Numbers and ranges have none.
    #[must_use]
    pub const fn choices(&self) -> &'static [(&'static str, &'static str)] {
        match self.shape {
            Shape::Number | Shape::Range => &[],
            Shape::Switch => &[("on", "on"), ("off", "off")],
            Shape::Choice(words) => words,
        }
    }

    /// Parses a setting from text, as in `--set key=value` or a page address.
    pub fn parse(&self, text: &str) -> Result<Setting, InputError> {
        let setting = match (self.shape, text.split_once("..")) {
            (Shape::Switch, _) => self.parse_choice(text, &[("off", ""), ("on", "")]),
            (Shape::Choice(words), _) => self.parse_choice(text, words),
            (_, None) => parse_number(text).map(Setting::number),
            (Shape::Range, Some((low, high))) => {
                parse_number(low).zip(parse_number(high)).map(|(low, high)| Setting { low, high })
            }
            (Shape::Number, Some(_)) => None,
        };
        self.check(setting.ok_or_else(|| self.expected(&self.describe_values(), Quoted(text)))?)
    }

    /// Choices and switches also accept an index, but error messages do not mention that.
    fn parse_choice(&self, text: &str, words: &[(&str, &str)]) -> Option<Setting> {
        let index = match words.iter().position(|(word, _)| *word == text.trim()) {
            Some(index) => index as u64,
            None => parse_number(text)?,
        };
        (index <= self.max).then_some(Setting::number(index))
    }

    fn describe_values(&self) -> String {
        match self.shape {
            Shape::Number => "a whole number".to_owned(),
            Shape::Range => "a whole number or a range like 5..15".to_owned(),
            Shape::Switch => "on or off".to_owned(),
            Shape::Choice(words) => {
                format!("one of {}", words.iter().map(|(word, _)| *word).collect::<Vec<_>>().join(", "))
            }
        }
    }

    pub fn from_json(&self, value: &Value) -> Result<Setting, InputError> {
        match value {
            Value::String(text) => self.parse(text),
            Value::Number(number) => self.parse(&number.to_string()),
            other => Err(self.expected("a number or a string", crate::input::json::kind_of(other))),
        }
    }

    /// Fails for a setting that is empty or out of bounds.
    pub(crate) fn check(&self, setting: Setting) -> Result<Setting, InputError> {
        let Setting { low, high } = setting;
        if low > high {
            return Err(self.error(&format!("{low}..{high} is empty; the smaller number comes first")));
        }

        let Self { min, max, unit, .. } = *self;
        if low < min || high > max {
            let given = if low == high { low.to_string() } else { format!("{low}..{high}") };
            let unit = if unit.is_empty() { String::new() } else { format!(" {unit}") };
            return Err(self.error(&format!("{given} is out of range; it takes {min} to {max}{unit}")));
        }
        Ok(setting)
    }

    fn expected(&self, expected: &str, found: impl std::fmt::Display) -> InputError {
        InputError::expected(format!("set.{}", self.key), expected, found)
    }

    fn error(&self, problem: &str) -> InputError {
        InputError::new(format!("set.{}", self.key), problem)
    }
}

fn parse_number(text: &str) -> Option<u64> {
    text.trim().parse().ok()
}

/// The message latency per unit of distance on the stage. Any lab can offer it: the simulator applies it, and the
/// algorithm never sees it.
pub const DISTANCE: ParamInfo =
    ParamInfo { live: true, ..number("distance-us", "Latency per unit of distance (0 = off)", 0, (0, 1_000), "µs") };

/// The value that the page's switch gives [`DISTANCE`] unless the lab has its own. With the default layout, it gives
/// roughly the default latency.
pub const DISTANCE_ON_US: u64 = 40;

/// Returns the latency per unit of distance once that is switched on, in µs: the lab's default if it is nonzero, or
/// else [`DISTANCE_ON_US`].
#[must_use]
pub fn distance_on_us(params: &[ParamInfo]) -> u64 {
    let own = params.iter().find(|param| param.key == DISTANCE.key).map(|param| param.default.low);
    own.filter(|&us| us > 0).unwrap_or(DISTANCE_ON_US)
}

/// Whether links deliver messages in FIFO order. Any lab can offer it, and the simulator applies it.
pub const IN_ORDER: ParamInfo =
    ParamInfo { live: true, ..switch("in-order", "Links keep the order of messages", false) };

/// The key of the setting that lists the nodes' [identifiers](crate::input::identifiers). It is no parameter, because its value is a list.
pub const IDENTIFIERS_KEY: &str = "identifiers";

/// The explicitly set parameters. All others have their defaults.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
pub struct Settings {
    given: Map<&'static str, Setting>,
    /// The user's [script](crate::LabInfo::takes_script) or [system](crate::LabInfo::takes_system). `session::Run` validates it.
    pub source: Option<Arc<str>>,
    /// The nodes' [identifiers](crate::input::identifiers), or none for the lab's own. `session::Run` validates them.
    pub identifiers: Vec<u32>,
    /// The nodes' [given state](crate::input::given). `session::Run` validates it.
    pub state: Given,
    /// The [positions](crate::input::positions) of a ring's servers and keys. `session::Run` validates them.
    pub positions: Option<Arc<Positions>>,
    /// The [sites](crate::input::sites) in which the servers stand. `session::Run` validates them.
    pub sites: Sites,
}

impl Settings {
    /// Sets one parameter of `params` from text.
    pub fn set(&mut self, params: &[ParamInfo], key: &str, text: &str) -> Result<(), InputError> {
        let param = find(params, key)?;
        self.given.insert(param.key, param.parse(text)?);
        Ok(())
    }

    /// Sets one parameter of `params` from JSON.
    pub fn set_json(&mut self, params: &[ParamInfo], key: &str, value: &Value) -> Result<(), InputError> {
        let param = find(params, key)?;
        self.given.insert(param.key, param.from_json(value)?);
        Ok(())
    }

    /// Sets a parameter, clamped to its bounds.
    pub fn put(&mut self, param: &ParamInfo, Setting { low, high }: Setting) {
        let clamp = |value: u64| value.max(param.min).min(param.max);
        self.given.insert(param.key, Setting { low: clamp(low), high: clamp(high) });
    }

    /// Resets a parameter to its default.
    pub fn reset(&mut self, param: &ParamInfo) {
        self.given.remove(param.key);
    }

    /// Whether a parameter was set explicitly.
    #[must_use]
    pub fn has(&self, param: &ParamInfo) -> bool {
        self.given.contains_key(param.key)
    }

    /// Returns a parameter's explicit setting, or else its entry in `overrides`, or else its default.
    #[must_use]
    pub fn get(&self, overrides: &[(&'static str, Setting)], param: &ParamInfo) -> Setting {
        let overridden = overrides.iter().find(|(key, _)| *key == param.key).map(|(_, setting)| *setting);
        self.given.get(param.key).copied().or(overridden).unwrap_or(param.default)
    }

    /// Serializes the explicit settings, in the order of `params`.
    #[must_use]
    pub fn to_json(&self, params: &[ParamInfo]) -> Value {
        let mut settings = serde_json::Map::new();
        for param in params {
            if let Some(&setting) = self.given.get(param.key) {
                settings.insert(param.key.to_owned(), param.to_json(setting));
            }
        }

        if !self.identifiers.is_empty() {
            let numbers: Vec<String> = self.identifiers.iter().map(u32::to_string).collect();
            settings.insert(IDENTIFIERS_KEY.to_owned(), numbers.join(",").into());
        }
        Value::Object(settings)
    }
}

/// Finds a parameter by key. The error lists the valid keys.
pub(crate) fn find<'a>(params: &'a [ParamInfo], key: &str) -> Result<&'a ParamInfo, InputError> {
    params.iter().find(|param| param.key == key).ok_or_else(|| {
        let known: Vec<_> = params.iter().map(|param| param.key).collect();
        InputError::new(
            format!("set.{key}"),
            format!("unknown parameter; expected one of {}", alternatives(key, &known)),
        )
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    const LATENCY: ParamInfo =
        ParamInfo { shape: Shape::Range, ..number("latency-ms", "Latency", 5, (0, 1_000), "ms") };
    const NODES: ParamInfo = number("nodes", "Servers", 5, (3, 9), "");

    #[test]
    fn ranges_and_numbers_are_read() {
        assert_eq!(LATENCY.parse("5..15").unwrap(), Setting { low: 5, high: 15 });
        assert_eq!(LATENCY.parse("7").unwrap(), Setting::number(7));
        assert_eq!(NODES.from_json(&Value::from(7)).unwrap(), Setting::number(7));
        assert_eq!(LATENCY.to_json(Setting { low: 5, high: 15 }), Value::from("5..15"));
    }

    #[test]
    fn switches_and_choices_are_words_and_their_numbers_are_still_read() {
        let on = switch("pre-vote", "Pre-vote", false);
        assert_eq!((on.parse("on"), on.parse("1")), (Ok(Setting::number(1)), Ok(Setting::number(1))));
        assert_eq!((on.to_json(Setting::number(0)), on.kind()), (Value::from("off"), "switch"));
        assert_eq!(on.parse("2").unwrap_err().to_string(), "set.pre-vote: expected on or off, found \"2\"");
        let way = choice("way", "Way", &[("this", "This"), ("that", "That one")]).by_default(1);
        assert_eq!((way.parse("this"), way.parse("1")), (Ok(Setting::number(0)), Ok(Setting::number(1))));
        assert_eq!(way.from_json(&Value::from(0)), Ok(Setting::number(0)));
        assert_eq!((way.to_json(way.default), way.kind()), (Value::from("that"), "choice"));
        for text in ["2", "0..1", "This", ""] {
            let problem = way.parse(text).unwrap_err().to_string();
            assert_eq!(problem, format!("set.way: expected one of this, that, found \"{text}\""));
        }
    }

    #[test]
    fn an_error_names_the_parameter_and_its_valid_values() {
        let error = |param: ParamInfo, text: &str| param.parse(text).unwrap_err().to_string();
        assert_eq!(error(NODES, "12"), "set.nodes: 12 is out of range; it takes 3 to 9");
        assert_eq!(error(NODES, "3..5"), "set.nodes: expected a whole number, found \"3..5\"");
        assert_eq!(error(LATENCY, "15..5"), "set.latency-ms: 15..5 is empty; the smaller number comes first");
        assert_eq!(error(LATENCY, "0..2000"), "set.latency-ms: 0..2000 is out of range; it takes 0 to 1000 ms");
        assert_eq!(error(LATENCY, "-5"), "set.latency-ms: expected a whole number or a range like 5..15, found \"-5\"");
        let mut settings = Settings::default();
        assert_eq!(
            settings.set(&[NODES, LATENCY], "loss", "1").unwrap_err().to_string(),
            "set.loss: unknown parameter; expected one of nodes, latency-ms"
        );
    }
}
