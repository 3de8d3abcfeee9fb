//! The bar above two runs side by side: the lab's guide, whose buttons act on both, and the difference in one sentence.

use leptos::prelude::*;
use session::contrast::{Contender, describe_difference};
use view::seconds;

use crate::playground::{Playground, use_playground};
use crate::reactive::Memo;

use super::guide::Guide;

/// The bar. It needs the first run as its context.
#[component]
pub fn ComparisonBar() -> impl IntoView {
    let first = use_playground();
    let difference = Memo::new(move |_| {
        let second = first.second()?;
        let start_us = first.comparison_start_us();
        if first.time_us.get() < start_us {
            return Some(format!("The runs are compared from {} on.", seconds(start_us)));
        }
        let contender = |run: Playground| {
            run.revision.track();
            let headlines = run.with_scene(|scene| scene.headlines.clone()).unwrap_or_default();
            let title = run.side_title().unwrap_or_default();
            run.read(|session| Contender::new(title, session, headlines))
        };
        let (left, right) = if first.is_second_shown_first() { (second, first) } else { (first, second) };
        Some(describe_difference(&contender(left), &contender(right)))
    });
    view! {
        <section class="stage-head comparison-bar" aria-label="Comparison">
            <Guide />
            <p class="difference"><b>"Difference now:"</b>" "{move || difference.get()}</p>
        </section>
    }
    .into_any()
}
