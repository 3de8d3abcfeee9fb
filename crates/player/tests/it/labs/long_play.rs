//! A reader follows part of the guide and then makes ten moves. The screen obeys the [rules](super::rules) in every frame.
//!
//! `NETSPLIT_SEEDS` is the number of readers for each lab, and `NETSPLIT_SEED` the first one. With `--nocapture`, the test prints
//! their moves and captions.

use lab::Entry;
use lab::facts::{FindingKey, SERVING, TROUBLE};
use lab::info::predicate::Predicate;
use lab::runtime::summary::Severity;
use netsplit_player::{CaptionSource, Event, Side};
use serde_json::json;
use session::answer::Evidence;
use view::scene::{CallOutcome, Target};

use super::moves::{Moves, repair};
use super::rules::{Rule, Screen, broken_evidence_rules};
use super::{entries, entry, make, request};
use crate::page::Page;

const MOVES: usize = 10;
/// The viewing times between moves.
const WAITS_MS: [f64; 5] = [400.0, 2_000.0, 4_000.0, 7_000.0, 12_000.0];

struct Reader {
    page: Page,
    /// The guide's step, and the node in charge that it was about when it appeared.
    guide_leader: (u64, Option<usize>),
    checked: Option<(u64, Evidence)>,
    printed: String,
    broken: Vec<(Rule, String)>,
}

impl Reader {
    fn open(entry: &'static Entry) -> Self {
        let mut page = Page::of_lab(entry);
        page.frame_ms = 100.0;
        page.wait(4_000);
        Self { page, guide_leader: (0, None), checked: None, printed: String::new(), broken: Vec::new() }
    }

    fn watch(&mut self, watch_ms: f64) -> &mut Self {
        let until_ms = self.page.host.now_ms + watch_ms;
        while self.page.host.now_ms < until_ms {
            self.page.frame();
            self.check();
        }
        self
    }

    fn screen(&mut self) -> Screen {
        let caption = self.page.caption();
        let shown_step = self.page.session().progress().shown_step;
        if caption.source == CaptionSource::Guide && self.guide_leader.0 != shown_step {
            self.guide_leader = (shown_step, caption.node().filter(|&node| self.page.stage().nodes[node].in_charge));
        }
        Screen::of(&self.page, self.guide_leader.1)
    }

    fn check(&mut self) {
        let screen = self.screen();
        let session = self.page.session();
        let mut broken = screen.broken_rules(session);
        let result = screen.caption.move_step.zip(screen.caption.evidence);
        if let (Some((_, evidence)), Some(latest)) = (result, session.latest_move())
            && std::mem::replace(&mut self.checked, result) != result
        {
            broken.extend(broken_evidence_rules(session, &latest, evidence));
        }

        let status = self.page.run().status().map(|line| line.brief).unwrap_or_default();
        let words = format!("{} / {} | {status}", screen.caption.title, screen.caption.text);
        let gist: String = words.chars().filter(|it| it.is_alphabetic()).collect();
        if std::mem::replace(&mut self.printed, gist) != self.printed {
            println!("  {words}");
        }
        for rule in broken {
            if self.broken.iter().all(|(known, _)| *known != rule) {
                println!("  BROKEN: {rule:?}");
                self.broken.push((rule, words.clone()));
            }
        }
    }

    /// Presses this many of the guide's buttons, each once its step is shown.
    fn follow_guide(&mut self, presses: usize, wait_ms: f64) -> &mut Self {
        for _ in 0..presses {
            if self.page.press() {
                println!("> the guide's button");
            }
            self.watch(wait_ms);
        }
        self
    }

    fn make_move(&mut self, moves: &mut Moves) {
        let now_us = self.page.time_us();
        let earlier_us = now_us.saturating_sub((1 + moves.below(6) as u64) * self.page.session().second_us());
        let node = self.page.stage().nodes[moves.below(self.page.stage().nodes.len())].id.clone();
        let event = match (moves.below(12), repair(&self.page)) {
            (0, _) => Event::Undo,
            (1, _) => Event::Seek(earlier_us),
            (2, _) => Event::ExecuteAt { command: lab::commands::NamedCommand::Pause(node), at_us: Some(earlier_us) },
            (3, _) if self.page.caption().next_step.is_some() => Event::TakeNextStep,
            (4 | 5, Some(command)) => Event::ExecuteJson(command),
            _ => return println!("> {}", moves.make_any(&mut self.page).unwrap_or_default()),
        };
        println!("> {event:?}");
        // The page may refuse a move, as it would a reader's.
        _ = self.page.handle(Side::First, event);
    }

    #[track_caller]
    fn assert_obeyed(&self) {
        assert_eq!(self.broken, []);
    }
}

fn play(entry: &'static Entry, seed: u8) -> Vec<(Rule, String)> {
    let mut moves = Moves::new(seed);
    let mut reader = Reader::open(entry);
    let steps = reader.page.session().goal().count;
    reader.follow_guide(moves.below(steps + 1), [5_000.0, 9_000.0][moves.below(2)]);
    for _ in 0..MOVES {
        reader.make_move(&mut moves);
        reader.page.play();
        reader.watch(WAITS_MS[moves.below(WAITS_MS.len())]);
    }
    reader.broken
}

#[test]
fn every_lab_is_still_true_after_ten_moves() {
    let number = |variable, default: u8| std::env::var(variable).map_or(default, |text| text.parse().unwrap());
    let first = number("NETSPLIT_SEED", 0);
    let mut problems = Vec::new();
    for entry in entries() {
        for seed in (first..).take(number("NETSPLIT_SEEDS", 1).into()) {
            println!("== {} {seed}", entry.info.id);
            let broken = play(entry, seed).into_iter();
            problems.extend(broken.map(|(rule, words)| format!("{rule:?} in {}, seed {seed}: {words}", entry.info.id)));
        }
    }
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

#[test]
fn readers_who_once_broke_a_rule_no_longer_do() {
    let readers = [
        ("own-system", 28),
        ("failover", 27),
        ("failover", 98),
        ("cap", 43),
        ("classic-election", 73),
        ("paxos", 78),
        ("paxos", 152),
        ("rpc", 191),
        ("work-queue", 196),
    ];
    for (lab, seed) in readers {
        assert_eq!(play(entry(lab), seed), [], "{lab}, seed {seed}");
    }
}

#[test]
fn a_crash_after_the_guide_is_not_answered_with_the_guides_failure() {
    let mut reader = Reader::open(entry("two-phase-commit"));
    reader.follow_guide(4, 14_000.0);
    make(&mut reader.page, json!({"do": "crash", "node": "n1"}));
    reader.watch(6_000.0).assert_obeyed();
    assert!(reader.page.caption().title.starts_with("No transfer can begin"), "{:?}", reader.page.caption());
}

#[test]
fn an_overloaded_balancer_is_never_green() {
    let mut reader = Reader::open(entry("load-balancing"));
    make(&mut reader.page, json!({"do": "crash", "node": "n4"}));
    reader.watch(40_000.0).assert_obeyed();
}

#[test]
fn a_skew_in_the_past_is_not_answered_with_a_later_event() {
    let mut reader = Reader::open(entry("clocks"));
    request(&mut reader.page, "n3", json!("local"));
    reader.watch(3_000.0).page.send(Event::ShiftClock { node: "n2".to_owned(), by_us: 90_000 }).play();
    reader.watch(6_000.0).assert_obeyed();
}

#[test]
fn the_guide_does_not_name_a_proposer_that_has_been_outbid() {
    for wait_ms in [3_000.0, 4_000.0, 4_500.0, 5_000.0, 5_500.0, 6_000.0] {
        Reader::open(entry("paxos")).follow_guide(3, wait_ms).watch(15_000.0).assert_obeyed();
    }
}

#[test]
fn a_client_without_service_shows_its_waiting_reads() {
    let mut reader = Reader::open(entry("cache"));
    make(&mut reader.page, json!({"do": "crash", "node": "n2"}));
    make(&mut reader.page, json!({"do": "cut", "from": "n1", "to": "c1"}));
    reader.watch(10_000.0).assert_obeyed();
}

/// A Raft cluster whose leader has been replaced, with the caption that says so.
fn after_failover() -> Reader {
    let mut reader = Reader::open(entry("raft-election"));
    let leader = reader.page.stage().nodes.iter().find(|node| node.in_charge).unwrap().id.clone();
    make(&mut reader.page, json!({"do": "crash", "node": leader}));
    reader.watch(8_000.0).assert_obeyed();
    reader
}

#[test]
fn each_rule_for_the_screen_rejects_its_mutant() {
    let mut reader = after_failover();
    let screen = reader.screen();
    let follower = screen.stage.nodes.iter().position(|node| !node.in_charge).unwrap();
    let broken_by = |mutate: &dyn Fn(&mut Screen)| {
        let mut mutant = screen.clone();
        mutate(&mut mutant);
        mutant.broken_rules(reader.page.session())
    };

    assert_eq!(broken_by(&|it| it.caption.move_step = Some(1)), [Rule::LatestMove]);
    assert_eq!(broken_by(&|it| it.caption.basis = Some(Predicate::finding(TROUBLE))), [Rule::HoldsNow]);
    assert_eq!(broken_by(&|it| it.caption.evidence = None), [Rule::HasEvidence]);
    let about_follower = |it: &mut Screen| {
        it.caption.source = CaptionSource::Guide;
        it.caption.subject = Some(Target::Node(follower));
        it.guide_leader = Some(follower);
    };
    assert_eq!(broken_by(&about_follower), [Rule::GuideSubjectInCharge]);

    let mut reader = Reader::open(entry("cache"));
    make(&mut reader.page, json!({"do": "pause", "node": "n1"}));
    reader.page.watch(20_000.0, |page| !page.session().unserved_clients().is_empty());
    let mut mutant = reader.watch(3_000.0).screen();
    mutant.severity = Some(Severity::Ok);
    for card in &mut mutant.stage.scene.as_mut().unwrap().cards {
        card.outcomes = Some(vec![CallOutcome::Ok]);
    }
    assert_eq!(mutant.broken_rules(reader.page.session()), [Rule::GreenIsTrue, Rule::CardShowsWait]);
}

#[test]
fn each_rule_for_a_result_rejects_its_mutant() {
    let mut reader = Reader::open(entry("circuit-breaker"));
    make(&mut reader.page, json!({"do": "clock", "node": "n1", "offset_us": 1}));
    let session = reader.page.session();
    let latest = session.latest_move().unwrap();
    let broken_by =
        |id, seen_us| broken_evidence_rules(session, &latest, Evidence { finding: Some(FindingKey::new(id)), seen_us });

    // Calls succeeded before the move, and go on succeeding without it.
    assert_eq!(broken_by(SERVING, latest.time_us + 5_000_000), [Rule::BeganAfterMove, Rule::TwinLacksIt]);
    assert!(broken_by(SERVING, latest.time_us).contains(&Rule::WorkSucceeded));
    assert_eq!(broken_by(TROUBLE, latest.time_us), [Rule::HoldsNow]);
}
