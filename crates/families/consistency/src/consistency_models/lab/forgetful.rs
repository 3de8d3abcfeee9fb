//! A mutant lab whose store forgets old threads silently, and a sweep that finds it through long runs and client restarts.

use check::{Board, Oracle, Verdict};
use lab::prelude::*;
use search::sweep::{Sweep, sweep_seed};
use session::Run;
use sim::Observer;

use super::super::oracle::TalkOracle;
use super::super::{ENTRY, Msg, Node, Note, Thread};
use super::{INFO, TalkLab};

/// A store that answers a read of a thread that it no longer keeps as if the thread were empty.
#[derive(Clone)]
struct Forgetful(TalkOracle);

impl Observer<Node> for Forgetful {
    fn observe(&mut self, record: &Record<Node>, world: &World<Node>) {
        let mut record = record.clone();
        for outcome in &mut record.outcomes {
            if let Outcome::Noted(Note::Expired { origin, thread }) = *outcome
                && self.0.is_reading(origin.client)
            {
                *outcome = Outcome::Noted(Note::Saw { origin, thread, seen: Thread::default() });
            }
        }
        self.0.observe(&record, world);
    }
}

impl Oracle<Node> for Forgetful {
    fn verdicts(&self, now_us: u64) -> Vec<Verdict> {
        self.0.verdicts(now_us)
    }

    fn board(&self) -> Option<&Board> {
        self.0.board()
    }
}

/// The lab, with its default settings and its own fault plans, on that store.
struct ForgetfulLab;

impl Lab for ForgetfulLab {
    type Protocol = Node;
    type Oracle = Forgetful;
    type Clients = NoClients;

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        let Setup { names, config, oracle, layout, fault_model, .. } = TalkLab::setup(run);
        Setup { fault_model, ..Setup::new(names, config, Forgetful(oracle), layout) }
    }

    fn scene_model(_: RunConfig<'_>) -> Box<dyn lab::prelude::SceneModel<Self>> {
        Box::new(testkit::scene::BlankScene)
    }

    fn uses_link(world: &World<Node>, link: LinkContext<'_>) -> bool {
        TalkLab::uses_link(world, link)
    }

    fn message_look(msg: &Msg) -> (MessageShape, Option<u32>) {
        TalkLab::message_look(msg)
    }

    fn detail(node: &Node, names: &Names) -> Value {
        TalkLab::detail(node, names)
    }

    fn narrate(record: &Record<Node>, names: &Names) -> Narration {
        TalkLab::narrate(record, names)
    }

    fn metrics(oracle: &Forgetful, ledger: &ClientLedger, now_us: u64) -> Vec<u64> {
        TalkLab::metrics(&oracle.0, ledger, now_us)
    }

    fn opening_us(LabContext { world, oracle, ledger, names, display }: LabContext<'_, Self>) -> u64 {
        TalkLab::opening_us(LabContext { world, oracle: &oracle.0, ledger, names, display })
    }
}

#[test]
fn a_sweep_finds_a_store_that_forgets_old_threads_silently() {
    static FORGETFUL: Entry = Entry::of::<ForgetfulLab>(&INFO);
    let sweep =
        |entry, seed| sweep_seed(&Run::of_entry(entry), seed, Sweep { shrink: false, random_settings: false }).hit;
    let (seed, hit) = (0..3_000).find_map(|seed| Some((seed, sweep(&FORGETFUL, seed)?))).expect("a sweep finds it");
    assert_eq!(hit.verdict.property, "linearizability");
    assert!(sweep(&ENTRY, seed).is_none(), "seed {seed}");
}
