//! Adds to an error what QuickJS leaves out: the expression that failed, and advice on code that was written for Maelstrom.
//!
//! An error's position is that of the last variable or method that the script evaluated. For a failed call, that is the callee or
//! a part of its arguments.

/// The longest expression that is quoted in full.
const EXPRESSION_CHARS_MAX: usize = 40;
/// The distance from an error's position within which the property is looked for.
const REACH_CHARS: usize = 200;

const NOT_A_FUNCTION: &str = "TypeError: not a function";

/// Callees that exist, and so are not the cause. An entry that ends with a dot stands for the usual methods of that object.
const FUNCTIONS: &str = "node.on node.send node.rpc node.show node.note node.setRole disk.save disk.load disk.append \
    disk.entries console.log assert sleep setTimeout setInterval clearTimeout clearInterval String Number Boolean Set Map Promise \
    Error RpcError JSON. Math. Object. Array. Promise. Date.";

/// Words that can stand before a parenthesis without calling anything.
const KEYWORDS: [&str; 12] =
    ["if", "for", "while", "switch", "catch", "return", "await", "typeof", "function", "async", "void", "of"];

const UNCHANGED: &str = "To run a Maelstrom node unchanged, use netsplit test.";

/// Returns a better message for an error at a line and column of `source`, if there is one.
pub(crate) fn explain(message: &str, source: &str, position: Option<(u32, u32)>) -> Option<String> {
    let code = Code::new(source);
    if let Some(name) = message.strip_prefix("ReferenceError: ").and_then(|it| it.strip_suffix(" is not defined")) {
        let advice = match name {
            "require" => "Delete this line: there are no modules, and node is a global.",
            "module" | "exports" => "Delete this line: there are no modules.",
            "process" | "readline" => {
                "There is no stdin or stdout: use node.on(type, handler) and node.send(to, body)."
            }
            _ => return None,
        };
        return Some(format!("{message}. {advice} {UNCHANGED}"));
    }
    let (line, column) = position?;
    if message.starts_with("SyntaxError") {
        let first_word = source.lines().nth(line.checked_sub(1)? as usize)?.split_whitespace().next()?;
        return ["import", "export"]
            .contains(&first_word)
            .then(|| format!("SyntaxError: a script has no {first_word}; node and disk are globals. {UNCHANGED}"));
    }
    let at = code.index_of(line, column)?;
    if message == NOT_A_FUNCTION {
        let callees = code.callees_at(at);
        if let Some((callee, advice)) = callees.iter().find_map(|it| Some((it, maelstrom_method(it)?))) {
            return Some(format!("TypeError: {callee} is not a function. {advice} {UNCHANGED}"));
        }
        return (!callees.is_empty()).then(|| format!("TypeError: {} is not a function", callees.join(" or ")));
    }
    let (verb, rest) = message.strip_prefix("TypeError: cannot ")?.split_once(" property '")?;
    let (property, value) = rest.split_once("' of ")?;
    let owner = code.owner_of(property, at).filter(|owner| owner != value)?;
    let text = format!("TypeError: cannot {verb} {owner}.{property}, because {owner} is {value}");
    Some(match owner.strip_suffix(".body") {
        Some(request) => format!("{text}. A handler gets the body itself: write {request}.{property}. {UNCHANGED}"),
        None => text,
    })
}

/// Returns the equivalent of a method of Maelstrom's JavaScript library.
fn maelstrom_method(callee: &str) -> Option<&'static str> {
    Some(match callee.strip_prefix("node.")? {
        "main" | "run" => "Delete this line: the node starts by itself.",
        "reply" => "A handler replies by returning the fields, as in return { messages }.",
        "nodeId" => "Write node.id.",
        "nodeIds" => "Write node.ids.",
        "retryRPC" => "Call node.rpc in a loop.",
        _ => return None,
    })
}

fn is_word(character: char) -> bool {
    character.is_alphanumeric() || matches!(character, '_' | '$')
}

/// A script's characters, and a copy in which strings and comments are blank.
struct Code {
    text: Vec<char>,
    bare: Vec<char>,
}

impl Code {
    fn new(source: &str) -> Self {
        let text: Vec<char> = source.chars().collect();
        let (mut bare, mut index) = (text.clone(), 0);
        while index < text.len() {
            let (skip, closer): (usize, &[char]) = match text[index..] {
                ['/', '/', ..] => (2, &['\n']),
                ['/', '*', ..] => (2, &['*', '/']),
                ['"' | '\'' | '`', ..] => (1, &text[index..=index]),
                _ => {
                    index += 1;
                    continue;
                }
            };
            let mut end = index + skip;
            while end < text.len() && !text[end..].starts_with(closer) {
                end += if skip == 1 && text[end] == '\\' { 2 } else { 1 };
            }
            let end = text.len().min(end + closer.len());
            bare[index..end].fill(' ');
            index = end;
        }
        Self { text, bare }
    }

    /// Returns the index of a position, unless that is in a string. Columns count bytes, and QuickJS starts the first line's at 0.
    fn index_of(&self, line: u32, column: u32) -> Option<usize> {
        let lines = self.text.split_inclusive(|&character| character == '\n');
        let mut index: usize = lines.take(line.checked_sub(1)? as usize).map(<[char]>::len).sum();
        let mut bytes = usize::from(line > 1);
        while bytes < column as usize {
            bytes += self.text.get(index)?.len_utf8();
            index += 1;
        }
        (self.bare.get(index)? == &self.text[index]).then_some(index)
    }

    /// Returns the unmatched opening bracket before `end`.
    fn opener(&self, end: usize) -> Option<usize> {
        let mut depth = 0_usize;
        (0..end).rev().find(|&index| {
            match self.bare[index] {
                ')' | ']' | '}' => depth += 1,
                '(' | '[' | '{' if depth == 0 => return true,
                '(' | '[' | '{' => depth -= 1,
                _ => {}
            }
            false
        })
    }

    fn skip_space_before(&self, end: usize) -> usize {
        self.bare[..end].iter().rposition(|character| !character.is_whitespace()).map_or(0, |index| index + 1)
    }

    /// Returns the chain of names, calls and indices that ends at `end`, such as `counts[id].sum`.
    fn expression_before(&self, end: usize) -> Option<String> {
        let end = self.skip_space_before(end);
        let mut start = end;
        while let Some(&last) = self.bare[..start].last() {
            start = match last {
                ')' | ']' => self.opener(start - 1)?,
                '.' if self.bare[..start].ends_with(&['.', '.']) => break,
                '.' if self.bare[..start].ends_with(&['?', '.']) => start - 2,
                '.' => self.skip_space_before(start - 1),
                _ if is_word(last) => start - 1,
                _ => break,
            };
        }
        let text: String = self.text[start..end].iter().collect();
        let text: String = text.lines().map(str::trim).collect();
        match text.rsplit_once('.') {
            _ if text.is_empty() => None,
            Some((_, last)) if text.chars().count() > EXPRESSION_CHARS_MAX => Some(format!("….{last}")),
            _ => Some(text),
        }
    }

    /// Returns the callees that can have failed with an error at `at`: the one there, and those around it. It names two at most.
    fn callees_at(&self, at: usize) -> Vec<String> {
        let word_end = (at..self.bare.len()).find(|&index| !is_word(self.bare[index])).unwrap_or(self.bare.len());
        let mut parentheses = Vec::from_iter((self.bare.get(word_end) == Some(&'(')).then_some(word_end));
        let mut inner = at;
        while let Some(opener) = self.opener(inner) {
            let before = self.bare[..self.skip_space_before(opener)].last();
            let is_block = self.bare[opener] == '{' && !matches!(before, Some('(' | '[' | ',' | ':'));
            // A call that has got as far as running its callback is not the one that failed.
            let is_in_arrow = self.bare[opener..inner].windows(2).any(|pair| pair == ['=', '>']);
            if is_block || is_in_arrow {
                break;
            }
            if self.bare[opener] == '(' {
                parentheses.push(opener);
            }
            inner = opener;
        }
        let mut callees: Vec<String> = parentheses.into_iter().filter_map(|it| self.expression_before(it)).collect();
        callees.retain(|callee| !KEYWORDS.contains(&callee.as_str()));
        let exists = |callee: &String| {
            FUNCTIONS.split_whitespace().any(|it| it == callee || (it.ends_with('.') && callee.starts_with(it)))
        };
        if !callees.iter().all(exists) {
            callees.retain(|callee| !exists(callee));
        }
        callees.truncate(2);
        callees
    }

    /// Returns the expression before the first `.property` from `at` on.
    fn owner_of(&self, property: &str, at: usize) -> Option<String> {
        let wanted: Vec<char> = std::iter::once('.').chain(property.chars()).collect();
        let is_access = |&index: &usize| {
            self.bare[index..].starts_with(&wanted)
                && !self.bare.get(index + wanted.len()).is_some_and(|&it| is_word(it))
        };
        let dot = (at.saturating_sub(1)..self.bare.len().min(at + REACH_CHARS)).find(is_access)?;
        self.expression_before(dot).filter(|owner| !owner.ends_with('?'))
    }
}
