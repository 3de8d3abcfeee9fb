//! Plays the lines about a ring's servers and keys. [`super::ring_requests`] has the reads and writes.
//!
//! Requests before the first step place the servers by their names and write the keys. A shared run therefore replays
//! without the scenario, and display names have no effect on it.

use lab::commands::NamedOp;
use view::lens::ring::count;

use super::Performer;
use crate::play::caption;
use crate::problem::Problem;
use crate::story::Story;
use crate::story::action::{Action, Keys, RingAction};
use crate::story::cast::MemberId;

impl Performer {
    /// Places the servers and writes the first keys.
    pub fn prepare_ring(&mut self, story: &Story) -> Result<(), Problem> {
        let names = self.hashed_names(story)?;
        if names.iter().any(|name| !name.is_empty()) {
            let op = NamedOp::new("hash-names").text(&names.join(","));
            self.administer_ring(op, "to place the servers by name".to_owned())?;
        }
        self.write_keys(&story.setup.keys)?;
        self.playhead.mark_fault();
        self.base.commands = self.playhead.session.run().commands;
        Ok(())
    }

    /// The names of the first servers, and of those that the story will add.
    fn hashed_names(&self, story: &Story) -> Result<Vec<String>, Problem> {
        let custom = self.base.custom_names.pairs();
        let name =
            |id: &str| custom.iter().find(|(known, _)| known == id).map(|(_, name)| name.clone()).unwrap_or_default();
        let mut names: Vec<String> =
            self.playhead.ring(None)?.servers.iter().map(|server| name(&server.name)).collect();

        let actions = story.lines.iter().filter_map(|line| line.action()).flat_map(Action::parts);
        for name in actions.flat_map(Action::added) {
            let is_known = self.playhead.cast.named(name).is_some()
                || names.iter().any(|it| it.to_lowercase() == name.to_lowercase());
            if name.is_empty() || !is_known {
                names.push(name.clone());
            }
        }
        Ok(names)
    }

    pub(super) fn change_ring(&mut self, action: &RingAction) -> Result<(), Problem> {
        let description = match action {
            RingAction::AddKeys(keys) => self.add_keys(keys)?,
            RingAction::Add(names, site) => {
                let first_new = self.playhead.cast.members.len();
                let description = self.add_to_ring(names, *site)?;
                for server in first_new..self.playhead.cast.members.len() {
                    self.check_hashed_server(server, action)?;
                }
                description
            }
            RingAction::AddAt { names, positions, site } => {
                let sentences = names.iter().zip(positions).map(|(name, own)| self.add_at(name, own, *site));
                sentences.collect::<Result<Vec<_>, _>>()?.join(" ")
            }
            RingAction::Move(moves) => {
                let sentences = moves.iter().map(|(server, own)| self.move_to(server, own));
                sentences.collect::<Result<Vec<_>, _>>()?.join(" ")
            }
            RingAction::Remove(nodes) => self.remove_from_ring(&self.playhead.nodes(nodes)?)?,
            RingAction::LookUp(key) => self.look_up(key)?,
            RingAction::Read(key) => self.read_key(key)?,
            RingAction::Write(key, value) => self.write_key(key, *value)?,
            RingAction::Vnodes(number) => {
                let nodes = count(*number, "virtual node");
                let op = NamedOp::new("virtual-nodes").number(i64::try_from(*number).unwrap_or(i64::MAX));
                self.administer_ring(op, format!("to give each server {nodes}"))?;
                format!("Each server gets {nodes}.")
            }
        };
        self.descriptions.push(description);

        if !self.playhead.history.removed_from_ring.is_empty() {
            let ring = self.playhead.ring(None)?;
            self.playhead.history.removed_from_ring.retain(|id| ring.planned().member(id).is_none());
        }
        Ok(())
    }

    /// Asks the administrator for a change, and plays until it is in effect or cannot go on.
    pub(super) fn administer_ring(&mut self, op: NamedOp, purpose: String) -> Result<(), Problem> {
        self.playhead.mark_fault();
        self.playhead.request(self.playhead.ring(None)?.admin, op)?;
        self.follow_reply(purpose);

        self.playhead
            .play_until(|it| it.history.has_new_note("change-ended") || it.history.has_new_note("change-refused"))?;
        self.playhead.play_until_calm()
    }

    /// The reason for which the latest request was refused, or has no known result.
    pub(super) fn latest_failure(&self) -> Option<String> {
        let request = self.playhead.history.requests.last()?;
        request.outcome.reason_naming(&self.name(request.id.node.index()))
    }

    fn add_keys(&mut self, keys: &Keys) -> Result<String, Problem> {
        let names = match keys {
            Keys::Named(names) => names.clone(),
            Keys::Count(count) => {
                let known = self.playhead.ring(None)?.keys;
                let numbered = (known.len() + 1..usize::MAX).map(|number| format!("k{number}"));
                numbered.filter(|name| known.iter().all(|key| key.name != *name)).take(*count).collect()
            }
        };
        self.write_keys(&names)?;
        Ok(format!("The ring gets {}.", count(names.len(), "key")))
    }

    pub(super) fn is_on_ring(&self, node: MemberId) -> Result<bool, Problem> {
        Ok(self.playhead.ring(None)?.newest().member(&self.playhead.cast[node].id).is_some())
    }

    /// The server with this name that may join the ring, or `None` if it is a new one.
    pub(super) fn server_outside_ring(&self, name: &str, site: Option<usize>) -> Result<Option<MemberId>, Problem> {
        let cast = &self.playhead.cast;
        match cast.named(name) {
            Some(node) if self.is_on_ring(node)? => Err(Problem::in_run(format!("{name} is already on the ring"))),
            Some(node) if site.is_some_and(|site| site != cast.site_of(node)) => {
                let place = cast.in_site(cast.site_of(node));
                Err(Problem::in_run(format!("{name} is{place}, and a server cannot change its site")))
            }
            known => Ok(known),
        }
    }

    fn add_to_ring(&mut self, names: &[String], site: Option<usize>) -> Result<String, Problem> {
        let mut added = Vec::new();
        for name in names {
            let node = match self.server_outside_ring(name, site)? {
                Some(node) => node,
                None => {
                    self.playhead.mark_fault();
                    // A server that does not get onto the ring is an error below.
                    let requesting = self.requesting.take();
                    self.add_all(std::slice::from_ref(name), site)?;
                    self.requesting = requesting;
                    self.playhead.play_until_calm()?;
                    self.playhead.cast.members.len() - 1
                }
            };

            if !self.is_on_ring(node)? {
                let purpose = caption::purpose_of_adding(node, &self.playhead.cast);
                self.administer_ring(NamedOp::new("add-server").text(&self.id(node)), purpose)?;
            }
            if !self.is_on_ring(node)? {
                let reason = self.latest_failure().unwrap_or_else(|| self.playhead.cast.describe());
                return Err(Problem::in_run(format!("{} cannot join: {reason}", self.name(node))));
            }
            added.push(node);
        }

        let cast = &self.playhead.cast;
        let mut sentences = Vec::new();
        for group in added.chunk_by(|&one, &other| cast.site_of(one) == cast.site_of(other)) {
            let verb = if group.len() == 1 { "joins" } else { "join" };
            sentences.push(format!("{} {verb}{}.", cast.names(group), cast.in_site(cast.site_of(group[0]))));
        }
        Ok(sentences.join(" "))
    }

    fn remove_from_ring(&mut self, nodes: &[MemberId]) -> Result<String, Problem> {
        for &node in nodes {
            let op = NamedOp::new("remove-server").text(&self.id(node));
            self.administer_ring(op, format!("to remove {}", self.name(node)))?;
            if self.playhead.history.has_new_note("change-refused") && self.is_on_ring(node)? {
                let reason = self.latest_failure().unwrap_or_else(|| self.playhead.cast.describe());
                return Err(Problem::in_run(format!("{} cannot leave: {reason}", self.name(node))));
            }
            let id = self.id(node);
            self.playhead.history.removed_from_ring.push(id);
        }
        Ok(format!("{} {}.", self.playhead.cast.names(nodes), if nodes.len() == 1 { "leaves" } else { "leave" }))
    }
}
