//! The buttons on the stage: each site's box, its plus sign, and each link between sites.

use leptos::prelude::*;
use render::Rect;
use session::sites::SiteEdit;
use view::geometry::Point;

use super::control_id;
use crate::app::use_router;
use crate::components::list::For;
use crate::components::stage::PICKED_ID;
use crate::components::stage::gesture::Gestures;
use crate::platform::focus;
use crate::playground::{Event, Playground, Selection, use_playground};
use crate::reactive::Memo;

/// The least size of a button's hit area, in stage units.
const REACH: f64 = 44.0;

#[component]
pub fn Controls() -> impl IntoView {
    let playground = use_playground();
    let tours = use_router().tours();
    let pairs = Memo::new(move |_| {
        let count = playground.with_layout(|_, layout| layout.sites().len()).unwrap_or(0);
        let links = (0..count).flat_map(|a| (a + 1..count).map(move |b| (a, b)));
        (0..count).map(|site| (site, site)).chain(links).collect::<Vec<_>>()
    });
    // A guided step has no menus.
    let is_offered = Memo::new(move |_| tours.kind() != Some(tours::StepKind::Guided));
    let control = |(a, b)| if a == b { site_box(a) } else { link(a, b) };
    move || is_offered.get().then(|| view! { <For each=move || pairs.get() key=|pair| *pair children=control /> })
}

/// The name of a site, or that of the link between two. Tracked.
pub fn name_of(playground: Playground, a: usize, b: usize) -> String {
    playground.stage.with(|stage| {
        let name = |site: usize| stage.sites.list.get(site).map_or("", |site| &site.name);
        if a == b { name(a).to_owned() } else { format!("{} – {}", name(a), name(b)) }
    })
}

pub const fn selection_of(a: usize, b: usize) -> Selection {
    if a == b { Selection::Site(a) } else { Selection::SiteLink(a, b) }
}

fn site_box(site: usize) -> AnyView {
    let playground = use_playground();
    let places = Memo::new(move |_| {
        playground.with_layout(|_, layout| layout.sites().get(site).map(|seat| (seat.rect, seat.button()))).flatten()
    });
    let outline = move || places.get().map(|(rect, _)| rectangle(rect, 14.0, "outline"));
    let plus = move || {
        let (_, button) = places.get()?;
        let Point { x, y } = button.center();
        Some(view! {
            {rectangle(Rect::around(Point::new(x + 4.0, y), REACH - 6.0, REACH), 0.0, "reach")}
            <circle class="outline" cx=x cy=y r=button.width / 2.0></circle>
            <path d=format!("M{} {y}h12M{x} {}v12", x - 6.0, y - 6.0)></path>
        })
    };

    let name = Memo::new(move |_| name_of(playground, site, site));
    let add_server = move || playground.send(Event::EditSites(SiteEdit::AddServer(site)));
    view! {
        {selector(site, site, Memo::new(move |_| format!("Site {}", name.get())), outline.into_any())}
        {button(None, "add-server", Memo::new(move |_| format!("Add a server to {}", name.get())), add_server, plus.into_any())}
    }
    .into_any()
}

fn link(a: usize, b: usize) -> AnyView {
    let playground = use_playground();
    let places = Memo::new(move |_| {
        let find = |seats: &[render::LinkSeat]| {
            seats.iter().find(|seat| seat.ends == (a, b)).map(|seat| (seat.label, seat.points.clone()))
        };
        playground.with_layout(|_, layout| find(layout.site_links())).flatten()
    });
    let shapes = move || {
        let (label, points) = places.get()?;
        let points: String = points.iter().map(|Point { x, y }: &Point| format!("{x:.1},{y:.1} ")).collect();
        Some(view! {
            <polyline class="reach" points=points></polyline>
            {rectangle(Rect::around(label.center(), label.width, REACH), 0.0, "reach")}
            {rectangle(label.grown(3.0), 14.0, "outline")}
        })
    };
    selector(a, b, Memo::new(move |_| format!("Link {}", name_of(playground, a, b))), shapes.into_any())
}

fn rectangle(Rect { x, y, width, height }: Rect, radius: f64, class: &'static str) -> AnyView {
    view! { <rect class=class x=x y=y width=width height=height rx=radius></rect> }.into_any()
}

/// A button that selects a site or a link.
fn selector(a: usize, b: usize, label: Memo<String>, shapes: AnyView) -> AnyView {
    let playground = use_playground();
    let is_selected = move || playground.selected.with(|selected| *selected == Some(selection_of(a, b)));
    let select = move || {
        let selects = !untrack(is_selected);
        playground.send(Event::Select(selects.then_some(selection_of(a, b))));
        if selects {
            focus::when_rendered(PICKED_ID);
        }
    };
    view! { <g class:picked=is_selected>{button(Some(control_id(a, b)), "site-control", label, select, shapes)}</g> }
        .into_any()
}

fn button(
    id: Option<String>,
    class: &'static str,
    label: Memo<String>,
    press: impl Fn() + Copy + 'static,
    shapes: AnyView,
) -> AnyView {
    let gestures = expect_context::<Gestures>();
    let on_click = move |_| {
        if !gestures.takes_click() {
            press();
        }
    };
    let on_key = move |event: leptos::ev::KeyboardEvent| {
        if matches!(event.key().as_str(), "Enter" | " ") {
            event.prevent_default();
            press();
        }
    };
    view! {
        <g id=id class=class role="button" tabindex="0" aria-label=move || label.get() on:click=on_click on:keydown=on_key>{shapes}</g>
    }
    .into_any()
}
