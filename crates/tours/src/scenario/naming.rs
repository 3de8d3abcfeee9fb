//! Gives a run as many nodes as a line lists, and their names.

use lab::params::Setting;
use session::run::Run;

use super::cast::{Cast, Member};
use super::phrase;
use super::problem::Problem;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Group {
    Servers,
    Clients,
}

impl Group {
    fn has(self, member: &Member) -> bool {
        match self {
            Self::Servers => member.takes_name,
            Self::Clients => member.is_client || member.role == "client",
        }
    }

    fn ids(self, run: &Run) -> Result<Vec<String>, Problem> {
        Ok(Cast::of(run)?.members.into_iter().filter(|it| self.has(it)).map(|it| it.id).collect())
    }
}

/// Sets the number of a group's nodes, and their names. `list` is a number or a list of names. It may return a warning.
pub(super) fn arrange(run: &mut Run, group: Group, list: &str) -> Result<Option<String>, Problem> {
    let (first_word, noun) = list.split_once(' ').unwrap_or((list, ""));
    if let Some(count) = first_word.parse::<usize>().ok().filter(|_| !noun.contains([',', '>'])) {
        return resize(run, group, count, &[]).map(|()| None);
    }
    let list = list.replace("->", ",");
    let mut names = phrase::items(&list);
    if let Some((_, name)) = names.iter().enumerate().find(|&(index, name)| names[..index].contains(name)) {
        return Err(Problem::new(format!("two nodes are called \"{name}\"")));
    }
    let mut given = if group == Group::Servers { take_special(run, &mut names)? } else { Vec::new() };
    if !names.is_empty() {
        resize(run, group, names.len(), &names)?;
    }
    let warning = if group == Group::Servers { run.number_nodes(&mut names).err() } else { None };

    let free: Vec<_> = group.ids(run)?.into_iter().filter(|id| given.iter().all(|(taken, _)| taken != id)).collect();
    if let Some(extra) = names.get(free.len()) {
        return Err(Problem::new(format!("{} has no node left for \"{extra}\"", run.entry.info.id)));
    }
    given.extend(free.into_iter().zip(names));
    for (id, name) in given {
        run.set_name(&id, name).map_err(|error| Problem::new(format!("\"{name}\" {}", error.problem)))?;
    }
    Ok(warning)
}

/// Takes the names that say which node they mean, such as "LB" or "Client", and returns them with their ids.
fn take_special<'a>(run: &Run, names: &mut Vec<&'a str>) -> Result<Vec<(String, &'a str)>, Problem> {
    let (cast, info) = (Cast::of(run)?, run.entry.info);
    let mut given: Vec<(String, &str)> = Vec::new();
    let is_free = |given: &[(String, &str)], id: &str| given.iter().all(|(taken, _)| taken != id);
    let is_resizable = info.params.iter().any(|param| param.key == info.scenario.size);
    let all = names.clone();
    // In a list of all of a caller's services, the lab's own name for one is that service. A shorter list begins with
    // the first, to which requests go by default.
    let first = info.scenario.named_first;
    let lists_all_services =
        !is_resizable && !first.is_empty() && all.len() > cast.members.iter().filter(|it| it.takes_name).count();
    names.retain(|name| {
        let words = || name.split([' ', '-', '_']).map(|word| word.trim_end_matches(char::is_numeric)).chain([*name]);
        let is_meant =
            |it: &&Member| words().any(|word| cast.is_alias(it, word) || !it.takes_name && it.is_called(word));
        let mut free = cast.members.iter().filter(|it| is_free(&given, &it.id));
        let own = free.clone().find(|it| lists_all_services && *name != all[0] && it.takes_name && it.name == *name);
        let found = own.or_else(|| free.find(is_meant));
        given.extend(found.map(|it| (it.id.clone(), *name)));
        found.is_none()
    });
    if !first.is_empty() && is_free(&given, first) && all.len() > 1 && names.first() == all.first() {
        given.push((first.to_owned(), names.remove(0)));
    }
    // With more names than servers, the first ones are for the infrastructure or a client.
    if !is_resizable {
        let room = cast.members.iter().filter(|it| it.takes_name && is_free(&given, &it.id)).count();
        let others = cast
            .members
            .iter()
            .filter(|it| info.scenario.infrastructure.contains(&it.id.as_str()) || it.is_client && !it.takes_name);
        for member in others.take(1) {
            if names.len() > room && is_free(&given, &member.id) {
                given.push((member.id.clone(), names.remove(0)));
            }
        }
    }
    Ok(given)
}

/// Gives a group `count` nodes if a setting can.
fn resize(run: &mut Run, group: Group, count: usize, names: &[&str]) -> Result<(), Problem> {
    let (info, size) = (run.entry.info, group.ids(run)?.len());
    let (noun, key) = match group {
        Group::Servers => ("servers", info.scenario.size),
        Group::Clients => ("clients", "clients"),
    };
    let Some(param) = info.params.iter().find(|param| param.key == key) else {
        if count > size || names.is_empty() && count != size {
            return Err(Problem::new(format!("{} always has {size} {noun}, not {count}", info.id)));
        }
        return Ok(());
    };
    let fixed = (size as u64).saturating_sub(run.settings.get(run.variant.overrides, param).low);
    let (min, max) = (param.min + fixed, param.max + fixed);
    if !(min..=max).contains(&(count as u64)) {
        let hint = if matches!(names, [name] if name.contains(' ')) { "; separate names with commas" } else { "" };
        return Err(Problem::new(format!("{} has {min} to {max} {noun}, not {count}{hint}", info.id)));
    }
    run.settings.put(param, Setting::number(count as u64 - fixed));
    Ok(())
}
