//! The kinds of diagnostics, and the choice between the grammar and the released phrases.

use scenario::DiagnosticKind::{self, FalseClaim, Guess, Invalid, OutsideGrammar, Suspicious};

use super::errors;

fn kinds(text: &str) -> Vec<DiagnosticKind> {
    scenario::check(catalog::catalog(), text).diagnostics.into_iter().map(|it| it.kind).collect()
}

fn last_canonical_line(text: &str) -> Option<String> {
    scenario::canonical_lines(catalog::catalog(), text).unwrap().pop().map(|(_, line)| line)
}

#[test]
fn each_mistake_has_its_kind() {
    for (line, kind) in [
        ("crash Nobody", Invalid),
        ("expect A is down", FalseClaim),
        ("heal", Suspicious),
        ("turn on pre-vote", OutsideGrammar),
    ] {
        assert_eq!(kinds(&format!("raft: A, B, C\n{line}")), [kind], "{line}");
    }
}

#[test]
fn a_guess_has_no_canonical_line() {
    let story = "raft: A, B, C\nexpect A shows banana";
    assert!(matches!(kinds(story)[..], [FalseClaim, Guess { .. }]));
    assert_eq!(last_canonical_line(story), None);
}

#[test]
fn a_refuted_guess_becomes_the_grammars_error() {
    let story = "raft: A, B, C\nexpect A is purple";
    assert_eq!(kinds(story), [Invalid]);
    assert!(errors(story)[0].ends_with("removed, isolated"));
}

#[test]
fn a_released_reading_wins_only_where_the_grammar_has_none() {
    assert_eq!(kinds("raft\nsay: hello"), []);
    assert_eq!(kinds("raft\nsay hello"), [OutsideGrammar]);
    assert_eq!(kinds("work-queue\nenqueue 1"), []);
    assert_eq!(kinds("work-queue\nenqueue send-email"), [OutsideGrammar]);
}

#[test]
fn a_released_reading_wins_over_a_message_line_only_outside_by_hand() {
    let read = |lines: &str| last_canonical_line(&format!("pub-sub: Billing, Email\n{lines}")).unwrap();
    assert_eq!(read("Email receives the message"), "wait for delivery at Email");
    assert!(read("by hand\nEmail receives the message").starts_with("deliver"));
    assert!(read("Email receives m1").starts_with("deliver"));
}

#[test]
fn a_fault_out_of_range_is_reported_with_its_amount() {
    assert!(errors("raft: A, B, C\nslow A - B 2h")[0].ends_with(" 7200000000"));
    assert!(errors("raft: A, B, C\ndrift A +900000%")[0].ends_with(" 9000000000"));
}
