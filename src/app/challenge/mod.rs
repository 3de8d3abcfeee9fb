//! The ways to start a challenge. The code that plays one is in `play.rs`, which a published page loads with the first.

mod play;

use catalog::address;

use super::router::Router;
use crate::loader::Resource;
use crate::platform::location;

pub use play::ids;

impl Router {
    /// Navigates to a challenge.
    pub fn navigate_to_challenge(self, id: &str) {
        self.app.notices.clear();
        if !self.embedded {
            location::push_query(&address::query_for_challenge(id, &location::query()));
        }
        self.start_challenge(id, play::Entrance::Chosen);
    }

    /// Starts the challenge that the page's address names. With `is_linked`, the open run is somebody's attempt at it.
    pub(super) fn open_challenge(self, id: &str, is_linked: bool) {
        self.start_challenge(id, if is_linked { play::Entrance::Link } else { play::Entrance::Address });
    }

    fn start_challenge(self, id: &str, entrance: play::Entrance) {
        let id = id.to_owned();
        let start = move || play::loaded().map_or((), |start| start(self, &id, entrance));
        self.app.loader.request(Resource::Guide(play::load), start, drop);
    }
}
