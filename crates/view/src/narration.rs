//! Narration as data, and its folding into the lines of a story. Nodes that do the same thing share a line, and so do
//! the steps between two turning points. Text is rendered from a [`Statement`] and never parsed.

use serde::Serialize;

/// The parts of a sentence: `n1` `votes for n5`: `its log is up to date`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Statement {
    /// The name that the sentence starts with, usually a node's. Without one, `action` is a whole clause.
    pub subject: Option<String>,
    /// The subject's possessive ending, if it has one: the `'s` of `n1's timer runs out`.
    pub possessive: Option<&'static str>,
    /// The verb phrase: `votes for n5`.
    pub action: String,
    /// The action for several subjects: `vote for n5`. Without it a group reads `Each of n1 and n2 votes for n5`.
    pub plural: Option<String>,
    /// The cause or the result. It follows a colon, and short forms leave it out.
    pub reason: Option<String>,
}

impl Statement {
    /// Creates a clause with no separate subject.
    #[must_use]
    pub fn clause(text: String, reason: Option<String>) -> Self {
        Self { action: text, reason, ..Self::default() }
    }

    /// The sentence without its reason.
    #[must_use]
    pub fn headline(&self) -> String {
        match &self.subject {
            Some(subject) => format!("{subject}{} {}", self.possessive.unwrap_or_default(), self.action),
            None => self.action.clone(),
        }
    }

    /// The text after the headline: a colon and the reason, or nothing.
    #[must_use]
    pub fn tail(&self) -> String {
        self.reason.as_ref().map_or_else(String::new, |reason| format!(": {reason}"))
    }

    /// The whole sentence.
    #[must_use]
    pub fn text(&self) -> String {
        self.headline() + &self.tail()
    }

    /// Whether two statements differ at most in their subject.
    fn equals_except_subject(&self, other: &Self) -> bool {
        (self.possessive, &self.action, &self.reason) == (other.possessive, &other.action, &other.reason)
    }
}

/// The kind of a sentence.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SentenceKind {
    /// A step of the run.
    Step,
    /// A step that applied a command. It is never folded, so that readers find their own actions.
    Command,
    /// A violation that was detected at that step.
    Violation,
}

/// A statement about one step of a run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Sentence {
    /// The step.
    pub step: u64,
    /// The time, in simulated µs.
    pub time_us: u64,
    /// `statement`, rendered for display.
    pub text: String,
    /// The importance of the step.
    pub weight: Weight,
    /// Whether the sentence reports a step, a command or a violation.
    #[serde(skip)]
    pub kind: SentenceKind,
    /// The parts that `text` is rendered from.
    #[serde(skip)]
    pub statement: Statement,
}

impl Sentence {
    /// Creates the sentence for a step.
    #[must_use]
    pub fn new(step: u64, time_us: u64, weight: Weight, statement: Statement) -> Self {
        Self { step, time_us, text: statement.text(), weight, kind: SentenceKind::Step, statement }
    }

    fn stands_alone(&self) -> bool {
        self.weight == Weight::Milestone || self.kind == SentenceKind::Command
    }

    /// Creates a summary that starts at the same step.
    fn summary(&self, text: String) -> Self {
        Self::new(self.step, self.time_us, self.weight, Statement::clause(text, None))
    }
}

/// The importance of an event to the reader.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Weight {
    /// Background activity such as heartbeats and disk syncs, which is hidden by default.
    Routine,
    /// Part of the story.
    Event,
    /// A turning point, worth announcing to a screen reader.
    Milestone,
}

/// The level of detail of a story.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Detail {
    /// Milestones only. The steps between two of them are folded into one line.
    TurningPoints,
    /// Milestones and events. Nodes that do the same thing share a line.
    Steps,
    /// One line per event, so that the caller can insert routine steps between them.
    All,
}

/// A line of a story.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Line {
    /// The line's sentence, with the step at which the line begins.
    pub sentence: Sentence,
    /// The lines that are folded into this one, oldest first. Empty for a single sentence.
    pub parts: Vec<Line>,
}

impl Line {
    fn single(sentence: &Sentence) -> Self {
        Self { sentence: sentence.clone(), parts: Vec::new() }
    }
}

/// The number of recent lines that are searched for a group that a sentence can join.
const LOOKBACK_LINES: usize = 16;
/// The maximum number of nodes that a list names. A longer list ends in a count, such as "and 3 more".
const NAMED_MAX: usize = 4;

/// Folds a story into lines, oldest first. `names` are the names of the nodes. A story without a turning point is shown
/// as steps at every level of detail but [`Detail::All`].
#[must_use]
pub fn lines(story: &[Sentence], names: &[String], detail: Detail) -> Vec<Line> {
    if detail == Detail::All {
        return story.iter().map(Line::single).collect();
    }

    let steps = group_steps(story, names);
    if detail != Detail::TurningPoints || steps.iter().all(|line| line.sentence.weight < Weight::Milestone) {
        return steps;
    }

    let mut lines: Vec<Line> = Vec::new();
    let mut between = Vec::new();
    for line in steps {
        if line.sentence.stands_alone() {
            lines.extend(summarize(std::mem::take(&mut between)));
            lines.push(line);
        } else {
            between.push(line);
        }
    }
    lines.extend(summarize(between));
    lines
}

/// Folds the lines between two turning points into one summary. The summary quotes the line that the most nodes share,
/// and has that line's time.
fn summarize(mut parts: Vec<Line>) -> Option<Line> {
    if parts.len() < 2 {
        return parts.pop();
    }

    let common = parts.iter().max_by_key(|line| line.parts.len())?;
    let more = parts.len() - 1;
    let steps = if more == 1 { "step" } else { "steps" };
    let text = format!("{}, and {more} more {steps}", common.sentence.statement.headline());
    Some(Line { sentence: Sentence { time_us: common.sentence.time_us, ..parts[0].sentence.summary(text) }, parts })
}

/// Sentences that differ only in the node that is their subject.
struct Group<'a> {
    /// The subjects, as indices into the names. Empty for a sentence that cannot be grouped.
    nodes: Vec<usize>,
    sentences: Vec<&'a Sentence>,
}

/// Returns one line per event, except that nodes that do the same thing for the same reason share one.
fn group_steps(story: &[Sentence], names: &[String]) -> Vec<Line> {
    let mut groups: Vec<Group<'_>> = Vec::new();
    for sentence in story {
        let node = groupable_node(sentence, names);
        let recent = groups.iter_mut().rev().take(LOOKBACK_LINES);
        let mut since_milestone = recent.take_while(|group| !group.sentences[0].stands_alone());
        match node.and_then(|node| since_milestone.find(|group| group.accepts(node, sentence))) {
            Some(group) => {
                group.nodes.extend(node);
                group.sentences.push(sentence);
            }
            None => groups.push(Group { nodes: Vec::from_iter(node), sentences: vec![sentence] }),
        }
    }

    groups.into_iter().map(|group| group.into_line(names)).collect()
}

/// Returns the index of the node that is the sentence's subject. Milestones and commands are never grouped.
fn groupable_node(sentence: &Sentence, names: &[String]) -> Option<usize> {
    if sentence.stands_alone() {
        return None;
    }
    let subject = sentence.statement.subject.as_ref()?;
    names.iter().position(|name| name == subject)
}

impl Group<'_> {
    fn accepts(&self, node: usize, sentence: &Sentence) -> bool {
        !self.nodes.is_empty()
            && !self.nodes.contains(&node)
            && self.sentences[0].statement.equals_except_subject(&sentence.statement)
    }

    fn into_line(mut self, names: &[String]) -> Line {
        let first = self.sentences[0];
        if self.sentences.len() == 1 {
            return Line::single(first);
        }

        self.nodes.sort();
        let text = group_sentence(&self.nodes, &first.statement, names);
        Line { sentence: first.summary(text), parts: self.sentences.into_iter().map(Line::single).collect() }
    }
}

/// Describes an action of several nodes in one sentence: `All five apply entry 2`.
fn group_sentence(nodes: &[usize], statement: &Statement, names: &[String]) -> String {
    let action = &statement.action;
    let named =
        |ending: &str| join_names(&nodes.iter().map(|&node| format!("{}{ending}", names[node])).collect::<Vec<_>>());
    if statement.possessive.is_some() {
        return format!("{} {}", named("’s"), statement.plural.as_ref().unwrap_or(action));
    }

    // Node ids of one kind share a prefix: n1 and n2, c1 and c2.
    let prefix = |node: usize| names[node].trim_end_matches(|digit: char| digit.is_ascii_digit());
    let peers = (0..names.len()).filter(|&node| prefix(node) == prefix(nodes[0]));
    let is_all_peers = nodes.len() > 2 && peers.eq(nodes.iter().copied());

    match &statement.plural {
        Some(plural) if is_all_peers => format!("All {} {plural}", number_word(nodes.len())),
        Some(plural) => format!("{} {plural}", named("")),
        None if is_all_peers => format!("Each of the {} {action}", number_word(nodes.len())),
        None => format!("Each of {} {action}", named("")),
    }
}

fn number_word(count: usize) -> String {
    const WORDS: [&str; 7] = ["three", "four", "five", "six", "seven", "eight", "nine"];
    let word = count.checked_sub(3).and_then(|index| WORDS.get(index));
    word.map_or_else(|| count.to_string(), |word| (*word).to_owned())
}

fn join_names(items: &[String]) -> String {
    let (named, more) = items.split_at(if items.len() > NAMED_MAX { NAMED_MAX - 1 } else { items.len() });
    match (named, more.len()) {
        ([.., _], more @ 1..) => format!("{} and {more} more", named.join(", ")),
        ([before @ .., last], _) if !before.is_empty() => format!("{} and {last}", before.join(", ")),
        _ => named.concat(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn statement(subject: &str, action: &str, plural: Option<&str>, reason: Option<&str>) -> Statement {
        let plural = plural.map(str::to_owned);
        let reason = reason.map(str::to_owned);
        Statement { subject: Some(subject.into()), possessive: None, action: action.into(), plural, reason }
    }

    fn event(statement: Statement) -> Sentence {
        Sentence::new(1, 0, Weight::Event, statement)
    }

    fn milestone(statement: Statement) -> Sentence {
        Sentence::new(1, 0, Weight::Milestone, statement)
    }

    fn texts(story: &[Sentence], detail: Detail) -> Vec<String> {
        let names = ["n1", "n2", "n3", "c1", "c2"].map(str::to_owned);
        lines(story, &names, detail).into_iter().map(|line| line.sentence.text).collect()
    }

    #[test]
    fn nodes_that_do_the_same_share_a_line() {
        let applies = |node| event(statement(node, "applies entry 2", Some("apply entry 2"), Some("it is committed")));
        let answered = |node| event(statement(node, "gets its answer", Some("get their answer"), Some("done")));
        let locks = |node| event(statement(node, "votes yes and locks its account", None, None));
        let vote = |node| event(Statement { possessive: Some("'s"), ..statement(node, "vote reaches n2", None, None) });
        assert_eq!(
            [applies("n2").text, vote("n1").text],
            ["n2 applies entry 2: it is committed", "n1's vote reaches n2"]
        );

        let story = [
            applies("n2"),
            answered("c1"),
            applies("n1"),
            applies("n3"),
            locks("n3"),
            answered("c2"),
            locks("n1"),
            vote("n1"),
            vote("n3"),
        ];
        let lines = [
            "All three apply entry 2",
            "c1 and c2 get their answer",
            "Each of n1 and n3 votes yes and locks its account",
            "n1’s and n3’s vote reaches n2",
        ];
        assert_eq!(texts(&story, Detail::Steps), lines);

        assert_eq!(
            texts(&["n1", "n2", "n3"].map(locks), Detail::Steps),
            ["Each of the three votes yes and locks its account"]
        );
        assert_eq!(texts(&["n1", "n2", "c1"].map(applies), Detail::Steps), ["n1, n2 and c1 apply entry 2"]);
        assert_eq!(texts(&["c1", "c1"].map(answered), Detail::Steps).len(), 2, "a repetition is a line of its own");
    }

    #[test]
    fn sentences_with_different_reasons_are_not_grouped() {
        let refuses = |node, reason| event(statement(node, "refuses to vote for n2", None, Some(reason)));
        let story = [refuses("n1", "it hears a leader"), refuses("n3", "it has voted")];
        assert_eq!(texts(&story, Detail::Steps), story.clone().map(|sentence| sentence.text));
    }

    #[test]
    fn grouping_uses_the_statement_and_never_parses_the_text() {
        let clause = |text: &str| event(Statement::clause(text.into(), None));
        assert_eq!(texts(&[clause("n1 boots"), clause("n2 boots")], Detail::Steps), ["n1 boots", "n2 boots"]);

        let stores = |node| event(statement(node, "stores {x: 1}", Some("store {x: 1}"), None));
        assert_eq!(texts(&["n1", "n2"].map(stores), Detail::Steps), ["n1 and n2 store {x: 1}"]);
    }

    #[test]
    fn turning_points_stand_alone_and_the_rest_is_summarized() {
        let appends = |node| event(statement(node, "appends entry 1", Some("append entry 1"), Some("it is the first")));
        let story = [
            event(statement("n1", "votes for n2", None, None)),
            milestone(statement("n2", "leads term 1", None, Some("it has a majority"))),
            event(statement("c1", "requests x=1", None, None)),
            appends("n1"),
            appends("n3"),
            milestone(statement("n1", "crashes", None, None)),
            milestone(statement("n3", "crashes", None, None)),
        ];

        let lines = [
            "n1 votes for n2",
            "n2 leads term 1: it has a majority",
            "n1 and n3 append entry 1, and 1 more step",
            "n1 crashes",
            "n3 crashes",
        ];
        assert_eq!(texts(&story, Detail::TurningPoints), lines);
        assert_eq!(texts(&story[..1], Detail::TurningPoints), lines[..1], "a story without a turning point has steps");
    }

    #[test]
    fn a_command_is_never_folded_and_a_summary_has_the_time_of_the_step_it_quotes() {
        let at = |time_us, action| Sentence { time_us, ..event(statement("n1", action, None, None)) };
        let command = Sentence { kind: SentenceKind::Command, ..at(2, "hangs") };
        let story =
            [milestone(statement("n1", "leads", None, None)), at(1, "reads"), command, at(3, "waits"), at(4, "fails")];

        let lines = lines(&story, &[], Detail::TurningPoints);

        let dated: Vec<_> = lines.iter().map(|line| (line.sentence.time_us, &*line.sentence.text)).collect();
        assert_eq!(dated[1..], [(1, "n1 reads"), (2, "n1 hangs"), (4, "n1 fails, and 1 more step")]);
    }
}
