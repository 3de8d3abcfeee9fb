//! Describes a command in a few words.

use serde_json::Value;
use sim::{Command, Stamped};
use view::timeline::MarkKind;

use super::format::{format_setting, list_side};
use super::phrase::{CUT, Object, Phrase, Verb};
use crate::info::LabInfo;
use crate::input::names::Names;
use crate::input::params::ParamInfo;

/// A short description of a command, used in timeline marks, lists, branch names and sentences.
pub struct Words {
    /// The target: `n3`, `n1–n2`, `n3's disk`.
    object: String,
    verb: Verb,
    /// The text after the object: ` off`, ` to 5 ms`.
    rest: String,
    pub kind: MarkKind,
}

impl Words {
    /// Describes a command. `message` is the kind of the message that it targets, if known.
    pub fn of(command: &Command<Value>, message: Option<&str>, names: &Names, info: &LabInfo) -> Self {
        let Phrase { mut verb, object, complement, kind } = Phrase::of(command);
        let mut rest = complement.to_owned();
        let object = match object {
            Object::Node(node) => names.of(node).to_owned(),
            Object::Part(node, part) => format!("{}'s {part}", names.of(node)),
            Object::Link { from, to, both } => {
                format!("{}{}{}", names.of(from), if both { "–" } else { "→" }, names.of(to))
            }
            Object::AllLinks => "all links".to_owned(),
            Object::Sides([alone, _] | [_, alone]) if alone.len() == 1 => {
                verb = CUT;
                rest = " off".to_owned();
                names.of(alone[0]).to_owned()
            }
            Object::Sides(groups) => {
                groups.iter().map(|group| list_side(group, names, " ")).collect::<Vec<_>>().join(" | ")
            }
            Object::Message(id) => {
                format!("{}→{} {}", names.of(id.from), names.of(id.to), message.unwrap_or("message").replace('-', " "))
            }
            Object::Setting(key, value) => {
                let param = info.schema().param_set_by(key);
                if let Some(param) = param {
                    rest = format!(" to {}", names.custom_for(format_setting(param, value)));
                }
                param.map_or("a parameter", ParamInfo::short_title).to_owned()
            }
            Object::Operation(node, id) => {
                rest = format!(" at {}", names.of(node));
                format!("“{}”", info.ops.iter().find(|op| op.id == id).map_or(id, |op| op.title))
            }
            Object::DeliveryByHand => "delivery by hand".to_owned(),
        };
        Self { object, verb, rest, kind }
    }

    /// Returns the imperative form: `cut n3 off`.
    pub fn action(&self) -> String {
        format!("{} {}{}", self.verb.imperative, self.object, self.rest)
    }

    /// Returns the target and the past form: `n3`, `cut off`.
    pub fn done(self) -> (String, String) {
        (self.object, format!("{}{}", self.verb.participle, self.rest))
    }
}

/// Returns the time and a description of the first fault, for the recipient of a shared run. Falls back to the first
/// command, and returns `None` if there are no commands.
pub fn first_fault(commands: &[Stamped<Value>], words: impl Fn(&Command<Value>) -> Words) -> Option<(u64, String)> {
    let fault = |stamped: &&Stamped<Value>| words(&stamped.command).kind == MarkKind::Fault;
    let first = commands.iter().find(fault).or_else(|| commands.first())?;
    let (object, done) = words(&first.command).done();
    let text = match &first.command {
        Command::Crash(_) => format!("{object} {done}"),
        Command::HealAll => format!("{object} were {done}"),
        Command::Message { .. } => format!("the {object} was {done}"),
        Command::Partition(_) if done == "split" => "the network was split".to_owned(),
        _ => format!("{object} was {done}"),
    };
    Some((first.at_us, text))
}
