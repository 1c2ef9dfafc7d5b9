//! The Raft library as the store sees it.
use std::collections::BTreeMap;
use std::sync::{mpsc, Arc, Mutex, MutexGuard, PoisonError};
use std::{future::Future, mem, pin::Pin};

use futures_channel::oneshot;

use crate::{Error, Result};

/// A log entry. `data` is empty in the no-op of a new leader.
#[derive(Clone, Debug)]
pub struct Entry {
    pub index: u64,
    pub term: u64,
    pub data: Vec<u8>,
}

#[derive(Debug)]
pub enum RaftError {
    NotLeader,
    /// The entry may still be committed.
    LeadershipLost,
    /// Another leader has overwritten the entry.
    Replaced,
    /// `call_leader` found no leader, a partition lies between them, or the leader crashed.
    NoLeader,
    /// The store's own error, from the encoder of `append_with` or from `on_call`. Also a dropped proposal.
    Store(Error),
}

/// It is no variant of `RaftError`, since stores match on that without a wildcard.
#[derive(Debug)]
pub(crate) struct ProposalDropped;

impl std::fmt::Display for ProposalDropped {
    fn fmt(&self, formatter: &mut std::fmt::Formatter) -> std::fmt::Result {
        formatter.write_str("proposal dropped")
    }
}

impl std::error::Error for ProposalDropped {}

impl RaftError {
    /// The leader has dropped the proposal, and still leads. The entry is in no log. Only with `DROPS_PROPOSALS`.
    pub fn is_dropped(&self) -> bool {
        matches!(self, RaftError::Store(error) if error.is::<ProposalDropped>())
    }
}

impl std::fmt::Display for RaftError {
    fn fmt(&self, formatter: &mut std::fmt::Formatter) -> std::fmt::Result {
        match self {
            RaftError::Store(error) => error.fmt(formatter),
            _ => write!(formatter, "{self:?}"),
        }
    }
}

impl std::error::Error for RaftError {}

pub(crate) type Reply<T> = oneshot::Sender<Result<T, RaftError>>;

pub(crate) struct Proposal {
    pub encode: Box<dyn FnOnce(u64) -> Result<Vec<u8>> + Send>,
    pub reply: Reply<Entry>,
}

/// Work for the kit's thread.
pub(crate) enum Job {
    Spawn(Pin<Box<dyn Future<Output = ()> + Send>>),
    CallLeader(Vec<u8>, Reply<Vec<u8>>),
}

/// What the library keeps across a crash. Compaction leaves the entries: they still say whose entry had an index.
#[derive(Clone, Default)]
pub(crate) struct Log {
    pub entries: BTreeMap<u64, Entry>,
    pub snapshot: Option<Entry>,
}

impl Log {
    /// A log that has nothing but the snapshot.
    pub fn after(snapshot: Option<Entry>) -> Self {
        Log { entries: snapshot.iter().map(|last| (last.index, last.clone())).collect(), snapshot }
    }

    pub fn last(&self) -> u64 {
        self.entries.last_key_value().map_or(0, |(index, _)| *index)
    }

    /// Replaces the log from the first entry's index on.
    pub fn put(&mut self, entries: &[Entry]) {
        for entry in entries {
            self.entries.split_off(&entry.index);
            self.entries.insert(entry.index, entry.clone());
        }
    }
}

/// No code of the store runs while this is locked.
#[derive(Default)]
pub(crate) struct State {
    pub log: Log,
    pub leads: bool,
    /// The leader of this term, if the node knows it.
    pub leader: Option<String>,
    /// With `READ_INDEX`, what a barrier waits for: the commit index, and at least the term's no-op.
    pub read_index: Option<u64>,
    pub applied: u64,
    pub last_ticket: u64,
    pub pending: BTreeMap<u64, Proposal>,
    /// Each waits until its index is applied.
    pub waiters: Vec<(u64, Reply<()>)>,
}

/// The Raft library of one node, until its crash. The handle and its futures are `Send`, and work on any executor.
/// Proposals and waits fail on a follower, and when the node loses its leadership.
#[derive(Clone)]
pub struct Raft {
    pub(crate) state: Arc<Mutex<State>>,
    pub(crate) jobs: mpsc::Sender<Job>,
}

impl Raft {
    /// Ends when this node has applied the entry. Proposals that are pending at the same time have no order.
    pub async fn propose(&self, data: Vec<u8>) -> Result<(), RaftError> {
        self.applied(&self.append(data).await?).await
    }

    /// The first half of `propose`: ends when the entry is in the leader's log.
    pub async fn append(&self, data: Vec<u8>) -> Result<Entry, RaftError> {
        self.append_with(|_| Ok(data)).await
    }

    /// Like `append`, but `encode` gets the index, and runs atomically with the append. Its error drops the proposal.
    pub async fn append_with(
        &self,
        encode: impl FnOnce(u64) -> Result<Vec<u8>> + Send + 'static,
    ) -> Result<Entry, RaftError> {
        self.on_leader(|state, reply| {
            state.last_ticket += 1;
            state.pending.insert(state.last_ticket, Proposal { encode: Box::new(encode), reply });
        })
        .await
    }

    /// The second half of `propose`.
    pub async fn applied(&self, entry: &Entry) -> Result<(), RaftError> {
        self.on_leader(|state, reply| match state.log.entries.get(&entry.index) {
            Some(Entry { term, .. }) if *term == entry.term => state.wait_for(entry.index, reply),
            _ => _ = reply.send(Err(RaftError::Replaced)),
        })
        .await
    }

    /// Ends when this leader has applied every entry that its log has now. With `READ_INDEX`: every entry that is
    /// committed now, and its no-op.
    pub async fn barrier(&self) -> Result<(), RaftError> {
        self.on_leader(|state, reply| state.wait_for(state.read_index.unwrap_or(state.log.last()), reply)).await
    }

    /// Calls `on_call` of the leader that this node knows.
    pub async fn call_leader(&self, request: Vec<u8>) -> Result<Vec<u8>, RaftError> {
        let (reply, answer) = oneshot::channel();
        _ = self.jobs.send(Job::CallLeader(request, reply));
        answer.await.unwrap_or(Err(RaftError::NoLeader))
    }

    /// Runs background work on the kit's executor, until it ends or the node crashes. It needs no `idle`.
    pub fn spawn(&self, work: impl Future<Output = ()> + Send + 'static) {
        _ = self.jobs.send(Job::Spawn(Box::pin(work)));
    }

    /// A `Reply` that is dropped means that the leadership is lost.
    async fn on_leader<T>(&self, register: impl FnOnce(&mut State, Reply<T>)) -> Result<T, RaftError> {
        let (reply, answer) = oneshot::channel();
        match &mut *self.state() {
            state if state.leads => register(state, reply),
            _ => return Err(RaftError::NotLeader),
        }
        answer.await.unwrap_or(Err(RaftError::LeadershipLost))
    }

    /// Fails all who wait. False: the node did not lead.
    pub(crate) fn step_down(&self, drops_proposals: bool) -> bool {
        let mut state = self.state();
        let lost = (mem::take(&mut state.waiters), drops_proposals.then(|| mem::take(&mut state.pending)));
        let led = mem::take(&mut state.leads);
        drop((state, lost));
        led
    }

    pub(crate) fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl State {
    pub fn advance(&mut self, applied: u64) {
        self.applied = applied;
        for (awaited, reply) in mem::take(&mut self.waiters) {
            self.wait_for(awaited, reply);
        }
    }

    pub fn wait_for(&mut self, index: u64, reply: Reply<()>) {
        if index <= self.applied {
            _ = reply.send(Ok(()));
        } else {
            self.waiters.push((index, reply));
        }
    }
}
