//! Builds the JavaScript interpreter that runs users' scripts, from the npm package `quickjs-wasi`.

use std::path::PathBuf;
use std::sync::OnceLock;

use crate::hash::Fnv;
use crate::{files, paths, proc, setup};

/// The module's name in `target/`, where native programs find it, and in `dist/`.
pub const FILE_NAME: &str = "sandbox.wasm";

/// Builds the module unless it is up to date, and returns its path.
pub fn build() -> Result<PathBuf, String> {
    // The page and the native tests may ask at the same time.
    static BUILT: OnceLock<Result<PathBuf, String>> = OnceLock::new();
    BUILT.get_or_init(build_if_stale).clone()
}

fn build_if_stale() -> Result<PathBuf, String> {
    setup::node_packages()?;
    let _lock = files::lock(&paths::target().join("sandbox.lock"))?;
    let (module, stamp) = (paths::target().join(FILE_NAME), paths::target().join("sandbox.stamp"));
    let inputs = Fnv::new()
        .tree(&paths::root().join("xtask/src/sandbox"))?
        .tree(&paths::root().join("package-lock.json"))?
        .hex();
    if !module.is_file() || files::read_text(&stamp).ok() != Some(inputs.clone()) {
        files::write(&stamp, b"")?;
        let mut node = proc::command("node");
        node.arg("xtask/src/sandbox/build.mjs").arg(&module);
        proc::show(node, "building the script sandbox")?;
        files::write(&stamp, inputs.as_bytes())?;
    }
    Ok(module)
}
