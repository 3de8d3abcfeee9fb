//! Calling the binary in a folder for temporary files.

use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use serde_json::Value;

/// A call whose arguments are separated by blanks.
pub fn command(line: &str) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_netsplit"));
    command.args(line.split_whitespace()).current_dir(env!("CARGO_TARGET_TMPDIR")).stdin(Stdio::null());
    command
}

/// Exit code, stdout and stderr of such a call.
pub fn call(line: &str) -> (i32, String, String) {
    finish(&mut command(line))
}

/// Exit code, stdout and stderr of a command.
pub fn finish(command: &mut Command) -> (i32, String, String) {
    let (output, text) = (command.output().unwrap(), |bytes| String::from_utf8(bytes).unwrap());
    (output.status.code().unwrap(), text(output.stdout), text(output.stderr))
}

/// What a call with this exit code prints with `--json`.
pub fn data(line: &str, wanted: i32) -> Value {
    let (code, out, err) = call(&format!("{line} --json"));
    assert_eq!((code, out.lines().count(), err.as_str()), (wanted, 1, ""), "{line}");
    serde_json::from_str(&out).unwrap()
}

pub fn refused(line: &str, wanted: &str) {
    let (code, out, err) = call(line);
    assert_eq!((code, out.as_str(), err.lines().count()), (2, "", 1), "{line}: {err}");
    assert!(err.contains(wanted), "{wanted}: {err}");
}

pub fn write(name: &str, contents: &str) {
    std::fs::write(Path::new(env!("CARGO_TARGET_TMPDIR")).join(name), contents).unwrap();
}

/// An empty folder inside the one that calls run in.
pub fn empty_folder(name: &str) -> PathBuf {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(name);
    let _ = std::fs::remove_dir_all(&folder);
    std::fs::create_dir_all(&folder).unwrap();
    folder
}
