//! All that the store adds to run under the profile `safety`.
use cutcheck_openraft::{Application, Context, Raft, Result};
use openraft_store::{Consensus, Response, StateMachine, Store, Types};

struct Suite(Raft<Types>);

impl Consensus for Suite {
    async fn write(&self, request: Vec<u8>) -> Result<Response> {
        Ok(self.0.client_write(request).await?.data)
    }

    async fn barrier(&self) -> Result<()> {
        Ok(self.0.ensure_linearizable().await.map(drop)?)
    }
}

struct Adapter(Store<Suite>);

impl Application for Adapter {
    type Config = Types;
    type StateMachine = StateMachine;
    const NAME: &'static str = "openraft-store";
    const ENCRYPTS_STATE: bool = true;
    const SYNCS: bool = true;
    const OWN_SNAPSHOT: bool = true;

    async fn open(context: Context, raft: Raft<Types>) -> Result<(Self, StateMachine)> {
        let state_machine = StateMachine::open(context.master_key, &context.directory)?;
        Ok((Adapter(Store { raft: Suite(raft), state_machine: state_machine.clone() }), state_machine))
    }

    fn encode(request: &Vec<u8>) -> Vec<u8> {
        request.clone()
    }

    fn decode(bytes: &[u8]) -> Result<Vec<u8>> {
        Ok(bytes.into())
    }

    async fn write(&self, key: String, value: String) -> Result<()> {
        self.0.put(&key, &value).await
    }

    async fn read(&self, key: &str) -> Result<Option<String>> {
        Ok(self.0.state_machine.get(key))
    }

    async fn enable_encryption(&self) -> Result<()> {
        self.0.cut_over().await
    }
}

fn main() -> std::io::Result<()> {
    cutcheck_openraft::serve::<Adapter>()
}
