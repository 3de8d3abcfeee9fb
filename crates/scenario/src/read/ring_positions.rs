//! Reads the set-up lines that place servers and keys on a ring, and checks what they leave to the hash.

use std::sync::Arc;

use lab::input::positions::Positions;
use sim::NodeId;
use view::lens::ring::{Query, Scale};

use super::diagnose::{invalid, suspicious};
use crate::parse::lines::Line;
use crate::parse::ring_positions::{self, Placement, PositionLine};
use crate::parse::token::{Token, locate, text, tokenize};
use crate::problem::Problem;
use crate::report::{Diagnostic, Fix, Severity};
use crate::resolve::ring::read_keys;
use crate::resolve::ring_positions::positions;
use crate::resolve::set_up::SetupBuilder;
use crate::story::Story;
use crate::story::action::{Action, Keys, RingAction};
use crate::story::cast::{Cast, MemberId};
use crate::words::{after, after_any, listed, unquoted};
use crate::{print, words};

/// The first words of the lines that only draw. Positions may follow them.
const DRAWING_WORDS: &[&str] = &["say", "show", "hide", "note", "highlight", "still"];

pub fn tokens(line: &Line) -> Vec<Token> {
    let (statement, offset) = line.written();
    tokenize(statement, offset).unwrap_or_default()
}

/// Whether a line gives positions, if it comes before the first action.
pub fn is_set_up(line: &Line) -> bool {
    ring_positions::is_set_up(&tokens(line))
}

/// Whether none of these lines of a story is an action.
pub fn only_draw(story: &[Line]) -> bool {
    story.iter().all(|line| after_any(&line.statement, DRAWING_WORDS).is_some())
}

/// Gives a run that has its nodes the lines' positions, and returns the errors. `vnodes_line` is the line that sets `vnodes`.
pub fn apply(builder: &mut SetupBuilder, lines: &[Line], vnodes_line: Option<&Line>) -> Vec<Diagnostic> {
    let Some(last) = lines.last() else { return Vec::new() };
    let cast = match Cast::of(&builder.setup.run) {
        Ok(cast) => cast,
        Err(problem) => return vec![invalid(last, problem)],
    };
    let mut reader = Reader { cast, keys: &builder.setup.keys, positions: Positions::default(), has_evenly: false };

    // The size decides what the other lines mean, and single servers come before those that are placed evenly.
    let mut lines: Vec<(&Line, Vec<Token>)> = lines.iter().map(|line| (line, tokens(line))).collect();
    lines.sort_by_key(|(_, tokens)| match ring_positions::line(tokens) {
        _ if tokens[0].is(&["ring"]) => 0,
        Some(Ok(PositionLine::Evenly)) => 2,
        _ => 1,
    });

    let mut errors = Vec::new();
    for (line, tokens) in &lines {
        if let Some(Err(problem)) = ring_positions::line(tokens).map(|parsed| reader.read(&parsed?)) {
            errors.push(invalid(line, problem));
            if tokens[0].is(&["ring"]) {
                return errors;
            }
        }
    }

    let Reader { cast, positions, .. } = reader;
    let vnodes = builder.info.params.iter().find(|param| param.key == "vnodes");
    if errors.is_empty() && vnodes.is_some_and(|param| builder.setup.run.config().count(param) > 1) {
        let problem = Problem::new("on a ring with positions, a server has no virtual nodes besides its own positions");
        return vec![invalid(
            vnodes_line.unwrap_or(last),
            problem.advising("Leave out `vnodes`, and write `place s0 at 45 and 225`"),
        )];
    }
    // After another error, the lab's objection may be a mere consequence.
    if let Err(problem) = give(builder, positions, &cast)
        && errors.is_empty()
    {
        errors.push(invalid(last, problem));
    }
    errors
}

/// Puts the positions into the run, if the lab takes them.
fn give(builder: &mut SetupBuilder, positions: Positions, cast: &Cast) -> Result<(), Problem> {
    let mut run = builder.setup.run.clone();
    // The sample keys would be in the way of the author's own.
    if !positions.keys.is_empty() && builder.key_count.is_none() {
        run.settings.set(builder.info.params, "keys", "0")?;
    }
    run.settings.positions = Some(Arc::new(positions));
    let names = run.names().with_defaults(cast.members.iter().map(|it| it.name.clone()));
    run.check_positions(&names).map_err(|error| Problem::new(error.problem))?;
    builder.setup.run = run;
    Ok(())
}

struct Reader<'a> {
    cast: Cast,
    /// The keys that the set-up lists.
    keys: &'a [String],
    positions: Positions,
    has_evenly: bool,
}

impl Reader<'_> {
    fn read(&mut self, line: &PositionLine<'_>) -> Result<(), Problem> {
        match line {
            PositionLine::Size(number) => self.set_size(number).map_err(|problem| problem.at(number.span.clone())),
            PositionLine::Evenly => self.place_evenly(),
            PositionLine::Place(list) => list.iter().try_for_each(|placement| self.place(placement)),
            PositionLine::Add(..) | PositionLine::Move(_) => unreachable!("these lines are actions"),
        }
    }

    fn set_size(&mut self, number: &Token) -> Result<(), Problem> {
        if self.positions.scale.is_labeled() {
            return Err(Problem::new("an earlier line gives the ring its size"));
        }
        let sizes = Scale::SIZE_MIN..=Scale::SIZE_MAX;
        let Some(size) = number.text.parse().ok().filter(|size| sizes.contains(size)) else {
            return Err(Problem::new(format!(
                "a ring's size is a whole number from {} to {}",
                sizes.start(),
                sizes.end()
            )));
        };
        self.positions.scale = Scale::Sized(size);
        Ok(())
    }

    /// A server that has a position of its own keeps it, and leaves its even one empty.
    fn place_evenly(&mut self) -> Result<(), Problem> {
        if std::mem::replace(&mut self.has_evenly, true) {
            return Err(Problem::new("an earlier line already places the servers evenly"));
        }
        let servers: Vec<MemberId> = self.cast.servers().collect();
        let (count, size) = (servers.len() as u64, self.positions.scale.size());
        if count > size {
            return Err(Problem::new(format!("{count} servers do not fit on a ring with {size} positions")));
        }

        for (index, server) in (0..).zip(servers) {
            let position = (index * size / count) as u32;
            if self.positions.of_server(NodeId(server as u32)).is_empty() {
                self.check_free(server, position)?;
                self.positions.servers.push((NodeId(server as u32), vec![position]));
            }
        }
        Ok(())
    }

    fn place(&mut self, Placement { name: words, positions: numbers }: &Placement<'_>) -> Result<(), Problem> {
        let written = text(words);
        let name = unquoted(&written);
        let positions = positions(self.positions.scale, numbers)?;
        let twice = || locate(Problem::new(format!("{name} is already placed")), words);

        let Some(server) = self.server_called(name).map_err(|problem| locate(problem, words))? else {
            if let Some(second) = numbers.get(1) {
                let text = format!("only a server has several positions, and there is no server \"{name}\"");
                return Err(Problem::new(text).at(second.span.clone()));
            }
            if self.positions.of_key(name).is_some() {
                return Err(twice());
            }
            self.positions.keys.push((name.to_owned(), positions[0]));
            return Ok(());
        };

        if !self.positions.of_server(NodeId(server as u32)).is_empty() {
            return Err(twice().advising(&format!("For several positions, write `place {written} at 45 and 225`")));
        }
        for (&position, number) in positions.iter().zip(numbers) {
            self.check_free(server, position).map_err(|problem| problem.at(number.span.clone()))?;
        }
        self.positions.servers.push((NodeId(server as u32), positions));
        Ok(())
    }

    /// The server that a name means, or `None` if it can only be a key. Keys are case-sensitive, so `a` may differ from `A`.
    fn server_called(&self, name: &str) -> Result<Option<MemberId>, Problem> {
        let server = self.cast.named(name).filter(|&node| self.cast[node].takes_name);
        match server {
            _ if !self.keys.iter().any(|key| key == name) => Ok(server),
            Some(server) if self.cast[server].name == name => {
                Err(Problem::new(format!("a server and a key are both called \"{name}\"; rename one")))
            }
            _ => Ok(None),
        }
    }

    fn check_free(&self, server: MemberId, position: u32) -> Result<(), Problem> {
        match self.positions.servers.iter().find(|(_, taken)| taken.contains(&position)) {
            Some((other, _)) => Err(Problem::taken(position, &self.cast[server].name, &self.cast[other.index()].name)),
            None => Ok(()),
        }
    }
}

/// Compares the positions with the whole story. A placed key must occur in it, each first server needs a position, and a key
/// without one gets a warning if others have theirs.
pub fn check_story(story: &Story, lines: &[Line], earlier: &[Diagnostic]) -> Vec<Diagnostic> {
    let run = &story.setup.run;
    let Some(positions) = run.settings.positions.as_ref().filter(|positions| !positions.is_empty()) else {
        return Vec::new();
    };
    let (Ok(cast), Ok(session)) = (Cast::of(run), run.open()) else { return Vec::new() };
    let look_up = |key: &str| session.ask(&Query { known: None, key: Some(key.to_owned()) });
    let Some(ring) = look_up("") else { return Vec::new() };

    let keys = named_keys(story, lines);
    let mut known: Vec<&str> = keys.iter().map(|(key, _)| key.as_str()).collect();
    known.extend(ring.keys.iter().map(|key| key.name.as_str()));
    let unplaced = cast.servers().filter(|&server| positions.of_server(NodeId(server as u32)).is_empty());
    let unplaced: Vec<&str> = unplaced.map(|server| cast[server].name.as_str()).collect();

    let set_up: Vec<&Line> = lines.iter().filter(|line| is_set_up(line)).collect();
    let mut found = Vec::new();
    for line in &set_up {
        found.extend(unknown_name(line, positions, &known, &unplaced));
    }

    // After an error in a line with positions, some of them are missing for that reason.
    let is_flawed = |line: &&Line| earlier.iter().any(|it| it.line == line.number && it.severity == Severity::Error);
    if !found.is_empty() || set_up.iter().any(is_flawed) {
        return found;
    }
    if let Some(last) = set_up.last().filter(|_| !unplaced.is_empty()) {
        return vec![unplaced_servers(last, &unplaced, positions)];
    }

    for (key, line) in keys.iter().filter(|(key, _)| !positions.keys.is_empty() && positions.of_key(key).is_none()) {
        let Some(hashed) = look_up(key).and_then(|ring| ring.asked) else { continue };
        let position = positions.scale.position(hashed.position);
        let example = format!("place {} at {position}", print::word(key));
        let text = format!("{key} has no position, so it is hashed to {position}; to choose one, write `{example}`");
        found.push(suspicious(line, Problem { word: Some(key.as_str().into()), ..Problem::new(text) }));
    }
    found
}

/// The keys that a story stores or looks up, each with the first line that does.
fn named_keys<'a>(story: &Story, lines: &'a [Line]) -> Vec<(String, &'a Line)> {
    let mut keys: Vec<(String, &Line)> = Vec::new();
    for line in lines {
        let mut named = Vec::new();
        if let Some(list) = after(words::skip(&line.statement, &["set"]), "keys")
            && let Keys::Named(list) = read_keys(if list.is_empty() { &line.caption } else { list })
        {
            named.extend(list.into_iter().filter(|key| story.setup.keys.contains(key)));
        }

        let actions = story.lines.iter().filter(|it| it.number == line.number).filter_map(|it| it.action());
        for action in actions.flat_map(Action::parts) {
            match action {
                Action::Ring(RingAction::AddKeys(Keys::Named(list))) => named.extend_from_slice(list),
                Action::Ring(action) if let Some(key) = action.key() => named.push(key.clone()),
                _ => {}
            }
        }

        for key in named {
            if keys.iter().all(|(known, _)| *known != key) {
                keys.push((key, line));
            }
        }
    }
    keys
}

/// The error for the first name in a `place` line that is neither a server nor one of the story's keys.
fn unknown_name(line: &Line, positions: &Positions, keys: &[&str], unplaced_servers: &[&str]) -> Option<Diagnostic> {
    let tokens = tokens(line);
    let PositionLine::Place(list) = ring_positions::line(&tokens)?.ok()? else { return None };
    let (name, words) = list.iter().find_map(|placement| {
        let name = unquoted(&text(placement.name)).to_owned();
        (positions.of_key(&name).is_some() && !keys.contains(&name.as_str())).then_some((name, placement.name))
    })?;

    // Only a name that still needs a position can have been meant.
    let unplaced_keys = keys.iter().filter(|key| positions.of_key(key).is_none());
    let candidates: Vec<&str> = unplaced_servers.iter().chain(unplaced_keys).copied().collect();
    let similar = Problem::unknown("name", &name, &candidates).replacement;
    let unknown = format!("there is no server or key \"{name}\"");
    let problem = match similar {
        Some(similar) => Problem::new(format!("{unknown}; did you mean {similar}?")).replaced_by(print::name(&similar)),
        None => {
            let word = print::word(&name);
            Problem::new(unknown)
                .advising(&format!("List a key with `keys {word}`, or let a server join with `add {word} at …`"))
        }
    };
    Some(invalid(line, locate(problem, words)))
}

fn unplaced_servers(line: &Line, names: &[&str], positions: &Positions) -> Diagnostic {
    let verb = if names.len() == 1 { "has" } else { "have" };
    let text = format!("{} {verb} no position, and on a placed ring every server needs one", listed(names));
    let advice = format!("Write `place {} at …`, or `place servers evenly`", print::name(names[0]));
    let error = invalid(line, Problem::new(text).advising(&advice));
    if !positions.servers.is_empty() {
        return error;
    }

    let text = format!("{}\n{}place servers evenly", line.source, &line.source[..line.span.start]);
    Diagnostic { fix: Some(Fix { label: "Add “place servers evenly” below".to_owned(), text }), ..error }
}

/// The warning for `hash-ring: A at 5, B at 7`, in which the positions become part of the names.
pub fn positions_in_names(story: &Story, header: &Line) -> Option<Diagnostic> {
    let has_position =
        tokenize(&header.caption, 0).is_ok_and(|words| words.windows(3).any(ring_positions::is_at_number));
    let text = "`at` and its number are part of a name here; give positions on another line: `place s0 at 45`";
    (has_position && story.setup.run.entry.info.capabilities.positions.is_some())
        .then(|| suspicious(header, Problem::new(text)))
}
