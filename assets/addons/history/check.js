// The job that checks a history; `crates/formats/src/jepsen/page.rs` has the request and the result.

export async function* check(glue, request) {
  yield JSON.parse(await glue.ask("histories", JSON.stringify(request)));
}
