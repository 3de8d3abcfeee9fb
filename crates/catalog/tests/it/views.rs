//! Computes all views of a session, for tests that look for panics and leaks.

use session::{Session, picture};
use view::{PaneQuery, Theme};

/// Computes the stage, the story and the panes, as the page would.
pub fn compute_views(session: &Session) {
    let (step, time_us) = (session.step_count(), session.time_us() as f64);
    drop((session.figures(), session.strip(), session.goal(), session.violation()));
    drop(picture::stage(session, time_us, Theme::Light));
    for step in step.saturating_sub(100)..=step {
        drop(session.sentence(step));
    }
    for info in session.run_as_opened().entry.info.panes() {
        if let Some(pane) = session.pane(info.id, &PaneQuery::default()) {
            let svg = picture::pane(session, info, &pane, Theme::Light, None);
            assert!(!svg.contains("NaN"), "the pane {} draws NaN", info.id);
        }
    }
}
