//! Scenes that together use every kind of picture on the board.

use view::Stage;
use view::scene::*;

use crate::examples::stage;

pub fn all() -> [(&'static str, Stage); 6] {
    [
        ("threads", threads()),
        ("levels", levels()),
        ("partitions", partitions()),
        ("shards", shards()),
        ("table", table()),
        ("speedup", speedup()),
    ]
}

fn machine(board: Vec<BoardPart>, target: Place) -> Stage {
    let callout = crate::examples::callout(
        Target::Board(target),
        "Thread A read 0. Then B counted to 2.",
        "A will set it back to 1.",
    );
    let scene = Scene { cards: vec![Card::new(0, 0)], board, callout: Some(callout), ..Scene::default() };
    stage(&[("Process", NodeKind::Service)], scene)
}

fn drag(id: u32, max: u64) -> Option<Drag> {
    Some(Drag { id, label: format!("Handle {id}"), min: 0, max, step: 1 })
}

fn span(from: u64, until: u64, text: &str, state: SpanState) -> Span {
    Span { from, until, text: text.into(), hue: Some(1), state, running: false }
}

fn lanes(count: usize) -> BoardPart {
    let running = Span { running: true, ..span(400, 900, "store", SpanState::Working) };
    let spans = vec![span(0, 200, "read", SpanState::Working), span(200, 400, "waits", SpanState::Blocked), running];
    let lanes = Lanes {
        window: (0, 1_000),
        axis: ("0".into(), "1 ms".into()),
        lanes: (1..=count).map(|lane| Lane { label: format!("W{lane}"), spans: spans.clone() }).collect(),
        marker: Some(Marker { at: 700, label: "deadline".into(), drag: drag(9, 1_000) }),
    };
    BoardPart::new("This run", Content::Lanes(lanes))
}

pub fn threads() -> Stage {
    let thread = |id: u32, name: &str| {
        let listing = Listing {
            lines: ["repeat 3 times:", " r = counter", " r = r + 1", " counter = r"].map(str::to_owned).to_vec(),
            current: Some(3),
            hue: Some(id),
            rows: vec![Row::new("Register r", "1").mark_if(id == 1, Mark::Stale)],
            status: (id == 2).then(|| Status::new(StatusKind::Blocked, "Blocked")),
        };
        let press = Press::new(id, format!("Step {name}")).enabled_if(id == 1);
        BoardPart::new(name, Content::Listing(listing)).button(Button::new("Step", press))
    };
    let memory = Listing { rows: vec![Row::new("counter", "2"), Row::new("lock", "A")], ..Listing::default() };
    let column = |value: u32, count, verdict| Column {
        label: value.to_string(),
        count,
        verdict,
        press: Some(Press::new(10 + value, format!("Play a run that ends at {value}"))),
    };
    let columns = vec![column(2, 648, Verdict::Bad), column(3, 30_780, Verdict::Bad), column(6, 20, Verdict::Good)];
    let board = vec![
        thread(1, "Thread A"),
        BoardPart::new("Memory", Content::Listing(memory)),
        thread(2, "Thread B"),
        lanes(2).on_new_row(),
        BoardPart::new("All interleavings", Content::Histogram(columns)),
    ];
    machine(board, Place::new(0, 0, 0))
}

fn bar(low: (&str, u32), high: (&str, u32), state: CellState) -> Bar {
    Bar { low: (low.0.into(), low.1), high: (high.0.into(), high.1), state, ..Bar::default() }
}

fn levels() -> Stage {
    let row = |label: &str, bars, verdict, text: &str| BarRow {
        label: label.into(),
        bars,
        result: Some((verdict, text.into())),
        ..BarRow::default()
    };
    let keys = [("apple", 20), ("fig", 220), ("pear", 600), ("plum", 620)].map(|(key, at)| (Cell::new(key, None), at));
    let deepest = vec![bar(("a", 0), ("g", 280), CellState::Plain), bar(("h", 300), ("q", 640), CellState::Done)];
    let rows = vec![
        BarRow { keys: keys.to_vec(), ..row("Memtable", Vec::new(), Verdict::Neutral, "absent") },
        row("Level 1", vec![bar(("c", 100), ("s", 700), CellState::Active)], Verdict::Bad, "false positive"),
        row("Level 2", deepest, Verdict::Good, "found"),
    ];
    let probe = Some(("get mango".into(), 480));
    let ranges = Ranges { rows, label_chars: 8, result_chars: 14, probe, ..Ranges::default() };
    let leased = CellState::Leased { from_us: 0, until_us: 1_000 };
    let cells = vec![Cell::new("pear", None), Cell::new("fig", Some(2)).state(leased)];
    let log = Strip { label: "WAL".into(), cells, capacity: Some(6), ..Strip::default() };
    let strips = Strips { columns: 8, chars: 5, label_chars: 8, rows: vec![log], ..Strips::default() };
    let board = vec![BoardPart::new("", Content::Strips(strips)), BoardPart::new("Tree", Content::Ranges(ranges))];
    machine(board, Place::new(1, 2, 480))
}

pub fn partitions() -> Stage {
    let cursor = |label: &str, before, hue, drag: Option<Drag>| StripCursor {
        label: label.into(),
        before,
        hue: Some(hue),
        filled: drag.is_none(),
        drag,
    };
    let partition = |index: usize| Strip {
        label: format!("P{index}"),
        first: 100,
        cells: (100..114).map(|offset| Cell::new(offset.to_string(), Some(offset % 3 + 2))).collect(),
        follow: Some(114),
        cursors: vec![
            cursor("search committed", 107, 1, drag(index as u32, 114)),
            cursor("billing committed", 111, 0, drag(2 + index as u32, 114)),
            cursor("search read", 110, 1, None),
            cursor("billing read", 113, 0, None),
        ],
        hatched: Some((107, 110)),
        ties: vec![Tie { node: 2 + index, hue: Some(0) }, Tie { node: 4, hue: Some(1) }],
        ..Strip::default()
    };
    let strips =
        Strips { columns: 12, chars: 3, label_chars: 2, rows: vec![partition(0), partition(1)], ..Strips::default() };
    let card = |node: usize| Card { rows: vec![Row::new("Lag", "3")], ..Card::new(node, node.min(2)) };
    let target = Target::Board(Place::new(0, 1, 108));
    let scene = Scene {
        cards: (0..5).map(card).collect(),
        wires: vec![Wire::new(0, 1)],
        board: vec![BoardPart::new("Topic: orders", Content::Strips(strips)).owned_by(1)],
        callout: Some(crate::examples::callout(
            target,
            "Search read three messages, then crashed.",
            "It will get them again.",
        )),
        ..Scene::default()
    };
    let consumers = ["Billing 1", "Billing 2", "Search"].map(|name| (name, NodeKind::Worker));
    stage(&[&[("Shop", NodeKind::Client), ("Broker", NodeKind::Queue)][..], &consumers].concat(), scene)
}

fn shards() -> Stage {
    let shard = |index: u32| Bar {
        text: format!("S{index}"),
        hue: Some(index),
        tie: Some(Tie { node: index as usize, hue: Some(index) }),
        drag: drag(index, 1_000).filter(|_| index < 4),
        ..bar(("a", 250 * index - 250), ("z", 250 * index), CellState::Plain)
    };
    let ranges = Ranges {
        rows: vec![BarRow { bars: (1..=4).map(shard).collect(), ..BarRow::default() }],
        probe: Some(("put k9".into(), 930)),
        heat: (0..20).map(|slice| if slice > 17 { 900 } else { slice * 10 }).collect(),
        ..Ranges::default()
    };
    let scene = Scene {
        flow: Flow::Down,
        cards: (0..5).map(|node| Card::new(node, node.min(1))).collect(),
        board: vec![BoardPart::new("Key space", Content::Ranges(ranges)).owned_by(0)],
        ..Scene::default()
    };
    stage(&[vec![("Router", NodeKind::Gateway)], vec![("Shard", NodeKind::Database); 4]].concat(), scene)
}

fn table() -> Stage {
    let tile = |index: usize| match index % 2 {
        0 => Tile {
            title: "Plato".into(),
            text: "waits".into(),
            press: Some(Press::new(index as u32, "Step")),
            ..Tile::default()
        },
        _ => Tile { small: true, title: "F".into(), held_by: Some(index - 1), hue: Some(1), ..Tile::default() },
    };
    let arrows = (0..5).map(|seat| Arrow { from: 2 * seat, to: (2 * seat + 8) % 10, state: CellState::AtRisk });
    let graph = Graph { chars: 9, tiles: (0..10).map(tile).collect(), arrows: arrows.collect(), ..Graph::default() };
    machine(vec![BoardPart::new("", Content::Graph(graph))], Place::new(0, 2, 0))
}

fn speedup() -> Stage {
    let points: Vec<(u64, u64)> = (1..=64).map(|n| (n, 10_000 * n / (9 + n))).collect();
    let measured =
        Series { label: "measured".into(), points: vec![points[3], points[15]], measured: true, hue: Some(0) };
    let curve = Curve {
        x_max: (64, "64 workers".into()),
        y_max: (10_000, "10×".into()),
        current: Some((points[15], "6.4×".into())),
        series: vec![Series { label: "Amdahl’s law".into(), points, ..Series::default() }, measured],
    };
    machine(vec![lanes(16), BoardPart::new("Speedup", Content::Curve(curve))], Place::new(1, 0, 0))
}
