//! The still picture of a scenario's step, and the author's words in it.

use catalog::still::Still;
use session::Session;
use tours::Plan;
use view::Theme;

use super::compile;

const STALE_READ: &str = "raft-log: Oslo, Paris, Tokyo\nvariant stale-leader-reads\nelect Oslo\nwrite x=1 to Oslo\n\
                          isolate Oslo\nwait for new leader\nwrite x=2 to leader\nread x from Oslo: From memory.\nwait 2s";

fn play(text: &str, step: Option<u64>) -> (Still, Session) {
    let tour = compile(text);
    let still = Still::of_step(&tour, &Plan::of(&tour).unwrap(), step).unwrap();
    let mut session = still.play().unwrap();
    still.rewind_to_evidence(&mut session);
    (still, session)
}

fn draw(text: &str, step: Option<u64>) -> String {
    let (still, session) = play(text, step);
    still.draw(&session, None, Theme::Light, None)
}

fn texts(svg: &str) -> Vec<&str> {
    svg.split("</text>").filter_map(|part| Some(part.rsplit_once('>')?.1)).collect()
}

fn size(svg: &str) -> (f64, f64) {
    let (width, height) = svg.split('"').find_map(|value| value.strip_prefix("0 0 ")).unwrap().split_once(' ').unwrap();
    (width.parse().unwrap(), height.parse().unwrap())
}

#[test]
fn a_still_is_cropped_unless_it_has_a_size() {
    let (still, session) = play("circuit-breaker: Checkout, Payments\nsend 5 requests: All is well.", None);
    let [cropped, sized] = [None, Some((800.0, 460.0))].map(|size| still.draw(&session, None, Theme::Light, size));

    assert_eq!(size(&sized).0, 800.0);
    assert!(size(&cropped).1 < 0.7 * size(&sized).1, "{:?}", size(&cropped));
    assert_eq!(texts(&cropped), texts(&sized));
}

#[test]
fn a_still_has_no_buttons() {
    let (still, session) = play("work-queue\nenqueue 2 jobs", None);
    let scene = session.stage().scene.unwrap();
    let buttons: Vec<&str> = scene.board.iter().flat_map(|part| &part.buttons).map(|button| &*button.text).collect();
    let svg = still.draw(&session, None, Theme::Light, None);

    assert!(buttons.contains(&"Poison"), "{buttons:?}");
    assert!(texts(&svg).iter().all(|text| !buttons.contains(text)));
}

#[test]
fn a_still_stops_at_a_violation_and_later_ones_still_name_it() {
    let (still, session) = play(STALE_READ, Some(6));
    let violation = session.violation().unwrap();
    assert_eq!(session.time_us(), violation.time_us);
    assert!(violation.time_us < still.time_us);

    let names_it = |step| texts(&draw(STALE_READ, Some(step))).join(" ").contains(&violation.sentence().text);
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
