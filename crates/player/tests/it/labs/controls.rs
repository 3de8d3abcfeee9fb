//! The controls on the stage: clicks on links, the place of a selection's menu, typed requests, and names in the lenses.

use netsplit_player::menu_placement::Surroundings;
use netsplit_player::ring::RingEvent;
use netsplit_player::{CaptionSource, Event, PressKind, QuickRequest, Selection};
use render::Rect;
use render::interaction::hit;
use serde_json::{Value, json};
use view::geometry::{Point, Size};
use view::lens::inspector::Field;
use view::{pointer, shapes};

use super::entry;
use crate::page::{Page, crash};

impl Page {
    /// A spot on a link that has a message in flight, as near to the message as no node is.
    fn spot_on_busy_link(&self) -> Option<Point> {
        let stage = self.stage();
        let mut spots = stage.messages.iter().map(|it| shapes::message_position(stage, it, self.time_us() as f64));
        spots.find(|&spot| !pointer::on_node(stage, spot) && self.link_at(spot).is_some())
    }

    fn link_at(&self, spot: Point) -> Option<(usize, usize)> {
        hit::nearest_wire(self.stage(), spot, netsplit_player::gesture::LINK_REACH)
    }

    /// Points and clicks as the stage does: a message that takes the press is caught, and otherwise the link is toggled.
    fn click(&mut self, spot: Point) {
        self.send(Event::Hover(Some(spot)));
        assert!(self.player.hovered_message().is_none());
        self.send(Event::AimAtMessage { spot, kind: PressKind::Click });
        match self.link_at(spot) {
            _ if self.player.has_aimed_message() => self.send(Event::CatchMessage),
            Some((a, b)) => self.send(Event::ToggleLink(a, b)),
            None => self.send(Event::Select(None)),
        };
    }

    fn cuts(&self) -> usize {
        self.commands().iter().filter(|command| command["do"] == "cut").count()
    }

    fn surroundings(&self) -> Surroundings<'_> {
        let Size { width, height } = self.stage().size();
        Surroundings::new(&self.player, Rect::new(0.0, 0.0, width, height)).unwrap()
    }

    /// A place for the selection's menu as a panel, or else as a row.
    fn menu_place(&self) -> Option<Rect> {
        let place = |size| self.surroundings().find_place(size, None);
        place(Size::new(228.0, 114.0)).or_else(|| place(Size::new(430.0, 40.0))).map(|place| place.rect)
    }

    /// Submits a text to a node's quick request, and returns the operation that the run got.
    fn submit(&mut self, node: &str, text: &str) -> Value {
        let command = QuickRequest::of(&self.player, node).unwrap().command(text).unwrap();
        self.send(Event::Execute(command)).commands().pop().unwrap()["op"].clone()
    }

    fn inspected(&self, node: &str, name: &str) -> Field {
        let groups = self.session().inspector(node, false).unwrap().groups;
        groups.into_iter().flat_map(|group| group.fields).find(|field| field.name == name).unwrap()
    }
}

#[test]
fn thirty_clicks_on_busy_links_are_thirty_cuts() {
    for lab in ["paxos", "quorum", "pbft", "cap", "raft-log"] {
        let mut page = Page::of_lab(entry(lab));
        for round in 0..6 {
            page.wait(60).watch(3_000.0, |page| page.spot_on_busy_link().is_some());
            // Some labs are quiet until their guide's button is pressed.
            if page.spot_on_busy_link().is_none() && page.press() {
                page.watch(5_000.0, |page| page.spot_on_busy_link().is_some());
            }
            let spot = page.spot_on_busy_link().unwrap_or_else(|| panic!("{lab} has no traffic in round {round}"));

            let cuts = page.cuts();
            page.click(spot);
            assert!(page.cuts() == cuts + 1 && page.is_playing() && !page.player.is_slowed(), "{lab}, round {round}");
            page.send(Event::Undo);
        }
    }
}

#[test]
fn a_click_cuts_an_idle_link_and_the_caption_answers_it() {
    let mut page = Page::of_lab(entry("raft-election"));
    page.wait(1_000).send(Event::Select(Some(Selection::Node("n1".into()))));
    let is_follower = |node: usize| page.stage().nodes[node].role == "follower";
    let link = page.stage().links.iter().find(|link| is_follower(link.a) && is_follower(link.b)).unwrap();
    let spot = shapes::point_on_link(page.stage(), (link.a, link.b), 0.5);

    page.click(spot);
    assert_eq!((page.cuts(), page.caption().source), (1, CaptionSource::Answer));
    assert!(matches!(page.player.display().selected, Some(Selection::Link(..))));
    page.click(spot);
    assert!(page.stage().links.iter().all(view::Link::up));
}

#[test]
fn a_menu_is_beside_its_node_covers_none_and_stays_through_a_crash() {
    for lab in ["raft-election", "paxos", "quorum"] {
        let mut page = Page::of_lab(entry(lab));
        for id in page.stage().nodes.iter().map(|node| node.id.clone()).collect::<Vec<_>>() {
            page.send(Event::Select(Some(Selection::Node(id.clone()))));
            let menu = page.menu_place().unwrap_or_else(|| panic!("{lab} has no room beside {id}"));
            let layout = page.run().layout().unwrap();
            assert!(!page.stage().shown_nodes().any(|node| layout.slot(node).intersects(&menu)), "{lab} {id}");

            page.send(crash(&id));
            assert!(page.surroundings().keeps(menu), "{lab} {id}");
            page.send(Event::Undo);
        }
    }
}

#[test]
fn a_menu_gives_way_to_a_node_and_has_no_place_on_a_full_stage() {
    let mut page = Page::of_lab(entry("raft-election"));
    let menu = page.send(Event::Select(Some(Selection::Node("n1".into())))).menu_place().unwrap();
    page.send(Event::DragNode { node: "n2".into(), spot: menu.center() }).send(Event::DropNode);
    assert!(!page.surroundings().keeps(menu));
    assert_eq!(page.surroundings().find_place(Size::new(900.0, 300.0), None), None);
}

#[test]
fn a_client_writes_a_typed_value_under_the_stages_name_for_its_key() {
    for (lab, written) in [("raft-log", json!({"put": ["x", 42]})), ("quorum", json!({"write": [1, 42]}))] {
        let mut page = Page::of_lab(entry(lab));
        let request = QuickRequest::of(&page.player, "c1").unwrap();
        assert_eq!(request.field.unwrap().key_name.as_deref(), Some("x"), "{lab}");
        assert_eq!(page.submit("c1", " 42 "), written);
    }
}

#[test]
fn the_rings_client_writes_the_key_that_is_looked_up() {
    let mut page = Page::of_lab(entry("hash-ring"));
    assert_eq!(page.submit("c1", "7"), json!({"put": ["kiwi", 7]}));

    page.send(Event::Ring(RingEvent::SetKey(" zebra ".into())));
    assert_eq!(QuickRequest::of(&page.player, "c1").unwrap().field.unwrap().key_name.as_deref(), Some("zebra"));
    assert_eq!(page.submit("c1", "77"), json!({"put": ["zebra", 77]}));
}

#[test]
fn the_request_form_offers_the_keys_of_quorum_by_their_names() {
    for op in entry("quorum").info.ops {
        let choices = op.args[0].choices();
        assert_eq!((choices.len(), choices[1], choices[15]), (16, (2, "y"), (16, "k16")), "{}", op.id);
    }
}

#[test]
fn a_what_if_button_calls_the_sender_by_its_name() {
    let mut page = Page::of_lab(entry("quorum"));
    let session = page.send(Event::Seek(200_000)).session();
    let questions: Vec<String> = (1..session.step_count()).filter_map(|step| session.what_if_question(step)).collect();
    for sender in ["Reader", "Oslo"] {
        assert!(questions.iter().any(|it| it.starts_with(&format!("What if {sender}'s "))), "{questions:?}");
    }
}

#[test]
fn a_first_operation_with_at_most_one_value_is_one_step() {
    assert_eq!(Page::of_lab(entry("paxos")).submit("p1", "7"), json!({"propose": 7}));
    assert_eq!(Page::of_lab(entry("cap")).submit("n1", ""), json!("buy"));
    assert!(QuickRequest::of(&Page::of_lab(entry("quorum")).player, "c2").is_none(), "the reader has a button to read");
    for (lab, reason) in [("quorum", "clients write"), ("pbft", "it is a fault"), ("two-phase-commit", "three values")]
    {
        assert!(QuickRequest::of(&Page::of_lab(entry(lab)).player, "n1").is_none(), "{lab}: {reason}");
    }
}

#[test]
fn an_invalid_value_is_refused_with_what_the_field_takes() {
    let request = QuickRequest::of(&Page::of_lab(entry("paxos")).player, "p1").unwrap();
    for text in ["", "seven", "1000", "-1", "1.5"] {
        assert_eq!(request.command(text).unwrap_err(), "Enter a whole number from 0 to 999.", "{text}");
    }
}

#[test]
fn the_lenses_use_the_stages_names() {
    let mut page = Page::of_lab(entry("raft-log"));
    page.send(Event::Seek(2_000_000));
    let stage = page.stage();
    let leader = stage.nodes.iter().position(|node| node.role == "leader").unwrap();
    let names: Vec<&str> = (0..stage.nodes.len()).map(|node| stage.name(node)).collect();
    let id = &stage.nodes[leader].id;

    assert_eq!(page.inspected(id, "leader").value, "itself");
    assert_eq!(page.inspected(id, "voted for").value, names[leader]);
    assert_eq!(page.inspected(id, "members").value, names[..5].join(", "));
    assert_eq!(page.session().displayed_space_time().processes, names);
    let step = page.session().recently_handled(Some("c1"), 5_000).next().unwrap();
    assert!(step.sentence.contains("Alice") && !step.sentence.contains("c1"), "{}", step.sentence);
}
