//! The texts that the stage shows about a node, as far as a claim can name them.

use view::Stage;
use view::scene::GateState;

use super::vocabulary::stems;

#[derive(Clone, Debug, Default)]
pub(super) struct CardTexts {
    /// Labels, which may be empty, and values.
    rows: Vec<(String, String)>,
}

impl CardTexts {
    pub fn of(stage: &Stage, place: usize) -> Self {
        let Some(scene) = &stage.scene else { return Self::default() };
        let (mut rows, mut states) = (Vec::new(), Vec::new());
        if let Some(card) = scene.cards.iter().find(|card| card.node == place) {
            rows.extend(card.rows.iter().map(|row| (row.label.to_string(), row.value.clone())));
            states.extend(
                card.status.iter().map(|it| it.text.as_str()).chain(card.token.iter().map(|it| it.label.as_str())),
            );
        }
        // A caller with several breakers counts as its first.
        if let Some(gate) =
            scene.wires.iter().filter(|wire| wire.from == place || wire.to == place).find_map(|wire| wire.gate.as_ref())
        {
            let state = match gate.state {
                GateState::Closed => "closed",
                GateState::Open | GateState::AwaitingProbe => "open",
                GateState::HalfOpen => "half-open",
            };
            states.extend([state, &gate.text]);
        }
        rows.extend(states.into_iter().map(|state| (String::new(), state.to_owned())));
        rows.retain(|(_, value)| !value.is_empty());
        Self { rows }
    }

    /// Whether a value, or the label of one, begins with an item of a list.
    pub fn begins_with(&self, starts: &str) -> bool {
        let starts = starts.to_lowercase();
        let mut texts = self.rows.iter().flat_map(|(label, value)| [label.to_lowercase(), value.to_lowercase()]);
        texts.any(|text| starts.split('|').any(|start| text.starts_with(start)))
    }

    /// Whether some words begin a value, or are a whole row. A number alone could be any row's.
    pub fn shows(&self, words: &str) -> bool {
        let given = stems(words);
        let fits = |(label, value): &(String, String)| {
            stems(value).starts_with(&given) || stems(&format!("{label} {value}")) == given
        };
        given.iter().any(|word| word.contains(char::is_alphabetic)) && self.rows.iter().any(fits)
    }

    /// The texts in parentheses, for an error.
    pub fn describe(&self) -> String {
        let rows: Vec<_> =
            self.rows.iter().map(|(label, value)| format!("{label} {value}").trim().to_owned()).collect();
        if rows.is_empty() { String::new() } else { format!(" ({})", rows.join(", ")) }
    }
}
