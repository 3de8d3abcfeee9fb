//! A user's system: stacks of replicas, moved cards, and the comparison with an earlier system.

use lab::commands::{LinkRef, NamedCommand};
use netsplit_player::actions::{NodeAction, NodeMenu, node_name};
use netsplit_player::{Event, Side};
use render::Viewport;
use serde_json::json;
use session::{Audience, link};
use view::Theme;
use view::geometry::Point;
use view::lens::system;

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
    let (digest, file) = (page.session().state_hash(), page.player.to_svg(Theme::Light));
    page.send(Event::DragNode { node: "n3".into(), spot: Point::new(110.0, 60.0) }).send(Event::CancelDrag);
    assert_eq!(page.player.to_svg(Theme::Light), file);
    page.send(Event::DragNode { node: "n3".into(), spot: Point::new(110.0, 60.0) }).send(Event::DropNode);
    assert_eq!(page.center("n3"), Point::new(110.0, 60.0));
    assert_ne!(page.player.to_svg(Theme::Light), file);

    let shared = Page::open(&link::data_of(&page.player.link().unwrap()).unwrap());
    assert_eq!((shared.center("n3"), shared.session().state_hash()), (page.center("n3"), digest));
    page.send(Event::SetSystem(SYSTEM.replace("replicas = 2", "replicas = 3")));
    assert_eq!(page.center("n4"), Point::new(110.0, 60.0));
}

const WITHOUT_DB: &str = "[client.Users]\nrate = 5\ncalls = ['App']\n[service.App]\nreplicas = 2\n";

#[test]
fn undoing_a_deletion_brings_back_its_faults_and_its_position() {
    let mut page = open(SYSTEM);
    page.send(Event::DragNode { node: "n3".into(), spot: Point::new(110.0, 60.0) }).send(Event::DropNode);
    page.send(Event::Seek(1_000_000)).send(crash("n3")).send(crash("n1"));
    let before = page.session().run();

    for _ in 0..2 {
        page.send(Event::SetSystem(WITHOUT_DB.into()));
        assert_eq!(page.session().run().commands.len(), 1);
        page.send(Event::SetSystem(SYSTEM.into()));
        assert_eq!(page.session().run().commands, before.commands);
        assert_eq!(page.session().run().layout, before.layout);
    }
}

#[test]
fn undoing_a_deletion_keeps_later_moves_and_later_undos() {
    let mut page = open(SYSTEM);
    page.send(Event::Seek(1_000_000)).send(crash("n3")).send(Event::Seek(2_000_000)).send(crash("n1"));
    page.send(Event::SetSystem(WITHOUT_DB.into())).send(Event::Seek(2_500_000)).send(Event::Undo);
    page.send(Event::Seek(3_000_000)).send(crash("n2"));

    page.send(Event::SetSystem(SYSTEM.into()));
    let commands = &page.session().run().to_json()["commands"];
    let crashed: Vec<_> = commands.as_array().unwrap().iter().map(|it| it["node"].as_str().unwrap()).collect();
    assert_eq!(crashed, ["n3", "n2"]);
}

#[test]
fn the_faults_that_an_edit_dropped_stay_out_of_another_run() {
    let mut page = open(SYSTEM);
    page.send(Event::Seek(1_000_000)).send(crash("n3")).send(Event::SetSystem(WITHOUT_DB.into()));
    page.send(Event::Reseed(None)).send(Event::SetSystem(SYSTEM.into()));
    assert!(page.session().run().commands.is_empty());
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

#[test]
fn only_the_authors_link_and_saved_run_have_the_comments_of_both_systems() {
    let commented = [format!("{SYSTEM}takes = '1ms' # Acme\n"), format!("# Acme\n{SYSTEM}")];
    let mut page = open(&commented[0]);
    page.send(Event::CompareSystem(commented[1].clone()));
    let systems_of = |page: &Page| {
        let earlier = page.player.comparison().unwrap().contrast.system().unwrap();
        [page.session().run().settings.source.unwrap().to_string(), earlier.to_owned()]
    };
    let follow = |address: String| {
        let mut other = Page::open(&link::data_of(&address).unwrap());
        systems_of(other.send(Event::CompareWith(link::earlier_system(&address).unwrap())))
    };

    assert_eq!(follow(page.player.link().unwrap()), [format!("{SYSTEM}takes = '1ms'\n"), SYSTEM.to_owned()]);
    assert_eq!(follow(page.player.link_for(Audience::Author).unwrap()), commented);
    assert_eq!(systems_of(Page::raft().send(Event::Restore(page.player.save()))), commented);
}

fn caption(page: &Page) -> String {
    page.player.run(Side::First).caption().sentences()
}

/// Replaces a part of the open system's text.
fn edit(page: &mut Page, from: &str, to: &str) {
    let source = page.session().ask(&system::Query).unwrap().source;
    assert!(source.contains(from), "{from}");
    page.send(Event::SetSystem(source.replacen(from, to, 1)));
}

fn request(node: &str, op: serde_json::Value) -> Event {
    Event::ExecuteJson(json!({"do": "request", "node": node, "op": op}))
}

#[test]
fn an_example_runs_its_events_after_a_run_that_had_them_off() {
    let mut page = Page::open(&json!({"lab": "own-system", "system": SYSTEM, "set": {"events": "off"}}));
    page.send(Event::ChooseVariant("retry-storm".into())).send(Event::Seek(6_000_000));
    assert!(page.session().violation().is_some());
}

#[test]
fn every_kind_of_edit_is_named() {
    for (from, to, sentence) in [
        ("['Db']", "[{ to = 'Db', timeout = '200ms' }]", "You set “timeout” to 200 ms for App → Db."),
        ("['Db']", "[{ to = 'Db', breaker = { failures = 3 } }]", "You added “breaker” to App → Db."),
        ("['Db']", "[{ to = 'Db', optional = true }]", "You turned “optional” on for App → Db."),
        ("['App']", "['App', 'Db']", "You added a call from Users to Db."),
        ("['Db']", "[]", "You deleted the call from App to Db."),
        ("replicas = 2", "", "You removed “replicas” from App."),
        ("replicas = 2", "replicas = 3\nworkers = 4", "You set “replicas” to 3 for App, and made one more change."),
        ("[database.Db]", "[database.Db]\n[cache.Hot]", "You added the cache “Hot”."),
        ("calls = ['Db']\n[database.Db]", "", "You deleted Db."),
        ("client.Users", "client.People", "You renamed Users to People."),
        ("Db]\n", "Db]\n[[event]]\nat = '6s'\non = 'Db'\ndown = true", "You changed the scheduled events."),
        ("rate = 5", "rate = 5 # a second", "You edited the system."),
    ] {
        let mut page = open(SYSTEM);
        edit(&mut page, from, to);
        assert_eq!(caption(&page), format!("{sentence} The run starts over with it."));
    }
}

#[test]
fn an_edit_owns_the_caption_and_compares_the_replay_with_the_earlier_run() {
    let mut page = open(&SYSTEM.replace("rate = 5", "rate = 50\nobjective = { success = '99%' }"));
    page.send(Event::Seek(1_000_000)).send(request("n3", json!({"errors": 100})));
    page.send(Event::Seek(7_000_000)).send(request("n3", json!("recover"))).send(Event::Seek(14_000_000));
    assert!(page.session().violation().is_some());

    edit(&mut page, "replicas = 2", "replicas = 3");
    let answer = caption(&page);
    let start = "You set “replicas” to 3 for App. The run was replayed with the same faults. At 14 s, the figures are about \
                 the same. An objective is still missed at";
    assert!(answer.starts_with(start), "{answer}");
    assert_eq!(caption(page.play().wait(12_000)), answer);
    assert!(caption(page.send(Event::Seek(6_500_000))).contains("is violated"), "a rewind leads to before the edit");

    edit(&mut page, "['Db']", "[{ to = 'Db', optional = true }]");
    let results =
        "“Users: 99 % success target” is no longer violated. At 6.5 s, “Success rate” is 100 % instead of 0 %.";
    assert!(caption(&page).ends_with(results), "{}", caption(&page));
    assert!(caption(page.send(crash("n1"))).starts_with("You crashed App 1."), "{}", caption(&page));
}

#[test]
fn a_repair_during_a_retry_storm_is_answered_with_the_retries() {
    for events in ["off", "on"] {
        let mut page = Page::open(&json!({"lab": "own-system", "variant": "retry-storm", "set": {"events": events}}));
        page.send(Event::Seek(6_000_000)).send(request("n3", json!({"slow": 3_000})));
        page.send(Event::Seek(9_000_000)).send(request("n3", json!("recover")));
        assert!(caption(&page).starts_with("You repaired Database."), "{}", caption(&page));

        page.frame_ms = 100.0;
        let answer = caption(page.play().wait(6_000));
        assert!(answer.starts_with("Retries keep Database overloaded. You repaired Database."), "{answer}");
    }
}

#[test]
fn one_side_of_a_comparison_shows_the_whole_shop_on_a_laptop() {
    let mut page = Page::open(&json!({"lab": "own-system"}));
    page.send(Event::SetViewport(Viewport::page(529.0, 332.0)));
    edit(&mut page, "[service.Mailer]", "[database.Ledger]\n[service.Mailer]");
    edit(&mut page, "[service.Payments]", "[service.Payments]\ncalls = ['Ledger']");

    let layout = page.player.run(Side::First).layout().unwrap();
    assert!(layout.height_px() <= 333.0, "{}", layout.height_px());
    assert!(!layout.is_overview(), "the cards keep their values");
}

#[test]
fn an_edit_that_only_delays_a_violation_is_no_fix() {
    let system = SYSTEM.replace("rate = 5", "rate = 50\nobjective = { success = '99%', deadline = '1s' }");
    let mut page = open(&system);
    page.send(Event::Seek(5_000_000)).send(crash("n3")).send(Event::Seek(12_000_000));
    let violated_us = page.session().violation().unwrap().time_us;
    page.send(Event::Seek(violated_us));

    edit(&mut page, "'1s'", "'4s'");
    assert!(caption(&page).contains("is still violated, but later"), "{}", caption(&page));
}

#[test]
fn a_rename_or_a_new_component_hides_no_other_change() {
    let named = |changes: &[(&str, &str)]| {
        let mut page = open(SYSTEM);
        let text = changes.iter().fold(SYSTEM.to_owned(), |text, (from, to)| text.replace(from, to));
        page.send(Event::SetSystem(text));
        caption(&page).split_inclusive('.').next().unwrap().to_owned()
    };
    assert_eq!(named(&[("Db", "Pg")]), "You renamed Db to Pg.");
    assert_eq!(named(&[("Db", "Pg"), ("rate = 5", "rate = 900")]), "You renamed Db to Pg, and made one more change.");
    assert_eq!(
        named(&[("[database.Db]", "[database.Db]\n[cache.Hot]"), ("rate = 5", "rate = 9")]),
        "You added the cache “Hot”, and made one more change."
    );
    assert_eq!(
        named(&[("Db", "Pg"), ("[database.Pg]", "[database.Pg]\nworkers = 2")]),
        "You added the database “Pg”, and made one more change."
    );
}
