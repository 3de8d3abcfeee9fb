//! The storage engine: recovery, the write path and the read path. It does one task at a time.

use std::collections::VecDeque;

use sim::{Disk, Fx, NodeId, Protocol, RequestId, Storage, Write, bug, cell};

use super::compaction::{Job, PendingMerge, next_job};
use super::tree::Tree;
use super::wal::Wal;
use super::workload::{self, Workload};
use super::{Cell, Config, Entry, Key, Msg, Note, Op, Reply, SCAN_LIMIT, Search, Timer, WalRecord};

/// The most requests that can wait. Further ones are rejected.
pub(super) const QUEUE_MAX: usize = 64;
/// The time to write one entry of a table.
const ENTRY_WRITE_US: u64 = 100;

/// The request to answer, or `None` for the background workload.
type Client = Option<RequestId>;

#[derive(Clone, Copy, Debug, Hash)]
pub(super) enum Request {
    Write(Entry),
    Get(Key),
    Scan(Key, Key),
    Purge(Key, Key),
    Compact,
}

#[derive(Clone, Debug, Hash)]
pub(super) enum Task {
    Logging { client: Client, entry: Entry },
    Reading { client: Client, key: Key, next_run: u32 },
    Merging(PendingMerge),
    RewritingWal,
    Scanning { client: Client, low: Key, high: Key },
}

#[derive(Clone, Debug, Hash)]
pub(super) struct Store {
    pub tree: Tree,
    pub wal: Wal,
    pub next_file: u64,
    pub task: Option<Task>,
    pub queue: VecDeque<(Client, Request)>,
    pub workload: Workload,
}

impl Protocol for Store {
    type Config = Config;
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Reply;
    type Cell = Cell;
    type Entry = WalRecord;
    type Note = Note;

    fn boot(disk: &Disk<Self>, fx: &mut Fx<'_, Self>) -> Self {
        let manifest = cell!(disk, Cell::Manifest).cloned().unwrap_or_default();
        let mut tree = Tree::open(disk);
        let (wal, records) = Wal::recover(disk, manifest.wal_start, fx);
        for record in records {
            tree.memtable.insert(record.entry);
        }

        // Files that the manifest does not list are left over from an interrupted merge.
        let mut orphans = 0;
        for number in disk.files().keys() {
            if !manifest.levels.iter().flatten().any(|run| run.contains(number)) {
                fx.save(Cell::DeleteTable(*number));
                orphans += 1;
            }
        }
        if fx.incarnation() > 0 {
            fx.note(Note::Recovered { replayed: records.len() as u64, orphans });
        }

        let next_file = disk.files().keys().next_back().map_or(1, |last| last + 1);
        let workload = Workload::resume(records.last().map_or(manifest.generated, |record| record.generated), fx);
        let mut store = Self { tree, wal, next_file, task: None, queue: VecDeque::new(), workload };
        store.dispatch(fx);
        store
    }

    fn on_request(&mut self, id: RequestId, op: Op, fx: &mut Fx<'_, Self>) {
        let request = match op {
            Op::Put(key, value) => Request::Write((Key::new(&key), Some(value))),
            // Files never change, so a delete writes a tombstone.
            Op::Delete(key) => Request::Write((Key::new(&key), None)),
            Op::Get(key) => Request::Get(Key::new(&key)),
            Op::Scan(low, high) => Request::Scan(Key::new(&low), Key::new(&high)),
            Op::Purge(low, high) => Request::Purge(Key::new(&low), Key::new(&high)),
            Op::Compact => Request::Compact,
            Op::Probe(keys) => return workload::probe(&self.tree, keys, id, fx),
            Op::Fill(puts) => return self.workload.fill(puts, id, fx),
        };
        if self.queue.len() >= QUEUE_MAX {
            return fx.reply(id, Reply::Busy);
        }
        self.queue.push_back((Some(id), request));
        self.dispatch(fx);
    }

    fn on_timer(&mut self, timer: Timer, fx: &mut Fx<'_, Self>) {
        match timer {
            Timer::Load => {
                if let Some(request) = self.workload.next_request(self.task.is_none(), fx) {
                    self.queue.push_back((None, request));
                }
            }
            Timer::Synced | Timer::Lookup => match self.task.take() {
                Some(Task::Logging { client, entry }) => self.finish_write(client, entry, fx),
                Some(Task::Reading { client, key, next_run }) => self.search_run(client, key, next_run, fx),
                Some(Task::Merging(pending)) => self.finish_merge(pending, fx),
                Some(Task::Scanning { client, low, high }) => self.finish_scan(client, low, high, fx),
                Some(Task::RewritingWal) | None => {}
            },
        }
        self.dispatch(fx);
    }

    fn on_message(&mut self, _: NodeId, msg: Msg, _: &mut Fx<'_, Self>) {
        match msg {}
    }

    fn load_timer(&self, me: NodeId, config: &Config) -> Option<(Timer, u64)> {
        self.workload.interval_us(me, config).map(|interval_us| (Timer::Load, interval_us))
    }

    fn storage(cell: &Cell) -> Storage {
        match cell {
            Cell::Manifest(_) => Storage::Cell,
            Cell::Table(table) => Storage::File(table.number()),
            Cell::DeleteTable(number) => Storage::DeleteFile(*number),
        }
    }

    fn transfer_us(write: &Write<Self>, _: &Config) -> u64 {
        match write {
            Write::Save(Cell::Table(table)) => table.entries().len() as u64 * ENTRY_WRITE_US,
            _ => 0,
        }
    }

    fn waits_for_disk(timer: Timer) -> bool {
        timer == Timer::Synced
    }
}

impl Store {
    /// Starts the next task. Requests stall while a flush or compaction is due.
    fn dispatch(&mut self, fx: &mut Fx<'_, Self>) {
        while self.task.is_none() {
            if let Some(job) = next_job(&self.tree, fx.config()) {
                self.merge(job, fx);
            } else if self.wal.is_too_long(fx.config().memtable_entries) {
                self.wal.rewrite(&self.tree.memtable, self.workload.generated, fx);
                self.await_sync(Task::RewritingWal, fx);
            } else {
                match self.queue.pop_front() {
                    Some((client, Request::Write(entry))) => self.start_write(client, entry, fx),
                    Some((client, Request::Get(key))) => self.start_lookup(client, key, fx),
                    Some((client, Request::Scan(low, high))) => self.start_scan(client, low, high, fx),
                    Some((client, Request::Purge(low, high))) => self.purge(client, low, high, fx),
                    Some((client, Request::Compact)) => self.compact(client, fx),
                    None => return,
                }
            }
        }
    }

    fn merge(&mut self, job: Job, fx: &mut Fx<'_, Self>) {
        let pending = self.start_merge(job, fx);
        self.await_sync(Task::Merging(pending), fx);
    }

    fn await_sync(&mut self, task: Task, fx: &mut Fx<'_, Self>) {
        self.task = Some(task);
        fx.set_timer(Timer::Synced, 0);
    }

    fn start_write(&mut self, client: Client, entry: Entry, fx: &mut Fx<'_, Self>) {
        if !bug!(fx, no_wal) {
            self.wal.append(WalRecord { entry, generated: self.workload.generated }, fx);
        }
        if bug!(fx, no_fsync) {
            // The record may still be in the operating system's cache.
            return self.finish_write(client, entry, fx);
        }
        self.await_sync(Task::Logging { client, entry }, fx);
    }

    fn finish_write(&mut self, client: Client, entry: Entry, fx: &mut Fx<'_, Self>) {
        self.tree.memtable.insert(entry);
        fx.note(Note::Written { entry, background: client.is_none() });
        // A purge is answered after its last write.
        if self.queue.front().is_none_or(|(next, _)| *next != client) {
            reply(client, Reply::Done, fx);
        }
    }

    fn start_lookup(&mut self, client: Client, key: Key, fx: &mut Fx<'_, Self>) {
        fx.note(Note::LookupStarted(key));
        match self.tree.memtable.get(key) {
            Some(entry) => self.finish_lookup(client, entry, fx),
            None => self.descend(client, key, 0, fx),
        }
    }

    fn descend(&mut self, client: Client, key: Key, next_run: u32, fx: &mut Fx<'_, Self>) {
        self.task = Some(Task::Reading { client, key, next_run });
        fx.set_timer(Timer::Lookup, fx.config().lookup_step_us);
    }

    fn search_run(&mut self, client: Client, key: Key, position: u32, fx: &mut Fx<'_, Self>) {
        let next = self.tree.runs().nth(position as usize).map(|(level, run)| (level, run.search(key)));
        let Some((level, search)) = next else { return self.finish_lookup(client, (key, None), fx) };
        fx.note(Note::Searched { key, level, search });
        match search {
            // A tombstone ends the lookup too: any value below it is older.
            Search::Found(value) => self.finish_lookup(client, (key, value), fx),
            _ => self.descend(client, key, position + 1, fx),
        }
    }

    fn finish_lookup(&self, client: Client, entry: Entry, fx: &mut Fx<'_, Self>) {
        fx.note(Note::Read { entry, background: client.is_none() });
        reply(client, Reply::Value(entry.1), fx);
        self.workload.think(fx);
    }

    /// A tombstone or an old value takes as long to step over as a live key.
    fn start_scan(&mut self, client: Client, low: Key, high: Key, fx: &mut Fx<'_, Self>) {
        if fx.config().scan_step_us == 0 {
            return self.finish_scan(client, low, high, fx);
        }
        let entries: usize = self.tree.entries_scanned(low, high).iter().map(Vec::len).sum();
        fx.note(Note::ScanStarted);
        self.task = Some(Task::Scanning { client, low, high });
        fx.set_timer(Timer::Lookup, entries as u64 * fx.config().scan_step_us);
    }

    fn finish_scan(&self, client: Client, low: Key, high: Key, fx: &mut Fx<'_, Self>) {
        let mut entries = self.tree.scan(low, high);
        entries.truncate(SCAN_LIMIT);
        fx.note(Note::Scanned { low, high, entries: entries.clone() });
        reply(client, Reply::Entries(entries), fx);
    }

    fn purge(&mut self, client: Client, low: Key, high: Key, fx: &mut Fx<'_, Self>) {
        let entries = self.tree.scan(low, high);
        if entries.is_empty() {
            reply(client, Reply::Done, fx);
        }
        for &(key, _) in entries.iter().take(SCAN_LIMIT).rev() {
            self.queue.push_front((client, Request::Write((key, None))));
        }
    }

    /// Starts a full compaction, after flushing the memtable. The reply does not wait for its end.
    fn compact(&mut self, client: Client, fx: &mut Fx<'_, Self>) {
        if self.tree.memtable.key_count() > 0 {
            self.queue.push_front((client, Request::Compact));
            return self.merge(Job::FLUSH, fx);
        }
        if let Some(job) = Job::full(&self.tree) {
            self.merge(job, fx);
        }
        reply(client, Reply::Done, fx);
    }
}

fn reply(client: Client, reply: Reply, fx: &mut Fx<'_, Store>) {
    if let Some(id) = client {
        fx.reply(id, reply);
    }
}
