//! Reads the path data that this crate writes.

/// One command of a path, such as `L10 20`.
#[derive(Clone, Debug, PartialEq)]
pub struct Command {
    pub letter: char,
    pub arguments: Vec<f64>,
}

/// Splits path data into commands. A minus sign needs no space before it.
pub fn parse(d: &str) -> Vec<Command> {
    let mut commands = Vec::new();
    for (at, letter) in d.char_indices().filter(|(_, character)| character.is_ascii_alphabetic()) {
        let text = d[at + 1..].split(char::is_alphabetic).next().unwrap_or_default();
        let arguments = text.replace('-', " -").split(' ').filter_map(|number| number.parse().ok()).collect();
        commands.push(Command { letter, arguments });
    }
    commands
}
