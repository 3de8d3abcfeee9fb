//! A scenario as a GIF, and its words in the output of other commands.

use std::fs::File;

use crate::calls::{call, empty_folder, refused, write};

/// The frames of a GIF: the time for which each is shown, in hundredths of a second, and whether it changes the bottom strip.
fn frames(file: File) -> Vec<(u16, bool)> {
    let frame = |frame: gif::Frame<'_>| {
        let strip = &frame.buffer[frame.buffer.len() - 40 * usize::from(frame.width)..];
        (frame.delay, strip.iter().any(|&index| Some(index) != frame.transparent))
    };
    gif::Decoder::new(file).unwrap().into_iter().map(|read| frame(read.unwrap())).collect()
}

#[test]
fn a_gif_plays_each_step_with_its_caption() {
    let folder = empty_folder("story-gif");
    write("story-gif/a.netsplit", "raft: A, B, C\nsay: Three servers.\nwait 10ms: They start.\nsay: The end.\n");
    let render = |options: &str| {
        let said = call(&format!("render story-gif/a.netsplit {options} -o story-gif/a.gif"));
        assert_eq!(said, (0, String::new(), String::new()));
        frames(File::open(folder.join("a.gif")).unwrap())
    };

    let whole = render("");
    assert_eq!(whole.iter().filter(|(_, has_new_caption)| *has_new_caption).count(), 3);
    assert!(whole.len() > 10 && whole.last().unwrap().0 >= 300, "{whole:?}");
    assert_eq!(render("--step 1").iter().filter(|(_, has_new_caption)| *has_new_caption).count(), 1);
    assert_eq!(render("--at 1ms").len(), 1);

    refused("render story-gif/a.netsplit --format gif", "-o: is missing; a GIF needs a file");
    refused("render story-gif/a.netsplit --step 4 -o story-gif/a.gif", "from 1 to 3");
}

#[test]
fn a_word_that_stands_for_a_number_is_shown_as_the_word() {
    write("word-values.netsplit", "paxos: S1, S2, S3\nP1 proposes pizza\n");
    for line in ["run word-values.netsplit --explain", "render word-values.netsplit --at 2s"] {
        let (code, out, _) = call(line);
        let has_word = |word| out.split([' ', '\n', '>', '<', ':', ',']).any(|it| it == word);
        let prose = out.lines().filter(|line| !line.starts_with("<g")).collect::<String>();
        assert!(code == 0 && has_word("pizza") && !prose.contains(" 871"), "{line}: {out}");
    }
}
