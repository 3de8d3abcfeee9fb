//! Chooses the result of a move that matters most now, and puts it into words.

use lab::VariantKind;
use lab::clients::Cause;
use lab::cmd::Resolver;
use lab::facts::{self, Effect, Explanation, Facts, Finding, REQUEST, Rank, SERVING, TROUBLE, UserMove};
use lab::info::predicate::FactSource;
use lab::input::params::Setting;
use sim::NodeId;
use view::duration;
use view::scene::Target;

use super::effects::{Change, Difference, Effects, Span, successes};
use super::main_result::main_result_ahead;
use super::purpose::{AffectedPart, Impact, PartFinder};
use super::{Answer, AnswerKind, LatestMove, NextAction, NextStep, Pacing};
use crate::Session;

/// The seconds on screen after which an answer says that the move has no effect.
const NO_EFFECT_SECONDS: u64 = 1;
/// An answer gives the move's purpose in place of a result if there is none for this many seconds before and after.
const QUIET_SECONDS: u64 = 4;
/// A result is left out if the guide's next hint follows within this many seconds on screen, and would cut it short.
const HINT_SECONDS: u64 = 4;
/// The longest smaller line that still gets a purpose, in characters.
const TEXT_LENGTH_MAX: usize = 130;

impl Session {
    /// Answers a move as of now. `facts` are the session's present facts, and `effects` the result of the move's
    /// [`Experiment`](super::Experiment), once it has ended.
    #[must_use]
    pub fn answer_move(&self, latest: &LatestMove, effects: Option<&Effects>, facts: &Facts, pacing: Pacing) -> Answer {
        Answer { move_step: Some(latest.step), ..self.word_answer(latest, effects, facts, pacing) }
    }

    fn word_answer(&self, latest: &LatestMove, effects: Option<&Effects>, facts: &Facts, pacing: Pacing) -> Answer {
        let named = self.name_move(latest);
        let Some(effects) = effects else { return self.only_name(latest, named) };
        let part = PartFinder { session: self, roles_before: &effects.roles_before, facts }.find(latest);

        let is_request = part.is_none() && UserMove(&self.commands_of(latest)).request().is_some();
        let wording = Wording { session: self, latest, effects, facts, named: &named, part: part.as_ref(), is_request };
        if pacing == Pacing::Hurried
            && wording.hint_us().is_none()
            && let Some(result) = main_result_ahead(wording.awaited_differences(), facts)
        {
            return Answer { hurries_to: Some(result), ..wording.while_waiting() };
        }
        wording.answer().unwrap_or_else(|| self.only_name(latest, named))
    }

    /// The smaller line for a violation that the twin lacks: the move and its reason, after the `evidence` if there is room.
    /// A bug variant gets none, because its bug is the reason.
    #[must_use]
    pub fn explain_violation(
        &self,
        latest: &LatestMove,
        effects: &Effects,
        facts: &Facts,
        evidence: &str,
    ) -> Option<String> {
        if !effects.adds_violation || self.run_as_opened().variant.kind == VariantKind::Bug {
            return None;
        }
        let part = PartFinder { session: self, roles_before: &effects.roles_before, facts }.find(latest)?;
        // In a user's system, a component's purpose is only its definition.
        let is_users = self.run_as_opened().entry.info.takes_system();
        let reason = if is_users && part.impact == Impact::Lost { part.purpose.consequence } else { part.text };

        let text = join(&self.name_move(latest), &self.in_prose(reason));
        let longer = format!("{}. {text}", evidence.trim_end_matches('.'));
        Some(if longer.chars().count() <= TEXT_LENGTH_MAX { longer } else { text })
    }

    fn only_name(&self, latest: &LatestMove, named: String) -> Answer {
        let commands = self.commands_of(latest);
        let subject = commands.iter().rev().find_map(|stamped| stamped.command.node());
        let subject = self.stage_target(subject.map(|node| Target::Node(node.index())));
        Answer { title: named, text: self.describe_drag().unwrap_or_default(), subject, ..Answer::default() }
    }

    /// Says what a node waits for, and why. `peers` are the ids of the nodes with which it exchanges messages.
    #[must_use]
    pub fn explain_node(&self, id: &str, peers: &[&str]) -> Option<Answer> {
        let node = self.names().find(id).ok().filter(|&node| self.core().net().node_ids().any(|it| it == node))?;
        let peers = peers.iter().filter_map(|peer| self.names().find(peer).ok()).collect();
        let explanation = self.core().explain_node(node, peers, self.vocabulary()).at(node);
        Some(self.to_answer(&explanation, AnswerKind::Selection))
    }

    /// Applies a scenario's wording to an explanation, and resolves its subject and its button.
    pub(super) fn to_answer(&self, explanation: &Explanation, kind: AnswerKind) -> Answer {
        Answer {
            title: self.renames().text(&explanation.title),
            text: self.renames().text(&explanation.text),
            subject: self.stage_target(explanation.subject),
            next_step: explanation.next_step.as_ref().and_then(|step| self.resolve_step(step)),
            kind,
            ..Answer::default()
        }
    }

    /// Replaces the node ids in a target with positions on the stage.
    pub(super) fn stage_target(&self, target: Option<Target>) -> Option<Target> {
        let position = |id: usize| self.core().net().node_ids().position(|node| node == NodeId(id as u32));
        Some(match target? {
            Target::Node(node) => Target::Node(position(node)?),
            Target::Shelf(node) => Target::Shelf(position(node)?),
            Target::Link(a, b) => Target::Link(position(a)?, position(b)?),
            board @ Target::Board(_) => board,
        })
    }

    /// Returns a button, unless it would change nothing.
    pub(super) fn resolve_step(&self, step: &facts::NextStep) -> Option<NextStep> {
        let params = self.run_as_opened().entry.info.params;
        let action = match &step.action {
            facts::NextAction::Commands(commands) => {
                let existing = self.names().first(self.core().net().machine_count());
                let cast = self.progress().cast_of(self.core().net(), self.core().spans().in_charge());
                let resolver = Resolver { params, names: &existing, cast };
                let commands: Vec<_> = commands.iter().map(|it| it.named(&resolver).ok()).collect::<Option<_>>()?;
                commands.iter().any(|command| self.has_effect(command)).then_some(NextAction::Commands(commands))?
            }
            facts::NextAction::Replay { key, value } => NextAction::Replay {
                param: params.iter().find(|param| param.key == *key)?,
                setting: Setting::number(*value),
            },
        };
        Some(NextStep { label: step.label, action })
    }
}

pub(super) struct Wording<'a> {
    pub session: &'a Session,
    pub latest: &'a LatestMove,
    pub effects: &'a Effects,
    pub facts: &'a Facts,
    /// The sentence that names the move.
    pub named: &'a str,
    pub part: Option<&'a AffectedPart>,
    /// Whether the move is a request for work, and not one that sets a failure mode.
    pub is_request: bool,
}

impl Wording<'_> {
    /// The move's results, without those that say less than the consequence of what it has lost.
    fn differences(&self) -> impl Iterator<Item = &Difference> {
        self.effects.differences.iter().filter(|difference| match difference.change {
            Change::Finding(key) if key.id == TROUBLE => !self.is_trouble_obvious(difference.rank),
            Change::Finding(key) if key.is_callout => !self.is_callout_by_chance(difference),
            Change::Finding(key) if key.id != SERVING => true,
            // The answer to a request is its own outcome. Figures from before it describe other work.
            Change::Finding(_) | Change::Figure { .. } if self.is_request => false,
            Change::Finding(_) | Change::Latency { .. } | Change::Figure { .. } => !self.has_lost_client(),
        })
    }

    /// The results that playback may hurry to. A request's outcome comes before whatever happens to its data later.
    fn awaited_differences(&self) -> impl Iterator<Item = &Difference> {
        let start_us = |difference: &Difference| difference.spans.first().map(|span| span.first_seen_us);
        let outcomes = self.differences().filter(|difference| self.is_request && difference.rank >= Rank::Role);
        let outcome_us = outcomes.filter_map(start_us).min();
        self.differences().filter(move |difference| outcome_us.is_none() || start_us(difference) == outcome_us)
    }

    /// Whether the clients' trouble is only a risk or a delay after a loss, or the failure of a lost client's own work.
    fn is_trouble_obvious(&self, rank: Rank) -> bool {
        self.has_lost_client() || rank < Rank::Service && self.part.is_some_and(|part| part.impact == Impact::Lost)
    }

    /// Whether a lost client has only shifted the others' random draws. A callout about that client appears at once.
    fn is_callout_by_chance(&self, difference: &Difference) -> bool {
        let soon_us = self.latest.time_us + NO_EFFECT_SECONDS * self.session.second_us();
        self.has_lost_client() && difference.spans.first().is_some_and(|span| span.from_us > soon_us)
    }

    fn has_lost_client(&self) -> bool {
        self.part.is_some_and(|part| part.impact == Impact::Lost && part.is_client)
    }

    /// The move and its part's purpose, for the time until a result.
    fn while_waiting(&self) -> Answer {
        self.move_with(&self.part.map(|part| self.session.vocabulary().shown.in_prose(part.text)).unwrap_or_default())
    }

    /// An answer whose title names the move.
    pub(super) fn move_with(&self, text: &str) -> Answer {
        let mut answer = self.session.only_name(self.latest, self.named.to_owned());
        if answer.text.is_empty() {
            answer.text = self.session.renames().text(text);
        }
        answer
    }

    fn answer(&self) -> Option<Answer> {
        let second_us = self.session.second_us();
        let age_us = self.facts.time_us - self.latest.time_us;

        // Of the results that hold, one about roles or worse comes first. Otherwise a past outage says more than a figure.
        let present = self.present_result();
        let past = self.past_result();
        match (present, past) {
            (Some(present), Some(past)) if present.rank < Rank::Role && past.rank >= Rank::Service => {
                self.word_past(past)
            }
            (Some(present), _) => self.word_present(present),
            (None, Some(past)) => self.word_past(past),
            (None, None) if self.is_hint_ahead() => None,
            (None, None) if self.differences().next().is_none() => {
                (age_us >= NO_EFFECT_SECONDS * second_us).then(|| self.no_effect())
            }
            (None, None) if age_us < QUIET_SECONDS * second_us && self.is_result_near() => {
                self.has_result_passed().then(|| self.while_waiting())
            }
            (None, None) => Some(self.explain_by_purpose(None)),
        }
    }

    /// The time of the guide's hint that the move leads to. In free play, hints are still reached but not shown.
    fn hint_us(&self) -> Option<u64> {
        self.effects.next_hint_us.filter(|_| !self.session.is_free_play())
    }

    fn is_hint_ahead(&self) -> bool {
        self.hint_us().is_some_and(|hint_us| self.facts.time_us < hint_us)
    }

    /// Each result delays the next hint by its reading time. So on the way to a hint, only a lab's own findings are shown, and
    /// its callouts if the button does not say what to watch.
    fn is_left_to_hint(&self, difference: &Difference) -> bool {
        self.is_hint_ahead()
            && match difference.change {
                Change::Finding(key) if key.is_callout => self.session.has_watch_text(),
                Change::Finding(key) => facts::COMMON_IDS.contains(&key.id),
                Change::Latency { .. } | Change::Figure { .. } => true,
            }
    }

    fn is_cut_short(&self, from_us: u64) -> bool {
        let is_soon = |hint_us| from_us + HINT_SECONDS * self.session.second_us() > hint_us;
        self.is_hint_ahead() && self.effects.next_hint_us.is_some_and(is_soon)
    }

    fn spans(&self) -> impl Iterator<Item = &Span> {
        self.differences().flat_map(|difference| &difference.spans)
    }

    fn has_result_passed(&self) -> bool {
        self.spans().any(|span| span.from_us <= self.facts.time_us)
    }

    fn is_result_near(&self) -> bool {
        let now_us = self.facts.time_us;
        let soon_us = now_us + QUIET_SECONDS * self.session.second_us();
        // A difference without a span is told once it has ended.
        let is_told_soon =
            |difference: &Difference| difference.past.as_ref().is_some_and(|(seen_us, _)| *seen_us < soon_us);
        self.spans().any(|span| span.from_us < soon_us && span.until_us > now_us)
            || self.differences().any(is_told_soon)
    }

    /// Whether a difference is about damage that has returned to what it was before the move.
    fn is_earlier_damage(&self, difference: &Difference) -> bool {
        matches!(difference.change, Change::Finding(key) if key.id == facts::DAMAGE)
            && self.facts.harm.damage == self.effects.harm_before().damage
    }

    /// The highest-ranked difference that holds. Among equals, it is the first of the present findings.
    fn present_result(&self) -> Option<&Difference> {
        let is_shown = |it: &&Difference| {
            it.span_at(self.facts).is_some_and(|span| !self.is_cut_short(span.from_us))
                && !self.is_left_to_hint(it)
                && !self.is_earlier_damage(it)
        };
        let position = |difference: &Difference| match difference.change {
            Change::Finding(key) => self.facts.findings.iter().position(|finding| finding.key == key),
            Change::Latency { .. } | Change::Figure { .. } => None,
        };
        // A change in latency says more than that clients are served, and a headline is the last resort.
        let order = |difference: &Difference| match difference.change {
            Change::Finding(key) if key.id == SERVING => usize::MAX - 1,
            Change::Finding(_) => position(difference).unwrap_or(0),
            Change::Latency { .. } => usize::MAX - 2,
            Change::Figure { .. } => usize::MAX,
        };
        self.differences().filter(is_shown).min_by_key(|it| (std::cmp::Reverse(it.rank), order(it)))
    }

    /// The highest-ranked difference that has ended, and has words for that.
    fn past_result(&self) -> Option<&Difference> {
        let has_ended = |difference: &&Difference| {
            let was_seen =
                |(seen_us, _): &(u64, String)| *seen_us <= self.facts.time_us && !self.is_cut_short(*seen_us);
            // Trouble that has turned into another kind has not ended.
            let is_trouble = matches!(difference.change, Change::Finding(key) if key.id == TROUBLE);
            let goes_on = difference.predicate.holds(self.facts) || is_trouble && self.facts.has_finding(TROUBLE, None);
            difference.past.as_ref().is_some_and(was_seen) && !goes_on && !self.is_left_to_hint(difference)
        };
        self.differences().filter(has_ended).min_by_key(|difference| std::cmp::Reverse(difference.rank))
    }

    fn word_present(&self, difference: &Difference) -> Option<Answer> {
        let mut answer = match &difference.change {
            Change::Finding(key) => self.word_finding(self.facts.finding(*key)?),
            Change::Latency { effect, twin_us } => self.word_latency(*effect, *twin_us),
            Change::Figure { headline, earlier } => {
                let headline = self.facts.headlines.get(*headline)?;
                let title = format!("“{}” went from {earlier} to {}.", headline.label, headline.value);
                self.with_purpose(self.result(&Explanation::new(title, "")))
            }
        };

        let span = difference.span_at(self.facts)?;
        answer.basis = Some(difference.predicate);
        answer.evidence = Some(difference.evidence(span.first_seen_us));
        answer.until_us = (!span.is_lasting()).then_some(span.last_seen_us);
        Some(answer)
    }

    fn word_finding(&self, finding: &Finding) -> Answer {
        let mut answer = self.result(&finding.explanation);
        // A callout's text continues its title, and may begin with a pronoun.
        if finding.key.is_callout {
            answer.text = join(&self.session.renames().text(&finding.explanation.text), self.named);
            if self.part.is_some_and(|part| part.impact == Impact::Set) {
                answer = self.with_purpose(answer);
            }
        }
        if finding.key.id == REQUEST && finding.explanation.text.is_empty() {
            answer.text = join(&answer.text, &self.request_ending().unwrap_or_default());
        }

        if finding.key.id == TROUBLE && self.is_cause_the_move() {
            answer.text = self.named.to_owned();
        }
        let is_common = facts::COMMON_IDS.contains(&finding.key.id) && finding.key.id != REQUEST;
        if is_common {
            answer = self.with_purpose(answer);
        }
        if answer.text == self.named { self.with_purpose(answer) } else { answer }
    }

    /// Whether the known cause of the clients' trouble only repeats the move, so that its purpose says more.
    fn is_cause_the_move(&self) -> bool {
        let (Some(part), Some(cause)) = (self.part, self.facts.cause) else { return false };
        match cause {
            Cause::Cut(from, to) | Cause::Held(from, to) | Cause::Lossy(from, to) | Cause::SlowLink(from, to) => {
                part.nodes.iter().all(|node| [from, to].contains(node)) && !part.nodes.is_empty()
            }
            _ => cause.node().is_some_and(|node| part.nodes == [node]),
        }
    }

    /// The purpose of the part that the move is about, or else the summary of its request.
    pub(super) fn purpose_text(&self) -> Option<String> {
        let names = self.session.vocabulary().shown;
        if let Some(part) = self.part {
            return Some(names.in_prose(part.text));
        }
        let commands = self.session.commands_of(self.latest);
        let id = crate::operation::id_of(UserMove(&commands).request()?.1);
        Some(names.in_prose(self.session.run_as_opened().entry.info.ops.iter().find(|op| op.id == id)?.summary))
    }

    /// Adds the purpose to an answer, unless its own reason leaves no room.
    fn with_purpose(&self, mut answer: Answer) -> Answer {
        let Some(part) = self.part else { return answer };
        let longer = join(&answer.text, &self.session.in_prose(part.text));
        if answer.text == self.named || longer.chars().count() <= TEXT_LENGTH_MAX {
            answer.text = longer;
        }
        answer
    }

    /// The story's line for the step that ended the user's request, which has the value, or the reason for a refusal.
    fn request_ending(&self) -> Option<String> {
        let request = self.facts.request?;
        let step = request.result?.step;
        let is_at_client = self.session.look(step)?.node() == Some(request.client);
        let sentence = self.session.sentence(step).filter(|_| is_at_client)?;
        Some(format!("{}.", sentence.text.trim_end_matches('.')))
    }

    fn word_latency(&self, effect: Effect, twin_us: u64) -> Answer {
        if let Some(explanation) = self.lab_reason(effect) {
            return self.result(&explanation);
        }
        let title = if effect == Effect::Slower { "Clients wait longer." } else { "Clients wait less." };
        let figures = |now_us| format!("The mean is {}, instead of {}.", duration(now_us), duration(twin_us));
        let text = self.facts.latency_us.map(figures).unwrap_or_default();
        self.with_purpose(self.result(&Explanation::new(title, text)))
    }

    fn word_past(&self, difference: &Difference) -> Option<Answer> {
        let (seen_us, title) = difference.past.as_ref()?;
        // The consequence says why the trouble has ended, or what is still at risk.
        let lost = self.part.filter(|part| part.impact == Impact::Lost && !self.effects.had_fault);
        let lost = lost.map(|part| part.purpose.consequence);
        let reason =
            lost.or(self.part.map(|part| part.text)).map(|text| self.session.vocabulary().shown.in_prose(text));
        let text = reason.or_else(|| self.service_since()).unwrap_or_default();
        let evidence = Some(difference.evidence(*seen_us));
        Some(Answer { kind: AnswerKind::PastResult, evidence, ..self.result(&Explanation::new(title, text)) })
    }

    pub(super) fn successes_since(&self) -> u64 {
        successes(&self.facts.totals).saturating_sub(successes(&self.effects.totals_before))
    }

    /// The clients' results since the move, in a sentence, if there are any.
    pub(super) fn service_since(&self) -> Option<String> {
        let unit = self.facts.unit;
        let succeeded = self.successes_since();
        let ended = self.facts.totals.ended().saturating_sub(self.effects.totals_before.ended());
        // Work that waits has not ended, so successes alone would hide that some clients are not served.
        let hides_trouble = succeeded == ended && self.facts.has_finding(TROUBLE, None);
        Some(match (succeeded, ended) {
            (_, 0) => return None,
            _ if hides_trouble => return None,
            (1, 1) => format!("One {unit} has succeeded since."),
            (0, 1) => format!("One {unit} has ended since, without success."),
            (2, 2) => format!("Two {unit}s have succeeded since."),
            (1, _) => format!("1 of the {ended} {unit}s that have ended since has succeeded."),
            _ if succeeded == ended => format!("All {ended} {unit}s that have ended since have succeeded."),
            _ => format!("{succeeded} of the {ended} {unit}s that have ended since have succeeded."),
        })
    }

    pub(super) fn lab_reason(&self, effect: Effect) -> Option<Explanation> {
        self.session.core().explain_move(self.latest.commands.clone(), effect, self.session.vocabulary().shown)
    }

    /// An explanation as the result of the move: its title, then the move and the reason.
    pub(super) fn result(&self, explanation: &Explanation) -> Answer {
        let mut answer = self.session.to_answer(explanation, AnswerKind::Result);
        answer.text = join(self.named, &answer.text);
        answer
    }
}

pub(super) fn join(first: &str, second: &str) -> String {
    format!("{first} {second}").trim().to_owned()
}
