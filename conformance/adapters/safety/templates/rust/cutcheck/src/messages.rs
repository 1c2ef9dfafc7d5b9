//! The messages of docs/safety-protocol.md in the package cutcheck, and their JSON.
use std::{path::PathBuf, time::Duration};

use serde_json::{json, Value};

use crate::{Encryption, Entry, Generation, NodeAdapter, Result};

pub enum Call {
    Write { key: String, value: String },
    Cutover,
    Rotation,
}

pub enum Operation {
    Open { directory: PathBuf, master_key: [u8; 32], generation: Option<u64> },
    Close,
    LoadLog { snapshot: Option<Entry>, entries: Vec<Entry> },
    Partition { isolated: bool },
    Begin { name: String, call: Call },
    Cancel { name: String },
    Replica(Command),
}

/// The operations that concern only the store and the Raft library of one node.
pub enum Command {
    Lead { term: u64 },
    Follow { term: u64, leader: Option<String> },
    Admit { ticket: u64 },
    Drop { ticket: u64 },
    Append(Vec<Entry>),
    Commit { index: u64 },
    Apply { to: u64 },
    Read(Vec<String>),
    Digest,
    Tick(Duration),
    Compact,
    Install(Entry),
    Delay,
    Deliver,
    ReadLog,
}

pub enum Output {
    Nothing,
    Applied(u64),
    Admitted(Option<Vec<u8>>),
    Values(Vec<Option<String>>),
    Digest(Option<String>),
    Snapshot(Option<Entry>),
    Installed(bool),
    Log(Option<Vec<Entry>>),
}

/// The name of a call that has ended, and its result.
pub type Answer = (String, Result<()>);

pub struct Activity {
    /// Node and ticket.
    pub pending: Vec<(String, u64)>,
    pub answers: Vec<Answer>,
}

/// The error does not quote the value, which may be a key or plaintext.
fn field<'a, T>(args: &'a Value, name: &str, expected: &str, read: impl Fn(&'a Value) -> Option<T>) -> Result<T> {
    let got = if args[name].is_null() { "nothing" } else { "something else" };
    read(&args[name]).ok_or_else(|| format!("{name}: expected {expected}, got {got}").into())
}

fn text(args: &Value, name: &str) -> Result<String> {
    field(args, name, "a string", |value| value.as_str().map(String::from))
}

fn decimal(args: &Value, name: &str) -> Result<u64> {
    field(args, name, "a decimal string", |value| value.as_str()?.parse().ok())
}

fn bytes<T: hex::FromHex>(args: &Value, name: &str, expected: &str) -> Result<T> {
    field(args, name, expected, |value| T::from_hex(value.as_str()?).ok())
}

fn entry(args: &Value) -> Result<Entry> {
    Ok(Entry { index: decimal(args, "index")?, term: decimal(args, "term")?, data: bytes(args, "data", "hex")? })
}

fn entries(args: &Value) -> Result<Vec<Entry>> {
    field(args, "entries", "an array", Value::as_array)?.iter().map(entry).collect()
}

/// Reads a field that may be absent.
fn optional<T>(value: &Value, read: impl FnOnce() -> Result<T>) -> Result<Option<T>> {
    (!value.is_null()).then(read).transpose()
}

impl Operation {
    /// `None`: the profile has no such operation.
    pub fn parse(op: &str, args: &Value) -> Result<Option<Self>> {
        let begin = |call| text(args, "call").map(|name| Self::Begin { name, call });
        Ok(Some(match op {
            "open" => Self::Open {
                directory: text(args, "directory")?.into(),
                master_key: bytes(args, "kek", "32 bytes in hex")?,
                generation: optional(&args["generation"], || field(args, "generation", "a position", Value::as_u64))?,
            },
            "close" => Self::Close,
            "log.load" => Self::LoadLog {
                snapshot: optional(&args["snapshot"], || entry(&args["snapshot"]))?,
                entries: entries(args)?,
            },
            "partition" => Self::Partition { isolated: field(args, "isolated", "true or false", Value::as_bool)? },
            "propose" if args["source"] == "rotation" => begin(Call::Rotation)?,
            "propose" => begin(Call::Write { key: text(args, "key")?, value: text(args, "value")? })?,
            "cutover.begin" => begin(Call::Cutover)?,
            "cancel" => Self::Cancel { name: text(args, "call")? },
            _ => return Ok(Command::parse(op, args)?.map(Self::Replica)),
        }))
    }
}

impl Command {
    fn parse(op: &str, args: &Value) -> Result<Option<Self>> {
        Ok(Some(match op {
            "role" if args["is"] == "leader" => Self::Lead { term: decimal(args, "term")? },
            "role" => Self::Follow { term: decimal(args, "term")?, leader: text(args, "leader").ok() },
            "admit" => Self::Admit { ticket: decimal(args, "ticket")? },
            "drop" => Self::Drop { ticket: decimal(args, "ticket")? },
            "append" => Self::Append(entries(args)?),
            "commit" => Self::Commit { index: decimal(args, "index")? },
            "apply" => Self::Apply { to: decimal(args, "to")? },
            "read" => Self::Read(field(args, "keys", "strings", |keys| serde_json::from_value(keys.clone()).ok())?),
            "tick" => Self::Tick(Duration::from_millis(field(args, "ms", "a whole number", Value::as_u64)?)),
            "digest" => Self::Digest,
            "compact" => Self::Compact,
            "snapshot.install" => Self::Install(entry(args)?),
            "delay" => Self::Delay,
            "deliver" => Self::Deliver,
            "log.read" => Self::ReadLog,
            _ => return Ok(None),
        }))
    }
}

pub fn hello<S: NodeAdapter>() -> Value {
    let encryption = match S::ENCRYPTION {
        Encryption::ByCall => "by-call",
        Encryption::Always => "always",
        Encryption::ByConfiguration => "by-configuration",
    };
    let generation = |earlier: &Generation| match earlier.encrypts {
        true => json!({ "name": earlier.name, "encrypts": true }),
        false => json!({ "name": earlier.name }),
    };
    json!({
        "protocol": 1,
        "implementation": { "name": S::NAME, "language": "Rust" },
        "safety": {
            "proposalsOutliveTerm": S::PROPOSALS_OUTLIVE_TERM, "encryptsState": S::ENCRYPTS_STATE,
            "snapshots": S::SNAPSHOTS || S::LATE_SNAPSHOTS, "rotation": S::ROTATION, "timers": S::TIMERS,
            "partitions": true, "batches": S::BATCHES, "lateSnapshots": S::LATE_SNAPSHOTS,
            "lateLeadership": S::LATE_LEADERSHIP, "dropsProposals": S::DROPS_PROPOSALS,
            "forwardsWrites": S::FORWARDS_WRITES, "readIndex": S::READ_INDEX,
            "encryption": encryption, "encryptsBelowRaft": S::ENCRYPTS_BELOW_RAFT, "ownLog": S::OWN_LOG,
            "earlierGenerations": S::earlier_generations().iter().map(generation).collect::<Value>(),
            "loadsLog": true, "syncs": S::SYNCS, "ownSnapshot": S::OWN_SNAPSHOT, "digests": S::DIGESTS,
        },
    })
}

/// The `ok` of an operation of a node.
pub fn ok(output: Output, Activity { pending, answers }: Activity) -> Value {
    let mut ok = match output {
        Output::Nothing | Output::Admitted(None) | Output::Snapshot(None) | Output::Log(None) => json!({}),
        Output::Applied(index) => json!({ "applied": index.to_string() }),
        Output::Admitted(Some(data)) => json!({ "data": hex::encode(data) }),
        Output::Values(values) => json!({ "values": values }),
        Output::Snapshot(Some(Entry { index, data, .. })) => {
            json!({ "snapshot": { "index": index.to_string(), "data": hex::encode(data) } })
        }
        Output::Digest(None) => json!({}),
        Output::Digest(Some(digest)) => json!({ "digest": digest }),
        Output::Installed(installed) => json!({ "installed": installed }),
        Output::Log(Some(entries)) => {
            let entry = |Entry { index, term, data }| json!({ "index": index.to_string(), "term": term.to_string(), "data": hex::encode::<Vec<u8>>(data) });
            json!({ "entries": entries.into_iter().map(entry).collect::<Value>() })
        }
    };
    let answer = |(call, result): &Answer| match result {
        Ok(()) => json!({ "call": call }),
        Err(error) => json!({ "call": call, "error": error.to_string() }),
    };
    ok["pending"] =
        pending.iter().map(|(node, ticket)| json!({ "node": node, "ticket": ticket.to_string() })).collect();
    ok["answers"] = answers.iter().map(answer).collect();
    ok
}
