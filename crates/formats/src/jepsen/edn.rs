//! Parses EDN into JSON values: keywords and symbols become strings, lists and sets become arrays,
//! and tags are dropped.

use serde_json::{Map, Value};

use super::{at_line, numbers};
use lab::InputError;
use lab::input::json;

/// The maximum nesting depth.
const DEPTH_MAX: u32 = 64;

pub(super) struct Reader<'a> {
    rest: &'a str,
    /// The line on which `rest` starts.
    pub(super) line: usize,
}

impl<'a> Reader<'a> {
    pub(super) const fn new(text: &'a str, line: usize) -> Self {
        Self { rest: text, line }
    }

    /// Consumes and returns the text before the first character that matches `stop`.
    fn until(&mut self, stop: impl FnMut(char) -> bool) -> &'a str {
        let (taken, rest) = self.rest.split_at(self.rest.find(stop).unwrap_or(self.rest.len()));
        self.line += taken.matches('\n').count();
        self.rest = rest;
        taken
    }

    /// Skips whitespace, commas and comments, then returns the next character.
    pub(super) fn peek(&mut self) -> Option<char> {
        loop {
            self.until(|next| !next.is_whitespace() && next != ',');
            if !self.rest.starts_with(';') {
                return self.rest.chars().next();
            }
            self.until(|next| next == '\n');
        }
    }

    /// Consumes `mark` if it comes next.
    pub(super) fn eat(&mut self, mark: &str) -> bool {
        self.peek();
        let Some(rest) = self.rest.strip_prefix(mark) else { return false };
        self.rest = rest;
        true
    }

    /// Parses the next value, at nesting level `depth`.
    pub(super) fn value(&mut self, depth: u32) -> Result<Value, InputError> {
        let Some(next) = self.peek() else { return Err(at_line(self.line, "a value is missing")) };
        if depth > DEPTH_MAX {
            Err(at_line(self.line, "is nested too deeply"))
        } else if self.eat("{") {
            self.map(depth)
        } else if self.eat("[") {
            self.items("]", depth).map(Value::Array)
        } else if self.eat("(") {
            self.items(")", depth).map(Value::Array)
        } else if self.eat("#{") {
            let mut members: Vec<_> =
                self.items("}", depth)?.into_iter().map(|member| (member.to_string(), member)).collect();
            members.sort_by(|a, b| a.0.cmp(&b.0));
            Ok(members.into_iter().map(|(_, member)| member).collect())
        } else if self.eat("#_") {
            Err(at_line(self.line, "#_ is not supported"))
        } else if self.eat("\"") {
            self.string()
        } else {
            match self.until(|next| next.is_whitespace() || ",;\"()[]{}".contains(next)) {
                "" => Err(at_line(self.line, format!("unexpected {next}"))),
                tag if next == '#' && !tag.starts_with("##") => self.value(depth + 1),
                keyword if next == ':' => Ok(keyword[1..].into()),
                word => Ok(atom(word)),
            }
        }
    }

    fn items(&mut self, close: &str, depth: u32) -> Result<Vec<Value>, InputError> {
        let (line, mut items) = (self.line, Vec::new());
        while !self.eat(close) {
            if self.rest.is_empty() {
                return Err(at_line(line, format!("a closing {close} is missing")));
            }
            items.push(self.value(depth + 1)?);
        }
        Ok(items)
    }

    fn map(&mut self, depth: u32) -> Result<Value, InputError> {
        let (line, mut map) = (self.line, Map::new());
        let mut items = self.items("}", depth)?.into_iter();
        while let Some(key) = items.next() {
            let key = match key {
                Value::String(key) => key,
                // Replace quotes, whose escapes would otherwise double at each level of nested
                // keys.
                other => other.to_string().replace('"', "'").replace('\\', "/"),
            };
            let value = items.next().ok_or_else(|| at_line(line, format!("{key} has no value")))?;
            if map.contains_key(&key) {
                return Err(at_line(line, format!("{key} is given twice")));
            }
            map.insert(key, value);
        }
        Ok(Value::Object(map))
    }

    /// Parses a string after its opening quote, using JSON's escapes.
    fn string(&mut self) -> Result<Value, InputError> {
        let (line, mut escaped) = (self.line, false);
        let text = self.until(|next| {
            let ends = next == '"' && !escaped;
            escaped = next == '\\' && !escaped;
            ends
        });
        if !self.eat("\"") {
            return Err(at_line(line, "a closing quote is missing"));
        }
        if !text.contains('\\') {
            return Ok(text.into());
        }
        let quoted = format!("\"{text}\"").replace('\n', "\\n").replace('\r', "\\r").replace('\t', "\\t");
        json::parse(quoted.as_bytes(), "").map_err(|_| at_line(line, "a string has an unknown escape"))
    }
}

/// Parses a number, `nil`, a boolean or a symbol.
fn atom(word: &str) -> Value {
    if word.eq_ignore_ascii_case("nil") {
        return Value::Null;
    }
    let number = word.strip_prefix('+').unwrap_or(word).trim_end_matches(['N', 'M']);
    let parsed = || json::parse(number.to_ascii_lowercase().as_bytes(), "").ok();
    numbers::integer(number).or_else(parsed).unwrap_or_else(|| word.into())
}
