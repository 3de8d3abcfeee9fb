//! The actions of a message in flight.

use lab::commands::{MessageAct, NamedCommand};
use leptos::prelude::*;
use player::actions::node_name;

use crate::playground::use_playground;
use crate::reactive::Memo;

use super::selection::{Act, LabButton, MoreActions, SelectionName};

/// The lab's own action, then drop, hold, duplicate, deliver now.
#[component]
pub fn MessageTools(id: String, is_narrow: bool) -> impl IntoView {
    let playground = use_playground();
    let state = {
        let id = id.clone();
        Memo::new(move |_| {
            playground.revision.track();
            playground.stage.with(|stage| {
                let message = stage.messages.iter().find(|message| message.id == id)?;
                let [from, to] = [message.from, message.to].map(|index| node_name(stage, &stage.nodes[index].id));
                Some((format!("{from} → {to}: {}", message.kind), message.held_at_ppm.is_some()))
            })
        })
    };

    let act = |act| NamedCommand::Message { id: id.clone(), act };
    let [drop, hold, release, duplicate, deliver] =
        [MessageAct::Drop, MessageAct::Hold, MessageAct::Release, MessageAct::Duplicate, MessageAct::Deliver].map(act);
    let hold_button = move || match state.get() {
        Some((_, true)) => view! { <Act name="Release" command=release.clone() /> },
        _ => view! { <Act name="Hold" command=hold.clone() /> },
    };
    let name = move || state.get().map_or_else(String::new, |(name, _)| name);
    view! {
        {move || view! { <SelectionName name=name() /> }}
        <LabButton id index=0 />
        <Act name="Drop" command=drop />
        {hold_button}
        <MoreActions has_room=!is_narrow>
            <Act name="Duplicate" command=duplicate />
            <Act name="Deliver now" command=deliver />
        </MoreActions>
    }
    .into_any()
}
