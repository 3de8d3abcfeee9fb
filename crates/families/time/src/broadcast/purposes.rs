//! The purposes of the lab's roles, links and settings.

use lab::info::purposes::NewValue::{Is, Lower};
use lab::info::purposes::{link, role, setting};
use lab::prelude::*;

use super::{Config, Op, Order};

pub(super) const WORKLOAD: Action =
    action("Ask a question", || vec![cmd::request("n1", Op::Broadcast("Ready?".into()))]);

pub(super) const PURPOSES: &[Purpose] = &[
    role(
        "Alice",
        "A post must reach every member that is up. Under total order, Alice numbers all posts.",
        "Alice misses new posts, and total order has no sequencer.",
    )
    .shown_by(action("Let Bob ask", || vec![cmd::request("n2", Op::Broadcast("Ready?".into()))])),
    role(
        "member",
        "A post must reach every member that is up, so its sender resends it until it has.",
        "That member misses new posts until it is back.",
    ),
    link(
        ["member", "member"],
        "A sender needs a link to each member, unless reliable broadcast relays its post.",
        "Posts between those two now need a third member’s help.",
    ),
    setting(
        Config::ORDER.key,
        "The order decides which earlier posts a member must deliver before it shows a new one.",
        "The order matters only when one post overtakes another.",
    )
    .by_value(&[
        (Is(Order::Any as u64), "Each post is now shown as it arrives, so an answer can appear before its question."),
        (
            Is(Order::Fifo as u64),
            "FIFO orders only each author’s own posts, so an answer can still overtake its question.",
        ),
        (Is(Order::Causal as u64), "Causal order holds a post back until all that its author had read is shown."),
        (Is(Order::Total as u64), "Total order costs extra messages: Alice numbers each post, and tells every member."),
    ]),
    setting(
        Config::RELIABLE.key,
        "With this on, each member relays every new post, which costs more messages.",
        "Relays matter when a sender crashes or a link fails.",
    )
    .by_value(&[
        (Is(0), "Nobody relays posts, which saves messages, but a sender’s crash can leave members out."),
        (Is(1), "Each member relays every new post. That costs messages, but gets around a failed sender."),
    ]),
    setting(
        Config::POST_EVERY_MS.key,
        "Each member asks a question about this often, and the next member answers it.",
        "Posts can overtake each other only when they overlap.",
    )
    .by_value(&[
        (Is(0), "Members ask no more questions by themselves, so only your own posts can overlap."),
        (Lower, "More posts are in flight at once, so more of them can overtake each other."),
    ]),
];
