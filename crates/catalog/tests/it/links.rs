//! The links in `fixtures/links` still open. Those in `v1` are from engine 1, and `engine-2` has the same runs from engine 2.
//! A link of an earlier engine is compared by step and time.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use serde_json::Value;
use session::{Run, link};

const ENGINE_1: &str = "v1";
const ENGINE_2: &str = "engine-2";

fn folder(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../../fixtures/links").join(name)
}

fn links(name: &str) -> BTreeMap<String, String> {
    let files = fs::read_dir(folder(name)).expect("the folder of links is part of the repository");
    files
        .map(|file| file.expect("a file of the folder can be named").path())
        .map(|path| {
            let name = path.file_stem().expect("a file has a name").to_string_lossy().into_owned();
            (name, fs::read_to_string(path).expect("a link is text").trim().to_owned())
        })
        .collect()
}

fn read(name: &str, text: &str) -> Run {
    link::decode(catalog::catalog(), text).unwrap_or_else(|error| panic!("{name}: {error}"))
}

/// A run without what depends on who recorded it.
fn what_was_done(run: &Run) -> Value {
    let mut value = run.to_json();
    let fields = value.as_object_mut().expect("a run is an object");
    fields.retain(|field, _| !["engine", "revision", "end"].contains(&field.as_str()));
    value
}

#[test]
fn every_link_still_opens() {
    assert!(links(ENGINE_1).len() >= 6, "only {} links are kept", links(ENGINE_1).len());
    for folder in [ENGINE_1, ENGINE_2] {
        for (name, text) in links(folder) {
            let run = read(&name, &text);
            let mut session = run.open().unwrap_or_else(|error| panic!("{folder}/{name}: {error}"));
            let end = run.end.as_ref().unwrap_or_else(|| panic!("{folder}/{name}: a shared link carries its end"));
            let checked = session.check_end();
            if run.engine >= 2 && run.revision == run.entry.info.revision {
                assert_eq!(checked, Ok(()), "{folder}/{name}");
            } else {
                // It may end otherwise by now; if it does, whoever opens it is told who recorded it.
                assert_eq!(run.remarks_on_divergence().len(), 1, "{folder}/{name}");
                assert!(checked.is_err() || session.step_count() == end.step, "{folder}/{name}");
            }
        }
    }
}

#[test]
fn older_links_have_their_like_beside_them() {
    let later = links(ENGINE_2);
    for (name, text) in links(ENGINE_1) {
        let run = read(&name, &text);
        let like = later.get(&name).unwrap_or_else(|| panic!("{name} has no like in {ENGINE_2}"));
        assert_eq!(what_was_done(&read(&name, like)), what_was_done(&run), "{name}");
    }
}

#[test]
fn a_link_is_written_as_it_was_read() {
    for (name, text) in [ENGINE_1, ENGINE_2].into_iter().flat_map(links) {
        let run = read(&name, &text);
        // The page shares the whole address; what counts is the part that carries the run.
        let fragment = &text[text.find('#').expect("a link has a fragment")..];
        let again = read(&name, &link::encode(&run).expect("a link that was read can be written"));
        assert_eq!(again.to_json(), run.to_json(), "{name}");
        assert!(fragment.starts_with("#v1."), "{name}");
    }
}
