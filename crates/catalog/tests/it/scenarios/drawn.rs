//! What the steps of a story draw.

use figures::still::Still;
use render::diagrams::ring::{Input, RingArranger};
use render::output::audit;
use render::{Arranger, Viewport};
use session::{Session, diagram_sheet, picture};
use tours::{Plan, Tour};
use view::Picture;
use view::lens::ring;

/// The widths of a phone and of a column of text.
const WIDTHS: [f64; 2] = [390.0, 680.0];

pub struct Drawn {
    pub texts: Vec<String>,
    pub description: String,
}

impl Drawn {
    pub fn of(session: &Session) -> Self {
        let mut texts: Vec<String> = Still::canvas(session, view_of(session)).texts().map(str::to_owned).collect();
        let description = texts.pop().unwrap();
        Self { texts, description }
    }

    pub fn has(&self, text: &str) -> bool {
        self.texts.iter().any(|drawn| drawn == text)
    }
}

fn view_of(session: &Session) -> Picture {
    session.reveal().picture(session.run_as_opened().entry.info.opening.picture)
}

/// A story on the stage, without the author's own notes.
pub fn plain_stage(story: &str) -> String {
    let is_kept = |line: &&str| !line.starts_with("show sequence") && !line.starts_with("note on ");
    story.lines().filter(is_kept).collect::<Vec<_>>().join("\n")
}

pub fn stills(tour: &Tour) -> Vec<Still> {
    let plan = Plan::of(tour).unwrap();
    (1..=tour.steps.len() as u64).map(|step| Still::of_step(tour, &plan, Some(step)).unwrap()).collect()
}

/// The end of each step of a story.
pub fn steps(text: &str) -> Vec<Drawn> {
    stills(&super::compile(text)).iter().map(|still| Drawn::of(&still.play().unwrap())).collect()
}

/// The faults of each step's layout, at both widths.
pub fn problems(text: &str) -> Vec<String> {
    let mut problems = Vec::new();
    for (index, still) in stills(&super::compile(text)).iter().enumerate() {
        let session = still.play().unwrap();
        for width in WIDTHS {
            let found = problems_at(&session, width);
            problems.extend(found.iter().map(|problem| format!("step {}, {width} px: {problem}", index + 1)));
        }
    }
    problems
}

fn problems_at(session: &Session, width: f64) -> Vec<String> {
    const HEIGHT: f64 = 420.0;
    let mut stage = session.revealed_stage();
    picture::remove_controls(&mut stage);
    let viewport = Viewport::figure(width, HEIGHT).for_reveal(session.reveal());
    let layout = match view_of(session) {
        Picture::SpaceTime => return diagram_sheet::audit(session, (width, HEIGHT)),
        Picture::Sequence => return diagram_sheet::sequence(session, Some(width), None).problems(),
        Picture::Network => Arranger::default().arrange(&mut stage, viewport).unwrap(),
        Picture::Ring => {
            let ring = session.ask(&ring::Query::default()).unwrap();
            RingArranger::default().arrange(&mut stage, ring, &Input::default(), session.reveal(), viewport)
        }
    };
    audit::problems(&stage, &layout)
}
