//! The copy of a tour or a scenario that goes into a link for readers.

use scenario::for_readers;
use serde_json::Value;
use tours::Plan;

const SECRET: &str = "Acme";

/// The words, the run and the times of each step.
fn steps_of(text: &str) -> Vec<String> {
    let tour = scenario::read_tour(catalog::catalog(), text).unwrap_or_else(|error| panic!("{text}\n{error}"));
    let plan = Plan::of(&tour).unwrap();
    let mut steps = Vec::new();
    for (step, stop) in tour.steps.iter().zip(&plan.stops) {
        steps.push(format!("{:?} {} {}..{}", step.words, stop.run.to_json(), stop.start_us, stop.end_us));
    }
    steps.extend(tour.scenario.iter().map(|scenario| format!("lines {:?}", scenario.lines())));
    steps
}

/// A tour's data without its notes, and with each system parsed.
fn data_of(text: &str) -> toml::Table {
    fn normalize(table: &mut toml::Table) {
        table.remove("notes");
        if let Some(system) = table.get_mut("system") {
            *system = toml::Value::Table(system.as_str().unwrap().parse().unwrap());
        }
    }

    let mut tour: toml::Table = text.parse().unwrap();
    normalize(&mut tour);
    for step in tour["step"].as_array_mut().unwrap() {
        normalize(step.as_table_mut().unwrap());
    }
    tour
}

#[test]
fn a_built_in_tour_loses_its_notes_and_nothing_else() {
    let mut with_notes = 0;
    for entry in catalog::catalog().tours {
        let text = entry.text().unwrap();
        let copy = for_readers(&format!("# {SECRET}\n{text}# {SECRET}")).unwrap();
        assert!(!copy.contains(SECRET) && !copy.contains("\nnotes ="), "{}", entry.id);
        assert_eq!(data_of(&copy), data_of(text), "{}", entry.id);
        with_notes += usize::from(text.contains("\nnotes ="));
    }
    assert!(with_notes > 0);
}

#[test]
fn a_tour_plays_the_same_without_the_comments_of_its_system() {
    let system = format!("# {SECRET}\n{}", include_str!("../../../../docs/examples/shop.toml"));
    let text = format!(
        "format = 7\nid = 'shop'\ntitle = 'Shop'\nsummary = 'A shop.'\nlab = 'own-system'\nsystem = '''\n{system}'''\n\
         [[step]]\nwords = 'Watch.'\nwait = {{ time = '300ms' }}\n"
    );
    let digest = |text: &str| {
        let tour = scenario::read_tour(catalog::catalog(), text).unwrap();
        let mut session = tour.run().open().unwrap();
        session.seek(300_000);
        session.state_hash()
    };

    let copy = for_readers(&text).unwrap();
    assert!(!copy.contains(SECRET));
    assert_eq!(digest(&copy), digest(&text));
}

#[test]
fn a_scenario_loses_its_comments_and_keeps_its_lines() {
    for (text, expected) in [
        (
            "# Acme\r\nraft: A, B, C # Acme\r\n\r\n// Acme\r\n- crash B # Acme: Acme\r\n  restart B: Order #7. # Acme\r\n",
            "\nraft: A, B, C\n\n\n- crash B\n  restart B: Order #7.\n",
        ),
        (
            "#1 Acme\nraft: #1, Node #2, C\ncrash #1 # Acme\n#9 Acme\ncrash Node #2 # Acme\nnote on C \"a # b\"",
            "\nraft: #1, Node #2, C\ncrash #1\n\ncrash Node #2\nnote on C \"a # b\"",
        ),
        ("raft: A, B, C\nlog A: 1 1\nlog B: # Acme\ncrash C", "raft: A, B, C\nlog A: 1 1\nlog B:\ncrash C"),
        (
            "---\n# Acme\ntitle: T # 1\n---\nsequenceDiagram %% Acme\nparticipant A # Acme; actor B\nloop\n\
             A->>B: 5 %% # 6; %% Acme; Acme\nend #Acme\n# Acme\nactor ->> B: a # b\n",
            "---\n\ntitle: T\n---\nsequenceDiagram\nparticipant A\nloop\n\
             A->>B: 5 %%\nend\n\nactor ->> B: a\n",
        ),
    ] {
        let copy = for_readers(text).unwrap();
        assert_eq!(copy, expected);
        assert_eq!(steps_of(&copy), steps_of(text), "{text}");
    }
}

#[test]
fn every_released_scenario_has_a_copy_that_differs_only_by_comments() {
    for line in include_str!("../../../../fixtures/released/scenarios.jsonl").lines() {
        let pin: Value = serde_json::from_str(line).unwrap();
        let text = lab::input::text::normalize(pin["text"].as_str().unwrap());
        let copy = for_readers(&format!("{text}\n# {SECRET}")).unwrap();
        assert!(!copy.contains(SECRET), "{text}");

        for (original, kept) in text.lines().zip(copy.lines()) {
            let removed = original.strip_prefix(kept).unwrap_or_else(|| panic!("{original} became {kept}")).trim();
            let is_comment = ["#", "//", "%%", "```"].iter().any(|start| removed.starts_with(start));
            assert!(removed.is_empty() || is_comment, "{original}");
        }
    }
}
