//! `--jobs`: the output does not depend on the number of threads.

use crate::calls::{call, data, refused};

#[test]
fn any_number_of_jobs_prints_the_same() {
    let buggy = "explore raft-election --variant forgets-vote";
    for (line, code) in [
        // The first hit ends the search, however large the range.
        (format!("{buggy} --seeds 0..9007199254740992"), 1),
        (format!("{buggy} --seeds 0..40 --keep-going --json"), 1),
        (format!("{buggy} --seeds 5..90 --shard 2/3 --keep-going --shrink"), 1),
        ("explore paxos --seeds 0..30 --random-settings --json".to_owned(), 0),
        ("sweep raft-election --metric first-leader-ms --seeds 3..60 --shard 2/2 --for 400ms --json".to_owned(), 0),
    ] {
        let one = call(&format!("{line} --jobs 1"));
        assert_eq!((one.0, one.2.as_str()), (code, ""), "{line}");
        assert_eq!(call(&format!("{line} --jobs 5")), one, "{line}");
    }
    refused("explore paxos --jobs 0", "--jobs: takes a whole number from 1");
}

#[test]
fn a_range_longer_than_the_lookahead_is_run_whole() {
    assert_eq!(data("sweep paxos --metric ballots --seeds 0..9000 --for 1us --jobs 2", 0)["n"], 9000);
}

#[test]
fn explore_says_that_its_link_opens_in_the_page() {
    assert!(call("explore raft-election --variant forgets-vote").1.contains("opens in the page"));
    assert!(!call("explore raft-election --seeds 0..2").1.contains("opens in the page"));
}
