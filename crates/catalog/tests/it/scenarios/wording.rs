//! The set-up line `wording`.

use figures::animation::{self, Options, Storyboard};
use proptest::prelude::*;
use proptest::sample::select;
use tours::Plan;

use super::drawn::{Drawn, problems, steps, stills};
use super::{captions, compile, digest, errors, fixed, properties, warnings};

const FAILOVER: &str = "set mode = async\nsplit A, Ann | B, C, Monitor\nwait for B is primary\nAnn writes x=1 to A";

fn failover(wordings: &str) -> String {
    format!("single-leader: A, B, C\nclients Ann\n{wordings}\n{FAILOVER}")
}

fn last(text: &str) -> Drawn {
    steps(text).pop().unwrap()
}

fn animated(text: &str) -> String {
    let tour = compile(text);
    let storyboard = Storyboard::of_steps(&tour, &Plan::of(&tour).unwrap(), None).unwrap();
    let options = Options { theme: None, width: None, height: None, view: None };
    animation::draw(&storyboard, "", options).unwrap().svg
}

#[test]
fn a_wording_reaches_the_picture_its_description_and_generated_captions() {
    let text = failover(r#"wording "primary" = "master""#);
    let drawn = last(&text);

    assert!(drawn.has("master") && drawn.has("Master"), "{:?}", drawn.texts);
    assert!(drawn.description.contains("Role: master"), "{}", drawn.description);
    assert!(captions(&text)[1].contains("B is master"), "{:?}", captions(&text));
    assert!(!animated(&text).to_lowercase().contains("primary"));
    assert!(animated(&failover("")).contains("primary"));
    assert_eq!(digest(&text), digest(&failover("")));
}

#[test]
fn nothing_is_replaced_twice() {
    let roles = |wordings: &str| {
        let description = last(&failover(wordings)).description;
        let of_node = |name| description.split("; ").find(|part| part.starts_with(name)).unwrap().to_owned();
        [of_node("B,"), of_node("C,")]
    };

    let [b, c] = roles(r#"wording "primary" = "replica", "replica" = "primary""#);
    assert!(b.starts_with("B, replica,") && b.contains("Role: replica"), "{b}");
    assert!(c.starts_with("C, primary,") && c.contains("Role: primary"), "{c}");

    let [_, c] = roles(r#"wording "replica" = "read replica""#);
    assert!(c.starts_with("C, read replica,") && !c.contains("read read"), "{c}");
}

#[test]
fn the_authors_captions_notes_names_and_values_stay() {
    let text = "single-leader: Primary, old primary, C\nwording primary = master\nwrite k=primary: The primary has it.\n\
                note on C \"no primary\"\ncrash old primary";
    let drawn = last(text);

    for own in ["Primary", "old primary", "no primary", "primary"] {
        assert!(drawn.has(own), "{own}: {:?}", drawn.texts);
    }
    assert!(drawn.has("master") && drawn.has("Master"), "{:?}", drawn.texts);
    let captions = captions(text);
    assert!(captions[0] == "The primary has it." && captions[1].starts_with("old primary "), "{captions:?}");

    let clocks = last("clocks: A, B\nwording \"send\" = \"tx\"\nA does \"send mail\"\nA -> B: m1");
    assert!(clocks.has("send mail") && clocks.has("tx m1"), "{:?}", clocks.texts);
}

#[test]
fn the_renderers_own_words_are_covered() {
    for (story, old) in [
        ("raft: A, B, C\n@\nisolate A", "Minority"),
        ("raft: A, B, C\n@\ncrash A", "Crashed"),
        ("raft-log: A, B, C\n@\nwrite x=1", "committed"),
        ("hash-ring: A, B, C\n@\nlook up k", "belongs to"),
        ("hash-ring: A, B, C\n@\nadd D", "keys moved"),
        ("chord: 1, 4, 9\n@\n1 looks up key 7", "Fingers"),
        ("clocks: A, B\n@\nA does a\ncrash A", "crashes"),
    ] {
        let has = |drawn: &Drawn, word: &str| drawn.texts.iter().any(|text| text.contains(word));
        assert!(has(&last(&story.replace('@', "")), old), "{story}");

        let drawn = last(&story.replace('@', &format!("wording \"{old}\" = \"Ω\"")));
        assert!(has(&drawn, "Ω") && !has(&drawn, old), "{story}: {:?}", drawn.texts);
        assert!(!drawn.description.contains(old), "{story}: {}", drawn.description);
    }
}

/// Each starter story is drawn again with a wording for each of its words.
#[test]
fn every_word_of_every_starter_story_can_be_replaced() {
    // Quoted text is data, and so are compounds such as `x=on`.
    let words = |drawn: &Drawn| -> Vec<String> {
        let unquoted = drawn.texts.iter().flat_map(|text| text.split(['“', '”']).step_by(2));
        let words = unquoted.flat_map(|text| text.split([' ', ',', ':', '(', ')']));
        words
            .filter(|word| word.len() > 2 && word.chars().all(|it| it.is_ascii_alphabetic()))
            .map(str::to_owned)
            .collect()
    };

    let mut left = Vec::new();
    for entry in crate::selection::entries() {
        let Some(story) = catalog::starter_story(entry.info.id) else { continue };
        for mut still in stills(&compile(&super::drawn::plain_stage(story))) {
            let before = words(&Drawn::of(&still.play().unwrap()));
            still.reveal.wording.phrases = before.iter().map(|word| (word.clone(), "ø".to_owned())).collect();
            let after = words(&Drawn::of(&still.play().unwrap()));

            // The story's names, keys and values are in its statements.
            let statements = story.lines().map(|line| line.split(": ").next().unwrap());
            let names = still.run.custom_names.pairs().iter().map(|(_, name)| name.as_str());
            let own: Vec<&str> = statements.chain(names).flat_map(|text| text.split([' ', '=', ':', ','])).collect();
            let is_left = |word: &&String| before.contains(word) && !own.contains(&word.as_str());
            left.extend(after.iter().filter(is_left).map(|word| format!("{}: {word}", entry.info.id)));
        }
    }
    left.dedup();
    assert!(left.is_empty(), "{left:#?}");
}

#[test]
fn a_message_that_has_arrived_by_the_end_of_its_step_counts_as_drawn() {
    let text = "quorum: A, B, C\nwording \"version?\" = \"latest?\"\nwrite x=1";

    assert!(!last(text).has("latest?"));
    assert!(animated(text).contains(">latest?<"));
}

#[test]
fn a_wording_that_never_applies_suggests_the_nearest_words() {
    let text = failover(r#"wording "primery" = "master""#);
    let found = errors(&text);
    assert!(
        found[0].starts_with(r#"line 3: this story never draws "primery"; did you mean "primary"? It draws: "#),
        "{found:?}"
    );
    assert_eq!(fixed(&text), failover(r#"wording "primary" = "master""#));

    for (wordings, part) in [
        (r#"wording "Crashed" = "Down""#, "never draws \"Crashed\""),
        (r#"wording "Last stored" = "Acked""#, "did you mean \"Last saved\"?"),
        (r#"wording "Ann" = "Anna""#, "your own text"),
        (r#"wording "Last" = "a", "Last saved" = "b""#, "within a longer wording"),
    ] {
        let found = errors(&failover(wordings));
        assert!(found.len() == 1 && found[0].contains(part), "{wordings}: {found:?}");
    }
}

#[test]
fn a_malformed_wording_is_an_error() {
    let long = format!("wording primary = \"{}\"", "字".repeat(61));
    for (line, part) in [
        ("wording", "looks like"),
        ("wording primary master", "looks like"),
        ("wording primary = old master", "looks like"),
        ("wording primary = master,", "looks like"),
        ("wording primary = =", "looks like"),
        ("wording \"primary = master", "double quote"),
        ("wording primary = \"\"", "on both sides"),
        ("wording primary = a, primary = b", "already has a wording"),
        (&long, "at most 60 characters"),
    ] {
        let found = errors(&failover(line));
        assert!(found[0].starts_with("line 3: ") && found[0].contains(part), "{line}: {found:?}");
    }

    let late = warnings(&format!("{}\nwording primary = master", failover("")));
    assert!(late.iter().any(|warning| warning.contains("holds from the start")), "{late:?}");
    compile("raft: wording, B, C\nwording crashes");
}

#[test]
fn words_in_any_script_stay_text_and_overlap_nothing() {
    for new in
        ["<b>&amp;</b>", "Nœud maître élu", "主节点，可写", "השרת הראשי", "الخادم الرئيسي", "Haupt- und Schreibserver"]
    {
        for story in [
            failover(&format!("wording \"primary\" = \"{new}\", \"Last saved\" = \"{new}\"")),
            format!("raft: A, B, C\nwording \"Majority\" = \"{new}\"\nisolate A"),
            format!("hash-ring: A, B, C\nwording \"keys moved\" = \"{new}\"\nadd D"),
            format!("clocks: A, B\nwording \"recv\" = \"{new}\"\nA -> B: m1"),
        ] {
            assert_eq!(problems(&story), [""; 0], "{story}");
            assert!(last(&story).texts.join(" ").contains(new), "{story}: {:?}", last(&story).texts);
        }
    }

    let svg = animated(&failover("wording primary = \"<b>&amp;</b>\""));
    assert!(svg.contains("&lt;b&gt;&amp;amp;&lt;/b&gt;") && !svg.contains("<b>"));
}

#[test]
fn any_quoted_text_is_read_as_it_was_written() {
    let pieces = select(vec!["a", "É", "主", "，", "א", ": ", " # ", ", ", " = ", "->", "’", "<", "then", ".", " "]);
    properties::run(40, &prop::collection::vec(pieces, 1..6), |pieces| {
        let new = format!("x{}x", pieces.concat());
        let tour = compile(&format!("raft: A, B, C\nwording \"term\" = \"{new}\"\nwait 1s"));
        prop_assert_eq!(&tour.steps[0].reveal.wording.phrases, &[("term".to_owned(), new)]);
        Ok(())
    });
}

#[test]
fn a_wording_for_a_whole_write_reaches_the_picture_and_the_caption() {
    for (lab, write) in [("raft-log", "C=old"), ("raft", "v=3"), ("quorum", "cart=7"), ("single-leader", "x=tea")] {
        let text = format!("{lab}: A, B, D\nclients Ann\nwording \"{write}\" = \"SET\"\nAnn writes {write}");
        let (texts, caption) = (last(&text).texts.join("|"), &captions(&text)[0]);

        assert!(texts.contains("SET") && !texts.contains(write), "{lab}: {texts}");
        assert!(caption.contains("SET") && !caption.contains(write), "{lab}: {caption}");
    }
}

#[test]
fn a_wording_for_a_value_alone_is_an_error() {
    let found = errors("raft-log: A, B, C\nwording old = new\nwrite k=old");
    assert!(found[0].contains("your own text"), "{found:?}");
}

#[test]
fn a_heading_counts_as_drawn_at_any_size() {
    let text = "quorum: Node 0, Node 1, Node 2, Node 3, Node 4\n\
                wording \"Majority\" = \"Primary Component\", \"Minority\" = \"non-Primary\"\n\
                split Node 0, Node 1, Node 2 | Node 3, Node 4\nheal";
    let drawn = &steps(text)[0];

    assert!(drawn.has("Primary Component") && drawn.has("non-Primary"), "{:?}", drawn.texts);
}

#[test]
fn a_similar_word_is_no_automatic_fix() {
    let story = |wordings| format!("quorum: A, B, C\nwording {wordings}\nsplit A | B | C");

    let found = errors(&story("Majority = big, Minority = small"));
    assert!(found[0].contains("never draws") && !found[0].contains("mean \"Minority"), "{found:?}");
    let report = scenario::check(catalog::catalog(), &story("Majority = big"));
    assert!(report.diagnostics[0].fix.is_none(), "{:?}", report.diagnostics);
    assert_eq!(fixed(&story("Minortiy = small")), story("\"Minority\" = small"));
}

#[test]
fn a_status_keeps_all_words_before_its_colon() {
    let drawn = &steps(
        "raft\nsite DC1: a1\nsite DC2: a2\nsite DC3: a3\nwording \"Isolated\" = \"No quorum\"\nelect a2\nisolate DC2\n\
         wait for new leader\nsay: Later.",
    )[2];

    assert!(drawn.texts.iter().any(|text| text.starts_with("No quorum")) && !drawn.has("No"), "{:?}", drawn.texts);
}

#[test]
fn the_reason_for_siblings_has_the_authors_names() {
    let report = scenario::check(catalog::catalog(), "version-vectors: C2, C1, A\nC1 put A x 1\nC2 put A x 2");
    let outcomes = format!("{:?}", report.outcomes);

    assert!(outcomes.contains("2 is A’s write 2") && !outcomes.contains("Carol"), "{outcomes}");
}
