//! Turns a story into a [still] or an [animation], and has the [author]'s commands `check` and `list`.
//!
//! It depends on no family. A caller passes the catalog of labs where one is needed.

pub mod animation;
pub mod author;
pub mod still;
