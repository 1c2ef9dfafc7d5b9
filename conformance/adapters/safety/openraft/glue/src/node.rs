//! Calls a state machine as openraft does.
use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, BTreeSet};
use std::{future::Future, rc::Rc, sync::Arc, time::Duration};

use cutcheck::{Context, Encryption, Generation, NodeAdapter, Persist, Restore, Result, Snapshot};
use openraft::{storage::RaftStateMachine, Entry, EntryPayload, LogIdOptionExt, Membership, RaftMetrics};
use openraft::{RaftSnapshotBuilder, ServerState, SnapshotMeta, StoredMembership, Vote};
use tokio::io::{AsyncReadExt, AsyncSeekExt, AsyncWriteExt};
use tokio::task::{JoinSet, LocalSet};
use tokio::{runtime, sync::watch, time::sleep};

use crate::raft::{log_id, Raft};
use crate::Application;

/// The tasks of one node. They run only inside `block_on`, and a crash drops them.
struct Runtime {
    calls: LocalSet,
    tokio: runtime::Runtime,
}

impl Runtime {
    fn block_on<T>(&self, work: impl Future<Output = T>) -> T {
        self.calls.block_on(&self.tokio, work)
    }

    /// The set aborts the call when it is dropped, as a server does when its client times out.
    async fn call<T: 'static>(&self, call: impl Future<Output = Result<T>> + 'static) -> Result<T> {
        let mut task = JoinSet::new();
        task.spawn_local_on(call, &self.calls);
        task.join_next().await.expect("the set has one task")?
    }
}

/// An [`Application`] as the kit sees it.
pub struct Node<A: Application> {
    application: Rc<A>,
    state_machine: Rc<RefCell<A::StateMachine>>,
    raft: Raft<A::Config>,
    runtime: Rc<Runtime>,
    /// Until the node is idle for the first time. A snapshot that the kit offers until then is the node's own.
    starting: Cell<bool>,
}

impl<A: Application> Node<A> {
    /// A state machine that has applied nothing first gets the membership entry that `initialize` puts at index 0.
    pub fn start(context: Context) -> Result<Self> {
        let tokio = runtime::Builder::new_current_thread().enable_all().start_paused(true).build()?;
        let runtime = Rc::new(Runtime { calls: LocalSet::new(), tokio });
        let nodes = BTreeMap::from([1, 2, 3].map(|id| (id, Default::default())));
        let membership = Membership::new(vec![BTreeSet::from([1, 2, 3])], nodes);
        let mut metrics = RaftMetrics::new_initial(context.id.trim_start_matches('n').parse()?);
        metrics.membership_config = Arc::new(StoredMembership::new(Some(log_id(0, 0)), membership.clone()));
        let metrics = Arc::new(watch::channel(metrics).0);
        let raft = Raft { kit: context.raft.clone(), encode: A::encode, responses: Arc::default(), metrics };

        let (application, mut state_machine) = runtime.block_on(A::open(context, raft.clone()))?;
        let (recovered, _) = runtime.block_on(state_machine.applied_state())?;
        let (application, state_machine) = (Rc::new(application), Rc::new(RefCell::new(state_machine)));
        let node = Node { application, state_machine, raft, runtime, starting: Cell::new(true) };
        node.raft.metrics.send_modify(|metrics| metrics.last_applied = recovered);
        if recovered.is_none() {
            node.apply_entries(vec![Entry { log_id: log_id(0, 0), payload: EntryPayload::Membership(membership) }])?;
        }
        Ok(node)
    }

    fn apply_entries(&self, entries: Vec<Entry<A::Config>>) -> Result<()> {
        let ids: Vec<_> = entries.iter().map(|entry| entry.log_id).collect();
        let responses = self.runtime.block_on(self.state_machine.borrow_mut().apply(entries))?;
        if responses.len() != ids.len() {
            return Err(
                format!("apply: expected {} responses, one per entry, got {}", ids.len(), responses.len()).into()
            );
        }
        self.raft.responses.lock().unwrap().extend(ids.iter().map(|id| id.index).zip(responses));
        self.raft.metrics.send_modify(|metrics| metrics.last_applied = ids.last().copied());
        Ok(())
    }
}

/// What openraft would send to a follower, once it has purged the log up to `purged`.
async fn current_snapshot<A: Application>(state_machine: &mut A::StateMachine, purged: u64) -> Result<Snapshot> {
    let mismatch =
        |got: &str| format!("get_current_snapshot: expected a snapshot at index {purged} or later, got {got}");
    let mut current = state_machine.get_current_snapshot().await?.ok_or_else(|| mismatch("none"))?;
    let index = current.meta.last_log_id.index().unwrap_or(0);
    if index < purged {
        return Err(mismatch(&format!("one at index {index}")).into());
    }
    let mut data = Vec::new();
    current.snapshot.rewind().await?;
    current.snapshot.read_to_end(&mut data).await?;
    Ok(Snapshot { index, data })
}

impl<A: Application> NodeAdapter for Node<A> {
    const NAME: &'static str = A::NAME;
    const ENCRYPTION: Encryption = A::ENCRYPTION;
    const ENCRYPTS_STATE: bool = A::ENCRYPTS_STATE;
    const ROTATION: bool = A::ROTATION;
    const TIMERS: bool = A::TIMERS;
    const DIGESTS: bool = A::DIGESTS;
    const FORWARDS_WRITES: bool = A::FORWARDS_WRITES;
    const SYNCS: bool = A::SYNCS;
    const OWN_SNAPSHOT: bool = A::OWN_SNAPSHOT;

    // A request can wait in openraft's channel while its node loses the leadership and wins it again.
    const PROPOSALS_OUTLIVE_TERM: bool = true;
    const BATCHES: bool = true;
    const APPLIES_NO_OPS: bool = true;
    const LATE_SNAPSHOTS: bool = true;
    const LATE_LEADERSHIP: bool = true;
    const READ_INDEX: bool = true;

    fn open(context: Context) -> Result<Self> {
        Self::start(context)
    }

    fn earlier_generations() -> Vec<Generation> {
        A::earlier_generations()
    }

    fn recovered_index(&self) -> u64 {
        self.raft.metrics.borrow().last_applied.index().unwrap_or(0)
    }

    fn apply_batch(&self, entries: &[cutcheck::Entry]) -> Result<()> {
        let typed = |cutcheck::Entry { index, term, data }: &cutcheck::Entry| {
            let payload = if data.is_empty() { EntryPayload::Blank } else { EntryPayload::Normal(A::decode(data)?) };
            Ok(Entry { log_id: log_id(*term, *index), payload })
        };
        self.apply_entries(entries.iter().map(typed).collect::<Result<_>>()?)
    }

    /// openraft gets the builder between two batches, and runs it in a task of its own. It uses only the metadata of
    /// the result: a follower gets the bytes of `get_current_snapshot`.
    fn begin_snapshot(&self, _applied: u64) -> Result<Option<Persist>> {
        let mut builder = self.runtime.block_on(self.state_machine.borrow_mut().get_snapshot_builder());
        let (runtime, state_machine) = (self.runtime.clone(), self.state_machine.clone());
        Ok(Some(Box::new(move || {
            let built = runtime.block_on(builder.build_snapshot())?.meta.last_log_id.index().unwrap_or(0);
            runtime.block_on(current_snapshot::<A>(&mut state_machine.borrow_mut(), built))
        })))
    }

    fn restore(&self, snapshot: &cutcheck::Entry) -> Result<Restore> {
        if self.starting.get() {
            let (expected, got) = (snapshot.index, self.recovered_index());
            return Err(format!(
                "applied_state: expected index {expected} or later, that of its last snapshot, got {got}. openraft \
                 installs no snapshot at a start: persist the state or the snapshot, and load it in open"
            )
            .into());
        }
        let last = log_id(snapshot.term, snapshot.index);
        let last_membership = StoredMembership::clone(&self.raft.metrics.borrow().membership_config);
        let meta = SnapshotMeta { last_log_id: Some(last), last_membership, snapshot_id: last.to_string() };
        let mut state_machine = self.state_machine.borrow_mut();
        self.runtime.block_on(async {
            let mut received = state_machine.begin_receiving_snapshot().await?;
            received.write_all(&snapshot.data).await?;
            received.shutdown().await?;
            state_machine.install_snapshot(&meta, received).await?;
            current_snapshot::<A>(&mut state_machine, snapshot.index).await?;
            self.raft.metrics.send_modify(|metrics| metrics.last_applied = Some(last));
            Ok(Restore::Done)
        })
    }

    fn on_leadership(&self, leads: bool, term: u64) {
        self.raft.metrics.send_modify(|metrics| {
            metrics.state = if leads { ServerState::Leader } else { ServerState::Follower };
            metrics.current_term = term;
            metrics.current_leader = leads.then_some(metrics.id);
            metrics.vote = if leads { Vote::new_committed(term, metrics.id) } else { Vote::new(term, 0) };
        });
    }

    async fn write(&self, key: String, value: String) -> Result<()> {
        let application = self.application.clone();
        self.runtime.call(async move { application.write(key, value).await }).await
    }

    fn read(&self, key: &str) -> Result<Option<String>> {
        self.runtime.block_on(self.application.read(key))
    }

    fn digest(&self) -> Result<Option<String>> {
        self.runtime.block_on(self.application.digest())
    }

    async fn enable_encryption(&self) -> Result<()> {
        let application = self.application.clone();
        self.runtime.call(async move { application.enable_encryption().await }).await
    }

    async fn rotate_key(&self) -> Result<()> {
        let application = self.application.clone();
        self.runtime.call(async move { application.rotate_key().await }).await
    }

    async fn on_call(&self, request: Vec<u8>) -> Result<Vec<u8>> {
        let application = self.application.clone();
        self.runtime.call(async move { application.on_call(request).await }).await
    }

    fn tick(&self, elapsed: Duration) -> Result<()> {
        self.runtime.block_on(async { sleep(elapsed).await });
        Ok(())
    }

    /// The paused clock advances only when no task can run, and no `spawn_blocking` or `tokio::fs` call is in progress.
    fn idle(&self) {
        self.starting.set(false);
        self.runtime.block_on(async { sleep(Duration::from_millis(1)).await });
    }
}
