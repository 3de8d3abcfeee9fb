//! File formats of other tools: Jepsen histories and ShiViz logs to read, and ShiViz, Mermaid and SVG to write.

pub mod export;
pub mod jepsen;
pub mod shiviz;
