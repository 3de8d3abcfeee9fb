//! Drags, cuts and partitions at random in every cluster lab, and audits the scene after each gesture.

use lab::commands::{LinkRef, NamedCommand};
use render::output::audit;
use render::{Arranger, Viewport, draw};
use session::{Run, Session};
use sim::random::{Domain, Stream};
use view::layout::{HEIGHT, Position, WIDTH};

use crate::systems::entries;

const GESTURES: u32 = 8;

fn random_gesture(session: &mut Session, random: &mut Stream) {
    let stage = session.stage();
    let mut ids: Vec<String> = stage.nodes.iter().map(|node| node.id.clone()).collect();
    let mut below = |count: usize| random.range(0, count as u64 - 1) as usize;
    let node = ids.remove(below(ids.len()));
    let other = ids.remove(below(ids.len()));
    let at = Position { x: below(WIDTH as usize) as i32, y: below(HEIGHT as usize) as i32 };
    let done = match below(5) {
        0 => session.execute(&NamedCommand::Cut(LinkRef { from: node, to: other, both: below(2) == 0 })),
        1 | 2 => session.place(&node, at),
        3 if stage.sides.count() > 0 => session.move_to_side(&node, below(stage.sides.count()), at),
        _ => {
            let mut groups = vec![vec![node], vec![other]];
            for id in ids {
                groups[below(2)].push(id);
            }
            session.execute_all(&[NamedCommand::HealAll, NamedCommand::Partition(groups)]).unwrap();
            assert_eq!(session.stage().sides.count(), 2);
            Ok(())
        }
    };
    done.unwrap();
}

#[test]
fn every_cluster_stays_readable_after_random_gestures() {
    let seed = std::env::var("NETSPLIT_SEED").map_or(1, |seed| seed.parse().unwrap());
    let mut found = Vec::new();
    for entry in entries() {
        let mut session = Run::of_opening(entry).unwrap().open().unwrap();
        session.go_to_opening();
        if session.stage().nodes.len() < 2 {
            continue;
        }
        let mut random = Stream::new(seed, Domain::Faults, entry.info.id.bytes().map(u64::from).sum());
        let mut windows = audit::VIEWPORTS.map(|viewport| (viewport, Arranger::default()));
        for gesture in 1..=GESTURES {
            random_gesture(&mut session, &mut random);
            session.seek(session.time_us() + (entry.info.opening.speed * 1e6) as u64);
            let stage = session.stage();
            for wire in &stage.scene.as_ref().unwrap().wires {
                let ends = (wire.from.min(wire.to), wire.from.max(wire.to));
                if !stage.links.iter().any(|link| (link.a, link.b) == ends) {
                    found.push(format!("{}, gesture {gesture}: the wire {ends:?} has no link", entry.info.id));
                }
            }
            for (viewport, arranger) in &mut windows {
                let mut stage = session.stage();
                let layout = arranger.arrange(&mut stage, *viewport).unwrap();
                let place = format!("{}, gesture {gesture}, {} × {}", entry.info.id, viewport.width, viewport.height);
                found.extend(audit::problems(&stage, &layout).iter().map(|problem| format!("{place}: {problem}")));
            }
        }
    }
    assert!(found.is_empty(), "{}", found.join("\n"));
}

#[test]
fn every_side_of_a_random_partition_is_one_region() {
    let mut found = Vec::new();
    for (entry, count) in entries().into_iter().flat_map(|entry| [2, 3, 4].map(|count| (entry, count))) {
        let mut session = Run::of_opening(entry).unwrap().open().unwrap();
        session.go_to_opening();
        let mut ids: Vec<String> = session.stage().nodes.into_iter().map(|node| node.id).collect();
        if ids.len() < count {
            continue;
        }
        let mut random = Stream::new(count as u64, Domain::Faults, entry.info.id.bytes().map(u64::from).sum());
        let mut below = |count: usize| random.range(0, count as u64 - 1) as usize;
        let mut groups: Vec<_> = (0..count).map(|_| vec![ids.remove(below(ids.len()))]).collect();
        for id in ids {
            groups[below(count)].push(id);
        }
        session.execute_all(&[NamedCommand::HealAll, NamedCommand::Partition(groups)]).unwrap();
        for (width, height) in [(1_334.0, 410.0), (1_030.0, 410.0), (382.0, 370.0)] {
            let mut stage = session.stage();
            let layout = Arranger::default().arrange(&mut stage, Viewport::page(width, height)).unwrap();
            let place = format!("{}, {count} sides, {width} × {height}", entry.info.id);
            assert_eq!(stage.sides.count(), count, "{place}");
            found.extend(audit::problems(&stage, &layout).iter().map(|problem| format!("{place}: {problem}")));
            for link in stage.links.iter().filter(|link| stage.sides.separate(link.a, link.b)) {
                let has_gate = stage.scene.as_ref().unwrap().wire(link.a, link.b).is_some_and(|it| it.gate.is_some());
                // An architecture keeps the arrows of its calls, and marks them as cut.
                let is_drawn = !draw::link(&stage, &layout, link).is_empty();
                assert!(has_gate || is_drawn == stage.architecture().is_some(), "{place}");
            }
        }
    }
    assert!(found.is_empty(), "{}", found.join("\n"));
}

#[test]
fn three_sides_without_a_majority_are_described_as_such() {
    let mut session = Run::of_lab(catalog::catalog(), "raft-election").unwrap().open().unwrap();
    session.apply(&serde_json::json!({"do": "partition", "groups": [["n2", "n5"], ["n3"], ["n1", "n4"]]})).unwrap();
    let text = view::faults::describe(&session.stage()).unwrap();
    assert_eq!(text, "The network is split into 3 sides. No side has a majority.");
}

#[test]
fn one_undo_takes_back_a_change_of_sides() {
    let entry = catalog::catalog().find("raft-election").unwrap().entry().unwrap();
    let mut session = Run::of_entry(entry).open().unwrap();
    session.seek(300_000);
    session.apply(&serde_json::json!({"do": "partition", "groups": [["n1", "n2"], ["n3", "n4", "n5"]]})).unwrap();
    let mut untouched = session.run().open().unwrap();

    session.move_to_side("n3", 0, Position { x: 100, y: 100 }).unwrap();
    assert_eq!(session.state().sides, [vec!["n1", "n2", "n3"], vec!["n4", "n5"]], "c1 reaches both");
    session.seek(900_000);
    assert!(session.undo());

    untouched.seek(900_000);
    assert_eq!(session.run().to_json(), untouched.run().to_json());
    assert!(session.undo() && session.state().sides.is_empty());
}

#[test]
fn a_button_leaves_out_a_setting_that_already_has_its_value() {
    let entry = catalog::catalog().find("vector-clocks").unwrap().entry().unwrap();
    for (run, applied) in [(Run::of_entry(entry), 3), (Run::of_opening(entry).unwrap(), 2)] {
        let mut session = run.open().unwrap();
        session.go_to_opening();
        session.execute_all(&session.goal().actions[0].1).unwrap();
        assert_eq!(session.applied(), applied);
    }
}
