//! Reads a lab's stored files without the catalog, which would link every family.

use std::path::{Path, PathBuf};

use lab::{Entry, InputError};
use serde::de::DeserializeOwned;
use serde_json::Value;
use session::{Catalog, Code, Family, LabListing, Run};

/// Reads a run of one lab from JSON.
pub fn read_run(entry: &'static Entry, json: &Value) -> Result<Run, InputError> {
    // A catalog is static data, so this leaks a few bytes.
    let code = Box::leak(Box::new(Code::Here(entry)));
    let listing = LabListing { card: entry.info.card(), family: &Family { id: "", question: "" }, code };
    Run::from_json(&Catalog { labs: vec![listing].leak(), tours: &[] }, json)
}

/// The JSON files of a folder, sorted by name. A missing folder has none.
pub(crate) fn json_files(folder: &Path) -> Vec<PathBuf> {
    let entries = std::fs::read_dir(folder).into_iter().flatten();
    let mut files: Vec<PathBuf> = entries.map(|entry| entry.expect("a readable folder").path()).collect();
    files.retain(|path| path.extension().is_some_and(|extension| extension == "json"));
    files.sort();
    files
}

pub(crate) fn read_text(path: &Path) -> Result<String, String> {
    std::fs::read_to_string(path).map_err(|error| error.to_string())
}

pub(crate) fn read_json<T: DeserializeOwned>(path: &Path) -> Result<T, String> {
    serde_json::from_str(&read_text(path)?).map_err(|error| error.to_string())
}
