//! The stamp by which `render` recognizes a file as its own unedited output.
//!
//! A stamp has the CRC-32 of the file's origin and of the rest of the file, so it reveals no path. Line ends do not count, because
//! git changes them. `packages/netsplit/stamp.mjs` writes the same stamp into a figure.

use lab::hashing::HashKind;
use png::text_metadata::{EncodableTextChunk, TEXtChunk};

/// Begins a comment in a GIF. Its text follows in blocks, each after its length, up to an empty one.
const GIF_COMMENT_START: [u8; 2] = [0x21, gif::Extension::Comment as u8];

/// The formats that can carry a stamp.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Carrier {
    Svg,
    Png,
    Gif,
    Json,
}

impl Carrier {
    /// The length of the file's end, which follows the stamp: PNG's `IEND` chunk, GIF's trailer, or JSON's last brace and line feed.
    const fn tail_len(self) -> usize {
        match self {
            Self::Svg => 0,
            Self::Png => 12,
            Self::Gif => 1,
            Self::Json => 2,
        }
    }

    fn encode(self, checksum: u32) -> Vec<u8> {
        let text = format!("netsplit render {checksum:08x}");
        match self {
            Self::Svg => format!("<!-- {text} -->\n").into_bytes(),
            Self::Json => format!(",\"stamp\":\"{text}\"").into_bytes(),
            Self::Png => {
                let mut chunk = Vec::new();
                TEXtChunk::new("Software", text).encode(&mut chunk).expect("the text is ASCII");
                chunk
            }
            Self::Gif => [&GIF_COMMENT_START[..], &[text.len() as u8], text.as_bytes(), &[0]].concat(),
        }
    }
}

/// Adds the stamp to a file's contents.
pub fn add(contents: &[u8], carrier: Carrier, origin: &str) -> Vec<u8> {
    let checksum = HashKind::Crc32.of(&[origin.as_bytes(), b"\n", &without_returns(contents, carrier)].concat());
    let (head, tail) = contents.split_at(contents.len() - carrier.tail_len());
    [head, &carrier.encode(checksum), tail].concat()
}

/// Whether a file was stamped with this origin, and has not been edited since.
pub fn is_valid(file: &[u8], carrier: Carrier, origin: &str) -> bool {
    let file = without_returns(file, carrier);
    let stamp_len = carrier.encode(0).len();
    let Some(start) = file.len().checked_sub(stamp_len + carrier.tail_len()) else { return false };

    let contents = [&file[..start], &file[start + stamp_len..]].concat();
    add(&contents, carrier, origin) == file
}

fn without_returns(bytes: &[u8], carrier: Carrier) -> Vec<u8> {
    let mut bytes = bytes.to_vec();
    if matches!(carrier, Carrier::Svg | Carrier::Json) {
        bytes.retain(|&byte| byte != b'\r');
    }
    bytes
}
