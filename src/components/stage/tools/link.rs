//! The actions of a link.

use lab::commands::{LinkChange, LinkRef, NamedCommand};
use leptos::prelude::*;
use view::Link;

use crate::playground::{Event, use_playground};
use crate::reactive::Memo;

use super::fields::{Choice, Number, Submit, field, fixed_options, on_submit, range_us, scaled_to};
use super::selection::{Act, MoreActions, SelectionName, node_name};
use crate::components::popover::{Closer, Popover};

const PPM_PER_PERCENT: f64 = 10_000.0;

/// Cuts or heals a link in one direction or both, holds its messages, or sets its conditions.
#[component]
pub fn LinkTools(a: String, b: String) -> impl IntoView {
    let playground = use_playground();
    let state = {
        let (a, b) = (a.clone(), b.clone());
        Memo::new(move |_| {
            playground.stage.with(|stage| {
                stage.links.iter().find(|link| stage.nodes[link.a].id == a && stage.nodes[link.b].id == b).copied()
            })
        })
    };
    let link = LinkRef::between(&a, &b);
    let (cut, heal) = (NamedCommand::Cut(link.clone()), NamedCommand::Heal(link.clone()));
    let (hold, release) = (NamedCommand::Hold(link.clone()), NamedCommand::Release(link));

    let one_way_button = move |link: LinkRef, is_up: fn(Link) -> bool| {
        move || {
            let up = state.get().is_some_and(is_up);
            let (verb, command) =
                if up { ("Cut", NamedCommand::Cut(link.clone())) } else { ("Heal", NamedCommand::Heal(link.clone())) };
            let [from, to] = [&link.from, &link.to].map(|id| node_name(playground, id));
            view! { <Act name=format!("{verb} {from} → {to}") command=command /> }
        }
    };
    let (forth, back) = (LinkRef::one_way(&a, &b), LinkRef::one_way(&b, &a));
    let cut_button = move || match state.get() {
        Some(link) if link.up() => view! { <Act name="Cut" command=cut.clone() /> },
        _ => view! { <Act name="Heal" command=heal.clone() /> },
    };
    let hold_button = move || match state.get() {
        Some(link) if link.held => view! { <Act name="Release its messages" command=release.clone() /> },
        _ => view! { <Act name="Hold its messages" command=hold.clone() /> },
    };

    let name = format!("{}–{}", node_name(playground, &a), node_name(playground, &b));
    view! {
        <SelectionName name=name />
        {cut_button}
        <MoreActions>
            {hold_button}
            {one_way_button(forth, |link| link.forward)}
            {one_way_button(back, |link| link.backward)}
            <Popover name="Link conditions">
                <ConditionsForm a=a.clone() b=b.clone() />
            </Popover>
        </MoreActions>
    }
    .into_any()
}

/// A link's latency, loss, duplication, reordering and bandwidth.
#[component]
fn ConditionsForm(a: String, b: String) -> impl IntoView {
    let playground = use_playground();
    let closer = expect_context::<Closer>();
    let direction = field("both");
    let [low, high, loss, duplication, reordering, bandwidth] = ["100", "200", "", "", "", ""].map(field);
    let [from, to] = [&a, &b].map(|id| node_name(playground, id));
    let directions =
        fixed_options(&[("both", "both"), ("forth", &format!("{from} → {to}")), ("back", &format!("{to} → {from}"))]);

    let link = Memo::new(move |_| match direction.get().as_str() {
        "forth" => LinkRef::one_way(&a, &b),
        "back" => LinkRef::one_way(&b, &a),
        _ => LinkRef::between(&a, &b),
    });
    let reset = Memo::new(move |_| NamedCommand::Link(link.get(), LinkChange::default()));
    let command = Memo::new(move |_| {
        let change = LinkChange {
            latency_us: range_us(&low.get(), &high.get()).ok()?,
            loss_ppm: scaled_to(&loss.get(), PPM_PER_PERCENT).ok()?,
            duplicate_ppm: scaled_to(&duplication.get(), PPM_PER_PERCENT).ok()?,
            reorder_ppm: scaled_to(&reordering.get(), PPM_PER_PERCENT).ok()?,
            bandwidth_bps: scaled_to(&bandwidth.get(), 1_000.0).ok()?,
        };
        Some(NamedCommand::Link(link.get(), change))
    });

    view! {
        <form on:submit=on_submit(command)>
            <div class="fields">
                <Choice name="Direction" value=direction options=directions />
                <Number name="Minimum latency, ms" value=low min=0.0 max=10_000.0 step=0.1 />
                <Number name="Maximum latency, ms" value=high min=0.0 max=10_000.0 step=0.1 />
                <Number name="Loss, %" value=loss min=0.0 max=100.0 step=0.1 />
                <Number name="Duplication, %" value=duplication min=0.0 max=100.0 step=0.1 />
                <Number name="Reordering, %" value=reordering min=0.0 max=100.0 step=0.1 />
                <Number name="Bandwidth, kbit/s" value=bandwidth min=0.0 max=1_000_000.0 />
            </div>
            <p class="small">"Leave empty to keep the value."</p>
            <div class="row">
                <Submit name="Set the link" command />
                <button
                    type="button"
                    disabled=move || !playground.has_effect(&reset.get())
                    on:click=move |_| {
                        playground.send(Event::Execute(reset.get_untracked()));
                        closer.close();
                    }
                >
                    "Reset to default"
                </button>
            </div>
        </form>
    }
    .into_any()
}
