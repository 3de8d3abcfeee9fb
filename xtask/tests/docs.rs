//! Checks the manual against the sources. `e2e/manual.spec.mjs` checks it against the running page.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

fn root() -> PathBuf {
    let package = std::env::var_os("CARGO_MANIFEST_DIR").expect("cargo runs this test");
    Path::new(&package).parent().expect("the package is in the repository").to_path_buf()
}

fn read(path: impl AsRef<Path>) -> String {
    let path = root().join(path);
    fs::read_to_string(&path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

fn entries(folder: impl AsRef<Path>) -> Vec<PathBuf> {
    fs::read_dir(root().join(folder)).unwrap().map(|entry| entry.unwrap().path()).collect()
}

/// The text between the first `start` and the next `end`.
fn between<'a>(text: &'a str, start: &str, end: &str) -> &'a str {
    let found = text.split_once(start).and_then(|(_, rest)| rest.split_once(end));
    found.unwrap_or_else(|| panic!("nothing between `{start}` and `{end}`")).0
}

/// The string literals in some source code that are a single lowercase name.
fn quoted_names(source: &str) -> BTreeSet<&str> {
    let is_name = |text: &&str| {
        text.starts_with(|letter: char| letter.is_ascii_lowercase())
            && text.chars().all(|letter| letter.is_ascii_lowercase() || "-_".contains(letter))
    };
    source.split('"').filter(is_name).collect()
}

/// The code spans in a page's tables.
fn table_terms(page: &str) -> BTreeSet<&str> {
    page.lines().filter(|line| line.starts_with('|')).flat_map(|line| line.split('`').skip(1).step_by(2)).collect()
}

#[track_caller]
fn assert_documented(names: &BTreeSet<&str>, page: &str) {
    let documented = table_terms(page);
    let missing: Vec<_> = names.difference(&documented).collect();
    assert!(missing.is_empty(), "missing from the tables: {missing:?}");
}

#[test]
fn the_readme_lists_every_page() {
    let readme = read("README.md");
    let folders = [("docs", "## Documentation"), ("docs/labs", "## Documentation"), ("docs/guides", "## Guides")];
    for (folder, heading) in folders {
        let table = between(&readme, heading, "\n## ");
        for page in entries(folder).iter().filter(|path| path.extension().is_some_and(|extension| extension == "md")) {
            let link = format!("({folder}/{})", page.file_name().unwrap().display());
            assert!(table.contains(&link), "README.md's table lacks {link}");
        }
    }
}

#[test]
fn the_run_format_has_every_field() {
    let source = read("crates/session/src/run.rs");
    let names = quoted_names(between(&source, "fn to_json_with", "\n    }\n"));
    assert!(names.contains("revision") && names.contains("digest"), "{names:?}");
    assert_documented(&names, between(&read("docs/RUNS.md"), "## Fields", "\n## "));
}

#[test]
fn the_run_format_has_every_command_with_its_fields() {
    let (source, page) = (read("crates/lab/src/commands/read.rs"), read("docs/RUNS.md"));
    let mut names = quoted_names(between(&source, "fn read_stamped", "pub fn parse_duration"));
    // This one is the noun in an error, not a field.
    names.remove("command");
    assert!(names.contains("at_us") && names.contains("drift_ppm") && names.contains("torn"), "{names:?}");
    assert_documented(&names, between(&page, "## Commands", "\n## "));

    let source = read("crates/sim/src/command.rs");
    let kinds = quoted_names(between(&source, "pub const fn name(&self)", "\n    }\n"));
    let example = between(&page, "### Every command once", "\n## ");
    let shown = example.split("\"do\": \"").skip(1).filter_map(|rest| rest.split('"').next()).collect();
    assert_eq!(kinds, shown);
}

#[test]
fn the_page_api_has_every_address_parameter() {
    let (source, boot) = (read("crates/catalog/src/address.rs"), read("assets/boot.js"));
    let mut names = quoted_names(between(&source, "pub fn read(", "\n}\n"));
    for call in ["search).get(\"", "search).has(\""] {
        names.extend(boot.split(call).skip(1).filter_map(|rest| rest.split('"').next()));
    }
    assert!(names.contains("compare") && names.contains("history"), "{names:?}");
    assert_documented(&names, between(&read("docs/PAGE-API.md"), "## The address", "\n## "));
}

#[test]
fn the_engine_version_is_current() {
    let source = read("crates/session/src/run.rs");
    let page = read("docs/RUNS.md");
    assert_eq!(between(&page, "simulator, currently ", "."), between(&source, "ENGINE_VERSION: u64 = ", ";"));
}

#[test]
fn every_raised_revision_is_listed() {
    let mut raised = BTreeMap::new();
    let folders = entries("crates/families").into_iter().flat_map(|family| entries(family.join("src")));
    for folder in folders.filter(|folder| folder.join("expect.json").is_file()) {
        let source = read(folder.join(if folder.join("lab.rs").is_file() { "lab.rs" } else { "lab/mod.rs" }));
        let revision = source.lines().find_map(|line| line.trim().strip_prefix("revision: ")?.strip_suffix(','));
        if let Some(revision) = revision.filter(|&revision| revision != "1") {
            raised.insert(folder.file_name().unwrap().to_string_lossy().replace('_', "-"), revision.to_owned());
        }
    }
    let page = read("docs/COMPATIBILITY.md");
    let (_, table) = page.split_once("## Lab revisions").unwrap();
    let mut listed = BTreeMap::new();
    for row in table.lines().filter(|line| line.contains("| `")) {
        let cells: Vec<_> = row.split('|').map(str::trim).collect();
        listed.extend(cells[2].split(", ").map(|lab| (lab.trim_matches('`').to_owned(), cells[1].to_owned())));
    }
    assert_eq!(listed, raised);
}

/// The Kubernetes recipe of `docs/examples/clusters.md`, run against a mock `kubectl`.
#[cfg(unix)]
mod kubernetes {
    use std::process::{Command, Stdio};

    use super::{between, read};

    /// Shell functions in place of the programs; they log their calls to stderr. The job is running when it is first polled,
    /// and has the conditions `$CONDITIONS` after one `sleep`. A second `sleep` means that the recipe has missed the end.
    const MOCKS: &str = r#"
        kubectl() {
            echo "$1" >&2
            [ "$1" != "$FAILING" ] || return 1
            case $1 in
                get) [ -z "$slept" ] || echo "$CONDITIONS" ;;
                logs) echo shards ;;
            esac
        }
        sleep() { [ -z "$slept" ] || exit 99; slept=1; }
        netsplit() { echo "merged $(cat "$3")"; }
    "#;

    /// Returns the exit code, the output and the `kubectl` commands.
    fn run(conditions: &str, failing_command: &str) -> (Option<i32>, String, String) {
        let guide = read("docs/examples/clusters.md");
        let recipe = between(guide.split_once("**Kubernetes**").unwrap().1, "```sh\n", "```");
        let output = Command::new("sh")
            .args(["-c", &format!("{MOCKS}\n{recipe}")])
            .envs([("CONDITIONS", conditions), ("FAILING", failing_command)])
            .current_dir(scratch(&format!("{conditions}{failing_command}")))
            .stdin(Stdio::null())
            .output()
            .unwrap();
        let stderr = String::from_utf8(output.stderr).unwrap();
        let calls: Vec<_> = stderr.lines().filter(|line| !line.contains(' ')).collect();
        (output.status.code(), String::from_utf8(output.stdout).unwrap(), calls.join(" "))
    }

    fn scratch(name: &str) -> String {
        let folder = format!("{}/kubernetes/{name}", env!("CARGO_TARGET_TMPDIR"));
        std::fs::create_dir_all(&folder).unwrap();
        folder
    }

    #[test]
    fn a_complete_job_is_merged_and_deleted() {
        let expected = (Some(0), "merged shards\n".into(), "create get get logs delete".into());
        assert_eq!(run("SuccessCriteriaMet Complete", ""), expected);
    }

    #[test]
    fn a_failed_job_ends_the_wait_and_is_deleted() {
        assert_eq!(run("FailureTarget Failed", ""), (Some(2), String::new(), "create get get logs delete".into()));
    }

    #[test]
    fn a_job_that_cannot_be_polled_is_deleted() {
        assert_eq!(run("", "get"), (Some(1), String::new(), "create get delete".into()));
    }

    #[test]
    fn an_existing_job_of_that_name_is_left_alone() {
        assert_eq!(run("", "create"), (Some(1), String::new(), "create".into()));
    }
}

#[test]
fn the_lab_guide_quotes_the_template() {
    let without_spaces = |text: &str| text.split_whitespace().collect::<String>();
    let files = [entries("xtask/templates/lab"), entries("xtask/templates/lab/lab")].concat();
    let template = without_spaces(&files.iter().filter(|path| path.is_file()).map(read).collect::<String>());
    let guide = read("docs/WRITING-A-LAB.md");
    let walkthrough = between(&guide, "## Start", "## Several roles");
    let snippets: Vec<&str> = walkthrough.split("```rust").skip(1).map(|rest| between(rest, "\n", "```")).collect();
    assert!(!snippets.is_empty());
    for snippet in snippets {
        assert!(template.contains(&without_spaces(snippet)), "not in the template:\n{snippet}");
    }
}

#[test]
fn the_guide_to_changing_a_lab_quotes_raft() {
    let guide = read("docs/guides/change-a-lab.md");
    let source = read(Path::new("crates").join(between(&guide, "(../../crates/", ")")));
    let line = between(&guide, "```rust\n", "```");
    assert!(source.contains(line), "not in the source: {line}");
}

/// A guide's first section is its first success.
#[test]
fn every_guide_has_a_picture_and_a_short_first_section() {
    const WORDS_MAX: usize = 300;
    for path in entries("docs/guides") {
        let guide = read(&path);
        assert!(guide.contains("](../pictures/"), "{} has no picture", path.display());

        let (second_section, _) = guide.match_indices("\n## ").nth(1).expect("a guide has several sections");
        let words = guide[..second_section].split_whitespace().filter(|word| word.contains(char::is_alphanumeric));
        let count = words.count();
        assert!(count <= WORDS_MAX, "{} takes {count} words to its first success", path.display());
    }
}
