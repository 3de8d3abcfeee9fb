//! The lab's scene: clients, services, and between them the gateway with one page whose tiles fill in.

mod page;

use algorithms::bounded::LastN;
use lab::prelude::*;

use super::lab::{GatewayLab, PACE};
use super::oracle::{GatewayOracle, SLOW_US, Trace};
use super::words::{TYPES, part_name, percent};
use super::{GATEWAY, Msg, Node, Note, Outcome, SERVERS, SERVICES, Timer};
use crate::serving::CLIENTS;
use page::{is_held_up_by, is_notable, late_after_us, tile_place};

/// The number of pages that the headlines cover. The lab runs so slowly that its window holds only one or two.
const PAGES: usize = 20;
/// The time for which an answered page stays on the stage if it has no callout.
const HOLD_US: u64 = 25_000;

const SERVICE_NAMES: [&str; SERVICES.len()] = ["Text", "Prices", "Ratings"];
const CONTROLS: [Control; 2] =
    [Control::slider("parts", "Fan-out", (1, 100), 1), Control::slider("hedge-ms", "Hedge after", (0, 200), 5)];

#[derive(Clone, Copy)]
struct Response {
    took_us: u64,
    is_bad: bool,
}

#[derive(Clone)]
pub(super) struct GatewayScene {
    /// The page whose tiles are on the stage.
    page: Option<Trace>,
    responses: LastN<Response, PAGES>,
    bad_percent: Level,
    slowest_us: Level,
    last_step_us: u64,
}

impl SceneModel<GatewayLab> for GatewayScene {
    fn observe(&mut self, record: &Record<Node>, LabContext { world, oracle, .. }: LabContext<'_, GatewayLab>) {
        let now_us = record.time_us;
        self.last_step_us = now_us;
        if matches!(record.event, Event::Command(Command::Set { .. })) {
            self.responses.clear();
        }
        if let Some(response) = oracle.delivered {
            let took_us = response.took_us;
            self.responses.push(Response { took_us, is_bad: took_us > SLOW_US || !response.tag.has_content });
            let (bad_percent, slowest_us) = self.figures(world, oracle).unwrap_or_default();
            self.bad_percent.set(now_us, bad_percent);
            self.slowest_us.set(now_us, slowest_us);
        }
        if world.is_up(GATEWAY) {
            self.update_page(record, oracle);
            self.choose_page(record, oracle);
        } else {
            self.page = None;
        }
    }

    fn identity(&self, node: NodeId, _: &Names) -> Identity {
        match node.0 {
            0 => Identity::new("Gateway", NodeKind::Gateway),
            1..SERVERS => Identity::new(SERVICE_NAMES[node.index() - 1], NodeKind::Service),
            id if id < SERVERS + CLIENTS => {
                Identity::new(format!("Client {}", char::from(b'A' + (id - SERVERS) as u8)), NodeKind::Client)
            }
            _ => Identity::new("Client", NodeKind::Client),
        }
    }

    fn scene(&self, LabContext { world, oracle, .. }: LabContext<'_, GatewayLab>) -> Scene {
        let now_us = world.time_us();
        let open = self.page.as_ref().filter(|page| page.ended.is_none());
        let late_us = open.map(|page| page.came.time_us + late_after_us(page));
        let mut scene = Scene {
            cards: vec![gateway_card(oracle, now_us - self.last_step_us, world)],
            board: vec![page::tiles(self.page.as_ref(), world.config().parts, now_us)],
            headlines: self.headlines(world, oracle),
            controls: CONTROLS.into(),
            key_moment: late_us.is_some_and(|late_us| (late_us..late_us + PACE.key_moment_us).contains(&now_us)),
            ..Scene::default()
        };
        // The services are in the order of the page's rows.
        for node in SERVICES.into_iter().rev().filter(|&node| world.node_ids().any(|id| id == node)) {
            scene.cards.push(service_card(node, self.page.as_ref(), world));
            scene.wires.push(Wire::new(GATEWAY.index(), node.index()));
        }
        for node in world.node_ids().filter(|node| node.0 >= SERVERS) {
            scene.cards.push(Card { chars: 8, ..Card::new(node.index(), 0).role("client").small() });
            scene.wires.push(Wire::new(node.index(), GATEWAY.index()));
        }
        scene
    }

    fn callout(&self, LabContext { world, .. }: LabContext<'_, GatewayLab>) -> Option<Finding> {
        let now_us = world.time_us();
        if !world.is_up(GATEWAY) {
            let text = "Pages in progress are lost, and requests get no answer.";
            Some(Finding::at(GATEWAY, "gateway-down", "The gateway is down.", text))
        } else if world.is_paused(GATEWAY) {
            let text = "Requests and replies pile up until it resumes.";
            Some(Finding::at(GATEWAY, "gateway-paused", "The gateway is paused.", text))
        } else {
            let page = self.page.as_ref().filter(|page| is_notable(page, now_us));
            let has_timed_out =
                page.is_some_and(|page| matches!(page.ended, Some((_, Outcome::Partial | Outcome::Failed))));
            let cause = if has_timed_out { None } else { explain_silent_service(world) };
            cause.or_else(|| Some(page::explain(page?, now_us)))
        }
    }

    /// Labels pages, and for the page on the stage its hedges and one call per service.
    fn label(&self, msg: &Msg, _: &Names) -> Option<MessageLabel> {
        let shown = |page: u64| self.page.as_ref().filter(|shown| shown.page == page);
        let is_first = |part: u32| (part as usize) < SERVICES.len();
        let tile = |part: u32| Slot::Board(tile_place(part as usize));
        match *msg {
            Msg::Request => Some(MessageLabel::new("get page")),
            Msg::Page { outcome } => {
                let text = match outcome {
                    Outcome::Complete => "page",
                    Outcome::Partial => "partial page",
                    Outcome::Failed => "error",
                };
                Some(MessageLabel::new(text))
            }
            Msg::Call { page, part } if is_first(part) => shown(page).map(|_| MessageLabel::new(part_name(part) + "?")),
            Msg::Hedge { page, part } => shown(page).map(|_| {
                MessageLabel::new("hedge").in_diagram(format!("hedge: {}?", part_name(part))).leaves(tile(part))
            }),
            Msg::Part { page, part } | Msg::HedgedPart { page, part } => {
                let shown = shown(page).filter(|shown| shown.ended.is_none())?;
                let is_last = shown.parts.iter().filter(|reply| reply.is_none()).count() == 1;
                (is_first(part) || is_last).then(|| MessageLabel::new(part_name(part)).lands(tile(part)))
            }
            Msg::Call { .. } => None,
        }
    }
}

impl GatewayScene {
    pub fn new() -> Self {
        Self {
            page: None,
            responses: LastN::new(),
            bad_percent: Level::new(PACE.window_us),
            slowest_us: Level::new(PACE.window_us),
            last_step_us: 0,
        }
    }

    /// Refreshes the page on the stage if this step changed it. Once it is answered, it stays as it was sent.
    fn update_page(&mut self, record: &Record<Node>, oracle: &GatewayOracle) {
        let (Event::Deliver { msg: Msg::Part { page, .. } | Msg::HedgedPart { page, .. }, .. }
        | Event::Timer { timer: Timer::TimeOut(page) | Timer::Hedge(page), .. }) = record.event
        else {
            return;
        };
        if self.page.as_ref().is_some_and(|shown| shown.page == page && shown.ended.is_none()) {
            self.page = oracle.open.get(&page).or_else(|| oracle.recent.iter().find(|it| it.page == page)).cloned();
        }
    }

    /// Moves on to another page: a hedged one before a late one, and a late one before a new one.
    fn choose_page(&mut self, record: &Record<Node>, oracle: &GatewayOracle) {
        let now_us = record.time_us;
        let shown = self.page.as_ref().filter(|page| is_held(page, now_us));
        let next = match record.notes().next() {
            Some(Note::Hedged { page, .. }) if shown.is_none_or(|it| it.hedged.is_empty()) => oracle.open.get(page),
            _ if shown.is_some_and(|page| is_notable(page, now_us)) => None,
            Some(Note::Split { page, .. }) if shown.is_none() => oracle.open.get(page),
            _ => oracle.open.values().next().filter(|oldest| is_notable(oldest, now_us)),
        };
        if let Some(next) = next {
            self.page = Some(next.clone());
        }
    }

    /// The ages of unanswered requests, without those that were lost before the window.
    fn waiting_us(&self, world: &World<Node>, oracle: &GatewayOracle) -> impl Iterator<Item = u64> {
        let (idle_us, limit_us) = (world.time_us() - self.last_step_us, world.config().timeout_us + PACE.window_us);
        oracle.requests.ages_us().map(move |age_us| age_us + idle_us).filter(move |&age_us| age_us < limit_us)
    }

    /// The percentage of slow or failed pages, and the longest latency. A waiting request counts as soon as it is slow.
    fn figures(&self, world: &World<Node>, oracle: &GatewayOracle) -> Option<(u64, u64)> {
        let mut pages = self.responses.clone();
        for took_us in self.waiting_us(world, oracle).filter(|&age_us| age_us > SLOW_US).take(PAGES) {
            pages.push(Response { took_us, is_bad: true });
        }
        let slowest_us = pages.iter().map(|page| page.took_us).max()?;
        let bad = pages.iter().filter(|page| page.is_bad).count();
        Some(((100 * bad).div_ceil(pages.len()) as u64, slowest_us))
    }

    fn headlines(&self, world: &World<Node>, oracle: &GatewayOracle) -> Vec<Headline> {
        let figures = self.figures(world, oracle);
        let (bad_percent, slowest_us) = figures.unwrap_or_default();
        let history = |level: &Level, current| {
            let mut history = level.history(world.time_us());
            history.pop();
            history.push(current);
            history
        };
        let headlines = [
            Headline::percent("Slow or failed, last 20", history(&self.bad_percent, bad_percent)).warn_above(0),
            Headline::duration("Slowest of the last 20", history(&self.slowest_us, slowest_us)).warn_above(SLOW_US),
        ];
        headlines.map(|headline| if figures.is_some() { headline } else { headline.showing("–") }).into()
    }
}

/// Explains a service that every page needs, and that is stopped or cut off.
fn explain_silent_service(world: &World<Node>) -> Option<Finding> {
    let is_silent = |service: NodeId| {
        !is_running(world.net(), service) || severed_either_way(world.net(), GATEWAY, service).is_some()
    };
    let mut needed = SERVICES.into_iter().zip(SERVICE_NAMES).take(world.config().parts as usize);
    let (service, name) = needed.find(|&(service, _)| is_silent(service))?;

    let title = format!("Every new page waits for {name}.");
    let text = "Its parts cannot arrive, even by hedging. Only the page timeout ends the wait.";
    Some(Finding::at(service, "service-silent", title, text).about(service))
}

/// Whether a page is in progress, or was answered a moment ago.
fn is_held(page: &Trace, now_us: u64) -> bool {
    let hold_us = if is_notable(page, now_us) { PACE.callout_us } else { HOLD_US };
    page.ended.is_none_or(|(took_us, _)| now_us < page.came.time_us + took_us + hold_us)
}

/// Shows figures for the whole run, because rare events need many pages to measure.
fn gateway_card(oracle: &GatewayOracle, idle_us: u64, world: &World<Node>) -> Card {
    let row = |label, ppm| Row::new(label, percent(ppm)).mark_if(true, Mark::Running);
    let rows = vec![row("Total slow", oracle.slow_ppm_after(idle_us)), row("Extra load", oracle.extra_load_ppm())];
    // The ledger learns of this only when a page times out, which takes half a minute on screen.
    let lacks_service = explain_silent_service(world).is_some();
    let status = (lacks_service && world.is_up(GATEWAY)).then(|| Status::new(StatusKind::Trouble, "Degraded"));
    Card { chars: 18, rows, status, ..Card::new(GATEWAY.index(), 1).role("gateway") }
}

/// A service straggles only while it holds up the page on the stage, so that its card agrees with the tiles.
fn service_card(node: NodeId, page: Option<&Trace>, world: &World<Node>) -> Card {
    let is_slow = world.node(node).and_then(Node::service).is_some_and(|service| service.slow);
    let status = if is_slow {
        Some(Status::new(StatusKind::Trouble, "Slow"))
    } else if world.is_up(node)
        && !world.is_paused(node)
        && page.is_some_and(|page| is_held_up_by(page, node, world.time_us()))
    {
        Some(Status::new(StatusKind::Blocked, "Straggling"))
    } else {
        None
    };
    Card {
        chars: 10,
        status,
        label: TYPES[node.index() - SERVICES[0].index()].into(),
        remark: is_slow.then(|| "slow".into()),
        hue: world.node(node).and(hue(node.0.into())),
        pools: vec![Pool { running: world.timers(node).count(), ..Pool::default() }],
        ..Card::new(node.index(), 2).role("service")
    }
}
