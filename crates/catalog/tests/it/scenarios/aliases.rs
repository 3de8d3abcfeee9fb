//! An alias selects the algorithm that it names, and a variant may stand beside it.

use catalog::address;
use serde_json::json;
use session::Run;

use super::{compile, digest, errors, last_picture};

fn setting(run: &Run, key: &str) -> String {
    let param = run.entry.info.params.iter().find(|param| param.key == key).unwrap();
    param.to_json(run.settings.get(run.variant.overrides, param)).as_str().unwrap().to_owned()
}

fn open(query: &[(&str, &str)]) -> Run {
    let query: Vec<_> = query.iter().map(|&(key, value)| (key.to_owned(), value.to_owned())).collect();
    let mut options = address::read(&query, "");
    let run = options.read_run().unwrap();
    assert_eq!(options.problems, [""; 0]);
    run
}

#[test]
fn every_alias_selects_its_settings_in_scenarios_and_addresses() {
    for lab in catalog::catalog().iter() {
        for &(alias, settings) in lab.entry().unwrap().info.listing.alias_settings {
            assert!(lab.card.aliases.contains(&alias), "{alias}");
            let story = compile(&format!("{alias}\nwait 1ms"));
            for run in [story.run(), &open(&[("lab", alias)]), &open(&[("lab", alias), ("embed", "1")])] {
                assert_eq!(run.entry.info.id, lab.card.id);
                for (key, value) in settings {
                    assert_eq!(setting(run, key), *value, "{alias}: {key}");
                }
            }
        }
    }
}

#[test]
fn an_alias_that_spells_a_choice_or_a_switch_selects_it() {
    // These are the lab's subject, or a mechanism that is on wherever the lab opens.
    const TOPICS: [&str; 2] = ["breaker", "timeout"];

    for lab in catalog::catalog().iter() {
        let info = lab.entry().unwrap().info;
        for alias in info.listing.aliases.iter().filter(|alias| !TOPICS.contains(alias)) {
            let spells = |param: &lab::input::params::ParamInfo| {
                (param.key == *alias && param.kind() == "switch") || param.choices().iter().any(|(id, _)| id == alias)
            };
            let has_settings = info.listing.alias_settings.iter().any(|(known, _)| known == alias);
            assert!(has_settings || !info.params.iter().any(spells), "{alias}");
        }
    }
}

#[test]
fn chang_roberts_sends_the_messages_of_a_ring() {
    for name in ["chang-roberts", "Chang Roberts", "ring election"] {
        assert_eq!(last_picture(&format!("{name}: 6\nn1 starts election")).metrics()["election-messages"], 17);
    }
}

#[test]
fn a_setting_or_a_variant_overrules_an_alias() {
    assert_eq!(setting(compile("chang-roberts\nset algorithm = bully").run(), "algorithm"), "bully");
    assert_eq!(setting(compile("bully\nvariant forwards-every-number").run(), "algorithm"), "ring");
    assert_eq!(setting(&open(&[("lab", "craq"), ("set.craq", "off")]), "craq"), "off");
    assert_eq!(setting(&open(&[("lab", "bully"), ("variant", "forwards-every-number")]), "algorithm"), "ring");
}

#[test]
fn an_address_with_an_alias_opens_like_one_with_its_settings() {
    let with_setting = open(&[("lab", "classic-election"), ("set.algorithm", "ring")]);
    assert_eq!(open(&[("lab", "chang-roberts")]).to_json(), with_setting.to_json());
    assert_eq!(open(&[("lab", "bully")]).to_json(), open(&[("lab", "classic-election")]).to_json());
}

#[test]
fn a_stored_run_with_an_alias_keeps_its_meaning_and_gets_a_remark() {
    let read = |run| Run::from_json(catalog::catalog(), &run).unwrap();
    let stored = read(json!({"format": 8, "lab": "chang-roberts"}));
    assert_eq!(stored.to_json(), read(json!({"format": 8, "lab": "classic-election"})).to_json());
    assert_eq!(
        stored.remarks(),
        [r#"An alias selects no algorithm in a run file before format 9; add "algorithm": "ring" to "set""#]
    );
    assert_eq!(read(json!({"format": 8, "lab": "chang-roberts", "set": {"algorithm": "bully"}})).remarks(), [""; 0]);
}

#[test]
fn the_broadcast_aliases_of_other_labs_point_to_the_broadcast_lab() {
    for (alias, order) in [("causal-broadcast", "causal"), ("total-order-broadcast", "total")] {
        let found = errors(&format!("{alias}: A, B, C\nA broadcasts m1"));
        assert!(found[0].ends_with(&format!("begin with `broadcast` and `set order = {order}`")), "{found:?}");
        compile(&format!("broadcast: A, B, C\nset order = {order}\nA broadcasts m1"));
    }
}

#[test]
fn a_variant_may_stand_beside_the_name_of_the_lab() {
    let story = ": A, B\nA acquires lock";
    let expected = digest("distributed-lock: A, B\nvariant no-fencing\nA acquires lock");
    for header in
        ["distributed-lock no-fencing", "Distributed lock (no fencing)", "distributed-lock, variant no-fencing"]
    {
        assert_eq!(compile(&format!("{header}{story}")).run().variant.id, "no-fencing", "{header}");
        assert_eq!(digest(&format!("{header}{story}")), expected, "{header}");
    }

    assert!(errors("distributed-lock no-fensing")[0].contains("did you mean no-fencing?"));
    let found = errors("distributed-lock no-fencing\nvariant correct");
    assert_eq!(found, ["line 2: the first line already names the variant no-fencing"]);
}

#[test]
fn advice_about_broadcasts_stays_out_of_other_errors() {
    let found = errors("version-vectors: C, A\nC put A x v1");
    assert!(found[0].contains("needs a whole number") && !found[0].contains("broadcast"), "{found:?}");
}
