//! The actions of a selected site, or of the link between two.

use lab::commands::LinkChange;
use lab::input::sites::SiteFault;
use leptos::prelude::*;
use session::sites::SiteEdit;

use super::controls::name_of;
use super::forms::{LatencyForm, RenameForm};
use crate::components::popover::Popover;
use crate::components::stage::tools::selection::{MoreActions, SelectionName};
use crate::playground::{Event, use_playground};
use crate::reactive::Memo;

/// *Slow* multiplies a link's latency by this much.
const SLOW_FACTOR: u64 = 10;
/// The least latency of a slow link, in µs.
const SLOW_US_MIN: u64 = 100_000;

/// A button whose label and event follow the run.
fn action(choose: impl Fn() -> (&'static str, Event) + Copy + Send + Sync + 'static) -> AnyView {
    let playground = use_playground();
    let label = Memo::new(move |_| choose().0);
    view! { <button type="button" on:click=move |_| playground.send(untrack(choose).1)>{move || label.get()}</button> }
        .into_any()
}

#[component]
pub fn SiteTools(site: usize) -> impl IntoView {
    let playground = use_playground();
    let name = untrack(|| name_of(playground, site, site));
    let (count, preferred) = playground.read(move |session| (session.sites().list().len(), session.sites().preferred));
    let has_leader = playground.lab.get_untracked().capabilities.sites.is_some_and(|info| info.has_leader);

    let crash = move || match playground.stage.with(|stage| site < stage.sites.list.len() && stage.is_site_down(site)) {
        true => ("Restart", Event::ApplySiteFaults(vec![SiteFault::Restart(site)])),
        false => ("Crash", Event::ApplySiteFaults(vec![SiteFault::Crash(site)])),
    };
    let cut_off = move || {
        let mut links = playground.stage.with(|stage| stage.sites.links.clone());
        links.retain(|link| link.a == site || link.b == site);
        let is_cut_off = links.iter().all(|link| link.is_cut);
        let fault = if is_cut_off { SiteFault::Heal } else { SiteFault::Cut };
        let faults = links.iter().map(|link| fault(link.a, link.b)).collect();
        (if is_cut_off { "Reconnect" } else { "Cut off" }, Event::ApplySiteFaults(faults))
    };
    let prefer = move || match preferred == Some(site) {
        true => ("Prefer no site", Event::EditSites(SiteEdit::Prefer(None))),
        false => ("Prefer for leader", Event::EditSites(SiteEdit::Prefer(Some(site)))),
    };
    view! {
        <SelectionName name />
        {action(crash)}
        {(count > 1).then(|| action(cut_off))}
        <Popover name="Rename"><RenameForm site /></Popover>
        <MoreActions>
            {action(move || ("Add a server", Event::EditSites(SiteEdit::AddServer(site))))}
            {has_leader.then(|| action(prefer))}
            {(count > 1).then(|| action(move || ("Remove site", Event::EditSites(SiteEdit::RemoveSite(site)))))}
        </MoreActions>
    }
    .into_any()
}

#[component]
pub fn LinkTools(a: usize, b: usize) -> impl IntoView {
    let playground = use_playground();
    let name = untrack(|| name_of(playground, a, b));
    let link = Memo::new(move |_| {
        playground.stage.with(|stage| stage.sites.links.iter().find(|link| (link.a, link.b) == (a, b)).copied())
    });

    let cut = move || match link.get().is_some_and(|link| link.is_cut) {
        true => ("Heal", Event::ApplySiteFaults(vec![SiteFault::Heal(a, b)])),
        false => ("Cut", Event::ApplySiteFaults(vec![SiteFault::Cut(a, b)])),
    };
    let slow = move || {
        let (label, latency_us) = match link.get().filter(|link| !link.is_degraded) {
            Some(link) => ("Slow", Some((SLOW_FACTOR * link.latency_us).max(SLOW_US_MIN))),
            None => ("Repair", None),
        };
        let change = LinkChange { latency_us: latency_us.map(|us| (us, us)), ..LinkChange::default() };
        (label, Event::ApplySiteFaults(vec![SiteFault::Change(a, b, change)]))
    };
    view! {
        <SelectionName name />
        {action(cut)}
        {action(slow)}
        <Popover name="Latency"><LatencyForm a b /></Popover>
    }
    .into_any()
}
