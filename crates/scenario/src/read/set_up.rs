//! Reads the first line and the set-up lines, which together describe the run.

use lab::input::given::GivenField;
use session::catalog::Catalog;

use super::diagnose::{invalid, suspicious};
use super::given;
use super::interpret::{interpret, is_annotation, settings_of};
use super::line::scope_of;
use super::ring_positions;
use super::sites::Deployment;
use crate::parse;
use crate::parse::lines::{DiagramPart, Line};
use crate::parse::token::tokenize;
use crate::problem::Problem;
use crate::report::{Diagnostic, Fix};
use crate::resolve::naming::{self, Group, Members, NodeList, check_list};
use crate::resolve::set_up::SetupBuilder;
use crate::resolve::{lab_choice, ring, settings};
use crate::story::action::{Action, Keys, Settings};
use crate::story::phrase::PHRASES_MAX;
use crate::story::{Dialect, Keyword, SET_UP_KEYWORDS, Shown, Statement};
use crate::words::{self, after, after_any, plain, skip, splits};

/// Reads the set-up, and returns it with the lines of the story.
pub fn read(
    catalog: &Catalog,
    header: &Line,
    rest: &[Line],
    diagnostics: &mut Vec<Diagnostic>,
) -> Result<(SetupBuilder, Vec<Line>), Diagnostic> {
    let in_header = |problem| invalid(header, problem);
    let choice = lab_choice::choose(catalog, header, rest).map_err(in_header)?;
    let builder = SetupBuilder::new(&choice, header.number).map_err(in_header)?;
    let mut reader = Reader {
        builder,
        story: Vec::new(),
        given: Vec::new(),
        ring_positions: Vec::new(),
        assigned: Vec::new(),
        has_story_begun: false,
        has_said: false,
        diagnostics,
    };
    reader.read_header(header).map_err(in_header)?;

    let mut deployment = Deployment::new(&reader.builder, rest);
    // Places are read last, because they may name servers that the story adds.
    let info = reader.builder.info;
    for line in rest.iter().filter(|line| !super::places::is_line(info, line)) {
        if !reader.has_story_begun && deployment.take(&reader.builder, line) {
            if after_any(&line.statement, &["prefer", "learner", "learners"]).is_some() {
                reader.check_no_caption(line);
            }
            continue;
        }
        if let Err(problem) = reader.read_line(line) {
            reader.diagnostics.push(invalid(line, problem));
        }
    }

    // Without its nodes, every later line would be wrong too.
    let Reader { mut builder, story, given, ring_positions, assigned, .. } = reader;
    let at = |number| rest.iter().find(|line| line.number == number && line.number != header.number).unwrap_or(header);
    let error = |(number, problem)| invalid(at(number), problem);
    let mut warnings = Vec::new();
    deployment.apply(&mut builder, &mut warnings).map_err(error)?;
    warnings.extend(builder.place_nodes().map_err(error)?);
    diagnostics.extend(warnings.into_iter().map(|(number, warning)| suspicious(at(number), warning)));
    given::apply(&mut builder.setup, &given).map_err(error)?;
    let vnodes_line = assigned.iter().rfind(|(key, _)| *key == "vnodes").map(|&(_, number)| at(number));
    diagnostics.extend(ring_positions::apply(&mut builder, &ring_positions, vnodes_line));
    Ok((builder, story))
}

struct Reader<'a> {
    builder: SetupBuilder,
    story: Vec<Line>,
    /// The lines with given state. They apply once the nodes have their names.
    given: Vec<(&'static GivenField, Line)>,
    /// The lines with positions on a ring. They apply then too.
    ring_positions: Vec<Line>,
    /// The things that have one value, such as the seed or a setting, each with the latest line that gives it.
    assigned: Vec<(&'static str, u32)>,
    /// Whether the story has a line other than a caption or a setting.
    has_story_begun: bool,
    /// Whether a `say` has shown the picture. A later setting must not change that picture.
    has_said: bool,
    diagnostics: &'a mut Vec<Diagnostic>,
}

impl Reader<'_> {
    fn warn(&mut self, line: &Line, problem: Problem) {
        self.diagnostics.push(suspicious(line, problem));
    }

    /// Warns if an earlier set-up line has given the same thing its value.
    fn assign(&mut self, line: &Line, key: &'static str) {
        let earlier = self.assigned.iter().rfind(|(known, _)| *known == key).map(|&(_, number)| number);
        match earlier {
            Some(number) if number == line.number => {
                self.warn(line, Problem::new(format!("this line sets {key} twice, and only the last value counts")));
            }
            Some(number) => {
                self.warn(
                    line,
                    Problem::new(format!("this sets {key} again, so the value in line {number} has no effect")),
                );
            }
            None => {}
        }
        self.assigned.push((key, line.number));
    }

    /// Warns if a set-up line has a caption, which no step shows.
    fn check_no_caption(&mut self, line: &Line) {
        if line.caption.is_empty() {
            return;
        }
        let problem = Problem::new("a set-up line is no step, so its caption is never shown");
        let text =
            format!("{}\n{}say: {}", &line.source[..line.span.end], &line.source[..line.span.start], line.caption);
        let fix = Fix { label: "Move it to a “say” line".to_owned(), text };
        self.diagnostics.push(Diagnostic { fix: Some(fix), ..suspicious(line, problem) });
    }

    fn read_header(&mut self, header: &Line) -> Result<(), Problem> {
        if let Some(DiagramPart::Participants(names)) = &header.diagram {
            let members = if names.is_empty() { Members::Count(0) } else { Members::Names(names.clone()) };
            let list = NodeList { line: header.number, group: Group::Servers, members, is_diagram: true };
            return self.builder.add_list(list);
        }

        // `quorum: A, B, C (W=1, R=1)`
        let (_, text) = lab_choice::split_header(header);
        let list = match text.strip_suffix(')').and_then(|text| text.rsplit_once('(')) {
            Some((list, settings)) if settings.contains('=') => {
                self.read_settings(settings)?;
                list.trim()
            }
            _ => &text,
        };
        if list.is_empty() { Ok(()) } else { self.read_list(header, Group::Servers, list) }
    }

    /// Reads names, or their number.
    fn read_list(&mut self, line: &Line, group: Group, list: &str) -> Result<(), Problem> {
        check_list(list)?;
        let (first, rest) = list.split_once(' ').unwrap_or((list, ""));
        let members = match first.parse() {
            Ok(count) if !rest.contains([',', '>']) => {
                self.read_after_count(rest)?;
                Members::Count(count)
            }
            _ => {
                // An arrow separates names too, except in quotes.
                let pieces = list
                    .split('"')
                    .enumerate()
                    .map(|(at, it)| if at % 2 == 0 { it.replace("->", ",") } else { it.to_owned() });
                let list = pieces.collect::<Vec<_>>().join("\"");
                Members::Names(words::items(&list).into_iter().map(str::to_owned).collect())
            }
        };
        self.builder.add_list(NodeList { line: line.number, group, members, is_diagram: false })
    }

    /// Reads the words after the number in `5 servers with pre-vote`.
    fn read_after_count(&mut self, text: &str) -> Result<(), Problem> {
        let spaced = format!(" {text}");
        let (noun, clause) = splits(&spaced, " with ").first().map_or((text, None), |&(noun, it)| (noun, Some(it)));

        let is_plural_noun = !noun.contains(' ') && words::count(noun).is_none() && noun.ends_with('s');
        if !noun.is_empty() && !is_plural_noun && !words::is_listed("server|node|client", noun) {
            let problem = Problem::new(format!("there is no use for \"{noun}\" after the number"));
            return Err(Problem {
                word: Some(noun.into()),
                ..problem.advising("Such a list looks like `5 servers with pre-vote`")
            });
        }
        clause.map_or(Ok(()), |clause| self.read_settings(clause))
    }

    /// Reads the settings that end a list of nodes.
    fn read_settings(&mut self, text: &str) -> Result<(), Problem> {
        let settings = tokenize(text, 0).and_then(|words| settings::of_clause(self.builder.info, &words));
        // The text has plain punctuation, so its spans are not those of the line.
        self.builder.choose(&settings.map_err(|problem| Problem { span: None, ..problem })?);
        Ok(())
    }

    fn read_line(&mut self, line: &Line) -> Result<(), Problem> {
        if self.is_wording(line) {
            return self.read_wording(line);
        }
        if is_annotation(line) || after(&line.statement, "show versions").is_some() || self.chooses_view(line) {
            // It is no action, so the set-up goes on.
            return self.add_to_story(line, false);
        }

        let info = self.builder.info;
        let is_one_step = words::split_unquoted(&line.statement, ", then ").is_none();
        let may_place = is_one_step && (!self.has_story_begun || ring_positions::only_draw(&self.story));
        if may_place && Dialect::of(info) == Dialect::Ring && ring_positions::is_set_up(line) {
            self.check_no_caption(line);
            self.ring_positions.push(line.clone());
            return Ok(());
        }
        if line.diagram.is_none() && !self.has_story_begun && is_one_step && Dialect::of(info) == Dialect::Ring {
            let settings = settings_of(info, line);
            let sets_only_vnodes = matches!(settings.as_deref(), Some([(param, _)]) if param.key == "vnodes");
            match after(skip(&line.statement, &["set"]), "keys") {
                Some("") => {
                    check_list(&line.caption)?;
                    return self.add_keys(line, ring::read_keys(&plain(&line.caption)));
                }
                // With a caption, or after one, these are steps that the reader sees happen.
                _ if (self.has_said || !line.caption.is_empty())
                    && (after(&line.statement, "keys").is_some() || sets_only_vnodes) =>
                {
                    return self.add_to_story(line, settings.is_none());
                }
                Some(list) => return self.add_keys(line, ring::read_keys(skip(list, &["to"]))),
                None => {}
            }
        }

        if !self.has_story_begun
            && let Some(field) = given::field_of(info, line)
        {
            line.check_length().map_err(|error| Problem::new(error.problem))?;
            if field.key == given::CHANNELS {
                self.check_no_caption(line);
            }
            self.given.push((field, line.clone()));
            return Ok(());
        }
        if let Some(settings) = settings_of(info, line) {
            if self.has_story_begun || self.has_said {
                return self.add_to_story(line, false);
            }
            self.choose(line, &settings);
            return self.add_caption(line);
        }
        if let Some((keyword, rest)) =
            SET_UP_KEYWORDS.iter().find_map(|&word| Some((word, after(&line.statement, word)?)))
        {
            return self.read_keyword_line(line, keyword, skip(rest, &["="]));
        }
        if let Some((kind, list)) = self.role_list(line) {
            if list != plain(&line.caption) {
                self.check_no_caption(line);
            }
            return self.read_list(line, Group::Role(kind), &list);
        }
        let is_say = line.phrasing.keyword == Some(Keyword::Say);
        self.has_said |= is_say;
        self.add_to_story(line, !is_say)
    }

    /// Whether a line begins with the keyword `wording`, and not with a node of that name.
    fn is_wording(&self, line: &Line) -> bool {
        let begins_with_keyword = |text: &str| after(text, "wording").is_some();
        line.diagram.is_none()
            && begins_with_keyword(&line.statement)
            && !self.builder.listed_names().any(begins_with_keyword)
    }

    fn read_wording(&mut self, line: &Line) -> Result<(), Problem> {
        let phrases = &mut self.builder.setup.phrases;
        for phrase in parse::wording::wording(line)? {
            let problem = match phrases.iter().find(|known| known.old == phrase.old) {
                Some(known) => format!("line {} already has a wording for \"{}\"", known.line, known.old),
                None if phrases.len() == PHRASES_MAX => format!("a scenario has at most {PHRASES_MAX} wordings"),
                None => {
                    phrases.push(phrase);
                    continue;
                }
            };
            return Err(Problem::new(problem).at(phrase.span));
        }

        self.check_no_caption(line);
        if self.has_story_begun {
            self.warn(line, Problem::new("a wording holds from the start; move this line before the first action"));
        }
        Ok(())
    }

    fn add_keys(&mut self, line: &Line, keys: Keys) -> Result<(), Problem> {
        if matches!(keys, Keys::Count(_)) {
            self.assign(line, "keys");
        }
        self.builder.add_keys(keys)
    }

    fn add_to_story(&mut self, line: &Line, is_action: bool) -> Result<(), Problem> {
        line.check_length().map_err(|error| Problem::new(error.problem))?;
        self.story.push(line.clone());
        self.has_story_begun |= is_action;
        Ok(())
    }

    /// Whether a line is `show sequence` or `start here`, or a `show` or a `hide` that is no step.
    fn chooses_view(&self, line: &Line) -> bool {
        if self.has_story_begun || after_any(&line.statement, &["show", "hide", "start"]).is_none() {
            return false;
        }
        let is_kind = |item: &Shown| matches!(item, Shown::Kind(kind) if self.builder.listed_names().all(|name| !name.eq_ignore_ascii_case(kind)));
        match scope_of(&self.builder.setup.run).and_then(|scope| interpret(&scope, line)) {
            Ok(Statement::Show(items) | Statement::Hide(items)) => line.caption.is_empty() || items.iter().all(is_kind),
            statement => matches!(statement, Ok(Statement::ShowSequence | Statement::Start)),
        }
    }

    /// Makes a step of a set-up line's caption, if it has one.
    fn add_caption(&mut self, line: &Line) -> Result<(), Problem> {
        if !line.caption.is_empty() {
            line.check_length().map_err(|error| Problem::new(error.problem))?;
            self.builder.setup.captions.push((line.number, line.caption.clone()));
        }
        Ok(())
    }

    fn choose(&mut self, line: &Line, settings: &Settings) {
        self.builder.choose(settings);
        for (param, _) in settings {
            self.assign(line, param.key);
        }
        let follows_step =
            self.story.iter().any(|line| !self.chooses_view(line)) || !self.builder.setup.captions.is_empty();
        if follows_step && settings.iter().all(|(param, _)| param.live || param.key == "vnodes") {
            let problem = Problem::new("this setting holds from the start, because no action comes before it");
            let fix = Fix { label: "Add “wait 1s” above".to_owned(), text: format!("wait 1s\n{}", line.source) };
            self.diagnostics.push(Diagnostic { fix: Some(fix), ..suspicious(line, problem) });
        }
    }

    fn read_keyword_line(&mut self, line: &Line, keyword: &'static str, rest: &str) -> Result<(), Problem> {
        let value = if rest.is_empty() { plain(&line.caption) } else { rest.to_owned() };
        if ["title", "variant", "seed"].contains(&keyword) {
            self.assign(line, keyword);
        }
        if keyword != "title" && !rest.is_empty() {
            self.check_no_caption(line);
        }

        match keyword {
            "title" => {
                let parts: Vec<_> = [rest, &line.caption].into_iter().filter(|part| !part.is_empty()).collect();
                self.builder.set_title(&parts.join(": "))
            }
            "variant" => self.builder.set_variant(&value),
            "seed" => self.builder.set_seed(&value),
            "traffic" => self.read_traffic(line, rest, &value),
            "clients" => self.read_list(line, Group::Clients, &value),
            _ => self.read_list(line, Group::Servers, &value),
        }
    }

    fn read_traffic(&mut self, line: &Line, rest: &str, value: &str) -> Result<(), Problem> {
        if self.has_story_begun {
            self.warn(line, Problem::new("the traffic runs from the start; move this line before the first action"));
        }
        let is_rate = skip(value, &["on"]).is_empty() || value.starts_with(|it: char| it.is_ascii_digit());
        if !line.caption.is_empty() && rest.is_empty() && !is_rate {
            self.add_caption(line)?;
            return self.builder.start_traffic("");
        }
        self.builder.start_traffic(value)
    }

    /// Reads `brokers A, B` or `registry: Eureka`, as a kind of node and its list.
    fn role_list(&self, line: &Line) -> Option<(String, String)> {
        if self.has_story_begun || line.diagram.is_some() || line.check_length().is_err() {
            return None;
        }

        for kind in naming::kinds(&self.builder.setup.run).ok()? {
            let list = match after(&line.statement, &naming::plural(&kind)) {
                Some("") => plain(&line.caption),
                // `participants are prepared` is no list.
                Some(rest) if rest.starts_with(char::is_lowercase) && self.is_story_line(line) => return None,
                Some(list) => list.to_owned(),
                None if after(&line.statement, &kind) == Some("") => plain(&line.caption),
                None => continue,
            };
            if !list.is_empty() {
                return Some((kind, list));
            }
        }
        None
    }

    /// Whether a line has a meaning in the story, with the nodes so far. A line about messages does not count.
    fn is_story_line(&self, line: &Line) -> bool {
        let mut builder = self.builder.clone();
        if builder.place_nodes().is_err() {
            return false;
        }
        let Ok(scope) = scope_of(&builder.setup.run) else { return false };
        let is_claim = super::statement(&scope, &format!("expect {}", line.action()), 0, "").is_ok();
        is_claim || interpret(&scope, line).is_ok_and(|it| !matches!(it, Statement::Act(Action::Hand(_))))
    }
}
