//! The stage as a picture that stands alone.

use figures::still::Still;
use lab::Entry;
use session::Run;
use session::picture::*;
use tours::{Plan, Tour};
use view::Theme;

fn starter_story(entry: &'static Entry) -> (Tour, Plan) {
    let run = Run::of_opening(entry).unwrap();
    let text = scenario::editor::starter(catalog::catalog(), &run, catalog::starter_story(entry.info.id));
    let tour = scenario::read_tour(catalog::catalog(), &text).unwrap();
    let plan = Plan::of(&tour).unwrap();
    (tour, plan)
}

/// The run of a lab's starter story, and the time of its still.
pub fn starter_moment(entry: &'static Entry) -> (Run, u64) {
    let (tour, plan) = starter_story(entry);
    let still = Still::of_story(&tour, &plan, None).unwrap().pop().unwrap();
    let mut session = still.play().unwrap();
    still.rewind_to_evidence(&mut session);
    (still.run, session.time_us())
}

fn card(entry: &'static Entry, theme: Theme) -> Result<String, lab::InputError> {
    let (tour, plan) = starter_story(entry);
    Still::thumbnail(&tour, &plan, theme)
}

#[test]
fn a_lab_with_a_ring_shows_it_unless_somebody_looks_at_the_network() {
    let run = Run::of_lab(catalog::catalog(), "hash-ring").unwrap();
    let mut session = run.open().unwrap();
    session.seek(700_000);
    for theme in [Theme::Light, Theme::Dark] {
        let ring = stage(&session, 700_000.0, theme);
        assert!(ring.contains(">Keys owned per server</text>") && ring.contains(">k1</text>"));
        assert!(ring.contains("<desc>A hash ring with 5 servers, 40 virtual nodes and 24 keys."));
        let network = network(&session, 700_000.0, theme, None);
        assert!(!network.contains("per server</text>") && network.contains(">Busiest owns</text>"));
    }
}

#[test]
fn a_picture_has_the_requested_size_and_texts_of_fixed_width() {
    let session = Run::of_lab(catalog::catalog(), "two-phase-commit").unwrap().open().unwrap();
    let picture = network(&session, 0.0, Theme::Light, Some((720.0, 500.0)));
    assert!(picture.contains("viewBox=\"0 0 720 500\""));
    let (before, _) = picture.split_once(">Coordinator</text>").unwrap();
    assert!(before.rsplit('<').next().unwrap().contains(" textLength=\""));
}

#[test]
fn a_picture_says_what_it_shows() {
    let mut run = Run::of_lab(catalog::catalog(), "raft-election").unwrap();
    let title = |run: &Run, time_us: u64| {
        let mut session = run.open().unwrap();
        session.seek(time_us);
        let picture = stage(&session, time_us as f64, Theme::Light);
        picture.split_once("<title>").unwrap().1.split_once("</title>").unwrap().0.to_owned()
    };
    assert_eq!(title(&run, 0), "Raft: leader election, seed 1, at 0 s");
    run.set_seed(7).unwrap();
    run.variant = run.entry.info.variant("forgets-vote").unwrap();
    assert_eq!(title(&run, 1_250_000), "Raft: leader election (forgets its vote), seed 7, at 1.25 s");
}

#[test]
fn each_lab_has_a_picture_of_how_it_opens_and_one_for_its_card() {
    for lab in catalog::catalog().iter() {
        let entry = lab.entry().unwrap();
        let opened = Run::of_opening(entry).unwrap().open().unwrap();
        let opening_us = opened.opening_us();
        let (run, still_us) = starter_moment(entry);
        let still = title(&run.open().unwrap(), still_us as f64);
        for (picture, said) in [(opening as fn(_, _) -> _, title(&opened, opening_us as f64)), (card, still)] {
            let [light, dark] = [Theme::Light, Theme::Dark].map(|theme| picture(entry, theme).unwrap());
            assert!(light.contains(&format!("<title>{said}</title>")), "{said}");
            assert_ne!(light, dark, "{said}");
            // They are what a slow line shows first.
            assert!(light.len() < 48 * 1024, "{said}: {} bytes", light.len());
        }
    }
}

#[test]
fn a_thumbnail_is_cropped_and_has_no_headlines_or_message_labels() {
    let entry = |lab| catalog::catalog().find(lab).unwrap().entry().unwrap();
    let ring = card(entry("hash-ring"), Theme::Light).unwrap();
    let view_box: Vec<_> = ring.split('"').nth(3).unwrap().split(' ').collect();
    assert_eq!(view_box[2], view_box[3], "only the ring is left");

    let mut session = Run::of_lab(catalog::catalog(), "two-phase-commit").unwrap().open().unwrap();
    while session.stage().messages.iter().all(|message| message.label.is_none()) {
        assert!(session.step());
    }
    let thumbnail = thumbnail(&session, view::Picture::Network, Theme::Light);
    let stage = session.stage();
    let labels: Vec<_> = stage.messages.iter().filter_map(|message| message.label.as_ref()).collect();
    assert!(!labels.is_empty() && labels.iter().all(|label| !thumbnail.contains(&format!(">{}</text>", label.text))));
    assert!(!thumbnail.contains(&format!(">{}</text>", stage.scene.unwrap().headlines[0].label)));
}
