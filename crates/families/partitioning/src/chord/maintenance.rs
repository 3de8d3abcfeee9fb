//! Ring maintenance, in Zave's version: join, stabilize and rectify.
//!
//! A node never adopts a successor alone. It always copies a whole successor list from a node that has just answered.

use sim::{Fx, bug};

use super::identifiers::{Id, between};
use super::node::{Node, Query};
use super::{Lookup, Msg, Note, Purpose, Timer};

impl Node {
    /// Asks another machine to look up this node's identifier. Each attempt tries the next address.
    pub fn ask_to_join(&mut self, fx: &mut Fx<'_, Self>) {
        let Some(contact) = fx.peers().nth((self.join_attempts % (fx.nodes() - 1)) as usize) else { return };
        self.join_attempts += 1;
        let lookup = Lookup { key: self.id, given_key: None, purpose: Purpose::Join, path: vec![self.id] };
        let query = self.next_serial();
        self.send_to(contact, Msg::FindSuccessor { query, lookup }, fx);
    }

    /// Becomes a member, with the successor list of the node before it. The others find out by stabilizing.
    pub fn join(&mut self, predecessor: Id, successors: Vec<Id>, fx: &mut Fx<'_, Self>) {
        // After a restart, the predecessor may still point to this node. A later attempt succeeds.
        if self.is_member() || !between(predecessor, self.id, successors[0]) {
            return;
        }
        self.predecessor = Some(predecessor);
        self.successors = successors;
        self.directory.mark_joined(fx.me());
        if bug!(fx, joins_with_one_successor) {
            // Until it first stabilizes, the node hangs on a single pointer.
            self.predecessor = None;
            self.successors.truncate(1);
        }
        fx.note(Note::Joined { id: self.id, successor: self.successors[0] });
        fx.set_timer(Timer::Maintenance, fx.config().stabilize_us / 4);
    }

    /// Asks the successor for its neighbors, unless the previous round is still running.
    pub fn stabilize(&mut self, fx: &mut Fx<'_, Self>) {
        if self.queries.values().any(|it| matches!(it, Query::StabilizeFromSuccessor | Query::StabilizeFromPredecessor))
        {
            return;
        }
        let successor = self.successors[0];
        if successor == self.id {
            self.stabilize_from_successor(successor, self.predecessor, &[], fx);
        } else {
            self.ask(successor, Query::StabilizeFromSuccessor, fx);
        }
    }

    /// Refreshes the successor list. If the successor's predecessor is closer, that node is asked next.
    pub fn stabilize_from_successor(
        &mut self,
        successor: Id,
        its_predecessor: Option<Id>,
        its_successors: &[Id],
        fx: &mut Fx<'_, Self>,
    ) {
        self.adopt_successors(successor, its_successors, fx);
        let Some(closer) = its_predecessor.filter(|&node| between(self.id, node, successor)) else {
            return self.notify_successor(fx);
        };
        if bug!(fx, adopts_dead_successor) {
            // The closer node may have crashed, and it overwrites the one entry that is known to be alive.
            // The first notification stands in for the original's periodic check of the predecessor.
            self.notify_successor(fx);
            self.successors[0] = closer;
            fx.note(Note::NewSuccessor(closer));
            return self.notify_successor(fx);
        }
        self.ask(closer, Query::StabilizeFromPredecessor, fx);
    }

    /// The closer node has answered, so it becomes the successor.
    pub fn stabilize_from_predecessor(&mut self, closer: Id, its_successors: &[Id], fx: &mut Fx<'_, Self>) {
        self.adopt_successors(closer, its_successors, fx);
        fx.note(Note::NewSuccessor(closer));
        self.notify_successor(fx);
    }

    fn adopt_successors(&mut self, successor: Id, its_successors: &[Id], fx: &Fx<'_, Self>) {
        // In a ring of r nodes or fewer, the list ends before it would wrap around.
        let rest = its_successors.iter().copied().take_while(|&node| node != self.id && node != successor);
        self.successors = [successor].into_iter().chain(rest).take(fx.config().successors as usize).collect();
    }

    /// The successor did not answer. Stabilization goes on with the next one in the list.
    pub fn drop_successor(&mut self, fx: &mut Fx<'_, Self>) {
        let silent = self.successors.remove(0);
        self.forget_finger(silent);
        if self.successors.is_empty() {
            // Nothing is guaranteed from here on. The node tries any other that it knows, and is alone if there is none.
            self.predecessor.take_if(|node| *node == silent);
            let finger = self.fingers.iter().flatten().copied().find(|&node| node != self.id);
            self.successors.push(finger.or(self.predecessor).unwrap_or(self.id));
        }
        fx.note(Note::SuccessorDropped { silent, next: self.successors[0] });
        self.stabilize(fx);
    }

    /// Ends a round of stabilization.
    pub fn notify_successor(&mut self, fx: &mut Fx<'_, Self>) {
        if self.successors[0] == self.id {
            self.rectify(self.id, fx);
        } else {
            self.send(self.successors[0], Msg::Notify, fx);
        }
    }

    /// A notifying node becomes the predecessor if it is closer than the old one, or if the old one is dead.
    pub fn rectify(&mut self, candidate: Id, fx: &mut Fx<'_, Self>) {
        match self.predecessor {
            Some(old) if old == candidate => {}
            Some(old) if !between(old, candidate, self.id) => {
                if bug!(fx, keeps_dead_predecessor) {
                    // A dead predecessor stays closer than any live candidate.
                    return;
                }
                self.ask(old, Query::Rectify { old, candidate }, fx);
            }
            _ => {
                self.predecessor = Some(candidate);
                fx.note(Note::NewPredecessor(candidate));
            }
        }
    }

    /// The old predecessor did not answer. A closer one may have replaced it meanwhile.
    pub fn replace_predecessor(&mut self, old: Id, candidate: Id, fx: &mut Fx<'_, Self>) {
        if self.predecessor == Some(old) {
            self.predecessor = Some(candidate);
            fx.note(Note::PredecessorReplaced(candidate));
        }
    }
}
