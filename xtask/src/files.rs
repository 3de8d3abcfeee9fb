//! Files and folders, with errors that say which one.

use std::fs;
use std::path::{Path, PathBuf};

use walkdir::{DirEntry, WalkDir};

/// Lists a path and everything below it in sorted order, without the entries below it that `skip` matches.
pub fn walk(path: &Path, skip: fn(&Path) -> bool) -> Result<Vec<PathBuf>, String> {
    let entries = WalkDir::new(path).follow_links(true).sort_by_file_name().into_iter();
    let kept = entries.filter_entry(|entry| entry.depth() == 0 || !skip(entry.path()));
    kept.map(|entry| entry.map(DirEntry::into_path).map_err(|error| error.to_string())).collect()
}

/// Lists the files below a folder in sorted order.
pub fn below(dir: &Path) -> Result<Vec<PathBuf>, String> {
    Ok(walk(dir, |_| false)?.into_iter().filter(|path| !path.is_dir()).collect())
}

pub fn name(path: &Path) -> String {
    path.file_name().unwrap_or_default().to_string_lossy().into_owned()
}

pub fn read(path: &Path) -> Result<Vec<u8>, String> {
    fs::read(path).map_err(|error| format!("{} cannot be read: {error}", path.display()))
}

pub fn read_text(path: &Path) -> Result<String, String> {
    String::from_utf8(read(path)?).map_err(|_| format!("{} is not UTF-8", path.display()))
}

pub fn write(path: &Path, content: &[u8]) -> Result<(), String> {
    let cannot = |error| format!("{} cannot be written: {error}", path.display());
    if let Some(dir) = path.parent() {
        fs::create_dir_all(dir).map_err(cannot)?;
    }
    fs::write(path, content).map_err(cannot)
}

/// Waits for an exclusive lock among all processes, and holds it until the result is dropped.
pub fn lock(path: &Path) -> Result<fs::File, String> {
    let acquire = || {
        fs::create_dir_all(path.parent().unwrap_or(path))?;
        let file = fs::File::options().create(true).truncate(false).write(true).open(path)?;
        file.lock().map(|()| file)
    };
    acquire().map_err(|error| format!("{} cannot be locked: {error}", path.display()))
}

pub fn remove_dir(path: &Path) -> Result<(), String> {
    match fs::remove_dir_all(path) {
        Err(error) if error.kind() != std::io::ErrorKind::NotFound => {
            Err(format!("{} cannot be removed: {error}", path.display()))
        }
        _ => Ok(()),
    }
}

pub fn copy_tree(from: &Path, to: &Path) -> Result<(), String> {
    for file in below(from)? {
        let inside = file.strip_prefix(from).map_err(|error| error.to_string())?;
        write(&to.join(inside), &read(&file)?)?;
    }
    Ok(())
}
