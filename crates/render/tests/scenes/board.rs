//! The board's layout, controls and motion.

use netsplit_render::board::{Hotspot, HotspotKind};
use netsplit_render::output::audit;
use netsplit_render::{Arranger, Figure, Viewport, draw, hotspots};
use view::Stage;
use view::layout::Position;
use view::scene::{Arrangement, BoardPart, Card, Content, Graph, Lesson, Move, NodeKind, Place, Scene};

use crate::{DESKTOP, PHONE, board_examples, examples, problems, texts};

fn controls(mut stage: Stage, viewport: Viewport) -> Vec<Hotspot> {
    let layout = Arranger::default().arrange(&mut stage, viewport).unwrap();
    hotspots(stage.scene.as_ref().unwrap(), &layout)
}

#[test]
fn examples_have_no_faults() {
    let mut found = Vec::new();
    for (name, stage) in board_examples::all() {
        for viewport in audit::VIEWPORTS {
            let place = format!("{name} in {} × {}", viewport.width, viewport.height);
            found.extend(problems(stage.clone(), viewport).into_iter().map(|problem| format!("{place}: {problem}")));
        }
    }
    assert_eq!(found, [""; 0]);
}

#[test]
fn a_small_picture_drops_the_lesson_last() {
    let shown_parts = |lesson| {
        let mut stage = board_examples::threads();
        let scene = stage.scene.as_mut().unwrap();
        scene.board = vec![scene.board.last().unwrap().clone(); 4];
        scene.lesson = lesson;
        let layout = Arranger::default().arrange(&mut stage, Viewport::new(390.0, 200.0)).unwrap();
        [0, 3].map(|part| layout.shows_part(part))
    };

    assert_eq!(shown_parts(None), [true, false]);
    assert!(shown_parts(Some(Lesson::Part(3)))[1]);
}

#[test]
fn buttons_and_columns_are_targets_of_at_least_24_px() {
    let found = controls(board_examples::threads(), DESKTOP);
    assert_eq!(found.iter().map(|it| it.id).collect::<Vec<_>>(), [1, 2, 9, 12, 13, 16]);
    assert_eq!([found[0].kind, found[1].kind], [true, false].map(|enabled| HotspotKind::Press { enabled }));
    assert!(found.iter().all(|it| it.rect.width >= 24.0 && it.rect.height >= 24.0));
}

#[test]
fn a_dragged_cursor_snaps_to_the_nearest_position_in_its_range() {
    for viewport in [DESKTOP, PHONE] {
        let handle = controls(board_examples::partitions(), viewport).into_iter().find(|it| it.id == 2).unwrap();
        let HotspotKind::Drag(track) = handle.kind else { panic!("{handle:?}") };
        assert_eq!(track.value_at(handle.rect.center().x), 111);
        assert_eq!(track.value_at(track.x_of(109) + 5.0), 109);
        assert_eq!([track.value_at(-1e6), track.value_at(1e6)], [0, 114]);
    }
}

#[test]
fn a_value_glides_between_places_unless_motion_is_reduced() {
    let mut stage = board_examples::threads();
    let (from, to) = (Place::new(0, 0, 0), Place::new(1, 0, 0));
    let store = Move { from, to, text: "store 1".into(), hue: None, at_us: 100, lasts_us: 100 };
    stage.scene.as_mut().unwrap().moves.push(store);
    let layout = Arranger::default().arrange(&mut stage, DESKTOP).unwrap();
    let x = |time_us, still| {
        let figures = draw::motion(&stage, &layout, time_us, still);
        figures.iter().find(|it| texts(std::slice::from_ref(it)) == ["store 1"]).map(|it| it.text_box().unwrap().x)
    };
    assert!(x(110.0, false).unwrap() + 50.0 < x(190.0, false).unwrap());
    assert_eq!([x(99.0, false), x(100.0, false), x(200.0, false), x(150.0, true)], [None; 4]);
}

#[test]
fn a_running_span_grows_until_its_end() {
    let mut stage = board_examples::threads();
    let layout = Arranger::default().arrange(&mut stage, DESKTOP).unwrap();
    let [early, late, ended, later] = [500.0, 800.0, 900.0, 950.0].map(|it| draw::motion(&stage, &layout, it, false));
    assert!(early != late && late != ended && ended == later);
}

#[test]
fn the_legend_of_cursors_closes_up_to_fit_a_phone() {
    let mut stage = board_examples::partitions();
    let Content::Strips(strips) = &mut stage.scene.as_mut().unwrap().board[0].content else { panic!("no strips") };
    strips.rows = vec![strips.rows[0].clone(); 6];
    for cursor in strips.rows.iter_mut().flat_map(|row| &mut row.cursors) {
        cursor.label = cursor.label.replace("committed", "commit");
    }
    let layout = Arranger::default().arrange(&mut stage, PHONE).unwrap();
    let figures = draw::backdrop(&stage, &layout);
    for label in ["search commit", "billing commit", "search read", "billing read"] {
        assert_eq!(texts(&figures).iter().filter(|&&text| text == label).count(), 1, "{label}");
    }
}

#[test]
fn a_dot_without_a_name_shows_its_id_above_its_part() {
    let arrangement = Arrangement::Grid { columns: 5, rows: 3, tile_columns: 1 };
    let graph = Content::Graph(Graph { arrangement, chars: 2, tiles: Vec::new(), arrows: Vec::new() });
    let scene = Scene {
        cards: (0..9).map(|node| Card::new(node, node / 3)).collect(),
        board: (0..9).map(|node| BoardPart::new("", graph.clone()).owned_by(node)).collect(),
        ..Scene::default()
    };
    let mut stage = examples::stage(&[("", NodeKind::Database); 9], scene);
    let layout = Arranger::default().arrange(&mut stage, Viewport::new(390.0, 400.0)).unwrap();
    assert!((0..9).any(|node| layout.slot(node).width < 40.0));
    for (index, node) in stage.nodes.iter().enumerate() {
        assert_eq!(texts(&draw::node(&stage, &layout, index)), [node.id.as_str()]);
    }
}

#[test]
fn a_crowded_flag_stays_beside_the_flag_in_its_way() {
    let mut stage = board_examples::partitions();
    let Content::Strips(strips) = &mut stage.scene.as_mut().unwrap().board[0].content else { panic!("no strips") };
    strips.rows.truncate(1);
    for (cursor, before) in strips.rows[0].cursors.iter_mut().zip([109, 114, 109, 114]) {
        cursor.before = before;
    }
    strips.rows[0].cursors[3].label = "billing processed".into();
    strips.rows[0].cursors[3].hue = Some(2);
    let layout = Arranger::default().arrange(&mut stage, DESKTOP).unwrap();
    let figures = draw::backdrop(&stage, &layout);
    let flag =
        |label| figures.iter().find(|it| texts(std::slice::from_ref(it)) == [label]).unwrap().text_box().unwrap();
    let gap = flag("billing committed").x - flag("billing processed").right();
    assert!((0.0..15.0).contains(&gap), "{gap}");
}

#[test]
fn crowded_flags_of_one_owner_at_one_position_merge() {
    let mut stage = board_examples::partitions();
    let Content::Strips(strips) = &mut stage.scene.as_mut().unwrap().board[0].content else { panic!("no strips") };
    strips.rows.truncate(1);
    for (cursor, before) in strips.rows[0].cursors.iter_mut().zip([109, 114, 109, 114]) {
        cursor.before = before;
    }
    strips.rows[0].cursors[3].label = "billing processed".into();
    let layout = Arranger::default().arrange(&mut stage, DESKTOP).unwrap();
    let figures = draw::backdrop(&stage, &layout);
    assert!(texts(&figures).contains(&"billing committed & processed"));
    assert!(!texts(&figures).contains(&"billing committed"));
}

#[test]
fn the_legend_explains_a_cursor_that_only_a_later_row_has() {
    let mut stage = board_examples::partitions();
    let Content::Strips(strips) = &mut stage.scene.as_mut().unwrap().board[0].content else { panic!("no strips") };
    strips.rows = vec![strips.rows[0].clone(); 6];
    for row in &mut strips.rows[1..] {
        row.cursors.drain(..2);
    }
    strips.rows[0].cursors.truncate(1);
    strips.rows[1].cursors.extend_from_within(..);
    let layout = Arranger::default().arrange(&mut stage, PHONE).unwrap();
    let figures = draw::backdrop(&stage, &layout);
    for label in ["search committed", "search read", "billing read"] {
        assert_eq!(texts(&figures).iter().filter(|&&text| text == label).count(), 1, "{label}");
    }
}

#[test]
fn an_empty_slot_is_not_drawn() {
    let figures = |state| {
        let mut stages = board_examples::all().into_iter().map(|(_, stage)| stage);
        let mut stage = stages.next().unwrap();
        let tiles = vec![view::scene::Tile { state, ..Default::default() }];
        let graph = Graph {
            arrangement: Arrangement::Grid { columns: 1, rows: 1, tile_columns: 1 },
            chars: 8,
            arrows: Vec::new(),
            tiles,
        };
        let scene = stage.scene.as_mut().unwrap();
        (scene.board, scene.callout) = (vec![BoardPart::new("Slots", Content::Graph(graph))], None);
        let layout = Arranger::default().arrange(&mut stage, DESKTOP).unwrap();
        draw::backdrop(&stage, &layout).len()
    };
    assert!(figures(view::scene::CellState::Hollow) < figures(view::scene::CellState::Plain));
}

#[test]
fn a_dragged_node_carries_the_same_figures_to_each_place() {
    let held_at = |position: Position| {
        let (mut stage, mut arranger) = (board_examples::partitions(), Arranger::default());
        (stage.nodes[1].position, stage.nodes[1].moved) = (position, true);
        arranger.held = Some(1);
        let layout = arranger.arrange(&mut stage, Viewport::new(1_400.0, 800.0)).unwrap();
        let (fixed, carried) = (draw::fixed_backdrop(&stage, &layout), draw::carried(&stage, &layout));
        assert_eq!(fixed.len() + carried.len(), draw::backdrop(&stage, &layout).len());
        assert!(!texts(&fixed).contains(&"Topic: orders"));
        (layout.carried_origin().unwrap(), carried)
    };
    let [(here, first), (there, second)] = [Position { x: 480, y: 120 }, Position { x: 500, y: 200 }].map(held_at);
    let boxes = |figures: &[Figure]| figures.iter().filter_map(Figure::text_box).collect::<Vec<_>>();

    assert_ne!(here, there);
    assert!(texts(&first).contains(&"Topic: orders"));
    assert_eq!(boxes(&first), boxes(&second));
}

#[test]
fn a_node_at_rest_carries_nothing() {
    let mut stage = board_examples::partitions();
    let layout = Arranger::default().arrange(&mut stage, DESKTOP).unwrap();

    assert_eq!((layout.carried_origin(), draw::carried(&stage, &layout)), (None, Vec::new()));
    assert_eq!(draw::fixed_backdrop(&stage, &layout), draw::backdrop(&stage, &layout));
}
