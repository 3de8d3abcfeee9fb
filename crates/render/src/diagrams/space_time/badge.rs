//! Badges with the names of processes, at the beginning of their lines.

use super::viewport::LANE_MIN;

/// The smallest badge is a circle of this diameter, in pixels.
const DIAMETER: f64 = 38.0;
const WIDTH_MAX: f64 = 168.0;
const CHAR_WIDTH: f64 = 7.4;
const CHARS_IN_CIRCLE: usize = 4;
/// The shortest common prefix that is dropped from a name that does not fit.
const PREFIX_CHARS_MIN: usize = 4;

/// The size and style that a diagram's badges share.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Badge {
    /// In pixels.
    pub width: f64,
    /// In pixels.
    pub height: f64,
    /// The length of the prefix that all names share.
    prefix_chars: usize,
    /// Whether it is a card with room for a clock.
    pub(super) is_card: bool,
}

impl Default for Badge {
    fn default() -> Self {
        Self { width: DIAMETER, height: DIAMETER, prefix_chars: 0, is_card: false }
    }
}

impl Badge {
    /// The card of a person, in a diagram of this width whose lines are `gap` apart.
    pub(super) fn card(width: f64, gap: f64) -> Self {
        let (width, height_max) = if width < 560.0 { (92.0, 42.0) } else { (140.0, 54.0) };
        Self { width, height: (gap - 3.0).clamp(LANE_MIN - 4.0, height_max), prefix_chars: 0, is_card: true }
    }

    /// The badge that fits the longest name, in a diagram that measures `across` pixels across its lines.
    /// The gap between the lines limits its width in an upright diagram, and its height otherwise.
    #[must_use]
    pub fn of(names: &[String], upright: bool, across: f64) -> Self {
        let longest = names.iter().map(|name| name.chars().count()).max().unwrap_or(0);
        let gap = across / names.len().max(1) as f64;
        let width_max = if upright { gap - 8.0 } else { WIDTH_MAX };
        let height = if upright { DIAMETER } else { (gap - 4.0).clamp(LANE_MIN - 4.0, DIAMETER) };
        let width =
            (DIAMETER + CHAR_WIDTH * longest.saturating_sub(CHARS_IN_CIRCLE) as f64).min(width_max).max(DIAMETER);
        Self { width, height, prefix_chars: common_prefix_chars(names), is_card: false }
    }

    /// Shortens a name to fit. It drops the common prefix if that is long enough, and otherwise the middle.
    #[must_use]
    pub fn name(&self, name: &str) -> String {
        let chars_max = CHARS_IN_CIRCLE + ((self.width - DIAMETER) / CHAR_WIDTH).round() as usize;
        let length = name.chars().count();
        if length <= chars_max {
            return name.to_owned();
        }
        if self.prefix_chars >= PREFIX_CHARS_MIN {
            let suffix = || name.chars().skip(self.prefix_chars);
            let (kept, ellipsis) = if suffix().count() < chars_max { (chars_max, "") } else { (chars_max - 2, "…") };
            return ['…'].into_iter().chain(suffix().take(kept)).collect::<String>() + ellipsis;
        }

        let tail = chars_max / 3;
        let head = chars_max.saturating_sub(tail + 1).max(1);
        name.chars().take(head).chain(['…']).chain(name.chars().skip(length - tail)).collect()
    }
}

/// The length of the prefix that all names share, or 0 for fewer than two names.
fn common_prefix_chars(names: &[String]) -> usize {
    let [first, rest @ ..] = names else { return 0 };
    let shared_with_first = |name: &String| first.chars().zip(name.chars()).take_while(|(a, b)| a == b).count();
    rest.iter().map(shared_with_first).min().unwrap_or(0)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn badge(names: &[&str], upright: bool) -> Badge {
        Badge::of(&names.iter().map(|&name| name.to_owned()).collect::<Vec<_>>(), upright, 380.0)
    }

    #[test]
    fn a_badge_fits_the_longest_name_up_to_the_gap_between_lines() {
        assert_eq!((badge(&["n1", "n2"], false).width, badge(&[], false).width), (DIAMETER, DIAMETER));
        let wide = badge(&["n1", "front-end", "kv-node-30"], false);
        assert_eq!(wide.name("kv-node-30"), "kv-node-30");
        // The gap between the lines limits the size.
        assert_eq!(badge(&["kv-node-30"; 10], true).width, DIAMETER);
        assert!(badge(&["kv-node-30"; 3], true).width > 80.0);
        assert_eq!((badge(&["n1"; 40], false).height, badge(&["n1"; 3], false).height), (LANE_MIN - 4.0, DIAMETER));
    }

    #[test]
    fn names_that_are_too_long_keep_what_tells_them_apart() {
        assert_eq!(Badge::default().name("kv-node-30"), "kv…0");
        let long = ["client-testGetEveryNSeconds", "server"];
        assert_eq!(badge(&long, false).name(long[0]), "client-testGet…Seconds");
        let alike = ["42795@host-Thread[main,5,main]", "42795@host-Thread[socket-server-1,5,main]"];
        let narrow = badge(&alike, false);
        assert_eq!(narrow.name(alike[0]), "…main,5,main]");
        assert_eq!(narrow.name(alike[1]), "…socket-server-1,5,ma…");
    }
}
