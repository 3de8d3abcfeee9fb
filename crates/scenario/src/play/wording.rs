//! Gives a story its `wording` lines, and finds those that never apply.
//!
//! To see where a pair applies, the story is drawn with a *probe*: a wording that keeps each phrase, and appends an
//! invisible mark with the pair's number.

use std::cell::RefCell;
use std::collections::BTreeSet;

use lab::input::error::{alternatives, closest};
use render::diagrams::space_time;
use render::layout::annotations::Annotations;
use session::{Session, picture};
use tours::{StepPlan, Tour};
use view::lens::sequence::{Chip, Content};
use view::side_summary::SideSummary;
use view::{Picture, Renames, Wording};

use super::dictionary::Dictionary;
use super::perform::Performer;
use super::remark::Remark;
use crate::problem::Problem;
use crate::story::Story;
use crate::story::action::{Action, Keys, RingAction};
use crate::story::datum::Datum;
use crate::story::event::Event;
use crate::story::phrase::{PHRASES_MAX, Phrase};
use crate::story::request::Argument;

/// The first of the marks, which are variation selectors. There are enough for [`PHRASES_MAX`].
const FIRST_MARK: u32 = 0xe0100;
/// The most moments within steps that are searched for a phrase, and the most within one step. The latter is the number of
/// frames that a step has in an animation.
const MOMENTS_MAX: u64 = 2_000;
const STEP_MOMENTS_MAX: u64 = 125;
/// The most sentences that are kept for suggestions.
const SENTENCES_MAX: usize = 200;

/// A wording with the story's phrases, and the texts that they must spare.
pub fn of_story(story: &Story) -> Wording {
    let phrases = spellings(story.setup.phrases.iter().map(|it| (it.old.clone(), it.new.clone())).collect());
    if phrases.is_empty() { Wording::NONE } else { Wording { phrases, kept: authors_texts(story), ..Wording::NONE } }
}

/// Adds both spellings of each whole write, because a text may have `x = 1` for `x=1`.
fn spellings(mut phrases: Vec<(String, String)>) -> Vec<(String, String)> {
    for (old, new) in phrases.clone() {
        if let Some((key, value)) = old.split_once('=') {
            let (key, value) = (key.trim(), value.trim());
            phrases.extend(["=", " = "].map(|sign| (format!("{key}{sign}{value}"), new.clone())));
        }
    }
    phrases
}

/// The author's texts that reach the lab as they are.
fn authors_texts(story: &Story) -> Vec<String> {
    let mut texts = story.setup.keys.clone();
    texts.extend(story.setup.run.sites().list().iter().map(|site| site.name.clone()));
    for action in story.lines.iter().filter_map(|line| line.action()).flat_map(Action::parts) {
        match action {
            Action::Event(Event::Local { name, .. }) => texts.push(name.clone()),
            Action::Event(event @ (Event::Send(_) | Event::Multicast(_))) => {
                for it in event.messages() {
                    texts.extend([&it.name, &it.send_name, &it.receipt_name].map(String::clone));
                }
            }
            Action::Event(Event::Receive(it)) => texts.push(it.event_name.clone()),
            Action::Ring(RingAction::AddKeys(Keys::Named(keys))) => texts.extend_from_slice(keys),
            Action::Ring(action) => texts.extend(action.key().cloned()),
            _ => {}
        }
        for argument in action.request().into_iter().flat_map(|request| &request.arguments) {
            if let Some(Argument::Text(text)) = argument {
                texts.push(text.clone());
            }
        }
    }
    texts.retain(|text| !text.is_empty());
    texts
}

/// The words that replace those of the lab's example, if the story has an example of its own.
pub fn neutral_words(performer: &Performer) -> Vec<(String, String)> {
    let playhead = &performer.playhead;
    let scenario = &playhead.info().scenario;
    let has_own_example = if scenario.store.is_some() {
        playhead.history.attempts.iter().any(|attempt| !attempt.datum.key.is_empty())
    } else {
        let takes_name = |id: &str| playhead.cast.with_id(id).is_some_and(|node| playhead.cast[node].takes_name);
        performer.base.custom_names.pairs().iter().any(|(id, _)| takes_name(id))
    };
    if !has_own_example {
        return Vec::new();
    }
    scenario.neutral_words.iter().map(|&(old, new)| (old.to_owned(), new.to_owned())).collect()
}

/// Applies a wording's phrases to a generated caption, which has the nodes' names already.
pub fn reword_caption(text: &str, wording: Wording, performer: &Performer) -> String {
    // A caption calls a node what its card does.
    let mut text = text.to_owned();
    for (old, new) in neutral_words(performer) {
        if performer.playhead.cast.members.iter().any(|member| member.name == old) {
            text = text.replace(&old, &new);
        }
    }
    Renames::new(performer.base.custom_names.pairs().to_vec()).with_wording(wording).reword(&text)
}

/// The remarks about pairs that apply to nothing, or only in part, with their line numbers. `captions` are the generated captions, in the
/// lab's words.
pub fn check(story: &Story, performer: &Performer, tour: &Tour, captions: &[String]) -> Vec<(u32, Remark)> {
    let phrases = &story.setup.phrases;
    let Some(scenario) = tour.scenario.as_ref().filter(|_| !phrases.is_empty()) else { return Vec::new() };
    let mut probe = Probe::new(phrases);
    for caption in captions {
        let wording = Wording { phrases: probe.phrases.clone(), ..of_story(story) };
        probe.read_sentence(&reword_caption(caption, wording, performer));
    }
    // A pair for the author's data must reach the picture, or the caption would disagree with it.
    let history = &performer.playhead.history;
    let data: Vec<&Datum> = history.attempts.iter().map(|attempt| &attempt.datum).collect();
    let parts = || data.iter().flat_map(|datum| [datum.key.as_str(), datum.value.as_str()]);
    let is_write = |text: &str| data.iter().any(|datum| datum.text() == text.replace(" = ", "="));
    for (index, phrase) in phrases.iter().enumerate() {
        if is_write(&phrase.old) || parts().any(|part| part == phrase.old) {
            probe.unused.insert(index);
            probe.unseen.insert(index);
        }
    }
    if tour.steps[0].reveal.sequence.is_some() {
        probe.search_diagram(tour, &history.dictionary);
    }
    // A reader who takes over sees the stage.
    probe.search(tour, &scenario.plan.stops, &history.dictionary);

    let names: Vec<&str> = performer.base.custom_names.pairs().iter().map(|(_, name)| name.as_str()).collect();
    let own_texts = authors_texts(story);
    let own_texts: Vec<&str> = own_texts.iter().map(String::as_str).chain(names).chain(parts()).collect();
    let mut remarks = Vec::new();
    for (index, phrase) in phrases.iter().enumerate() {
        let is_whole_write = phrase.old.contains('=') && is_write(&phrase.old);
        let problem = if !probe.unused.contains(&index) {
            if is_whole_write || !changes_number(phrase) {
                if probe.unseen.contains(&index) {
                    let text =
                        format!("\"{}\" is not drawn, so this changes only the text for screen readers", phrase.old);
                    remarks.push((phrase.line, Remark::Warning(text, None)));
                }
                continue;
            }
            let text =
                "a wording cannot change a number, because the picture also shows that number without these words";
            Problem::new(text).at(phrase.span.clone())
        } else if is_whole_write {
            let text = format!("the picture never shows \"{}\" in one piece; edit it where you wrote it", phrase.old);
            Problem::new(text).at(phrase.span.clone())
        } else {
            never_applies(phrase, &probe, &own_texts)
        };
        remarks.push((phrase.line, Remark::Error(problem)));
    }
    remarks
}

/// Whether both sides of a pair have numbers, and these differ, as in `"token 1" = "token 33"`.
fn changes_number(phrase: &Phrase) -> bool {
    let numbers = |text: &str| text.split(' ').filter_map(|word| word.parse().ok()).collect::<Vec<i64>>();
    let old = numbers(&phrase.old);
    let new = numbers(&phrase.new);
    !old.is_empty() && !new.is_empty() && old != new
}

struct Probe {
    phrases: Vec<(String, String)>,
    /// The indices of the pairs that have not applied so far.
    unused: BTreeSet<usize>,
    /// Those that have applied to nothing but a picture's description, if at all.
    unseen: BTreeSet<usize>,
    /// The labels in the pictures so far, and the sentences that go with them. Both are without marks.
    labels: Vec<String>,
    sentences: Vec<String>,
}

impl Probe {
    fn new(phrases: &[Phrase]) -> Self {
        let marks = (FIRST_MARK..).filter_map(char::from_u32);
        let marked = phrases.iter().zip(marks).map(|(it, mark)| (it.old.clone(), format!("{}{mark}", it.old)));
        Self {
            phrases: spellings(marked.collect()),
            unused: (0..phrases.len()).collect(),
            unseen: (0..phrases.len()).collect(),
            labels: Vec::new(),
            sentences: Vec::new(),
        }
    }

    fn read_label(&mut self, text: &str) {
        let label = self.read(text);
        if !self.labels.contains(&label) {
            self.labels.push(label);
        }
    }

    fn read_sentence(&mut self, text: &str) {
        let sentence = self.read(text);
        // Within a busy step, each description differs only in its numbers.
        if self.sentences.len() < SENTENCES_MAX && !self.sentences.contains(&sentence) {
            self.sentences.push(sentence);
        }
    }

    fn read_description(&mut self, text: &str) {
        let unseen = self.unseen.clone();
        self.read_sentence(text);
        self.unseen = unseen;
    }

    /// Notes the pairs whose marks a text has, and returns it without them.
    fn read(&mut self, text: &str) -> String {
        let mut unmarked = String::new();
        for character in text.chars() {
            match u32::from(character).checked_sub(FIRST_MARK).map(|index| index as usize) {
                Some(index @ 0..PHRASES_MAX) => {
                    self.unused.remove(&index);
                    self.unseen.remove(&index);
                }
                _ => unmarked.push(character),
            }
        }
        unmarked
    }

    /// Reads the end of each step, and then the moments in between, until every pair has applied.
    fn search(&mut self, tour: &Tour, stops: &[StepPlan], dictionary: &Dictionary) {
        let Some(Ok(session)) = stops.last().map(|stop| stop.run.open()) else { return };
        let mut session = session.with_display_names();
        let moments = (MOMENTS_MAX / stops.len() as u64).min(STEP_MOMENTS_MAX);

        for count in [1, moments] {
            for (step, stop) in tour.steps.iter().zip(stops) {
                let mut reveal = step.reveal.clone();
                reveal.wording.data = dictionary.wording_with(&self.phrases);
                reveal.wording.phrases.clone_from(&self.phrases);
                reveal.annotations = Annotations::default();
                session.set_reveal(reveal);

                for moment in 1..=count {
                    if self.unseen.is_empty() {
                        return;
                    }
                    session.seek(stop.start_us + (stop.end_us - stop.start_us) * moment / count);
                    self.read_moment(&session, moment == count);
                }
            }
        }
    }

    /// Reads the story's sequence diagram.
    fn search_diagram(&mut self, tour: &Tour, dictionary: &Dictionary) {
        let mut tour = tour.clone();
        for step in &mut tour.steps {
            step.reveal.wording.data = dictionary.wording_with(&self.phrases);
            step.reveal.wording.phrases.clone_from(&self.phrases);
        }
        let Some(step) = super::sequence::attach(&mut tour).ok().and(tour.steps[0].reveal.sequence.take()) else {
            return;
        };

        for lifeline in &step.diagram.lifelines {
            self.read_label(&lifeline.name);
        }
        for arrow in &step.diagram.arrows {
            self.read_label(&arrow.label);
        }
        for row in &step.diagram.rows {
            if let Content::Chip(Chip { text, .. }) | Content::Gap(text) | Content::Remark(text, _) = &row.content {
                self.read_label(text);
            }
        }
    }

    /// Within a step, the stage's own texts are enough, and much cheaper than a layout.
    fn read_moment(&mut self, session: &Session, is_end: bool) {
        let mut stage = session.revealed_stage();
        let view = session.reveal().stage_picture(session.run_as_opened().entry.info.opening.picture);
        match view {
            Picture::SpaceTime if is_end => {
                for text in space_time::texts(&session.displayed_space_time(), &stage) {
                    self.read_label(&text);
                }
            }
            Picture::Network | Picture::Ring if is_end => {
                let canvas = picture::canvas(view, session, session.time_us() as f64, None);
                let mut texts: Vec<&str> = canvas.texts().collect();
                self.read_description(texts.pop().unwrap_or_default());
                for text in texts {
                    self.read_label(text);
                }
            }
            Picture::Network => {
                self.read_description(&view::description::describe(&stage));
                let texts = RefCell::new(String::new());
                if let Some(scene) = &mut stage.scene {
                    scene.edit_texts(&|text| texts.borrow_mut().push_str(text));
                }
                self.read(&texts.into_inner());
            }
            Picture::SpaceTime | Picture::Ring | Picture::Sequence => {}
        }

        // Whether a side has room for its heading depends on the picture's size.
        if view == Picture::Network && stage.sides.count() > 1 {
            for summary in (0..stage.sides.count()).map(|side| SideSummary::of(&stage, side)) {
                if summary.has_quorum.is_some() {
                    self.read_label(&summary.name);
                }
            }
        }
        if view != Picture::SpaceTime {
            let in_flight = stage.messages.iter().filter_map(|message| Some(&message.label.as_ref()?.text));
            for label in in_flight.chain(stage.losses.iter().filter_map(|loss| loss.label.as_ref())) {
                self.read_label(label);
            }
        }
        self.read_sentence(&session.alert());
    }
}

fn never_applies(phrase: &Phrase, probe: &Probe, own_texts: &[&str]) -> Problem {
    let old = phrase.old.as_str();
    let is_own = |text: &str| own_texts.iter().any(|own| own.split(' ').any(|word| word == text) || *own == text);
    if is_own(old) {
        let text = format!("\"{old}\" is your own text, which a wording never changes; edit it where you wrote it");
        return Problem::new(text).at(phrase.span.clone());
    }

    let mut candidates = runs_of_words(probe.labels.iter().chain(&probe.sentences), old.split(' ').count());
    if candidates.contains(&old) {
        let text = format!("\"{old}\" only occurs within a longer wording or your own text, so this never applies");
        return Problem::new(text).at(phrase.span.clone());
    }
    let has_pair = |words: &str| probe.phrases.iter().any(|(other, _)| other.eq_ignore_ascii_case(words));
    candidates.retain(|words| !is_own(words) && !has_pair(words));
    let mut drawn = runs_of_words(probe.labels.iter(), 1);
    drawn.retain(|word| !is_own(word));

    let nearest = closest(old, &candidates);
    let ending = nearest.map_or_else(|| ".".to_owned(), |nearest| format!("; did you mean \"{nearest}\"?"));
    let choices = if drawn.is_empty() { String::new() } else { format!(" It draws: {}", alternatives(old, &drawn)) };
    let problem = Problem::new(format!("this story never draws \"{old}\"{ending}{choices}")).at(phrase.span.clone());
    // A word that is merely similar may mean the opposite, as "Minority" does for "Majority".
    let correction = nearest.filter(|nearest| is_one_typo_apart(old, nearest));
    Problem { replacement: correction.map(|correction| format!("\"{correction}\"")), ..problem }
}

/// Whether two texts differ by one wrong, missing or extra character, or by two swapped neighbors.
fn is_one_typo_apart(first: &str, second: &str) -> bool {
    let [first, second] = [first, second].map(|text| text.chars().collect::<Vec<_>>());
    let (mut first, mut second) = (first.as_slice(), second.as_slice());
    while !first.is_empty() && first.first() == second.first() {
        (first, second) = (&first[1..], &second[1..]);
    }
    while !first.is_empty() && first.last() == second.last() {
        (first, second) = (&first[..first.len() - 1], &second[..second.len() - 1]);
    }

    match (first, second) {
        ([a, b], [c, d]) => a == d && b == c,
        _ => first.len() <= 1 && second.len() <= 1,
    }
}

/// The distinct runs of so many words within the texts' clauses, without those that have a digit.
fn runs_of_words<'a>(texts: impl Iterator<Item = &'a String>, count: usize) -> Vec<&'a str> {
    let mut runs = Vec::new();
    let is_in_clause = |it: char| it.is_alphanumeric() || " -’'".contains(it);
    for clause in texts.flat_map(|text| text.split(|it| !is_in_clause(it))).map(str::trim) {
        let starts: Vec<usize> = [0].into_iter().chain(clause.match_indices(' ').map(|(at, _)| at + 1)).collect();
        for (index, &start) in starts.iter().enumerate().take((starts.len() + 1).saturating_sub(count)) {
            let run = &clause[start..starts.get(index + count).map_or(clause.len(), |next| next - 1)];
            let is_wording = run.chars().count() > 1 && !run.contains(char::is_numeric);
            if is_wording && !runs.contains(&run) {
                runs.push(run);
            }
        }
    }
    runs
}
