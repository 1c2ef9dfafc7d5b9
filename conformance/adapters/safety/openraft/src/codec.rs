//! The bytes of entries and snapshots: a tag, then JSON as it is, or a random nonce and the ciphertext.
use std::collections::BTreeMap;

use aes_gcm::aead::{Aead, AeadCore, KeyInit, OsRng};
use aes_gcm::Aes256Gcm;

use crate::Result;

// No single bit flip turns one tag into another.
const PLAINTEXT: u8 = 1;
const ENCRYPTED: u8 = 2;
const CUTOVER: u8 = 4;

pub type Values = BTreeMap<String, String>;

pub enum Content {
    Plaintext(Values),
    Encrypted(Values),
    Cutover,
}

#[derive(Clone)]
pub struct Codec(Aes256Gcm);

impl Codec {
    pub fn new(master_key: [u8; 32]) -> Self {
        Codec(Aes256Gcm::new(&master_key.into()))
    }

    pub fn cutover() -> Vec<u8> {
        vec![CUTOVER]
    }

    pub fn encode(&self, values: &Values, encrypted: bool) -> Result<Vec<u8>> {
        let json = serde_json::to_vec(values)?;
        if !encrypted {
            return Ok([&[PLAINTEXT], &json[..]].concat());
        }
        let nonce = Aes256Gcm::generate_nonce(OsRng);
        let ciphertext = self.0.encrypt(&nonce, &json[..]).map_err(|_| "the value is too long")?;
        Ok([&[ENCRYPTED], &nonce[..], &ciphertext].concat())
    }

    pub fn decode(&self, bytes: &[u8]) -> Result<Content> {
        match bytes {
            [PLAINTEXT, json @ ..] => Ok(Content::Plaintext(serde_json::from_slice(json)?)),
            [ENCRYPTED, rest @ ..] if rest.len() >= 12 => {
                let (nonce, ciphertext) = rest.split_at(12);
                let json =
                    self.0.decrypt(nonce.into(), ciphertext).map_err(|_| "the ciphertext does not authenticate")?;
                Ok(Content::Encrypted(serde_json::from_slice(&json)?))
            }
            [CUTOVER] => Ok(Content::Cutover),
            _ => Err("unknown format".into()),
        }
    }
}
