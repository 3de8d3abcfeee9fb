//! The trail of the order in focus: its steps above their compensations, numbered in the order in which they ran.

use lab::prelude::*;

use super::{OrderView, order_hue};
use crate::saga::words::STEP_WORDS;

/// `steps` are in the order of the route.
pub(super) fn trail(order: Option<OrderView>, steps: [u32; 3]) -> BoardPart {
    let mut rows = [(); 2].map(|()| vec![Cell::default().state(CellState::Hollow); steps.len()]);
    if let Some(order) = order {
        let [forward, back] = &mut rows;
        let (mut number, mut compensations) = (0, Vec::new());
        for (column, step) in steps.into_iter().enumerate() {
            let (history, words) = (order.history.steps[step as usize - 1], STEP_WORDS[step as usize - 1]);
            if order.declined_by() == Some(step) {
                number += 1;
                forward[column] = Cell::new(format!("{number}. declined"), None).state(CellState::AtRisk);
            } else if history.work.executed > 0 {
                number += 1;
                forward[column] = Cell::new(format!("{number}. {}", words.done), order_hue(order.id));
                compensations.extend(history.compensated.map(|at| (at.step, column, words.undone)));
            }
        }
        compensations.sort_unstable();
        for (number, (_, column, undone)) in (number + 1..).zip(compensations) {
            back[column] = Cell::new(format!("{number}. {undone}"), None);
        }
    }

    let strip = |(label, cells): (&str, _)| Strip { label: label.into(), cells, ..Strip::default() };
    let rows = ["Do", "Undo"].into_iter().zip(rows).map(strip).collect();
    let strips = Strips { columns: steps.len(), chars: 11, label_chars: 4, rows, ..Strips::default() };
    BoardPart::new("Saga steps", Content::Strips(strips))
}
