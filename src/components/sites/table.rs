//! The survival table beside the stage. A click on a row plays its worst case, and shows its reason.

use lab::InputError;
use lab::input::sites::{SITES_MAX, SiteFault};
use leptos::prelude::*;
use search::single_faults::sites::{Case, Fault, Loss, Row, SurvivalTable, Verdict, cluster_of};
use session::Session;
use session::sites::SiteEdit;
use view::Stage;

use super::control_id;
use super::controls::{name_of, selection_of};
use super::search::Survival;
use crate::app::use_router;
use crate::components::icons::{Glyph, Icon};
use crate::platform::{measure, media};
use crate::playground::{Event, Playground, use_playground};
use crate::reactive::{Effect, Memo};

#[component]
pub fn Table() -> impl IntoView {
    let playground = use_playground();
    let tours = use_router().tours();
    let survival = Survival::follow(playground);
    let is_guided = Memo::new(move |_| tours.kind() == Some(tours::StepKind::Guided));

    let is_outdated = Memo::new(move |_| {
        playground.revision.track();
        playground.read(Session::has_changed_membership)
    });
    let outdated_note = move || {
        is_outdated.get().then(|| {
            view! { <p class="outdated" role="status">"This table is for the original servers, not for later members."</p> }
        })
    };

    let body = move || survival.table.with(|table| table.as_ref().map(|table| rows(table, is_guided, survival)));
    let method = move || {
        survival.table.with(|table| table.as_ref().map(|table| format!("{} {}", table.latency_text(), table.method)))
    };
    let foot = move || {
        view! {
            <Editing />
            <details><summary>"Worst of a few runs. Latencies are one way"</summary><p>{method}</p></details>
        }
    };
    view! {
        <section class="survival" aria-label="Survival table" aria-busy=move || survival.is_stale.get().to_string() tabindex="0">
            {outdated_note}
            {body}
            {move || (!is_guided.get()).then(foot)}
        </section>
    }
    .into_any()
}

fn rows(table: &SurvivalTable, is_guided: Memo<bool>, survival: Survival) -> AnyView {
    // A guided step is about servers and sites.
    let is_shown = |row: &&Row| row.is_shown() && !(is_guided.get() && matches!(row.loss, Loss::Link(..)));
    let shown: Vec<&Row> = table.rows.iter().filter(is_shown).collect();
    let reads_differ = shown.iter().any(|row| has_other_reads(row));
    let (links, others): (Vec<&Row>, Vec<&Row>) = shown.into_iter().partition(|row| matches!(row.loss, Loss::Link(..)));
    let group = |rows: Vec<&Row>| rows.into_iter().map(|it| row(table, it, is_guided, survival)).collect_view();
    let links = (!links.is_empty()).then(|| {
        view! { <tbody><tr class="heading"><th scope="rowgroup" colspan="2">"The link between"</th></tr>{group(links)}</tbody> }
    });
    let warning = table.warning.clone().map(|text| view! { <p class="timeout-warning">{text}</p> });
    view! {
        {warning}
        <table>
            <thead>
                <tr><th scope="col">"If you lose…"</th><th scope="col">{if reads_differ { "Writes" } else { "Writes and reads" }}</th></tr>
            </thead>
            <tbody>{group(others)}</tbody>
            {links}
        </table>
    }
    .into_any()
}

/// Keeps a time and its unit on one line.
fn unbroken(text: &str) -> String {
    text.strip_suffix(" s").map_or_else(|| text.to_owned(), |number| format!("{number}\u{a0}s"))
}

fn has_other_reads(row: &Row) -> bool {
    row.reads.verdict() != row.writes.verdict()
}

fn row(table: &SurvivalTable, row: &Row, is_guided: Memo<bool>, survival: Survival) -> AnyView {
    let playground = use_playground();
    let (loss, case) = (row.loss, row.case());
    let (class, icon) = match row.verdict() {
        Verdict::Continue | Verdict::Pause => ("served", Icon::Check),
        Verdict::Partial => ("partial", Icon::Clock),
        Verdict::Stop => ("stopped", Icon::Cross),
    };
    let reads = has_other_reads(row).then(|| format!("Reads {}", row.reads.text(&table.sites)));
    let data = row.loses_data.then(|| "Can lose acknowledged data if its disks are destroyed".to_owned());
    let remarks = reads.into_iter().chain(data).map(|text| view! { <small>{text}</small> }).collect_view();

    let is_present = Memo::new(move |_| playground.stage.with(|stage| is_present(loss, stage)));
    let on_click = move |_| {
        // An outdated row may name a site that is gone.
        let may_play = !is_guided.get_untracked() && !survival.is_stale.get_untracked();
        if may_play && let Some(case) = case {
            survival.selected.set(Some(loss));
            if let Err(error) = play(playground, case) {
                playground.report(error.to_string());
            }
        }
    };

    // The reason goes with the fault, when that is repaired.
    let is_selected =
        Memo::new(move |_| survival.selected.get() == Some(loss) && (is_present.get() || loss == Loss::Nothing));
    let text = row.reason.clone();
    let reason = move || is_selected.get().then(|| view! { <Reason text=text.clone() /> });
    view! {
        <tr class:present=move || is_present.get() on:click=on_click>
            <th scope="row"><button title="Watch the worst case" aria-expanded=move || is_selected.get().to_string() disabled=move || is_guided.get()>{loss.name(&table.sites)}</button></th>
            <td class=class><Glyph icon /><span>{unbroken(&row.writes.text(&table.sites))}</span>{remarks}</td>
        </tr>
        {reason}
    }
    .into_any()
}

/// The line below the selected row. It scrolls into view, because a phone shows only a few rows.
#[component]
fn Reason(text: String) -> impl IntoView {
    let line = NodeRef::<leptos::html::Tr>::new();
    Effect::new(move |_| {
        if let Some(line) = line.get() {
            request_animation_frame(move || measure::scroll_up_to(&line, ".survival"));
        }
    });
    view! { <tr class="reason" node_ref=line><td colspan="2">{text}</td></tr> }
}

/// Whether the stage shows a row's fault.
fn is_present(loss: Loss, stage: &Stage) -> bool {
    match loss {
        Loss::Nothing => false,
        Loss::AnyServer => stage.nodes.iter().filter(|node| node.condition == view::Condition::Crashed).count() == 1,
        Loss::Site(site) => site < stage.sites.list.len() && stage.is_site_down(site),
        Loss::Link(a, b) => stage.sites.links.iter().any(|link| (link.a, link.b) == (a, b) && link.is_cut),
    }
}

/// Opens the case's run just before its fault, and makes that the user's move.
fn play(playground: Playground, case: Case) -> Result<(), InputError> {
    let run = case.prepare(&playground.read(cluster_of))?.run();
    let fault = match case.fault {
        Fault::None => None,
        Fault::Server(server) => {
            Some(Event::Execute(lab::commands::NamedCommand::Crash(run.names().of(server).into())))
        }
        Fault::Site(site) => Some(Event::ApplySiteFaults(vec![SiteFault::Crash(site)])),
        Fault::Link(a, b) => Some(Event::ApplySiteFaults(vec![SiteFault::Cut(a, b)])),
    };

    playground.try_send(Event::Open { run: Box::new(run), time_us: None, archives: true })?;
    let play = (!media::prefers_reduced_motion()).then_some(Event::Play);
    fault.into_iter().chain(play).try_for_each(|event| playground.try_send(event))
}

/// The button that adds a site. In a picture without boxes, there is also one to select each site and link.
#[component]
fn Editing() -> impl IntoView {
    let playground = use_playground();
    let count = Memo::new(move |_| playground.stage.with(|stage| stage.sites.list.len()));
    let has_boxes = Memo::new(move |_| playground.with_layout(|_, layout| !layout.sites().is_empty()) == Some(true));
    let selector = move |(a, b)| {
        let select = move |_| playground.send(Event::Select(Some(selection_of(a, b))));
        view! { <button id=control_id(a, b) on:click=select>{move || name_of(playground, a, b)}</button> }
    };
    let selectors = move || {
        let count = if has_boxes.get() { 0 } else { count.get() };
        let links = (0..count).flat_map(|a| (a + 1..count).map(move |b| (a, b)));
        (0..count).map(|site| (site, site)).chain(links).map(selector).collect_view()
    };
    let add = move || {
        let add = move |_| playground.send(Event::EditSites(SiteEdit::AddSite));
        (count.get() < SITES_MAX).then(|| view! { <button on:click=add>"Add a site"</button> })
    };
    view! { <div class="site-buttons" role="group" aria-label="Sites">{add}{selectors}</div> }.into_any()
}
