//! TOML values with their place in the file, and the units that a system uses.

use lab::InputError;
use lab::input::error::closest;
use toml::Spanned;
use toml::de::{DeTable, DeValue};

use crate::own_system::system::{MILLION, Takes};

/// The longest time in a system: an hour.
const TIME_US_MAX: u64 = 3_600_000_000;

/// Common words for some of the keys.
const SYNONYMS: [(&str, &str); 11] = [
    ("health-check", "health"),
    ("autoscaling", "autoscale"),
    ("pool", "limit"),
    ("lifo", "order"),
    ("zipf", "skew"),
    ("retry", "retries"),
    ("bulkhead", "limit"),
    ("circuit-breaker", "breaker"),
    ("fallback", "optional"),
    ("threads", "workers"),
    ("latency", "takes"),
];

pub(super) const QUOTE_NAMES: &str = "a name with dots, spaces or accents needs quotes, as in [service.\"My Shop\"]";

pub(super) type Result<T> = std::result::Result<T, InputError>;

/// Returns an error for the line that contains a byte offset.
pub(super) fn error_at(text: &str, offset: usize, problem: String) -> InputError {
    let line = 1 + text.bytes().take(offset).filter(|&byte| byte == b'\n').count();
    InputError::new(format!("line {line}"), problem)
}

/// Returns the line that contains a byte offset, without its indentation.
pub(super) fn line_at(text: &str, offset: usize) -> &str {
    let start = text.get(..offset).and_then(|before| before.rfind('\n')).map_or(0, |newline| newline + 1);
    text[start..].lines().next().unwrap_or_default().trim_start_matches([' ', '\t'])
}

/// Continues an error about a wrong name with the closest known one, or else with all of them.
pub(super) fn suggestion(given: &str, known: &[&str]) -> String {
    let same_letters = known.iter().copied().find(|name| name.to_lowercase() == given.to_lowercase());
    let synonym = SYNONYMS.iter().find(|(word, key)| *word == given && known.contains(key)).map(|(_, key)| *key);
    match same_letters.or(synonym).or_else(|| closest(given, known)) {
        Some(name) => format!("did you mean \"{name}\"?"),
        None if known.is_empty() => "there are none".to_owned(),
        None => format!("use one of {}", known.join(", ")),
    }
}

#[derive(Clone)]
pub(super) struct Value<'a> {
    text: &'a str,
    /// The keys that lead to it: `service.Shop.workers`.
    path: String,
    pub offset: usize,
    value: &'a DeValue<'a>,
}

impl<'a> Value<'a> {
    pub const fn root(text: &'a str, value: &'a DeValue<'a>) -> Self {
        Self { text, path: String::new(), offset: 0, value }
    }

    fn child(&self, path: String, value: &'a Spanned<DeValue<'a>>) -> Self {
        Self { text: self.text, path, offset: value.span().start, value: value.get_ref() }
    }

    pub fn error(&self, problem: impl AsRef<str>) -> InputError {
        let separator = if self.path.is_empty() { "" } else { ": " };
        error_at(self.text, self.offset, format!("{}{separator}{}", self.path, problem.as_ref()))
    }

    /// Returns an error that says what the value must be, and quotes it.
    pub fn expected(&self, what: &str) -> InputError {
        let given = match (self.value, self.digits()) {
            (DeValue::String(text), _) => format!("\"{text}\""),
            (DeValue::Boolean(flag), _) => flag.to_string(),
            (DeValue::Array(_), _) => "a list".to_owned(),
            (_, Some(digits)) => digits.to_owned(),
            (other, None) => format!("a {}", other.type_str()),
        };
        self.error(format!("must be {what}, not {given}"))
    }

    pub fn as_text(&self) -> Option<&'a str> {
        self.value.as_str()
    }

    pub fn as_bool(&self) -> Option<bool> {
        self.value.as_bool()
    }

    pub fn is_table(&self) -> bool {
        self.value.is_table()
    }

    fn is_in_heading(&self) -> bool {
        let line = line_at(self.text, self.offset);
        self.is_table() && line.starts_with('[') && !line.contains('{')
    }

    pub fn as_list(&self) -> Option<Vec<Self>> {
        Some(self.value.as_array()?.iter().map(|item| self.child(self.path.clone(), item)).collect())
    }

    pub fn text(&self) -> Result<&'a str> {
        self.as_text().ok_or_else(|| self.expected("a string in quotes"))
    }

    pub fn flag(&self) -> Result<bool> {
        self.as_bool().ok_or_else(|| self.expected("true or false"))
    }

    /// The entries of a table, in the order of the file.
    pub fn entries(&self) -> Result<Vec<(&'a str, Self)>> {
        let table: &'a DeTable<'a> = self.value.as_table().ok_or_else(|| self.expected("a table"))?;
        let mut entries = Vec::new();
        for (key, value) in table {
            let name: &'a str = key.get_ref();
            let path = if self.path.is_empty() { name.to_owned() } else { format!("{}.{name}", self.path) };
            entries.push((name, Self { offset: key.span().start, ..self.child(path, value) }));
        }
        entries.sort_by_key(|(_, value)| value.offset);
        Ok(entries)
    }

    /// Reads a table that may have only these keys.
    pub fn table(&self, keys: &[&str]) -> Result<Table<'a>> {
        let entries = self.entries()?;
        match entries.iter().find(|(key, _)| !keys.contains(key)) {
            Some((key, value)) if value.is_in_heading() && !self.path.is_empty() && closest(key, keys).is_none() => {
                Err(value.error(format!("is not a setting here; {QUOTE_NAMES}")))
            }
            Some((key, value)) => Err(value.error(format!("is not a setting here; {}", suggestion(key, keys)))),
            None => Ok(Table { value: self.clone(), entries }),
        }
    }

    pub fn choice<T: Copy>(&self, choices: &[(&str, T)]) -> Result<T> {
        let (given, names): (_, Vec<&str>) = (self.text()?, choices.iter().map(|(name, _)| *name).collect());
        let found = choices.iter().find(|(name, _)| *name == given).map(|(_, choice)| *choice);
        found.ok_or_else(|| self.error(format!("\"{given}\" is not known; {}", suggestion(given, &names))))
    }

    /// The digits of a decimal number.
    fn digits(&self) -> Option<&'a str> {
        match self.value {
            DeValue::Integer(number) if number.radix() == 10 => Some(number.as_str()),
            DeValue::Float(number) => Some(number.as_str()),
            _ => None,
        }
    }

    pub fn count(&self, min: u32, max: u32) -> Result<u32> {
        let count = self.digits().and_then(|digits| digits.parse().ok()).filter(|count| (min..=max).contains(count));
        count.ok_or_else(|| self.expected(&format!("a whole number from {min} to {max}")))
    }

    /// Reads a number in thousandths.
    pub fn as_milli(&self) -> Option<u64> {
        scaled(self.digits()?, 1_000)
    }

    /// Reads requests a second, and returns those in 1,000 seconds.
    pub fn rate_milli(&self, max: u64) -> Result<u64> {
        let rate = self.as_milli().filter(|&rate| rate <= max * 1_000);
        rate.ok_or_else(|| self.expected(&format!("a number of requests a second from 0 to {max}")))
    }

    /// Reads `"10%"` or `0.1`.
    pub fn share_ppm(&self) -> Result<u32> {
        let ppm = match self.as_text() {
            Some(text) => text.trim().strip_suffix('%').and_then(|percent| scaled(percent, 10_000)),
            // A bare 1 could mean 1 % or 100 %.
            None => self.digits().filter(|&digits| digits != "1").and_then(|digits| scaled(digits, MILLION.into())),
        };
        let ppm = ppm.and_then(|ppm| u32::try_from(ppm).ok()).filter(|&ppm| ppm <= MILLION);
        ppm.ok_or_else(|| {
            let mut error = self.expected("a share from \"0%\" to \"100%\"");
            if let Some(number) = self.digits().or(self.as_text())
                && scaled(number, 10_000).is_some_and(|ppm| ppm <= MILLION.into())
            {
                error.problem += &format!("; did you mean \"{number}%\"?");
            }
            error
        })
    }

    pub fn time_us(&self) -> Result<u64> {
        self.as_text()
            .and_then(parse_time)
            .ok_or_else(|| self.expected("a time of up to an hour, such as \"250ms\" or \"1.5s\""))
    }

    pub fn time_us_within(&self, min_us: u64, max_us: u64) -> Result<u64> {
        let [min, max] = [min_us, max_us].map(view::duration);
        let time_us = self.time_us()?;
        if (min_us..=max_us).contains(&time_us) {
            Ok(time_us)
        } else {
            Err(self.expected(&format!("from {min} to {max}")))
        }
    }

    /// Reads a time of at least 0.1 ms.
    pub fn period_us(&self) -> Result<u64> {
        self.time_us_within(100, TIME_US_MAX)
    }

    /// Reads `"10ms"` or `"80..120ms"` as a range.
    pub fn as_range_us(&self) -> Option<(u64, u64)> {
        let text = self.as_text()?;
        let Some((low, high)) = text.split_once("..") else {
            return parse_time(text).map(|time_us| (time_us, time_us));
        };
        let low_us = parse_time(low).or_else(|| parse_time(&format!("{low}{}", split_unit(high)?.1)))?;
        parse_time(high).filter(|&high_us| low_us <= high_us).map(|high_us| (low_us, high_us))
    }

    pub fn takes(&self) -> Result<Takes> {
        if self.is_table() {
            let table = self.table(&["p50", "p99"])?;
            let p50_us = table.need("p50")?.time_us()?;
            return Ok(Takes::Percentiles { p50_us, p99_us: table.need("p99")?.time_us_within(p50_us, TIME_US_MAX)? });
        }
        let takes = match self.as_text().and_then(|text| text.trim().strip_prefix('~')) {
            Some(mean) => parse_time(mean).map(Takes::Exponential),
            None => self
                .as_range_us()
                .map(|(low, high)| if low == high { Takes::Constant(low) } else { Takes::Uniform(low, high) }),
        };
        takes.ok_or_else(|| {
            self.expected("\"10ms\", a mean such as \"~10ms\", a rising range such as \"80..120ms\", or { p50, p99 }, all within an hour")
        })
    }
}

pub(super) struct Table<'a> {
    pub value: Value<'a>,
    entries: Vec<(&'a str, Value<'a>)>,
}

impl<'a> Table<'a> {
    pub fn get(&self, key: &str) -> Option<&Value<'a>> {
        self.entries.iter().find(|(known, _)| *known == key).map(|(_, value)| value)
    }

    pub fn need(&self, key: &str) -> Result<&Value<'a>> {
        self.get(key).ok_or_else(|| self.value.error(format!("`{key}` is missing")))
    }

    /// Refuses a key that is present although its precondition is not met.
    pub fn require(&self, key: &str, is_met: bool, precondition: &str) -> Result<()> {
        match self.get(key) {
            Some(value) if !is_met => Err(value.error(format!("has no effect without {precondition}"))),
            _ => Ok(()),
        }
    }

    /// Reads a value that may be absent.
    pub fn read<T>(&self, key: &str, read: impl FnOnce(&Value<'a>) -> Result<T>) -> Result<Option<T>> {
        self.get(key).map(read).transpose()
    }
}

/// Multiplies a decimal number by `unit`, without floats.
fn scaled(number: &str, unit: u64) -> Option<u64> {
    let number = number.trim();
    let (whole, fraction) = number.split_once('.').unwrap_or((number, ""));
    if !fraction.bytes().all(|byte| byte.is_ascii_digit()) {
        return None;
    }
    let fraction = &fraction[..fraction.len().min(9)];
    let digits: u64 = format!("{whole}{fraction}").parse().ok()?;
    Some(digits.checked_mul(unit)? / 10_u64.pow(fraction.len() as u32))
}

fn split_unit(text: &str) -> Option<(&str, &str)> {
    Some(text.split_at(text.find(char::is_alphabetic)?))
}

fn parse_time(text: &str) -> Option<u64> {
    let (number, unit) = split_unit(text)?;
    let unit_us = match unit.trim_end() {
        "us" | "µs" | "μs" => 1,
        "ms" => 1_000,
        "s" => 1_000_000,
        "m" | "min" => 60_000_000,
        "h" => TIME_US_MAX,
        _ => return None,
    };
    scaled(number, unit_us).filter(|&time_us| time_us <= TIME_US_MAX)
}
