//! Writes figures as SVG or as patches for the page, and audits them.

pub mod animation;
pub mod audit;
pub mod export_footer;
pub(crate) mod export_header;
pub mod pane;
pub mod patch;
pub mod svg;
pub mod thumbnail;
