//! A node that runs the script: it passes each event to the sandbox, and carries out the effects within the limits.

use std::cell::OnceCell;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::rc::Rc;

use histories::Topology;
use sandbox::{Effect, Event, Machine, ScriptError};
use serde_json::{Value, json};
use sim::hash::StableHasher;
use sim::{Actor, Disk, Fx, NodeId, RequestId, Set};

use super::limits::{self, Budget};
use super::{Cell, Msg, Node, Note, Op, Role, Timer};
use crate::common::intern;

/// RNG stream ids.
const DRAW_SEED: u32 = 1;

#[derive(Clone)]
pub(super) struct Server {
    /// `None` after an error, and on a machine that was added later.
    machine: Option<Machine>,
    pub error: Option<Rc<ScriptError>>,
    pub role: Role,
    /// A hash of all events and effects. It stands for the interpreter's memory in the state hash.
    transcript: u64,
    budget: Budget,
    /// The fuel that the latest event took.
    pub fuel_used: u32,
    /// The time of the latest event.
    wall_us: i64,
    /// Whether the latest event has sent a message.
    has_sent: bool,
    timers: Set<u32>,
    saved_bytes: usize,
    entry_bytes: usize,
    /// The result of `node.show` since the latest event.
    shown: OnceCell<Rc<Value>>,
    /// The reply that a read would get since the latest event.
    readable: OnceCell<Rc<Value>>,
}

impl Actor<Node> for Server {
    fn boot(disk: &Disk<Node>, fx: &mut Fx<'_, Node>) -> Self {
        let config = fx.config();
        let mut server = Self {
            machine: None,
            error: None,
            role: Role::Follower,
            transcript: 0,
            budget: Budget::new(config.servers, fx.monotonic_us()),
            fuel_used: 0,
            wall_us: 0,
            has_sent: false,
            timers: Set::new(),
            saved_bytes: saved(disk).map_or(0, str::len),
            entry_bytes: disk.entries().iter().map(|entry| entry.len() + limits::ENTRY_BYTES).sum(),
            shown: OnceCell::new(),
            readable: OnceCell::new(),
        };
        if !config.is_server(fx.me()) {
            return server;
        }
        match Machine::compile(&config.source, limits::heap_bytes(config.servers)) {
            Ok(machine) => {
                server.machine = Some(machine);
                let fuel = limits::BOOT_FUEL + limits::BOOT_FUEL_PER_BYTE * server.disk_bytes() as u64;
                server.run(Event::Boot(&boot_json(disk, fx)), fuel, fx);
            }
            Err(error) => server.stop(error, fx),
        }
        server
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, fx: &mut Fx<'_, Node>) {
        self.run_within_budget(Event::Message { src: &fx.config().addresses[from.index()], body: &msg.body }, fx);
    }

    fn on_timer(&mut self, timer: Timer, fx: &mut Fx<'_, Node>) {
        if let Timer::Script(id) = timer {
            self.timers.remove(&id);
            self.run_within_budget(Event::Timer(id), fx);
        }
    }

    fn on_request(&mut self, _: RequestId, _: Op, _: &mut Fx<'_, Node>) {}
}

fn saved(disk: &Disk<Node>) -> Option<&str> {
    if let Some(Cell::Saved(json)) = disk.cells().first() { Some(json) } else { None }
}

fn boot_json(disk: &Disk<Node>, fx: &mut Fx<'_, Node>) -> String {
    let config = fx.config();
    let (ids, id) = (&config.addresses[..config.servers as usize], &config.addresses[fx.me().index()]);
    let node = json!({
        "id": id, "ids": ids, "peers": ids.iter().filter(|other| *other != id).collect::<Vec<_>>(),
        "neighbors": Topology::Grid.neighbors(ids)[id], "addresses": *config.addresses,
    });
    let seed = fx.draw(DRAW_SEED, 0, u32::MAX.into());
    // A late reply to an earlier incarnation must not match a request of this one, and neither must the
    // reply to a client's request that the script has passed on.
    let msg_id = (u64::from(fx.incarnation()) + 1) * 1_000_000_000;
    let saved = saved(disk).map(|json| format!(r#""saved":{json},"#)).unwrap_or_default();
    let entries = disk.entries().join(",");
    format!(r#"{{"node":{node},"seed":{seed},"msgId":{msg_id},"stored":{{{saved}"entries":[{entries}]}}}}"#)
}

impl Server {
    fn run_within_budget(&mut self, event: Event<'_>, fx: &mut Fx<'_, Node>) {
        self.budget.refill(fx.monotonic_us());
        self.run(event, self.budget.fuel.level.min(limits::EVENT_FUEL), fx);
        self.budget.fuel.take(self.fuel_used.into());
    }

    fn run(&mut self, event: Event<'_>, fuel: u64, fx: &mut Fx<'_, Node>) {
        (self.fuel_used, self.has_sent, self.wall_us) = (0, false, fx.signed_wall_us());
        let Some(machine) = &mut self.machine else { return };
        let output = machine.handle(event, fuel as u32, fx.signed_wall_us());
        self.fuel_used = output.fuel_used;
        self.transcript = StableHasher::of(&(self.transcript, event, &output.text));
        self.shown.take();
        self.readable.take();
        let result = if self.budget.bytes.take(output.text.len() as u64) {
            output.effects().try_for_each(|effect| self.apply(effect, fx))
        } else {
            let kib = self.budget.bytes.per_second / 1024;
            Err(ScriptError::new(format!("too much output: a node may send, write and log {kib} KiB per second")))
        };
        if let Err(error) = result {
            self.stop(error, fx);
        }
    }

    fn apply(&mut self, effect: Effect<'_>, fx: &mut Fx<'_, Node>) -> Result<(), ScriptError> {
        match effect {
            Effect::Send { dest, kind, body } => self.send(dest, kind, body, fx)?,
            Effect::SetTimer(id, after_us) => {
                self.timers.insert(id);
                if self.timers.len() > limits::TIMERS_MAX {
                    return Err(ScriptError::new(format!("too many timers: a node may have {}", limits::TIMERS_MAX)));
                }
                fx.set_timer(Timer::Script(id), after_us);
            }
            Effect::CancelTimer(id) => {
                self.timers.remove(&id);
                fx.cancel_timer(Timer::Script(id));
            }
            Effect::Save(json) => {
                self.saved_bytes = json.len();
                self.check_disk()?;
                fx.save(Cell::Saved(json.into()));
            }
            Effect::Append(json) => {
                self.entry_bytes += json.len() + limits::ENTRY_BYTES;
                self.check_disk()?;
                fx.append(json.into());
            }
            Effect::SetRole("leader", term) => self.set_role(Role::Leader(term), fx),
            Effect::SetRole("candidate", term) => self.set_role(Role::Candidate(term), fx),
            Effect::SetRole(..) => self.set_role(Role::Follower, fx),
            Effect::Note(text) => fx.note(Note::Noted(text.into())),
            Effect::Log(text) => fx.note(Note::Logged(text.into())),
            Effect::Show(_) => {}
            Effect::Fail(error) => return Err(error),
        }
        Ok(())
    }

    fn send(&mut self, dest: &str, kind: &str, body: &str, fx: &mut Fx<'_, Node>) -> Result<(), ScriptError> {
        let kind = intern::word(kind);
        let Some(to) = fx.config().addresses.iter().position(|name| name == dest) else {
            return Err(ScriptError::new("a message has an unknown address"));
        };
        if body.len() > limits::MESSAGE_BYTES_MAX {
            let (size, limit) = (body.len().div_ceil(1024), limits::MESSAGE_BYTES_MAX / 1024);
            return Err(ScriptError::new(format!("a message to {dest} has {size} KiB; the limit is {limit} KiB")));
        }
        if !self.budget.messages.take(1) {
            let rate = self.budget.messages.per_second;
            return Err(ScriptError::new(format!("message flood: a node may send {rate} messages per second")));
        }
        let msg = Msg { kind, body: body.into() };
        if !std::mem::replace(&mut self.has_sent, true) {
            fx.note(Note::Sent(msg.clone()));
        }
        fx.send_durable(NodeId(to as u32), msg);
        Ok(())
    }

    fn set_role(&mut self, role: Role, fx: &mut Fx<'_, Node>) {
        if std::mem::replace(&mut self.role, role) != role {
            fx.note(Note::Became(role));
        }
    }

    const fn disk_bytes(&self) -> usize {
        self.saved_bytes + self.entry_bytes
    }

    fn check_disk(&self) -> Result<(), ScriptError> {
        if self.disk_bytes() > limits::DISK_BYTES_MAX {
            return Err(ScriptError::new(format!(
                "the disk is full: a node has {} KiB",
                limits::DISK_BYTES_MAX / 1024
            )));
        }
        Ok(())
    }

    fn stop(&mut self, error: ScriptError, fx: &mut Fx<'_, Node>) {
        let error = error.explained(&fx.config().source);
        for &id in &std::mem::take(&mut self.timers) {
            fx.cancel_timer(Timer::Script(id));
        }
        (self.machine, self.error) = (None, Some(Rc::new(error.clone())));
        fx.note(Note::Failed(error));
        self.set_role(Role::Follower, fx);
    }

    /// Returns the result of the script's `node.show`. It runs on a clone, so that looking changes nothing.
    pub fn shown(&self) -> &Value {
        self.shown.get_or_init(|| {
            let Some(mut machine) = self.machine.clone() else { return Rc::default() };
            Rc::new(match machine.handle(Event::Show, limits::SHOW_FUEL, self.wall_us).effects().last() {
                Some(Effect::Show(json)) if json.len() <= limits::SHOW_BYTES_MAX => {
                    serde_json::from_str(json).unwrap_or_default()
                }
                Some(Effect::Fail(error)) => json!({"show failed": error.to_string()}),
                _ => json!({"show failed": format!("its result has more than {} KiB", limits::SHOW_BYTES_MAX / 1024)}),
            })
        })
    }

    /// Returns the reply that a client's read would get now, or null if the script would not reply at once. It runs on a clone.
    pub fn readable(&self) -> &Value {
        self.readable.get_or_init(|| {
            let Some(mut machine) = self.machine.clone() else { return Rc::default() };
            let read = Event::Message { src: "c1", body: r#"{"type":"read","msg_id":0}"# };
            let reply =
                machine.handle(read, limits::SHOW_FUEL, self.wall_us).effects().find_map(|effect| match effect {
                    Effect::Send { dest: "c1", kind: "read_ok", body } => serde_json::from_str(body).ok(),
                    _ => None,
                });
            Rc::new(reply.unwrap_or_default())
        })
    }

    pub fn keyframe_bytes(&self) -> usize {
        self.machine.as_ref().map_or(0, Machine::private_bytes) + self.disk_bytes()
    }
}

impl Hash for Server {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        (self.transcript, self.error.is_some()).hash(hasher);
    }
}

impl fmt::Debug for Server {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Server")
            .field("transcript", &self.transcript)
            .field("error", &self.error)
            .finish_non_exhaustive()
    }
}
