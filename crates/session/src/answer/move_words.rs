//! Names a move: "You cut Tokyo – Oslo."

use lab::clients::requests::{LatestRequests, RequestState};
use lab::commands::ADDED_MAX;
use lab::commands::ops::OpInfo;
use lab::facts::UserMove;
use lab::input::params::{ParamInfo, Setting};
use lab::narration::commands::format_setting;
use lab::narration::phrase::{Object, Phrase, Verb};
use serde_json::Value;
use sim::{Command, Manual, MessageAct, NodeId};
use view::scene::NodeKind;

use super::LatestMove;
use crate::Session;
use crate::operation::id_of;

/// The most nodes or links that one clause lists.
const LISTED_MAX: usize = 3;
/// The most clauses in the sentence. It keeps the latest.
const CLAUSES_MAX: usize = 2;

/// A past-tense verb with its objects: "cut", "Tokyo – Oslo", " one way".
struct Clause {
    verb: &'static str,
    objects: Vec<String>,
    /// The plural noun that stands for too many objects.
    noun: &'static str,
    rest: String,
}

impl Session {
    /// Names a move in a sentence. A lab's own words may say that a request was carried out, so one that was not gets the common ones.
    #[must_use]
    pub fn name_move(&self, latest: &LatestMove) -> String {
        let text = match self.failed_request(latest) {
            Some(_) => None,
            None => self.core().name_move(latest.commands.clone(), self.vocabulary().shown),
        };
        self.renames().text(&text.unwrap_or_else(|| self.name_in_common_words(latest)))
    }

    /// Names the move that gives a parameter a value.
    #[must_use]
    pub fn name_setting(&self, param: &ParamInfo, setting: Setting) -> String {
        self.renames().text(&format!("You {}.", self.setting_clause(param, setting).text()))
    }

    /// The last request of a move that was refused, or whose result is unknown.
    pub(super) fn failed_request(&self, latest: &LatestMove) -> Option<RequestState> {
        let requests = self.ask(&LatestRequests)?;
        requests.into_iter().rfind(|it| it.id.at_us == latest.time_us && it.outcome.reason().is_some())
    }

    pub(crate) fn commands_of(&self, latest: &LatestMove) -> Vec<sim::Stamped<Value>> {
        self.core().move_commands(latest.commands.clone(), &self.names().with_added(ADDED_MAX))
    }

    fn name_in_common_words(&self, latest: &LatestMove) -> String {
        let commands = self.commands_of(latest);
        let whole = UserMove(&commands);
        let names = self.vocabulary().shown;
        if let Some(node) = whole.dragged() {
            return format!("You moved {}{}.", names.of(node), self.drag_direction());
        }
        if let Some(sentence) = self.name_retimed_message(latest, whole) {
            return sentence;
        }
        let has_sites = !self.sites().is_empty();
        if has_sites && let Some(sentence) = self.name_site_move(&whole.commands().cloned().collect::<Vec<_>>()) {
            return sentence;
        }
        if let Some(node) = changed_side(whole) {
            return format!("You moved {} to another side.", names.of(node));
        }
        let board_button =
            self.board_press_of(&commands).filter(|_| whole.only().is_none() || whole.request().is_some());
        if let Some(label) = board_button.or_else(|| self.button_of(whole)) {
            return format!("You pressed “{label}”.");
        }
        // A timed pause ends by itself.
        if let Some(Command::Resume(node)) = whole.only() {
            return format!("{} has resumed.", names.of(*node));
        }

        let mut clauses: Vec<Clause> = Vec::new();
        let named =
            whole.commands().zip(lab::commands::distance::roles(&commands)).filter(|(_, role)| !role.is_implied());
        // In a site, a crash also drops the server's messages in flight.
        let crashed = |node| has_sites && whole.commands().any(|command| *command == Command::Crash(node));
        let named = named.filter(|(command, _)| !matches!(command, Command::Message { id, .. } if crashed(id.from)));
        let has_failed = self.failed_request(latest).is_some();
        for (command, _) in named {
            let clause = match command {
                Command::Request { node, op } if has_failed => self.operation_clause(names.of(*node), id_of(op)),
                _ => self.clause(command),
            };
            match clauses.last_mut() {
                Some(last) if last.takes(&clause) => last.add(clause),
                _ => clauses.push(clause),
            }
        }
        let skipped = clauses.len().saturating_sub(CLAUSES_MAX);
        let texts: Vec<String> = clauses[skipped..].iter().map(Clause::text).collect();
        format!("{} {}.", if skipped > 0 { "Last, you" } else { "You" }, texts.join(" and "))
    }

    /// Names the drag of an arrow in the space-time diagram. A delay holds the message, and delivers it later.
    fn name_retimed_message(&self, latest: &LatestMove, whole: UserMove<'_, Value>) -> Option<String> {
        latest.hints_before_edit?;
        let &Command::Message { id, act } = whole.commands().next()? else { return None };

        let names = self.vocabulary().shown;
        let message = format!("a message from {} to {}", names.of(id.from), names.of(id.to));
        match act {
            MessageAct::Hold if !latest.later_commands.is_empty() => Some(format!("You delayed {message}.")),
            MessageAct::Deliver => Some(format!("You made {message} arrive earlier.")),
            _ => None,
        }
    }

    /// The label of the guide's button that gave a request, or several commands. It says more than they do.
    fn button_of(&self, whole: UserMove<'_, Value>) -> Option<&'static str> {
        let is_button = |button: &lab::runtime::bands::Button| button.commands.iter().eq(whole.commands());
        let label = self.goal().pressed;
        // Two steps may give the same commands under different labels.
        if let Some(button) = self.request_buttons().into_iter().filter(is_button).min_by_key(|it| it.label != label) {
            return Some(button.label);
        }
        let says_more = whole.only().is_none() || whole.request().is_some();
        (says_more && !label.is_empty() && !self.is_free_play()).then_some(label)
    }

    fn clause(&self, command: &Command<Value>) -> Clause {
        let names = self.vocabulary().shown;
        let Phrase { verb: Verb { past, .. }, object, complement, .. } = Phrase::of(command);
        match object {
            Object::Node(node) => Clause::new(past, names.of(node), "nodes"),
            Object::Part(node, part) => {
                Clause::new(past, format!("the {part} of {}", names.of(node)), "").then(complement)
            }
            Object::Link { from, to, both } => Clause::new(
                past,
                format!("{} {} {}", names.of(from), if both { "–" } else { "→" }, names.of(to)),
                "links",
            ),
            Object::AllLinks => Clause::new(past, "all links", ""),
            Object::Sides(groups) => self.partition_clause(groups),
            Object::Message(id) => {
                Clause::new(past, format!("a message from {} to {}", names.of(id.from), names.of(id.to)), "messages")
            }
            Object::Setting(key, (low, high)) => match self.run_as_opened().entry.info.schema().param_set_by(key) {
                Some(param) => self.setting_clause(param, Setting { low, high }),
                None => Clause::new(past, "a parameter", ""),
            },
            Object::Operation(node, id) => self.operation_clause(names.of(node), id),
            Object::DeliveryByHand if *command == Command::Manual(Manual::Start) => {
                Clause::new("took over", "the network", "")
            }
            Object::DeliveryByHand => Clause::new("let", "the network run by itself again", ""),
        }
    }

    /// Calls a setting by the label of its control, if it has one on the stage.
    fn setting_clause(&self, param: &ParamInfo, Setting { low, high }: Setting) -> Clause {
        let controls = self.stage().scene.map(|scene| scene.controls).unwrap_or_default();
        let label = match controls.iter().find(|control| control.key == param.key) {
            Some(control) => control.label.split_once(" (").map_or(control.label, |(label, _)| label),
            None => param.short_title(),
        };
        Clause::new("set", format!("“{label}”"), "")
            .then(&format!(" to {}", self.vocabulary().shown.custom_for(format_setting(param, (low, high)))))
    }

    fn partition_clause(&self, groups: &[Vec<NodeId>]) -> Clause {
        let smallest = groups.iter().min_by_key(|group| group.len());
        let Some(side) = smallest.filter(|side| groups.len() == 2 && side.len() <= LISTED_MAX) else {
            return Clause::new("split", "the network", "");
        };

        // A client with some servers sees the other side as cut off, and so may the picture.
        let listed = self.vocabulary().shown.list(side);
        let is_client = |&node: &NodeId| self.core().identity(node, self.names()).kind == NodeKind::Client;
        let is_listed = |node: NodeId| groups.iter().any(|group| group.contains(&node));
        if !self.core().net().node_ids().all(is_listed) {
            // The side keeps its links to the nodes that are in neither group.
            let other = &groups[usize::from(groups[0] == *side)];
            Clause::new("separated", listed, "").then(&format!(" from {}", self.vocabulary().shown.list(other)))
        } else if side.iter().any(is_client) && !side.iter().all(is_client) {
            Clause::new("separated", listed, "").then(" from the rest")
        } else {
            Clause::new("cut off", listed, "")
        }
    }

    fn operation_clause(&self, node: &str, id: &str) -> Clause {
        let known = self.run_as_opened().entry.info.ops.iter().find(|known| known.id == id);
        let title = known.map_or(id, |known: &OpInfo| known.title);
        Clause::new("chose", format!("“{title}”"), "").then(&format!(" on {node}"))
    }
}

impl Clause {
    fn new(verb: &'static str, object: impl Into<String>, noun: &'static str) -> Self {
        Self { verb, objects: vec![object.into()], noun, rest: String::new() }
    }

    fn then(self, rest: &str) -> Self {
        Self { rest: rest.to_owned(), ..self }
    }

    fn takes(&self, next: &Self) -> bool {
        let is_alike = self.verb == next.verb && self.noun == next.noun && self.rest == next.rest;
        is_alike && (!self.noun.is_empty() || self.objects == next.objects)
    }

    fn add(&mut self, next: Self) {
        for object in next.objects {
            if !self.objects.contains(&object) {
                self.objects.push(object);
            }
        }
    }

    fn text(&self) -> String {
        let objects = match self.objects.as_slice() {
            all if all.len() > LISTED_MAX => format!("{} {}", all.len(), self.noun),
            [most @ .., last] if !most.is_empty() => format!("{} and {last}", most.join(", ")),
            one => one.concat(),
        };
        format!("{} {objects}{}", self.verb, self.rest)
    }
}

/// The node that a drag across a partition has cut off from one side and connected to another.
pub(super) fn changed_side(whole: UserMove<'_, Value>) -> Option<NodeId> {
    let mut commands = whole.commands();
    let Some(Command::Partition(groups)) = commands.next() else { return None };
    let [node] = groups.first()?[..] else { return None };
    commands.any(|command| matches!(command, Command::Heal { from, .. } if *from == node)).then_some(node)
}
