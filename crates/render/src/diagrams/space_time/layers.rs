//! Draws the visible part of a diagram, layer by layer.

use super::labels::Labeler;
use super::{Class, Highlight, Plot, Viewport};
use crate::shapes::color::Color;
use crate::shapes::figure::{Drawing, Figure, fill};

/// The layers of a drawn diagram, from the bottom up.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Layers {
    /// The ticks and their times.
    pub axis: Vec<Figure>,
    /// The marker of the present moment.
    pub now: Vec<Figure>,
    /// The cut links, and the spans on the lines.
    pub cuts: Vec<Figure>,
    /// The lines of the processes.
    pub lines: Vec<Figure>,
    /// The SVG path of each class, in the order of [`Class::ALL`].
    pub paths: Vec<String>,
    /// The dots that have their process's color, and the numbers of the selected events.
    pub dots: Vec<Figure>,
    /// The labels of events that are unrelated to the one in focus.
    pub dim_labels: Vec<Figure>,
    /// The other labels.
    pub labels: Vec<Figure>,
}

impl Plot<'_> {
    /// Draws what can be seen.
    #[must_use]
    pub fn draw(&self, viewport: &Viewport, highlight: &Highlight<'_>) -> Layers {
        let mut paths = vec![String::new(); Class::ALL.len()];
        let mut dots = Drawing::default();
        let routes = self.routes(viewport);
        self.draw_arrows(viewport, highlight, &routes, &mut paths);
        let requests = self.draw_dots(viewport, highlight, &mut paths, &mut dots);
        self.draw_chain(viewport, highlight, &mut paths);

        let mut labeler = Labeler::new(self, viewport, &routes);
        let mut cuts = self.draw_outages(viewport, &mut labeler);
        cuts.extend(self.draw_spans(&mut dots, viewport, &mut labeler, &|_| true));
        self.draw_cut(&mut dots, viewport, &routes, &mut labeler);
        // Arrows and dots scroll out of sight behind the headers.
        dots.rect(viewport.rect(viewport.line_start(), viewport.across), 0.0, fill(Color::Ground));

        let [labels, dim_labels] = labeler.finish(highlight, requests);
        let axis = self.draw_axis(viewport);
        let now = self.draw_now(viewport);
        let lines = self.draw_lines(viewport);
        Layers { axis, now, cuts, lines, paths, dots: dots.figures, dim_labels, labels }
    }
}
