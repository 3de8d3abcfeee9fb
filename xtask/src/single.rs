//! `cargo xtask bundle`: checks its arguments before the minutes that a build takes, builds the published page if needed,
//! and has `single.mjs` pack it into one file.

use std::path::{self, Path, PathBuf};

use crate::{build, paths, proc, systems};

pub fn command(args: &[String]) -> Result<(), String> {
    let (out, contents) = parse(args)?;
    build::page(build::BuildProfile::Publish)?;
    let mut node = proc::command("node");
    node.arg("xtask/src/single.mjs").arg(paths::dist()).arg(out).args(contents);
    proc::show(node, "packing the page into one file")
}

/// The file to write, and the labs and files to put into it. Paths are absolute, because node runs in the repository's root.
fn parse(args: &[String]) -> Result<(PathBuf, Vec<PathBuf>), String> {
    let absolute = |file: &str| path::absolute(file).map_err(|error| format!("`{file}`: {error}"));
    let labs: Vec<String> = systems::all()?.into_iter().map(|system| system.id).collect();
    let (mut out, mut contents) = ("netsplit.html", Vec::new());
    let mut args = args.iter();
    while let Some(arg) = args.next() {
        if arg == "-o" {
            out = args.next().ok_or("-o needs a file name")?;
        } else if labs.contains(arg) {
            contents.push(arg.into());
        } else if !arg.ends_with(".toml") {
            return Err(format!("there is no lab `{arg}`; the labs are {}", labs.join(", ")));
        } else if Path::new(arg).is_file() {
            contents.push(absolute(arg)?);
        } else {
            return Err(format!("there is no file `{arg}`"));
        }
    }
    Ok((absolute(out)?, contents))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn arguments_are_checked_before_anything_is_built() {
        let parsed = |line: &str| parse(&line.split_whitespace().map(String::from).collect::<Vec<_>>());
        let here = std::env::current_dir().expect("a working directory");
        assert_eq!(parsed(""), Ok((here.join("netsplit.html"), vec![])));
        let contents = vec!["paxos".into(), here.join("Cargo.toml")];
        assert_eq!(parsed("paxos -o talk.html Cargo.toml"), Ok((here.join("talk.html"), contents)));
        for (line, said) in [("paxo", "no lab `paxo`"), ("-o", "needs a file"), ("gone.toml", "no file `gone.toml`")] {
            assert!(parsed(line).is_err_and(|error| error.contains(said)), "{line}");
        }
    }
}
