//! Badges with the names of processes, at the beginning of their lines.

use super::viewport::LANE_MIN;

/// The smallest badge is a circle of this size, in pixels.
const CIRCLE: f64 = 38.0;
/// The widest one.
const WIDTH_MAX: f64 = 168.0;
/// The width of a letter, in pixels, and how many fit into the circle.
const LETTER: f64 = 7.4;
const LETTERS: usize = 4;
/// Names that begin with so many equal letters are told apart by the rest.
const COMMON_MIN: usize = 4;

/// The size and style that a diagram's badges share.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Badge {
    /// In pixels.
    pub width: f64,
    /// In pixels.
    pub height: f64,
    /// How many letters all names begin with.
    common: usize,
    /// Whether it is a card with room for a clock.
    pub(super) is_card: bool,
}

impl Default for Badge {
    fn default() -> Self {
        Self { width: CIRCLE, height: CIRCLE, common: 0, is_card: false }
    }
}

impl Badge {
    /// The card of a person, in a diagram of this width whose lines are `gap` apart.
    pub(super) fn card(width: f64, gap: f64) -> Self {
        let (width, height_max) = if width < 560.0 { (92.0, 42.0) } else { (140.0, 54.0) };
        Self { width, height: (gap - 3.0).clamp(LANE_MIN - 4.0, height_max), common: 0, is_card: true }
    }

    /// Room for these names, in a box that reaches so far across: short names stand in a circle, upright they have no more room
    /// than there is between two processes, and many processes have flat ones.
    #[must_use]
    pub fn of(names: &[String], upright: bool, across: f64) -> Self {
        let longest = names.iter().map(|name| name.chars().count()).max().unwrap_or(0);
        let gap = across / names.len().max(1) as f64;
        let width_max = if upright { gap - 8.0 } else { WIDTH_MAX };
        let height = if upright { CIRCLE } else { (gap - 4.0).clamp(LANE_MIN - 4.0, CIRCLE) };
        let width = (CIRCLE + LETTER * longest.saturating_sub(LETTERS) as f64).min(width_max).max(CIRCLE);
        let common = match names {
            [first, rest @ ..] if !rest.is_empty() => {
                let equal = |name: &String| first.chars().zip(name.chars()).take_while(|(a, b)| a == b).count();
                rest.iter().map(equal).min().unwrap_or(0)
            }
            _ => 0,
        };
        Self { width, height, common, is_card: false }
    }

    /// A name as far as it fits: what all begin with goes first, and then the middle, as beginnings and ends tell names apart.
    #[must_use]
    pub fn name(&self, name: &str) -> String {
        let fits = LETTERS + ((self.width - CIRCLE) / LETTER).round() as usize;
        let length = name.chars().count();
        if length <= fits {
            return name.to_owned();
        }
        if self.common >= COMMON_MIN {
            let own = || name.chars().skip(self.common);
            let (kept, end) = if own().count() < fits { (fits, "") } else { (fits - 2, "…") };
            return ['…'].into_iter().chain(own().take(kept)).collect::<String>() + end;
        }
        let end = fits / 3;
        let begin = fits.saturating_sub(end + 1).max(1);
        name.chars().take(begin).chain(['…']).chain(name.chars().skip(length - end)).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn badge(names: &[&str], upright: bool) -> Badge {
        Badge::of(&names.iter().map(|&name| name.to_owned()).collect::<Vec<_>>(), upright, 380.0)
    }

    #[test]
    fn names_have_the_room_they_need() {
        assert_eq!((badge(&["n1", "n2"], false).width, badge(&[], false).width), (CIRCLE, CIRCLE));
        let wide = badge(&["n1", "front-end", "kv-node-30"], false);
        assert_eq!(wide.name("kv-node-30"), "kv-node-30");
        // Upright all have to stand side by side; many lines are close to each other.
        assert_eq!(badge(&["kv-node-30"; 10], true).width, CIRCLE);
        assert!(badge(&["kv-node-30"; 3], true).width > 80.0);
        assert_eq!((badge(&["n1"; 40], false).height, badge(&["n1"; 3], false).height), (LANE_MIN - 4.0, CIRCLE));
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
