//! The first line and the set-up lines, which together describe the run.

use lab::info::LabInfo;
use lab::params::{ParamInfo, Setting};
use session::catalog::{Catalog, LabListing};
use session::run::Run;

use super::naming::{self, Group};
use super::phrase::{self, after_any, kebab, skip};
use super::problem::Problem;
use super::text::{self, Line, TITLE_CHARS_MAX, plain};
use super::vocabulary::is_listed;
use super::{clocks, lab_choice, mermaid, operation, ring};
use crate::TourError;

/// The words that begin a set-up line.
pub(super) const KEYWORDS: &[&str] = &["clients", "servers", "nodes", "variant", "seed", "title", "traffic"];

/// The lines of a scenario, or those that a Mermaid diagram stands for.
pub(super) fn read_lines(text: &str) -> Result<Vec<Line>, TourError> {
    if mermaid::is_diagram(text) { text::lines(text, mermaid::lines) } else { read_plain_lines(text) }
}

fn read_plain_lines(text: &str) -> Result<Vec<Line>, TourError> {
    let mut lines = text::lines(text, |text| Ok(text::split_all(text)))?;
    clocks::redirect_header(&mut lines);
    Ok(lines)
}

/// The lab that a scenario names.
pub(crate) fn lab_of(catalog: &Catalog, text: &str) -> Option<&'static LabListing> {
    if mermaid::is_diagram(text) {
        return catalog.find(clocks::LAB).ok();
    }
    let lines = read_plain_lines(text).ok()?;
    let (header, story) = lines.split_first()?;
    Some(lab_choice::choose(catalog, header, story).ok()?.lab)
}

/// A scenario's run, before any command.
pub(super) struct Setup {
    pub run: Run,
    pub title: String,
    /// Whether clients work in the background.
    pub has_traffic: bool,
    /// Whether the author has listed the clients.
    pub has_clients: bool,
    /// The keys of the settings that the author has chosen.
    pub chosen: Vec<&'static str>,
    pub keys: ring::FirstKeys,
    pub warnings: Vec<TourError>,
    /// The id or alias by which the first line names the lab.
    lab_name: &'static str,
    /// Whether the first line names a variant too.
    has_header_variant: bool,
    /// The lists of servers and clients, with their lines. They apply last, because settings may change the nodes.
    groups: Vec<(u32, Group, String)>,
}

impl Setup {
    /// Reads the set-up, and returns it with the remaining lines.
    pub fn read<'a>(
        catalog: &Catalog,
        lines: &'a [Line],
        errors: &mut Vec<TourError>,
    ) -> Result<(Self, Vec<&'a Line>), TourError> {
        let (header, rest) = lines.split_first().ok_or_else(text::empty_error)?;
        let mut setup =
            Self::new(catalog, header, rest).map_err(|problem| TourError::on_line(header.number, problem.text))?;
        let mut story = Vec::new();
        for line in rest {
            let is_prologue = |it: &&Line| {
                phrase::after(it.action(), "say").is_some()
                    || settings_text(setup.run.entry.info, it.action())
                        .is_some_and(|text| read_settings(setup.run.entry.info, &text).is_ok())
            };
            let has_story_begun = !story.iter().all(is_prologue);
            match setup.read_line(line, has_story_begun) {
                Ok(true) => {}
                Ok(false) => match line.check_length() {
                    Ok(()) => story.push(line),
                    Err(error) => errors.push(error),
                },
                Err(problem) => errors.push(TourError::on_line(line.number, problem.text)),
            }
        }

        for (param, value) in setup.run.alias_changes(setup.lab_name) {
            if !setup.chosen.contains(&param.key) {
                setup.run.settings.put(param, value);
            }
        }
        for (line, group, list) in std::mem::take(&mut setup.groups) {
            // Without its nodes, every later line would be wrong too.
            let warning = naming::arrange(&mut setup.run, group, &list)
                .map_err(|problem| TourError::on_line(line, problem.text))?;
            setup.warnings.extend(warning.map(|warning| TourError::on_line(line, warning)));
        }
        setup
            .keys
            .drop_samples(&mut setup.run, &story)
            .map_err(|problem| TourError::on_line(header.number, problem.text))?;
        Ok((setup, story))
    }

    fn new(catalog: &Catalog, header: &Line, rest: &[Line]) -> Result<Self, Problem> {
        let choice = lab_choice::choose(catalog, header, rest)?;
        let (_, servers) = lab_choice::split_header(header);
        let mut run = Run::of_opening(choice.lab.entry()?)?;
        let info = run.entry.info;
        for (key, value) in
            info.scenario.traffic.iter().map(|&key| (key, "0")).chain(info.scenario.settings.iter().copied())
        {
            run.settings.set(info.params, key, value)?;
        }
        // `quorum: A, B, C (W=1, R=1)`
        let (servers, settings) = match servers.strip_suffix(')').and_then(|text| text.rsplit_once('(')) {
            Some((names, text)) if text.contains('=') => (names.trim().to_owned(), read_settings(info, text)?),
            _ => (servers, Vec::new()),
        };
        let groups = if servers.is_empty() { Vec::new() } else { vec![(header.number, Group::Servers, servers)] };
        let mut setup = Self {
            run,
            title: info.title.to_owned(),
            has_traffic: info.scenario.traffic.is_empty(),
            has_clients: false,
            chosen: Vec::new(),
            keys: ring::FirstKeys::default(),
            warnings: Vec::new(),
            lab_name: choice.name,
            has_header_variant: false,
            groups,
        };
        if let Some(variant) = choice.variant {
            setup.set_variant(variant)?;
            setup.has_header_variant = true;
        }
        setup.choose(settings);
        Ok(setup)
    }

    fn set_variant(&mut self, name: &str) -> Result<(), Problem> {
        let info = self.run.entry.info;
        let known: Vec<_> = info.variants.iter().map(|variant| variant.id).collect();
        let variant = info.variant(&kebab(name)).map_err(|_| Problem::unknown("variant", name, &known))?;
        if self.has_header_variant && variant.id != self.run.variant.id {
            return Err(Problem::new(format!("the first line already names the variant {}", self.run.variant.id)));
        }
        self.run = self.run.clone().with_variant(variant);
        Ok(())
    }

    fn choose(&mut self, settings: Vec<(&'static ParamInfo, Setting)>) {
        for (param, value) in settings {
            self.run.settings.put(param, value);
            self.chosen.push(param.key);
            self.has_traffic |= self.run.entry.info.scenario.traffic.contains(&param.key) && value.high > 0;
        }
    }

    /// Applies a line if it belongs to the set-up, and returns whether it does.
    fn read_line(&mut self, line: &Line, has_story_begun: bool) -> Result<bool, Problem> {
        if !has_story_begun && let Some(is_setup) = self.keys.read(&mut self.run, line)? {
            return Ok(is_setup);
        }
        let info = self.run.entry.info;
        if let Some(settings) = settings_text(info, line.action()).and_then(|text| read_settings(info, &text).ok()) {
            if has_story_begun {
                return Ok(false);
            }
            self.choose(settings);
            // With a caption, it is a step too.
            return Ok(line.caption.is_empty());
        }
        let Some((keyword, rest)) =
            KEYWORDS.iter().find_map(|&word| Some((word, phrase::after(&line.statement, word)?)))
        else {
            return Ok(false);
        };
        let rest = skip(rest, &["="]);
        let value = if rest.is_empty() { plain(&line.caption) } else { rest.to_owned() };
        match keyword {
            "title" => self.set_title(rest, &line.caption)?,
            "variant" => self.set_variant(&value)?,
            "seed" => self.run.set_seed(
                value.parse().map_err(|_| Problem::new(format!("a seed is a whole number, not \"{value}\"")))?,
            )?,
            "traffic" => self.start_traffic(&value)?,
            _ => {
                let group = if keyword == "clients" { Group::Clients } else { Group::Servers };
                if let Some((first, ..)) = self.groups.iter().find(|(_, known, _)| *known == group) {
                    return Err(Problem::new(format!("line {first} already lists the {keyword}")));
                }
                self.has_clients |= group == Group::Clients;
                self.groups.push((line.number, group, value));
            }
        }
        Ok(true)
    }

    fn set_title(&mut self, before_colon: &str, after_colon: &str) -> Result<(), Problem> {
        let parts: Vec<_> = [before_colon, after_colon].into_iter().filter(|part| !part.is_empty()).collect();
        let title = lab::text::escape_controls(phrase::unquoted(&parts.join(": ")));
        if !(1..=TITLE_CHARS_MAX).contains(&title.chars().count()) {
            return Err(Problem::new(format!("a title has 1 to {TITLE_CHARS_MAX} characters")));
        }
        self.title = title;
        Ok(())
    }

    /// Reads `100 rps` or `100/s`.
    fn set_rate(&mut self, text: &str) -> Result<(), Problem> {
        let info = self.run.entry.info;
        let (rate, unit) = text.split_at(text.find(|it: char| !it.is_ascii_digit()).unwrap_or(text.len()));
        let is_rate = unit.is_empty() || ["ps", "/s", "per second"].iter().any(|end| unit.ends_with(end));
        let Some(param) = find_param(info, "arrivals-per-s").filter(|_| is_rate) else {
            return Err(Problem::new("write `traffic` alone to start the lab's background traffic"));
        };
        self.chosen.push(param.key);
        Ok(self.run.settings.set(info.params, param.key, rate)?)
    }

    pub fn start_traffic(&mut self, value: &str) -> Result<(), Problem> {
        if !skip(value, &["on"]).is_empty() {
            self.set_rate(value)?;
        }
        let info = self.run.entry.info;
        for param in info.params.iter().filter(|param| info.scenario.traffic.contains(&param.key)) {
            match info.opens_with.iter().find(|&&(key, value)| key == param.key && value != "0") {
                _ if self.chosen.contains(&param.key) => {}
                Some((key, value)) => self.run.settings.set(info.params, key, value)?,
                None => self.run.settings.reset(param),
            }
        }
        if let Some(clients) = info.params.iter().find(|param| param.key == "clients")
            && self.run.settings.get(&[], clients).low == 0
        {
            self.run.settings.reset(clients);
        }
        self.has_traffic = true;
        Ok(())
    }
}

/// Reads one or more settings: `W=2, R=2`.
pub(super) fn read_settings(info: &'static LabInfo, text: &str) -> Result<Vec<(&'static ParamInfo, Setting)>, Problem> {
    let text = text.replace(" and ", ",").replace(" = ", "=");
    let is_spaced = text.split(' ').all(|item| item.contains('='));
    let items = text.split(|it| it == ',' || is_spaced && it == ' ').filter(|item| !item.is_empty() || text.is_empty());
    items.map(|item| read_setting(info, item.trim())).collect()
}

/// The settings of `set W=2`, `enable fencing`, `use round-robin` or `W=2`, as the text after `set`.
pub(super) fn settings_text(info: &'static LabInfo, statement: &str) -> Option<String> {
    let switched = |verbs: &[&str], value: &str| after_any(statement, verbs).map(|key| format!("{key}={value}"));
    let valid = |text: String| read_settings(info, &text).is_ok().then_some(text);
    let chosen = || {
        let text = after_any(statement, &["use", "choose", "switch to", "enable"])?;
        // A noun may follow the choice: `async replication`.
        let choices = [text, text.rsplit_once(' ').map_or(text, |(choice, _)| choice)].map(kebab);
        let listed = choices.iter().find_map(|choice| {
            let param = info.params.iter().find(|param| param.choices().iter().any(|(word, _)| word == choice))?;
            Some(format!("{}={choice}", param.key))
        });
        valid(format!("{text}=on")).or(listed)
    };
    let is_other_line = after_any(statement, KEYWORDS).is_some() || operation::find(info, statement).is_some();
    let bare = || if is_other_line && !statement.contains('=') { None } else { valid(statement.to_owned()) };
    phrase::after(statement, "set")
        .map(str::to_owned)
        .or_else(chosen)
        .or_else(|| switched(&["enable", "turn on"], "on"))
        .or_else(|| switched(&["disable", "turn off"], "off"))
        .or_else(bare)
}

/// Finds a setting by its key, its title, or one of the lab's words for it.
fn find_param(info: &'static LabInfo, name: &str) -> Option<&'static ParamInfo> {
    let key = info.scenario.setting_words.iter().find(|(words, _)| is_listed(words, name)).map_or(name, |(_, own)| own);
    let by_key = [key, &format!("{key}-ms")].into_iter().find_map(|key| info.params.iter().find(|it| it.key == key));
    by_key.or_else(|| info.params.iter().find(|it| kebab(it.short_title()) == name))
}

/// Reads `latency-ms = 40`, or as people guess it: `latency to 40ms`.
pub(super) fn read_setting(info: &'static LabInfo, text: &str) -> Result<(&'static ParamInfo, Setting), Problem> {
    let parts = text.split_once('=').or_else(|| phrase::splits(text, " to ").pop());
    let spaced = || phrase::splits(text, " ").into_iter().rfind(|(key, _)| find_param(info, &kebab(key)).is_some());
    let parts = parts.or_else(spaced).or_else(|| text.split_once(' '));
    let (key, value) = parts.ok_or_else(|| Problem::new("a setting needs a value: `set latency-ms = 40`"))?;
    let (key, value) = (kebab(key), phrase::unquoted(value.trim()).to_lowercase());
    let param = find_param(info, &key)
        .ok_or_else(|| Problem::unknown("setting", &key, &info.params.iter().map(|it| it.key).collect::<Vec<_>>()))?;
    let value = match phrase::duration(&value) {
        Some(us) if param.unit == "ms" && us.is_multiple_of(1_000) => (us / 1_000).to_string(),
        _ if after_any(&value, &["true", "yes"]).is_some() && param.kind() == "switch" => "on".to_owned(),
        _ if after_any(&value, &["false", "no"]).is_some() && param.kind() == "switch" => "off".to_owned(),
        _ if param.unit == "%" => value.trim_end_matches(['%', ' ']).to_owned(),
        _ => value.replace(' ', "-"),
    };
    Ok((param, param.parse(&value).map_err(|error| Problem::new(format!("{}: {}", param.key, error.problem)))?))
}
