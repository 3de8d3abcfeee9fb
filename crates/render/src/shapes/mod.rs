//! The primitives of a picture: figures, rectangles, colors, icons and text metrics.

pub(crate) mod bounds;
pub(crate) mod color;
pub(crate) mod dial;
pub(crate) mod direction;
pub(crate) mod figure;
pub(crate) mod icons;
pub(crate) mod identity;
pub(crate) mod marks;
pub(crate) mod obstacles;
pub(crate) mod path;
pub(crate) mod rect;
pub(crate) mod text;
pub(crate) mod text_direction;
