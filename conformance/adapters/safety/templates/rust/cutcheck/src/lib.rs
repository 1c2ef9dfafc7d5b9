//! The kit for the profile `safety`. A store implements [`NodeAdapter`], and gets [`Raft`] as its Raft library.
//! [`serve`] makes it a process that `cutcheck` can drive, and [`run_suite`] runs the suite from `cargo test`.
mod adapter;
mod cluster;
mod driver;
mod executor;
mod generation;
mod halt;
mod messages;
mod raft;
mod replica;
mod transport;

pub use adapter::{Context, Encryption, Error, NodeAdapter, Persist, Restore, Result, Snapshot};
pub use driver::run_suite;
pub use generation::Generation;
pub use raft::{Entry, Raft, RaftError};
pub use transport::serve;
