//! Creates the views, and copies the player's state into them.

use std::marker::PhantomData;

use player::{Changes, Player, RunView, Side, StageChange, Update};
use session::Run;

use super::{Playground, Published, Runtime};
use crate::notices::Notices;
use crate::reactive::{RwSignal, StoredValue};

impl Playground {
    /// Opens a run that has been validated. The views are empty until the first event.
    pub fn new(run: &Run, notices: Notices) -> Self {
        let first = Self {
            player: StoredValue::new(Player::new(catalog::catalog(), run).expect("the run is valid")),
            runtime: StoredValue::new(Runtime::default()),
            side: Side::First,
            notices,
            interior_mutability: PhantomData,
            stage: Published::empty(),
            board_revision: Published::empty(),
            revision: Published::empty(),
            variant: Published::new(run.variant),
            verdicts: Published::empty(),
            caption: Published::empty(),
            guide_step: Published::empty(),
            violation: Published::empty(),
            turning_point: Published::empty(),
            log: Published::empty(),
            story_version: Published::empty(),
            scrubbing: Published::empty(),
            ring_input: Published::empty(),
            is_dragging: RwSignal::new(false),
            lab: Published::new(run.entry.info),
            seed: Published::empty(),
            time_us: Published::empty(),
            explored_us: Published::empty(),
            playing: Published::empty(),
            speed: Published::empty(),
            auto_pace: Published::empty(),
            fast_forward: Published::empty(),
            slowed: Published::empty(),
            hovered: Published::empty(),
            picture: Published::new(run.entry.info.opening.picture),
            zoom: Published::empty(),
            selected: Published::empty(),
            pointed: Published::empty(),
            reveal: Published::empty(),
            highlight: Published::empty(),
            asks: Published::empty(),
            lenses: Published::empty(),
            requested_lenses: Published::empty(),
            branch_preview: Published::empty(),
            explanation: Published::empty(),
            contrast: Published::empty(),
            differing: Published::empty(),
            divergence_us: Published::empty(),
        };
        let second = Self {
            side: Side::Second,
            stage: Published::empty(),
            board_revision: Published::empty(),
            revision: Published::empty(),
            variant: Published::new(run.variant),
            verdicts: Published::empty(),
            caption: Published::empty(),
            guide_step: Published::empty(),
            violation: Published::empty(),
            turning_point: Published::empty(),
            log: Published::empty(),
            story_version: Published::empty(),
            scrubbing: Published::empty(),
            ring_input: Published::empty(),
            explanation: Published::empty(),
            ..first
        };
        Runtime::connect(first, second);
        first
    }
}

/// Updates the views of both sides. No component runs before this returns, because effects wait for a microtask.
pub(super) fn publish([first, second]: [Playground; 2], player: &Player, update: &Update) {
    publish_run(first, player.run(Side::First), update.first);
    if player.comparison().is_some() {
        publish_run(second, player.run(Side::Second), update.second);
    }
    for views in [first, second] {
        views.ring_input.sync(player.ring_input(views.side));
    }
    publish_playback(first, player, update.first);
    publish_display(first, player, update.has_lens_request);
}

fn publish_run(views: Playground, run: &RunView, changes: Changes) {
    if changes.run {
        views.variant.set(run.session().run_as_opened().variant);
    }
    if changes.story_rebuilt {
        views.story_version.set(views.story_version.get_untracked() + 1);
    }
    if views.log.share(run.log()) {
        views.log.notify();
    }
    views.caption.sync(run.caption());
    views.guide_step.sync(run.guide_step());
    views.violation.sync_option(run.violation());
    views.turning_point.sync_option(run.turning_point());
    views.scrubbing.sync(&run.is_scrubbing());
    views.stage.share(run.stage());
    match changes.stage {
        StageChange::Everything => views.stage.notify(),
        StageChange::Board => views.board_revision.notify(),
        StageChange::Motion | StageChange::Nothing => {}
    }
    if changes.verdicts {
        views.verdicts.set(run.verdicts().to_vec());
    }
    if changes.labels {
        views.revision.set(views.revision.get_untracked() + 1);
    }
}

fn publish_playback(views: Playground, player: &Player, changes: Changes) {
    let (session, playback) = (player.run(Side::First).session(), player.playback());
    if changes.run {
        views.lab.set(session.run_as_opened().entry.info);
        views.seed.set(session.run_as_opened().seed);
    }
    if changes.labels {
        views.time_us.set(session.time_us());
        views.explored_us.set(session.explored_us());
    }
    views.playing.sync(&playback.is_playing());
    views.speed.sync(&playback.speed());
    views.auto_pace.sync(&playback.is_auto_paced());
    views.fast_forward.sync(&player.is_fast_forward());
    views.slowed.sync(&player.is_slowed());
    views.hovered.sync(&player.hovered_message());
}

fn publish_display(views: Playground, player: &Player, has_lens_request: bool) {
    let (display, comparison) = (player.display(), player.comparison());
    views.picture.sync(&display.picture);
    views.zoom.sync(&display.zoom);
    views.selected.sync(&display.selected);
    views.pointed.sync(&display.pointed);
    views.reveal.sync(player.run(Side::First).session().reveal());
    views.highlight.sync(&display.highlight);
    views.asks.sync(&display.asks);
    views.lenses.sync(&display.lenses);

    if has_lens_request {
        views.requested_lenses.set(display.requested_lenses.clone());
    }
    views.branch_preview.sync_option(player.preview());
    views.explanation.sync_option(player.explanation());
    views.contrast.sync_option(comparison.map(|it| &it.contrast));
    views.differing.sync(comparison.map_or(&Vec::new(), |it| &it.differing));
    views.divergence_us.sync(&comparison.and_then(|it| it.divergence_us));
}
