//! Pane exports match their golden files and are well-formed, standalone SVG.
//!
//! `UPDATE_EXPECT=1 cargo test -p netsplit-render --test panes` writes the pictures anew; look at each
//! difference, and at the picture, before committing it.

mod blocks;

use std::path::Path;

fn check(name: &str, picture: &str) {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/panes/golden").join(name);
    if std::env::var_os("UPDATE_EXPECT").is_some() {
        std::fs::write(&path, picture).unwrap();
    }
    let golden = std::fs::read_to_string(&path).unwrap_or_default();
    assert_eq!(picture, golden, "{name} differs; see the head of this file");
}

/// An element's name, and its attributes.
type Element = (String, Vec<(String, String)>);

/// The tags and texts of a document, read by the rules of XML as far as a picture needs them; a
/// complaint when it breaks them.
fn parse(text: &str) -> Result<Vec<Element>, String> {
    let mut open: Vec<String> = Vec::new();
    let mut elements = Vec::new();
    let mut rest = text;
    let mut roots = 0;
    while let Some(at) = rest.find('<') {
        plain(&rest[..at], open.is_empty())?;
        rest = &rest[at + 1..];
        let (tag, behind) = rest.split_once('>').ok_or("a tag without an end")?;
        rest = behind;
        if let Some(name) = tag.strip_prefix('/') {
            let wanted = open.pop().ok_or_else(|| format!("</{name}> closes nothing"))?;
            if wanted != name {
                return Err(format!("</{name}> closes <{wanted}>"));
            }
            continue;
        }
        let (tag, closed) = tag.strip_suffix('/').map_or((tag, false), |tag| (tag, true));
        let (name, mut attributes) = tag.split_once(' ').unwrap_or((tag, ""));
        if name.is_empty() || !name.chars().all(char::is_alphanumeric) {
            return Err(format!("<{name}> is no name"));
        }
        let mut read: Vec<(String, String)> = Vec::new();
        while !attributes.trim().is_empty() {
            let (key, behind) = attributes.trim_start().split_once("=\"").ok_or_else(|| format!("<{tag}>"))?;
            let (value, behind) = behind.split_once('"').ok_or_else(|| format!("<{tag}>: an open quote"))?;
            if value.contains('<') || read.iter().any(|(known, _)| known == key) || key.contains(char::is_whitespace) {
                return Err(format!("<{tag}>: {key}"));
            }
            plain(value, false)?;
            read.push((key.to_owned(), value.to_owned()));
            attributes = behind;
        }
        roots += usize::from(open.is_empty());
        elements.push((name.to_owned(), read));
        if !closed {
            open.push(name.to_owned());
        }
    }
    plain(rest, true)?;
    match (open.is_empty(), roots) {
        (true, 1) => Ok(elements),
        _ => Err(format!("{open:?} stay open, {roots} roots")),
    }
}

fn plain(text: &str, outside: bool) -> Result<(), String> {
    if outside && !text.trim().is_empty() {
        return Err(format!("{text:?} stands outside"));
    }
    let odd = |c: char| (c < ' ' && c != '\n') || matches!(c, '\u{fffe}' | '\u{ffff}');
    if text.contains(odd) || text.contains("]]>") {
        return Err(format!("{text:?} has what XML forbids"));
    }
    for entity in text.split('&').skip(1) {
        if !["amp;", "lt;", "gt;"].iter().any(|known| entity.starts_with(known)) {
            return Err(format!("&{entity:.10} is no entity"));
        }
    }
    Ok(())
}

#[test]
fn escaped_text_is_well_formed() {
    let text = netsplit_render::output::svg::Escaped("<script>\"&amp;]]>\u{0}\u{b}\u{ffff}\r\n'</script>");
    assert_eq!(parse(&format!("<text>{text}</text>")).unwrap().len(), 1);
}

#[test]
fn what_is_not_well_formed_is_seen() {
    for text in [
        "",
        "<a>",
        "<a></b>",
        "<a/><b/>",
        "<a x=1/>",
        "<a x=\"1\" x=\"2\"/>",
        "<a>&nbsp;</a>",
        "<a>& </a>",
        "<a>\u{1}</a>",
        "text<a/>",
        "<a>]]></a>",
        "<a b=\"<\"/>",
    ] {
        assert!(parse(text).is_err(), "{text}");
    }
    assert_eq!(parse("<a x=\"1\"><b/>t &lt; u</a>").unwrap().len(), 2);
}
