//! Idempotency keys: a client retries a payment over a lossy link, and the card is still charged once (Helland, "Idempotence Is
//! Not a Medical Condition", 2012; the IETF draft "The Idempotency-Key HTTP Header Field").
//!
//! The client picks a key for each *intent*, saves it, and sends it with every try. The server claims the key under a unique
//! constraint, then commits key, amount and charge in one transaction. A retry gets the stored receipt, or "in progress" while the
//! first try is running. The same key with another amount is rejected. Keys expire.
//!
//! It survives any fault of machines, disks and links, provided that no try arrives after its key has expired. Left out: backoff,
//! declined cards, and charges in an outside system that cannot share the transaction.

mod lab;
mod oracle;

use sim::{
    Actor, Disk, Flags, Fx, LinkProfile, Map, Named, NodeId, Operation, ParamKey, Params, Protocol, RequestId, Variants,
};

pub use lab::{ENTRY, PANES};

const SERVER: NodeId = NodeId(0);
const CLIENTS: u32 = 2;

/// How long a transaction takes, in µs.
const TRANSACTION_US: u64 = 60_000;
/// Clients retry for this long, in µs.
const RETRY_FOR_US: u64 = 30_000_000;
/// A client has at most this many payments open.
const OPEN_MAX: usize = 8;
const DRAW_AMOUNT: u32 = 1;

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Params)]
struct Config {
    /// Whether requests carry their key.
    #[param]
    key: bool,
    #[param("key-ttl-ms")]
    ttl_us: u64,
    #[param("timeout-ms")]
    timeout_us: u64,
    #[param("pay-every-ms")]
    pay_us: u64,
    bugs: Bugs,
}

/// Known mistakes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Flags)]
struct Bugs {
    /// Requests carry no key, so the server cannot tell a retry from a new payment.
    #[title("retries without a key")]
    no_key: bool,
    /// The server charges first and stores the key in a second transaction. A retry or a crash in between charges again.
    #[title("stores the key after the charge")]
    key_after_charge: bool,
    /// The server compares only the key. A different payment that reuses it gets the old receipt and is never charged.
    #[title("ignores the payload")]
    key_ignores_payload: bool,
}

/// A client, and a number of its own choosing.
type Key = (NodeId, u64);
/// A payment that somebody meant to make: a client, and which of its payments. The server only echoes it.
type Intent = (NodeId, u64);

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Charge {
    intent: Intent,
    key: Option<Key>,
    amount: u32,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Named)]
enum Msg {
    Charge(Charge),
    /// With the number of the charge.
    Receipt(Intent, u64),
    /// HTTP 409.
    InProgress,
    /// HTTP 422.
    Mismatch(Intent),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Named)]
enum Timer {
    Commit(u64),
    NextPayment,
    Retry(u64),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Named, Operation)]
enum Op {
    Pay(u32),
    /// A client's mistake: a larger payment with the key of the one before.
    ReuseKey,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Named)]
enum Cell {
    Ledger(Ledger),
    Payments(Client),
}

/// How a payment ends for its client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Named)]
enum End {
    Paid,
    Rejected,
    GaveUp,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Named)]
enum Note {
    Tried(Charge, u32),
    NoKey,
    Charged(Charge),
    Replayed(Charge),
    Conflict(Charge),
    Mismatch(Charge),
    #[named(end.name())]
    Ended {
        intent: Intent,
        amount: u32,
        end: End,
    },
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Variants)]
enum Node {
    Server(Server),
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
        if fx.me() == SERVER { Self::Server(Actor::boot(disk, fx)) } else { Self::Client(Actor::boot(disk, fx)) }
    }

    fn set(config: &mut Config, link: &mut LinkProfile, key: ParamKey, value: (u64, u64)) {
        if key == ParamKey::of("loss-ppm") {
            link.loss_ppm = value.0 as u32;
        } else {
            config.set(key, value);
        }
    }

    sim::actors!(Server, Client);
}

/// A row of the key table.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Stored {
    amount: u32,
    receipt: u64,
    expires_us: u64,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Ledger {
    charges: u64,
    keys: Map<Key, Stored>,
}

impl Ledger {
    fn on(disk: &Disk<Node>) -> Option<&Self> {
        if let Some(Cell::Ledger(ledger)) = disk.cell("ledger") { Some(ledger) } else { None }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Server {
    ledger: Ledger,
    /// Open transactions, which a crash rolls back. One that has a receipt has only its key left to store.
    running: Map<u64, (Charge, Option<u64>)>,
    transactions: u64,
}

impl Server {
    fn begin(&mut self, charge: Charge, receipt: Option<u64>, fx: &mut Fx<'_, Node>) {
        self.transactions += 1;
        self.running.insert(self.transactions, (charge, receipt));
        fx.set_timer(Timer::Commit(self.transactions), TRANSACTION_US);
    }
}

impl Actor<Node> for Server {
    fn boot(disk: &Disk<Node>, _: &mut Fx<'_, Node>) -> Self {
        Self { ledger: Ledger::on(disk).cloned().unwrap_or_default(), running: Map::new(), transactions: 0 }
    }

    fn on_message(&mut self, client: NodeId, msg: Msg, fx: &mut Fx<'_, Node>) {
        let Msg::Charge(charge) = msg else { return };
        self.ledger.keys.retain(|_, stored| stored.expires_us > fx.monotonic_us());
        let Some(key) = charge.key else {
            fx.note(Note::NoKey);
            return self.begin(charge, None, fx);
        };
        let bugs = fx.config().bugs;
        // The unique constraint also covers rows that are not committed yet.
        let claimed = !bugs.key_after_charge && self.running.values().any(|(other, _)| other.key == charge.key);
        let (note, reply) = match self.ledger.keys.get(&key) {
            Some(stored) if stored.amount == charge.amount || bugs.key_ignores_payload => {
                (Note::Replayed(charge), Msg::Receipt(charge.intent, stored.receipt))
            }
            Some(_) => (Note::Mismatch(charge), Msg::Mismatch(charge.intent)),
            None if claimed => (Note::Conflict(charge), Msg::InProgress),
            None => return self.begin(charge, None, fx),
        };
        fx.note(note);
        fx.send_durable(client, reply);
    }

    fn on_timer(&mut self, timer: Timer, fx: &mut Fx<'_, Node>) {
        let Timer::Commit(transaction) = timer else { return };
        let Some((charge, charged)) = self.running.remove(&transaction) else { return };
        if charged.is_none() {
            self.ledger.charges += 1;
            fx.note(Note::Charged(charge));
            if fx.config().bugs.key_after_charge {
                fx.save(Cell::Ledger(self.ledger.clone()));
                return self.begin(charge, Some(self.ledger.charges), fx);
            }
        }
        let receipt = charged.unwrap_or(self.ledger.charges);
        if let Some(key) = charge.key {
            let expires_us = fx.monotonic_us() + fx.config().ttl_us;
            self.ledger.keys.insert(key, Stored { amount: charge.amount, receipt, expires_us });
        }
        fx.save(Cell::Ledger(self.ledger.clone()));
        fx.send_durable(charge.intent.0, Msg::Receipt(charge.intent, receipt));
    }

    fn on_request(&mut self, _: RequestId, _: Op, _: &mut Fx<'_, Node>) {}
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Payment {
    key: u64,
    amount: u32,
    tries: u32,
    deadline_us: u64,
}

/// A client's state. It is on disk, so a retry after a crash still has its key.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Client {
    intents: u64,
    open: Map<u64, Payment>,
    /// Key and amount of the newest payment.
    last: (u64, u32),
}

impl Client {
    fn pay(&mut self, op: Op, fx: &mut Fx<'_, Node>) {
        if self.open.len() == OPEN_MAX {
            return;
        }
        self.intents += 1;
        let (key, amount) = match op {
            Op::Pay(amount) => (self.intents, amount),
            Op::ReuseKey => (self.last.0, self.last.1 + 10),
        };
        self.last = (key, amount);
        self.open
            .insert(self.intents, Payment { key, amount, tries: 0, deadline_us: fx.monotonic_us() + RETRY_FOR_US });
        fx.save(Cell::Payments(self.clone()));
        self.attempt(self.intents, fx);
    }

    fn attempt(&mut self, number: u64, fx: &mut Fx<'_, Node>) {
        let Some(payment) = self.open.get_mut(&number) else { return };
        let (intent, config) = ((fx.me(), number), fx.config());
        if fx.monotonic_us() >= payment.deadline_us {
            return self.end(intent, End::GaveUp, fx);
        }
        payment.tries += 1;
        let key = (config.key && !config.bugs.no_key).then_some((fx.me(), payment.key));
        let charge = Charge { intent, key, amount: payment.amount };
        fx.note(Note::Tried(charge, payment.tries));
        fx.send_durable(SERVER, Msg::Charge(charge));
        fx.set_timer(Timer::Retry(number), config.timeout_us);
    }

    fn end(&mut self, intent: Intent, end: End, fx: &mut Fx<'_, Node>) {
        let Some(Payment { amount, .. }) = self.open.remove(&intent.1) else { return };
        fx.save(Cell::Payments(self.clone()));
        fx.cancel_timer(Timer::Retry(intent.1));
        fx.note(Note::Ended { intent, amount, end });
    }
}

impl Actor<Node> for Client {
    fn boot(disk: &Disk<Node>, fx: &mut Fx<'_, Node>) -> Self {
        let mut client =
            if let Some(Cell::Payments(saved)) = disk.cell("payments") { saved.clone() } else { Self::default() };
        for number in client.open.clone().into_keys() {
            client.attempt(number, fx);
        }
        if fx.me().0 <= CLIENTS && fx.config().pay_us > 0 {
            fx.set_timer(Timer::NextPayment, fx.config().pay_us * u64::from(fx.me().0));
        }
        client
    }

    fn on_message(&mut self, _: NodeId, msg: Msg, fx: &mut Fx<'_, Node>) {
        match msg {
            Msg::Receipt(intent, _) => self.end(intent, End::Paid, fx),
            Msg::Mismatch(intent) => self.end(intent, End::Rejected, fx),
            Msg::InProgress | Msg::Charge(_) => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, fx: &mut Fx<'_, Node>) {
        if let Timer::Retry(number) = timer {
            return self.attempt(number, fx);
        }
        fx.set_timer(Timer::NextPayment, fx.config().pay_us * u64::from(CLIENTS));
        if self.open.is_empty() {
            let amount = fx.draw(DRAW_AMOUNT, 5, 45) as u32;
            self.pay(Op::Pay(amount), fx);
        }
    }

    fn on_request(&mut self, request: RequestId, op: Op, fx: &mut Fx<'_, Node>) {
        self.pay(op, fx);
        fx.reply_durable(request, ());
    }
}
