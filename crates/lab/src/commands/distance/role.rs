//! Tells the commands of a drag from the user's own changes to links.
//!
//! A drag is a `move`, followed at the same instant by `link` commands that each cover another direction of that node's links.
//! The page covers all of them, so a further `link` command at that instant is the user's own.

use std::ops::Range;

use sim::{Command, Map, NodeId, Set, Stamped};

/// The part that a command plays in keeping distances.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum CommandRole {
    /// It has nothing to do with distance.
    #[default]
    Own,
    /// The `move` of a drag.
    Drag,
    /// One of the `link` commands of a drag.
    Stretch,
    /// A `move` that leaves its node in place, or one of its `link` commands. They restore distances after another command.
    Upkeep,
}

impl CommandRole {
    /// Whether the command only accompanies an earlier one, so that it needs no words or mark.
    #[must_use]
    pub const fn is_implied(self) -> bool {
        matches!(self, Self::Stretch | Self::Upkeep)
    }
}

/// The drag that the next command may continue.
#[derive(Clone, Debug)]
struct OpenDrag {
    node: NodeId,
    time_us: u64,
    link_role: CommandRole,
    covered: Set<(NodeId, NodeId)>,
}

/// Assigns roles to a run's commands, in order.
#[derive(Clone, Debug, Default)]
pub(super) struct RoleScanner {
    open: Option<OpenDrag>,
    places: Map<NodeId, (i32, i32)>,
}

impl RoleScanner {
    pub fn scan<Op>(&mut self, time_us: u64, command: &Command<Op>) -> CommandRole {
        match *command {
            Command::Move { node, x, y } => self.scan_move(time_us, node, (x, y)),
            Command::Link { from, to, both, .. } => self.scan_link(time_us, &directions(from, to, both)),
            _ => {
                self.open = None;
                CommandRole::Own
            }
        }
    }

    fn scan_move(&mut self, time_us: u64, node: NodeId, place: (i32, i32)) -> CommandRole {
        let stays = self.places.insert(node, place) == Some(place);
        let link_role = if stays { CommandRole::Upkeep } else { CommandRole::Stretch };
        self.open = Some(OpenDrag { node, time_us, link_role, covered: Set::new() });
        if stays { CommandRole::Upkeep } else { CommandRole::Drag }
    }

    fn scan_link(&mut self, time_us: u64, directions: &[(NodeId, NodeId)]) -> CommandRole {
        if let Some(drag) = &mut self.open
            && drag.time_us == time_us
            && directions.iter().all(|&(from, to)| [from, to].contains(&drag.node) && drag.covered.insert((from, to)))
        {
            return drag.link_role;
        }

        self.open = None;
        CommandRole::Own
    }
}

/// The directed links that a command applies to.
pub(super) fn directions(from: NodeId, to: NodeId, both: bool) -> Vec<(NodeId, NodeId)> {
    if both { vec![(from, to), (to, from)] } else { vec![(from, to)] }
}

/// Returns the role of each of a run's commands.
pub fn roles<Op>(commands: &[Stamped<Op>]) -> Vec<CommandRole> {
    let mut scanner = RoleScanner::default();
    commands.iter().map(|stamped| scanner.scan(stamped.at_us, &stamped.command)).collect()
}

/// Returns some of a run's commands without their upkeep, unless that is all there is.
pub(crate) fn without_upkeep<Op: Clone>(commands: &[Stamped<Op>], range: Range<usize>) -> Vec<Stamped<Op>> {
    let roles = roles(&commands[..range.end]);
    let is_all_upkeep = roles[range.clone()].iter().all(|&role| role == CommandRole::Upkeep);
    let kept = range.filter(|&index| is_all_upkeep || roles[index] != CommandRole::Upkeep);
    kept.map(|index| commands[index].clone()).collect()
}
