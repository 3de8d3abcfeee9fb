//! What can be done to one link.

use lab::commands::{LinkChange, LinkRef, NamedCommand};
use leptos::prelude::*;

use crate::playground::{Event, use_playground};
use crate::reactive::Memo;

use super::super::super::popover::{Closer, Popover};
use super::fields::{Choice, Number, Submit, field, on_submit, range_us, scaled_to};
use super::selection::{Act, MoreActions, SelectionName, node_name};

/// Cut and heal in one direction or both, hold and release, how it treats messages.
#[component]
pub fn LinkTools(a: String, b: String) -> impl IntoView {
    let playground = use_playground();
    let look = {
        let (a, b) = (a.clone(), b.clone());
        Memo::new(move |_| {
            playground.stage.with(|stage| {
                let link =
                    stage.links.iter().find(|link| stage.nodes[link.a].id == a && stage.nodes[link.b].id == b)?;
                Some((link.forward, link.backward, link.held))
            })
        })
    };
    let link = LinkRef::between(&a, &b);
    let (cut, heal) = (NamedCommand::Cut(link.clone()), NamedCommand::Heal(link.clone()));
    let (hold, release) = (NamedCommand::Hold(link.clone()), NamedCommand::Release(link));
    let way = move |link: LinkRef, forward: bool| {
        move || {
            let up = look.get().is_some_and(|(there, back, _)| if forward { there } else { back });
            let (verb, command) =
                if up { ("Cut", NamedCommand::Cut(link.clone())) } else { ("Heal", NamedCommand::Heal(link.clone())) };
            let [from, to] = [&link.from, &link.to].map(|id| node_name(playground, id));
            view! { <Act name=format!("{verb} {from} → {to}") command=command /> }
        }
    };
    let (forth, back) = (LinkRef::one_way(&a, &b), LinkRef::one_way(&b, &a));
    let whole = move || match look.get() {
        Some((true, true, _)) => view! { <Act name="Cut" command=cut.clone() /> },
        _ => view! { <Act name="Heal" command=heal.clone() /> },
    };
    let still = move || match look.get() {
        Some((.., true)) => view! { <Act name="Release its messages" command=release.clone() /> },
        _ => view! { <Act name="Hold its messages" command=hold.clone() /> },
    };
    let name = format!("{}–{}", node_name(playground, &a), node_name(playground, &b));
    view! {
        <SelectionName name=name />
        {whole}
        <MoreActions>
            {still}
            {way(forth, true)}
            {way(back, false)}
            <Popover name="Link conditions">
                <Quality a=a.clone() b=b.clone() />
            </Popover>
        </MoreActions>
    }
    .into_any()
}

/// Latency, losses, copies, disorder, bandwidth.
#[component]
fn Quality(a: String, b: String) -> impl IntoView {
    let playground = use_playground();
    let closer = expect_context::<Closer>();
    let way = field("both");
    let [low, high, loss, copies, disorder, bandwidth] = ["100", "200", "", "", "", ""].map(field);
    let [from, to] = [&a, &b].map(|id| node_name(playground, id));
    let ways = vec![
        ("both".to_owned(), "both".to_owned()),
        ("forth".to_owned(), format!("{from} → {to}")),
        ("back".to_owned(), format!("{to} → {from}")),
    ];
    let link = Memo::new(move |_| match way.get().as_str() {
        "forth" => LinkRef::one_way(&a, &b),
        "back" => LinkRef::one_way(&b, &a),
        _ => LinkRef::between(&a, &b),
    });
    let reset = Memo::new(move |_| NamedCommand::Link(link.get(), LinkChange::default()));
    let command = Memo::new(move |_| {
        let change = LinkChange {
            latency_us: range_us(&low.get(), &high.get()).ok()?,
            loss_ppm: scaled_to(&loss.get(), 10_000.0).ok()?,
            duplicate_ppm: scaled_to(&copies.get(), 10_000.0).ok()?,
            reorder_ppm: scaled_to(&disorder.get(), 10_000.0).ok()?,
            bandwidth_bps: scaled_to(&bandwidth.get(), 1_000.0).ok()?,
        };
        Some(NamedCommand::Link(link.get(), change))
    });
    view! {
        <form on:submit=on_submit(command)>
            <div class="fields">
                <Choice name="Direction" value=way options=Signal::stored(ways) />
                <Number name="Minimum latency, ms" value=low min=0.0 max=10_000.0 step=0.1 />
                <Number name="Maximum latency, ms" value=high min=0.0 max=10_000.0 step=0.1 />
                <Number name="Loss, %" value=loss min=0.0 max=100.0 step=0.1 />
                <Number name="Duplication, %" value=copies min=0.0 max=100.0 step=0.1 />
                <Number name="Reordering, %" value=disorder min=0.0 max=100.0 step=0.1 />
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
