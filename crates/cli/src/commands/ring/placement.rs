//! Places the keys of `netsplit ring`, and prints their owners and the balance.

use std::collections::BTreeMap;
use std::io::Write;

use lab::hashing::{Bounded, Ketama, Maglev, Modulo, Node, Placement, Rendezvous, Ring, in_order, jump};
use lab::input::text::escape_controls;
use serde_json::{Map, Value as Json, json};

use super::{Algorithm, Request};
use crate::exit::{self, Failure};

/// Where every key is.
struct Placed {
    /// The keys' nodes, by their places among all nodes.
    owners: Vec<Vec<u32>>,
    /// The names of all nodes, those without keys included.
    nodes: Vec<String>,
}

impl Placed {
    fn names<'a>(&'a self, owners: &'a [u32]) -> impl Iterator<Item = &'a str> {
        owners.iter().map(|&owner| self.nodes[owner as usize].as_str())
    }

    fn owner(&self, key: usize) -> Option<&str> {
        self.names(&self.owners[key]).next()
    }
}

impl Request {
    fn table(&self, nodes: Vec<Node>) -> Box<dyn Placement> {
        match self.algorithm {
            Algorithm::Ring => Box::new(Ring::new(nodes, self.hash, self.vnodes)),
            Algorithm::Modulo => Box::new(Modulo::new(nodes, self.hash)),
            Algorithm::Rendezvous => Box::new(Rendezvous::weighted(nodes, self.hash)),
            Algorithm::Maglev => Box::new(Maglev::new(nodes, self.hash)),
            Algorithm::Bounded => Box::new(Bounded::new(nodes, self.hash, self.vnodes, Bounded::PERCENT)),
            Algorithm::Ketama | Algorithm::Jump => Box::new(Ketama::new(nodes)),
        }
    }

    fn place(&self, nodes: Vec<Node>) -> Placed {
        let keys: Vec<&[u8]> = self.keys.iter().map(String::as_bytes).collect();
        let (nodes, drained): (Vec<Node>, Vec<Node>) = in_order(nodes).into_iter().partition(|node| node.weight > 0);
        let names: Vec<String> = nodes.iter().chain(&drained).map(|node| node.name.clone()).collect();
        // Whoever looks for more nodes than there are walks all the way round, for each key.
        let replicas = self.replicas.min(nodes.len());
        Placed { owners: self.table(nodes).place(&keys, replicas), nodes: names }
    }
}

/// How many keys each node has, and how far that is from fair.
fn statistics(per_node: &BTreeMap<&str, u64>, keys: usize) -> (f64, f64) {
    let mean = keys as f64 / per_node.len().max(1) as f64;
    let max = per_node.values().copied().max().unwrap_or(0) as f64;
    let variance =
        per_node.values().map(|&count| (count as f64 - mean).powi(2)).sum::<f64>() / per_node.len().max(1) as f64;
    (max / mean, variance.sqrt())
}

/// The largest ratio of a node's keys to its share by weight. Buckets have no weights.
fn max_over_fair_share(nodes: &[Node], per_node: &BTreeMap<&str, u64>, keys: usize) -> Option<f64> {
    let weighted = nodes.iter().filter(|node| node.weight > 0);
    let loads = weighted.filter_map(|node| Some((*per_node.get(node.name.as_str())? as f64, f64::from(node.weight))));
    let total_weight: f64 = loads.clone().map(|(_, weight)| weight).sum();
    loads.map(|(count, weight)| count * total_weight / (keys as f64 * weight)).reduce(f64::max)
}

/// Prints who owns what. With nodes removed, owners and shares are those after the removal.
pub fn print(request: &Request, out: &mut impl Write) -> Result<u8, Failure> {
    let (keys, placed, moved, ideal, numbers): (Vec<String>, Placed, usize, f64, bool) = if request.algorithm
        == Algorithm::Jump
    {
        let keys: Vec<String> = request.key_numbers.iter().map(u64::to_string).collect();
        let owners = request.key_numbers.iter().map(|&key| vec![jump::bucket(key, request.buckets)]).collect();
        (keys, Placed { owners, nodes: (0..request.buckets).map(|bucket| bucket.to_string()).collect() }, 0, 0.0, true)
    } else {
        let before = request.place(request.nodes.clone());
        let left = request.nodes.iter().filter(|node| !request.removed.contains(&node.name)).cloned().collect();
        let after = if request.removed.is_empty() { None } else { Some(request.place(left)) };
        let changed =
            |after: &Placed| (0..request.keys.len()).filter(|&key| before.owner(key) != after.owner(key)).count();
        let moved = after.as_ref().map_or(0, changed);
        // A balanced placement moves what the removed nodes had a right to.
        let shares = |gone: bool| -> u64 {
            let counted = request.nodes.iter().filter(|node| !gone || request.removed.contains(&node.name));
            counted
                .map(|node| {
                    u64::from(if request.algorithm == Algorithm::Modulo { node.weight.min(1) } else { node.weight })
                })
                .sum()
        };
        let ideal = request.keys.len() as f64 * shares(true) as f64 / shares(false) as f64;
        (request.keys.clone(), after.unwrap_or(before), moved, ideal, false)
    };
    let mut per_node: BTreeMap<&str, u64> = placed.nodes.iter().map(|name| (name.as_str(), 0)).collect();
    for owner in (0..keys.len()).filter_map(|key| placed.owner(key)) {
        *per_node.entry(owner).or_default() += 1;
    }
    let (max_over_mean, stddev) = statistics(&per_node, keys.len());
    let max_over_fair = max_over_fair_share(&request.nodes, &per_node, keys.len()).unwrap_or(max_over_mean);
    if request.json {
        let list = |owners: &Vec<u32>| -> Json {
            if numbers { owners.iter().copied().collect() } else { placed.names(owners).collect() }
        };
        // In the order in which people count.
        let per_node: Map<String, Json> =
            placed.nodes.iter().map(|name| (name.clone(), Json::from(per_node[name.as_str()]))).collect();
        let stats = json!({"per_node": per_node, "max_over_mean": max_over_mean, "stddev": stddev, "max_over_fair_share": max_over_fair});
        let moved = json!({"from_keys": keys.len(), "moved": moved, "ideal": ideal});
        // Key by key: a million of them as one value would take a gigabyte.
        write!(out, "{{\"owners\":{{")?;
        for (place, (key, owners)) in keys.iter().zip(&placed.owners).enumerate() {
            let comma = if place > 0 { "," } else { "" };
            write!(out, "{comma}{}:{}", Json::from(key.as_str()), list(owners))?;
        }
        writeln!(out, "}},\"stats\":{stats},\"moved\":{moved}}}")?;
        return Ok(exit::OK);
    }
    for (key, owners) in keys.iter().zip(&placed.owners) {
        let names = placed.names(owners).collect::<Vec<_>>().join(" ");
        writeln!(out, "{}  {}", escape_controls(key), escape_controls(&names))?;
    }
    writeln!(out)?;
    for name in &placed.nodes {
        writeln!(out, "{}  {}", escape_controls(name), per_node[name.as_str()])?;
    }
    if request.has_unequal_weights() {
        writeln!(out, "max / fair share {max_over_fair:.3}")?;
    } else {
        writeln!(out, "max / mean {max_over_mean:.3}, standard deviation {stddev:.1}")?;
    }
    if !request.removed.is_empty() {
        writeln!(out, "moved {moved} of {} keys; ideal {ideal:.1}", keys.len())?;
    }
    Ok(exit::OK)
}
