//! A message queue with leases, attempt counts and dead letters, as in RabbitMQ or SQS.
//!
//! A message is *waiting*, then *leased* to one consumer, and finally acknowledged or dead. A lease that is released or
//! expires puts the message back in publish order, so it is redelivered before any newer message. The queue reads no
//! clock and has no size limit: the caller passes the time in, and limits [`Queue::backlog`] and the number of leases.

use std::collections::VecDeque;

/// The number of dead letters that a queue keeps. Older ones are only counted.
pub const DEAD_LETTERS_KEPT: usize = 16;

/// A message in a queue.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Entry<T> {
    /// The position in publish order, from 1.
    pub id: u64,
    /// The number of times that the message has been leased.
    pub attempts: u32,
    /// The payload.
    pub body: T,
}

/// Identifies one delivery of a message, like a receipt handle in SQS.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Receipt {
    /// The message's [`Entry::id`].
    pub id: u64,
    /// The delivery's number, from 1.
    pub attempt: u32,
}

/// A message that is leased to one consumer and hidden from all others.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Lease<T, C> {
    /// The message.
    pub entry: Entry<T>,
    /// The consumer.
    pub holder: C,
    /// The time of the delivery.
    pub since_us: u64,
    /// The time from which the lease counts as expired.
    pub until_us: u64,
}

impl<T, C> Lease<T, C> {
    /// Returns the receipt of this delivery.
    pub fn receipt(&self) -> Receipt {
        Receipt { id: self.entry.id, attempt: self.entry.attempts }
    }
}

/// The fate of a message whose lease ended without an acknowledgment.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Fate {
    /// The message waits for another delivery.
    Requeued,
    /// The message has used up its attempts and is in the dead-letter queue.
    DeadLettered,
}

/// A queue of messages of type `T` for consumers identified by `C`.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Queue<T, C> {
    /// Sorted by id. Messages are leased in that order, so the requeued ones come first.
    waiting: VecDeque<Entry<T>>,
    /// In order of delivery.
    leases: Vec<Lease<T, C>>,
    dead_letters: VecDeque<Entry<T>>,
    dead_total: u64,
    /// The id of the newest message, or 0.
    last_id: u64,
}

impl<T, C> Default for Queue<T, C> {
    fn default() -> Self {
        Self { waiting: VecDeque::new(), leases: Vec::new(), dead_letters: VecDeque::new(), dead_total: 0, last_id: 0 }
    }
}

impl<T, C> Queue<T, C> {
    /// Appends a message and returns its id.
    pub fn push(&mut self, body: T) -> u64 {
        self.last_id += 1;
        self.waiting.push_back(Entry { id: self.last_id, attempts: 0, body });
        self.last_id
    }

    /// Appends a message under an id that the caller has chosen. Returns false and changes nothing unless the id is
    /// above all earlier ones.
    pub fn push_as(&mut self, id: u64, body: T) -> bool {
        let is_new = id > self.last_id;
        if is_new {
            self.last_id = id - 1;
            self.push(body);
        }
        is_new
    }

    /// Replaces the dead letters and their total with those of an earlier queue, as after a restart.
    pub fn restore_dead_letters(&mut self, kept: VecDeque<Entry<T>>, total: u64) {
        self.dead_letters = kept;
        self.dead_total = total;
    }

    /// Returns whether a message is waiting or leased.
    pub fn contains(&self, id: u64) -> bool {
        self.waiting.binary_search_by_key(&id, |entry| entry.id).is_ok()
            || self.leases.iter().any(|lease| lease.entry.id == id)
    }

    /// Leases the oldest waiting message to `holder` and counts the attempt. Returns `None` if no message is waiting.
    pub fn lease(&mut self, holder: C, now_us: u64, duration_us: u64) -> Option<&Lease<T, C>> {
        let mut entry = self.waiting.pop_front()?;
        entry.attempts = entry.attempts.saturating_add(1);
        self.leases.push(Lease { entry, holder, since_us: now_us, until_us: now_us.saturating_add(duration_us) });
        self.leases.last()
    }

    /// Deletes a message, whether it is leased or waiting: a late acknowledgment still proves that the work was done.
    /// Returns `None` if the message is already acknowledged or dead.
    pub fn ack(&mut self, id: u64) -> Option<Entry<T>> {
        if let Some(index) = self.leases.iter().position(|lease| lease.entry.id == id) {
            return Some(self.leases.remove(index).entry);
        }

        let index = self.waiting.binary_search_by_key(&id, |entry| entry.id).ok()?;
        self.waiting.remove(index)
    }

    /// Ends a lease without an acknowledgment. The message is requeued, or dead-lettered if it has had `max_attempts`.
    /// Returns `None` and changes nothing if that lease has already ended.
    pub fn release(&mut self, receipt: Receipt, max_attempts: Option<u32>) -> Option<Fate> {
        let index = self.leases.iter().position(|lease| lease.receipt() == receipt)?;
        let entry = self.leases.remove(index).entry;

        if max_attempts.is_some_and(|max| entry.attempts >= max) {
            if self.dead_letters.len() == DEAD_LETTERS_KEPT {
                self.dead_letters.pop_front();
            }
            self.dead_letters.push_back(entry);
            self.dead_total += 1;
            return Some(Fate::DeadLettered);
        }

        let index = self.waiting.partition_point(|other| other.id < entry.id);
        self.waiting.insert(index, entry);
        Some(Fate::Requeued)
    }

    /// Returns the oldest lease that has expired by `now_us`. Expiry alone does not end the lease: pass its receipt to
    /// [`Queue::release`].
    pub fn expired(&self, now_us: u64) -> Option<&Lease<T, C>> {
        self.leases.iter().find(|lease| lease.until_us <= now_us)
    }

    /// Returns the time at which the next lease expires.
    pub fn next_expiry_us(&self) -> Option<u64> {
        self.leases.iter().map(|lease| lease.until_us).min()
    }

    /// Returns the waiting messages, next to be leased first.
    pub fn waiting(&self) -> &VecDeque<Entry<T>> {
        &self.waiting
    }

    /// Counts the waiting messages that have never been delivered.
    pub fn backlog(&self) -> usize {
        self.waiting.len() - self.waiting.partition_point(|entry| entry.attempts > 0)
    }

    /// Returns the leases in force, oldest first.
    pub fn leases(&self) -> &[Lease<T, C>] {
        &self.leases
    }

    /// Counts the messages that are leased to `holder`.
    pub fn held_by(&self, holder: &C) -> usize
    where
        C: PartialEq,
    {
        self.leases.iter().filter(|lease| lease.holder == *holder).count()
    }

    /// Returns the last [`DEAD_LETTERS_KEPT`] dead letters, oldest first.
    pub fn dead_letters(&self) -> &VecDeque<Entry<T>> {
        &self.dead_letters
    }

    /// Counts all messages that were ever dead-lettered.
    pub fn dead_total(&self) -> u64 {
        self.dead_total
    }

    /// Counts the messages that are waiting or leased.
    pub fn len(&self) -> usize {
        self.waiting.len() + self.leases.len()
    }

    /// Returns whether no message is waiting or leased.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn an_expired_message_is_redelivered_before_newer_ones() {
        let mut queue = Queue::default();
        queue.push("old");
        queue.push("new");

        let first = queue.lease('a', 0, 10).unwrap().receipt();
        assert_eq!((queue.expired(9), queue.next_expiry_us()), (None, Some(10)));
        assert_eq!(queue.expired(10).map(Lease::receipt), Some(first));
        assert_eq!(queue.release(first, Some(2)), Some(Fate::Requeued));

        let second = queue.lease('b', 10, 10).unwrap().receipt();
        assert_eq!(second, Receipt { id: 1, attempt: 2 });
        assert_eq!(queue.release(first, Some(2)), None, "a stale receipt cannot end the new lease");
        assert_eq!(queue.release(second, Some(2)), Some(Fate::DeadLettered));
        assert_eq!(queue.dead_letters()[0].body, "old");
    }

    #[test]
    fn push_as_accepts_only_increasing_ids() {
        let mut queue = Queue::<(), ()>::default();
        assert_eq!([5, 5, 3, 9].map(|id| queue.push_as(id, ())), [true, false, false, true]);
        assert_eq!((queue.push(()), queue.len()), (10, 3));
    }

    #[derive(Clone, Copy, Debug, PartialEq)]
    enum State {
        Waiting,
        Leased(u8),
        Acked,
        Dead,
    }

    proptest! {
        #![proptest_config(ProptestConfig { cases: 48, failure_persistence: None, ..ProptestConfig::default() })]

        /// The model is a table with one row of state and attempts for each message ever pushed.
        #[test]
        fn random_operations_agree_with_a_table_model(
            max_attempts in 1..4u32,
            steps in prop::collection::vec((0..6u8, 0..3u8, 0..64usize), 0..200),
        ) {
            let mut queue = Queue::default();
            let mut table: Vec<(State, u32)> = Vec::new();

            for (kind, holder, pick) in steps {
                let row = pick % table.len().max(1);
                let id = row as u64 + 1;
                match (kind, table.get(row).copied()) {
                    (0, _) | (_, None) => {
                        table.push((State::Waiting, 0));
                        prop_assert_eq!(queue.push(()), table.len() as u64);
                    }
                    (1 | 2, _) => {
                        let expected = table.iter().position(|row| row.0 == State::Waiting).map(|row| {
                            table[row] = (State::Leased(holder), table[row].1 + 1);
                            Receipt { id: row as u64 + 1, attempt: table[row].1 }
                        });
                        prop_assert_eq!(queue.lease(holder, 0, 1).map(Lease::receipt), expected);
                    }
                    (3, Some((state, _))) => {
                        let is_live = matches!(state, State::Waiting | State::Leased(_));
                        prop_assert_eq!(queue.contains(id), is_live);
                        prop_assert_eq!(queue.ack(id).is_some(), is_live);
                        if is_live {
                            table[row].0 = State::Acked;
                        }
                    }
                    (_, Some((state, attempt))) => {
                        let (next, fate) = match state {
                            State::Leased(_) if attempt >= max_attempts => (State::Dead, Some(Fate::DeadLettered)),
                            State::Leased(_) => (State::Waiting, Some(Fate::Requeued)),
                            _ => (state, None),
                        };
                        table[row].0 = next;
                        prop_assert_eq!(queue.release(Receipt { id, attempt }, Some(max_attempts)), fate);
                    }
                }

                let count = |state| table.iter().filter(|row| row.0 == state).count();
                prop_assert_eq!(queue.waiting().len(), count(State::Waiting));
                prop_assert_eq!(queue.backlog(), table.iter().filter(|row| **row == (State::Waiting, 0)).count());
                prop_assert_eq!(queue.held_by(&holder), count(State::Leased(holder)));
                prop_assert_eq!(queue.dead_total(), count(State::Dead) as u64);
                prop_assert_eq!(queue.len(), table.len() - count(State::Acked) - count(State::Dead));
            }
        }

        #[test]
        fn a_full_dead_letter_queue_drops_its_oldest_message(count in 0..50u64) {
            let mut queue = Queue::default();
            for _ in 0..count {
                queue.push(());
                let receipt = queue.lease((), 0, 1).unwrap().receipt();
                queue.release(receipt, Some(1));
            }

            let kept: Vec<u64> = queue.dead_letters().iter().map(|entry| entry.id).collect();
            prop_assert_eq!(kept, (count.saturating_sub(DEAD_LETTERS_KEPT as u64) + 1..=count).collect::<Vec<_>>());
            prop_assert!(queue.is_empty());
        }
    }
}
