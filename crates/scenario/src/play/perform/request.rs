//! Sends a line's request, and plays it.

use std::collections::BTreeSet;

use lab::clients::Service;
use lab::commands::ops::{ArgInfo, ArgKind};
use lab::commands::{NamedCommand, OpArg};
use lab::info::scenario::NumbersOf;
use sim::NodeId;

use super::{Next, Performer};
use crate::play::caption;
use crate::play::history::{Attempt, End};
use crate::play::judge::Judge;
use crate::play::network::LinkSet;
use crate::play::playhead::{Playhead, RequestEffects, waiting_work};
use crate::play::trace::{last_due_us, messages};
use crate::print;
use crate::problem::Problem;
use crate::story::action::Action;
use crate::story::cast::MemberId;
use crate::story::datum::{Datum, Kind};
use crate::story::nodes::Node;
use crate::story::request::{Argument, BALLOT_KEY, Dispatch, Request};
use lab::commands::ops::OpFault;

impl Performer {
    /// Plays each repetition to its end. The last one stops early if the next line is about its middle.
    pub(super) fn play_request(&mut self, request: &Request) -> Result<(), Problem> {
        if request.midpoint.is_some() {
            self.playhead.history.forget_notes();
        }
        let dispatch = request.dispatch(&self.playhead.cast, &|node| self.playhead.node(node))?;
        let had_leader = self.playhead.cast.leader().is_some();
        for turn in 1..=request.times {
            self.await_idle_client(request)?;
            self.record(request, &dispatch);
            self.choose_ballot(request.ballot, dispatch.node)?;
            self.deliver(request, &dispatch)?;
            self.choose_ballot(request.ballot.map(|_| 0), dispatch.node)?;
            if self.playhead.cast[dispatch.node].is_client {
                self.check_effect(request);
            }

            let step = self.playhead.session.step_count();
            let RequestEffects { end_us, reached, deliveries } =
                self.playhead.follow_request(request.op.needs_idle_client.then_some(dispatch.node))?;
            let end_us = end_us.max(self.playhead.end_of_next_note(request.phrase.last_notes)?);
            if let Some(server) = dispatch.server {
                self.check_reached(request, server, &reached)?;
                let is_sent_there = deliveries.iter().any(|it| (it.from, it.to) == (dispatch.node, server));
                if turn == 1 && !is_sent_there {
                    self.check_first_server(request, server, step);
                }
            }
            if turn < request.times {
                self.playhead.play_to(end_us)?
            } else {
                self.play_last_turn(request, end_us)?
            }
            self.slow_message = deliveries
                .into_iter()
                .rfind(|it| it.time_us <= self.playhead.now_us() && self.playhead.network.is_slow(it.from, it.to));
        }

        // A learner that was once removed deposes the leader with its high term, and joins only after the next election.
        if request.op.id == "add-learner" && had_leader && self.playhead.cast.leader().is_none() {
            self.playhead.play_until_calm()?;
        }
        Ok(())
    }

    /// Lets a client's present call end, if the client would refuse the story's request because of it.
    pub fn await_idle_client(&mut self, request: &Request) -> Result<(), Problem> {
        if !request.op.needs_idle_client {
            return Ok(());
        }
        let Playhead { history, cast, .. } = &self.playhead;
        let client = request.dispatch(cast, &|node| self.playhead.node(node))?.node;
        // A second call while a fault holds up the first may be the story's point.
        let is_stuck = !cast.is_whole() && history.attempts.iter().any(|it| it.node == client && it.end.is_none());
        if is_stuck || !cast[client].is_running() {
            return Ok(());
        }
        self.playhead.play_until(|it| waiting_work(&it.session, Some(client)) == 0).map(drop)
    }

    /// Fails if a request has bypassed the server that its line names, although no outage or partition explains that.
    fn check_reached(&self, request: &Request, server: MemberId, reached: &BTreeSet<MemberId>) -> Result<(), Problem> {
        let cast = &self.playhead.cast;
        if reached.is_empty() || reached.contains(&server) || !cast.is_whole() {
            return Ok(());
        }

        let servers: Vec<_> = reached.iter().copied().filter(|&node| !cast[node].is_client).collect();
        let actual = cast.names(&servers);
        let named = match &request.target {
            Some(Node::Role(role)) => format!("{}, the {role}", cast[server].name),
            _ => cast[server].name.clone(),
        };
        Err(Problem::in_run(format!("this request goes to {actual}, not to {named}; name that, or no node")))
    }

    /// Warns if a client has sent the request of a simulation step to other servers than the one that its line names.
    fn check_first_server(&mut self, request: &Request, server: MemberId, step: u64) {
        let cast = &self.playhead.cast;
        let Some(moment) = self.playhead.session.moment(step) else { return };
        let messages = moment.sent.iter().chain(moment.lost.iter().map(|(message, _)| message));
        let asked: BTreeSet<MemberId> = messages.map(|message| message.receiver as usize).collect();
        let is_other_server =
            |&node: &MemberId| node != server && cast.members.get(node).is_some_and(|it| it.takes_name);
        if asked.is_empty() || !cast[server].takes_name || !asked.iter().all(is_other_server) {
            return;
        }

        let (asked, name) = (cast.names(&Vec::from_iter(asked)), &cast[server].name);
        let mut text = format!("the client chooses its server itself, and sends this to {asked} first, not to {name}");
        let direct = Request { subject: None, target: Some(Node::Named(server)), ..request.clone() };
        if direct.dispatch(cast, &|node| self.playhead.node(node)).is_ok_and(|it| it.node == server) {
            let line = print::action(&Action::Request(Box::new(direct)), cast);
            text = format!("{text}; `{line}` hands it to {name} directly");
        }
        self.warn(text, None);
    }

    /// Sets the round of the next proposal, if the line gives one. With 0, proposers choose again.
    fn choose_ballot(&mut self, round: Option<u64>, proposer: MemberId) -> Result<(), Problem> {
        let Some(round) = round else { return Ok(()) };
        let name = self.name(proposer);
        match self.playhead.session.ask(&NumbersOf::Round(NodeId(proposer as u32))).as_deref() {
            _ if round == 0 => {}
            Some(&[highest]) if highest < round => {}
            Some(&[highest]) => {
                return Err(Problem::new(format!("{name} has used or seen ballot {highest}, and ballots only grow")));
            }
            _ => return Err(Problem::new(format!("only an idle proposer can choose its ballot, and {name} is none"))),
        }
        self.playhead.apply(&NamedCommand::Set { key: BALLOT_KEY, value: round.to_string() })
    }

    fn play_last_turn(&mut self, request: &Request, end_us: u64) -> Result<(), Problem> {
        let start = self.playhead.bookmark();
        let next = self.next.kind().clone();
        let stop = match &next {
            Next::Claim(claim) => {
                self.playhead.judgeable(claim).filter(|claim| !Judge::for_wait(&self.playhead).holds(claim))
            }
            Next::Fault => request.midpoint.as_ref().and_then(|claim| self.playhead.judgeable(claim)),
            _ => None,
        };

        match stop {
            Some(claim) => {
                let start_us = self.playhead.now_us();
                let is_inside = self.playhead.play_within(end_us - start_us, |it| Judge::for_wait(it).holds(&claim))?;
                // The line that waits shows the second half.
                let middle_us = start_us.midpoint(self.playhead.now_us());
                if is_inside && next != Next::Fault && self.playhead.go_back(start.clone()) {
                    self.playhead.play_to(middle_us)?;
                }
                self.playhead.play_for(0)?;
            }
            None => self.playhead.play_to(end_us)?,
        }

        // The next line would come too late, so it comes as soon as the request has been made.
        if self.go_back_if_late(start) {
            self.playhead.play_for(0)?;
        }
        Ok(())
    }

    fn record(&mut self, request: &Request, dispatch: &Dispatch) {
        let Dispatch { node, server, .. } = *dispatch;
        if request.is_fault() {
            self.playhead.mark_fault();
            self.impaired.retain(|&other| other != node);
            if !request.is_repair() {
                self.impaired.push(node);
            }
            return;
        }

        self.playhead.history.restart_deadlines();

        // Without a server, a client may reach any on its side.
        let (playhead, cast) = (&self.playhead, &self.playhead.cast);
        let near = || {
            cast.present()
                .filter(|&other| cast[other].side == cast[node].side)
                .filter_map(|other| playhead.stored(other))
                .flatten()
                .collect()
        };
        let found = playhead.stored(server.unwrap_or(node)).unwrap_or_else(near);
        let (kind, at_us, datum) = (request.kind_in_claims(), self.playhead.now_us(), request.data());
        let count = match dispatch.op.args.last() {
            Some(&OpArg::Number(number)) => usize::try_from(number).ok(),
            _ => None,
        };
        let is_fault = request.op.fault == OpFault::Always;
        let attempt = Attempt { server, is_fault, count, found, ..Attempt::new(kind, node, at_us, datum) };
        self.playhead.history.attempts.push(attempt);
    }

    /// Warns if a client has sent nothing for a request that names a key.
    fn check_effect(&mut self, request: &Request) {
        let is_key = |(arg, _): &(&ArgInfo, _)| matches!(arg.kind, ArgKind::Key(..) | ArgKind::Text(..));
        let Some((arg, Some(Argument::Text(key)))) = request.op.args.iter().zip(&request.arguments).find(is_key) else {
            return;
        };
        let is_work = self.playhead.history.attempts.last().is_some_and(|it| it.is_work);
        let record = self.playhead.latest_record();

        let is_idle =
            messages(&record).next().is_none() && last_due_us(&record) == 0 && record.notes().next().is_none();
        if is_idle
            && !is_work
            && self.playhead.metric("client-waiting") == 0
            && let ArgKind::Key(example, _) | ArgKind::Text(example, _) = arg.kind
        {
            self.warn(
                format!(
                    "this has no effect; the lab may not know \"{key}\". Its keys are fixed, such as \"{example}\""
                ),
                None,
            );
        }
    }

    /// Reads a node's own copy, in a lab without a read operation.
    pub(super) fn look(&mut self, node: MemberId, key: &str) {
        let result = self.playhead.stored(node).map(|data| data.into_iter().filter(|it| it.has_key(key)).collect());
        let at_us = self.playhead.now_us();
        let end = Some(End {
            service: Service::served_if(result.is_some()),
            time_us: at_us,
            is_unanswered: result.is_none(),
        });
        let read = Attempt::new(Kind::Read, node, at_us, Datum::new(key, ""));
        self.playhead.history.attempts.push(Attempt { is_work: true, end, result, ..read });
    }

    /// Gives a request's command, without recording or playing it.
    pub(super) fn send(&mut self, request: &Request) -> Result<Dispatch, Problem> {
        let dispatch = request.dispatch(&self.playhead.cast, &|node| self.playhead.node(node))?;
        self.deliver(request, &dispatch).map(|()| dispatch)
    }

    /// A client that is told to use a server first moves to that server's side of a partition.
    fn deliver(&mut self, request: &Request, dispatch: &Dispatch) -> Result<(), Problem> {
        let (info, cast, node) = (self.playhead.info(), &self.playhead.cast, dispatch.node);
        if let Some(server) = dispatch.server.filter(|&server| cast[server].side != cast[node].side) {
            let (near, far) =
                cast.present().filter(|&other| other != node).partition(|&other| cast[other].side == cast[server].side);
            self.on_links(&LinkSet::between(vec![node], near), NamedCommand::Heal)?;
            self.on_links(&LinkSet::between(vec![node], far), NamedCommand::Cut)?;
        }

        let mut op = dispatch.op.clone();
        if let (Some(store), Some(datum)) = (&info.scenario.store, &request.datum) {
            op = self.playhead.history.dictionary.encode(store, request.op, datum)?;
            if !store.contact.is_empty() {
                let cast = &self.playhead.cast;
                let writer = cast.leader().or_else(|| cast.find(&Node::Role("server".to_owned())).ok());
                let server = if request.kind() == Kind::Write { dispatch.server.or(writer) } else { dispatch.server };
                let number = server.map_or(0, |server| server + 1);
                self.playhead.apply_if_needed(&NamedCommand::Set { key: store.contact, value: number.to_string() })?;
            }
        }
        self.playhead.history.dictionary.encode_rows(&info.scenario.rows, request.op, &mut op)?;
        self.playhead.share_dictionary();
        self.playhead.cast.members[node].is_used = true;
        self.playhead.request(self.id(node), op)?;
        self.follow_reply(caption::purpose(request, &self.playhead)?);
        Ok(())
    }
}
