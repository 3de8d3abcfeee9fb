//! The `bug!` and `cell!` macros, tested with a voter that persists its vote.

use sim::testing::{Bench, Unsynced};
use sim::{Disk, Flags, Fx, Named, NodeId, Params, Protocol, RequestId, bug, cell};

#[derive(Clone, Debug, Default, PartialEq, Hash, Flags)]
struct Bugs {
    /// The vote is not read back after a restart.
    #[title("forgets its vote")]
    forgets_vote: bool,
}

#[derive(Clone, Debug, Default, Hash, Params)]
struct Config {
    bugs: Bugs,
}

#[derive(Clone, Debug, Hash, Named)]
enum Cell {
    Boots(u32),
    Vote { term: u64, candidate: NodeId },
}

#[derive(Clone, Debug, Hash, Named)]
struct RequestVote(u64);

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Named)]
enum Never {}

#[derive(Clone, Debug, Hash)]
struct Voter {
    voted_for: Option<NodeId>,
}

impl Protocol for Voter {
    type Config = Config;
    type Msg = RequestVote;
    type Timer = Never;
    type Op = Never;
    type Ret = ();
    type Cell = Cell;
    type Entry = ();
    type Note = Never;

    fn boot(disk: &Disk<Self>, fx: &mut Fx<'_, Self>) -> Self {
        fx.save(Cell::Boots(cell!(disk, Cell::Boots).map_or(1, |boots| boots + 1)));
        if bug!(fx, forgets_vote) {
            return Self { voted_for: None };
        }
        Self { voted_for: cell!(disk, Cell::Vote { candidate, .. } => *candidate) }
    }

    fn on_message(&mut self, candidate: NodeId, RequestVote(term): RequestVote, fx: &mut Fx<'_, Self>) {
        self.voted_for = Some(candidate);
        fx.save(Cell::Vote { term, candidate });
    }

    fn on_timer(&mut self, _: Never, _: &mut Fx<'_, Self>) {}

    fn on_request(&mut self, _: RequestId, _: Never, _: &mut Fx<'_, Self>) {}
}

const CANDIDATE: NodeId = NodeId(1);

fn restarted_after_voting(bugs: Bugs) -> Bench<Voter> {
    let (mut bench, _) = Bench::boot(NodeId(0), 2, Config { bugs });
    bench.message(CANDIDATE, RequestVote(7));
    bench.reboot(Unsynced::Kept);
    bench.sync();
    bench
}

#[test]
fn a_bug_branch_runs_only_under_its_flag() {
    let correct = restarted_after_voting(Bugs::default());
    let buggy = restarted_after_voting(Bugs::only(Bugs::FORGETS_VOTE.name).unwrap());
    assert_eq!((correct.node().voted_for, buggy.node().voted_for), (Some(CANDIDATE), None));
    assert_eq!((bug!(correct.config, forgets_vote), bug!(buggy.config, forgets_vote)), (false, true));
}

#[test]
fn a_cell_is_read_by_its_variant_and_is_none_until_saved() {
    let empty = Disk::<Voter>::default();
    assert_eq!(cell!(empty, Cell::Boots), None);

    let bench = restarted_after_voting(Bugs::default());
    assert_eq!(cell!(bench.disk(), Cell::Boots), Some(&2));
    assert_eq!(cell!(bench.disk(), Cell::Vote { term, candidate } => (*term, *candidate)), Some((7, CANDIDATE)));
}
