//! The three nodes: runs one operation, and then their futures until all are idle.
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{mpsc, Arc, Mutex};
use std::{cell::RefCell, mem, path::PathBuf, rc::Rc};

use crate::executor::Executor;
use crate::messages::{Activity, Answer, Operation, Output};
use crate::raft::{Job, Log, State};
use crate::replica::{AnyReplica, Library};
use crate::{Context, Generation, NodeAdapter, Raft, RaftError, Result};

/// A crash drops the fields in this order.
pub struct Node {
    executor: Executor,
    jobs: mpsc::Receiver<Job>,
    replica: Box<dyn AnyReplica>,
    raft: Raft,
}

pub struct Cluster {
    pub nodes: BTreeMap<String, Node>,
    earlier: Vec<Generation>,
    newest: Generation,
    library: Library,
    /// The logs of the nodes that have crashed, or have refused to start.
    logs: BTreeMap<String, Log>,
    isolated: BTreeSet<String>,
    answers: Rc<RefCell<Vec<Answer>>>,
}

impl Cluster {
    pub fn new<S: NodeAdapter>() -> Self {
        Cluster {
            nodes: BTreeMap::new(),
            earlier: S::earlier_generations(),
            newest: Generation::new(S::NAME, S::open),
            library: Library {
                proposals_outlive_term: S::PROPOSALS_OUTLIVE_TERM,
                late_leadership: S::LATE_LEADERSHIP,
                read_index: S::READ_INDEX,
            },
            logs: BTreeMap::new(),
            isolated: BTreeSet::new(),
            answers: Rc::default(),
        }
    }

    /// An error is a request that does not match the protocol.
    pub fn check(&self, id: &str, operation: &Operation) -> Result<()> {
        let count = self.earlier.len() as u64;
        match operation {
            Operation::Open { generation: Some(position), .. } if *position >= count => {
                Err(format!("generation: expected a position below {count}, got {position}").into())
            }
            Operation::Open { .. } | Operation::LoadLog { .. } | Operation::Partition { .. } => Ok(()),
            Operation::Close if self.logs.contains_key(id) => Ok(()),
            _ if self.nodes.contains_key(id) => Ok(()),
            _ => Err(format!("node: expected one that is open, got {id:?}").into()),
        }
    }

    /// An error is a halt.
    pub fn run(&mut self, id: &str, operation: Operation) -> Result<Output> {
        let node = self.nodes.get_mut(id).ok_or("the node is not open");
        match operation {
            Operation::Open { directory, master_key, generation } => {
                return self.open(id, directory, master_key, generation).map(Output::Applied)
            }
            Operation::Close => self.close(id),
            Operation::LoadLog { snapshot, entries } => {
                let mut log = Log::after(snapshot);
                log.put(&entries);
                self.logs.insert(id.into(), log);
            }
            Operation::Partition { isolated: true } => _ = self.isolated.insert(id.into()),
            Operation::Partition { isolated: false } => _ = self.isolated.remove(id),
            Operation::Begin { name, call } => {
                let (node, answers) = (node?, self.answers.clone());
                let call = node.replica.begin(call);
                node.executor.spawn(Some(name.clone()), async move {
                    let result = call.await;
                    answers.borrow_mut().push((name, result));
                });
            }
            Operation::Cancel { name } => node?.executor.cancel(&name),
            Operation::Replica(command) => return node?.replica.run(command),
        }
        Ok(Output::Nothing)
    }

    /// Returns the applied index. A start that fails leaves the log as it was.
    fn open(&mut self, id: &str, directory: PathBuf, master_key: [u8; 32], generation: Option<u64>) -> Result<u64> {
        let log = self.logs.entry(id.into()).or_default().clone();
        let (sender, jobs) = mpsc::channel();
        let raft = Raft { state: Arc::new(Mutex::new(State { log, ..State::default() })), jobs: sender };
        let context = Context { id: id.into(), directory, master_key, raft: raft.clone() };
        let generation = generation.map_or(&self.newest, |position| &self.earlier[position as usize]);
        let replica = (generation.open)(context, self.library)?;
        let applied = raft.state().applied;
        self.nodes.insert(id.into(), Node { executor: Executor::default(), jobs, replica, raft });
        Ok(applied)
    }

    /// The crash. The node's clients get no answer, and its `Raft` refuses everything from now on.
    pub fn close(&mut self, id: &str) {
        let Some(node) = self.nodes.remove(id) else { return };
        node.raft.step_down(true);
        self.logs.insert(id.into(), mem::take(&mut node.raft.state().log));
    }

    /// Runs until all nodes are idle. Work that ends during `idle` may wake a future, so it repeats until none does.
    pub fn settle(&mut self) -> Activity {
        loop {
            while self.step() {}
            self.nodes.values().for_each(|node| node.replica.idle());
            if !self.step() {
                break;
            }
        }
        let mut pending = Vec::new();
        for (id, node) in &self.nodes {
            pending.extend(node.raft.state().pending.keys().map(|ticket| (id.clone(), *ticket)));
        }
        Activity { pending, answers: self.answers.take() }
    }

    /// The leader that the node knows, unless a partition lies between them.
    fn reachable_leader(&self, id: &str, node: &Node) -> Option<String> {
        let leader = node.raft.state().leader.clone()?;
        let partitioned = leader != id && (self.isolated.contains(id) || self.isolated.contains(&leader));
        (!partitioned).then_some(leader)
    }

    /// Starts the queued jobs, and polls the futures that were woken. False: there was nothing to do.
    fn step(&mut self) -> bool {
        let mut jobs = Vec::new();
        for (id, node) in &self.nodes {
            jobs.extend(node.jobs.try_iter().map(|job| match job {
                Job::Spawn(_) => (Some(id.clone()), job),
                Job::CallLeader(..) => (self.reachable_leader(id, node), job),
            }));
        }
        let mut worked = !jobs.is_empty();
        for (target, job) in jobs {
            match (target.and_then(|id| self.nodes.get_mut(&id)), job) {
                (Some(node), Job::Spawn(work)) => node.executor.spawn(None, work),
                (Some(node), Job::CallLeader(request, reply)) if node.raft.state().leads => {
                    let call = node.replica.on_call(request);
                    node.executor.spawn(None, async move { _ = reply.send(call.await.map_err(RaftError::Store)) });
                }
                // The dropped reply tells the caller that there is no leader.
                _ => {}
            }
        }
        for node in self.nodes.values_mut() {
            worked |= node.executor.poll();
        }
        worked
    }
}
