//! The Raft library as the store sees it.
use std::collections::BTreeMap;
use std::future::Future;
use std::pin::Pin;
use std::sync::{mpsc, Arc, Mutex, MutexGuard, PoisonError};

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
    /// `call_leader` found no leader, or the leader crashed.
    NoLeader,
    /// The store's own error, from the encoder of `append_with` or from `on_call`.
    Store(Error),
}

impl std::fmt::Display for RaftError {
    fn fmt(&self, formatter: &mut std::fmt::Formatter) -> std::fmt::Result {
        write!(formatter, "{self:?}")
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
    pub fn last(&self) -> u64 {
        self.entries.last_key_value().map_or(0, |(index, _)| *index)
    }
}

/// No code of the store runs while this is locked.
#[derive(Default)]
pub(crate) struct State {
    pub log: Log,
    pub leads: bool,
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

    /// Ends when this leader has applied every entry that its log has now.
    pub async fn barrier(&self) -> Result<(), RaftError> {
        self.on_leader(|state, reply| state.wait_for(state.log.last(), reply)).await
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

    pub(crate) fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl State {
    pub fn wait_for(&mut self, index: u64, reply: Reply<()>) {
        if index <= self.applied {
            _ = reply.send(Ok(()));
        } else {
            self.waiters.push((index, reply));
        }
    }
}
