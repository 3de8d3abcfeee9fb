//! Lays out the timeline's ticks, bands and marks, in pixels.

use view::seconds;
use view::shapes::HUES;
use view::timeline::{Band, BandKind, Mark, MarkKind, Strip, Target};

/// The axis is never shorter than this, in µs.
const LENGTH_US_MIN: u64 = 1_000_000;
const SLOW_LENGTH_US_MIN: u64 = 40_000;
/// A generous average width of a letter, in pixels.
const LETTER_WIDTH: f64 = 6.6;
/// Marks nearer to each other than this are drawn as one, in pixels.
const MARK_PITCH_MIN: f64 = 15.0;
/// Numbered marks are at least this far apart, in pixels.
const NUMBER_PITCH_MIN: f64 = 21.0;
/// Ticks are at least this far apart, in pixels.
const TICK_PITCH_MIN: f64 = 68.0;
/// A lane lower than this has no room for words, in pixels.
const LABEL_HEIGHT: f64 = 14.0;
/// The space on each side of a band's label, in pixels.
const LABEL_MARGIN: f64 = 5.0;
/// The most marks that the text of one flag lists.
const MARKS_LISTED_MAX: usize = 3;
/// Half the width of a mark's badge, in pixels.
const BADGE_RADIUS: f64 = 11.0;

/// The time that is shown, in µs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Window {
    pub from_us: u64,
    pub to_us: u64,
}

impl Window {
    /// The window that contains `time_us`. It keeps the `previous` one until the time nears its edge, and reaches beyond the explored
    /// time, so that the user can seek there.
    pub fn around(zoom_us: Option<u64>, time_us: u64, explored_us: u64, previous: Option<Self>) -> Self {
        let Some(length_us) = zoom_us else {
            return Self { from_us: 0, to_us: round_length(explored_us.max(LENGTH_US_MIN) * 11 / 10) };
        };
        let margin_us = length_us / 20;
        let fits = |window: &Self| {
            let after_start = window.from_us == 0 || time_us >= window.from_us + margin_us;
            window.to_us - window.from_us == length_us && after_start && time_us + margin_us <= window.to_us
        };
        previous.filter(fits).unwrap_or_else(|| {
            // Most of the window lies in the direction of travel.
            let forwards = previous.is_none_or(|previous| time_us >= previous.from_us + margin_us);
            let behind_us = if forwards { length_us / 4 } else { length_us / 4 * 3 };
            let grid_us = length_us / 10;
            let from_us = time_us.saturating_sub(behind_us) / grid_us * grid_us;
            Self { from_us, to_us: from_us + length_us }
        })
    }

    /// The whole run of a lab that plays at most a few ms per second, whose events would all be at the start of a 2 s axis.
    pub fn of_slow_lab(explored_us: u64) -> Self {
        Self { from_us: 0, to_us: round_length(explored_us.max(SLOW_LENGTH_US_MIN) * 11 / 10) }
    }

    /// The position of a time on an axis of this width. It may lie beyond the ends.
    pub fn place(self, at_us: u64, width: f64) -> f64 {
        (at_us as f64 - self.from_us as f64) / (self.to_us - self.from_us) as f64 * width
    }

    /// The time at a place.
    pub fn time_us(self, x: f64, width: f64) -> u64 {
        let share = if width > 0.0 { (x / width).clamp(0.0, 1.0) } else { 0.0 };
        self.from_us + (share * (self.to_us - self.from_us) as f64) as u64
    }
}

/// The next longer of 10, 20, 50, 100 ms and so on.
fn round_length(least_us: u64) -> u64 {
    let steps = [1, 2, 5].into_iter().cycle().zip((0..30u32).map(|index| 10u64.pow(index / 3)));
    steps.map(|(digit, power)| digit * power * 10_000).find(|&us| us > least_us).unwrap_or(least_us)
}

/// The dimensions of the axis, in pixels.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Sizes {
    pub width: f64,
    /// The y of the marks' centers.
    pub marks: f64,
    pub bands_top: f64,
    pub holder_height: f64,
    pub contender_height: f64,
    /// The baseline of the tick labels.
    pub ticks: f64,
    pub height: f64,
    /// Whether marks have words beside them.
    pub words: bool,
}

impl Sizes {
    /// The sizes for an axis this wide.
    pub fn of(width: f64) -> Self {
        Self {
            width,
            marks: 14.0,
            bands_top: 0.0,
            holder_height: 28.0,
            contender_height: 4.0,
            ticks: 53.0,
            height: 56.0,
            words: width >= 480.0,
        }
    }

    /// The upper edge and the height of a band.
    fn lane(self, band: &Band) -> (f64, f64) {
        let (top, all) = match band.kind {
            BandKind::Holder | BandKind::Merged => (self.bands_top, self.holder_height),
            BandKind::Contender => (self.bands_top + self.holder_height, self.contender_height),
        };
        let height = all / f64::from(band.lanes.max(1));
        (top + height * f64::from(band.lane), height)
    }

    /// The lower edge of all bands.
    pub fn foot(self) -> f64 {
        self.bands_top + self.holder_height + self.contender_height
    }
}

/// A text with its position.
#[derive(Clone, Debug, PartialEq)]
pub struct Label {
    pub x: f64,
    pub y: f64,
    pub text: String,
    /// Whether its background is a solid color.
    pub on_hue: bool,
}

/// The bands, as one path for each style.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Bands {
    /// The holders of a role, such as leaders, by hue.
    pub holders: [String; HUES as usize],
    /// The contenders, such as candidates, by hue.
    pub contenders: [String; HUES as usize],
    pub merged: String,
    pub pauses: String,
    pub labels: Vec<Label>,
}

/// Draws the bands of leaders and candidates.
pub fn bands(strip: &Strip, window: Window, explored_us: u64, sizes: Sizes) -> Bands {
    let mut drawn = Bands::default();
    let flags = flags(strip, window, sizes);
    for band in &strip.bands {
        let to_us = band.to.map_or(explored_us, |(_, to_us)| to_us);
        if to_us < window.from_us || band.from_us > window.to_us {
            continue;
        }
        let left = window.place(band.from_us, sizes.width).max(0.0);
        // Even the shortest band stays visible.
        let right = window.place(to_us, sizes.width).min(sizes.width).max(left + 1.5);
        let (y, height) = sizes.lane(band);
        let hue = band.hue.map_or(0, |hue| hue as usize % drawn.holders.len());
        let path = match band.kind {
            BandKind::Holder => &mut drawn.holders[hue],
            BandKind::Contender => &mut drawn.contenders[hue],
            BandKind::Merged => &mut drawn.merged,
        };
        let (x, bottom) = (tenth(left), tenth(y + height - 0.4));
        path.push_str(&format!("M{x} {}H{}V{bottom}H{x}z", tenth(y + 0.4), tenth(right)));

        let mut texts = [&*band.label, &*band.short].into_iter();
        if height >= LABEL_HEIGHT
            && let Some((text, x)) = texts.find_map(|text| Some((text, label_x(text, left, right, &flags)?)))
        {
            let on_hue = band.kind == BandKind::Holder;
            drawn.labels.push(Label { x, y: tenth(y + height / 2.0 + 3.8), text: text.to_owned(), on_hue });
        }
    }

    for &(from_us, to_us) in &strip.pauses_us {
        let place = |at_us| tenth(window.place(at_us, sizes.width).clamp(0.0, sizes.width));
        let (left, right) = (place(from_us), place(to_us.unwrap_or(explored_us)));
        if left < right {
            drawn.pauses.push_str(&format!("M{left} {}H{right}v5H{left}z", sizes.foot() - 6.0));
        }
    }
    drawn
}

fn text_width(text: &str) -> f64 {
    text.chars().count() as f64 * LETTER_WIDTH
}

/// The leftmost place between `left` and `right` at which a label is clear of the marks and their words.
fn label_x(text: &str, left: f64, right: f64, flags: &[Flag]) -> Option<f64> {
    let mut x = left + LABEL_MARGIN;
    for flag in flags {
        if flag.x - BADGE_RADIUS >= x + text_width(text) {
            break;
        }
        x = x.max(flag.x + BADGE_RADIUS + flag.word.as_deref().map_or(0.0, text_width) + LABEL_MARGIN);
    }
    (x + text_width(text) + LABEL_MARGIN <= right).then_some(x)
}

/// Describes the band under the pointer.
pub fn describe(strip: &Strip, at_us: u64, y: f64, explored_us: u64, sizes: Sizes) -> Option<String> {
    let is_under_pointer = |band: &&Band| {
        let (top, height) = sizes.lane(band);
        (top..top + height).contains(&y) && band.covers(at_us, explored_us)
    };
    let band = strip.bands.iter().rfind(is_under_pointer)?;
    Some(match band.to {
        Some((_, to_us)) => format!("{}: {} to {}", band.label, seconds(band.from_us), seconds(to_us)),
        None => format!("{}: since {}", band.label, seconds(band.from_us)),
    })
}

/// One mark, or several that are too near to each other to be told apart.
#[derive(Clone, Debug, PartialEq)]
pub struct Flag {
    pub x: f64,
    pub kind: MarkKind,
    pub planned: bool,
    /// The full description.
    pub text: String,
    /// The same in a word or two, if there is room.
    pub word: Option<String>,
    pub target: Target,
}

/// Places the marks of commands and violations, and merges those that would overlap.
pub fn flags(strip: &Strip, window: Window, sizes: Sizes) -> Vec<Flag> {
    let mut flags: Vec<(Flag, usize)> = Vec::new();
    let inside = |mark: &&Mark| (window.from_us..=window.to_us).contains(&mark.at_us);
    for mark in strip.marks.iter().filter(inside) {
        let x = tenth(window.place(mark.at_us, sizes.width));
        let target = Target { at_us: mark.at_us, step: mark.step };
        match flags.last_mut().filter(|(flag, _)| x - flag.x < MARK_PITCH_MIN) {
            Some((flag, count)) => {
                *count += 1;
                if *count <= MARKS_LISTED_MAX {
                    flag.text.push_str(&format!(" · {} {}", seconds(mark.at_us), mark.text));
                }
                // The most severe mark decides the flag's shape, word and target.
                let severity = |kind| (kind != MarkKind::Request, kind);
                if severity(mark.kind) > severity(flag.kind) {
                    (flag.kind, flag.word, flag.target) = (mark.kind, Some(mark.short.clone()), target);
                }
            }
            None => {
                let text = format!("{} {}", seconds(mark.at_us), mark.text);
                let kind = mark.kind;
                let planned = mark.step.is_none();
                flags.push((Flag { x, kind, planned, text, word: Some(mark.short.clone()), target }, 1));
            }
        }
    }

    let mut end = sizes.width;
    for (flag, count) in flags.iter_mut().rev() {
        if *count > MARKS_LISTED_MAX {
            flag.text.push_str(&format!(" · and {} more", *count - MARKS_LISTED_MAX));
        }
        let room = end - flag.x - 20.0;
        flag.word = flag.word.take().filter(|word| sizes.words && text_width(word) <= room);
        end = flag.x;
    }
    flags.into_iter().map(|(flag, _)| flag).collect()
}

/// The ticks: round times with their positions.
pub fn ticks(window: Window, sizes: Sizes) -> Vec<(f64, String)> {
    let length_us = window.to_us - window.from_us;
    let fits = |step_us: u64| length_us.div_ceil(step_us) as f64 * TICK_PITCH_MIN <= sizes.width;
    let steps = (0..9u32).flat_map(|power| [1, 2, 5].map(|digit| digit * 10_000 * 10u64.pow(power)));
    let Some(step_us) = steps.into_iter().find(|&step_us| fits(step_us)) else { return Vec::new() };
    let first_us = window.from_us.div_ceil(step_us) * step_us;
    let times = (0..).map(|index| first_us + index * step_us).take_while(|us| *us <= window.to_us);
    times.map(|us| (tenth(window.place(us, sizes.width)), tick_label(us))).collect()
}

/// A round time: `0`, `0.25 s`, `12 s`.
fn tick_label(us: u64) -> String {
    match (us / 1_000_000, us / 10_000 % 100) {
        (0, 0) => "0".to_owned(),
        (whole, 0) => format!("{whole} s"),
        (whole, part) => format!("{} s", format!("{whole}.{part:02}").trim_end_matches('0')),
    }
}

/// Rounds to a tenth of a pixel, which keeps SVG paths short.
pub fn tenth(pixels: f64) -> f64 {
    (pixels * 10.0).round() / 10.0
}

/// Spreads ordered positions just enough that numbers at them do not overlap.
#[must_use]
pub fn spread(wanted: &[f64], width: f64) -> Vec<f64> {
    let mut places = wanted.to_vec();
    let mut most = width - NUMBER_PITCH_MIN / 2.0;
    for place in places.iter_mut().rev() {
        *place = place.min(most);
        most = *place - NUMBER_PITCH_MIN;
    }
    let mut least = NUMBER_PITCH_MIN / 2.0;
    for place in &mut places {
        *place = place.max(least);
        least = *place + NUMBER_PITCH_MIN;
    }
    places
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_whole_run_grows_in_round_steps_and_a_zoomed_window_moves_only_near_its_edge() {
        let whole = |explored_us| Window::around(None, 0, explored_us, None).to_us;
        assert_eq!(
            [0, 900_000, 1_000_000, 4_000_000, 600_000_000].map(whole),
            [2, 2, 2, 5, 1_000].map(|s| s * 1_000_000)
        );
        let near = |time_us, previous| Window::around(Some(1_000_000), time_us, 9_000_000, previous);
        let first = near(5_000_000, None);
        assert_eq!((first.from_us, first.to_us), (4_700_000, 5_700_000));
        assert_eq!(near(5_600_000, Some(first)), first, "what fits does not move");
        let next = near(5_700_000, Some(first));
        assert!(next.from_us > first.from_us && next.from_us < 5_700_000);
        let back = near(4_700_000, Some(first));
        assert!(back.from_us < 4_100_000 && back.to_us > 4_700_000, "going back there is room behind");
        assert_eq!(near(0, Some(first)).from_us, 0);
        // The window always contains the time, and does not move again for the same time.
        for time_us in (0..9_000_000).step_by(37_000) {
            let window = near(time_us, Some(first));
            assert!((window.from_us..=window.to_us).contains(&time_us), "{time_us}");
            assert_eq!(near(time_us, Some(window)), window, "{time_us}");
        }
    }

    #[test]
    fn places_and_times_are_each_others_inverse() {
        let window = Window { from_us: 2_000_000, to_us: 4_000_000 };
        for x in [0.0, 10.0, 500.0, 999.0] {
            assert!((window.place(window.time_us(x, 1_000.0), 1_000.0) - x).abs() < 0.01);
        }
    }

    fn mark(at_us: u64, kind: MarkKind) -> Mark {
        Mark { kind, short: "cut".into(), text: "n1–n2 cut".into(), step: Some(at_us), at_us }
    }

    #[test]
    fn a_fault_outranks_a_request_at_the_same_time() {
        let strip = Strip { marks: [mark(5, MarkKind::Fault), mark(5, MarkKind::Request)].into(), ..Strip::default() };
        let drawn = flags(&strip, Window { from_us: 0, to_us: 1_000 }, Sizes::of(800.0));
        assert_eq!(drawn[0].kind, MarkKind::Fault);
    }

    #[test]
    fn overlapping_marks_merge_and_show_the_most_severe() {
        let marks = vec![
            mark(100_000, MarkKind::Repair),
            mark(101_000, MarkKind::Violation),
            mark(102_000, MarkKind::Fault),
            mark(103_000, MarkKind::Fault),
            mark(900_000, MarkKind::Fault),
            mark(1_500_000, MarkKind::Fault),
        ];
        let strip = Strip { marks: marks.into(), ..Strip::default() };
        let window = Window { from_us: 0, to_us: 1_000_000 };
        let flags = flags(&strip, window, Sizes::of(1_000.0));
        assert_eq!(
            flags.iter().map(|flag| (flag.x, flag.kind)).collect::<Vec<_>>(),
            [(100.0, MarkKind::Violation), (900.0, MarkKind::Fault)]
        );
        assert_eq!(flags[0].target.at_us, 101_000);
        assert!(flags[0].text.ends_with("and 1 more"));
        assert_eq!(flags[0].word.as_deref(), Some("cut"));
    }

    #[test]
    fn a_slow_lab_starts_with_a_short_axis() {
        assert_eq!([0, 60_000, 3_000_000].map(|us| Window::of_slow_lab(us).to_us), [50_000, 100_000, 5_000_000]);
    }

    #[test]
    fn ticks_are_round_and_far_enough_apart() {
        let window = Window { from_us: 0, to_us: 2_000_000 };
        let texts = |width| ticks(window, Sizes::of(width)).into_iter().map(|(_, text)| text).collect::<Vec<_>>();
        assert_eq!(texts(300.0), ["0", "0.5 s", "1 s", "1.5 s", "2 s"]);
        assert_eq!(texts(700.0)[1], "0.2 s");
        assert!(texts(0.0).is_empty());
        let long = ticks(Window { from_us: 0, to_us: 1_000_000_000 }, Sizes::of(700.0));
        assert_eq!(long.last().unwrap().1, "1000 s");
    }

    #[test]
    fn bands_outside_the_window_are_not_drawn_and_words_stay_inside() {
        let band = |from_us, to: Option<u64>, kind| Band {
            kind,
            label: "n1 · term 1".into(),
            short: "n1".into(),
            hue: Some(0),
            lane: 0,
            lanes: 1,
            from_step: from_us,
            from_us,
            to: to.map(|to_us| (to_us, to_us)),
        };
        let window = Window { from_us: 1_000_000, to_us: 2_000_000 };
        let strip = Strip {
            bands: vec![
                band(0, Some(900_000), BandKind::Contender),
                band(900_000, Some(1_500_000), BandKind::Holder),
                band(1_500_000, Some(1_510_000), BandKind::Contender),
                band(1_510_000, None, BandKind::Holder),
            ],
            ..Strip::default()
        };
        let drawn = bands(&strip, window, 1_540_000, Sizes::of(1_000.0));
        assert_eq!(drawn.holders[0].matches('M').count(), 2);
        assert_eq!(drawn.contenders[0].matches('M').count(), 1);
        let words: Vec<_> = drawn.labels.iter().map(|label| &*label.text).collect();
        assert_eq!(words, ["n1 · term 1", "n1"], "the second is too narrow for more");
        let sizes = Sizes::of(1_000.0);
        let under = |at_us| describe(&strip, at_us, sizes.bands_top + 3.0, 1_540_000, sizes);
        assert_eq!(under(1_400_000).as_deref(), Some("n1 · term 1: 0.900 s to 1.500 s"));
        assert_eq!(under(1_530_000).as_deref(), Some("n1 · term 1: since 1.510 s"));
        assert_eq!(under(1_600_000), None);
    }

    #[test]
    fn a_label_moves_past_the_marks_that_would_cover_it() {
        let target = Target { at_us: 0, step: None };
        let flag = |x, word: Option<&str>| {
            let word = word.map(str::to_owned);
            Flag { x, kind: MarkKind::Fault, planned: false, text: String::new(), word, target }
        };
        assert_eq!(label_x("n1", 0.0, 200.0, &[flag(100.0, None)]), Some(5.0));
        assert_eq!(label_x("n1", 0.0, 200.0, &[flag(10.0, None), flag(40.0, None)]), Some(56.0));
        assert_eq!(label_x("n1", 0.0, 60.0, &[flag(10.0, Some("crash n2"))]), None);
    }

    #[test]
    fn numbers_never_hide_each_other_and_stay_on_the_axis() {
        for wanted in [vec![100.0, 101.0, 101.5, 300.0], vec![0.0, 0.0, 0.0], vec![398.0, 399.0, 400.0, 400.0]] {
            let places = spread(&wanted, 400.0);
            let (first, last) = (places[0], places[places.len() - 1]);
            assert!(places.windows(2).all(|pair| pair[1] - pair[0] >= NUMBER_PITCH_MIN - 1e-9), "{places:?}");
            assert!(first >= NUMBER_PITCH_MIN / 2.0 && last <= 400.0 - NUMBER_PITCH_MIN / 2.0, "{places:?}");
        }
        assert_eq!(spread(&[50.0, 200.0], 400.0), [50.0, 200.0]);
    }
}
