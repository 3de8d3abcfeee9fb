//! Names a run's branches for the timeline.

use serde_json::Value;
use sim::{BranchId, Command, Stamped};
use view::timeline::Branch;

use crate::runtime::state::branch_name;

/// A branch: its parent, fork time, commands and furthest simulated time.
pub struct Course {
    pub id: BranchId,
    pub parent: Option<BranchId>,
    pub at_us: u64,
    pub commands: Vec<Stamped<Value>>,
    pub explored_us: u64,
}

/// Describes all branches in id order, naming each after the command that distinguishes it.
pub fn branches(courses: &[Course], shown: BranchId, action: impl Fn(&Command<Value>) -> String) -> Vec<Branch> {
    let commands_of = |branch: BranchId| &*courses[branch.0 as usize].commands;
    let mut branches = Vec::new();
    for &Course { id, parent, at_us, ref commands, explored_us } in courses {
        // The root has no parent, so it is compared with its first child.
        let first_child = courses.iter().find(|course| course.parent == Some(id)).map(|course| course.id);
        let other = parent.or(first_child).map_or(&[][..], commands_of);
        let own = missing(commands, parent.map_or(&[], commands_of));

        branches.push(Branch {
            id: branch_name(id.0),
            parent: parent.map(|parent| branch_name(parent.0)),
            at_us,
            explored_us,
            shown: id == shown,
            name: branch_label(commands, other, parent.is_some(), &action),
            marks_us: own.into_iter().map(|stamped| stamped.at_us).collect(),
        });
    }
    branches
}

/// Labels a branch with its first command that `other` lacks. If there is none and the branch was forked from `other`,
/// uses the first command that it omits.
fn branch_label(
    here: &[Stamped<Value>],
    other: &[Stamped<Value>],
    forked_from_other: bool,
    action: impl Fn(&Command<Value>) -> String,
) -> String {
    if let Some(first) = missing(here, other).first() {
        let mut label = action(&first.command);
        if other.iter().any(|stamped| stamped.command == first.command) {
            label += &format!(" at {}.{:03} s", first.at_us / 1_000_000, first.at_us / 1_000 % 1_000);
        }
        return label;
    }

    match missing(other, here).first() {
        Some(first) if forked_from_other => format!("don’t {}", action(&first.command)),
        _ => "as it was".to_owned(),
    }
}

/// Returns the commands that are not in `others`. Both lists are in time order and usually share a prefix.
fn missing<'a>(commands: &'a [Stamped<Value>], others: &[Stamped<Value>]) -> Vec<&'a Stamped<Value>> {
    let common_prefix = commands.iter().zip(others).take_while(|(one, other)| one == other).count();
    let (commands, others) = (&commands[common_prefix..], &others[common_prefix..]);
    let known = |stamped: &Stamped<Value>| {
        let first = others.partition_point(|other| other.at_us < stamped.at_us);
        others[first..].iter().take_while(|other| other.at_us == stamped.at_us).any(|other| other == stamped)
    };
    commands.iter().filter(|stamped| !known(stamped)).collect()
}
