//! A scene's headline figures, each with its sparkline.

use leptos::prelude::*;
use render::draw::{self, HEADLINE_HEIGHT};
use render::output::svg;
use view::scene::Headline;

use crate::playground::use_playground;
use crate::reactive::Memo;

/// The width of a headline, in pixels.
const WIDTH: f64 = 170.0;

/// The headlines that the scene lists.
#[component]
pub fn Headlines() -> impl IntoView {
    let playground = use_playground();
    let count = Memo::new(move |_| playground.with_scene(|scene| scene.headlines.len()).unwrap_or(0));
    let headline = move |index: usize| {
        let describe = move |describe: fn(&Headline) -> String| {
            Memo::new(move |_| {
                let text = playground.with_scene(|scene| scene.headlines.get(index).map(describe)).flatten();
                text.unwrap_or_default()
            })
        };
        let markup = describe(|headline| svg::markup(&draw::headline(headline, WIDTH)));
        let name = describe(|it| {
            let before = it.before.as_ref().map(|before| format!(", was {before}")).unwrap_or_default();
            format!("{}: {}{before}{}", it.label, it.value, if it.warning { ", warning" } else { "" })
        });
        let before = describe(|it| it.before.as_ref().map(|before| format!("{before} → ")).unwrap_or_default());
        let (label, value) = (describe(|it| it.label.to_string()), describe(|it| it.value.clone()));
        let class = describe(|it| if it.warning { "warning".to_owned() } else { String::new() });
        // A small window shows the paragraph in place of the drawing.
        view! {
            <p class=move || class.get()><span>{move || label.get()}</span>" "<span class="value">{move || before.get()}<b>{move || value.get()}</b></span></p>
            <svg role="img" aria-label=move || name.get() viewBox=format!("0 0 {WIDTH} {HEADLINE_HEIGHT}") inner_html=move || markup.get()></svg>
        }
    };
    move || {
        (count.get() > 0)
            .then(|| view! { <div class="headlines">{(0..count.get()).map(headline).collect_view()}</div> })
    }
}
