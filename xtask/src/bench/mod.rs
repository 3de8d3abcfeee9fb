//! `cargo xtask bench`: runs the programs that measure, one at a time, and prints their results as one table.
//!
//! Only the table goes to standard output. `docs/BENCHMARKS.md` explains the rows.

mod table;

use std::env;
use std::path::Path;
use std::process::Command;

use crate::{browser, build, files, paths, proc};
use table::Table;

const PARTS: [&str; 13] = [
    "engine",
    "peers",
    "ledger",
    "wasm",
    "scrub",
    "checker",
    "transactions",
    "memory",
    "load",
    "scripts",
    "system",
    "figures",
    "logs",
];

pub fn command(args: &[String]) -> Result<(), String> {
    let named: Vec<&str> = args.iter().map(String::as_str).filter(|&arg| arg != "--json").collect();
    if let Some(other) = named.iter().find(|name| !PARTS.contains(name)) {
        return Err(format!("`bench` does not know `{other}`; it takes --json and any of {}", PARTS.join(", ")));
    }
    // The peers are compared with the engine.
    let wanted =
        |part: &&str| named.is_empty() || named.contains(part) || (*part == "engine" && named.contains(&"peers"));
    crate::sandbox::build()?;
    if build::is_current(build::BuildProfile::Publish)? {
        // dist/ may hold a draft.
        build::page(build::BuildProfile::Publish)?;
    }
    let mut table = Table::default();
    table.note(&machine());
    let mut result = Ok(());
    for part in PARTS.into_iter().filter(wanted) {
        eprintln!("bench: {part}");
        // Native and wasm take turns, so that a busy minute of the machine does not decide their ratio.
        let passes = if part == "wasm" { 3 } else { 1 };
        // The other parts are still worth having.
        if let Err(message) = (0..passes).try_for_each(|_| measure(part, &mut table)) {
            table.note(&format!("`{part}` is incomplete: {message}."));
            result = Err(message);
        }
    }
    println!("{}", if args.iter().any(|arg| arg == "--json") { table.json() } else { table.markdown() });
    result
}

fn measure(part: &str, table: &mut Table) -> Result<(), String> {
    match part {
        "engine" => {
            let engine = proc::cargo(&["bench", "--package", "netsplit-sim", "--bench", "engine"]);
            table.read(&output(engine, "the engine's benchmark")?)
        }
        "peers" => {
            let mut peers = proc::cargo(&["run", "--release", "--locked", "--target-dir"]);
            peers.arg(paths::target().join("peers")).current_dir(paths::root().join("tools/peers"));
            // It would replace the flag that madsim needs.
            peers.env_remove("RUSTFLAGS");
            table.read(&output(peers, "the peers' benchmark")?)
        }
        "load" | "scripts" if !build::is_current(build::BuildProfile::Publish)? => {
            table.note(&format!("`{part}` is left out: run `cargo xtask build` first."));
            Ok(())
        }
        "load" => table.read(&output(browser::node(&["e2e/load.mjs"])?, "the benchmark of loading")?),
        "scripts" => {
            // The interpreter is optimized in this profile too, and takes nearly all of the time.
            proc::show(proc::cargo(&["build", "--package", "netsplit-cli"]), "building the command line")?;
            let mut script = browser::node(&["e2e/bench-scripts.mjs"])?;
            script.arg(paths::cli("debug"));
            table.read(&output(script, "the benchmark of scripts")?)
        }
        _ => {
            let inputs = paths::target().join(format!("bench/{part}.json"));
            files::write(&inputs, b"")?;
            let mut native = proc::cargo(&["bench", "--package", "netsplit-cli"]);
            native.args(["--bench", "labs", "--", part]).arg(&inputs);
            table.read(&output(native, "the labs' benchmark")?)?;
            match part {
                "ledger" | "transactions" | "system" | "figures" | "logs" => Ok(()),
                "checker" => porcupine(&inputs, table),
                _ => page(part, &inputs, table),
            }
        }
    }
}

fn page(part: &str, inputs: &Path, table: &mut Table) -> Result<(), String> {
    let url = env::var_os("NETSPLIT_URL");
    if url.is_none() && !build::is_current(build::BuildProfile::Publish)? {
        table.note("The wasm rows are left out: run `cargo xtask build` first.");
        return Ok(());
    }
    let mut script = browser::node(&["e2e/bench.mjs", part])?;
    script.arg(inputs).envs(url.map(|url| ("NETSPLIT_URL", url)));
    table.read(&output(script, "the page's benchmark")?)
}

fn porcupine(inputs: &Path, table: &mut Table) -> Result<(), String> {
    // A copy, because Go rewrites the module's files.
    let module = paths::target().join("bench/porcupine");
    files::copy_tree(&paths::root().join("tools/peers/porcupine"), &module)?;
    let go = |args: &[&str]| {
        let mut go = proc::command("go");
        go.args(args).current_dir(&module);
        go
    };
    let Some(version) = proc::quiet(go(&["env", "GOVERSION"])) else {
        table.note("porcupine is left out: Go is not installed.");
        return Ok(());
    };
    if let Some(checkout) = env::var_os("NETSPLIT_PORCUPINE") {
        let found = std::path::absolute(&checkout).ok().filter(|path| path.join("go.mod").is_file());
        let checkout = found.ok_or(format!("NETSPLIT_PORCUPINE: there is no go.mod in {}", checkout.display()))?;
        let replace = format!("-replace=github.com/anishathalye/porcupine={}", checkout.display());
        output(go(&["mod", "edit", &replace]), "go mod edit")?;
        table.note(&format!("{version}, porcupine from a local checkout"));
    } else if output(go(&["mod", "tidy"]), "go mod tidy").is_ok() {
        table.note(&version);
    } else {
        table.note("porcupine is left out: Go cannot download it. Set NETSPLIT_PORCUPINE to a checkout.");
        return Ok(());
    }
    table.read(&output(go(&["run", ".", &inputs.to_string_lossy()]), "porcupine's benchmark")?)
}

/// A command's standard output; its progress and errors are shown as they come.
fn output(command: Command, what: &str) -> Result<String, String> {
    Ok(String::from_utf8_lossy(&proc::filter(command, b"", what)?).into_owned())
}

/// Date, commit, machine and compiler, as far as the system tells.
fn machine() -> String {
    let ask = |program: &str, args: &[&str]| {
        let mut command = proc::command(program);
        command.args(args);
        proc::quiet(command)
    };
    let cpus = std::fs::read_to_string("/proc/cpuinfo").unwrap_or_default();
    let cpu = cpus.lines().find_map(|line| Some(line.strip_prefix("model name")?.split_once(": ")?.1.to_owned()));
    let facts = [
        ask("date", &["-u", "+%F"]),
        ask("git", &["describe", "--always", "--dirty"]).map(|commit| format!("commit {commit}")),
        cpu.or_else(|| ask("sysctl", &["-n", "machdep.cpu.brand_string"])),
        std::thread::available_parallelism().ok().map(|cores| format!("{cores} cores")),
        Some(format!("{} {}", env::consts::OS, env::consts::ARCH)),
        ask("rustc", &["--version"]),
    ];
    facts.into_iter().flatten().collect::<Vec<_>>().join(", ")
}
