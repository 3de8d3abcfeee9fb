//! Standard output, and messages on standard error. Colors come from `console`, which checks for a terminal and `NO_COLOR`.

use std::io::{self, BufWriter, ErrorKind, StdoutLock, Write};

use console::style;
use figures::author::{Colors, Printed, Stream};
use lab::input::error::OneLine;
use lab::input::text::escape_controls;

/// Buffered stdout that discards its input once the reader is gone, so that a closed pipe does not change the exit code.
pub struct Output {
    writer: BufWriter<StdoutLock<'static>>,
    closed: bool,
}

impl Output {
    /// Locks stdout.
    pub fn stdout() -> Self {
        Self { writer: BufWriter::new(io::stdout().lock()), closed: false }
    }

    /// Whether the reader is gone. A command may then skip any work that cannot change its exit code.
    pub const fn is_closed(&self) -> bool {
        self.closed
    }

    /// Prints the result of a command that the npm package has too, and returns its exit code. A closed stderr is ignored.
    pub fn print(&mut self, printed: Printed) -> io::Result<u8> {
        for (stream, text) in printed.texts {
            if stream == Stream::Stdout {
                self.write_all(text.as_bytes())?;
            } else {
                self.flush()?;
                let _ = io::stderr().write_all(text.as_bytes());
            }
        }
        Ok(printed.code)
    }

    fn ignore_broken_pipe(&mut self, result: io::Result<()>) -> io::Result<()> {
        self.closed = result.as_ref().is_err_and(|error| error.kind() == ErrorKind::BrokenPipe);
        if self.closed { Ok(()) } else { result }
    }
}

impl Write for Output {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        if !self.closed {
            let result = self.writer.write_all(bytes);
            self.ignore_broken_pipe(result)?;
        }
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        if self.closed {
            return Ok(());
        }
        let result = self.writer.flush();
        self.ignore_broken_pipe(result)
    }
}

/// The colors of stdout.
pub fn colors() -> Colors {
    Colors::on_if(console::colors_enabled())
}

/// Prints one line of limited length on stderr, whatever the message quotes. A closed stderr is ignored.
pub fn say(message: &str) {
    let line = escape_controls(&OneLine(message).to_string());
    let _ = writeln!(io::stderr(), "{} {line}", style("netsplit:").for_stderr().yellow().bold());
}

/// "3 violated", in red unless the count is zero.
pub fn violations(count: u64) -> String {
    let text = style(format!("{count} violated"));
    if count == 0 { text.green() } else { text.red().bold() }.to_string()
}

/// Quotes an argument for a POSIX shell, if it needs quotes.
pub fn shell_quote(argument: &str) -> String {
    let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || b"._-/=:,+@".contains(&byte);
    if !argument.is_empty() && argument.bytes().all(is_plain) {
        return argument.to_owned();
    }
    format!("'{}'", argument.replace('\'', "'\\''"))
}
