//! Tests that the drawn ring matches the run: its counts, server positions, faults and layout.

// float-ok: these tests measure a drawing.

use std::rc::Rc;
use std::sync::Arc;

use lab::prelude::*;
use render::diagrams::ring::{BASE_LAYER, Frame, HeldToken, Input, RingArranger};
use render::layout::reveal::Reveal;
use render::output::audit;
use render::{Color, Figure, Layout, Viewport, draw};
use session::{Run, Session};
use view::geometry::Point;
use view::lens::ring::Query;

use crate::hash_ring::ENTRY;

const DESKTOP: Viewport = audit::VIEWPORTS[0];
/// The stage on a 390 × 664 phone and a 1366 × 650 laptop, each without and with a tour.
const SMALL_STAGES: [Viewport; 4] = [
    Viewport::new(390.0, 304.0),
    Viewport::new(390.0, 240.0),
    Viewport::new(1058.0, 409.0),
    Viewport::new(1058.0, 300.0),
];

/// Opens the lab as the page does, with more settings.
fn open(variant: &str, settings: &str) -> Session {
    let mut run = Run { variant: ENTRY.info.variant(variant).unwrap(), ..Run::of_opening(&ENTRY).unwrap() };
    for (key, value) in settings.split(' ').filter_map(|setting| setting.split_once('=')) {
        run.settings.set(ENTRY.info.params, key, value).unwrap();
    }
    let mut session = run.open().unwrap();
    session.seek(100_000);
    session
}

fn request(session: &mut Session, op: Value) {
    session.apply(&json!({"do": "request", "node": "a1", "op": op})).unwrap();
}

fn join(session: &mut Session, server: &str) {
    session.apply(&json!({"do": "add-node", "node": server})).unwrap();
    request(session, json!({"add-server": server}));
}

fn settle(session: &mut Session) {
    session.seek(session.time_us() + 400_000);
}

/// The input while a server's first virtual node is dragged to this position.
fn dragging(server: &str, position: u32) -> Input {
    Input { held: Some(HeldToken { server: server.into(), index: 0, position }), ..Input::default() }
}

/// A session's stage, laid out as a ring.
struct Drawing {
    stage: Stage,
    layout: Rc<Layout>,
}

impl Drawing {
    fn new(session: &Session, input: &Input, viewport: Viewport) -> Self {
        let mut stage = session.stage();
        let ask = Query { known: None, key: Some(input.key.clone()) };
        let layout =
            RingArranger::default().arrange(&mut stage, session.ask(&ask).unwrap(), input, session.reveal(), viewport);
        Self { stage, layout }
    }

    fn of(session: &Session) -> Self {
        Self::new(session, &Input::default(), DESKTOP)
    }

    fn layer(&self, name: &str) -> Arc<[Figure]> {
        self.layout.custom.as_ref().unwrap().layer(name)
    }

    fn texts(&self, layer: &str) -> Vec<String> {
        let text = |figure: &Figure| if let Figure::Text { text, .. } = figure { Some(text.clone()) } else { None };
        self.layer(layer).iter().filter_map(text).collect()
    }

    /// Counts the shapes in a layer whose fill and outline width satisfy `counts`.
    fn dots(&self, layer: &str, counts: impl Fn(Color, f64) -> bool) -> usize {
        let dots = |figure: &Figure| match figure {
            Figure::Path { d, fill, width, .. } if counts(*fill, *width) => d.matches('M').count(),
            _ => 0,
        };
        self.layer(layer).iter().map(dots).sum()
    }

    /// The number of keys shown at a server's load bar, or 0 if the server has no bar.
    fn load(&self, server: &str) -> usize {
        self.texts("ring-loads")
            .iter()
            .skip_while(|text| *text != server)
            .nth(1)
            .map_or(0, |load| load.parse().unwrap())
    }

    /// The numbers of moved keys that are shown: for the scheme in use, and then for modulo hashing.
    fn moved(&self) -> Vec<usize> {
        self.texts("ring-moves").iter().filter_map(|text| text.strip_suffix(" of 24")?.parse().ok()).collect()
    }

    fn assert_counts_agree(&self) {
        assert_eq!(self.dots("ring-keys", |_, _| true), 24);
        for (id, hue) in self.stage.nodes.iter().filter_map(|node| Some((&node.id, node.hue?))) {
            assert_eq!(self.load(id), self.dots("ring-keys", |fill, _| fill == Color::Hue(hue)), "{id}");
        }

        let [moved, by_modulo] = [0, 1].map(|row| self.moved().get(row).copied().unwrap_or(0));
        assert_eq!(moved, self.dots("ring-keys", |_, outline| outline > 2.0));
        assert_eq!(moved, self.dots("ring-moves", |fill, _| matches!(fill, Color::Hue(_))));
        assert_eq!(by_modulo, self.dots("ring-moves", |fill, _| fill == Color::Fault));
    }

    fn assert_sits_at(&self, server: &str, position: u32) {
        let at = self.stage.nodes.iter().find(|node| node.id == server).unwrap().position;
        let Point { x, y } = Frame::new(DESKTOP, &Reveal::default()).point(position, 0.0);
        assert_eq!((at.x, at.y), (x.round() as i32, y.round() as i32), "{server}");
    }
}

fn changes() -> [Value; 5] {
    [
        json!({"token": ["n3", 0, 1_u32 << 30]}),
        json!({"remove-server": "n2"}),
        json!({"virtual-nodes": 32}),
        json!({"weight": ["n1", 3]}),
        json!({"add-server": "n2"}),
    ]
}

#[test]
fn every_count_agrees_with_the_dots_and_the_servers() {
    let runs =
        [("correct", ""), ("correct", "replicas=3"), ("correct", "rendezvous=on"), ("modulo-called-consistent", "")];
    for (variant, settings) in runs {
        let mut session = open(variant, settings);
        for change in changes() {
            request(&mut session, change);
            for _ in 0..40 {
                session.step();
                Drawing::of(&session).assert_counts_agree();
            }

            settle(&mut session);
            let drawing = Drawing::of(&session);
            for node in session.state().nodes.iter().filter(|node| node.role == "server") {
                assert_eq!(node.detail["ring"]["owned"], drawing.load(&node.id), "{variant} {settings}: {}", node.id);
            }
        }
    }
}

#[test]
fn a_join_shows_the_moved_keys_for_the_ring_and_for_modulo() {
    let [ring, modulo] = ["correct", "modulo-called-consistent"].map(|variant| {
        let mut session = open(variant, "");
        join(&mut session, "n5");
        settle(&mut session);
        session
    });

    let sent = [&ring, &modulo].map(|session| session.metrics()["keys-moved"].as_u64().unwrap() as usize);
    assert_eq!(sent, [3, 21]);
    assert_eq!(Drawing::of(&ring).moved(), sent);
    assert_eq!(Drawing::of(&ring).texts("ring-transfers"), ["3 keys"]);
    assert_eq!(Drawing::of(&ring).texts("ring-names")[1..], ["tart", "rye", "plum"]);
}

#[test]
fn keys_count_for_their_new_owner_once_they_arrive() {
    let mut session = open("correct", "");
    join(&mut session, "n5");
    let batch = (0..100).find_map(|_| {
        session.step();
        session.stage().messages.into_iter().find(|message| message.kind == "batch")
    });
    let batch = batch.unwrap();
    assert_eq!((&*batch.label.unwrap().text, Drawing::of(&session).load("n5")), ("plum rye tart", 0));

    session.seek(batch.due_us + 1);
    assert_eq!(Drawing::of(&session).load("n5"), 3);
}

#[test]
fn a_dropped_server_stays_in_place_and_matches_the_preview() {
    for (settings, position) in ["vnodes=1", "vnodes=8"]
        .into_iter()
        .flat_map(|settings| (0..16).map(move |sixteenth| (settings, sixteenth << 28)))
    {
        let mut session = open("correct", settings);
        let preview = Drawing::new(&session, &dragging("n3", position), DESKTOP);
        preview.assert_sits_at("n3", position);
        preview.assert_counts_agree();

        request(&mut session, json!({"token": ["n3", 0, position]}));
        Drawing::of(&session).assert_sits_at("n3", position);
        settle(&mut session);

        let result = Drawing::of(&session);
        result.assert_sits_at("n3", position);
        assert_eq!((preview.texts("ring-loads"), preview.moved()), (result.texts("ring-loads"), result.moved()));
    }
}

#[test]
fn a_server_dropped_during_a_handoff_stays_in_place() {
    let mut session = open("correct", "");
    request(&mut session, json!({"token": ["n3", 0, 1 << 30]}));
    request(&mut session, json!({"token": ["n1", 0, 1 << 29]}));
    Drawing::of(&session).assert_sits_at("n3", 1 << 30);
    Drawing::of(&session).assert_sits_at("n1", 1 << 29);
}

#[test]
fn a_drag_on_a_thousand_virtual_nodes_reuses_the_base_layer() {
    let session = open("correct", "nodes=5 vnodes=200");
    let mut arranger = RingArranger::default();
    let [before, after] = [Input::default(), dragging("n1", 77)].map(|input| {
        let layout = arranger.arrange(
            &mut session.stage(),
            session.ask(&Query::default()).unwrap(),
            &input,
            session.reveal(),
            DESKTOP,
        );
        layout.custom.clone().unwrap()
    });

    assert!(Arc::ptr_eq(&before.layer(BASE_LAYER), &after.layer(BASE_LAYER)));
    assert!(after.layer(BASE_LAYER).len() <= 10 && after.layer("ring-drag").len() <= 7);
}

#[test]
fn a_lookup_names_the_servers_that_a_write_reaches() {
    let mut session = open("correct", "replicas=2");
    session.apply(&json!({"do": "request", "node": "c1", "op": {"put": ["pizza", 7]}})).unwrap();
    settle(&mut session);

    let holders = session.state().nodes.into_iter().filter(|node| node.detail["map"]["pizza"] == 7);
    assert_eq!(holders.map(|node| node.id).collect::<Vec<_>>(), ["n2", "n4"]);

    let hub =
        |key: &str| Drawing::new(&session, &Input { key: key.into(), ..Input::default() }, DESKTOP).texts("ring-hub");
    assert_eq!(hub("pizza")[2..], ["hashes to the 83% mark", "Next server clockwise: n4", "Copies on n2"]);
    assert_eq!(hub(&"é".repeat(17))[2..], ["This key is too long"]);
}

#[test]
fn sample_keys_survive_a_restart_and_stay_deleted_after_a_move() {
    let mut session = open("correct", "write-every-ms=0");
    join(&mut session, "n5");
    settle(&mut session);

    for action in ["crash", "restart"] {
        session.apply(&json!({"do": action, "node": "n2"})).unwrap();
    }
    assert_eq!(session.state().nodes[1].detail["ring"]["keys"], 10);
}

#[test]
fn crashes_cuts_and_partitions_are_visible() {
    let faults = |command: Value| {
        let mut session = open("correct", "");
        session.apply(&command).unwrap();
        let drawing = Drawing::of(&session);
        let links =
            drawing.stage.links.iter().filter(|link| !draw::link(&drawing.stage, &drawing.layout, link).is_empty());
        let captions = drawing.texts("ring-names").into_iter().filter(|text| text.starts_with(char::is_uppercase));
        (captions.collect::<Vec<_>>().join(", "), links.count())
    };

    assert_eq!(faults(json!({"do": "crash", "node": "n1"})), ("Crashed".into(), 0));
    assert_eq!(faults(json!({"do": "cut", "from": "n1", "to": "n2"})), (String::new(), 1));
    let partition = json!({"do": "partition", "groups": [["n1", "n4"], ["n2", "n3", "c1", "a1"]]});
    assert_eq!(faults(partition), ("Cut off, Cut off".into(), 0));
}

#[test]
fn every_partition_gives_each_node_the_region_of_its_side() {
    let ids = ["n1", "n2", "n3", "n4", "c1", "a1"];
    for mask in 1..32 {
        let group = |bit| (0..6).filter(|index| mask >> index & 1 == bit).map(|index| ids[index]).collect::<Vec<_>>();
        let mut session = open("correct", "");
        session.apply(&json!({"do": "partition", "groups": [group(0), group(1)]})).unwrap();

        for viewport in [DESKTOP, SMALL_STAGES[0]] {
            let Drawing { stage, layout } = Drawing::new(&session, &Input::default(), viewport);
            assert!(stage.sides.count() >= 2 && !draw::sides(&stage, &layout).is_empty(), "{:?}", group(1));
            for node in 0..ids.len() {
                assert_eq!(layout.side_at(layout.slot(node).center()), stage.sides.of(node), "{:?}", group(1));
            }
            assert_eq!(audit::problems(&stage, &layout), [""; 0], "{:?}", group(1));
        }
    }
}

#[test]
fn the_ring_fits_every_stage() {
    let mut problems = Vec::new();
    for settings in
        ["", "hash=sha-1 nodes=9 clients=3 replicas=3", "hash=crc-32 keys=70", "rendezvous=on", "nodes=40 keys=1000"]
    {
        let mut session = open("correct", settings);
        for change in changes() {
            request(&mut session, change);
            for pause_us in [18_000, 300_000] {
                session.seek(session.time_us() + pause_us);
                for viewport in audit::VIEWPORTS.into_iter().chain(SMALL_STAGES) {
                    let Drawing { stage, layout } = Drawing::new(&session, &Input::default(), viewport);
                    let place = format!("with {settings:?} in {} × {}", viewport.width, viewport.height);
                    problems
                        .extend(audit::problems(&stage, &layout).iter().map(|problem| format!("{problem} {place}")));
                }
            }
        }
    }

    assert!(problems.is_empty(), "{}", problems.join("\n"));
}
