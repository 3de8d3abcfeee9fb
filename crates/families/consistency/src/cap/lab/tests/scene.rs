//! The scene and the hints at their key moments.

use session::Session;
use testkit::scene::{
    bug_run, callout_id, callout_title, card, check, headline_values, key_moment, message_labels, play_ms,
    press_first_button, save, scene, step_to_callout, values,
};
use view::scene::CellState;

use super::*;

fn cut_off() -> Scenario<ShopLab> {
    Scenario::of_story(&ENTRY).at_ms(1_500, cmd::partition(&[&["n1"], &["n2", "n3"]]))
}

fn red_seats(session: &Session, site: usize) -> Vec<String> {
    let cells = scene(session).shelves.remove(site).cells.into_iter();
    cells.filter(|cell| cell.state == CellState::AtRisk).map(|cell| cell.text).collect()
}

#[test]
fn a_healthy_shop_asks_before_it_sells() {
    let session = Scenario::<ShopLab>::of_story(&ENTRY).session_at_ms(1_225);
    save(&session, "opening");
    assert_eq!(message_labels(&session), ["seat 4 free?"; 2]);
    assert_eq!(headline_values(&session), ["0", "0"]);
    assert_eq!(callout_id(&session), "");
}

#[test]
fn the_cp_store_turns_the_isolated_sites_customers_away() {
    let session = cut_off().session_at_ms(2_700);
    save(&session, "timeout");
    assert_eq!(callout_title(&session), "London turned a customer away.");
    assert_eq!(values(&card(&session, "n1")), ["timeout", "2"]);
    assert_eq!(headline_values(&session), ["1", "0"]);
}

#[test]
fn a_seat_sold_twice_is_red_on_both_sides() {
    let session = key_moment(&ENTRY);
    save(&session, "key");
    assert_eq!(callout_title(&session), "Seat 6 was sold twice.");
    for site in 0..3 {
        assert_eq!(red_seats(&session, site), ["5", "6"]);
    }
    assert_eq!(headline_values(&session), ["0", "2"]);
}

#[test]
fn a_double_sale_stays_in_view_after_a_long_partition() {
    let session = cut_off().at_ms(12_000, cmd::set(Config::STORE, Store::Ap)).session_at_ms(12_950);
    save(&session, "long");
    assert!(!red_seats(&session, 0).is_empty());
    assert_eq!(red_seats(&session, 0), red_seats(&session, 1));
}

#[test]
fn the_buttons_lead_to_an_apology_whenever_they_are_pressed() {
    for start_ms in (280..1_200).step_by(70) {
        let mut session = Scenario::<ShopLab>::of_story(&ENTRY).session_at_ms(start_ms);
        press_first_button(&mut session);
        play_ms(&mut session, 700);
        assert_eq!(session.goal().title, "n1 turned a customer away.", "{start_ms}");
        press_first_button(&mut session);
        play_ms(&mut session, 1_000);
        assert_ne!(headline_values(&session)[1], "0", "{start_ms}");
        press_first_button(&mut session);
        play_ms(&mut session, 350);
        assert_eq!(session.goal().title, "The sites discover the double sales.", "{start_ms}");
    }
}

#[test]
fn a_missed_moment_stalls_the_hints() {
    let mut sold_out = Scenario::<ShopLab>::of_story(&ENTRY).set("stock=6").session_at_ms(30_000);
    press_first_button(&mut sold_out);
    play_ms(&mut sold_out, 3_600);
    assert!(sold_out.goal().can_stall(|_| true) && sold_out.time_us() >= sold_out.goal_deadline_us());

    let mut hasty = Scenario::<ShopLab>::of_story(&ENTRY).set("seating=general").session_at_ms(250);
    press_first_button(&mut hasty);
    play_ms(&mut hasty, 1_500);
    press_first_button(&mut hasty);
    press_first_button(&mut hasty);
    play_ms(&mut hasty, 3_600);
    assert_eq!(hasty.goal().actions[0].0, "Heal");
    assert!(hasty.time_us() >= hasty.goal_deadline_us());
}

#[test]
fn each_bug_is_explained() {
    for (variant, id) in [
        ("refuses-on-majority-side", "turned-away"),
        ("counter-called-vector-clock", "lost-count"),
        ("local-reads", "stale-read"),
    ] {
        let (mut session, end_us) = bug_run(&ENTRY, variant);
        check(&mut session, end_us);
        save(&session, variant);
        assert_eq!(callout_id(&session), id, "{variant}");
    }
}

#[test]
fn the_story_fits_every_window() {
    let story = cut_off().at_ms(3_000, cmd::set(Config::STORE, Store::Ap)).at_ms(5_000, cmd::heal_all());
    let mut healed = story.session_at_ms(5_000);
    step_to_callout(&mut healed, "apologies", 5_400_000);
    save(&healed, "healed");
    assert_eq!(red_seats(&healed, 0), ["5", "6", "7"]);
    check(&mut story.at_ms(5_500, cmd::crash("n2")).at_ms(6_000, cmd::add_node("n4")).session_at_ms(0), 7_000_000);
}

#[test]
fn the_smallest_and_largest_shops_fit_every_window() {
    for (name, settings) in [("smallest", "stock=1 store=ap seating=general"), ("largest", "nodes=7 read-percent=25")] {
        let shop = Scenario::<ShopLab>::of_story(&ENTRY).set(settings).at_ms(100, crate::cap::lab::cut_london_off());
        let mut session = shop.session_at_ms(0);
        check(&mut session, 3_000_000);
        save(&session, name);
    }
}
