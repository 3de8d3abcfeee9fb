//! The keywords and arrows of Mermaid's sequence diagrams.

pub const HEADER: &str = "sequenceDiagram";

/// The first words of a participant's declaration.
pub const DECLARATIONS: [&str; 3] = ["participant", "actor", "create"];

#[derive(Clone, Copy)]
pub enum Arrow {
    Forward,
    Backward,
    Both,
    Crossed,
}

/// The first match wins, so a longer arrow comes first: `->>` before `->`.
const ARROWS: [(Arrow, &[&str]); 4] = [
    (Arrow::Both, &["<<-->>", "<<->>"]),
    (
        Arrow::Forward,
        &["-->>", "->>", "-->", "->", "--)", "-)", r"--|\", "--|/", r"--\\", "--//", r"-|\", "-|/", r"-\\", "-//"],
    ),
    (Arrow::Backward, &["/|--", r"\|--", "//--", r"\\--", "/|-", r"\|-", "//-", r"\\-"]),
    (Arrow::Crossed, &["--x", "-x", "--X", "-X"]),
];

/// Each kind of block, the word between its branches, and the way in which it is simplified.
pub const BLOCKS: [(&str, &str, &str); 9] = [
    ("loop", "", "loops play once"),
    ("alt", "else", "only the first branch of an alt plays"),
    ("opt", "", "optional blocks play"),
    ("par", "and", "parallel branches play one after another"),
    ("par_over", "and", "parallel branches play one after another"),
    ("critical", "option", "critical blocks play without their options"),
    ("break", "", "break blocks are skipped"),
    ("rect", "", ""),
    ("box", "", ""),
];

/// Whether the text after a statement's first word makes it a message. A participant may have a keyword's name: `Link ->> B: hello`.
pub fn is_rest_of_message(rest: &str) -> bool {
    split_arrow(rest).is_some_and(|(before, ..)| before.is_empty()) && rest.contains(':')
}

/// Splits at an arrow. A cross is tried last, because `-x` can be part of a name.
pub fn split_arrow(text: &str) -> Option<(&str, Arrow, &str)> {
    ARROWS.iter().find_map(|&(arrow, forms)| {
        let (left, right) = forms.iter().find_map(|form| text.split_once(form))?;
        Some((left.trim(), arrow, right.trim()))
    })
}
