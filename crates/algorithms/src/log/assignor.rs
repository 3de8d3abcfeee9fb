//! Kafka's three strategies for dividing partitions among the members of a group.

use sim::{Map, NodeId, Param};

use super::Partition;

/// The owner of each partition.
pub type Assignment = Map<Partition, NodeId>;

/// A partition assignment strategy.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Param)]
pub enum Assignor {
    /// Splits each topic into consecutive blocks. The first members get the extra partitions of every topic.
    #[default]
    #[choice("Range")]
    Range,
    /// Deals out the partitions of all topics in turn.
    #[choice("Round robin")]
    RoundRobin,
    /// Starts like round robin, and then moves as few partitions as balance allows.
    #[choice("Sticky")]
    Sticky,
}

impl Assignor {
    /// Assigns sorted `partitions` to sorted `members`. Only [`Assignor::Sticky`] looks at the `previous` assignment.
    pub fn assign(self, partitions: &[Partition], members: &[NodeId], previous: &Assignment) -> Assignment {
        match self {
            _ if members.is_empty() => Assignment::new(),
            Self::Range => range(partitions, members),
            Self::RoundRobin => partitions.iter().copied().zip(members.iter().copied().cycle()).collect(),
            Self::Sticky => sticky(partitions, members, previous),
        }
    }
}

fn range(partitions: &[Partition], members: &[NodeId]) -> Assignment {
    let mut assignment = Assignment::new();
    for topic in partitions.chunk_by(|a, b| a.topic == b.topic) {
        let share = topic.len() / members.len();
        let extra = topic.len() % members.len();
        let mut unassigned = topic.iter();
        for (rank, &member) in members.iter().enumerate() {
            for &partition in unassigned.by_ref().take(share + usize::from(rank < extra)) {
                assignment.insert(partition, member);
            }
        }
    }
    assignment
}

fn sticky(partitions: &[Partition], members: &[NodeId], previous: &Assignment) -> Assignment {
    let share = partitions.len() / members.len();
    let mut extra = partitions.len() % members.len();
    let mut assignment = Assignment::new();
    let mut loads = Vec::new();

    // Each member keeps up to `share` of its previous partitions. Up to `extra` members keep one more.
    for &member in members {
        let owned = partitions.iter().filter(|partition| previous.get(*partition) == Some(&member));
        let before = assignment.len();
        for &partition in owned.take(share + usize::from(extra > 0)) {
            assignment.insert(partition, member);
        }
        let load = assignment.len() - before;
        extra -= usize::from(load > share);
        loads.push((load, member));
    }

    // Each remaining partition goes to the least loaded member.
    for partition in partitions {
        if !assignment.contains_key(partition)
            && let Some((load, member)) = loads.iter_mut().min()
        {
            assignment.insert(*partition, *member);
            *load += 1;
        }
    }
    assignment
}
