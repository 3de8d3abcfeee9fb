//! What replication promises to who posts and who reads. Which posts are acknowledged this hears from clients; what servers
//! have, it sees for itself.

mod acknowledged;
mod calls;
mod lag;
mod progress;
#[cfg(test)]
mod tests;

use std::collections::VecDeque;

use algorithms::bounded::LastN;
use algorithms::traffic::Histogram;
use check::sessions::{MONOTONIC_READS, MONOTONIC_WRITES, READ_YOUR_WRITES, Sessions, WRITES_FOLLOW_READS};
use check::{At, Board, Names, Oracle, Property, Reason};
use sim::{Command, Event, Map, Metrics, NodeId, Observer, Presence, Record, World, cell};

use self::acknowledged::{Ack, Acknowledged, Loss};
use self::calls::Calls;
use self::lag::{LagMeter, Lags};
use self::progress::{AVAILABILITY, Progress, RECOVERY, Request};
pub(super) use progress::quorums;

use super::{Cell, Feed, Log, Msg, Node, Note, Op, Position, Posts, Reads};

const DURABILITY: Property =
    Property::always("durability", "Durability", "A post that was acknowledged is in the log of every later primary");
const SINGLE_PRIMARY: Property = Property::always(
    "single-primary",
    "Single Primary",
    "Once another primary has taken over, the old one acknowledges nothing that the new one lacks",
);
const FRESH_READS: Property = Property::always(
    "fresh-primary-reads",
    "Fresh Primary Reads",
    "A read from the current primary has every post that was acknowledged before the read began",
);
const FAILOVER: Property = Property::sometimes("failover", "Failover", "A replica takes over");

/// What is checked, in the order in which people read it.
const PROPERTIES: [Property; 10] = [
    DURABILITY,
    SINGLE_PRIMARY,
    READ_YOUR_WRITES,
    MONOTONIC_READS,
    MONOTONIC_WRITES,
    WRITES_FOLLOW_READS,
    FRESH_READS,
    RECOVERY,
    AVAILABILITY,
    FAILOVER,
];

#[derive(Clone, Copy, Debug, Default, PartialEq, Metrics)]
pub(crate) struct ReplicationMetrics {
    pub acknowledged: u64,
    pub lost_after_failover: u64,
    lag_us_max: u64,
    failovers: u64,
    /// The percentiles include the posts that still wait or whose client has crashed.
    pub ack_us_p50: u64,
    pub ack_us_p99: u64,
    /// Reads that lack a post which was acknowledged before they began.
    pub stale_reads: u64,
    requests_waiting: u64,
    requests_abandoned: u64,
}

/// So many acknowledged posts are remembered for people.
const KEPT: usize = 64;

/// The state of the cluster when a read began.
#[derive(Clone, Debug)]
struct ReadStart {
    step: u64,
    /// How many posts of each client were acknowledged.
    posts: Vec<(NodeId, u64)>,
    /// The newest epoch with its primary, if the read is meant for the primary.
    primary: Option<(u64, NodeId)>,
}

#[derive(Clone, Debug)]
pub(crate) struct ReplicationOracle {
    pub board: Board,
    pub calls: Calls,
    sessions: Sessions<NodeId, u64>,
    acknowledged: Map<NodeId, Acknowledged>,
    /// The latest acknowledged posts, for people.
    pub latest: LastN<Posts, KEPT>,
    /// The newest epoch that has a primary, and who that is.
    primary: (u64, NodeId),
    /// The step in which that server took over.
    takeover_step: u64,
    /// The step of each node's latest crash.
    crash_steps: Map<NodeId, u64>,
    /// Whether that server was leading after its last step.
    leading: bool,
    reads: Map<NodeId, ReadStart>,
    progress: Progress,
    lag: LagMeter,
    /// How long posts took until they were acknowledged or abandoned, in µs.
    took: Histogram,
    now_us: u64,
    counts: ReplicationMetrics,
    primary_reads: u64,
}

/// A server's log: in memory while it runs, and on its disk while it is down.
pub(super) fn log_of(world: &World<Node>, node: NodeId) -> Option<&Log> {
    match (world.node(node), cell!(world.disk(node), Cell::Log)) {
        (Some(Node::Server(server)), _) => Some(&server.log),
        (None, Some(log)) if world.presence(node) == Presence::Present => Some(log),
        _ => None,
    }
}

fn posts_by(names: &Names, client: NodeId, count: u64) -> String {
    format!("{count} {} by {}", if count == 1 { "post" } else { "posts" }, names.of(client))
}

impl ReplicationOracle {
    pub fn new(names: Names) -> Self {
        Self {
            board: Board::new(&PROPERTIES, names),
            calls: Calls::default(),
            sessions: Sessions::default(),
            acknowledged: Map::new(),
            latest: LastN::new(),
            primary: (0, NodeId(0)),
            takeover_step: 0,
            crash_steps: Map::new(),
            leading: false,
            reads: Map::new(),
            progress: Progress::default(),
            lag: LagMeter::default(),
            took: Histogram::new(),
            now_us: 0,
            counts: ReplicationMetrics::default(),
            primary_reads: 0,
        }
    }

    pub fn metrics(&self) -> ReplicationMetrics {
        let (mut took, requests) = (self.took.clone(), &self.progress.requests);
        for post in requests.values().filter(|request| request.op == Op::Post) {
            took.record(self.now_us - post.began.time_us);
        }
        let [ack_us_p50, ack_us_p99] = [500_000, 990_000].map(|ppm| took.quantile(ppm).unwrap_or(0));
        ReplicationMetrics {
            lag_us_max: self.lag.max_us,
            ack_us_p50,
            ack_us_p99,
            requests_waiting: requests.len() as u64,
            ..self.counts
        }
    }

    pub(super) fn lag_samples(&self) -> &VecDeque<(u64, Lags)> {
        &self.lag.samples
    }

    fn lose(&mut self, at: At, client: NodeId, Loss { posts, first, ack }: Loss) {
        let (epoch, primary) = self.primary;
        self.counts.lost_after_failover += posts;
        self.board.violate_with(&DURABILITY, at, |names| {
            let (author, successor) = (names.of(client), names.of(primary));
            let text = format!(
                "{author}’s post {first} was acknowledged, and {successor}, the primary of epoch {epoch}, lacks it"
            );
            let reason = Reason::new(text).involves([client, primary]).cites([self.takeover_step]);
            let Some(Ack { server, step }) = ack else { return reason };
            reason.blames([server]).cites([step]).cites(self.crash_steps.get(&server).copied())
        });
    }

    /// A server begins to lead the newest epoch, or leads it again after a restart.
    fn leads(&mut self, at: At, node: NodeId, epoch: u64, log: &Log) {
        if epoch > self.primary.0 {
            self.primary = (epoch, node);
            self.takeover_step = at.step;
            self.lag.restart();
            if epoch > 1 {
                self.counts.failovers += 1;
                self.board.see(&FAILOVER, at, |names| format!("{} takes over in epoch {epoch}", names.of(node)));
            }
        }
        let clients: Vec<NodeId> = self.acknowledged.keys().copied().collect();
        for client in clients {
            if let Some(loss) = self.acknowledged.entry(client).or_default().remove_lost(client, log) {
                self.lose(at, client, loss);
            }
        }
    }

    /// A server acknowledges a post. `log` is that of the newest primary.
    fn acknowledges(&mut self, at: At, node: NodeId, posts: Posts, log: &Log) {
        let (epoch, primary) = self.primary;
        if node != primary && !log.has_post(posts.newest) {
            self.board.violate_with(&SINGLE_PRIMARY, at, |names| {
                let (client, count) = (posts.newest.client, posts.count);
                let [old, new, author] = [node, primary, client].map(|node| names.of(node));
                let text =
                    format!("{old} acknowledges post {count} of {author}, but {new} leads epoch {epoch}, and lacks it");
                Reason::new(text).blames([node]).involves([primary, client]).cites([self.takeover_step])
            });
        }
    }

    /// A client hears from `server` that its post is acknowledged. `log` is that of the newest primary, unless its disk is gone.
    fn posted(&mut self, at: At, server: NodeId, posts: Posts, log: Option<&Log>) {
        let (client, count) = (posts.newest.client, posts.count);
        self.counts.acknowledged += 1;
        self.latest.push(posts);
        let ack = Ack { server, step: at.step };
        let acknowledged = self.acknowledged.entry(client).or_default();
        match log {
            // It comes from a replaced primary, or was lost while the answer was on its way.
            Some(log) if !log.has_post(posts.newest) => {
                self.lose(at, client, Loss { posts: 1, first: count, ack: Some(ack) })
            }
            _ => acknowledged.push(posts.newest, log.map_or(count, |log| log.posts_of(client)), ack),
        }
        for broken in self.sessions.write(at, client, client, count) {
            let did = if broken.guarantee == MONOTONIC_WRITES { "written" } else { "read" };
            self.board.violate_with(&broken.guarantee, at, |names| {
                let who = names.of(client);
                let text =
                    format!("{who}’s new post is saved as its post {count}, without posts that {who} had {did} before");
                let earlier = broken.reason(names, |_, _| String::new());
                Reason::new(text)
                    .involves([client, server])
                    .cites([self.takeover_step])
                    .cites(earlier.citations().steps.iter().copied())
            });
        }
    }

    /// A client gets a feed from `server`.
    fn saw(&mut self, at: At, client: NodeId, server: NodeId, feed: &Feed) {
        // Of whom there is nothing, there are 0 posts.
        let seen: Vec<(NodeId, u64)> =
            self.acknowledged.keys().map(|&of| (of, feed.get(&of).map_or(0, |posts| posts.count))).collect();
        for broken in self.sessions.read(at, client, &seen) {
            self.board.violate_with(&broken.guarantee, at, |names| {
                broken.reason(names, |&client, count| posts_by(names, client, count)).involves([server])
            });
        }
    }

    /// Compares the feed that a server has sent, as of a position, with the posts that were acknowledged before the read began.
    fn check_recency(&mut self, at: At, client: NodeId, server: NodeId, feed: &Feed, position: Position) {
        let Some(start) = self.reads.remove(&client) else { return };
        self.primary_reads += u64::from(start.primary.is_some());
        let shown = |author: NodeId| feed.get(&author).map_or(0, |posts| posts.count);
        let Some(&(author, count)) = start.posts.iter().find(|&&(author, count)| shown(author) < count) else { return };
        self.counts.stale_reads += 1;
        let Some((epoch, primary)) = start.primary else { return };
        let reason = |names: &Names| {
            let (reader, source, shown) = (names.of(client), names.of(server), posts_by(names, author, shown(author)));
            let text =
                format!("{reader} reads {shown} at {source}, but post {count} was acknowledged before the read began");
            let acknowledged = self.acknowledged.get(&author).and_then(|posts| posts.step_of(count));
            Reason::new(text).blames([server]).involves([client, author]).cites([start.step]).cites(acknowledged)
        };
        if server != primary && position.epoch < epoch {
            self.board.concede_with(
                &FRESH_READS,
                at,
                "a replaced primary answers until it hears of the failover",
                reason,
            );
        } else {
            self.board.violate_with(&FRESH_READS, at, reason);
        }
    }

    /// A client sends a request, for the first time or again.
    fn asks(&mut self, at: At, client: NodeId, op: Op, reads: Reads) {
        if self.progress.requests.contains_key(&client) {
            return;
        }
        self.progress.requests.insert(client, Request::new(client, op, at));
        if op == Op::Post {
            self.acknowledged.entry(client).or_default();
        } else {
            let posts = self.acknowledged.iter().map(|(&author, posts)| (author, posts.count())).collect();
            self.reads.insert(
                client,
                ReadStart { step: at.step, posts, primary: (reads == Reads::Primary).then_some(self.primary) },
            );
        }
    }

    /// Ends a client's request, and returns whether it had one.
    fn end_request(&mut self, client: NodeId) -> bool {
        let Some(request) = self.progress.requests.remove(&client) else { return false };
        if request.op == Op::Post {
            self.took.record(self.now_us - request.began.time_us);
        }
        true
    }

    /// Judges the answer that a client accepts in this step.
    fn observe_answer(&mut self, record: &Record<Node>, world: &World<Node>) {
        let Event::Deliver { id, msg } = &record.event else { return };
        if !record.notes().any(|note| matches!(note, Note::Posted { .. } | Note::Saw { .. })) {
            return;
        }
        let at = At::of(record);
        self.end_request(id.to);
        match msg {
            Msg::Posted(posts) => self.posted(at, id.from, *posts, log_of(world, self.primary.1)),
            Msg::Feed { feed, at: position, .. } => {
                self.saw(at, id.to, id.from, feed);
                self.check_recency(at, id.to, id.from, feed, *position);
            }
            _ => {}
        }
    }

    /// Follows the role and the log of the server at which a step took place.
    fn observe_server(&mut self, at: At, node: NodeId, world: &World<Node>) {
        let server = world.node(node).and_then(Node::server);
        let leader = server.filter(|server| server.leads() && server.epoch >= self.primary.0);
        if let Some(server) = leader
            && (server.epoch > self.primary.0 || !self.leading)
        {
            self.leads(at, node, server.epoch, &server.log);
        }
        if node == self.primary.1 {
            self.leading = leader.is_some();
        }
        if let Some(server) = server {
            self.lag.ends(at.time_us, node, self.primary.1, server.log.end());
        }
    }
}

impl Observer<Node> for ReplicationOracle {
    fn observe(&mut self, record: &Record<Node>, world: &World<Node>) {
        let (at, reads) = (At::of(record), world.config().reads);
        self.now_us = at.time_us;
        self.board.observe(at);
        self.sessions.observe(record);
        self.calls.observe(record, world);
        self.lag.sample(world, self.primary.1);
        match record.event {
            Event::Command(Command::Crash(node) | Command::RemoveNode(node)) => {
                self.counts.requests_abandoned += u64::from(self.end_request(node));
                self.reads.remove(&node);
                self.crash_steps.insert(node, at.step);
            }
            Event::Command(Command::Set { .. }) if reads == Reads::Replica => {
                self.reads.values_mut().for_each(|start| start.primary = None);
            }
            _ => {}
        }
        if let Some(node) = record.event.node() {
            self.observe_server(at, node, world);
        }
        self.observe_answer(record, world);
        for (id, msg) in record.sent(world) {
            match msg {
                Msg::Post(origin) if record.event.node() == Some(origin.client) => {
                    self.asks(at, id.from, Op::Post, reads)
                }
                Msg::Read { origin, .. } if record.event.node() == Some(origin.client) => {
                    self.asks(at, id.from, Op::Read, reads)
                }
                Msg::Posted(posts) => {
                    if let Some(log) = log_of(world, self.primary.1) {
                        self.acknowledges(at, id.from, *posts, log);
                    }
                }
                _ => {}
            }
        }
        self.progress.observe(&mut self.board, record, world, self.primary, self.takeover_step);
    }
}

impl Oracle<Node> for ReplicationOracle {
    fn basis(&self, property: &Property, _now_us: u64) -> String {
        match *property {
            DURABILITY => {
                format!("{} posts acknowledged, {} lost", self.counts.acknowledged, self.counts.lost_after_failover)
            }
            FRESH_READS => format!("{} reads from the primary", self.primary_reads),
            AVAILABILITY => format!("{} requests waiting", self.progress.requests.len()),
            RECOVERY => format!("epoch {}", self.primary.0),
            _ => String::new(),
        }
    }

    fn board(&self) -> Option<&Board> {
        Some(&self.board)
    }
}
