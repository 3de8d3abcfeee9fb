//! Faults and repairs of whole sites.
//!
//! A run has only ordinary commands on nodes and links. [`recognize`] finds the faults of sites among them, so that a move can be
//! named, and repeated with another placement.

use sim::{Command, LinkChange, MessageAct, MessageId, NodeId};

/// A fault or a repair of a site, or of the link between two. Sites are given by their indices.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SiteFault {
    Crash(usize),
    Restart(usize),
    Cut(usize, usize),
    Heal(usize, usize),
    /// A change of the link's latency or loss, or a reset to the sites' own latency.
    Change(usize, usize, LinkChange),
}

impl SiteFault {
    /// The fault's commands, given the nodes of each site.
    #[must_use]
    pub fn commands<Op>(self, members: &[Vec<NodeId>]) -> Vec<Command<Op>> {
        match self {
            Self::Crash(site) => members[site].iter().copied().map(Command::Crash).collect(),
            Self::Restart(site) => members[site].iter().copied().map(Command::Restart).collect(),
            Self::Cut(a, b) => vec![Command::Partition(vec![members[a].clone(), members[b].clone()])],
            Self::Heal(a, b) => {
                links(&members[a], &members[b]).map(|(from, to)| Command::Heal { from, to, both: true }).collect()
            }
            Self::Change(a, b, change) => {
                let command = |(from, to)| Command::Link { from, to, both: true, change };
                links(&members[a], &members[b]).map(command).collect()
            }
        }
    }

    /// The same fault after the sites have got new indices, unless one of its sites is gone.
    #[must_use]
    pub fn renumbered(self, new_index: &dyn Fn(usize) -> Option<usize>) -> Option<Self> {
        Some(match self {
            Self::Crash(site) => Self::Crash(new_index(site)?),
            Self::Restart(site) => Self::Restart(new_index(site)?),
            Self::Cut(a, b) => Self::Cut(new_index(a)?, new_index(b)?),
            Self::Heal(a, b) => Self::Heal(new_index(a)?, new_index(b)?),
            Self::Change(a, b, change) => Self::Change(new_index(a)?, new_index(b)?, change),
        })
    }
}

/// The commands that lose the messages in flight from nodes that have just crashed, which is the worst case for their data.
#[must_use]
pub fn losses_of_crash<Op>(crashed: &[NodeId], in_flight: Vec<MessageId>) -> Vec<Command<Op>> {
    let lost = in_flight.into_iter().filter(|id| crashed.contains(&id.from));
    lost.map(|id| Command::Message { id, act: MessageAct::Drop }).collect()
}

/// Splits the commands of one instant into the faults of whole sites, and the remaining commands.
#[must_use]
pub fn recognize<Op: Clone + PartialEq>(
    commands: &[Command<Op>],
    members: &[Vec<NodeId>],
) -> (Vec<SiteFault>, Vec<Command<Op>>) {
    let site_of = |node: &NodeId| members.iter().position(|nodes| nodes.contains(node));
    let between = |from: &NodeId, to: &NodeId| {
        site_of(from).zip(site_of(to)).filter(|(a, b)| a != b).map(|(a, b)| (a.min(b), a.max(b)))
    };

    let mut rest: Vec<Command<Op>> = commands.iter().flat_map(on_single_links).collect();
    let mut faults = Vec::new();
    let mut next = 0;
    while let Some(command) = rest.get(next).cloned() {
        let candidate = match &command {
            Command::Crash(node) => site_of(node).map(SiteFault::Crash),
            Command::Restart(node) => site_of(node).map(SiteFault::Restart),
            Command::Cut { from, to, .. } => between(from, to).map(|(a, b)| SiteFault::Cut(a, b)),
            Command::Heal { from, to, .. } => between(from, to).map(|(a, b)| SiteFault::Heal(a, b)),
            Command::Link { from, to, change, .. } => between(from, to).map(|(a, b)| SiteFault::Change(a, b, *change)),
            _ => None,
        };
        let parts = candidate.map_or_else(Vec::new, |fault| fault.commands(members));
        let parts: Vec<Command<Op>> = parts.iter().flat_map(on_single_links).collect();

        if parts.contains(&command) && parts.iter().all(|part| rest.contains(part)) {
            rest.retain(|command| !parts.contains(command));
            faults.extend(candidate);
        } else {
            next += 1;
        }
    }
    (faults, rest)
}

/// Splits a partition into cuts, and puts the lower end of a two-way link first, so that equal effects compare equal.
fn on_single_links<Op: Clone>(command: &Command<Op>) -> Vec<Command<Op>> {
    let mut command = command.clone();
    match &mut command {
        Command::Partition(groups) => {
            let mut cuts = Vec::new();
            for (index, group) in groups.iter().enumerate() {
                let others = groups[index + 1..].concat();
                cuts.extend(links(group, &others).map(|(from, to)| Command::Cut { from, to, both: true }));
            }
            return cuts;
        }
        Command::Cut { from, to, both: true }
        | Command::Heal { from, to, both: true }
        | Command::Link { from, to, both: true, .. }
            if *from > *to =>
        {
            std::mem::swap(from, to);
        }
        _ => {}
    }
    vec![command]
}

/// The links between two groups of nodes, each with its lower end first.
fn links<'a>(one: &'a [NodeId], other: &'a [NodeId]) -> impl Iterator<Item = (NodeId, NodeId)> + 'a {
    one.iter().flat_map(move |&a| other.iter().map(move |&b| (a.min(b), a.max(b))))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn members() -> Vec<Vec<NodeId>> {
        [&[0, 1, 4][..], &[2, 5], &[3, 6]].map(|nodes| nodes.iter().copied().map(NodeId).collect()).to_vec()
    }

    #[test]
    fn each_fault_is_recognized_from_its_commands() {
        let slow = LinkChange { latency_us: Some((9, 9)), ..LinkChange::default() };
        let faults = [
            SiteFault::Crash(0),
            SiteFault::Restart(2),
            SiteFault::Cut(0, 1),
            SiteFault::Heal(1, 2),
            SiteFault::Change(0, 2, slow),
        ];
        for fault in faults {
            assert_eq!(recognize(&fault.commands::<()>(&members()), &members()), (vec![fault], vec![]));
        }
    }

    #[test]
    fn a_fault_of_part_of_a_site_stays_as_it_is() {
        let commands = [0, 1].map(|node| Command::<()>::Crash(NodeId(node)));
        assert_eq!(recognize(&commands, &members()), (vec![], commands.to_vec()));
    }

    #[test]
    fn an_isolated_site_has_all_its_links_cut() {
        let all = members();
        let partition = Command::<()>::Partition(vec![all[1].clone(), [&all[0][..], &all[2]].concat()]);
        assert_eq!(recognize(&[partition], &all), (vec![SiteFault::Cut(0, 1), SiteFault::Cut(1, 2)], vec![]));
    }
}
