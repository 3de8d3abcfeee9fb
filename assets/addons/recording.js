// The recording of a test. `src/app/recording.rs` opens it, and starts this add-on for its style sheet.

export function start() {}
