//! Actions with other verbs and other word orders, and lines that hold several.

use lab::input::params::Setting;

use super::bound::trailing_duration;
use super::claim::ClaimReader;
use super::stems::{look_up, means};
use super::{lab_words, nodes, operation, settings};
use crate::print;
use crate::problem::{Problem, first_valid};
use crate::resolve::action::{choose, recover, timed, usual_latency_us};
use crate::resolve::scope::Scope;
use crate::story::action::Action;
use crate::story::claim::Claim;
use crate::story::nodes::{Links, Nodes};
use crate::words::{self, after_verb, after_verbs, is_listed, skip, splits, unquoted};

/// Each canonical verb, and the words that stand for it.
const VERBS: &[&str] = &[
    "crash|kill|stop|die|go-down|fail",
    "restart|reboot",
    "recover|revive|restore|come-back|bring-back",
    "pause|freeze|suspend",
    "resume|unpause|unfreeze|wake-up|wake",
    "isolate|cut-off|go-offline|unplug|is-isolated|is-partitioned|is-cut-off",
    "split|partition",
    "cut|disconnect",
    "slow|slow-down|delay|lag",
    "heal|reconnect|connect",
    "rejoin|go-online|come-online",
    "clock|skew",
    "set",
    "elect|promote|failover-to|make",
    "add|join",
    "remove|leave",
    "wait|sleep",
    "say|note",
];
/// The things that `wait for` takes to mean "until the run is calm", unless they are a claim about data.
const CALM: &str = "calm|quiet|convergence|replication|sync|recovery|catch up";

pub struct Reader<'a> {
    pub scope: &'a Scope,
}

impl Reader<'_> {
    pub fn read(&self, statement: &str) -> Result<Action, Problem> {
        self.single(statement).or_else(|problem| self.compound(statement).ok_or(problem))
    }

    fn single(&self, statement: &str) -> Result<Action, Problem> {
        let (scope, scenario) = (self.scope, &self.scope.info.scenario);
        if let Some((_, action)) = look_up(scenario, scope.lab_lines.iter(), statement) {
            return Ok(action.clone());
        }
        let loose = look_up(scenario, lab_words::of(scope.info.id).lines.iter(), statement);
        let statement = loose.map_or(statement, |(_, meaning)| meaning);

        self.untimed(statement).or_else(|problem| {
            let (fault, length) = splits(statement, " for ").pop().ok_or(problem.clone())?;
            timed(scope, self.untimed(fault)?, words::duration(length).ok_or(problem)?)
        })
    }

    fn untimed(&self, statement: &str) -> Result<Action, Problem> {
        let scope = self.scope;
        let special = self.cap_choice(statement).or_else(|| self.automatic_write(statement));
        if let Some(action) = special.or_else(|| nodes::lossy_links(scope, statement)) {
            return action;
        }
        if let Some(settings) = settings::statement(scope.info, statement) {
            // `set x=1` could be a misspelled setting, so it is a write only with a node.
            let has_node = statement.contains(" on ") || statement.contains(" at ");
            let write = operation::read(scope, None, statement).filter(|_| has_node);
            return write.into_iter().fold(settings.map(Action::Set), first_valid);
        }

        let subjects = splits(statement, " ");
        let known = subjects.iter().rev().filter(|(subject, _)| scope.find(subject).is_ok());
        let with_subject = known.filter_map(|(subject, rest)| self.with_subject(subject, rest));
        let common = find_verb(statement).map(|(verb, rest)| self.common(verb, rest));
        let reading = with_subject.chain(choose(operation::read(scope, None, statement), common)).reduce(first_valid);
        // The subject may be new, or several nodes.
        let other = || subjects.iter().find_map(|(subject, rest)| self.with_subject(subject, rest));
        reading.or_else(other).unwrap_or_else(|| Err(Problem::new("there is no such action")))
    }

    /// In a lab with quorums, `choose availability` makes them one server, and `mode CP` a majority.
    fn cap_choice(&self, statement: &str) -> Option<Result<Action, Problem>> {
        let (info, cast) = (self.scope.info, &self.scope.cast);
        let is_filler = |word: &str| word.is_empty() || is_listed("set|use|choose|prefer|switch|to|mode|store", word);
        let mut words = statement.split([' ', '=']).filter(|word| !is_filler(word));
        let size = match words.next()?.to_lowercase().as_str() {
            "ap" | "availability" => 1,
            "cp" | "consistency" => cast.servers().count() as u64 / 2 + 1,
            _ => return None,
        };

        let quorums = info.params.iter().filter(|param| info.scenario.majorities.contains(&param.key));
        let settings: Vec<_> = quorums.map(|param| (param, Setting::number(size))).collect();
        (!settings.is_empty() && words.next().is_none_or(|word| word == "over")).then_some(Ok(Action::Set(settings)))
    }

    /// Where a write is an event, because clients write by themselves, `Alice writes x=1` waits for hers.
    fn automatic_write(&self, statement: &str) -> Option<Result<Action, Problem>> {
        let (claims, cast) = (ClaimReader::for_wait(self.scope), &self.scope.cast);
        claims.event_word("write")?;
        let writer = splits(statement, " ").into_iter().find_map(|(before, rest)| {
            let is_passive = after_verb(statement, "write").is_some();
            cast.named(if is_passive { rest } else { after_verb(rest, "write").and(Some(before))? })
        })?;
        Some(claims.read(&format!("{} writes", cast.unique_name(writer))).map(Action::WaitFor))
    }

    /// `Tokyo crashes`, `Alice writes x=1`. It is `None` if the rest begins with no verb.
    fn with_subject(&self, subject: &str, rest: &str) -> Option<Result<Action, Problem>> {
        let request = match self.scope.find(subject) {
            Ok(node) => operation::read(self.scope, Some(&node), rest),
            // In a lab without clients, the request comes from outside.
            Err(_) if means("client|user", subject) => operation::read(self.scope, None, rest),
            Err(problem) => operation::read(self.scope, None, rest).map(|_| Err(problem)),
        };
        let common = find_verb(rest)
            .filter(|(verb, rest)| !is_listed("say|wait|set", verb) && (*verb != "add" || rest.is_empty()));
        let common = common.map(|(verb, rest)| self.common(verb, format!("{subject} {rest}").trim_end()));
        match common {
            Some(Ok(Action::Elect(_))) if matches!(request, Some(Ok(_))) => request,
            common => choose(request, common),
        }
    }

    fn common(&self, verb: &str, text: &str) -> Result<Action, Problem> {
        let scope = self.scope;
        let links = |text: &str| nodes::links(scope, text);
        let missing_time = || Problem::new("a time is missing");
        Ok(match verb {
            "crash" => Action::Crash(nodes::picked(scope, text)?),
            "pause" => Action::Pause(nodes::picked(scope, text)?),
            "restart" => Action::Restart(nodes::list(scope, text)?),
            "recover" => recover(nodes::list(scope, text)?),
            "resume" => Action::Resume(nodes::list(scope, text)?),
            "isolate" if text.contains(" from ") => Action::Cut(links(text)?),
            "isolate" => Action::Isolate(nodes::picked(scope, text)?),
            "split" => nodes::split(scope, text)?,
            "cut" => Action::Cut(links(text.strip_suffix(" off").unwrap_or(text))?),
            "slow" => match trailing_duration(text) {
                Some((text, us)) => Action::Slow(links(text)?, us.try_into().map_err(|_| missing_time())?),
                None => Action::Slow(links(text)?, usual_latency_us(scope)),
            },
            "heal" | "rejoin"
                if skip(skip(text, &["the"]), &["all", "everything", "network", "partition"]).is_empty() =>
            {
                Action::Heal(None)
            }
            "heal" | "rejoin" => match links(text)? {
                Links { from, to: None, .. } if verb == "rejoin" => Action::Recover {
                    otherwise: Box::new(Action::Heal(Some(Links::around(from.clone())))),
                    nodes: from,
                },
                links => Action::Heal(Some(links)),
            },
            "clock" => {
                let (node, offset_us) = trailing_duration(text).ok_or_else(missing_time)?;
                Action::Clock(scope.find(node)?, offset_us)
            }
            "set" => Action::Set(settings::list(scope.info, text)?),
            "elect" => {
                // `make A the leader`
                let with_role = splits(text, " ")
                    .into_iter()
                    .find(|(_, role)| means("leader|primary|new leader", skip(role, &["as"])));
                Action::Elect(scope.find(text).or_else(|problem| scope.find(with_role.ok_or(problem)?.0))?)
            }
            "add" if text.contains('=') || [" to ", " on "].iter().any(|word| text.contains(word)) => {
                return Err(Problem::new("`add` takes only the name of a new server"));
            }
            "add" => Action::Add(vec![unquoted(skip(text, &["server", "node"])).to_owned()], None),
            "remove" => Action::Remove(scope.find(text)?.into()),
            "wait" => self.wait(skip(text, &["for", "until"]))?,
            _ => Action::Say(unquoted(text).to_owned()),
        })
    }

    fn wait(&self, text: &str) -> Result<Action, Problem> {
        let rounds = text.trim_end_matches('s').strip_suffix(" round").and_then(words::count);
        let rounds_us = rounds.map(|count| self.scope.info.scenario.round_us.saturating_mul(count as u64));
        if let Some(length_us) = words::duration(text).or(rounds_us.filter(|&us| us > 0)) {
            return Ok(Action::Wait(length_us));
        }
        if text.is_empty() {
            return Ok(Action::Settle);
        }

        let claim = ClaimReader::for_wait(self.scope).read(text);
        match claim {
            Ok(Claim::Agree(_)) => claim.map(Action::WaitFor),
            _ if is_listed(CALM, skip(text, &["the"])) => Ok(Action::WaitFor(Claim::Calm)),
            claim => claim.map(Action::WaitFor),
        }
    }

    /// The first reading of several actions in which all are valid.
    fn compound(&self, statement: &str) -> Option<Action> {
        let all = |lines: Vec<String>| {
            lines.iter().map(|line| self.single(line).ok()).collect::<Option<_>>().map(Action::sequence)
        };
        let pairs = |words: &[&str]| words.iter().flat_map(|word| splits(statement, word)).collect::<Vec<_>>();
        let before = |(action, event): (&str, &str)| {
            let claim = ClaimReader::for_wait(self.scope).read(event).ok()?;
            Some(Action::Before(Box::new(self.single(action).ok()?), claim))
        };

        let delayed = pairs(&[" after ", " when ", " once "])
            .into_iter()
            .map(|(action, time)| vec![format!("wait {time}"), action.to_owned()]);
        let with =
            pairs(&[" with "]).into_iter().map(|(action, settings)| vec![format!("set {settings}"), action.to_owned()]);
        let joined = pairs(&[", then ", " and then ", " then ", " and ", ","])
            .into_iter()
            .map(|(first, second)| vec![first.to_owned(), second.to_owned()]);
        let mut others =
            with.chain(joined).chain(self.for_each_value(statement)).chain(self.for_each_source(statement));
        delayed
            .into_iter()
            .find_map(all)
            .or_else(|| pairs(&[" before "]).into_iter().find_map(before))
            .or_else(|| others.find_map(all))
    }

    /// `write x=1, y=2 to A`
    fn for_each_value(&self, statement: &str) -> Option<Vec<String>> {
        let (verb, rest) = statement.split_at(statement.split_once('=')?.0.trim_end().rfind(' ')?);
        let (list, target) = operation::split_target(self.scope, rest.trim(), false).ok()?;
        let target = target.map(|node| format!(" to {}", print::node(&node, &self.scope.cast))).unwrap_or_default();
        let list = list.replace(" and ", ",");
        let items = words::items(&list);
        (items.len() > 1 && items.iter().all(|item| item.contains('=')))
            .then(|| items.iter().map(|item| format!("{verb} {item}{target}")).collect())
    }

    /// `read x from B, C`
    fn for_each_source(&self, statement: &str) -> Option<Vec<String>> {
        let (request, list) = splits(statement, " from ").pop()?;
        let cast = &self.scope.cast;
        let sources: Vec<String> = match nodes::list(self.scope, list).ok()? {
            Nodes::List(nodes) => nodes.iter().map(|node| print::node(node, cast)).collect(),
            group => cast
                .select(&group, &|node| cast.find(node))
                .ok()?
                .iter()
                .map(|&node| cast.unique_name(node).to_owned())
                .collect(),
        };
        Some(sources.iter().map(|source| format!("{request} from {source}")).collect())
    }
}

/// The canonical word for the verb at the start of a text, and the rest.
pub(super) fn find_verb(text: &str) -> Option<(&'static str, &str)> {
    VERBS.iter().find_map(|verbs| Some((words::first(verbs), after_verbs(text, verbs)?)))
}
