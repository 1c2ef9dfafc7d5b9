//! An example store. The first byte of an entry says whether the rest is encrypted.
use std::sync::atomic::{AtomicU64, Ordering::SeqCst};
use std::{cell::RefCell, collections::BTreeMap, sync::Arc};

use aes_gcm::aead::{Aead, AeadCore, KeyInit, OsRng};
use aes_gcm::Aes256Gcm;
use cutcheck::{Context, Entry, NodeAdapter, Raft, Restore, Result, Snapshot};
use serde_json::{json, Value};

const PLAINTEXT: u8 = 0;
const ENCRYPTED: u8 = 1;

pub struct Store {
    raft: Raft,
    cipher: Aes256Gcm,
    state: RefCell<State>,
    /// Shared with the pending proposals.
    term: Arc<AtomicU64>,
}

#[derive(Default)]
struct State {
    encrypted: bool,
    values: BTreeMap<String, String>,
}

impl Store {
    /// A tag, then JSON as it is. From the cutover on: a tag, a random nonce, and the ciphertext.
    fn encode(&self, content: Value) -> Result<Vec<u8>> {
        let json = serde_json::to_vec(&content)?;
        if !self.state.borrow().encrypted {
            return Ok([&[PLAINTEXT], &json[..]].concat());
        }
        let nonce = Aes256Gcm::generate_nonce(OsRng);
        let ciphertext = self.cipher.encrypt(&nonce, &json[..]).map_err(|_| "the value is too long")?;
        Ok([&[ENCRYPTED], &nonce[..], &ciphertext].concat())
    }

    fn decode(&self, bytes: &[u8]) -> Result<Value> {
        let json = match bytes {
            [PLAINTEXT, json @ ..] => json.to_vec(),
            [ENCRYPTED, rest @ ..] if rest.len() >= 12 => {
                let (nonce, ciphertext) = rest.split_at(12);
                self.cipher.decrypt(nonce.into(), ciphertext).map_err(|_| "the ciphertext does not authenticate")?
            }
            _ => return Err("unknown format".into()),
        };
        Ok(serde_json::from_slice(&json)?)
    }
}

impl NodeAdapter for Store {
    const NAME: &'static str = "my-store";
    const PROPOSALS_OUTLIVE_TERM: bool = true;
    const ENCRYPTS_STATE: bool = true;
    const SNAPSHOTS: bool = true;

    fn open(context: Context) -> Result<Self> {
        let cipher = Aes256Gcm::new(&context.master_key.into());
        Ok(Store { raft: context.raft, cipher, state: RefCell::default(), term: Arc::default() })
    }

    fn apply(&self, _index: u64, data: &[u8]) -> Result<()> {
        let command = self.decode(data)?;
        let mut state = self.state.borrow_mut();
        if command == "cutover" {
            state.encrypted = true;
        } else {
            let (key, value) = serde_json::from_value(command)?;
            state.values.insert(key, value);
        }
        Ok(())
    }

    fn on_leadership(&self, _leads: bool, term: u64) {
        self.term.store(term, SeqCst);
    }

    async fn write(&self, key: String, value: String) -> Result<()> {
        let term = Arc::clone(&self.term);
        let term_at_start = term.load(SeqCst);
        // The read barrier: a new leader may have a cutover in its log that it has not applied yet.
        // Remove the next line to see a failure.
        self.raft.barrier().await?;
        let data = self.encode(json!([key, value]))?;
        // This closure runs atomically with the append. The read barrier holds for one term only: if the node has
        // been deposed and elected again since, another leader may have committed the cutover.
        let at_append = move |_index: u64| -> Result<Vec<u8>> {
            if term.load(SeqCst) != term_at_start {
                return Err("the term has changed".into());
            }
            Ok(data)
        };
        let entry = self.raft.append_with(at_append).await?;
        Ok(self.raft.applied(&entry).await?)
    }

    fn read(&self, key: &str) -> Result<Option<String>> {
        Ok(self.state.borrow().values.get(key).cloned())
    }

    async fn enable_encryption(&self) -> Result<()> {
        Ok(self.raft.propose(self.encode(json!("cutover"))?).await?)
    }

    fn snapshot(&self, applied: u64) -> Result<Option<Snapshot>> {
        let state = self.state.borrow();
        Ok(Some(Snapshot { index: applied, data: self.encode(json!([state.encrypted, state.values]))? }))
    }

    fn restore(&self, snapshot: &Entry) -> Result<Restore> {
        let (encrypted, values) = serde_json::from_value(self.decode(&snapshot.data)?)?;
        self.state.replace(State { encrypted, values });
        Ok(Restore::Done)
    }
}
