//! The violation that a stage shows, and the nodes that caused it.

use lab::Violation;
use view::Sentence;

use crate::playground::Playground;
use crate::reactive::Memo;

/// The first violation of a stage's run, as context. It stays while the user rewinds to see its causes.
#[derive(Clone, Copy)]
pub struct Broken(pub Memo<Option<Violation>>);

impl Broken {
    /// Follows the run of a playground.
    pub fn new(playground: Playground) -> Self {
        Self(Memo::new(move |before: Option<&Option<Violation>>| {
            playground.revision.track();
            let (known, now_us) = playground.read(|session| (session.violation(), session.time_us()));
            let known = known.filter(|known| !playground.read(|session| session.is_expected(known)));
            let explained = playground.explanation.with(Option::is_some);
            known.filter(|known| explained || known.time_us <= now_us || before.and_then(Option::as_ref) == Some(known))
        }))
    }

    /// The events that led to it, in order.
    pub fn causes(self, playground: Playground) -> Vec<Sentence> {
        self.0.get().map(|violation| playground.read(|session| session.causes(&violation))).unwrap_or_default()
    }

    /// Whether a node is at fault for it.
    pub fn blames(self, playground: Playground, node: &str) -> bool {
        let blamed =
            self.0.with(|broken| broken.as_ref().map(|broken| playground.read(|session| session.blamed(broken))));
        blamed.is_some_and(|blamed| blamed.iter().any(|name| name == node))
    }
}
