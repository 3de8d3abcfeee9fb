//! Finds the built page for `netsplit open`.

use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::{env, fs};

use crate::exit::Failure;

const VARIABLE: &str = "NETSPLIT_PAGE";

const NOT_FOUND: &str = "the page was not found. Install its npm package, or run `cargo xtask build` in a \
    checkout; docs/INSTALL.md in the repository describes both. Or name its folder or URL with --page or NETSPLIT_PAGE";

/// The location of the page.
pub enum Page {
    /// A URL without a fragment.
    Hosted(String),
    /// A folder with `index.html`.
    Folder(PathBuf),
}

/// The page that `--page` or the environment names, or else the nearest installed one.
pub fn find(option: Option<&str>) -> Result<Page, Failure> {
    if let Some(location) = option {
        return named("--page", location);
    }
    if let Some(location) = env::var_os(VARIABLE).filter(|location| !location.is_empty()) {
        return named(VARIABLE, &location.to_string_lossy());
    }
    let here = env::current_dir().unwrap_or_default();
    let mut nearby =
        here.ancestors().flat_map(|folder| [folder.join("node_modules/netsplit/dist"), folder.join("dist")]);
    nearby.find(|folder| is_page(folder)).or_else(installed_globally).map(Page::Folder).ok_or(Failure::input(NOT_FOUND))
}

/// The folder of the page that [`find`] finds by default, unless that is a hosted one.
pub fn folder() -> Option<PathBuf> {
    if let Ok(Page::Folder(folder)) = find(None) { Some(folder) } else { None }
}

fn named(source: &str, location: &str) -> Result<Page, Failure> {
    if location.starts_with("http://") || location.starts_with("https://") {
        return Ok(Page::Hosted(location.split('#').next().unwrap_or(location).to_owned()));
    }
    let folder = Path::new(location);
    let page = [folder.to_path_buf(), folder.join("dist")].into_iter().find(|folder| is_page(folder));
    page.map(Page::Folder).ok_or_else(|| {
        Failure::Input(format!(
            "{source}: {location} is neither an http(s) URL nor a folder with netsplit's built page"
        ))
    })
}

fn installed_globally() -> Option<PathBuf> {
    let mut npm = Command::new(if cfg!(windows) { "npm.cmd" } else { "npm" });
    let output = npm.args(["root", "--global"]).stdin(Stdio::null()).output().ok()?;
    let folder = Path::new(String::from_utf8(output.stdout).ok()?.trim()).join("netsplit/dist");
    is_page(&folder).then_some(folder)
}

/// Many projects have a `dist` folder with an `index.html`; only netsplit's may be served.
fn is_page(folder: &Path) -> bool {
    let is_netsplit = |script: String| script.contains("netsplit");
    folder.join("index.html").is_file() && fs::read_to_string(folder.join("boot.js")).is_ok_and(is_netsplit)
}
