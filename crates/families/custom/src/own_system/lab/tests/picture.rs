//! The architecture diagram: stacks, arrows, labels and moved cards.

use std::fmt::Write as _;
use std::rc::Rc;

use lab::cmd;
use render::output::audit;
use render::{Arranger, Color, Figure, Layout, Viewport, draw};
use session::{Session, picture};
use sim::random::{Domain, Stream};
use view::layout::{HEIGHT, Position, WIDTH};
use view::scene::architecture::Call;
use view::{Stage, Theme};

use super::*;
use crate::own_system::Op;

const FOURTEEN: &str = include_str!("../../../../../../../fixtures/systems/fourteen-components.toml");
/// The stage of a window of 1280 × 800 with its panel open.
const DESKTOP: Viewport = audit::VIEWPORTS[0];

fn arranged(session: &Session) -> (Stage, Rc<Layout>) {
    let mut stage = session.stage();
    let layout = Arranger::default().arrange(&mut stage, DESKTOP).unwrap();
    (stage, layout)
}

#[track_caller]
fn assert_shows(session: &Session, wanted: &[&str]) {
    let (stage, layout) = arranged(session);
    let text = |figure| if let Figure::Text { text, .. } = figure { Some(text) } else { None };
    let texts: Vec<String> = draw::all(&stage, &layout, 0.0).into_iter().filter_map(text).collect();
    assert!(wanted.iter().all(|wanted| texts.iter().any(|text| text == wanted)), "{texts:?}");
}

/// The color and width of the arrow between two cards.
fn arrow(session: &Session, names: [&str; 2]) -> (Color, f64) {
    let (stage, layout) = arranged(session);
    let link = stage.links.iter().find(|link| [link.a, link.b].map(|node| stage.card_name(node)) == names).unwrap();
    let Figure::Path { stroke, width, .. } = draw::link(&stage, &layout, link)[0] else { panic!("no line") };
    (stroke, width)
}

#[test]
fn large_systems_show_every_call_on_a_desktop_and_every_protection_in_a_file() {
    for (scenario, cards) in [(Scenario::new(&ENTRY).system(FOURTEEN), 14), (example("demo-shop"), 24)] {
        let session = scenario.session_at_ms(2_000);
        testkit::scene::save(&session, &format!("own-system-{cards}"));
        let (stage, layout) = arranged(&session);
        let calls = &stage.architecture().unwrap().calls;
        assert_eq!((stage.shown_nodes().count(), stage.links.len()), (cards, calls.len()));
        assert_eq!(audit::problems(&stage, &layout), [""; 0]);
        assert!(layout.scale >= 1.0, "{cards} cards at a scale of {}", layout.scale);
        let labels = stage.links.iter().flat_map(|link| layout.label_boxes(link.a, link.b));
        assert_eq!(labels.count(), calls.iter().filter(|call| !call.protections.is_empty()).count());

        let file = picture::stage(&session, 2e6, Theme::Light);
        for protection in calls.iter().flat_map(|call| call.protections.iter()) {
            let count = calls.iter().filter(|call| call.protections.contains(protection)).count();
            assert_eq!(file.matches(&format!(">{}<", protection.text)).count(), count, "{protection:?}");
        }
    }
}

#[test]
fn fifty_replicas_are_one_named_card_with_its_calls() {
    let file =
        "[client.Users];rate = 5;calls = ['Api'];[service.Api];replicas = 50;workers = 2;calls = ['Db'];[database.Db]";
    let session = system(file).at_ms(100, cmd::crash("n7")).session_at_ms(200);
    assert_shows(&session, &["Api × 50", "Workers", "0 of 98", "1/50\u{a0}down"]);
    assert_eq!((arranged(&session).0.links.len(), session.state().nodes.len()), (2, 52));
}

#[test]
fn an_arrow_shows_its_traffic_and_its_failures() {
    let mut session = example("correct").at_ms(1_000, cmd::request("n5", Op::Slow(3_000))).session_at_ms(900);
    let (busy, quiet) = (arrow(&session, ["Shop", "Browsers"]), arrow(&session, ["Shop", "Payments"]));
    assert!(busy.0 == Color::Cut && quiet.0 == Color::Cut && busy.1 > quiet.1);
    session.seek(3_800_000);
    assert_eq!(arrow(&session, ["Shop", "Browsers"]).0, Color::Fault);
    let spoken = view::description::describe(&arranged(&session).0);
    for call in ["Browsers calls Shop, 1 s timeout, failing;", "Shop calls Payments, slow;", "Shop calls Cache;"] {
        assert!(spoken.contains(call), "{spoken}");
    }
}

#[test]
fn an_opened_stack_shows_failures_only_toward_its_crashed_replica() {
    let mut stage = example("replicas").at_ms(500, cmd::crash("n1")).session_at_ms(2_000).stage();
    let mut arranger = Arranger::default();
    arranger.opened = vec!["n1".into()];
    let layout = arranger.arrange(&mut stage, DESKTOP).unwrap();
    let is_red = |link| matches!(draw::link(&stage, &layout, link)[0], Figure::Path { stroke: Color::Fault, .. });
    let from_browsers = stage.links.iter().filter(|link| stage.name(link.b) == "Browsers");
    assert_eq!(from_browsers.map(is_red).collect::<Vec<_>>(), [true, false]);
}

#[test]
fn cards_and_labels_show_health_checks_autoscaling_deadlines_and_message_age() {
    assert_shows(&example("health-checks").session_at_ms(6_000), &["Ejected", "health checks"]);
    assert_shows(&example("late-autoscaling").session_at_ms(0), &["Web × 2–6", "0 of 8", "2 running", "0 starting"]);
    let file = "[client.Users];rate = 20;calls = [{ to = 'Jobs', deadline = '2s' }];\
                [queue.Jobs];workers = 1;calls = ['Api'];objective = { age = '1s' };[service.Api];takes = '500ms'";
    assert_shows(&system(file).session_at_ms(3_000), &["2 s deadline", "Over 1 s", "Stale messages"]);
}

#[test]
fn a_label_claims_only_the_protections_of_all_its_calls() {
    let file = "[client.Users];rate = 5;calls = [{ to = 'Api', timeout = '1s', retries = 2 }, { to = 'Api', retries = 2 }];[service.Api]";
    let stage = system(file).session_at_ms(0).stage();
    assert_eq!(stage.architecture().unwrap().spoken_link(0, 1), "Users calls Api, 2 retries, varies by call");
}

#[test]
fn a_new_label_does_not_turn_one_side_of_a_comparison() {
    for file in [SHOP, &SHOP.replace("\"Payments\",", "{ to = 'Payments', limit = 6 },")] {
        let mut stage = Scenario::<SystemLab>::new(&ENTRY).system(file).session_at_ms(0).stage();
        Arranger::default().arrange(&mut stage, Viewport::page(486.0, 480.0));
        let [.., browsers, buyers] = &stage.nodes[..] else { panic!("no clients") };
        assert_eq!(browsers.position.y, buyers.position.y);
    }
}

#[test]
fn the_success_curve_stays_level_between_rare_requests() {
    let session = system("[client.Users];rate = 0.5;calls = ['Api'];[service.Api]").session_at_ms(20_000);
    let history = &testkit::scene::scene(&session).headlines[0].history;
    assert!((1..24).contains(&history.len()) && history.iter().all(|&share| share == 100), "{history:?}");
}

/// Up to 50 components, with calls in any direction and some moved cards.
fn random_stage(seed: u64) -> Stage {
    let mut stream = Stream::new(seed, Domain::Workload, 0);
    let mut below = |count: usize| stream.range(0, count as u64 - 1) as usize;
    let count = if seed.is_multiple_of(10) { 50 } else { 2 + below(24) };
    let mut file = "[client.Users];rate = 1;calls = [{ to = 'Part1', timeout = '250ms', retries = 2 }]".to_owned();
    for index in 1..count {
        let _ = write!(file, ";[service.Part{index}];replicas = {}", 1 + below(3));
    }
    let mut session = system(&file).session_at_ms(0);
    for _ in 0..seed % 4 {
        let at = Position { x: below(WIDTH as usize) as i32, y: below(HEIGHT as usize) as i32 };
        session.place(&format!("n{}", 1 + below(count - 1)), at).unwrap();
    }
    let mut stage = session.stage();
    let calls = &mut stage.scene.as_mut().unwrap().architecture.as_mut().unwrap().calls;
    for _ in 0..count * 3 / 2 {
        let (from, to) = (below(count), 1 + below(count - 1));
        if from != to && calls.iter().all(|call| (call.from, call.to) != (from, to)) {
            calls.push(Call { from, to, protections: calls[0].protections[..below(3)].into(), ..Call::default() });
        }
    }
    stage
}

#[test]
fn no_line_passes_behind_a_card_in_random_systems() {
    for seed in 0..120 {
        let stage = random_stage(seed);
        for viewport in audit::VIEWPORTS {
            let (mut stage, mut arranger) = (stage.clone(), Arranger::default());
            arranger.opened = vec![format!("n{}", seed % 7)];
            let layout = arranger.arrange(&mut stage, viewport).unwrap();
            assert_eq!(audit::problems(&stage, &layout), [""; 0], "seed {seed} in {viewport:?}");
        }
    }
}

#[test]
fn the_layout_is_computed_once_while_an_outage_plays() {
    let (mut session, mut arranger) = (example("demo-shop").session_at_ms(0), Arranger::default());
    let first = arranger.arrange(&mut session.stage(), DESKTOP).unwrap();
    for time_s in 1..8 {
        session.seek(time_s * 1_000_000);
        assert!(Rc::ptr_eq(&first, &arranger.arrange(&mut session.stage(), DESKTOP).unwrap()));
    }
}
