//! Tests of the script API, the limits and snapshots.

use crate::{Effect, Event, Machine, Output, ScriptError};

const FUEL: u32 = 1_000_000;
const BOOT: &str = r#"{"seed":7,"msgId":0,"stored":{"entries":[1]},"node":{"id":"n1","addresses":["n1","n2"]}}"#;

fn boot(source: &str) -> (Machine, Output) {
    let mut machine = Machine::compile(&source.into(), 2 << 20).unwrap();
    let output = machine.handle(Event::Boot(BOOT), FUEL, 5_000);
    (machine, output)
}

fn deliver(machine: &mut Machine, body: &str) -> Output {
    machine.handle(Event::Message { src: "n2", body }, FUEL, 0)
}

fn error_of(output: &Output) -> ScriptError {
    match output.effects().last() {
        Some(Effect::Fail(error)) => error,
        other => panic!("{other:?}"),
    }
}

fn logged(source: &str) -> String {
    match boot(source).1.effects().next() {
        Some(Effect::Log(line)) => line,
        other => panic!("{other:?}"),
    }
}

#[test]
fn a_handler_replies_with_its_result_or_its_rpc_error() {
    let (mut machine, _) =
        boot("node.on('half', async ({ n }) => { if (n % 2) throw new RpcError(22, 'odd'); return { n: n / 2 }; });");
    let even = deliver(&mut machine, r#"{"type":"half","n":4,"msg_id":1}"#);
    let body = r#"{"type":"half_ok","n":2,"in_reply_to":1}"#;
    assert_eq!(even.effects().collect::<Vec<_>>(), [Effect::Send { dest: "n2", kind: "half_ok", body }]);
    let odd = deliver(&mut machine, r#"{"type":"half","n":3,"msg_id":2}"#);
    assert!(odd.text.ends_with(r#"{"type":"error","code":22,"text":"odd","in_reply_to":2}"#), "{odd:?}");
    assert_eq!(deliver(&mut machine, r#"{"type":"half","n":4}"#).text, "");
    assert_eq!(error_of(&deliver(&mut machine, r#"{"type":"half","n":3}"#)).message, "RpcError: odd");
}

#[test]
fn a_clone_continues_a_suspended_function_on_its_own() {
    let (mut first, _) =
        boot("(async () => { for (let n = 0; ; ) { await sleep(5); console.log(++n, Math.random()); } })();");
    first.handle(Event::Timer(1), FUEL, 0);
    let mut second = first.clone();
    let outputs = [2, 3].map(|id| first.handle(Event::Timer(id), FUEL, 0));
    assert!(outputs[0].text.starts_with("L\"2 0."), "{outputs:?}");
    // The clone now runs on an instance that the first has used.
    drop(first);
    for (id, expected) in (2..).zip(outputs) {
        let output = second.handle(Event::Timer(id), FUEL, 0);
        assert_eq!((output.text, output.fuel_used), (expected.text, expected.fuel_used));
    }
}

#[test]
fn a_clock_that_is_behind_the_start_of_the_run_gives_negative_dates() {
    let script = "setTimeout(() => console.log(Date.now(), +new Date(), +new Date(7), new Date() instanceof Date), 1)";
    let output = boot(script).0.handle(Event::Timer(1), FUEL, -5_000_000);
    assert_eq!(output.effects().last(), Some(Effect::Log("-5000 -5000 7 true".into())));
}

#[test]
fn a_script_sees_only_the_node_api_and_simulated_time() {
    let names = "fetch XMLHttpRequest WebAssembly require process window self importScripts postMessage std os";
    assert_eq!(logged(&format!("console.log('{names}'.split(' ').filter((name) => name in globalThis))")), "[]");
    assert_eq!(logged("console.log(Date.now(), new Date().getHours(), disk.entries(), new Set([1]))"), "5 0 [1] [1]");
    assert!(error_of(&boot("import('fs')").1).message.contains("could not load module"));
}

#[test]
fn an_error_names_its_line() {
    let syntax = Machine::compile(&"\n\nlet = = 1;".into(), 2 << 20).err().unwrap();
    assert!(syntax.to_string().starts_with("line 3: SyntaxError"), "{syntax}");
    for (source, expected) in [
        ("\nnull.x", "line 2: TypeError: cannot read property 'x' of null"),
        ("\ncuont = 1", "line 2: ReferenceError: cuont is not defined"),
        ("(async () => {\nawait 1;\nmissing();\n})()", "line 3: ReferenceError: missing is not defined"),
        ("try {\nassert(1 > 2, 'order')\n} catch {}", "line 2: AssertionError: order"),
        ("\nnode.send('n9', { type: 'a' })", "line 2: TypeError: cannot send to \"n9\"; there are n1, n2"),
        ("throw { code: 1 }", "Uncaught {\"code\":1}"),
    ] {
        assert_eq!(error_of(&boot(source).1).to_string(), expected);
    }
    let (mut machine, _) = boot("\n\nnode.rpc('n2', { type: 'ping' }, 50)");
    let timeout = error_of(&machine.handle(Event::Timer(1), FUEL, 0));
    assert_eq!(timeout.to_string(), "line 3: RpcError: n2 did not answer ping within 50 ms");
}

#[test]
fn every_runaway_script_is_stopped_by_its_limit() {
    for (source, cause) in [
        ("let n = 0; while (true) Math.abs(n++);", "out of fuel"),
        ("for (;;) try { for (;;) Math.abs(1); } catch {}", "out of fuel"),
        ("(function again() { Promise.resolve().then(again); })();", "out of fuel"),
        ("/(a+)+$/.test('a'.repeat(60) + '!');", "out of fuel"),
        ("const a = new Uint8Array(5e5); for (;;) a.slice();", "out of fuel"),
        ("new Uint8Array(1e9);", "out of memory"),
        ("const all = []; for (;;) try { all.push(new Uint8Array(1e4)); } catch {}", "out of memory"),
        ("const f = (n) => f(n + 1) + 1; f(0);", "too much recursion"),
        ("JSON.parse('['.repeat(1e5));", "too much recursion"),
        ("for (;;) try { clearTimeout(setTimeout(() => {})); } catch { break; }", "RangeError: more than 1000"),
    ] {
        let error = error_of(&boot(&format!("\n{source}")).1);
        assert!(error.to_string().starts_with(&format!("line 2: {cause}")), "{source}: {error}");
        assert_eq!(logged("console.log('next')"), "next", "an instance is usable after {source}");
    }
}

#[test]
fn a_script_that_changes_built_ins_only_stops_itself() {
    let error = error_of(&boot("Array.prototype.join = () => 'Tx'").1);
    assert_eq!(error.message, "the script has broken the node API");
}

/// The explained error of a script that gets one broadcast.
fn explained(source: &str) -> String {
    let source = format!("const seen = new Set(), counts = {{}}; // (é\n{source}");
    let error = Machine::compile(&source.as_str().into(), 2 << 20).err().unwrap_or_else(|| match boot(&source) {
        (_, output) if !output.text.is_empty() => error_of(&output),
        (mut machine, _) => error_of(&deliver(&mut machine, r#"{"type":"broadcast","message":7}"#)),
    });
    error.explained(&source).message
}

#[test]
fn an_error_names_its_expression() {
    for (source, expected) in [
        ("seen.push(1)", "seen.push is not a function"),
        ("node.on('broadcast', ({ message }) => { seen.push(message); })", "seen.push is not a function"),
        ("node.on('broadcast', (body) => seen.push(String(body.message)))", "seen.push is not a function"),
        ("if (seen.has('é)é') || seen.includes(Number(2))) {}", "seen.includes is not a function"),
        ("console.log([...seen.sort()])", "seen.sort is not a function"),
        ("seen.push({\n  size: seen.size,\n})", "seen.push is not a function"),
        ("[1]\n  .map((x) => x)\n  .last()", "[1].map((x) => x).last is not a function"),
        ("[1].map((id) => [id, new Set(seen.all())])", "seen.all is not a function"),
        ("Math.maximum(1)", "Math.maximum is not a function"),
        ("seen.add(seen.first())", "seen.first or seen.add is not a function"),
        ("counts['n1'].sum += 1", "cannot read counts['n1'].sum, because counts['n1'] is undefined"),
        ("counts.own.sum = 1", "cannot set counts.own.sum, because counts.own is undefined"),
        ("`${seen.push(1)}`", "not a function"),
    ] {
        assert_eq!(explained(source), format!("TypeError: {expected}"), "{source}");
    }
}

#[test]
fn code_for_maelstrom_gets_the_equivalent() {
    for (source, advice) in [
        ("const node = require('./node');", "require is not defined. Delete this line"),
        ("import readline from 'readline';", "a script has no import"),
        ("process.stdin.on('data', () => {});", "use node.on(type, handler)"),
        ("node.main();", "node.main is not a function. Delete this line"),
        ("node.on('broadcast', req => {\n  seen.add(req.body.message);\n});", "write req.message"),
        ("node.on('broadcast', req => {\n  node.reply(req, {type: 'broadcast_ok'});\n});", "replies by returning"),
    ] {
        let message = explained(source);
        assert!(message.contains(advice) && message.ends_with("use netsplit test."), "{source}: {message}");
    }
}

#[test]
fn an_explanation_names_the_failed_expression() {
    let source = "[].add(1)";
    assert_eq!(error_of(&boot(source).1).explained(source).message, "TypeError: [].add is not a function");
}
