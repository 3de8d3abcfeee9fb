//! The views of tours. Their state is in [`crate::app::tour`].

pub mod card;
pub mod menu;
