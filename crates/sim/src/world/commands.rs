//! Applies commands to a running cluster.
//!
//! [`Net`] carries out all that it can, and leaves the [`Rest`] to the [`World`], whose code is compiled for each protocol.

use std::collections::VecDeque;

use crate::command::{Command, MessageAct};
use crate::disk::{Disk, DiskMode};
use crate::hash::StableHasher;
use crate::map::Set;
use crate::network::{LinkProfile, LossReason, MessageId, NodeId};
use crate::params::ParamKey;
use crate::protocol::Protocol;
use crate::world::record::{Event, Observed, Observer, Outcome, Sink};

use super::links::links_between_groups;
use super::{Net, World};

/// The part of a command that depends on the protocol.
enum Rest {
    Nothing,
    Request,
    Crash(NodeId),
    Boot(NodeId),
    Remove(NodeId),
    Resume(NodeId),
    Set(ParamKey, (u64, u64)),
    /// The messages in these slots are lost.
    Drop(Vec<u32>, LossReason),
    /// A copy of the message in a slot departs with a new id.
    Duplicate {
        slot: u32,
        copy: MessageId,
        cause: u64,
    },
    /// The command's message is not in flight.
    Missed(MessageId),
}

impl Net {
    /// Applies the part of a command that is the same for all protocols.
    fn apply_command(&mut self, command: Command<()>) -> Rest {
        match command {
            Command::Request { .. } => return Rest::Request,
            Command::Crash(node) => return Rest::Crash(node),
            Command::Restart(node) if self.is_present(node) && !self.is_up(node) => return Rest::Boot(node),
            Command::Pause(node) if self.is_up(node) => self.machines[node.index()].paused = true,
            Command::Resume(node) if self.is_paused(node) => {
                self.unpause(node);
                return Rest::Resume(node);
            }
            Command::Cut { from, to, both } => return self.cut_links(self.directions(from, to, both)),
            Command::Partition(groups) => {
                let mut links = links_between_groups(&groups);
                links.retain(|&(from, to)| self.has_link(from, to));
                return self.cut_links(links);
            }
            Command::Heal { from, to, both } => {
                for (from, to) in self.directions(from, to, both) {
                    self.heal(from, to);
                }
            }
            Command::HealAll => self.heal_all(),
            Command::Link { from, to, both, change } => {
                for (from, to) in self.directions(from, to, both) {
                    self.change_link(from, to, &change);
                }
            }
            Command::Hold { from, to, both } => {
                for (from, to) in self.directions(from, to, both) {
                    self.set_link_held(from, to, true);
                }
            }
            Command::Release { from, to, both } => {
                for (from, to) in self.directions(from, to, both) {
                    self.set_link_held(from, to, false);
                }
            }
            Command::Message { id, act } => return self.act_on_message(id, act),
            Command::Clock { node, offset_us, drift_ppm } if self.is_present(node) => {
                self.adjust_clock(node, offset_us, drift_ppm);
            }
            Command::Disk { node, mode, sync_us } if self.is_present(node) => self.set_disk_mode(node, (mode, sync_us)),
            Command::AddNode(node) => {
                if self.add_machine(node) {
                    return Rest::Boot(node);
                }
            }
            Command::RemoveNode(node) if self.is_present(node) => return Rest::Remove(node),
            Command::Set { key, value } => {
                if !self.cluster.set(key, value) {
                    return Rest::Set(key, value);
                }
            }
            Command::Manual(manual) => self.apply_manual(manual),
            Command::Move { node, x, y } if self.is_present(node) => {
                self.machines[node.index()].position = Some((x, y));
            }
            Command::Restart(_)
            | Command::Pause(_)
            | Command::Resume(_)
            | Command::Clock { .. }
            | Command::Disk { .. }
            | Command::RemoveNode(_)
            | Command::Move { .. } => {}
        }
        Rest::Nothing
    }

    /// Cuts these directed links, which drops the messages on them.
    fn cut_links(&mut self, links: impl IntoIterator<Item = (NodeId, NodeId)>) -> Rest {
        let mut dropped = Vec::new();
        let mut first_slots = Set::new();
        for (from, to) in links {
            let mut slots = self.cut(from, to);
            // A command can name a link twice.
            if slots.first().is_some_and(|&first| first_slots.insert(first)) {
                dropped.append(&mut slots);
            }
        }
        Rest::Drop(dropped, LossReason::Cut)
    }

    fn act_on_message(&mut self, id: MessageId, act: MessageAct) -> Rest {
        let Some(slot) = self.slot_of(id) else { return Rest::Missed(id) };

        match act {
            MessageAct::Drop => return Rest::Drop(vec![slot], LossReason::Dropped),
            MessageAct::Hold => self.update_hold(slot, |flight| flight.held_individually = true),
            MessageAct::Release => self.update_hold(slot, |flight| flight.held_individually = false),
            MessageAct::Deliver => self.deliver_now(slot),
            // The link can be down: a message that reached a paused process before a cut is still in its slot.
            MessageAct::Duplicate if self.link_up(id.from, id.to) => {
                return Rest::Duplicate { slot, copy: self.next_copy_id(id), cause: self.flight_mut(slot).cause };
            }
            MessageAct::Duplicate => {}
        }
        Rest::Nothing
    }

    /// Returns whether one of the simulator's own parameters would change, or `None` for any other key.
    fn would_set_own(&self, key: ParamKey, value: (u64, u64)) -> Option<bool> {
        let mut cluster = self.cluster.clone();
        cluster.set(key, value).then(|| cluster != self.cluster)
    }
}

impl<P: Protocol> World<P> {
    /// Applies a command immediately, as a recorded step. A command on a node that is not in the world has no effect.
    pub fn command(&mut self, command: &Command<P::Op>, observer: &mut impl Observer<P>) {
        self.run_command(command.clone(), &mut Observed(observer));
    }

    #[inline(never)]
    pub(crate) fn run_command(&mut self, command: Command<P::Op>, sink: &mut impl Sink<P>) {
        self.net.idle = false;
        self.net.step += 1;
        self.apply_command(&command);
        self.record_step_outlined(None, Event::Command(command), sink);
    }

    fn apply_command(&mut self, command: &Command<P::Op>) {
        match self.net.apply_command(command.without_op()) {
            Rest::Nothing => {}
            Rest::Request => {
                if let Command::Request { node, op } = command {
                    self.request(*node, op);
                }
            }
            Rest::Crash(node) => self.crash(node),
            Rest::Boot(node) => {
                self.add_missing_nodes();
                self.boot(node);
            }
            Rest::Remove(node) => {
                self.crash(node);
                let dropped = self.net.remove_machine(node);
                self.drop_messages(&dropped, LossReason::Cut);
                self.nodes[node.index()].disk = Disk::default();
            }
            Rest::Resume(node) => self.release_deferred(node),
            Rest::Set(key, value) => {
                P::set(&mut self.config, &mut self.net.cluster.link, key, value);
                self.resume_load();
            }
            Rest::Drop(slots, why) => self.drop_messages(&slots, why),
            Rest::Duplicate { slot, copy, cause } => {
                let msg = self.messages[slot as usize].clone().expect("a message in flight has a payload");
                self.depart(copy, msg, cause, self.net.time_us);
            }
            Rest::Missed(id) => self.outcomes.push(Outcome::Missed(id)),
        }
    }

    /// Restarts each [`Protocol::load_timer`] that is no longer running.
    fn resume_load(&mut self) {
        for index in 0..self.nodes.len() {
            let id = NodeId(index as u32);
            let node = &self.nodes[index];
            if let Some(state) = &node.state
                && let Some((timer, after_us)) = state.load_timer(id, &self.config)
                && node.timer_position(timer).is_none()
            {
                self.set_timer(id, timer, after_us);
            }
        }
    }

    /// Returns whether the command would have any effect now. The playground disables commands that would have none.
    #[must_use]
    pub fn would_change(&self, command: &Command<P::Op>) -> bool {
        self.net.would_change(&command.without_op(), &|key, value| self.would_set(key, value))
    }

    /// Returns whether setting a parameter to `value` would change it.
    #[must_use]
    pub fn would_set(&self, key: ParamKey, value: (u64, u64)) -> bool {
        if let Some(would_change) = self.net.would_set_own(key, value) {
            return would_change;
        }

        let mut config = self.config.clone();
        let mut link = self.net.cluster.link;
        P::set(&mut config, &mut link, key, value);
        link != self.net.cluster.link || StableHasher::of(&config) != StableHasher::of(&self.config)
    }

    /// Changes a parameter of the protocol's configuration, and nothing else.
    pub(crate) fn set_config(&mut self, key: ParamKey, value: (u64, u64), link: &mut LinkProfile) {
        P::set(&mut self.config, link, key, value);
    }

    fn request(&mut self, node: NodeId, op: &P::Op) {
        let Some(id) = self.net.next_request_id(node) else { return };
        if self.is_up(node) && !self.is_paused(node) {
            self.handle(node, |state, fx| state.on_request(id, op.clone(), fx));
        } else {
            self.outcomes.push(Outcome::Refused(id));
        }
    }

    #[inline(never)]
    fn crash(&mut self, node: NodeId) {
        if !self.is_up(node) {
            return;
        }

        let crashed = &mut self.nodes[node.index()];
        crashed.state = None;
        crashed.timers.clear();
        crashed.deferred.0 = VecDeque::new();

        for _ in 0..self.net.interrupt_writes(node) {
            crashed.store_oldest_write();
        }
        if self.net.machines[node.index()].drive.mode == DiskMode::Torn {
            crashed.disk.tear(crashed.unsynced.0.front());
        }
        let writes_lost = std::mem::take(&mut crashed.unsynced.0).len() as u32;
        if writes_lost > 0 {
            self.outcomes.push(Outcome::WritesLost(writes_lost));
        }

        let unread = self.net.stop_machine(node);
        self.drop_messages(&unread, LossReason::ReceiverDown);
    }
}
