//! Everything a person does by command: `cargo xtask run`, `cargo xtask test` and the rest.
//!
//! This file reads the command line and hands over. What it leaves out on purpose: any dependency, so that the
//! first command on a fresh machine compiles in seconds.

mod bench;
mod browser;
mod build;
mod bundle;
mod files;
mod git;
mod hash;
mod lab;
mod pack;
mod parity;
mod paths;
mod proc;
mod recipes;
mod run;
mod sandbox;
mod serve;
mod setup;
mod shots;
mod single;
mod stopwatch;
mod sweep;
mod symbols;
mod systems;
mod test;
mod version;

use std::process::ExitCode;

const HELP: &str = "\
cargo xtask COMMAND

  run [--port N] [--watch]   set up, build, and serve the page; --watch rebuilds when a source changes
  test [SUITE] [--install-system-packages]
                             the tests of the shared crates, Raft, the ring and the clocks, every lab's recorded runs and
                             tours, and the core browser journeys; the flag allows apt-get
       --published           the same on the published page instead of a draft, which saves a build if `ci` or `full` follows
       ci [--list]           lints and the published page, then a selection of the other parts, those that changed first
       ci --minutes N        the same, but after N minutes only the parts for changed code start
       full [--list]         all parts that plain `test` leaves out; resumes after the parts that passed on these sources
       full PART…            only these parts: lints, catalog, published, sizes, plain, or any feature, family or lab; `full` may be omitted
       lab ID [--update]     one lab's own tests, and its share of the common ones with fewer seeds
       fast                  rustfmt, clippy and the short native tests; needs no browser
       sim                   all native tests of the simulator and the labs
       page                  all journeys in Chromium, and parity
       unsplit               the same on a page without chunks
  build [--draft]            build the page into dist/; a draft builds quickly and runs slowly
        --starter            a draft with only the consensus, time and partitioning labs
  bundle [LAB…] [-o FILE]    write netsplit.html, one file that opens from disk: all labs or these, and any .toml files named
  pack [-o FILE]             build the page if needed, and write the npm package netsplit-VERSION.tgz
  version X.Y.Z              set the version everywhere, and give it the changelog's Unreleased section
  sandbox                    build target/sandbox.wasm, the interpreter that the command line needs for scripts
  serve [--port N]           serve dist/ as it is, under the strict content security policy
  parity                     compare native and browser digests, and bisect to the first step that differs
  sweep [--seeds N] [--from N] [--steps N] [--correct-only]
                             20,000 seeds with random settings and 20 million guided steps of every correct lab, and how often each bug is found
  new-lab FAMILY ID          write a system that works, from the template, to go on from
  remove-lab ID              take a system away again
  shots [LAB…]               take screenshots into shots/: of named states, or of these labs, embedded and presented too
  frames                     what a frame costs, beside a calibration loop in the same page
  bench [PART…] [--json]     the table of docs/BENCHMARKS.md; parts: engine, peers, ledger, wasm, scrub, checker, transactions, memory, load, scripts, system, figures, logs
  help                       this text

Environment:
  NETSPLIT_BASE       the revision that `test ci` compares with (default: the last commit that passed on this machine)
  NETSPLIT_CACHE      where tools are kept (default: the user's cache directory, in netsplit/)
  NETSPLIT_CHROMIUM   the Chromium to use (default: searched for, then installed where possible)
  NETSPLIT_PORCUPINE  a checkout of porcupine, for `bench` (default: Go downloads it)
  NETSPLIT_SITE_URL   where the page will be hosted: for link previews and the sitemap
  NETSPLIT_REPOSITORY_URL
                      the web address of the page's source repository
  NETSPLIT_ISSUES_URL where \"Report a mistake\" opens a new issue (default: the repository's issues/new)
";

fn main() -> ExitCode {
    let args: Vec<String> = std::env::args().skip(1).collect();
    let result = dispatch(&args);
    // A tool may still be building in the background when a command fails early.
    proc::end_all();
    match result {
        Ok(true) => ExitCode::SUCCESS,
        Ok(false) => ExitCode::FAILURE,
        Err(message) => {
            eprintln!("xtask: {message}");
            ExitCode::FAILURE
        }
    }
}

/// False for a failure that has been reported already.
fn dispatch(args: &[String]) -> Result<bool, String> {
    let command = args.first().map_or("help", String::as_str);
    let rest = args.get(1..).unwrap_or_default();
    if rest.iter().any(|arg| arg == "--help" || arg == "-h") {
        print!("{HELP}");
        return Ok(true);
    }
    let done = match command {
        "test" => return test::command(rest),
        "sweep" => return sweep::command(rest),
        "run" => run::run(rest),
        "build" => match rest {
            [flag] if flag == "--draft" => build::page(build::BuildProfile::Draft),
            [flag] if flag == "--starter" => build::page(build::BuildProfile::Starter),
            _ => takes_nothing(command, rest).and_then(|()| build::page(build::BuildProfile::Publish)),
        },
        "bench" => bench::command(rest),
        "bundle" => single::command(rest),
        "pack" => pack::command(rest),
        "version" => version::command(rest),
        "sandbox" => takes_nothing(command, rest).and_then(|()| sandbox::build().map(drop)),
        "serve" => run::serve(rest),
        "parity" => {
            takes_nothing(command, rest)?;
            parity::command()
        }
        "new-lab" => lab::new(rest),
        "remove-lab" => lab::remove(rest),
        // Trunk calls it; see Trunk.toml.
        "gather" => {
            takes_nothing(command, rest)?;
            systems::gather_for_trunk()
        }
        "shots" => shots::command(command, rest),
        "frames" => {
            takes_nothing(command, rest)?;
            shots::command(command, rest)
        }
        "help" | "--help" | "-h" => {
            print!("{HELP}");
            Ok(())
        }
        other => Err(format!("there is no command `{other}`; `cargo xtask help` lists them")),
    };
    done.map(|()| true)
}

fn takes_nothing(command: &str, args: &[String]) -> Result<(), String> {
    match args.first() {
        None => Ok(()),
        Some(other) => Err(format!("`{command}` takes no argument, and got `{other}`")),
    }
}
