//! Makes the tour of a story that has been played.

use std::ops::Range;
use std::sync::Arc;

use render::TextDirection;
use render::layout::reveal::{Part, Reveal, Worksheet};
use render::layout::ring_baseline::RingBaseline;
use session::run::Run;
use tours::words::Span;
use tours::{
    FreePlay, Plan, SPEED_RANGE, ScenarioPlan, ScenarioStep, Step, StepCommand, StepPlan, Tour, TourError, Wait,
};
use view::lens::SpaceTime;

use super::perform::Performer;
use super::picture::Picture;
use super::playhead::Playhead;
use super::{ring_figure, wording};
use crate::story::action::Action;
use crate::story::cast::Cast;
use crate::story::{Shown, Statement, Story};

/// The shortest and the longest time that a step takes to watch, unless its caption takes longer to read.
const STEP_SECONDS_MIN: f64 = 2.0;
const STEP_SECONDS_MAX: f64 = 5.0;
const CHARS_READ_PER_SECOND: f64 = 17.0;

/// A step whose end is not known yet: a later line may have to wait for something first.
pub struct Draft {
    pub line: u32,
    pub caption: String,
    /// Whether the author has written the caption.
    pub is_authors: bool,
    /// The moment that its caption describes, in µs, if that may be before its end.
    pub described_us: Option<u64>,
    pub waits_for_claim: bool,
    /// The time from its start to the end of its fault, or of the one that its requests have met, in µs.
    pub fault_us: Option<u64>,
    pub start_us: u64,
    /// The last simulation step before it.
    pub base_step: u64,
    /// The number of commands before it.
    first_command: usize,
    reveal: Reveal,
    /// The servers that a figure of a ring no longer has when it begins.
    departed: Vec<String>,
    /// The state with which a hash ring is compared when it begins.
    ring_baseline: Option<RingBaseline>,
    /// The ids of the senders and receivers whose next message is still to be dropped when it begins.
    pending_drops: Vec<[String; 2]>,
}

impl Draft {
    /// A step that begins now.
    pub fn new(line: u32, caption: &str, playhead: &Playhead, picture: &Picture) -> Self {
        let session = &playhead.session;
        Self {
            line,
            caption: caption.to_owned(),
            is_authors: !caption.is_empty(),
            described_us: None,
            waits_for_claim: false,
            fault_us: None,
            start_us: session.time_us(),
            base_step: session.step_count(),
            first_command: session.applied(),
            reveal: picture.reveal.clone(),
            departed: ring_figure::departed(&picture.reveal, playhead),
            ring_baseline: playhead.ring_baseline(),
            pending_drops: playhead
                .doomed
                .iter()
                .map(|&(a, b)| [a, b].map(|it| playhead.cast[it].id.clone()))
                .collect(),
        }
    }

    /// Applies the `show` and `hide` lines that have followed it.
    pub fn show(&mut self, picture: &Picture) {
        self.reveal = picture.reveal.clone();
    }
}

pub fn tour(story: &Story, performer: &Performer, picture: &Picture, mut drafts: Vec<Draft>) -> Tour {
    let (setup, playhead) = (&story.setup, &performer.playhead);
    // A `show` after the last action still applies to it.
    if let Some(last) = drafts.last_mut() {
        last.show(picture);
    }
    if story.lines.iter().any(|line| line.action().is_some_and(Action::is_event)) {
        let complete = reworded(playhead.session.displayed_space_time(), story);
        let worksheet = Arc::new(Worksheet { complete, remark: picture.remark.clone() });
        drafts.iter_mut().for_each(|draft| draft.reveal.worksheet = Some(worksheet.clone()));
    }

    let (end, commands) = (Draft::new(0, "", playhead, picture), playhead.session.run().commands);
    let (mut steps, mut stops) = (Vec::new(), Vec::new());
    let mut scenario_steps = Vec::new();
    for (draft, next) in drafts.iter().zip(drafts.iter().skip(1).chain([&end])) {
        let run = Run { commands: commands[..next.first_command].to_vec(), ..performer.base.clone() };
        let Range { start: start_us, end: end_us } = period(draft, next);
        let stop = StepPlan { start_us, end_us, base_step: draft.base_step, run, tried: None };
        let mut step = step(story, performer, draft, &stop);
        for id in next.departed.iter().filter(|id| draft.reveal.choice_for(id).is_none()) {
            step.reveal.set_node(id, false);
        }
        step.reveal.ring_baseline.clone_from(&next.ring_baseline);
        steps.push(step);
        stops.push(stop);
        scenario_steps.push(ScenarioStep {
            line: draft.line,
            waits_for_claim: draft.waits_for_claim,
            has_authors_caption: draft.is_authors,
            described_us: draft.described_us,
            fault_end_us: draft.fault_us.map(|fault_us| draft.start_us + fault_us.saturating_sub(1)),
            pending_drops: next.pending_drops.iter().filter(|it| !draft.pending_drops.contains(it)).cloned().collect(),
        });
    }

    let plan = ScenarioPlan {
        plan: Plan { stops },
        steps: scenario_steps,
        listed_names: setup.listed_names.clone(),
        has_traffic: has_traffic(story, playhead),
        still_steps: Vec::new(),
        warnings: Vec::new(),
        failures: Vec::new(),
        still_warnings: still_warnings(story, playhead),
    };
    Tour::of_scenario(setup.title.clone(), steps, plan)
}

/// Whether clients have sent requests that the story does not tell.
pub fn has_traffic(story: &Story, playhead: &Playhead) -> bool {
    story.setup.has_traffic && has_untold_requests(playhead)
}

/// Whether the ledger has more requests than the story has made. In an election without clients, it only counts the times that
/// a node has known its leader.
fn has_untold_requests(playhead: &Playhead) -> bool {
    let all: u64 = ["client-served", "client-failed", "client-waiting"].map(|id| playhead.metric(id)).iter().sum();
    let told: usize = playhead.history.attempts.iter().map(|attempt| 1 + attempt.other_parts).sum();
    let has_clients = playhead.cast.members.iter().any(|member| member.is_client);
    all > told as u64 && (has_clients || playhead.info().capabilities.roles.is_none())
}

/// The simulated time that a step shows, in µs. A step in which no time passes must still stay on screen, so it shows the
/// moment before it again, at the slowest speed.
fn period(draft: &Draft, next: &Draft) -> Range<u64> {
    if draft.start_us < next.start_us {
        return draft.start_us..next.start_us;
    }
    let length_us = (STEP_SECONDS_MIN.max(reading_seconds(&draft.caption)) * SPEED_RANGE.0 * 1e6) as u64;
    let start_us = draft.start_us.saturating_sub(length_us);
    start_us..start_us + length_us
}

pub fn reading_seconds(caption: &str) -> f64 {
    caption.chars().count() as f64 / CHARS_READ_PER_SECOND
}

/// A diagram with the story's phrases, which the session that has played it does not know.
fn reworded(mut diagram: SpaceTime, story: &Story) -> SpaceTime {
    diagram.renames = diagram.renames.with_wording(wording::of_story(story));
    for event in &mut diagram.events {
        event.label = diagram.renames.reword(&event.label);
    }
    diagram
}

/// The warnings about parts that only the live figure has.
fn still_warnings(story: &Story, playhead: &Playhead) -> Vec<TourError> {
    let mut warnings = Vec::new();
    for line in &story.lines {
        let Statement::Show(items) = &line.statement else { continue };
        if !playhead.cast.sites.is_empty() && items.iter().any(|it| matches!(it, Shown::Part(Part::SurvivalTable))) {
            let text = "only the live figure has the survival table; `netsplit explore --single-faults` prints it";
            warnings.push(TourError::on_line(line.number, text));
        }
    }
    warnings
}

fn step(story: &Story, performer: &Performer, draft: &Draft, stop: &StepPlan) -> Step {
    let playhead = &performer.playhead;
    let length_us = stop.end_us - stop.start_us;
    let watch_seconds = (length_us as f64 / playhead.second_us() as f64).clamp(STEP_SECONDS_MIN, STEP_SECONDS_MAX);
    let seconds = watch_seconds.max(reading_seconds(&draft.caption));
    let commands = stop.run.commands[draft.first_command..].iter().map(|it| StepCommand {
        at_us: Some(it.at_us),
        command: it.command.clone(),
        word: it.command.name().to_owned(),
    });

    Step {
        words: vec![vec![Span::Plain(displayed_caption(draft, &playhead.cast))]],
        base: performer.base.clone(),
        slide: Vec::new(),
        anew: false,
        at_us: Some(stop.start_us),
        commands: commands.collect(),
        prediction: None,
        attempt: None,
        goals: Vec::new(),
        free_play: FreePlay::default(),
        reveal: in_authors_words(story, performer, &draft.reveal),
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

/// A caption runs in the direction of its language, even if it begins with a name in another script. Ours are in English.
fn displayed_caption(draft: &Draft, cast: &Cast) -> String {
    let caption = lab::input::text::for_display(&draft.caption);
    let rests = cast.members.iter().filter_map(|member| caption.strip_prefix(&member.name));
    let sentence = rests.filter(|rest| rest.contains(char::is_alphabetic)).min_by_key(|rest| rest.len());
    let direction =
        if draft.is_authors { TextDirection::of(sentence.unwrap_or(&caption)) } else { TextDirection::LeftToRight };
    direction.apply(caption)
}

/// A step's picture with the author's keys, values and names, and without the nodes that the story does not use.
fn in_authors_words(story: &Story, performer: &Performer, reveal: &Reveal) -> Reveal {
    let (setup, playhead) = (&story.setup, &performer.playhead);
    let mut reveal = reveal.clone();
    let names = performer.base.custom_names.pairs();
    reveal.wording = wording::of_story(story);
    reveal.wording.data = playhead.history.dictionary.wording_with(&reveal.wording.phrases);
    reveal.wording.neutral.extend(wording::neutral_words(performer));

    let shows_all_clients = setup.has_clients && !setup.names_clients(&playhead.cast);
    // A lone server would make no picture, so it gets its first client.
    let members = &playhead.cast.members;
    let is_lone_server = members.iter().filter(|it| !it.is_client || it.is_used).count() == 1;
    let only_peer = members.iter().find(|it| it.is_client && is_lone_server).map(|it| &it.id);
    for member in members
        .iter()
        .filter(|it| Some(&it.id) != only_peer && !setup.has_traffic && !it.is_used && it.server.is_none())
    {
        let is_spare = if member.is_client { !shows_all_clients } else { member.takes_name && !names.is_empty() };
        if is_spare && names.iter().all(|(id, _)| *id != member.id) && reveal.choice_for(&member.id).is_none() {
            reveal.set_node(&member.id, false);
        }
    }
    reveal
}
