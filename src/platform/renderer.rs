//! The scene renderer, behind function pointers. The home page has no use for it until a lab is loaded, so a published page
//! keeps it out of the main file and loads it with the simulator.

use std::cell::Cell;
use std::rc::Rc;

use render::{Arranger, Figure, Layout, Viewport, details, draw, svg};
use view::scene::Headline;
use view::{Link, Stage};

/// Draws one layer of a scene.
type Layer = fn(&Stage, &Layout) -> Vec<Figure>;

/// Pointers to the functions of the same names in `render`.
pub struct Renderer {
    pub arrange: fn(&mut Arranger, &mut Stage, Viewport) -> Option<Rc<Layout>>,
    pub sides: Layer,
    pub backdrop: Layer,
    pub link: fn(&Stage, &Layout, &Link) -> Vec<Figure>,
    pub node: fn(&Stage, &Layout, usize) -> Vec<Figure>,
    pub gates: Layer,
    pub motion: fn(&Stage, &Layout, f64, bool) -> Vec<Figure>,
    pub callout: Layer,
    pub all: fn(&Stage, &Layout, f64) -> Vec<Figure>,
    pub plate: fn(&Stage, &Layout, usize) -> Vec<Figure>,
    pub headline: fn(&Headline, f64) -> Vec<Figure>,
    pub markup: fn(&[Figure]) -> String,
}

impl Renderer {
    /// Naming this links the renderer into the caller's chunk.
    pub const LINKED: &Self = &Self {
        arrange: Arranger::arrange,
        sides: draw::sides,
        backdrop: draw::backdrop,
        link: draw::link,
        node: draw::node,
        gates: draw::gates,
        motion: draw::motion,
        callout: draw::callout,
        all: draw::all,
        plate: details::plate,
        headline: draw::headline,
        markup: svg::markup,
    };
}

thread_local! {
    static RENDERER: Cell<Option<&'static Renderer>> = const { Cell::new(None) };
}

/// Makes the renderer available.
pub fn install(renderer: &'static Renderer) {
    RENDERER.set(Some(renderer));
}

/// The renderer. Call this only once there is a stage to draw.
pub fn renderer() -> &'static Renderer {
    RENDERER.get().expect("the renderer is loaded with every lab")
}
