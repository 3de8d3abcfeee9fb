//! The wording that the answers of this family's labs share.

pub(crate) mod obstacles;
