//! Stories as animated SVG files.

mod agreement;
mod file;
mod sequence;
mod smil;

use figures::animation::{self, Options, Storyboard};
use roxmltree::{Document, Node};
use serde_json::Value;
use tours::Plan;

const OUTAGE: &str = include_str!("../../../../../docs/examples/outage.netsplit");

fn storyboard(text: &str) -> Storyboard {
    let tour = scenario::read_tour(catalog::catalog(), text).unwrap();
    Storyboard::of_steps(&tour, &Plan::of(&tour).unwrap(), None).unwrap()
}

fn svg_of(storyboard: &Storyboard, text: &str) -> String {
    animation::draw(storyboard, animation::Source::Own(text), Options::default())
        .unwrap_or_else(|error| panic!("{text}{error}"))
        .svg
}

fn metadata(svg: &str) -> Value {
    let document = Document::parse(svg).unwrap();
    let element = document.descendants().find(|node| node.has_tag_name("netsplit")).unwrap();
    serde_json::from_str(element.text().unwrap()).unwrap()
}

/// The shapes of the `still` or of the `motion`.
fn stage_group<'a>(document: &'a Document<'_>, state: &str) -> Node<'a, 'a> {
    let find = |parent: Node<'a, 'a>, class| parent.descendants().find(|it| it.attribute("class") == Some(class));
    find(find(document.root(), state).unwrap(), "stage").unwrap()
}
