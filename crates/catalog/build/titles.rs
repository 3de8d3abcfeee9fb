//! Reads a lab's titles from the source of its `LabInfo`, for a build that does not compile the lab.

use std::fs;
use std::path::Path;

/// The `title` and the `family` of a `LabInfo`.
#[derive(Debug, PartialEq, Eq)]
pub struct Titles {
    pub lab: String,
    pub family: String,
}

/// Returns the titles of the lab in this folder. Cargo does not track the file, so that editing a lab that is left out
/// compiles nothing.
pub fn of_lab(dir: &Path) -> Titles {
    let id = dir.file_name().unwrap_or_default().to_string_lossy().replace('_', "-");
    let lab = find(dir, &|info| if field(info, "id")? == id { field(info, "title") } else { None });
    // A lab can inherit this field from a `LabInfo` that it shares with others of its family.
    let family = [dir, &dir.join("..")].into_iter().find_map(|path| find(path, &|info| field(info, "family")));

    match (lab, family) {
        (Some(lab), Some(family)) => Titles { lab, family },
        _ => panic!("{}: no `LabInfo` with the fields `id`, `title` and `family`", dir.display()),
    }
}

/// The first text that `read` finds in the source of a `LabInfo` at or below this path.
fn find(path: &Path, read: &dyn Fn(&str) -> Option<&str>) -> Option<String> {
    if path.is_dir() {
        return fs::read_dir(path).ok()?.flatten().find_map(|entry| find(&entry.path(), read));
    }
    if path.extension()? != "rs" {
        return None;
    }

    let source = fs::read_to_string(path).ok()?;
    source.split("= LabInfo {").skip(1).find_map(read).map(str::to_owned)
}

fn field<'a>(info: &'a str, name: &str) -> Option<&'a str> {
    info.lines().find_map(|line| Some(line.split_once(&format!(" {name}: \""))?.1.split_once('"')?.0))
}
