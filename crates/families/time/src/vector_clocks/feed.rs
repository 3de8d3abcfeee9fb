//! One process's feed: its delivered posts, and the hold-back queue of posts that wait for their dependencies.
//!
//! The delivery rule is from Kenneth Birman, André Schiper, Pat Stephenson, "Lightweight Causal and Atomic Group
//! Multicast", TOCS 9(3), 1991: a post is delivered once it is the next one from its author, and every post that its
//! author had delivered has been delivered here. The vectors count posts, not events.
//!
//! [`algorithms::clocks::CausalBuffer`] implements only this rule. A feed differs in two ways. The rule can be switched
//! off and on again, which may leave gaps. And old posts expire.

use std::rc::Rc;

use algorithms::clocks::VectorClock;
use sim::NodeId;

/// The number of posts kept per author. Older ones *expire*: they are discarded, and count as delivered.
pub const POSTS_KEPT: u64 = 16;

/// The capacity of the hold-back queue.
const HELD_BACK_MAX: usize = 64;

/// A post's unique id.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct PostId {
    pub author: NodeId,
    /// The post's position among its author's posts, from 1.
    pub number: u64,
}

/// A message that is broadcast to every feed.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Post {
    pub id: PostId,
    pub text: String,
    /// The post that this one replies to, if any.
    pub parent: Option<Parent>,
    /// The dependency vector. It counts the posts that the author had delivered, their dependencies, and this post.
    pub depends_on: VectorClock,
    /// The author's event vector at the time of posting.
    pub vector: VectorClock,
}

/// The post that a reply refers to.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Parent {
    pub id: PostId,
    pub text: String,
}

/// The order in which a feed delivers posts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DeliveryOrder {
    /// A post is held back until its dependencies have been delivered.
    Causal,
    /// A post is delivered as soon as it arrives.
    Arrival,
}

/// The delivery of a post.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Delivery {
    pub post: Rc<Post>,
    /// An undelivered dependency, if the post was delivered out of causal order.
    pub missing: Option<PostId>,
    pub was_held_back: bool,
}

/// The result of receiving a post.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ReceiveOutcome {
    /// The post was delivered, followed by any posts that had been waiting for it.
    Delivered(Vec<Delivery>),
    /// The post waits for this dependency.
    HeldBack(PostId),
    /// The post has already been delivered or held back.
    Duplicate,
    /// The post was dropped, because it would have to wait and the hold-back queue is full.
    QueueFull,
}

/// A process's delivered posts and its hold-back queue.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Feed {
    /// The number of the newest delivered post of each author.
    delivered: VectorClock,
    /// For each author, the number up to which posts were skipped because they had expired at a peer.
    skipped: VectorClock,
    /// The delivered posts and all their dependencies. It equals `delivered` unless a post was delivered out of order.
    causal_past: VectorClock,
    /// The unexpired posts, in the order of their delivery.
    posts: Vec<Rc<Post>>,
    /// The hold-back queue, in the order of arrival.
    held_back: Vec<Rc<Post>>,
}

impl Feed {
    /// Returns the dependency vector for the next post by `me`. The vector counts the new post too.
    pub fn next_dependencies(&self, me: NodeId) -> VectorClock {
        let mut depends_on = self.causal_past.clone();
        depends_on.tick(me);
        depends_on
    }

    /// Delivers an incoming post. In causal order, a post with a missing dependency is held back instead.
    pub fn receive(&mut self, post: Rc<Post>, order: DeliveryOrder) -> ReceiveOutcome {
        if self.has_delivered(post.id) || self.held_back.iter().any(|held| held.id == post.id) {
            return ReceiveOutcome::Duplicate;
        }

        let missing = self.missing_dependency(&post);
        if order == DeliveryOrder::Causal
            && let Some(missing) = missing
        {
            if self.held_back.len() >= HELD_BACK_MAX {
                return ReceiveOutcome::QueueFull;
            }
            self.held_back.push(post);
            return ReceiveOutcome::HeldBack(missing);
        }

        let mut deliveries = vec![Delivery { post: post.clone(), missing, was_held_back: false }];
        self.deliver(post);
        deliveries.extend(self.release(order));
        ReceiveOutcome::Delivered(deliveries)
    }

    /// Delivers the held-back posts whose dependencies are met, or all of them if `order` is `Arrival`.
    pub fn release(&mut self, order: DeliveryOrder) -> Vec<Delivery> {
        let mut deliveries = Vec::new();
        while let Some(index) = self.held_back.iter().position(|post| self.is_deliverable(post, order)) {
            let post = self.held_back.remove(index);
            if !self.has_delivered(post.id) {
                let missing = self.missing_dependency(&post);
                deliveries.push(Delivery { post: post.clone(), missing, was_held_back: true });
                self.deliver(post);
            }
        }
        deliveries
    }

    fn is_deliverable(&self, post: &Post, order: DeliveryOrder) -> bool {
        order == DeliveryOrder::Arrival || self.missing_dependency(post).is_none()
    }

    /// Returns an undelivered dependency of a post, if there is one. A reply's parent is preferred.
    fn missing_dependency(&self, post: &Post) -> Option<PostId> {
        if let Some(parent) = &post.parent
            && !self.has_delivered(parent.id)
        {
            return Some(parent.id);
        }

        post.depends_on.entries().find_map(|(author, count)| {
            // The author's own entry counts the post itself.
            let needed = if author == post.id.author { count.saturating_sub(1) } else { count };
            self.missing_post(author, needed)
        })
    }

    /// Returns an undelivered post among the first `count` posts of an author, if there is one.
    fn missing_post(&self, author: NodeId, count: u64) -> Option<PostId> {
        let newest = self.delivered.get(author);
        if newest < count {
            return Some(PostId { author, number: newest + 1 });
        }
        if !self.has_gaps(author) {
            return None;
        }
        (self.first_kept(author)..=count).map(|number| PostId { author, number }).find(|&id| !self.has_delivered(id))
    }

    /// Appends a post to the feed, without checking its dependencies.
    pub fn deliver(&mut self, post: Rc<Post>) {
        self.delivered.raise(post.id.author, post.id.number);
        self.causal_past.merge(&post.depends_on);

        let newest = self.delivered.get(post.id.author);
        self.posts.push(post);
        if newest > POSTS_KEPT {
            self.discard_expired();
        }
    }

    /// Skips the posts that have expired at a peer, so that they count as delivered. Returns whether any were skipped.
    pub fn skip_expired(&mut self, expired: &VectorClock) -> bool {
        let undelivered =
            VectorClock::of(expired.entries().filter(|&(author, upto)| upto > self.delivered.get(author)));
        if undelivered.is_empty() {
            return false;
        }

        self.skipped.merge(&undelivered);
        self.delivered.merge(expired);
        self.causal_past.merge(expired);
        self.discard_expired();
        true
    }

    fn discard_expired(&mut self) {
        let Self { delivered, skipped, posts, held_back, .. } = self;
        let is_kept = |post: &Rc<Post>| {
            let PostId { author, number } = post.id;
            number.saturating_add(POSTS_KEPT) > delivered.get(author) && number > skipped.get(author)
        };
        posts.retain(is_kept);
        held_back.retain(is_kept);
    }

    /// Returns the number of the newest delivered post of each author.
    pub const fn delivered(&self) -> &VectorClock {
        &self.delivered
    }

    /// Returns the unexpired posts, in the order of their delivery.
    pub fn posts(&self) -> &[Rc<Post>] {
        &self.posts
    }

    /// Returns the posts that are held back.
    pub fn held_back(&self) -> &[Rc<Post>] {
        &self.held_back
    }

    /// Whether a post is in the feed, or has expired.
    pub fn has_delivered(&self, id: PostId) -> bool {
        id.number <= self.delivered.get(id.author)
            && (id.number < self.first_kept(id.author) || self.posts.iter().any(|post| post.id == id))
    }

    /// Returns the undelivered posts that are older than a delivered post by the same author.
    pub fn gaps(&self) -> Vec<PostId> {
        let authors = self.delivered.entries().filter(|&(author, _)| self.has_gaps(author));
        let posts = authors.flat_map(|(author, newest)| {
            (self.first_kept(author)..newest).map(move |number| PostId { author, number })
        });
        posts.filter(|&post| !self.has_delivered(post)).collect()
    }

    /// Returns, for each author, the number up to which posts have expired.
    pub fn expired(&self) -> VectorClock {
        VectorClock::of(self.delivered.entries().map(|(author, _)| (author, self.first_kept(author) - 1)))
    }

    /// Returns the number of an author's oldest unexpired post.
    fn first_kept(&self, author: NodeId) -> u64 {
        self.delivered.get(author).saturating_sub(POSTS_KEPT).max(self.skipped.get(author)) + 1
    }

    /// Whether an unexpired post of this author is missing before the newest delivered one.
    fn has_gaps(&self, author: NodeId) -> bool {
        let first = self.first_kept(author);
        let kept = self.posts.iter().filter(|post| post.id.author == author && post.id.number >= first).count() as u64;
        kept != self.delivered.get(author) + 1 - first
    }
}

#[cfg(test)]
mod tests {
    use algorithms::clocks::{Broadcast, CausalBuffer};
    use sim::random::{Domain, Stream};

    use super::DeliveryOrder::{Arrival, Causal};
    use super::ReceiveOutcome::{Delivered, Duplicate, HeldBack, QueueFull};
    use super::*;

    fn post(author: u32, number: u64, depends_on: &[(u32, u64)]) -> Rc<Post> {
        let entries = depends_on.iter().map(|&(node, count)| (NodeId(node), count));
        let author = NodeId(author);
        Rc::new(Post {
            id: PostId { author, number },
            text: String::new(),
            parent: None,
            depends_on: VectorClock::of(entries.chain([(author, number)])),
            vector: VectorClock::EMPTY,
        })
    }

    const fn id(author: u32, number: u64) -> PostId {
        PostId { author: NodeId(author), number }
    }

    fn photo() -> Rc<Post> {
        post(0, 1, &[])
    }

    /// Returns a post that depends on the photo.
    fn comment() -> Rc<Post> {
        post(1, 1, &[(0, 1)])
    }

    #[test]
    fn in_causal_order_a_comment_waits_for_its_photo() {
        let mut feed = Feed::default();
        assert_eq!(feed.receive(comment(), Causal), HeldBack(id(0, 1)));
        assert_eq!(feed.receive(comment(), Causal), Duplicate);

        let Delivered(deliveries) = feed.receive(photo(), Causal) else { panic!("expected a delivery") };

        let delivered: Vec<_> = deliveries.iter().map(|delivery| (delivery.post.id, delivery.was_held_back)).collect();
        assert_eq!(delivered, [(id(0, 1), false), (id(1, 1), true)]);
    }

    #[test]
    fn in_arrival_order_a_comment_is_delivered_once_and_before_its_photo() {
        let mut feed = Feed::default();

        let Delivered(deliveries) = feed.receive(comment(), Arrival) else { panic!("expected a delivery") };
        assert_eq!(deliveries[0].missing, Some(id(0, 1)));

        assert!(matches!(feed.receive(photo(), Arrival), Delivered(_)));
        assert_eq!(feed.receive(comment(), Arrival), Duplicate);
        assert_eq!(feed.posts().iter().map(|post| post.id).collect::<Vec<_>>(), [id(1, 1), id(0, 1)]);
    }

    #[test]
    fn a_gap_still_holds_posts_back_after_switching_to_causal_order() {
        let mut feed = Feed::default();
        feed.receive(post(0, 2, &[]), Arrival);

        assert_eq!(feed.gaps(), [id(0, 1)]);
        assert_eq!(feed.receive(post(1, 1, &[(0, 2)]), Causal), HeldBack(id(0, 1)));
    }

    #[test]
    fn a_new_post_inherits_the_missing_dependencies_of_delivered_posts() {
        let mut feed = Feed::default();
        feed.receive(comment(), Arrival);

        let expected = VectorClock::of([(NodeId(0), 1), (NodeId(1), 1), (NodeId(2), 1)]);
        assert_eq!(feed.next_dependencies(NodeId(2)), expected);
    }

    #[test]
    fn switching_to_arrival_order_releases_all_held_back_posts() {
        let mut feed = Feed::default();
        feed.receive(comment(), Causal);

        assert_eq!(feed.release(Arrival)[0].missing, Some(id(0, 1)));
        assert!(feed.held_back().is_empty());
    }

    #[test]
    fn old_posts_expire_and_a_lagging_feed_skips_them() {
        let mut feed = Feed::default();
        for number in 1..=POSTS_KEPT + 3 {
            feed.receive(post(0, number, &[]), Causal);
        }
        assert_eq!(feed.posts().len() as u64, POSTS_KEPT);
        assert!(feed.has_delivered(id(0, 1)) && feed.has_delivered(id(0, POSTS_KEPT + 3)));
        assert!(!feed.has_delivered(id(0, POSTS_KEPT + 4)) && !feed.has_delivered(id(1, 1)));

        let mut lagging = Feed::default();
        assert!(matches!(lagging.receive(post(0, POSTS_KEPT + 3, &[]), Causal), HeldBack(_)));
        assert!(lagging.skip_expired(&feed.expired()));
        assert!(!lagging.skip_expired(&feed.expired()));

        for post in feed.posts() {
            assert_ne!(lagging.receive(post.clone(), Causal), QueueFull);
        }
        assert_eq!(lagging.posts(), feed.posts());
        assert!(lagging.held_back().is_empty());
    }

    #[test]
    fn a_full_hold_back_queue_drops_only_posts_that_must_wait() {
        let mut feed = Feed::default();
        for number in 0..HELD_BACK_MAX as u64 {
            assert!(matches!(feed.receive(post(0, number + 2, &[]), Causal), HeldBack(_)));
        }

        assert_eq!(feed.receive(post(1, 2, &[]), Causal), QueueFull);
        assert!(matches!(feed.receive(photo(), Causal), Delivered(_)));
    }

    #[test]
    fn random_broadcasts_are_delivered_in_the_same_order_as_by_causal_buffer() {
        for seed in 0..60 {
            let mut stream = Stream::new(seed, Domain::Faults, 3);
            let mut feeds = vec![Feed::default(); 4];
            let mut buffers: Vec<CausalBuffer<()>> = vec![CausalBuffer::new(HELD_BACK_MAX as u32); 4];
            let mut in_flight: Vec<(usize, Rc<Post>)> = Vec::new();

            for _ in 0..120 {
                // Either a random process posts, or a random message arrives.
                if stream.happens(300_000) || in_flight.is_empty() {
                    let author = stream.range(0, 3) as u32;
                    let me = NodeId(author);
                    let depends_on = feeds[me.index()].next_dependencies(me);
                    assert_eq!(buffers[me.index()].broadcast(me, ()).clock, depends_on);

                    let entries: Vec<(u32, u64)> = depends_on.entries().map(|(node, count)| (node.0, count)).collect();
                    let post = post(author, depends_on.get(me), &entries);
                    feeds[me.index()].deliver(post.clone());
                    in_flight.extend((0..4).filter(|&other| other != me.index()).map(|other| (other, post.clone())));
                    continue;
                }

                let (to, post) = in_flight.swap_remove(stream.range(0, in_flight.len() as u64 - 1) as usize);
                let broadcast = Broadcast { from: post.id.author, clock: post.depends_on.clone(), body: () };
                let released = buffers[to].receive(broadcast).unwrap();
                let expected: Vec<PostId> =
                    released.iter().map(|broadcast| id(broadcast.from.0, broadcast.number())).collect();

                let deliveries = match feeds[to].receive(post, Causal) {
                    Delivered(deliveries) => deliveries,
                    _ => Vec::new(),
                };
                assert!(deliveries.iter().all(|delivery| delivery.missing.is_none()));
                let delivered: Vec<PostId> = deliveries.iter().map(|delivery| delivery.post.id).collect();
                assert_eq!(delivered, expected, "seed {seed}");
            }
        }
    }
}
