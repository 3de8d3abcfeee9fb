//! One combination of a seed, a leader and a fault, and the run that shows it.

use lab::InputError;
use lab::commands::{NamedCommand, NamedOp};
use lab::info::scenario::FactsOf;
use lab::input::sites::{ProgressOf, SiteFault, Sites};
use session::{Run, Session};
use sim::NodeId;

/// The interval at which a run is looked at, in µs.
const POLL_US: u64 = 25_000;

/// The longest wait for a leader, in multiples of a client's usual wait.
const ELECTION_WAITS_MAX: u64 = 20;

/// A fault that the table tries.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fault {
    None,
    Server(NodeId),
    Site(usize),
    Link(usize, usize),
}

impl Fault {
    /// The servers that the fault takes.
    pub(super) fn lost_servers(self, sites: &Sites) -> Vec<NodeId> {
        match self {
            Self::None | Self::Link(..) => Vec::new(),
            Self::Server(server) => vec![server],
            Self::Site(site) => sites.list()[site].servers.clone(),
        }
    }

    /// Applies the fault now.
    pub fn apply(self, session: &mut Session) -> Result<(), InputError> {
        match self {
            Self::None => Ok(()),
            Self::Server(server) => session.crash_abruptly(server),
            Self::Site(site) => session.apply_site_faults(&[SiteFault::Crash(site)]),
            Self::Link(a, b) => session.apply_site_faults(&[SiteFault::Cut(a, b)]),
        }
    }
}

/// The circumstances of one trial.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Case {
    pub seed: u64,
    pub leader: Option<NodeId>,
    pub fault: Fault,
}

impl Case {
    /// Plays a run's cluster with this seed until it has this leader, and is ready for the fault.
    pub fn prepare(self, run: &Run) -> Result<Session, InputError> {
        let mut session = Run { seed: self.seed, commands: Vec::new(), end: None, ..run.clone() }.open()?;
        session.go_to_opening();
        if let Some(leader) = self.leader {
            make_leader(&mut session, leader)?;
        }
        Ok(session)
    }
}

/// The longest that a healthy cluster keeps a client waiting, in µs.
fn usual_us(session: &Session) -> u64 {
    session.ask(&ProgressOf(session.sites().client(0))).unwrap_or_default().usual_us.max(POLL_US)
}

fn id_of(session: &Session, node: NodeId) -> String {
    session.run_as_opened().names().of(node).to_owned()
}

pub(super) fn leader_of(session: &Session) -> Option<NodeId> {
    let mut servers = (0..session.sites().server_count() as u32).map(NodeId);
    servers.find(|&server| session.ask(&FactsOf(server)).is_some_and(|facts| facts.role == "leader"))
}

/// Waits for a leader, and has it hand over. A cluster that cannot elect one is left as it is.
fn make_leader(session: &mut Session, wanted: NodeId) -> Result<(), InputError> {
    let usual_us = usual_us(session);
    let end_us = session.time_us() + ELECTION_WAITS_MAX * usual_us;
    let mut next_transfer_us = 0;

    while session.time_us() < end_us {
        match leader_of(session) {
            Some(leader) if leader == wanted => break,
            Some(leader) if session.time_us() >= next_transfer_us => {
                let op = NamedOp::new("transfer").text(&id_of(session, wanted));
                session.execute(&NamedCommand::Request { node: id_of(session, leader), op })?;
                next_transfer_us = session.time_us() + usual_us;
            }
            _ => session.seek(session.time_us() + POLL_US),
        }
    }
    // The followers learn of it.
    session.seek(session.time_us() + usual_us / 2);
    Ok(())
}
