//! Pictures with a layout and a drawing of their own.

pub mod architecture;
pub(crate) mod arranger;
mod layering;
pub mod pane;
pub mod ring;
pub mod sequence;
pub mod space_time;
