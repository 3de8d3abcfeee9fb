//! Threads that share memory and locks, stepped one instruction at a time. Memory is sequentially consistent.

mod interleavings;
#[cfg(test)]
mod tests;

pub use interleavings::{Ending, INSTRUCTIONS_MAX, STATES_MAX, TooLarge, interleavings};

/// The maximum number of threads in a [`Program`].
pub const THREADS_MAX: usize = 32;

/// One atomic step of a thread. Each thread has one register.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Instruction {
    /// Copies a variable into the register.
    Load(usize),
    /// Adds 1 to the register.
    Add,
    /// Moves the register into a variable.
    Store(usize),
    /// Adds 1 to a variable.
    AtomicAdd(usize),
    /// Waits until a lock is free, then takes it exclusively.
    Lock(usize),
    /// Takes a lock exclusively if it is free, and otherwise jumps to the given line.
    TryLock(usize, usize),
    /// Waits for one of a lock's permits: a semaphore, or the shared side of a read-write lock.
    Acquire(usize),
    /// Releases a lock or a permit.
    Unlock(usize),
}

/// The code of one thread.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Code {
    /// The body of the thread's loop.
    pub body: Vec<Instruction>,
    /// The lines after the body, which a failed [`Instruction::TryLock`] can jump to. After the last of them, the
    /// thread starts its round over.
    pub fallback: Vec<Instruction>,
}

impl Code {
    /// Returns all lines.
    pub fn lines(&self) -> impl Iterator<Item = Instruction> {
        self.body.iter().chain(&self.fallback).copied()
    }
}

/// Threads, and the variables and locks that they share.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Program {
    /// The code of each thread.
    pub threads: Vec<Code>,
    /// The number of times that each thread runs its body, or `None` for forever.
    pub rounds: Option<u32>,
    /// The number of variables. They start at 0.
    pub variables: usize,
    /// The number of permits of each lock.
    pub permits: Vec<u32>,
}

/// The state of one thread.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Thread {
    /// The number of completed rounds.
    pub round: u32,
    /// The line that runs next.
    pub pc: usize,
    /// The register's value. A load fills the register, and a store empties it.
    pub register: Option<u64>,
}

/// The state of one lock.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Lock {
    /// One bit per thread.
    holders: u32,
    exclusive: bool,
}

impl Lock {
    /// Returns the threads that hold the lock.
    pub fn holders(self) -> impl Iterator<Item = usize> {
        (0..THREADS_MAX).filter(move |thread| self.holders >> thread & 1 == 1)
    }
}

/// The state of a running [`Program`].
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Machine {
    /// The threads.
    pub threads: Vec<Thread>,
    /// The variables.
    pub memory: Vec<u64>,
    /// The locks.
    pub locks: Vec<Lock>,
}

impl Machine {
    /// Starts a program.
    ///
    /// # Panics
    ///
    /// If the program has more than [`THREADS_MAX`] threads.
    #[must_use]
    pub fn new(program: &Program) -> Self {
        assert!(
            program.threads.len() <= THREADS_MAX,
            "expected at most {THREADS_MAX} threads, found {}",
            program.threads.len()
        );
        Self {
            threads: vec![Thread::default(); program.threads.len()],
            memory: vec![0; program.variables],
            locks: vec![Lock::default(); program.permits.len()],
        }
    }

    /// Returns a thread's next instruction, or `None` if it has finished or does not exist.
    #[must_use]
    pub fn next(&self, program: &Program, thread: usize) -> Option<Instruction> {
        let state = self.threads.get(thread).filter(|state| Some(state.round) != program.rounds)?;
        program.threads[thread].lines().nth(state.pc)
    }

    /// Returns the lock that a thread is blocked on.
    #[must_use]
    pub fn awaited(&self, program: &Program, thread: usize) -> Option<usize> {
        match self.next(program, thread)? {
            Instruction::Lock(lock) => (self.locks[lock].holders != 0).then_some(lock),
            Instruction::Acquire(lock) => {
                let Lock { holders, exclusive } = self.locks[lock];
                (exclusive || holders.count_ones() >= program.permits[lock]).then_some(lock)
            }
            _ => None,
        }
    }

    /// Returns whether a thread is neither finished nor blocked.
    #[must_use]
    pub fn is_runnable(&self, program: &Program, thread: usize) -> bool {
        self.next(program, thread).is_some() && self.awaited(program, thread).is_none()
    }

    /// Returns the runnable threads, in order.
    pub fn runnable(&self, program: &Program) -> impl Iterator<Item = usize> {
        (0..self.threads.len()).filter(|&thread| self.is_runnable(program, thread))
    }

    /// Returns whether all threads have finished.
    #[must_use]
    pub fn is_finished(&self, program: &Program) -> bool {
        self.threads.iter().all(|thread| Some(thread.round) == program.rounds)
    }

    /// Returns whether some threads have not finished, and none can run.
    #[must_use]
    pub fn is_deadlocked(&self, program: &Program) -> bool {
        self.runnable(program).next().is_none() && !self.is_finished(program)
    }

    /// Executes a thread's next instruction and returns it. A thread that is not runnable does nothing.
    pub fn step(&mut self, program: &Program, index: usize) -> Option<Instruction> {
        let instruction = self.next(program, index)?;
        if self.awaited(program, index).is_some() {
            return None;
        }

        let thread = &mut self.threads[index];
        let thread_bit = 1 << index;
        match instruction {
            Instruction::Load(variable) => thread.register = Some(self.memory[variable]),
            Instruction::Add => thread.register = Some(thread.register.unwrap_or(0) + 1),
            Instruction::Store(variable) => self.memory[variable] = thread.register.take().unwrap_or(0),
            Instruction::AtomicAdd(variable) => self.memory[variable] += 1,
            Instruction::TryLock(lock, otherwise) if self.locks[lock].holders != 0 => {
                thread.pc = otherwise;
                return Some(instruction);
            }
            Instruction::Lock(lock) | Instruction::TryLock(lock, _) => {
                self.locks[lock] = Lock { holders: thread_bit, exclusive: true };
            }
            Instruction::Acquire(lock) => self.locks[lock].holders |= thread_bit,
            Instruction::Unlock(lock) => {
                self.locks[lock] = Lock { holders: self.locks[lock].holders & !thread_bit, exclusive: false };
            }
        }

        let code = &program.threads[index];
        thread.pc += 1;
        if thread.pc == code.body.len() {
            thread.pc = 0;
            thread.round = thread.round.wrapping_add(1);
        } else if thread.pc == code.body.len() + code.fallback.len() {
            thread.pc = 0;
        }
        Some(instruction)
    }
}
