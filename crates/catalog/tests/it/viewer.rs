//! Watches a lab in the page's player, on a virtual clock.

use player::{Caption, Event, Host, Player, RunView, Side};
use render::Viewport;
use session::Session;

pub const FRAME_MS: f64 = 40.0;

pub struct Viewer {
    player: Player,
    host: Host,
}

impl Viewer {
    /// Opens a lab as a laptop does, and starts playback.
    pub fn open(entry: &'static lab::Entry) -> Self {
        let player =
            Player::new(catalog::catalog(), &catalog::opening_run(entry).unwrap().into_plain().unwrap()).unwrap();
        let mut viewer = Self { player, host: Host::default() };
        for event in [Event::SetViewport(Viewport::page(1366.0, 409.0)), Event::GoToStart(None), Event::Play] {
            viewer.send(event);
        }
        viewer
    }

    pub fn send(&mut self, event: Event) {
        self.player.handle(Side::First, event, self.host).result.unwrap();
    }

    pub fn run(&self) -> &RunView {
        self.player.run(Side::First)
    }

    pub fn session(&self) -> &Session {
        self.run().session()
    }

    pub fn caption(&self) -> &Caption {
        self.run().caption()
    }

    /// Presses the guide's first button that would have an effect. Returns false if there is none.
    pub fn press(&mut self) -> bool {
        let mut actions = self.run().guide_step().goal.actions.iter().map(|(_, commands)| commands);
        let Some(commands) = actions.find(|commands| commands.iter().any(|it| self.session().has_effect(it))) else {
            return false;
        };
        self.send(Event::ExecuteAll(commands.clone()));
        true
    }

    /// Plays until `done` holds or `limit_ms` is over, and returns the viewing time.
    pub fn watch(&mut self, limit_ms: f64, mut done: impl FnMut(&Self) -> bool) -> f64 {
        let start_ms = self.host.now_ms;
        while self.host.now_ms - start_ms < limit_ms && !done(self) {
            self.host.now_ms += FRAME_MS;
            self.send(Event::Frame);
        }
        self.host.now_ms - start_ms
    }
}
