//! Checks causal delivery: no process delivers a post before that post's true dependencies.

use std::rc::Rc;

use algorithms::clocks::VectorClock;
use check::{At, Board, Names, Property, Reason};
use sim::{Map, NodeId, Set};

use super::process_name;
use crate::stamp::machine_of;
use crate::vector_clocks::feed::POSTS_KEPT;
use crate::vector_clocks::{Post, PostId};

/// If m → m′, no process delivers m′ before m (Birman, Schiper and Stephenson 1991).
pub const CAUSAL_DELIVERY: Property =
    Property::always("causal-delivery", "Causal Delivery", "No post is shown before the posts that it depends on");

/// A post is held back.
pub const POST_WAITED: Property =
    Property::sometimes("post-waited", "Delivery Delayed", "A post is held back until its dependencies arrive");

/// The delivery order that the settings promise.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Guarantee {
    CausalOrder,
    /// Causal delivery is switched off.
    None,
}

/// The ground truth about a post.
#[derive(Clone, Debug)]
struct TruePost {
    /// The serial number of the event that made the post.
    serial: u64,
    step: u64,
    text: String,
    /// The true dependencies, including the post itself.
    dependencies: VectorClock,
}

/// The set of posts that one process has delivered.
#[derive(Clone, Debug, Default)]
struct DeliveredPosts {
    /// For each author, the number up to which all posts have been delivered.
    prefix: VectorClock,
    /// The delivered posts after a gap.
    beyond: Set<PostId>,
    /// The number of the newest delivered post of each author.
    newest: VectorClock,
    /// The dependencies of all delivered posts.
    causal_past: VectorClock,
}

impl DeliveredPosts {
    /// Whether a post has been delivered. An expired post always counts as delivered.
    fn contains(&self, post: PostId) -> bool {
        post.number.saturating_add(POSTS_KEPT) <= self.newest.get(post.author)
            || post.number <= self.prefix.get(post.author)
            || self.beyond.contains(&post)
    }

    fn insert(&mut self, post: PostId, dependencies: &VectorClock) {
        if post.number == self.prefix.get(post.author) + 1 {
            self.extend_prefix(post.author, post.number);
        } else if !self.contains(post) {
            self.beyond.insert(post);
        }
        self.newest.raise(post.author, post.number);
        self.causal_past.merge(dependencies);
    }

    /// Extends an author's prefix to `number`, and then over the delivered posts that directly follow it.
    fn extend_prefix(&mut self, author: NodeId, number: u64) {
        self.prefix.raise(author, number);
        let mut next = PostId { author, number: self.prefix.get(author) + 1 };
        while self.beyond.remove(&next) {
            self.prefix.tick(author);
            next.number += 1;
        }
        self.beyond.retain(|post| post.author != author || post.number > next.number);
    }

    /// Returns a dependency of `post` that has not been delivered, if there is one.
    fn missing_dependency(&self, post: PostId, dependencies: &VectorClock) -> Option<PostId> {
        dependencies.entries().find_map(|(author, count)| {
            // Expired posts count as delivered, so an old gap does not lengthen the scan.
            let first = self.prefix.get(author).max(self.newest.get(author).saturating_sub(POSTS_KEPT)) + 1;
            (first..=count)
                .map(|number| PostId { author, number })
                .find(|&other| other != post && !self.contains(other))
        })
    }
}

/// The check of causal delivery.
#[derive(Clone, Debug, Default)]
pub(super) struct DeliveryCheck {
    /// The posts that are recent or still in use.
    posts: Map<PostId, Rc<TruePost>>,
    /// The delivered posts of each process.
    feeds: Map<NodeId, Rc<DeliveredPosts>>,
    /// The number of the newest post of each author.
    posted: VectorClock,
    /// The number of deliveries, at all processes.
    pub(super) delivered: u64,
    /// The number of deliveries of posts that had been held back.
    pub(super) held_back: u64,
    /// The number of deliveries that went unchecked, because the oracle had forgotten the post.
    pub(super) unchecked: u64,
    /// Whether a post was delivered too early while causal delivery was off.
    pub(super) was_out_of_order: bool,
}

impl DeliveryCheck {
    /// Records a new post. It depends on the causal past of everything that its author has delivered.
    pub(super) fn on_post(&mut self, at: At, serial: u64, author: NodeId, post: &Post) {
        let feed = Rc::make_mut(self.feeds.entry(author).or_default());
        let mut dependencies = feed.causal_past.clone();
        dependencies.raise(post.id.author, post.id.number);
        feed.insert(post.id, &dependencies);

        self.posted.raise(post.id.author, post.id.number);
        self.posts.insert(post.id, Rc::new(TruePost { serial, step: at.step, text: post.text.clone(), dependencies }));
        self.delivered += 1;
    }

    /// Checks the delivery of a post at a process.
    pub(super) fn on_deliver(
        &mut self,
        board: &mut Board,
        at: At,
        process: NodeId,
        post: PostId,
        guarantee: Guarantee,
    ) {
        self.delivered += 1;
        let Some(truth) = self.posts.get(&post).cloned() else {
            self.unchecked += 1;
            return;
        };

        let feed = Rc::make_mut(self.feeds.entry(process).or_default());
        let missing = feed.missing_dependency(post, &truth.dependencies);
        feed.insert(post, &truth.dependencies);
        let Some(missing) = missing else { return };

        let reason = |_: &Names| {
            let name = process_name(process);
            Reason::new(format!(
                "{name} shows {} before {}, which it depends on",
                self.post_name(post),
                self.post_name(missing)
            ))
            .blames([machine_of(process)])
            .involves([machine_of(post.author), machine_of(missing.author)])
            .cites([truth.step])
            .cites(self.step_of(missing))
        };
        match guarantee {
            Guarantee::CausalOrder => board.violate_with(&CAUSAL_DELIVERY, at, reason),
            Guarantee::None => {
                board.concede_with(&CAUSAL_DELIVERY, at, "causal delivery was switched off", reason);
                self.was_out_of_order = true;
            }
        }
    }

    /// Marks a process's skipped posts as delivered, but only the posts that have really expired.
    pub(super) fn on_skip(&mut self, process: NodeId, skipped: &VectorClock) {
        let feed = Rc::make_mut(self.feeds.entry(process).or_default());
        for (author, number) in skipped.entries() {
            let expired = self.posted.get(author).saturating_sub(POSTS_KEPT);
            feed.extend_prefix(author, number.min(expired));
        }
        feed.causal_past.merge(&feed.prefix);
    }

    /// Returns the step in which a post was made, unless it has been forgotten.
    pub(super) fn step_of(&self, post: PostId) -> Option<u64> {
        self.posts.get(&post).map(|truth| truth.step)
    }

    fn post_name(&self, post: PostId) -> String {
        match self.posts.get(&post) {
            Some(truth) => format!("{}’s “{}”", process_name(post.author), truth.text),
            None => format!("post {} of {}", post.number, process_name(post.author)),
        }
    }

    /// Drops the processes of a machine that has crashed or left.
    pub(super) fn remove_machine(&mut self, machine: NodeId) {
        self.feeds.retain(|&process, _| machine_of(process) != machine);
    }

    /// Forgets the posts up to the serial number `cutoff`, except those that are `needed`.
    pub(super) fn forget(&mut self, cutoff: u64, needed: &Set<PostId>) {
        self.posts.retain(|id, truth| truth.serial > cutoff || needed.contains(id));
    }
}

/// Records that a process holds a post back until `missing` is delivered.
pub(super) fn on_held_back(board: &mut Board, at: At, process: NodeId, post: &Post, missing: PostId) {
    board.see(&POST_WAITED, at, |_| {
        format!(
            "{}’s “{}” waits at {} for post {} of {}",
            process_name(post.id.author),
            post.text,
            process_name(process),
            missing.number,
            process_name(missing.author)
        )
    });
}

#[cfg(test)]
mod tests {
    use check::Oracle;

    use super::super::tests::{A, B, C, at, event, stamp};
    use super::super::{EventKind, FeedOracle};
    use super::*;

    const PHOTO: PostId = PostId { author: A, number: 1 };
    const COMMENT: PostId = PostId { author: B, number: 1 };

    /// Builds a post with empty vectors, because the oracle must not rely on them.
    fn post(author: NodeId, number: u64, text: &str) -> Rc<Post> {
        Rc::new(Post {
            id: PostId { author, number },
            text: text.to_owned(),
            parent: None,
            depends_on: VectorClock::EMPTY,
            vector: VectorClock::EMPTY,
        })
    }

    impl FeedOracle {
        /// Reports a delivery while causal delivery is on.
        fn deliver(&mut self, at: At, process: NodeId, post: PostId) {
            self.delivery.on_deliver(&mut self.board, at, process, post, Guarantee::CausalOrder);
        }
    }

    /// A posts a photo. B delivers it and posts a comment. C has delivered neither.
    fn photo_and_comment() -> FeedOracle {
        let mut oracle = FeedOracle::new();
        oracle.on_event(at(1), &stamp(A, 1, &[(A, 1)]), &EventKind::Posted(post(A, 1, "photo")));
        oracle.on_event(at(2), &stamp(B, 1, &[(A, 1), (B, 1)]), &EventKind::Received(event(A, 1)));
        oracle.deliver(at(2), B, PHOTO);
        oracle.on_event(at(3), &stamp(B, 2, &[(A, 1), (B, 2)]), &EventKind::Posted(post(B, 1, "nice")));
        assert!(!oracle.violated());
        oracle
    }

    fn three_posts_by_a() -> FeedOracle {
        let mut oracle = FeedOracle::new();
        for number in 1..=3 {
            oracle.delivery.on_post(at(number), number, A, &post(A, number, "post"));
        }
        oracle
    }

    #[test]
    fn a_comment_before_its_photo_is_rejected() {
        let mut oracle = photo_and_comment();

        oracle.deliver(at(4), C, COMMENT);

        let reason = "n3 shows n2’s “nice” before n1’s “photo”, which it depends on";
        assert_eq!(oracle.board.evidence(&CAUSAL_DELIVERY).unwrap().reason, reason);
        let cited = oracle.citations(&CAUSAL_DELIVERY, 4).unwrap();
        assert_eq!((cited.at_fault, cited.involved, cited.steps), (vec![C], vec![A, B], vec![1, 3]));
    }

    #[test]
    fn a_comment_after_its_photo_is_accepted() {
        let mut oracle = photo_and_comment();

        oracle.deliver(at(4), C, PHOTO);
        oracle.deliver(at(5), C, COMMENT);

        assert!(!oracle.violated());
    }

    #[test]
    fn an_early_delivery_is_tolerated_without_the_guarantee_but_later_posts_inherit_its_dependencies() {
        let mut oracle = photo_and_comment();
        oracle.delivery.on_deliver(&mut oracle.board, at(4), C, COMMENT, Guarantee::None);
        assert!(!oracle.violated() && oracle.delivery.was_out_of_order);

        // C's own post depends on the comment, and through it on the photo.
        oracle.on_event(at(5), &stamp(C, 1, &[(C, 1)]), &EventKind::Posted(post(C, 1, "so what")));
        oracle.delivery.on_skip(NodeId(3), &VectorClock::of([(B, 1)]));
        oracle.deliver(at(6), NodeId(3), PostId { author: C, number: 1 });
        assert!(oracle.violated());
    }

    #[test]
    fn a_post_before_an_earlier_one_by_the_same_author_is_rejected() {
        let mut oracle = three_posts_by_a();

        oracle.deliver(at(4), B, PostId { author: A, number: 2 });

        assert!(oracle.violated());
    }

    #[test]
    fn skipping_posts_that_have_not_expired_is_rejected() {
        let mut oracle = three_posts_by_a();

        oracle.delivery.on_skip(B, &VectorClock::of([(A, 2)]));
        oracle.deliver(at(4), B, PostId { author: A, number: 3 });

        assert!(oracle.violated());
    }
}
