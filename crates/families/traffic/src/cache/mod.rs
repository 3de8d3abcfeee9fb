//! A cache before a database, and the two ways to write beside it.
//!
//! *Cache-aside*: a client asks n1, the cache. Where that has no value, the client reads n2, the database, and fills the
//! value in. A writer updates n2, and then deletes the value at n1. *Write-through*: writes go to n1, which
//! hands them on and keeps what n2 then has.
//!
//! With each miss goes a *lease*, the right to fill the value in, which a delete ends; so nothing comes back that was read
//! before (Nishtala et al., "Scaling Memcache at Facebook", NSDI 2013, §3.2.1). With *single-flight* n1 gives one lease at a
//! time, and the others wait for what it brings. A value counts as long as its TTL, from the moment at which it was asked
//! for, as in HTTP (RFC 9111, §4.2.3). With *ETags* n1 keeps the versions of values that have expired, and n2 says whether
//! they are still right, which takes a tenth of the time of a read.
//!
//! A client that hears nothing from n1 goes to n2 by itself. One that was told to wait does not: its read would have no lease,
//! and would only delay the reads that fill the cache.
//!
//! What it survives: any fault of machines, clocks and links; n2 has its values on disk. Left out: eviction, several caches,
//! readers that try again.

mod availability;
mod database;
mod lab;
mod oracle;
mod workload;

use std::collections::VecDeque;

use algorithms::client::{self, Origin};
use sim::{Actor, Disk, Flags, Fx, Map, Named, NodeId, Operation, Param, Params, Protocol, RequestId, Variants, bug};

use crate::serving::Source;
use database::{Database, Table};

pub use lab::{ENTRY, PANES};

/// Clients come behind these.
const CACHE: NodeId = NodeId(0);
const DATABASE: NodeId = NodeId(1);
const SERVERS: u32 = 2;

/// After so long without a word from n1 a client goes to n2, in µs.
const SILENT_US: u64 = 250_000;
/// For so long it waits for n2, or for somebody else who reads there, in µs. n2 begins nothing that is older.
const TIMEOUT_US: u64 = 2_000_000;
/// A step of a write that is not answered is tried again after so long, in µs.
const AGAIN_US: u64 = 500_000;

/// RNG stream ids.
const DRAW_KEY: u32 = 10;
const DRAW_WRITE: u32 = 11;
const DRAW_SESSION: u32 = 12;

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Params)]
struct Config {
    #[param(title = "Writes")]
    policy: WritePolicy,
    #[param(title = "Single-flight", default = true, live)]
    single_flight: bool,
    #[param(title = "Revalidate by ETag", default = false, live)]
    etag: bool,
    #[param("ttl-ms", title = "TTL", default = 2_000, bounds = 1..=600_000)]
    ttl_us: u64,
    #[param(title = "Keys", default = 1, bounds = 1..=100)]
    keys: u64,
    #[param(title = "Requests per second", default = 100, bounds = 1..=100_000, live)]
    arrivals_per_s: u64,
    /// From write to write, of all clients together, in µs; 0 for none.
    #[param("write-every-ms", title = "Interval of writes (0 = off)", default = 5_000, bounds = 0..=600_000)]
    write_us: u64,
    #[param("service-ms", title = "Time of a read at n2", default = 200, bounds = 1..=1_000, live)]
    service_us: u64,
    #[param(title = "Workers of n2", default = 4, bounds = 1..=1_000)]
    workers: u32,
    bugs: Bugs,
}

/// Where writes go.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Param)]
enum WritePolicy {
    #[default]
    #[choice("Cache-aside")]
    Aside,
    #[choice("Write-through")]
    WriteThrough,
}

/// Bug flags. All off is the correct algorithm.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Flags)]
struct Bugs {
    /// A writer deletes the value at n1 first. Somebody reads the old one from n2 before the write is there, and fills it
    /// in again.
    #[title("deletes before it writes")]
    invalidate_before_commit: bool,
    /// n1 takes whatever is filled in. A slow reader that read n2 before a write brings the old value back after the
    /// delete.
    #[title("takes late refills")]
    stale_refill: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Named)]
enum Msg {
    /// From a client to n1, for a read with this number there.
    Get { read: u64, key: u64 },
    /// n1 has it.
    Hit { read: u64, version: u64 },
    /// Somebody fetches it already.
    Wait(u64),
    /// n1 has none that counts. The client may fill it in, as long as this lease counts; `known` is the version that has
    /// expired, or 0.
    Miss { read: u64, key: u64, lease_us: u64, known: u64 },
    /// From a client to n2. Without a lease that is 0.
    Read { read: u64, key: u64, lease_us: u64, known: u64 },
    /// What n2 has: no value where the client knows it.
    #[named(if *changed { "value" } else { "not-modified" })]
    Value { read: u64, key: u64, lease_us: u64, version: u64, changed: bool },
    /// From a client to n1.
    Fill { key: u64, lease_us: u64, version: u64 },
    /// To n2, from a client, or from n1 where writes go through it: that has sent it at this time by its clock, in µs.
    Write { origin: Origin, key: u64, sent_us: u64 },
    /// It is on disk; `version` is what n2 has of the key now.
    Written { origin: Origin, key: u64, sent_us: u64, version: u64 },
    /// From a client to n1: what that has of a key is old.
    Delete { origin: Origin, key: u64 },
    /// It has none of it any more.
    Deleted(Origin),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Named)]
enum Timer {
    /// Of clients: it is time for the next read.
    Request,
    /// Of clients: it is time for a write.
    Write,
    /// Of clients: nobody has answered this read.
    TimeOut(u64),
    /// Of clients: nobody has answered the write.
    Again,
    /// Of n1: who has the lease of this key does not come back.
    Lease(u64),
    /// Of n2: a call is done, by its number. A read has this version: the one that was there when it began.
    Serve { number: u64, version: u64 },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Named, Operation)]
enum Op {
    /// Of clients: to read this key.
    Read(u64),
    /// Of clients: to write it.
    Write(u64),
}

/// What n2 has on disk.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Named)]
enum Cell {
    Table(Table),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Named)]
enum Note {
    /// A client begins to read.
    Reads { read: u64, key: u64 },
    /// It asks n2 for this key.
    Fetches(u64),
    /// It has read this version, and whether n1 had it.
    Got { read: u64, key: u64, version: u64, hit: bool },
    /// Nobody has answered.
    Failed(u64),
    /// Its write is done, and n2 has at least this version.
    Wrote { key: u64, version: u64 },
    /// n1 has a value again, for which so many have waited.
    Filled { key: u64, readers: u64 },
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Variants)]
enum Node {
    Cache(Cache),
    Database(Database),
    Client(Client),
}

impl Protocol for Node {
    type Config = Config;
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = ();
    type Cell = Cell;
    type Entry = ();
    type Note = Note;

    fn boot(disk: &Disk<Self>, fx: &mut Fx<'_, Self>) -> Self {
        match fx.me() {
            CACHE => Self::Cache(Actor::boot(disk, fx)),
            DATABASE => Self::Database(Actor::boot(disk, fx)),
            _ => Self::Client(Actor::boot(disk, fx)),
        }
    }

    sim::actors!(Cache, Database, Client);
}

/// What n1 has of a key. All times are by its clock, in µs.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Slot {
    /// Its version, 0 for none, and until when that counts.
    version: u64,
    until_us: u64,
    /// Leases that were given before do not count.
    changed_us: u64,
    /// The lease of whoever fetches it, 0 for none, and who waits for that.
    lease_us: u64,
    waiting: VecDeque<Waiter>,
}

/// A read that waits at the cache for another client's fill.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Waiter {
    client: NodeId,
    read: u64,
    since_us: u64,
}

/// What n1 remembers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Cache {
    /// When it has started, and its newest stamp. No two are equal.
    started_us: u64,
    stamp_us: u64,
    /// In the order of keys.
    slots: Vec<Slot>,
}

impl Cache {
    fn stamp(&mut self, fx: &Fx<'_, Node>) -> u64 {
        self.stamp_us = fx.monotonic_us().max(self.stamp_us + 1);
        self.stamp_us
    }

    fn slot(&mut self, key: u64) -> &mut Slot {
        &mut self.slots[key as usize - 1]
    }

    /// Lets a client fetch a key.
    fn grant_lease(&mut self, key: u64, client: NodeId, read: u64, fx: &mut Fx<'_, Node>) {
        let lease_us = self.stamp(fx);
        let slot = self.slot(key);
        slot.lease_us = lease_us;
        let known = if fx.config().etag { slot.version } else { 0 };
        fx.send(client, Msg::Miss { read, key, lease_us, known });
        fx.set_timer(Timer::Lease(key), TIMEOUT_US);
    }

    /// Answers the waiters of a key if its value is fresh; otherwise grants the next one a lease.
    fn serve_waiters(&mut self, key: u64, fx: &mut Fx<'_, Node>) {
        let now_us = fx.monotonic_us();
        let slot = self.slot(key);
        slot.lease_us = 0;
        fx.cancel_timer(Timer::Lease(key));
        if slot.until_us > now_us {
            for Waiter { client, read, .. } in slot.waiting.drain(..) {
                fx.send(client, Msg::Hit { read, version: slot.version });
            }
            return;
        }
        // Readers that have waited too long have given up.
        slot.waiting.retain(|waiter| waiter.since_us + TIMEOUT_US > now_us);
        if let Some(Waiter { client, read, .. }) = slot.waiting.pop_front() {
            self.grant_lease(key, client, read, fx);
        }
    }
}

impl Actor<Node> for Cache {
    fn boot(_: &Disk<Node>, fx: &mut Fx<'_, Node>) -> Self {
        let started_us = fx.monotonic_us();
        let slot = Slot { changed_us: started_us, ..Slot::default() };
        Self { started_us, stamp_us: started_us, slots: vec![slot; fx.config().keys as usize] }
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, fx: &mut Fx<'_, Node>) {
        let (config, now_us) = (fx.config(), fx.monotonic_us());
        match msg {
            Msg::Get { read, key } => {
                let slot = self.slot(key);
                if slot.until_us > now_us {
                    fx.send(from, Msg::Hit { read, version: slot.version });
                } else if config.single_flight && slot.lease_us > 0 {
                    slot.waiting.push_back(Waiter { client: from, read, since_us: now_us });
                    fx.send(from, Msg::Wait(read));
                } else {
                    self.grant_lease(key, from, read, fx);
                }
            }
            Msg::Fill { key, lease_us, version } => {
                let slot = self.slot(key);
                let until_us = lease_us + config.ttl_us;
                let lease_valid = lease_us >= slot.changed_us || bug!(fx, stale_refill);
                if lease_valid && until_us > slot.until_us.max(now_us) {
                    (slot.version, slot.until_us) = (version, until_us);
                    fx.note(Note::Filled { key, readers: slot.waiting.len() as u64 });
                } else if lease_valid && until_us > slot.until_us {
                    // The value has expired on its way, but it is fresh enough for readers that asked before then.
                    while let Some(Waiter { client, read, .. }) =
                        slot.waiting.pop_front_if(|waiter| waiter.since_us < until_us)
                    {
                        fx.send(client, Msg::Hit { read, version });
                    }
                }
                // An old one brings nothing, and says nothing of who fetches it now.
                if slot.until_us > now_us || lease_us == slot.lease_us {
                    self.serve_waiters(key, fx);
                }
            }
            Msg::Delete { origin, key } => {
                let changed_us = self.stamp(fx);
                let slot = self.slot(key);
                (slot.changed_us, slot.until_us) = (changed_us, 0);
                fx.send(from, Msg::Deleted(origin));
                self.serve_waiters(key, fx);
            }
            Msg::Write { origin, key, .. } => fx.send(DATABASE, Msg::Write { origin, key, sent_us: self.stamp(fx) }),
            // What was sent before a crash may be older than what others have been told since.
            Msg::Written { origin, key, sent_us, version } if sent_us > self.started_us => {
                let changed_us = self.stamp(fx);
                let slot = self.slot(key);
                if version >= slot.version {
                    let until_us = sent_us + config.ttl_us;
                    (slot.version, slot.until_us, slot.changed_us) = (version, until_us, changed_us);
                    self.serve_waiters(key, fx);
                }
                fx.send(origin.client, Msg::Written { origin, key, sent_us, version });
            }
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, fx: &mut Fx<'_, Node>) {
        let Timer::Lease(key) = timer else { return };
        self.serve_waiters(key, fx);
    }

    fn on_request(&mut self, _: RequestId, _: Op, _: &mut Fx<'_, Node>) {}
}

/// What a client remembers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Client {
    source: Source,
    /// The number of its newest read. The first is the time of its boot in µs, so that none is used twice.
    read: u64,
    /// The reads under way: their keys, and whether they wait for n2, directly or behind another reader.
    reads: Map<u64, (u64, bool)>,
    /// The key and the version that it has read last.
    last: Option<(u64, u64)>,
    /// Its writes, by their keys. Of the one under way: the version that n2 has, and whether n1 has deleted the old one.
    writes: client::Client<u64>,
    stored: Option<u64>,
    deleted: bool,
}

impl Client {
    fn read(&mut self, key: u64, fx: &mut Fx<'_, Node>) {
        self.read += 1;
        self.reads.insert(self.read, (key, false));
        fx.note(Note::Reads { read: self.read, key });
        fx.send(CACHE, Msg::Get { read: self.read, key });
        fx.set_timer(Timer::TimeOut(self.read), SILENT_US);
    }

    /// Reads n2.
    fn fetch(&mut self, read: u64, key: u64, lease_us: u64, known: u64, fx: &mut Fx<'_, Node>) {
        fx.note(Note::Fetches(key));
        fx.send(DATABASE, Msg::Read { read, key, lease_us, known });
        self.wait_for_database(read, fx);
    }

    /// A read fails unless its value arrives within the timeout.
    fn wait_for_database(&mut self, read: u64, fx: &mut Fx<'_, Node>) {
        if let Some((_, waits)) = self.reads.get_mut(&read) {
            *waits = true;
            fx.set_timer(Timer::TimeOut(read), TIMEOUT_US);
        }
    }

    /// A read has ended, unless it had before.
    fn got(&mut self, read: u64, version: u64, hit: bool, fx: &mut Fx<'_, Node>) {
        let Some((key, _)) = self.reads.remove(&read) else { return };
        self.last = Some((key, version));
        fx.cancel_timer(Timer::TimeOut(read));
        fx.note(Note::Got { read, key, version, hit });
    }

    /// Takes the next step of a write: update the database, then invalidate the cache.
    fn write(&mut self, fx: &mut Fx<'_, Node>) {
        if self.writes.start().is_some() {
            (self.stored, self.deleted) = (None, false);
        }
        let Some(&client::Job { op: key, .. }) = self.writes.current.as_ref() else { return };
        let (origin, aside) = (self.writes.origin(), fx.config().policy == WritePolicy::Aside);
        if bug!(fx, invalidate_before_commit) && aside && self.stored.is_none() && !self.deleted {
            // Until the write commits, a reader can refill the cache with the old value.
            fx.send(CACHE, Msg::Delete { origin, key });
            fx.set_timer(Timer::Again, AGAIN_US);
            return;
        }
        match self.stored {
            None => {
                fx.send(if aside { DATABASE } else { CACHE }, Msg::Write { origin, key, sent_us: 0 });
            }
            Some(version) if self.deleted || !aside => {
                let request = self.writes.finish(origin).and_then(|job| job.request);
                fx.note(Note::Wrote { key, version });
                if let Some(id) = request {
                    fx.reply(id, ());
                }
                fx.cancel_timer(Timer::Again);
                return self.write(fx);
            }
            Some(_) => fx.send(CACHE, Msg::Delete { origin, key }),
        }
        fx.set_timer(Timer::Again, AGAIN_US);
    }
}

impl Actor<Node> for Client {
    fn boot(_: &Disk<Node>, fx: &mut Fx<'_, Node>) -> Self {
        let mut client = Self {
            source: Source::default(),
            read: fx.monotonic_us(),
            reads: Map::new(),
            last: None,
            writes: client::Client::new(fx.me(), client::session(DRAW_SESSION, fx)),
            stored: None,
            deleted: false,
        };
        client.start_workload(fx);
        client
    }

    fn on_message(&mut self, _: NodeId, msg: Msg, fx: &mut Fx<'_, Node>) {
        match msg {
            Msg::Hit { read, version } => self.got(read, version, true, fx),
            Msg::Wait(read) => self.wait_for_database(read, fx),
            Msg::Miss { read, key, lease_us, known } => self.fetch(read, key, lease_us, known, fx),
            Msg::Value { read, key, lease_us, version, .. } => {
                if lease_us > 0 {
                    fx.send(CACHE, Msg::Fill { key, lease_us, version });
                }
                self.got(read, version, false, fx);
            }
            Msg::Written { origin, version, .. } if self.writes.waits_for(origin) && self.stored.is_none() => {
                self.stored = Some(version);
                self.write(fx);
            }
            Msg::Deleted(origin) if self.writes.waits_for(origin) && !self.deleted => {
                self.deleted = true;
                self.write(fx);
            }
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, fx: &mut Fx<'_, Node>) {
        match timer {
            Timer::Request => self.on_read_arrival(fx),
            Timer::Write => self.on_write_arrival(fx),
            Timer::TimeOut(read) => match self.reads.get(&read) {
                Some(&(key, false)) => self.fetch(read, key, 0, 0, fx),
                Some(_) => {
                    self.reads.remove(&read);
                    fx.note(Note::Failed(read));
                }
                None => {}
            },
            _ => self.write(fx),
        }
    }

    fn on_request(&mut self, id: RequestId, op: Op, fx: &mut Fx<'_, Node>) {
        let keys = fx.config().keys;
        match op {
            Op::Read(key) => {
                self.read(key.min(keys), fx);
                fx.reply(id, ());
            }
            Op::Write(key) => {
                // Where one is under way, this one comes behind it.
                let idle = self.writes.current.is_none();
                if self.writes.submit(Some(id), key.min(keys)) && idle {
                    self.write(fx);
                }
            }
        }
    }
}
