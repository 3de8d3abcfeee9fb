//! The light and dark themes, for exported pictures.
//!
//! The page takes its colors from `style/netsplit.css`, so that it follows the system's preference without a redraw. A
//! standalone picture has to embed the colors. A test keeps this module and the stylesheet in sync.

/// Light or dark.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Theme {
    /// Dark on light.
    #[default]
    Light,
    /// Light on dark.
    Dark,
}

impl Theme {
    /// Returns the theme with this name.
    #[must_use]
    pub fn parse(name: &str) -> Option<Self> {
        match name {
            "light" => Some(Self::Light),
            "dark" => Some(Self::Dark),
            _ => None,
        }
    }

    /// The name used in data.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Light => "light",
            Self::Dark => "dark",
        }
    }

    /// Returns the name and value of each color in this theme.
    pub fn colors(self) -> impl Iterator<Item = (&'static str, &'static str)> {
        COLORS.iter().map(move |(name, light, dark)| match self {
            Self::Light => (*name, *light),
            Self::Dark => (*name, *dark),
        })
    }
}

/// The font stack. The page ships the first font, and exported pictures fall back on the others.
pub const FONTS: &str = "Inter, system-ui, \"Segoe UI\", Roboto, sans-serif";

/// Each color's name, light value and dark value. The names are those of the page's CSS variables.
const COLORS: [(&str, &str, &str); 17] = [
    ("ink", "#1d2433", "#e8ebf4"),
    ("mute", "#5c6579", "#99a3bd"),
    ("panel", "#ffffff", "#161b2c"),
    ("ground", "#fbfaf7", "#121729"),
    ("line", "#d9d7cf", "#2a3148"),
    ("cut", "#7b8090", "#717b96"),
    ("fault", "#b3261e", "#ff9d94"),
    ("accent", "#3b4cca", "#a3adff"),
    ("on-accent", "#ffffff", "#10131c"),
    ("on-hue", "#10131c", "#10131c"),
    ("hue-0", "#56b4e9", "#56b4e9"),
    ("hue-1", "#e69f00", "#e69f00"),
    ("hue-2", "#009e73", "#009e73"),
    ("hue-3", "#cc79a7", "#cc79a7"),
    ("hue-4", "#f0e442", "#f0e442"),
    ("hue-5", "#d55e00", "#d55e00"),
    ("hue-6", "#3f8fc9", "#3f8fc9"),
];

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the value of `--name` in a block of CSS.
    fn variable<'a>(block: &'a str, name: &str) -> Option<&'a str> {
        let (_, rest) = block.split_once(&format!("--{name}: "))?;
        rest.split_once(';').map(|(value, _)| value)
    }

    /// Returns the declarations after a selector, up to the closing brace.
    fn block<'a>(css: &'a str, selector: &str) -> &'a str {
        let (_, rest) = css.split_once(&format!("{selector} {{")).unwrap_or_else(|| panic!("no {selector}"));
        rest.split_once('}').expect("a closing brace").0
    }

    #[test]
    fn theme_colors_match_the_page_stylesheet() {
        let path = concat!(env!("CARGO_MANIFEST_DIR"), "/../../style/netsplit.css");
        let css = std::fs::read_to_string(path).unwrap();
        let light = block(&css, ":root");
        // The dark theme is declared twice: for the user's choice and for the system's preference. Both inherit from
        // the light one.
        let dark_blocks = [block(&css, ":root[data-theme=\"dark\"]"), block(&css, ":root:not([data-theme])")];

        for (name, value) in Theme::Light.colors() {
            assert_eq!(variable(light, name), Some(value), "{name} in light");
        }
        for (name, value) in Theme::Dark.colors() {
            for dark in dark_blocks {
                assert_eq!(variable(dark, name).or_else(|| variable(light, name)), Some(value), "{name} in dark");
            }
        }

        // The page's font stack also has a fallback with Inter's metrics, for use while Inter loads.
        let sans = variable(light, "sans").map(|fonts| fonts.replace("\"Inter until then\", ", ""));
        assert_eq!(sans.as_deref(), Some(FONTS));
    }

    /// Returns the relative luminance of a color such as `#7b8090`, from 0 to 1, as WCAG 2 defines it.
    fn luminance(color: &str) -> f64 {
        let channel = |at: usize| f64::from(u8::from_str_radix(&color[at..at + 2], 16).unwrap()) / 255.0;
        let linear =
            |channel: f64| if channel <= 0.04045 { channel / 12.92 } else { ((channel + 0.055) / 1.055).powf(2.4) };
        0.2126 * linear(channel(1)) + 0.7152 * linear(channel(3)) + 0.0722 * linear(channel(5))
    }

    /// Hues need no contrast of their own, because each has an outline in the ink color.
    #[test]
    fn lines_and_text_have_enough_contrast_with_the_background() {
        for theme in [Theme::Light, Theme::Dark] {
            let brightness = |name: &str| luminance(theme.colors().find(|(known, _)| *known == name).unwrap().1) + 0.05;
            for (name, ratio_min) in [("cut", 3.0), ("accent", 3.0), ("mute", 4.5), ("ink", 4.5), ("fault", 4.5)] {
                for ground in ["ground", "panel"] {
                    let ratio =
                        f64::max(brightness(name), brightness(ground)) / f64::min(brightness(name), brightness(ground));
                    assert!(ratio >= ratio_min, "{name} on {ground} in {}: {ratio:.2}", theme.name());
                }
            }
        }
    }

    #[test]
    fn theme_names_round_trip() {
        for theme in [Theme::Light, Theme::Dark] {
            assert_eq!(Theme::parse(theme.name()), Some(theme));
        }
        assert_eq!(Theme::parse("auto"), None);
    }
}
