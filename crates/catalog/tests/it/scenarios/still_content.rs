//! The marks that a still adds to the stage, and the parts that it leaves out.

use render::layout::annotations::{StepArrow, StillMarks};
use render::{Color, Figure};
use view::lens::sequence::Fate;
use view::scene::ShelfKind;

use super::captions;
use super::stills::{draw, play, texts};

const ELECTED: &str = "raft: A, B, C\nelect A\n";

fn shows(story: &str, text: &str) -> bool {
    texts(&draw(story, None)).contains(&text)
}

fn marks(story: &str) -> StillMarks {
    play(story, None).1.reveal().annotations.still.clone().unwrap()
}

#[test]
fn a_slow_link_has_its_latency_until_it_heals() {
    let slow = format!("{ELECTED}slow A - B 200ms\n");
    assert!(shows(&slow, "200 ms"));
    assert!(!shows(&format!("{slow}heal"), "200 ms"));
}

#[test]
fn the_machine_of_a_one_machine_lab_shows_only_with_a_fault() {
    assert!(!shows("race\nwait 10ms", "Process"));
    assert!(shows("race\ncrash Process", "Process") && shows("race\ncrash Process", "Crashed"));
}

#[test]
fn logs_are_left_out_until_one_has_an_entry() {
    assert!(marks("raft-log: A, B, C\ncrash A").blank_shelves.contains(&ShelfKind::Log));
    assert!(!marks("raft-log: A, B, C\nelect A\nwrite x=1 to A").blank_shelves.contains(&ShelfKind::Log));
}

#[test]
fn a_chart_is_left_out_until_it_has_data() {
    let has_comparison = |story| draw(story, None).contains("Job time in ms");
    assert!(!has_comparison("assembly\nwait 3s"));
    assert!(has_comparison("assembly\nwait 3s\nset workers = 16\nProcess run\nwait 3s"));
}

#[test]
fn a_crash_leaves_the_picture_of_the_lost_work() {
    assert!(shows("assembly\ncrash Process", "Merge tree: lost in the crash"));
    for lab in ["worker-pool", "work-stealing"] {
        assert!(shows(&format!("{lab}\nwait 300ms\ncrash Process"), "Worker 1"), "{lab}");
    }
}

#[test]
fn a_request_is_drawn_with_the_timed_fault_that_it_has_met() {
    let story = "global-transaction-clock: Oslo, Paris, Tokyo\ncrash Oslo for 2s\nOslo deposit 100";
    assert!(shows(story, "Crashed"));
    assert!(!shows(&format!("{story}\nwait 3s"), "Crashed"));
}

#[test]
fn a_mark_with_a_caption_keeps_the_highlight_above_it() {
    let is_dimmed = |last: &str| {
        let (_, session) = play(&format!("{ELECTED}highlight B\n{last}"), None);
        session.reveal().annotations.dims("n1")
    };
    assert!(is_dimmed("still here: B follows."));
    assert!(!is_dimmed("say: B follows."));
}

#[test]
fn an_annotated_diagram_keeps_the_first_event_of_its_story() {
    let story = "snapshot: Alice, Bob, Carol\nAlice transfer Bob 7\nnote on Alice \"Pays\"\n\
                 Alice snapshot\nAlice transfer Bob 20\ntake a snapshot";
    assert!(shows(story, "$7") && shows(story, "$20"));
}

#[test]
fn a_read_that_passes_other_cards_has_its_arrows() {
    let story = "distributed-files\nClient read 5000";
    assert!(shows(story, "read 5") && shows(story, "chunk 5"));
}

#[test]
fn a_loss_on_all_links_is_one_headline() {
    let lossy = format!("{ELECTED}drop 30% of messages");
    assert!(shows(&lossy, "Loss on all links") && shows(&lossy, "30 %") && !shows(&lossy, "30 % loss"));
    let one_link = format!("{lossy} on A - B");
    assert!(!shows(&one_link, "Loss on all links") && shows(&one_link, "30 % loss"));
}

#[test]
fn a_line_without_effect_is_drawn_while_its_reason_holds() {
    let story = "raft-log: A, B, C\nelect A\npause B for 100ms\npause B";
    assert!(shows(story, "Nothing changes: B is already paused.") && shows(story, "Paused"));
}

#[test]
fn a_caption_keeps_its_direction_after_a_name_in_another_script() {
    let caption = |line| captions(&format!("raft: דוד, B, C\n{line}")).remove(0);
    assert_eq!(caption("elect דוד: דוד wins."), "\u{200e}דוד wins.");
    assert_eq!(caption("elect B: B ניצח בבחירות."), "\u{200f}B ניצח בבחירות.");
    assert_eq!(caption("elect B: B wins."), "B wins.");
}

#[test]
fn a_fault_of_all_links_is_called_that() {
    for nodes in ["A, B", "A, B, C"] {
        let caption = captions(&format!("gossip: {nodes}\ndrop 30% of messages")).remove(0);
        assert!(caption.starts_with("All links are"), "{caption}");
    }
}

#[test]
fn a_cache_names_the_key_of_a_write_once() {
    let svg = draw("cache\nwrite x=1", None);
    assert!(texts(&svg).contains(&"x=1") && !svg.contains("x x=1"), "{:?}", texts(&svg));
}

#[test]
fn a_slow_link_between_two_nodes_of_a_ring_is_a_headline() {
    let story = "chord: N1, N8, N32, N51\nslow N1 - N32 100ms";
    assert!(shows(story, "N1–N32") && shows(story, "100 ms"));
}

#[test]
fn a_cut_in_a_space_time_diagram_has_its_name_and_direction() {
    let story = "vector-clocks: Alice, Bob\ncut Bob -> Alice\nAlice write account 100\nheal";
    assert!(shows(story, "Bob → Alice cut"));
    assert!(shows(&format!("{story}\nnote on Bob \"Waits\""), "Bob → Alice cut"));
}

#[test]
fn a_busy_step_shows_the_messages_of_its_own_request() {
    let arrows = marks("gossip: 12\nwait 1s").arrows;
    assert!(arrows.is_empty(), "{arrows:?}");
    assert!(!marks("distributed-files: 6\nClient write 2048\nClient read 5000").arrows.is_empty());
}

#[test]
fn an_idle_client_is_drawn_if_a_network_fault_names_it() {
    assert!(!shows("idempotency: Shop\ncrash Shop", "Bob"));
    for fault in ["isolate Bob", "cut Bob - Shop", "slow Shop - Bob 100ms", "split Bob | Shop"] {
        assert!(shows(&format!("idempotency: Shop\n{fault}"), "Bob"), "{fault}");
    }
    assert!(!shows("idempotency: Shop\ndrop 30% of messages", "Bob"));
}

#[test]
fn a_cut_link_has_a_label_with_its_direction() {
    assert!(shows(&format!("{ELECTED}cut B -> C"), "B → C cut"));
    assert!(shows(&format!("{ELECTED}cut B - C"), "cut"));
}

#[test]
fn a_refused_request_in_a_sequence_diagram_says_so() {
    let picture = draw(&format!("{ELECTED}show sequence\nB transfer C"), None);
    assert!(texts(&picture).join(" ").contains("Transfer leadership: refused, because it is not the leader"));
}

#[test]
fn a_clock_exercise_draws_a_cut_link() {
    let story = "clocks: P1, P2, P3\nP1 does a\ncut P1 - P2\nP2 does b";
    assert!(shows(story, "P1–P2 cut"));
    assert!(!shows("clocks: P1, P2, P3\nP1 does a\ncut P1 - P2\nheal\nP2 does b", "P1–P2 cut"));
}

#[test]
fn a_refused_request_in_a_space_time_diagram_says_so() {
    assert!(shows("true-time: Oslo, Tokyo\ncrash Oslo\nOslo read", "Snapshot read: refused"));
}

#[test]
fn a_cut_that_stops_no_message_in_a_sequence_diagram_has_its_name() {
    assert!(shows("vector-clocks: Alice, Bob\nshow sequence\nisolate Alice\nheal", "Cut off"));
}

#[test]
fn a_pending_drop_is_marked_in_its_own_step() {
    let story = "idempotency: Shop\ndrop next message from Shop to Bob";
    assert!(shows(story, "drops next message") && shows(story, "Bob"));
    assert!(!shows(&format!("{story}\nwait 1s"), "drops next message"));
}

#[test]
fn a_stream_is_one_arrow_with_its_count() {
    assert!(shows("rpc: Server\nAlice stream 40", "item\u{a0}×40"));
}

#[test]
fn background_traffic_has_no_arrows_in_the_step_of_a_command() {
    let story =
        "failover: Virginia, Oregon, Dublin\ntraffic\nwait 1s\npause Dublin\nresume Dublin\nstill here\nwait 1s";
    let (_, session) = play(story, Some(3));
    assert_eq!(session.reveal().annotations.still.as_ref().unwrap().arrows, []);
}

#[test]
fn a_step_that_waits_for_a_claim_keeps_the_traffic_that_it_has_waited_for() {
    let story = catalog::starter_story("distributed-files").unwrap();
    assert!(marks(story).arrows.iter().any(|arrow| arrow.labels.iter().any(|(text, _)| text.starts_with("copy"))));
}

#[test]
fn the_steps_request_keeps_its_arrows_beside_a_highlight() {
    assert!(shows("chain: Oslo, Paris, Tokyo\nread x\nhighlight Oslo", "read"));
}

#[test]
fn one_arrow_stands_for_those_that_a_border_stops_in_one_place() {
    let story = "single-leader: A, B, C, D, E\nwrite x=1\nwrite x=2\nsplit A, B | C, D, E";
    let is_lost_copy = |arrow: &&StepArrow| arrow.fate == Fate::Lost && arrow.from == "n1";
    assert_eq!(marks(story).arrows.iter().filter(is_lost_copy).count(), 3);
    assert_eq!(texts(&draw(story, None)).iter().filter(|text| text.starts_with("copy x=")).count(), 1);
}

#[test]
fn a_slider_is_left_out_until_it_is_set() {
    assert!(!shows("delivery-guarantees\nSender send 1", "Next"));
    assert!(shows(catalog::starter_story("delivery-guarantees").unwrap(), "Next"));
}

#[test]
fn a_fault_without_effect_is_drawn_before_the_earlier_one_ends() {
    assert!(shows("crdt: A, B, C\ncrash A for 2s\ncrash A: It is down.", "Crashed"));
}

#[test]
fn an_outage_that_a_line_has_ended_does_not_end_the_next_one() {
    let story = "pipeline\npause Process for 1s\npause Process\nresume Process\nwait 500ms\npause Process for 1s";
    assert!(shows(story, "Paused"));
}

#[test]
fn a_request_waits_for_its_clients_call_in_progress() {
    let story = "service-discovery: A, B\nClient 1 call\nClient 1 call\nClient 1 call";
    assert_eq!(captions(story), ["Client 1 sends a request."; 3]);
}

#[test]
fn a_last_request_in_a_busy_run_is_drawn_when_it_is_answered() {
    let story = "true-time: Oslo, Tokyo\nset transaction-every-ms = 121\nOslo write-and-call Tokyo";
    let (still, session) = play(story, None);
    assert!(session.time_us() < still.time_us / 2 && shows(story, "T1 is visible"));
}

#[test]
fn lost_retries_in_a_space_time_diagram_are_one_arrow_with_a_count() {
    let picture = draw("broadcast: Alice, Bob, Carol\nisolate Bob\nAlice broadcast Hello\nwait 3s", None);
    assert!(texts(&picture).iter().any(|text| text.starts_with("post ×")) && !texts(&picture).contains(&"post"));
}

#[test]
fn a_space_time_still_shows_the_skews_that_a_story_sets() {
    assert!(shows("true-time: Oslo, Tokyo\nclock Oslo +6ms\nOslo write", "6 ms fast"));
    assert!(!shows("true-time: Oslo, Tokyo\nOslo write", "on time"));
}

#[test]
fn a_lone_server_has_its_first_client() {
    assert!(shows("idempotency: Shop\ncrash Shop", "Alice"));
    assert!(!shows("idempotency: Shop\nisolate Bob", "Alice"));
}

#[test]
fn a_ring_labels_its_slow_and_cut_links() {
    let ring = "hash-ring: A, B, C\nkeys a, b\n";
    assert!(shows(&format!("{ring}slow A - B 300ms"), "300 ms") && shows(&format!("{ring}cut A -> B"), "A → B cut"));
}

#[test]
fn a_request_to_one_shard_keeps_its_arrows_but_a_split_leaves_the_ties() {
    let arrow_count = |action: &str| marks(&format!("sharding: A, B, C, D\n{action}")).arrows.len();
    assert_eq!(arrow_count("Router get 7"), 2);
    assert_eq!(arrow_count("Router split 4"), 1, "only the keys that move from D to A");
}

#[test]
fn downtime_has_its_name_beside_the_requests_that_it_refuses() {
    assert!(shows("broadcast: A, B, C\ncrash B\nB broadcast Hello\nB broadcast Hello\nrestart B", "crashed"));
}

#[test]
fn a_repaired_node_is_marked_in_the_step_of_its_repair() {
    let restarted = "quorum: A, B, C\ncrash A\nrestart A";
    assert!(shows(restarted, "Restarted"));
    assert!(!shows(&format!("{restarted}\nwait 1s"), "Restarted"));
    assert!(shows("race\npause Process\nresume Process", "Resumed"));
}

#[test]
fn a_space_time_still_names_its_cuts_and_its_slow_and_lossy_links() {
    assert!(shows("true-time: Oslo, Tokyo\nisolate Tokyo\nheal", "Oslo–Tokyo cut"));
    let story = "broadcast: A, B, C, D, E\nsplit A, B | C, D, E\nslow C - D 300ms\ndrop 30% of messages";
    for text in ["A, B cut off", "Link C–D: 300 ms", "Loss on all links: 30 %"] {
        assert!(shows(story, text), "{text}");
    }
}

#[test]
fn distance_as_latency_leaves_the_cards_of_a_still() {
    assert!(shows("quorum: A, B, C\nset distance-us = 1\nread x", "Last read"));
}

#[test]
fn a_hide_line_above_still_here_applies_to_the_marked_step() {
    let has_broker = |lines: &str| {
        let story = format!("event-sourcing\nclients Alice\nAlice withdraw 100\n{lines}\nAlice deposit 20");
        texts(&draw(&story, Some(1))).contains(&"Broker")
    };
    assert!(!has_broker("hide Broker\nstill here"));
    assert!(has_broker("still here\nhide Broker"));
}

#[test]
fn a_generated_caption_gives_the_answer_of_a_read() {
    assert!(play("raft-log: A, B, C\nwrite x=7\nread x", None).0.caption.ends_with("It returns x=7."));
}

#[test]
fn a_generated_caption_calls_a_node_what_its_card_does() {
    let story = "saga: Flight, Hotel, Car\nstart, then wait for completion";
    assert!(shows(story, "Orchestrator") && play(story, None).0.caption.starts_with("Orchestrator"));
}

#[test]
fn a_request_under_traffic_is_drawn_at_its_answer() {
    let svg =
        draw("cap: London, Paris, Madrid\nset customer-every-ms = 250\nParis buy: Paris sells.\nwait 1s", Some(1));
    assert!(texts(&svg).contains(&"seat 1"));
}

#[test]
fn an_idle_link_fades_if_an_arrow_crosses_it() {
    let faded_count = |last_line: &str| {
        let (_, session) = play(&format!("single-leader: A, B, C\nwrite x=1\nwrite x=2 to B\n{last_line}"), Some(2));
        let (_, _, overlay) = super::annotations::draw_stage(&session, 800.0);
        let is_faint = |figure: &&Figure| matches!(figure, Figure::Path { stroke: Color::Line, fill: Color::None, .. });
        overlay.notes.iter().filter(is_faint).count()
    };
    assert!(faded_count("") > 0);
    assert_eq!(faded_count("hide messages"), 0);
}

#[test]
fn a_sequence_diagram_sums_up_a_stream() {
    let svg = draw("rpc: Server\nshow sequence\nAlice stream 40", None);
    let items: Vec<&str> = texts(&svg).into_iter().filter(|text| text.starts_with("item")).collect();
    assert!(matches!(items[..], [only] if only.ends_with("×40")), "{items:?}");
}

#[test]
fn a_split_that_replaces_a_cut_is_not_called_a_heal() {
    let story = "raft: A, B, C\nshow sequence\ncut A -> C";
    assert!(shows(&format!("{story}\nheal"), "All links are healed"));
    assert!(!shows(&format!("{story}\nsplit A | B, C"), "All links are healed"));
}

#[test]
fn two_close_cursors_share_a_flag_with_their_offsets() {
    let (still, session) = play("pub-sub: Billing, Search\npublish 1 event\nwait 3s", Some(1));
    let svg = still.draw(&session, None, view::Theme::Light, Some((390.0, 600.0))).unwrap();
    assert!(texts(&svg).contains(&"Search commit 0, read 1"), "{:?}", texts(&svg));
}

#[test]
fn each_message_that_waits_for_delivery_by_hand_has_an_arrow() {
    assert_eq!(marks("raft: A, B, C, D, E\nby hand\ntime out A").arrows.len(), 4);
}

#[test]
fn paused_time_is_not_drawn_as_work() {
    for lab in ["cancellation", "pipeline", "fan-out-fan-in", "work-stealing", "amdahl"] {
        assert!(shows(&format!("{lab}\nwait 100ms\npause Process\nwait 600ms"), "paused"), "{lab}");
        assert!(!shows(&format!("{lab}\nwait 700ms"), "paused"), "{lab}");
    }
}

#[test]
fn a_committed_membership_change_has_its_quorum_although_a_member_has_missed_it() {
    let story = format!("{ELECTED}show majority\nisolate C\nadd D\nwait 1s");
    assert!(shows(&story, "3 of 4"));

    let uncommitted = format!("{ELECTED}show majority\ncut A - B\ncut A - C\nadd D");
    assert!(shows(&uncommitted, "changing"));
}

#[test]
fn a_fault_label_without_room_wraps_between_its_items() {
    let story = "gossip: A, B, C, D, E, F\nslow A - B 200ms\ndrop 30% of messages on A - B\n\
                 slow A - C 100ms\ndrop 10% of messages on A - C";
    assert!(shows(story, "200 ms") && shows(story, "30 % loss"));
}

#[test]
fn a_partition_keeps_a_lone_gate_and_those_within_a_side() {
    assert!(shows("circuit-breaker: Checkout, Payments\nsplit Checkout | Payments\nsend 8 requests", "open"));

    let gate_count = |fault: &str| {
        let (_, session) = play(&format!("service-mesh\n{fault}\nwait 1s"), None);
        session.revealed_stage().scene.unwrap().wires.iter().filter(|wire| wire.gate.is_some()).count()
    };
    assert_eq!(gate_count("wait 1s"), 3);
    assert_eq!(gate_count("isolate Instance 3"), 2);
    assert_eq!(gate_count("isolate Caller"), 0);
}

#[test]
fn an_arrow_in_a_mesh_bends_around_the_values_of_other_nodes() {
    let (_, session) = play("gossip: A, B, C, D, E, F, G, H\nwrite x=1 to A", None);
    let (figures, _, overlay) = super::annotations::draw_stage_at(&session, (800.0, 700.0));
    let texts: Vec<_> = figures.iter().filter_map(Figure::text_box).collect();

    assert!(overlay.arrow_lines.len() >= 7);
    assert!(overlay.arrow_lines.iter().flatten().all(|&point| texts.iter().all(|text| !text.contains(point))));
}

#[test]
fn no_worker_is_busy_during_a_pause() {
    let paused = "amdahl\nwait 100ms\npause Process";
    assert!(shows("amdahl\nwait 100ms", "4 of 4"));
    assert!(shows(paused, "0 of 4"));
}
