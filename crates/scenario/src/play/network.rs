//! The link faults that a story has made, so that the end of one undoes no other.

use lab::commands::{LinkChange, LinkRef, NamedCommand};

use crate::story::cast::{Cast, MemberId};

/// The link between two nodes, or one direction of it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Link {
    from: MemberId,
    to: MemberId,
    is_one_way: bool,
}

impl Link {
    pub fn named(self, cast: &Cast) -> LinkRef {
        LinkRef { from: cast[self.from].id.clone(), to: cast[self.to].id.clone(), both: !self.is_one_way }
    }

    /// "Oslo–Paris"
    pub fn describe(self, cast: &Cast) -> String {
        format!("{}{}{}", cast[self.from].name, if self.is_one_way { "→" } else { "–" }, cast[self.to].name)
    }

    const fn both_ways(self) -> Self {
        Self { is_one_way: false, ..self }
    }

    const fn carries(self, from: MemberId, to: MemberId) -> bool {
        let is_forward = self.from == from && self.to == to;
        let is_backward = !self.is_one_way && self.from == to && self.to == from;
        is_forward || is_backward
    }

    const fn has_same_ends(self, other: Self) -> bool {
        self.both_ways().carries(other.from, other.to)
    }

    /// The same link with `new` in place of `old`, if that is one of its ends.
    const fn with_end(self, old: MemberId, new: MemberId) -> Option<Self> {
        if self.from == old {
            Some(Self { from: new, ..self })
        } else if self.to == old {
            Some(Self { to: new, ..self })
        } else {
            None
        }
    }
}

/// The links from some nodes to others.
#[derive(Clone, Debug)]
pub struct LinkSet {
    pub from: Vec<MemberId>,
    pub to: Vec<MemberId>,
    pub is_one_way: bool,
}

impl LinkSet {
    pub const fn between(from: Vec<MemberId>, to: Vec<MemberId>) -> Self {
        Self { from, to, is_one_way: false }
    }

    /// All links between some nodes and the rest.
    pub fn around(from: Vec<MemberId>, cast: &Cast) -> Self {
        let to = cast.present().filter(|node| !from.contains(node)).collect();
        Self::between(from, to)
    }

    pub fn iter(&self) -> impl Iterator<Item = Link> {
        let is_one_way = self.is_one_way;
        let all = self.from.iter().flat_map(move |&from| self.to.iter().map(move |&to| Link { from, to, is_one_way }));
        // Within one group, each link counts once.
        all.filter(|link| self.from != self.to || link.from < link.to)
    }

    /// A sentence: "The link between Oslo and Paris is cut."
    pub fn describe(&self, state: &str, cast: &Cast) -> String {
        let (from, to) = (cast.names(&self.from), cast.names(&self.to));
        let ends = |nodes| cast.each_name(nodes, |_| "").len();
        let is_one_link = self.from != self.to && ends(&self.from) == 1 && ends(&self.to) == 1;
        let count = if is_one_link { 1 } else { self.iter().count() };

        match count {
            _ if self.from == self.to => format!("All links are {state}."),
            1 if self.is_one_way => format!("The link from {from} to {to} is {state}."),
            1 => format!("The link between {from} and {to} is {state}."),
            _ if !self.is_one_way && self.from.len() + self.to.len() == cast.present().count() => {
                format!("The links of {from} are {state}.")
            }
            _ if self.is_one_way => format!("The links from {from} to {to} are {state}."),
            _ => format!("The links between {from} and {to} are {state}."),
        }
    }
}

/// The end of a fault that has a length.
#[derive(Clone, Debug)]
pub enum Repair {
    Command(NamedCommand),
    Links(FaultId),
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct FaultId(usize);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Damage {
    Cut,
    /// A cut around the link's first node.
    Isolation,
    Split,
    Slow {
        latency_us: u64,
    },
    Lossy {
        loss_ppm: u32,
    },
}

#[derive(Clone, Copy, Debug)]
struct LinkFault {
    id: FaultId,
    link: Link,
    damage: Damage,
}

impl LinkFault {
    const fn is_cut(&self) -> bool {
        !matches!(self.damage, Damage::Slow { .. } | Damage::Lossy { .. })
    }
}

#[derive(Default)]
pub struct Network {
    faults: Vec<LinkFault>,
    /// The id that links get until the next fault begins.
    current: FaultId,
}

impl Network {
    pub const fn begin_fault(&mut self) -> FaultId {
        self.current.0 += 1;
        self.current
    }

    pub fn record(&mut self, links: &LinkSet, damage: Damage) {
        self.faults.extend(links.iter().map(|link| LinkFault { id: self.current, link, damage }));
    }

    /// Extends the faults that all nodes of a site have to a server that joins it, and returns the commands for its links.
    pub fn share_faults(&mut self, server: MemberId, site: &[MemberId], cast: &Cast) -> Vec<NamedCommand> {
        let mut shared = Vec::new();
        for fault in &self.faults {
            let Some(link) = fault.link.with_end(site[0], server) else { continue };
            let mut links_of_site = site.iter().filter_map(|&node| fault.link.with_end(site[0], node));
            if links_of_site.all(|link| self.is_part_of(fault.id, link)) {
                shared.push(LinkFault { link, ..*fault });
            }
        }
        self.faults.extend(&shared);

        let command = |fault: &LinkFault| {
            if fault.is_cut() { NamedCommand::Cut(fault.link.named(cast)) } else { self.link_command(fault.link, cast) }
        };
        shared.iter().map(command).collect()
    }

    fn is_part_of(&self, id: FaultId, link: Link) -> bool {
        self.faults.iter().any(|fault| fault.id == id && fault.link == link)
    }

    pub fn forget_cuts(&mut self) {
        self.faults.retain(|fault| !fault.is_cut());
    }

    /// Whether a fault of the story is on a node's links. Another node's isolation does not count.
    pub fn affects(&self, node: MemberId) -> bool {
        self.faults.iter().any(|fault| match fault.damage {
            Damage::Isolation => fault.link.from == node,
            _ => fault.link.from == node || fault.link.to == node,
        })
    }

    /// Whether the story has slowed the messages from one node to another.
    pub fn is_slow(&self, from: MemberId, to: MemberId) -> bool {
        self.faults.iter().any(|fault| matches!(fault.damage, Damage::Slow { .. }) && fault.link.carries(from, to))
    }

    /// An isolated node that healing these links would reconnect, although they are not its own.
    pub fn bystander(&self, links: &LinkSet) -> Option<MemberId> {
        let is_healed = |it: &&LinkFault| it.damage == Damage::Isolation && links.from.contains(&it.link.to);
        self.faults.iter().filter(is_healed).map(|it| it.link.from).find(|node| !links.from.contains(node))
    }

    /// The command that gives a link all of its latency and loss.
    pub fn link_command(&self, link: Link, cast: &Cast) -> NamedCommand {
        let mut change = LinkChange::default();
        for fault in self.faults.iter().filter(|it| it.link.has_same_ends(link)) {
            match fault.damage {
                Damage::Slow { latency_us } => change.latency_us = Some((latency_us, latency_us)),
                Damage::Lossy { loss_ppm } => change.loss_ppm = Some(loss_ppm),
                Damage::Cut | Damage::Isolation | Damage::Split => {}
            }
        }
        NamedCommand::Link(link.named(cast), change)
    }

    /// Forgets the faults of some links, or of all, and returns the commands that reset the slow and lossy ones.
    pub fn heal(&mut self, links: Option<&LinkSet>, cast: &Cast) -> Vec<NamedCommand> {
        let is_healed =
            |fault: &mut LinkFault| links.is_none_or(|links| links.iter().any(|link| link.has_same_ends(fault.link)));
        let healed = self.faults.extract_if(.., is_healed).filter(|fault| !fault.is_cut());
        healed.map(|fault| NamedCommand::Link(fault.link.both_ways().named(cast), LinkChange::default())).collect()
    }

    /// Ends one fault, and returns the commands that repair the links that no other holds.
    pub fn end(&mut self, id: FaultId, cast: &Cast) -> Vec<NamedCommand> {
        let ended: Vec<_> = self.faults.extract_if(.., |fault| fault.id == id).collect();
        if ended.first().is_some_and(|it| it.damage == Damage::Split) && !self.faults.iter().any(LinkFault::is_cut) {
            return vec![NamedCommand::HealAll];
        }

        ended.iter().filter_map(|fault| self.repair_command(fault, cast)).collect()
    }

    fn repair_command(&self, ended: &LinkFault, cast: &Cast) -> Option<NamedCommand> {
        if !ended.is_cut() {
            return Some(self.link_command(ended.link.both_ways(), cast));
        }

        let Link { from, to, is_one_way } = ended.link;
        let heals_forward = !self.is_cut(from, to);
        let heals_backward = !is_one_way && !self.is_cut(to, from);
        let healed = match (heals_forward, heals_backward) {
            (true, _) => Link { from, to, is_one_way: !heals_backward },
            (false, true) => Link { from: to, to: from, is_one_way: true },
            (false, false) => return None,
        };
        Some(NamedCommand::Heal(healed.named(cast)))
    }

    fn is_cut(&self, from: MemberId, to: MemberId) -> bool {
        self.faults.iter().any(|fault| fault.is_cut() && fault.link.carries(from, to))
    }
}
