//! A network inside the process, which can isolate one node.
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use openraft::error::{InstallSnapshotError, RPCError, RaftError, RemoteError, Unreachable};
use openraft::raft::{AppendEntriesRequest, AppendEntriesResponse, InstallSnapshotRequest, InstallSnapshotResponse};
use openraft::raft::{VoteRequest, VoteResponse};
use openraft::{network::RPCOption, AnyError, BasicNode, Raft, RaftNetwork, RaftNetworkFactory};
use openraft_store::Types;

type Reply<T, E = openraft::error::Infallible> = Result<T, RPCError<u64, BasicNode, RaftError<u64, E>>>;

#[derive(Default)]
pub struct Network {
    pub nodes: BTreeMap<u64, Raft<Types>>,
    pub isolated: Option<u64>,
}

#[derive(Clone)]
pub struct Link {
    network: Arc<Mutex<Network>>,
    from: u64,
    to: u64,
}

impl Link {
    pub fn new(network: &Arc<Mutex<Network>>, from: u64) -> Self {
        Link { network: network.clone(), from, to: from }
    }

    fn target(&self) -> Result<Raft<Types>, Unreachable> {
        let network = self.network.lock().unwrap();
        let connected = ![Some(self.from), Some(self.to)].contains(&network.isolated);
        let target = network.nodes.get(&self.to).filter(|_| connected).cloned();
        target.ok_or_else(|| Unreachable::new(&AnyError::error("partition")))
    }
}

impl RaftNetworkFactory<Types> for Link {
    type Network = Self;

    async fn new_client(&mut self, to: u64, _: &BasicNode) -> Self {
        Link { to, ..self.clone() }
    }
}

impl RaftNetwork<Types> for Link {
    async fn append_entries(
        &mut self,
        request: AppendEntriesRequest<Types>,
        _: RPCOption,
    ) -> Reply<AppendEntriesResponse<u64>> {
        Ok(self.target()?.append_entries(request).await.map_err(|error| RemoteError::new(self.to, error))?)
    }

    async fn install_snapshot(
        &mut self,
        request: InstallSnapshotRequest<Types>,
        _: RPCOption,
    ) -> Reply<InstallSnapshotResponse<u64>, InstallSnapshotError> {
        Ok(self.target()?.install_snapshot(request).await.map_err(|error| RemoteError::new(self.to, error))?)
    }

    async fn vote(&mut self, request: VoteRequest<u64>, _: RPCOption) -> Reply<VoteResponse<u64>> {
        Ok(self.target()?.vote(request).await.map_err(|error| RemoteError::new(self.to, error))?)
    }
}
