//! The status chip agrees with the picture.

use super::entry;
use crate::page::Page;

#[test]
fn a_deadlock_shows_in_the_status() {
    let mut page = Page::of_lab(entry("lock-ordering"));
    let shows_deadlock = |page: &Page| page.run().status().is_some_and(|line| line.brief.ends_with("Deadlocked"));
    assert!(!shows_deadlock(&page));
    page.press();
    page.watch(10_000.0, shows_deadlock);
    assert!(shows_deadlock(&page));
}
