//! The kinds of file that `render` writes, and the endings that name them.

use std::fmt::{self, Display};
use std::path::Path;

use figures::animation::is_svg;

use super::stamp::Carrier;

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Content {
    /// An animated SVG, which carries its source.
    Figure,
    Svg,
    Png,
    Gif,
    /// A pane as data.
    Json,
}

impl Content {
    /// The kind that a file's name promises.
    pub fn of_name(path: &str) -> Option<Self> {
        let path = path.to_lowercase();
        [Self::Figure, Self::Svg, Self::Png, Self::Gif, Self::Json]
            .into_iter()
            .find(|kind| path.ends_with(kind.ending()))
    }

    /// The kind of an existing file, if it is an SVG from netsplit. A drawing that only contains one is not.
    pub fn of_svg(bytes: &[u8]) -> Option<Self> {
        let text = String::from_utf8_lossy(bytes);
        let (root_attributes, _) = text.split_once("<svg")?.1.split_once('>')?;
        if is_svg(&text) && root_attributes.contains("class=\"netsplit-animation\"") {
            Some(Self::Figure)
        } else if text.starts_with("<svg xmlns=\"http://www.w3.org/2000/svg\" class=\"netsplit-") {
            Some(Self::Svg)
        } else {
            None
        }
    }

    pub const fn ending(self) -> &'static str {
        match self {
            Self::Figure => ".netsplit.svg",
            Self::Svg => ".svg",
            Self::Png => ".png",
            Self::Gif => ".gif",
            Self::Json => ".json",
        }
    }

    /// Whether a file with this name can hold it. A name without an ending can hold anything.
    pub fn fits(self, path: &str) -> bool {
        match Self::of_name(path) {
            Some(named) => named == self || (named == Self::Svg && self == Self::Figure),
            None => Path::new(path).extension().is_none(),
        }
    }

    /// The way in which it carries a stamp.
    pub const fn carrier(self) -> Carrier {
        match self {
            Self::Figure | Self::Svg => Carrier::Svg,
            Self::Png => Carrier::Png,
            Self::Gif => Carrier::Gif,
            Self::Json => Carrier::Json,
        }
    }
}

impl Display for Content {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(match self {
            Self::Figure => "an animated figure",
            Self::Svg => "a still SVG",
            Self::Png => "a PNG",
            Self::Gif => "a GIF",
            Self::Json => "a pane as JSON",
        })
    }
}
