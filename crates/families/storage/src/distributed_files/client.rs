//! The client: it cuts files into chunks, asks the name node where they go, and exchanges the data with the data nodes.

use std::collections::VecDeque;

use sim::{Actor, Disk, Fx, NodeId, RequestId, bug, cell};

use super::workload::{self, Import, Input};
use super::{CHUNKS_MAX, Cell, Chunk, ChunkId, Config, Msg, NAME_NODES, Node, NodeSet, Note, Op, Timer, refuse};

const JOBS_MAX: usize = 16;
pub(super) const ATTEMPTS_MAX: u32 = 6;
/// The reasons for refusing a valid request.
pub(super) const CLUSTER_FULL: &str = "the cluster is full";
pub(super) const QUEUE_FULL: &str = "too many requests are waiting";

/// Cuts a file into chunks that are numbered from `first`. All but the last are full. Returns `None` if they exceed
/// the cluster's capacity.
pub(super) fn split(first: ChunkId, bytes: u64, config: &Config) -> Option<Vec<Chunk>> {
    let (mut input, mut chunks) = (Input::new(bytes), Vec::new());
    for id in first..=CHUNKS_MAX {
        let mut chunk = Chunk { id, offset: input.position, len: 0 };
        while chunk.len < config.chunk_bytes && !input.is_done() {
            chunk.len += input.read(config.chunk_bytes - chunk.len);
            if bug!(config, short_read) {
                // A read may return fewer bytes than it was asked for.
                break;
            }
        }
        if chunk.len == 0 {
            break;
        }
        chunks.push(chunk);
    }
    input.is_done().then_some(chunks)
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Job {
    /// Writes a file's chunks one after the other.
    Write { chunks: Vec<Chunk>, written: usize },
    /// Reads one byte of the file that starts with the chunk `first`.
    Read { first: ChunkId, offset: u64 },
}

impl Job {
    /// Returns the chunk that the job needs next.
    fn chunk(&self, config: &Config) -> ChunkId {
        match *self {
            Self::Write { ref chunks, written } => chunks[written].id,
            Self::Read { first, offset } => first + (offset / config.chunk_bytes) as ChunkId,
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Client {
    import: Import,
    next_chunk: ChunkId,
    /// The first job is running.
    jobs: VecDeque<Job>,
    /// Chunk numbers must never be reused, so no request is sent until the new ones are reserved on disk.
    is_syncing: bool,
    awaits_name_node: bool,
    name_node: usize,
    attempts: u32,
    /// For the current chunk: the last pipeline of a write, or all holders that a read has asked.
    tried: Vec<NodeId>,
}

impl Actor<Node> for Client {
    fn boot(disk: &Disk<Node>, fx: &mut Fx<'_, Node>) -> Self {
        let import = Import::start(disk, fx);
        let next_chunk = cell!(disk, Cell::NextChunk).copied().unwrap_or(import.chunks + 1);
        workload::schedule_write(fx);
        let jobs = VecDeque::new();
        Self {
            import,
            next_chunk,
            jobs,
            is_syncing: false,
            awaits_name_node: false,
            name_node: 0,
            attempts: 0,
            tried: Vec::new(),
        }
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, fx: &mut Fx<'_, Node>) {
        let config = fx.config();
        let current = self.jobs.front().map(|job| job.chunk(config));
        match (msg, self.jobs.front_mut()) {
            (Msg::Pipeline(id, pipeline), Some(Job::Write { chunks, written }))
                if current == Some(id) && self.awaits_name_node =>
            {
                fx.send(pipeline[0], Msg::Write(chunks[*written], pipeline[1..].to_vec()));
                self.tried = pipeline;
                self.await_data_node(fx);
            }
            (Msg::Ack(id), Some(Job::Write { chunks, written })) if current == Some(id) => {
                let Chunk { offset, len, .. } = chunks[*written];
                *written += 1;
                if *written == chunks.len() {
                    // The last byte is read back, to verify the file.
                    fx.note(Note::Written(offset + len));
                    self.jobs[0] = Job::Read { first: chunks[0].id, offset: offset + len - 1 };
                }
                self.attempts = 0;
                self.tried.clear();
                self.ask_name_node(fx);
            }
            (Msg::Location(id, holder), Some(Job::Read { .. })) if current == Some(id) && self.awaits_name_node => {
                fx.send(holder, Msg::Read(id));
                self.tried.push(holder);
                self.await_data_node(fx);
            }
            (Msg::Data(chunk), Some(&mut Job::Read { offset, .. })) if current == Some(chunk.id) => {
                let within = offset % config.chunk_bytes;
                fx.note(Note::Read { offset, found: (within < chunk.len).then_some(chunk.offset + within) });
                self.next_job(fx);
            }
            (Msg::Imported(_), _) => {
                if let Some(offset) = self.import.on_imported(from) {
                    self.enqueue(Job::Read { first: 1, offset }, fx);
                }
            }
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, fx: &mut Fx<'_, Node>) {
        match timer {
            Timer::Synced if self.is_syncing => {
                self.is_syncing = false;
                self.ask_name_node(fx);
            }
            Timer::Timeout => self.retry(fx),
            Timer::SeedSaved | Timer::Import => self.import.send(fx),
            Timer::Load if fx.config().write_interval_us > 0 => {
                workload::schedule_write(fx);
                if let Err(reason) = self.write(workload::file_bytes(fx.config()), fx) {
                    fx.note(Note::Refused(reason));
                }
            }
            _ => {}
        }
    }

    fn on_request(&mut self, id: RequestId, op: Op, fx: &mut Fx<'_, Node>) {
        let result = match op {
            Op::Write(bytes) => self.write(bytes, fx),
            Op::Read(offset) if offset >= self.import.bytes => Err("the offset is past the end of the file"),
            Op::Read(offset) => self.check_room().map(|()| self.enqueue(Job::Read { first: 1, offset }, fx)),
            Op::Balance => Err("only the active name node runs the balancer"),
        };
        match result {
            Ok(()) => fx.reply(id, Ok(())),
            Err(reason) => refuse(id, reason, fx),
        }
    }
}

impl Client {
    fn write(&mut self, bytes: u64, fx: &mut Fx<'_, Node>) -> Result<(), &'static str> {
        self.check_room()?;
        let chunks = split(self.next_chunk, bytes, fx.config()).ok_or(CLUSTER_FULL)?;
        let last = chunks.last().ok_or("the file is empty")?;
        self.next_chunk = last.id + 1;
        self.enqueue(Job::Write { chunks, written: 0 }, fx);
        Ok(())
    }

    fn check_room(&self) -> Result<(), &'static str> {
        if self.jobs.len() < JOBS_MAX { Ok(()) } else { Err(QUEUE_FULL) }
    }

    fn enqueue(&mut self, job: Job, fx: &mut Fx<'_, Node>) {
        self.jobs.push_back(job);
        if self.jobs.len() == 1 {
            self.start_job(fx);
        }
    }

    fn next_job(&mut self, fx: &mut Fx<'_, Node>) {
        self.jobs.pop_front();
        fx.cancel_timer(Timer::Timeout);
        self.start_job(fx);
    }

    fn start_job(&mut self, fx: &mut Fx<'_, Node>) {
        (self.attempts, self.awaits_name_node) = (0, false);
        self.tried.clear();
        if let Some(Job::Write { .. }) = self.jobs.front() {
            self.is_syncing = true;
            fx.save(Cell::NextChunk(self.next_chunk));
            fx.set_timer(Timer::Synced, 0);
        } else {
            self.ask_name_node(fx);
        }
    }

    fn ask_name_node(&mut self, fx: &mut Fx<'_, Node>) {
        let Some(job) = self.jobs.front() else { return };
        let chunk = job.chunk(fx.config());
        let request = match job {
            Job::Write { .. } if self.tried.is_empty() => Msg::Allocate(chunk),
            Job::Write { .. } => Msg::Reallocate(chunk, self.tried.clone()),
            Job::Read { .. } if self.tried.is_empty() => Msg::Locate(chunk),
            Job::Read { .. } => Msg::Relocate(chunk, NodeSet::of(self.tried.iter().copied())),
        };
        self.awaits_name_node = true;
        fx.send(NAME_NODES[self.name_node], request);
        fx.set_timer(Timer::Timeout, fx.config().timeout_us);
    }

    fn await_data_node(&mut self, fx: &mut Fx<'_, Node>) {
        self.awaits_name_node = false;
        fx.set_timer(Timer::Timeout, fx.config().timeout_us);
    }

    /// Starts the current chunk over, at the other name node if this one did not answer.
    fn retry(&mut self, fx: &mut Fx<'_, Node>) {
        if self.awaits_name_node {
            self.name_node = (self.name_node + 1) % NAME_NODES.len();
        }
        self.attempts += 1;
        if self.attempts < ATTEMPTS_MAX {
            self.ask_name_node(fx);
        } else if let Some(job) = self.jobs.front() {
            fx.note(Note::Failed(job.chunk(fx.config())));
            self.next_job(fx);
        }
    }

    /// Returns the chunks that it has yet to write.
    pub fn unwritten(&self) -> std::ops::Range<ChunkId> {
        let first = self.jobs.iter().find_map(|job| match job {
            Job::Write { chunks, written } => Some(chunks[*written].id),
            Job::Read { .. } => None,
        });
        first.unwrap_or(self.next_chunk)..self.next_chunk
    }

    /// Whether it is loading or reading the stored file. It begins with both, to verify the file.
    pub fn is_busy_with_stored_file(&self) -> bool {
        !self.import.is_confirmed() || self.jobs.iter().any(|job| matches!(job, Job::Read { first: 1, .. }))
    }

    pub fn pending_reads(&self) -> usize {
        self.jobs.iter().filter(|job| matches!(job, Job::Read { .. })).count()
    }

    /// Returns the chunk that the running job needs, if that is a read.
    pub fn reading(&self, config: &Config) -> Option<ChunkId> {
        self.jobs.front().filter(|job| matches!(job, Job::Read { .. })).map(|job| job.chunk(config))
    }

    /// Returns the number of reads and writes that have not finished.
    pub fn pending(&self) -> usize {
        self.jobs.len()
    }
}
