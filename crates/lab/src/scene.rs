//! The imports of a lab's `scene.rs`: `use lab::scene::*;`.

pub use view::duration;
pub use view::scene::*;

pub use crate::clients::recent::{Level, Samples, Window};
pub use crate::commands::builders::Reaction;
pub use crate::definition::{SceneModel, Selected, SelectionAction};
pub use crate::info::pace::{LastSeen, Pace};
pub use crate::info::scenario::{STARTING, States, state_tags};
