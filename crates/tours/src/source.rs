//! Parses a tour's TOML into JSON values, recording the line of each value.
//!
//! `toml_parser` handles the syntax and emits events; this module builds tables from them. The
//! `toml` crate does the same, but would add 11 KB to the page. The tests compare the two.

use std::borrow::Cow;
use std::slice::Iter;

use serde_json::{Map, Number, Value};
use toml_parser::decoder::ScalarKind;
use toml_parser::parser::{Event, EventKind, RecursionGuard, ValidateWhitespace, parse_document};
use toml_parser::{Expected, ParseError, Source};

use crate::TourError;
use lab::error::InputError;
use lab::json::DEPTH_MAX;

/// The line number of every value, keyed by a path such as `step[2].do[0].node`.
#[derive(Clone, Debug, Default)]
pub struct Lines(sim::Map<String, u32>);

impl Lines {
    /// Returns the line of a path, falling back to its nearest ancestor.
    pub fn of(&self, place: &str) -> u32 {
        let mut place = place;
        loop {
            if let Some(line) = self.0.get(place) {
                return *line;
            }
            match place.rfind(['.', '[']) {
                Some(end) => place = &place[..end],
                None => return 1,
            }
        }
    }

    /// Adds the line number to an error.
    pub fn locate(&self, error: InputError) -> TourError {
        TourError::at(self.of(&error.place), error)
    }
}

/// Parses TOML text into a value and its line numbers.
pub fn parse(text: &str) -> Result<(Value, Lines), TourError> {
    let source = Source::new(text);
    let tokens = source.lex().into_vec();
    let mut events = Vec::with_capacity(tokens.len());
    let mut error = None;
    let mut checked = ValidateWhitespace::new(&mut events, source);
    parse_document(&tokens, &mut RecursionGuard::new(&mut checked, DEPTH_MAX as u32), &mut error);
    let line_starts = std::iter::once(0).chain(text.match_indices('\n').map(|(at, _)| at + 1)).collect();
    let mut builder = Builder { source, line_starts, error, lines: Lines::default() };
    builder.check()?;
    let root = builder.document(&mut events.iter())?;
    builder.check()?;
    Ok((root.into_value(), builder.lines))
}

/// The way a table was defined, which determines how it may be extended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum TableOrigin {
    /// By its own header, such as `[set]` or `[[step]]`, or as a root or inline table.
    Explicit,
    /// Implicitly, as a parent of a table with a header.
    Implicit,
    /// By a dotted key.
    Dotted,
}

#[derive(Debug)]
struct Table {
    origin: TableOrigin,
    entries: sim::Map<String, Node>,
}

#[derive(Debug)]
enum Node {
    Value(Value),
    Table(Table),
    /// An array of tables. Each `[[step]]` header appends one.
    Tables(Vec<Table>),
}

impl Table {
    const fn new(origin: TableOrigin) -> Self {
        Self { origin, entries: sim::Map::new() }
    }

    fn into_value(self) -> Value {
        let value = |node| match node {
            Node::Value(value) => value,
            Node::Table(table) => table.into_value(),
            Node::Tables(tables) => tables.into_iter().map(Self::into_value).collect(),
        };
        Value::Object(self.entries.into_iter().map(|(key, node)| (key, value(node))).collect::<Map<_, _>>())
    }
}

/// One segment of a key, and its byte offset in the text.
type Key = (String, usize);

struct Builder<'a> {
    source: Source<'a>,
    line_starts: Vec<usize>,
    /// The first error that the parser reported.
    error: Option<ParseError>,
    lines: Lines,
}

impl<'a> Builder<'a> {
    fn line_of(&self, at: usize) -> u32 {
        self.line_starts.partition_point(|start| *start <= at) as u32
    }

    fn error_at(&self, at: usize, problem: impl Into<String>) -> TourError {
        TourError { line: self.line_of(at), ..TourError::whole(problem) }
    }

    /// Returns the parser's error, if it has reported one.
    fn check(&self) -> Result<(), TourError> {
        let Some(error) = &self.error else { return Ok(()) };
        let at = error.unexpected().or_else(|| error.context()).map_or(0, |span| span.start());
        let mut problem = format!("is not TOML: {}", error.description());
        for (index, expected) in error.expected().into_iter().flatten().enumerate() {
            let (Expected::Literal(what) | Expected::Description(what)) = expected else { continue };
            problem.push_str(if index == 0 { "; expected is " } else { " or " });
            problem.push_str(what);
        }
        Err(self.error_at(at, problem))
    }

    fn document(&mut self, events: &mut Iter<'_, Event>) -> Result<Table, TourError> {
        let mut root = Table::new(TableOrigin::Explicit);
        let mut header: Vec<Key> = Vec::new();
        while let Some(event) = events.next() {
            match event.kind() {
                EventKind::StdTableOpen | EventKind::ArrayTableOpen => {
                    header = self.key(None, events)?;
                    self.open(&mut root, &header, event.kind() == EventKind::ArrayTableOpen)?;
                }
                EventKind::SimpleKey => {
                    let key = self.key(Some(event), events)?;
                    let (table, place) = self.walk(&mut root, String::new(), &header, TableOrigin::Implicit)?;
                    self.put(table, place, &key, events, header.len())?;
                }
                // Whitespace and comments. The arms above consume every other event.
                _ => {}
            }
        }
        Ok(root)
    }

    /// Reads the segments of a key, through its closing token.
    fn key(&mut self, first: Option<&Event>, events: &mut Iter<'_, Event>) -> Result<Vec<Key>, TourError> {
        let mut parts = Vec::new();
        let mut next = first;
        while let Some(event) = next.take().or_else(|| events.next()) {
            match event.kind() {
                EventKind::SimpleKey => {
                    let mut name = Cow::Borrowed("");
                    if let Some(raw) = self.source.get(event) {
                        raw.decode_key(&mut name, &mut self.error);
                    }
                    parts.push((name.into_owned(), event.span().start()));
                }
                EventKind::KeySep | EventKind::Whitespace | EventKind::Newline | EventKind::Comment => {}
                _ => break,
            }
            if parts.len() > DEPTH_MAX {
                return Err(self.error_at(event.span().start(), format!("a key has at most {DEPTH_MAX} parts")));
            }
        }
        self.check()?;
        Ok(parts)
    }

    /// Creates the table that a header names, or appends one to an array of tables.
    fn open(&mut self, root: &mut Table, header: &[Key], is_array: bool) -> Result<(), TourError> {
        let Some(((name, at), path)) = header.split_last() else { return Ok(()) };
        let (parent, place) = self.walk(root, String::new(), path, TableOrigin::Implicit)?;
        let place = join_path(&place, name);
        let line = self.line_of(*at);
        let duplicate = self.error_at(*at, format!("is not TOML: there is a {place} already"));
        match (parent.entries.get_mut(name), is_array) {
            (None, true) => {
                self.lines.0.insert(format!("{place}[0]"), line);
                parent.entries.insert(name.clone(), Node::Tables(vec![Table::new(TableOrigin::Explicit)]));
            }
            (None, false) => drop(parent.entries.insert(name.clone(), Node::Table(Table::new(TableOrigin::Explicit)))),
            (Some(Node::Tables(tables)), true) => {
                self.lines.0.insert(format!("{place}[{}]", tables.len()), line);
                tables.push(Table::new(TableOrigin::Explicit));
            }
            (Some(Node::Table(table)), false) if table.origin == TableOrigin::Implicit => {
                table.origin = TableOrigin::Explicit
            }
            (Some(_), _) => return Err(duplicate),
        }
        self.lines.0.entry(place).or_insert(line);
        Ok(())
    }

    /// Follows `path` from `root`, creating missing tables. Returns the last table and its full
    /// path.
    fn walk<'t>(
        &mut self,
        root: &'t mut Table,
        place: String,
        path: &[Key],
        origin: TableOrigin,
    ) -> Result<(&'t mut Table, String), TourError> {
        let (mut table, mut place) = (root, place);
        for (name, at) in path {
            place = join_path(&place, name);
            let line = self.line_of(*at);
            self.lines.0.entry(place.clone()).or_insert(line);
            let node = table.entries.entry(name.clone()).or_insert_with(|| Node::Table(Table::new(origin)));
            table = match node {
                Node::Table(table) if origin == TableOrigin::Implicit || table.origin != TableOrigin::Explicit => {
                    // A dotted key defines the tables along its path, and no header may redefine
                    // them.
                    if origin == TableOrigin::Dotted {
                        table.origin = TableOrigin::Dotted;
                    }
                    table
                }
                Node::Tables(tables) if origin == TableOrigin::Implicit && !tables.is_empty() => {
                    place = format!("{place}[{}]", tables.len() - 1);
                    tables.last_mut().expect("there is one")
                }
                _ => return Err(self.error_at(*at, format!("is not TOML: {place} is no table that can be added to"))),
            };
        }
        Ok((table, place))
    }

    /// Reads a value and inserts it into a table.
    fn put(
        &mut self,
        table: &mut Table,
        place: String,
        key: &[Key],
        events: &mut Iter<'_, Event>,
        depth: usize,
    ) -> Result<(), TourError> {
        let Some(((name, at), path)) = key.split_last() else { return Ok(()) };
        let (table, place) = self.walk(table, place, path, TableOrigin::Dotted)?;
        let place = join_path(&place, name);
        if table.entries.contains_key(name) {
            return Err(self.error_at(*at, format!("is not TOML: there is a {place} already")));
        }
        self.lines.0.insert(place.clone(), self.line_of(*at));
        let value = self.value(events, &place, depth + key.len())?;
        table.entries.insert(name.clone(), Node::Value(value));
        Ok(())
    }

    /// Reads the next value, skipping whitespace and comments.
    fn value(&mut self, events: &mut Iter<'_, Event>, place: &str, depth: usize) -> Result<Value, TourError> {
        for event in events.by_ref() {
            match event.kind() {
                EventKind::Whitespace | EventKind::Comment | EventKind::Newline => {}
                _ => return self.value_at(event, events, place, depth),
            }
        }
        Err(self.error_at(0, "is not TOML: the text ends before a value"))
    }

    fn value_at(
        &mut self,
        event: &Event,
        events: &mut Iter<'_, Event>,
        place: &str,
        depth: usize,
    ) -> Result<Value, TourError> {
        if depth > DEPTH_MAX {
            return Err(
                self.error_at(event.span().start(), format!("{place} is nested more than {DEPTH_MAX} levels deep"))
            );
        }
        match event.kind() {
            EventKind::ArrayOpen => {
                let mut items = Vec::new();
                while let Some(event) = events.next() {
                    match event.kind() {
                        EventKind::ArrayClose => break,
                        EventKind::Scalar | EventKind::ArrayOpen | EventKind::InlineTableOpen => {
                            let place = format!("{place}[{}]", items.len());
                            self.lines.0.insert(place.clone(), self.line_of(event.span().start()));
                            items.push(self.value_at(event, events, &place, depth + 1)?);
                        }
                        _ => {}
                    }
                }
                Ok(Value::Array(items))
            }
            EventKind::InlineTableOpen => {
                let mut table = Table::new(TableOrigin::Explicit);
                while let Some(event) = events.next() {
                    match event.kind() {
                        EventKind::InlineTableClose => break,
                        EventKind::SimpleKey => {
                            let key = self.key(Some(event), events)?;
                            self.put(&mut table, place.to_owned(), &key, events, depth)?;
                        }
                        _ => {}
                    }
                }
                Ok(table.into_value())
            }
            _ => self.scalar(event, place),
        }
    }

    fn scalar(&mut self, event: &Event, place: &str) -> Result<Value, TourError> {
        let at = event.span().start();
        let Some(raw) = self.source.get(event) else { return Ok(Value::Null) };
        let mut decoded = Cow::Borrowed("");
        let kind = raw.decode_scalar(&mut decoded, &mut self.error);
        self.check()?;
        let error_at = |problem: &str| {
            let line = self.line_of(at);
            TourError::at(line, InputError::new(place, problem))
        };
        match kind {
            ScalarKind::String => Ok(Value::String(decoded.into_owned())),
            ScalarKind::Boolean(flag) => Ok(Value::Bool(flag)),
            ScalarKind::Integer(radix) => i64::from_str_radix(&decoded, radix.value())
                .map(Value::from)
                .map_err(|_| error_at("is too large a number")),
            ScalarKind::Float => {
                let number = decoded.parse::<f64>().ok().and_then(Number::from_f64);
                number.map(Value::Number).ok_or_else(|| error_at("is a number that netsplit does not know"))
            }
            ScalarKind::DateTime => Err(error_at("is a date; tours have none")),
        }
    }
}

fn join_path(place: &str, name: &str) -> String {
    if place.is_empty() { name.to_owned() } else { format!("{place}.{name}") }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use toml::de::{DeTable, DeValue};

    /// Parses with the `toml` crate. Returns `None` for invalid text and for values that tours do
    /// not allow.
    fn parse_with_toml_crate(text: &str) -> Option<Value> {
        table(DeTable::parse(text).ok()?.get_ref())
    }

    fn table(table: &DeTable<'_>) -> Option<Value> {
        let entries = table.iter().map(|(key, item)| Some((key.get_ref().to_string(), value(item.get_ref())?)));
        entries.collect::<Option<Map<_, _>>>().map(Value::Object)
    }

    fn value(value: &DeValue<'_>) -> Option<Value> {
        Some(match value {
            DeValue::String(text) => Value::String(text.to_string()),
            DeValue::Boolean(flag) => Value::Bool(*flag),
            DeValue::Integer(number) => Value::from(i64::from_str_radix(number.as_str(), number.radix()).ok()?),
            DeValue::Float(number) => Value::Number(Number::from_f64(number.as_str().parse().ok()?)?),
            DeValue::Datetime(_) => return None,
            DeValue::Array(items) => items.iter().map(|item| self::value(item.get_ref())).collect::<Option<_>>()?,
            DeValue::Table(inner) => table(inner)?,
        })
    }

    fn assert_parsers_agree(text: &str) {
        let (first, second) = (parse(text).map(|(value, _)| value), parse_with_toml_crate(text));
        match (&first, &second) {
            (Ok(first), Some(second)) => assert!(first == second, "{text}"),
            (Err(_), None) => {}
            _ => panic!("{text}\n{:?} against {}", first.err(), second.is_some()),
        }
    }

    #[test]
    fn agrees_with_toml_crate_on_edge_cases() {
        for text in [
            "",
            "a = 1",
            "a.b.c = 1\na.b.d = 2",
            "a.b = 1\na = 2",
            "a = 1\na.b = 2",
            "a = 1\n[a]",
            "[a]\n[a]",
            "[a.b]\n[a]\nx = 1",
            "[a.b]\nx = 1\n[a]\nb.y = 2",
            "[a]\nb.c = 1\n[a.b]\nd = 2",
            "[a]\nb.c = 1\n[a.b.d]",
            "[[a]]\n[[a]]\nx = 1\n[a.b]\ny = 1\n[[a]]\n[a.b]",
            "[a.b.c]\n[a]\nb.d = 1\n[a.b]",
            "[a]\n[[a]]",
            "[[a]]\n[a]",
            "a = []\n[[a]]",
            "a = { b = 1 }\n[a.c]",
            "a = { b = 1, b = 2 }",
            "a = { b.c = 1, b.d = 2 }",
            "a = { b.c = 1, b = 2 }",
            "a = { b = {}, b.c = 1 }",
            "a = [1, 'x', [true], { y = 1.5 }, # c\n ]",
            "[a.b.c.d]\nz=9\n[a]\nb.c.d.k.t = 1",
            "\"a.b\" = 1\na.b = 2",
            "\"\" = 1",
            "'' = 1\n[a]\n'' = 2",
            "a = 0x1F\nb = 1_000\nc = +5\nd = 0b11",
            "a = 1__0",
            "a = \"\\q\"",
            "a = \"\\u00e4\"",
            "a = \"\"\"\nx\n  y \\\n  z\"\"\"",
            "a = '''\nx'''",
            "a = inf",
            "a = nan",
            "a = 1e400",
            "a = 07",
            "a = 9223372036854775808",
            "a = 1979-05-27",
            "a = ",
            "= 1",
            "a",
            "[",
            "[a",
            "[[a]",
            "]",
            "a = [1",
            "a = { b = 1",
            "a = 1 b = 2",
            "# \u{1}",
            "a = 1\r\nb = 2",
            "\u{feff}a = 1",
            "[a]b = 1",
            "[]",
            "[a..b]",
            "a..b = 1",
            "[[a.b]]\n[a]\nb = 1",
            "[[a.b]]\n[[a.b]]\nx = 1\n[a]\nc = 1",
            "a.b = 1\n[a]",
            "a.b.c = 1\n[a.b]",
            "[x]\na.b = 1\n[x.a.c]\nd = 1",
        ] {
            assert_parsers_agree(text);
        }
    }

    /// Real tours to corrupt. Together they cover the syntax that tours use.
    const SAMPLES: [&str; 3] = [
        include_str!("../../families/consensus/src/raft_election/tours/1-cut-the-leader-off.toml"),
        include_str!("../../families/partitioning/src/hash_ring/tours/1-one-server-leaves.toml"),
        include_str!("../../families/time/src/vector_clocks/tours/1-three-nodes.toml"),
    ];

    const KEY: &str = r#"(a|b|a\.b|b\.a|a\.b\.c|"a")"#;

    fn line() -> impl Strategy<Value = String> {
        let value = r"(1|01|'x'|\{ (a|a\.b) = 1(, (b|a\.c) = 2)? \}|\[1, \{ a\.b = 1 \}\])";
        let (entry, header) = (format!("{KEY} = {value}"), r"\[(a|b|a\.b|a\.b\.c|c\.a)\]|\[\[(a|b|a\.b|c\.a)\]\]");
        prop::string::string_regex(&format!("{entry}|{header}")).expect("a fine pattern")
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(3_000))]

        #[test]
        fn agrees_with_toml_crate_on_random_documents(lines in prop::collection::vec(line(), 0..7)) {
            assert_parsers_agree(&lines.join("\n"));
        }

        #[test]
        fn agrees_with_toml_crate_on_corrupted_tours(
            which in 0..SAMPLES.len(),
            at in 0..100_000usize,
            cut in 0..30usize,
            put in r#"[a-z\n"'=\[\]{}.,#]{0,4}"#,
        ) {
            let mut text: Vec<char> = SAMPLES[which].chars().collect();
            let at = at % text.len();
            let end = (at + cut).min(text.len());
            text.splice(at..end, put.chars());
            assert_parsers_agree(&text.into_iter().collect::<String>());
        }
    }
}
