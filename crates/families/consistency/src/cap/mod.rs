//! One shop, several sites, and a cut between them: what the CAP theorem is about.
//!
//! All sites sell the same tickets. On a *CP* store, which prefers consistency, a site has to agree with most others on each
//! ticket before it sells that, and refuses customers while it cannot. The agreement is Paxos, once for each ticket, on which
//! site may sell it (Lamport, "Paxos Made Simple", 2001). On an *AP* store, which prefers availability, a site sells whatever
//! is left as far as it knows, and tells the others. After a cut there may be customers without a ticket; n1 keeps the books, and
//! apologises.
//!
//! Gilbert and Lynch, "Brewer's Conjecture and the Feasibility of Consistent, Available, Partition-Tolerant Web Services", 2002;
//! and that a CP store is slower even while all links work is the rest of PACELC (Abadi, "Consistency Tradeoffs in Modern
//! Distributed Database System Design", IEEE Computer 45(2), 2012).
//!
//! What it survives: any fault of machines, disks, clocks and links. Left out: sites that open later sell nothing.

mod agreement;
mod lab;
mod oracle;
mod panes;
mod workload;

use algorithms::client::{Client, Origin, session};
use algorithms::clocks::VectorClock;
use sim::{Disk, Flags, Fx, Map, Named, NodeId, Operation, Param, Params, Protocol, RequestId, bug, cell};

use agreement::{Ballot, Deal, Vote};

pub use lab::{ENTRY, PANES};

/// RNG stream ids.
mod draw {
    pub const SESSION: u32 = 0;
    pub const CUSTOMER: u32 = 1;
    pub const RETRY: u32 = 2;
}

/// From one look at each other's books to the next, in µs.
const BOOKS_US: u64 = 250_000;
/// A site that is outbid waits for up to so long, in µs.
const RETRY_US: u64 = 60_000;

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Params)]
struct Config {
    #[param(title = "Sites", default = 3, bounds = 3..=7)]
    nodes: u32,
    #[param(title = "Store", live)]
    store: Store,
    /// The number of tickets.
    #[param(title = "Tickets", default = 30, bounds = 1..=500)]
    stock: u64,
    /// From one customer of a site to its next, in µs; 0 for none.
    #[param("customer-every-ms", title = "Customer interval (0 = off)", default = 500, bounds = 0..=60_000, live)]
    customer_us: u64,
    /// So long a customer waits for an answer, in µs.
    #[param("patience-ms", title = "Customer timeout", default = 500, bounds = 400..=10_000, live)]
    patience_us: u64,
    bugs: Bugs,
}

impl Config {
    fn sites(&self) -> impl Iterator<Item = NodeId> + Clone + use<> {
        (0..self.nodes).map(NodeId)
    }

    /// How many sites have to agree.
    const fn quorum(&self) -> usize {
        if bug!(self, refuses_on_majority_side) {
            // One unreachable site now blocks every sale.
            return self.nodes as usize;
        }
        self.nodes as usize / 2 + 1
    }
}

/// What the store prefers when sites cannot reach each other.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Param)]
enum Store {
    /// Consistency: it refuses.
    #[default]
    #[choice("consistent (CP)")]
    Cp,
    /// Availability: it sells.
    #[choice("available (AP)")]
    Ap,
}

/// Known mistakes. All off is as published.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Flags)]
struct Bugs {
    /// A site waits for all the others instead of a majority. As soon as one cannot be reached, nobody sells anything.
    #[title("refuses on the majority side")]
    refuses_on_majority_side: bool,
    /// The books have a single version counter in place of a vector clock. After two concurrent sales both
    /// sites are at the same number, and each mistakes the other’s books for its own.
    #[title("a counter called vector clock")]
    counter_called_vector_clock: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Named)]
enum Msg {
    /// May I have this ticket? A ballot with a higher number counts.
    Ask { ticket: u64, ballot: Ballot },
    /// You may, unless somebody has it already: who was to get it when.
    Promise { ticket: u64, ballot: Ballot, accepted: Option<(Ballot, NodeId)> },
    /// This site gets the ticket.
    Accept { ticket: u64, ballot: Ballot, owner: NodeId },
    /// It is on disk.
    Accepted { ticket: u64, ballot: Ballot },
    /// Somebody else has a higher ballot.
    Outbid { ticket: u64, ballot: Ballot },
    /// What the sender knows to be sold.
    Books(Books),
}

/// What is sold.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Books {
    /// On a CP store: whose each ticket is.
    owners: Map<u64, NodeId>,
    /// On an AP store: how many each site has sold.
    sold: VectorClock,
    /// How many customers were told that they get no ticket after all. Only n1 tells them.
    apologies: u64,
    /// A scalar version number, and the total of sales at that version.
    single: (u64, u64),
}

impl Books {
    fn merge(&mut self, other: &Self) {
        self.owners.extend(other.owners.iter().map(|(ticket, owner)| (*ticket, *owner)));
        self.sold.merge(&other.sold);
        self.apologies = self.apologies.max(other.apologies);
        self.single = if other.single.0 > self.single.0 { other.single } else { self.single };
    }

    /// How many were sold without asking, as far as its books say.
    fn count(&self, config: &Config) -> u64 {
        if bug!(config, counter_called_vector_clock) {
            // Concurrent sales get the same version number, so a merge keeps only one of them.
            return self.single.1;
        }
        self.total()
    }

    /// How many all sites have sold on an AP store.
    fn total(&self) -> u64 {
        self.sold.entries().map(|(_, count)| count).sum()
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Named)]
enum Timer {
    /// A customer comes.
    Customer,
    /// A customer has waited for long enough.
    Patience,
    /// It is time to ask for a ticket again.
    Again,
    /// It is time to compare books.
    Books,
    /// Automatic customers are off, and may have been switched on again.
    Idle,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Named, Operation)]
enum Op {
    /// Somebody wants a ticket.
    Buy,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Named)]
enum Ret {
    Sold,
    /// There may be tickets, but nobody can tell.
    Refused,
    SoldOut,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Named)]
enum Cell {
    Votes(Map<u64, Vote>),
    /// The books, and how many of its own tickets a site has handed out.
    Books(Books, u64),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Named)]
enum Note {
    /// A customer has an answer, so many µs after being next in line.
    #[named(ret.name())]
    Answered { ret: Ret, took_us: u64 },
    /// So many customers have paid and get no ticket after all.
    Apologises(u64),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Site {
    customers: Client<Op>,
    since_us: u64,
    votes: Map<u64, Vote>,
    books: Books,
    handed_out: u64,
    /// The ticket that it asks for.
    deal: Option<Deal>,
    /// The highest ballot that it knows of.
    round: u64,
    /// What the last customer was told.
    last: Option<Ret>,
}

impl Site {
    fn save(&self, fx: &mut Fx<'_, Self>) {
        fx.save(Cell::Books(self.books.clone(), self.handed_out));
    }

    /// How many tickets are left, as far as is known here; less than 0 if too many are sold.
    fn left(&self, config: &Config) -> i64 {
        let sold = self.books.owners.len() as u64 + self.books.count(config);
        config.stock as i64 + self.books.apologies as i64 - sold as i64
    }

    /// How many tickets it has sold, as `me`.
    fn sales(&self, me: NodeId) -> u64 {
        self.handed_out + self.books.sold.get(me)
    }

    /// Serves whoever is next.
    fn serve(&mut self, fx: &mut Fx<'_, Self>) {
        while self.customers.start().is_some() {
            self.since_us = fx.monotonic_us();
            fx.set_timer(Timer::Patience, fx.config().patience_us);
            self.sell(fx);
        }
    }

    /// Sells a ticket to whoever waits, or begins to ask for one.
    fn sell(&mut self, fx: &mut Fx<'_, Self>) {
        let (config, me) = (fx.config(), fx.me());
        if self.customers.current.is_none() {
            return;
        }
        let own = self.books.owners.values().filter(|owner| **owner == me).count() as u64;
        if config.store == Store::Cp && own > self.handed_out {
            self.handed_out += 1;
            self.save(fx);
            self.answer(Ret::Sold, fx);
        } else if self.left(config) <= 0 {
            self.answer(Ret::SoldOut, fx);
        } else if config.store == Store::Cp {
            self.bid(fx);
        } else {
            self.books.sold.tick(me);
            self.books.single = (self.books.single.0 + 1, self.books.single.1 + 1);
            self.save(fx);
            self.broadcast_books(fx);
            self.answer(Ret::Sold, fx);
        }
    }

    fn answer(&mut self, ret: Ret, fx: &mut Fx<'_, Self>) {
        let origin: Origin = self.customers.origin();
        if let Some(job) = self.customers.finish(origin) {
            fx.cancel_timer(Timer::Patience);
            fx.note(Note::Answered { ret, took_us: fx.monotonic_us() - self.since_us });
            if let Some(id) = job.request {
                fx.reply_durable(id, ret);
            }
            self.last = Some(ret);
        }
    }

    fn broadcast_books(&self, fx: &mut Fx<'_, Self>) {
        let me = fx.me();
        for other in fx.config().sites().filter(|&other| other != me) {
            fx.send_durable(other, Msg::Books(self.books.clone()));
        }
    }

    /// Merges another site’s books. n1 apologizes for tickets that turn out to be oversold.
    fn on_books(&mut self, books: &Books, fx: &mut Fx<'_, Self>) {
        let before = self.books.clone();
        self.books.merge(books);
        let (config, me) = (fx.config(), fx.me());
        let over = -self.left(config);
        if me.0 == 0 && over > 0 {
            self.books.apologies += over as u64;
            fx.note(Note::Apologises(over as u64));
        }
        if self.books != before {
            self.save(fx);
        }
        if self.deal.as_ref().is_some_and(|deal| self.books.owners.contains_key(&deal.ticket)) {
            self.deal = None;
            self.sell(fx);
        }
    }
}

impl Protocol for Site {
    type Config = Config;
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Ret;
    type Cell = Cell;
    type Entry = ();
    type Note = Note;

    fn boot(disk: &Disk<Self>, fx: &mut Fx<'_, Self>) -> Self {
        let votes = cell!(disk, Cell::Votes).cloned().unwrap_or_default();
        let (books, handed_out) =
            cell!(disk, Cell::Books(books, handed_out) => (books.clone(), *handed_out)).unwrap_or_default();
        let round = votes.values().map(|vote| vote.promised.round).max().unwrap_or(0);
        if fx.me().0 < fx.config().nodes {
            Self::schedule_customer(fx);
            fx.set_timer(Timer::Books, BOOKS_US);
        }
        let customers = Client::new(fx.me(), session(draw::SESSION, fx));
        Self { customers, since_us: 0, votes, books, handed_out, deal: None, round, last: None }
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, fx: &mut Fx<'_, Self>) {
        match msg {
            Msg::Books(books) => self.on_books(&books, fx),
            Msg::Ask { ticket, ballot } => {
                let answer = self.promise(ticket, ballot, fx);
                fx.send_durable(from, answer);
            }
            Msg::Accept { ticket, ballot, owner } => {
                let answer = self.accept(ticket, ballot, owner, fx);
                fx.send_durable(from, answer);
            }
            answer => self.on_vote(from, answer, fx),
        }
        self.serve(fx);
    }

    fn on_timer(&mut self, timer: Timer, fx: &mut Fx<'_, Self>) {
        match timer {
            Timer::Customer => self.on_customer(fx),
            Timer::Idle => Self::schedule_customer(fx),
            Timer::Patience => self.answer(Ret::Refused, fx),
            Timer::Again => {
                self.deal = None;
                self.sell(fx);
            }
            Timer::Books => {
                self.broadcast_books(fx);
                fx.set_timer(Timer::Books, BOOKS_US);
            }
        }
        self.serve(fx);
    }

    fn on_request(&mut self, id: RequestId, op: Op, fx: &mut Fx<'_, Self>) {
        if fx.me().0 >= fx.config().nodes || !self.customers.submit(Some(id), op) {
            return fx.reply(id, Ret::Refused);
        }
        self.serve(fx);
    }
}
