//! What a lab invites to, and what is said as it comes true: a few beats, one after the other.
//!
//! A lab lists its [`Hint`]s: what each waits for, and what is said once that has happened. [`Progress`] travels with the
//! oracles and knows which have come true at its own moment, so whoever goes back in time finds the goal as it was then.
//! While a run is simulated no text is made; names are filled in when somebody looks ([`Goal`]).

use sim::{Net, NodeId};

use crate::names::Names;

/// How long a card waits for its next beat after the latest command, in real µs at the lab's own speed.
pub const PATIENCE_US: f64 = 15_000_000.0;

/// What a lab says at one moment of its goal.
#[derive(Clone, Copy, Debug)]
pub struct Hint {
    /// What it waits for, from the moment on at which the beat before came true.
    pub when: Trigger,
    /// What has happened, in a few words. Names stand for whoever it was at that moment: `{who}` did what was waited for,
    /// `{old}` and `{new}` have been in charge for longest and for shortest, under the numbers `{old#}` and `{new#}`, and
    /// `{next}` is the server whose timer runs out first, of those that hear nobody in charge.
    pub title: &'static str,
    /// What that means, and what to try; with the same names. It is left out when there is nobody for one of them.
    pub text: &'static str,
    /// What one button each does: at most two.
    pub acts: &'static [Act],
    /// The tour that goes on from here; empty if none does.
    pub tour: &'static str,
    /// Whether a check is meant to fail meanwhile: the card then stays, where the violation would take its place.
    pub expects_violation: bool,
}

/// Something to try, as a button.
#[derive(Clone, Copy, Debug)]
pub struct Act {
    /// What the button says.
    pub label: &'static str,
    /// The commands that it gives, as a JSON list, with the names of [`Hint::title`].
    pub commands: &'static str,
}

/// What a beat waits for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Trigger {
    /// Some node says this of itself.
    Note(&'static str),
    /// Somebody gives such a command: `crash`; asks for this operation: `put`; or sets this parameter to something.
    Given(&'static str),
    /// So many nodes are in charge, each as far as it knows.
    InCharge(usize),
    /// Whoever is in charge reaches no majority of the servers any more.
    CutOff,
}

/// A beat: what it waits for, and what is said then.
#[must_use]
pub const fn hint(when: Trigger, title: &'static str, text: &'static str) -> Hint {
    Hint { when, title, text, acts: &[], tour: "", expects_violation: false }
}

/// A button, and the commands that it gives.
#[must_use]
pub const fn act(label: &'static str, commands: &'static str) -> Act {
    Act { label, commands }
}

impl Hint {
    /// The same, with something to try.
    #[must_use]
    pub const fn with_actions(self, acts: &'static [Act]) -> Self {
        Self { acts, ..self }
    }

    /// The same, while a check is meant to fail.
    #[must_use]
    pub const fn expecting_violation(self) -> Self {
        Self { expects_violation: true, ..self }
    }

    /// The same, with a tour that goes on from here.
    #[must_use]
    pub const fn leads_to(self, tour: &'static str) -> Self {
        Self { tour, ..self }
    }
}

/// Who was who at some moment.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Cast {
    pub who: Option<NodeId>,
    /// Who has been in charge for longest, and under which number.
    pub old: Option<(NodeId, u64)>,
    /// Who came into charge last.
    pub new: Option<(NodeId, u64)>,
    pub next: Option<NodeId>,
}

impl Cast {
    /// The text with names for placeholders; none when there is nobody for one of them.
    fn fill(&self, text: &str, names: &Names) -> Option<String> {
        let mut filled = String::with_capacity(text.len());
        let mut rest = text;
        while let Some((before, after)) = rest.split_once('{') {
            filled.push_str(before);
            // In a list of commands braces have other uses as well.
            let known = after.split_once('}').and_then(|(name, after)| Some((self.stands_for(name, names)?, after)));
            let (said, after) = known.unwrap_or((Some("{".to_owned()), after));
            filled.push_str(&said?);
            rest = after;
        }
        filled.push_str(rest);
        Some(filled)
    }

    /// What a placeholder stands for, if there is anybody; none when it is no placeholder.
    fn stands_for(&self, name: &str, names: &Names) -> Option<Option<String>> {
        let node = |node: NodeId| names.of(node).to_owned();
        Some(match name {
            "who" => self.who.map(node),
            "next" => self.next.map(node),
            "old" => self.old.map(|(holder, _)| node(holder)),
            "new" => self.new.map(|(holder, _)| node(holder)),
            "old#" => self.old.map(|(_, number)| number.to_string()),
            "new#" => self.new.map(|(_, number)| number.to_string()),
            _ => return None,
        })
    }
}

/// How far a run has come with its lab's goal, at the moment of whoever holds it.
#[derive(Clone)]
pub struct Progress {
    hints: &'static [Hint],
    /// So many machines are servers; clients come after them.
    pub servers: u32,
    /// Who was who when each beat came true.
    casts: Vec<Cast>,
}

impl Progress {
    pub const fn new(hints: &'static [Hint], servers: u32) -> Self {
        Self { hints, servers, casts: Vec::new() }
    }

    /// What is waited for now; nothing once all has come true.
    pub fn awaits(&self) -> Option<Trigger> {
        self.hints.get(self.casts.len()).map(|beat| beat.when)
    }

    /// What was waited for has come true.
    pub fn reach(&mut self, cast: Cast) {
        self.casts.push(cast);
    }

    /// Whether a node reaches no majority of the servers, itself counted, in both directions.
    pub fn is_cut_off(&self, net: &Net, node: NodeId) -> bool {
        let servers = || net.node_ids().filter(|other| other.0 < self.servers);
        let reached = servers().filter(|&other| other == node || net.link_up(node, other) && net.link_up(other, node));
        2 * reached.count() <= servers().count()
    }
}

/// A lab's goal at one moment of a run, in words.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Goal {
    /// What has come true, in a few words each, in order.
    pub done: Vec<String>,
    /// How many beats there are, the invitation among them.
    pub count: usize,
    /// What there is to do, or what has just happened.
    pub title: String,
    /// What that means, and what to try; may be empty.
    pub text: String,
    /// What can be tried at once: what a button says, and its commands as a list in JSON.
    pub acts: Vec<(&'static str, String)>,
    /// The tour that goes on from here; empty if none does.
    pub tour: &'static str,
    /// See [`Hint::expects_violation`].
    pub expects_violation: bool,
}

impl Goal {
    /// Whether the card depends on something that may never happen: one of its buttons is disabled, or it has none and
    /// waits for a later beat. `is_enabled` takes a button's commands.
    pub fn can_stall(&self, is_enabled: impl Fn(&str) -> bool) -> bool {
        if self.acts.is_empty() {
            return !self.done.is_empty() && self.done.len() + 1 < self.count;
        }
        self.acts.iter().any(|(_, commands)| !is_enabled(commands))
    }

    /// What a lab invites to and offers, and how far a run has come with it. `now` is who is who at present, for what can be
    /// done before anything happened.
    pub fn of(
        (prompt, text): (&'static str, &'static str),
        offers: &'static [Act],
        progress: &Progress,
        now: Cast,
        names: &Names,
    ) -> Self {
        let mut reached = progress.hints.iter().zip(&progress.casts);
        let titles = reached.clone().map(|(beat, cast)| cast.fill(beat.title, names).unwrap_or_default());
        let mut done: Vec<String> = std::iter::once(prompt.to_owned()).chain(titles).collect();
        let title = done.pop().unwrap_or_default();
        let last = reached.next_back();
        let (text, acts, cast, tour) = match last {
            Some((beat, cast)) => (beat.text, beat.acts, *cast, beat.tour),
            None => (text, offers, now, ""),
        };
        let act = |act: &Act| Some((act.label, cast.fill(act.commands, names)?));
        Self {
            count: progress.hints.len() + 1,
            title,
            text: cast.fill(text, names).unwrap_or_default(),
            acts: acts.iter().filter_map(act).collect(),
            tour,
            done,
            expects_violation: last.is_some_and(|(beat, _)| beat.expects_violation),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_filled_in_and_other_braces_stay() {
        let names = Names::from(check::Names::servers(3));
        let cast = Cast { who: Some(NodeId(2)), new: Some((NodeId(0), 7)), ..Cast::default() };
        let fill = |text| cast.fill(text, &names);
        assert_eq!(fill("{who} votes for {new} in term {new#}").unwrap(), "n3 votes for n1 in term 7");
        assert_eq!(fill(r#"[{"node": "{new}", "op": {"put": 1}}]"#).unwrap(), r#"[{"node": "n1", "op": {"put": 1}}]"#);
        assert_eq!(fill("{next} is next"), None, "there is nobody for it");
    }
}
