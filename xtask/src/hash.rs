//! A content hash for file names and stamps: FNV-1a over 64 bits. Nothing here resists an attacker; it tells builds apart.

use std::hash::Hasher;
use std::path::Path;

use fnv::FnvHasher;

use crate::files;

pub struct Fnv(FnvHasher);

impl Fnv {
    pub fn new() -> Self {
        Self(FnvHasher::default())
    }

    /// Adds a field. Its length goes in first, so that fields cannot run into one another.
    pub fn field(mut self, bytes: &[u8]) -> Self {
        self.0.write(&(bytes.len() as u64).to_le_bytes());
        self.0.write(bytes);
        self
    }

    /// Adds a file's or a directory's content with its names, in sorted order; what does not exist counts as empty.
    pub fn tree(self, path: &Path) -> Result<Self, String> {
        self.tree_except(path, |_| false)
    }

    /// Like [`Self::tree`], without the entries that `skip` matches.
    pub fn tree_except(mut self, path: &Path, skip: fn(&Path) -> bool) -> Result<Self, String> {
        if !path.exists() {
            return Ok(self.field(b""));
        }
        for entry in files::walk(path, skip)? {
            if entry != path {
                self = self.field(files::name(&entry).as_bytes());
            }
            if !entry.is_dir() {
                self = self.field(&files::read(&entry)?);
            }
        }
        Ok(self)
    }

    pub fn hex(&self) -> String {
        format!("{:016x}", self.0.finish())
    }
}

#[cfg(test)]
mod tests {
    use super::Fnv;

    #[test]
    fn fields_do_not_run_into_one_another() {
        assert_ne!(Fnv::new().field(b"ab").field(b"c").hex(), Fnv::new().field(b"a").field(b"bc").hex());
        assert_eq!(Fnv::new().field(b"ab").hex(), Fnv::new().field(b"ab").hex());
        assert_eq!(Fnv::new().hex().len(), 16);
    }
}
