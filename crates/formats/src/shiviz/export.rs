//! Writes a run as a ShiViz log, event by event.

use algorithms::clocks::VectorClock;
use serde_json::Value;
use sim::{Map, NodeId};

use lab::input::error::{InputError, OneLine};
use session::moment::Moment;
use view::lens::space_time::ProcessChange;

/// The maximum number of events in a log. Every event's clock stays in memory, because a message
/// may stay in flight for the whole run.
pub const EVENTS_MAX: u32 = 250_000;

/// Assigns vector clocks to a run's events and formats them.
#[derive(Debug)]
pub struct Export {
    processes: Vec<String>,
    newest: Vec<VectorClock>,
    /// The current host of each process. A process that restarts with no memory becomes a new host.
    host_of: Vec<NodeId>,
    /// The clock of each step that was an event. The map is large, but new keys always go at the
    /// end.
    clock_by_step: Map<u64, VectorClock>,
}

impl Export {
    /// Starts a log for a run with these processes.
    #[must_use]
    pub fn new(processes: Vec<String>) -> Self {
        let newest = vec![VectorClock::default(); processes.len()];
        let host_of = (0..processes.len() as u32).map(NodeId).collect();
        Self { processes, newest, host_of, clock_by_step: Map::new() }
    }

    /// Formats the run's next step as two lines, or returns `None` if it is not an event of a
    /// process.
    pub fn lines(&mut self, moment: &Moment) -> Result<Option<String>, InputError> {
        if self.clock_by_step.len() >= EVENTS_MAX as usize {
            let problem = format!("the run has more than {EVENTS_MAX} events; --for ends it sooner");
            return Err(InputError::new("", problem));
        }
        let Some(index) = moment.process.map(|process| process as usize).filter(|&at| at < self.host_of.len()) else {
            return Ok(None);
        };
        if moment.process_change == ProcessChange::Replaced && !self.newest[self.host_of[index].index()].is_empty() {
            self.host_of[index] = NodeId(self.newest.len() as u32);
            self.newest.push(VectorClock::default());
            // Add enough primes to keep the name unique across any number of restarts.
            let primes =
                "′".repeat(self.processes.iter().filter(|name| name.starts_with(&self.processes[index])).count());
            self.processes.push(format!("{}{primes}", self.processes[index]));
        }
        let me = self.host_of[index];
        let clock = &mut self.newest[me.index()];
        match moment.received.as_ref().and_then(|(_, sent)| self.clock_by_step.get(sent)) {
            Some(attached) => clock.receive(me, attached),
            None => clock.tick(me),
        }
        self.clock_by_step.insert(moment.step, clock.clone());
        let name = |node: NodeId| self.processes[node.index()].as_str();
        let entries = clock.entries().map(|(node, count)| (name(node).to_owned(), Value::from(count)));
        let clock = Value::Object(entries.collect());
        let text = format!("{:.6} s: {}", moment.time_us as f64 / 1e6, OneLine(&moment.text));
        Ok(Some(format!("{text}\n{} {clock}\n", name(me))))
    }
}
