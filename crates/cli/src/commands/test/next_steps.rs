//! The commands that a test suggests. Each works as printed, in the folder where the test ran.

use std::env;
use std::path::Path;
use std::sync::LazyLock;

use histories::Model;
use maelstrom::Test;

use crate::commands::open::page;
use crate::output::shell_quote;

/// Quotes a path so that it cannot be taken for a flag.
fn quote_path(path: &Path) -> String {
    let path = path.to_string_lossy();
    shell_quote(&if path.starts_with('-') { format!("./{path}") } else { path.into_owned() })
}

/// Returns the command that shows a test in the page, if the page is installed.
pub fn open(folder: &Path) -> Option<String> {
    static HAS_PAGE: LazyLock<bool> = LazyLock::new(|| page::find(None).is_ok());
    HAS_PAGE.then(|| format!("netsplit open {}", quote_path(folder)))
}

/// Returns the command that checks a test's history again.
pub fn check_history(test: &Test, folder: &Path) -> String {
    let history = quote_path(&folder.join("history.jsonl"));
    let mut command = format!("netsplit check-history {history} --model {}", test.workload.name());
    if matches!(test.workload.model(), Model::Checker(checker) if checker.has_transactions()) {
        let levels: Vec<&str> = test.isolation.iter().map(|level| level.name()).collect();
        command += &format!(" --consistency-models {}", levels.join(","));
    }
    command
}

/// Returns the running command, changed to run once with this test's seed.
pub fn repeat(test: &Test) -> String {
    let mut words = vec![format!("netsplit test --seed {}", test.seed)];
    let all = env::args_os().skip(1).map(|argument| argument.to_string_lossy().into_owned());
    let (mut arguments, mut is_for_node) = (all.skip_while(|argument| argument != "test").skip(1), false);
    while let Some(argument) = arguments.next() {
        is_for_node |= argument == "--";
        if is_for_node || !matches!(argument.split('=').next(), Some("--seed" | "--test-count")) {
            words.push(shell_quote(&argument));
        } else if !argument.contains('=') {
            arguments.next();
        }
    }
    words.join(" ")
}
