//! A key-value store on openraft. It encrypts its log and snapshots from a cutover on.
mod codec;
mod snapshot_file;
mod state_machine;

use std::io::Cursor;

use codec::{Codec, Values};
pub use state_machine::{Response, StateMachine};

pub type Result<T> = std::result::Result<T, Box<dyn std::error::Error + Send + Sync>>;

openraft::declare_raft_types!(pub Types: D = Vec<u8>, R = Response);

/// The part of `openraft::Raft` that the store calls.
#[allow(async_fn_in_trait)]
pub trait Consensus {
    async fn write(&self, request: Vec<u8>) -> Result<Response>;
    async fn barrier(&self) -> Result<()>;
}

impl Consensus for openraft::Raft<Types> {
    async fn write(&self, request: Vec<u8>) -> Result<Response> {
        Ok(self.client_write(request).await?.data)
    }

    async fn barrier(&self) -> Result<()> {
        Ok(self.ensure_linearizable().await.map(drop)?)
    }
}

/// Takes the calls of clients. They fail on a follower.
pub struct Store<R> {
    pub raft: R,
    pub state_machine: StateMachine,
}

impl<R: Consensus> Store<R> {
    /// Ends when this node has applied the write.
    pub async fn put(&self, key: &str, value: &str) -> Result<()> {
        // A new leader may have the cutover in its log, and not have applied it yet.
        self.raft.barrier().await?;
        let request = self.state_machine.encode(&Values::from([(key.into(), value.into())]))?;
        match self.raft.write(request).await? {
            Response::Applied => Ok(()),
            Response::Stale => Err("the cutover came first; write again".into()),
        }
    }

    pub async fn cut_over(&self) -> Result<()> {
        self.raft.write(Codec::cutover()).await.map(drop)
    }
}
