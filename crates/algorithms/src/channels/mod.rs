//! Tasks that communicate over channels, with select, wait groups and cancellation, as in Go.
//!
//! The [`Runtime`] holds no code. The caller implements each task as a state machine. [`Runtime::next`] returns the
//! task to resume and the reason, and the task runs until it blocks in [`Runtime::select`] or ends with
//! [`Runtime::exit`]. Handing over an item takes no time.
//!
//! ```
//! # extern crate netsplit_algorithms as algorithms;
//! use algorithms::channels::{Case, Runtime, Wake};
//!
//! let mut runtime = Runtime::new();
//! let channel = runtime.channel(0);
//! let producer = runtime.spawn();
//! let consumer = runtime.spawn();
//!
//! let mut received = None;
//! while let Some((task, wake)) = runtime.next(0) {
//!     match wake {
//!         Wake::Started if task == producer => runtime.wait(task, Case::Send(channel, 7)),
//!         Wake::Started => runtime.wait(task, Case::Receive(channel)),
//!         Wake::Received(_, item) => received = Some((task, item)),
//!         _ => runtime.exit(task),
//!     }
//! }
//! assert_eq!(received, Some((consumer, 7)));
//! ```

#[cfg(test)]
mod tests;

use std::collections::VecDeque;

/// A task's id, counted from 0 in the order of [`Runtime::spawn`]. The ready task with the lowest id runs first.
pub type TaskId = usize;

/// A channel's id.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct ChannelId(pub usize);

/// The id of a wait group: a counter on which tasks can wait until it reaches 0.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct GroupId(pub usize);

/// The id of a cancellation context. Canceling a context also cancels its descendants.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct ContextId(pub usize);

/// One case of a select: an event that a task can wait for.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Case<T> {
    /// Sends an item, once a receiver is waiting or the buffer has room.
    Send(ChannelId, T),
    /// Receives an item, once the channel has one or is closed.
    Receive(ChannelId),
    /// Waits until this time, in µs. Tasks also use it to simulate work.
    Until(u64),
    /// Waits until the group's counter is 0.
    Group(GroupId),
    /// Waits until the context is canceled.
    Cancelled(ContextId),
}

/// The reason why a task resumes.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Wake<T> {
    /// The task was just spawned.
    Started,
    /// The channel accepted the task's item.
    Sent(ChannelId),
    /// The channel is closed, so the item is returned. Go would panic.
    SendOnClosed(ChannelId, T),
    /// The task received an item.
    Received(ChannelId, T),
    /// The channel is closed and empty.
    Closed(ChannelId),
    /// The task's timer fired.
    Elapsed,
    /// The group's counter is 0.
    GroupDone(GroupId),
    /// The context was canceled.
    Cancelled(ContextId),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Task<T> {
    Ready(Wake<T>),
    Running,
    Blocked(Vec<Case<T>>),
    Exited,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Channel<T> {
    buffer: VecDeque<T>,
    capacity: usize,
    closed: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Context {
    parent: Option<ContextId>,
    cancelled: bool,
}

/// A scheduler for tasks and the events that they wait for. It never frees a task, channel, group or context, so create
/// a bounded number of them.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Runtime<T> {
    tasks: Vec<Task<T>>,
    /// The blocked tasks, longest-waiting first. This is not a `Vec`, which would hash its elements as raw bytes: the
    /// size of `usize` differs between native code and wasm.
    blocked: VecDeque<TaskId>,
    channels: Vec<Channel<T>>,
    groups: Vec<u32>,
    contexts: Vec<Context>,
    now_us: u64,
}

impl<T> Default for Runtime<T> {
    fn default() -> Self {
        Self::new()
    }
}

impl<T> Runtime<T> {
    /// Creates a runtime without tasks.
    #[must_use]
    pub const fn new() -> Self {
        Self {
            tasks: Vec::new(),
            blocked: VecDeque::new(),
            channels: Vec::new(),
            groups: Vec::new(),
            contexts: Vec::new(),
            now_us: 0,
        }
    }

    /// Creates a task that is ready to start.
    pub fn spawn(&mut self) -> TaskId {
        self.tasks.push(Task::Ready(Wake::Started));
        self.tasks.len() - 1
    }

    /// Ends a task, even if it is blocked or ready.
    pub fn exit(&mut self, task: TaskId) {
        self.blocked.retain(|&other| other != task);
        self.tasks[task] = Task::Exited;
    }

    /// Restarts a task that has exited.
    pub fn respawn(&mut self, task: TaskId) {
        if self.has_exited(task) {
            self.tasks[task] = Task::Ready(Wake::Started);
        }
    }

    /// Creates a channel. With a capacity of 0, a sender blocks until a receiver takes its item.
    pub fn channel(&mut self, capacity: usize) -> ChannelId {
        self.channels.push(Channel { buffer: VecDeque::new(), capacity, closed: false });
        ChannelId(self.channels.len() - 1)
    }

    /// Returns the number of items that a channel takes before a sender blocks.
    #[must_use]
    pub fn capacity(&self, channel: ChannelId) -> usize {
        self.channels[channel.0].capacity
    }

    /// Changes a channel's capacity. Items beyond it stay until they are received.
    pub fn resize(&mut self, channel: ChannelId, capacity: usize) {
        self.channels[channel.0].capacity = capacity;
        self.wake_blocked();
    }

    /// Closes a channel. Its buffered items can still be received.
    pub fn close(&mut self, channel: ChannelId) {
        self.channels[channel.0].closed = true;
        self.wake_blocked();
    }

    /// Creates a wait group with this count.
    pub fn group(&mut self, count: u32) -> GroupId {
        self.groups.push(count);
        GroupId(self.groups.len() - 1)
    }

    /// Adds 1 to a group's counter.
    pub fn add(&mut self, group: GroupId) {
        self.groups[group.0] += 1;
    }

    /// Subtracts 1 from a group's counter.
    pub fn done(&mut self, group: GroupId) {
        self.groups[group.0] = self.groups[group.0].saturating_sub(1);
        self.wake_blocked();
    }

    /// Creates a cancellation context.
    pub fn context(&mut self, parent: Option<ContextId>) -> ContextId {
        self.contexts.push(Context { parent, cancelled: false });
        ContextId(self.contexts.len() - 1)
    }

    /// Cancels a context. Tasks notice only if they wait on [`Case::Cancelled`] or check [`Runtime::is_cancelled`].
    pub fn cancel(&mut self, context: ContextId) {
        self.contexts[context.0].cancelled = true;
        self.wake_blocked();
    }

    /// Returns the next task to run at `now_us`. Ready tasks go first. If there are none, the earliest due timer fires,
    /// and ties go to the lowest task id.
    pub fn next(&mut self, now_us: u64) -> Option<(TaskId, Wake<T>)> {
        self.now_us = now_us;
        if !self.tasks.iter().any(|task| matches!(task, Task::Ready(_))) {
            let (_, task) = self.timers().min().filter(|&(due_us, _)| due_us <= now_us)?;
            self.unblock(task);
            self.tasks[task] = Task::Ready(Wake::Elapsed);
        }

        let task = self.tasks.iter().position(|task| matches!(task, Task::Ready(_)))?;
        match std::mem::replace(&mut self.tasks[task], Task::Running) {
            Task::Ready(wake) => Some((task, wake)),
            _ => None,
        }
    }

    /// Blocks a running task on one case.
    pub fn wait(&mut self, task: TaskId, case: Case<T>) {
        self.select(task, vec![case], |_| 0);
    }

    /// Blocks a running task until one of the cases is ready. If several cases are ready now, `choose` gets their count
    /// and should return a uniformly random index below that count.
    pub fn select(&mut self, task: TaskId, mut cases: Vec<Case<T>>, choose: impl FnOnce(usize) -> usize) {
        let ready: Vec<usize> = (0..cases.len()).filter(|&index| self.is_ready(task, &cases[index])).collect();
        if ready.is_empty() {
            self.tasks[task] = Task::Blocked(cases);
            self.blocked.push_back(task);
        } else {
            let index = ready[if ready.len() == 1 { 0 } else { choose(ready.len()) }];
            self.complete(task, cases.swap_remove(index));
            self.wake_blocked();
        }
    }

    /// Sends an item without blocking, as a select with a default case does. Returns the item if the channel is full or
    /// closed.
    pub fn try_send(&mut self, channel: ChannelId, item: T) -> Result<(), T> {
        if self.is_closed(channel) || !self.has_room(channel, None) {
            return Err(item);
        }
        self.put(channel, item);
        Ok(())
    }

    /// Returns the time at which the next timer is due.
    #[must_use]
    pub fn next_timer_us(&self) -> Option<u64> {
        self.timers().min().map(|(due_us, _)| due_us)
    }

    /// Returns whether some tasks are blocked, none can run, and no timer is pending.
    #[must_use]
    pub fn is_deadlocked(&self) -> bool {
        let can_run = self.tasks.iter().any(|task| matches!(task, Task::Ready(_) | Task::Running));
        !self.blocked.is_empty() && !can_run && self.next_timer_us().is_none()
    }

    /// Returns the cases that a task is blocked on.
    #[must_use]
    pub fn cases(&self, task: TaskId) -> &[Case<T>] {
        if let Task::Blocked(cases) = &self.tasks[task] { cases } else { &[] }
    }

    /// Returns whether a task has ended.
    #[must_use]
    pub fn has_exited(&self, task: TaskId) -> bool {
        matches!(self.tasks[task], Task::Exited)
    }

    /// Returns a channel's buffered items, oldest first.
    #[must_use]
    pub fn buffer(&self, channel: ChannelId) -> &VecDeque<T> {
        &self.channels[channel.0].buffer
    }

    /// Returns whether a channel is closed.
    #[must_use]
    pub fn is_closed(&self, channel: ChannelId) -> bool {
        self.channels[channel.0].closed
    }

    /// Returns a group's counter.
    #[must_use]
    pub fn count(&self, group: GroupId) -> u32 {
        self.groups[group.0]
    }

    /// Returns whether a context or one of its ancestors is canceled.
    #[must_use]
    pub fn is_cancelled(&self, context: ContextId) -> bool {
        let Context { parent, cancelled } = self.contexts[context.0];
        cancelled || parent.is_some_and(|parent| self.is_cancelled(parent))
    }

    /// Iterates over the blocked tasks' timers, as pairs of due time and task.
    fn timers(&self) -> impl Iterator<Item = (u64, TaskId)> {
        self.blocked.iter().flat_map(|&task| {
            self.cases(task)
                .iter()
                .filter_map(move |case| if let Case::Until(due_us) = case { Some((*due_us, task)) } else { None })
        })
    }

    /// Returns the longest-waiting task that is blocked on a matching case, and that case's index. Skips `except`.
    fn partner(&self, except: Option<TaskId>, matches: impl Fn(&Case<T>) -> bool) -> Option<(TaskId, usize)> {
        let mut others = self.blocked.iter().filter(|&&task| Some(task) != except);
        others.find_map(|&task| Some((task, self.cases(task).iter().position(&matches)?)))
    }

    fn receiver(&self, channel: ChannelId, except: Option<TaskId>) -> Option<(TaskId, usize)> {
        self.partner(except, |case| matches!(case, Case::Receive(id) if *id == channel))
    }

    fn sender(&self, channel: ChannelId, except: Option<TaskId>) -> Option<(TaskId, usize)> {
        self.partner(except, |case| matches!(case, Case::Send(id, _) if *id == channel))
    }

    fn has_room(&self, channel: ChannelId, sender: Option<TaskId>) -> bool {
        self.buffer(channel).len() < self.channels[channel.0].capacity || self.receiver(channel, sender).is_some()
    }

    fn is_ready(&self, task: TaskId, case: &Case<T>) -> bool {
        match *case {
            Case::Send(channel, _) => self.is_closed(channel) || self.has_room(channel, Some(task)),
            Case::Receive(channel) => {
                self.is_closed(channel)
                    || !self.buffer(channel).is_empty()
                    || self.sender(channel, Some(task)).is_some()
            }
            // The timers of blocked tasks fire only in `next`, one at a time.
            Case::Until(due_us) => due_us <= self.now_us && !matches!(self.tasks[task], Task::Blocked(_)),
            Case::Group(group) => self.count(group) == 0,
            Case::Cancelled(context) => self.is_cancelled(context),
        }
    }

    /// Marks a task as running, and returns the cases that it was blocked on.
    fn unblock(&mut self, task: TaskId) -> Vec<Case<T>> {
        self.blocked.retain(|&other| other != task);
        if let Task::Blocked(cases) = std::mem::replace(&mut self.tasks[task], Task::Running) {
            cases
        } else {
            Vec::new()
        }
    }

    /// Hands an item to the longest-waiting receiver, or else buffers it.
    fn put(&mut self, channel: ChannelId, item: T) {
        match self.receiver(channel, None) {
            Some((receiver, _)) => {
                self.unblock(receiver);
                self.tasks[receiver] = Task::Ready(Wake::Received(channel, item));
            }
            None => self.channels[channel.0].buffer.push_back(item),
        }
    }

    /// Takes the oldest item from the buffer, or else from the longest-waiting sender.
    fn take(&mut self, channel: ChannelId) -> Option<T> {
        if let Some(item) = self.channels[channel.0].buffer.pop_front() {
            return Some(item);
        }
        if self.is_closed(channel) {
            return None;
        }

        let (sender, index) = self.sender(channel, None)?;
        let Case::Send(_, item) = self.unblock(sender).swap_remove(index) else { return None };
        self.tasks[sender] = Task::Ready(Wake::Sent(channel));
        Some(item)
    }

    /// Carries out a case that is ready.
    fn complete(&mut self, task: TaskId, case: Case<T>) {
        self.tasks[task] = Task::Ready(match case {
            Case::Send(channel, item) if self.is_closed(channel) => Wake::SendOnClosed(channel, item),
            Case::Send(channel, item) => {
                self.put(channel, item);
                Wake::Sent(channel)
            }
            Case::Receive(channel) => {
                self.take(channel).map_or(Wake::Closed(channel), |item| Wake::Received(channel, item))
            }
            Case::Until(_) => Wake::Elapsed,
            Case::Group(group) => Wake::GroupDone(group),
            Case::Cancelled(context) => Wake::Cancelled(context),
        });
    }

    /// Wakes each blocked task that now has a ready case, longest-waiting first, and completes that case.
    fn wake_blocked(&mut self) {
        while let Some((task, index)) = self.first_ready_case() {
            let case = self.unblock(task).swap_remove(index);
            self.complete(task, case);
        }
    }

    /// Returns the longest-waiting task that has a ready case, and that case's index.
    fn first_ready_case(&self) -> Option<(TaskId, usize)> {
        self.blocked.iter().find_map(|&task| {
            let index = self.cases(task).iter().position(|case| self.is_ready(task, case))?;
            Some((task, index))
        })
    }
}
