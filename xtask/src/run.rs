//! `cargo xtask run` and `cargo xtask serve`.

use std::thread;
use std::time::Duration;

use crate::build::{self, BuildProfile};
use crate::serve::Server;
use crate::{paths, proc};

/// Builds and serves the page. A first start serves the starter page, then a draft, then the published page.
pub fn run(args: &[String]) -> Result<(), String> {
    let options = ServeOptions::parse("run", args, true)?;
    let profile = build::quickest_profile()?;
    build::page(profile)?;
    let server = serve_dist(options.port)?;
    if profile == BuildProfile::Starter {
        println!("the election, clock and ring labs are ready; the others are still building");
        match build::page(BuildProfile::Draft) {
            Ok(()) => println!("all labs are ready at {}", server.url),
            Err(message) => eprintln!("xtask: {message}; still serving the first labs"),
        }
    }
    if options.watch {
        return watch();
    }
    if profile != BuildProfile::Publish {
        println!("this is a draft, large and slow; the optimized page is building at low priority");
        match publish_at_low_priority() {
            Ok(()) => println!("the optimized page is ready at {}: reload to see it", server.url),
            Err(message) => eprintln!("xtask: {message}; still serving the draft"),
        }
    }
    server.wait()
}

/// Serves dist/ without building it.
pub fn serve(args: &[String]) -> Result<(), String> {
    let options = ServeOptions::parse("serve", args, false)?;
    if !paths::dist().join("index.html").is_file() {
        println!("note: dist/ holds no page yet; `cargo xtask build` makes one");
    }
    serve_dist(options.port)?.wait()
}

fn serve_dist(port: Option<u16>) -> Result<Server, String> {
    let server = Server::start(&paths::dist(), port)?;
    println!("netsplit is at {}  (Ctrl-C ends)", server.url);
    Ok(server)
}

/// Builds in a second process, so that the server keeps its priority.
fn publish_at_low_priority() -> Result<(), String> {
    let xtask = std::env::current_exe().map_err(|error| format!("cannot find the xtask executable: {error}"))?;
    let mut build = proc::command(xtask);
    build.arg("build");
    proc::show(proc::with_niceness(build, 19), "building the optimized page")
}

/// Rebuilds the draft whenever a source changes.
fn watch() -> Result<(), String> {
    println!("watching the sources; reload the page after a build");
    let mut seen = build::inputs_hash()?;
    loop {
        thread::sleep(Duration::from_secs(1));
        let now = build::inputs_hash()?;
        if now == seen {
            continue;
        }
        seen = now;
        // A compile error must not end the watch.
        if let Err(message) = build::page(BuildProfile::Draft) {
            eprintln!("xtask: {message}");
        }
    }
}

struct ServeOptions {
    port: Option<u16>,
    watch: bool,
}

impl ServeOptions {
    fn parse(command: &str, args: &[String], watchable: bool) -> Result<Self, String> {
        let mut options = Self { port: None, watch: false };
        let mut args = args.iter();
        while let Some(arg) = args.next() {
            match arg.as_str() {
                "--port" => {
                    let value = args.next().ok_or("--port needs a number")?;
                    let port = value.parse().ok().filter(|port| *port > 0);
                    options.port = Some(port.ok_or(format!("--port: `{value}` is not a port (1 to 65535)"))?);
                }
                "--watch" if watchable => options.watch = true,
                other => {
                    return Err(format!("`{command}` does not take `{other}`; `cargo xtask help` lists its options"));
                }
            }
        }
        Ok(options)
    }
}
