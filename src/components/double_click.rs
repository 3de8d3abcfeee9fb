//! Detects a double click of which both clicks hit the same element.

use leptos::ev::MouseEvent;

use crate::reactive::StoredValue;

/// The longest time between the clicks of a double click, in ms.
const INTERVAL_MAX_MS: f64 = 2_000.0;

/// A tap on a menu that closes and a quick tap on the element beneath it also make a `dblclick`. This tells the two apart.
#[derive(Clone, Copy)]
pub struct DoubleClick {
    first_click_ms: StoredValue<f64>,
}

impl DoubleClick {
    pub fn new() -> Self {
        Self { first_click_ms: StoredValue::new(f64::NEG_INFINITY) }
    }

    /// Records a `click` on the element.
    pub fn record(self, event: &MouseEvent) {
        if event.detail() == 1 {
            self.first_click_ms.set_value(event.time_stamp());
        }
    }

    /// Whether the first click of this `dblclick` was on the element too.
    pub fn began_here(self, event: &MouseEvent) -> bool {
        event.time_stamp() - self.first_click_ms.get_value() < INTERVAL_MAX_MS
    }
}
