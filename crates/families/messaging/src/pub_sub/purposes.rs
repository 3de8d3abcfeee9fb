//! The purposes of the lab's roles, links and settings.

use lab::info::purposes::NewValue::{Higher, Is, Lower};
use lab::info::purposes::{link, role, setting};
use lab::prelude::*;

use super::Config;
use super::lab::publish_order;

/// The start of a broker's name when there are several: "Broker 2".
const REPLICA: &str = "Broker ";

pub(super) const WORKLOAD: Action = action("Publish an order", || vec![publish_order()]);

pub(super) const PURPOSES: &[Purpose] = &[
    role(
        REPLICA,
        "One broker leads. The others copy its log, so that one of them can take over.",
        "Orders flow only while another broker leads.",
    ),
    role(
        "Broker",
        "The broker stores each order, and gives every subscriber a copy.",
        "Without the broker, no order can reach a subscriber.",
    ),
    role(
        "Controller",
        "The controller elects the leading broker, and coordinates the consumer groups.",
        "No election, rebalance or commit can happen now.",
    ),
    role(
        "Shop",
        "The shop publishes each order once, without knowing who subscribes.",
        "No new order can be published now.",
    ),
    role(
        "consumer",
        "Each subscriber reads the topic at its own pace, and the shop waits for none of them.",
        "That consumer gets no orders until it is back.",
    ),
    role(
        "Spare",
        "A node that is added later is neither a broker nor a consumer.",
        "No order depends on a spare node.",
    ),
    link(
        ["Shop", REPLICA],
        "The shop sends its orders only to the broker that leads.",
        "The shop cannot publish while that broker leads.",
    ),
    link(
        ["Shop", "Broker"],
        "The shop sends its orders only to the broker, which passes them on.",
        "New orders cannot reach the topic now.",
    ),
    link(
        ["consumer", REPLICA],
        "A consumer fetches its orders only from the broker that leads.",
        "That consumer gets no orders while that broker leads.",
    ),
    link(
        ["consumer", "Broker"],
        "A consumer fetches orders from the broker, and commits how far it has read.",
        "That consumer gets no new orders now.",
    ),
    link(
        [REPLICA, REPLICA],
        "A follower stays in sync by copying the leader’s log.",
        "If one of the two leads, the other cannot copy its log.",
    ),
    link(
        ["Controller", REPLICA],
        "Brokers send heartbeats to the controller, which replaces a silent leader.",
        "The controller will take that broker for dead.",
    ),
    link(
        ["Controller", "Shop"],
        "The shop learns from the controller which broker leads.",
        "The shop cannot learn of a new leader now.",
    ),
    link(
        ["Controller", "consumer"],
        "A consumer joins its group, sends heartbeats and commits at the controller.",
        "That consumer cannot commit or stay in its group now.",
    ),
    link(
        [ANY, ANY],
        "The shop and the consumers never talk directly: every order goes through a broker.",
        "No order needs that link.",
    ),
    setting(
        Config::COMMIT_EVERY.key,
        "A consumer saves its offset after this many orders, and resumes there after a crash.",
        "The saved offset matters after a crash or a rebalance.",
    )
    .by_value(&[
        (Lower, "Consumers commit more often, so fewer orders are processed again after a crash."),
        (Higher, "Consumers commit less often, so more orders are processed again after a crash."),
    ]),
    setting(
        Config::WORK_MS.key,
        "A consumer takes this long to process each order.",
        "Lag grows when orders come faster than they get done.",
    )
    .by_value(&[
        (Lower, "Consumers finish each order sooner, so they can keep up with more orders."),
        (Higher, "Consumers need longer for each order, so they fall behind more easily."),
    ]),
    setting(
        Config::PUBLISH_EVERY_MS.key,
        "The shop publishes one order per interval by itself.",
        "Lag grows when orders come faster than they get done.",
    )
    .by_value(&[(Is(0), "The shop now publishes only when you ask, so the consumers can catch up.")]),
    setting(
        Config::MAX_POLL_RECORDS.key,
        "A consumer has to process this many orders before it polls again.",
        "The batch size matters when a poll can miss its deadline.",
    )
    .by_value(&[
        (Lower, "Smaller batches end sooner, so a consumer is less likely to miss its poll deadline."),
        (Higher, "Larger batches take longer, so a consumer is more likely to miss its poll deadline."),
    ]),
    setting(
        Config::ACKS.key,
        "The shop waits for no copy of an order, for the leader’s, or for all in-sync copies.",
        "Acks decide what a failure of the leader can lose.",
    )
    .by_value(&[
        (Is(0), "The shop now waits for no ack, so it never learns that an order was lost."),
        (Is(1), "Only the leader must have an order, so a failover can lose an acknowledged one."),
        (Is(2), "Every in-sync replica must have an order first, which is slower but safer."),
    ]),
    setting(
        Config::MIN_IN_SYNC.key,
        "With acks from all, the leader refuses orders while fewer replicas are in sync.",
        "The minimum matters only when replicas fall out of sync.",
    )
    .by_value(&[
        (Lower, "With acks from all, an order can now be acknowledged with fewer copies."),
        (Higher, "With acks from all, an order needs more copies, so fewer failures stop the shop."),
    ]),
    setting(
        super::lab::SHOW_OFFSETS.key,
        "An offset is a position in the log. Each subscriber has its own.",
        "Showing or hiding offsets changes only the picture.",
    ),
    setting(
        Config::BASIC.key,
        "The basic setup has one partition, two subscribers and no background orders.",
        "Partitions let the consumers of one group share the work.",
    ),
];
