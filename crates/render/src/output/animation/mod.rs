//! Turns a series of frames into one animated SVG.
//!
//! The file uses SMIL. Unlike CSS animations, SMIL can change a path in every browser, and has one clock that a player can pause and set.
//! The frames come from the page's renderer, 25 a second, and the animated shapes stay within half a pixel of them.
//!
//! | Module | Job |
//! | --- | --- |
//! | `frame` | The input: the figures of one moment |
//! | `pose` | Splits a figure into its fixed form and the numbers that can change |
//! | `recorder` | Follows each shape through the frames, as a track |
//! | [`keyframes`] | Drops the samples that interpolation restores |
//! | `elements` | Turns tracks into as few elements as it can |
//! | `smil` | Writes elements and their animations |
//! | `panels` | Arranges the frames of a still that shows several steps |
//! | `document` | Writes the file |

mod document;
mod elements;
mod frame;
pub mod keyframes;
mod panels;
mod pose;
mod recorder;
mod smil;

pub use super::export_header::{HEADLINES_HEIGHT, headline_row};
pub use document::{Document, METADATA_NAMESPACE, PictureArea};
pub use frame::Frame;
pub use panels::{Panel, Panels};
pub use recorder::Recorder;

/// The time between two frames, in ms. The browser interpolates in between.
pub const FRAME_MS: u32 = 40;
