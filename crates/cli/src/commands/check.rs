//! `netsplit check`: plays scenarios, and reports their outcomes and problems.

use std::io::{ErrorKind, Read};
use std::path::Path;

use figures::animation;
use figures::author::check::{self, Checked, Figure, File, Options};
use lab::input::text;

use crate::diagnostics::STRICT_HELP;
use crate::exit::Failure;
use crate::output::{self, Output};
use crate::{help, input};

const BYTES_MAX: usize = 4 << 20;
const MARKDOWN_ENDINGS: [&str; 5] = ["md", "mdx", "markdown", "qmd", "rmd"];

const NOTES: &str = "\
Prints what happened at each line, and each problem as `FILE:LINE: MESSAGE` on stderr, with its fix.
An error or a false claim is exit code 1.

`npx netsplit check` has the same output and exit codes. It also reads the fences in Markdown files.";

const EXAMPLES: &[(&str, &str)] = &[(
    "Check a story",
    "printf 'raft: A, B, C\\nelect A\\ncrash A\\nwait for new leader\\n' > takeover.netsplit\nnetsplit check takeover.netsplit",
)];

/// Play scenarios, and report their outcomes, errors and false claims
#[derive(clap::Args)]
#[command(after_help = help::text(NOTES, EXAMPLES))]
pub struct Args {
    /// Scenarios, or animated figures that carry one; - reads stdin
    #[arg(required = true)]
    files: Vec<String>,

    #[arg(long, help = STRICT_HELP)]
    strict: bool,

    /// Print a line of JSON for each file
    #[arg(long)]
    json: bool,
}

pub fn run(args: &Args, out: &mut Output) -> Result<u8, Failure> {
    let mut files = Vec::new();
    for (index, path) in args.files.iter().enumerate() {
        if !args.files[..index].contains(path) {
            let figure = read(path).map_or_else(|checked| Figure::Checked(*checked), Figure::Scenario);
            files.push(File { name: input::name(path).to_owned(), figures: vec![figure] });
        }
    }

    let options =
        Options { is_strict: args.strict, allows_skipped: false, is_json: args.json, colors: output::colors() };
    Ok(out.print(check::check(catalog::catalog(), files, options))?)
}

/// The scenario in a file. The errors have the words of `packages/netsplit/text.mjs`.
fn read(path: &str) -> Result<String, Box<Checked>> {
    let error = |message: &str| Box::new(Checked::unreadable(1, message.to_owned()));
    let mut bytes = Vec::new();
    match input::open(path).and_then(|reader| reader.take(BYTES_MAX as u64 + 1).read_to_end(&mut bytes)) {
        Ok(length) if length > BYTES_MAX => return Err(error(&format!("is larger than {} MiB", BYTES_MAX >> 20))),
        Ok(_) => {}
        Err(cause) if cause.kind() == ErrorKind::NotFound => return Err(error("there is no such file")),
        Err(cause) if cause.kind() == ErrorKind::IsADirectory => {
            return Err(error("is a folder; name its files, as in docs/*.md"));
        }
        Err(cause) => return Err(error(&cause.to_string())),
    }

    let text = text::decode(&bytes).map_err(|cause| Checked::unreadable(line_in(&cause.problem), cause.to_string()))?;
    let ending = Path::new(path).extension().unwrap_or_default().to_string_lossy().to_lowercase();
    let is_svg = ending == "svg" || animation::is_svg(&text);
    let has_fence = || text.lines().any(|line| ["```", "~~~"].iter().any(|it| line.trim_start().starts_with(it)));
    if MARKDOWN_ENDINGS.contains(&ending.as_str()) || ending != "netsplit" && !is_svg && has_fence() {
        return Err(error("is Markdown, which only the npm package reads; use `npx netsplit check`"));
    }
    if text.trim().is_empty() {
        return Err(error("is empty"));
    }

    let source = if is_svg { animation::source_of(&text).map_err(|cause| error(&cause.to_string()))? } else { text };
    if !scenario::is_scenario(&source) && !scenario::is_blank(&source) {
        return Err(error(
            "is no scenario; `netsplit tour --check` checks a tour, and `npx netsplit check` a TOML fence",
        ));
    }
    Ok(source)
}

/// The line that an error about a text's encoding names, or else the first.
fn line_in(problem: &str) -> u32 {
    let number = problem.split_once("at line ").and_then(|(_, rest)| rest.split(';').next()?.parse().ok());
    number.unwrap_or(1)
}
