//! Each anomaly beside its near miss, and published histories.

use sim::NodeId;

use super::*;
use crate::names::Names;

/// Calls one after the other: a client, `w` or `r` (`w?`, `r?`: never answered), and keys with values. A value is its version, 0 is none.
fn transcript(text: &str) -> Transcript {
    let at = |step| At { step, time_us: step * 1_000 };
    let call = |(place, text): (u64, &str)| {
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
            asked: at(10 * place),
            ended: answered.then(|| at(10 * place + 5)),
            answered,
            words: words[1..].join(" "),
        }
    };
    let calls = (0..).zip(text.split(", ")).map(call).collect();
    Transcript { names: Names::servers_and_clients(0, 4), calls, whole: true, witness: None }
}

/// A sign for each of [`GUARANTEES`].
fn row(transcript: &Transcript) -> String {
    let sign = |ruling: &Ruling| match ruling {
        Ruling::Holds => '+',
        Ruling::Broken(_) => '-',
        Ruling::Unknown(_) => '?',
    };
    judge(transcript).iter().map(sign).collect()
}

fn expect(cases: &[(&str, &str)]) {
    for (text, expected) in cases {
        assert_eq!(&row(&transcript(text))[..expected.len()], *expected, "{text}");
    }
}

#[test]
fn each_anomaly_is_rejected_and_its_near_miss_is_not() {
    expect(&[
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

/// Bouajjani, Enea, Guerraoui, Hamza, "On verifying causal consistency", POPL 2017, figure 2 (a) to (e), as transcribed in
/// `CCTest.tla` of hengxin/tla-causal-consistency: none is sequential, and all but the last are causal (CC).
#[test]
fn the_histories_of_bouajjani_et_al() {
    expect(&[
        ("1 w x1, 2 w x2, 1 r x2, 2 r x1", "--+"),
        ("1 w z1, 1 w x1, 1 w y1, 2 w x2, 2 r z0, 2 r y1, 2 r x2", "--+"),
        ("1 w x1, 2 w x2, 2 r x1, 2 r x2", "--+"),
        ("1 w x1, 1 r y0, 1 w y1, 1 r x1, 2 w x2, 2 r y0, 2 w y2, 2 r x2", "--+"),
        ("1 w x1, 1 w y1, 2 r y1, 2 w x2, 3 r x2, 3 r x1", "---"),
    ]);
}

#[test]
fn a_write_without_an_answer_happens_late_or_never_and_is_not_undone() {
    expect(&[
        ("1 w? x1, 1 r x0", "+++++++"),
        ("1 w? x1, 2 r x0, 2 r x1", "+++++++"),
        ("1 w? x1, 2 r x1, 2 r x0", "---+-++"),
        ("1 w? x1, 2 r x1, 1 r x0", "-??????"),
        ("1 w x1, 1 r? x0", "+++++++"),
    ]);
}

#[test]
fn what_cannot_be_told_is_unknown() {
    expect(&[
        ("1 w x1, 2 w x1, 3 r x0", "-??"),
        ("1 w x1, 1 w x0, 2 r x1", "-??"),
        (&format!("1 w x1{}", ", 1 r x0".repeat(64)), "--?-"),
    ]);
    // Whoever found the key empty need not have seen the delete.
    let mut deleted = transcript("1 w x1, 1 r x0, 1 w? x0");
    deleted.calls[2].data[0].version = None;
    assert_eq!(row(&deleted), "-??-???");
    let mut stale = transcript("1 w x1, 1 r x0");
    stale.calls[0].data[0].version = None;
    assert_eq!(row(&stale), "---????");
    assert_eq!(row(&Transcript { whole: false, ..stale }), "???????");
}

#[test]
fn a_witness_is_the_first_one_and_has_nothing_to_spare() {
    let rulings = judge(&transcript("1 w x1, 3 w y1, 2 r x1, 3 r x1, 2 r x0, 3 r x0"));
    let reason = format!("{}: c1 “w x1”, then c2 “r x1”, then c2 “r x0”", ANOMALIES[4]);
    assert_eq!(rulings[4], Ruling::Broken(Witness { reason, time_us: 45_000, calls: vec![0, 2, 4] }));
}

#[test]
fn overlapping_calls_are_judged_as_the_checker_of_long_histories_does() {
    use crate::clients::ClientHistory;
    use crate::models::{Register, RegisterOp, RegisterRet};

    let mut accepted = 0;
    for seed in 0..2_000 {
        let mut stream = sim::random::Stream::new(seed, sim::random::Domain::Workload, 0);
        let [a, b, c] = [(); 3].map(|()| stream.range(0, 3));
        let mut calls = transcript(&format!("1 w x1, 2 r x{a}, 3 w? x2, 4 r x{b}, 5 w x3, 6 r x{c}")).calls;
        calls.iter_mut().flat_map(|call| &mut call.ended).for_each(|at| at.step += 10 * stream.range(0, 3));
        let mut other = ClientHistory::<Register, NodeId>::default();
        for (step, call) in (0..100).flat_map(|step| calls.iter().map(move |call| (step, call))) {
            let (at, value) = (At { step, time_us: step }, call.data[0].value);
            let op = if call.writes { RegisterOp::Write(value.unwrap()) } else { RegisterOp::Read };
            if call.asked.step == step {
                other.invoke(at, call.client, call.client, op);
            } else if end(call).step == step {
                other.answer(
                    at,
                    call.client,
                    if call.writes { RegisterRet::Written } else { RegisterRet::Value(value) },
                );
            }
        }
        assert_eq!(linearizable(&calls.iter().collect::<Vec<_>>()), Ok(other.witness().is_none()), "seed {seed}");
        accepted += u32::from(other.witness().is_none());
    }
    assert!((200..1_800).contains(&accepted), "{accepted}");
}
