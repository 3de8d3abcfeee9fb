//! `netsplit ring`: who owns which key, how evenly, and how many keys move when nodes go.

mod placement;

use std::collections::BTreeSet;
use std::io::Write;

use clap::ArgMatches;
use lab::InputError;
use lab::hashing::{HashKind, Node, jump};

use crate::args::{first_given, values};
use crate::exit::Failure;
use crate::help;
use crate::output::say;

const NOTES: &str = "\
Prints the owners of each key, the number of keys per node, and how even that is. With `--remove`,
these are the figures after the removal, and the number of keys that moved follows.

`--vnodes` applies to `ring` and `bounded`. `--hash` applies to all but `ketama`, which uses MD5.
A name with a port needs its weight: `--node cache-a:6379:1`. `jump` has numbered buckets in
place of nodes, and takes only `--buckets` and `--key-u64`.

A node of weight 0 gets no keys. `modulo` ignores all other weights.

`ketama` follows libmemcached's weighted ketama, which pylibmc uses too. That library leaves the
default port out of a name: write `--node cache-a` for cache-a:11211. It also rounds in floating
point, so at some cluster sizes (25, 47, 50 and others) it places about 3 % of the keys elsewhere.";

const EXAMPLES: &[(&str, &str)] = &[
    ("The two replicas of a key", "netsplit ring --node a --node b --node c --replicas 2 --key user:42"),
    (
        "How many keys move when a node leaves",
        "netsplit ring --vnodes 100 --node a --node b --node c --remove c --keys-prefix k --count 20",
    ),
    ("Jump consistent hashing", "netsplit ring --algorithm jump --buckets 10 --key-u64 12345"),
];

/// The ids of the options for all algorithms but jump.
const NODE_OPTIONS: &[&str] = &["hash", "vnodes", "node", "remove", "replicas", "key", "keys_prefix", "count"];

/// Longest name of a node, in bytes.
const NAME_BYTES_MAX: usize = 200;
/// Heaviest node.
const WEIGHT_MAX: u32 = 10_000;
/// Most virtual nodes for each share of weight.
const VNODES_MAX: u64 = 10_000;
/// Most virtual nodes of all nodes together.
const POINTS_MAX: u64 = 1_000_000;
/// Most nodes.
const NODES_MAX: usize = 10_000;
/// Most keys.
const KEYS_MAX: u64 = 1_000_000;
/// Most owners of all keys together.
const OWNERS_MAX: u64 = 10_000_000;
/// Most scores that rendezvous hashing may have to work out, one for each key and node; they take some ten seconds.
const SCORES_MAX: u64 = 100_000_000;

/// A way to place keys.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Algorithm {
    Ring,
    Modulo,
    Rendezvous,
    Jump,
    Maglev,
    Bounded,
    Ketama,
}

impl Algorithm {
    const ALL: [(&'static str, Self); 7] = [
        ("ring", Self::Ring),
        ("modulo", Self::Modulo),
        ("rendezvous", Self::Rendezvous),
        ("jump", Self::Jump),
        ("maglev", Self::Maglev),
        ("bounded", Self::Bounded),
        ("ketama", Self::Ketama),
    ];
}

/// Place keys on nodes by consistent hashing and related schemes
#[derive(clap::Args)]
#[command(after_help = help::text(NOTES, EXAMPLES))]
pub struct Args {
    /// The scheme
    #[arg(long, value_name = "NAME", default_value = "ring", value_parser = values::choice(Algorithm::ALL))]
    algorithm: Algorithm,

    /// The hash function
    #[arg(long, value_name = "NAME", default_value = "sha1")]
    #[arg(value_parser = values::choice(HashKind::ALL.map(|hash| (hash.name(), hash))))]
    hash: HashKind,

    /// Virtual nodes per unit of weight
    #[arg(long, value_name = "N", default_value = "1", value_parser = values::within(1, VNODES_MAX))]
    vnodes: u64,

    /// A node; repeatable
    #[arg(long, value_name = "NAME[:WEIGHT]", value_parser = read_node)]
    node: Vec<Node>,

    /// Remove a node, and count the keys that move; repeatable
    #[arg(long, value_name = "NAME")]
    remove: Vec<String>,

    /// Owners per key
    #[arg(long, value_name = "N", default_value = "1", value_parser = values::within(1, NODES_MAX as u64))]
    replicas: u64,

    /// A key to place; repeatable
    #[arg(long)]
    key: Vec<String>,

    /// Place the keys PREFIX0, PREFIX1 and so on
    #[arg(long, value_name = "PREFIX")]
    keys_prefix: Option<String>,

    /// The number of keys for --keys-prefix
    #[arg(long, value_name = "N", value_parser = values::within(1, KEYS_MAX))]
    count: Option<u64>,

    /// The number of buckets, for jump
    #[arg(long, value_name = "N", value_parser = values::within(1, jump::BUCKETS_MAX.into()))]
    buckets: Option<u64>,

    /// A 64-bit key, for jump; repeatable
    #[arg(long, value_name = "N", value_parser = values::number)]
    key_u64: Vec<u64>,

    /// Print the placement as JSON
    #[arg(long)]
    json: bool,
}

/// The arguments, with all keys spelled out.
struct Request {
    algorithm: Algorithm,
    hash: HashKind,
    vnodes: u32,
    nodes: Vec<Node>,
    removed: BTreeSet<String>,
    replicas: usize,
    keys: Vec<String>,
    buckets: u32,
    key_numbers: Vec<u64>,
    json: bool,
}

pub fn run(args: &Args, matches: &ArgMatches, out: &mut impl Write) -> Result<u8, Failure> {
    let mut request = Request {
        algorithm: args.algorithm,
        hash: args.hash,
        vnodes: args.vnodes as u32,
        nodes: args.node.clone(),
        removed: BTreeSet::new(),
        replicas: args.replicas as usize,
        keys: args.key.clone(),
        buckets: args.buckets.unwrap_or(0) as u32,
        key_numbers: args.key_u64.clone(),
        json: args.json,
    };
    for name in &args.remove {
        if !request.removed.insert(name.clone()) {
            return Err(Failure::input(format!("--remove: \"{name}\" is given twice")));
        }
    }
    match (&args.keys_prefix, args.count) {
        (Some(prefix), Some(count)) => request.keys.extend((0..count).map(|number| format!("{prefix}{number}"))),
        (None, None) => {}
        (Some(_), None) => return Err(Failure::input("--keys-prefix: needs --count")),
        (None, Some(_)) => return Err(Failure::input("--count: needs --keys-prefix")),
    }
    if request.algorithm == Algorithm::Jump { request.check_jump(matches) } else { request.check(matches) }?;
    for warning in request.warnings() {
        say(&warning);
    }
    placement::print(&request, out)
}

fn looks_like_port(node: &Node) -> bool {
    let has_port = node.name.rsplit_once(':').is_some_and(|(_, port)| port.parse::<u16>().is_ok());
    !has_port && matches!(node.weight, 80 | 443 | 1024..)
}

/// `NAME` or `NAME:WEIGHT`; what follows the last colon is the weight.
fn read_node(given: &str) -> Result<Node, String> {
    let (name, weight) = match given.rsplit_once(':') {
        None => (given, 1),
        Some((name, weight)) => match weight.parse::<u32>() {
            Ok(number) if number <= WEIGHT_MAX && weight.bytes().all(|byte| byte.is_ascii_digit()) => (name, number),
            _ => {
                let what = format!(
                    "expected a weight from 0 to {WEIGHT_MAX}, found \"{weight}\" in \"{given}\"; \
                     a name with a port is written {given}:1"
                );
                return Err(what);
            }
        },
    };
    let fits = !name.is_empty()
        && name.len() <= NAME_BYTES_MAX
        && !name.contains(|c: char| c.is_control() || c.is_whitespace());
    if !fits {
        let what = format!("expected a name of 1 to {NAME_BYTES_MAX} bytes without spaces, found \"{name}\"");
        return Err(what);
    }
    Ok(Node::new(name, weight))
}

impl Request {
    fn port_hint(&self) -> Option<String> {
        let Node { name, weight, .. } = self.nodes.iter().find(|node| looks_like_port(node))?;
        Some(format!(
            "--node {name}:{weight}: {weight} is taken as a weight; a name with a port is written {name}:{weight}:1"
        ))
    }

    fn has_unequal_weights(&self) -> bool {
        self.nodes.windows(2).any(|pair| pair[0].weight != pair[1].weight)
    }

    fn warnings(&self) -> Vec<String> {
        let mut warnings: Vec<String> = self.port_hint().into_iter().collect();
        if self.algorithm == Algorithm::Modulo && self.has_unequal_weights() {
            warnings.push("--algorithm: modulo ignores weights other than 0".to_owned());
        }
        if self.algorithm == Algorithm::Ketama
            && let Some(host) = self.nodes.iter().find_map(|node| node.name.strip_suffix(":11211"))
        {
            warnings.push(format!("--node: libmemcached leaves out port 11211; to match it, write {host}"));
        }
        warnings
    }

    fn check(&mut self, matches: &ArgMatches) -> Result<(), Failure> {
        if let Some(option) = first_given(matches, &["buckets", "key_u64"]) {
            return Err(Failure::input(format!("{option}: applies only to --algorithm jump")));
        }
        let names: BTreeSet<&str> = self.nodes.iter().map(|node| node.name.as_str()).collect();
        if names.is_empty() {
            return Err(Failure::input("--node: is missing; a ring needs a node"));
        }
        if self.nodes.len() > NODES_MAX {
            return Err(InputError::expected("--node", format!("at most {NODES_MAX} nodes"), self.nodes.len()).into());
        }
        if names.len() < self.nodes.len() {
            let twice =
                (1..self.nodes.len()).find(|&at| self.nodes[..at].iter().any(|node| node.name == self.nodes[at].name));
            let name = twice.map_or("", |at| &self.nodes[at].name);
            return Err(Failure::input(format!("--node: \"{name}\" is given twice")));
        }
        if let Some(name) = self.removed.iter().find(|name| !names.contains(name.as_str())) {
            return Err(Failure::input(format!("--remove: there is no node \"{name}\"")));
        }
        if self.removed.len() == names.len() {
            return Err(Failure::input("--remove: no node would be left"));
        }
        if self.nodes.iter().all(|node| node.weight == 0 || self.removed.contains(&node.name)) {
            return Err(Failure::input("--node: no node with a weight above 0 is left to take the keys"));
        }
        let points: u64 = self.nodes.iter().map(|node| u64::from(node.weight) * u64::from(self.vnodes)).sum();
        if points > POINTS_MAX {
            let hint = self.port_hint().map(|hint| format!(" ({hint})")).unwrap_or_default();
            return Err(Failure::input(format!(
                "--vnodes: {points} virtual nodes are too many; the limit is {POINTS_MAX}{hint}"
            )));
        }
        // A key that is named twice is still one key.
        let mut seen = BTreeSet::new();
        self.keys.retain(|key| seen.insert(key.clone()));
        if self.keys.is_empty() {
            return Err(Failure::input("--key: is missing; give keys by --key, or by --keys-prefix and --count"));
        }
        let (keys, nodes) = (self.keys.len() as u64, self.nodes.len() as u64);
        let owners = keys * nodes.min(self.replicas as u64);
        if owners > OWNERS_MAX {
            return Err(Failure::input(format!(
                "--replicas: {keys} keys would have {owners} owners; the limit is {OWNERS_MAX}"
            )));
        }
        if self.algorithm == Algorithm::Rendezvous && keys * nodes > SCORES_MAX {
            let scores = keys * nodes;
            return Err(Failure::input(format!(
                "--algorithm: rendezvous scores each of {nodes} nodes for each of {keys} keys; {scores} scores are too \
                 many, the limit is {SCORES_MAX}"
            )));
        }
        Ok(())
    }

    fn check_jump(&mut self, matches: &ArgMatches) -> Result<(), Failure> {
        if let Some(option) = first_given(matches, NODE_OPTIONS) {
            return Err(Failure::input(format!(
                "{option}: does not apply to jump, which has numbered buckets; use --buckets and --key-u64"
            )));
        }
        if self.buckets == 0 {
            return Err(Failure::input("--buckets: is missing"));
        }
        let mut seen = BTreeSet::new();
        self.key_numbers.retain(|key| seen.insert(*key));
        if self.key_numbers.is_empty() {
            return Err(Failure::input("--key-u64: is missing"));
        }
        Ok(())
    }
}
