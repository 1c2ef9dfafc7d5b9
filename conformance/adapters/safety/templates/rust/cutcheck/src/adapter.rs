//! What a store implements.
use std::path::PathBuf;

use crate::{Entry, Generation, Raft};

pub type Error = Box<dyn std::error::Error + Send + Sync>;
pub type Result<T, E = Error> = std::result::Result<T, E>;

/// What a node is started with.
pub struct Context {
    /// `n1`, `n2` or `n3`.
    pub id: String,
    /// The node's own directory. It exists, is empty at first, and survives a crash.
    pub directory: PathBuf,
    /// The same on all nodes.
    pub master_key: [u8; 32],
    pub raft: Raft,
}

pub struct Snapshot {
    /// The last entry that it includes.
    pub index: u64,
    pub data: Vec<u8>,
}

/// The second half of [`NodeAdapter::begin_snapshot`]. It may return the state of that moment or a later one, if the
/// index says so.
pub type Persist = Box<dyn FnOnce() -> Result<Snapshot>>;

/// When encryption counts as on.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Encryption {
    /// When `enable_encryption` is acknowledged.
    ByCall,
    /// From the first start.
    Always,
    /// When the last node has restarted into a generation that encrypts: see [`NodeAdapter::earlier_generations`].
    ByConfiguration,
}

pub enum Restore {
    Done,
    /// Nothing has changed. The leader offers its snapshot again.
    Later,
}

/// One node of a store. The kit runs three in one process, and calls them all on one thread.
///
/// The async methods are calls of clients. They may wait for Raft, and an error refuses the call. When the client
/// times out, the future is dropped. The other methods must not wait for Raft, and an error halts the node. So does
/// a panic, on any thread. A crash drops the node's futures and then the node, which should flush nothing.
#[allow(async_fn_in_trait, unused_variables)]
pub trait NodeAdapter: Sized + 'static {
    /// The name in the verdict.
    const NAME: &'static str;
    /// Can a proposal that was pending when its node lost the leadership still be appended, once that node leads
    /// again? With most Raft libraries it can. Say false only if the store checks the term atomically with the append.
    const PROPOSALS_OUTLIVE_TERM: bool;
    /// Only a store with `ByCall` implements `enable_encryption`.
    const ENCRYPTION: Encryption = Encryption::ByCall;
    /// Snapshots and files are encrypted from the cutover on, like the log. The suite then searches them too.
    const ENCRYPTS_STATE: bool = false;
    /// Entries and snapshots are plaintext in memory, so only files are searched. Needs `ENCRYPTS_STATE` and `OWN_LOG`.
    const ENCRYPTS_BELOW_RAFT: bool = false;
    /// The store implements `snapshot` and `restore`.
    const SNAPSHOTS: bool = false;
    /// The store implements `rotate_key`.
    const ROTATION: bool = false;
    /// The store implements `tick`.
    const TIMERS: bool = false;
    /// The store implements `digest`.
    const DIGESTS: bool = false;
    /// The store keeps its own log, and implements `on_append`.
    const OWN_LOG: bool = false;
    /// The store fsyncs all that it must not lose. `--crash all` then tests power loss too.
    const SYNCS: bool = false;
    /// The store saves its snapshots itself, and `open` recovers from them. `--crash all` then withholds Raft's copy.
    const OWN_SNAPSHOT: bool = false;

    // What the store's real Raft library does. The suite does the same only where it is declared.

    /// The store implements `apply_batch` instead of `apply`.
    const BATCHES: bool = false;
    /// No-ops are applied too.
    const APPLIES_NO_OPS: bool = Self::OWN_LOG;
    /// The store implements `begin_snapshot` and `restore`, and needs no `snapshot`.
    const LATE_SNAPSHOTS: bool = false;
    /// `on_leadership` may come late, after calls and entries of the new term. [`Raft`] itself changes at once.
    const LATE_LEADERSHIP: bool = false;
    /// A leader may drop a proposal and keep its term: see [`RaftError::is_dropped`](crate::RaftError::is_dropped).
    const DROPS_PROPOSALS: bool = false;
    /// `write` is called on followers too, and uses [`Raft::call_leader`].
    const FORWARDS_WRITES: bool = false;
    /// [`Raft::barrier`] waits only for the commit index and the term's no-op, not for the whole log.
    const READ_INDEX: bool = false;

    /// Starts a node as a follower, for the first time or after a crash. An error refuses the start.
    fn open(context: Context) -> Result<Self>;
    /// Applies a committed entry. No-ops are left out, unless the store has `OWN_LOG` or `APPLIES_NO_OPS`.
    fn apply(&self, index: u64, data: &[u8]) -> Result<()> {
        unimplemented!("BATCHES is false, so the store needs the method apply")
    }
    /// A new leader may not have applied its log yet: see [`Raft::barrier`] and [`Raft::spawn`]. A lost leadership
    /// reports the term that ended it, so a leader that wins term 2 gets `(false, 2)` and then `(true, 2)`.
    fn on_leadership(&self, leads: bool, term: u64);
    /// `Ok` acknowledges the write.
    async fn write(&self, key: String, value: String) -> Result<()>;
    /// The value in the applied state of this replica, whether it leads or not.
    fn read(&self, key: &str) -> Result<Option<String>>;
    /// `Ok` when the cutover is done, by this call or by an earlier one.
    async fn enable_encryption(&self) -> Result<()> {
        Err("the store has no method enable_encryption".into())
    }

    /// Earlier releases, configurations or master keys, oldest first. The suite upgrades from them to `open`.
    fn earlier_generations() -> Vec<Generation> {
        Vec::new()
    }
    /// Applies committed entries. A batch is never empty, and may span the cutover or a rotation.
    fn apply_batch(&self, entries: &[Entry]) -> Result<()> {
        unimplemented!("BATCHES is true, so the store needs the method apply_batch")
    }
    /// The applied index that `open` recovered from the node's files. Raft replays the log from there.
    fn recovered_index(&self) -> u64 {
        0
    }
    /// A snapshot at the applied index, or at an earlier one. `None`: not now.
    fn snapshot(&self, applied: u64) -> Result<Option<Snapshot>> {
        unimplemented!("SNAPSHOTS is true, so the store needs the method snapshot")
    }
    /// Begins a snapshot at the applied index. Later entries may be applied before the result runs. `None`: not now.
    fn begin_snapshot(&self, applied: u64) -> Result<Option<Persist>> {
        unimplemented!("LATE_SNAPSHOTS is true, so the store needs the method begin_snapshot")
    }
    /// Replaces the state with the snapshot at this index and term.
    fn restore(&self, snapshot: &Entry) -> Result<Restore> {
        unimplemented!("the store has snapshots, so it needs the method restore")
    }
    async fn rotate_key(&self) -> Result<()> {
        unimplemented!("ROTATION is true, so the store needs the method rotate_key")
    }
    /// Any text of at most 4,096 characters that stands for the replicated state that `read` does not show, such as the
    /// ids and dates of keys. Replicas of one generation must agree on it at equal applied index. So it covers only
    /// what the log up to that index determines: no wrapped bytes, and no local keys. `None`: none now.
    fn digest(&self) -> Result<Option<String>> {
        unimplemented!("DIGESTS is true, so the store needs the method digest")
    }
    /// Time has passed. Under the suite, timers run on this clock alone.
    fn tick(&self, elapsed: std::time::Duration) -> Result<()> {
        unimplemented!("TIMERS is true, so the store needs the method tick")
    }
    /// These entries replace the store's own log from the first one's index on. A new leader gets its no-op here,
    /// after `on_leadership`.
    fn on_append(&self, entries: &[Entry]) -> Result<()> {
        unimplemented!("OWN_LOG is true, so the store needs the method on_append")
    }
    /// The entries in the store's own log, as `on_append` got them. `--crash all` checks that none is lost.
    fn read_log(&self) -> Result<Option<Vec<Entry>>> {
        Ok(None)
    }
    /// Answers [`Raft::call_leader`] of another node. It may wait for Raft.
    async fn on_call(&self, request: Vec<u8>) -> Result<Vec<u8>> {
        Err("the leader has no method on_call".into())
    }
    /// For a store with threads or a runtime of its own: blocks until only Raft or a tick can make it do more.
    fn idle(&self) {}
}
