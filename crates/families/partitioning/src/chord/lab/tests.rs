//! Tests of whole runs.

use check::Status;
use lab::cmd::{self, LabCommand};
use render::{Arranger, Figure, Viewport, draw};
use sim::NodeId;
use testkit::Scenario;
use view::scene::overlay::Route;

use super::{ChordLab, ENTRY};
use crate::chord::Op;
use crate::chord::oracle::{IDEAL_RING, LIVE_SUCCESSOR, ONE_RING, RIGHT_FINGERS, RIGHT_OWNER};

fn ring() -> Scenario<ChordLab> {
    Scenario::new(&ENTRY)
}

fn route_of_54(scenario: Scenario<ChordLab>) -> Route {
    let session = scenario.at_ms(10, cmd::request("n2", Op::Lookup(54))).session_at_ms(1_000);
    session.stage().overlay().unwrap().route.clone().unwrap()
}

fn interleaved_partition() -> LabCommand {
    cmd::partition(&[&["n1", "n3", "n5", "n7", "n9"], &["n2", "n4", "n6", "n8", "n10"]])
}

#[test]
fn it_opens_with_the_papers_ring_fingers_and_lookup() {
    let run = ring().run_until_ms(5_000);
    assert_eq!(run.oracle().rings, [[1, 8, 14, 21, 32, 38, 42, 48, 51, 56]]);
    assert_eq!(run.node("n2").fingers, [14, 14, 14, 21, 32, 42].map(Some));
    assert_eq!(route_of_54(ring()), Route { key: 54, path: vec![8, 42, 51], owner: Some(56) });
    assert_eq!(route_of_54(ring().set("fingers=off")).path, [8, 14, 21, 32, 38, 42, 48, 51]);
}

#[test]
fn an_added_node_goes_by_its_identifier() {
    let mut session = ring().session_at_ms(10).with_display_names();
    session.execute(&lab::commands::NamedCommand::AddNode("n11".into())).unwrap();
    assert_eq!(session.subjects()[10], "Node 26");
    assert_eq!(session.with_names("n11 is down"), "Node 26 is down");
}

#[test]
fn the_mean_path_is_about_half_the_logarithm() {
    for (nodes, bits) in [(8_u32, 16), (16, 16), (32, 16), (64, 16), (32, 6), (64, 6)] {
        let run = ring().set(&format!("nodes={nodes} bits={bits} lookup-ms=100")).run_until_ms(4_000);
        let [lookups, hops, wrong] = run.metrics(["lookups", "hops", "wrong-answers"]);
        let hundredths = 100 * hops / lookups;
        assert!(wrong == 0 && hundredths.abs_diff(u64::from(50 * nodes.ilog2())) <= 35, "{nodes} nodes: {hundredths}");
    }
}

#[test]
fn a_lookup_routes_around_a_dead_finger() {
    let route = route_of_54(ring().at_ms(5, cmd::crash("n7")));
    assert_eq!((route.path, route.owner), (vec![8, 32, 48, 51], Some(56)));
}

#[test]
fn pointers_and_fingers_follow_a_join_and_two_crashes() {
    let changes = [cmd::add_node(NodeId(10)), cmd::crash("n7"), cmd::crash("n8")];
    let run = ring().commands(changes.map(|it| it.at_ms(10))).run_until_ms(8_000);
    assert_eq!((run.status(&IDEAL_RING), run.violated(), run.suspended()), (Status::Met, vec![], vec![]));
    assert_eq!(run.oracle().rings, [[1, 8, 14, 21, 26, 32, 38, 51, 56]]);
    assert_eq!(run.node("n2").fingers, [14, 14, 14, 21, 26, 51].map(Some));
}

#[test]
fn many_nodes_can_join_at_once() {
    let run = ring()
        .set("nodes=4 bits=8")
        .commands((4..30).map(|id| cmd::add_node(NodeId(id)).at_ms(10)))
        .run_until_ms(15_000);
    assert_eq!((run.status(&IDEAL_RING), run.violated(), run.oracle().rings[0].len()), (Status::Met, vec![], 30));
}

#[test]
fn three_dead_neighbors_are_beyond_a_list_of_three() {
    let run = ring().commands(["n3", "n4", "n5"].map(|node| cmd::crash(node).at_ms(10))).run_until_ms(100);
    run.assert_no_violation();
    assert_eq!(run.suspension(&LIVE_SUCCESSOR), Some("as many neighbors crashed as a successor list holds"));
}

#[test]
fn a_long_partition_leaves_two_rings_and_a_short_one_does_not() {
    let halves = || cmd::partition(&[&["n1", "n2", "n3", "n4", "n5"], &["n6", "n7", "n8", "n9", "n10"]]);
    for (partition, heal_ms, sizes) in
        [(interleaved_partition(), 5_000, &[5, 5][..]), (halves(), 5_000, &[5, 5]), (halves(), 200, &[10])]
    {
        let run = ring().at_ms(100, partition).at_ms(heal_ms, cmd::heal_all()).run_until_ms(40_000);
        run.assert_no_violation();
        assert_eq!(run.oracle().rings.iter().map(Vec::len).collect::<Vec<_>>(), sizes);
    }
}

#[test]
fn two_rings_without_a_known_fault_are_a_violation() {
    let _proof = testkit::must_violate("one-ordered-ring");
    let mut run = ring().set("lookup-ms=0").run_until_ms(1_000);
    run.apply_unobserved(interleaved_partition()).run_until_ms(3_000);
    assert!(run.violation(&ONE_RING).contains("separate rings"));
}

#[test]
fn a_skipped_member_loses_its_keys() {
    let _proof = testkit::must_violate("right-owner");
    let run =
        ring().variant("adopts-dead-successor").set("lookup-ms=20").at_ms(100, cmd::crash("n5")).run_until_ms(3_000);
    assert!(run.violation(&RIGHT_OWNER).ends_with("Node 38 comes first"));
}

#[test]
fn fingers_that_are_repaired_too_slowly_are_a_violation() {
    let _proof = testkit::must_violate("right-fingers");
    let slow = ring().set("bits=16 lookup-ms=0").adjust(|setup| setup.config.stabilize_us *= 10);
    assert_eq!(slow.at_ms(100, cmd::crash("n5")).run_until_ms(60_000).status(&RIGHT_FINGERS), Status::Violated);
}

#[test]
fn a_past_network_fault_does_not_excuse_a_ring_that_could_recover() {
    let faults = [cmd::crash("n5").at_ms(100), cmd::cut("n1", "n2").at_ms(200), cmd::heal_all().at_ms(210)];
    let run = ring().variant("keeps-dead-predecessor").commands(faults).run_until_ms(15_000);
    assert_eq!(run.violated(), [IDEAL_RING.id]);
}

#[test]
fn no_length_of_a_partition_or_a_pause_is_blamed_on_the_protocol() {
    for seed in 1..=40 {
        let faults = [(interleaved_partition(), cmd::heal_all()), (cmd::pause("n3"), cmd::resume("n3"))];
        for (fault, repair) in faults {
            ring()
                .seed(seed)
                .at_ms(500, fault)
                .at_ms(500 + 30 * seed, repair)
                .run_until_ms(25_000)
                .assert_no_violation();
        }
    }
}

#[test]
fn the_caption_says_when_no_member_is_left_to_join() {
    let all =
        ["n1", "n2", "n3"].into_iter().flat_map(|node| [cmd::crash(node).at_ms(10), cmd::restart(node).at_ms(20)]);
    let session = ring().set("nodes=3").commands(all).session_at_ms(2_000);
    assert_eq!(testkit::scene::callout_id(&session), "no-ring");
}

#[test]
fn a_machine_without_an_identifier_stays_out() {
    let full = ring().set("nodes=8 bits=3").at_ms(10, cmd::add_node(NodeId(8)));
    let run = full.run_until_ms(2_000);
    assert_eq!((run.metric("members"), run.status(&IDEAL_RING)), (8, Status::Met));
    testkit::scene::check(&mut full.session_at_ms(0), 100_000);
}

#[test]
fn the_scene_is_clean_at_any_size() {
    for settings in ["nodes=3", "nodes=10", "nodes=24", "nodes=64", "bits=16", "nodes=64 bits=16"] {
        let scenario = ring().set(settings).at_ms(10, cmd::request("n2", Op::Lookup(54))).at_ms(400, cmd::crash("n3"));
        assert_eq!(testkit::scene::problems(&mut scenario.session_at_ms(0), 800_000, 8), [""; 0], "{settings}");
    }
}

#[test]
fn the_selected_node_shows_its_fingers() {
    let mut arranger = Arranger::default();
    for (selected, title) in [(None, "Fingers of Node 8"), (Some(6), "Fingers of Node 42")] {
        let mut stage = ring().session_at_ms(0).stage();
        arranger.selected = selected;
        let layout = arranger.arrange(&mut stage, Viewport::page(390.0, 412.0)).unwrap();
        assert!(
            draw::backdrop(&stage, &layout).iter().any(|it| matches!(it, Figure::Text { text, .. } if text == title))
        );
        assert!(stage.spoken_node(1).ends_with("Fingers: 14 14 14 21 32 42"));
    }
}

#[test]
fn a_node_rejoins_at_its_new_identifier_and_keeps_it_through_a_restart() {
    let run = ring()
        .at_ms(100, cmd::request("n7", Op::Rejoin(28)))
        .at_ms(4_000, cmd::request("n6", Op::Rejoin(42)))
        .at_ms(8_000, cmd::crash("n7"))
        .at_ms(8_100, cmd::restart("n7"))
        .run_until_ms(20_000);

    assert_eq!((run.status(&IDEAL_RING), run.violated(), run.suspended()), (Status::Met, vec![], vec![]));
    assert_eq!(run.oracle().rings, [[1, 8, 14, 21, 28, 32, 42, 48, 51, 56]]);
    assert_eq!(run.node("n2").fingers, [14, 14, 14, 21, 28, 42].map(Some));
}

#[test]
fn a_taken_identifier_keeps_the_node_out_and_its_holder_in() {
    let run = ring().at_ms(100, cmd::request("n7", Op::Rejoin(14))).run_until_ms(20_000);
    run.assert_no_violation();
    assert_eq!(run.oracle().rings, [[1, 8, 14, 21, 32, 38, 48, 51, 56]]);
    assert!(run.node("n3").is_member() && !run.node("n7").is_member());
}

#[test]
fn no_sequence_of_moves_is_blamed_on_the_protocol() {
    for seed in 1..=40 {
        let draw = |index: u64, limit: u64| (sim::hash::mix(100 * seed + index) % limit) as u32;
        let moves = (0..8).map(|index| {
            cmd::request(NodeId(draw(index, 10)), Op::Rejoin(draw(50 + index, 64))).at_ms(100 + 40 * seed * index)
        });
        ring().seed(seed).commands(moves).run_until_ms(30_000).assert_no_violation();
    }
}

#[test]
fn lookups_are_not_promised_while_two_nodes_share_an_identifier() {
    let run = Scenario::<ChordLab>::new(&ENTRY)
        .seed(59)
        .set("nodes=26 bits=13")
        .at_ms(19, cmd::request("n26", Op::Rejoin(0)))
        .at_ms(176, cmd::request("n23", Op::Rejoin(0)))
        .run_until_ms(30_000);

    assert!(run.oracle().has_shared_identifier());
    assert!(!run.service().is_violated(), "{}", run.service_text());
}
