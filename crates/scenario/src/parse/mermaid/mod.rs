//! Reads Mermaid's `sequenceDiagram` as the lines of a clock exercise.

mod comments;
mod source;
mod syntax;

use lab::input::unicode::position_by_name;
use session::custom_names::NAME_CHARS_MAX;

use tours::TourError;

use super::lines::{CAPTION_CHARS_MAX, DiagramPart, Line, TITLE_CHARS_MAX};
use crate::problem::Problem;
use crate::story::event::{Event, Fate, Message};
use crate::words::{after, after_any, shortened, splits, unquoted};
use source::{Source, decode};
use syntax::{Arrow, BLOCKS, HEADER, is_rest_of_message, split_arrow};

/// The lab that plays diagrams and other clock exercises.
pub const LAB: &str = "clocks";

pub fn is_diagram(text: &str) -> bool {
    Source::read(&lab::input::text::normalize(text))
        .statements
        .first()
        .is_some_and(|(_, first)| after(first, HEADER).is_some())
}

/// Translates a diagram, or reports all of its errors.
pub fn lines(text: &str) -> Result<Vec<Line>, TourError> {
    let source = Source::read(text);
    let mut reader = Reader { title: source.title.to_owned(), ..Reader::default() };
    let mut errors = Vec::new();
    for (index, (number, statement)) in source.statements.iter().enumerate() {
        reader.line = *number;
        let statement = if index == 0 { after(statement, HEADER).unwrap_or(statement) } else { statement };
        if let Err(problem) = reader.read(&statement.replace(char::is_whitespace, " ")) {
            errors.push(TourError::on_line(*number, problem.text));
        }
    }
    errors.extend(reader.blocks.iter().map(|block| TourError::on_line(block.line, "this block has no `end`")));
    errors.extend(source.unclosed.map(|line| TourError::on_line(line, "this brace is never closed")));
    let header = source.statements.first().map_or(1, |(number, _)| *number);
    TourError::of_all(errors).map_or_else(|| Ok(reader.finish(header)), Err)
}

/// A diagram without its comments. Each line keeps its number.
pub fn without_comments(text: &str) -> String {
    let text = lab::input::text::normalize(text);
    let source = Source::read(&text);
    let mut lines: Vec<String> = text.split('\n').map(|line| line.trim_end().to_owned()).collect();
    for &(number, comment) in &source.comments {
        let line = &mut lines[number as usize - 1];
        line.truncate(line[..line.len() - comment.len()].trim_end().len());
    }
    lines.join("\n")
}

struct Block {
    line: u32,
    divider: &'static str,
    /// Whether its current branch is left out.
    is_skipped: bool,
}

struct Participant {
    id: String,
    name: String,
}

/// The state of `autonumber`.
struct Numbering {
    next: f64,
    step: f64,
    is_shown: bool,
}

impl Default for Numbering {
    fn default() -> Self {
        Self { next: 1.0, step: 1.0, is_shown: false }
    }
}

#[derive(Default)]
struct Reader {
    line: u32,
    title: String,
    participants: Vec<Participant>,
    blocks: Vec<Block>,
    numbering: Numbering,
    simplifications: Vec<&'static str>,
    story: Vec<Line>,
}

impl Reader {
    fn read(&mut self, statement: &str) -> Result<(), Problem> {
        let (word, rest) = statement.split_once(' ').unwrap_or((statement, ""));
        let (word, rest) = (word.to_lowercase(), rest.trim());
        if is_rest_of_message(rest) {
            return self.read_message(statement);
        }
        if let Some(&(_, divider, simplification)) = BLOCKS.iter().find(|(keyword, ..)| *keyword == word) {
            self.note_simplification(simplification);
            self.blocks.push(Block { line: self.line, divider, is_skipped: word == "break" });
            return Ok(());
        }

        match word.as_str() {
            "participant" | "actor" => self.declare(rest)?,
            "create" if after_any(rest, &["participant", "actor"]).is_some() => self.read(rest)?,
            "else" | "and" | "option" => match self.blocks.last_mut() {
                Some(block) if block.divider == word => block.is_skipped = word != "and",
                _ => return Err(Problem::new(format!("`{word}` is outside the kind of block that it belongs to"))),
            },
            "end" if rest.is_empty() => {
                self.blocks.pop().ok_or_else(|| Problem::new("`end` has no block to close"))?;
            }
            "note" => self.read_note(rest)?,
            "autonumber" => self.read_numbering(rest)?,
            "title" | "title:" => self.title = decode(rest),
            // These are no events.
            "" | "activate" | "deactivate" | "destroy" if !rest.contains(':') => {}
            "link" | "links" | "properties" | "details" if rest.split(':').next().and_then(split_arrow).is_none() => {}
            _ => self.read_message(statement)?,
        }
        Ok(())
    }

    /// The index of a participant, which its first mention declares.
    fn participant(&mut self, id: &str) -> Result<usize, Problem> {
        let id = id.trim();
        if id.is_empty() || id.contains(['<', '>', ',', ':']) || id.ends_with('-') {
            return Err(Problem::new(format!("\"{id}\" is not a participant's name")));
        }
        Ok(position_by_name(&self.participants, id, |known| &known.id).unwrap_or_else(|| {
            self.participants.push(Participant { id: id.to_owned(), name: decode(id) });
            self.participants.len() - 1
        }))
    }

    /// Reads `A`, `A as Alice` or `A@{ "type": "database", "alias": "Store" }`.
    fn declare(&mut self, text: &str) -> Result<(), Problem> {
        let (id, alias) = if let Some((id, rest)) = text.split_once("@{") {
            let (config, rest) = rest.split_once('}').ok_or_else(|| Problem::new("this `@{` is never closed"))?;
            let inline = config
                .split(',')
                .filter_map(|field| field.split_once(':'))
                .find(|(key, _)| unquoted(key.trim()) == "alias");
            (id, after(rest.trim(), "as").or(inline.map(|(_, alias)| alias)))
        } else {
            splits(text, " as ").first().map_or((text, None), |&(id, alias)| (id, Some(alias)))
        };
        let index = self.participant(id)?;
        if let Some(alias) = alias {
            self.participants[index].name = decode(alias);
        }
        Ok(())
    }

    fn read_note(&mut self, text: &str) -> Result<(), Problem> {
        let parts = after_any(text, &["over", "left of", "right of"]).and_then(|rest| rest.split_once(':'));
        let (ids, text) = parts.ok_or_else(|| Problem::new("a note looks like this: `Note over A: text`"))?;
        let mut nodes = ids.split(',').map(|id| self.participant(id)).collect::<Result<Vec<_>, _>>()?;
        nodes.dedup();
        let text = shortened(&decode(text), CAPTION_CHARS_MAX);
        if let [node] = nodes[..] {
            self.push(Event::Local { node, name: text });
        } else if self.is_playing() && !text.is_empty() {
            self.note_simplification("a note over several participants is a caption");
            self.story.push(Line::generated(self.line, "say", text));
        }
        Ok(())
    }

    fn read_numbering(&mut self, text: &str) -> Result<(), Problem> {
        self.numbering.is_shown = !text.eq_ignore_ascii_case("off");
        match text.split_whitespace().map(str::parse).collect::<Result<Vec<f64>, _>>().as_deref() {
            Ok(&[next]) => self.numbering = Numbering { next, step: 1.0, is_shown: true },
            Ok(&[next, step]) => self.numbering = Numbering { next, step, is_shown: true },
            _ if text.is_empty() || !self.numbering.is_shown => {}
            _ => return Err(Problem::new("`autonumber` takes a start and a step, or `off`")),
        }
        Ok(())
    }

    fn read_message(&mut self, statement: &str) -> Result<(), Problem> {
        let parts = statement.split_once(':').and_then(|(head, text)| Some((split_arrow(head)?, text)));
        let ((left, arrow, right), text) = parts.ok_or_else(|| {
            Problem::new(format!("\"{}\" is not a statement of a sequence diagram. A message is `A->>B: text`, and a semicolon in a text is `#59;`", shortened(statement, 40)))
        })?;
        let left = self.participant(left.trim_end_matches("()"))?;
        let right = self.participant(right.trim_start_matches("()").trim_start_matches(['+', '-']))?;

        let Numbering { next, step, is_shown } = self.numbering;
        let name = if is_shown { format!("{next}. {}", decode(text)) } else { decode(text) };
        let name = shortened(&name, CAPTION_CHARS_MAX);
        self.numbering.next = ((next + step) * 100.0).round() / 100.0;

        let send = |from, to, fate| {
            Event::Send(Message { from, to, name: name.clone(), fate, is_arrow: true, ..Message::default() })
        };
        match arrow {
            _ if left == right => {
                self.note_simplification("a self-message is one local event");
                self.push(Event::Local { node: left, name });
            }
            Arrow::Forward => self.push(send(left, right, Fate::Delivered)),
            Arrow::Backward => self.push(send(right, left, Fate::Delivered)),
            Arrow::Both => {
                self.note_simplification("a two-way arrow is a message and its reply");
                self.push(send(left, right, Fate::Delivered));
                self.push(send(right, left, Fate::Delivered));
            }
            Arrow::Crossed => {
                self.note_simplification("a crossed arrow is a lost message");
                self.push(send(left, right, Fate::Lost));
            }
        }
        Ok(())
    }

    fn is_playing(&self) -> bool {
        self.blocks.iter().all(|block| !block.is_skipped)
    }

    fn push(&mut self, event: Event) {
        if self.is_playing() {
            self.story.push(diagram_line(self.line, "event", DiagramPart::Event(event)));
        }
    }

    fn note_simplification(&mut self, simplification: &'static str) {
        if self.is_playing() && !simplification.is_empty() && !self.simplifications.contains(&simplification) {
            self.simplifications.push(simplification);
        }
    }

    /// Puts the set-up lines before the story.
    fn finish(mut self, header: u32) -> Vec<Line> {
        let mut names: Vec<String> = Vec::new();
        let participants = std::mem::take(&mut self.participants);
        for (index, Participant { id, name }) in participants.iter().enumerate() {
            let is_repeated = !name.is_empty() && participants[..index].iter().any(|earlier| earlier.name == *name);
            let (name, id) = (unquoted(name), unquoted(id));
            if is_repeated {
                self.note_simplification("participants with the same label are numbered");
                let is_free = |it: &String| !names.contains(it) && participants.iter().all(|other| other.name != *it);
                let numbered = |number: usize| format!("{} {number}", shortened(name, NAME_CHARS_MAX - " 99".len()));
                let name = (2..=participants.len() + 1).map(numbered).find(is_free);
                names.extend(name);
                continue;
            }

            let choices = [shortened(name, NAME_CHARS_MAX), shortened(id, NAME_CHARS_MAX), without_middle(id)];
            let usable = choices.iter().find(|it| !it.is_empty() && !names.contains(it));
            names.push(usable.unwrap_or(&choices[1]).clone());
        }

        let title = if self.title.is_empty() { "Sequence diagram" } else { &self.title };
        let mut lines = vec![
            diagram_line(header, LAB, DiagramPart::Participants(names)),
            Line::generated(header, "title", shortened(title, TITLE_CHARS_MAX)),
        ];
        if !self.simplifications.is_empty() {
            let remark = format!("Simplified: {}.", self.simplifications.join("; "));
            lines.push(diagram_line(header, "show", DiagramPart::Remark(remark)));
        }
        lines.extend(self.story);
        lines
    }
}

fn diagram_line(number: u32, statement: &str, part: DiagramPart) -> Line {
    Line { diagram: Some(part), ..Line::generated(number, statement, String::new()) }
}

/// Shortens a name that differs from another only at its end.
fn without_middle(name: &str) -> String {
    let characters: Vec<char> = name.chars().collect();
    let half = NAME_CHARS_MAX / 2;
    if characters.len() <= NAME_CHARS_MAX {
        return name.to_owned();
    }
    characters[..half - 1].iter().chain(&['…']).chain(&characters[characters.len() - half..]).collect()
}
