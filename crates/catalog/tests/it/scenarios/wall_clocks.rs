//! Only the differences between wall clocks decide a story, in every lab that reads them.

use proptest::prelude::*;

use super::stills::{draw, texts};
use super::{compile, messages};

/// Set-up lines, and a story whose last claim is true if the offset `FIRST` is far ahead of `SECOND`, and false if it is far behind.
const RACES: &[(&str, &str)] = &[
    (
        "quorum wall-clock-versions: N1, N2, N3\nclients Ann, Ben",
        "clock Ann FIRST, Ben SECOND\nAnn writes x=1\nBen writes x=2\nAnn reads x\nexpect read returns 1",
    ),
    (
        "quorum last-write-wins: N1, N2, N3\nclients Ann, Ben",
        "clock Ann FIRST, Ben SECOND\nAnn writes x=1\nBen writes x=2\nAnn reads x\nexpect read returns 1",
    ),
    (
        "multi-leader lww-with-skew: Ann, Ben",
        "clock Ann FIRST, Ben SECOND\nwrite x=1 to Ann\nwrite x=2 to Ben\nexpect Ann, Ben have x=1",
    ),
    ("multi-leader: Ann, Ben", CONCURRENT_WRITES),
    ("crdt: Ann, Ben", CONCURRENT_WRITES),
    (
        "vector-clocks last-writer-wins: Ann, Ben",
        "clock Ann FIRST, Ben SECOND\nwrite x=1 to Ann\nwrite x=2 to Ben\nexpect Ann, Ben have x=1",
    ),
    (
        "distributed-lock clock-based-version: Ann, Ben\nstore: Redis",
        "clock Redis FIRST\nAnn acquires lock\nAnn releases lock\nclock Redis SECOND\nBen acquires lock\n\
         expect violated monotonic-tokens",
    ),
    (
        "distributed-lock: Ann, Ben\nstore: Redis\nset wall-clock = on, ttl-ms = 10000",
        "clock Redis SECOND\nAnn acquires lock\nclock Redis FIRST\nBen acquires lock\nexpect violated mutual-exclusion",
    ),
    (
        "lease-election trusts-local-clock: Oslo, Paris\nregistry: Etcd",
        "wait for leader\nclock Etcd FIRST, Oslo SECOND, Paris FIRST\nwait 2s\nisolate Oslo\nwait 6s\nexpect violated",
    ),
    (
        "change-data-capture",
        "clock Database FIRST\nDatabase insert\nwait 4s\nclock Database SECOND\nDatabase insert\nwait 6s\nexpect violated",
    ),
];

const CONCURRENT_WRITES: &str = "clock Ann FIRST, Ben SECOND\ncut Ann - Ben\nwrite x=1 to Ann\nwrite x=2 to Ben\nheal\n\
                                 expect Ann, Ben have x=1";

/// Whether a story's last claim is true with these offsets, in seconds.
fn is_true(story: &str, [first_s, second_s]: [i64; 2]) -> bool {
    let text = story.replace("FIRST", &format!("{first_s:+}s")).replace("SECOND", &format!("{second_s:+}s"));
    let report = scenario::check(catalog::catalog(), &text);
    let errors = messages(&report, |severity| severity == scenario::Severity::Error);
    assert!(errors.is_empty(), "{text}\n{errors:?}");
    report.outcomes.last().unwrap().verdict.unwrap()
}

#[test]
fn moving_a_story_later_or_all_clocks_alike_changes_no_winner() {
    for (set_up, story) in RACES {
        super::properties::run(1, &(-70..-40_i64, 20..30_i64, -80_000..80_000_i64), |(slow_s, lead_s, shift_s)| {
            for (offsets_s, expected) in [([slow_s + lead_s, slow_s], true), ([slow_s, slow_s + lead_s], false)] {
                for (shift_s, wait) in [(0, ""), (-1_000, ""), (shift_s, ""), (0, "wait 70s\n")] {
                    let offsets_s = offsets_s.map(|offset_s| offset_s + shift_s);
                    let text = format!("{set_up}\n{wait}{story}");
                    prop_assert_eq!(is_true(&text, offsets_s), expected, "{}\n{:?}", text, offsets_s);
                }
            }
            Ok(())
        });
    }
}

#[test]
fn replicas_that_read_two_slow_clocks_diverge() {
    compile("state-machine reads-the-clock: Ann, Ben\nclock Ann -1000s, Ben -2000s\nAnn start\nexpect violated");
}

#[test]
fn a_clock_that_is_behind_at_the_start_shows_a_negative_time() {
    for (story, reading) in [
        ("quorum wall-clock-versions: N1, N2, N3\nclients Ann\nclock Ann -5s\nAnn writes x=1", "@−4."),
        ("multi-leader lww-with-skew: Ann, Ben\nclock Ann -200s\nwrite x=1 to Ann", "−19"),
        ("clocks: Ann, Ben\nclock Ann -500s\nAnn -> Ben: m1", "-499"),
    ] {
        let svg = draw(story, None);
        assert!(texts(&svg).iter().any(|text| text.contains(reading)), "{:?}", texts(&svg));
    }
}

#[test]
fn the_timeline_shows_a_negative_token_with_its_sign() {
    let story = "distributed-lock clock-based-version: Ann, Ben\nstore: Redis\nclock Redis -500s\nAnn acquires lock";
    let bands = super::last_picture(story).strip().bands;
    assert!(bands.iter().any(|band| band.label.starts_with("Ann · token -4")), "{bands:?}");
}
