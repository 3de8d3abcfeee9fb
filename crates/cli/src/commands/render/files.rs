//! Writes the files of `render` without losing any. `docs/FILES.md` has the rule, which the npm package follows too.

use std::fs::{self, File};
use std::io::{self, ErrorKind, Write};
use std::path::{Path, PathBuf};

use figures::animation;
use same_file::Handle;

use super::content::Content;
use super::stamp::{self, Carrier};
use crate::exit::Failure;
use crate::input::STANDARD_STREAM;

/// The origin in the stamp of a frame.
const FRAME_ORIGIN: &str = "--frames";
/// The origin in the stamp of a single PNG, GIF or pane.
const PICTURE_ORIGIN: &str = "--output";

/// Decides which files a call may replace, and writes them.
pub struct Writer {
    inputs: Vec<Handle>,
    force: bool,
}

impl Writer {
    /// A writer for a call that reads these paths. Those that are not files, such as a lab's id, do not count.
    pub fn new<'a>(input_paths: impl Iterator<Item = &'a str>, force: bool) -> Self {
        let mut inputs = Vec::new();
        for path in input_paths {
            if path == STANDARD_STREAM {
                inputs.extend(Handle::stdin());
            } else if Path::new(path).is_file() {
                inputs.extend(Handle::from_path(path));
            }
        }
        Self { inputs, force }
    }

    /// Fails if a path is one of the inputs, under whatever name.
    pub fn refuse_input(&self, path: &Path) -> Result<(), Failure> {
        if path.is_file() && Handle::from_path(path).is_ok_and(|file| self.inputs.contains(&file)) {
            return Err(Failure::Input(format!("-o: {} is the input; choose another file", path.display())));
        }
        Ok(())
    }

    /// Writes a file without a source under the name that the user gave. It replaces only an earlier output of the same kind.
    pub fn write_picture(&self, path: &Path, bytes: &[u8], content: Content) -> Result<(), Failure> {
        let carrier = content.carrier();
        let is_stamped = |old: &[u8]| [PICTURE_ORIGIN, FRAME_ORIGIN].iter().any(|it| stamp::is_valid(old, carrier, it));
        self.check(path, |old| match Content::of_svg(old) {
            Some(Content::Figure) => Some(format!("is a figure with its source, which {content} would lose")),
            found if found == Some(content) || is_stamped(old) => None,
            _ => Some("is not an earlier output of this command, or was edited".to_owned()),
        })?;

        // A still SVG needs no stamp, because its root element has netsplit's class.
        if content == Content::Svg {
            return write_atomically(path, bytes);
        }
        write_atomically(path, &stamp::add(bytes, carrier, PICTURE_ORIGIN))
    }

    /// Writes an animated figure. It replaces one that has the same source, or that was drawn from a file of the same name.
    pub fn write_figure(&self, path: &Path, svg: &str, input: &str) -> Result<(), Failure> {
        // A story from stdin or a link has no name by which to tell it from another.
        let origin = Path::new(input).is_file().then(|| Path::new(input).file_name()).flatten();
        let origin = origin.map(|name| name.to_string_lossy());

        self.check(path, |old| match Content::of_svg(old) {
            Some(Content::Svg) => None,
            Some(Content::Figure) => {
                let is_own = origin.as_ref().is_some_and(|origin| stamp::is_valid(old, Carrier::Svg, origin));
                let is_same_story = || animation::source_of(&String::from_utf8_lossy(old)) == animation::source_of(svg);
                (!is_own && !is_same_story()).then(|| "is a figure with another source, which would be lost".to_owned())
            }
            _ => Some("is not an earlier output of this command".to_owned()),
        })?;
        match origin {
            Some(origin) => write_atomically(path, &stamp::add(svg.as_bytes(), Carrier::Svg, &origin)),
            None => write_atomically(path, svg.as_bytes()),
        }
    }

    /// Writes the frames of a clip, and removes those that are left of a longer one. If a file is in the way, it changes nothing.
    pub fn write_frames(
        &self,
        folder: &Path,
        count: usize,
        content: Content,
        mut draw: impl FnMut(usize) -> Result<Vec<u8>, Failure>,
    ) -> Result<(), Failure> {
        let carrier = content.carrier();
        let path_of = |frame: usize| -> PathBuf { folder.join(format!("{frame:04}{}", content.ending())) };
        let is_own = |old: &[u8]| stamp::is_valid(old, carrier, FRAME_ORIGIN);

        for frame in 0..count {
            self.check(&path_of(frame), |old| (!is_own(old)).then(|| "is not a frame that this command wrote".into()))?;
        }

        fs::create_dir_all(folder).map_err(|error| unwritable(folder, &error))?;
        for frame in 0..count {
            write_atomically(&path_of(frame), &stamp::add(&draw(frame)?, carrier, FRAME_ORIGIN))?;
        }

        for path in (count..).map(path_of).take_while(|path| path.is_file()) {
            if self.refuse_input(&path).is_ok() && fs::read(&path).is_ok_and(|old| is_own(&old)) {
                fs::remove_file(&path).map_err(|error| unwritable(&path, &error))?;
            }
        }
        Ok(())
    }

    /// Fails if the path is an input, or has a file for which `objection` gives a reason to keep it.
    fn check(&self, path: &Path, objection: impl FnOnce(&[u8]) -> Option<String>) -> Result<(), Failure> {
        self.refuse_input(path)?;
        if self.force || !path.is_file() {
            return Ok(());
        }

        let old = fs::read(path).map_err(|error| unwritable(path, &error))?;
        match objection(&old) {
            Some(reason) if !old.is_empty() => {
                Err(Failure::Input(format!("-o: {} {reason}; choose another name, or add --force", path.display())))
            }
            _ => Ok(()),
        }
    }
}

/// Replaces a file in one step, so that a full disk or Ctrl-C leaves the old one.
fn write_atomically(path: &Path, bytes: &[u8]) -> Result<(), Failure> {
    replace(path, bytes).map_err(|error| unwritable(path, &error))
}

fn replace(path: &Path, bytes: &[u8]) -> io::Result<()> {
    let old = fs::metadata(path).ok();
    match &old {
        // A device or a pipe, such as /dev/null, must stay one.
        Some(old) if !old.is_file() => return fs::write(path, bytes),
        Some(old) if old.permissions().readonly() => return Err(ErrorKind::PermissionDenied.into()),
        _ => {}
    }

    // A link stays, and its target is replaced.
    let target = if old.is_some() { fs::canonicalize(path)? } else { std::path::absolute(path)? };
    let folder = target.parent().ok_or(ErrorKind::InvalidInput)?;
    let mut file = tempfile::Builder::new().make_in(folder, |path| File::create_new(path))?;
    if let Some(old) = old {
        file.as_file().set_permissions(old.permissions())?;
    }
    file.as_file_mut().write_all(bytes)?;
    file.persist(target)?;
    Ok(())
}

fn unwritable(path: &Path, error: &io::Error) -> Failure {
    Failure::Input(format!("-o: {}: {error}", path.display()))
}
