//! Recursive lookups, and the finger table that shortens them.
//!
//! Only successors decide an answer. A stale finger costs time, but cannot make it wrong.

use sim::{Fx, RequestId};

use super::identifiers::{Id, between};
use super::node::{Node, Query};
use super::{Lookup, Msg, Note, Purpose, Serial, Timer};

/// The most unanswered lookups of one node's application.
const LOOKUPS_MAX: usize = 128;

impl Node {
    pub fn start_lookup(&mut self, given_key: Id, request: Option<RequestId>, fx: &mut Fx<'_, Self>) {
        let serial = self.next_serial();
        let key = given_key % fx.config().space.size;
        let given_key = (given_key != key).then_some(given_key);
        let lookup = Lookup { key, given_key, purpose: Purpose::Client { serial, request }, path: vec![self.id] };
        fx.note(Note::LookupStarted(lookup.clone()));
        self.lookups.insert(serial, lookup.clone());
        if self.lookups.len() > LOOKUPS_MAX {
            return self.fail_lookup(serial, fx);
        }
        fx.set_timer(Timer::LookupTimeout(serial), fx.config().lookup_timeout_us(fx.nodes()));
        self.find_successor(lookup, Vec::new(), fx);
    }

    /// Answers if the key is in (this node, its successor], and otherwise forwards the lookup. It avoids the `silent` nodes.
    pub fn find_successor(&mut self, lookup: Lookup, silent: Vec<Id>, fx: &mut Fx<'_, Self>) {
        let successors: Vec<Id> = self.successors.iter().copied().skip_while(|node| silent.contains(node)).collect();
        let Some(&successor) = successors.first() else { return };
        if between(self.id, lookup.key, successor) || lookup.key == successor {
            return self.answer(lookup, successors, fx);
        }
        let finger = if fx.config().fingers { self.closest_preceding_finger(lookup.key, &silent) } else { None };
        let to = finger.unwrap_or(successor);
        if lookup.is_requested() {
            fx.note(Note::Forwarded { lookup: lookup.clone(), to });
        }
        self.ask(to, Query::Forward { lookup, to, silent }, fx);
    }

    /// The longest finger that stops short of the key.
    fn closest_preceding_finger(&self, key: Id, silent: &[Id]) -> Option<Id> {
        self.fingers.iter().rev().flatten().copied().find(|node| between(self.id, *node, key) && !silent.contains(node))
    }

    /// A node did not take a lookup, so the next best one gets it.
    pub fn route_around(&mut self, node: Id, lookup: Lookup, mut silent: Vec<Id>, fx: &mut Fx<'_, Self>) {
        self.forget_finger(node);
        silent.push(node);
        self.find_successor(lookup, silent, fx);
    }

    fn answer(&mut self, lookup: Lookup, successors: Vec<Id>, fx: &mut Fx<'_, Self>) {
        let origin = lookup.path[0];
        if lookup.purpose == Purpose::Join
            && let Some(newcomer) = self.directory.newcomer(origin)
        {
            self.send_to(newcomer, Msg::Found { lookup, successors }, fx);
        } else if origin == self.id {
            self.on_found(self.id, lookup, successors, fx);
        } else {
            self.send(origin, Msg::Found { lookup, successors }, fx);
        }
    }

    /// Handles the answer from the key's predecessor.
    pub fn on_found(&mut self, predecessor: Id, lookup: Lookup, successors: Vec<Id>, fx: &mut Fx<'_, Self>) {
        let owner = successors[0];
        match lookup.purpose {
            Purpose::Join => self.join(predecessor, successors, fx),
            Purpose::Finger(index) => {
                if self.is_member() && self.fingers[index as usize].replace(owner) != Some(owner) {
                    fx.note(Note::FingerFixed { start: lookup.key, node: owner });
                }
            }
            Purpose::Client { serial, request } => {
                if self.lookups.remove(&serial).is_none() {
                    return;
                }
                fx.cancel_timer(Timer::LookupTimeout(serial));
                fx.note(Note::Found { lookup, owner });
                if let Some(request) = request {
                    fx.reply(request, Some(owner));
                }
            }
        }
    }

    pub fn fail_lookup(&mut self, serial: Serial, fx: &mut Fx<'_, Self>) {
        let Some(lookup) = self.lookups.remove(&serial) else { return };
        if let Purpose::Client { request: Some(request), .. } = lookup.purpose {
            fx.reply(request, None);
        }
        fx.note(Note::LookupFailed(lookup));
    }

    /// The paper's `fix_fingers`: each round looks up one entry again.
    pub fn fix_next_finger(&mut self, fx: &mut Fx<'_, Self>) {
        let index = self.next_finger;
        self.next_finger = (index + 1) % fx.config().bits;
        let key = fx.config().space.finger_start(self.id, index);
        self.find_successor(
            Lookup { key, given_key: None, purpose: Purpose::Finger(index), path: vec![self.id] },
            Vec::new(),
            fx,
        );
    }

    pub fn forget_finger(&mut self, silent: Id) {
        for finger in &mut self.fingers {
            finger.take_if(|node| *node == silent);
        }
    }
}
