//! Outputs for readers have no comments and no speaker notes, and the author's own copies keep them.
//! `e2e/marked-sources.mjs` has the sources for the npm package and the page.

use std::fs;
use std::path::Path;

use figures::animation::{self, Options, Storyboard};
use percent_encoding::percent_decode_str;
use serde_json::json;
use session::link::{INFLATED_MAX, deflate, inflate};

use crate::calls::{command, data, empty_folder, write};

/// The word in each comment and note.
const MARKER: &str = "Acme";

const SCENARIO: &str = "# Acme\nraft: A, B, C # Acme\n// Acme\nsay: Watch. # Acme\n";
const MERMAID: &str = "---\n# Acme\ntitle: T\n---\nsequenceDiagram\n%% Acme\nparticipant A # Acme\nA->>B: hello\n";
const SYSTEM: &str = "# Acme\n[client.Users] # Acme\nrate = 50 # Acme\ncalls = [ # Acme\n  'App',\n]\n\
                      objective = { success = '99%' }\n[service.App]\n# Acme";
const SCRIPT: &str = "// Acme\nnode.on('echo', ({ echo }) => ({ echo }));\n";

/// The parts of its source that an output has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Content {
    /// A picture or a trace.
    NoSource,
    WithoutComments,
    WithComments,
}
use Content::{NoSource, WithComments, WithoutComments};

/// The command, a word of its source outside the comments, and what stdout and the written files have of that source.
const OUTPUTS: &[(&str, &str, Content)] = &[
    ("tour a.netsplit --link", "raft:", WithoutComments),
    ("tour a.netsplit --link --notes", "raft:", WithComments),
    ("run a.netsplit --json", "raft:", NoSource),
    ("open a.netsplit --page https://example.org/ --no-browser", "raft:", NoSource),
    ("trace a.netsplit --format mermaid", "raft:", NoSource),
    ("render a.netsplit -o out/a.svg", "raft:", NoSource),
    ("render a.netsplit --scale 1 -o out/a.png", "raft:", NoSource),
    ("render a.netsplit --frames 0s..1s@1 -o out/a.gif", "raft:", NoSource),
    ("render a.netsplit -o out/a.netsplit.svg", "raft:", WithComments),
    ("tour diagram.netsplit --link", "participant A", WithoutComments),
    ("render diagram.netsplit", "participant A", NoSource),
    ("render diagram.netsplit --animate", "participant A", WithComments),
    ("render post.md", "raft:", NoSource),
    ("render post.md --animate", "raft:", WithoutComments),
    ("render post.txt --animate", "raft:", WithoutComments),
    ("tour tour.toml --link", "[service.App]", WithoutComments),
    ("tour tour.toml --link --notes", "[service.App]", WithComments),
    ("tour tour.toml --text", "[service.App]", WithComments),
    ("run own-system --system system.toml --for 100ms --json", "[service.App]", WithoutComments),
    ("open own-system --system system.toml --page https://example.org/ --no-browser", "[service.App]", WithoutComments),
    ("explore own-system --system system.toml --single-faults --seed 1 --json", "[service.App]", WithoutComments),
    ("sweep run.json --metric App.mean-us --seeds 0..1 --for 100ms --json", "[service.App]", WithoutComments),
    ("run run.json --for 100ms --json", "[service.App]", WithoutComments),
    ("open run.json --page https://example.org/ --no-browser", "[service.App]", WithoutComments),
    ("trace run.json --for 100ms --format jsonl", "[service.App]", NoSource),
    ("render run.json --at 100ms", "[service.App]", NoSource),
    ("render run.json --frames 0s..1s@1 --format png --scale 1 -o out", "[service.App]", NoSource),
    ("open own-node --script node.js --page https://example.org/ --no-browser", "node.on(", WithComments),
];

fn tour() -> String {
    let system = format!("system = '''\n{SYSTEM}'''");
    format!(
        "# Acme\nformat = 8\nid = 'a'\ntitle = 'A'\nsummary = 'A.'\nlab = 'own-system'\n{system}\n\
         [[step]] # Acme\nwords = 'One.'\nnotes = 'Ask Acme.'\n[[step]]\nwords = 'Two.'\nvariant = 'correct'\n{system}\n"
    )
}

fn run_with_system() -> String {
    json!({"format": 9, "lab": "own-system", "system": SYSTEM}).to_string()
}

/// A text together with all that is encoded in it, at any depth.
fn decoded(text: &str) -> String {
    let mut all = text.to_owned();
    let unescaped = percent_decode_str(text).decode_utf8_lossy();
    if unescaped != text {
        all += &decoded(&unescaped);
    }
    for start in ["#v1.", "#tour1.", ".before."] {
        for rest in text.split(start).skip(1) {
            let payload = rest.split(|it: char| !it.is_ascii_alphanumeric() && !"-_".contains(it)).next().unwrap();
            all += &decoded(&String::from_utf8(inflate(payload, INFLATED_MAX).unwrap()).unwrap());
        }
    }
    all
}

/// The texts of a file, with those that an SVG's metadata escapes and a PNG's chunks compress. A GIF's comments are plain.
fn texts_of(bytes: &[u8]) -> String {
    let mut text = String::from_utf8_lossy(bytes).into_owned();
    if let Ok(source) = animation::source_of(&text) {
        text += &source;
    }
    if let Ok(mut reader) = png::Decoder::new(std::io::Cursor::new(bytes)).read_info() {
        reader.finish().unwrap();
        text.extend(reader.info().compressed_latin1_text.iter().map(|chunk| chunk.get_text().unwrap()));
        text.extend(reader.info().utf8_text.iter().map(|chunk| chunk.get_text().unwrap()));
    }
    text
}

/// All that a command prints to stdout, or writes into `out`.
fn output_of(line: &str, folder: &Path) -> String {
    let out = empty_folder("readers/out");
    let output = command(line).current_dir(folder).output().unwrap();
    // The exit code of a violation is 1.
    assert!(output.status.code() <= Some(1), "{line}: {}", String::from_utf8_lossy(&output.stderr));

    let mut text = texts_of(&output.stdout);
    for file in fs::read_dir(out).unwrap() {
        text += &texts_of(&fs::read(file.unwrap().path()).unwrap());
    }
    assert!(!text.is_empty(), "{line}");
    text
}

/// The picture of each kind of TOML fence. The command line reads none, so this calls what the npm package and the page do.
fn fence_pictures() -> Vec<(String, &'static str)> {
    let packed = |text: &str| deflate(text.as_bytes());
    let fields = [
        (format!("system = '''\n{SYSTEM}'''"), "[service.App]"),
        (format!("system = {}", json!(SYSTEM)), "[service.App]"),
        (format!("run = '#v1.{}'", packed(&run_with_system())), "[service.App]"),
        (format!("run = '#v1.{}.before.{}'", packed(r#"{"lab":"own-system"}"#), packed(SYSTEM)), "[service.App]"),
        (format!("tour = 'https://example.org/#tour1.{}'", packed(&tour())), "[service.App]"),
        (format!("tour = '#tour1.{}'", packed(MERMAID)), "participant A"),
        ("tour = '#scenario=raft:%20A,%20B,%20C%20%23%20%41cme'".to_owned(), "raft:"),
    ];

    let story = scenario::read_tour(catalog::catalog(), SCENARIO).unwrap();
    let storyboard = Storyboard::of_steps(&story, &tours::Plan::of(&story).unwrap(), None).unwrap();
    let mut pictures = Vec::new();
    for (field, word) in fields {
        assert!(decoded(&field).contains(MARKER), "{field}");
        let fence = format!("# Acme\n{field} # Acme\n");
        let svg = animation::draw(&storyboard, fence.as_str(), Options::default()).unwrap().svg;
        pictures.push((texts_of(svg.as_bytes()), word));
    }
    pictures
}

fn content_of(output: &str, word: &str) -> Content {
    let text = decoded(output);
    if text.contains(MARKER) {
        WithComments
    } else if text.contains(word) {
        WithoutComments
    } else {
        NoSource
    }
}

#[test]
fn only_the_authors_own_copies_have_comments_and_notes() {
    let folder = empty_folder("readers");
    let post = format!("# About Acme\n\n```netsplit\n{SCENARIO}```\n");
    for (name, text) in [
        ("a.netsplit", SCENARIO),
        ("diagram.netsplit", MERMAID),
        ("post.md", &post),
        ("post.txt", &post),
        ("tour.toml", &tour()),
        ("system.toml", SYSTEM),
        ("run.json", &run_with_system()),
        ("node.js", SCRIPT),
    ] {
        fs::write(folder.join(name), text).unwrap();
    }

    let mut mistakes = Vec::new();
    for &(line, word, expected) in OUTPUTS {
        let found = content_of(&output_of(line, &folder), word);
        if found != expected {
            mistakes.push(format!("{line}: expected {expected:?}, found {found:?}"));
        }
    }
    for (index, (picture, word)) in fence_pictures().iter().enumerate() {
        let found = content_of(picture, word);
        if found != WithoutComments {
            mistakes.push(format!("fence {index}: found {found:?}"));
        }
    }
    assert!(mistakes.is_empty(), "{}", mistakes.join("\n"));
}

#[test]
fn a_link_without_comments_replays_with_the_same_digest() {
    write("commented-run.json", &run_with_system());
    let report = data("run commented-run.json --for 1s", 0);
    let replayed = data(&format!("run {} --for 1s", report["run"].as_str().unwrap()), 0);
    assert_eq!(replayed["digest"], report["digest"]);
}

#[test]
fn a_stored_shard_with_comments_merges_with_one_without() {
    write("sharded-run.json", &run_with_system());
    let sweep = "sweep sharded-run.json --metric App.mean-us --seeds 0..2 --for 100ms";
    let mut stored = data(&format!("{sweep} --shard 1/2"), 0);
    stored["run"]["system"] = SYSTEM.into();
    write("commented-shard.json", &stored.to_string());
    write("plain-shard.json", &data(&format!("{sweep} --shard 2/2"), 0).to_string());
    assert_eq!(data("sweep --merge commented-shard.json plain-shard.json", 0), data(sweep, 0));
}
