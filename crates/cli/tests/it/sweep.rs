//! `netsplit sweep`: its figures are those of single runs, and its shards merge exactly.

use serde_json::{Value, json};

use crate::calls::{call, data, refused, write};

const SWEEP: &str = "sweep raft-election --metric first-leader-ms --seeds 3..24 --for 600ms";

#[test]
fn the_figures_are_those_of_single_runs() {
    let run = |seed| data(&format!("run raft-election --seed {seed} --for 600ms"), 0);
    let mut values: Vec<u64> = (3..24).map(|seed| run(seed)["metrics"]["first-leader-ms"].as_u64().unwrap()).collect();
    values.sort_unstable();
    let report = data(SWEEP, 0);
    for (name, rank) in [("min", 0), ("p5", 1), ("p50", 10), ("p95", 19), ("max", 20)] {
        assert_eq!(report[name], values[rank], "{name}");
    }
    assert!((report["mean"].as_f64().unwrap() * 21.0 - values.iter().sum::<u64>() as f64).abs() < 1e-6);
    let histogram: Value = values.chunk_by(u64::eq).map(|same| json!([same[0], same.len()])).collect();
    assert_eq!([&report["histogram"], &report["n"], &report["seeds"]], [&histogram, &json!(21), &json!("3..24")]);
    refused("sweep raft-election --metric speed", "unknown metric \"speed\"; expected one of elections");
    refused("sweep raft-election", "--metric: is missing");
}

#[test]
fn merged_shards_equal_one_run() {
    // Of 23 shards, two are empty.
    for of in [4, 23] {
        let shards: Vec<_> = (1..=of).rev().map(|k| call(&format!("{SWEEP} --shard {k}/{of} --json")).1).collect();
        write("shard-last", &shards[0]);
        write("shard-rest", &shards[1..].concat());
        for form in ["", "--json"] {
            assert_eq!(call(&format!("sweep --merge shard-last shard-rest {form}")), call(&format!("{SWEEP} {form}")));
        }
    }
    refused("sweep --merge shard-rest", "shard 23/23 is missing");
    refused("sweep --merge shard-last shard-rest shard-last", "shard 23/23 is given twice");
    let other = call(&format!("{SWEEP} --shard 23/23 --set nodes=3 --json")).1;
    write("shard-other", &other);
    refused("sweep --merge shard-rest shard-other", "the run differs");
    write("shard-other", &other.replace("\"histogram\":[]", "\"histogram\":[[1,18446744073709551615],[2,1]]"));
    refused("sweep --merge shard-other", "shard-other: line 1: histogram: ");
}

#[test]
fn a_merge_refuses_a_metric_that_the_lab_lacks() {
    write("shard-metric", &call(&format!("{SWEEP} --json")).1.replace("first-leader-ms", "speed"));
    refused("sweep --merge shard-metric", "shard-metric: line 1: metric: unknown metric \"speed\"");
}

#[test]
fn a_merge_joins_ranges_only_if_they_are_adjacent_and_of_one_sweep() {
    let sweep = |more: &str| call(&format!("sweep raft-election --metric elections --for 300ms --json {more}")).1;
    let start = sweep("--seeds 0..4 --shard 1/2") + &sweep("--seeds 0..9 --shard 2/2");
    write("shard-parts", &(sweep("--seeds 4..9 --shard 1/2") + &start));
    assert_eq!(call("sweep --merge shard-parts --json").1, sweep("--seeds 0..9"));
    for rest in ["--seeds 6..9", "--seeds 2..9", "--seeds 4..9 --set nodes=3"] {
        write("shard-parts", &(sweep(&format!("{rest} --shard 1/2")) + &start));
        refused("sweep --merge shard-parts", "belongs to another sweep");
    }
}

#[test]
fn rafts_downtime_runs_from_the_leaders_crash_to_the_next_election() {
    write("sweep-crash.json", r#"[{"at": "500ms", "do": "crash", "node": "n3"}]"#);
    let run = "raft-election --commands sweep-crash.json --for 2s";
    let trace = call(&format!("trace {run} --format jsonl")).1;
    let time_ms = |line| serde_json::from_str::<Value>(line).unwrap()["time_us"].as_u64().unwrap() / 1_000;
    let elected: Vec<u64> = trace.lines().filter(|line| line.contains("became-leader")).map(time_ms).collect();
    assert_eq!(data(&format!("sweep {run} --seeds 1..2 --metric first-leader-ms"), 0)["max"], elected[0]);
    assert_eq!(data(&format!("sweep {run} --seeds 1..2 --metric downtime-ms"), 0)["max"], elected[1] - 500);
}

/// What the experiment's notes say about its results.
#[test]
fn figure_16_matches_the_paper_except_where_it_says_so() {
    let (code, out, _) = call("sweep raft-election --experiment figure-16 --json");
    let curves: Vec<Value> = out.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
    assert_eq!((code, curves.len()), (0, 11));
    let ratio = |curve: &Value| curve["p50"].as_f64().unwrap() / curve["paper"]["p50"].as_f64().unwrap();
    assert_eq!([&curves[0]["timed_out"], &curves[0]["p50"]], [&json!(100), &Value::Null]);
    assert!(curves[1]["mean"].is_null() && curves[1]["max"].is_null(), "runs that timed out are not left out");
    assert!(ratio(&curves[1]) > 1.3 && ratio(&curves[2]) > 1.3);
    for curve in &curves[3..] {
        assert!((0.9..=1.1).contains(&ratio(curve)), "{curve}");
    }
    // A crash at the end of the heartbeat interval leaves half a timeout, and one round of votes.
    assert!((75..95).contains(&curves[3]["min"].as_u64().unwrap()));
}

#[test]
fn experiments_are_read_strictly() {
    let read = |text: &str| search::experiment::curves(catalog::catalog(), &serde_json::from_str(text).unwrap());
    for file in catalog::EXPERIMENTS {
        assert!(!read(file.text).unwrap().is_empty(), "{}", file.id);
        let error = read(&file.text.replace("\"label\"", "\"colour\": 1, \"label\"")).unwrap_err().to_string();
        assert!(error.starts_with("plots[0].curves[0]") && error.contains("colour"), "{error}");
    }
    refused(
        "sweep raft-election --experiment figure-17",
        "unknown experiment \"figure-17\"; expected one of figure-16",
    );
    refused("sweep raft-election --experiment figure-16 --seeds 0..5", "takes only a lab, --jobs and --json");
}
