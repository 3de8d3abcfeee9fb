//! Reads and writes on a ring: where they go, and what a story can claim about them.

use super::stills::{draw, texts};
use super::{captions, compile, errors, outcome};

const RING: &str = "hash-ring: Main, Spare, Third\nkeys greeting\n";

#[test]
fn a_caption_and_its_picture_name_the_server_that_got_the_request() {
    let story =
        format!("{RING}enable client-ejection\nisolate Third\nwrite greeting=2\nread greeting\nlook up greeting");
    assert_eq!(
        captions(&story)[1..],
        [
            "greeting=2 goes to Main.",
            "The read of greeting goes to Main. It returns greeting=2.",
            "greeting belongs to Third, but Main answers."
        ]
    );
    let svg = draw(&story, Some(2));
    assert!(texts(&svg).contains(&"belongs to Main") && !texts(&svg).contains(&"out of reach"), "{:?}", texts(&svg));
}

#[test]
fn another_replica_answers_for_an_owner_that_is_down() {
    let story = format!("{RING}set replicas = 3, cache = off\ncrash Third\nwrite greeting=2");
    assert_eq!(captions(&story)[1], "greeting=2 goes to Main.");
}

#[test]
fn a_request_without_an_answer_is_only_sent() {
    let story = format!("{RING}set cache = off\ncrash Third\nwrite greeting=2\nexpect write has no answer");
    assert_eq!(captions(&story)[1], "greeting=2 is sent to Third. It has no answer yet.");
}

#[test]
fn a_write_is_lost_at_the_eviction_and_a_later_write_replaces_it() {
    let story = format!(
        "{RING}write greeting=1\nisolate Third\nexpect data loss\nwrite greeting=2\nheal\nread greeting\n\
         expect read returns 2 and no stale read and no client-lost-writes and safe"
    );
    compile(&story);
    assert!(outcome(&story, 4).ends_with("An acknowledged write is lost"), "{}", outcome(&story, 4));
    assert_eq!(outcome(&story, 6), "greeting=2 goes to Main. It succeeds");
    assert!(!outcome(&story, 7).contains("lost"), "{}", outcome(&story, 7));
}

#[test]
fn the_old_value_of_a_server_that_a_client_takes_back_is_stale() {
    compile(&format!(
        "{RING}enable client-ejection\nisolate Third\nwrite greeting=2\nexpect safe\nheal\nwait 3s\nread greeting\n\
         expect read returns 1 and stale read and violated acknowledged-writes-survive"
    ));
}

#[test]
fn reads_and_writes_can_be_claimed() {
    let story = "hash-ring: Oak, Elm, Fir\nwrite cpu=7\nexpect write succeeds\nread cpu\n";
    for claim in ["read returns 7", "read is fresh", "all requests succeed", "owner of cpu has cpu=7", "no data loss"] {
        compile(&format!("{story}expect {claim}"));
    }
    for (claim, evidence) in [("read returns 8", "returns cpu=7"), ("write fails", "succeeds"), ("stale read", "cpu=7")]
    {
        let found = errors(&format!("{story}expect {claim}"));
        assert!(found[0].contains(evidence), "{claim}: {found:?}");
    }
}

#[test]
fn a_read_that_misses_a_key_of_the_set_up_is_stale() {
    compile(&format!("{RING}expect Third has greeting\ncrash Third\nread greeting\nexpect stale read"));
}

#[test]
fn a_request_amid_traffic_has_its_own_result() {
    compile("hash-ring: Oak, Elm, Fir\ntraffic\nwrite cpu=7\nexpect write succeeds\nread cpu\nexpect read returns 7");
}

#[test]
fn claims_that_assume_full_copies_are_refused() {
    let story = "hash-ring: A, B, C\nwrite x=1\n";
    for (claim, problem) in [("converged", "there is no claim"), ("x=1 is committed", "not stored by a majority")] {
        let found = errors(&format!("{story}expect {claim}"));
        assert!(found[0].contains(problem), "{found:?}");
    }
}

#[test]
fn the_claim_that_a_value_is_lost_follows_the_eviction() {
    for fault in ["crash C", "isolate C"] {
        compile(&format!("hash-ring: A, B, C\nwrite x=1\nexpect x=1 is not lost\n{fault}\nexpect x=1 is lost"));
        compile(&format!("hash-ring: A, B, C\nset replicas = 2\nwrite x=1\n{fault}\nexpect x=1 is not lost"));
    }
}
