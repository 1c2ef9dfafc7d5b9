//! The store on the real crate: a cutover that one node misses, a snapshot install, a leader change, and a restart.
mod log;
mod network;

use std::sync::{Arc, Mutex};
use std::{collections::BTreeSet, fs, path::Path, path::PathBuf, time::Duration};

use log::Log;
use network::{Link, Network};
use openraft::{Config, Raft};
use openraft_store::{Result, StateMachine, Store, Types};

type Node = Store<Raft<Types>>;

fn empty_directory(name: &str) -> Result<PathBuf> {
    let directory = Path::new(env!("CARGO_TARGET_TMPDIR")).join(name);
    if directory.exists() {
        fs::remove_dir_all(&directory)?;
    }
    fs::create_dir_all(&directory)?;
    Ok(directory)
}

/// The clock is paused, so this takes no time, and ends only when all nodes have had ten seconds of work.
async fn settle() {
    tokio::time::sleep(Duration::from_secs(10)).await;
}

async fn assert_replicated(nodes: &[Node], key: &str, value: &str) {
    settle().await;
    for node in nodes {
        let metrics = node.raft.metrics().borrow().clone();
        assert!(metrics.running_state.is_ok(), "node {} has halted: {:?}", metrics.id, metrics.running_state);
        assert_eq!(node.state_machine.get(key).as_deref(), Some(value), "{key} on node {}", metrics.id);
    }
}

#[tokio::test(start_paused = true)]
async fn replicas_agree_and_log_no_plaintext() -> Result<()> {
    let config = Arc::new(Config { enable_elect: false, max_in_snapshot_log_to_keep: 0, ..Config::default() });
    let network = Arc::new(Mutex::new(Network::default()));
    let isolate = |id| network.lock().unwrap().isolated = id;
    let logs: [Log; 3] = Default::default();
    let mut nodes = Vec::new();
    for (id, log) in (1..).zip(&logs) {
        let state_machine = StateMachine::open([7; 32], &empty_directory(&format!("node-{id}"))?)?;
        let raft = Raft::new(id, config.clone(), Link::new(&network, id), log.clone(), state_machine.clone()).await?;
        network.lock().unwrap().nodes.insert(id, raft.clone());
        nodes.push(Store { raft, state_machine });
    }
    nodes[0].raft.initialize(BTreeSet::from([1, 2, 3])).await?;
    settle().await;
    nodes[0].put("before", "public").await?;
    assert_replicated(&nodes, "before", "public").await;

    // The leader retries the first entry that node 3 misses alone. The cutover and the next write follow in one batch.
    isolate(Some(3));
    nodes[0].put("missed", "public").await?;
    settle().await;
    nodes[0].cut_over().await?;
    nodes[0].put("batch", "secret 1").await?;
    isolate(None);
    assert_replicated(&nodes, "batch", "secret 1").await;
    assert!(logs.iter().all(|log| log.contains("public") && !log.contains("secret")));

    // Node 2 needs an entry that the leader has purged.
    isolate(Some(2));
    nodes[0].put("snapshot", "secret 2").await?;
    nodes[0].raft.trigger().snapshot().await?;
    settle().await;
    isolate(None);
    assert_replicated(&nodes, "snapshot", "secret 2").await;
    assert!(nodes[1].raft.metrics().borrow().snapshot.is_some());

    // Node 2 leads with the state of that snapshot, once the lease of node 1 has expired.
    isolate(Some(1));
    settle().await;
    nodes[1].raft.trigger().elect().await?;
    settle().await;
    nodes[1].put("leader", "secret 3").await?;
    isolate(None);
    assert_replicated(&nodes, "leader", "secret 3").await;
    assert!(!logs.iter().any(|log| log.contains("secret")));
    Ok(())
}

#[tokio::test(start_paused = true)]
async fn a_write_survives_a_snapshot_and_a_restart() -> Result<()> {
    let config = Arc::new(Config { max_in_snapshot_log_to_keep: 0, ..Config::default() });
    let network = Arc::new(Mutex::new(Network::default()));
    let (log, directory) = (Log::default(), empty_directory("restart")?);
    let start = || async {
        let state_machine = StateMachine::open([7; 32], &directory)?;
        let raft = Raft::new(1, config.clone(), Link::new(&network, 1), log.clone(), state_machine.clone()).await?;
        Result::Ok(Store { raft, state_machine })
    };
    let node = start().await?;
    node.raft.initialize(BTreeSet::from([1])).await?;
    settle().await;
    node.put("compacted", "value").await?;
    node.raft.trigger().snapshot().await?;
    settle().await;
    node.raft.shutdown().await?;

    let nodes = [start().await?];
    assert_replicated(&nodes, "compacted", "value").await;
    // The node leads again only if it has recovered the membership too.
    nodes[0].put("later", "value").await
}
