//! A user's system: stacks of replicas, moved cards, and the comparison with an earlier system.

use lab::commands::{LinkRef, NamedCommand};
use netsplit_player::actions::{NodeAction, NodeMenu, node_name};
use netsplit_player::{Event, Side};
use serde_json::json;
use session::link;
use view::Theme;
use view::geometry::Point;

use crate::page::{Page, crash};

const SYSTEM: &str =
    "[client.Users]\nrate = 5\ncalls = ['App']\n[service.App]\nreplicas = 2\ncalls = ['Db']\n[database.Db]\n";

fn open(system: &str) -> Page {
    Page::open(&json!({"lab": "own-system", "system": system}))
}

fn cards(page: &Page) -> Vec<&str> {
    page.stage().shown_nodes().map(|node| page.stage().card_name(node)).collect()
}

#[test]
fn a_stack_is_cut_as_a_whole_and_opens_to_its_replicas() {
    let (mut page, cut) = (open(SYSTEM), || Event::Execute(NamedCommand::Cut(LinkRef::between("n1", "n3"))));
    assert_eq!(cards(&page), ["App", "Db", "Users"]);
    assert_eq!(NodeMenu::new(&page.player, "n1", false).primary, [NodeAction::Replicas]);
    assert_eq!(page.send(cut()).commands().len(), 2);

    page.send(Event::Undo).send(Event::OpenStack(Some("n1".into())));
    assert_eq!(cards(&page), ["App 1", "App 2", "Db", "Users"]);
    assert_eq!(page.send(cut()).commands().len(), 1);

    page.send(crash("n2")).send(Event::OpenStack(None));
    assert_eq!(node_name(page.stage(), "n1"), "App");
    assert!(page.stage().spoken_node(0).starts_with("n1, App, 1 of 2 replicas up"));
    assert_eq!(cards(page.send(Event::Highlight(vec!["n2".into()]))).len(), 4, "a tour points at a replica");
}

#[test]
fn a_moved_card_stays_through_links_and_edits_and_changes_no_digest() {
    let mut page = open(SYSTEM);
    page.send(Event::Seek(1_000_000));
    let (digest, file) = (page.session().digest(), page.player.to_svg(Theme::Light));
    page.send(Event::DragNode { node: "n3".into(), spot: Point::new(110.0, 60.0) }).send(Event::CancelDrag);
    assert_eq!(page.player.to_svg(Theme::Light), file);
    page.send(Event::DragNode { node: "n3".into(), spot: Point::new(110.0, 60.0) }).send(Event::DropNode);
    assert_eq!(page.center("n3"), Point::new(110.0, 60.0));
    assert_ne!(page.player.to_svg(Theme::Light), file);

    let shared = Page::open(&link::data_of(&page.player.link().unwrap()).unwrap());
    assert_eq!((shared.center("n3"), shared.session().digest()), (page.center("n3"), digest));
    page.send(Event::SetSystem(SYSTEM.replace("replicas = 2", "replicas = 3")));
    assert_eq!(page.center("n4"), Point::new(110.0, 60.0));
}

#[test]
fn a_comparison_starts_a_second_before_the_first_fault_or_event() {
    for (event, start_us) in [("", 17_000_000), ("[[event]]\nat = '6s'\non = 'Db'\ndown = true", 5_000_000)] {
        let mut page = open(&format!("{SYSTEM}takes = '1ms'\n{event}"));
        page.send(Event::Seek(18_000_000)).send(crash("n3")).send(Event::Seek(25_000_000));
        page.send(Event::CompareSystem(SYSTEM.into()));
        assert_eq!((page.time_us(), page.player.run(Side::Second).session().time_us()), (start_us, start_us));
        assert!(page.is_playing() && page.session().explored_us() >= 25_000_000);
    }
}

#[test]
fn a_comparison_of_systems_survives_a_link_and_a_reload() {
    let mut page = open(&format!("{SYSTEM}takes = '1ms'"));
    page.send(Event::CompareSystem(SYSTEM.into()));
    let address = page.player.link().unwrap();
    assert!(address.starts_with('#'), "no system goes to the server");
    let compare = catalog::address::read(&[], &address).compare.unwrap();
    for event in [Event::CompareWith(compare.clone()), Event::Restore(page.player.save())] {
        let mut other = Page::open(&link::data_of(&address).unwrap());
        assert_eq!(other.send(event).player.comparison().unwrap().contrast.system(), Some(SYSTEM));
    }
    assert!(page.error_of(Event::CompareWith(compare[..20].into())).contains("is damaged"));
}
