//! No command loses a file: `docs/FILES.md`. `e2e/written-files.spec.mjs` has the same table for the npm package.

use std::collections::BTreeMap;
use std::fs;
use std::os::unix::fs::{PermissionsExt, symlink};
use std::path::{Path, PathBuf};
use std::process::Command;

use resvg::tiny_skia::Pixmap;

use crate::calls::{empty_folder, finish};

const STORY: &str = "raft: A, B, C\ncrash A\n";
const EDITED_STORY: &str = "raft: A, B, C\ncrash B\n";

/// Every way to write a file, each with the file that it writes. `netsplit test` only ever creates a new folder.
const WRITES: &[(&str, &str)] = &[
    ("render a.netsplit -o out.svg", "out.svg"),
    ("render a.netsplit -o out", "out"),
    ("render a.netsplit -o out.netsplit.svg", "out.netsplit.svg"),
    ("render a.netsplit --animate -o out.svg", "out.svg"),
    ("render a.netsplit --scale 1 -o out.png", "out.png"),
    ("render a.netsplit --frames 0s..1s@1 -o out.gif", "out.gif"),
    ("render a.netsplit --at 2s --lens log --json -o out.json", "out.json"),
    ("render a.netsplit --frames 0s..1s@2 -o .", "0001.svg"),
    ("render a.netsplit --frames 0s..1s@2 --format png --scale 1 -o .", "0001.png"),
    ("render a.netsplit --frames 0s..1s@2 --lens log --json -o .", "0001.json"),
];

/// A folder with the story `a.netsplit`.
struct Folder(PathBuf);

impl Folder {
    fn new(name: &str) -> Self {
        let folder = Self(empty_folder(&format!("files-{name}")));
        folder.write("a.netsplit", STORY);
        folder
    }

    fn path(&self, name: &str) -> PathBuf {
        self.0.join(name)
    }

    fn write(&self, name: &str, contents: impl AsRef<[u8]>) {
        fs::write(self.path(name), contents).unwrap();
    }

    fn read(&self, name: &str) -> String {
        fs::read_to_string(self.path(name)).unwrap()
    }

    fn snapshot(&self) -> BTreeMap<PathBuf, Vec<u8>> {
        let paths = fs::read_dir(&self.0).unwrap().map(|entry| entry.unwrap().path());
        paths.map(|path| (path.clone(), fs::read(path).unwrap())).collect()
    }

    /// The exit code and stderr of a call, after some commands of the shell.
    fn call_after(&self, prelude: &str, line: &str) -> (i32, String) {
        let script = format!("{prelude} exec \"$0\" {line}");
        let mut shell = Command::new("sh");
        let (code, _, err) = finish(shell.args(["-c", &script, env!("CARGO_BIN_EXE_netsplit")]).current_dir(&self.0));
        (code, err)
    }

    fn succeeds(&self, line: &str) {
        let (code, err) = self.call_after("", line);
        assert_eq!(code, 0, "{line}: {err}");
    }

    /// The call fails with this message, and changes no file.
    fn refuses(&self, line: &str, message: &str) {
        let before = self.snapshot();
        let (code, err) = self.call_after("", line);
        assert!(code == 2 && err.contains(message), "{line}: {code} {err}");
        assert!(self.snapshot() == before, "{line}");
    }
}

#[test]
fn an_input_is_never_replaced() {
    for (line, output) in WRITES {
        let folder = Folder::new("input");
        fs::hard_link(folder.path("a.netsplit"), folder.path(output)).unwrap();
        folder.refuses(&format!("{line} --force"), "is the input");
        folder.refuses(&format!("{} --force < a.netsplit", line.replace("a.netsplit", "-")), "is the input");
    }

    let folder = Folder::new("options");
    folder.write("input", "[]");
    for option in ["own-system --system", "own-node --script", "paxos --commands"] {
        folder.refuses(&format!("render {option} input --at 1s -o input --force"), "is the input");
    }
}

#[test]
fn the_file_of_a_stranger_is_replaced_only_by_force() {
    for (line, output) in WRITES {
        let folder = Folder::new("stranger");
        folder.write(output, "<svg xmlns=\"http://www.w3.org/2000/svg\"/>");
        folder.refuses(line, "add --force");

        folder.succeeds(&format!("{line} --force"));
        assert!(fs::read(folder.path(output)).unwrap().len() > 100, "{line}");
    }
}

#[test]
fn a_file_of_the_same_format_from_another_program_is_refused() {
    let folder = Folder::new("same-format");
    let mut gif = gif::Encoder::new(Vec::new(), 1, 1, &[0; 6]).unwrap();
    gif.write_frame(&gif::Frame::from_indexed_pixels(1, 1, [0], None)).unwrap();
    folder.write("clip.gif", gif.into_inner().unwrap());
    folder.write("photo.png", Pixmap::new(1, 1).unwrap().encode_png().unwrap());
    folder.write("message.json", r#"{"blocks":[{"type":"divider"}]}"#);
    folder.succeeds("render a.netsplit --animate > figure");
    folder.write("poster.svg", format!("<svg xmlns=\"http://www.w3.org/2000/svg\">{}</svg>", folder.read("figure")));

    for options in [
        "--scale 1 -o photo.png",
        "--frames 0s..1s@1 -o clip.gif",
        "--at 2s --lens log --json -o message.json",
        "--animate -o poster.svg",
    ] {
        folder.refuses(&format!("render a.netsplit {options}"), "is not an earlier output");
    }
}

#[test]
fn an_edited_picture_is_refused_although_it_still_has_its_stamp() {
    let folder = Folder::new("edited");
    for (options, name) in [("--scale 1", "out.png"), ("--frames 0s..1s@1", "out.gif")] {
        let line = format!("render a.netsplit {options} -o {name}");
        folder.succeeds(&line);
        let mut bytes = fs::read(folder.path(name)).unwrap();
        bytes[100] ^= 1;
        folder.write(name, bytes);
        folder.refuses(&line, "or was edited");
    }
}

#[test]
fn an_earlier_output_is_replaced_also_with_other_line_ends() {
    for (line, output) in WRITES {
        let folder = Folder::new("own");
        folder.succeeds(line);
        if let Ok(text) = fs::read_to_string(folder.path(output)) {
            folder.write(output, text.replace('\n', "\r\n"));
        }

        let before = fs::read(folder.path(output)).unwrap();
        folder.write("a.netsplit", "raft: D, E, F, G\ncrash D\n");
        folder.succeeds(line);
        assert!(fs::read(folder.path(output)).unwrap() != before, "{line}");
    }
}

#[test]
fn a_write_that_fails_halfway_leaves_the_old_file() {
    for (line, _) in WRITES {
        let folder = Folder::new("full");
        folder.succeeds(line);
        let before = folder.snapshot();

        // A file may have one block of 512 bytes.
        let (code, err) = folder.call_after("trap '' XFSZ; ulimit -f 1;", line);
        assert!(code == 2 && err.contains("too large"), "{line}: {err}");
        assert!(folder.snapshot() == before, "{line}");
    }
}

#[test]
fn a_figure_keeps_its_source() {
    let folder = Folder::new("figure");
    folder.write("other.netsplit", EDITED_STORY);
    folder.succeeds("render a.netsplit -o a.netsplit.svg");
    assert!(folder.read("a.netsplit.svg").contains("crash A"));
    folder.refuses("render other.netsplit -o a.netsplit.svg", "another source");
    folder.refuses("render - -o a.netsplit.svg < other.netsplit", "another source");

    // The page saves a figure without a stamp.
    folder.succeeds("render other.netsplit --animate > a.netsplit.svg");
    folder.refuses("render a.netsplit -o a.netsplit.svg", "another source");
    folder.succeeds("render - --theme dark -o a.netsplit.svg < other.netsplit");

    folder.succeeds("render a.netsplit --animate -o plain.svg");
    folder.refuses("render a.netsplit -o plain.svg", "which a still SVG would lose");
    folder.write("plain.svg", folder.read("plain.svg").replace("crash A", "crash C"));
    folder.refuses("render a.netsplit --animate -o plain.svg", "another source");
}

#[test]
fn an_ending_that_does_not_fit_is_refused() {
    let folder = Folder::new("ending");
    let mistakes = [
        ("--animate -o b.netsplit", "end the name in .netsplit.svg"),
        ("-o notes.md", "end the name in .svg"),
        ("-o x.pdf --force", "end the name in .svg"),
        ("--format png -o x.svg", "end the name in .png"),
        ("--at 1s --lens log --json -o x.png", "end the name in .json"),
        ("--step 1 -o x.netsplit.svg", "without .netsplit"),
        ("--scale 2 -o x.netsplit.svg", "--scale"),
        ("--frames 0s..1s@2 -o x.png", "--frames writes a folder"),
    ];
    for (options, message) in mistakes {
        folder.refuses(&format!("render a.netsplit {options}"), message);
    }
}

#[test]
fn a_clip_replaces_and_removes_only_its_own_frames() {
    let folder = Folder::new("frames");
    folder.succeeds("render paxos --frames 0s..1s@4 -o .");
    folder.write("0003.svg", folder.read("0003.svg").replace("<title>", "<title>Mine: "));
    folder.refuses("render paxos --frames 0s..1s@4 -o .", "0003.svg is not a frame");

    folder.succeeds("render paxos --frames 0s..1s@2 -o .");
    assert_eq!(["0001.svg", "0002.svg", "0003.svg"].map(|name| folder.path(name).exists()), [true, false, true]);
}

#[test]
fn links_permissions_and_devices_stay_as_they_are() {
    let folder = Folder::new("links");
    let mode_of = |path: &Path| fs::metadata(path).unwrap().permissions().mode() & 0o777;
    folder.succeeds("render a.netsplit -o target.svg");
    assert_eq!(mode_of(&folder.path("target.svg")), mode_of(&folder.path("a.netsplit")));

    fs::set_permissions(folder.path("target.svg"), fs::Permissions::from_mode(0o600)).unwrap();
    symlink("target.svg", folder.path("link.svg")).unwrap();
    folder.succeeds("render a.netsplit --theme dark -o link.svg");
    assert!(folder.path("link.svg").is_symlink() && folder.read("target.svg").contains("netsplit-dark"));
    assert_eq!(mode_of(&folder.path("target.svg")), 0o600);

    folder.succeeds("render a.netsplit -o /dev/stdout");
}
