//! The posts that clients were told are saved, so that each lost one is counted once.

use algorithms::bounded::LastN;
use algorithms::client::Origin;
use sim::NodeId;

use crate::single_leader::Log;

/// So many posts of a client are known by name. Older ones are only counted.
const RECENT_MAX: usize = 32;

/// The server that acknowledged a post, and the step in which the client heard of it.
#[derive(Clone, Copy, Debug)]
pub(super) struct Ack {
    pub server: NodeId,
    pub step: u64,
}

#[derive(Clone, Copy, Debug)]
struct Post {
    origin: Origin,
    /// Its number among the client's posts in the primary's log.
    number: u64,
    ack: Ack,
}

/// The acknowledged posts of one client that are not lost.
#[derive(Clone, Debug, Default)]
pub(super) struct Acknowledged {
    recent: LastN<Post, RECENT_MAX>,
    /// The number of the newest post before those.
    older: u64,
}

/// Acknowledged posts that a primary lacks.
pub(super) struct Loss {
    pub posts: u64,
    /// The number of the first one.
    pub first: u64,
    /// The oldest of their acknowledgments that is still remembered.
    pub ack: Option<Ack>,
}

impl Acknowledged {
    pub fn push(&mut self, origin: Origin, number: u64, ack: Ack) {
        if let Some(evicted) = self.recent.push(Post { origin, number, ack }) {
            self.older = evicted.number;
        }
    }

    /// How many posts of this client an up-to-date feed has at least.
    pub fn count(&self) -> u64 {
        self.recent.back().map_or(self.older, |post| post.number)
    }

    /// The step in which the post with this number was acknowledged, if it is still remembered.
    pub fn step_of(&self, number: u64) -> Option<u64> {
        self.recent.iter().find(|post| post.number == number).map(|post| post.ack.step)
    }

    /// Removes the posts that a new primary's log lacks.
    pub fn remove_lost(&mut self, client: NodeId, log: &Log) -> Option<Loss> {
        let has = log.posts_of(client);
        let kept = self.recent.iter().take_while(|post| post.number <= has && log.has_post(post.origin)).count();
        let first = if self.older > has { has + 1 } else { self.recent.get(kept)?.number };
        let posts = self.older.saturating_sub(has) + (self.recent.len() - kept) as u64;
        let ack = self.recent.get(kept).map(|post| post.ack);
        self.recent = self.recent.iter().take(kept).copied().collect();
        self.older = self.older.min(has);
        Some(Loss { posts, first, ack })
    }
}
