//! What a store implements.
use std::path::PathBuf;

use crate::{Entry, Raft};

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
    /// Snapshots and files are encrypted from the cutover on, like the log. The suite then searches them too.
    const ENCRYPTS_STATE: bool = false;
    /// The store implements `snapshot` and `restore`.
    const SNAPSHOTS: bool = false;
    /// The store implements `rotate_key`.
    const ROTATION: bool = false;
    /// The store implements `tick`.
    const TIMERS: bool = false;
    /// The store keeps its own log, and implements `on_append`.
    const OWN_LOG: bool = false;

    /// Starts a node as a follower, for the first time or after a crash. An error refuses the start.
    fn open(context: Context) -> Result<Self>;
    /// Applies a committed entry. No-ops are left out, unless the store has `OWN_LOG`.
    fn apply(&self, index: u64, data: &[u8]) -> Result<()>;
    /// A new leader may not have applied its log yet: see [`Raft::barrier`] and [`Raft::spawn`].
    fn on_leadership(&self, leads: bool, term: u64);
    /// `Ok` acknowledges the write.
    async fn write(&self, key: String, value: String) -> Result<()>;
    /// The value in the applied state of this replica, whether it leads or not.
    fn read(&self, key: &str) -> Result<Option<String>>;
    /// `Ok` when the cutover is done, by this call or by an earlier one.
    async fn enable_encryption(&self) -> Result<()>;

    /// The applied index that `open` recovered from the node's files. Raft replays the log from there.
    fn recovered_index(&self) -> u64 {
        0
    }
    /// A snapshot at the applied index, or at an earlier one. `None`: not now.
    fn snapshot(&self, applied: u64) -> Result<Option<Snapshot>> {
        unimplemented!("SNAPSHOTS is true, so the store needs the method snapshot")
    }
    /// Replaces the state with the snapshot at this index and term.
    fn restore(&self, snapshot: &Entry) -> Result<Restore> {
        unimplemented!("SNAPSHOTS is true, so the store needs the method restore")
    }
    async fn rotate_key(&self) -> Result<()> {
        unimplemented!("ROTATION is true, so the store needs the method rotate_key")
    }
    /// Time has passed. Under the suite, timers run on this clock alone.
    fn tick(&self, elapsed: std::time::Duration) -> Result<()> {
        unimplemented!("TIMERS is true, so the store needs the method tick")
    }
    /// These entries replace the store's own log from the first one's index on.
    fn on_append(&self, entries: &[Entry]) -> Result<()> {
        unimplemented!("OWN_LOG is true, so the store needs the method on_append")
    }
    /// Answers [`Raft::call_leader`] of another node.
    async fn on_call(&self, request: Vec<u8>) -> Result<Vec<u8>> {
        unimplemented!("the store uses call_leader, so it needs the method on_call")
    }
    /// For a store with threads or a runtime of its own: blocks until only Raft or a tick can make it do more.
    fn idle(&self) {}
}
