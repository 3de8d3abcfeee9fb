//! Tests of a space-time diagram's causal queries, folding and search.

use super::*;

/// Five events: A1 sends to B2, which sends to C5. A3 and C4 are local events.
fn five_events() -> SpaceTime {
    let event = |process: u32, step: u64, weight: Weight| Event {
        process,
        step,
        time_us: step * 10,
        text: format!("Event {step}"),
        label: String::new(),
        weight,
        topic: ("event", "events"),
        process_change: ProcessChange::Same,
        annotation: None,
        stamp: Stamp::default(),
    };
    let message = |from: u32, to: u32, sender: u32, receiver: u32, kind: &str| Message {
        id: String::new(),
        kind: kind.into(),
        sender,
        receiver,
        from: Some(from),
        to: Some(to),
        lost: false,
        due_us: None,
    };

    SpaceTime {
        processes: ["A", "B", "C"].map(str::to_owned).to_vec(),
        events: [0, 1, 0, 2, 2].iter().zip(1..).map(|(&process, step)| event(process, step, Weight::Event)).collect(),
        messages: vec![message(0, 1, 0, 1, "question"), message(1, 4, 1, 2, "answer")],
        ..SpaceTime::default()
    }
}

#[test]
fn events_are_in_the_past_in_the_future_or_concurrent() {
    let diagram = five_events();
    assert_eq!(diagram.past(4), [true, true, false, true, false]);
    assert_eq!(diagram.future(0), [false, true, true, false, true]);
    assert_eq!(diagram.concurrent(2), [false, true, false, true, true]);

    assert_eq!(diagram.relation(0, 4), Relation::Before);
    assert_eq!(diagram.relation(4, 1), Relation::After);
    assert_eq!(diagram.relation(2, 3), Relation::Concurrent);
    assert_eq!(diagram.relation(3, 3), Relation::Equal);
}

#[test]
fn a_missing_event_has_no_past_or_future() {
    let diagram = five_events();
    assert_eq!(
        (diagram.past(9), diagram.future(9), diagram.concurrent(9)),
        (vec![false; 5], vec![false; 5], vec![false; 5])
    );
    assert_eq!(diagram.relation(0, 9), Relation::Concurrent);
    assert_eq!(SpaceTime::default().past(0), []);
}

#[test]
fn a_message_with_an_end_outside_the_diagram_orders_nothing() {
    let mut diagram = five_events();
    diagram.messages[1].from = None;
    assert_eq!(diagram.relation(0, 4), Relation::Concurrent);

    diagram.messages[0].to = None;
    assert_eq!(diagram.relation(0, 1), Relation::Concurrent);
}

#[test]
fn logical_time_increases_along_every_causal_path() {
    let diagram = five_events();
    assert_eq!(diagram.logical_steps(), [0, 1, 1, 0, 2]);
    for (number, event) in diagram.logical_steps().into_iter().enumerate() {
        let past = diagram.past(number as u32);
        let steps = diagram.logical_steps();
        assert!((0..5).all(|other| !past[other] || steps[other] < event));
    }
}

#[test]
fn only_runs_of_routine_events_are_folded() {
    let mut diagram = five_events();
    let folded = diagram.folded(3);
    assert_eq!((folded.marks.len(), folded.arrows), (5, vec![(0, 1, 1), (1, 4, 1)]));

    // Add twelve heartbeats from A to C. They form one run at A, but a milestone splits the run at C.
    diagram.messages.clear();
    for round in 0..12u32 {
        for process in [0, 2] {
            let weight = if process == 2 && round == 6 { Weight::Milestone } else { Weight::Routine };
            let topic = if process == 0 { ("heartbeat", "heartbeats") } else { ("reply", "replies") };
            let step = u64::from(6 + 2 * round + process / 2);
            let text = "beats".into();
            diagram.events.push(Event {
                process,
                step,
                time_us: step * 10,
                text,
                weight,
                topic,
                ..diagram.events[0].clone()
            });
        }

        let (from, to) = (Some(5 + 2 * round), Some(6 + 2 * round));
        let id = String::new();
        let kind = "heartbeat".into();
        diagram.messages.push(Message { id, kind, sender: 0, receiver: 2, from, to, lost: false, due_us: None });
    }

    let folded = diagram.folded(3);
    assert_eq!(folded.marks.len(), 5 + 1 + 3);
    let labels: Vec<String> = folded.marks[5..].iter().map(|mark| diagram.label(mark)).collect();
    assert_eq!(labels, ["12 heartbeats", "6 replies", "beats", "5 replies"]);
    assert_eq!(folded.arrows, [(5, 6, 6), (5, 7, 1), (5, 8, 5)]);
    assert!(
        folded
            .mark_of
            .iter()
            .enumerate()
            .all(|(event, &mark)| { folded.marks[mark as usize].events.contains(&(event as u32)) })
    );

    // Runs below the minimum length are not folded.
    assert_eq!(diagram.folded(100).marks.len(), diagram.events.len());
}

#[test]
fn a_search_matches_only_events_with_every_word() {
    let diagram = five_events();
    assert_eq!(diagram.search("event 4"), [3]);
    assert_eq!(diagram.search("a EVENT"), [0, 1, 2, 4], "the kind of a message counts as well");
    assert_eq!(diagram.search("Question"), [0, 1]);
    assert_eq!(diagram.search("  "), []);
    assert_eq!(diagram.search("nothing like it"), []);
}
