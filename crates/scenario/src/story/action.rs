//! The things that a line can do. Times are in µs.

use lab::input::params::{ParamInfo, Setting};

use super::cast::{Cast, MemberId};
use super::claim::Claim;
use super::event::Event;
use super::hand::Hand;
use super::nodes::{Links, Node, Nodes};
use super::request::Request;

pub type Settings = Vec<(&'static ParamInfo, Setting)>;

#[derive(Clone, Debug)]
pub enum Action {
    Crash(Nodes),
    Pause(Nodes),
    Restart(Nodes),
    Resume(Nodes),
    /// Undoes the nodes' crash, pause or bad links. `otherwise` is the lab's own repair, for nodes that have none of these.
    Recover {
        nodes: Nodes,
        otherwise: Option<Box<Self>>,
    },
    Isolate(Nodes),
    /// With `has_rest`, the other nodes form a side of their own.
    Split {
        sides: Vec<Nodes>,
        has_rest: bool,
    },
    Cut(Links),
    Slow(Links, u64),
    /// Drops this share of the messages, in parts per million.
    Lose(Links, u64),
    /// Drops the next message from one node to another.
    DropNext(Node, Node),
    /// Without links, the whole network.
    Heal(Option<Links>),
    Clock(Node, i64),
    /// Sets a clock's rate error, in parts per million.
    Drift(Node, i64),
    Set(Settings),
    /// Settings that decide how a node will act: `fail Car`.
    Arrange {
        verb: &'static str,
        node: MemberId,
        settings: Settings,
    },
    /// A fault, and the time until it ends.
    Timed(Box<Self>, u64),
    /// An action that interrupts the previous line before a claim comes true.
    Before(Box<Self>, Claim),
    /// The same fault or repair on each of several links, at one instant: `cut A - B, C - D`.
    Together(Vec<Self>),
    /// Several actions in one step.
    Sequence(Vec<Self>),
    /// Reads a key from a node's own copy.
    Look(Node, String),
    Elect(Node),
    /// Adds servers, to the site with this index or else to the first. One with an empty name goes by its id.
    Add(Vec<String>, Option<usize>),
    Remove(Nodes),
    Request(Box<Request>),
    Event(Event),
    Ring(RingAction),
    Hand(Hand),
    Wait(u64),
    WaitFor(Claim),
    /// Waits until the run is calm.
    Settle,
    /// A caption alone.
    Say,
}

#[derive(Clone, Debug)]
pub enum RingAction {
    AddKeys(Keys),
    /// As [`Action::Add`], but a server that has left may come back.
    Add(Vec<String>, Option<usize>),
    /// The same, with the positions of each server.
    AddAt {
        names: Vec<String>,
        positions: Vec<Vec<u32>>,
        site: Option<usize>,
    },
    /// Gives servers other positions.
    Move(Vec<(Node, Vec<u32>)>),
    Remove(Nodes),
    /// A read whose subject is the key's owner, and not its value.
    LookUp(String),
    Read(String),
    Write(String, i64),
    Vnodes(usize),
}

impl RingAction {
    /// The key that it looks up, reads or writes.
    pub const fn key(&self) -> Option<&String> {
        if let Self::LookUp(key) | Self::Read(key) | Self::Write(key, _) = self { Some(key) } else { None }
    }
}

#[derive(Clone, Debug)]
pub enum Keys {
    Count(usize),
    Named(Vec<String>),
}

impl Action {
    /// Joins actions, without nesting.
    pub fn sequence(actions: Vec<Self>) -> Self {
        let mut parts: Vec<Self> = actions.iter().flat_map(Self::parts).cloned().collect();
        if parts.len() == 1 { parts.remove(0) } else { Self::Sequence(parts) }
    }

    pub fn parts(&self) -> &[Self] {
        if let Self::Sequence(parts) = self { parts } else { std::slice::from_ref(self) }
    }

    pub fn parts_mut(&mut self) -> &mut [Self] {
        if let Self::Sequence(parts) = self { parts } else { std::slice::from_mut(self) }
    }

    /// The action that stands for its kind: the first of several that happen together, or else itself.
    pub fn representative(&self) -> &Self {
        if let Self::Together(parts) = self { &parts[0] } else { self }
    }

    /// The links of a link fault or a repair, if it has one set of them.
    pub const fn links(&self) -> Option<&Links> {
        match self {
            Self::Cut(links) | Self::Slow(links, _) | Self::Lose(links, _) | Self::Heal(Some(links)) => Some(links),
            _ => None,
        }
    }

    /// Whether it consists of events of a clock exercise.
    pub fn is_event(&self) -> bool {
        self.parts().iter().all(|part| matches!(part, Self::Event(_)))
    }

    pub fn request(&self) -> Option<&Request> {
        if let Self::Request(request) = self { Some(request) } else { None }
    }

    pub const fn claim(&self) -> Option<&Claim> {
        if let Self::WaitFor(claim) | Self::Before(_, claim) = self { Some(claim) } else { None }
    }

    pub const fn settings(&self) -> Option<&Settings> {
        if let Self::Set(settings) | Self::Arrange { settings, .. } = self { Some(settings) } else { None }
    }

    /// The names of the servers that it adds.
    pub fn added(&self) -> &[String] {
        match self {
            Self::Add(names, _) | Self::Ring(RingAction::Add(names, _) | RingAction::AddAt { names, .. }) => names,
            Self::Before(action, _) => action.added(),
            _ => &[],
        }
    }

    pub fn names_an_added_server(&self) -> bool {
        self.added().iter().any(|name| !name.is_empty())
    }

    /// Registers the servers that it adds in a cast, so that later steps can name them.
    pub fn plan_servers(&self, cast: &mut Cast) {
        match self {
            Self::Add(names, site)
            | Self::Ring(RingAction::Add(names, site) | RingAction::AddAt { names, site, .. }) => {
                cast.plan_servers(names, site.unwrap_or(0))
            }
            Self::Before(action, _) => action.plan_servers(cast),
            _ => {}
        }
    }

    /// Whether it changes the nodes, the network or the settings.
    pub fn is_fault(&self) -> bool {
        match self {
            Self::Request(request) => request.is_fault(),
            Self::Ring(action) => action.key().is_none() && !matches!(action, RingAction::AddKeys(Keys::Named(_))),
            Self::Sequence(_)
            | Self::Before(..)
            | Self::Look(..)
            | Self::Event(_)
            | Self::Hand(_)
            | Self::Wait(_)
            | Self::WaitFor(_)
            | Self::Settle
            | Self::Say => false,
            _ => true,
        }
    }
}
