//! The file around an animation: its source, its words, its limits and its errors.

use std::collections::BTreeSet;

use figures::animation::{self, BYTES_MAX, Options, Storyboard, is_svg, source_of};
use figures::still::Still;
use roxmltree::Document;
use session::Run;
use view::Theme;

use super::{OUTAGE, metadata, storyboard, svg_of};

const SHORT: &str = "raft: A, B, C\nelect A: A leads.\n";

fn svg(text: &str) -> String {
    svg_of(&storyboard(text), text)
}

fn run(json: &serde_json::Value) -> Run {
    Run::from_json(catalog::catalog(), json).unwrap()
}

#[test]
fn a_file_gives_its_source_back_and_is_drawn_again_byte_for_byte() {
    let first = svg(OUTAGE);
    let source = source_of(&first).unwrap();
    assert_eq!(source, OUTAGE);
    assert_eq!(svg(&source), first);
    assert_eq!(svg(&OUTAGE.replace('\n', "\r\n")), first);
}

#[test]
fn a_five_node_story_of_twenty_seconds_is_small() {
    let svg = svg(OUTAGE);
    let duration_ms = metadata(&svg)["duration_ms"].as_u64().unwrap() as usize;
    let in_twenty_seconds = |bytes: usize| bytes * 20_000 / duration_ms;
    assert!(in_twenty_seconds(svg.len()) <= 150_000, "{} bytes in {duration_ms} ms", svg.len());

    let compressed = miniz_oxide::deflate::compress_to_vec(svg.as_bytes(), 6).len();
    assert!(in_twenty_seconds(compressed) <= 30_000, "{compressed} bytes in {duration_ms} ms");
}

#[test]
fn markup_in_names_and_captions_stays_text() {
    let caption = "</text><script>alert(1)</script> & ]]> \"更新\"";
    let text = format!("raft: \"<b>A\", B, C\nelect B: {caption}\n# \u{fffe} </netsplit>\n");
    let svg = svg(&text);

    let document = Document::parse(&svg).unwrap();
    let tags: BTreeSet<_> = document.descendants().map(|node| node.tag_name().name()).collect();
    let allowed = " animate animateMotion desc g metadata netsplit path rect set style svg text title";
    assert_eq!(tags, allowed.split(' ').collect());
    assert_eq!(metadata(&svg)["captions"][0]["text"], caption);
    assert_eq!(source_of(&svg).unwrap(), text);
    assert!(!svg.contains("href") && !svg.contains("url("));
}

#[test]
fn the_description_tells_the_story_with_the_authors_names() {
    let svg = svg(OUTAGE);
    let document = Document::parse(&svg).unwrap();
    let description = document.descendants().find(|node| node.has_tag_name("desc")).unwrap().text().unwrap();
    assert!(description.starts_with("Tokyo leads. Its region goes dark. It still takes writes"), "{description}");
    assert!(description.contains("Tokyo, follower") && !description.contains("n3"), "{description}");
}

#[test]
fn only_the_automatic_theme_follows_the_reader() {
    let storyboard = storyboard(SHORT);
    for (theme, name) in [(None, "auto"), (Some(Theme::Light), "light"), (Some(Theme::Dark), "dark")] {
        let svg = animation::draw(&storyboard, SHORT, Options { theme, ..Options::default() }).unwrap().svg;
        let metadata = metadata(&svg);
        assert_eq!(metadata["theme"], name);
        assert_eq!(svg.contains("prefers-color-scheme"), theme.is_none());

        let [light, dark] = [0, 1].map(|index| metadata["colors"]["ground"][index].as_str().unwrap());
        assert!(svg.contains(&format!(" fill=\"{light}\"")));
        assert_eq!(svg.contains(&format!("ground{{fill:{dark}}}")), name != "light");
    }
}

#[test]
fn a_violation_is_written_below_the_picture_from_its_moment_on() {
    let text = "raft-log: Oslo, Paris, Tokyo\nvariant stale-leader-reads\nelect Oslo\nwrite x=1 to Oslo\nisolate Oslo\n\
                wait for new leader\nwrite x=2 to leader\nread x from Oslo: From memory.\nwait 2s";
    let svg = svg(text);
    let metadata = metadata(&svg);
    let captions = metadata["captions"].as_array().unwrap();

    let first = captions.iter().position(|caption| caption["alert"] != "").unwrap();
    assert!(first > 0 && captions[first]["text"] == "From memory.", "{captions:?}");
    assert_eq!(captions.last().unwrap()["alert"], captions[first]["alert"]);
    assert!(svg.rsplit_once("class=\"captions\"").unwrap().1.contains("<text class=\"fill-fault\""));
}

#[test]
fn a_story_opens_with_the_state_before_its_first_line() {
    let shot = &storyboard("hash-ring: a, b, c\ncrash b\n").shots[0];
    let mut session = shot.end.play().unwrap();
    let is_b_up = [shot.times_us[0], shot.end.time_us].map(|time_us| {
        session.seek(time_us);
        session.stage().nodes[1].condition == view::Condition::Up
    });
    assert_eq!(is_b_up, [true, false]);
}

#[test]
fn a_false_claim_is_listed() {
    let failures = &metadata(&svg("raft: A, B, C\nelect A\nexpect B is leader\n"))["failures"];
    assert_eq!((failures.as_array().unwrap().len(), failures[0]["line"].as_u64()), (1, Some(3)));
}

#[test]
fn a_range_of_a_run_is_paced_and_has_the_labs_callouts() {
    let still = Still::of_run(run(&serde_json::json!({"lab": "raft-election"})), 600_000);
    let play = |speed| metadata(&svg_of(&Storyboard::of_range(still.clone(), 0..600_000, speed).unwrap(), ""));

    let steady = play(Some(0.1));
    assert_eq!(steady["steps"][0]["moments"], serde_json::json!([[0, 0], [6_000, 600_000]]));

    let paced = play(None);
    assert!(paced["steps"][0]["moments"].as_array().unwrap().len() > 2);
    assert!(paced["captions"].as_array().unwrap().iter().any(|caption| caption["detail"] != ""));
}

#[test]
fn a_story_past_a_limit_is_refused() {
    let still = Still::of_run(run(&serde_json::json!({"lab": "raft-election"})), 5_000_000);
    let error = Storyboard::of_range(still, 0..5_000_000, Some(0.01)).err().unwrap();
    assert_eq!(error.to_string(), "animation: would play for more than 4 minutes; shorten the story, or split it");

    let comment = "#".repeat(BYTES_MAX);
    let error = animation::draw(&storyboard(SHORT), animation::Source::Own(&comment), Options::default()).unwrap_err();
    assert!(error.to_string().starts_with("animation: would be larger than 2 MiB"), "{error}");

    let error = animation::draw(&storyboard(SHORT), SHORT, Options { width: Some(10), ..Options::default() });
    assert_eq!(error.unwrap_err().to_string(), "width: expected a number from 280 to 1600, found 10");
}

#[test]
fn a_damaged_a_foreign_and_a_newer_picture_are_told_apart() {
    let svg = svg(SHORT);
    let cases = [
        (svg[..svg.len() / 2].to_owned(), "the picture is damaged"),
        ("<svg xmlns='http://www.w3.org/2000/svg'><script>x</script></svg>".to_owned(), "the picture carries no story"),
        (svg.replace("\"format\":2", "\"format\":3"), "the picture is from a newer netsplit: it has format 3"),
        (svg.replace("\"format\":2", "\"format\""), "the picture's metadata is damaged"),
        (svg.replace("\"source\"", "\"sauce\""), "the picture's metadata is damaged"),
        (format!("{svg}{}", " ".repeat(BYTES_MAX)), "the picture is larger than 2 MiB"),
    ];
    for (text, message) in cases {
        assert!(is_svg(&text));
        let error = source_of(&text).unwrap_err().to_string();
        assert!(error.starts_with(message), "{error}");
    }
    assert!(!is_svg(SHORT) && !is_svg("<https://svg.example.org/#v1.a>"));
}

#[test]
fn a_picture_that_an_editor_has_saved_still_opens() {
    let svg = svg(SHORT);
    let prolog =
        "\u{feff}<?xml version=\"1.0\"?>\r\n<!DOCTYPE svg PUBLIC \"-//W3C//DTD SVG 1.1//EN\" \"svg11.dtd\">\r\n";
    let prefixed = svg.replace("<netsplit xmlns=", "<n:netsplit xmlns:n=").replace("</netsplit>", "\n  </n:netsplit>");
    for text in [format!("{prolog}{}", svg.replace('\n', "\r\n")), prefixed.replace("\"source\"", "&quot;source&quot;")]
    {
        assert!(is_svg(&text));
        assert_eq!(source_of(&text).unwrap(), SHORT);
    }
}

#[test]
fn a_reformatted_picture_of_format_1_gives_its_source_back() {
    for svg in [
        include_str!("../../../../../fixtures/reformatted/prettier.netsplit.svg"),
        include_str!("../../../../../fixtures/reformatted/elementtree.netsplit.svg"),
    ] {
        for text in [svg.to_owned(), svg.replace('\n', "\r\n"), format!("{svg}\n<!-- A comment -->\n")] {
            assert!(is_svg(&text));
            let source = source_of(&text).unwrap();
            assert_eq!(source, "raft: A, B, C\ncrash A: One server goes down, and the other two carry on.\n");
        }
    }
}

#[test]
fn a_formatter_that_moves_white_space_cannot_change_the_source() {
    let text = "clocks: A, B\n   A -> B: R&D  <1>\u{a0}a\u{3000}b\u{2028}c \\ \n\t# \n";
    let svg = svg(text);
    let (start, end) = (svg.find("{\"format\"").unwrap(), svg.find("</netsplit>").unwrap());

    // Prettier's XML plugin also takes each entity for a word.
    let spaced = svg[start..end].replace('&', " &").replace(';', "; ");
    let wrapped = spaced.split_whitespace().collect::<Vec<_>>().join("\n\t  ");
    assert_eq!(source_of(&format!("{}\n  {wrapped}\n{}", &svg[..start], &svg[end..])).unwrap(), text);
}
