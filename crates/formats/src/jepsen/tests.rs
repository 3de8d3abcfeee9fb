//! Tests with fixed histories, random histories checked against brute force, and corrupted input.

use histories::Object;
use histories::linearizability::STATES_MAX;
use serde_json::{Value, json};
use sim::hash::mix;

use super::{Format, check, page};

struct Rng(u64);

impl Rng {
    fn below(&mut self, bound: usize) -> usize {
        self.0 = mix(self.0.wrapping_add(0x9e37_79b9_7f4a_7c15));
        (self.0 % bound as u64) as usize
    }
}

/// An operation of a random history. `start` and `end` are line numbers.
#[derive(Clone)]
struct Op {
    f: &'static str,
    argument: Value,
    result: Value,
    kind: &'static str,
    start: usize,
    end: usize,
}

/// A simple reference implementation of the objects. Returns `None` if the operation cannot
/// succeed.
fn apply(state: &mut Value, f: &str, argument: &Value) -> Option<Value> {
    let mut list = state.as_array().cloned().unwrap_or_default();
    let key = argument[0].as_str().unwrap_or_default();
    let text = state[key].as_str().unwrap_or_default().to_owned();
    match f {
        "read" => return Some(state.clone()),
        "get" => return Some(json!([key, text])),
        "write" => *state = argument.clone(),
        "cas" if *state == argument[0] => *state = argument[1].clone(),
        "put" => state[key] = argument[1].clone(),
        "append" => state[key] = (text + argument[1].as_str()?).into(),
        "acquire" if state.is_null() => *state = true.into(),
        "release" if !state.is_null() => *state = Value::Null,
        "dequeue" => {
            *state = list.iter().skip(1).cloned().collect();
            return Some(list.first().cloned().unwrap_or_default());
        }
        "enqueue" | "add" => {
            list.push(argument.clone());
            if f == "add" {
                list.sort_by_key(Value::as_u64);
                list.dedup();
            }
            *state = list.into();
        }
        _ => return None,
    }
    Some(argument.clone())
}

/// Tries every order of the operations that started by line `until`.
fn brute_force(state: &Value, left: &[&Op], until: usize) -> bool {
    let answered = |op: &Op| op.kind == "ok" && op.end <= until;
    let Some(deadline) = left.iter().filter(|op| answered(op)).map(|op| op.end).min() else { return true };
    (0..left.len()).filter(|&next| left[next].start < deadline).any(|next| {
        let (mut state, mut left) = (state.clone(), left.to_vec());
        let op = left.remove(next);
        let fits = apply(&mut state, op.f, &op.argument).is_some_and(|result| !answered(op) || result == op.result);
        fits && brute_force(&state, &left, until)
    })
}

/// Generates a client history. A `faulty` object occasionally loses its state. With `unique`, no
/// value is used twice.
fn random_history(
    rng: &mut Rng,
    object: Object,
    clients: usize,
    lines: usize,
    faulty: bool,
    unique: bool,
) -> (Vec<Op>, String) {
    let (mut ops, mut written, mut state) = (Vec::<Op>::new(), Vec::new(), Value::Null);
    let mut open = vec![None; clients];
    while written.len() < lines {
        let (process, line) = (rng.below(clients), written.len() + 1);
        let mut write = |kind: &str, f: &str, value: &Value| {
            written.push(json!({"process": process, "type": kind, "f": f, "value": value}).to_string());
        };
        match open[process].and_then(|index: usize| ops.get_mut(index)) {
            None => {
                let f = object.functions()[rng.below(object.functions().len())];
                let argument = match f {
                    "cas" => json!([rng.below(3), rng.below(3)]),
                    "get" | "put" | "append" => vec![["x", "y"][rng.below(2)], ["a", "b", "ab"][rng.below(3)]].into(),
                    _ if unique => line.into(),
                    _ => rng.below(3).into(),
                };
                write("invoke", f, &argument);
                open[process] = Some(ops.len());
                ops.push(Op { f, argument, result: Value::Null, kind: "new", start: line, end: usize::MAX });
            }
            Some(op) if op.kind == "new" => {
                if faulty && rng.below(3) == 0 {
                    state = match state.as_array().filter(|_| unique && object == Object::Queue) {
                        // A faulty queue also reorders and duplicates items.
                        Some(items) => {
                            (rng.below(2)..items.len()).map(|_| items[rng.below(items.len())].clone()).collect()
                        }
                        None => Value::Null,
                    };
                }
                let result = if rng.below(10) == 0 { None } else { apply(&mut state, op.f, &op.argument) };
                (op.kind, op.result) = result.map_or(("fail", Value::Null), |result| ("ok", result));
            }
            Some(op) => {
                if rng.below(10) == 0 {
                    op.kind = "info";
                }
                (op.end, open[process]) = (line, None);
                write(op.kind, op.f, &op.result);
            }
        }
    }
    (ops, written.join("\n"))
}

fn unexplained(text: &str, object: Object, init: &Value) -> Option<usize> {
    let report = check(text, Format::of(text), object, init, STATES_MAX).unwrap();
    assert!(
        report.complete && report.linearizable == Some(report.first_unexplained.is_none()),
        "{object:?} {report:?}"
    );
    report.first_unexplained
}

#[test]
fn agrees_with_brute_force_under_any_budget() {
    const LINES: usize = 24;
    for (name, object) in Object::ALL {
        let (mut rng, mut violated, mut unknown) = (Rng(1), 0, 0);
        for round in 0..500 {
            let (ops, text) = random_history(&mut rng, object, 2 + round % 3, LINES, true, false);
            if ops.iter().all(|op| op.kind != "ok" || op.end > LINES) {
                assert!(check(&text, Format::Jsonl, object, &Value::Null, 0).is_err());
                continue;
            }
            let kept: Vec<&Op> = ops.iter().filter(|op| op.kind != "fail" || op.end > LINES).collect();
            let wanted = (1..=LINES).find(|&until| !brute_force(&Value::Null, &kept, until));
            assert_eq!(unexplained(&text, object, &Value::Null), wanted, "{name}\n{text}");
            let limited = check(&text, Format::Jsonl, object, &Value::Null, rng.below(60) as u64).unwrap();
            assert_ne!(limited.linearizable, Some(wanted.is_some()), "{name}\n{text}");
            assert!(!limited.complete || limited.first_unexplained == wanted, "{name}\n{text}");
            violated += usize::from(wanted.is_some());
            unknown += usize::from(limited.linearizable.is_none());
        }
        // A set needs no budget.
        let as_expected = if object == Object::Set { unknown == 0 } else { unknown > 20 };
        assert!((40..460).contains(&violated) && as_expected, "{name}: {violated} violated, {unknown} unknown");
    }
}

#[test]
fn longer_histories_of_correct_objects_are_linearizable() {
    for (_, object) in Object::ALL {
        let lines = if object == Object::Queue { 100 } else { 400 };
        assert_eq!(
            unexplained(&random_history(&mut Rng(2), object, 5, lines, false, false).1, object, &Value::Null),
            None
        );
    }
}

/// Builds a log of operations that succeed one after another.
fn sequential_log(operations: &[&str]) -> String {
    operations.iter().map(|op| format!("0 :invoke :{op}\n0 :ok :{op}\n")).collect()
}

#[test]
fn objects_start_from_the_initial_value() {
    for (object, init, op) in [
        (Object::Register, json!(0), "read 0"),
        (Object::CasRegister, json!("a"), "cas [:a nil]"),
        (Object::Kv, json!(7), "get [1 7]"),
        (Object::Mutex, json!(true), "release nil"),
        (Object::Queue, json!([4, 5]), "dequeue 4"),
        (Object::Set, json!([4, 5]), "read #{5 4}"),
    ] {
        assert_eq!(unexplained(&sequential_log(&[op]), object, &init), None, "{op}");
        assert_eq!(unexplained(&sequential_log(&[op]), object, &Value::Null), Some(2), "{op}");
    }
}

#[test]
fn appends_build_lists_and_sets_reject_duplicates() {
    let list =
        sequential_log(&["get [:x nil]", "append [:x 1]", "append [:x :a]", "get [:x [1 :a]]", "get [:x [:a 1]]"]);
    assert_eq!(unexplained(&list, Object::Kv, &Value::Null), Some(10));
    assert_eq!(unexplained(&sequential_log(&["read [1 1]"]), Object::Set, &json!([1, 2])), Some(2));
}

#[test]
fn cas_mismatch_is_ok_false_not_fail() {
    let judged = |end| {
        let text = format!("0 :invoke :cas [1 2]\n0 {end}\n{}", sequential_log(&["read 1"]));
        unexplained(&text, Object::CasRegister, &json!(1))
    };
    let ends = [":fail :cas [1 2]", ":fail :cas :timed-out", ":ok :cas false", ":ok :cas true"];
    assert_eq!(ends.map(judged), [None, None, Some(2), Some(4)]);
}

#[test]
fn large_integers_are_not_rounded() {
    let text = |read| sequential_log(&["write 18446744073709551617N", read]);
    assert_eq!(unexplained(&text("read 18446744073709551617"), Object::Register, &Value::Null), None);
    assert_eq!(unexplained(&text("read 18446744073709551618"), Object::Register, &Value::Null), Some(4));
}

#[test]
fn independent_queues_sets_and_mutexes_are_checked_key_by_key() {
    for (object, [first, second], query, results) in [
        (Object::Queue, ["enqueue [:x 1]", "enqueue [:y 2]"], "dequeue", ["2", "nil"]),
        (Object::Set, ["add [:x 1]", "add [:y 2]"], "read", ["[2]", "[1 2]"]),
    ] {
        let text = |result| {
            format!("{}0 :invoke :{query} [:y nil]\n0 :ok :{query} [:y {result}]", sequential_log(&[first, second]))
        };
        assert_eq!(results.map(|result| unexplained(&text(result), object, &Value::Null)), [None, Some(6)]);
    }
    let locks = sequential_log(&["acquire [:x nil]", "acquire [:y nil]", "acquire [:x nil]"]);
    assert_eq!(unexplained(&locks, Object::Mutex, &Value::Null), Some(6));
}

/// One sample per format, each with a read on line 3 of a value that was never written.
const SAMPLES: [&str; 4] = [
    r#"{"process":0,"type":"invoke","f":"get","value":null,"time":5}
       {"process":"nemesis","type":"info","f":"start"}
       {"process":0,"type":"ok","f":"get","value":["x","é"]}"#,
    r#"[#jepsen.history.Op{:process 0, :type :invoke, :f :get, :value ["x" nil]} ; a comment
        {:process :nemesis, :type :info, :f :start, :value {[1 2N] #{"n\"1\\" (1.5 ##Inf)}}}
        {:process 0, :type :ok,
         :f :get, :value ["x" "é"]}]"#,
    "INFO  jepsen.util - 0\t:invoke\t:get\t[:x nil]\r\nINFO  jepsen.util - :nemesis :info :start Cut {\r\n\
     2024-01-01 INFO [jepsen worker 0] jepsen.print: 0 :ok :get [:x \"é\"]",
    "{:process 0, :type :invoke, :f :get, :key \"x\", :value nil}\n\n{:process 0, :type :ok, :f :get, :key \"x\", :value \"é\"}",
];

#[test]
fn all_formats_are_read_and_recognized() {
    for ((name, format), text) in Format::ALL.into_iter().zip(SAMPLES) {
        let report = check(text, format, Object::Kv, &Value::Null, STATES_MAX).unwrap();
        assert_eq!(Format::of(text), format);
        assert_eq!((report.operations, report.first_unexplained), (1, Some(3)), "{name}");
        assert_eq!(unexplained(text, Object::Kv, &json!("é")), None, "{name}");
        assert!(check("", format, Object::Kv, &Value::Null, STATES_MAX).unwrap_err().problem.contains("no operations"));
    }
}

#[test]
fn errors_name_the_line() {
    let (deep, keys) = ("[".repeat(100_000), format!("{}1{}", "{".repeat(60), " 1}".repeat(60)));
    for (format, text, wanted) in [
        (Format::Jsonl, "\n{", "line 2: not JSON"),
        (Format::Jsonl, "\n\n{\"process\":1}", "line 3: type: is missing"),
        (Format::Jsonl, &deep, "line 1: not JSON"),
        (Format::JepsenEdn, &deep, "line 1: is nested too deeply"),
        (Format::JepsenEdn, &keys, "line 1: process: is missing"),
        (Format::JepsenEdn, "\n{:f 1\n\n", "line 2: a closing } is missing"),
        (Format::JepsenEdn, "{:f 1 :f 2}", "line 1: f is given twice"),
        (Format::JepsenLog, "hello", "line 1: neither this nor"),
        (Format::JepsenLog, "0 :ok :read 1", "line 1: process 0 completes an operation"),
        (Format::JepsenLog, "0 :done :read 1", "line 1: type: must be"),
        (Format::JepsenLog, "0 :invoke :add 1", "line 1: f: this model has no \"add\""),
        (Format::JepsenLog, "0 :invoke :cas 1", "line 1: value: must be [from, to]"),
        (Format::JepsenLog, "0 :invoke :read 1\n0 :invoke :read 1", "line 2: process 0 still waits"),
        (Format::JepsenLog, "0 :invoke :read 1\n0 :ok :write 1", "line 2: process 0 completes write"),
    ] {
        let error = check(text, format, Object::CasRegister, &Value::Null, 100).unwrap_err().to_string();
        assert!(error.starts_with(wanted), "{wanted}: {error}");
    }
}

#[test]
fn corrupted_input_gives_a_verdict_or_an_error() {
    let (mut rng, marks) = (Rng(3), "{}[]()#\\\":;,\n 0-é\0".chars().collect::<Vec<_>>());
    for ((_, format), sample) in Format::ALL.into_iter().zip(SAMPLES) {
        for _ in 0..2_000 {
            let mut text: Vec<char> = sample.chars().collect();
            for _ in 0..=rng.below(3) {
                let at = rng.below(text.len());
                text[at] = marks[rng.below(marks.len())];
            }
            let text: String = text.iter().take(rng.below(4 * text.len())).collect();
            if let Err(error) = check(&text, format, Object::Kv, &Value::Null, 1_000) {
                assert!(error.place.starts_with("line ") || error.problem.contains("no operations"), "{error}");
            }
        }
    }
}

#[test]
fn queues_with_unique_values_agree_with_brute_force_and_need_no_budget() {
    const LINES: usize = 26;
    let (mut rng, mut violated) = (Rng(4), 0);
    for round in 0..1_000 {
        let (ops, text) = random_history(&mut rng, Object::Queue, 2 + round % 3, LINES, true, true);
        let kept: Vec<&Op> = ops.iter().filter(|op| op.kind != "fail" || op.end > LINES).collect();
        let init = if round % 10 == 0 { json!([100, 101]) } else { Value::Null };
        let wanted = (1..=LINES).find(|&until| !brute_force(&init, &kept, until));
        let report = check(&text, Format::Jsonl, Object::Queue, &init, 0).unwrap();
        assert_eq!((report.linearizable, report.first_unexplained), (Some(wanted.is_none()), wanted), "{init}\n{text}");
        violated += usize::from(wanted.is_some());
    }
    assert!((100..900).contains(&violated), "{violated}");
    let long = random_history(&mut rng, Object::Queue, 30, 10_000, false, true).1;
    assert_eq!(unexplained(&long, Object::Queue, &Value::Null), None);
}

#[test]
fn independent_registers_are_checked_key_by_key() {
    let start = sequential_log(&["write [:x 1]", "write [:y 2]", "cas [:y [2 3]]"]);
    let read = |value| format!("{start}0 :invoke :read [:x nil]\n0 :ok :read [:x {value}]");
    assert_eq!(unexplained(&read(1), Object::CasRegister, &Value::Null), None);
    assert_eq!(unexplained(&read(3), Object::CasRegister, &Value::Null), Some(8));
}

fn on_page(text: &str, model: &str) -> Value {
    serde_json::from_str(&page::answer(&json!({"text": text, "model": model}).to_string()).unwrap()).unwrap()
}

#[test]
fn page_shows_a_linearization_up_to_the_violation() {
    for (name, object) in Object::ALL {
        let mut rng = Rng(5);
        for round in 0..200 {
            let (ops, text) = random_history(&mut rng, object, 2 + round % 3, 30, true, round % 2 == 0);
            if ops.iter().all(|op| op.kind != "ok" || op.end == usize::MAX) {
                continue;
            }
            let (shown, line) = (on_page(&text, name), unexplained(&text, object, &Value::Null));
            assert_eq!(shown["first_unexplained"], json!(line));
            let answered = |op: &Op| op.kind == "ok" && op.end < line.unwrap_or(usize::MAX);
            let op = |row: &Value| ops.iter().find(|op| row["lines"][0] == op.start).unwrap();
            for part in shown["parts"].as_array().unwrap() {
                let mut rows = part["rows"].as_array().unwrap().clone();
                rows.sort_by_key(|row| row["rank"].as_u64());
                let (mut state, mut now) = (Value::Null, 0);
                for row in &rows {
                    let op = op(row);
                    if row["rank"].is_null() {
                        assert!(!answered(op), "{row}\n{text}");
                        continue;
                    }
                    now = now.max(op.start);
                    let result = apply(&mut state, op.f, &op.argument);
                    assert!(!answered(op) || (now < op.end && result.as_ref() == Some(&op.result)), "{row}\n{text}");
                }
            }
        }
    }
}

#[test]
fn page_detects_the_model_and_explains_the_violation() {
    let failed = "1 :invoke :write 7\n1 :fail :write 7\n".to_owned() + &sequential_log(&["read 7"]);
    for (text, model, why) in [
        (
            sequential_log(&["write 1", "write 2", "read 2", "read 1"]),
            "register",
            "before “write 2” (process 0, line 4)",
        ),
        (sequential_log(&["write 1", "read 7"]), "register", "Nothing had written 7"),
        (sequential_log(&["write 1", "read nil"]), "register", "Knossos accepts a read of nil"),
        (sequential_log(&["read \"a\u{202e}b\""]), "register", "read → \"a\\u202eb\""),
        (failed, "register", "“write 7” (process 1, line 2) failed"),
        (sequential_log(&["write 1", "cas [1 2]", "cas [1 3]"]), "cas-register", "conflicts with “cas 1→2”"),
        (sequential_log(&["put [:x :a]", "put [:y :c]", "append [:x :b]", "get [:x :b]"]), "kv", "the value is \"ab\""),
        (sequential_log(&["acquire nil", "acquire nil"]), "mutex", "the mutex is held"),
        (sequential_log(&["enqueue 1", "enqueue 2", "dequeue 2"]), "queue", "the queue is [1, 2]"),
        (sequential_log(&["enqueue 1", "dequeue 1", "dequeue 1"]), "queue", "line 4) had already taken it"),
        (sequential_log(&["add 1", "add 2", "read [2]"]), "set", "1 is missing"),
    ] {
        let shown = on_page(&text, "");
        assert!(shown["model"] == model && shown["reason"].as_str().unwrap().contains(why), "{why}: {shown}");
    }
}

#[test]
fn operations_count_under_any_logger_but_not_in_the_report() {
    let written = "INFO  jepsen.util - 0 :invoke :write 6\nINFO  jepsen.util - 0 :ok :write 6\n";
    for (prefix, line) in [
        ("INFO  shop.client - ", Some(4)),
        ("shop.client: ", Some(4)),
        ("[WARN] ", Some(4)),
        ("", None),
        ("12:00:01.5 ", None),
    ] {
        let shown = on_page(&format!("{written}{prefix}1 :invoke :read nil\n{prefix}1 :ok :read 8"), "register");
        assert_eq!(shown["first_unexplained"], json!(line), "{prefix}");
        assert_eq!(shown["warnings"].to_string().contains("are skipped"), line.is_none(), "{prefix}");
    }
}

#[test]
fn warns_of_indices_out_of_order() {
    let warnings = |indices: [u32; 4]| {
        let entry = |(index, kind)| format!("{{:process 0 :type :{kind} :f :read :value nil :index {index}}}\n");
        let text: String = indices.into_iter().zip(["invoke", "ok", "invoke", "ok"]).map(entry).collect();
        on_page(&text, "")["warnings"].to_string()
    };
    assert_eq!(warnings([0, 1, 5, 6]), "[]");
    assert!(warnings([4, 5, 2, 3]).contains("line 3: index is lower than on line 2"));
}

#[test]
fn a_stale_read_of_a_detected_set_names_the_weaker_model() {
    let text = sequential_log(&["add 1", "read []", "read [1]"]);
    assert!(on_page(&text, "")["warnings"][0].as_str().unwrap().ends_with("needs the model g-set"));
    assert_eq!(on_page(&text, "set")["warnings"], json!([]));
    assert_eq!(on_page(&text, "g-set")["valid"], true);
}
