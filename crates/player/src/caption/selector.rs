//! Chooses the caption among its sources, and gives each the time to be read. Times are viewing time, which stands still while
//! playback is paused.

use lab::Violation;
use lab::facts::{Facts, TROUBLE};
use lab::info::predicate::Predicate;
use session::Session;
use session::answer::{Answer, AnswerKind, LatestMove};
use view::lens::ring::Ring;
use view::scene::{Callout, FindingKey, Target};
use view::{Condition, Stage};

use super::remark::is_about_undo;
use super::{Answers, Caption, CaptionMode, CaptionSource, GuideStep, SystemEdit, selection};
use crate::display::Selection;

/// The time to read one word, at three words a second.
const WORD_MS: f64 = 1_000.0 / 3.0;
/// The limits of a caption's reading time.
const READING_MS_MIN: f64 = 2_500.0;
const READING_MS_MAX: f64 = 7_000.0;
/// The reading time of a caption that only names a move. The reader knows what they did.
const MOVE_READING_MS: f64 = 800.0;
/// The time for which a key moment stands still.
const HOLD_MS: f64 = 1_200.0;
/// The seconds on screen after which a violation's reason gets its time.
const VIOLATION_SECONDS: u64 = 3;
/// The most that playback slows so that an answer stays true until it has been read, as a factor on the lab's speed.
const READING_FACTOR_MIN: f64 = 0.15;

const WAITS_FOR_PLAY: &str = "The run is paused. Press Play to see the result.";
pub(super) const IS_PAUSED: &str = "Press Play to go on.";

/// The present moment, as the caption sees it.
#[derive(Clone, Copy)]
pub(crate) struct Moment<'a> {
    pub session: &'a Session,
    pub stage: &'a Stage,
    pub ring: Option<&'a Ring>,
    pub selected: Option<&'a Selection>,
}

/// The caption of one run, and the history that decides the next.
#[derive(Default)]
pub(crate) struct CaptionSelector {
    pub mode: CaptionMode,
    /// Whether an explanation is open. It starts before its violation.
    pub is_explaining: bool,
    pub is_paused: bool,
    pub answers: Answers,
    caption: Caption,
    topic: Topic,
    /// The time for which the caption has been shown, or `None` right after an interruption.
    age_ms: Option<f64>,
    /// The last time at which the answer that is shown is known to hold, in µs.
    true_until_us: Option<u64>,
    /// Whether the answer that is shown only fills the time until the main result.
    is_interim: bool,
    step: GuideStep,
    /// The [`GuideStep::shown_step`] of the latest step that the caption has shown.
    shown_step: Option<u64>,
    is_step_waiting: bool,
    /// The node that the step is about, if it was in charge when the step began.
    step_leader: Option<usize>,
    /// The latest step that had such a node, and that node.
    last_leading: Option<(u64, usize)>,
    /// The leader of the step that the caption shows, which may be an earlier one.
    shown_leader: Option<usize>,
    question: Option<Question>,
    /// A [remark](super::remark), with the reading time that it has left.
    remark: Option<(Caption, f64)>,
    /// The sentence for an edit of the sites that the survival table has yet to answer.
    pub site_edit: Option<String>,
    pub system_edit: Option<SystemEdit>,
    violation: Option<Violation>,
    /// The reader's move and its reason, if that move has caused the violation.
    violation_text: Option<String>,
    /// The number of commands that had been applied at the last update.
    applied: usize,
    cluster: Cluster,
    hold_ms: f64,
    /// Whether a callout has held playback during this step. A key moment that recurs would otherwise make it stutter.
    has_held: bool,
}

/// The identity of a caption. Its figures may change while this stays the same.
#[derive(Clone, Debug, PartialEq)]
enum Topic {
    /// The words of a step, a remark, the title of a violation, or nothing.
    Words(CaptionSource, String),
    Callout(FindingKey),
    Answer {
        move_step: u64,
        kind: AnswerKind,
        basis: Option<Predicate>,
    },
    Selection(Selection),
}

impl Default for Topic {
    fn default() -> Self {
        Self::Words(CaptionSource::Guide, String::new())
    }
}

/// A selection, which asks about its node or message until the run gets another command or the guide another step.
struct Question {
    selection: Selection,
    /// The number of commands, and the guide's step, when it was made.
    asked_at: (usize, u64),
    is_open: bool,
    answer: Option<Answer>,
}

/// The state that callouts commonly describe. A callout that has ended stays only while this is the same.
#[derive(Default, PartialEq)]
struct Cluster {
    /// Each node's condition, and whether it is in charge.
    nodes: Vec<(Condition, bool)>,
    token_holders: Vec<usize>,
    cut_links: usize,
}

impl Cluster {
    fn of(stage: &Stage) -> Self {
        let cards = stage.scene.iter().flat_map(|scene| &scene.cards);
        Self {
            nodes: stage.nodes.iter().map(|node| (node.condition, node.in_charge)).collect(),
            token_holders: cards.filter(|card| card.token.is_some()).map(|card| card.node).collect(),
            cut_links: stage.links.iter().filter(|link| !link.up() || link.held).count(),
        }
    }
}

impl CaptionSelector {
    pub const fn caption(&self) -> &Caption {
        &self.caption
    }

    pub const fn step(&self) -> &GuideStep {
        &self.step
    }

    pub const fn violation(&self) -> Option<&Violation> {
        self.violation.as_ref()
    }

    /// Whether automatic pacing should stand still: at a key moment, or until a step has had its turn.
    pub fn holds_playback(&self) -> bool {
        self.hold_ms > 0.0 || self.is_step_waiting
    }

    /// Whether the guide is waiting for the reader to press its button.
    pub fn awaits_reader(&self) -> bool {
        self.mode.has_guide() && self.step.is_pending
    }

    /// The highest factor on `speed` at which the answer that is shown stays true until it has been read.
    pub fn pace_factor_max(&self, shown_us: f64, speed: f64) -> f64 {
        if !matches!(self.topic, Topic::Answer { .. }) {
            return f64::INFINITY;
        }

        let unread_ms = self.reading_ms() - self.age_ms.unwrap_or(0.0);
        match self.true_until_us {
            _ if unread_ms <= 0.0 => f64::INFINITY,
            Some(until_us) => ((until_us as f64 - shown_us) / 1e3 / unread_ms / speed).clamp(READING_FACTOR_MIN, 1.0),
            None => 1.0,
        }
    }

    pub fn advance(&mut self, elapsed_ms: f64) {
        self.age_ms = Some(self.age_ms.map_or(f64::INFINITY, |age_ms| age_ms + elapsed_ms));
        self.hold_ms = (self.hold_ms - elapsed_ms).max(0.0);

        if let Some((_, unread_ms)) = &mut self.remark {
            *unread_ms -= elapsed_ms;
        }
        // After an undo, the answer to an older move would seem to be about that undo.
        let hides_older_move = self.step.is_free_play && self.answers.latest().is_some();
        self.remark.take_if(|(remark, unread_ms)| *unread_ms <= 0.0 && !(hides_older_move && is_about_undo(remark)));
    }

    /// Makes the next update show a remark, if this caption answers moves.
    pub fn show_remark(&mut self, remark: Caption) {
        if self.mode.has_guide() {
            let unread_ms = reading_ms(&remark);
            self.remark = Some((remark, unread_ms));
            self.interrupt();
        }
    }

    pub fn drop_remark(&mut self) {
        self.remark = None;
        if let Some(edit) = &mut self.system_edit {
            edit.caption = None;
        }
    }

    /// Makes the next update describe the present at once, as it should after a command or a seek.
    pub const fn interrupt(&mut self) {
        self.age_ms = None;
        self.hold_ms = 0.0;
    }

    /// A step would wait for its turn forever during a pause.
    pub const fn on_pause(&mut self) {
        if self.is_step_waiting || self.mode.has_guide() && self.answers.latest().is_some() {
            self.interrupt();
        }
    }

    /// Forgets the previous run.
    pub fn restart(&mut self) {
        *self = Self { mode: self.mode, is_paused: self.is_paused, ..Self::default() };
    }

    /// Brings the answers up to date. They need the run's facts, so this is done only as often as labels refresh.
    pub fn update_answers(&mut self, session: &Session) {
        self.answers.update(session, self.mode);
        self.follow_violation(session);
        let violation = self.violation.as_ref().filter(|_| !self.is_explaining);
        self.violation_text = violation.and_then(|it| self.answers.explain_violation(session, &it.reason));
        self.announce_repeated_fault(session);
        if let Some(question) = &mut self.question {
            question.answer = None;
        }
    }

    /// The answer stays with the reader's move, so an older fault that comes after it would otherwise go unmentioned.
    fn announce_repeated_fault(&mut self, session: &Session) {
        let has_new_commands = std::mem::replace(&mut self.applied, session.applied()) < session.applied();
        if has_new_commands
            && !self.is_paused
            && let Some(fault) = self.answers.latest().and_then(|latest| session.repeated_fault(latest))
        {
            self.show_remark(super::remark::repeated_fault(&session.name_move(&fault)));
        }
    }

    /// Follows a new stage. Returns whether the caption is another one, and not just the same with new figures.
    pub fn update(&mut self, moment: Moment<'_>) -> bool {
        let callout = moment.stage.scene.as_ref().and_then(|scene| scene.callout.as_ref());
        if let Some(answer) = self.system_edit.as_mut().and_then(|edit| edit.conclude(moment.session)) {
            self.show_remark(answer);
        }
        self.follow_violation(moment.session);
        self.follow_step(moment);
        self.follow_selection(moment);
        self.drop_outdated(moment, callout);

        let (topic, next) = self.choose(moment, callout);
        let is_new = topic != self.topic;
        let is_hurrying = self.answers.answer().is_some_and(|answer| answer.hurries_to.is_some());
        let has_arrived = self.is_interim && !is_hurrying;
        if is_new && !has_arrived && self.age_ms.is_some_and(|age_ms| age_ms < self.wait_before_ms(&next)) {
            self.is_step_waiting = next.source == CaptionSource::Guide && self.mode.has_guide() && self.is_step_new();
            if let Some(callout) = self.still_current(callout) {
                self.caption = of_callout(callout);
            }
            return false;
        }

        if is_new {
            self.begin(next.source, moment.stage);
        }
        self.is_step_waiting = false;
        self.is_interim = is_hurrying && next.source == CaptionSource::Answer && self.remark.is_none();
        self.true_until_us = self.answers.answer().and_then(|answer| answer.until_us);
        if next.source == CaptionSource::Guide {
            self.shown_leader = self.step_leader;
            self.shown_step = Some(self.step.shown_step);
        }
        self.topic = topic;
        self.caption = next;
        is_new
    }

    /// Whether the guide has reached a step that the caption has not shown yet.
    fn is_step_new(&self) -> bool {
        self.shown_step != Some(self.step.shown_step)
    }

    /// The first violation stays while the reader rewinds to see its causes, and gives way to their next move. One that the guide
    /// or an explainer leads to is told by its step.
    fn follow_violation(&mut self, session: &Session) {
        let is_explained = self.mode == CaptionMode::Lesson && session.reveal().is_partial();
        let own_move = self.answers.latest().filter(|latest| latest.is_own && !self.is_explaining);
        let edit = self.system_edit.as_ref().filter(|_| self.mode.has_guide() && !self.is_explaining);
        let after_edit = edit.and_then(|edit| edit.next_step(session));
        let since_step = own_move.map(|latest| latest.step).max(after_edit).unwrap_or(0);
        self.violation = session.violation_since(since_step).filter(|found| {
            let is_known =
                self.is_explaining || found.time_us <= session.time_us() || self.violation.as_ref() == Some(found);
            is_known && !is_explained && (self.mode == CaptionMode::Callouts || !session.is_expected(found))
        });
    }

    fn follow_step(&mut self, moment: Moment<'_>) {
        let step = GuideStep::of(moment.session, moment.stage, moment.ring, self.mode == CaptionMode::Embed);
        if step.shown_step != self.step.shown_step {
            self.has_held = false;
            let subject = Caption::of_guide(&step.goal.title, "", moment.stage).node();
            // An undo may bring a step back after its leader has been replaced.
            let was_leader = |node: usize| self.last_leading == Some((step.shown_step, node));
            self.step_leader = subject.filter(|&node| moment.stage.nodes[node].in_charge || was_leader(node));
            if let Some(node) = self.step_leader {
                self.last_leading = Some((step.shown_step, node));
            }
        }
        self.step = step;
    }

    fn follow_selection(&mut self, moment: Moment<'_>) {
        let Some(selection) = moment.selected else {
            if self.question.take().is_some_and(|question| question.is_open) {
                self.interrupt();
            }
            return;
        };

        let now = (moment.session.applied(), self.step.shown_step);
        self.question.take_if(|question| question.selection != *selection);
        if self.question.is_none() {
            self.remark = None;
        }
        let asked = || Question { selection: selection.clone(), asked_at: now, is_open: true, answer: None };
        let question = self.question.get_or_insert_with(asked);
        // A figure gets its guide with the reader's move, and a selection from before that move must not hide the answer.
        question.is_open &= question.asked_at == now && self.mode.has_guide();
        if question.is_open && question.answer.is_none() {
            question.answer = selection::explain(selection, moment.session, moment.stage);
        }
    }

    /// Ends a caption's reading time early if it is no longer true, or if its subject's index has changed.
    fn drop_outdated(&mut self, moment: Moment<'_>, callout: Option<&Callout>) {
        let cluster = Cluster::of(moment.stage);
        let has_callout_ended = self.caption.source == CaptionSource::Callout && self.still_current(callout).is_none();
        let is_false = |basis: Predicate| self.answers.facts().is_none_or(|facts| !basis.holds(facts));
        if has_callout_ended && cluster != self.cluster
            || self.caption.basis.is_some_and(is_false)
            || self.caption.move_step.is_some_and(|step| self.answers.latest().is_none_or(|it| it.step != step))
            || self.is_trouble_outdated(moment.session)
            || self.caption.source == CaptionSource::Guide && is_replaced(self.shown_leader, moment.stage)
            || cluster.nodes.len() != self.cluster.nodes.len()
        {
            self.age_ms = self.age_ms.map(|_| f64::INFINITY);
        }
        self.cluster = cluster;
    }

    /// Whether the caption repeats the status, and that has other words by now, although the same kind of trouble goes on.
    fn is_trouble_outdated(&self, session: &Session) -> bool {
        let Some(Predicate::Finding { id: TROUBLE, .. }) = self.caption.basis else { return false };
        let mut findings = self.answers.facts().into_iter().flat_map(|facts| &facts.findings);
        findings.any(|it| it.key.id == TROUBLE && session.renames().text(&it.explanation.title) != self.caption.title)
    }

    /// The scene's callout, if it is the one that the caption shows.
    fn still_current<'a>(&self, callout: Option<&'a Callout>) -> Option<&'a Callout> {
        callout.filter(|callout| {
            self.caption.source == CaptionSource::Callout && self.topic == Topic::Callout(callout.key)
        })
    }

    fn choose(&self, moment: Moment<'_>, callout: Option<&Callout>) -> (Topic, Caption) {
        let Moment { session, stage, .. } = moment;
        let by_title = |caption: Caption| (Topic::Words(caption.source, caption.title.clone()), caption);
        if let Some(violation) = &self.violation {
            let mut caption = of_violation(violation, session, stage);
            if let Some(text) = self.violation_text.as_ref().filter(|_| caption.source == CaptionSource::Violation) {
                caption.text.clone_from(text);
            } else if let Some((remark, 0.0..)) = &self.remark {
                // A move that has replayed the run may have led straight to the violation.
                caption.text = format!("{} {}", remark.title, caption.text);
            }
            return by_title(caption);
        }
        match (self.mode, callout) {
            (CaptionMode::Lesson, _) => return by_title(Caption::default()),
            // The lab's callouts do not tell each step by hand.
            (CaptionMode::Callouts, _) if session.is_by_hand() && self.answers.answer().is_some() => {}
            (CaptionMode::Callouts, Some(callout)) => return (Topic::Callout(callout.key), of_callout(callout)),
            (CaptionMode::Callouts, None) => {
                return by_title(Caption::of_guide("", &view::faults::describe(stage).unwrap_or_default(), stage));
            }
            (CaptionMode::Guide | CaptionMode::Embed, _) => {}
        }

        if let Some((remark, _)) = &self.remark {
            return (Topic::Words(remark.source, remark.sentences()), remark.clone());
        }
        if let Some(Question { selection, is_open: true, answer: Some(answer), .. }) = &self.question {
            return (Topic::Selection(selection.clone()), Caption::of_answer(answer, CaptionSource::Selection));
        }
        if let Some(edit) = self.system_edit.as_ref().filter(|edit| edit.next_step(session).is_some())
            && let Some(answer) = &edit.caption
        {
            let Some(callout) = callout else {
                return (Topic::Words(answer.source, answer.sentences()), answer.clone());
            };
            let text = format!("{} {}", callout.text, edit.sentence);
            return (Topic::Callout(callout.key), Caption { text, ..of_callout(callout) });
        }
        if let (Some(latest), Some(answer), Some(facts)) =
            (self.answers.latest(), self.answers.answer(), self.answers.facts())
            && (session.is_by_hand() || self.is_answers_turn(latest, facts) || is_replaced(self.step_leader, stage))
        {
            let topic = Topic::Answer { move_step: latest.step, kind: answer.kind, basis: answer.basis };
            let mut caption = self.of_answer(answer);
            let is_waiting = self.is_paused && latest.is_own && latest.time_us == session.time_us();
            if is_waiting && answer.kind == AnswerKind::Move && answer.text.is_empty() {
                caption.text = WAITS_FOR_PLAY.to_owned();
            } else if is_waiting && !session.is_by_hand() {
                caption.text = format!("{} {IS_PAUSED}", caption.text).trim_start().to_owned();
            }
            return (topic, caption);
        }
        if let Some(callout) = callout.filter(|_| self.is_callouts_turn(session)) {
            return (Topic::Callout(callout.key), of_callout(callout));
        }

        let goal = &self.step.goal;
        let basis = self.step.evidence.filter(|_| self.answers.latest().is_some());
        let caption = Caption { basis, ..Caption::of_guide(&goal.title, &goal.text, stage) };
        let subject = caption.subject.or(callout.filter(|_| !goal.done.is_empty()).map(|callout| callout.target));
        by_title(Caption { subject, ..caption })
    }

    /// The answer stands until the guide concludes from the move, and returns if that conclusion stops being true. The guide
    /// concludes nothing from part of a button, and a step that it had reached before an edit is not about that edit.
    fn is_answers_turn(&self, latest: &LatestMove, facts: &Facts) -> bool {
        self.step.is_free_play
            || self.step.is_press_partial
            || latest.step > self.step.shown_step
            || latest.hints_before_edit.is_some_and(|count| self.step.goal.done.len() <= count)
            || self.step.evidence.is_some_and(|it| !it.holds(facts))
    }

    /// Callouts describe a run that neither the reader's moves nor a guide's hints do, such as the demonstration of a bug.
    /// With sites, the guide's verdict and instructions stay.
    fn is_callouts_turn(&self, session: &Session) -> bool {
        let has_guide = self.step.has_hints || self.mode == CaptionMode::Guide && !session.sites().is_empty();
        !has_guide && !self.step.is_pending && !self.is_step_new() && self.answers.latest().is_none()
    }

    /// Until a pressed button has a result, the guide says what to watch.
    fn of_answer(&self, answer: &Answer) -> Caption {
        let mut caption = Caption::of_answer(answer, CaptionSource::Answer);
        if answer.kind == AnswerKind::Move && caption.text.is_empty() && !self.step.is_free_play {
            caption.text.clone_from(&self.step.after_move);
        }
        caption
    }

    fn reading_ms(&self) -> f64 {
        if matches!(self.topic, Topic::Answer { kind: AnswerKind::Move, .. }) && self.caption.text.is_empty() {
            return MOVE_READING_MS;
        }
        reading_ms(&self.caption)
    }

    fn wait_before_ms(&self, next: &Caption) -> f64 {
        let is_read_at_will = matches!(self.caption.source, CaptionSource::Violation | CaptionSource::Selection);
        match next.source {
            _ if self.caption.title.is_empty() || is_read_at_will => 0.0,
            CaptionSource::Violation | CaptionSource::ViolationAhead | CaptionSource::Selection => 0.0,
            _ if matches!(self.topic, Topic::Answer { kind: AnswerKind::Move, .. }) => {
                self.reading_ms().min(READING_MS_MIN)
            }
            CaptionSource::Guide | CaptionSource::Callout | CaptionSource::Answer => self.reading_ms(),
        }
    }

    /// Starts the reading time of a new caption. The direct answer to a command holds nothing, so the command is seen to work.
    fn begin(&mut self, source: CaptionSource, stage: &Stage) {
        let is_key_moment = match source {
            CaptionSource::Guide => self.mode.has_guide() && self.is_step_new(),
            CaptionSource::Callout => !self.has_held && stage.scene.as_ref().is_some_and(|scene| scene.key_moment),
            CaptionSource::Violation => true,
            CaptionSource::ViolationAhead | CaptionSource::Answer | CaptionSource::Selection => false,
        };
        if is_key_moment && self.age_ms.is_some() && self.mode != CaptionMode::Lesson {
            self.hold_ms = HOLD_MS;
            self.has_held = source == CaptionSource::Callout;
        }
        self.age_ms = Some(0.0);
    }
}

/// Whether another node has taken over from a leader.
fn is_replaced(leader: Option<usize>, stage: &Stage) -> bool {
    let leader = leader.and_then(|leader| stage.nodes.get(leader));
    leader.is_some_and(|leader| !leader.in_charge) && stage.nodes.iter().any(|node| node.in_charge)
}

fn reading_ms(caption: &Caption) -> f64 {
    let words = caption.title.split_whitespace().chain(caption.text.split_whitespace()).count();
    (words as f64 * WORD_MS).clamp(READING_MS_MIN, READING_MS_MAX)
}

fn of_callout(callout: &Callout) -> Caption {
    let Callout { title, text, target, .. } = callout.clone();
    Caption { source: CaptionSource::Callout, title, text, subject: Some(target), ..Caption::default() }
}

/// After a rewind the checks hold again, and the caption must not contradict them.
fn of_violation(violation: &Violation, session: &Session, stage: &Stage) -> Caption {
    let is_ahead = session.step_count() < violation.step || session.time_us() < violation.time_us;
    let title = violation.title();
    let (source, title) = match title.strip_suffix(" violated") {
        _ if !is_ahead => (CaptionSource::Violation, title),
        Some(property) => (CaptionSource::ViolationAhead, format!("{property} about to be violated")),
        None => (CaptionSource::ViolationAhead, format!("{title} is about to happen")),
    };
    let blamed = session.blamed(violation);
    let subject = stage.nodes.iter().position(|node| blamed.contains(&node.id)).map(Target::Node);
    // The reason is in the present tense, and the run may have moved on.
    let is_old = session.time_us() > violation.time_us + VIOLATION_SECONDS * session.second_us();
    let time = if is_old { format!("At {}: ", view::duration(violation.time_us)) } else { String::new() };
    Caption { source, title, text: time + &violation.reason, subject, ..Caption::default() }
}
