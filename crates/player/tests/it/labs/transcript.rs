//! Plays a lab's guide and then ten seeded moves, and writes down what the screen says after each. docs/TESTING.md has the
//! command.

use std::fmt::Write as _;
use std::path::Path;

use lab::Entry;
use view::scene::Scene;

use super::moves::Moves;
use super::{entries, entry};
use crate::page::Page;

/// The time for which a reader watches the result of a move.
const WATCH_MS: f64 = 6_000.0;
/// The longest that a reader waits for the guide's next step.
const GUIDE_STEP_MS: f64 = 20_000.0;

/// The faults that [`Moves`] can repair.
const FAULTS: [&str; 6] = ["crash", "crash", "pause", "cut", "isolate", "partition"];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum MoveKind {
    Fault,
    Repair,
    /// A drag, a setting or a request.
    Other,
}

/// Each kind makes up about a third of the moves, and every repair comes after a fault.
const PLAN: [MoveKind; 10] = {
    use MoveKind::{Fault, Other, Repair};
    [Fault, Other, Fault, Repair, Other, Repair, Other, Fault, Repair, Other]
};

struct Transcript {
    text: String,
    kinds: Vec<MoveKind>,
}

fn record(entry: &'static Entry, seed: u8) -> Transcript {
    let mut page = Page::of_lab(entry);
    page.frame_ms = 100.0;
    page.wait(4_000);

    let mut text =
        format!("# {}: {}, seed {seed}\n\n## First screen\n{}", entry.info.id, entry.info.title, screen(&page));
    follow_guide(&mut page, &mut text);

    let mut moves = Moves::new(seed);
    let mut kinds = Vec::new();
    for planned in PLAN {
        // A lab may heal by itself, or have no node that a fault can hit.
        let mut fallbacks = [planned, MoveKind::Other, MoveKind::Fault].into_iter();
        let Some((kind, command)) = fallbacks.find_map(|kind| Some((kind, make(kind, &mut moves, &mut page)?))) else {
            continue;
        };
        kinds.push(kind);

        page.play().watch(WATCH_MS, |_| false);
        write!(text, "\n## Move {} ({kind:?}): {command}\n{}", kinds.len(), screen(&page)).unwrap();
    }
    Transcript { text, kinds }
}

fn follow_guide(page: &mut Page, text: &mut String) {
    for _ in 0..2 * page.session().goal().count {
        let goal = page.session().goal();
        let is_last_step = goal.done.len() + 1 >= goal.count;
        if page.press() {
            writeln!(text, "\nThe guide says \"{}\" The reader presses its button.", goal.title).unwrap();
        } else if is_last_step {
            break;
        }

        page.play().watch(GUIDE_STEP_MS, |page| page.session().goal().done.len() > goal.done.len());
        page.watch(WATCH_MS / 2.0, |_| false);
        if is_last_step {
            break;
        }
    }
    write!(text, "\n## After the guide\n{}", screen(page)).unwrap();
}

/// Makes a move, and returns it as text.
fn make(kind: MoveKind, moves: &mut Moves, page: &mut Page) -> Option<String> {
    let choices = match kind {
        MoveKind::Fault => FAULTS.to_vec(),
        MoveKind::Repair => vec!["repair"],
        MoveKind::Other => Moves::own_kinds(page).into_iter().chain(["drag"]).collect(),
    };
    (0..10).find_map(|_| {
        let choice = choices[moves.below(choices.len())];
        moves.make(page, choice)
    })
}

/// The caption, the status, the meters and the picture.
fn screen(page: &Page) -> String {
    let stage = page.stage();
    let caption = page.caption();
    let mut lines = vec![format!("Caption: {} / {}", caption.title, caption.text)];
    lines.extend(page.run().status().map(|status| format!("Status ({:?}): {}", status.severity, status.brief)));

    for headline in stage.scene.iter().flat_map(|scene| &scene.headlines) {
        let before = headline.before.as_ref().map(|value| format!(", from {value}")).unwrap_or_default();
        let color = if headline.warning { " (red)" } else { "" };
        lines.push(format!("Meter{color}: {} {}{before}", headline.label, headline.value));
    }

    for index in stage.shown_nodes() {
        lines.push(format!("Node {}: {}", stage.nodes[index].id, stage.spoken_by_name(index)));
    }
    let cut = stage.links.iter().filter(|link| !link.up());
    let cut: Vec<String> = cut.map(|link| format!("{} – {}", stage.name(link.a), stage.name(link.b))).collect();
    if !cut.is_empty() {
        lines.push(format!("Cut links: {}", cut.join(", ")));
    }

    let diagram = page.run().layout().and_then(|layout| layout.custom.as_ref());
    // The page does not draw the callout, and the meters are listed above.
    let drawn = stage.scene.as_ref().map(|scene| Scene { callout: None, headlines: Vec::new(), ..Scene::clone(scene) });
    let parts = drawn.iter().flat_map(Scene::spoken).chain(diagram.map(|it| it.description.clone()));
    lines.extend(parts.map(|part| format!("Picture: {part}")));
    lines.iter().map(|line| format!("- {line}\n")).collect()
}

/// With `NETSPLIT_TRANSCRIPTS`, it writes the transcript of each selected lab into that folder.
#[test]
fn a_transcript_has_the_screen_after_each_of_ten_moves() {
    let transcript = record(entry("failover"), 1);
    assert_eq!(transcript.kinds, PLAN);
    assert_eq!(transcript.text.matches("\n- Caption: ").count(), PLAN.len() + 2);
    assert!(transcript.text.contains("The reader presses its button."));

    let Some(folder) = std::env::var_os("NETSPLIT_TRANSCRIPTS") else { return };
    let seed = std::env::var("NETSPLIT_SEED").map_or(0, |text| text.parse().expect("a seed from 0 to 255"));
    std::fs::create_dir_all(&folder).unwrap();
    for entry in entries() {
        let file = Path::new(&folder).join(entry.info.id).with_extension("md");
        std::fs::write(file, record(entry, seed).text).unwrap();
    }
}
