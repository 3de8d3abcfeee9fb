//! Lists whose rows stay while their keys do. All lists of the page share one instance of the framework's loop, which is
//! large: a row is what makes it, behind a pointer.

use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher, Hash};
use std::sync::{Arc, Mutex};

use leptos::prelude::*;
use leptos::tachys::reactive_graph::OwnedView;
use leptos::tachys::view::keyed::keyed;

/// A row that may have to be made.
struct Row {
    /// Stands for the row's key; that two keys of a list come to the same 64 bits will not be seen.
    key: u64,
    make: Box<dyn FnOnce() -> AnyView + Send>,
}

/// Shows a row for each item. Rows are made once for each key; they move and go with it.
#[component]
pub fn For<Items, Item, Key, View>(
    /// The items, read again whenever a signal in it changes.
    each: impl Fn() -> Items + Send + 'static,
    /// What tells items apart.
    key: impl Fn(&Item) -> Key + Send + 'static,
    /// Makes the row of an item.
    children: impl Fn(Item) -> View + Send + Sync + 'static,
) -> impl IntoView
where
    Items: IntoIterator<Item = Item> + 'static,
    Item: Send + 'static,
    Key: Hash + 'static,
    View: IntoView + 'static,
{
    let hasher = BuildHasherDefault::<DefaultHasher>::default();
    let make = Arc::new(move |item| children(item).into_any());
    let row = move |item: Item| {
        let make = Arc::clone(&make);
        Row { key: hasher.hash_one(key(&item)), make: Box::new(move || make(item)) }
    };
    rows(Box::new(move || each().into_iter().map(&row).collect()))
}

fn rows(each: Box<dyn Fn() -> Vec<Row> + Send>) -> AnyView {
    let list = Owner::current().expect("a list is a part of a view");
    // An owner keeps a little of every child that it ever had, until it is cleaned up. So each row hangs from a slot, which is
    // cleaned up and used again once its row is gone.
    let free_slots = Arc::new(Mutex::new(Vec::new()));
    let make = move |_, row: Row| {
        let free_slot = free_slots.lock().expect("the page has one thread").pop();
        let slot = free_slot.unwrap_or_else(|| list.child());
        slot.cleanup();
        let owner = slot.child();
        let view = owner.with(row.make);
        let free_slots = Arc::clone(&free_slots);
        owner.with(|| on_cleanup(move || free_slots.lock().expect("the page has one thread").push(slot)));
        (|_| {}, OwnedView::new_with_owner(view, owner))
    };
    (move || keyed(each(), |row| row.key, make.clone())).into_any()
}
