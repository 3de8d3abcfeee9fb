//! The geometry of a hash ring: its membership, its tokens, and the arcs that each server owns.

/// The configuration that a ring is built from.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Membership {
    /// The name of the hash function.
    pub hash: &'static str,
    /// The number of virtual nodes per unit of weight.
    pub vnodes: u32,
    /// The servers and their weights, sorted by [`hashed_name`](Self::hashed_name), the input to the hash function.
    pub servers: Vec<(String, u32)>,
    /// The virtual nodes that the user has moved: the owner's index in `servers`, the virtual node's index, and its new
    /// position.
    pub moved: Vec<(usize, u32, u32)>,
    /// The id and hashed name of each server whose hashed name differs from its id.
    pub hashed_names: Vec<(String, String)>,
}

impl Membership {
    /// Returns the name that is hashed to get a server's positions.
    #[must_use]
    pub fn hashed_name<'a>(&'a self, id: &'a str) -> &'a str {
        self.hashed_names.iter().find(|(known, _)| known == id).map_or(id, |(_, name)| name)
    }

    /// Returns a copy with a different number of virtual nodes. Entries of `moved` are dropped if their virtual node no
    /// longer exists.
    #[must_use]
    pub fn with_vnodes(&self, vnodes: u32) -> Self {
        let exists = |member: usize, index: u32| {
            self.servers.get(member).is_some_and(|(_, weight)| index < weight.saturating_mul(vnodes))
        };

        let mut membership = Self { vnodes, ..self.clone() };
        membership.moved.retain(|(member, index, _)| exists(*member, *index));
        membership
    }
}

/// A virtual node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Token {
    /// The position on the ring, out of 2³².
    pub position: u32,
    /// The owner's index in [`Membership::servers`].
    pub member: usize,
    /// The index among the owner's virtual nodes, from 0.
    pub index: u32,
}

/// An arc of the ring that one server owns, from `from` (exclusive) to `to` (inclusive).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Piece {
    /// The owner's index in [`Membership::servers`].
    pub member: usize,
    /// The position of the token before the arc.
    pub from: u32,
    /// The position of the token that ends the arc.
    pub to: u32,
}

impl Piece {
    /// The length of the arc, out of 2³².
    #[must_use]
    pub const fn length(&self) -> u64 {
        match self.to.wrapping_sub(self.from) {
            0 => 1 << 32,
            length => length as u64,
        }
    }

    /// The position of the arc's midpoint.
    #[must_use]
    pub const fn middle(&self) -> u32 {
        self.from.wrapping_add((self.length() / 2) as u32)
    }
}

/// The tokens and key shares that result from one membership.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Circle {
    /// The membership.
    pub membership: Membership,
    /// The virtual nodes, clockwise from 0. Empty if the scheme does not place keys by arcs.
    pub tokens: Vec<Token>,
    /// Each server's share of the key space, in parts per million.
    pub share_ppm: Vec<u32>,
}

impl Circle {
    /// Creates a ring from its virtual nodes.
    #[must_use]
    pub fn new(membership: Membership, mut tokens: Vec<Token>) -> Self {
        tokens.sort();
        let mut circle = Self { membership, tokens, share_ppm: Vec::new() };
        circle.compute_shares();
        circle
    }

    fn compute_shares(&mut self) {
        let mut arcs = vec![0u64; self.membership.servers.len()];
        if let Some(last) = self.tokens.last() {
            // The arc after the last token wraps around to the first one.
            let mut previous = i64::from(last.position) - (1 << 32);
            for token in &self.tokens {
                arcs[token.member] += (i64::from(token.position) - previous) as u64;
                previous = i64::from(token.position);
            }
        }

        self.share_ppm = arcs.into_iter().map(|arc| (((arc * 1_000_000) + (1 << 31)) >> 32) as u32).collect();
    }

    /// Returns each server's fair share according to its weight, in parts per million.
    #[must_use]
    pub fn fair_ppm(&self) -> Vec<u32> {
        let total_weight: u64 = self.membership.servers.iter().map(|(_, weight)| u64::from(*weight)).sum();
        let fair_share = |(_, weight): &(String, u32)| (u64::from(*weight) * 1_000_000 / total_weight.max(1)) as u32;
        self.membership.servers.iter().map(fair_share).collect()
    }

    /// Returns the name of a member.
    #[must_use]
    pub fn name(&self, member: usize) -> &str {
        self.membership.servers.get(member).map_or("", |(name, _)| name)
    }

    /// Returns the index of the member with this name.
    #[must_use]
    pub fn member(&self, name: &str) -> Option<usize> {
        self.membership.servers.iter().position(|(known, _)| known == name)
    }

    /// Returns the label of a virtual node, such as `n2#0`.
    #[must_use]
    pub fn label(&self, token: &Token) -> String {
        format!("{}#{}", self.name(token.member), token.index)
    }

    /// Returns the index in `tokens` of the first virtual node at or clockwise after a position.
    #[must_use]
    pub fn at(&self, position: u32) -> Option<usize> {
        let found = self.tokens.partition_point(|token| token.position < position);
        (!self.tokens.is_empty()).then_some(if found == self.tokens.len() { 0 } else { found })
    }

    /// Returns the member that owns a position.
    #[must_use]
    pub fn owner(&self, position: u32) -> Option<usize> {
        self.at(position).map(|at| self.tokens[at].member)
    }

    /// Walks clockwise from a position until `count` distinct members are found. Returns every token passed, with
    /// whether it is its member's first token on the walk.
    #[must_use]
    pub fn walk(&self, position: u32, count: usize) -> Vec<(Token, bool)> {
        let Some(start) = self.at(position) else { return Vec::new() };

        let mut found: Vec<usize> = Vec::new();
        let mut walk = Vec::new();
        for token in self.tokens[start..].iter().chain(&self.tokens[..start]) {
            if found.len() >= count {
                break;
            }
            let is_new = !found.contains(&token.member);
            if is_new {
                found.push(token.member);
            }
            walk.push((*token, is_new));
        }
        walk
    }

    /// Returns the arcs of all servers, clockwise. Adjacent arcs of one server are merged.
    #[must_use]
    pub fn pieces(&self) -> Vec<Piece> {
        let Some(last) = self.tokens.last() else { return Vec::new() };

        let mut pieces: Vec<Piece> = Vec::with_capacity(self.tokens.len());
        let mut from = last.position;
        for token in &self.tokens {
            // If several tokens share a position, the first one owns it.
            if token.position == from && !pieces.is_empty() {
                continue;
            }
            match pieces.last_mut() {
                Some(piece) if piece.member == token.member => piece.to = token.position,
                _ => pieces.push(Piece { member: token.member, from, to: token.position }),
            }
            from = token.position;
        }

        // The arc that spans position 0 may be in two parts.
        if pieces.len() > 1 && pieces[0].member == pieces[pieces.len() - 1].member {
            let tail = pieces.pop().map_or(from, |piece| piece.from);
            pieces[0].from = tail;
        }
        pieces
    }

    /// Whether the token at this index owns an arc. If several tokens share a position, only the first one does.
    fn owns_arc(&self, index: usize) -> bool {
        index == 0 || self.tokens[index - 1].position != self.tokens[index].position
    }

    /// Returns the merged arc that contains a position.
    #[must_use]
    pub fn piece_at(&self, position: u32) -> Option<Piece> {
        let at = self.at(position)?;
        let count = self.tokens.len();
        let member = self.tokens[at].member;

        let mut to = self.tokens[at].position;
        for index in (1..count).map(|step| (at + step) % count).filter(|&index| self.owns_arc(index)) {
            if self.tokens[index].member != member {
                break;
            }
            to = self.tokens[index].position;
        }

        let is_other_member = |index: &usize| self.owns_arc(*index) && self.tokens[*index].member != member;
        // With no other member, the arc is the whole ring.
        let from = (1..count).map(|step| (at + count - step) % count).find(is_other_member);
        Some(Piece { member, from: from.map_or(to, |index| self.tokens[index].position), to })
    }

    /// Returns a server's virtual node with this index.
    #[must_use]
    pub fn token(&self, server: &str, index: u32) -> Option<Token> {
        let member = self.member(server)?;
        self.tokens.iter().find(|token| (token.member, token.index) == (member, index)).copied()
    }

    /// Returns a copy with one virtual node moved to `position`, or `None` if there is no such virtual node.
    #[must_use]
    pub fn with_token(&self, member: usize, index: u32, position: u32) -> Option<Self> {
        let from = self.tokens.iter().position(|token| (token.member, token.index) == (member, index))?;
        let mut tokens = self.tokens.clone();
        tokens.remove(from);
        let token = Token { position, member, index };
        tokens.insert(tokens.partition_point(|known| *known < token), token);

        let mut circle = Self { membership: self.membership.clone(), tokens, share_ppm: Vec::new() };
        circle.compute_shares();
        Some(circle)
    }

    /// Returns the largest share and the standard deviation of the shares, both in parts per million of the fair share.
    #[must_use]
    pub fn spread_ppm(&self) -> (u32, u32) {
        let ratios: Vec<f64> = self
            .share_ppm
            .iter()
            .zip(self.fair_ppm())
            .map(|(&share, fair)| f64::from(share) / f64::from(fair.max(1)))
            .collect();
        let max = ratios.iter().copied().fold(0.0, f64::max);
        let variance = ratios.iter().map(|ratio| (ratio - 1.0).powi(2)).sum::<f64>() / ratios.len().max(1) as f64;
        ((max * 1e6) as u32, (variance.sqrt() * 1e6) as u32)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn circle(tokens: &[(&str, u32)]) -> Circle {
        let mut servers: Vec<(String, u32)> = tokens.iter().map(|(name, _)| ((*name).to_owned(), 1)).collect();
        servers.sort();
        servers.dedup();

        let mut counts = vec![0; servers.len()];
        let tokens = tokens
            .iter()
            .map(|(name, position)| {
                let member = servers.iter().position(|(known, _)| known == name).unwrap();
                counts[member] += 1;
                Token { position: *position, member, index: counts[member] - 1 }
            })
            .collect();

        Circle::new(
            Membership { hash: "sha1", vnodes: 1, servers, moved: Vec::new(), hashed_names: Vec::new() },
            tokens,
        )
    }

    /// Returns a pseudorandom number generator.
    fn rng(seed: u32) -> impl FnMut() -> u32 {
        let mut state = seed;
        move || {
            state = state.wrapping_mul(1_664_525).wrapping_add(1_013_904_223);
            state ^ (state >> 13)
        }
    }

    fn random_circle(servers: u32, vnodes: u32) -> Circle {
        let names = (0..servers).map(|number| (format!("n{number}"), 1)).collect();
        let mut draw = rng(1);
        let tokens = (0..servers * vnodes).map(|number| Token {
            position: draw(),
            member: (number / vnodes) as usize,
            index: number % vnodes,
        });

        Circle::new(
            Membership { hash: "sha1", vnodes, servers: names, moved: Vec::new(), hashed_names: Vec::new() },
            tokens.collect(),
        )
    }

    #[test]
    fn a_key_belongs_to_the_next_token_and_the_ring_wraps_around() {
        let circle = circle(&[("a", 10), ("b", 20)]);
        for (position, owner) in [(0, 0), (10, 0), (11, 1), (20, 1), (21, 0), (u32::MAX, 0)] {
            assert_eq!(circle.owner(position), Some(owner), "{position}");
        }
        assert_eq!(
            circle.walk(15, 2).iter().map(|(token, new)| (token.member, *new)).collect::<Vec<_>>(),
            [(1, true), (0, true)]
        );
    }

    #[test]
    fn pieces_cover_the_ring_and_agree_with_owners() {
        for circle in [
            circle(&[("a", 5)]),
            circle(&[("a", 5), ("a", 9), ("b", 70), ("a", 900)]),
            random_circle(5, 8),
            random_circle(3, 100),
        ] {
            let pieces = circle.pieces();
            assert_eq!(pieces.iter().map(Piece::length).sum::<u64>(), 1 << 32);

            for piece in &pieces {
                assert_eq!(circle.owner(piece.to), Some(piece.member));
                assert_eq!(circle.owner(piece.middle()), Some(piece.member));
            }
            if pieces.len() > 1 {
                for piece in &pieces {
                    for position in [piece.to, piece.middle(), piece.from.wrapping_add(1)] {
                        assert_eq!(circle.piece_at(position), Some(*piece));
                    }
                }
            }

            assert!(pieces.len() == 1 || pieces.windows(2).all(|pair| pair[0].member != pair[1].member));
            assert!(circle.share_ppm.iter().sum::<u32>().abs_diff(1_000_000) < 10);
        }
    }

    #[test]
    fn tokens_at_the_same_position_leave_no_empty_arc() {
        let circle = circle(&[("a", 5), ("b", 5), ("c", 900)]);
        assert_eq!(circle.pieces().iter().map(Piece::length).sum::<u64>(), 1 << 32);
        assert_eq!(circle.owner(5), Some(0));
        assert_eq!(circle.share_ppm[1], 0);
    }

    #[test]
    fn a_moved_token_takes_keys_only_from_its_neighbor() {
        let before = circle(&[("a", 1 << 28), ("b", 1 << 29), ("c", 1 << 30)]);
        let after = before.with_token(1, 0, (1 << 29) + (1 << 28)).unwrap();

        for position in (0..u32::MAX - 4_096).step_by(1 << 20) {
            let (old, new) = (before.owner(position), after.owner(position));
            assert!(old == new || (old == Some(2) && new == Some(1)), "{position}: {old:?} {new:?}");
        }
        assert_eq!(after.token("b", 0).map(|token| token.position), Some((1 << 29) + (1 << 28)));
    }
}
