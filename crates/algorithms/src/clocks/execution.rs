//! An execution as a graph of events. It decides happened-before by graph search, as a reference for testing clocks.

use super::Order;

/// A graph of events and their direct causal predecessors.
#[derive(Clone, Debug, Default)]
pub struct Execution {
    events: Vec<Event>,
}

#[derive(Clone, Debug)]
struct Event {
    process: u32,
    /// The preceding event of the same process.
    previous: Option<u32>,
    /// For a receive event, the event that sent the message.
    received: Option<u32>,
}

impl Execution {
    /// Appends an event to a process, and returns the event's number. For a receive event, `received` is the number of
    /// the send event.
    ///
    /// # Panics
    ///
    /// If `received` is not the number of an existing event.
    pub fn add(&mut self, process: u32, received: Option<u32>) -> u32 {
        let number = self.events.len() as u32;
        assert!(received.is_none_or(|sent| sent < number), "expected `received` to be an existing event");

        let previous = self.events.iter().rposition(|event| event.process == process).map(|index| index as u32);
        self.events.push(Event { process, previous, received });
        number
    }

    /// Returns the number of events.
    #[must_use]
    pub fn len(&self) -> usize {
        self.events.len()
    }

    /// Returns whether there are no events.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.events.is_empty()
    }

    /// Returns whether the event `first` happened before the event `second`.
    #[must_use]
    pub fn happened_before(&self, first: u32, second: u32) -> bool {
        let mut visited = vec![false; self.events.len()];
        let mut stack = vec![second];

        while let Some(number) = stack.pop() {
            let event = &self.events[number as usize];
            for predecessor in [event.previous, event.received].into_iter().flatten() {
                if predecessor == first {
                    return true;
                }
                if !std::mem::replace(&mut visited[predecessor as usize], true) {
                    stack.push(predecessor);
                }
            }
        }
        false
    }

    /// Returns the causal order of two events.
    #[must_use]
    pub fn order(&self, first: u32, second: u32) -> Order {
        if first == second {
            return Order::Equal;
        }
        match (self.happened_before(first, second), self.happened_before(second, first)) {
            (true, _) => Order::Before,
            (false, true) => Order::After,
            (false, false) => Order::Concurrent,
        }
    }
}
