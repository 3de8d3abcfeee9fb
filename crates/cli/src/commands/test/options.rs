//! Maelstrom's flags, and the test that they describe.

use histories::Isolation;
use lab::InputError;
use maelstrom::{Test, Topology, Workload};

use crate::args::values;
use crate::exit::Failure;

const NODES_MAX: u64 = 100;
const CLIENTS_MAX: u64 = 400;
const SECONDS_MAX: f64 = 86_400.0;
const RATE_MAX: f64 = 100_000.0;

/// A number of clients, in all or per node.
#[derive(Clone, Copy)]
enum Concurrency {
    Total(u64),
    PerNode(u64),
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Distribution {
    Constant,
    Uniform,
    Exponential,
}

impl Distribution {
    const ALL: [(&str, Self); 3] =
        [("constant", Self::Constant), ("uniform", Self::Uniform), ("exponential", Self::Exponential)];
}

#[derive(clap::Args)]
pub struct Options {
    /// The requests that clients send, and their check
    #[arg(short, long, value_name = "NAME", default_value = "lin-kv", value_parser = values::choice(Workload::ALL))]
    workload: Workload,

    /// The number of nodes, named n0, n1, …
    #[arg(long, value_name = "N", value_parser = values::within(1, NODES_MAX))]
    node_count: Option<u64>,

    /// The names of the nodes, unless --node-count is given
    #[arg(long, value_name = "NAMES", value_delimiter = ',', default_value = "n1,n2,n3,n4,n5")]
    nodes: Vec<String>,

    /// The number of clients; 2n means two per node
    #[arg(long, value_name = "N", default_value = "1n", value_parser = concurrency)]
    concurrency: Concurrency,

    /// Requests per second, over all clients
    #[arg(long, default_value = "5", value_parser = rate)]
    rate: f64,

    /// The duration of the load
    #[arg(id = "time-limit", long, value_name = "SECONDS", default_value = "60", value_parser = seconds)]
    time_limit_us: u64,

    /// The pause before the final reads
    #[arg(id = "recovery-time", long, value_name = "SECONDS", default_value = "10", value_parser = seconds)]
    recovery_us: u64,

    /// The mean latency between nodes
    #[arg(long, value_name = "MS", default_value_t = 0, value_parser = values::within(0, 60_000))]
    latency: u64,

    /// The distribution of latencies
    #[arg(long, value_name = "NAME", default_value = "constant")]
    #[arg(value_parser = values::choice(Distribution::ALL))]
    latency_dist: Distribution,

    /// The neighbors that broadcast suggests
    #[arg(long, value_name = "NAME", default_value = "grid", value_parser = values::choice(Topology::ALL))]
    topology: Topology,

    /// The faults to inject
    #[arg(long, value_name = "FAULT", value_delimiter = ',', value_parser = ["partition"])]
    nemesis: Vec<String>,

    /// The mean time between a partition's start and end, and until the next
    #[arg(id = "nemesis-interval", long, value_name = "SECONDS", default_value = "10", value_parser = seconds)]
    nemesis_interval_us: u64,

    /// The share of requests that must succeed: 0 to 1, or total
    #[arg(id = "availability", long, value_name = "SHARE", default_value = "0", value_parser = share_ppm)]
    availability_ppm: u32,

    /// The isolation levels that transactions must keep
    #[arg(long, value_name = "LEVELS", value_delimiter = ',', default_value = "strict-serializable")]
    #[arg(value_parser = values::choice(Isolation::ALL))]
    consistency_models: Vec<Isolation>,

    /// The keys in use at a time, for transactions and kafka
    #[arg(long, value_name = "N", default_value_t = 4, value_parser = values::within(1, 1_000))]
    key_count: u64,

    /// The most reads and writes in a transaction
    #[arg(long, value_name = "N", default_value_t = 4, value_parser = values::within(1, 1_000))]
    max_txn_length: u64,

    /// The mean number of writes before a key is retired
    #[arg(long, value_name = "N", default_value_t = 16, value_parser = values::within(1, 1_000_000))]
    max_writes_per_key: u64,

    /// The seed of the requests, latencies and partitions
    #[arg(long, value_name = "N", default_value_t = 1, value_parser = values::number)]
    seed: u64,
}

#[derive(Clone, Copy, clap::Args)]
pub struct Logging {
    /// Also print the nodes' stderr
    #[arg(long)]
    pub log_stderr: bool,

    /// Also print each message that was sent, once it arrives or is lost
    #[arg(long)]
    pub log_net_send: bool,

    /// Also print each message that arrives
    #[arg(long)]
    pub log_net_recv: bool,
}

fn concurrency(text: &str) -> Result<Concurrency, String> {
    match (text.strip_suffix('n').unwrap_or(text).parse(), text.ends_with('n')) {
        (Ok(count @ 1..), true) => Ok(Concurrency::PerNode(count)),
        (Ok(count @ 1..), false) => Ok(Concurrency::Total(count)),
        _ => Err(format!("takes a number of clients such as 10 or 2n, not \"{text}\"")),
    }
}

fn rate(text: &str) -> Result<f64, String> {
    let is_allowed = |rate: &f64| *rate == 0.0 || (0.001..=RATE_MAX).contains(rate);
    text.parse()
        .ok()
        .filter(is_allowed)
        .ok_or_else(|| format!("takes 0 or a number from 0.001 to {RATE_MAX}, not \"{text}\""))
}

/// A number of seconds, in µs.
fn seconds(text: &str) -> Result<u64, String> {
    match text.parse() {
        Ok(seconds @ 0.01..=SECONDS_MAX) => Ok((seconds * 1e6).round() as u64),
        _ => Err(format!("takes a number of seconds from 0.01 to {SECONDS_MAX}, not \"{text}\"")),
    }
}

fn share_ppm(text: &str) -> Result<u32, String> {
    match if text == "total" { Ok(1.0) } else { text.parse::<f64>() } {
        Ok(share @ 0.0..=1.0) => Ok((share * 1e6).round() as u32),
        _ => Err(format!("takes a number from 0 to 1, or total, not \"{text}\"")),
    }
}

impl Options {
    fn node_names(&self) -> Result<Vec<String>, Failure> {
        if let Some(count) = self.node_count {
            return Ok((0..count).map(|index| format!("n{index}")).collect());
        }
        let names: Vec<String> = self.nodes.iter().map(|name| name.trim().to_owned()).collect();
        if names.len() as u64 > NODES_MAX {
            return Err(Failure::input(format!("--nodes: there may be at most {NODES_MAX} nodes")));
        }
        for (index, name) in names.iter().enumerate() {
            // A name is also that of the node's log file.
            let is_plain = name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_.".contains(&byte));
            let problem = match name {
                _ if name.is_empty() || !is_plain => "is not made of letters, digits, \"-\", \"_\" and \".\"",
                _ if Test::is_reserved(name) => "is the name of a client or a service",
                _ if names[..index].contains(name) => "is given twice",
                _ => continue,
            };
            return Err(Failure::input(format!("--nodes: \"{name}\" {problem}")));
        }
        Ok(names)
    }

    /// Returns the test with the first seed.
    pub fn test(&self) -> Result<Test, Failure> {
        let nodes = self.node_names()?;
        let clients = match self.concurrency {
            Concurrency::Total(count) => count,
            Concurrency::PerNode(count) => count.saturating_mul(nodes.len() as u64),
        };
        if clients > CLIENTS_MAX {
            return Err(InputError::expected("--concurrency", format!("at most {CLIENTS_MAX} clients"), clients).into());
        }
        let mean_us = self.latency * 1_000;
        Ok(Test {
            workload: self.workload,
            nodes,
            clients: clients as u32,
            interval_us: (self.rate > 0.0).then(|| (1e6 / self.rate).round() as u64),
            time_limit_us: self.time_limit_us,
            recovery_us: self.recovery_us,
            latency_us: if self.latency_dist == Distribution::Uniform { (0, 2 * mean_us) } else { (mean_us, mean_us) },
            is_latency_exponential: self.latency_dist == Distribution::Exponential,
            topology: self.topology,
            partition_interval_us: (!self.nemesis.is_empty()).then_some(self.nemesis_interval_us),
            availability_ppm: self.availability_ppm,
            isolation: self.consistency_models.clone(),
            key_count: self.key_count,
            txn_length_max: self.max_txn_length,
            writes_per_key: self.max_writes_per_key,
            seed: self.seed,
        })
    }
}
