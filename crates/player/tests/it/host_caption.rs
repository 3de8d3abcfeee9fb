//! A stage in place of a figure's picture: its layout, and the words for its host.

use netsplit_player::{CaptionMode, CaptionSource, Event, HostCaption, Selection, Side};
use serde_json::json;
use view::geometry::Size;

use crate::page::{Page, buggy_run, crash};

fn caption(page: &Page) -> HostCaption {
    page.player.host_caption("The author's line.")
}

#[test]
fn the_authors_line_stays_until_the_reader_moves_and_the_move_is_answered() {
    let mut page =
        Page::open(&json!({"lab": "raft-election", "commands": [{"at_us": 400_000, "do": "crash", "node": "n1"}]}));
    page.send(Event::SetCaptionMode(CaptionMode::Lesson)).send(Event::Seek(900_000));
    assert!(!page.player.has_reader_moved(), "the author's crash is not the reader's");
    assert_eq!(caption(&page), HostCaption { text: "The author's line.".into(), ..HostCaption::default() });

    page.send(Event::Select(Some(Selection::Node("n2".into())))).send(crash("n2"));
    assert!(page.player.has_reader_moved());
    page.send(Event::SetCaptionMode(CaptionMode::Embed));
    assert_eq!(page.player.run(Side::First).caption().source, CaptionSource::Answer, "and not the selection");
    assert!(caption(&page).text.contains("n2"), "{:?}", caption(&page));

    page.send(Event::Undo);
    assert!(!page.player.has_reader_moved());
}

#[test]
fn the_labs_opening_prompt_never_reaches_the_host() {
    let mut page = Page::raft();
    page.send(Event::SetCaptionMode(CaptionMode::Embed));
    assert_eq!(caption(&page).text, "You changed the run. Watch what happens.");
}

#[test]
fn a_violation_is_an_alert_from_its_moment_on() {
    let mut page = Page::open(&buggy_run());
    page.send(Event::SetCaptionMode(CaptionMode::Lesson)).send(Event::Seek(30_000_000));
    let violation = page.session().violation().unwrap();
    assert_eq!(caption(&page).text, "The author's line.");
    assert_ne!(caption(&page).alert, "");

    page.send(Event::Seek(violation.time_us - 1));
    assert_eq!(caption(&page).alert, "");
}

#[test]
fn a_board_loses_its_buttons_as_in_the_picture() {
    let buttons = |page: &Page| {
        page.stage().scene.iter().flat_map(|scene| &scene.board).map(|part| part.buttons.len()).sum::<usize>()
    };
    let mut page = Page::open(&json!({"lab": "work-queue"}));
    assert!(buttons(&page) > 0);

    page.send(Event::MatchPicture(Size::new(420.0, 340.0)));
    assert_eq!(buttons(&page), 0);
}
