//! The example store, wrapped so that it depends on every optional part of the kit. The argument plants a fault.
#[path = "../store.rs"]
mod store;

use std::cell::{Cell, RefCell};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::SeqCst};
use std::{env, fs, future::poll_fn, path::PathBuf, sync::Arc, task::Poll, thread, time::Duration};

use cutcheck::{Context, Entry, NodeAdapter, Raft, Restore, Result, Snapshot};

/// The first byte of an entry that holds only its own index.
const MARK: u8 = 2;

struct Full {
    inner: store::Store,
    raft: Raft,
    directory: PathBuf,
    /// The last term whose barrier has passed.
    ready: Arc<AtomicU64>,
    term: Cell<u64>,
    applied: Cell<u64>,
    defers: Cell<bool>,
    threads: RefCell<Vec<thread::JoinHandle<()>>>,
}

fn has_fault(name: &str) -> bool {
    env::args().nth(1).as_deref() == Some(name)
}

async fn mark(raft: &Raft) -> Result<()> {
    let entry = raft.append_with(|index| Ok([&[MARK], &index.to_be_bytes()[..]].concat())).await?;
    Ok(raft.applied(&entry).await?)
}

impl Full {
    /// Waits for a thread. It starts its work only in `idle`, so a kit that skips `idle` always fails.
    async fn background_work(&self) {
        let (done, waker) = (Arc::new(AtomicBool::new(false)), poll_fn(|cx| Poll::Ready(cx.waker().clone())).await);
        let flag = done.clone();
        self.threads.borrow_mut().push(thread::spawn(move || {
            thread::park();
            assert!(!has_fault("thread-panics"), "planted in a thread");
            flag.store(true, SeqCst);
            waker.wake();
        }));
        poll_fn(|_| if done.load(SeqCst) { Poll::Ready(()) } else { Poll::Pending }).await
    }
}

impl NodeAdapter for Full {
    const NAME: &'static str = "full";
    const PROPOSALS_OUTLIVE_TERM: bool = false;
    const SNAPSHOTS: bool = true;
    const ROTATION: bool = true;
    const TIMERS: bool = true;
    const OWN_LOG: bool = true;

    fn open(context: Context) -> Result<Self> {
        println!("this is no reply");
        let (raft, directory) = (context.raft.clone(), context.directory.clone());
        let (ready, term, applied, defers, threads) = Default::default();
        Ok(Full { inner: store::Store::open(context)?, raft, directory, ready, term, applied, defers, threads })
    }

    fn on_append(&self, entries: &[Entry]) -> Result<()> {
        Ok(entries.iter().try_for_each(|entry| fs::write(self.directory.join(entry.index.to_string()), &entry.data))?)
    }

    fn apply(&self, index: u64, data: &[u8]) -> Result<()> {
        assert_eq!(self.applied.replace(index) + 1, index);
        assert_eq!(fs::read(self.directory.join(index.to_string()))?, data);
        match data {
            [] => Ok(()),
            [MARK, own @ ..] if own == index.to_be_bytes() => Ok(()),
            _ => self.inner.apply(index, data),
        }
    }

    fn on_leadership(&self, leads: bool, term: u64) {
        self.term.set(term);
        let (raft, ready) = (self.raft.clone(), self.ready.clone());
        self.raft.spawn(async move {
            if leads && raft.barrier().await.is_ok() {
                ready.store(term, SeqCst);
            }
        });
    }

    async fn write(&self, key: String, value: String) -> Result<()> {
        assert!(!has_fault("write-panics"), "planted in a call");
        if self.ready.load(SeqCst) != self.term.get() {
            return Err("not ready".into());
        }
        self.background_work().await;
        self.inner.write(key, value).await
    }

    fn read(&self, key: &str) -> Result<Option<String>> {
        self.inner.read(key)
    }

    async fn enable_encryption(&self) -> Result<()> {
        assert_eq!(self.raft.call_leader(b"cutover".into()).await?, b"cutover");
        Ok(())
    }

    async fn on_call(&self, request: Vec<u8>) -> Result<Vec<u8>> {
        mark(&self.raft).await?;
        if request == b"cutover" {
            self.inner.enable_encryption().await?;
        }
        Ok(request)
    }

    async fn rotate_key(&self) -> Result<()> {
        mark(&self.raft).await
    }

    fn tick(&self, _: Duration) -> Result<()> {
        let raft = self.raft.clone();
        self.raft.spawn(async move { _ = raft.call_leader(b"tick".into()).await });
        Ok(())
    }

    fn snapshot(&self, applied: u64) -> Result<Option<Snapshot>> {
        self.inner.snapshot(applied)
    }

    /// A node that has applied nothing since its start may be restoring its own snapshot, which it must not defer.
    fn restore(&self, snapshot: &Entry) -> Result<Restore> {
        if self.applied.get() > 0 && !self.defers.replace(!self.defers.get()) {
            return Ok(Restore::Later);
        }
        self.applied.set(snapshot.index);
        self.inner.restore(snapshot)
    }

    fn idle(&self) {
        if has_fault("no-idle") {
            return;
        }
        for thread in self.threads.take() {
            thread.thread().unpark();
            _ = thread.join();
        }
    }
}

fn main() -> std::io::Result<()> {
    cutcheck::serve::<Full>()
}
