//! The long sweeps: `correct` of every lab over many seeds with random settings and under guided search, and how often blind search finds each mistake.
//!
//! The command line does the work on all cores; this file starts it and adds up the results. It
//! reads the JSON lines by looking for single fields, which is all it needs.

use std::collections::BTreeMap;
use std::ops::Range;
use std::process::Command;
use std::thread;
use std::time::Instant;

use crate::{paths, proc};

/// Seeds for `correct`, unless the command line says otherwise.
const SEEDS: u64 = 20_000;

/// Seeds for each variant with a mistake.
const BLIND_SEEDS: u64 = 2_000;

/// Steps of guided search for `correct`, unless the command line says otherwise.
const GUIDED_STEPS: u64 = 20_000_000;

struct Options {
    seeds: u64,
    first_seed: u64,
    guided_steps: u64,
    correct_only: bool,
}

impl Options {
    fn parse(args: &[String]) -> Result<Self, String> {
        let mut options = Self { seeds: SEEDS, first_seed: 0, guided_steps: GUIDED_STEPS, correct_only: false };
        let mut args = args.iter();
        while let Some(flag) = args.next() {
            let (slot, least) = match flag.as_str() {
                "--seeds" => (&mut options.seeds, 1),
                "--from" => (&mut options.first_seed, 0),
                "--steps" => (&mut options.guided_steps, 0),
                "--correct-only" => {
                    options.correct_only = true;
                    continue;
                }
                _ => {
                    return Err(format!(
                        "`sweep` does not know `{flag}`; it takes --seeds N, --from N, --steps N and --correct-only"
                    ));
                }
            };
            let text = args.next().map_or("", String::as_str);
            let number = text.parse().ok().filter(|&number| number >= least);
            *slot = number.ok_or_else(|| format!("{flag}: `{text}` is not a whole number from {least} up"))?;
        }
        Ok(options)
    }
}

/// Sweeps everything; false when `correct` was violated or a witness was never seen.
pub fn command(args: &[String]) -> Result<bool, String> {
    let Options { seeds, first_seed, guided_steps, correct_only } = Options::parse(args)?;
    crate::sandbox::build()?;
    proc::show(proc::cargo(&["build", "--release", "--package", "netsplit-cli"]), "building the command line")?;
    let labs = proc::quiet(netsplit(&["list", "--json"])).ok_or("netsplit list failed")?;
    let mut sound = true;
    for lab in objects(&labs) {
        let id = text(lab, "id").ok_or("a lab has no id")?;
        let divisor = if is_slow(id)? { SLOW_DIVISOR } else { 1 };
        let [seeds, guided_steps, blind_seeds] =
            [seeds, guided_steps, BLIND_SEEDS].map(|count| count.div_ceil(divisor));
        let started = Instant::now();
        let total = sweep(id, &["--random-settings"], first_seed..first_seed + seeds)?;
        let rate = seeds as f64 / started.elapsed().as_secs_f64();
        let seen: Vec<_> = total.sometimes.iter().map(|(property, count)| format!("{property} in {count}")).collect();
        println!(
            "{id}, correct, {seeds} seeds, {rate:.0} seeds/s: {} violated, {} steps; seen {}",
            total.violations,
            total.steps,
            seen.join(", ")
        );
        let guided = search(id, first_seed, guided_steps)?;
        println!("  guided, {} steps: {} violated", guided.steps, guided.violations);
        for line in total.hits.iter().take(3).chain(&guided.hits) {
            println!("  {line}");
        }
        sound &= total.violations + guided.violations == 0 && !total.sometimes.is_empty();
        if correct_only {
            continue;
        }
        let variants = lab.split_once("\"variants\":").map_or("", |(_, rest)| rest);
        let variants = variants.split_once("\"params\":").map_or(variants, |(before, _)| before);
        for variant in objects(variants).filter(|variant| text(variant, "kind") != Some("correct")) {
            let name = text(variant, "id").ok_or("a variant has no id")?;
            let total = sweep(id, &["--variant", name], 0..blind_seeds)?;
            let first = total.first.map_or("none".to_owned(), |seed| seed.to_string());
            let kind = text(variant, "kind").unwrap_or_default();
            let found: Vec<_> =
                total.properties.iter().map(|(property, count)| format!("{property} {count}")).collect();
            println!(
                "  {name} ({kind}): {} of {blind_seeds}, first seed {first}; {}",
                total.violations,
                found.join(", ")
            );
        }
    }
    Ok(sound)
}

/// A lab that runs an interpreter gets this fraction of the seeds and steps.
const SLOW_DIVISOR: u64 = 100;

/// Whether a lab's `expect.json` sets `sweep.slow`.
fn is_slow(lab: &str) -> Result<bool, String> {
    let system = crate::systems::all()?.into_iter().find(|system| system.id == lab).ok_or("a lab has no folder")?;
    Ok(crate::files::read_text(&system.folder.join("expect.json"))?.contains(r#""slow": true"#))
}

/// The results of a sweep or of several searches.
#[derive(Default)]
struct Total {
    violations: u64,
    steps: u64,
    first: Option<u64>,
    hits: Vec<String>,
    properties: BTreeMap<String, u64>,
    sometimes: BTreeMap<String, u64>,
}

fn sweep(lab: &str, options: &[&str], seeds: Range<u64>) -> Result<Total, String> {
    let seeds = format!("{seeds:?}");
    explore(lab, vec![netsplit(&[&["explore", lab, "--seeds", &seeds, "--keep-going", "--json"], options].concat())])
}

/// Guided searches of `correct`, one for each core, which share the steps.
fn search(lab: &str, first_seed: u64, steps: u64) -> Result<Total, String> {
    let cores = thread::available_parallelism().map_or(2, usize::from) as u64;
    let command_of = |core: u64| {
        let (seed, steps) = ((first_seed + core * 100_000).to_string(), steps.div_ceil(cores).to_string());
        netsplit(&["explore", lab, "--guided", "--seed", &seed, "--steps", &steps, "--json"])
    };
    explore(lab, (0..cores).map(command_of).collect())
}

/// Runs the commands at the same time, and adds up their results.
fn explore(lab: &str, commands: Vec<Command>) -> Result<Total, String> {
    let running: Vec<_> = commands.into_iter().map(|mut command| thread::spawn(move || command.output())).collect();
    let mut total = Total::default();
    for command in running {
        let output = command.join().map_err(|_| "a search panicked".to_owned())?;
        let output = output.map_err(|error| format!("netsplit explore: {error}"))?;
        // A violation makes the exit code 1, which is an answer like any other.
        if !matches!(output.status.code(), Some(0 | 1)) {
            return Err(format!("netsplit explore {lab}: {}", String::from_utf8_lossy(&output.stderr).trim()));
        }
        for line in String::from_utf8_lossy(&output.stdout).lines() {
            add(&mut total, line);
        }
    }
    Ok(total)
}

fn add(total: &mut Total, line: &str) {
    if text(line, "kind") == Some("violation") {
        total.violations += 1;
        let seed = number(line, "seed");
        total.first = total.first.into_iter().chain(seed).min();
        if let Some(property) = text(line, "property") {
            *total.properties.entry(property.to_owned()).or_default() += 1;
        }
        total.hits.push(line.to_owned());
        return;
    }
    total.steps += number(line, "steps").unwrap_or(0);
    let sometimes =
        line.split_once("\"sometimes\":{").and_then(|(_, rest)| rest.split_once('}')).map_or("", |(inside, _)| inside);
    for pair in sometimes.split(',').filter(|pair| !pair.is_empty()) {
        if let Some((property, count)) = pair.split_once(':') {
            let count: u64 = count.trim().parse().unwrap_or(0);
            *total.sometimes.entry(property.trim().trim_matches('"').to_owned()).or_default() += count;
        }
    }
}

fn netsplit(args: &[&str]) -> Command {
    let mut command = proc::command(paths::cli("release"));
    command.args(args);
    command
}

/// The objects of a JSON array, or of the array that a text begins with, as text; nested ones stay inside theirs.
fn objects(json: &str) -> impl Iterator<Item = &str> {
    let (mut depth, mut start, mut quoted, mut escaped) = (0u32, 0, false, false);
    json.char_indices().filter_map(move |(at, character)| {
        if quoted {
            quoted = escaped || character != '"';
            escaped = !escaped && character == '\\';
            return None;
        }
        match character {
            '"' => quoted = true,
            '{' => {
                if depth == 0 {
                    start = at;
                }
                depth += 1;
            }
            '}' if depth > 0 => {
                depth -= 1;
                if depth == 0 {
                    return Some(&json[start..=at]);
                }
            }
            _ => {}
        }
        None
    })
}

/// The first text with this key.
fn text<'a>(json: &'a str, key: &str) -> Option<&'a str> {
    let (_, rest) = json.split_once(&format!("\"{key}\":\""))?;
    rest.split_once('"').map(|(value, _)| value)
}

/// The first number with this key.
fn number(json: &str, key: &str) -> Option<u64> {
    let (_, rest) = json.split_once(&format!("\"{key}\":"))?;
    let end = rest.find(|character: char| !character.is_ascii_digit()).unwrap_or(rest.len());
    rest[..end].parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn options_are_read_and_checked() {
        let parse = |line: &str| Options::parse(&line.split(' ').map(str::to_owned).collect::<Vec<_>>());
        let options = parse("--from 7 --correct-only --seeds 5").unwrap();
        assert_eq!((options.first_seed, options.seeds, options.guided_steps), (7, 5, GUIDED_STEPS));
        assert!(options.correct_only);
        assert!(["--seeds 0", "--steps", "--fast"].into_iter().all(|line| parse(line).is_err()));
    }

    #[test]
    fn shards_add_up() {
        let mut total = Total::default();
        for line in [
            r#"{"kind":"violation","seed":41,"property":"election-safety","step":812,"reason":"{\"odd\"}"}"#,
            r#"{"kind":"summary","tried":10,"violations":1,"steps":500,"sometimes":{"split-vote":3,"conflict":1}}"#,
            r#"{"kind":"violation","seed":7,"property":"election-safety","step":1}"#,
            r#"{"kind":"summary","tried":10,"violations":1,"steps":70,"sometimes":{"split-vote":2}}"#,
            r#"{"kind":"summary","tried":10,"violations":0,"steps":1,"sometimes":{}}"#,
        ] {
            add(&mut total, line);
        }
        assert_eq!((total.violations, total.steps, total.first), (2, 571, Some(7)));
        assert_eq!(total.properties["election-safety"], 2);
        assert_eq!(total.sometimes.into_iter().collect::<Vec<_>>(), [("conflict".into(), 1), ("split-vote".into(), 5)]);
    }

    #[test]
    fn objects_are_taken_apart_whatever_their_texts_hold() {
        let json = r#"[{"id":"a","v":[{"id":"x"}],"s":"br}ace \" {"},{"id":"b"}]"#;
        let found: Vec<_> = objects(json).collect();
        assert_eq!(found.len(), 2);
        assert_eq!((text(found[0], "id"), text(found[1], "id")), (Some("a"), Some("b")));
    }
}
