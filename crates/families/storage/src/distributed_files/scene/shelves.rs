//! The chunks of each data node, as tiles below its card.

use lab::prelude::*;

use super::{CHUNK_HUE, PRESS_IDS_PER_NODE, active_name_node, moves_chunks};
use crate::distributed_files::lab::FilesLab;
use crate::distributed_files::oracle::Census;
use crate::distributed_files::{ChunkId, Config, FIRST_DATA_NODE, Node, Note};

const COLUMNS: u32 = 5;
const ROWS: u32 = 2;
const TILES: usize = (COLUMNS * ROWS) as usize;
/// A larger cluster has no room for tiles, and shows counts.
const NODES_MAX: u32 = 9;
/// The highest chunk number that fits on a tile.
const NUMBER_MAX: ChunkId = 99;
/// The time for which a new copy stands out.
const FRESH_US: u64 = 5_000_000;
const HIGHLIGHT_HUE: Option<u32> = Some(3);

#[derive(Clone, Copy)]
struct Replica {
    chunk: ChunkId,
    fresh_until_us: u64,
}

/// The replicas in view on each data node, in the order of their arrival, so that a new one moves no other.
#[derive(Clone)]
pub(super) struct Shelves(Vec<Vec<Replica>>);

impl Shelves {
    pub fn new(config: &Config) -> Self {
        Self(vec![Vec::new(); if config.data_nodes <= NODES_MAX { config.data_nodes as usize } else { 0 }])
    }

    pub fn are_shown(&self) -> bool {
        !self.0.is_empty()
    }

    pub fn observe(&mut self, record: &Record<Node>, world: &World<Node>, census: &Census) {
        if moves_chunks(record) {
            self.refresh(world, census);
        }
        for note in record.notes() {
            if let Note::Copied(copy) = note
                && let Some((shelf, index)) = self.find(copy.target, copy.chunk)
            {
                self.0[shelf][index].fresh_until_us = record.time_us + FRESH_US;
            }
        }
    }

    fn refresh(&mut self, world: &World<Node>, census: &Census) {
        let copies = active_name_node(world).map_or(&[][..], |(_, name_node)| &name_node.copies);
        for (node, shelf) in world.config().all_data_nodes().iter().zip(&mut self.0) {
            let expected = copies.iter().find(|copy| copy.target == node).map(|copy| copy.chunk);
            let belongs = |chunk: ChunkId| census.stored(chunk).contains(node) || expected == Some(chunk);
            shelf.retain(|replica| belongs(replica.chunk));
            for chunk in census.chunks().filter(|&chunk| belongs(chunk)) {
                // One more than fits tells that there are more.
                if shelf.len() > TILES {
                    break;
                }
                if shelf.iter().all(|replica| replica.chunk != chunk) {
                    shelf.push(Replica { chunk, fresh_until_us: 0 });
                }
            }
        }
    }

    fn find(&self, node: NodeId, chunk: ChunkId) -> Option<(usize, usize)> {
        let shelf = (node.0 - FIRST_DATA_NODE) as usize;
        Some((shelf, self.0.get(shelf)?.iter().position(|replica| replica.chunk == chunk)?))
    }

    /// Returns the tile that a copy leaves from or lands on.
    pub fn slot(&self, node: NodeId, chunk: ChunkId) -> Option<Slot> {
        self.find(node, chunk).map(|(shelf, index)| Slot::Board(Place::new(shelf, index.min(TILES - 1), 0)))
    }

    pub fn parts(&self, context: LabContext<'_, FilesLab>) -> Vec<BoardPart> {
        let part = |(node, shelf): (NodeId, &Vec<Replica>)| {
            let mut tiles: Vec<Tile> = shelf.iter().take(TILES).map(|&it| tile(node, it, context)).collect();
            if shelf.len() > TILES {
                tiles[TILES - 1] = Tile { title: "+".into(), text: "more chunks".into(), ..Tile::default() };
            }
            for (index, tile) in (0..).zip(&mut tiles) {
                (tile.at, tile.small) = ((index % COLUMNS, index / COLUMNS), true);
            }
            let arrangement = Arrangement::Grid { columns: COLUMNS, rows: ROWS, tile_columns: 1 };
            let graph = Graph { arrangement, chars: 2, tiles, arrows: Vec::new() };
            BoardPart::new("", Content::Graph(graph)).owned_by(node.index())
        };
        context.world.config().all_data_nodes().iter().zip(&self.0).map(part).collect()
    }
}

fn tile(node: NodeId, replica: Replica, context: LabContext<'_, FilesLab>) -> Tile {
    let (LabContext { world, oracle, names, .. }, chunk) = (context, replica.chunk);
    let (config, census) = (world.config(), &oracle.census);
    let (stored, is_highlighted) = (census.stored(chunk), chunk == config.highlight);
    let live = (stored & census.live).len();
    let is_acknowledged = census.ack_step(chunk).is_some();
    let state = match live {
        0 if is_acknowledged => CellState::Lost,
        _ if !census.live.contains(node) => CellState::Hollow,
        _ if is_highlighted && stored.contains(node) => CellState::Active,
        _ if !stored.contains(node) || !is_acknowledged => CellState::Pending,
        _ if live < config.replication() => CellState::Waiting,
        _ if world.time_us() < replica.fresh_until_us => CellState::Done,
        _ => CellState::Plain,
    };
    let label = format!("Highlight the replicas of chunk {chunk}, which is on {}", names.of(node));
    Tile {
        title: if chunk <= NUMBER_MAX { chunk.to_string() } else { "·".into() },
        hue: if is_highlighted { HIGHLIGHT_HUE } else { CHUNK_HUE },
        state,
        press: Some(Press::new(node.0 * PRESS_IDS_PER_NODE + chunk, label)),
        ..Tile::default()
    }
}
