//! Runs, links and tours of earlier formats keep the defaults that they were stored with. New ones get the current defaults.

use serde_json::{Value, json};
use session::{Contrast, FORMAT_VERSION, Run, link};
use tours::Tour;

const SYSTEM: &str = "[client.C]\nrate = 50\ncalls = ['S']\n[service.S]\ntakes = '20ms'\nhealth.every = '100ms'\n";

fn read(run: &Value) -> Run {
    Run::from_json(catalog::catalog(), run).unwrap()
}

fn shared_again(run: &Run) -> Run {
    link::decode(catalog::catalog(), &link::encode(run).unwrap()).unwrap()
}

fn digest(run: &Run) -> String {
    let mut session = run.open().unwrap();
    session.seek(2_000_000);
    session.state_hash()
}

fn election(format: u64, set: &Value) -> Run {
    let elect = json!({"at": "150ms", "do": "request", "node": "n1", "op": "elect"});
    read(&json!({"format": format, "lab": "classic-election", "set": set, "commands": [elect]}))
}

fn system_run(format: u64, system: &str) -> Value {
    json!({"format": format, "lab": "own-system", "system": system})
}

/// The digest of [`SYSTEM`] if its checks take this.
fn digest_with_checks(takes: &str) -> String {
    digest(&read(&system_run(FORMAT_VERSION, &format!("{SYSTEM}health.takes = '{takes}'"))))
}

fn tour(format: u64, top: &str, later_step: &str) -> Tour {
    let text = format!(
        "format = {format}\nid = 'a'\ntitle = 'A'\nsummary = 'A.'\n{top}\n\
         [[step]]\nwords = 'A.'\n[[step]]\nwords = 'B.'\nvariant = 'correct'\n{later_step}"
    );
    Tour::read(catalog::catalog(), &text).unwrap()
}

#[test]
fn every_run_is_written_in_the_newest_format() {
    for format in 1..=FORMAT_VERSION {
        assert_eq!(read(&json!({"format": format, "lab": "raft-log"})).to_json()["format"], FORMAT_VERSION);
    }
}

#[test]
fn a_bully_of_an_earlier_run_keeps_its_shortcut_also_when_it_is_shared_again() {
    let [shortcut, textbook] = ["off", "on"].map(|asks| digest(&election(9, &json!({"ask-leader": asks}))));
    assert_ne!(shortcut, textbook);

    for format in [1, 8] {
        let run = election(format, &json!({}));
        assert_eq!((&digest(&run), &digest(&shared_again(&run))), (&shortcut, &shortcut), "{format}");
        assert_eq!(digest(&election(format, &json!({"ask-leader": "on"}))), textbook, "{format}");
    }
    assert_eq!(digest(&shared_again(&election(9, &json!({})))), textbook);
}

#[test]
fn a_bully_of_an_earlier_tour_keeps_its_shortcut_in_every_step() {
    let settings = |format, later_step| -> Vec<Value> {
        let tour = tour(format, "lab = 'classic-election'", later_step);
        tour.steps.iter().map(|step| step.base.to_json()["set"]["ask-leader"].clone()).collect()
    };
    assert_eq!(settings(7, ""), ["off", "off"]);
    assert_eq!(settings(7, "set = { ask-leader = 'on' }"), ["off", "on"]);
    assert_eq!(settings(8, ""), [Value::Null, Value::Null]);
}

#[test]
fn an_alias_selects_its_algorithm_only_in_the_newest_formats() {
    let algorithm = |run: &Run| run.to_json()["set"]["algorithm"].clone();
    for (run_format, tour_format, expected) in [(8, 7, Value::Null), (9, 8, json!("ring"))] {
        assert_eq!(algorithm(&read(&json!({"format": run_format, "lab": "chang-roberts"}))), expected);
        assert_eq!(algorithm(tour(tour_format, "lab = 'chang-roberts'", "").run()), expected);
    }

    let overruled = read(&json!({"format": 9, "lab": "chang-roberts", "set": {"algorithm": "bully"}}));
    assert_eq!((algorithm(&overruled), overruled.remarks()), (json!("bully"), Vec::new()));
}

#[test]
fn a_system_without_a_format_has_the_defaults_of_its_run() {
    let earlier = read(&system_run(4, &format!("\u{feff}{SYSTEM}")));
    assert_eq!(digest(&earlier), digest_with_checks("request"));
    assert_eq!(digest(&shared_again(&earlier)), digest_with_checks("request"));
    assert_eq!(digest(&read(&system_run(9, SYSTEM))), digest_with_checks("1ms"));
    assert_ne!(digest_with_checks("request"), digest_with_checks("1ms"));
}

#[test]
fn the_text_of_a_system_stays_unless_its_meaning_would_change() {
    for text in [&format!("format = 1\n{SYSTEM}"), &format!("format = 2\n{SYSTEM}"), "[service.health]\n"] {
        assert_eq!(read(&system_run(4, text)).to_json()["system"], text);
    }
}

#[test]
fn a_system_without_a_format_has_the_defaults_of_its_tour() {
    let system = format!("system = \"\"\"\n{SYSTEM}\"\"\"");
    for (format, takes) in [(7, "request"), (8, "1ms")] {
        for step in tour(format, &format!("lab = 'own-system'\n{system}"), &system).steps {
            assert_eq!(digest(&step.base), digest_with_checks(takes), "format {format}");
        }
    }
}

#[test]
fn the_earlier_system_of_a_comparison_has_the_defaults_of_its_link() {
    for (format, takes) in [(4, "request"), (9, "1ms")] {
        let run = link::deflate(system_run(format, SYSTEM).to_string().as_bytes());
        let fragment = format!("#v1.{run}.before.{}", link::deflate(SYSTEM.as_bytes()));

        let first = link::decode(catalog::catalog(), &fragment).unwrap();
        let contrast = Contrast::parse(&link::earlier_system(&fragment).unwrap(), first.entry.info).unwrap();
        let second = contrast.derive(catalog::catalog(), &first).unwrap();
        assert_eq!(digest(&second), digest_with_checks(takes), "format {format}");
    }
}

#[test]
fn the_add_ons_write_the_newest_formats() {
    let declares = |source: &str, declaration: String| assert!(source.contains(&declaration), "{declaration}");
    declares(include_str!("../../../../assets/addons/kit/run-format.js"), format!("RUN_FORMAT = {FORMAT_VERSION};"));
    declares(include_str!("../../../../assets/addons/editor/record.js"), format!("format: {},", tours::FORMAT_VERSION));
    declares(
        include_str!("../../../../assets/addons/editor/explainer.js"),
        format!("format: {},", tours::FORMAT_VERSION),
    );
}

#[test]
fn a_run_without_a_format_is_refused_where_the_format_changes_its_result() {
    for (mut run, cause) in [
        (json!({"lab": "chang-roberts"}), r#"whether chang-roberts sets algorithm to "ring""#),
        (json!({"lab": "craq"}), r#"whether craq sets craq to "on""#),
        (json!({"lab": "classic-election"}), "the default of ask-leader"),
        (json!({"lab": "own-system", "system": SYSTEM}), "the defaults of health in the system"),
    ] {
        let error = Run::from_json(catalog::catalog(), &run).unwrap_err().to_string();
        assert!(error.starts_with(&format!("format: is missing, and it decides {cause}; ")), "{error}");

        let [first, newest] = [1, FORMAT_VERSION].map(|format| {
            assert!(error.contains(&format!(r#""format": {format} "#)), "{error}");
            run["format"] = format.into();
            read(&run).to_json()
        });
        assert_ne!(first, newest);
    }
}

#[test]
fn a_run_needs_no_format_where_all_formats_agree() {
    for mut run in [
        json!({"lab": "raft-log"}),
        json!({"lab": "bully", "set": {"ask-leader": "off"}}),
        json!({"lab": "chang-roberts", "set": {"algorithm": "ring"}}),
        json!({"lab": "classic-election", "variant": "forwards-every-number"}),
        json!({"lab": "own-system", "system": format!("format = 2\n{SYSTEM}")}),
    ] {
        let without_format = digest(&read(&run));
        run["format"] = FORMAT_VERSION.into();
        assert_eq!(without_format, digest(&read(&run)), "{run}");
    }
}

#[test]
fn the_output_of_a_run_without_a_link_still_opens() {
    let output = json!({
        "lab": "classic-election", "variant": "correct", "seed": 1, "set": {},
        "steps": 1, "time_us": 1, "digest": "0123456789abcdef", "run": null,
    });
    let run = Run::from_text(catalog::catalog(), &output.to_string()).unwrap();
    assert_eq!(run.to_json()["set"], json!({"ask-leader": "off"}));
}
