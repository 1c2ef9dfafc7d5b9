//! The part of `openraft::Raft` that serves clients.
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use openraft::error::{CheckIsLeaderError, ClientWriteError, ForwardToLeader, RaftError};
use openraft::{raft::ClientWriteResponse, CommittedLeaderId, LogId, RaftMetrics, RaftTypeConfig};
use tokio::sync::watch;

/// The suite does not say which node led a term, so every log id names node 0.
pub(crate) fn log_id(term: u64, index: u64) -> LogId<u64> {
    LogId::new(CommittedLeaderId::new(term, 0), index)
}

/// The methods have the results and errors of those of `openraft::Raft`. `ForwardToLeader` names no leader: use
/// [`Raft::call_leader`].
pub struct Raft<C: RaftTypeConfig> {
    pub(crate) kit: cutcheck::Raft,
    pub(crate) encode: fn(&C::D) -> Vec<u8>,
    /// What the state machine has returned, by index.
    pub(crate) responses: Arc<Mutex<BTreeMap<u64, C::R>>>,
    pub(crate) metrics: Arc<watch::Sender<RaftMetrics<u64, C::Node>>>,
}

/// A derived `Clone` would require it of requests and responses.
impl<C: RaftTypeConfig> Clone for Raft<C> {
    fn clone(&self) -> Self {
        let (responses, metrics) = (self.responses.clone(), self.metrics.clone());
        Raft { kit: self.kit.clone(), encode: self.encode, responses, metrics }
    }
}

impl<C: RaftTypeConfig<NodeId = u64>> Raft<C> {
    /// Ends when this node has applied the request, with the response of its state machine.
    pub async fn client_write(
        &self,
        request: C::D,
    ) -> Result<ClientWriteResponse<C>, RaftError<u64, ClientWriteError<u64, C::Node>>> {
        let bytes = (self.encode)(&request);
        assert!(!bytes.is_empty(), "encode: expected at least one byte, got none; only a blank entry is empty");
        let entry = self.kit.append(bytes).await.map_err(not_leader)?;
        self.kit.applied(&entry).await.map_err(not_leader)?;
        let data = self.responses.lock().unwrap().remove(&entry.index).expect("an applied entry has a response");
        Ok(ClientWriteResponse { log_id: log_id(entry.term, entry.index), data, membership: None })
    }

    /// Ends when this leader has applied its blank entry and all that is committed now. It asks no quorum, so a stale
    /// leader passes, like one that is deposed just after its check.
    pub async fn ensure_linearizable(
        &self,
    ) -> Result<Option<LogId<u64>>, RaftError<u64, CheckIsLeaderError<u64, C::Node>>> {
        self.kit.barrier().await.map_err(not_leader)?;
        Ok(self.metrics.borrow().last_applied)
    }

    /// Has `id`, `membership_config` and `last_applied`. `state`, `current_term`, `vote` and `current_leader` change
    /// when this node wins or loses the leadership, and may do so late.
    pub fn metrics(&self) -> watch::Receiver<RaftMetrics<u64, C::Node>> {
        self.metrics.subscribe()
    }

    /// Takes the place of the store's own RPC to the leader: calls `on_call` there.
    pub async fn call_leader(&self, request: Vec<u8>) -> cutcheck::Result<Vec<u8>> {
        Ok(self.kit.call_leader(request).await?)
    }
}

fn not_leader<N: openraft::Node, E: From<ForwardToLeader<u64, N>>>(_: cutcheck::RaftError) -> RaftError<u64, E> {
    RaftError::APIError(ForwardToLeader::empty().into())
}
