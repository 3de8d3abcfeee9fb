//! Text measurement without a browser, from the advance widths of the page's font.

use view::Renames;

use super::text_direction::TextDirection;

/// The widths of the printable ASCII characters in Inter at weight 400, in hundredths of the font size, rounded up.
const REGULAR: [u8; 95] = [
    29, 29, 47, 64, 65, 99, 65, 30, 37, 37, 51, 67, 29, 46, 29, 37, 64, 41, 61, 62, 65, 60, 63, 57, 62, 63, 29, 31, 67,
    67, 67, 52, 97, 69, 66, 74, 73, 61, 60, 75, 75, 27, 58, 68, 57, 91, 76, 77, 64, 77, 65, 65, 65, 75, 69, 99, 69, 68,
    63, 37, 37, 37, 48, 46, 33, 57, 62, 58, 62, 59, 38, 62, 60, 25, 25, 55, 25, 88, 60, 60, 62, 62, 38, 53, 33, 60, 57,
    82, 55, 57, 56, 43, 34, 43, 67,
];
/// The same at weight 650, which leaves a little slack for text at 600.
const BOLD: [u8; 95] = [
    25, 33, 54, 65, 66, 101, 67, 34, 38, 38, 55, 68, 33, 47, 33, 39, 67, 43, 63, 65, 68, 62, 65, 58, 65, 65, 33, 34,
    68, 68, 68, 56, 101, 74, 67, 74, 73, 61, 59, 75, 75, 28, 59, 72, 57, 93, 77, 77, 65, 78, 66, 66, 67, 74, 74, 103,
    73, 73, 66, 38, 39, 38, 49, 48, 36, 58, 63, 59, 63, 60, 40, 63, 62, 27, 27, 58, 27, 91, 62, 62, 63, 63, 41, 56, 36,
    62, 60, 85, 58, 60, 57, 47, 37, 47, 68,
];

/// A font size and weight.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Font {
    pub size: f64,
    pub bold: bool,
}

impl Font {
    /// Ids and secondary text. No text is smaller.
    pub const SMALL: Self = Self { size: 12.0, bold: false };
    /// Labels on messages, tokens and strips.
    pub const SMALL_BOLD: Self = Self { size: 12.0, bold: true };
    /// Row labels.
    pub const BODY: Self = Self { size: 13.0, bold: false };
    /// Values.
    pub const BODY_BOLD: Self = Self { size: 13.0, bold: true };
    /// Node names.
    pub const NAME: Self = Self { size: 14.0, bold: true };

    /// The width of a line of text.
    pub fn width(self, text: &str) -> f64 {
        let table = if self.bold { &BOLD } else { &REGULAR };
        let advance = |character: char| match character {
            ' '..='~' => table[character as usize - 32],
            '’' | '‘' | '·' | '\u{a0}' => 33,
            '−' | '–' | '×' | 'µ' | '≤' | '≥' | '±' | '“' | '”' => 68,
            // Combining accents and vowel marks, joiners, direction marks and variation selectors.
            '\u{300}'..='\u{36f}' | '\u{591}'..='\u{5bd}' | '\u{64b}'..='\u{65f}' | '\u{200b}'..='\u{200f}' => 0,
            '\u{2066}'..='\u{2069}' | '\u{fe00}'..='\u{fe0f}' | '\u{e0100}'..='\u{e01ef}' => 0,
            'Æ' | 'æ' | 'Œ' | 'œ' | 'Ж' | 'М' | 'Ф' | 'Ш' | 'Щ' | 'Ы' | 'Ю' | 'ж' | 'ф' | 'ш' | 'щ' | 'ю' | 'Μ' => {
                100
            }
            'À'..='Þ' | 'Α'..='Ω' | 'Ѐ'..='Я' => 77,
            '\u{1f300}'..='\u{1faff}' => 125,
            // The other accented Latin, Greek, Cyrillic, Hebrew and Arabic letters.
            'ß'..='\u{6ff}' => 68,
            _ => 100,
        };
        text.chars().map(|character| f64::from(advance(character))).sum::<f64>() * self.size / 100.0
    }

    /// Returns the text if it fits, and otherwise its start with an ellipsis.
    pub fn shorten(self, text: &str, room: f64) -> String {
        if self.width(text) <= room {
            return text.to_owned();
        }
        let mut start = text.to_owned();
        while self.width(&start) + self.size > room && start.pop().is_some() {}
        start + "…"
    }

    /// Shortens a node's name. If other nodes' names begin in the same way, it keeps the part that differs: "mem…01".
    pub fn shorten_name(self, name: &str, renames: &Renames, room: f64) -> String {
        if self.width(name) <= room {
            return name.to_owned();
        }

        let others: Vec<&str> = renames.new_names().filter(|other| *other != name).collect();
        let mut split_points: Vec<usize> = name.char_indices().map(|(at, _)| at).chain([name.len()]).collect();
        // Word boundaries are tried first, and among those the shortest tail.
        split_points.sort_by_key(|&at| (is_within_word(name, at), name.len() - at));
        for at in split_points {
            let (head, tail) = name.split_at(at);
            let head_room = room - self.width(tail);
            let short = self.shorten(head, head_room);
            let kept = short.trim_end_matches('…');
            if head_room >= self.size && !others.iter().any(|other| other.starts_with(kept) && other.ends_with(tail)) {
                return short + tail;
            }
        }

        // The difference is in the middle, far from both ends.
        match others.iter().map(|other| shared_bytes(name, other)).max() {
            Some(shared @ 1..) if room >= 3.0 * self.size => {
                format!("…{}", self.shorten(&name[shared..], room - self.size))
            }
            _ => self.shorten(name, room),
        }
    }

    /// Returns the text if it fits, or else its first clause or its first word. A "No" alone would mean something else.
    pub fn whole_or_first_word(self, text: &str, room: f64) -> Option<&str> {
        let word = text.split([' ', '’', ':', ',']).next().unwrap_or_default();
        let clause = text.split_once(": ").map_or(text, |(clause, _)| clause);
        let is_negation = ["no", "not", "cannot"].iter().any(|negation| word.eq_ignore_ascii_case(negation));
        [text, clause, if is_negation { clause } else { word }].into_iter().find(|text| self.width(text) <= room)
    }

    /// Breaks a text into lines at spaces. All of them keep its direction.
    pub fn wrap(self, text: &str, room: f64) -> Vec<String> {
        let mut lines: Vec<String> = Vec::new();
        for word in text.split(' ').filter(|word| !word.is_empty()) {
            match lines.last_mut() {
                Some(line) if self.width(line) + self.width(" ") + self.width(word) <= room => {
                    line.push(' ');
                    line.push_str(word);
                }
                _ => lines.push(TextDirection::of(text).apply(word.to_owned())),
            }
        }
        lines
    }

    /// Like [`Self::wrap_anywhere`], with lines of about the same length.
    pub fn wrap_evenly(self, text: &str, room: f64) -> Vec<String> {
        let mut lines = self.wrap_anywhere(text, room);
        let longest_word = text.split(' ').map(|word| self.width(word)).fold(0.0, f64::max);
        let mut room = room - self.size;
        while lines.len() > 1 && room >= longest_word {
            let narrower = self.wrap(text, room);
            if narrower.len() > lines.len() {
                break;
            }
            lines = narrower;
            room -= self.size;
        }
        lines
    }

    /// Like [`Self::wrap`], but it also breaks a word that is too long for a line.
    pub fn wrap_anywhere(self, text: &str, room: f64) -> Vec<String> {
        let mut lines = Vec::new();
        for whole in self.wrap(text, room) {
            let mut line = String::new();
            for letter in whole.chars() {
                if self.width(&line) + self.width(letter.encode_utf8(&mut [0; 4])) > room + 0.01 {
                    lines.push(std::mem::take(&mut line));
                }
                line.push(letter);
            }
            lines.push(line);
        }
        lines
    }
}

/// The length of the beginning that two texts have in common.
fn shared_bytes(a: &str, b: &str) -> usize {
    a.chars().zip(b.chars()).take_while(|(a, b)| a == b).map(|(a, _)| a.len_utf8()).sum()
}

/// Whether a position is between two letters, or between two digits.
fn is_within_word(text: &str, at: usize) -> bool {
    let (before, after) = text.split_at(at);
    let joins = |is_kind: fn(char) -> bool| before.ends_with(is_kind) && after.starts_with(is_kind);
    joins(char::is_alphabetic) || joins(char::is_numeric)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_is_made_to_fit() {
        let font = Font::BODY;
        assert_eq!(font.shorten("Blocked", 100.0), "Blocked");
        assert_eq!(font.shorten("Blocked for 1.2 s", 50.0), "Block…");
        assert_eq!(font.whole_or_first_word("Alice’s bank", 50.0), Some("Alice"));
        assert_eq!(font.whole_or_first_word("Coordinator", 50.0), None);
        assert_eq!(font.whole_or_first_word("Cannot lead", 50.0), None);
        assert_eq!(font.wrap("so the money stays locked", 90.0), ["so the money", "stays locked"]);
    }

    #[test]
    fn a_wrapped_line_keeps_the_direction_of_its_paragraph() {
        assert_eq!(Font::BODY.wrap("The leader is דוד.", 90.0), ["The leader is", "\u{200e}דוד."]);
        assert_eq!(Font::BODY.wrap("המנהיג הוא Oslo.", 90.0), ["המנהיג הוא", "\u{200f}Oslo."]);
    }

    #[test]
    fn marks_take_no_room_and_wide_letters_more() {
        let width = |text| Font::BODY.width(text);
        assert!((width("e\u{301}\u{200f}") - width("e")).abs() < 0.001);
        assert!(width("Щ") > width("Ö") && width("Ö") >= width("O") && width("主") >= Font::BODY.size);
    }

    #[test]
    fn shortened_names_fit_and_stay_distinct() {
        let shorten = |names: &[&str], room: f64| -> Vec<String> {
            let renames = Renames::new(names.iter().map(|&name| (String::new(), name.to_owned())).collect());
            names.iter().map(|name| Font::BODY.shorten_name(name, &renames, room)).collect()
        };
        assert_eq!(
            shorten(&["memcached-01", "memcached-02", "Frankfurt am Main"], 60.0),
            ["mem…01", "mem…02", "Frankf…"]
        );

        for names in [
            ["cache-east-1", "cache-east-2", "cache-west-1", "cache-west-2"],
            ["region-a-database", "region-b-database", "region-c-database", "region-d-database"],
            ["payments", "payments-eu", "payments-us", "payments-us-2"],
            ["東京サーバー一", "東京サーバー二", "東京サーバー三", "大阪サーバー一"],
        ] {
            for room in (55..100).map(f64::from) {
                let short = shorten(&names, room);
                let is_sound = |(index, name): (usize, &String)| {
                    Font::BODY.width(name) <= room + 0.001 && !short[..index].contains(name)
                };
                assert!(short.iter().enumerate().all(is_sound), "{room}: {short:?}");
            }
        }
    }
}
