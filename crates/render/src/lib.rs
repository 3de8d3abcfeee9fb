//! Lays out a stage for a window, draws it, and writes the result.
//!
//! An [`Arranger`] computes a [`Layout`] for a stage and a [`Viewport`]. The functions in [`draw`] turn both into [`Figure`]s, which
//! the page paints and [`output::svg`] writes as a file. Nothing here needs a browser, so [`output::audit`] can check any scene at
//! any size in a native test.
//!
//! Each folder uses only those above it:
//!
//! | Folder | Job |
//! | --- | --- |
//! | `shapes` | Figures, rectangles, colors, icons and text metrics |
//! | [`board`] | Measures and draws the charts and tables inside a machine |
//! | [`layout`] | Step 1: places nodes, links and the board |
//! | [`draw`] | Step 2: turns a layout into figures |
//! | [`annotate`] | Draws an author's highlights, notes and cones over any picture |
//! | [`diagrams`] | Both steps for the ring, space-time diagrams, architectures and panes |
//! | [`output`] | Step 3: SVG files, patches for the page, and audits |
//! | [`interaction`] | Hit testing, pacing and emphasis, for the player |

pub mod annotate;
pub mod board;
pub mod diagrams;
pub mod draw;
pub mod interaction;
pub mod layout;
mod linked;
pub mod output;
mod shapes;

pub use diagrams::arranger::Arranger;
pub use layout::board_items::hotspots;
pub use layout::custom::CustomPicture;
pub use layout::{Glide, Layout, LinkSeat, Spread, Viewport};
pub use linked::LinkedCode;
pub use shapes::color::Color;
pub use shapes::figure::{Figure, StyleClass};
pub use shapes::identity::{ShapeId, ShapeKey};
pub use shapes::rect::Rect;
pub use shapes::text_direction::TextDirection;
