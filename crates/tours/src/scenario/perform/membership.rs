//! Elects and adds servers.

use serde_json::json;

use super::Performer;
use crate::scenario::cast::MemberId;
use crate::scenario::operation::{self, Request};
use crate::scenario::playhead::Playhead;
use crate::scenario::problem::Problem;

impl Performer {
    /// Requests an operation whose only argument is a node.
    pub(super) fn administer(&mut self, op: &str, argument: &str) -> Result<(), Problem> {
        let info = self.playhead.info();
        let op = info
            .ops
            .iter()
            .find(|it| it.id == op)
            .ok_or_else(|| Problem::new(format!("{} has no operation `{op}`", info.id)))?;
        let node = operation::default_node(op, &self.playhead.cast)?;
        self.request(&Request::new(node, op.written(vec![argument.into()])))
    }

    /// Lets a node's election timer run out. If the others still trust their leader, that one hands over.
    pub(super) fn elect(&mut self, node: MemberId) -> Result<(), Problem> {
        let leads = |playhead: &Playhead| playhead.cast.leader() == Some(node);
        if leads(&self.playhead) {
            return Ok(());
        }
        let (info, name) = (self.playhead.info(), self.playhead.cast[node].name.clone());
        let cast = &self.playhead.cast;
        if cast.leader().is_some_and(|leader| cast[leader].side == cast[node].side) && self.has_op("transfer") {
            self.administer("transfer", &self.id(node))?;
        } else if self.has_op("resign") {
            self.playhead.play_until(|it| it.cast.leader().is_some())?;
            self.move_up_queue(node)?;
        } else if let Some((op, _)) = operation::find(info, "elect") {
            self.request(&Request::new(node, op.written(Vec::new())))?;
        }
        if self.playhead.play_until(leads)? {
            Ok(())
        } else {
            Err(Problem::in_run(format!("{name} does not get elected: {}", self.playhead.cast.describe())))
        }
    }

    /// Where candidates wait in a queue, those ahead of a node go to its back.
    fn move_up_queue(&mut self, node: MemberId) -> Result<(), Problem> {
        for _ in 0..self.playhead.cast.members.len() {
            let Some(leader) = self.playhead.cast.leader().filter(|&leader| leader != node) else { break };
            self.request(&Request::new(leader, "resign".into()))?;
            self.playhead.play_until(|it| it.cast.leader().is_some_and(|next| next != leader))?;
            self.request(&Request::new(leader, "campaign".into()))?;
        }
        Ok(())
    }

    pub(super) fn add(&mut self, name: &str) -> Result<(), Problem> {
        // The peers of an overlay network join by themselves.
        let is_peer = self.playhead.session.stage().overlay().is_some();
        if !is_peer && !self.has_op("add-server") {
            return Err(Problem::new(format!(
                "{} cannot add servers during a run; name them all in the first line",
                self.playhead.info().id
            )));
        }
        // Where `N5` is the node with that identifier, it is not the id n5.
        let cast = &self.playhead.cast;
        let is_namesake = |node: MemberId| !cast.is_identifier(name) || cast[node].name.eq_ignore_ascii_case(name);
        if cast.named(name).is_some_and(is_namesake) {
            return Err(Problem::new(format!("there is already a node \"{name}\"")));
        }
        let index = self.playhead.cast.members.len();
        let id = self.base.names().of(sim::NodeId(index as u32)).to_owned();
        self.base.set_name(&id, name).map_err(|error| Problem::new(format!("\"{name}\" {}", error.problem)))?;
        self.warnings.extend(self.base.number_added_node(sim::NodeId(index as u32), name).err());
        self.playhead.follow_settings(&self.base)?;
        self.playhead.apply(&json!({"do": "add-node", "node": id}))?;
        self.playhead.play_for(0)?;
        name.clone_into(&mut self.playhead.cast.members[index].name);
        if is_peer { Ok(()) } else { self.administer("add-server", &id) }
    }
}
