//! The style sheets that a published page loads later. Each travels in a custom section of a chunk, so it costs no request of
//! its own and arrives with the code that needs it. `assets/chunks.js` applies them in the order of `index.html`.

/// The attribute that marks their links in `index.html`. Its value names the chunk, on which all parts that the sheet styles must build.
pub const MARK: &str = "data-deferred";

/// The section's name, preceded by its length.
const NAME: &[u8] = b"\x06styles";

/// Encodes a sheet and its place in the cascade as a custom section, which may follow the last section of a module.
pub fn section(place: u8, styles: &[u8]) -> Vec<u8> {
    let length = NAME.len() + 1 + styles.len();
    // The id of a custom section, and its length as LEB128 padded to four bytes.
    let group = |index: usize| (length >> (7 * index)) as u8 & 0x7f;
    [&[0, group(0) | 0x80, group(1) | 0x80, group(2) | 0x80, group(3)], NAME, &[place], styles].concat()
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_length_covers_the_name_and_the_styles() {
        assert_eq!(super::section(3, &[b' '; 292])[..13], *b"\0\xac\x82\x80\0\x06styles\x03");
    }
}
