//! The still picture of a scenario's step, and the author's words in it.

use figures::still::Still;
use session::Session;
use tours::Plan;
use view::Theme;

use super::compile;

const STALE_READ: &str = "raft-log: Oslo, Paris, Tokyo\nvariant stale-leader-reads\nelect Oslo\nwrite x=1 to Oslo\n\
                          isolate Oslo\nwait for new leader\nwrite x=2 to leader\nread x from Oslo: From memory.\nwait 2s";

pub fn play(text: &str, step: Option<u64>) -> (Still, Session) {
    let tour = compile(text);
    let still = Still::of_step(&tour, &Plan::of(&tour).unwrap(), step).unwrap();
    let mut session = still.play().unwrap();
    still.freeze(&mut session, None);
    (still, session)
}

pub fn draw(text: &str, step: Option<u64>) -> String {
    let (still, session) = play(text, step);
    still.draw(&session, None, Theme::Light, None).unwrap()
}

pub fn texts(svg: &str) -> Vec<&str> {
    svg.split("</text>").filter_map(|part| Some(part.rsplit_once('>')?.1)).collect()
}

fn size(svg: &str) -> (f64, f64) {
    let (width, height) = svg.split('"').find_map(|value| value.strip_prefix("0 0 ")).unwrap().split_once(' ').unwrap();
    (width.parse().unwrap(), height.parse().unwrap())
}

#[test]
fn a_still_is_cropped_unless_it_has_a_size() {
    let (still, session) = play("circuit-breaker: Checkout, Payments\nsend 5 requests: All is well.", None);
    let [cropped, sized] =
        [None, Some((800.0, 460.0))].map(|size| still.draw(&session, None, Theme::Light, size).unwrap());

    assert_eq!(size(&sized).0, 800.0);
    assert!(size(&cropped).1 < 0.7 * size(&sized).1, "{:?}", size(&cropped));
    assert_eq!(texts(&cropped), texts(&sized));
}

#[test]
fn a_still_has_no_buttons() {
    let (still, session) = play("work-queue\nenqueue 2 jobs", None);
    let scene = session.stage().scene.unwrap();
    let buttons: Vec<&str> = scene.board.iter().flat_map(|part| &part.buttons).map(|button| &*button.text).collect();
    let svg = still.draw(&session, None, Theme::Light, None).unwrap();

    assert!(buttons.contains(&"Poison"), "{buttons:?}");
    assert!(texts(&svg).iter().all(|text| !buttons.contains(text)));
}

#[test]
fn a_still_stops_at_a_violation_and_later_ones_still_name_it() {
    let (still, session) = play(STALE_READ, Some(6));
    let violation = session.violation().unwrap();
    assert_eq!(session.time_us(), violation.time_us);
    assert!(violation.time_us < still.time_us);

    let names_it = |step| texts(&draw(STALE_READ, Some(step))).join(" ").contains(&violation.title());
    assert_eq!([5, 6, 7].map(names_it), [false, true, true]);
    let (later, session) = play(STALE_READ, Some(7));
    assert_eq!(session.time_us(), later.time_us);
}

#[test]
fn a_breaker_whose_cooldown_is_over_is_drawn_half_open() {
    let story = "circuit-breaker: Checkout, Payments\nfail Payments\nsend 10 requests\nwait for breaker is open\nwait for half-open";
    assert!(texts(&draw(story, Some(3))).contains(&"Breaker open"));
    assert!(texts(&draw(story, None)).contains(&"Breaker half-open"));
}

#[test]
fn a_node_that_a_lab_calls_by_its_letter_gets_the_authors_name() {
    for lab in ["service-discovery", "chain", "lease-election"] {
        let svg = draw(&format!("{lab}: web1, web2, web3\nwait 2s: Later."), None);
        let has_letter =
            |text: &&str| text.split(|it: char| !it.is_alphanumeric()).any(|word| ["A", "B", "C"].contains(&word));
        assert_eq!(texts(&svg).into_iter().find(has_letter), None, "{lab}");
    }
}

#[test]
fn shortened_names_keep_the_part_that_differs() {
    let svg = draw("hash-ring: memcached-01, memcached-02, memcached-03\ncrash memcached-02", None);
    let shortened: Vec<_> = texts(&svg).into_iter().filter(|text| text.contains('…')).collect();

    assert!(!shortened.is_empty());
    assert!(shortened.iter().all(|text| text.ends_with(['1', '2', '3'])), "{shortened:?}");
}

#[test]
fn the_still_of_a_last_wait_shows_its_claim_although_the_run_plays_on() {
    let story = "raft: A, B, C\nenable check-quorum\nelect B\nisolate B\nwait for B is follower: B steps down.";
    let role_of_b = |session: &Session| session.stage().nodes[1].role.to_lowercase();
    let (still, session) = play(story, None);

    assert_eq!(role_of_b(&session), "follower");
    assert_eq!(role_of_b(&still.play().unwrap()), "candidate");
}

#[test]
fn the_still_of_a_wait_shows_a_claim_that_is_soon_over() {
    let story = "raft: A, B, C\nelect A\ncrash A\nwait for candidate\nwait for new leader\nsay: Done.";
    let (_, session) = play(story, Some(3));
    assert!(session.stage().nodes.iter().any(|node| node.role.eq_ignore_ascii_case("candidate")));
}

#[test]
fn the_still_of_finished_maps_has_no_counts_yet() {
    for (event, has_counts) in [("maps done", false), ("finished", true)] {
        let svg = draw(&format!("map-reduce\nCoordinator count \"team team go go\", then wait for {event}"), None);
        assert_eq!(texts(&svg).contains(&"go: 2"), has_counts, "{event}");
    }
}

#[test]
fn a_promotion_is_not_called_lossless_while_a_lost_write_is_acknowledged() {
    let story = "single-leader: M1, R2, R3\nclients C1\nset mode = async\nsplit M1, C1 | R2, R3, Monitor\n\
                 wait for R2 is primary\nC1 writes x=1 to M1";
    // A narrow card shows only the first word, so the picture cannot tell.
    let is_lossless = |story: &str, step| {
        let cards = play(story, Some(step)).1.stage().scene.unwrap().cards;
        cards.iter().filter_map(|card| card.status.as_ref()).any(|status| status.text == "Promoted, none lost")
    };
    assert_eq!([2, 3].map(|step| is_lossless(story, step)), [false, false]);
    assert!(texts(&draw(story, Some(2))).contains(&"Promoted"));

    // A primary that is down takes no more writes.
    assert!(is_lossless(&story.replace("split M1, C1 | R2, R3, Monitor", "crash M1"), 2));
}

/// The value of an attribute of the first SVG element that contains a text.
fn attribute<'a>(svg: &'a str, mark: &str, name: &str) -> &'a str {
    let element = svg.split('<').find(|element| element.contains(mark)).unwrap();
    element.split(&format!(" {name}=\"")).nth(1).unwrap().split('"').next().unwrap()
}

/// The end of the first line of a path.
fn line_end(path: &str) -> (f64, f64) {
    let (x, y) = path.split(['M', 'L']).nth(2).unwrap().split_once(' ').unwrap();
    (x.parse().unwrap(), y.parse().unwrap())
}

#[test]
fn a_lost_message_ends_just_before_its_receiver() {
    let story = "sequenceDiagram\nparticipant coord\nparticipant r1\nparticipant r2\nparticipant r3\n\
                 coord->>r1: a\ncoord-xr3: b\ncoord->>r2: c";
    let (still, session) = play(story, None);
    let is_in_last_gap = |svg: &str, axis: &str, end: f64| {
        let [other, receiver] = [">r2", ">r3"].map(|name| attribute(svg, name, axis).parse::<f64>().unwrap());
        other.midpoint(receiver) < end && end < receiver
    };

    let worksheet = still.draw(&session, None, Theme::Light, None).unwrap();
    let (_, y) = line_end(attribute(&worksheet, "class=\"fill-fault stroke-fault\"", "d"));
    assert!(is_in_last_gap(&worksheet, "y", y), "{worksheet}");

    let sequence =
        session::picture::of(view::Picture::Sequence, &session, session.time_us() as f64, Theme::Light, None);
    let (x, _) = line_end(attribute(&sequence, "stroke-width=\"2.2\"", "d"));
    assert!(is_in_last_gap(&sequence, "x", x), "{sequence}");
}
