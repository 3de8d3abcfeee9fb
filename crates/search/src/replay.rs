//! Replays a run's commands until the first violation.

use check::Status;
use check::sweep::Picks;
use serde_json::Value;
use sim::{Command, MessageId};

use lab::InputError;
use lab::commands::ADDED_MAX;
use lab::input::names::Names;
use lab::runtime::erased::{Core, Opened};
use lab::runtime::state::{End, VerdictState, digest_text};
use session::run::Run;

/// A violation and the run that reproduces it.
#[derive(Clone, Debug)]
pub struct Hit {
    /// The verdict of the violated property.
    pub verdict: VerdictState,
    /// The run, with its fault plan expanded into commands. It ends at the violation.
    pub run: Run,
}

/// The result of one run.
#[derive(Clone, Debug)]
pub struct RunOutcome {
    /// Steps executed.
    pub steps: u64,
    /// The number of steps that were the plan's faults, repairs and requests.
    pub commands: u64,
    /// The first violation.
    pub hit: Option<Hit>,
}

/// Returns how far to replay a hit, in µs: the lab's sweep horizon or, if the run ends later than
/// that, one horizon past its end.
pub(crate) fn horizon_us(run: &Run) -> u64 {
    let usual_us = (run.entry.workload)(run.config(), run.seed).0.horizon_us;
    let end_us = run.end.as_ref().map_or(0, |end| end.time_us);
    if end_us > usual_us { end_us + usual_us } else { usual_us }
}

pub(crate) fn replay(run: &Run, horizon_us: u64) -> Result<RunOutcome, InputError> {
    let Opened { mut core, names, .. } = (run.entry.open)(run.config(), run.seed, &run.commands)?;
    let mut picks = Picks::default();
    loop {
        if let Some(&mut any) = core.next_pick(horizon_us) {
            let picked = pick(&mut picks, &core, any);
            *core.next_pick(horizon_us).expect("it is still next") = picked;
        }
        if core.violated() {
            break;
        }
        if !core.step_until(horizon_us) {
            core.settle(horizon_us);
            break;
        }
    }
    Ok(result(run, &core, &names))
}

/// Resolves an "any message" id to a message in flight, or to [`MessageId::NONE`].
pub(crate) fn pick(picks: &mut Picks, core: &Core, any: MessageId) -> MessageId {
    picks.resolve(core.net().seed(), any, || core.in_flight(None).iter().map(|in_flight| in_flight.flight.id).collect())
}

/// Builds the result of a run from the current state of `core`.
pub(crate) fn result(run: &Run, core: &Core, names: &Names) -> RunOutcome {
    let (step, time_us, here) = (core.net().step_count(), core.net().time_us(), core.position());
    let hit = core.verdicts().into_iter().find(|verdict| verdict.status == Status::Violated).map(|verdict| {
        let (mut commands, _) = core.course(here.branch, &names.with_added(ADDED_MAX));
        let unnamed = |command: &Command<Value>| matches!(command, Command::Message { id, .. } if id.is_any());
        commands.retain(|stamped| stamped.at_us <= time_us && !unnamed(&stamped.command));
        let end = Some(End { step, time_us, digest: digest_text(core.digest()) });
        Hit { verdict: verdict.into(), run: Run { commands, end, ..run.clone() } }
    });
    RunOutcome { steps: step, commands: here.applied as u64, hit }
}
