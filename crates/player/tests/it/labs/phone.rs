//! Free play on a phone's stage.

use netsplit_player::Event;
use render::Viewport;
use render::output::audit;

use super::entry;
use crate::page::Page;

/// The stage of a phone of 390 × 664.
const PHONE: Viewport = Viewport::page(390.0, 412.0);

#[test]
fn added_raft_servers_leave_the_logs_in_view() {
    for lab in ["raft-log", "raft-election"] {
        let mut page = Page::of_lab(entry(lab));
        page.send(Event::SetViewport(PHONE)).send(Event::Seek(2_000_000));
        for servers in 6..=7 {
            let commands = page.session().cluster_actions().remove(0).commands;
            page.send(Event::ExecuteAll(commands)).send(Event::Seek(1_000_000 * (servers as u64 - 3)));

            let layout = page.run().layout().unwrap();
            assert_eq!(page.stage().nodes.iter().filter(|node| node.id.starts_with('n')).count(), servers);
            assert!(layout.height_px() < PHONE.height + 1.0, "{lab}, {servers}: {} px", layout.height_px());
            assert_eq!(audit::problems(page.stage(), layout), Vec::<String>::new(), "{lab}, {servers}");
        }
    }
}

#[test]
fn the_link_between_the_outer_crdt_lists_passes_beside_the_middle_one() {
    let mut page = Page::of_lab(entry("crdt"));
    page.send(Event::SetViewport(PHONE)).wait(1_000);

    let middle = page.run().layout().unwrap().extent(1);
    assert!(!view::shapes::route(page.stage(), 0, 2).into_iter().any(|point| middle.contains(point)));
}

#[test]
fn the_pattern_labs_open_without_scrolling() {
    for lab in
        ["load-balancing", "service-discovery", "cache", "bulkhead", "retry-backoff", "circuit-breaker", "worker-pool"]
    {
        let mut page = Page::of_lab(entry(lab));
        page.send(Event::SetViewport(PHONE)).wait(1_000);

        let layout = page.run().layout().unwrap();
        assert!(layout.height_px() < PHONE.height + 1.0, "{lab}: {} px", layout.height_px());
        assert_eq!(audit::problems(page.stage(), layout), Vec::<String>::new(), "{lab}");
    }
}
