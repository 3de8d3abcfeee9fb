//! A read can be claimed in every lab that has one, and so can its result if that is a value.

use super::{compile, errors};

#[test]
fn the_value_that_a_read_returns_can_be_claimed() {
    for (story, value) in [
        ("cap\nLondon buy\nLondon read", 1),
        ("mvcc\nAlice begin\nAlice write stock 3\nAlice write balance 5\nAlice read balance", 5),
        ("mvcc\nAlice begin\nAlice read-for-update savings", 100),
        ("event-sourcing\nClient 1 read-at 2", 20),
        ("cqrs\nClient 1 query", 80),
        ("quorum: A, B, C\nenable dynamo\nwrite x=4\nread x", 4),
    ] {
        compile(&format!("{story}\nexpect read succeeds and read returns {value}"));
        let found = errors(&format!("{story}\nexpect read returns {}", value + 1));
        assert!(found[0].contains("it returns"), "{found:?}");
    }
}

#[test]
fn a_lookup_is_a_read() {
    compile("chord\nNode 1 lookup 54\nexpect read succeeds");
}

#[test]
fn a_read_that_misses_an_uncommitted_write_is_not_called_stale() {
    let story = "mvcc\nAlice begin\nAlice write balance 5\nAlice commit\nBob begin\nAlice begin\nAlice write balance 6\n\
                 Bob read balance";
    assert_eq!(super::outcome(story, 8), "Bob reads balance. It returns balance=5");
}

#[test]
fn a_claim_about_another_operation_is_offered_the_word_for_it() {
    let found = errors("event-sourcing\nClient 1 deposit 100\nexpect write succeeds");
    assert!(found[0].contains("`request succeeds`"), "{found:?}");
}
