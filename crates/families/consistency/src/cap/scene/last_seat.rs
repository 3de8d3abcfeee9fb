//! The picture of a show with a single reserved seat. It needs no seat maps, so each site is a circle with its count.

use lab::prelude::*;

use crate::cap::{Config, Msg, Ret, Seating, Site};

/// The hue of a site that believes the seat to be free.
const FREE_HUE: u32 = 2;

pub fn applies(config: &Config) -> bool {
    config.stock == 1 && config.seating == Seating::Reserved
}

pub fn card(id: NodeId, world: &World<Site>) -> Card {
    let card = Card { title: Some("Site"), ..Card::new(id.index(), 0).role("site") };
    let Some(site) = world.node(id) else { return card };
    let (label, hue) = match site.books.sellers(1).count_ones() {
        0 => ("1 left", Some(FREE_HUE)),
        1 => ("0 left", None),
        _ => ("oversold", None),
    };
    Card { hue, status: status(site), ..card.label(Some(label)) }
}

/// The fate of the site's latest customer.
fn status(site: &Site) -> Option<Status> {
    if site.current_op().is_some() {
        return Some(Status::new(StatusKind::Blocked, "Buyer waits"));
    }
    Some(match site.last? {
        Ret::Booked(seat) if site.books.sellers(seat).count_ones() > 1 => Status::new(StatusKind::Trouble, "Oversold"),
        Ret::Sold | Ret::Booked(_) => Status::new(StatusKind::Done, "Sold the seat"),
        Ret::Refused => Status::new(StatusKind::Trouble, "Refused"),
        Ret::SoldOut | Ret::Count(1..) => Status::new(StatusKind::Idle, "“Sold out”"),
        Ret::Count(0) => Status::new(StatusKind::Idle, "“Still free”"),
    })
}

/// The label of a message that would otherwise carry the seat's number.
pub const fn label(msg: &Msg) -> Option<&'static str> {
    match msg {
        Msg::Ask { .. } => Some("still free?"),
        Msg::Accept { .. } => Some("I’ll take it"),
        Msg::Books(_) => Some("I sold it"),
        _ => None,
    }
}
