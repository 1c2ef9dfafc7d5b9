//! A Raft log in memory. Its clones share the entries.
use std::sync::{Arc, Mutex, MutexGuard};
use std::{collections::BTreeMap, ops::RangeBounds};

use openraft::storage::{LogFlushed, RaftLogStorage};
use openraft::{Entry, EntryPayload, LogId, LogState, RaftLogReader, StorageError, Vote};
use openraft_store::Types;

type Result<T> = std::result::Result<T, StorageError<u64>>;

#[derive(Default)]
struct State {
    entries: BTreeMap<u64, Entry<Types>>,
    purged: Option<LogId<u64>>,
    vote: Option<Vote<u64>>,
}

#[derive(Clone, Default)]
pub struct Log(Arc<Mutex<State>>);

impl Log {
    pub fn contains(&self, text: &str) -> bool {
        self.state().entries.values().any(|entry| match &entry.payload {
            EntryPayload::Normal(request) => String::from_utf8_lossy(request).contains(text),
            _ => false,
        })
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.0.lock().unwrap()
    }
}

impl RaftLogReader<Types> for Log {
    async fn try_get_log_entries<R: RangeBounds<u64> + Send>(&mut self, range: R) -> Result<Vec<Entry<Types>>> {
        Ok(self.state().entries.range(range).map(|(_, entry)| entry.clone()).collect())
    }
}

impl RaftLogStorage<Types> for Log {
    type LogReader = Self;

    async fn get_log_state(&mut self) -> Result<LogState<Types>> {
        let state = self.state();
        let last = state.entries.values().next_back().map(|entry| entry.log_id);
        Ok(LogState { last_purged_log_id: state.purged, last_log_id: last.or(state.purged) })
    }

    async fn get_log_reader(&mut self) -> Self {
        self.clone()
    }

    async fn save_vote(&mut self, vote: &Vote<u64>) -> Result<()> {
        self.state().vote = Some(*vote);
        Ok(())
    }

    async fn read_vote(&mut self) -> Result<Option<Vote<u64>>> {
        Ok(self.state().vote)
    }

    async fn append<I>(&mut self, entries: I, flushed: LogFlushed<Types>) -> Result<()>
    where
        I: IntoIterator<Item = Entry<Types>> + Send,
    {
        self.state().entries.extend(entries.into_iter().map(|entry| (entry.log_id.index, entry)));
        flushed.log_io_completed(Ok(()));
        Ok(())
    }

    async fn truncate(&mut self, since: LogId<u64>) -> Result<()> {
        self.state().entries.retain(|index, _| *index < since.index);
        Ok(())
    }

    async fn purge(&mut self, up_to: LogId<u64>) -> Result<()> {
        let mut state = self.state();
        state.entries.retain(|index, _| *index > up_to.index);
        state.purged = Some(up_to);
        Ok(())
    }
}
