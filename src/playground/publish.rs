//! From the session to what is shown: signals, sentences, announcements, the canvas, exports.

use lab::state::{NoteState, VerdictState};
use render::emphasis::Emphasis;
use serde_json::json;
use session::story_log::{LOOKBACK_STEPS, caption_at, milestones_before, trim};
use session::{Session, picture};
use view::narration::Weight;
use view::scene::{BoardPart, Target};
use view::stage::Change;
use view::zoom::Zoom;
use view::{Sentence, Stage, Theme};

use super::{Player, Playground, Selection};
use crate::platform::api::{self, Topic};
use crate::platform::canvas::Painter;
use crate::platform::{theme, timers};

/// Labels change at most this often, in ms.
const LABEL_MS: f64 = 100.0;
/// Announcements for screen readers come at most this often, in ms.
const ANNOUNCE_MS: f64 = 1_000.0;
/// How many steps are read first to rebuild the log after a jump. They are within the timeline's `RECENT_STEPS`, which are cheap
/// to read. If they have too few sentences, [`LOOKBACK_STEPS`] are read.
const LOG_STEPS_NEAR: u64 = 750;
/// So many sentences are enough to read after a jump.
const LOG_ENOUGH: usize = 40;
/// Most notes that listeners are told of for one frame or call: the newest ones.
const NOTES_MAX: usize = 1_000;

/// Draws the stage as a text of SVG.
pub type Drawer = Box<dyn Fn(Theme) -> String>;

impl Player {
    /// The last milestones before a story that has none of its own.
    fn milestones_missing_from(&self, story: &[Sentence]) -> Vec<Sentence> {
        match self.early_milestones {
            Some(find) if !story.iter().any(|told| told.weight == Weight::Milestone) => {
                find(&self.session, self.told_from)
            }
            _ => Vec::new(),
        }
    }
}

impl Playground {
    /// Makes the story start with earlier milestones if it has no recent one. Finding them takes the timeline's code, which this
    /// call links into the caller's chunk instead of the main file.
    pub fn include_early_milestones(self) {
        let missing = self.player.try_update_value(|player| {
            player.early_milestones = Some(milestones_before);
            self.log.with_untracked(|log| player.milestones_missing_from(log))
        });
        if let Some(missing) = missing.filter(|missing| !missing.is_empty()) {
            self.log.update(|log| drop(log.splice(..0, missing)));
            let step = self.read(Session::step_count);
            self.caption.set(self.log.with_untracked(|log| caption_at(log, step).cloned()));
        }
    }

    /// Publishes the session as it is. While the run is paused, as after a seek, nothing carries over from earlier moments.
    pub(super) fn publish(self) {
        if !self.playing.get_untracked() {
            for run in [Some(self), self.second()].into_iter().flatten() {
                run.player.update_value(|player| player.scene.emphasis = Emphasis::default());
            }
        }
        self.publish_with_emphasis();
    }

    /// Publishes the session, and keeps the marks on changed values and a lingering callout.
    pub(super) fn publish_with_emphasis(self) {
        self.player.update_value(|player| {
            let time_us = player.session.time_us();
            // Between two steps the drawn moment is finer than the session's.
            if player.shown_us as u64 != time_us {
                player.shown_us = time_us as f64;
            }
        });
        self.show(timers::now_ms(), true);
        self.player.update_value(|player| self.stage.with_untracked(|stage| player.pacer.restart(stage)));
        if let Some(second) = self.second() {
            second.follow();
        }
    }

    /// Removes a callout that is only lingering. Viewing time stands still during a pause, so it would never expire.
    pub fn release_callout(self) {
        self.player.update_value(|player| player.scene.emphasis.release_callout());
        self.publish_with_emphasis();
    }

    /// Publishes what has changed since the last time, and draws. Everything is read first and the
    /// session let go before any signal is set: whoever listens may call back.
    pub(super) fn show(self, now_ms: f64, all: bool) {
        struct News {
            stage: Option<Stage>,
            time_us: Option<u64>,
            explored_us: u64,
            verdicts: Option<Vec<VerdictState>>,
            told: Vec<Sentence>,
            broken: Vec<Sentence>,
            retold: bool,
            /// The step to which somebody went back within a story that stays as it is.
            kept_to: Option<u64>,
            announcement: Option<String>,
            branch: Option<String>,
        }
        let news = self.player.try_update_value(|player| {
            let step = player.session.step_count();
            let moved = all || step != player.published_step;
            player.published_step = step;
            let label = all || now_ms - player.labelled_ms >= LABEL_MS;
            if label {
                player.labelled_ms = now_ms;
            }
            // After a jump the story is told anew from a little before. Going back within what it tells of leaves
            // it as it is, as long as nothing is done about the future.
            let branched = all && player.session.branch() != player.branch;
            let told_of = player.told_from <= step && self.log.with_untracked(|log| !log.is_empty());
            let kept = step < player.logged_step && told_of && !branched;
            let retold = !kept
                && (step < player.logged_step
                    || branched
                    || step > player.logged_step + LOOKBACK_STEPS
                    || (all && player.logged_step == 0));
            let tell = |from: u64, until: u64| -> Vec<Sentence> {
                let told = (from..=until).filter_map(|step| player.session.sentence(step));
                told.filter(|sentence| sentence.weight > Weight::Routine).collect()
            };
            let near = step.saturating_sub(LOG_STEPS_NEAR) + 1;
            let mut told = tell(if retold { near } else { player.logged_step + 1 }, step);
            if retold && told.len() < LOG_ENOUGH {
                told.splice(..0, tell(step.saturating_sub(LOOKBACK_STEPS) + 1, near - 1));
            }
            if retold {
                player.told_from = told.first().map_or(step, |first| first.step);
                told.splice(..0, player.milestones_missing_from(&told));
            }
            if !kept {
                player.logged_step = step;
            }
            let milestone = told.iter().rev().find(|sentence| sentence.weight == Weight::Milestone);
            let announcement =
                milestone.filter(|_| now_ms - player.announced_ms >= ANNOUNCE_MS).map(|told| told.text.clone());
            if announcement.is_some() {
                player.announced_ms = now_ms;
            }
            // Verdicts also change while nothing happens: a wait may end.
            let verdicts = (moved || label).then(|| player.session.verdicts()).filter(|now| *now != player.verdicts);
            if let Some(verdicts) = &verdicts {
                player.verdicts.clone_from(verdicts);
            }
            let broken = if verdicts.is_some() || retold { player.session.violations() } else { Vec::new() };
            let branch = Some(player.session.branch()).filter(|branch| all && *branch != player.branch);
            if let Some(branch) = &branch {
                player.branch.clone_from(branch);
            }
            if retold {
                player.scene.emphasis = Emphasis::default();
            }
            // A scene has countdowns, which change without a step.
            let is_stale = moved || label;
            News {
                stage: is_stale.then(|| player.build_stage()),
                time_us: label.then(|| player.session.time_us()),
                explored_us: player.session.explored_us(),
                verdicts,
                told,
                broken: broken.into_iter().filter(|broken| broken.step <= step).collect(),
                retold,
                kept_to: kept.then_some(step),
                announcement,
                branch,
            }
        });
        let Some(news) = news else { return };
        if let Some(stage) = news.stage {
            // What has gone cannot stay picked; of two runs the one that is acted on knows.
            let gone = !self.is_second()
                && self.selected.with_untracked(|selected| match selected {
                    Some(Selection::Message(id)) => !stage.messages.iter().any(|message| message.id == *id),
                    Some(Selection::Node(id)) => !stage.nodes.iter().any(|node| node.id == *id),
                    Some(Selection::Link(a, b)) => {
                        [a, b].into_iter().any(|id| !stage.nodes.iter().any(|node| node.id == *id))
                    }
                    None => false,
                });
            // Most steps only move messages, which the canvas draws by itself.
            let change = self.stage.with_untracked(|before| before.change(&stage));
            // Words wait for their turn.
            if change != Change::Looks && news.time_us.is_none() {
                let is_board_new = self.stage.with_untracked(|before| board_of(before) != board_of(&stage));
                self.stage.update_untracked(|now| *now = stage);
                if is_board_new {
                    self.board_revision.update(|revision| *revision += 1);
                }
            } else {
                self.stage.set(stage);
            }
            if gone {
                self.selected.set(None);
            }
        }
        if let Some(time_us) = news.time_us {
            self.time_us.set(time_us);
            self.explored_us.set(news.explored_us);
            self.revision.update(|revision| *revision += 1);
        }
        if news.retold {
            self.retellings.update(|count| *count += 1);
        }
        let untold = |broken: &Sentence| news.retold || self.log.with_untracked(|log| !log.contains(broken));
        let broken: Vec<Sentence> = news.broken.into_iter().filter(untold).collect();
        let grows = news.retold || !news.told.is_empty() || !broken.is_empty();
        if grows {
            let mut told_from = None;
            self.log.update(|log| {
                if news.retold {
                    log.clear();
                }
                log.extend(news.told);
                for broken in broken {
                    log.insert(log.partition_point(|told| told.step <= broken.step), broken);
                }
                told_from = trim(log);
            });
            if let Some(step) = told_from {
                self.player.update_value(|player| player.told_from = step);
            }
        }
        if grows || news.kept_to.is_some() {
            let caption = self.log.with_untracked(|log| caption_at(log, news.kept_to.unwrap_or(u64::MAX)).cloned());
            if self.caption.with_untracked(|shown| *shown != caption) {
                self.caption.set(caption);
            }
        }
        if let Some(announcement) = news.announcement {
            self.announcement.set(announcement);
        }
        let verdicts_changed = news.verdicts.is_some();
        if let Some(verdicts) = news.verdicts {
            self.verdicts.set(verdicts);
        }
        if self.player.with_value(|player| player.ghost.is_some()) {
            self.follow_with_ghost();
        }
        self.paint();
        // Whoever listens hears of one run.
        if self.is_second() {
            return;
        }
        if news.time_us.is_some() {
            api::emit_step(move || {
                self.with_session(|session| json!({"step": session.step_count(), "time_us": session.time_us()}))
            });
        }
        if verdicts_changed {
            api::emit(Topic::Verdict, || json!(self.verdicts.get_untracked()));
        }
        if let Some(branch) = news.branch {
            api::emit(Topic::Branch, || json!({"branch": branch}));
        }
    }

    pub(super) fn paint(self) {
        self.player.with_value(|player| {
            if let (Some(painter), Some(layout)) = (&player.painter, &player.scene.layout) {
                self.stage.with_untracked(|stage| painter.draw(stage, layout, player.shown_us));
            }
        });
        self.look_under_hand();
    }

    /// Takes the canvas to draw on.
    pub fn paint_on(self, painter: Option<Painter>) {
        self.player.update_value(|player| player.painter = painter);
        self.paint();
    }

    /// Fits the drawing to its box again.
    pub fn resize(self) {
        self.player.update_value(|player| {
            if let Some(painter) = &mut player.painter {
                painter.resize();
            }
        });
        self.paint();
    }

    /// Draws the part of the stage that is seen.
    pub fn look_at(self, zoom: Zoom) {
        self.player.update_value(|player| {
            if let Some(painter) = &mut player.painter {
                painter.look_at(zoom);
            }
        });
        self.paint();
    }

    /// Draws with the theme as it is now.
    pub fn read_theme(self) {
        self.player.update_value(|player| {
            if let Some(painter) = &mut player.painter {
                painter.read_theme();
            }
        });
        self.paint();
        if let Some(second) = self.second() {
            second.read_theme();
        }
    }

    /// The stage as it is drawn now, as a text of SVG that stands alone.
    pub fn export_svg(self) -> String {
        let theme = if theme::is_dark() { Theme::Dark } else { Theme::Light };
        // It looks at the session as well, so it is taken out meanwhile.
        if let Some(drawer) = self.player.try_update_value(|player| player.drawer.take()).flatten() {
            let drawn = drawer(theme);
            self.draw_stage_with(Some(drawer));
            return drawn;
        }
        self.player
            .try_with_value(|player| {
                let (session, time_us) = (&player.session, player.shown_us);
                let title = picture::title(session, time_us);
                if let Some(layout) = player.scene.layout.as_ref().filter(|layout| layout.custom.is_some()) {
                    return self
                        .stage
                        .with_untracked(|stage| render::svg::laid_out(stage, layout, time_us, theme, &title));
                }
                let mut stage = session.stage();
                if let Some(scene) = &mut stage.scene {
                    player.scene.emphasis.apply(scene);
                }
                render::svg::picture(stage, player.scene.viewport, time_us, theme, &title)
            })
            .expect("the playground lives as long as the page")
    }

    /// Lets something else draw the stage for exports, or the run itself again.
    pub fn draw_stage_with(self, drawer: Option<Drawer>) {
        self.player.update_value(|player| player.drawer = drawer);
    }

    /// What a picture of the run is called.
    pub fn title(self) -> String {
        self.player.try_with_value(|player| picture::title(&player.session, player.shown_us)).unwrap_or_default()
    }
}

/// The parts of a scene that must keep up with the canvas, where spans end and values land: the board and the callout's target.
fn board_of(stage: &Stage) -> Option<(&[BoardPart], Option<Target>)> {
    let scene = stage.scene.as_ref()?;
    Some((&scene.board, scene.callout.as_ref().map(|callout| callout.target)))
}

/// What nodes have said since a step, when anybody wants to know: at most the newest [`NOTES_MAX`].
pub(super) fn notes_since(session: &Session, step: u64) -> Vec<NoteState> {
    if !api::has_listener(Topic::Note) {
        return Vec::new();
    }
    let mut notes = Vec::new();
    for step in step + 1..=session.step_count() {
        notes.extend(session.notes(step));
        if notes.len() >= 2 * NOTES_MAX {
            notes.drain(..notes.len() - NOTES_MAX);
        }
    }
    let excess = notes.len().saturating_sub(NOTES_MAX);
    notes.drain(..excess);
    notes
}

pub(super) fn tell_notes(notes: Vec<NoteState>) {
    for note in notes {
        api::emit(Topic::Note, || json!(note));
    }
}
