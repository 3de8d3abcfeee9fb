//! Generates `docs/SYNONYMS.md`.

use lab::info::LabInfo;

use super::{assert_current, code_list};

const INTRODUCTION: &str = "# Synonyms

Each of these phrases means exactly one line of [the grammar](SCENARIOS.md#grammar). `Oslo goes offline for 5s` is `isolate Oslo for 5s`.
A synonym applies only where the lab cannot read the words as they stand.

In a phrase, `|` separates alternatives, and `[ ]` marks an optional word. An uppercase word stands for your own:

| Word | Stands for |
| --- | --- |
| `A`, `B` | One name |
| `NODES`, `OTHERS` | A list of nodes, or a group |
| `KEY`, `VALUE`, `NAME` | One word, or a text in quotes |
| `NUMBER`, `PERCENT`, `TIME` | `3`, `10%`, `200ms` |
| `REQUEST` | `write`, `read` or `request` |
| `LINKS`, `SETTING`, `CLAIM`, `TEXT`, `MORE` | Any words that fit the meaning |
";

const OF_LABS: &str = "
## Words of particular labs

The words of each group mean the same. A verb also has its third person, as in `Ann pays 50`.

| Lab | Actions | Claims, events and states |
| --- | --- | --- |
";

/// Phrases as code, for a table's cell.
fn cell<'a>(phrases: impl IntoIterator<Item = &'a str>) -> String {
    phrases.into_iter().map(|phrase| format!("`{}`", phrase.replace('|', "\\|"))).collect::<Vec<_>>().join(" · ")
}

/// The cells of a lab that has any synonyms.
fn cells(info: &LabInfo) -> Option<String> {
    let scenario = &info.scenario;
    let with_synonyms = |mut groups: Vec<&'static str>| {
        groups.retain(|words| words.contains('|'));
        groups.dedup();
        cell(groups)
    };
    let verbs = scenario.phrases.iter().filter(|it| it.op.is_empty() || info.ops.iter().any(|op| op.id == it.op));
    let actions =
        with_synonyms(verbs.map(|it| it.verbs).chain(scenario.lines.iter().map(|(words, _)| *words)).collect());
    let claims = with_synonyms(
        [scenario.claims, scenario.events, scenario.states].concat().iter().map(|(words, _)| *words).collect(),
    );
    (!actions.is_empty() || !claims.is_empty()).then(|| format!("{actions} | {claims}"))
}

#[test]
fn the_list_of_synonyms_is_current() {
    let mut parts = vec![INTRODUCTION.to_owned()];
    for (heading, table) in scenario::SYNONYMS {
        parts.push(format!("\n## {heading}\n\n| Phrases | Meaning |\n| --- | --- |\n"));
        for &(meaning, patterns) in table {
            parts.push(format!("| {} | {} |\n", cell(patterns.iter().copied()), cell([meaning])));
        }
    }
    parts.push(OF_LABS.to_owned());

    // Labs with the same words share a row.
    let mut rows: Vec<(Vec<&str>, String)> = Vec::new();
    for info in catalog::catalog().iter().map(|lab| lab.entry().unwrap().info) {
        let Some(cells) = cells(info) else { continue };
        match rows.iter_mut().find(|(_, known)| *known == cells) {
            Some((labs, _)) => labs.push(info.id),
            None => rows.push((vec![info.id], cells)),
        }
    }
    parts.extend(rows.into_iter().map(|(labs, cells)| format!("| {} | {cells} |\n", code_list(labs.into_iter()))));
    assert_current("docs/SYNONYMS.md", &parts.concat());
}
