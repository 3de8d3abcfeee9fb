//! Claims, outcomes and generated captions agree with the run, and a story keeps the order that it states.

use lab::info::LabInfo;
use scenario::Severity;
use tours::Plan;

use super::{captions, compile, digest, errors, fixed, messages, warnings};

/// A line's outcome, followed by its events.
#[track_caller]
fn outcome(text: &str, line: u32) -> String {
    let report = scenario::check(catalog::catalog(), text);
    let outcome = report.outcomes.iter().find(|it| it.line == line).unwrap_or_else(|| panic!("{report:?}"));
    format!("{}\n{}", outcome.text, outcome.events.join("\n"))
}

#[track_caller]
fn assert_has(text: &str, part: &str) {
    assert!(text.contains(part), "expected {part:?} in {text:?}");
}

fn labs() -> impl Iterator<Item = &'static LabInfo> {
    catalog::catalog().iter().filter(|lab| !catalog::runs_scripts(lab)).map(|lab| lab.entry().unwrap().info)
}

#[test]
fn a_write_that_succeeds_later_has_not_failed() {
    let stuck = "quorum: A, B, C\nisolate A\nwrite x=1 to A\n";
    for claim in
        ["expect write fails", "expect write fails so far", "expect safe and write fails", "wait for write fails"]
    {
        compile(&format!("{stuck}{claim}"));
        let healed = format!("{stuck}{claim}\nheal\nexpect write succeeds");
        assert_has(&errors(&healed)[0], "line 4: ");
        assert_has(&outcome(&healed, 4), "False: it only waits here, and succeeds later");
    }

    let corrected = fixed(&format!("{stuck}expect write fails\nheal\nexpect write succeeds"));
    assert_has(&corrected, "expect write has no answer");
    compile(&corrected);
}

#[test]
fn a_later_success_of_another_write_refutes_nothing() {
    compile(
        "raft: A, B, C\nelect A\nisolate A\nwrite x=1 to A\nexpect write fails\nheal\nwrite x=2\nexpect write succeeds",
    );
}

#[test]
fn expect_does_not_play_on_until_its_claim_is_true() {
    for text in [
        "circuit-breaker: Shop, Pay\nfail Pay\nsend 3 requests\nexpect half-open",
        "raft: A, B, C\nelect A\ncrash A\nexpect new leader\nrestart A",
    ] {
        assert_has(&errors(text)[0], "line 4: expected");
        let corrected = fixed(text);
        assert_has(&corrected, "wait for");
        assert_eq!(messages(&scenario::check(catalog::catalog(), &corrected), |_| true), [""; 0]);
    }
}

#[test]
fn a_burst_counts_request_by_request() {
    for algorithm in ["token-bucket", "fixed-window", "sliding-log"] {
        let burst = format!("rate-limiting: Gateway\nset limit = 5, algorithm = {algorithm}\nsend 6 requests\n");
        assert_eq!(captions(&burst), ["Client sends 6 requests. 5 succeed, and 1 is declined."]);
        compile(&format!("{burst}expect any request succeeds\nexpect any request is rejected"));
        for claim in ["all requests fail", "all requests succeed", "no request succeeds"] {
            assert_has(&errors(&format!("{burst}expect {claim}"))[0], "5 succeed, and 1 is declined");
        }
    }
}

#[test]
fn a_burst_has_not_succeeded_while_part_of_it_waits() {
    let text = "work-queue: A, B\npublish 5 jobs\nwait for all requests succeed\nexpect client-served = 5 so far";
    compile(text);
}

#[test]
fn a_request_of_several_parts_is_one_request() {
    let text = "distributed-files\nClient write 5000";
    assert_has(&outcome(text, 2), "Client writes a file of 5,000 bytes. It succeeds");
}

#[test]
fn a_fault_that_a_node_refuses_fails_the_story() {
    let chain = "retry-backoff\nset layers = 2\n";
    for fault in ["fail n2", "slow n2", "fail n2 for 2s"] {
        let text = format!("{chain}{fault}: The backend breaks.\nsend 1 request");
        assert_has(&errors(&text)[0], "line 3: this fault does not happen: ");
    }
    assert_has(&fixed(&format!("{chain}fail n2")), "\ncrash ");
    assert_eq!(warnings(&format!("{chain}fail n1\nsend 1 request")), [""; 0]);
}

#[test]
fn a_client_that_gives_up_names_its_limit() {
    for (settings, limit) in [
        ("tries = 9, base-ms = 100, cap-ms = 10000", "attempt 8 failed, and another would miss the deadline of 20 s"),
        ("tries = 2", "attempt 2 failed, and no more attempts are allowed"),
        ("budget = on, budget-reserve = 1", "and the retry budget is spent"),
    ] {
        let text = format!("retry-backoff: Api\nset jitter = none, {settings}\nfail Api\nsend 1 request\nwait 40s");
        assert_has(&(outcome(&text, 4) + &outcome(&text, 5)), limit);
    }
}

#[test]
fn a_caption_on_a_line_that_is_no_action_leaves_the_run_alone() {
    let lines = [
        "raft: A, B, C",
        "seed 2",
        "set latency-ms = 6..30",
        "elect A",
        "expect A is leader",
        "hide timers",
        "crash leader",
        "highlight A",
        "wait for new leader",
        "expect one leader",
    ];
    let plain = digest(&lines.join("\n"));
    for index in 2..lines.len() {
        let mut captioned = lines.map(str::to_owned);
        captioned[index] += ": Look at this.";
        let text = captioned.join("\n");
        assert_eq!(digest(&text), plain, "{text}");
        assert!(captions(&text).contains(&"Look at this.".to_owned()), "{text}");

        let tour = compile(&text);
        for (step, stop) in tour.steps.iter().zip(Plan::of(&tour).unwrap().stops) {
            let seconds = (stop.end_us - stop.start_us) as f64 / 1e6 / step.speed.unwrap();
            assert!(seconds > 1.99, "a step of {text} lasts {seconds} s");
        }
    }
}

#[test]
fn no_starter_story_changes_its_run_if_every_line_gets_a_caption() {
    for lab in labs() {
        let Some(story) = catalog::starter_story(lab.id) else { continue };
        let is_step =
            |line: &&str| ["set ", "enable ", "expect ", "show ", "hide "].iter().any(|it| line.starts_with(it));
        let caption =
            |line: &str| if is_step(&line) && !line.contains(':') { format!("{line}: Look.") } else { line.to_owned() };
        let captioned = story.lines().map(caption).collect::<Vec<_>>().join("\n");
        assert_eq!(digest(&captioned), digest(story), "{captioned}");
    }
}

#[test]
fn an_operation_names_each_of_its_arguments_in_its_caption() {
    for lab in labs() {
        for op in lab.ops {
            for index in 0..op.args.len() {
                let is_named = ["}", " "].iter().any(|end| op.predicate.contains(&format!("{{{index}{end}")));
                assert!(is_named, "{}: `{}` needs `says` with {{{index}}}", lab.id, op.id);
            }
            assert_eq!(op.predicate.matches('{').count(), op.args.len(), "{}: {}", lab.id, op.predicate);
        }
    }
}

#[test]
fn generated_captions_read_as_sentences() {
    for (text, caption) in [
        ("lock-ordering\nAlice transfer A B 10", "Alice transfers 10 from account A to account B."),
        ("tracing\nClient send 1", "Client sends 1 request."),
        ("race\nProcess step 1 3", "Process runs 3 instructions of thread 1."),
        ("2pc: TM, X, Y, Z\nTM transfer X Y, Z 10", "TM begins a transfer of 10 from X to each of Y and Z."),
    ] {
        assert_eq!(captions(text), [caption]);
    }
    assert_has(&outcome("cache: Cache, Database\nread x", 2), "It returns x=v1\n");
    assert_has(&errors("2pc: TM, A, B\nresume A")[0], "A is running, not paused");
}

#[test]
fn each_key_of_a_cache_keeps_its_own_values() {
    compile("cache\nwrite x=tea\nwrite y=jam\nread x\nexpect read returns tea\nread y\nexpect read returns jam");
}

#[test]
fn a_fault_comes_before_a_state_that_passes() {
    let text = "2pc: TM, A, B\nbegin transaction\ncrash TM before A is prepared\n";
    let crash_us = Plan::of(&compile(text)).unwrap().whole_run().unwrap().commands.last().unwrap().at_us;
    let prepared = compile("2pc: TM, A, B\nbegin transaction\nwait for A is prepared");
    let prepared_us = Plan::of(&prepared).unwrap().stops[0].end_us;
    assert!(crash_us < prepared_us, "the crash is at {crash_us} µs");
}

#[test]
fn a_fault_comes_before_the_effect_of_a_repair() {
    compile("raft: A, B, C\nelect A\ncrash C\nwrite x=1\nrestart C\ncrash A before C has x=1");
}

#[test]
fn a_fault_that_comes_too_late_names_a_hold_that_puts_it_first() {
    for text in [
        "raft: A, B, C\nelect A\nwrite x=1\nwait 1s\ncrash A before B has x=1",
        "raft: A, B, C\nelect A\nwrite x=1\nwait 1s\ncrash A before x=1 is committed",
        "2pc: TM, A, B\nbegin transaction\nwait 5s\ncrash TM before A is prepared",
        "2pc: TM, A, B\nbegin transaction\ncrash B\ncrash TM before votes",
        "single-leader: A, B, C\nwrite x=1\nwait 1s\ncrash A before C has x=1",
    ] {
        let message = errors(text).remove(0);
        assert_has(&message, "this comes too late");
        let (_, advice) = message.split_once("put `").unwrap_or_else(|| panic!("{text}: {message}"));
        let (hold, place) = advice.split_once("` above line ").unwrap();
        let line: usize = place.split(',').next().unwrap().parse().unwrap();

        let mut lines: Vec<_> = text.lines().collect();
        lines.insert(line - 1, hold);
        lines.push("automatic");
        let report = scenario::check(catalog::catalog(), &lines.join("\n"));
        assert_eq!(messages(&report, |severity| severity != Severity::Warning), [""; 0], "{lines:?}");
    }
}

#[test]
fn a_line_says_that_it_has_waited_for_a_slow_message() {
    let start = "broadcast: Alice, Bob, Carol\nslow Alice -> Carol\nAlice broadcasts first\n";
    let waited = outcome(&format!("{start}Bob broadcasts second"), 3);
    assert_has(&waited, "waits for the slow message from Alice to Carol");

    let hold = waited.split('`').nth(1).unwrap();
    let held = format!("{}Bob broadcasts second\nexpect Carol lacks first", start.replace("slow Alice -> Carol", hold));
    compile(&held);
    assert!(!outcome(&held, 3).contains("slow"));
    assert!(!outcome(start, 3).contains("slow"));
}

#[test]
fn a_fault_does_not_take_the_result_of_background_work() {
    super::errors("pipeline\nProcess stall 3 200\nwait 5s\nexpect request succeeds");
}

#[test]
fn a_write_that_reaches_its_named_server_only_through_another_gets_a_warning() {
    let warnings_for = |server: &str| super::warnings(&format!("chain: Oslo, Paris, Tokyo\nwrite x=1 to {server}"));
    assert!(warnings_for("Paris")[0].contains("sends this to Oslo first, not to Paris"));
    assert_eq!(warnings_for("Oslo"), [""; 0]);
}

#[test]
fn a_restart_brings_back_a_crashed_node_whose_pause_had_no_effect() {
    let commands = super::commands("raft: A, B, C\ncrash C\npause C for 1s\nrestart C");
    assert!(format!("{commands:?}").to_lowercase().contains("restart"), "{commands:?}");
}
