//! A stage in words, for the description of an exported picture.

use crate::stage::{Link, Stage};

/// Describes a stage in words.
#[must_use]
pub fn describe(stage: &Stage) -> String {
    let mut parts: Vec<String> = stage.scene.iter().flat_map(|scene| scene.spoken()).collect();
    parts.extend(stage.shown_nodes().map(|index| stage.spoken_node(index)));

    let name = |node: usize| stage.stack(node).map_or(stage.nodes[node].short_name(), |stack| &stack.name);
    let ends = |link: &Link| (name(link.a), name(link.b));
    for link in &stage.links {
        let (a, b) = ends(link);
        match (link.forward, link.backward) {
            (true, true) => {}
            (false, false) => parts.push(format!("link {a}–{b} cut")),
            (false, true) => parts.push(format!("link {a}→{b} cut")),
            (true, false) => parts.push(format!("link {b}→{a} cut")),
        }
        if link.held {
            parts.push(format!("link {a}–{b} held"));
        }
    }

    parts.push(match stage.messages.len() {
        0 => "no message under way".to_owned(),
        1 => "1 message under way".to_owned(),
        count => format!("{count} messages under way"),
    });
    parts.join("; ")
}
