//! Plays a scenario line by line, and makes a tour with one step for each action.

mod look_ahead;

use render::reveal::{Part, Reveal};
use session::catalog::Catalog;
use session::run::Run;

use super::action::{Action, Parser};
use super::claim_text::ClaimReader;
use super::dialect::Dialect;
use super::perform::Performer;
use super::phrase::{self, EXPECT, after, after_any};
use super::problem::Problem;
use super::reading::Reading;
use super::setup::{Setup, lab_of, read_lines};
use super::text::Line;
use crate::words::{self, Span};
use crate::{Plan, SPEED_RANGE, ScenarioPlan, Step, StepCommand, StepPlan, Tour, TourError, Wait};

/// The shortest and the longest time that a step takes to watch, unless its caption takes longer to read.
const STEP_SECONDS: (f64, f64) = (2.0, 5.0);
const CHARS_READ_PER_SECOND: f64 = 17.0;
/// The time that `expect` allows after calm, in seconds at the lab's speed.
const ROUTINE_SECONDS: u64 = 15;

/// The parts that a scenario shows only when asked.
const OPTIONAL_PARTS: [Part; 7] =
    [Part::Hash, Part::Lookup, Part::Order, Part::Comparison, Part::Skews, Part::HybridClocks, Part::WallClocks];

/// Compiles a scenario, or reports all of its errors.
pub(crate) fn compile(catalog: &Catalog, text: &str) -> Result<Tour, TourError> {
    let (mut lines, mut errors) = (read_lines(text)?, Vec::new());
    if let Some(entry) = lab_of(catalog, text).and_then(|lab| lab.entry().ok())
        && let [_, story @ ..] = &mut lines[..]
    {
        super::job_names::replace(entry.info, story);
    }
    let tour = super::preview::set_up(catalog, &lines, &mut errors).and_then(|(setup, story)| {
        let in_header = |problem: Problem| TourError::on_line(lines[0].number, problem.text);
        let mut compiler = Compiler::new(setup, &story, &lines[0]).map_err(in_header)?;
        compiler.play(&story, &mut errors);
        Ok(compiler.finish())
    });
    errors.extend(tour.as_ref().err().cloned());
    TourError::of_all(errors).map_or(tour, Err)
}

/// A step whose end is not known yet: a later line may have to wait for something first.
struct Draft {
    line: u32,
    caption: String,
    start_us: u64,
    base_step: u64,
    /// The number of commands before it.
    first_command: usize,
    reveal: Reveal,
}

struct Compiler {
    setup: Setup,
    performer: Performer,
    dialect: Dialect,
    reveal: Reveal,
    drafts: Vec<Draft>,
    /// The id of the latest operation that a line has requested.
    last_op: Option<&'static str>,
}

/// Whether a line becomes a step.
fn is_step(line: &Line) -> bool {
    after_any(&line.statement, &[EXPECT, &["show", "hide"]].concat()).is_none()
}

impl Compiler {
    fn new(setup: Setup, story: &[&Line], header: &Line) -> Result<Self, Problem> {
        let mut reveal = Reveal::nothing();
        reveal.keeps_full_diagram = true;
        for &(_, part) in Part::ALL {
            reveal.set_part(part, !OPTIONAL_PARTS.contains(&part) && (part != Part::Figures || setup.has_traffic));
        }
        let mut performer = Performer::new(setup.run.clone())?;
        let dialect = Dialect::new(&setup, header, story, &mut performer, &mut reveal)?;
        let mut compiler = Self { performer, dialect, setup, reveal, drafts: Vec::new(), last_op: None };
        match story.iter().find(|line| is_step(line) && after(&line.statement, "say").is_none()) {
            Some(first) if after_any(&first.statement, &["elect", "wait"]).is_none() => compiler.skip_start_up()?,
            _ => {}
        }
        if !story.iter().any(|line| is_step(line)) {
            compiler.drafts.push(compiler.draft(header.number, compiler.setup.title.clone()));
            compiler.performer.playhead.play_until_calm()?;
        }
        Ok(compiler)
    }

    /// A story that is not about the first election begins with a working cluster.
    fn skip_start_up(&mut self) -> Result<(), Problem> {
        let playhead = &mut self.performer.playhead;
        playhead.play_to(playhead.session.opening_us())?;
        if playhead.info().roles.is_some()
            && playhead.cast.members.iter().any(|it| ["follower", "candidate", "replica"].contains(&it.role.as_str()))
        {
            playhead.play_until(|playhead| playhead.cast.leader().is_some())?;
            playhead.play_for(2 * playhead.second_us())?;
        }
        playhead
            .play_until(|playhead| !playhead.cast.members.iter().any(|it| it.card.begins_with("starting|joining")))?;
        Ok(())
    }

    fn play(&mut self, story: &[&Line], errors: &mut Vec<TourError>) {
        let last_step = story.iter().rposition(|line| is_step(line));
        let mut is_derailed = !errors.is_empty();
        for (index, line) in story.iter().enumerate() {
            if let Err(problem) = self.play_line(index, line, &story[index + 1..], Some(index) == last_step) {
                if !(is_derailed && problem.depends_on_run) {
                    errors.push(TourError::on_line(line.number, problem.text));
                }
                is_derailed |= is_step(line);
            }
            let warnings = self.performer.warnings.drain(..);
            self.setup.warnings.extend(warnings.map(|warning| TourError::on_line(line.number, warning)));
            if self.performer.playhead.is_exhausted() {
                return;
            }
        }
    }

    fn play_line(&mut self, index: usize, line: &Line, later: &[&Line], is_last_step: bool) -> Result<(), Problem> {
        let statement = line.action();
        self.performer.next = self.next(later);
        let start = self.draft(line.number, String::new());
        let statement =
            &match self.dialect.play(index, statement, &line.caption, &mut self.performer, &mut self.reveal)? {
                Reading::Common(statement) => statement,
                Reading::Done if line.caption.is_empty() => return Ok(()),
                Reading::Done => "say".to_owned(),
                Reading::Step(caption) => {
                    self.drafts.push(Draft { caption, reveal: self.reveal.clone(), ..start });
                    return Ok(());
                }
            };
        let action = if let Some(claim) = after_any(statement, EXPECT) {
            self.expect(claim)?;
            None
        } else if let Some(parts) = after_any(statement, &["show", "hide"]) {
            self.show(parts, after(statement, "show").is_some())?;
            None
        } else {
            let action = self.parse(statement)?;
            Some(self.within_operation(action, later))
        };
        let Some(action) = action.or_else(|| (!line.caption.is_empty()).then(|| Action::Say(String::new()))) else {
            return Ok(());
        };
        let mut draft = self.draft(line.number, line.caption.clone());
        self.apply_later_outcome(&action, later)?;
        let described = self.performer.perform(&action)?;
        self.spread_first_write(&action, later)?;
        self.dialect.settle(&action, &mut self.performer.playhead)?;
        match &action {
            Action::Say(text) if text.is_empty() && line.caption.is_empty() => {
                return Err(Problem::new("the caption is missing: `say: …`"));
            }
            Action::Say(text) if !text.is_empty() && !line.caption.is_empty() => {
                draft.caption = format!("{text}: {}", line.caption);
            }
            _ if line.caption.is_empty() => draft.caption = described.unwrap_or_else(|| self.as_sentence(statement)),
            _ => {}
        }
        self.drafts.push(draft);
        if is_last_step && !matches!(action, Action::Wait(_)) {
            self.play_ending(later)?;
        }
        Ok(())
    }

    /// Parses a statement. If it names a role that nobody has yet, the previous step plays on until somebody does.
    fn parse(&mut self, statement: &str) -> Result<Action, Problem> {
        let playhead = &mut self.performer.playhead;
        let info = playhead.info();
        playhead.play_until(|it| {
            !Parser { info, cast: &it.cast }.parse(statement).is_err_and(|problem| problem.depends_on_run)
        })?;
        self.peek(statement)
    }

    /// Checks a claim. If it is false so far, the previous step first plays until the run is calm.
    fn expect(&mut self, text: &str) -> Result<(), Problem> {
        let playhead = &mut self.performer.playhead;
        let claim = ClaimReader::for_expect(playhead).read(text)?;
        if claim.is_momentary() {
            playhead.play_until(|it| claim.holds(it))?;
        } else if claim.needs_calm() || !claim.holds(playhead) {
            playhead.play_until_calm()?;
            // Routine messages, which calm does not wait for, may still carry the news.
            playhead.play_within(ROUTINE_SECONDS * playhead.second_us(), |it| claim.holds(it))?;
        }
        if claim.asks_wrong_node(playhead) {
            Err(Problem::in_run(format!(
                "expected \"{text}\", but {}; name that node, or none",
                claim.actual(playhead)
            )))
        } else if claim.holds(playhead) {
            Ok(())
        } else {
            Err(Problem::in_run(format!(
                "expected \"{text}\", but {}{}",
                claim.actual(playhead),
                ClaimReader::for_expect(playhead).advice(&claim)
            )))
        }
    }

    fn show(&mut self, list: &str, is_shown: bool) -> Result<(), Problem> {
        let cast = &self.performer.playhead.cast;
        for name in phrase::items(list) {
            match (Part::parse(&phrase::kebab(name)), cast.named(name)) {
                (_, Some(node)) => self.reveal.set_node(&cast[node].id, is_shown),
                (Some(part), None) => self.reveal.set_part(part, is_shown),
                (None, None) => {
                    return Err(Problem::unknown(
                        "part",
                        name,
                        &Part::ALL.iter().map(|(id, _)| *id).collect::<Vec<_>>(),
                    ));
                }
            }
        }
        Ok(())
    }

    fn as_sentence(&self, statement: &str) -> String {
        let starts_with_name =
            self.performer.playhead.cast.members.iter().any(|member| statement.starts_with(&member.name));
        format!("{}.", if starts_with_name { statement.to_owned() } else { lab::command_text::capital(statement) })
    }

    fn draft(&self, line: u32, caption: String) -> Draft {
        let session = &self.performer.playhead.session;
        Draft {
            line,
            caption,
            start_us: session.time_us(),
            base_step: session.step_count(),
            first_command: session.applied(),
            reveal: self.reveal.clone(),
        }
    }

    fn finish(mut self) -> Tour {
        // A `show` after the last action still applies to it.
        if let Some(last) = self.drafts.last_mut() {
            last.reveal = self.reveal.clone();
        }
        let worksheet = self.dialect.worksheet(&self.performer.playhead);
        for draft in &mut self.drafts {
            draft.reveal.worksheet.clone_from(&worksheet);
        }
        let (end, commands) = (self.draft(0, String::new()), self.performer.playhead.session.run().commands);
        let (mut steps, mut stops) = (Vec::new(), Vec::new());
        for (draft, next) in self.drafts.iter().zip(self.drafts.iter().skip(1).chain([&end])) {
            let run = Run { commands: commands[..next.first_command].to_vec(), ..self.performer.base.clone() };
            let stop = StepPlan {
                start_us: draft.start_us,
                end_us: next.start_us,
                base_step: draft.base_step,
                run,
                tried: None,
            };
            steps.push(self.step(draft, &stop));
            stops.push(stop);
        }
        let lines = self.drafts.iter().map(|draft| draft.line).collect();
        let scenario = ScenarioPlan { plan: Plan { stops }, lines, warnings: self.setup.warnings };
        let summary = steps.first().map(|step| words::plain(&step.words)).unwrap_or_default();
        Tour {
            id: "scenario".to_owned(),
            title: self.setup.title,
            summary,
            saw: String::new(),
            steps,
            scenario: Some(scenario),
            lines: crate::source::Lines::default(),
        }
    }

    fn step(&self, draft: &Draft, stop: &StepPlan) -> Step {
        let playhead = &self.performer.playhead;
        let mut reveal = draft.reveal.clone();
        let names = self.performer.base.custom_names.pairs();
        reveal.wording.0 = playhead.history.dictionary.wording();
        // A replacement that is an id stands for that node's name.
        if names.iter().any(|(id, _)| playhead.cast.with_id(id).is_some_and(|node| playhead.cast[node].takes_name)) {
            let neutral = playhead
                .info()
                .scenario
                .neutral_words
                .iter()
                .filter(|(old, _)| names.iter().all(|(_, name)| !name.contains(old)));
            reveal.wording.0.extend(neutral.map(|&(old, new)| {
                (old.to_owned(), playhead.cast.with_id(new).map_or(new, |node| &playhead.cast[node].name).to_owned())
            }));
        }
        for member in
            playhead.cast.members.iter().filter(|it| !self.setup.has_traffic && !it.is_used && it.server.is_none())
        {
            let is_spare =
                if member.is_client { !self.setup.has_clients } else { member.takes_name && !names.is_empty() };
            if is_spare && names.iter().all(|(id, _)| *id != member.id) {
                reveal.set_node(&member.id, false);
            }
        }
        let length_us = stop.end_us - stop.start_us;
        let watch_seconds = (length_us as f64 / playhead.second_us() as f64).clamp(STEP_SECONDS.0, STEP_SECONDS.1);
        let seconds = watch_seconds.max(draft.caption.chars().count() as f64 / CHARS_READ_PER_SECOND);
        let commands = stop.run.commands[draft.first_command..].iter().map(|it| StepCommand {
            at_us: Some(it.at_us),
            command: it.command.clone(),
            word: lab::command::word(&it.command).to_owned(),
        });
        Step {
            words: vec![vec![Span::Plain(lab::text::escape_controls(&draft.caption))]],
            base: self.performer.base.clone(),
            slide: Vec::new(),
            anew: false,
            at_us: Some(stop.start_us),
            commands: commands.collect(),
            prediction: None,
            attempt: None,
            goals: Vec::new(),
            free_play: crate::FreePlay::default(),
            reveal,
            highlight: Vec::new(),
            zoom: Vec::new(),
            lenses: Vec::new(),
            speed: Some((length_us as f64 / 1e6 / seconds).clamp(SPEED_RANGE.0, SPEED_RANGE.1)),
            wait: Some(Wait::Time { time_us: length_us }),
            expected: Vec::new(),
            go_on: false,
            notes: String::new(),
        }
    }
}
