//! Reads the author's names for units of work in a lab that only counts them: `enqueue send-email`.

use lab::info::LabInfo;

use super::stems::is_noun;
use crate::story::request::phrases;
use crate::words;

/// The default of a phrase whose argument is a number.
const COUNT_PLACEHOLDER: &str = "#";

/// Rewrites `enqueue a, b` as a count of jobs. If the story has one request with one named job, this also replaces that name with
/// the lab's noun on every line.
pub fn replace(info: &LabInfo, statements: &mut [String]) {
    let Some(noun) = info.scenario.nouns.split('|').find(|noun| !noun.is_empty()) else { return };
    let (mut names, mut requests) = (Vec::new(), 0);
    for statement in &mut *statements {
        let text = statement.clone();
        let Some(&(phrase, list)) = phrases(info, &text).first() else { continue };
        requests += 1;
        let items = words::items(words::skip(list, &[noun]));
        let is_name = |item: &&str| {
            item.starts_with(char::is_alphabetic)
                && !item.contains(' ')
                && words::count(item).is_none()
                && !is_noun(&info.scenario, item)
        };
        if phrase.defaults == [COUNT_PLACEHOLDER] && !items.is_empty() && items.iter().all(is_name) {
            *statement = format!("{}{}", &text[..text.len() - list.len()], view::lens::ring::count(items.len(), noun));
            names.extend(items.into_iter().map(str::to_owned));
        }
    }

    if let ([name], 1) = (&names[..], requests) {
        for statement in statements {
            let words = statement.split(' ').map(|word| if words::unquoted(word) == name { noun } else { word });
            *statement = words.collect::<Vec<_>>().join(" ");
        }
    }
}
