//! A consumer joins its group, and then loops: fetch, process, commit.

use std::collections::VecDeque;

use sim::{Actor, Disk, Fx, Map, Named, NodeId, RequestId, bug};

use super::controller::LeaderCache;
use super::messages::{Commit, Delivery, WRONG_NODE};
use super::{Msg, Node, Note, Op, Timer, first_number};
use algorithms::log::{Offsets, Partition};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Named)]
pub(super) enum State {
    #[default]
    Left,
    Joining,
    Fetching,
    Working,
    Committing,
    /// It has left the group, but the application is still working on its batch.
    Evicted,
}

#[derive(Clone, Debug, Default, Hash)]
pub(super) struct Consumer {
    pub state: State,
    pub generation: u64,
    /// The next offset to process in each assigned partition. A crash loses these.
    pub positions: Offsets,
    /// The number of messages that were processed since each partition's last commit.
    uncommitted: Map<Partition, u32>,
    fetched: VecDeque<Delivery>,
    /// The latest commit, kept for retries.
    commit: Commit,
    /// The number of the latest join, leave or fetch request.
    request: u64,
    pub leader: LeaderCache,
}

impl Actor<Node> for Consumer {
    fn boot(_: &Disk<Node>, fx: &mut Fx<'_, Node>) -> Self {
        let mut consumer = Self { request: first_number(fx), ..Self::default() };
        consumer.join(fx);
        consumer
    }

    fn on_message(&mut self, _: NodeId, msg: Msg, fx: &mut Fx<'_, Node>) {
        match (self.state, msg) {
            (State::Joining, Msg::Assign { request, generation, offsets }) if request == self.request => {
                // Resume at the group's committed offsets, whatever the previous owner did after them.
                (self.generation, self.positions) = (generation, offsets);
                fx.note(Note::Assigned(self.positions.len() as u32));
                fx.set_timer(Timer::Heartbeat, fx.config().heartbeat_us());
                self.poll(fx);
            }
            (State::Fetching, Msg::Records { request, deliveries }) if request == self.request => {
                self.fetched = deliveries.into();
                self.reset_poll_deadline(fx);
                if bug!(fx, commits_before_work) {
                    // The offsets now claim work that has not been done.
                    let offsets = self.fetched.iter().map(|it| (it.partition, it.offset + 1)).collect();
                    return self.commit(offsets, fx);
                }
                self.poll(fx);
            }
            (State::Committing, Msg::Committed(commit)) if commit == self.commit => self.poll(fx),
            (State::Evicted, Msg::Rejoin { .. }) => {}
            (_, Msg::Rejoin { generation, .. }) if self.is_member() && generation == self.generation => self.join(fx),
            (_, Msg::Metadata(leadership)) => self.leader.update(&leadership),
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, fx: &mut Fx<'_, Node>) {
        match timer {
            Timer::Work => self.finish_message(fx),
            Timer::PollDeadline => self.evict(fx),
            // Heartbeats come from a background thread, so they go on however slow the work is.
            Timer::Heartbeat => {
                fx.send(fx.config().coordinator(), Msg::Heartbeat { generation: self.generation });
                fx.set_timer(Timer::Heartbeat, fx.config().heartbeat_us());
            }
            _ => {
                self.leader.refresh(fx);
                self.send_request(fx);
            }
        }
    }

    fn on_request(&mut self, id: RequestId, op: Op, fx: &mut Fx<'_, Node>) {
        match (op, self.state) {
            (Op::Join, State::Left) => self.join(fx),
            (Op::Join, _) => fx.note(Note::Ignored("it has already joined")),
            (Op::Leave, State::Left) => fx.note(Note::Ignored("it has already left")),
            (Op::Leave, _) => self.leave(fx),
            _ => fx.note(Note::Ignored(WRONG_NODE)),
        }
        fx.reply(id, ());
    }
}

impl Consumer {
    /// Tests whether the consumer believes that it belongs to the current generation.
    pub const fn is_member(&self) -> bool {
        !matches!(self.state, State::Left | State::Joining)
    }

    /// Starts on the next fetched message, or fetches more.
    fn poll(&mut self, fx: &mut Fx<'_, Node>) {
        if self.is_between_batches(fx) {
            self.reset_poll_deadline(fx);
        }
        if self.fetched.is_empty() {
            self.request += 1;
            self.state = State::Fetching;
            self.send_request(fx);
        } else {
            self.state = State::Working;
            fx.cancel_timer(Timer::Retry);
            fx.set_timer(Timer::Work, fx.config().work_us);
        }
    }

    /// The application gets the fetched messages in batches of at most `max_poll_records`, one batch per poll.
    fn is_between_batches(&self, fx: &Fx<'_, Node>) -> bool {
        self.fetched.len().is_multiple_of(fx.config().max_poll_records as usize)
    }

    /// Starts the time for the next batch. Waiting for a fetch counts as polling.
    fn reset_poll_deadline(&self, fx: &mut Fx<'_, Node>) {
        match fx.config().max_poll_interval_us {
            0 => {}
            _ if self.fetched.is_empty() => fx.cancel_timer(Timer::PollDeadline),
            interval_us => fx.set_timer(Timer::PollDeadline, interval_us),
        }
    }

    /// The background thread gives up on the application, and leaves the group without a commit.
    fn evict(&mut self, fx: &mut Fx<'_, Node>) {
        fx.note(Note::Evicted);
        fx.send(fx.config().coordinator(), Msg::Leave { request: self.request, commit: Commit::default() });
        fx.cancel_timer(Timer::Heartbeat);
        fx.cancel_timer(Timer::Retry);
        if std::mem::replace(&mut self.state, State::Evicted) == State::Committing {
            self.continue_evicted(fx);
        }
    }

    /// Nothing interrupts the application. It finishes its batch, and rejoins with its next poll.
    fn continue_evicted(&mut self, fx: &mut Fx<'_, Node>) {
        if self.is_between_batches(fx) {
            fx.note(Note::CommitFailed);
            self.positions.clear();
            self.join(fx);
        } else {
            fx.set_timer(Timer::Work, fx.config().work_us);
        }
    }

    fn finish_message(&mut self, fx: &mut Fx<'_, Node>) {
        let Some(delivery) = self.fetched.pop_front() else { return };
        let Delivery { partition, offset, .. } = delivery;
        fx.note(Note::Processed { delivery, generation: self.generation });
        if self.state == State::Evicted {
            return self.continue_evicted(fx);
        }
        self.positions.insert(partition, offset + 1);
        let uncommitted = self.uncommitted.entry(partition).or_default();
        *uncommitted += 1;
        if *uncommitted >= fx.config().commit_every {
            self.uncommitted.remove(&partition);
            self.commit(Offsets::from_iter([(partition, offset + 1)]), fx);
        } else {
            self.poll(fx);
        }
    }

    /// Commits synchronously: the loop continues once the coordinator has answered.
    fn commit(&mut self, offsets: Offsets, fx: &mut Fx<'_, Node>) {
        self.commit = Commit { generation: self.generation, offsets };
        self.state = State::Committing;
        self.send_request(fx);
    }

    fn join(&mut self, fx: &mut Fx<'_, Node>) {
        self.give_up_partitions(fx);
        self.state = State::Joining;
        self.send_request(fx);
    }

    fn leave(&mut self, fx: &mut Fx<'_, Node>) {
        self.give_up_partitions(fx);
        self.state = State::Left;
        fx.note(Note::Left);
        // If this is lost, the session expires instead.
        fx.send(fx.config().coordinator(), Msg::Leave { request: self.request, commit: self.commit.clone() });
    }

    /// Stops working. The next join or leave request carries the final commit.
    fn give_up_partitions(&mut self, fx: &mut Fx<'_, Node>) {
        if self.is_member() {
            self.commit = Commit { generation: self.generation, offsets: std::mem::take(&mut self.positions) };
        }
        self.uncommitted.clear();
        self.fetched.clear();
        self.reset_poll_deadline(fx);
        self.request += 1;
        for timer in [Timer::Work, Timer::Heartbeat, Timer::Retry] {
            fx.cancel_timer(timer);
        }
    }

    /// Sends or repeats the request that the current state waits on.
    fn send_request(&self, fx: &mut Fx<'_, Node>) {
        let (request, coordinator) = (self.request, fx.config().coordinator());
        match self.state {
            State::Joining => fx.send(coordinator, Msg::Join { request, commit: self.commit.clone() }),
            State::Committing => fx.send(coordinator, Msg::Commit(self.commit.clone())),
            State::Fetching if !self.positions.is_empty() => {
                fx.send(self.leader.node(), Msg::Fetch { request, positions: self.positions.clone() });
            }
            _ => return,
        }
        fx.set_timer(Timer::Retry, fx.config().heartbeat_us());
    }
}
