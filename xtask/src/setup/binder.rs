//! Installs the binder, which generates the page's JavaScript bindings and splits its wasm into chunks.

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::OnceLock;
use std::time::Instant;

use crate::hash::Fnv;
use crate::{files, paths, proc};

/// The steps that a build of `tools/split` can do.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Steps {
    /// Enough for a page that is one file, and quicker to compile.
    Bind,
    BindAndSplit,
}

/// Returns the path of a `tools/split` that can do these steps, after building it into the user's cache if it is missing.
pub fn own_tool(steps: Steps) -> Result<PathBuf, String> {
    let complete = Tool::new(Steps::BindAndSplit)?;
    if complete.works() {
        return Ok(complete.program());
    }

    let tool = Tool::new(steps)?;
    if !tool.works() {
        println!("setup: building the page's binder, once for this user");
        tool.install()?;
    }
    Ok(tool.program())
}

/// Returns the page's version of wasm-bindgen, if it is on the PATH or cargo-binstall can fetch it. A draft needs no other binder.
pub fn wasm_bindgen() -> Option<&'static Path> {
    static FOUND: OnceLock<Option<PathBuf>> = OnceLock::new();
    FOUND.get_or_init(find_or_fetch_wasm_bindgen).as_deref()
}

fn find_or_fetch_wasm_bindgen() -> Option<PathBuf> {
    let version = locked_version(&files::read_text(&paths::root().join("Cargo.lock")).ok()?, "wasm-bindgen")?;
    let fits = |program: &PathBuf| {
        let mut ask = proc::command(program);
        ask.arg("--version");
        proc::quiet(ask).is_some_and(|answer| answer.split(' ').nth(1) == Some(&version))
    };
    let tools = paths::cache().ok()?.join("tools");
    let fetched = tools.join("bin").join(format!("wasm-bindgen{}", std::env::consts::EXE_SUFFIX));
    let known = ["wasm-bindgen".into(), fetched.clone()];
    if let Some(program) = known.into_iter().find(fits) {
        return Some(program);
    }
    proc::quiet(proc::cargo(&["binstall", "-V"]))?;
    println!("setup: fetching wasm-bindgen {version} with cargo binstall");
    // It would otherwise compile what it does not find, and our own binder is as good as that.
    let mut fetch = proc::cargo(&["binstall", "--no-confirm", "--disable-strategies", "compile", "--root"]);
    fetch.arg(&tools).arg(format!("wasm-bindgen-cli@{version}"));
    if let Err(message) = proc::show(fetch, "fetching wasm-bindgen") {
        println!("setup: {message}; building the page's own binder instead");
    }
    Some(fetched).filter(fits)
}

/// The version of a package that a lock file has once.
fn locked_version(lock: &str, package: &str) -> Option<String> {
    let mut lines = lock.lines();
    lines.find(|line| *line == format!("name = \"{package}\""))?;
    Some(lines.next()?.strip_prefix("version = \"")?.strip_suffix('"')?.to_owned())
}

/// `tools/split/`, which is built from source: the crates that its lock file names, one of them with a patch of ours.
struct Tool {
    /// A hash of its sources.
    key: String,
    steps: Steps,
    cache: PathBuf,
}

/// The crate that is patched, and the patch beside the tool's manifest.
const PATCHED: &str = "wasm_split_cli_support";
const PATCH: &str = "splitter.patch";

impl Tool {
    fn new(steps: Steps) -> Result<Self, String> {
        let mut key = Fnv::new();
        for part in ["Cargo.toml", "Cargo.lock", "src", PATCH] {
            key = key.tree(&paths::splitter().join(part))?;
        }
        Ok(Self { key: key.hex(), steps, cache: paths::cache()? })
    }

    fn id(&self) -> String {
        format!("netsplit-split-{}", self.key)
    }

    fn program(&self) -> PathBuf {
        let suffix = if self.steps == Steps::Bind { "-bind" } else { "" };
        self.cache.join("tools").join(format!("{}{suffix}{}", self.id(), std::env::consts::EXE_SUFFIX))
    }

    /// Whether the tool is installed and runs.
    fn works(&self) -> bool {
        let mut ask = proc::command(self.program());
        ask.arg("--version");
        proc::quiet(ask).is_some_and(|answer| answer.starts_with("netsplit-split "))
    }

    /// Builds in a directory of its own and moves the program into place when it is whole. The build directory stays
    /// until then, so that an interrupted build goes on where it was.
    fn install(&self) -> Result<(), String> {
        let work = self.cache.join("build").join(self.id());
        let cannot = |error: std::io::Error| format!("{} cannot be used: {error}", work.display());
        fs::create_dir_all(&work).map_err(cannot)?;
        fs::create_dir_all(self.cache.join("tools")).map_err(cannot)?;
        // Two clones may set up at once. The second one waits here, and then finds the tool.
        let _lock = files::lock(&work.with_extension("lock"))?;
        if self.works() {
            return Ok(());
        }
        let started = Instant::now();
        self.unpack(&work)?;
        self.build(&work)?;
        let built = work.join("target/debug").join(format!("netsplit-split{}", std::env::consts::EXE_SUFFIX));
        let staged = self.program().with_extension("new");
        fs::copy(built, &staged).and_then(|_| fs::rename(&staged, self.program())).map_err(cannot)?;
        if !self.works() {
            return Err(format!("{} was built but does not run", self.id()));
        }
        // The build directory takes hundreds of megabytes, but the complete tool reuses what the smaller one compiled.
        if self.steps == Steps::BindAndSplit {
            let _ = fs::remove_dir_all(&work);
        }
        println!("setup: the page's binder is ready after {} s", started.elapsed().as_secs());
        Ok(())
    }

    /// Lays out the tool's source and, beside it, the patched crate's, whose checksum cargo has compared with the lock
    /// file's.
    fn unpack(&self, work: &Path) -> Result<(), String> {
        files::copy_tree(&paths::splitter().join("src"), &work.join("src"))?;
        for part in ["Cargo.toml", "Cargo.lock"] {
            files::write(&work.join(part), &files::read(&paths::splitter().join(part))?)?;
        }
        let mut fetch = proc::cargo(&["fetch", "--locked"]);
        fetch.current_dir(work);
        let fetched = proc::stream(fetch, "fetching the binder's dependencies", |_| {})?;
        if !fetched.ok {
            let reason = fetched.text.lines().find(|line| line.starts_with("error")).unwrap_or("no reason given");
            return Err(format!("the binder's dependencies cannot be fetched: {reason}"));
        }
        let mut ask = proc::cargo(&["metadata", "--locked", "--offline", "--format-version", "1"]);
        ask.current_dir(work);
        let metadata = proc::quiet(ask).ok_or("cargo metadata failed for the page's binder")?;
        let manifest = manifest_of(&metadata, PATCHED).ok_or(format!("the page's binder does not use {PATCHED}"))?;
        let source = manifest.parent().ok_or("a manifest lies in a folder")?;
        let patched = work.join("patched");
        files::remove_dir(&patched)?;
        files::copy_tree(source, &patched)?;
        apply_patch(&paths::splitter().join(PATCH), &patched)?;
        let mut manifest = files::read_text(&work.join("Cargo.toml"))?;
        manifest.push_str(&format!("\n[patch.crates-io]\n{PATCHED} = {{ path = \"patched\" }}\n"));
        files::write(&work.join("Cargo.toml"), manifest.as_bytes())
    }

    fn build(&self, work: &Path) -> Result<(), String> {
        // The lock file loses the patched crate's checksum here, and nothing else changes.
        let mut build = proc::cargo(&["build", "--offline"]);
        build.args((self.steps == Steps::Bind).then_some("--no-default-features"));
        // Outside of the repository, so that its Cargo settings do not apply.
        build.current_dir(work).env("CARGO_TARGET_DIR", work.join("target")).env_remove("RUSTFLAGS");
        build.env("CARGO_PROFILE_DEV_OPT_LEVEL", "0");
        // At low priority, it gets the core that is idle while the page's last crate compiles.
        let finished = proc::compile(proc::with_niceness(build, 5), "compiling the page's binder", |_| {})?;
        if finished.ok {
            return Ok(());
        }
        let log = self.cache.join("build").join(format!("{}.log", self.id()));
        // The log is a help, not the message; where it cannot be written the message stands alone.
        let _ = fs::write(&log, &finished.text);
        let reason = finished.text.lines().find(|line| line.starts_with("error")).unwrap_or("error: no reason given");
        Err(format!("building the page's binder failed ({reason}); see {}", log.display()))
    }
}

/// The manifest of a package from the registry, in what `cargo metadata` prints.
fn manifest_of(metadata: &str, package: &str) -> Option<PathBuf> {
    let paths = metadata.split("\"manifest_path\":\"").skip(1).filter_map(|rest| rest.split('"').next());
    // JSON doubles what separates the parts of a path on Windows.
    let mut paths = paths.map(|path| PathBuf::from(path.replace("\\\\", "\\")));
    paths.find(|path| {
        let folder = path.parent().and_then(Path::file_name).map(|name| name.to_string_lossy().into_owned());
        folder.and_then(|name| name.strip_prefix(package)?.strip_prefix('-').map(str::to_owned)).is_some()
    })
}

/// Applies a unified diff to the files in a folder. Either may have CRLF line endings.
fn apply_patch(patch: &Path, folder: &Path) -> Result<(), String> {
    let mut git = proc::command("git");
    // Inside a repository, git would read the paths relative to its root.
    git.current_dir(folder).env("GIT_CEILING_DIRECTORIES", folder.parent().unwrap_or(folder));
    git.args(["apply", "--ignore-whitespace"]).arg(patch);
    proc::show(git, &format!("applying {}", files::name(patch)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_patch_applies_once_inside_another_repository() {
        let folder = paths::target().join("tmp/patch");
        let (patch, source) = (folder.join("a.patch"), folder.join("source"));
        files::write(&patch, b"Why.\n\n--- a/source\n+++ b/source\n@@ -1,2 +1,2 @@\n a\n-b\n+c\n").unwrap();
        for text in ["a\nb\n", "a\r\nb\r\n"] {
            files::write(&source, text.as_bytes()).unwrap();
            apply_patch(&patch, &folder).unwrap();
            assert!(files::read_text(&source).unwrap().lines().eq(["a", "c"]));
        }
        assert_eq!(apply_patch(&patch, &folder), Err("applying a.patch failed".into()));
    }

    #[test]
    fn metadata_says_where_a_crate_lies() {
        let text = r#"{"name":"wasm_split","manifest_path":"/a/wasm_split-0.1.0/Cargo.toml"},
            {"manifest_path":"/c/wasm_split_cli_support-0.2.4/Cargo.toml","x":"y"}"#;
        let place = PathBuf::from("/c/wasm_split_cli_support-0.2.4/Cargo.toml");
        assert_eq!(manifest_of(text, PATCHED), Some(place));
        assert_eq!(manifest_of(text, "wasm"), None);
    }

    #[test]
    fn the_binder_and_the_page_use_one_wasm_bindgen() {
        let version = |lock: &Path, package: &str| {
            let text = fs::read_to_string(lock).expect("a lock file");
            locked_version(&text, package).expect("the package is locked")
        };
        let page = version(&paths::root().join("Cargo.lock"), "wasm-bindgen");
        assert_eq!(page, version(&paths::splitter().join("Cargo.lock"), "wasm-bindgen-cli-support"));
    }
}
