//! The replicated state, in memory, and its last snapshot, in a file. It runs unchanged on openraft and under the suite.
use std::sync::{Arc, Mutex, MutexGuard};
use std::{io::Cursor, path::Path, time::SystemTime};

use openraft::{storage::RaftStateMachine, AnyError, BasicNode, Entry, EntryPayload, LogId, RaftSnapshotBuilder};
use openraft::{Snapshot, StorageError, StorageIOError, StoredMembership};

use crate::codec::{Codec, Content, Values};
use crate::snapshot_file::{Meta, SnapshotFile};
use crate::{Result, Types};

type StorageResult<T> = std::result::Result<T, StorageError<u64>>;

#[derive(Debug)]
pub enum Response {
    Applied,
    /// A write was encoded before the cutover, and committed after it. It has no effect.
    Stale,
}

#[derive(Default)]
struct State {
    last_applied: Option<LogId<u64>>,
    membership: StoredMembership<u64, BasicNode>,
    encrypted: bool,
    values: Values,
}

impl State {
    fn of_snapshot(codec: &Codec, meta: &Meta, data: &[u8]) -> Result<Self> {
        let (encrypted, values) = match codec.decode(data)? {
            Content::Plaintext(values) => (false, values),
            Content::Encrypted(values) => (true, values),
            Content::Cutover => return Err("expected a snapshot, got a cutover".into()),
        };
        Ok(State { last_applied: meta.last_log_id, membership: meta.last_membership.clone(), encrypted, values })
    }
}

/// Its clones share the state.
#[derive(Clone)]
pub struct StateMachine {
    codec: Codec,
    /// Written only under the lock of `state`.
    file: SnapshotFile,
    state: Arc<Mutex<State>>,
}

impl StateMachine {
    /// Recovers the last snapshot, since openraft replays only the entries that it has not purged. The master key is
    /// the same on all nodes.
    pub fn open(master_key: [u8; 32], directory: &Path) -> Result<Self> {
        let (codec, file) = (Codec::new(master_key), SnapshotFile::new(directory));
        let state = match file.load()? {
            Some((meta, data)) => State::of_snapshot(&codec, &meta, &data)?,
            None => State::default(),
        };
        Ok(StateMachine { codec, file, state: Arc::new(Mutex::new(state)) })
    }

    /// Reads the applied state of this node.
    pub fn get(&self, key: &str) -> Option<String> {
        self.state().values.get(key).cloned()
    }

    pub(crate) fn encode(&self, values: &Values) -> Result<Vec<u8>> {
        self.codec.encode(values, self.state().encrypted)
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap()
    }

    fn apply_batch(&self, entries: impl IntoIterator<Item = Entry<Types>>) -> Result<Vec<Response>> {
        let mut state = self.state();
        let mut responses = Vec::new();
        for Entry { log_id, payload } in entries {
            // A batch may span the cutover, so each entry reads the flag anew.
            let encrypted = state.encrypted;
            let mut response = Response::Applied;
            match payload {
                EntryPayload::Blank => {}
                EntryPayload::Membership(members) => state.membership = StoredMembership::new(Some(log_id), members),
                EntryPayload::Normal(request) => match self.codec.decode(&request)? {
                    Content::Cutover => state.encrypted = true,
                    Content::Plaintext(_) if encrypted => response = Response::Stale,
                    Content::Encrypted(_) if !encrypted => return Err("an encrypted entry precedes the cutover".into()),
                    Content::Plaintext(values) | Content::Encrypted(values) => state.values.extend(values),
                },
            }
            state.last_applied = Some(log_id);
            responses.push(response);
        }
        Ok(responses)
    }
}

/// openraft stops a node at a storage error.
fn halt(error: impl ToString) -> StorageError<u64> {
    StorageIOError::write_state_machine(AnyError::error(error)).into()
}

impl RaftStateMachine<Types> for StateMachine {
    type SnapshotBuilder = Self;

    async fn applied_state(&mut self) -> StorageResult<(Option<LogId<u64>>, StoredMembership<u64, BasicNode>)> {
        let state = self.state();
        Ok((state.last_applied, state.membership.clone()))
    }

    async fn apply<I: IntoIterator<Item = Entry<Types>> + Send>(&mut self, entries: I) -> StorageResult<Vec<Response>> {
        self.apply_batch(entries).map_err(halt)
    }

    async fn get_snapshot_builder(&mut self) -> Self {
        self.clone()
    }

    async fn begin_receiving_snapshot(&mut self) -> StorageResult<Box<Cursor<Vec<u8>>>> {
        Ok(Box::default())
    }

    async fn install_snapshot(&mut self, meta: &Meta, data: Box<Cursor<Vec<u8>>>) -> StorageResult<()> {
        let installed = State::of_snapshot(&self.codec, meta, data.get_ref()).map_err(halt)?;
        let mut state = self.state();
        self.file.save(meta, data.get_ref()).map_err(halt)?;
        *state = installed;
        Ok(())
    }

    async fn get_current_snapshot(&mut self) -> StorageResult<Option<Snapshot<Types>>> {
        let saved = self.file.load().map_err(halt)?;
        Ok(saved.map(|(meta, data)| Snapshot { meta, snapshot: Box::new(Cursor::new(data)) }))
    }
}

impl RaftSnapshotBuilder<Types> for StateMachine {
    /// It runs beside `apply`, so it reads the values and their log id under one lock.
    async fn build_snapshot(&mut self) -> StorageResult<Snapshot<Types>> {
        let state = self.state();
        let data = self.codec.encode(&state.values, state.encrypted).map_err(halt)?;
        let last_log_id = state.last_applied;
        let snapshot_id = format!("{last_log_id:?}-{:?}", SystemTime::now());
        let meta = Meta { last_log_id, last_membership: state.membership.clone(), snapshot_id };
        self.file.save(&meta, &data).map_err(halt)?;
        Ok(Snapshot { meta, snapshot: Box::new(Cursor::new(data)) })
    }
}
