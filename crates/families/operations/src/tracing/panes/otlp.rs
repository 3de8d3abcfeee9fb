//! Writes the collector's traces as an OTLP `ExportTraceServiceRequest` in JSON.
//!
//! OTLP departs from the usual JSON mapping of Protobuf: ids are hex instead of base64, and enums must be integers. As
//! usual, keys are in lowerCamelCase and 64-bit integers are decimal strings.

use lab::prelude::*;

use crate::tracing::collector::Collector;
use crate::tracing::words::{service_name, status_text};
use crate::tracing::{Span, service_at};

const SPAN_KIND_SERVER: u32 = 2;
const STATUS_CODE_ERROR: u32 = 2;

/// Returns the kept traces on one line, with one resource per service. A collector that is down has none.
pub(in crate::tracing) fn export(collector: Option<&Collector>, services: u32, names: &Names) -> String {
    let traces = collector.into_iter().flat_map(|it| it.kept.iter().filter_map(|trace_id| it.traces.get(trace_id)));
    let kept: Vec<&(NodeId, Span)> = traces.flat_map(|trace| &trace.spans).collect();
    let mut resources = Vec::new();
    for service in (0..services as usize).map(service_at) {
        let name = service_name(service, names).to_ascii_lowercase();
        let own = kept.iter().filter(|(sender, _)| *sender == service);
        let spans: Vec<Value> = own.map(|(_, span)| span_json(span, &name)).collect();
        if !spans.is_empty() {
            let attributes = [
                attribute("service.name", json!({"stringValue": name})),
                attribute("service.instance.id", json!({"stringValue": names.of(service)})),
            ];
            resources.push(json!({
                "resource": {"attributes": attributes},
                "scopeSpans": [{"scope": {"name": "netsplit"}, "spans": spans}],
            }));
        }
    }
    format!("{}\n", json!({"resourceSpans": resources}))
}

fn span_json(span: &Span, service: &str) -> Value {
    let nanos = |us: u64| format!("{us}000");
    let mut attributes = vec![attribute("netsplit.request", json!({"intValue": span.request.to_string()}))];
    let mut value = json!({
        "traceId": format!("{:?}", span.context.trace_id),
        "spanId": format!("{:?}", span.context.span_id),
        "flags": u8::from(span.context.sampled),
        "name": format!("POST /{service}"),
        "kind": SPAN_KIND_SERVER,
        "startTimeUnixNano": nanos(span.start_us),
        "endTimeUnixNano": nanos(span.start_us + span.duration_us),
    });
    if let Some(parent) = span.parent {
        value["parentSpanId"] = format!("{:?}", parent.span_id).into();
        let header = json!({"arrayValue": {"values": [{"stringValue": format!("{parent:?}")}]}});
        attributes.push(attribute("http.request.header.traceparent", header));
    }
    if span.is_error() {
        value["status"] = json!({"code": STATUS_CODE_ERROR, "message": status_text(span.status)});
    }
    value["attributes"] = attributes.into();
    value
}

fn attribute(key: &str, value: Value) -> Value {
    json!({"key": key, "value": value})
}
