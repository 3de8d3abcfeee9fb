//! Generates `llms.txt`, from which an assistant writes scenarios, and plays its examples.

use std::fmt::{self, Write};
use std::fs;

use figures::author::list::{describe_setting, describe_variant, scenario_words};
use lab::info::LabInfo;

use super::markdown::blocks;
use super::{assert_file, root};

const INTRODUCTION: &str = "\
# netsplit

> netsplit runs distributed algorithms on a deterministic simulator, and draws what happens. A scenario is a story in plain
> lines, which becomes an animated figure. This file has the whole language, and then each lab's words with an example.

To write a scenario:

1. Choose a lab from the last part of this file, and start from its story.
2. Save your text as `story.netsplit`, and run `npx netsplit check story.netsplit`. The Rust program needs no `npx`.
3. Fix each error and warning. Then read what happened at each line: captions are not checked, so state the story's point with `expect`.

`npx netsplit list LAB` prints one lab's words, and `npx netsplit render story.netsplit -o story.netsplit.svg` draws the figure.
In Markdown, a scenario goes into a fence whose language is `netsplit`.
";

const REFERENCE: &str = "docs/SCENARIOS.md";
/// The sections of the reference that are not about writing the text.
const LEFT_OUT: [&str; 3] = ["Make your own", "Playing", "Lines of particular labs"];
/// The sections of other pages that belong to the language, as (page, heading, new heading).
const OTHER_SECTIONS: [(&str, &str, &str); 5] = [
    ("docs/SITES.md", "In a scenario", "Sites"),
    ("docs/labs/clocks.md", "Exercises", "Clock exercises"),
    ("docs/labs/clocks.md", "Version vectors", "Version vectors"),
    ("docs/labs/hash-ring.md", "In a scenario", "The hash ring"),
    ("docs/labs/chord.md", "In a scenario", "Chord and the classic elections"),
];

/// The second-level sections of a page, each as its heading and its text.
fn sections(page: &str) -> Vec<(String, String)> {
    let text = fs::read_to_string(root().join(page)).unwrap();
    let split = |section: &str| section.split_once('\n').map(|(heading, body)| (heading.to_owned(), body.to_owned()));
    text.split("\n## ").skip(1).filter_map(split).collect()
}

/// Markdown without its pictures and the targets of its links, which lead nowhere from this file.
fn without_links(markdown: &str) -> String {
    let mut text = String::new();
    for mut line in markdown.trim().lines().filter(|line| !line.starts_with("![") && !line.starts_with("<!--")) {
        while let Some((before, after)) = line.split_once("](") {
            let (prose, label) = before.rsplit_once('[').expect("a link has a label");
            text += prose;
            text += label;
            line = after.split_once(')').expect("a link has a target").1;
        }
        text += line;
        text += "\n";
    }
    text.replace("\n\n\n", "\n\n")
}

fn write_lab(text: &mut String, lab: &LabInfo) -> fmt::Result {
    writeln!(text, "\n## {}\n\n{}. {}", lab.id, lab.title.trim_end_matches(['.', '?']), lab.listing.summary)?;
    if !lab.listing.aliases.is_empty() {
        writeln!(text, "Also called {}.", lab.listing.aliases.join(", "))?;
    }
    if let Some(story) = catalog::starter_story(lab.id) {
        writeln!(text, "\n```netsplit\n{story}```")?;
    }

    writeln!(text)?;
    for (heading, lines) in scenario_words(catalog::catalog(), catalog::LAB_TEXTS, lab.id).unwrap() {
        // A line may have commas of its own.
        writeln!(text, "- {heading}: {}", lines.join(" · "))?;
    }
    writeln!(text, "- Variants:")?;
    for (id, summary) in lab.variants.iter().map(|variant| describe_variant(lab, variant)) {
        writeln!(text, "  - {id}: {summary}")?;
    }
    writeln!(text, "- Settings, with their defaults:")?;
    for (setting, values) in lab.params.iter().map(describe_setting) {
        writeln!(text, "  - {setting}: {values}")?;
    }
    Ok(())
}

fn generate() -> Result<String, fmt::Error> {
    let mut text = format!("{INTRODUCTION}\n# The language\n");
    for (heading, body) in sections(REFERENCE).iter().filter(|(heading, _)| !LEFT_OUT.contains(&heading.as_str())) {
        write!(text, "\n## {heading}\n\n{}", without_links(body))?;
    }
    for (page, heading, new_heading) in OTHER_SECTIONS {
        let section = sections(page).into_iter().find(|(found, _)| found == heading);
        let (_, body) = section.unwrap_or_else(|| panic!("{page} has no section {heading}"));
        write!(text, "\n## {new_heading}\n\n{}", without_links(&body))?;
    }

    text += "\n# The labs\n\nEvery lab also takes the common lines above. In a claim, X stands for a node and N for an amount.\n";
    // A scenario cannot carry a script.
    for lab in catalog::catalog().iter().filter(|lab| !catalog::runs_scripts(lab)) {
        write_lab(&mut text, lab.entry().unwrap().info)?;
    }
    Ok(text)
}

#[test]
fn the_file_for_assistants_is_current() {
    assert_file("llms.txt", &generate().unwrap());
}

#[test]
fn every_example_for_assistants_plays_without_a_warning() {
    let text = generate().unwrap();
    let stories: Vec<_> = blocks(&text).into_iter().filter(|block| block.language == "netsplit").collect();
    assert!(stories.len() > catalog::catalog().labs.len(), "found only {} examples", stories.len());

    for story in stories {
        let report = scenario::check(catalog::catalog(), story.code);
        assert!(report.tour.is_some() && report.diagnostics.is_empty(), "{}{:?}", story.code, report.diagnostics);
    }
}
