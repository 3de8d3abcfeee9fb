//! Calling the binary in a folder for temporary files.

use std::path::Path;
use std::process::{Command, Stdio};

use serde_json::Value;

/// Exit code, stdout and stderr of a call whose arguments are separated by blanks.
pub fn call(line: &str) -> (i32, String, String) {
    let mut command = Command::new(env!("CARGO_BIN_EXE_netsplit"));
    command.args(line.split_whitespace()).current_dir(env!("CARGO_TARGET_TMPDIR")).stdin(Stdio::null());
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
