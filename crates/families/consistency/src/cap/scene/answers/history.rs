//! The recent events that the answers tell of.

use lab::prelude::*;

use super::reach::blocker;
use super::request::UserRequest;
use crate::cap::scene::customers::Incident;
use crate::cap::{Note, Site};

/// An incident and its time, in µs.
pub type TimedIncident = (Incident, u64);

#[derive(Clone, Default)]
pub struct History {
    pub(super) request: Option<UserRequest>,
    pub(super) double_sale: Option<TimedIncident>,
    pub(super) stale_read: Option<TimedIncident>,
    /// The latest timeout at a site that nothing kept from selling.
    pub(super) timeout: Option<TimedIncident>,
    /// The number of apologies since the latest command.
    pub(super) apologies: u64,
    /// The time of the latest command, in µs.
    command_us: u64,
}

impl History {
    /// Follows a step. `incident` is the one that happened at this instant, if any.
    pub fn observe(&mut self, record: &Record<Site>, world: &World<Site>, incident: Option<Incident>) {
        if let Event::Command(command) = &record.event {
            self.command_us = record.time_us;
            self.apologies = 0;
            self.timeout = None;
            self.request.take_if(|request| request.has_ended());
            if let Command::Request { node, op } = *command {
                self.request = Some(UserRequest::new(node, op, record, world));
            }
        }
        if let Some(request) = &mut self.request {
            request.observe(record, world, incident);
        }
        for note in record.notes() {
            if let Note::Apologizes(number) = note {
                self.apologies += number;
            }
        }

        // A customer who was already waiting may have lost time to a fault that has been repaired since.
        let waited_since_command = record.time_us >= self.command_us + world.config().patience_us;
        let timed = incident.map(|incident| (incident, record.time_us));
        match incident {
            Some(Incident::SoldTwice { .. } | Incident::Oversold { .. }) => self.double_sale = timed,
            Some(Incident::StaleRead { .. }) => self.stale_read = timed,
            Some(Incident::TimedOut { site, .. }) if waited_since_command && blocker(world, site).is_none() => {
                self.timeout = timed;
            }
            _ => {}
        }
    }
}
