//! One node, from its start to its crash. The suite decides all that consensus would.
use std::sync::{mpsc, Arc, Mutex};
use std::{mem, path::PathBuf, rc::Rc, slice};

use crate::executor::Executor;
use crate::raft::{Job, Log, Proposal, State};
use crate::{Context, Entry, NodeAdapter, Raft, RaftError, Restore, Result, Snapshot};

/// A crash drops the fields in this order.
pub struct Node<S> {
    pub executor: Executor,
    pub jobs: mpsc::Receiver<Job>,
    pub store: Rc<S>,
    pub raft: Raft,
    /// The leader of this term, if the node knows it.
    pub leader: Option<String>,
    term: u64,
}

impl<S: NodeAdapter> Node<S> {
    /// Starts the store. If its state is older than the snapshot, it restores that.
    pub fn open(id: &str, directory: PathBuf, master_key: [u8; 32], log: Log) -> Result<Self> {
        let snapshot = log.snapshot.clone();
        let (sender, jobs) = mpsc::channel();
        let raft = Raft { state: Arc::new(Mutex::new(State { log, ..State::default() })), jobs: sender };
        let store = S::open(Context { id: id.into(), directory, master_key, raft: raft.clone() })?;
        let mut applied = store.recovered_index();
        if let Some(snapshot) = snapshot.filter(|snapshot| snapshot.index > applied) {
            let Restore::Done = store.restore(&snapshot)? else { return Err("it defers its own snapshot".into()) };
            applied = snapshot.index;
        }
        raft.state().applied = applied;
        Ok(Node { executor: Executor::default(), jobs, store: Rc::new(store), raft, leader: None, term: 0 })
    }

    /// A node that still leads loses its term first, and its futures do not run in between.
    pub fn lead(&mut self, id: &str, term: u64) -> Result<()> {
        self.follow(term, Some(id.into()));
        let no_op = [Entry { index: self.raft.state().log.last() + 1, term, data: Vec::new() }];
        self.put(&no_op);
        self.raft.state().leads = true;
        self.store.on_leadership(true, term);
        self.report(&no_op)
    }

    pub fn follow(&mut self, term: u64, leader: Option<String>) {
        (self.term, self.leader) = (term, leader);
        if self.step_down(!S::PROPOSALS_OUTLIVE_TERM) {
            self.store.on_leadership(false, term);
        }
    }

    /// Fails all who wait. False: the node did not lead.
    pub fn step_down(&self, drops_proposals: bool) -> bool {
        let mut state = self.raft.state();
        let lost = (mem::take(&mut state.waiters), drops_proposals.then(|| mem::take(&mut state.pending)));
        let led = mem::take(&mut state.leads);
        drop((state, lost));
        led
    }

    /// Appends a pending proposal. `None`: the node does not lead, or the store refused to encode it.
    pub fn admit(&self, ticket: u64) -> Result<Option<Vec<u8>>> {
        let mut state = self.raft.state();
        let Some(Proposal { encode, reply }) = state.pending.remove(&ticket) else { return Ok(None) };
        let (index, leads) = (state.log.last() + 1, state.leads);
        drop(state);
        let data = if leads { encode(index).map_err(RaftError::Store) } else { Err(RaftError::NotLeader) };
        let entry = data.map(|data| Entry { index, term: self.term, data });
        let data = entry.as_ref().ok().map(|entry| entry.data.clone());
        if let Ok(entry) = &entry {
            self.append(slice::from_ref(entry))?;
        }
        _ = reply.send(entry);
        Ok(data)
    }

    pub fn append(&self, entries: &[Entry]) -> Result<()> {
        self.put(entries);
        self.report(entries)
    }

    /// Replaces the log from the first entry's index on.
    fn put(&self, entries: &[Entry]) {
        let log = &mut self.raft.state().log;
        for entry in entries {
            log.entries.split_off(&entry.index);
            log.entries.insert(entry.index, entry.clone());
        }
    }

    fn report(&self, entries: &[Entry]) -> Result<()> {
        if S::OWN_LOG {
            self.store.on_append(entries)?;
        }
        Ok(())
    }

    pub fn apply(&self, to: u64) -> Result<()> {
        let from = self.raft.state().applied + 1;
        for index in from..=to {
            let entry = self.raft.state().log.entries.get(&index).cloned().ok_or("the log has no such entry")?;
            if S::OWN_LOG || !entry.data.is_empty() {
                self.store.apply(index, &entry.data)?;
            }
            let mut state = self.raft.state();
            state.applied = index;
            for (awaited, reply) in mem::take(&mut state.waiters) {
                state.wait_for(awaited, reply);
            }
        }
        Ok(())
    }

    /// Takes a snapshot. `None`: the store has none that is newer than the last.
    pub fn compact(&self) -> Result<Option<Entry>> {
        let applied = self.raft.state().applied;
        let Some(Snapshot { index, data }) = self.store.snapshot(applied)? else { return Ok(None) };
        let log = &mut self.raft.state().log;
        if index <= log.snapshot.as_ref().map_or(0, |last| last.index) {
            return Ok(None);
        }
        log.snapshot = Some(Entry { index, term: log.entries.get(&index).map_or(0, |entry| entry.term), data });
        Ok(log.snapshot.clone())
    }

    /// False: the store has deferred it.
    pub fn install(&self, snapshot: Entry) -> Result<bool> {
        let Restore::Done = self.store.restore(&snapshot)? else { return Ok(false) };
        let mut state = self.raft.state();
        state.applied = snapshot.index;
        state.log = Log { entries: [(snapshot.index, snapshot.clone())].into(), snapshot: Some(snapshot) };
        Ok(true)
    }
}
