//! The folder that keeps the files of one test.

use std::fs::{self, File};
use std::io::{self, BufWriter, ErrorKind, Write};
use std::path::{Path, PathBuf};

use serde_json::Value;

use crate::exit::Failure;

/// The file name of the HTML report.
pub const REPORT: &str = "report.html";

/// The size at which a log ends, so that a flooding node cannot fill the disk.
const LOG_BYTES_MAX: usize = 64 << 20;

/// A file of lines with a limited size. It keeps its first error for [`Log::flush`].
pub struct Log {
    file: BufWriter<File>,
    bytes: usize,
    error: Option<io::Error>,
}

impl Log {
    fn create(path: &Path) -> Result<Self, Failure> {
        let file = File::create(path).map_err(|error| cannot_write(path, &error))?;
        Ok(Self { file: BufWriter::new(file), bytes: 0, error: None })
    }

    /// Returns whether further lines are dropped.
    pub const fn is_full(&self) -> bool {
        self.bytes >= LOG_BYTES_MAX
    }

    pub fn write_line(&mut self, line: &str) {
        if !self.is_full() && self.error.is_none() {
            self.bytes += line.len() + 1;
            let note = if self.is_full() { "\"the log ends here, at its limit of 64 MiB\"\n" } else { "" };
            self.error = write!(self.file, "{line}\n{note}").err();
        }
    }

    pub fn flush(&mut self) -> io::Result<()> {
        self.error.take().map_or_else(|| self.file.flush(), Err)
    }
}

pub struct Store {
    folder: PathBuf,
    /// Every message that arrived or was lost.
    pub messages: Log,
}

fn cannot_write(path: &Path, error: &io::Error) -> Failure {
    Failure::input(format!("--store: cannot write {}: {error}", path.display()))
}

impl Store {
    /// Creates the first of `WORKLOAD-1`, `WORKLOAD-2`, … that does not exist in `root`.
    pub fn create(root: &Path, workload: &str) -> Result<Self, Failure> {
        fs::create_dir_all(root).map_err(|error| cannot_write(root, &error))?;
        let mut number = 1;
        loop {
            let folder = root.join(format!("{workload}-{number}"));
            match fs::create_dir(&folder) {
                Ok(()) => return Ok(Self { messages: Log::create(&folder.join("messages.jsonl"))?, folder }),
                Err(error) if error.kind() == ErrorKind::AlreadyExists => number += 1,
                Err(error) => return Err(cannot_write(&folder, &error)),
            }
        }
    }

    pub fn folder(&self) -> &Path {
        &self.folder
    }

    /// Creates the file for a node's stderr.
    pub fn node_log(&self, node: &str) -> Result<Log, Failure> {
        Log::create(&self.node_log_path(node))
    }

    pub fn node_log_path(&self, node: &str) -> PathBuf {
        self.folder.join(format!("{node}.log"))
    }

    /// Writes the history, the result and the report.
    pub fn finish(&mut self, history: &str, result: &Value, report: &str) -> Result<(), Failure> {
        for (name, text) in [("history.jsonl", history), ("result.json", &format!("{result:#}\n")), (REPORT, report)] {
            let path = self.folder.join(name);
            fs::write(&path, text).map_err(|error| cannot_write(&path, &error))?;
        }
        self.messages.flush().map_err(|error| cannot_write(&self.folder.join("messages.jsonl"), &error))
    }

    /// Removes the folder of a test that could not start.
    pub fn discard(&self) {
        // The error that prevented the start is the one to report.
        let _ = fs::remove_dir_all(&self.folder);
    }
}
