//! Converts SVG to PNG. The only font is the page's own, so the result does not depend on the machine's fonts.

use std::collections::BTreeSet;
use std::sync::Mutex;

use resvg::tiny_skia::{Pixmap, Transform};
use resvg::usvg::{Options, Tree};

use crate::exit::Failure;
use crate::output::say;

const FONT_WOFF2: &[u8] = include_bytes!("../../../../../assets/fonts/inter.woff2");

/// The largest image: 400 MB in memory.
const PIXELS_MAX: u64 = 100_000_000;

/// A renderer with the font loaded.
pub struct Rasterizer {
    options: Options<'static>,
    scale: f32,
}

impl Rasterizer {
    /// A renderer that draws `scale` pixels for each pixel of the SVG.
    pub fn new(scale: f32) -> Self {
        let mut options = Options::default();
        options.fontdb_mut().load_font_data(wuff::decompress_woff2(FONT_WOFF2).expect("the font is valid WOFF2"));
        options.font_resolver.select_font = Box::new(|_, fonts| fonts.faces().next().map(|face| face.id));
        let reported = Mutex::new(BTreeSet::new());
        options.font_resolver.select_fallback = Box::new(move |character, _, _| {
            if reported.lock().is_ok_and(|mut reported| reported.insert(character)) {
                say(&format!("the font for PNG lacks \"{character}\"; SVG output keeps it"));
            }
            None
        });
        Self { options, scale }
    }

    /// The bytes of a PNG file.
    pub fn encode(&mut self, svg: &str) -> Result<Vec<u8>, Failure> {
        self.draw(svg)?.encode_png().map_err(|error| failed(error.to_string()))
    }

    /// The pixels of a picture.
    pub fn draw(&mut self, svg: &str) -> Result<Pixmap, Failure> {
        let tree = Tree::from_str(svg, &self.options).map_err(|error| failed(error.to_string()))?;
        // Rounding up would leave a half-transparent edge.
        let [width, height] = [tree.size().width(), tree.size().height()].map(|length| (length * self.scale) as u32);
        let pixmap = if u64::from(width) * u64::from(height) <= PIXELS_MAX { Pixmap::new(width, height) } else { None };
        let mut pixmap = pixmap.ok_or_else(|| failed(format!("{width}×{height} pixels are too many; see --scale")))?;
        resvg::render(&tree, Transform::from_scale(self.scale, self.scale), &mut pixmap.as_mut());
        Ok(pixmap)
    }
}

fn failed(cause: String) -> Failure {
    Failure::Input(format!("cannot make a PNG: {cause}"))
}
