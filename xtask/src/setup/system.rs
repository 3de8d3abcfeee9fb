//! Installs system packages with apt-get, and only with the user's consent.

use std::process::Command;
use std::sync::atomic::{AtomicBool, Ordering};

use super::on_path;
use crate::proc;

/// The command-line flag that gives consent.
pub const FLAG: &str = "--install-system-packages";

static ALLOWED: AtomicBool = AtomicBool::new(false);

pub fn allow() {
    ALLOWED.store(true, Ordering::Relaxed);
}

/// Whether the user has consented, and this system has apt-get.
pub fn may_install() -> bool {
    ALLOWED.load(Ordering::Relaxed) && on_path(&["apt-get"]).is_some()
}

/// Tries to install Debian packages. Without consent it does nothing. Callers look for the program afterwards.
pub fn install(packages: &[&str]) {
    if !may_install() {
        return;
    }
    let names = packages.join(" ");
    println!("setup: installing {names} with apt-get");
    let install = || apt_get(&[&["install", "-y", "--no-install-recommends"], packages].concat());
    if let Err(message) = install().or_else(|_| apt_get(&["update"]).and_then(|()| install())) {
        println!("setup: {message}; going on without {names}");
    }
}

fn apt_get(args: &[&str]) -> Result<(), String> {
    // sudo clears the environment, so `env` sets it.
    let launcher: &[&str] = if is_root() { &["env"] } else { &["sudo", "env"] };
    let mut apt = Command::new(launcher[0]);
    apt.args(&launcher[1..]);
    apt.args(["DEBIAN_FRONTEND=noninteractive", "apt-get", "-o", "DPkg::Lock::Timeout=120"]).args(args);
    proc::show(apt, "apt-get")
}

fn is_root() -> bool {
    let mut id = Command::new("id");
    id.arg("-u");
    proc::quiet(id).is_some_and(|user| user == "0")
}
