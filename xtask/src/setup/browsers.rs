//! Finds the browsers that tests drive, and installs them where that is possible and allowed.

use std::path::PathBuf;
use std::sync::OnceLock;

use super::{on_path, system};
use crate::proc;

/// Debian's Chromium without windows. Tests take half as long in it.
const HEADLESS: &str = "chromium-headless-shell";

/// Debian's packages for driving WebKitGTK on a virtual display.
pub const WEBKIT_PACKAGES: [&str; 3] = ["webkit2gtk-driver", "xvfb", "xauth"];

/// The Chromium to drive. Found once per run.
pub fn chromium() -> Result<PathBuf, String> {
    static FOUND: OnceLock<Result<PathBuf, String>> = OnceLock::new();
    FOUND.get_or_init(find_or_install_chromium).clone()
}

fn find_or_install_chromium() -> Result<PathBuf, String> {
    for name in ["NETSPLIT_CHROMIUM", "CHROMIUM"] {
        if let Some(path) = std::env::var_os(name).filter(|value| !value.is_empty()).map(PathBuf::from) {
            return match path.is_file() {
                true => Ok(path),
                false => Err(format!("{name} names {}, which does not exist", path.display())),
            };
        }
    }
    if on_path(&[HEADLESS]).is_none() {
        system::install(&[HEADLESS]);
    }
    if let Some(path) = on_path(&[HEADLESS]).or_else(installed_chromium) {
        return Ok(path);
    }
    println!("setup: downloading Playwright's Chromium into your user cache");
    let mut install = proc::command("node");
    install.args(["node_modules/@playwright/test/cli.js", "install", "chromium"]);
    let tried = proc::show(install, "installing Playwright's Chromium");
    installed_chromium().filter(|_| tried.is_ok()).ok_or(format!(
        "Chromium is missing and could not be downloaded: install Chrome or Chromium, set NETSPLIT_CHROMIUM to one, \
         or run `cargo xtask test {}`; `cargo xtask test fast` needs no browser",
        system::FLAG
    ))
}

fn installed_chromium() -> Option<PathBuf> {
    let usual = [
        "/Applications/Chromium.app/Contents/MacOS/Chromium",
        "/Applications/Google Chrome.app/Contents/MacOS/Google Chrome",
        r"C:\Program Files\Google\Chrome\Application\chrome.exe",
        r"C:\Program Files (x86)\Google\Chrome\Application\chrome.exe",
    ];
    on_path(&["chromium", "chromium-browser", "google-chrome", "google-chrome-stable"])
        .or_else(|| usual.iter().map(PathBuf::from).find(|path| path.is_file()))
        .or_else(playwrights_chromium)
}

fn playwrights_chromium() -> Option<PathBuf> {
    let mut node = proc::command("node");
    node.args(["-e", "console.log(require('@playwright/test').chromium.executablePath())"]);
    proc::quiet(node).map(PathBuf::from).filter(|path| path.is_file())
}

/// The Firefox to drive, if there is one.
pub fn firefox() -> Option<PathBuf> {
    if let Some(path) = std::env::var_os("NETSPLIT_FIREFOX").filter(|value| !value.is_empty()) {
        return (path != "none").then(|| path.into());
    }
    let usual = ["/Applications/Firefox.app/Contents/MacOS/firefox", r"C:\Program Files\Mozilla Firefox\firefox.exe"];
    let installed =
        || on_path(&["firefox-esr", "firefox"]).or_else(|| usual.iter().map(PathBuf::from).find(|path| path.is_file()));
    installed().or_else(|| {
        system::install(&["firefox-esr"]);
        installed()
    })
}

/// Whether WebKitGTK's driver and a virtual display are there.
pub fn has_webkit() -> bool {
    let installed = || ["WebKitWebDriver", "xvfb-run", "xauth"].iter().all(|name| on_path(&[name]).is_some());
    if !installed() {
        system::install(&WEBKIT_PACKAGES);
    }
    installed()
}
