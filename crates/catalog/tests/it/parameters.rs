//! Parameters have keys of their own, and what nobody uses changes no run.

use std::collections::BTreeMap;

use lab::Entry;
use lab::info::LabInfo;
use lab::input::params::{ParamInfo, number};
use serde_json::{Value, json};
use session::{Run, Session};
use sim::ParamKey;

/// A parameter that no lab has.
const UNUSED: ParamInfo = ParamInfo { live: true, ..number("unused", "Nobody looks at it", 3, (0, 9), "") };

fn leak<T>(value: T) -> &'static T {
    Box::leak(Box::new(value))
}

/// A setting of a live parameter that is not its default.
fn another(param: &ParamInfo) -> Value {
    let low = if param.default.low < param.max { param.default.low + 1 } else { param.min };
    param.to_json(lab::input::params::Setting { low, high: param.default.high.max(low) })
}

#[test]
fn no_two_parameters_share_a_key() {
    let mut names: BTreeMap<ParamKey, &str> = BTreeMap::new();
    for entry in catalog::catalog().iter().map(|lab| lab.entry().unwrap()) {
        for param in entry.info.params {
            let known = *names.entry(param.id()).or_insert(param.key);
            assert_eq!(known, param.key, "two names share a key");
        }
        let mut own: Vec<_> = entry.info.params.iter().map(|param| param.key).collect();
        own.sort_unstable();
        assert!(own.windows(2).all(|pair| pair[0] != pair[1]), "{} has a parameter twice", entry.info.id);
    }
    assert!(names.len() > 20);
}

#[test]
fn each_live_parameter_changes_something() {
    for entry in crate::systems::entries() {
        let session = Run::of_entry(entry).open().unwrap();
        for param in entry.info.params.iter().filter(|param| param.live) {
            let set = |value: Value| json!({"do": "set", "key": param.key, "value": value});
            let place = format!("{}: {}", entry.info.id, param.key);
            assert!(session.would_change(&set(another(param))).unwrap(), "{place}");
            assert!(!session.would_change(&set(param.to_json(param.default))).unwrap(), "{place}");
        }
    }
}

#[test]
fn a_parameter_that_is_added_in_front_changes_no_digest() {
    for entry in crate::systems::entries() {
        let info = entry.info;
        let params: Vec<ParamInfo> = [UNUSED].iter().chain(info.params).copied().collect();
        let more: &'static Entry = leak(Entry { info: leak(LabInfo { params: leak(params), ..*info }), ..*entry });
        let sets = info.params.iter().filter(|param| param.live).enumerate();
        let commands: Value = sets
            .map(|(turn, param)| {
                let at_us = 300_000 + 100_000 * turn;
                json!({"at_us": at_us, "do": "set", "key": param.key, "value": another(param)})
            })
            .collect();
        let open = |entry: &'static Entry| {
            let mut run = Run::of_entry(entry);
            run.set_commands(&commands).unwrap();
            run.open().unwrap()
        };
        let (mut plain, mut with): (Session, Session) = (open(entry), open(more));
        let change = with.would_change(&json!({"do": "set", "key": "unused", "value": 4}));
        assert_eq!(change, Ok(false), "{}", info.id);
        // A job on one machine runs out of events.
        while plain.time_us() < 2_000_000 && plain.step() {
            assert!(with.step());
            assert_eq!(plain.state_hash(), with.state_hash(), "{} from step {} on", info.id, plain.step_count());
        }
        assert!(plain.step_count() > 3 && plain.step() == with.step(), "{}", info.id);
    }
}

#[test]
fn a_display_option_changes_no_state() {
    let mut options = 0;
    for entry in crate::systems::entries() {
        for option in entry.info.params.iter().filter(|param| param.is_display_option) {
            let [on, off] = ["on", "off"].map(|value| {
                let mut run = Run::of_opening(entry).unwrap();
                run.set(option.key, value).unwrap();
                let mut session = run.open().unwrap();
                session.seek(3_000_000);
                (session.step_count(), session.state_hash())
            });
            assert_eq!(on, off, "{}: {}", entry.info.id, option.key);
            options += 1;
        }
    }
    assert!(options > 0);
}

#[test]
fn a_load_that_is_set_to_zero_stops_and_can_be_resumed() {
    for entry in crate::systems::entries() {
        let is_load = |param: &&ParamInfo| param.key.ends_with("-every-ms") && param.default.low > 0;
        for param in entry.info.params.iter().filter(|param| param.live && param.min == 0).filter(is_load) {
            let place = format!("{}: {}", entry.info.id, param.key);
            let steps = |values: [u64; 2]| {
                let mut session = Run::of_entry(entry).open().unwrap();
                for value in values {
                    session.apply(&json!({"do": "set", "key": param.key, "value": value})).unwrap();
                    let until_us = session.time_us() + 20_000 * param.default.low;
                    assert!(session.advance(until_us, 200_000), "{place}: time stands still at {value}");
                }
                session.step_count()
            };
            assert!(steps([0, param.default.low]) > steps([0, 0]) + 20, "{place}: the load does not resume");
        }
    }
}
