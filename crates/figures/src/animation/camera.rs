//! Draws the moments of a story as frames, with the page's layout and transitions.

use std::rc::Rc;

use render::annotate::clutter;
use render::diagrams::ring::{Input, RingArranger};
use render::diagrams::space_time::Sheet;
use render::layout::annotations::{Annotations, Overflow, Overlay};
use render::output::animation::Frame;
use render::{Arranger, Glide, Layout, Viewport};
use session::{Session, diagram_sheet, picture};
use view::geometry::Size;
use view::lens::ring;
use view::scene::Headline;
use view::{Picture, Stage};

use super::sizing::Clarity;

/// Draws one view at one size. It keeps its layouts from frame to frame.
pub struct Camera {
    view: Picture,
    size: Size,
    arranger: Arranger,
    ring: RingArranger,
    glide: Glide,
    notes: Option<PlacedNotes>,
}

/// The latest notes, with what decided their places. Finding those takes many times as long as the rest of a frame.
struct PlacedNotes {
    layout: Rc<Layout>,
    annotations: Annotations,
    overlay: Overlay,
}

impl Camera {
    pub fn new(view: Picture, size: Size) -> Self {
        Self {
            view,
            size,
            arranger: Arranger::default(),
            ring: RingArranger::default(),
            glide: Glide::default(),
            notes: None,
        }
    }

    /// Whether nodes were on their way in the latest frame.
    pub const fn is_gliding(&self) -> bool {
        self.glide.is_active()
    }

    /// The height that a session's present moment needs, in pixels. It is more than the camera's if the essential parts need more.
    pub fn height(&mut self, session: &Session) -> f64 {
        match self.diagram(session) {
            Some(sheet) => sheet.height(),
            None => self.arrange(session, &mut session.revealed_stage()).0.height_px(),
        }
    }

    /// Rates how well a session's present moment reads. A diagram has room for everything.
    pub fn clarity(&mut self, session: &Session) -> Clarity {
        if !matches!(self.view, Picture::Network | Picture::Ring) {
            return Clarity::default();
        }
        let mut stage = session.revealed_stage();
        let (layout, _) = self.arrange(session, &mut stage);
        let marks = Annotations { highlights: Vec::new(), ..session.reveal().annotations.clone() };
        let overlay = marks.on_stage(&stage, &layout, Overflow::Below);

        let content = stage.scene.as_ref().map_or(0, |scene| layout.content_count(scene));
        Clarity {
            content: content + overlay.clear_count,
            flaws: clutter::count(&stage, &layout, &overlay),
            texts: clutter::board_texts(&stage, &layout),
        }
    }

    /// Draws a session's present moment, for which `stage` was made. Given the viewing time, nodes glide to their new places.
    pub fn draw(&mut self, session: &Session, mut stage: Stage, now_ms: Option<f64>) -> Frame {
        if let Some(sheet) = self.diagram(session) {
            return sheet.into();
        }

        let annotations = &session.reveal().annotations;
        let (layout, headlines) = self.arrange(session, &mut stage);
        let notes = self.place_notes(annotations, &stage, &layout, now_ms.is_none());
        let layout = self.glide.follow(&mut stage, layout, now_ms);
        let highlights = Annotations { notes: Vec::new(), still: None, ..annotations.clone() };
        let overlay = Overlay { spotlight: highlights.on_stage(&stage, &layout, Overflow::Below).spotlight, ..notes };

        let mut frame = Frame::of_stage(&stage, &layout, overlay, session.time_us() as f64);
        frame.add_headlines(&headlines, self.size.width);
        frame
    }

    /// The picture, if the view is a diagram.
    fn diagram(&self, session: &Session) -> Option<Sheet> {
        let Size { width, height } = self.size;
        match self.view {
            Picture::Network | Picture::Ring => None,
            Picture::SpaceTime => {
                Some(diagram_sheet::whole_run(session, session.time_us() as f64, Some((width, height))))
            }
            Picture::Sequence => Some(diagram_sheet::sequence(session, Some(width), None)),
        }
    }

    fn arrange(&mut self, session: &Session, stage: &mut Stage) -> (Rc<Layout>, Vec<Headline>) {
        picture::remove_controls(stage);
        let viewport = Viewport::figure(self.size.width, self.size.height).for_reveal(session.reveal());
        if self.view == Picture::Ring
            && let Some(ring) = session.ask(&ring::Query::default())
        {
            return (self.ring.arrange(stage, ring, &Input::default(), session.reveal(), viewport), Vec::new());
        }
        self.arranger.still.clone_from(&session.reveal().annotations.still);
        let headlines = stage.scene.as_ref().map(|scene| scene.headlines.clone()).unwrap_or_default();
        (self.arranger.arrange(stage, viewport).expect("every lab's stage has a scene"), headlines)
    }

    /// Notes keep their places while the nodes do, until the picture rests. During a glide, they wait where the nodes will arrive.
    fn place_notes(&mut self, annotations: &Annotations, stage: &Stage, layout: &Rc<Layout>, rests: bool) -> Overlay {
        let annotations = Annotations { highlights: Vec::new(), description: String::new(), ..annotations.clone() };
        if annotations.notes.is_empty() && annotations.still.is_none() {
            return Overlay::default();
        }
        self.notes.take_if(|it| rests || it.annotations != annotations || !it.layout.has_seats_of(layout));
        let placed = self.notes.get_or_insert_with(|| {
            let overlay = annotations.on_stage(stage, layout, Overflow::Below);
            PlacedNotes { layout: Rc::clone(layout), annotations, overlay }
        });
        placed.overlay.clone()
    }
}
