//! The grid of users: one cell per hash bucket, colored by version, and red once its users have seen errors.

use lab::prelude::*;

use super::version_hue;
use crate::canary::oracle::CanaryOracle;
use crate::canary::{Config, Plan, USERS};

/// Buckets fill the grid column by column, so a share grows from left to right.
const ROWS: u32 = 5;
const COLUMNS: u32 = 20;

/// The bucket of each user in one release.
#[derive(Clone)]
pub(super) struct Buckets(Vec<u8>);

/// The users of a bucket who last got each version, and those who have seen an error.
#[derive(Clone, Copy, Default)]
struct Counts {
    old: u32,
    new: u32,
    hurt: u32,
}

impl Buckets {
    pub fn new(release: u32, config: &Config) -> Self {
        Self((1..=USERS).map(|user| config.bucket(release, user) as u8).collect())
    }

    /// Whether a user's bucket is within a share.
    pub fn is_within(&self, user: u64, share: u32) -> bool {
        self.0.get(user as usize - 1).is_some_and(|&bucket| u32::from(bucket) < share)
    }

    pub fn grid(&self, plan: Plan, is_sticky: bool, oracle: &CanaryOracle) -> BoardPart {
        let mut buckets = [Counts::default(); (ROWS * COLUMNS) as usize];
        for (&bucket, user) in self.0.iter().zip(&oracle.users) {
            let counts = &mut buckets[usize::from(bucket)];
            counts.old += u32::from(user.new == Some(false));
            counts.new += u32::from(user.new == Some(true));
            counts.hurt += u32::from(user.hurt);
        }
        let graph = Graph {
            arrangement: Arrangement::Grid { columns: COLUMNS, rows: ROWS, tile_columns: 1 },
            chars: 2,
            tiles: (0..).zip(buckets).map(|(bucket, counts)| tile(bucket, counts, plan, is_sticky)).collect(),
            arrows: Vec::new(),
        };
        BoardPart::new("About 10 users per cell. Red: hurt by this release", Content::Graph(graph))
    }
}

fn tile(bucket: u32, counts: Counts, plan: Plan, is_sticky: bool) -> Tile {
    // Without sticky routing, only the users' last requests tell their version.
    let (has_new, has_old) =
        if is_sticky { (bucket < plan.share, bucket >= plan.share) } else { (counts.new > 0, counts.old > 0) };
    let (title, text, state) = match (counts.hurt, has_new, has_old) {
        (1.., ..) => (counts.hurt.to_string(), "hurt", CellState::AtRisk),
        (0, true, false) if plan.release < 10 => (format!("v{}", plan.release), "", CellState::Plain),
        (0, true, false) => (String::new(), "", CellState::Active),
        (0, true, true) => ("±".into(), "both versions", CellState::Plain),
        (0, false, true) => (String::new(), "", CellState::Plain),
        (0, false, false) => (String::new(), "", CellState::Hollow),
    };
    let hue = version_hue(has_new && (!has_old || counts.new > counts.old));
    let at = (bucket / ROWS, bucket % ROWS);
    Tile { at, small: true, title, text: text.into(), hue, state, ..Tile::default() }
}
