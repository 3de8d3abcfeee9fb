//! Runs each node as a process, and connects its pipes to the test.
//!
//! Each pipe has a thread, so a node that stops reading or floods its output cannot block the test. On Unix, each node leads
//! a process group, so stopping it also stops its children.

use std::io::{self, BufRead, BufReader, ErrorKind, Read, Write};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, mpsc};
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};

use lab::input::text::escape_controls;
use maelstrom::{Abort, Host, LoggedMessage, Output, Phase, Test};

use super::options::Logging;
use super::stderr_tail::StderrTail;
use super::store::{Log, Store};
use crate::exit::Failure;
use crate::progress::Progress;

const LINE_BYTES_MAX: usize = 16 << 20;
/// The most bytes that may wait for a node to read them.
const BACKLOG_BYTES_MAX: usize = 64 << 20;
/// The most printed lines that wait for the simulator; a node that prints more is slowed down.
const OUTPUTS_MAX: usize = 64;
/// The Unix error for an executable file that is neither a binary nor has a `#!` line.
const ENOEXEC: i32 = 8;
/// The longest wait between checks for Ctrl-C, and between updates of the progress.
const POLL_INTERVAL: Duration = Duration::from_millis(50);
/// The time that a process gets to exit after closing stdout, and its stderr to be drained after that.
const GRACE: Duration = Duration::from_secs(2);

/// The command line of a node.
pub struct Program {
    path: PathBuf,
    arguments: Vec<String>,
}

impl Program {
    /// Takes a bare name from the working directory if it is there, as Maelstrom does, and otherwise from `PATH`.
    pub fn find(bin: &str, arguments: &[String]) -> Result<Self, Failure> {
        let path = Path::new(bin);
        let path = if path.is_file() { Path::new(".").join(path) } else { path.to_owned() };
        if path.is_dir() && path.components().count() > 1 {
            return Err(Failure::input(format!("--bin: {bin} is a folder, not a program")));
        }
        Ok(Self { path, arguments: arguments.to_vec() })
    }

    /// Tells a program for another platform from a script.
    fn is_binary(&self) -> bool {
        let mut start = [0; 16];
        std::fs::File::open(&self.path).and_then(|mut file| file.read_exact(&mut start)).is_ok() && start.contains(&0)
    }

    fn spawn_with(&self, command: &mut Command) -> io::Result<Child> {
        command.args(&self.arguments).stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
        #[cfg(unix)]
        std::os::unix::process::CommandExt::process_group(command, 0);
        command.spawn()
    }

    fn spawn(&self) -> Result<Child, Failure> {
        let mut child = self.spawn_with(&mut Command::new(&self.path));
        if cfg!(unix) && child.as_ref().is_err_and(|error| error.raw_os_error() == Some(ENOEXEC)) && !self.is_binary() {
            // The shell runs such a file as a script, and so does the JVM under Maelstrom.
            child = self.spawn_with(Command::new("/bin/sh").args(["-c", r#"exec "$0" "$@""#]).arg(&self.path));
        }
        child.map_err(|error| {
            let advice = match error.kind() {
                ErrorKind::PermissionDenied => "; make it executable with chmod +x",
                ErrorKind::NotFound if self.path.is_file() => {
                    "; check the interpreter on its #! line, which must not end in CRLF"
                }
                _ => "",
            };
            let path = self.path.strip_prefix(".").unwrap_or(&self.path);
            Failure::input(format!("--bin: cannot start {}: {error}{advice}", path.display()))
        })
    }
}

/// News from a node's stdout.
enum Stdout {
    Line(Output),
    Overlong(usize),
    Closed(usize),
}

struct Process {
    child: Child,
    stdin: mpsc::Sender<String>,
    backlog_bytes: Arc<AtomicUsize>,
    /// The thread that copies stderr. It returns an excerpt.
    stderr: Option<JoinHandle<Vec<String>>>,
}

impl Drop for Process {
    fn drop(&mut self) {
        // These fail if the processes have already exited.
        #[cfg(unix)]
        if let Some(group) = rustix::process::Pid::from_raw(self.child.id().cast_signed()) {
            let _ = rustix::process::kill_process_group(group, rustix::process::Signal::KILL);
        }
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// The running nodes. Dropping them stops them.
pub struct Processes<'a> {
    nodes: Vec<Process>,
    stdout: mpsc::Receiver<Stdout>,
    start: Instant,
    store: &'a mut Store,
    progress: &'a Progress,
    progress_shown: Instant,
    logging: Logging,
}

/// Reads a line of at most [`LINE_BYTES_MAX`] bytes, with its end. Returns `None` once the pipe is closed.
fn read_line(pipe: &mut impl BufRead) -> Option<Vec<u8>> {
    let mut line = Vec::new();
    pipe.take(LINE_BYTES_MAX as u64).read_until(b'\n', &mut line).ok()?;
    (!line.is_empty()).then_some(line)
}

fn copy_stdout(pipe: impl Read, node: usize, start: Instant, sender: &mpsc::SyncSender<Stdout>) {
    let mut pipe = BufReader::new(pipe);
    loop {
        let news = match read_line(&mut pipe) {
            Some(line) if line.len() == LINE_BYTES_MAX => Stdout::Overlong(node),
            Some(line) => {
                let time_us = start.elapsed().as_micros() as u64;
                Stdout::Line(Output { time_us, node, line: String::from_utf8_lossy(&line).into_owned() })
            }
            None => Stdout::Closed(node),
        };
        let is_last = !matches!(news, Stdout::Line(_));
        if sender.send(news).is_err() || is_last {
            return;
        }
    }
}

/// Copies stderr to a log with the time of each line, and with a `prefix` also to our own. Returns an excerpt.
fn copy_stderr(pipe: impl Read, mut log: Log, start: Instant, prefix: Option<&str>) -> Vec<String> {
    let (mut pipe, mut last) = (BufReader::new(pipe), StderrTail::default());
    while let Some(line) = read_line(&mut pipe) {
        let line = String::from_utf8_lossy(&line);
        let line = line.trim_end();
        log.write_line(&format!("{:10.6} {line}", start.elapsed().as_secs_f64()));
        if pipe.buffer().is_empty() {
            // A full disk is reported when the history is saved.
            let _ = log.flush();
        }
        if let Some(prefix) = prefix {
            let _ = writeln!(io::stderr(), "{prefix} {}", escape_controls(line));
        }
        last.push(line);
    }
    last.excerpt()
}

/// Polls until `is_ready`, for at most [`GRACE`].
fn wait_briefly(mut is_ready: impl FnMut() -> bool) -> bool {
    let start = Instant::now();
    while !is_ready() {
        if start.elapsed() > GRACE {
            return false;
        }
        thread::sleep(Duration::from_millis(2));
    }
    true
}

impl<'a> Processes<'a> {
    pub fn start(
        program: &Program,
        test: &Test,
        store: &'a mut Store,
        progress: &'a Progress,
        logging: Logging,
    ) -> Result<Self, Failure> {
        let (sender, stdout) = mpsc::sync_channel(OUTPUTS_MAX);
        let (start, mut nodes) = (Instant::now(), Vec::new());
        for (node, name) in test.nodes.iter().enumerate() {
            let log = store.node_log(name)?;
            let mut child = program.spawn()?;
            let pipes = (child.stdin.take(), child.stdout.take(), child.stderr.take());
            let (Some(mut input), Some(output), Some(errors)) = pipes else { unreachable!("all three are piped") };
            let (sender, prefix) = (sender.clone(), logging.log_stderr.then(|| format!("{name}:")));
            let ((stdin, lines), backlog_bytes) = (mpsc::channel::<String>(), Arc::new(AtomicUsize::new(0)));
            let backlog = Arc::clone(&backlog_bytes);
            thread::spawn(move || {
                for line in lines {
                    // A closed pipe means that the node has exited, which its stdout reports.
                    let _ = input.write_all(line.as_bytes());
                    backlog.fetch_sub(line.len(), Ordering::Relaxed);
                }
            });
            thread::spawn(move || copy_stdout(output, node, start, &sender));
            let stderr = Some(thread::spawn(move || copy_stderr(errors, log, start, prefix.as_deref())));
            nodes.push(Process { child, stdin, backlog_bytes, stderr });
        }
        Ok(Self { nodes, stdout, start, store, progress, progress_shown: start, logging })
    }

    /// Stops all nodes, and returns an excerpt of one node's stderr.
    pub fn stop(mut self, culprit: Option<usize>) -> Vec<String> {
        let mut threads: Vec<_> = self.nodes.iter_mut().filter_map(|node| node.stderr.take()).collect();
        drop(self);
        // A process that has left its group may keep a pipe open.
        wait_briefly(|| threads.iter().all(JoinHandle::is_finished));
        let thread = culprit.map(|node| threads.swap_remove(node)).filter(JoinHandle::is_finished);
        thread.and_then(|thread| thread.join().ok()).unwrap_or_default()
    }

    fn explain_exit(&mut self, node: usize) -> Abort {
        let mut status = None;
        wait_briefly(|| {
            status = self.nodes[node].child.try_wait().ok().flatten();
            status.is_some()
        });
        let problem = status.map_or("closed its stdout".into(), |status| format!("exited during the test ({status})"));
        Abort::Node { node, kind: "node-exited", problem }
    }
}

impl Host for Processes<'_> {
    fn deliver(&mut self, node: usize, line: String) -> Result<(), Abort> {
        let (process, line) = (&self.nodes[node], line + "\n");
        if process.backlog_bytes.fetch_add(line.len(), Ordering::Relaxed) > BACKLOG_BYTES_MAX {
            let problem =
                format!("does not keep up with its stdin, where {} MiB of messages wait", BACKLOG_BYTES_MAX >> 20);
            return Err(Abort::Node { node, kind: "node-hung", problem });
        }
        process.stdin.send(line).expect("the thread runs until its sender is dropped");
        Ok(())
    }

    fn next_output(&mut self, until_us: u64) -> Result<Option<Output>, Abort> {
        loop {
            if self.progress.is_interrupted() {
                return Err(Abort::Interrupted);
            }
            let left = Duration::from_micros(until_us).saturating_sub(self.start.elapsed());
            match self.stdout.recv_timeout(left.min(POLL_INTERVAL)) {
                Ok(Stdout::Line(output)) => return Ok(Some(output)),
                Ok(Stdout::Closed(node)) => return Err(self.explain_exit(node)),
                Ok(Stdout::Overlong(node)) => {
                    let problem = format!("printed {} MiB without ending the line", LINE_BYTES_MAX >> 20);
                    return Err(Abort::Node { node, kind: "invalid-output", problem });
                }
                Err(_) if left <= POLL_INTERVAL => return Ok(None),
                Err(_) => self.progress.advance(0),
            }
        }
    }

    fn log(&mut self, &LoggedMessage { sent_us, time_us, from, json, is_lost }: &LoggedMessage<'_>) {
        for (verb, is_wanted) in [("send", self.logging.log_net_send), ("recv", self.logging.log_net_recv && !is_lost)]
        {
            if is_wanted {
                let _ = writeln!(io::stderr(), "{verb} {}", escape_controls(json));
            }
        }
        if !self.store.messages.is_full() {
            let (sent, time) = (sent_us * 1_000, time_us * 1_000);
            let line = format!(r#"{{"sent":{sent},"time":{time},"from":"{from}","lost":{is_lost},"message":{json}}}"#);
            self.store.messages.write_line(&line);
        }
    }

    fn lag_us(&self, time_us: u64) -> u64 {
        (self.start.elapsed().as_micros() as u64).saturating_sub(time_us)
    }

    fn show_progress(&mut self, phase: Phase, operations: usize) {
        if self.progress_shown.elapsed() >= POLL_INTERVAL || phase == Phase::Recovery {
            self.progress_shown = Instant::now();
            let phase = match phase {
                Phase::Setup => "starting the nodes",
                Phase::Load => "sending requests",
                Phase::Partitioned => "sending requests during a partition",
                Phase::Recovery => "waiting for recovery",
                Phase::FinalReads => "final reads",
            };
            self.progress.set_status(&format!("{operations} operations, {phase}"));
        }
    }
}
