//! The lab's scene: the sites, each with its copy of the seat map, and the sides of a partition.

mod answers;
mod callout;
mod customers;
mod last_seat;
mod seats;
mod sites;

use lab::prelude::*;

use super::lab::ShopLab;
use super::{Config, Msg, Op, Seating, Site};
use answers::{History, Situation};
use customers::Customers;

/// The most sites that stand in one column. More of them form a ring.
const COLUMN_MAX: u32 = 4;

const STORE: Control = Control::switch("store", "Store");
const READS: Control = Control::slider("read-percent", "Reads (%)", (0, 100), 25);

/// The history that the scene shows. Everything else is read from the world.
#[derive(Clone)]
pub(super) struct ShopScene {
    sites: u32,
    seating: Seating,
    is_last_seat: bool,
    customers: Customers,
    history: History,
}

impl ShopScene {
    pub fn new(config: &Config) -> Self {
        Self {
            sites: config.nodes,
            seating: config.seating,
            is_last_seat: last_seat::applies(config),
            customers: Customers::new(config),
            history: History::default(),
        }
    }
}

impl SceneModel<ShopLab> for ShopScene {
    fn observe(&mut self, record: &Record<Site>, context: LabContext<'_, ShopLab>) {
        self.customers.observe(record, context);
        self.history.observe(record, context.world, self.customers.incident_at(record.time_us));
    }

    fn identity(&self, node: NodeId, names: &Names) -> Identity {
        Identity::new(
            if node.0 < self.sites { sites::name(node, names) } else { "Spare".to_owned() },
            NodeKind::Database,
        )
    }

    fn scene(&self, LabContext { world, oracle, .. }: LabContext<'_, ShopLab>) -> Scene {
        let ids = || world.config().sites();
        let pairs = ids().flat_map(|from| ids().skip(from.index() + 1).map(move |to| (from, to)));
        let card = |site| {
            if self.is_last_seat {
                last_seat::card(site, world)
            } else {
                sites::card(site, &self.customers, world, oracle)
            }
        };
        Scene {
            flow: if self.sites <= COLUMN_MAX && !self.is_last_seat { Flow::Right } else { Flow::Mesh },
            cards: ids().map(card).collect(),
            wires: pairs.map(|(from, to)| Wire::new(from.index(), to.index())).collect(),
            quorum: Some(Quorum::majority(
                ids().map(NodeId::index).collect(),
                "Enough sites to agree",
                "Too few sites to agree",
            )),
            shelves: if self.is_last_seat { Vec::new() } else { seats::shelves(&self.customers, world, oracle) },
            headlines: self.customers.headlines(world, oracle),
            controls: if self.is_last_seat {
                vec![Control::switch("store", "In a partition, stay")]
            } else {
                vec![STORE, READS]
            },
            key_moment: self.customers.is_key_moment(world.time_us()),
            ..Scene::default()
        }
    }

    fn callout(&self, LabContext { world, names, .. }: LabContext<'_, ShopLab>) -> Option<Finding> {
        callout::explain(&self.customers, world, names)
    }

    fn label(&self, msg: &Msg, _: &Names) -> Option<MessageLabel> {
        let label = match *msg {
            Msg::Ask { .. } if self.seating == Seating::General => MessageLabel::new("ticket free?"),
            Msg::Accept { .. } if self.seating == Seating::General => MessageLabel::new("claim ticket"),
            Msg::Ask { ticket, .. } => MessageLabel::new(format!("seat {ticket} free?")),
            Msg::Promise { accepted: None, .. } => MessageLabel::new("free"),
            Msg::Promise { .. } => MessageLabel::new("claimed"),
            Msg::Accept { ticket, .. } => MessageLabel::new(format!("claim seat {ticket}")),
            Msg::Accepted { .. } => MessageLabel::new("agreed"),
            Msg::Query(_) => MessageLabel::new("last seat?"),
            Msg::LastAccepted { seat, .. } => MessageLabel::new(format!("{seat} claimed")),
            Msg::Outbid { .. } => MessageLabel::new("outbid"),
            Msg::Books(ref books) => {
                let Some(seat) = self.customers.announced_seat(books) else {
                    return Some(MessageLabel::routine("sync sales"));
                };
                MessageLabel::new(format!("sold seat {seat}")).leaves(Slot::Cell(seat)).lands(Slot::Cell(seat))
            }
        };
        Some(match last_seat::label(msg) {
            Some(text) if self.is_last_seat => MessageLabel::new(text),
            _ => label,
        })
    }

    fn answers(&self) -> Option<&dyn Answers<ShopLab>> {
        Some(self)
    }

    fn stored(&self, node: NodeId, context: LabContext<'_, ShopLab>) -> Option<Values> {
        Some(crate::cap::scenario::stored(context.world.node(node)?, context.world))
    }

    fn access(&self, record: &Record<Site>, _: LabContext<'_, ShopLab>) -> Option<Access> {
        crate::cap::scenario::access(record)
    }
}

impl Answers<ShopLab> for ShopScene {
    fn findings(&self, context: LabContext<'_, ShopLab>) -> Vec<Finding> {
        Situation::new(&self.history, context).map(|situation| situation.findings()).unwrap_or_default()
    }

    fn name_move(&self, made: UserMove<'_, Op>, context: LabContext<'_, ShopLab>) -> Option<String> {
        answers::name_request(made, context.names)
    }

    fn explain_move(
        &self,
        made: UserMove<'_, Op>,
        effect: Effect,
        context: LabContext<'_, ShopLab>,
    ) -> Option<Explanation> {
        Situation::new(&self.history, context)?.explain_move(made, effect)
    }

    fn explain_node(&self, node: NodeId, context: LabContext<'_, ShopLab>) -> Option<Explanation> {
        Situation::new(&self.history, context)?.explain_node(node)
    }
}
