//! Split points: the places where the published page is cut into chunks. See `docs/BUILD.md`.

use session::LoadError;

use crate::platform::chunks;

/// Defines an async function that loads a chunk and returns a value from it, usually a function pointer. In a build without
/// chunks it returns the value at once.
///
/// Code that is reachable only through the value stays out of the main file. The name after `at` lists the chunks that this
/// one builds on.
macro_rules! split_point {
    ($(#[$meta:meta])* $vis:vis fn $name:ident() -> $type:ty = $value:expr; chunk $chunk:literal at $point:ident) => {
        $(#[$meta])*
        #[cfg(split)]
        $vis async fn $name() -> Result<$type, session::LoadError> {
            #[wasm_split_helpers::wasm_split($point, fallible)]
            fn $name() -> Result<$type, wasm_split_helpers::SplitLoaderError> {
                Ok($value)
            }
            $name().await.map_err(|error| $crate::loader::chunk_error($chunk, error.to_string()))
        }

        $(#[$meta])*
        #[cfg(not(split))]
        $vis async fn $name() -> Result<$type, session::LoadError> {
            Ok($value)
        }
    };
}
pub(crate) use split_point;

/// The error for a chunk that failed to load. It prefers the fetching script's reason, which is more specific.
pub fn chunk_error(chunk: &str, fallback: String) -> LoadError {
    LoadError(chunks::load_problem(chunk).unwrap_or(fallback))
}
