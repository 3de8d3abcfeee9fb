//! Tests of the rulings on each anomaly, on its near miss, and on published histories.

use sim::NodeId;

use super::*;
use crate::names::Names;

/// Parses a list of sequential calls, such as `1 w x1, 2 r x0`. A call is a client, `w` or `r`, and keys with values.
/// `w?` and `r?` get no response. A value is also its version, and 0 means that the key is empty.
fn transcript(text: &str) -> Transcript {
    let at = |step| At { step, time_us: step * 1_000 };
    let call = |(index, text): (u64, &str)| {
        let words: Vec<&str> = text.split(' ').collect();
        let datum = |word: &&str| {
            let version: u64 = word[1..].parse().unwrap();
            Datum {
                key: word.as_bytes()[0].into(),
                value: (version > 0).then_some(version as i64),
                version: Some(version),
            }
        };

        let answered = !words[1].ends_with('?');
        Call {
            client: NodeId(words[0].parse::<u32>().unwrap() - 1),
            writes: words[1].starts_with('w'),
            data: words[2..].iter().map(datum).collect(),
            asked: at(10 * index),
            ended: answered.then(|| at(10 * index + 5)),
            answered,
            words: words[1..].join(" "),
        }
    };

    let calls = (0..).zip(text.split(", ")).map(call).collect();
    Transcript { names: Names::servers_and_clients(0, 4), calls, whole: true, witness: None }
}

/// Returns one character for each of [`GUARANTEES`]: `+` if it holds, `-` if it is violated, and `?` if unknown.
fn ruling_signs(transcript: &Transcript) -> String {
    let sign = |ruling: &Ruling| match ruling {
        Ruling::Holds => '+',
        Ruling::Broken(_) => '-',
        Ruling::Unknown(_) => '?',
    };
    judge(transcript).iter().map(sign).collect()
}

/// Asserts that each transcript's rulings start with the expected signs.
fn assert_rulings(cases: &[(&str, &str)]) {
    for (text, expected) in cases {
        assert_eq!(&ruling_signs(&transcript(text))[..expected.len()], *expected, "{text}");
    }
}

#[test]
fn each_anomaly_is_rejected_and_its_near_miss_is_not() {
    assert_rulings(&[
        ("1 w x1, 2 r x0", "-++++++"),
        ("2 r x0, 1 w x1", "+++++++"),
        ("1 w x1, 2 w y1, 1 r y0, 2 r x0", "--+++++"),
        ("1 w x1, 2 w y1, 1 r y0, 2 r x1", "-++++++"),
        ("1 w x1, 2 r x1, 2 w y1, 3 r y1, 3 r x0", "---++++"),
        ("1 w x1, 2 r x1, 2 w y1, 3 r x0, 3 r y1", "-++++++"),
        ("1 w x1, 1 r x0", "----+++"),
        ("1 w x1, 2 w x2, 1 r x2", "+++++++"),
        ("1 w x1, 2 r x1, 2 r x0", "---+-++"),
        ("1 w x1, 2 r x1, 3 r x0", "-++++++"),
        ("1 w x1, 2 r x1, 2 w y1, 3 r x0 y1", "---++-+"),
        ("1 w x1, 2 w y1, 2 r x1, 3 r x0 y1", "-++++++"),
        ("1 w x1, 1 w y1, 2 r x0 y1", "---+++-"),
        ("1 w x1, 1 w y1, 2 r x1 y0", "-++++++"),
    ]);
}

/// Bouajjani, Enea, Guerraoui, Hamza, "On verifying causal consistency", POPL 2017, figure 2 (a) to (e), as transcribed
/// in `CCTest.tla` of hengxin/tla-causal-consistency: none is sequential, and all but the last are causal (CC).
#[test]
fn the_histories_of_bouajjani_et_al_get_their_published_rulings() {
    assert_rulings(&[
        ("1 w x1, 2 w x2, 1 r x2, 2 r x1", "--+"),
        ("1 w z1, 1 w x1, 1 w y1, 2 w x2, 2 r z0, 2 r y1, 2 r x2", "--+"),
        ("1 w x1, 2 w x2, 2 r x1, 2 r x2", "--+"),
        ("1 w x1, 1 r y0, 1 w y1, 1 r x1, 2 w x2, 2 r y0, 2 w y2, 2 r x2", "--+"),
        ("1 w x1, 1 w y1, 2 r y1, 2 w x2, 3 r x2, 3 r x1", "---"),
    ]);
}

#[test]
fn a_pending_write_takes_effect_late_or_never_and_is_not_undone() {
    assert_rulings(&[
        ("1 w? x1, 1 r x0", "+++++++"),
        ("1 w? x1, 2 r x0, 2 r x1", "+++++++"),
        ("1 w? x1, 2 r x1, 2 r x0", "---+-++"),
        ("1 w? x1, 2 r x1, 1 r x0", "-??????"),
        ("1 w x1, 1 r? x0", "+++++++"),
    ]);
}

#[test]
fn ambiguous_long_or_incomplete_histories_are_unknown() {
    assert_rulings(&[
        ("1 w x1, 2 w x1, 3 r x0", "-??"),
        ("1 w x1, 1 w x0, 2 r x1", "-??"),
        (&format!("1 w x1{}", ", 1 r x0".repeat(64)), "--?-"),
    ]);

    // A read that found the key empty did not necessarily observe the delete.
    let mut deleted = transcript("1 w x1, 1 r x0, 1 w? x0");
    deleted.calls[2].data[0].version = None;
    assert_eq!(ruling_signs(&deleted), "-??-???");

    let mut stale = transcript("1 w x1, 1 r x0");
    stale.calls[0].data[0].version = None;
    assert_eq!(ruling_signs(&stale), "---????");
    assert_eq!(ruling_signs(&Transcript { whole: false, ..stale }), "???????");
}

#[test]
fn a_witness_is_the_earliest_violation_and_is_minimal() {
    let rulings = judge(&transcript("1 w x1, 3 w y1, 2 r x1, 3 r x1, 2 r x0, 3 r x0"));
    let reason = format!("{}: c1 “w x1”, then c2 “r x1”, then c2 “r x0”", ANOMALIES[4]);
    assert_eq!(rulings[4], Ruling::Broken(Witness { reason, time_us: 45_000, calls: vec![0, 2, 4] }));
}

#[test]
fn concurrent_calls_get_the_same_verdict_as_from_the_incremental_checker() {
    use crate::clients::ClientHistory;
    use crate::models::{Register, RegisterOp, RegisterRet};

    let mut accepted = 0;
    for seed in 0..2_000 {
        let mut stream = sim::random::Stream::new(seed, sim::random::Domain::Workload, 0);
        let [a, b, c] = [(); 3].map(|()| stream.range(0, 3));
        let mut calls = transcript(&format!("1 w x1, 2 r x{a}, 3 w? x2, 4 r x{b}, 5 w x3, 6 r x{c}")).calls;
        for response in calls.iter_mut().filter_map(|call| call.ended.as_mut()) {
            response.step += 10 * stream.range(0, 3);
        }

        let mut reference = ClientHistory::<Register, NodeId>::default();
        for (step, call) in (0..100).flat_map(|step| calls.iter().map(move |call| (step, call))) {
            let at = At { step, time_us: step };
            let value = call.data[0].value;
            let op = if call.writes { RegisterOp::Write(value.unwrap()) } else { RegisterOp::Read };
            if call.asked.step == step {
                reference.invoke(at, call.client, call.client, op);
            } else if end_of(call).step == step {
                let ret = if call.writes { RegisterRet::Written } else { RegisterRet::Value(value) };
                reference.answer(at, call.client, ret);
            }
        }

        assert_eq!(linearizable(&calls.iter().collect::<Vec<_>>()), Ok(reference.witness().is_none()), "seed {seed}");
        accepted += u32::from(reference.witness().is_none());
    }

    assert!((200..1_800).contains(&accepted), "{accepted}");
}
