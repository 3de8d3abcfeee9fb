//! Numbered files, write times that depend on size, and timers that wait for the disk.

use sim::{
    ClusterConfig, Command, Disk, DiskMode, Fx, Named, NodeId, Params, Protocol, RequestId, Storage, World, Write,
};

const N1: NodeId = NodeId(0);

#[derive(Clone, Debug, Default, Hash, Params)]
struct Config {
    #[param("byte-us", title = "Time per byte", default = 0, bounds = 0..=100)]
    byte_us: u64,
}

#[derive(Clone, Debug, PartialEq, Hash, Named)]
enum Cell {
    File(u64, &'static str),
    Delete(u64),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Named)]
enum Timer {
    Synced,
}

#[derive(Clone, Debug, Hash, Named)]
enum Op {
    Save(Cell),
    Sync,
    Cancel,
}

/// A node that records the times at which its timer fired.
#[derive(Clone, Debug, Hash)]
struct Store(Vec<u64>);

impl Protocol for Store {
    type Config = Config;
    type Msg = Timer;
    type Timer = Timer;
    type Op = Op;
    type Ret = ();
    type Cell = Cell;
    type Entry = ();
    type Note = Timer;

    fn boot(_: &Disk<Self>, _: &mut Fx<'_, Self>) -> Self {
        Self(Vec::new())
    }

    fn on_message(&mut self, _: NodeId, _: Timer, _: &mut Fx<'_, Self>) {}

    fn on_timer(&mut self, _: Timer, fx: &mut Fx<'_, Self>) {
        self.0.push(fx.monotonic_us());
    }

    fn on_request(&mut self, _: RequestId, op: Op, fx: &mut Fx<'_, Self>) {
        match op {
            Op::Save(cell) => fx.save(cell),
            Op::Sync => fx.set_timer(Timer::Synced, 0),
            Op::Cancel => fx.cancel_timer(Timer::Synced),
        }
    }

    fn storage(cell: &Cell) -> Storage {
        match *cell {
            Cell::File(number, _) => Storage::File(number),
            Cell::Delete(number) => Storage::DeleteFile(number),
        }
    }

    fn transfer_us(write: &Write<Self>, config: &Config) -> u64 {
        if let Write::Save(Cell::File(_, text)) = write { text.len() as u64 * config.byte_us } else { 0 }
    }

    fn waits_for_disk(_: Timer) -> bool {
        true
    }
}

/// Applies the commands at time 0, on a disk that syncs in 100 µs, and runs until no event is left.
fn run(byte_us: u64, commands: &[Command<Op>]) -> World<Store> {
    let cluster = ClusterConfig { disk_sync_us: (100, 100), ..ClusterConfig::of(1) };
    let mut world = World::new(1, Config { byte_us }, cluster, &mut ());
    for command in commands {
        world.command(command, &mut ());
    }
    while world.step(&mut ()) {}
    world
}

fn request(op: Op) -> Command<Op> {
    Command::Request { node: N1, op }
}

fn file(number: u64, text: &'static str) -> Command<Op> {
    request(Op::Save(Cell::File(number, text)))
}

fn fired(world: &World<Store>) -> &[u64] {
    &world.node(N1).unwrap().0
}

#[test]
fn files_are_written_once_and_can_be_deleted() {
    let delete = |number| request(Op::Save(Cell::Delete(number)));
    let world = run(0, &[file(7, "a"), file(2, "b"), file(7, "c"), delete(2), delete(9), file(2, "d")]);
    assert_eq!(world.disk(N1).files().values().collect::<Vec<_>>(), [&Cell::File(2, "d"), &Cell::File(7, "a")]);
    assert!(world.disk(N1).cells().is_empty());
}

#[test]
fn files_are_part_of_a_machines_state() {
    let fingerprint = |text| run(0, &[file(1, text)]).machine_fingerprint(N1);
    assert_ne!(fingerprint("a"), fingerprint("b"));
}

#[test]
fn a_crash_loses_unsynced_files_and_the_timer_that_waits_for_them() {
    let lose_unsynced = Command::Disk { node: N1, mode: DiskMode::LoseUnsynced, sync_us: None };
    let world = run(0, &[lose_unsynced, file(1, "a"), request(Op::Sync), Command::Crash(N1), Command::Restart(N1)]);
    assert!(world.disk(N1).files().is_empty() && fired(&world).is_empty());
}

#[test]
fn a_timer_waits_for_earlier_writes_only() {
    assert_eq!(fired(&run(0, &[request(Op::Sync)])), [0]);
    assert_eq!(fired(&run(0, &[file(1, "a"), file(2, "b"), request(Op::Sync), file(3, "c")])), [200]);
}

#[test]
fn a_waiting_timer_can_be_rescheduled_and_canceled() {
    assert_eq!(fired(&run(0, &[file(1, "a"), request(Op::Sync), file(2, "b"), request(Op::Sync)])), [200]);
    assert_eq!(fired(&run(0, &[file(1, "a"), request(Op::Sync), request(Op::Cancel)])), [0; 0]);
}

#[test]
fn a_larger_write_takes_longer() {
    assert_eq!(fired(&run(10, &[file(1, "abcde"), request(Op::Sync)])), [150]);

    let slow = Command::Disk { node: N1, mode: DiskMode::Slow, sync_us: None };
    assert_eq!(fired(&run(10, &[slow, file(1, "abcde"), request(Op::Sync)])), [150 * sim::disk::SLOW_FACTOR]);
}
