//! Collects the words below an animation's picture, and draws them.

use render::output::animation::{FRAME_MS, Frame, Recorder};
use render::output::export_footer::Footer;

/// The size of the author's words in a narrow and in a wide picture, in pixels.
const FONT_SIZE: f64 = 16.0;
const WIDE_FONT_SIZE: f64 = 20.0;
const WIDE: f64 = 640.0;
/// The height of the row with a dot for each step, in pixels. A player has its controls there, so it needs no more room than the image.
const DOTS_HEIGHT: f64 = 30.0;

/// The lab's own words stay for at least this long while a step plays, in ms.
const DETAIL_MS_MIN: u32 = 1_200;

/// The words of one moment. Each part may be empty.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Caption {
    /// The author's words.
    pub text: String,
    /// The lab's callout.
    pub detail: String,
    /// The latest violation.
    pub alert: String,
}

/// A caption that is shown from a frame on.
pub struct Cue {
    pub frame: u32,
    pub caption: Caption,
}

/// The captions of an animation.
#[derive(Default)]
pub struct Captions {
    pub cues: Vec<Cue>,
    pub still: Caption,
}

/// The captions as figures.
pub struct DrawnCaptions {
    pub motion: Recorder,
    pub still: Frame,
    /// The height of the tallest with the dots, in pixels.
    pub height: f64,
}

impl Captions {
    /// Takes the words of the next frame. Unless the picture rests there, a new callout waits until the previous one has been read.
    pub fn add(&mut self, frame: u32, caption: Caption, rests: bool) {
        if let Some(Cue { frame: since, caption: shown }) = self.cues.last() {
            let is_unread = !shown.detail.is_empty() && (frame - since) * FRAME_MS < DETAIL_MS_MIN && !rests;
            let is_only_detail_new = shown.text == caption.text && shown.alert == caption.alert;
            if *shown == caption || is_only_detail_new && is_unread {
                return;
            }
        }
        self.cues.push(Cue { frame, caption });
    }

    /// `step_starts` has the first frame of each step.
    pub fn draw(&self, width: f64, frame_count: u32, step_starts: &[u32]) -> DrawnCaptions {
        let footer = |caption: &Caption| {
            let mut footer = Footer::new(width, 0.0);
            footer.caption(&caption.text, if width < WIDE { FONT_SIZE } else { WIDE_FONT_SIZE });
            footer.detail(&caption.detail);
            footer.alert(&caption.alert);
            footer
        };
        let footers = self.cues.iter().map(|cue| &cue.caption).chain([&self.still]).map(footer);
        let text_height = footers.filter(|it| !it.figures.is_empty()).map(|it| it.bottom()).fold(0.0, f64::max);

        let mut motion = Recorder::default();
        for frame in 0..frame_count {
            let cue = self.cues.iter().rfind(|cue| cue.frame <= frame);
            let Some(cue) = cue.filter(|cue| cue.frame == frame || step_starts.contains(&frame)) else {
                motion.repeat();
                continue;
            };
            let mut footer = footer(&cue.caption);
            let step = step_starts.partition_point(|&start| start <= frame) - 1;
            footer.step_dots(text_height + DOTS_HEIGHT / 4.0, step, step_starts.len());
            motion.add(&Frame::new(footer.figures));
        }
        DrawnCaptions { motion, still: Frame::new(footer(&self.still).figures), height: text_height + DOTS_HEIGHT }
    }
}
