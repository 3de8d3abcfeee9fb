//! The catalog's labs, watched from their plain openings.

mod achievements;
mod answers;
mod caption;
mod consensus_answers;
mod controls;
mod core_lessons;
mod distance;
mod downtime;
mod evidence;
mod first_press;
mod flaws;
mod latest_move;
mod long_play;
mod moves;
mod phone;
mod purposes;
mod quorum_cap_clocks;
mod raft_answers;
mod recoveries;
mod restarts;
mod result_time;
mod rings;
mod rules;
mod status;
mod transcript;
mod twin;

use lab::Entry;
use netsplit_player::{Caption, Event, RunView, Side};
use render::Viewport;
use serde_json::{Value, json};

use crate::page::Page;

fn entry(lab: &str) -> &'static Entry {
    catalog::catalog().find(lab).unwrap().entry().unwrap()
}

/// The labs in the comma-separated list `NETSPLIT_LAB`, or else the whole catalog.
///
/// A lab that runs scripts needs the interpreter that `cargo xtask` builds, so a plain `cargo test` leaves it out. xtask sets
/// `NETSPLIT_TEST_SCRIPTS` to include it.
pub fn entries() -> Vec<&'static Entry> {
    let list = std::env::var("NETSPLIT_LAB").unwrap_or_default();
    if !list.is_empty() {
        return list.split(',').map(entry).collect();
    }

    let with_scripts = std::env::var_os("NETSPLIT_TEST_SCRIPTS").is_some();
    let all = catalog::catalog().iter().map(|lab| lab.entry().unwrap());
    all.filter(|entry| with_scripts || !entry.info.takes_script()).collect()
}

/// Opens a lab and watches it for five seconds, in which a Raft cluster elects its first leader.
fn open(lab: &str) -> Page {
    let mut page = Page::of_lab(entry(lab));
    page.frame_ms = 100.0;
    page.wait(5_000);
    page
}

/// Makes a move.
fn make(page: &mut Page, command: Value) {
    page.send(Event::ExecuteJson(command));
}

fn request(page: &mut Page, node: &str, op: Value) {
    make(page, json!({"do": "request", "node": node, "op": op}));
}

fn status(page: &Page) -> String {
    page.run().status().unwrap().brief
}

impl Page {
    /// Opens a lab as a laptop does, and starts playback.
    fn of_lab(entry: &'static Entry) -> Self {
        let mut page = Self::open(&catalog::opening_run(entry).unwrap().into_plain().unwrap().to_json());
        page.send(Event::SetViewport(Viewport::page(1366.0, 409.0))).play();
        page
    }

    /// Keeps to the lab's own speed, at which the results on the way to the main one are shown too.
    fn unhurried(mut self) -> Self {
        let speed = self.session().run_as_opened().entry.info.opening.speed;
        self.send(Event::SetSpeed(Some(speed)));
        self
    }

    fn run(&self) -> &RunView {
        self.player.run(Side::First)
    }

    fn caption(&self) -> &Caption {
        self.run().caption()
    }

    /// Presses the guide's first button that has an effect and was not just pressed. Returns false if there is none.
    fn press(&mut self) -> bool {
        let goal = self.session().goal();
        let mut actions = goal.actions.into_iter().filter(|(label, _)| *label != goal.pressed);
        let Some((_, commands)) = actions.find(|(_, commands)| commands.iter().any(|it| self.session().has_effect(it)))
        else {
            return false;
        };
        self.send(Event::ExecuteAll(commands));
        true
    }

    /// Plays until `done` holds or `limit_ms` is over, and returns the viewing time.
    fn watch(&mut self, limit_ms: f64, mut done: impl FnMut(&Self) -> bool) -> f64 {
        let start_ms = self.host.now_ms;
        while self.host.now_ms - start_ms < limit_ms && !done(self) {
            self.frame();
        }
        self.host.now_ms - start_ms
    }
}
