//! Automatic pacing: playback skips dead time, and slows for key moments and new callouts.
//!
//! The result is a factor for the lab's speed. It changes how fast a run is shown, never the run.

use view::Stage;
use view::scene::{FindingKey, Scene};

/// The factor during a key moment, and just after a callout appears.
const SLOW: f64 = 0.4;
/// The factor's limit while dead time is skipped.
const FAST: f64 = 40.0;
/// The time in which the factor grows or shrinks e-fold, in ms.
const EASE_MS: f64 = 140.0;
/// The duration of the slowdown for a new callout, in ms.
const CALLOUT_MS: f64 = 1_500.0;
/// The longest slowdown for a key moment, in ms. The allowance refills at half the rate at which it is spent.
const KEY_MOMENT_MS: f64 = 5_000.0;
/// The wait before skipping begins, in ms, so that the last arrival can be seen.
const GRACE_MS: f64 = 150.0;
/// The same during a key moment.
const KEY_GRACE_MS: f64 = 600.0;
/// Skipping ends after this wait, in ms. The run is then at rest, and its clock should not race.
const SKIP_MS: f64 = 3_000.0;
/// The shortest time in which a timer arc runs down while skipping, in ms.
const TIMER_MS: f64 = 700.0;
/// The shortest flight of an unlabeled message while skipping, in ms.
const FLIGHT_MS: f64 = 120.0;

/// The pace of one playback.
#[derive(Clone, Debug)]
pub struct Pacer {
    factor: f64,
    /// The viewing time since something labeled was in flight.
    idle_ms: f64,
    /// The viewing time that key moments have spent of their allowance.
    key_moment_ms: f64,
    /// The key of the latest callout, and the rest of its slowdown.
    callout: Option<FindingKey>,
    callout_ms: f64,
}

impl Default for Pacer {
    fn default() -> Self {
        Self { factor: 1.0, idle_ms: 0.0, key_moment_ms: 0.0, callout: None, callout_ms: 0.0 }
    }
}

impl Pacer {
    /// Starts over after a pause, a seek or a command. The callout on `stage` has been seen, so playback does not slow for it.
    pub fn restart(&mut self, stage: &Stage) {
        let callout = stage.scene.as_ref().and_then(|scene| scene.callout.as_ref());
        *self = Self { callout: callout.map(|callout| callout.key), ..Self::default() };
    }

    /// Returns the factor for `speed` in a frame of `elapsed_ms` that starts at `time_us`. It is 1 without a scene.
    ///
    /// A frame with a factor above 1 should end at the run's next event, or it may skip a whole message.
    pub fn factor(&mut self, stage: &Stage, time_us: f64, speed: f64, elapsed_ms: f64) -> f64 {
        let Some(scene) = &stage.scene else { return 1.0 };
        let key = scene.callout.as_ref().map(|callout| callout.key);
        if key != self.callout {
            self.callout = key;
            self.callout_ms = if key.is_some() { CALLOUT_MS } else { 0.0 };
        }
        self.callout_ms = (self.callout_ms - elapsed_ms).max(0.0);
        let spent_ms = if scene.key_moment { elapsed_ms } else { -elapsed_ms / 2.0 };
        self.key_moment_ms = (self.key_moment_ms + spent_ms).clamp(0.0, KEY_MOMENT_MS);
        let key_moment = scene.key_moment && self.key_moment_ms < KEY_MOMENT_MS;
        let busy = self.callout_ms > 0.0 || has_labeled_motion(stage, scene, time_us);
        self.idle_ms = if busy { 0.0 } else { self.idle_ms + elapsed_ms };

        let grace_ms = if key_moment { KEY_GRACE_MS } else { GRACE_MS };
        let limit = skip_limit(stage, speed);
        let target = if (grace_ms..SKIP_MS).contains(&self.idle_ms) {
            limit
        } else if key_moment || self.callout_ms > 0.0 {
            SLOW
        } else {
            1.0
        };
        let ease = 1.0 + elapsed_ms / EASE_MS;
        // Braking from a skip is immediate, or the message that ends it would be missed.
        self.factor = target.clamp(self.factor / ease, self.factor * ease).min(if busy { 1.0 } else { limit });
        self.factor
    }
}

/// Whether a labeled message, loss or refusal is moving.
fn has_labeled_motion(stage: &Stage, scene: &Scene, time_us: f64) -> bool {
    let mut bounces = scene.wires.iter().filter_map(|wire| wire.gate.as_ref()?.bounce.as_ref());
    let mut moving = stage.messages.iter().filter(|it| it.held_at_ppm.is_none() && it.due_us as f64 >= time_us);
    moving.any(|message| message.label.is_some())
        || stage.losses.iter().any(|loss| loss.label.is_some() && loss.phase_at(time_us).is_some())
        || scene.moves.iter().any(|it| it.progress(time_us).is_some())
        || bounces.any(|bounce| time_us < (bounce.at_us + bounce.lasts_us) as f64)
}

/// The highest factor at which timer arcs and unlabeled messages can still be followed.
fn skip_limit(stage: &Stage, speed: f64) -> f64 {
    // On one machine, the time between steps is work on the board.
    if stage.nodes.len() == 1 && stage.scene.as_ref().is_some_and(|scene| !scene.board.is_empty()) {
        return 1.0;
    }
    let limit = |length_us: u64, shortest_ms: f64| length_us as f64 / 1e3 / speed / shortest_ms;
    let timers = stage.nodes.iter().filter_map(|node| node.timer_us);
    let timers = timers.map(|(set_us, due_us)| limit(due_us.saturating_sub(set_us), TIMER_MS));
    let moving = stage.messages.iter().filter(|it| it.held_at_ppm.is_none() && it.due_us >= stage.time_us);
    timers.chain(moving.map(|message| limit(message.latency_us, FLIGHT_MS))).fold(FAST, f64::min).max(1.0)
}

#[cfg(test)]
mod tests {
    use view::scene::{Callout, MessageLabel, Target};
    use view::{Message, MessageShape, Node};

    use super::*;

    const SPEED: f64 = 0.05;
    const FRAME_MS: f64 = 10.0;

    fn stage(scene: Scene, labeled: Option<bool>) -> Stage {
        let message = |labeled: bool| Message {
            id: "n1>n2#1".into(),
            from: 0,
            to: 1,
            kind: "vote".into(),
            shape: MessageShape::Circle,
            hue: None,
            sent_us: 0,
            latency_us: 12_000,
            due_us: 12_000,
            held_at_ppm: None,
            label: labeled.then(|| MessageLabel::new("yes")),
        };
        Stage { scene: Some(scene), messages: labeled.map(message).into_iter().collect(), ..Stage::default() }
    }

    /// The factor of each frame in `length_ms` of viewing time.
    fn play(pacer: &mut Pacer, stage: &Stage, length_ms: f64) -> Vec<f64> {
        (0..(length_ms / FRAME_MS) as usize).map(|_| pacer.factor(stage, 0.0, SPEED, FRAME_MS)).collect()
    }

    fn factor_after(pacer: &mut Pacer, stage: &Stage, length_ms: f64) -> f64 {
        *play(pacer, stage, length_ms).last().unwrap()
    }

    #[test]
    fn labeled_messages_and_labs_without_a_scene_keep_the_set_speed() {
        for stage in [stage(Scene::default(), Some(true)), Stage::default()] {
            assert!(play(&mut Pacer::default(), &stage, 5_000.0).iter().all(|&factor| factor == 1.0));
        }
    }

    #[test]
    fn a_wait_of_fifteen_seconds_passes_smoothly_within_one_second() {
        let factors = play(&mut Pacer::default(), &stage(Scene::default(), None), 1_000.0);
        assert!(factors.iter().sum::<f64>() * FRAME_MS > 15_000.0);
        assert!(factors.windows(2).all(|pair| pair[1] / pair[0] < 1.1));
    }

    #[test]
    fn a_labeled_message_ends_a_skip_at_once_unless_it_is_held() {
        let (mut pacer, mut busy) = (Pacer::default(), stage(Scene::default(), Some(true)));
        assert_eq!(factor_after(&mut pacer, &stage(Scene::default(), None), 1_000.0), FAST);
        assert_eq!(factor_after(&mut pacer, &busy, FRAME_MS), 1.0);
        busy.messages[0].held_at_ppm = Some(500_000);
        assert_eq!(factor_after(&mut pacer, &busy, 1_000.0), FAST);
    }

    #[test]
    fn a_run_at_rest_returns_to_the_set_speed_until_a_command() {
        let (mut pacer, idle) = (Pacer::default(), stage(Scene::default(), None));
        assert_eq!(factor_after(&mut pacer, &idle, 4_000.0), 1.0);
        pacer.restart(&idle);
        assert_eq!(factor_after(&mut pacer, &idle, 1_000.0), FAST);
    }

    #[test]
    fn timer_arcs_and_unlabeled_messages_stay_visible_during_a_skip() {
        let mut timed = stage(Scene::default(), None);
        timed.nodes.push(Node { timer_us: Some((0, 140_000)), ..Node::default() });
        assert!((factor_after(&mut Pacer::default(), &timed, 1_000.0) - 4.0).abs() < 1e-9);
        let heartbeat = stage(Scene::default(), Some(false));
        assert!((factor_after(&mut Pacer::default(), &heartbeat, 1_000.0) - 2.0).abs() < 1e-9);
    }

    #[test]
    fn a_key_moment_slows_for_a_bounded_time_and_its_dead_time_is_skipped() {
        let key = Scene { key_moment: true, ..Scene::default() };
        let (mut pacer, busy) = (Pacer::default(), stage(key.clone(), Some(true)));
        assert_eq!(factor_after(&mut pacer, &busy, 4_500.0), SLOW);
        assert_eq!(factor_after(&mut pacer, &busy, 1_000.0), 1.0);
        assert!(factor_after(&mut Pacer::default(), &stage(key, None), 1_000.0) > 1.0);
    }

    #[test]
    fn only_a_new_callout_slows_playback_and_only_briefly() {
        let saying = |id, title: &str| {
            let callout =
                Callout { key: FindingKey::new(id), title: title.into(), text: String::new(), target: Target::Node(0) };
            stage(Scene { callout: Some(callout), ..Scene::default() }, Some(true))
        };
        let mut pacer = Pacer::default();
        let crashed = saying("crashed", "It crashed.");

        assert_eq!(factor_after(&mut pacer, &crashed, 1_000.0), SLOW);
        assert_eq!(factor_after(&mut pacer, &crashed, 1_000.0), 1.0);
        pacer.restart(&crashed);
        assert_eq!(factor_after(&mut pacer, &crashed, 1_000.0), 1.0);
        assert_eq!(factor_after(&mut pacer, &saying("crashed", "It is down."), 1_000.0), 1.0);
        assert_eq!(factor_after(&mut pacer, &saying("paused", "It is down."), 1_000.0), SLOW);
    }
}
