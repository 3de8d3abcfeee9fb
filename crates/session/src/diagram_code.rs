//! The code that draws space-time and sequence diagrams, behind function pointers.
//!
//! The page downloads that code on demand. A direct call from [`picture`](crate::picture) would add it to the download of every
//! picture, so in wasm the page has to [link](DiagramCode::link) it before it draws a diagram.

use std::sync::OnceLock;

use render::diagrams::sequence;
use render::diagrams::space_time::Sheet;
use view::geometry::Size;
use view::lens::sequence::Sequence;

use crate::diagram_sheet;

static LINKED: OnceLock<DiagramCode> = OnceLock::new();

/// The entry points of the diagrams' code.
#[derive(Clone, Copy)]
pub struct DiagramCode {
    pub(crate) space_time: diagram_sheet::Draw,
    pub(crate) sequence: fn(&Sequence, Option<Size>) -> Sheet,
}

impl DiagramCode {
    /// Whatever mentions this constant contains the code.
    pub const ALL: Self = Self { space_time: diagram_sheet::draw, sequence: sequence::draw };

    /// Makes the code available to this crate. Native programs need not call it.
    pub fn link(self) {
        LINKED.get_or_init(|| self);
    }

    #[cfg(target_family = "wasm")]
    pub(crate) fn get() -> Self {
        *LINKED.get().expect("the page links the diagrams' code before it draws one")
    }

    #[cfg(not(target_family = "wasm"))]
    pub(crate) const fn get() -> Self {
        Self::ALL
    }
}
