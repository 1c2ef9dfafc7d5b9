//! The store and the Raft library of one node, from its start to its crash. The suite decides all that consensus would.
use std::{future::Future, pin::Pin, rc::Rc, slice};

use crate::messages::{Call, Command, Output};
use crate::raft::{Log, Proposal, ProposalDropped};
use crate::{Entry, NodeAdapter, Persist, Raft, RaftError, Restore, Result, Snapshot};

/// The declarations that hold for all generations.
#[derive(Clone, Copy)]
pub struct Library {
    pub proposals_outlive_term: bool,
    pub late_leadership: bool,
    pub read_index: bool,
}

type LocalFuture<T> = Pin<Box<dyn Future<Output = Result<T>>>>;

/// A replica without the type of its store, which may differ between generations.
pub trait AnyReplica {
    fn run(&mut self, command: Command) -> Result<Output>;
    fn begin(&self, call: Call) -> LocalFuture<()>;
    fn on_call(&self, request: Vec<u8>) -> LocalFuture<Vec<u8>>;
    fn idle(&self);
}

enum LateWork {
    Leadership { leads: bool, term: u64 },
    Persist(Persist),
}

pub struct Replica<S> {
    /// The queue from `delay` to `deliver`. It may refer to the store, so a crash drops it first.
    delayed: Option<Vec<LateWork>>,
    store: Rc<S>,
    id: String,
    raft: Raft,
    library: Library,
    term: u64,
}

impl<S: NodeAdapter> AnyReplica for Replica<S> {
    fn run(&mut self, command: Command) -> Result<Output> {
        match command {
            Command::Lead { term } => self.lead(term)?,
            Command::Follow { term, leader } => self.follow(term, leader)?,
            Command::Admit { ticket } => return self.admit(ticket).map(Output::Admitted),
            Command::Drop { ticket } => self.drop_proposal(ticket),
            Command::Append(entries) => self.append(&entries)?,
            Command::Commit { index } => self.raft.state().read_index.iter_mut().for_each(|at| *at = index.max(*at)),
            Command::Apply { to } => self.apply(to)?,
            Command::Read(keys) => {
                return keys.iter().map(|key| self.store.read(key)).collect::<Result<_>>().map(Output::Values)
            }
            Command::Digest if S::DIGESTS => return self.store.digest().map(Output::Digest),
            Command::Digest => {}
            Command::Tick(elapsed) if S::TIMERS => self.store.tick(elapsed)?,
            Command::Tick(_) => {}
            Command::Compact => return self.compact().map(Output::Snapshot),
            Command::Install(snapshot) => return self.install(snapshot).map(Output::Installed),
            Command::Delay => _ = self.delayed.get_or_insert_with(Vec::new),
            Command::Deliver => return self.deliver().map(Output::Snapshot),
            Command::ReadLog => return self.store.read_log().map(Output::Log),
        }
        Ok(Output::Nothing)
    }

    fn begin(&self, call: Call) -> LocalFuture<()> {
        let store = self.store.clone();
        Box::pin(async move {
            match call {
                Call::Write { key, value } => store.write(key, value).await,
                Call::Cutover => store.enable_encryption().await,
                Call::Rotation if S::ROTATION => store.rotate_key().await,
                Call::Rotation => Err("this generation has no key rotation".into()),
            }
        })
    }

    fn on_call(&self, request: Vec<u8>) -> LocalFuture<Vec<u8>> {
        let store = self.store.clone();
        Box::pin(async move { store.on_call(request).await })
    }

    fn idle(&self) {
        self.store.idle();
    }
}

impl<S: NodeAdapter> Replica<S> {
    /// If the store's state is older than the snapshot, it restores that.
    pub fn start(id: String, store: S, raft: Raft, library: Library) -> Result<Self> {
        let mut applied = store.recovered_index();
        let replica = Replica { delayed: None, store: Rc::new(store), id, raft, library, term: 0 };
        let snapshot = replica.raft.state().log.snapshot.clone();
        if let Some(snapshot) = snapshot.filter(|snapshot| snapshot.index > applied) {
            let Restore::Done = replica.restore(&snapshot)? else { return Err("it defers its own snapshot".into()) };
            applied = snapshot.index;
        }
        replica.raft.state().applied = applied;
        Ok(replica)
    }

    /// A node that still leads loses its term first, and its futures do not run in between.
    fn lead(&mut self, term: u64) -> Result<()> {
        self.follow(term, Some(self.id.clone()))?;
        let mut state = self.raft.state();
        let no_op = [Entry { index: state.log.last() + 1, term, data: Vec::new() }];
        state.log.put(&no_op);
        state.leads = true;
        state.read_index = self.library.read_index.then_some(no_op[0].index);
        drop(state);
        self.notify(true)?;
        self.report(&no_op)
    }

    fn follow(&mut self, term: u64, leader: Option<String>) -> Result<()> {
        self.term = term;
        self.raft.state().leader = leader;
        if self.raft.step_down(!self.library.proposals_outlive_term) {
            self.notify(false)?;
        }
        Ok(())
    }

    fn notify(&mut self, leads: bool) -> Result<()> {
        let work = LateWork::Leadership { leads, term: self.term };
        if self.library.late_leadership { self.schedule(work) } else { self.perform(work) }.map(drop)
    }

    /// Queues the work during a delay, and otherwise performs it.
    fn schedule(&mut self, work: LateWork) -> Result<Option<Entry>> {
        let Some(queue) = &mut self.delayed else { return self.perform(work) };
        queue.push(work);
        Ok(None)
    }

    /// Returns the new snapshot, if the work has made one.
    fn perform(&self, work: LateWork) -> Result<Option<Entry>> {
        match work {
            LateWork::Leadership { leads, term } => self.store.on_leadership(leads, term),
            LateWork::Persist(persist) => return Ok(self.keep(persist()?)),
        }
        Ok(None)
    }

    fn deliver(&mut self) -> Result<Option<Entry>> {
        let mut snapshot = None;
        for work in self.delayed.take().unwrap_or_default() {
            snapshot = self.perform(work)?.or(snapshot);
        }
        Ok(snapshot)
    }

    /// Appends a pending proposal. `None`: the node does not lead, or the store refused to encode it.
    fn admit(&self, ticket: u64) -> Result<Option<Vec<u8>>> {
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

    fn drop_proposal(&self, ticket: u64) {
        let Some(proposal) = self.raft.state().pending.remove(&ticket) else { return };
        _ = proposal.reply.send(Err(RaftError::Store(ProposalDropped.into())));
    }

    fn append(&self, entries: &[Entry]) -> Result<()> {
        self.raft.state().log.put(entries);
        self.report(entries)
    }

    fn report(&self, entries: &[Entry]) -> Result<()> {
        if S::OWN_LOG {
            self.store.on_append(entries)?;
        }
        Ok(())
    }

    fn apply(&self, to: u64) -> Result<()> {
        let from = self.raft.state().applied + 1;
        let mut batch = Vec::new();
        for index in from..=to {
            let entry = self.raft.state().log.entries.get(&index).cloned().ok_or("the log has no such entry")?;
            if S::APPLIES_NO_OPS || !entry.data.is_empty() {
                batch.push(entry);
            }
        }
        if !S::BATCHES {
            for Entry { index, data, .. } in batch {
                self.store.apply(index, &data)?;
                self.raft.state().advance(index);
            }
        } else if !batch.is_empty() {
            self.store.apply_batch(&batch)?;
        }
        self.raft.state().advance(to.max(from - 1));
        Ok(())
    }

    /// Takes a snapshot. `None`: it is delayed, or the store has none that is newer than the last.
    fn compact(&mut self) -> Result<Option<Entry>> {
        let applied = self.raft.state().applied;
        if S::LATE_SNAPSHOTS {
            let Some(persist) = self.store.begin_snapshot(applied)? else { return Ok(None) };
            return self.schedule(LateWork::Persist(persist));
        }
        let snapshot = if S::SNAPSHOTS { self.store.snapshot(applied)? } else { None };
        Ok(snapshot.and_then(|snapshot| self.keep(snapshot)))
    }

    /// `None`: it is not newer than the last snapshot.
    fn keep(&self, Snapshot { index, data }: Snapshot) -> Option<Entry> {
        let log = &mut self.raft.state().log;
        if index <= log.snapshot.as_ref().map_or(0, |last| last.index) {
            return None;
        }
        log.snapshot = Some(Entry { index, term: log.entries.get(&index).map_or(0, |entry| entry.term), data });
        log.snapshot.clone()
    }

    /// An earlier generation may have no snapshots.
    fn restore(&self, snapshot: &Entry) -> Result<Restore> {
        if S::SNAPSHOTS || S::LATE_SNAPSHOTS {
            self.store.restore(snapshot)
        } else {
            Ok(Restore::Later)
        }
    }

    /// False: the store has deferred it.
    fn install(&self, snapshot: Entry) -> Result<bool> {
        let Restore::Done = self.restore(&snapshot)? else { return Ok(false) };
        let mut state = self.raft.state();
        state.applied = snapshot.index;
        state.log = Log::after(Some(snapshot));
        Ok(true)
    }
}
