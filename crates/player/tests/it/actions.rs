//! The actions that a selected node offers.

use netsplit_player::actions::NodeAction::{
    Clock, Crash, CutOff, Disk, Lab, Pause, QuickRead, QuickRequest, Request, RingMembership,
};
use netsplit_player::actions::{NodeMenu, node_name};
use serde_json::json;

use crate::page::{Page, crash};

fn menu(lab: &str, node: &str, is_narrow: bool) -> NodeMenu {
    NodeMenu::new(&Page::open(&json!({"format": session::FORMAT_VERSION, "lab": lab})).player, node, is_narrow)
}

#[test]
fn the_first_actions_depend_on_the_lab_and_the_node() {
    assert_eq!(menu("raft-election", "n1", false).primary, [Crash, Lab(0), CutOff, QuickRequest, Pause]);
    assert_eq!(menu("raft-log", "c1", true).primary, [QuickRequest, QuickRead]);
    let without_clients = Page::open(&json!({"lab": "raft-election", "set": {"clients": 0}}));
    assert_eq!(NodeMenu::new(&without_clients.player, "n1", true).primary, [QuickRequest, Crash]);
    assert!(menu("raft-log", "c1", false).more.contains(&Request));
    assert_eq!(menu("hash-ring", "n1", false).primary, [Crash, RingMembership, CutOff, Request, Pause]);
    assert_eq!(menu("physical-clocks", "n2", true).primary, [Crash, Clock, CutOff]);
    for node in ["c1", "a1"] {
        assert!(!menu("hash-ring", node, false).primary.contains(&RingMembership), "{node}");
    }
}

#[test]
fn a_narrow_window_moves_actions_under_more_and_loses_none() {
    for lab in ["raft-log", "hash-ring", "clocks"] {
        let (wide, narrow) = (menu(lab, "n1", false), menu(lab, "n1", true));
        assert!(wide.primary.len() <= 5 && narrow.primary.len() == 3 && wide.more.contains(&Disk), "{lab}");
        assert_eq!([wide.primary, wide.more].concat(), [narrow.primary, narrow.more].concat(), "{lab}");
    }
}

#[test]
fn a_menu_keeps_its_order_when_the_lab_withdraws_a_button() {
    let mut page = Page::open(&json!({"format": session::FORMAT_VERSION, "lab": "classic-election"}));
    let shown = NodeMenu::new(&page.player, "n1", false);
    let after_crash = NodeMenu::new(&page.send(crash("n1")).player, "n1", false);
    assert_ne!(after_crash, shown);
    assert_eq!(after_crash.following(Some(&shown)), shown);
}

#[test]
fn a_node_goes_by_its_name_unless_others_share_it() {
    let page = Page::raft();
    assert_eq!(["c1", "n1"].map(|id| node_name(page.stage(), id)), ["Alice", "n1"]);
}

#[test]
fn change_side_stays_in_view_when_a_node_has_many_actions() {
    let mut page = Page::raft();
    page.send(netsplit_player::Event::ExecuteJson(
        json!({"do": "partition", "groups": [["n1", "n2"], ["n3", "n4", "n5"]]}),
    ));
    let menu = NodeMenu::new(&page.player, "n1", false);
    assert_eq!(menu.primary, [Crash, Lab(0), CutOff, QuickRequest, netsplit_player::actions::NodeAction::ChangeSide]);
    assert_eq!(menu.more[0], Pause);
}
