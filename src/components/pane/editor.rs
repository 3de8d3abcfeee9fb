//! A line of text at a node, to type in: keystrokes become requests, several at a time, and what others write comes in
//! around whoever types.

use lab::commands::{NamedCommand, NamedOp};
use leptos::html::Input;
use leptos::prelude::*;
use render::Color;
use view::pane::{Block, Edit, Editor, PaneQuery};

use crate::platform::timers;
use crate::playground::{Event, use_playground};
use crate::reactive::{Effect, Memo, StoredValue};

/// So long keystrokes are gathered, in ms.
const GATHER_MS: f64 = 150.0;

/// A field for a node's text.
#[component]
pub fn EditorView(pane: &'static str, block: Memo<Option<Block>>) -> impl IntoView {
    let playground = use_playground();
    let field = NodeRef::<Input>::new();
    let editor = Memo::new(move |_| match block.get() {
        Some(Block::Editor(editor)) => editor,
        _ => Editor::default(),
    });
    // What the field has shown last, and whether somebody has typed since.
    let (shown, typing) = (StoredValue::new(String::new()), StoredValue::new(false));
    let show = move |text: &str| {
        let Some(field) = field.get_untracked() else { return };
        if field.value() != text {
            let place = field.selection_start().ok().flatten().unwrap_or_default() as usize;
            let place = Edit::between(&field.value(), text).map_or(place, |edit| edit.map_position(place)) as u32;
            field.set_value(text);
            let _ = field.set_selection_range(place, place);
        }
        shown.set_value(text.to_owned());
    };
    // As it is at this moment: the pane looks only a few times a second.
    let newest = move |node: &str| {
        let blocks = playground.read(|session| session.pane(pane, &PaneQuery::default())).unwrap_or_default().blocks;
        blocks.into_iter().find_map(|block| match block {
            Block::Editor(editor) if editor.node == node => Some(editor.text),
            _ => None,
        })
    };
    let give = move || {
        let Some(typed) = field.try_get_untracked().flatten().map(|field| field.value()) else { return };
        if !typing.try_with_value(|typing| *typing).unwrap_or(false) {
            return;
        }
        typing.set_value(false);
        let node = editor.with_untracked(|editor| editor.node.clone());
        let (before, now) = (shown.get_value(), newest(&node).unwrap_or_default());
        if let Some(Edit { at, deleted, inserted }) = Edit::between(&before, &typed) {
            // Others may have written meanwhile.
            let at = Edit::between(&before, &now).map_or(at, |others| others.map_position(at));
            let ask = |op| NamedCommand::Request { node: node.clone(), op };
            let delete = (deleted > 0).then(|| ask(NamedOp::new("delete").number(at as i64).number(deleted as i64)));
            let insert = (!inserted.is_empty()).then(|| ask(NamedOp::new("insert").number(at as i64).text(&inserted)));
            playground.send(Event::ExecuteAll(delete.into_iter().chain(insert).collect::<Vec<_>>()));
        }
        show(&newest(&node).unwrap_or_default());
    };
    Effect::new(move |_| {
        let text = editor.with(|editor| editor.text.clone());
        // Nothing moves under whoever types.
        if field.get().is_some() && !typing.get_value() {
            show(&text);
        }
    });
    let gather = move |_| {
        if !typing.get_value() {
            typing.set_value(true);
            timers::after_ms(GATHER_MS, give);
        }
    };
    let name = move || playground.renamed(&editor.with(|editor| editor.node.clone()));
    let class = move || format!("typed {}", editor.with(|editor| editor.hue.map_or(Color::Mute, Color::Hue).name()));
    view! {
        <label class="pane-editor">
            <span>{name}</span>
            <input type="text" class=class autocomplete="off" spellcheck="false" node_ref=field on:input=gather on:change=move |_| give() />
        </label>
    }
    .into_any()
}
