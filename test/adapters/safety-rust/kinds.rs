//! The example store as each kind of store. The first argument names the kind, and a second plants its fault.
#[path = "../store.rs"]
mod store;

use std::collections::BTreeSet;
use std::{env, fs, path::PathBuf, sync::Mutex};

use aes_gcm::aead::{Aead, AeadCore, KeyInit, OsRng};
use aes_gcm::Aes256Gcm;
use cutcheck::{Context, Encryption, Entry, Generation, NodeAdapter, Persist, Raft, Restore, Result, Snapshot};
use store::Store;

const CUTOVER: &[u8] = b"\0\"cutover\"";
/// The file in which a faulty store leaves the plaintext of its last entry.
const LEAK: &str = "leak";

const ALWAYS: u8 = 0;
const BY_CONFIGURATION: u8 = 1;
const BELOW_RAFT: u8 = 2;
const UPGRADE: u8 = 3;
/// On a library that does all that a store can declare.
const LIBRARY: u8 = 4;

/// The directories of the nodes that run `Old`.
static OLD_NODES: Mutex<BTreeSet<PathBuf>> = Mutex::new(BTreeSet::new());

fn is_faulty() -> bool {
    env::args().nth(2).is_some()
}

struct Kind<const KIND: u8> {
    inner: Store,
    raft: Raft,
    directory: PathBuf,
    cipher: Aes256Gcm,
    /// It encrypts entries and snapshots without a cutover.
    encrypts: bool,
}

impl<const KIND: u8> Kind<KIND> {
    fn start(context: Context, encrypts: bool) -> Result<Self> {
        let (raft, directory) = (context.raft.clone(), context.directory.clone());
        let cipher = Aes256Gcm::new(&context.master_key.into());
        let node = Kind { inner: Store::open(context)?, raft, directory, cipher, encrypts };
        OLD_NODES.lock().unwrap().remove(&node.directory);
        node.configure()?;
        // A wrong master key refuses the start.
        for file in fs::read_dir(&node.directory)? {
            let path = file?.path();
            if path.ends_with(LEAK) {
                continue;
            }
            let bytes = fs::read(path)?;
            let (nonce, ciphertext) = bytes.split_at(12);
            node.cipher.decrypt(nonce.into(), ciphertext).map_err(|_| "the log does not authenticate")?;
        }
        Ok(node)
    }

    fn configure(&self) -> Result<()> {
        if self.encrypts {
            self.inner.apply(0, CUTOVER)?;
        }
        Ok(())
    }
}

impl<const KIND: u8> NodeAdapter for Kind<KIND> {
    const NAME: &'static str = "kinds";
    const PROPOSALS_OUTLIVE_TERM: bool = true;
    const ENCRYPTION: Encryption = match KIND {
        ALWAYS | BELOW_RAFT => Encryption::Always,
        BY_CONFIGURATION => Encryption::ByConfiguration,
        _ => Encryption::ByCall,
    };
    const ENCRYPTS_STATE: bool = true;
    const ENCRYPTS_BELOW_RAFT: bool = KIND == BELOW_RAFT;
    const OWN_LOG: bool = KIND == BELOW_RAFT;
    const APPLIES_NO_OPS: bool = false;
    const SNAPSHOTS: bool = KIND != LIBRARY;
    const ROTATION: bool = KIND == UPGRADE;
    const TIMERS: bool = KIND == UPGRADE;
    const BATCHES: bool = KIND == LIBRARY;
    const LATE_SNAPSHOTS: bool = KIND == LIBRARY;
    const LATE_LEADERSHIP: bool = KIND == LIBRARY;
    const DROPS_PROPOSALS: bool = KIND == LIBRARY;
    const FORWARDS_WRITES: bool = KIND == LIBRARY;
    const READ_INDEX: bool = KIND == LIBRARY;

    fn open(context: Context) -> Result<Self> {
        let forgets = KIND == ALWAYS && context.id == "n2" && is_faulty();
        Self::start(context, matches!(KIND, ALWAYS | BY_CONFIGURATION) && !forgets)
    }

    fn earlier_generations() -> Vec<Generation> {
        match KIND {
            BY_CONFIGURATION => vec![
                Generation::new("off", |context| Self::start(context, false)),
                Generation::new("on", |context| Self::start(context, !is_faulty())).encrypts(),
            ],
            UPGRADE => vec![Generation::new("old", Old::open)],
            _ => Vec::new(),
        }
    }

    fn on_append(&self, entries: &[Entry]) -> Result<()> {
        for Entry { index, data, .. } in entries {
            let nonce = Aes256Gcm::generate_nonce(OsRng);
            let ciphertext = self.cipher.encrypt(&nonce, &data[..]).map_err(|_| "too long")?;
            fs::write(self.directory.join(index.to_string()), [&nonce[..], &ciphertext].concat())?;
            if is_faulty() {
                fs::write(self.directory.join(LEAK), data)?;
            }
        }
        Ok(())
    }

    fn apply(&self, index: u64, data: &[u8]) -> Result<()> {
        self.inner.apply(index, data)
    }

    fn apply_batch(&self, entries: &[Entry]) -> Result<()> {
        entries.iter().try_for_each(|entry| self.inner.apply(entry.index, &entry.data))
    }

    fn on_leadership(&self, _leads: bool, _term: u64) {}

    async fn write(&self, key: String, value: String) -> Result<()> {
        if KIND != LIBRARY {
            return self.inner.write(key, value).await;
        }
        // The fault: a follower encodes the write, although it may not have applied the cutover.
        let as_plaintext = is_faulty() && self.inner.snapshot(0)?.is_some_and(|state| state.data[0] == 0);
        self.raft.call_leader(serde_json::to_vec(&(key, value, as_plaintext))?).await?;
        Ok(())
    }

    async fn on_call(&self, request: Vec<u8>) -> Result<Vec<u8>> {
        match serde_json::from_slice(&request)? {
            (key, value, false) => self.inner.write(key, value).await?,
            (key, value, true) => self.raft.propose([vec![0], serde_json::to_vec(&(key, value))?].concat()).await?,
        }
        Ok(Vec::new())
    }

    fn read(&self, key: &str) -> Result<Option<String>> {
        self.inner.read(key)
    }

    async fn enable_encryption(&self) -> Result<()> {
        assert_eq!(Self::ENCRYPTION, Encryption::ByCall);
        let is_peer = |directory: &PathBuf| directory.parent() == self.directory.parent();
        if !is_faulty() && OLD_NODES.lock().unwrap().iter().any(is_peer) {
            return Err("a node is not upgraded yet".into());
        }
        self.inner.enable_encryption().await
    }

    async fn rotate_key(&self) -> Result<()> {
        Ok(())
    }

    fn tick(&self, _: std::time::Duration) -> Result<()> {
        Ok(())
    }

    fn snapshot(&self, applied: u64) -> Result<Option<Snapshot>> {
        self.inner.snapshot(applied)
    }

    fn begin_snapshot(&self, applied: u64) -> Result<Option<Persist>> {
        Ok(self.inner.snapshot(applied)?.map(|snapshot| Box::new(|| Ok(snapshot)) as Persist))
    }

    fn restore(&self, snapshot: &Entry) -> Result<Restore> {
        self.inner.restore(snapshot)?;
        self.configure()?;
        Ok(Restore::Done)
    }
}

/// A release without encryption, and without any optional method.
struct Old(Store);

impl NodeAdapter for Old {
    const NAME: &'static str = "old";
    const PROPOSALS_OUTLIVE_TERM: bool = true;

    fn open(context: Context) -> Result<Self> {
        OLD_NODES.lock().unwrap().insert(context.directory.clone());
        Store::open(context).map(Old)
    }

    fn apply(&self, index: u64, data: &[u8]) -> Result<()> {
        if data == CUTOVER {
            return Err("unknown command".into());
        }
        self.0.apply(index, data)
    }

    fn on_leadership(&self, _leads: bool, _term: u64) {}

    async fn write(&self, key: String, value: String) -> Result<()> {
        self.0.write(key, value).await
    }

    fn read(&self, key: &str) -> Result<Option<String>> {
        self.0.read(key)
    }
}

fn main() -> std::io::Result<()> {
    match env::args().nth(1).as_deref() {
        Some("always") => cutcheck::serve::<Kind<ALWAYS>>(),
        Some("by-configuration") => cutcheck::serve::<Kind<BY_CONFIGURATION>>(),
        Some("below-raft") => cutcheck::serve::<Kind<BELOW_RAFT>>(),
        Some("upgrade") => cutcheck::serve::<Kind<UPGRADE>>(),
        Some("library") => cutcheck::serve::<Kind<LIBRARY>>(),
        other => panic!("expected a kind, got {other:?}"),
    }
}
