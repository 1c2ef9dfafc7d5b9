//! Puts the Rust kit of the profile `safety` in the place of openraft 0.9. A store implements [`Application`], brings
//! its `RaftStateMachine` unchanged, and gets [`Raft`] instead of `openraft::Raft`.
mod node;
mod raft;

use openraft::{storage::RaftStateMachine, Entry, RaftTypeConfig};

pub use cutcheck::{run_suite, Context, Encryption, Generation, Result};
pub use node::Node;
pub use raft::Raft;

/// The type of the store's log entries.
pub type Request<A> = <<A as Application>::Config as RaftTypeConfig>::D;

/// One node of a store. Its methods run on a tokio runtime of its own, whose clock is paused. An item without a comment
/// means what it means in [`cutcheck::NodeAdapter`].
#[allow(async_fn_in_trait, unused_variables)]
pub trait Application: Sized + 'static {
    /// The nodes have the ids 1, 2 and 3.
    type Config: RaftTypeConfig<NodeId = u64, Entry = Entry<Self::Config>>;
    type StateMachine: RaftStateMachine<Self::Config>;

    const NAME: &'static str;
    const ENCRYPTION: Encryption = Encryption::ByCall;
    const ENCRYPTS_STATE: bool = false;
    const ROTATION: bool = false;
    /// The suite also moves the runtime's clock by seconds and hours.
    const TIMERS: bool = false;
    const DIGESTS: bool = false;
    const FORWARDS_WRITES: bool = false;
    const SYNCS: bool = false;
    const OWN_SNAPSHOT: bool = false;

    /// Does what the store does around `openraft::Raft::new`, and returns the state machine that it would pass there.
    /// That has recovered at least its last snapshot from `context.directory`: openraft installs none at a start.
    async fn open(context: Context, raft: Raft<Self::Config>) -> Result<(Self, Self::StateMachine)>;
    /// The bytes that the store's `RaftLogStorage` writes for a request. They are never empty.
    fn encode(request: &Request<Self>) -> Vec<u8>;
    fn decode(bytes: &[u8]) -> Result<Request<Self>>;
    async fn write(&self, key: String, value: String) -> Result<()>;
    async fn read(&self, key: &str) -> Result<Option<String>>;

    async fn enable_encryption(&self) -> Result<()> {
        Err("the store has no method enable_encryption".into())
    }
    async fn rotate_key(&self) -> Result<()> {
        unimplemented!("ROTATION is true, so the store needs the method rotate_key")
    }
    async fn digest(&self) -> Result<Option<String>> {
        unimplemented!("DIGESTS is true, so the store needs the method digest")
    }
    async fn on_call(&self, request: Vec<u8>) -> Result<Vec<u8>> {
        Err("the leader has no method on_call".into())
    }
    /// For example `Generation::new("1.0", Node::<old::Store>::start)`.
    fn earlier_generations() -> Vec<Generation> {
        Vec::new()
    }
}

/// Serves a store until the suite ends: see [`cutcheck::serve`].
pub fn serve<A: Application>() -> std::io::Result<()> {
    cutcheck::serve::<Node<A>>()
}
