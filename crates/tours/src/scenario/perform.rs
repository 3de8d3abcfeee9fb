//! Turns an action into commands, and plays until its direct effect is visible.

mod membership;
mod request;

use lab::params::{ParamInfo, Setting};
use serde_json::{Value, json};
use session::run::Run;
use view::{Condition, duration};

use super::action::{Action, Parser};
use super::cast::MemberId;
use super::claim::Claim;
use super::claim_text::ClaimReader;
use super::network::Links;
use super::phrase::skip;
use super::playhead::Playhead;
use super::problem::Problem;

/// The things that `wait for` takes to mean "until the run is calm".
const CALM: &[&str] = &["", "calm", "quiet", "convergence", "replication", "sync", "recovery", "catch-up", "catch up"];

/// The next line, as far as it decides where this one stops.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Next {
    /// It is a fault, or waits for a fixed time.
    Fault,
    /// It waits for a claim.
    Claim(String),
    Other,
}

impl Next {
    pub fn of(action: &Action) -> Self {
        // In `crash A before ack`, the first part only checks that the event is still to come.
        let first = match action.parts() {
            [Action::WaitFor(text), second] if text.starts_with("no ") => Some(second),
            parts => parts.first(),
        };
        match first {
            Some(Action::WaitFor(text)) => Self::Claim(text.clone()),
            Some(Action::Request(it)) if it.phrase.is_outcome => Self::Claim(it.phrase.midpoint.to_owned()),
            Some(action) if action.is_fault() || matches!(action, Action::Wait(_)) => Self::Fault,
            _ => Self::Other,
        }
    }
}

/// A scenario's run in the making.
pub(super) struct Performer {
    pub playhead: Playhead,
    /// The run without commands. It gains the names of added nodes.
    pub base: Run,
    pub next: Next,
    /// The warnings about the present line.
    pub warnings: Vec<String>,
    /// The nodes that one of the lab's operations has made slow or failing.
    impaired: Vec<MemberId>,
    /// The nodes whose crash or pause has a length, with its end in µs.
    timed: Vec<(MemberId, u64)>,
    /// The slow or lossy links, each with the field of the command that made it so, and its value.
    degraded: Vec<(MemberId, MemberId, &'static str, u64)>,
}

impl Performer {
    pub fn new(base: Run) -> Result<Self, Problem> {
        Ok(Self {
            playhead: Playhead::new(&base)?,
            base,
            next: Next::Other,
            warnings: Vec::new(),
            impaired: Vec::new(),
            timed: Vec::new(),
            degraded: Vec::new(),
        })
    }

    /// Performs an action, and returns a caption for a line that has none. With `None`, the line's own words serve.
    pub fn perform(&mut self, action: &Action) -> Result<Option<String>, Problem> {
        let (caption, second_us) = (self.describe(action), self.playhead.second_us());
        if let Action::Request(request) = action {
            return self.play_request(request).map(|()| caption);
        }
        if action.is_fault() {
            self.playhead.mark_fault();
        }
        self.apply(action)?;
        match action {
            Action::Restart(_) | Action::Resume(_) | Action::Heal(_) | Action::Add(_) | Action::Remove(_) => {
                self.playhead.play_until_calm()?;
            }
            Action::WaitFor(_) if self.next != Next::Other => self.playhead.play_for(second_us / 20)?,
            Action::Sequence(_) => {}
            Action::Wait(length_us) => self.playhead.play_for(*length_us)?,
            Action::Say(_) => self.playhead.play_for(second_us / 4)?,
            _ => self.playhead.play_for(second_us)?,
        }
        Ok(caption)
    }

    pub fn apply(&mut self, action: &Action) -> Result<(), Problem> {
        match action {
            Action::Crash(nodes) => nodes.iter().try_for_each(|&node| self.on_node("crash", node)),
            Action::Pause(nodes) => nodes.iter().try_for_each(|&node| self.on_node("pause", node)),
            Action::Restart(nodes) => nodes.iter().try_for_each(|&node| self.restart(node)),
            Action::Resume(nodes) => nodes.iter().try_for_each(|&node| self.resume(node)),
            Action::Isolate(nodes) => {
                let Links { from, to, .. } = Links::around(nodes.clone(), &self.playhead.cast);
                self.partition(&[from, to])
            }
            Action::Split(sides) => {
                self.apply_if_needed(&json!({"do": "heal-all"}))?;
                self.partition(sides)
            }
            Action::Cut(links) => self.on_links(links, json!({"do": "cut"})),
            Action::Slow(links, latency_us) => {
                self.playhead.slowest_us = self.playhead.slowest_us.max(*latency_us);
                self.degrade(links, "latency_us", *latency_us)
            }
            Action::Lose(links, ppm) => self.degrade(links, "loss_ppm", *ppm),
            Action::Sequence(parts) => self.perform_all(parts),
            Action::Heal(links) => self.heal(links.as_ref()),
            Action::Clock(node, offset_us) => {
                self.playhead.apply(&json!({"do": "clock", "node": self.id(*node), "offset_us": offset_us}))
            }
            Action::Set(settings) => settings.iter().try_for_each(|&(param, value)| self.set(param, value)),
            Action::Timed(actions, length_us) => self.apply_timed(actions, *length_us),
            Action::Look(node, key) => {
                self.look(*node, key);
                Ok(())
            }
            Action::Elect(node) => self.elect(*node),
            Action::Add(name) => self.add(name),
            Action::Remove(node) if self.has_op("remove-server") => self.administer("remove-server", &self.id(*node)),
            Action::Remove(node) => self.on_node("remove-node", *node),
            Action::Request(request) => self.request(request),
            Action::WaitFor(text) => self.wait_for(text),
            Action::Wait(_) | Action::Say(_) => Ok(()),
        }
    }

    fn perform_all(&mut self, actions: &[Action]) -> Result<(), Problem> {
        let after_all = self.next.clone();
        for (index, action) in actions.iter().enumerate() {
            self.next = actions.get(index + 1).map_or_else(|| after_all.clone(), Next::of);
            self.perform(action)?;
        }
        Ok(())
    }

    /// Changes one property of some links, and keeps their others.
    fn degrade(&mut self, links: &Links, field: &'static str, value: u64) -> Result<(), Problem> {
        for (from, to) in links.pairs() {
            self.degraded.push((from, to, field, value));
            let mut command = json!({"do": "link"});
            for &(.., field, value) in
                self.degraded.iter().filter(|it| [(from, to), (to, from)].contains(&(it.0, it.1)))
            {
                command[field] = value.into();
            }
            self.on_links(&Links { from: vec![from], to: vec![to], is_one_way: links.is_one_way }, command)?;
        }
        Ok(())
    }

    fn set(&mut self, param: &ParamInfo, value: Setting) -> Result<(), Problem> {
        if param.live {
            self.apply_if_needed(&json!({"do": "set", "key": param.key, "value": param.to_json(value)}))
        } else if self.base.settings.get(self.base.variant.overrides, param) == value {
            Ok(())
        } else {
            Err(Problem::new(format!(
                "{} cannot change during a run; move this line before the first action",
                param.key
            )))
        }
    }

    /// Applies a fault and schedules its repair. The story goes on meanwhile.
    fn apply_timed(&mut self, [fault, repair]: &[Action; 2], length_us: u64) -> Result<(), Problem> {
        let end_us = self.playhead.now_us().saturating_add(length_us);
        self.apply(fault)?;
        self.playhead.play_for(0)?;
        self.playhead.defer_to_us = Some(end_us);
        let result = self.apply(repair);
        self.playhead.defer_to_us = None;
        if let Action::Crash(nodes) | Action::Pause(nodes) = fault {
            self.timed.extend(nodes.iter().map(|&node| (node, end_us)));
        }
        result
    }

    /// Plays to the end of a node's crash or pause, and returns whether it has one.
    fn play_out_timed(&mut self, node: MemberId) -> Result<bool, Problem> {
        let Some((_, end_us)) = self.timed.extract_if(.., |it| it.0 == node).last() else { return Ok(false) };
        self.playhead.play_to(end_us).map(|()| true)
    }

    fn describe(&self, action: &Action) -> Option<String> {
        let cast = &self.playhead.cast;
        let sentence = |nodes: &[MemberId], one: &str, many: &str| {
            format!("{} {}.", cast.names(nodes), if nodes.len() == 1 { one } else { many })
        };
        Some(match action {
            Action::Crash(nodes) => sentence(nodes, "crashes", "crash"),
            Action::Pause(nodes) => sentence(nodes, "pauses", "pause"),
            Action::Restart(nodes) => sentence(nodes, "restarts", "restart"),
            Action::Resume(nodes) => sentence(nodes, "resumes", "resume"),
            Action::Isolate(nodes) => sentence(nodes, "is cut off", "are cut off"),
            Action::Split(_) => "The network splits.".to_owned(),
            Action::Cut(links) => links.describe("cut", cast),
            Action::Slow(links, latency_us) => links.describe(&format!("slowed to {}", duration(*latency_us)), cast),
            Action::Heal(Some(links)) => links.describe("repaired", cast),
            Action::Heal(None) => "The network heals.".to_owned(),
            Action::Clock(node, offset_us) => {
                let direction = if *offset_us < 0 { "behind" } else { "ahead" };
                format!("{}’s clock is {} {direction}.", cast[*node].name, duration(offset_us.unsigned_abs()))
            }
            Action::Elect(node) => format!("{} is elected.", cast[*node].name),
            Action::Add(name) => format!("{name} joins."),
            Action::Remove(node) => format!("{} leaves.", cast[*node].name),
            Action::Say(text) => text.clone(),
            Action::Look(node, key) => {
                let mut data = self.playhead.stored(*node)?;
                data.retain(|it| it.has_key(key));
                format!("{} has {}.", cast[*node].name, super::data::describe(&data))
            }
            Action::Lose(..)
            | Action::Sequence(_)
            | Action::Timed(..)
            | Action::Set(..)
            | Action::Request(_)
            | Action::Wait(_)
            | Action::WaitFor(_) => {
                return None;
            }
        })
    }

    fn id(&self, node: MemberId) -> String {
        self.playhead.cast[node].id.clone()
    }

    fn has_op(&self, id: &str) -> bool {
        self.playhead.info().ops.iter().any(|op| op.id == id)
    }

    fn apply_if_needed(&mut self, command: &Value) -> Result<(), Problem> {
        if self.playhead.session.would_change(command)? { self.playhead.apply(command) } else { Ok(()) }
    }

    fn on_node(&mut self, verb: &str, node: MemberId) -> Result<(), Problem> {
        self.timed.retain(|it| it.0 != node);
        self.playhead.cast.members[node].is_used = true;
        self.playhead.apply(&json!({"do": verb, "node": self.id(node)}))
    }

    fn on_links(&mut self, links: &Links, mut command: Value) -> Result<(), Problem> {
        command["both"] = (!links.is_one_way).into();
        for (from, to) in links.pairs() {
            (command["from"], command["to"]) = (self.id(from).into(), self.id(to).into());
            self.apply_if_needed(&command)?;
        }
        Ok(())
    }

    /// A node that is not down crashes first.
    fn restart(&mut self, node: MemberId) -> Result<(), Problem> {
        if self.play_out_timed(node)? {
            return Ok(());
        }
        self.apply_if_needed(&json!({"do": "crash", "node": self.id(node)}))?;
        self.on_node("restart", node)
    }

    fn resume(&mut self, node: MemberId) -> Result<(), Problem> {
        if self.play_out_timed(node)? {
            return Ok(());
        }
        let member = &self.playhead.cast[node];
        if member.condition != Condition::Paused {
            return Err(Problem::in_run(format!(
                "{} is {}, not paused; after a crash, use `restart`",
                member.name,
                member.state()
            )));
        }
        self.on_node("resume", node)
    }

    fn partition(&mut self, sides: &[Vec<MemberId>]) -> Result<(), Problem> {
        let groups: Vec<Vec<_>> = sides.iter().map(|side| side.iter().map(|&node| self.id(node)).collect()).collect();
        self.playhead.apply(&json!({"do": "partition", "groups": groups}))
    }

    fn heal(&mut self, links: Option<&Links>) -> Result<(), Problem> {
        match links {
            Some(links) => self.on_links(links, json!({"do": "heal"}))?,
            None => self.playhead.apply(&json!({"do": "heal-all"}))?,
        }
        for node in
            self.impaired.extract_if(.., |node| links.is_none_or(|it| it.from.contains(node))).collect::<Vec<_>>()
        {
            let repair = Parser { info: self.playhead.info(), cast: &self.playhead.cast }.repair(node)?;
            self.apply(&repair)?;
        }
        let is_healed = |&mut (a, b, ..): &mut (MemberId, MemberId, &str, u64)| {
            links.is_none_or(|links| links.pairs().any(|pair| pair == (a, b) || pair == (b, a)))
        };
        for (from, to, ..) in self.degraded.extract_if(.., is_healed).collect::<Vec<_>>() {
            self.playhead.apply(&json!({"do": "link", "from": self.id(from), "to": self.id(to)}))?;
        }
        Ok(())
    }

    fn wait_for(&mut self, text: &str) -> Result<(), Problem> {
        if CALM.contains(&skip(text, &["the"]).to_lowercase().as_str()) {
            // Copies may take longer than the lab's usual calm, or never agree across a partition.
            if let Ok(claim @ Claim::Agree(_)) = ClaimReader::for_wait(&self.playhead).read(text) {
                let start = self.playhead.bookmark();
                if self.playhead.play_until(|it| claim.holds(it))? {
                    return Ok(());
                }
                self.playhead.go_back(start);
            }
            return self.playhead.play_until_calm();
        }
        if text.parse::<f64>().is_ok() {
            return Err(Problem::new(format!("a time needs a unit: `wait {text}s` or `wait {text}ms`")));
        }
        let claim = ClaimReader::for_wait(&self.playhead).read(text)?;
        if self.playhead.play_until(|playhead| claim.holds(playhead))? {
            // The same line again waits for another such event.
            if self.next == Next::Claim(text.to_owned()) {
                self.playhead.history.forget_notes();
            }
            return Ok(());
        }
        let (patience, actual) = (
            duration(self.playhead.patience_us()),
            claim.actual(&self.playhead) + &ClaimReader::for_wait(&self.playhead).advice(&claim),
        );
        Err(Problem::in_run(format!("\"{text}\" does not come true within {patience}: {actual}")))
    }
}
