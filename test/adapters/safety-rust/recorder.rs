//! The two stores of test/support/safety-transcript.ts. A read returns the callbacks since the last read.
use std::{cell::RefCell, env, rc::Rc, time::Duration};

use cutcheck::{Context, Entry, NodeAdapter, Persist, Raft, RaftError, Restore, Result, Snapshot};

struct Recorder<const LIBRARY: bool> {
    raft: Raft,
    callbacks: Rc<RefCell<Vec<String>>>,
    log: RefCell<Vec<Entry>>,
}

impl<const LIBRARY: bool> Recorder<LIBRARY> {
    fn note(&self, callback: impl Into<String>) -> Result<()> {
        self.callbacks.borrow_mut().push(callback.into());
        Ok(())
    }
}

fn indexes(entries: &[Entry]) -> String {
    entries.iter().map(|entry| entry.index.to_string()).collect::<Vec<_>>().join(",")
}

/// This match and the pattern in `open` have no wildcard: a new variant or field would break such stores.
fn explain(error: RaftError) -> String {
    match error {
        RaftError::Store(_) => format!("{error}, is_dropped: {}", error.is_dropped()),
        RaftError::NotLeader | RaftError::LeadershipLost | RaftError::Replaced | RaftError::NoLeader => "other".into(),
    }
}

impl<const LIBRARY: bool> NodeAdapter for Recorder<LIBRARY> {
    const NAME: &'static str = "recorder";
    const PROPOSALS_OUTLIVE_TERM: bool = !LIBRARY;
    const OWN_LOG: bool = !LIBRARY;
    const SYNCS: bool = !LIBRARY;
    const DIGESTS: bool = !LIBRARY;
    const TIMERS: bool = !LIBRARY;
    const SNAPSHOTS: bool = !LIBRARY;
    const BATCHES: bool = LIBRARY;
    const LATE_SNAPSHOTS: bool = LIBRARY;
    const LATE_LEADERSHIP: bool = LIBRARY;
    const DROPS_PROPOSALS: bool = LIBRARY;
    const FORWARDS_WRITES: bool = LIBRARY;
    const READ_INDEX: bool = LIBRARY;

    fn open(Context { id: _, directory: _, master_key: _, raft }: Context) -> Result<Self> {
        Ok(Recorder { raft, callbacks: Rc::new(vec!["open".into()].into()), log: RefCell::default() })
    }

    fn read(&self, _key: &str) -> Result<Option<String>> {
        Ok(Some(self.callbacks.take().join("; ")))
    }

    fn apply(&self, index: u64, _data: &[u8]) -> Result<()> {
        self.note(format!("apply({index})"))
    }

    fn apply_batch(&self, entries: &[Entry]) -> Result<()> {
        self.note(format!("applyBatch({})", indexes(entries)))
    }

    fn on_leadership(&self, leads: bool, term: u64) {
        _ = self.note(format!("onLeadership({leads},{term})"));
    }

    fn on_append(&self, entries: &[Entry]) -> Result<()> {
        self.log.borrow_mut().extend_from_slice(entries);
        self.note(format!("onAppend({})", indexes(entries)))
    }

    fn read_log(&self) -> Result<Option<Vec<Entry>>> {
        Ok(Self::OWN_LOG.then(|| self.log.borrow().clone()))
    }

    fn digest(&self) -> Result<Option<String>> {
        Ok(Some("keys 1 and 2".into()))
    }

    fn tick(&self, elapsed: Duration) -> Result<()> {
        self.note(format!("tick({})", elapsed.as_millis()))
    }

    fn snapshot(&self, index: u64) -> Result<Option<Snapshot>> {
        self.note("snapshot")?;
        Ok(Some(Snapshot { index, data: b"s".into() }))
    }

    fn begin_snapshot(&self, index: u64) -> Result<Option<Persist>> {
        self.note("beginSnapshot")?;
        let callbacks = self.callbacks.clone();
        Ok(Some(Box::new(move || {
            callbacks.borrow_mut().push("persist".into());
            Ok(Snapshot { index, data: b"s".into() })
        })))
    }

    fn restore(&self, snapshot: &Entry) -> Result<Restore> {
        self.note(format!("restore({})", snapshot.index))?;
        Ok(Restore::Done)
    }

    async fn enable_encryption(&self) -> Result<()> {
        Ok(self.raft.propose(b"on".into()).await.map_err(explain)?)
    }

    async fn write(&self, key: String, value: String) -> Result<()> {
        if key == "forward" {
            return Ok(self.raft.call_leader(value.into()).await.map(drop)?);
        }
        self.raft.barrier().await?;
        Ok(self.raft.propose(value.into()).await?)
    }

    async fn on_call(&self, request: Vec<u8>) -> Result<Vec<u8>> {
        self.note("onCall")?;
        self.raft.propose(request.clone()).await?;
        Ok(request)
    }
}

fn main() -> std::io::Result<()> {
    match env::args().nth(1).as_deref() {
        Some("library") => cutcheck::serve::<Recorder<true>>(),
        _ => cutcheck::serve::<Recorder<false>>(),
    }
}
