//! The button that repairs a fault.

use sim::DiskMode;

use super::Explanation;
use crate::clients::Cause;
use crate::cmd::{self, LabCommand};

/// Adds a button that repairs the first of some faults that has a repair.
#[must_use]
pub fn offer_repair(explanation: Explanation, causes: &[Cause]) -> Explanation {
    match causes.iter().find_map(|&cause| repair(cause)) {
        Some((label, command)) => explanation.offer(label, vec![command]),
        None => explanation,
    }
}

fn repair(cause: Cause) -> Option<(&'static str, LabCommand)> {
    Some(match cause {
        Cause::Down(node) => ("Restart", cmd::restart(node)),
        Cause::Paused(node) => ("Resume", cmd::resume(node)),
        Cause::DiskFull(node) | Cause::DiskSlow(node) => ("Repair the disk", cmd::disk(node, DiskMode::Normal)),
        Cause::Cut(..) => ("Heal", cmd::heal_all()),
        Cause::Held(from, to) => ("Release", cmd::release(from, to)),
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use serde_json::Value;
    use sim::{Command, NodeId};

    use super::*;
    use crate::commands::builders::Resolver;
    use crate::facts::NextAction;
    use crate::input::names::Names;

    const N1: NodeId = NodeId(0);
    const N2: NodeId = NodeId(1);

    /// The label and the commands of the button for some faults.
    fn button(causes: &[Cause]) -> Option<(&'static str, Vec<Command<Value>>)> {
        let step = offer_repair(Explanation::new("Nothing works.", ""), causes).next_step?;
        let NextAction::Commands(commands) = step.action else { panic!("expected commands, found a replay") };

        let names = Names::from(check::Names::servers(2));
        let resolver = Resolver::new(&[], &names);
        Some((step.label, commands.iter().map(|command| command.resolve(&resolver).unwrap()).collect()))
    }

    #[test]
    fn the_button_repairs_the_first_fault_that_has_a_repair() {
        let causes = [Cause::Removed(N1), Cause::Down(N2), Cause::Cut(N1, N2)];
        assert_eq!(button(&causes), Some(("Restart", vec![Command::Restart(N2)])));
        assert_eq!(button(&causes[2..]), Some(("Heal", vec![Command::HealAll])));
    }

    #[test]
    fn faults_without_a_repair_get_no_button() {
        assert_eq!(button(&[Cause::Removed(N1), Cause::Lossy(N1, N2)]), None);
    }
}
