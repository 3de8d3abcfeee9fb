//! The roles, actions and claims of one lab, as example lines.

use lab::input::params::Settings;
use session::catalog::Catalog;
use tours::TourError;

use crate::parse::read_lines;
use crate::print;
use crate::read::{scope_of, set_up, statement};
use crate::resolve::scope::Scope;
use crate::resolve::settings::changed_settings;
use crate::resolve::{naming, operation};
use crate::story::Dialect;
use crate::story::request::{Request, is_offered, op_with_id};
use crate::words::first;

/// A lab's own words in scenarios. Every lab also takes the common lines.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Reference {
    /// Set-up lines that name one kind of node.
    pub roles: Vec<String>,
    /// Its operations.
    pub actions: Vec<String>,
    /// Texts that can follow `expect` and `wait for`.
    pub claims: Vec<String>,
    /// The names of the notes in its trace, which a claim can count or wait for.
    pub events: Vec<String>,
    /// The settings with which a scenario starts, where they differ from the defaults.
    pub settings: Vec<String>,
}

impl Reference {
    /// The lists that have any lines, each after its heading.
    pub fn sections(&self) -> impl Iterator<Item = (&'static str, &[String])> {
        let all = [
            ("Starting settings", &self.settings),
            ("Roles", &self.roles),
            ("Actions", &self.actions),
            ("Claims", &self.claims),
            ("Events", &self.events),
        ];
        all.into_iter().filter(|(_, lines)| !lines.is_empty()).map(|(heading, lines)| (heading, &lines[..]))
    }
}

/// The scope of a scenario that begins with a lab's id alone.
fn plain_scope(catalog: &Catalog, lab: &str) -> Result<(Scope, session::Run), TourError> {
    let lines = read_lines(lab)?;
    let header = lines.first().ok_or_else(crate::parse::lines::empty_error)?;
    let (builder, _) =
        set_up::read(catalog, header, &[], &mut Vec::new()).map_err(|it| TourError::whole(it.message))?;
    let run = builder.setup.run;
    Ok((scope_of(&run).map_err(|problem| TourError::whole(problem.text))?, run))
}

/// An example line for each of a lab's operations, in a scenario that begins with its id alone.
///
/// # Errors
///
/// Fails if there is no such lab, or it cannot run.
pub fn example_lines(catalog: &Catalog, lab: &str) -> Result<Vec<String>, TourError> {
    let (scope, _) = plain_scope(catalog, lab)?;
    Ok(scope.info.ops.iter().map(|op| operation::example(op, &scope.cast)).collect())
}

/// Lists a lab's words.
///
/// # Errors
///
/// Fails if there is no such lab, or it cannot run.
pub fn reference(catalog: &Catalog, lab: &str) -> Result<Reference, TourError> {
    let (scope, run) = plain_scope(catalog, lab)?;
    Ok(Reference {
        roles: roles(&scope, &run),
        actions: actions(&scope),
        claims: claims(&scope),
        events: scope.notes.iter().map(|note| note.replace('-', " ")).collect(),
        settings: print::assignments(&changed_settings(&run, &Settings::default())),
    })
}

fn roles(scope: &Scope, run: &session::Run) -> Vec<String> {
    let kinds_by_member: Vec<_> = scope.cast.members.iter().map(naming::kinds_of).collect();
    let mut kinds: Vec<_> = kinds_by_member.iter().filter_map(|it| it.first().cloned()).collect();
    kinds.sort_by_key(|kind| kinds_by_member.iter().position(|it| it.contains(kind)));
    kinds.dedup();
    kinds.extend(scope.info.scenario.optional_roles.iter().map(|&role| role.to_owned()));
    let listable_kinds = naming::kinds(run).unwrap_or_default();
    kinds.retain(|kind| listable_kinds.contains(kind));

    let member_count = |kind| kinds_by_member.iter().filter(|it| it.contains(kind)).count();
    kinds.iter().filter_map(|kind| role_line(run, kind, member_count(kind))).collect()
}

/// A set-up line that names the nodes of one kind, unless there are too many.
fn role_line(run: &session::Run, kind: &str, member_count: usize) -> Option<String> {
    const NAMES: [&str; 5] = ["A", "B", "C", "D", "E"];
    let has_fixed_size = || naming::size_param(run, &naming::Group::Role(kind.to_owned())).is_none();
    match member_count {
        0 => Some(format!("{} A, B", naming::plural(kind))),
        1 if has_fixed_size() => Some(format!("{kind}: A")),
        _ => Some(format!("{} {}", naming::plural(kind), NAMES.get(..member_count)?.join(", "))),
    }
}

fn actions(scope: &Scope) -> Vec<String> {
    let (info, cast) = (scope.info, &scope.cast);
    let server = |index: usize| cast.servers().nth(index).map_or("A", |node| cast.unique_name(node));
    let (first_server, second_server) = (server(0), server(1));
    let mut lines = match scope.dialect {
        Dialect::Plain => info.ops.iter().map(|op| operation::example(op, cast)).collect(),
        Dialect::Ring => [
            "keys a, b",
            "add 12 keys",
            "look up a",
            "write a=7",
            "add 2 servers",
            "add X at 20",
            "move n1 to 100",
            "set vnodes = 32",
        ]
        .map(str::to_owned)
        .to_vec(),
        Dialect::Clocks => {
            vec![
                format!("{first_server} does a"),
                format!("{first_server} sends m1 to {second_server}"),
                format!("{second_server} receives m1"),
            ]
        }
    };

    for phrase in info.scenario.phrases.iter().filter(|phrase| is_offered(info, phrase)) {
        let verb = first(phrase.verbs);
        let needs_argument = phrase.defaults.first() == Some(&"");
        let line = match op_with_id(info, phrase.op) {
            None => format!("{verb} {}", cast.with_id(phrase.node).map_or(first_server, |node| cast.unique_name(node))),
            Some(_) if needs_argument => {
                format!("{first_server} {}", crate::words::third_person(verb))
            }
            Some(op) if op.id != verb && Request::with_verb(info, verb, None).is_some_and(|it| !it.is_fault()) => {
                verb.to_owned()
            }
            Some(_) => continue,
        };
        lines.push(line);
    }
    lines.extend(info.scenario.lines.iter().map(|(words, _)| first(words).to_owned()));
    lines.retain(|line| statement(scope, line, 0, "").is_ok());
    lines.dedup();
    lines
}

fn claims(scope: &Scope) -> Vec<String> {
    let scenario = &scope.info.scenario;
    let mut claims: Vec<String> =
        scenario.claims.iter().chain(scenario.events).map(|(words, _)| first(words).to_owned()).collect();
    claims.extend(scenario.states.iter().map(|(words, _)| format!("X is {}", first(words))));
    if scope.is_role("leader")
        && let Some(role) = scope.info.capabilities.roles.map(|roles| roles.holder)
    {
        claims.extend([format!("X is {role}"), format!("new {role}")]);
    }
    if scope.has_data {
        claims.push("X has 7".to_owned());
    }
    if scope.has_full_copies() {
        claims.push("converged".to_owned());
    }
    if scope.has_numbered_keys || scope.dialect == Dialect::Ring {
        claims.push("X owns key 7".to_owned());
    }
    if scope.dialect == Dialect::Ring {
        claims.push("holders of a are X, Y".to_owned());
    }
    claims.extend(scope.metrics.iter().filter(|id| !id.starts_with("client-")).map(|id| format!("{id} = N")));
    claims
}
