//! Hit testing, pacing and emphasis: the parts of playback that depend on the picture.

pub mod emphasis;
pub mod hit;
pub mod pace;
