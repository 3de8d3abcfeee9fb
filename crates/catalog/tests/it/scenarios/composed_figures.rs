//! Well-known pictures of elections and clocks, rebuilt with lists, places and panels.

use figures::animation::StillSheet;
use figures::still::Still;
use tours::Plan;
use view::Theme;

use super::{compile, last_picture, warnings};

/// Asserts that a story plays without a warning, and that its still has each text so many times on a phone and in a post.
#[track_caller]
fn assert_shows(text: &str, expected: &[(&str, usize)]) {
    let tour = compile(text);
    assert_eq!(warnings(text), [""; 0]);
    let stills = Still::of_story(&tour, &Plan::of(&tour).unwrap(), None).unwrap();

    for width in [390, 680] {
        let sheet = StillSheet::new(&stills, None, Some(width)).unwrap();
        assert_eq!(sheet.warning(), None);
        let svg = sheet.svg(Theme::Light, "");
        for &(label, count) in expected {
            assert_eq!(svg.matches(&format!(">{label}</text>")).count(), count, "{label} at {width}");
        }
    }
}

#[test]
fn without_pre_vote_a_server_that_misses_the_leader_raises_the_term() {
    assert_shows(include_str!("figures/pre-vote-off.netsplit"), &[("term 1", 5), ("term 2", 5)]);
}

#[test]
fn with_pre_vote_no_term_changes() {
    let text = include_str!("figures/pre-vote-on.netsplit");
    assert_shows(text, &[("term 1", 10)]);

    let stage = last_picture(text).revealed_stage();
    let cut: Vec<_> = stage.links.iter().filter(|it| !it.up()).map(|it| [stage.name(it.a), stage.name(it.b)]).collect();
    assert_eq!(cut, [["S1", "S5"], ["S2", "S4"], ["S3", "S4"]]);
}

#[test]
fn a_split_vote_shows_three_terms_and_both_votes() {
    let expected = [("term 3", 4), ("term 4", 4), ("term 5", 4), ("voted for Node B", 1), ("voted for Node D", 1)];
    assert_shows(include_str!("figures/split-vote.netsplit"), &expected);
}

#[test]
fn a_causal_anomaly_has_six_events_and_four_arrows() {
    let text = include_str!("figures/causal-anomaly.netsplit");
    assert_shows(text, &[("Bob smells!", 1), ("Up yours!", 1)]);

    let diagram = last_picture(text).displayed_space_time();
    assert_eq!(diagram.events.iter().filter(|event| event.stamp.lamport.is_some()).count(), 6);
    assert_eq!(diagram.messages.len(), 4);
}

#[test]
fn lamport_clocks_number_concurrent_events() {
    assert_shows(include_str!("figures/lamport-clocks.netsplit"), &[("E1", 1), ("1", 2), ("2", 1), ("3", 1), ("4", 1)]);
}

#[test]
fn a_lost_message_ends_beside_its_own_receiver() {
    let text =
        "sequenceDiagram\nclient1->>coord: x=1\ncoord->>replica1: x=1\ncoord-xreplica2: x=1\ncoord->>replica3: x=1";
    let tour = compile(text);
    let stills = Still::of_story(&tour, &Plan::of(&tour).unwrap(), None).unwrap();
    let svg = StillSheet::new(&stills, None, Some(680)).unwrap().svg(Theme::Light, "");
    let document = roxmltree::Document::parse(&svg).unwrap();

    let name = document.descendants().find(|node| node.has_tag_name("text") && node.text() == Some("replica2"));
    let line = ["x", "y"].map(|axis| name.unwrap().attribute(axis).unwrap().parse::<f64>().unwrap());
    let arrow = document.descendants().find(|node| node.attribute("class") == Some("fill-fault stroke-fault"));
    let numbers = arrow.unwrap().attribute("d").unwrap().split(|it: char| !it.is_ascii_digit() && it != '.');
    let end: Vec<f64> = numbers.filter_map(|it| it.parse().ok()).skip(2).take(2).collect();

    // The line runs down or to the right from its name.
    let distance = (line[0] - end[0]).abs().min((line[1] - end[1]).abs());
    assert!(distance < 28.0, "{end:?} is not just before {line:?}");
}
