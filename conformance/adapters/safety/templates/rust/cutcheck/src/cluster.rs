//! The three nodes: runs one operation, and then their futures until all are idle.
use std::{cell::RefCell, collections::BTreeMap, mem, rc::Rc};

use crate::messages::{Activity, Answer, Call, Operation, Output};
use crate::node::Node;
use crate::raft::{Job, Log};
use crate::{NodeAdapter, RaftError, Result};

pub struct Cluster<S> {
    pub nodes: BTreeMap<String, Node<S>>,
    /// The logs of the nodes that have crashed.
    logs: BTreeMap<String, Log>,
    answers: Rc<RefCell<Vec<Answer>>>,
}

impl<S: NodeAdapter> Cluster<S> {
    pub fn new() -> Self {
        Cluster { nodes: BTreeMap::new(), logs: BTreeMap::new(), answers: Rc::default() }
    }

    /// An error is a halt.
    pub fn run(&mut self, id: &str, operation: Operation) -> Result<Output> {
        if let Operation::Open { directory, master_key } = operation {
            let node = Node::open(id, directory, master_key, self.logs.get(id).cloned().unwrap_or_default())?;
            let applied = node.raft.state().applied;
            self.nodes.insert(id.into(), node);
            return Ok(Output::Applied(applied));
        }
        let node = self.nodes.get_mut(id).ok_or("the node is not open")?;
        match operation {
            Operation::Open { .. } => unreachable!(),
            Operation::Close => self.close(id),
            Operation::Lead { term } => node.lead(id, term)?,
            Operation::Follow { term, leader } => node.follow(term, leader),
            Operation::Begin { name, call } => {
                let (store, answers) = (node.store.clone(), self.answers.clone());
                node.executor.spawn(Some(name.clone()), async move {
                    let result = match call {
                        Call::Write { key, value } => store.write(key, value).await,
                        Call::Cutover => store.enable_encryption().await,
                        Call::Rotation => store.rotate_key().await,
                    };
                    answers.borrow_mut().push((name, result));
                });
            }
            Operation::Cancel { name } => node.executor.cancel(&name),
            Operation::Admit { ticket } => return node.admit(ticket).map(Output::Admitted),
            Operation::Append(entries) => node.append(&entries)?,
            Operation::Apply { to } => node.apply(to)?,
            Operation::Read(keys) => {
                return keys.iter().map(|key| node.store.read(key)).collect::<Result<_>>().map(Output::Values)
            }
            Operation::Tick(elapsed) => node.store.tick(elapsed)?,
            Operation::Compact => return node.compact().map(Output::Snapshot),
            Operation::Install(snapshot) => return node.install(snapshot).map(Output::Installed),
        }
        Ok(Output::Nothing)
    }

    /// The crash. The node's clients get no answer, and its `Raft` refuses everything from now on.
    pub fn close(&mut self, id: &str) {
        let Some(node) = self.nodes.remove(id) else { return };
        node.step_down(true);
        self.logs.insert(id.into(), mem::take(&mut node.raft.state().log));
    }

    /// Runs until all nodes are idle. Work that ends during `idle` may wake a future, so it repeats until none does.
    pub fn settle(&mut self) -> Activity {
        loop {
            while self.step() {}
            self.nodes.values().for_each(|node| node.store.idle());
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

    /// Starts the queued jobs, and polls the futures that were woken. False: there was nothing to do.
    fn step(&mut self) -> bool {
        let mut jobs = Vec::new();
        for (id, node) in &self.nodes {
            jobs.extend(node.jobs.try_iter().map(|job| match job {
                Job::Spawn(_) => (Some(id.clone()), job),
                Job::CallLeader(..) => (node.leader.clone(), job),
            }));
        }
        let mut worked = !jobs.is_empty();
        for (target, job) in jobs {
            match (target.and_then(|id| self.nodes.get_mut(&id)), job) {
                (Some(node), Job::Spawn(work)) => node.executor.spawn(None, work),
                (Some(node), Job::CallLeader(request, reply)) if node.raft.state().leads => {
                    let store = node.store.clone();
                    let answer = async move { _ = reply.send(store.on_call(request).await.map_err(RaftError::Store)) };
                    node.executor.spawn(None, answer);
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
