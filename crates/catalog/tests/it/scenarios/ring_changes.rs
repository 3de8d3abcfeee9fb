//! A line is one change of a ring, however many servers it names.

use std::collections::BTreeMap;

use proptest::prelude::*;
use proptest::sample::Index;

use super::drawn::{Drawn, stills};
use super::stills::{draw, texts};
use super::{compile, errors, outcome};

const RING_SIZE: usize = 1_000;
const KEYS: usize = 10;

/// The servers of a ring, by position.
type Servers = BTreeMap<usize, String>;

/// Walks clockwise from a position to the first server.
fn owner(servers: &Servers, position: usize) -> &str {
    servers.range(position..).chain(servers).next().unwrap().1
}

#[derive(Clone, Copy, Debug)]
enum Verb {
    Add,
    Remove,
    Crash,
}

/// A story, with everything that an independent walk around the ring expects of it.
struct Walked {
    lines: Vec<String>,
    /// The number of each line that changes the ring, and the number of keys that it moves.
    changes: Vec<(u32, usize)>,
    keys: Vec<usize>,
    servers: Servers,
    free_positions: Vec<usize>,
}

impl Walked {
    fn new(positions: Vec<usize>, keys: Vec<usize>, server_count: usize) -> Self {
        let mut story =
            Self { lines: Vec::new(), changes: Vec::new(), keys, servers: Servers::new(), free_positions: positions };
        let places = story.add_servers(server_count);
        let names: Vec<&str> = story.servers.values().map(String::as_str).collect();
        let key_names: Vec<String> = (0..KEYS).map(|key| format!("key{key}")).collect();
        let key_places: Vec<String> =
            key_names.iter().zip(&story.keys).map(|(key, at)| format!("{key} at {at}")).collect();

        story.lines = vec![
            format!("hash-ring: {}", names.join(", ")),
            format!("ring size {RING_SIZE}"),
            format!("place {places}"),
            format!("keys {}", key_names.join(", ")),
            format!("place {}", key_places.join(", ")),
        ];
        story
    }

    /// Returns the new servers with their positions, as a line lists them.
    fn add_servers(&mut self, count: usize) -> String {
        let mut places = Vec::new();
        for _ in 0..count {
            let position = self.free_positions.pop().unwrap();
            self.servers.insert(position, format!("S{position}"));
            places.push(format!("S{position} at {position}"));
        }
        places.join(", ")
    }

    /// Takes servers off the ring, but never the last, and returns their names.
    fn take_servers(&mut self, choices: &[Index]) -> String {
        let mut names = Vec::new();
        for choice in choices.iter().take(self.servers.len() - 1) {
            let position = *self.servers.keys().nth(choice.index(self.servers.len())).unwrap();
            names.extend(self.servers.remove(&position));
        }
        names.join(", ")
    }

    fn change(&mut self, verb: Verb, choices: &[Index]) {
        let before = self.servers.clone();
        let (word, list) = match verb {
            Verb::Add => ("add", self.add_servers(choices.len())),
            Verb::Remove => ("remove", self.take_servers(choices)),
            Verb::Crash => ("crash", self.take_servers(choices)),
        };
        if list.is_empty() {
            return;
        }
        self.lines.push(format!("{word} {list}"));
        let number = self.lines.len() as u32;

        let mut moved = 0;
        for (key, &position) in self.keys.iter().enumerate() {
            let now = owner(&self.servers, position);
            let has_moved = owner(&before, position) != now;
            moved += usize::from(has_moved);
            let fate = if has_moved { format!("moved to {now}") } else { "stayed".to_owned() };
            self.lines.push(format!("expect key{key} {fate} and {now} owns key{key}"));
        }
        for name in self.servers.values() {
            let owned = self.keys.iter().filter(|&&position| owner(&self.servers, position) == name).count();
            self.lines.push(format!("expect {name} has {owned} keys"));
        }
        if moved > 0 && !matches!(verb, Verb::Add) {
            self.lines.push(format!("expect only {list}'s keys moved"));
        }
        self.lines.push(format!("expect {moved} keys moved and not {} keys moved", moved + 1));
        self.changes.push((number, moved));
    }
}

#[test]
fn every_count_owner_and_claim_equals_a_walk_around_the_ring_before_and_after_the_line() {
    let positions = prop::sample::subsequence(Vec::from_iter(0..RING_SIZE), 18).prop_shuffle();
    let keys = prop::collection::vec(0..RING_SIZE, KEYS);
    let verb = prop::sample::select(vec![Verb::Add, Verb::Remove, Verb::Crash]);
    let lines = prop::collection::vec((verb, prop::collection::vec(any::<Index>(), 1..=4)), 1..=3);

    super::properties::run(16, &(positions, keys, 2..=6_usize, lines), |(positions, keys, server_count, lines)| {
        let mut story = Walked::new(positions, keys, server_count);
        for (verb, choices) in &lines {
            story.change(*verb, choices);
        }
        let text = story.lines.join("\n");
        let report = scenario::check(catalog::catalog(), &text);
        let problems = super::messages(&report, |severity| severity != scenario::Severity::Warning);
        prop_assert!(problems.is_empty(), "{text}\n{problems:?}");

        for (still, &(line, moved)) in stills(report.tour.as_ref().unwrap()).iter().zip(&story.changes) {
            let count = format!("{moved} of {KEYS}");
            let told = &report.outcomes.iter().find(|it| it.line == line).unwrap().text;
            let expected = if moved == 0 { "No key changed owner".to_owned() } else { format!(" {count} keys moved") };
            prop_assert!(told.contains(&expected), "{text}\nline {line}: {told}");

            let mut session = still.play().unwrap();
            still.freeze(&mut session, None);
            let drawn = Drawn::of(&session);
            prop_assert!(moved == 0 || drawn.description.contains(&expected), "{text}\n{}", drawn.description);

            // The middle of the ring names a few keys, counts more, and stays empty if an arrow crosses it.
            let named = drawn.texts.iter().filter(|text| text.ends_with(" moved")).count();
            let is_counted = if drawn.has("keys moved") { drawn.has(&count) } else { named == moved || named == 0 };
            prop_assert!(is_counted && (moved == 0 || !drawn.has("no key")), "{text}\nline {line}: {:?}", drawn.texts);
        }
        Ok(())
    });
}

#[test]
fn a_key_that_the_first_of_two_new_servers_takes_has_moved() {
    let text = "hash-ring: Oak, Elm\nring size 100\nplace Oak at 20, Elm at 60\nkeys cpu\nplace cpu at 5\n\
                add Fir at 10, Yew at 70\nexpect 1 key moved\nexpect cpu moved to Fir";
    compile(text);
    assert_eq!(outcome(text, 6), "Fir joins at 10. Yew joins at 70. 1 of 1 key moved from Oak to Fir");
}

#[test]
fn a_claim_about_one_of_two_departed_servers_is_false() {
    for line in ["remove H2, H3", "crash H2, H3", "remove H2, then remove H3"] {
        let story = format!("hash-ring: H1, H2, H3, H4, H5\nkeys 100\n{line}\n");
        compile(&format!("{story}expect only H2, H3's keys moved"));
        let found = errors(&format!("{story}expect only H3's keys moved"));
        assert!(found[0].contains("from H2"), "{found:?}");
    }
}

#[test]
fn a_line_that_moves_nothing_does_not_inherit_an_earlier_count() {
    let story = "hash-ring: A, B, C\nset cache = off\nkeys 100\nadd D\n";
    compile(&format!("{story}look up k1\nwait 1s\nexpect over 5 keys moved"));
    compile(&format!("{story}crash A\nexpect no keys moved"));
    assert!(!texts(&draw(&format!("{story}crash A"), None)).contains(&"keys moved"));
}

#[test]
fn the_still_of_a_needless_move_counts_the_keys_after_the_change() {
    for line in ["crash H3", "add H6"] {
        let text = format!("hash-ring modulo-called-consistent: H1, H2, H3, H4, H5\nkeys 100\n{line}");
        let svg = draw(&text, None);
        let count = texts(&svg).into_iter().find(|text| text.ends_with(" of 100")).unwrap();
        assert!(outcome(&text, 3).contains(&format!("{count} keys moved")), "{count}");
        compile(&format!("{text}\nexpect over 70% of keys moved"));
    }
}

#[test]
fn servers_without_given_names_have_lifelines_of_their_own() {
    for (story, expected) in [
        ("hash-ring: A, B\nadd 2 servers", "A B n3 n4"),
        ("hash-ring: 2\nadd C, D, E, then remove n1, n2", "n1 n2 C D E"),
    ] {
        let tour = compile(&story.replace('\n', "\nshow sequence\n"));
        let diagram = &tour.steps[0].reveal.sequence.as_ref().unwrap().diagram;
        let names: Vec<&str> = diagram.lifelines.iter().map(|it| it.name.as_str()).collect();
        assert_eq!(names.join(" "), expected);
        assert!(!format!("{:?}", diagram.rows).contains("Add a server"), "{story}");
    }
}
