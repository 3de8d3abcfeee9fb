//! Names the moves that change settings and start a job.

use lab::prelude::*;
use sim::ParamSpec;

use super::super::lab::MapReduceLab;
use super::super::{Config, Input, Op, STRAGGLER};
use super::{Context, JobScene};

impl Answers<MapReduceLab> for JobScene {
    fn name_move(&self, made: UserMove<'_, Op>, _: Context<'_>) -> Option<String> {
        if matches!(made.request()?.1, Op::Count(_)) {
            return Some("You started a word count.".to_owned());
        }

        // A button may reset other settings too, so the one that it is about comes first.
        let slow_worker = format!("Worker {}", STRAGGLER.index() + 1);
        let change = if new_value(made, Config::INPUT) == Some(Input::Corpus as u64) {
            "switched to a big text".to_owned()
        } else if new_value(made, Config::BACKUPS) == Some(1) {
            "switched on backup tasks".to_owned()
        } else if let Some(times) = new_value(made, Config::STRAGGLER) {
            format!("{} {slow_worker}", if times > 1 { "slowed down" } else { "restored the speed of" })
        } else if let Some(copies) = new_value(made, Config::HOT_WORDS) {
            if copies > 0 { "added a hot key" } else { "removed the hot key" }.to_owned()
        } else if let Some(is_on) = new_value(made, Config::COMBINER) {
            format!("switched {} the combiner", if is_on == 1 { "on" } else { "off" })
        } else {
            return made.only().map(|_| "You ran the job again.".to_owned());
        };
        Some(format!("You {change}, and ran the job."))
    }
}

/// The value that a move gives a setting, if any.
fn new_value(made: UserMove<'_, Op>, param: ParamSpec) -> Option<u64> {
    made.commands().rev().find_map(|command| match command {
        Command::Set { key, value } if *key == sim::ParamKey::of(param.key) => Some(value.0),
        _ => None,
    })
}
