//! The kit for the profile `safety`. A store implements [`NodeAdapter`], and gets [`Raft`] as its Raft library.
//! [`serve`] makes it a process that `cutcheck` can drive, and [`run_suite`] runs the suite from `cargo test`.
mod adapter;
mod cluster;
mod driver;
mod executor;
mod messages;
mod node;
mod raft;
mod transport;

pub use adapter::{Context, Error, NodeAdapter, Restore, Result, Snapshot};
pub use driver::run_suite;
pub use raft::{Entry, Raft, RaftError};
pub use transport::serve;
