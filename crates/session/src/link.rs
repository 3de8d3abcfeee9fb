//! Run links: `#v1.` followed by raw-deflated JSON in unpadded base64url. Any input that takes a
//! run as text accepts either a link or JSON. A link is for [readers](crate::readers), unless its caller asks for the author's.

use std::borrow::Cow;

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use miniz_oxide::deflate::compress_to_vec;
use miniz_oxide::inflate::{TINFLStatus, decompress_to_vec_with_limit};
use serde_json::{Value, json};

use crate::catalog::{Catalog, LabListing};
use crate::migration::StoredFormat;
use crate::readers::{Audience, system_for_readers};
use crate::run::{Run, format_of};
use lab::input::error::{InputError, Quoted};
use lab::input::json::{self, Fields, parse};
use lab::input::text::normalize;
use lab::runtime::state::End;

/// The maximum decompressed size of a link, in bytes.
pub const INFLATED_MAX: usize = 256 * 1024;

const PREFIX: &str = "v1.";
/// Follows the run in a link that compares it with an earlier system. Readers of the run stop at its first dot.
pub(crate) const BEFORE: &str = ".before.";

/// Punctuation that ends a link in a sentence, in brackets or in quotes.
const LINK_ENDS: &str = ".,;:!?)]}<>*\"'`’”»。";

/// Returns whether a text looks like a link: it starts with `http:`, `https:`, `#v` or `v1.`, or it
/// contains `#v1.` and is not JSON.
#[must_use]
pub fn looks_like_link(text: &str) -> bool {
    let is_json = text.trim_start_matches(['[', ' ', '\n']).starts_with('{');
    ["http:", "https:", "#v", PREFIX].iter().any(|start| text.starts_with(start))
        || (!is_json && (text.contains("#v1.") || text.contains("%23v1.")))
}

/// Returns the text after a URL's `#`, which chat and mail programs may have escaped as `%23`. A run
/// link wins over any earlier `#` in the text around it.
#[must_use]
pub fn fragment(text: &str) -> Option<&str> {
    let text = text.find("#v1.").map_or(text, |link| &text[link..]);
    text.split_once('#').or_else(|| text.split_once("%23")).map(|(_, fragment)| fragment)
}

/// Strips what mail and chat programs add to a link's base64: line breaks, quote markers, escapes
/// and trailing punctuation.
fn clean(payload: &str) -> String {
    let unescaped =
        payload.replace("%20", "").replace("%0A", "").replace("%0D", "").replace("%3E", ">").replace("%22", ">");
    let characters = unescaped.lines().flat_map(|line| line.trim_start_matches(['>', ' ']).chars());
    let is_filler = |character: char| character.is_whitespace() || matches!(character, '\\' | '\u{ad}' | '\u{200b}');
    characters
        .take_while(|&character| !LINK_ENDS.contains(character))
        .filter(|&character| !is_filler(character))
        .collect()
}

/// Encodes a run for readers as a `#v1.…` fragment. Fails if its JSON exceeds [`INFLATED_MAX`], because no
/// decoder would accept the link.
pub fn encode(run: &Run) -> Result<String, InputError> {
    encode_for(Audience::Readers, run, None)
}

/// Like [`encode`], for any audience, and with the earlier system of a comparison.
pub fn encode_for(audience: Audience, run: &Run, earlier_system: Option<&str>) -> Result<String, InputError> {
    let (run, earlier_system) = match audience {
        Audience::Readers => (run.for_readers(), earlier_system.map(system_for_readers)),
        Audience::Author => (Cow::Borrowed(run), earlier_system.map(Cow::Borrowed)),
    };
    Ok(encode_run(&run)? + &earlier_system.as_deref().map(encode_earlier_system).unwrap_or_default())
}

/// Returns an existing link without the comments of its systems. The run keeps its format, and its lab need not be loaded.
pub fn for_readers(link: &str) -> Result<String, InputError> {
    let Some((page, fragment)) = link.split_once("#v1.") else { return Ok(link.to_owned()) };
    let (run_part, earlier_part) = fragment.rsplit_once(BEFORE).map_or((fragment, None), |(run, it)| (run, Some(it)));

    let mut data = data_of(link)?;
    let mut copy = format!("{page}#{PREFIX}");
    if let Some(Cow::Owned(system)) = data["system"].as_str().map(system_for_readers) {
        data["system"] = system.into();
        copy += &deflate(data.to_string().as_bytes());
    } else {
        copy += run_part;
    }

    if let Some(payload) = earlier_part {
        let bytes = inflate(payload, INFLATED_MAX).map_err(|problem| InputError::new("link", problem))?;
        copy += &encode_earlier_system(&system_for_readers(&String::from_utf8_lossy(&bytes)));
    }
    Ok(copy)
}

fn encode_run(run: &Run) -> Result<String, InputError> {
    let json = run.to_json_text();
    if json.len() > INFLATED_MAX {
        let problem = format!(
            "the run is too large for a link: {} KiB, and the limit is {} KiB; it has {} commands",
            json.len().div_ceil(1024),
            INFLATED_MAX / 1024,
            run.commands.len()
        );
        return Err(InputError::new("link", problem));
    }
    Ok(format!("#{PREFIX}{}", deflate(json.as_bytes())))
}

/// Encodes the earlier system of a comparison as the end of a fragment. A query would send it to the server.
fn encode_earlier_system(text: &str) -> String {
    format!("{BEFORE}{}", deflate(text.as_bytes()))
}

/// Returns the part of a link that has the earlier system, for [`Contrast::parse`](crate::Contrast::parse).
#[must_use]
pub fn earlier_system(link: &str) -> Option<String> {
    let part = &link[link.rfind(BEFORE)?..];
    // A damaged part stays as it is, so that its reader reports it.
    Some(migrate_earlier_system(link, &part[BEFORE.len()..]).unwrap_or_else(|| part.to_owned()))
}

/// The earlier system was stored with the link's run, so it has the defaults of that run's format.
fn migrate_earlier_system(link: &str, payload: &str) -> Option<String> {
    let format = format_of(&mut Fields::of(&data_of(link).ok()?, "a run").ok()?).ok()?;
    let text = String::from_utf8(inflate(payload, INFLATED_MAX).ok()?).ok()?;
    Some(encode_earlier_system(&StoredFormat::Run(format).migrate_system(&text)))
}

/// Compresses bytes with raw deflate and encodes them as unpadded base64url.
pub fn deflate(bytes: &[u8]) -> String {
    URL_SAFE_NO_PAD.encode(compress_to_vec(bytes, 9))
}

/// Reverses [`deflate`], allocating at most `most` bytes for the output. The error is a message for
/// the user.
pub fn inflate(payload: &str, most: usize) -> Result<Vec<u8>, String> {
    const DAMAGED: &str = "is damaged: a part is missing or has changed; was it copied whole?";
    let deflated = URL_SAFE_NO_PAD.decode(clean(payload)).map_err(|_| DAMAGED)?;
    decompress_to_vec_with_limit(&deflated, most).map_err(|error| match error.status {
        TINFLStatus::HasMoreOutput => format!("is too large: it inflates to more than {} KiB", most / 1024),
        _ => DAMAGED.into(),
    })
}

/// Decodes a run from a full URL, a fragment, or a fragment without its `#`.
pub fn decode(catalog: &Catalog, text: &str) -> Result<Run, InputError> {
    Run::from_json(catalog, &data_of(text)?).map_err(|error| error.within("link"))
}

impl Run {
    /// Returns the lab of a run given as JSON, as the text of a file or as a link, so that the
    /// caller can load the lab's code before parsing the rest. Returns `None` if it names no known
    /// lab; parsing then reports the error.
    #[must_use]
    pub fn lab_of(catalog: &Catalog, value: &Value) -> Option<&'static LabListing> {
        let lab_in = |data: &Value| catalog.find(data.get("lab")?.as_str()?).ok();
        match value.as_str().map(|text| runs_in(text).ok()?.into_iter().next()) {
            Some(Some(Value::String(link))) => lab_in(&data_of(&link).ok()?),
            Some(data) => lab_in(&data?),
            None => lab_in(value),
        }
    }

    /// Reads a run from the text of a file: run JSON, a link, or the first run in the output of `run --json` or
    /// `explore --json`.
    pub fn from_text(catalog: &Catalog, text: &str) -> Result<Self, InputError> {
        match runs_in(text)?.first() {
            Some(Value::String(link)) => decode(catalog, link),
            Some(data) => Self::from_json(catalog, data),
            None => Err(InputError::new("", "the search found no violation, so its output contains no run")),
        }
    }

    /// Returns the CLI command that plays this run to its recorded end.
    ///
    /// # Errors
    ///
    /// Fails if the run has too many commands to fit in a link.
    pub fn command_line(&self) -> Result<String, InputError> {
        let mut line = "netsplit run ".to_owned();
        let has_given_state = !self.settings.state.is_empty() || self.settings.positions.is_some();
        if self.commands.is_empty() && self.settings.source.is_none() && !has_given_state {
            line += &format!("{} --variant {} --seed {}", self.entry.info.id, self.variant.id, self.seed);
            if let Value::Object(set) = self.settings.to_json(self.entry.info.params) {
                for (key, value) in set {
                    let value = value.as_str().map_or_else(|| value.to_string(), str::to_owned);
                    line += &format!(" --set {key}={value}");
                }
            }
        } else {
            line += encode(self)?.trim_start_matches('#');
        }
        if let Some(End { time_us: time_us @ 1.., .. }) = self.end {
            line += &format!(" --for {time_us}us");
        }
        Ok(line)
    }
}

/// Extracts the runs from the text of a file, each as unvalidated JSON or a link. Only the output
/// of a search can have zero or several.
pub fn runs_in(text: &str) -> Result<Vec<Value>, InputError> {
    let text = normalize(text);
    if looks_like_link(text.trim()) {
        return Ok(vec![text.trim().into()]);
    }
    let mut records = Vec::new();
    let read = json::each(&text, &mut |_, record| {
        records.push(record);
        Ok(())
    });
    let is_output =
        |record: &Value| record["kind"].is_string() || record["digest"].is_string() && record["steps"].is_u64();
    if !records.first().is_some_and(is_output) {
        return match parse(text.trim_end().as_bytes(), "neither a link nor JSON")? {
            Value::String(_) => Err(InputError::expected("", "a run (an object)", "a string")),
            data => Ok(vec![data]),
        };
    }
    read?;
    let run_of = |record: &Value| match &record["run"] {
        Value::Null if record["kind"].is_string() => None,
        // The output has no link. If the run had commands, the replay will report that it missed
        // this end. Nothing tells which release wrote it, so it has the first format.
        Value::Null => Some(json!({
            "format": 1, "lab": record["lab"], "variant": record["variant"], "seed": record["seed"], "set": record["set"],
            "end": {"step": record["steps"], "time_us": record["time_us"], "digest": record["digest"]},
        })),
        link => Some(link.clone()),
    };
    Ok(records.iter().filter_map(run_of).collect())
}

/// Decodes a link into unvalidated run JSON.
pub fn data_of(text: &str) -> Result<Value, InputError> {
    let wrong = |problem: String| InputError::new("link", problem);
    let mut links = text.split("#v1.").skip(1).map(clean);
    if links.next().is_some_and(|first| links.any(|other| other != first)) {
        return Err(wrong("there are several links; give one".into()));
    }
    let fragment = match fragment(text) {
        Some(fragment) => fragment,
        None if text.starts_with("http") => {
            return Err(wrong("the address carries no run: it has no part after #".into()));
        }
        None => text,
    };
    let Some(payload) = fragment.strip_prefix(PREFIX) else {
        let version = fragment.split('.').next().unwrap_or_default();
        return Err(InputError::expected("link", format!("the prefix {}", Quoted(PREFIX)), Quoted(&shorten(version))));
    };
    let json = inflate(payload, INFLATED_MAX).map_err(wrong)?;
    parse(&json, "does not hold a run").map_err(|error| error.within("link"))
}

fn shorten(text: &str) -> String {
    text.chars().take(16).collect()
}
