//! A bounded queue of calls, with a choice of queueing disciplines.

use sim::Map;

/// The order in which a queue serves calls. Ties go to the call that arrived first.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, sim::Param)]
pub enum Discipline {
    /// First in, first out.
    #[default]
    Fifo,
    /// Last in, first out. Under overload some calls are still served in time, whereas FIFO makes all of them late.
    Lifo,
    /// The call with the lowest priority number goes first.
    Priority,
    /// Earliest deadline first.
    Deadline,
}

/// A call, as its server sees it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Call<Id> {
    /// A unique id, such as a [`client::Origin`](crate::client::Origin).
    pub id: Id,
    /// The priority, where 0 is the most urgent.
    pub priority: u32,
    /// The time at which the caller stops waiting, in µs.
    pub deadline_us: u64,
}

impl<Id> Call<Id> {
    /// Creates a call with the highest priority and no deadline.
    #[must_use]
    pub const fn new(id: Id) -> Self {
        Self { id, priority: 0, deadline_us: u64::MAX }
    }
}

/// A bounded queue of waiting calls. It is meant for up to a few thousand calls.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Queue<Id> {
    discipline: Discipline,
    capacity: usize,
    /// The number of calls that have ever been queued.
    arrivals: u64,
    /// The calls, under keys that sort in the order of service.
    waiting: Map<(u64, u64), Call<Id>>,
}

impl<Id: PartialEq> Queue<Id> {
    /// Creates an empty queue that holds up to `capacity` calls.
    #[must_use]
    pub const fn new(discipline: Discipline, capacity: usize) -> Self {
        Self { discipline, capacity, arrivals: 0, waiting: Map::new() }
    }

    /// Returns the number of waiting calls.
    #[must_use]
    pub const fn len(&self) -> usize {
        self.waiting.len()
    }

    /// Returns whether no call is waiting.
    #[must_use]
    pub const fn is_empty(&self) -> bool {
        self.waiting.is_empty()
    }

    /// Iterates over the waiting calls in the order of service.
    pub fn iter(&self) -> impl Iterator<Item = &Call<Id>> {
        self.waiting.values()
    }

    /// Queues a call. Returns false if the queue is full.
    #[must_use]
    pub fn push(&mut self, call: Call<Id>) -> bool {
        if self.len() >= self.capacity {
            return false;
        }

        self.arrivals += 1;
        let key = match self.discipline {
            Discipline::Fifo => (0, self.arrivals),
            Discipline::Lifo => (0, !self.arrivals),
            Discipline::Priority => (u64::from(call.priority), self.arrivals),
            Discipline::Deadline => (call.deadline_us, self.arrivals),
        };
        self.waiting.insert(key, call);
        true
    }

    /// Removes and returns the next call.
    pub fn pop(&mut self) -> Option<Call<Id>> {
        self.waiting.pop_first().map(|(_, call)| call)
    }

    /// Removes and returns the call with this id, wherever it is in the queue.
    pub fn remove(&mut self, id: &Id) -> Option<Call<Id>> {
        self.waiting.extract_if(.., |_, call| call.id == *id).next().map(|(_, call)| call)
    }

    /// Removes and returns all calls whose deadline has passed.
    pub fn expire(&mut self, now_us: u64) -> Vec<Call<Id>> {
        self.waiting.extract_if(.., |_, call| call.deadline_us <= now_us).map(|(_, call)| call).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Creates a full queue of the calls a to e, with various priorities and deadlines.
    fn queue(discipline: Discipline) -> Queue<char> {
        let mut queue = Queue::new(discipline, 5);
        let calls = [('a', 2, 30), ('b', 1, 50), ('c', 2, 10), ('d', 0, 40), ('e', 1, 10)];
        assert!(calls.into_iter().all(|(id, priority, deadline_us)| queue.push(Call { id, priority, deadline_us })));
        queue
    }

    fn order(mut queue: Queue<char>) -> String {
        std::iter::from_fn(|| queue.pop()).map(|call| call.id).collect()
    }

    #[test]
    fn each_discipline_serves_calls_in_its_own_order() {
        let orders = [
            (Discipline::Fifo, "abcde"),
            (Discipline::Lifo, "edcba"),
            (Discipline::Priority, "dbeac"),
            (Discipline::Deadline, "ceadb"),
        ];
        for (discipline, expected) in orders {
            assert_eq!(order(queue(discipline)), expected);
        }
    }

    #[test]
    fn a_full_queue_rejects_calls_until_one_leaves() {
        let mut queue = queue(Discipline::Lifo);
        assert!(!queue.push(Call::new('f')));
        assert_eq!(queue.pop().map(|call| call.id), Some('e'));
        assert!(queue.push(Call::new('f')) && !queue.push(Call::new('g')));
        assert_eq!(order(queue), "fdcba");
    }

    #[test]
    fn removed_and_expired_calls_leave_the_queue() {
        let mut queue = queue(Discipline::Fifo);
        assert_eq!(queue.remove(&'b').map(|call| call.priority), Some(1));
        assert_eq!(queue.remove(&'b'), None);

        assert!(queue.expire(9).is_empty());
        assert_eq!(queue.expire(10).iter().map(|call| call.id).collect::<String>(), "ce");
        assert_eq!(order(queue), "ad");
    }
}
