//! Plays a story line by line. Authors give no times, so playing also decides how long each line lasts.

mod annotations;
mod answers;
mod binding;
mod bug;
mod caption;
mod deadline;
mod dictionary;
mod expect;
mod fact;
mod history;
mod judge;
mod limits;
mod line_log;
mod look_ahead;
mod network;
pub mod outcome;
mod perform;
mod picture;
mod picture_check;
mod places;
mod playhead;
pub mod remark;
mod ring_change;
mod ring_figure;
pub mod selection;
pub mod sequence;
mod start;
mod steps;
mod stills;
mod subjects;
mod trace;
mod versions;
mod wording;

use lab::commands::MessageAct;
use lab::info::scenario::STARTING;
use lab::narration::commands::capital;
use render::layout::reveal::Part;
use tours::Tour;
use view::duration;

use crate::problem::Problem;
use crate::report::Outcome;
use crate::story::action::Action;
use crate::story::cast::{Cast, LEADER};
use crate::story::claim::Claim;
use crate::story::hand::Hand;
use crate::story::nodes::Node;
use crate::story::{Dialect, Statement, Story, StoryLine};
use crate::words::is_listed;
use annotations::AnnotationLog;
use answers::OpenRequest;
use dictionary::Dictionary;
use judge::{ClaimedFailure, Judge};
use outcome::Start;
use perform::Performer;
use picture::Picture;
use picture_check::PictureCheck;
use playhead::Playhead;
use remark::{Remark, Remedy};
use steps::Draft;
use versions::VersionLog;

/// A story that has been played.
pub struct Played {
    /// It is meaningless after an error.
    pub tour: Option<Tour>,
    pub outcomes: Vec<Outcome>,
    /// With their line numbers.
    pub remarks: Vec<(u32, Remark)>,
    /// The nodes at the end.
    pub cast: Cast,
    /// The parts that its pictures have.
    pub parts: Vec<Part>,
}

/// Plays a story, up to the line `derailed_at` if that could not be read. After an error, the run would not be the author's.
pub fn play(story: &Story, derailed_at: Option<u32>) -> Result<Played, Problem> {
    let mut player = Player::new(story, derailed_at)?;
    if let Some((line, problem)) = limits::first_excess(story) {
        player.remarks.push((line, Remark::Error(problem)));
        player.derailed_at = Some(story.setup.line);
    }
    for (index, line) in story.lines.iter().enumerate() {
        if player.derailed_at.is_some_and(|number| number < line.number) {
            break;
        }
        player.add_set_up_steps(line.number);
        player.play_line(line, &story.lines[index + 1..]);
    }
    player.add_set_up_steps(u32::MAX);
    player.check_claimed_failures();
    let playhead = &player.performer.playhead;
    bug::tell(&playhead.session, &playhead.lines, &mut player.outcomes);
    let parts = player.picture_check.parts();
    if player.derailed_at.is_none() {
        player.check_doomed_messages();
        player.check_traps();
        player.remarks.extend(player.picture_check.warnings(story));
    }

    let Player {
        performer,
        picture,
        annotations,
        versions,
        generated_captions,
        drafts,
        outcomes,
        mut remarks,
        derailed_at,
        ..
    } = player;
    let mut tour =
        (derailed_at.is_none() && !drafts.is_empty()).then(|| steps::tour(story, &performer, &picture, drafts));
    if let Some(tour) = &mut tour {
        remarks.extend(versions.apply(story, &performer.playhead, tour));
        remarks.extend(annotations.apply(tour).into_iter().map(|(line, problem)| (line, Remark::Error(problem))));
    }
    if let Some(scenario) = tour.as_mut().and_then(|tour| tour.scenario.as_mut()) {
        scenario.still_steps = stills::marked_steps(story, &scenario.lines(), &mut remarks);
    }
    if let Some(tour) = &mut tour {
        remarks.extend(sequence::apply(story, tour));
        remarks.extend(wording::check(story, &performer, tour, &generated_captions));
        remarks.extend(places::check(story, tour)?);
        remarks.extend(ring_figure::check_labels(tour)?);
    }
    Ok(Played { tour, outcomes, remarks, cast: performer.playhead.cast, parts })
}

struct Player<'a> {
    story: &'a Story,
    performer: Performer,
    picture: Picture,
    picture_check: PictureCheck,
    annotations: AnnotationLog,
    versions: VersionLog,
    /// The captions that the author has not written, before their wording.
    generated_captions: Vec<String>,
    drafts: Vec<Draft>,
    /// The captions of the set-up lines that have no step yet, with their line numbers.
    set_up_captions: &'a [(u32, String)],
    open_requests: Vec<OpenRequest>,
    /// With their line numbers.
    claimed_failures: Vec<(u32, ClaimedFailure)>,
    outcomes: Vec<Outcome>,
    remarks: Vec<(u32, Remark)>,
    /// The first step that has failed.
    derailed_at: Option<u32>,
    /// Whether the last step ends before the run is calm.
    is_ending_cut: bool,
    /// Whether the first leader has been compared with the nodes' names.
    has_checked_names: bool,
}

impl<'a> Player<'a> {
    fn new(story: &'a Story, derailed_at: Option<u32>) -> Result<Self, Problem> {
        let setup = &story.setup;
        let mut playhead = Playhead::new(&setup.run, fact::watched(story))?;
        playhead.history.dictionary = Dictionary::new(setup.values.clone());
        playhead.share_dictionary();
        let picture = Picture::new(story, &playhead)?;
        let mut player = Self {
            story,
            performer: Performer::new(setup.run.clone(), playhead),
            picture,
            picture_check: PictureCheck::new(story),
            annotations: AnnotationLog::default(),
            versions: VersionLog::default(),
            generated_captions: Vec::new(),
            drafts: Vec::new(),
            set_up_captions: &setup.captions,
            open_requests: Vec::new(),
            claimed_failures: Vec::new(),
            outcomes: Vec::new(),
            remarks: Vec::new(),
            derailed_at,
            is_ending_cut: false,
            has_checked_names: false,
        };

        if Dialect::of(setup.run.entry.info) == Dialect::Ring {
            player.performer.prepare_ring(story)?;
        }
        if !story.starts_cold {
            player.skip_start_up()?;
        }
        player.performer.playhead.set_deadlines(story);
        player.performer.playhead.lines.start_step = player.performer.playhead.session.step_count();
        if story.lines.iter().all(|line| line.action().is_none()) {
            player.add_set_up_steps(story.lines.first().map_or(u32::MAX, |line| line.number));
            let is_step =
                |line: &StoryLine| matches!(line.statement, Statement::Annotate(_)) && !line.caption.is_empty();
            if player.drafts.is_empty() && !story.lines.iter().any(is_step) {
                let mut draft = Draft::new(setup.line, &setup.title, &player.performer.playhead, &player.picture);
                draft.is_authors = false;
                player.drafts.push(draft);
            }
            player.performer.playhead.play_until_calm()?;
            player.picture_check.observe(&player.performer.playhead);
        }
        Ok(player)
    }

    /// Makes a step of each caption on a set-up line above this line.
    fn add_set_up_steps(&mut self, line: u32) {
        while let [(number, caption), rest @ ..] = self.set_up_captions
            && *number < line
        {
            self.drafts.push(Draft::new(*number, caption, &self.performer.playhead, &self.picture));
            self.set_up_captions = rest;
        }
    }

    /// A story that is not about the first election begins with a working cluster.
    fn skip_start_up(&mut self) -> Result<(), Problem> {
        let playhead = &mut self.performer.playhead;
        playhead.play_to(playhead.session.opening_us())?;
        if playhead.info().capabilities.roles.is_some()
            && playhead.cast.members.iter().any(|it| is_listed("follower|candidate|replica", &it.role))
        {
            playhead.play_until(|playhead| playhead.cast.leader().is_some())?;
            playhead.play_for(2 * playhead.second_us())?;
        }

        let is_starting =
            |it: &Playhead, node| it.present().facts(node).is_some_and(|facts| facts.states.contains(&STARTING));
        playhead.play_until(|it| !it.cast.present().any(|node| is_starting(it, node))).map(drop)
    }

    fn play_line(&mut self, line: &StoryLine, later: &[StoryLine]) {
        let first_note = self.performer.playhead.history.notes.len();
        match self.play_statement(line, later) {
            Ok(None) => {}
            Ok(Some(outcome)) => {
                let narration = self.performer.playhead.narration_since(first_note).into_iter();
                let events = narration.filter(|text| !outcome.text.contains(text.as_str())).collect();
                self.outcomes.push(Outcome { events, ..outcome });
            }
            Err(problem) => {
                self.performer.remarks.push(Remark::Error(problem));
                if line.action().is_some() || self.performer.playhead.is_exhausted() {
                    self.derailed_at = Some(line.number);
                }
            }
        }
        self.performer.playhead.end_line(line.number);
        self.picture_check.observe(&self.performer.playhead);
        self.annotations.observe(&self.performer.playhead);
        self.claimed_failures.extend(self.performer.claimed_failures.drain(..).map(|it| (line.number, it)));
        self.remarks.extend(self.performer.remarks.drain(..).map(|remark| (line.number, remark)));
    }

    fn play_statement(&mut self, line: &StoryLine, later: &[StoryLine]) -> Result<Option<Outcome>, Problem> {
        self.performer.next = self.next(later);
        self.performer.descriptions.clear();
        self.performer.is_turned_down = false;
        self.picture.end_lookup(line, later);
        self.picture_check.follow(line, later, &self.picture, &self.performer.playhead.cast);
        self.picture.follow(&line.statement, &self.performer.playhead.cast);
        let annotated = self.annotations.follow(line, self.drafts.len(), &mut self.performer.playhead);
        self.performer.remarks.extend(annotated.err().map(Remark::Error));
        self.versions.follow(line, self.drafts.len(), &self.performer.playhead)?;
        let outcome = match &line.statement {
            Statement::Act(action) => return self.play_step(line, action, later),
            Statement::Expect(claim) => self.expect(line, claim, later)?,
            Statement::Start => {
                start::check(self.story, line, &mut self.remarks)?;
                self.drafts.clear();
                None
            }
            Statement::Still if line.caption.is_empty() => {
                if let Some(marked) = self.drafts.last_mut() {
                    marked.show(&self.picture);
                }
                None
            }
            _ => None,
        };

        // With a caption, any line is a step. No time passes in it, because a caption must not change the run.
        if !line.caption.is_empty() {
            self.drafts.push(Draft::new(line.number, &line.caption, &self.performer.playhead, &self.picture));
        }
        Ok(outcome)
    }

    fn expect(&mut self, line: &StoryLine, claim: &Claim, later: &[StoryLine]) -> Result<Option<Outcome>, Problem> {
        let next_step = later.iter().find(|it| it.action().is_some()).map(|it| it.number);
        let context = expect::Context { next_step, is_ending_cut: self.is_ending_cut };
        let remark = expect::expect(&mut self.performer.playhead, claim, context)?;
        if matches!(remark, None | Some(Remark::Warning(..))) {
            let bound = self.performer.playhead.bind(claim)?;
            self.performer
                .claimed_failures
                .extend(Judge::for_expect(&self.performer.playhead).claimed_failures(&bound));
        }
        self.performer.remarks.extend(remark);
        let text = outcome::of_true_claim(claim, &self.performer.playhead);
        Ok(self.failure(line).or(Some(Outcome::new(line.number, text, Some(true)))))
    }

    /// The outcome of a line whose claim is false.
    fn failure(&self, line: &StoryLine) -> Option<Outcome> {
        self.performer.remarks.iter().find_map(|remark| {
            let (text, verdict) = match remark {
                Remark::False(evidence, _) => (format!("False: {evidence}"), Some(false)),
                Remark::NeverTrue { evidence, .. } => (format!("Never true: {evidence}"), Some(false)),
                Remark::TooLate(evidence) => (format!("Too late: {evidence}"), Some(false)),
                Remark::RefusedFault(refusal, _) => (refusal.clone(), Some(false)),
                Remark::Error(_) | Remark::Warning(..) => return None,
            };
            Some(Outcome::new(line.number, text, verdict))
        })
    }

    fn play_step(
        &mut self,
        line: &StoryLine,
        action: &Action,
        later: &[StoryLine],
    ) -> Result<Option<Outcome>, Problem> {
        self.performer.await_roles(action)?;
        if let Action::Request(request) = &action.parts()[0] {
            self.performer.await_idle_client(request)?;
        }
        self.check_names(action);
        let mut draft = Draft::new(line.number, "", &self.performer.playhead, &self.picture);
        let start = Start::of(&self.performer.playhead);
        self.performer.playhead.remember_ring(action);

        self.apply_later_arrangement(line.number, action, later)?;
        let first_attempt = self.performer.playhead.history.attempts.len();
        let repair_us = self.performer.playhead.scheduled.first().map(|&(at_us, _)| at_us);
        self.performer.perform(action)?;
        draft.described_us = self.performer.moment_of_wait(action);
        draft.waits_for_claim = matches!(action.parts().last(), Some(Action::WaitFor(_)));
        if let Action::Timed(_, length_us) = action {
            draft.fault_us = Some(*length_us);
        }
        self.spread_first_write(action, later)?;
        let answered_us = self.settle_after_requests(action, later, first_attempt)?;
        self.performer.playhead.come_to_rest()?;

        // Requests that have ended under an earlier line's fault are drawn with it.
        let attempts = &self.performer.playhead.history.attempts[first_attempt..];
        if let Some(repair_us) = repair_us.filter(|_| !attempts.is_empty() && action.parts().len() == 1)
            && attempts.iter().all(|attempt| attempt.end.is_some_and(|end| end.time_us < repair_us))
        {
            draft.fault_us.get_or_insert(repair_us.saturating_sub(draft.start_us));
        }

        let other_answers = self.check_answers(line.number, first_attempt, draft.base_step);
        self.performer.descriptions.extend(other_answers);
        let has_other_result = self.performer.describe_replies();
        let description = self.performer.descriptions.join(" ");
        // Words that are made from the line itself assume that its requests succeed.
        let fate = start.notable_requests(&self.performer.playhead).filter(|_| line.caption.is_empty());
        draft.caption = match (fate, self.own_caption(line, action)) {
            (Some(fate), _) => self.generated_caption(format!("{description} {fate}")),
            (None, Some(caption)) if !line.caption.is_empty() => caption,
            (None, Some(sentence)) if !has_other_result => self.generated_caption(sentence),
            (None, _) => self.generated_caption(description.clone()),
        };
        draft.is_authors = !line.caption.is_empty() && draft.caption == line.caption;
        // An author's caption may be about what follows the requests, such as an election, but hardly about other traffic.
        if !draft.is_authors || self.has_traffic() {
            draft.described_us = draft.described_us.or(answered_us);
        }
        if self.performer.is_turned_down
            && (!draft.is_authors || action.is_fault() || repair_us.is_some())
            && action.parts().len() == 1
        {
            // The caption gives a reason, such as a pause, that may end during the step.
            draft.described_us = Some(draft.start_us);
        }
        self.drafts.push(draft);

        let mut outcome = self.failure(line).or_else(|| self.outcome(line, action, &description, &start));
        if let (Some(outcome), Some(message)) = (&mut outcome, self.performer.slow_message.take())
            && Self::has_later_request(later)
        {
            outcome.text =
                format!("{}. {}", outcome.text, outcome::of_slow_message(&message, &self.performer.playhead.cast));
        }
        Ok(outcome)
    }

    /// Settles the run. If other traffic or another leader takes the place of the line's answered requests meanwhile, it returns
    /// the time before that, in µs.
    fn settle_after_requests(
        &mut self,
        action: &Action,
        later: &[StoryLine],
        first_attempt: usize,
    ) -> Result<Option<u64>, Problem> {
        let has_traffic = self.has_traffic();
        let playhead = &mut self.performer.playhead;
        let attempts = &playhead.history.attempts[first_attempt..];
        let are_answered = !attempts.is_empty() && attempts.iter().all(|it| it.is_work && it.end.is_some());
        // Under traffic, the line has already played on beyond its answers.
        let last_end_us = attempts.iter().filter_map(|it| Some(it.end?.time_us + 1)).max();
        let answered_us = last_end_us.filter(|_| has_traffic).unwrap_or(u64::MAX).min(playhead.now_us());
        let leader_count = playhead.cast.leaders.len();
        playhead.is_busy = false;

        self.settle(action, later)?;
        let playhead = &self.performer.playhead;
        let has_moved_on = has_traffic || playhead.is_busy || playhead.cast.leaders.len() > leader_count;
        Ok((are_answered && has_moved_on).then_some(answered_us))
    }

    fn has_traffic(&self) -> bool {
        steps::has_traffic(self.story, &self.performer.playhead)
    }

    /// On a ring, the effect of a fault is the eviction that follows. The last line plays until the run is calm.
    fn settle(&mut self, action: &Action, later: &[StoryLine]) -> Result<(), Problem> {
        let is_outage = matches!(
            action.parts().last(),
            Some(Action::Crash(_) | Action::Pause(_) | Action::Isolate(_) | Action::Split { .. })
        );
        if is_outage && Dialect::of(self.performer.playhead.info()) == Dialect::Ring {
            self.performer.playhead.play_until_calm()?;
        }

        let is_last = later.iter().all(|line| line.action().is_none());
        if is_last && !matches!(action, Action::Wait(_) | Action::Ring(_)) && !action.is_event() {
            self.play_ending(later)?;
        }
        Ok(())
    }

    fn generated_caption(&mut self, text: String) -> String {
        let caption = wording::reword_caption(&text, wording::of_story(self.story), &self.performer);
        self.generated_captions.push(text);
        caption
    }

    /// A step's caption, if it is in the author's own words.
    fn own_caption(&self, line: &StoryLine, action: &Action) -> Option<String> {
        let cast = &self.performer.playhead.cast;
        Some(match (action, &line.sentence) {
            (Action::Event(event), _) if event.messages().iter().any(|message| message.is_arrow) => {
                return None;
            }
            _ if !line.caption.is_empty() => line.caption.clone(),
            (_, Some(words)) if cast.members.iter().any(|member| words.starts_with(&member.name)) => {
                format!("{words}.")
            }
            (_, Some(words)) => format!("{}.", capital(words)),
            (_, None) => return None,
        })
    }

    fn outcome(&self, line: &StoryLine, action: &Action, description: &str, start: &Start) -> Option<Outcome> {
        let playhead = &self.performer.playhead;
        let is_wait = matches!(action, Action::WaitFor(_));
        let parts = match action {
            Action::Say => return None,
            _ if is_wait => {
                let time = match self.performer.waited_us {
                    0 => "Already true:".to_owned(),
                    waited_us => format!("After {}:", duration(waited_us)),
                };
                [Some(time), Some(description.to_owned()), None]
            }
            // The lab's findings describe a cluster that runs by itself.
            _ if playhead.session.is_by_hand() => [Some(description.to_owned()), None, None],
            Action::Wait(_) | Action::Settle => {
                [start.end_of_fault(playhead), start.traffic(playhead), start.news(playhead)]
            }
            Action::Look(..) | Action::Elect(_) => [Some(description.to_owned()), None, None],
            _ => {
                let news = start.news(playhead).filter(|news| !description.contains(news.trim_end_matches('.')));
                let is_repeated = news.as_ref().is_some_and(|news| news.starts_with(description.trim_end_matches('.')));
                [(!is_repeated).then(|| description.to_owned()), start.requests(playhead), news]
            }
        };
        let mut text = parts.into_iter().flatten().collect::<Vec<_>>().join(" ");
        if let Some(change) = start.change_of_leader(playhead, &text) {
            text = format!("{text} {change}");
        }

        let text = if text.is_empty() { description } else { text.trim_start() };
        Some(Outcome::new(line.number, text.trim_end_matches('.').to_owned(), is_wait.then_some(true)))
    }

    /// Warns if a node is called Leader, but another one is the first to lead.
    fn check_names(&mut self, action: &Action) {
        let cast = &self.performer.playhead.cast;
        let Some(leader) = cast.leader() else { return };
        if self.has_checked_names {
            return;
        }
        self.has_checked_names = true;

        let is_called_leader = |&node: &usize| cast[node].name.split(' ').any(|word| is_listed(LEADER, word));
        let is_authors_choice = matches!(action, Action::Elect(_)) || self.performer.playhead.fault_us > 0;
        if !is_authors_choice
            && !is_called_leader(&leader)
            && let Some(node) = cast.servers().find(is_called_leader)
        {
            let text = format!("{} leads here, not {}", cast[leader].name, cast[node].name);
            let remedy = Remedy::InsertBefore(Action::Elect(Node::Named(node)));
            self.performer.remarks.push(Remark::Warning(text, Some(remedy)));
        }
    }

    /// Makes each claim that a request fails false if that request has succeeded since.
    fn check_claimed_failures(&mut self) {
        const EVIDENCE: &str = "it only waits here, and succeeds later";
        self.claimed_failures.retain(|(_, failure)| failure.is_refuted(&self.performer.playhead.history));
        self.claimed_failures.dedup_by_key(|(line, _)| *line);

        for (line, failure) in &self.claimed_failures {
            self.remarks.retain(|(number, remark)| {
                number != line || !matches!(remark, Remark::Warning(_, Some(Remedy::SoFar)))
            });
            self.remarks.push((*line, Remark::False(EVIDENCE.to_owned(), failure.correction().map(Remedy::Expect))));
            if let Some(outcome) = self.outcomes.iter_mut().find(|outcome| outcome.line == *line) {
                outcome.text = format!("False: {EVIDENCE}");
                outcome.verdict = Some(false);
            }
        }
    }

    /// Warns if a line such as `hold vote to B` has matched no message.
    fn check_traps(&mut self) {
        let is_trap = |line: &&StoryLine| matches!(line.action(), Some(Action::Hand(Hand::Act(act, _))) if *act != MessageAct::Deliver);
        let is_unused = self.performer.playhead.traps.iter().any(|trap| !trap.has_caught);
        if is_unused && let Some(line) = self.story.lines.iter().rfind(is_trap) {
            let text =
                "no later message matches this line or one like it above; `netsplit list LAB` has the kinds of message"
                    .to_owned();
            self.remarks.push((line.number, Remark::Warning(text, None)));
        }
    }

    /// Warns if a `drop next message` has found nothing to drop.
    fn check_doomed_messages(&mut self) {
        let is_drop = |line: &&StoryLine| {
            line.action().is_some_and(|it| it.parts().iter().any(|it| matches!(it, Action::DropNext(..))))
        };
        let playhead = &self.performer.playhead;
        if let Some(&(from, to)) = playhead.doomed.first()
            && let Some(line) = self.story.lines.iter().rfind(is_drop)
        {
            let text = format!(
                "{} sends no more messages to {}, so none is lost",
                playhead.cast[from].name, playhead.cast[to].name
            );
            self.remarks.push((line.number, Remark::Warning(text, None)));
        }
    }
}
