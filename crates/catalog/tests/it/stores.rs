//! The stores of several labs before one judge, and the pane of operations that they share.

use catalog::catalog;
use session::{Run, Session};
use view::pane::{Block, Mark, Pane, PaneAction, PaneQuery, Span};

fn play(run: &str, at_us: u64) -> Session {
    let mut session = Run::from_text(catalog(), run).unwrap().open().unwrap();
    session.seek(at_us);
    session
}

fn pane(session: &Session, id: &str, args: &[(&str, &str)]) -> Pane {
    let args = args.iter().map(|&(name, value)| (name.to_owned(), value.to_owned())).collect();
    session.whole_pane(catalog(), id, &PaneQuery { args }).unwrap()
}

fn stores(args: &[(&str, &str)]) -> Pane {
    pane(&play(r#"{"lab": "consistency-models"}"#, 0), "stores", args)
}

fn acts(block: &Block) -> Vec<PaneAction> {
    let items: Vec<_> = match block {
        Block::Text(text) => text.lines.iter().collect(),
        Block::Facts(facts) => facts.groups[0].facts.iter().flat_map(|fact| &fact.value).collect(),
        _ => panic!("{block:?}"),
    };
    items.iter().flat_map(|item| &item.acts).map(|act| act.action.clone()).collect()
}

fn spans(block: &Block) -> Vec<&Span> {
    let Block::Lanes(lanes) = block else { panic!("{block:?}") };
    lanes.lanes.iter().flat_map(|lane| &lane.spans).collect()
}

#[test]
fn each_store_has_its_row() {
    let row = |action: &PaneAction| {
        let PaneAction::SetArg(name, id) = action else { panic!("{action:?}") };
        let Block::Grid(grid) = &stores(&[(name, id)]).blocks[2] else { panic!("{id} has no row") };
        grid.rows[0].cells.iter().fold(format!("{id}:"), |row, cell| row + " " + &cell.item.text)
    };
    // Linearizable, sequential, causal; read your writes, monotonic reads, writes follow reads, monotonic writes.
    let expected = [
        "chain: yes yes yes yes yes yes yes",
        "craq: yes yes yes yes yes yes yes",
        "quorum-5-3-3: yes yes yes yes yes yes yes",
        "quorum-3-1-1: no no no no no yes yes",
        "primary-log: yes yes yes yes yes yes yes",
        "async: no no no no no yes yes",
        "sticky: no no no no yes yes yes",
        "wait: no yes yes yes yes yes yes",
    ];
    assert_eq!(acts(&stores(&[]).blocks[1]).iter().map(row).collect::<Vec<_>>(), expected);
}

#[test]
fn no_other_lab_is_needed_until_a_store_is_picked() {
    assert_eq!(play(r#"{"lab": "consistency-models"}"#, 0).pane("stores", &PaneQuery::default()).unwrap().needs, None);
}

#[test]
fn a_witness_opens_where_the_oracle_of_its_own_lab_finds_the_same() {
    for (store, guarantee) in [
        ("quorum-3-1-1", "linearizability"),
        ("quorum-3-1-1", "monotonic-reads"),
        ("async", "monotonic-reads"),
        ("sticky", "read-your-writes"),
    ] {
        let judged = stores(&[("stores", store), ("witness", guarantee)]);
        let [.., words, drawn] = &judged.blocks[..] else { panic!("{judged:?}") };
        let [PaneAction::Open(moment)] = acts(words)[..] else { panic!("{words:?}") };
        let broken =
            |at_us| play(moment.run, at_us).verdicts().iter().any(|it| it.property == guarantee && it.reason.is_some());
        assert_eq!((broken(moment.at_us - 1), broken(moment.at_us)), (false, true), "{store} {guarantee}");
        let last = spans(drawn).into_iter().find(|span| span.item.style.mark == Some(Mark::No)).unwrap();
        let own = pane(&play(moment.run, moment.at_us), "history", &[]);
        assert!(spans(&own.blocks[0]).iter().any(|span| span.item.text == last.item.text && span.until == last.until));
        assert!(spans(&own.blocks[2]).len() >= 2, "{store}: {}", own.spoken());
    }
}

#[test]
fn an_answer_without_its_question_is_drawn_with_both() {
    let run = r#"{"lab": "consistency-models", "variant": "reply-before-comment",
        "commands": [{"at_us": 0, "do": "link", "from": "n1", "to": "n3", "both": false, "latency_us": 400000}]}"#;
    let session = play(run, 2_400_000);
    for (id, guarantee) in [("history", "causal-consistency"), ("guarantees", "writes-follow-reads")] {
        let pane = pane(&session, id, &[("witness", guarantee)]);
        let drawn: Vec<&str> = spans(pane.blocks.last().unwrap()).iter().map(|span| span.item.text.as_str()).collect();
        assert_eq!(drawn, ["v20", "v20", "sees Bob v20"], "{id}");
    }
}
