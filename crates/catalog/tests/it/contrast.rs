//! Deriving the second of two runs that are shown side by side.

use lab::InputError;
use lab::command::NamedCommand;
use session::{Contrast, Run};

/// Five Raft servers, of which n5 crashes.
fn first() -> Run {
    let mut session = Run::of_lab(catalog::catalog(), "raft-election").unwrap().open().unwrap();
    session.execute(&NamedCommand::Crash("n5".into())).unwrap();
    Run { end: None, ..session.run() }
}

fn second(text: &str) -> Result<(Contrast, Run), InputError> {
    let first = first();
    let contrast = Contrast::parse(text, first.entry.info)?;
    let second = contrast.derive(catalog::catalog(), &first)?;
    Ok((contrast, second))
}

#[test]
fn another_variant_keeps_the_seed_and_the_commands() {
    let first = first();
    let variant = &first.entry.info.variants[1];
    let (contrast, second) = second(variant.id).unwrap();
    assert_eq!((second.variant.id, second.seed, &second.commands), (variant.id, first.seed, &first.commands));
    assert_eq!([contrast.label(&first), contrast.label(&second)], [first.variant.title, variant.title]);
}

#[test]
fn other_settings_label_both_runs_by_their_values() {
    let (contrast, second) = second("set.nodes:7").unwrap();
    assert_eq!([contrast.label(&first()), contrast.label(&second)], ["Servers 5", "Servers 7"]);
}

#[test]
fn a_contrast_that_cannot_be_derived_is_refused() {
    let error = |text| second(text).map(drop).unwrap_err().to_string();
    assert_eq!(error("set.nodes:7,loss"), "compare: is a variant or set.KEY:VALUE[,…], not \"loss\"");
    assert!(error("no-such-variant").starts_with("compare"));
    assert!(error("set.color:1").starts_with("set.color: is not a parameter"));
    assert!(error("set.nodes:3").contains("there is no node \"n5\""));
}
