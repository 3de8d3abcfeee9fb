//! What the lab counts and measures; where two runs stand side by side, of both.

use lab::runtime::state::Figure;
use leptos::prelude::*;
use view::lens::LensKind;
use view::seconds;

use crate::playground::{Event, Playground, use_playground};
use crate::reactive::Memo;

use super::Frame;

/// The lab's numbers.
#[component]
pub fn Metrics() -> impl IntoView {
    let playground = use_playground();
    let figures = Memo::new(move |_| (playground.figures(), playground.second().map(Playground::figures)));
    let start_us = Memo::new(move |_| playground.comparison_start_us());
    let period = move || match start_us.get() {
        0 => "Whole run".to_owned(),
        start_us => format!("Since {}", seconds(start_us)),
    };
    let period_note = move || {
        (start_us.get() > 0).then(|| {
            view! {
                <p>"These begin at your latest change of the setting. Percentiles and shares need the whole run."</p>
                <button on:click=move |_| playground.send(Event::CompareWholeRuns)>"Compare from the start"</button>
            }
        })
    };
    let heads = Memo::new(move |_| Some([playground.side_label()?, playground.second()?.side_label()?]));
    let head = move || {
        heads.get().map(|[first, second]| {
            view! {
                <thead>
                    <tr>
                        <th scope="col">{period}</th>
                        <th scope="col">{first}</th>
                        <th scope="col">{second}</th>
                        <th scope="col">"Ratio"</th>
                    </tr>
                </thead>
            }
        })
    };
    let rows = move || {
        let (figures, others) = figures.get();
        let row = |(place, figure): (usize, Figure)| {
            let other = others.as_ref().and_then(|others| others.get(place));
            let differs = other.is_some_and(|other| *other != figure);
            let other = other.map(|other| {
                view! {
                    <td>{other.text.clone()}</td>
                    <td>{if differs { ratio(figure.value, other.value) } else { "equal".to_owned() }}</td>
                }
            });
            view! {
                <tr class:differs=differs>
                    <th scope="row">{figure.name}</th>
                    <td>{figure.text}</td>
                    {other}
                </tr>
            }
        };
        figures.into_iter().enumerate().map(row).collect_view()
    };
    view! {
        <Frame kind=LensKind::Metrics>
            <table class="figures">
                {head}
                <tbody>{rows}</tbody>
            </table>
            {period_note}
            <button data-addon="statistics" aria-haspopup="dialog">"Statistics over seeds…"</button>
        </Frame>
    }
    .into_any()
}

/// How many times the first the second is, to two digits.
fn ratio(first: u64, second: u64) -> String {
    if first == 0 || second == 0 {
        return String::new();
    }
    let ratio = second as f64 / first as f64;
    if ratio >= 9.95 {
        format!("{ratio:.0} ×")
    } else if ratio >= 0.995 {
        format!("{ratio:.1} ×")
    } else {
        format!("{ratio:.2} ×")
    }
}
