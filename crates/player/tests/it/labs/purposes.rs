//! Every role, link and setting has a purpose, and a move on any of them ends with more than its echo.
//!
//! With `--nocapture`, the second test prints a transcript for review. See `docs/WRITING-A-LAB.md`.

use lab::Entry;
use lab::info::purposes::{LabPart, NodeRole, Purpose};
use lab::input::params::Setting;
use netsplit_player::{CaptionSource, Event};
use serde_json::json;

use super::entries;
use crate::page::Page;

const TEXT_CHARS_MAX: usize = 90;
const CONSEQUENCE_CHARS_MAX: usize = 60;
/// The viewing time after which a caption counts as final.
const WATCH_MS: f64 = 7_000.0;

/// A node of the opening stage.
struct Member {
    id: String,
    role: &'static str,
    name: String,
}

impl Member {
    fn role(&self) -> NodeRole<'_> {
        NodeRole { role: self.role, name: &self.name }
    }

    fn describe(&self) -> String {
        format!("{} (role {:?}, name {:?})", self.id, self.role, self.name)
    }
}

fn seed() -> usize {
    std::env::var("NETSPLIT_SEED").map_or(0, |text| text.parse().unwrap())
}

pub(super) fn open(entry: &'static Entry) -> Page {
    let mut page = Page::of_lab(entry);
    page.frame_ms = 100.0;
    page.wait(3_000 + 700 * seed() as u32);
    page
}

fn members(page: &Page) -> Vec<Member> {
    let session = page.session();
    let roles = session.facts().roles;
    let member = |id: &String| {
        let node = session.node_id(id).unwrap();
        let role = roles.iter().find(|(known, _)| *known == node).map_or("", |(_, role)| role);
        Member { id: id.clone(), role, name: session.lab_identity(node).name }
    };
    page.stage().nodes.iter().map(|node| member(&node.id)).collect()
}

fn check_words(purpose: &Purpose, problems: &mut Vec<String>) {
    let texts = purpose.by_value.iter().map(|(_, text)| *text).chain([purpose.text]);
    let sentences = texts.map(|text| (text, TEXT_CHARS_MAX)).chain([(purpose.consequence, CONSEQUENCE_CHARS_MAX)]);
    for (sentence, chars_max) in sentences {
        if sentence.chars().count() > chars_max || !sentence.ends_with('.') {
            problems.push(format!("expected a sentence of at most {chars_max} characters: {sentence}"));
        }
    }
}

fn problems(entry: &'static Entry) -> Vec<String> {
    let info = entry.info;
    let page = open(entry);
    let members = members(&page);
    let mut problems = Vec::new();

    for member in members.iter().filter(|member| info.role_purpose(member.role()).is_none()) {
        problems.push(format!("no purpose for {}", member.describe()));
    }
    for link in &page.stage().links {
        let [one, other] = [&members[link.a], &members[link.b]];
        if info.link_purpose(one.role(), other.role()).is_none() {
            problems.push(format!("no purpose for the link {} – {}", one.describe(), other.describe()));
        }
    }

    let controls = &page.stage().scene.as_ref().unwrap().controls;
    for param in info.params {
        let needs_purpose = param.live || controls.iter().any(|control| control.key == param.key);
        if needs_purpose && info.setting_purpose(param.id()).is_none() {
            problems.push(format!("no purpose for the setting {}", param.key));
        }
    }

    for purpose in info.guide.purposes {
        check_words(purpose, &mut problems);
        if matches!(purpose.part, LabPart::Setting(key) if info.params.iter().all(|param| param.key != key)) {
            problems.push(format!("there is no {:?}", purpose.part));
        }
    }
    problems.iter().map(|problem| format!("{}: {problem}", info.id)).collect()
}

#[test]
fn every_role_link_and_live_setting_has_a_purpose() {
    let problems: Vec<String> = entries().into_iter().flat_map(problems).collect();
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

/// One of each group of items with the same key. The seed decides which.
fn one_of_each<T, K: PartialEq>(items: impl Iterator<Item = T>, key: impl Fn(&T) -> K) -> Vec<T> {
    let mut groups: Vec<Vec<T>> = Vec::new();
    for item in items {
        match groups.iter_mut().find(|group| key(&group[0]) == key(&item)) {
            Some(group) => group.push(item),
            None => groups.push(vec![item]),
        }
    }
    groups.into_iter().map(|mut group| group.swap_remove(seed() % group.len())).collect()
}

/// A crash of each role, a cut of each kind of link, and each control at both ends.
pub(super) fn moves(entry: &'static Entry) -> Vec<Event> {
    let info = entry.info;
    let page = open(entry);
    let members = members(&page);
    let part = |purpose: Option<&Purpose>| purpose.map(|purpose| purpose.part);
    let mut events = Vec::new();

    let running = members.iter().zip(&page.stage().nodes).filter(|(_, node)| node.condition == view::Condition::Up);
    for (member, _) in one_of_each(running, |(member, _)| (member.role, part(info.role_purpose(member.role())))) {
        events.push(Event::ExecuteJson(json!({"do": "crash", "node": member.id})));
    }

    let links = page.stage().links.iter().filter(|link| link.up()).map(|link| [&members[link.a], &members[link.b]]);
    for [one, other] in one_of_each(links, |[one, other]| part(info.link_purpose(one.role(), other.role()))) {
        events.push(Event::ExecuteJson(json!({"do": "cut", "from": one.id, "to": other.id})));
    }

    let run = page.session().run();
    for control in &page.stage().scene.as_ref().unwrap().controls {
        let param = info.params.iter().find(|param| param.key == control.key).unwrap();
        let ends = if param.choices().is_empty() { [control.min, control.max] } else { [param.min, param.max] };
        let live = page.session().live_settings().into_iter().find(|(known, _)| known.key == param.key);
        let present = live.map_or_else(|| run.settings.get(run.variant.overrides, param), |(_, setting)| setting);
        for value in ends.into_iter().filter(|&value| value != present.low) {
            events.push(Event::ChangeSetting { param, setting: Setting::number(value) });
        }
    }
    events
}

/// Prints each new caption after a move, and returns whether the last one only names it.
fn ends_with_echo(entry: &'static Entry, event: Event) -> bool {
    let mut page = open(entry);
    if let Err(error) = page.handle(netsplit_player::Side::First, event).result {
        println!("> refused: {error}");
        return false;
    }
    println!("> {}", page.caption().sentences());

    let start_ms = page.host.now_ms;
    let mut printed = page.caption().title.clone();
    while page.host.now_ms < start_ms + WATCH_MS {
        page.frame();
        let caption = page.caption();
        let gist: String = caption.title.chars().filter(|it| !it.is_ascii_digit()).collect();
        if caption.title != printed && gist != printed {
            let button = caption.next_step.as_ref().map(|step| format!(" [{}]", step.label)).unwrap_or_default();
            let seconds = (page.host.now_ms - start_ms) / 1e3;
            println!("  {seconds:.1} s {} / {}{button}", caption.title, caption.text);
            printed = gist;
        }
    }

    let headlines = page.stage().scene.iter().flat_map(|scene| &scene.headlines);
    let figures: String = headlines.map(|it| format!("{}: {}; ", it.label, it.value)).collect();
    println!("  | {figures}{}", page.run().status().map(|line| line.brief).unwrap_or_default());

    let caption = page.caption();
    let named = page.session().latest_move().map(|latest| page.session().name_move(&latest));
    caption.source == CaptionSource::Answer && Some(&caption.title) == named.as_ref() && caption.text.is_empty()
}

#[test]
fn no_move_ends_with_only_its_echo() {
    let mut echoes = Vec::new();
    for entry in entries() {
        println!("== {}", entry.info.id);
        for (index, event) in moves(entry).into_iter().enumerate() {
            if ends_with_echo(entry, event) {
                println!("  ONLY AN ECHO");
                echoes.push((entry.info.id, index));
            }
        }
    }
    assert_eq!(echoes, []);
}
