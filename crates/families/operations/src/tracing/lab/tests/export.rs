//! The OTLP export.

use lab::cmd;
use serde_json::{Value, json};
use testkit::Scenario;

use super::{TracingLab, fail, quiet, send};
use crate::tracing::context::{SpanId, TraceId, TraceParent};

fn export(scenario: &Scenario<TracingLab>, time_ms: u64) -> Value {
    serde_json::from_str(&scenario.session_at_ms(time_ms).export().unwrap()).unwrap()
}

fn is_hex(value: &Value, digits: usize) -> bool {
    value.as_str().is_some_and(|id| id.len() == digits && id.bytes().all(|byte| b"0123456789abcdef".contains(&byte)))
}

#[test]
fn a_traceparent_is_padded_lowercase_hex() {
    let header = TraceParent { trace_id: TraceId(0xa, 0xb), span_id: SpanId(0xc), sampled: true };
    assert_eq!(format!("{header:?}"), "00-000000000000000a000000000000000b-000000000000000c-01");
    assert!(format!("{:?}", TraceParent { sampled: false, ..header }).ends_with("c-00"));
}

#[test]
fn a_kept_trace_is_a_chain_of_nested_spans() {
    let file = export(&quiet("sampling=tail sample-percent=0").at_ms(0, send(3)).at_ms(0, fail(1)), 500);
    let resources = file["resourceSpans"].as_array().unwrap();
    let names: Vec<_> = resources.iter().map(|it| &it["resource"]["attributes"][0]["value"]["stringValue"]).collect();
    assert_eq!(names, ["web", "orders", "billing", "bank"]);
    let spans: Vec<&Value> = resources.iter().flat_map(|it| it["scopeSpans"][0]["spans"].as_array().unwrap()).collect();
    assert_eq!((spans.len(), spans[0].get("parentSpanId")), (4, None));
    assert_eq!(spans[0]["startTimeUnixNano"], "1735689600010000000");
    for span in &spans {
        assert!(is_hex(&span["traceId"], 32) && is_hex(&span["spanId"], 16), "{span}");
        assert_eq!([&span["kind"], &span["flags"], &span["status"]["code"]], [2, 1, 2]);
    }
    for (parent, child) in spans.iter().zip(&spans[1..]) {
        let text = |span: &Value, key: &str| span[key].as_str().unwrap().to_owned();
        assert_eq!([&child["traceId"], &child["parentSpanId"]], [&parent["traceId"], &parent["spanId"]]);
        assert!(text(parent, "startTimeUnixNano") < text(child, "startTimeUnixNano"));
        assert!(text(child, "endTimeUnixNano") < text(parent, "endTimeUnixNano"));
        let header = format!("00-{}-{}-01", text(parent, "traceId"), text(parent, "spanId"));
        assert_eq!(child["attributes"][1]["value"]["arrayValue"]["values"], json!([{"stringValue": header}]));
    }
}

#[test]
fn undecided_and_lost_traces_are_not_exported() {
    let failing = quiet("sampling=tail").at_ms(0, fail(1));
    for (time_ms, fault) in [(0, cmd::cut("n1", "m1")), (400, cmd::crash("m1"))] {
        assert_eq!(export(&failing.clone().at_ms(time_ms, fault), 500), json!({"resourceSpans": []}));
    }
}

#[test]
fn a_clock_that_is_behind_shifts_its_spans_before_the_epoch() {
    let starts_ns = |offset_us| -> Vec<u64> {
        let skewed = quiet("sample-percent=100 requests=50").at_ms(0, cmd::clock("n2", offset_us, 0));
        let file = export(&skewed.at_ms(1_500, cmd::clock("n2", 0, 0)), 2_000);
        let spans = file["resourceSpans"][1]["scopeSpans"][0]["spans"].as_array().unwrap();
        spans.iter().map(|span| span["startTimeUnixNano"].as_str().unwrap().parse().unwrap()).collect()
    };
    let expected: Vec<u64> = starts_ns(0).iter().map(|start_ns| start_ns - 5_000_000_000).collect();
    assert_eq!((expected.len(), starts_ns(-5_000_000)), (50, expected));
}
