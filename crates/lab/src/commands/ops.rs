//! Client operations. A lab declares each operation with its argument kinds. The JSON form, the examples and the page's
//! input form are derived from that declaration.
//!
//! In JSON, an operation is its name, or an object with a single field of that name: `"time-out"`, `{"get": "x"}`,
//! `{"put": ["x", 1]}`.

use serde_json::{Value, json};
use sim::{Arg, Operation};

use crate::input::error::InputError;
use crate::input::json::{kind_of, one_line};
use crate::input::names::Names;

/// The largest magnitude at which JavaScript represents every integer exactly.
pub const NUMBER_MAX: i64 = (1 << 53) - 1;

/// An operation that a client can request from a node.
#[derive(Debug)]
pub struct OpInfo {
    /// Stable identifier; the first word of the operation.
    pub id: &'static str,
    /// The button label.
    pub title: &'static str,
    /// A one-sentence description.
    pub summary: &'static str,
    /// The words for it in a scenario's captions, or empty if the title will do. See [`OpInfo::says`].
    pub predicate: &'static str,
    pub args: &'static [ArgInfo],
    /// The nodes that accept it.
    pub of: OpTarget,
    /// The names of the only nodes that accept it, if any are listed. A name without digits, such as `c`, stands for
    /// c1, c2 and so on.
    pub sent_to: &'static [&'static str],
    /// Whether it injects a fault, which counts against a challenge's budget.
    pub fault: OpFault,
    /// Whether a client refuses it while another call is in progress. A scenario then waits for that call to end.
    pub needs_idle_client: bool,
}

/// The cases in which an operation is a fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OpFault {
    /// A client's request, a planned change or a repair.
    Never,
    /// It makes something fail, slow down or lose data.
    Always,
    /// A fault unless its only argument is this healthy value.
    Unless(i64),
}

/// The nodes that accept an operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OpTarget {
    Servers,
    /// Servers, and also clients, which forward it to a server and retry.
    Anybody,
}

/// An argument of an operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ArgInfo {
    /// The label of its form field.
    pub name: &'static str,
    /// The values that it accepts.
    pub kind: ArgKind,
    /// Whether text is taken verbatim, including surrounding spaces.
    pub typed: bool,
    /// The key of a parameter whose value is the largest number allowed.
    pub at_most: Option<&'static str>,
    /// The stage's names for all its numbers, from the smallest on, or empty.
    pub value_names: &'static [&'static str],
}

/// The type of an argument. Each variant's first field is an example value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ArgKind {
    /// The name of a node.
    Node(&'static str),
    /// A nonempty list of node names with a maximum length. No node may appear twice in a row.
    Nodes(&'static [&'static str], usize),
    /// An integer with inclusive bounds.
    Number(i64, (i64, i64)),
    /// A nonempty key with a maximum length in bytes.
    Key(&'static str, usize),
    /// Nonempty text without control characters, with a maximum length in characters. Surrounding spaces are trimmed
    /// unless it is [`typed`].
    Text(&'static str, usize),
}

/// Declares a server operation without arguments.
#[must_use]
pub const fn op(id: &'static str, title: &'static str, summary: &'static str) -> OpInfo {
    OpInfo {
        id,
        title,
        summary,
        predicate: "",
        args: &[],
        of: OpTarget::Servers,
        sent_to: &[],
        fault: OpFault::Never,
        needs_idle_client: false,
    }
}

/// Declares a node argument.
#[must_use]
pub const fn node(name: &'static str, example: &'static str) -> ArgInfo {
    ArgInfo::new(name, ArgKind::Node(example))
}

/// Declares an argument that lists at most `most` nodes.
#[must_use]
pub const fn nodes(name: &'static str, example: &'static [&'static str], most: usize) -> ArgInfo {
    ArgInfo::new(name, ArgKind::Nodes(example, most))
}

/// Declares a key argument.
#[must_use]
pub const fn key(example: &'static str, bytes_max: usize) -> ArgInfo {
    ArgInfo::new("Key", ArgKind::Key(example, bytes_max))
}

/// Declares an integer argument.
#[must_use]
pub const fn number(name: &'static str, example: i64, limits: (i64, i64)) -> ArgInfo {
    ArgInfo::new(name, ArgKind::Number(example, limits))
}

/// Declares a text argument.
#[must_use]
pub const fn text(name: &'static str, example: &'static str, chars_max: usize) -> ArgInfo {
    ArgInfo::new(name, ArgKind::Text(example, chars_max))
}

/// Declares a text argument that is not trimmed, so a single space is valid.
#[must_use]
pub const fn typed(name: &'static str, example: &'static str, chars_max: usize) -> ArgInfo {
    ArgInfo { typed: true, ..text(name, example, chars_max) }
}

impl OpInfo {
    #[must_use]
    pub const fn with(self, args: &'static [ArgInfo]) -> Self {
        Self { args, ..self }
    }

    /// Sets the words for it in a caption, which begin with a regular verb's infinitive: `transfer {1} to {0}`.
    ///
    /// `{0}` stands for the first argument. `{0 job}` counts a noun, and `{0 each}` puts "each of" before several nodes.
    /// An operation needs this if it has arguments, or if its title does not begin with such a verb.
    #[must_use]
    pub const fn says(self, predicate: &'static str) -> Self {
        Self { predicate, ..self }
    }

    /// Lets clients accept the operation too.
    #[must_use]
    pub const fn for_any_node(self) -> Self {
        Self { of: OpTarget::Anybody, ..self }
    }

    /// Restricts the operation to the nodes with these names. A name without digits stands for all that begin with it.
    /// A request to another node is an input error, and never reaches the protocol.
    #[must_use]
    pub const fn sent_to(self, names: &'static [&'static str]) -> Self {
        Self { sent_to: names, ..self }
    }

    /// Declares that a client makes one such call at a time.
    #[must_use]
    pub const fn one_at_a_time(self) -> Self {
        Self { needs_idle_client: true, ..self }
    }

    /// Declares the operation a fault.
    #[must_use]
    pub const fn fault(self) -> Self {
        Self { fault: OpFault::Always, ..self }
    }

    /// Declares the operation a fault, except with the argument that repairs it, such as a slowdown factor of 1.
    #[must_use]
    pub const fn fault_unless(self, healthy: i64) -> Self {
        Self { fault: OpFault::Unless(healthy), ..self }
    }

    /// Whether the operation is limited to some nodes, or one of its arguments by a setting.
    #[must_use]
    pub(crate) fn is_restricted(&self) -> bool {
        !self.sent_to.is_empty() || self.args.iter().any(|arg| arg.at_most.is_some())
    }

    /// Whether [`OpInfo::sent_to`] allows the node with this name.
    #[must_use]
    pub fn can_be_sent_to(&self, node: &str) -> bool {
        let prefix = node.trim_end_matches(|letter: char| letter.is_ascii_digit());
        self.sent_to.is_empty() || self.sent_to.iter().any(|name| *name == node || *name == prefix)
    }

    /// Returns an example, in the form of a command's `op` field.
    #[must_use]
    pub fn example(&self) -> Value {
        let values: Vec<Value> = self.args.iter().map(ArgInfo::example).collect();
        self.written(values)
    }

    /// Returns the example as one line of text.
    #[must_use]
    pub fn form(&self) -> String {
        one_line(&self.example())
    }

    /// Serializes the operation with the given argument values.
    #[must_use]
    pub fn written(&self, mut values: Vec<Value>) -> Value {
        match (self.args, values.len()) {
            ([], _) => self.id.into(),
            ([_], 1) => json!({self.id: values.remove(0)}),
            _ => json!({self.id: values}),
        }
    }

    /// Builds the error for an invalid argument.
    fn argument_error(&self, argument: &Value) -> InputError {
        if self.args.is_empty() {
            return InputError::new(self.id, "takes no arguments; write it as a string");
        }
        let kinds: Vec<String> = self.args.iter().map(ArgInfo::describe).collect();
        let takes = kinds.join(" and ");
        InputError::new(self.id, format!("takes {takes}, as in {}, not {argument}", self.form()))
    }
}

impl ArgInfo {
    const fn new(name: &'static str, kind: ArgKind) -> Self {
        Self { name, kind, typed: false, at_most: None, value_names: &[] }
    }

    /// Limits a number to the value of a parameter that is not live, such as a thread's number to `threads`.
    #[must_use]
    pub const fn at_most(self, key: &'static str) -> Self {
        Self { at_most: Some(key), ..self }
    }

    /// Gives each number the name that it has on the stage. Forms show the names, and commands keep the numbers.
    #[must_use]
    pub const fn named(self, value_names: &'static [&'static str]) -> Self {
        Self { value_names, ..self }
    }

    /// Its numbers with their names. It is empty unless they are [named](Self::named).
    #[must_use]
    pub fn choices(&self) -> Vec<(i64, &'static str)> {
        let ArgKind::Number(_, (min, max)) = self.kind else { return Vec::new() };
        (min..=max).zip(self.value_names.iter().copied()).collect()
    }

    fn example(&self) -> Value {
        match self.kind {
            ArgKind::Node(text) | ArgKind::Key(text, _) | ArgKind::Text(text, _) => text.into(),
            ArgKind::Nodes(names, _) => names.into(),
            ArgKind::Number(number, _) => number.into(),
        }
    }

    /// The values that it accepts, in words.
    #[must_use]
    pub fn describe(&self) -> String {
        match self.kind {
            ArgKind::Node(_) => "the name of a node".into(),
            ArgKind::Nodes(_, most) => format!("a list of 1 to {most} nodes, none twice in a row"),
            ArgKind::Number(_, (min, max)) if (min, max) == (-NUMBER_MAX, NUMBER_MAX) => "a whole number".into(),
            ArgKind::Number(_, (min, max)) => format!("a whole number from {min} to {max}"),
            ArgKind::Key(_, most) => format!("a key of 1 to {most} bytes"),
            ArgKind::Text(_, most) => format!("a string of 1 to {most} characters"),
        }
    }

    /// Parses a value. Returns `None` if its type or range is wrong, and an error for an unknown node name.
    fn read(&self, value: &Value, names: &Names) -> Result<Option<Arg>, InputError> {
        Ok(match (self.kind, value) {
            (ArgKind::Node(_), Value::String(name)) => Some(Arg::Node(names.find(name)?)),
            (ArgKind::Nodes(_, most), Value::Array(list)) if (1..=most).contains(&list.len()) => {
                let mut nodes = Vec::with_capacity(list.len());
                for item in list {
                    let Value::String(name) = item else { return Ok(None) };
                    nodes.push(names.find(name)?);
                }
                let apart = nodes.windows(2).all(|pair| pair[0] != pair[1]);
                apart.then_some(Arg::Nodes(nodes))
            }
            (ArgKind::Number(_, (min, max)), value) => {
                value.as_i64().filter(|number| (min..=max).contains(number)).map(Arg::Number)
            }
            (ArgKind::Key(_, most), Value::String(key)) if (1..=most).contains(&key.len()) => {
                Some(Arg::Text(key.clone()))
            }
            (ArgKind::Text(_, most), Value::String(text)) => {
                let taken = if self.typed { text } else { text.trim() };
                let fits = (1..=most).contains(&taken.chars().count()) && !text.chars().any(char::is_control);
                fits.then(|| Arg::Text(taken.to_owned()))
            }
            _ => None,
        })
    }
}

/// Whether the `op` field of a command is one of the `known` operations, and injects a fault.
#[must_use]
pub fn is_fault(op: &Value, known: &[OpInfo]) -> bool {
    known.iter().any(|info| match info.fault {
        OpFault::Never => false,
        OpFault::Always => op == info.id || op.get(info.id).is_some(),
        OpFault::Unless(healthy) => op.get(info.id).is_some_and(|argument| argument != healthy),
    })
}

/// Parses one of the `known` operations. The error for an unknown one lists them.
///
/// # Panics
///
/// If the lab's declared arguments do not match its operation type. A test builds every operation in the catalog from
/// its example.
pub fn read<O: Operation>(value: &Value, names: &Names, known: &[OpInfo]) -> Result<O, InputError> {
    let (id, args) = read_args(value, names, known)?;
    Ok(O::read(id, &mut args.into_iter()).unwrap_or_else(|| panic!("{id} has other arguments")))
}

/// Parses the name and arguments of one of the `known` operations.
pub(crate) fn read_args(
    value: &Value,
    names: &Names,
    known: &[OpInfo],
) -> Result<(&'static str, Vec<Arg>), InputError> {
    let list = || known.iter().map(OpInfo::form).collect::<Vec<_>>().join(", ");
    let (word, argument) = match value {
        Value::String(word) => (word.as_str(), &Value::Null),
        Value::Object(map) => match map.iter().next() {
            Some((word, argument)) if map.len() == 1 => (word.as_str(), argument),
            _ => {
                let example = known.first().map_or_else(String::new, OpInfo::form);
                let expected = format!("an object with one field, such as {example}");
                return Err(InputError::expected("", expected, format!("{} fields", map.len())));
            }
        },
        other => {
            let mut error = InputError::expected("", "a string or an object", kind_of(other));
            error.problem += &format!("; the operations are {}", list());
            return Err(error);
        }
    };

    let Some(info) = known.iter().find(|op| op.id == word) else {
        return Err(InputError::new("", format!("unknown operation \"{word}\"; expected one of {}", list())));
    };
    let values: &[Value] = match (info.args, argument) {
        ([], Value::Null) => &[],
        ([_], _) => std::slice::from_ref(argument),
        (args, Value::Array(values)) if values.len() == args.len() && !args.is_empty() => values,
        _ => return Err(info.argument_error(argument)),
    };

    let mut args = Vec::with_capacity(values.len());
    for (arg, value) in info.args.iter().zip(values) {
        let read = arg.read(value, names).map_err(|error| error.within(info.id))?;
        args.push(read.ok_or_else(|| info.argument_error(argument))?);
    }
    Ok((info.id, args))
}

#[must_use]
pub fn write(op: &impl Operation, names: &Names) -> Value {
    write_args(op.name(), op.args(), names)
}

pub(crate) fn write_args(id: &str, args: Vec<Arg>, names: &Names) -> Value {
    let value = |arg: Arg| match arg {
        Arg::Node(node) => names.of(node).into(),
        Arg::Nodes(nodes) => nodes.into_iter().map(|node| Value::from(names.of(node))).collect(),
        Arg::Number(number) => number.into(),
        Arg::Text(text) => text.into(),
    };
    let mut values: Vec<Value> = args.into_iter().map(value).collect();
    match values.len() {
        0 => id.into(),
        1 => json!({id: values.remove(0)}),
        _ => json!({id: values}),
    }
}
