//! Gives a run as many nodes as a line lists, and their names.

use lab::input::params::{ParamInfo, Setting};
use session::custom_names::CustomNames;
use session::run::Run;

use super::scope::settled_session;
use crate::parse::syntax::List;
use crate::parse::token::{TokenKind, Words, locate, text};
use crate::problem::Problem;
use crate::story::cast::{Cast, Member};
use crate::words::{self, is_listed, kebab};

/// The nodes that a list is about.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Group {
    Servers,
    Clients,
    /// Those of one of the lab's [`kinds`].
    Role(String),
}

#[derive(Clone, Debug)]
pub enum Members {
    Count(usize),
    Names(Vec<String>),
}

#[derive(Clone, Debug)]
pub struct NodeList {
    pub line: u32,
    pub group: Group,
    pub members: Members,
    /// Whether these are the participants of a Mermaid diagram.
    pub is_diagram: bool,
}

impl Group {
    pub fn plural(&self) -> String {
        match self {
            Self::Servers => "servers".to_owned(),
            Self::Clients => "clients".to_owned(),
            Self::Role(kind) => plural(kind),
        }
    }

    fn has(&self, member: &Member) -> bool {
        match self {
            Self::Servers => member.takes_name,
            Self::Clients => member.is_client || member.role == "client",
            Self::Role(kind) => kinds_of(member).contains(kind),
        }
    }

    fn members(&self, run: &Run) -> Result<Vec<Member>, Problem> {
        let cast = if matches!(self, Self::Role(_)) { unnamed_cast(run)? } else { Cast::of(run)? };
        Ok(cast.members.into_iter().filter(|it| self.has(it)).collect())
    }
}

pub fn plural(noun: &str) -> String {
    words::third_person(&noun.replace(' ', "\u{a0}")).replace('\u{a0}', " ")
}

/// The nodes of a run, with the lab's own names. A role that changes during start-up, as in an election, is cleared.
pub fn unnamed_cast(run: &Run) -> Result<Cast, Problem> {
    let run = Run { custom_names: CustomNames::default(), ..run.clone() };
    let (mut cast, stage) = (Cast::of(&run)?, settled_session(&run)?.stage());
    let has_changed = |member: &Member| {
        stage.nodes.iter().any(|it| it.id == member.id && !it.role.eq_ignore_ascii_case(&member.role))
    };

    let has_elections = cast.members.iter().any(|it| it.takes_name && has_changed(it));
    for member in &mut cast.members {
        let is_electable = member.takes_name && has_elections;
        if is_electable || has_changed(member) {
            member.role.clear();
        }
    }
    Ok(cast)
}

/// The kinds of a node: its permanent role, and the lab's name for it without a number. `Broker 2` is a `broker`.
pub fn kinds_of(member: &Member) -> Vec<String> {
    let stem = member.name.rsplit_once(' ').filter(|(_, last)| is_index(last)).map(|(stem, _)| stem);
    let is_infrastructure = !member.takes_name && !member.is_client && member.name != member.id;
    let name = stem.or(is_infrastructure.then_some(member.name.as_str())).map(str::to_lowercase);

    let mut kinds: Vec<String> = [member.role.clone()].into_iter().chain(name).collect();
    kinds.retain(|kind| !kind.is_empty() && !is_listed("follower|candidate|node|server|client", kind));
    kinds.dedup();
    kinds
}

/// The kinds of a run's nodes, and those that a list can add.
pub fn kinds(run: &Run) -> Result<Vec<String>, Problem> {
    let mut kinds: Vec<String> = unnamed_cast(run)?.members.iter().flat_map(kinds_of).collect();
    kinds.extend(run.entry.info.scenario.optional_roles.iter().map(|&role| role.to_owned()));
    kinds.sort_unstable();
    kinds.dedup();
    Ok(kinds)
}

fn is_named(run: &Run, id: &str) -> bool {
    run.custom_names.pairs().iter().any(|(named, _)| named == id)
}

/// Sets the number of a group's nodes, and their names. It returns warnings.
pub fn arrange(run: &mut Run, list: &NodeList) -> Result<Vec<Problem>, Problem> {
    let group = &list.group;
    let is_servers = *group == Group::Servers;
    let listed = match &list.members {
        Members::Count(count) => return resize(run, list, *count, &[]).map(|()| Vec::new()),
        Members::Names(names) => names,
    };
    if let Some((_, name)) = listed.iter().enumerate().find(|&(index, name)| listed[..index].contains(name)) {
        return Err(Problem::new(format!("two nodes are called \"{name}\"")));
    }

    // The first line may repeat a name from a role's line, such as `brokers A, B`.
    let is_placed = |name: &&str| is_servers && run.custom_names.pairs().iter().any(|(_, it)| it == name);
    let mut names: Vec<&str> = listed.iter().map(String::as_str).filter(|name| !is_placed(name)).collect();
    let mut assigned = if is_servers { take_role_names(run, &mut names)? } else { Vec::new() };
    if !names.is_empty() {
        // The servers that a role's line has named count in addition to these.
        let placed = group.members(run)?.iter().filter(|it| is_servers && is_named(run, &it.id)).count();
        resize(run, list, placed + names.len(), &names)?;
    }
    let mut warnings = Vec::new();
    if is_servers {
        warnings.extend(run.number_nodes(&mut names).err().map(Problem::new));
    }

    let is_free =
        |id: &String| assigned.iter().all(|(taken, _)| taken != id) && (*group == Group::Clients || !is_named(run, id));
    let free: Vec<_> = group.members(run)?.into_iter().map(|member| member.id).filter(is_free).collect();
    if let Some(extra) = names.get(free.len()) {
        return Err(Problem::new(format!("{} has no node left for \"{extra}\"", run.entry.info.id)));
    }
    assigned.extend(free.into_iter().zip(names));
    if is_servers {
        let cast = unnamed_cast(run)?;
        for (id, name) in &assigned {
            let Some(node) = cast.with_id(id) else { continue };
            warnings.extend(misleading_name_warning(&cast, &cast[node], name, &listed[0]));
        }
    }
    for (id, name) in assigned {
        run.set_name(&id, name).map_err(|error| Problem::new(format!("\"{name}\" {}", error.problem)))?;
    }
    Ok(warnings)
}

fn name_words(name: &str) -> impl Iterator<Item = &str> {
    name.split([' ', '-', '_']).map(|word| word.trim_end_matches(char::is_numeric))
}

fn is_word_for(cast: &Cast, member: &Member, word: &str) -> bool {
    let is_fixed_name = !member.takes_name && member.is_called(word);
    is_fixed_name || cast.is_alias(member, word)
}

/// The warning for a name that may have been meant for another kind of node than `member`.
fn misleading_name_warning(cast: &Cast, member: &Member, name: &str, first_name: &str) -> Option<Problem> {
    let kinds = kinds_of(member);
    let kind = kinds.first().map_or("server", String::as_str);
    let problem = if member.id == cast.info.scenario.named_first && name != first_name {
        let word = name_words(name).find(|word| is_word_for(cast, member, word))?;
        name_words(name).find(|word| word.chars().count() > 1 && !is_word_for(cast, member, word))?;
        format!("\"{name}\" is the {kind}, because of the word \"{word}\"; to choose, add `{kind}: {first_name}`")
    } else {
        let others = cast.members.iter().filter(|it| member.takes_name && !it.takes_name).flat_map(kinds_of);
        let mut others = others.filter(|other| !kinds.contains(other));
        let other = others.find(|other| name_words(name).any(|word| word.eq_ignore_ascii_case(other)))?;
        format!("\"{name}\" is a {kind} here; list each kind on its own line: `{} …`", plural(&other))
    };
    Some(Problem { word: Some(name.to_owned()), ..Problem::new(problem) })
}

/// Takes the names that say which node they mean, such as "LB" or "Client", and returns them with their ids.
fn take_role_names<'a>(run: &Run, names: &mut Vec<&'a str>) -> Result<Vec<(String, &'a str)>, Problem> {
    let (cast, info) = (Cast::of(run)?, run.entry.info);
    let mut assigned: Vec<(String, &str)> = Vec::new();
    let is_free =
        |assigned: &[(String, &str)], id: &str| assigned.iter().all(|(taken, _)| taken != id) && !is_named(run, id);
    let is_resizable = info.params.iter().any(|param| param.key == info.scenario.size);
    let listed = names.clone();

    // If the line lists the caller and all of its services, a name such as `Payments` goes to the service that the lab
    // calls so. A shorter list is assigned in order, because requests go to the first service by default.
    let first = info.scenario.named_first;
    let lists_all_services =
        !is_resizable && !first.is_empty() && listed.len() > cast.members.iter().filter(|it| it.takes_name).count();
    names.retain(|name| {
        let is_meant = |it: &&Member| name_words(name).chain([*name]).any(|word| is_word_for(&cast, it, word));
        let mut free = cast.members.iter().filter(|it| is_free(&assigned, &it.id));
        let namesake =
            free.clone().find(|it| lists_all_services && *name != listed[0] && it.takes_name && it.name == *name);
        let found = namesake.or_else(|| free.find(is_meant));
        assigned.extend(found.map(|it| (it.id.clone(), *name)));
        found.is_none()
    });

    // The first of several names goes to the lab's special node, such as a coordinator.
    if !first.is_empty() && is_free(&assigned, first) && listed.len() > 1 && names.first() == listed.first() {
        assigned.push((first.to_owned(), names.remove(0)));
    }

    // With more names than servers, the first one is for the infrastructure or a client.
    if !is_resizable {
        let room = cast.members.iter().filter(|it| it.takes_name && is_free(&assigned, &it.id)).count();
        let is_auxiliary = |it: &&Member| {
            let is_plain_client = it.is_client && !it.takes_name;
            is_plain_client || info.scenario.infrastructure.contains(&it.id.as_str())
        };
        if let Some(member) = cast.members.iter().find(is_auxiliary)
            && names.len() > room
            && is_free(&assigned, &member.id)
        {
            assigned.push((member.id.clone(), names.remove(0)));
        }
    }
    Ok(assigned)
}

/// Finds the setting for a group's size, such as `replicas` for brokers, by changing each by one and counting the nodes.
pub fn size_param(run: &Run, group: &Group) -> Option<&'static ParamInfo> {
    let Group::Role(_) = group else { return None };
    let count = |run: &Run| {
        let cast = Cast::of(&Run { custom_names: CustomNames::default(), ..run.clone() }).ok()?;
        Some(cast.members.iter().filter(|it| group.has(it)).count())
    };
    let size = count(run)?;
    run.entry.info.params.iter().filter(|param| !param.live && param.kind() == "number").find(|param| {
        let value = run.settings.get(run.variant.overrides, param).low;
        let (trial_value, expected_size) = if value < param.max {
            (value + 1, Some(size + 1))
        } else {
            (value.saturating_sub(1).max(param.min), size.checked_sub(1))
        };
        let mut trial = run.clone();
        trial.settings.put(param, Setting::number(trial_value));
        count(&trial) == expected_size
    })
}

/// Gives a group `count` nodes if a setting can.
fn resize(run: &mut Run, list: &NodeList, count: usize, names: &[&str]) -> Result<(), Problem> {
    let info = run.entry.info;
    let group = &list.group;
    let noun = group.plural();
    let members = group.members(run)?;
    let size = members.len();
    let is_all_servers = match group {
        Group::Servers => true,
        Group::Clients => false,
        Group::Role(_) => {
            size > 0 && members.iter().all(|it| it.takes_name) && size == Cast::of(run)?.servers().count()
        }
    };
    let key = if is_all_servers { info.scenario.size.to_owned() } else { kebab(&noun) };
    let named = info.params.iter().find(|param| param.key == key);

    let Some(param) = named.or_else(|| if count == size { None } else { size_param(run, group) }) else {
        let fits = if names.is_empty() { count == size } else { count <= size };
        if !fits {
            return Err(Problem::new(match Cast::of(run)?.members.len() {
                1 => format!("{} runs on one machine, and its threads and workers take no names", info.id),
                _ if size == 0 => {
                    format!("with these settings, {} has no {noun}; name its nodes in the first line", info.id)
                }
                _ => format!("the number of {noun} in {} is always {size}, not {count}", info.id),
            }));
        }
        return Ok(());
    };

    // The setting may not count all of the group's nodes.
    let uncounted = (size as u64).saturating_sub(run.settings.get(run.variant.overrides, param).low);
    let (min, max) = (param.min + uncounted, param.max + uncounted);
    if !(min..=max).contains(&(count as u64)) {
        let hint = if matches!(names, [name] if name.contains(' ')) { "; separate names with commas" } else { "" };
        let (owner, noun) = if list.is_diagram { ("a diagram here", "participants") } else { (info.id, noun.as_str()) };
        return Err(Problem::new(format!("{owner} has {min} to {max} {noun}, not {count}{hint}")));
    }
    run.settings.put(param, Setting::number(count as u64 - uncounted));
    Ok(())
}

/// The names of new servers. One of several words takes quotes, unless it ends in a number or a letter: `Node 27`.
pub fn new_names(list: &List<'_>) -> Result<Vec<String>, Problem> {
    let name = |words: &Words<'_>| match words {
        [only] if only.kind == TokenKind::Quoted || !only.is(&["server", "node"]) => Ok(only.text.clone()),
        [_, .., last] if last.text.starts_with('#') => Ok(text(words)),
        [kind, name] if kind.is(&["server", "node"]) => Ok(name.text.clone()),
        [first, last] if words::count(&first.text).is_none() && !first.is(&["a", "key"]) && is_index(&last.text) => {
            Ok(text(words))
        }
        _ => {
            let problem = Problem::new("`add` takes the name of a new server, in quotes if it has several words");
            Err(locate(problem, words))
        }
    };
    list.iter().map(name).collect()
}

/// Fails if a set-up line's list of names goes on with a step.
pub fn check_list(list: &str) -> Result<(), Problem> {
    match words::split_unquoted(list, ", then ") {
        Some((_, step)) => {
            Err(Problem::new(format!("a set-up line has no further steps; give `{step}` a line of its own")))
        }
        None => Ok(()),
    }
}

fn is_index(word: &str) -> bool {
    word.parse::<u32>().is_ok() || word.chars().count() == 1
}

/// New servers that go by their ids.
pub fn unnamed(count: usize) -> Result<Vec<String>, Problem> {
    let most = lab::commands::ADDED_MAX as usize;
    if (1..=most).contains(&count) {
        Ok(vec![String::new(); count])
    } else {
        Err(Problem::new(format!("a story adds 1 to {most} servers")))
    }
}
