//! Turns an action into commands, and plays until its direct effect is visible.

mod effect;
mod exercise;
mod fault;
mod hand;
mod membership;
mod replies;
mod request;
mod ring;
mod ring_positions;
mod ring_requests;
mod wait;

use std::collections::BTreeMap;

use lab::commands::NamedCommand;
use lab::input::params::{ParamInfo, Setting};
use session::run::Run;

use super::judge::ClaimedFailure;
use super::playhead::Playhead;
use super::remark::{Remark, Remedy};
use super::trace::Delivery;
use crate::print;
use crate::problem::Problem;
use crate::story::action::Action;
use crate::story::cast::MemberId;
use crate::story::claim::Claim;
use crate::story::event::Message;
use fault::ClockSkew;
use replies::SentRequest;

/// The next action, as far as it decides where this one stops.
#[derive(Clone, Debug, PartialEq)]
pub enum Next {
    /// It is a fault, or waits for a fixed time.
    Fault,
    /// It waits for a claim.
    Claim(Claim),
    /// It waits until the run is calm.
    Settle,
    /// It must come before a claim is true, and is of this kind.
    Before(Box<Self>),
    Other,
}

impl Next {
    pub fn of(action: &Action) -> Self {
        match &action.parts()[0] {
            Action::Before(action, _) => Self::Before(Box::new(Self::of(action))),
            Action::WaitFor(claim) => Self::Claim(claim.clone()),
            Action::Settle => Self::Settle,
            Action::Request(it) if it.phrase.is_outcome => it.midpoint.clone().map_or(Self::Settle, Self::Claim),
            action if action.is_fault() || matches!(action, Action::Wait(_)) => Self::Fault,
            _ => Self::Other,
        }
    }

    /// The same without a [`Self::Before`] around it.
    fn kind(&self) -> &Self {
        if let Self::Before(kind) = self { kind } else { self }
    }
}

/// A scenario's run in the making.
pub struct Performer {
    pub playhead: Playhead,
    /// The run without commands. It gains the names of added nodes.
    pub base: Run,
    pub next: Next,
    /// The remarks on the present line.
    pub remarks: Vec<Remark>,
    /// The sentences that describe the current line's actions.
    pub descriptions: Vec<String>,
    /// Whether an action of the current line was refused, or changed nothing.
    pub is_turned_down: bool,
    /// The index of the description whose requests are being made.
    requesting: Option<usize>,
    /// The requests of the current line.
    sent: Vec<SentRequest>,
    /// The length of the latest wait for a claim, in µs.
    pub waited_us: u64,
    /// The claim of the latest wait, and the time at which it came true, in µs.
    pub came_true: Option<(Claim, u64)>,
    /// The claims of the current line that rest on failed requests.
    pub claimed_failures: Vec<ClaimedFailure>,
    /// The last message on a slowed link that the current line's request has waited for.
    pub slow_message: Option<Delivery>,
    /// The nodes that one of the lab's operations has made slow or failing.
    impaired: Vec<MemberId>,
    /// The end of each crash or pause that has a length.
    outage_ends_us: BTreeMap<MemberId, u64>,
    clocks: BTreeMap<MemberId, ClockSkew>,
    /// The messages of a clock exercise that wait, with their ids, by the numbers of their lines and their receivers.
    held: BTreeMap<(u32, MemberId), (String, Message)>,
}

impl Performer {
    pub fn new(base: Run, playhead: Playhead) -> Self {
        Self {
            playhead,
            base,
            next: Next::Other,
            remarks: Vec::new(),
            descriptions: Vec::new(),
            is_turned_down: false,
            requesting: None,
            sent: Vec::new(),
            waited_us: 0,
            came_true: None,
            claimed_failures: Vec::new(),
            slow_message: None,
            impaired: Vec::new(),
            outage_ends_us: BTreeMap::new(),
            clocks: BTreeMap::new(),
            held: BTreeMap::new(),
        }
    }

    pub fn perform(&mut self, action: &Action) -> Result<(), Problem> {
        let second_us = self.playhead.second_us();
        // The replies to the requests of `elect` are not described, because it reports its own failure.
        self.requesting = (!matches!(action, Action::Elect(_))).then_some(self.descriptions.len());
        match action {
            Action::Sequence(parts) => return self.perform_all(parts),
            Action::Before(action, claim) => return self.perform_before(action, claim),
            Action::Recover { nodes, otherwise } => return self.recover(nodes, otherwise.as_deref()),
            Action::Event(event) => return self.play_event(event),
            Action::Ring(action) => return self.change_ring(action),
            Action::Hand(hand) => return self.play_hand(hand),
            _ => {}
        }

        self.descriptions.extend(super::caption::of_action(action, &self.playhead)?);
        if let Action::Request(request) = action {
            return self.play_request(request);
        }
        if action.is_fault() {
            self.playhead.mark_fault();
        }
        self.apply_and_check_effect(action)?;

        let start = self.playhead.bookmark();
        match action.representative() {
            Action::Restart(_) | Action::Resume(_) | Action::Heal(_) | Action::Add(..) | Action::Remove(_) => {
                self.play_repair()?;
            }
            Action::WaitFor(_) | Action::Settle if *self.next.kind() != Next::Other => return self.play_briefly(),
            Action::Wait(length_us) => return self.playhead.wait(*length_us),
            Action::Say => self.playhead.play_for(second_us / 4)?,
            _ => self.playhead.play_for(second_us)?,
        }
        if self.go_back_if_late(start) { self.playhead.play_for(0) } else { Ok(()) }
    }

    /// Gives an action's commands, or waits, without playing on.
    pub fn apply(&mut self, action: &Action) -> Result<(), Problem> {
        match action {
            Action::Set(settings) | Action::Arrange { settings, .. } => {
                settings.iter().try_for_each(|&(param, value)| self.set(param, value))
            }
            Action::Look(node, key) => {
                self.look(self.playhead.node(node)?, key);
                Ok(())
            }
            Action::Elect(node) => self.elect(self.playhead.node(node)?),
            Action::Add(names, site) => self.add_all(names, *site),
            Action::Remove(nodes) => self.remove_all(&self.playhead.nodes(nodes)?),
            Action::Request(request) => self.send(request).map(drop),
            Action::WaitFor(claim) => self.wait_for(claim),
            Action::Settle => self.playhead.play_until_calm(),
            action => self.apply_fault(action),
        }
    }

    fn perform_all(&mut self, actions: &[Action]) -> Result<(), Problem> {
        let after_all = self.next.clone();
        for (index, action) in actions.iter().enumerate() {
            self.next = actions.get(index + 1).map_or_else(|| after_all.clone(), Next::of);
            self.await_roles(action)?;
            self.perform(action)?;
        }
        Ok(())
    }

    /// If an action names a role that nobody has yet, plays on until somebody does.
    pub fn await_roles(&mut self, action: &Action) -> Result<(), Problem> {
        self.playhead.play_until(|it| !it.check_roles(action).is_err_and(|problem| problem.depends_on_run))?;
        self.playhead.check_roles(action)
    }

    fn set(&mut self, param: &ParamInfo, value: Setting) -> Result<(), Problem> {
        if param.live {
            self.playhead.apply_if_needed(&NamedCommand::Set { key: param.key, value: print::setting(param, value) })
        } else if self.base.settings.get(self.base.variant.overrides, param) == value {
            Ok(())
        } else {
            Err(Problem::new(format!(
                "{} cannot change during a run; move this line before the first action",
                param.key
            )))
        }
    }

    fn warn(&mut self, text: String, remedy: Option<Remedy>) {
        self.remarks.push(Remark::Warning(text, remedy));
    }

    fn id(&self, node: MemberId) -> String {
        self.playhead.cast[node].id.clone()
    }

    fn name(&self, node: MemberId) -> String {
        self.playhead.cast[node].name.clone()
    }
}
