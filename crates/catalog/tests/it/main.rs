//! Whatever takes several labs to hold, in one binary.

extern crate netsplit_catalog as catalog;

mod cases;
mod challenges;
mod chaos;
mod clocks;
mod damaged_files;
mod decoders;
mod distance;
mod edits;
mod explain;
mod fixtures;
mod goals;
mod hash_ring;
mod lenses;
mod link_text;
mod links;
mod parameters;
mod physical_clocks;
mod pictures;
mod raft;
mod retime;
mod ring;
mod run_data;
mod scrubbing;
mod search;
mod session;
mod space_time;
mod stores;
mod story;
mod strip;
mod sweeps;
mod systems;
mod tour_assertions;
mod tours;
mod vector_clocks;
