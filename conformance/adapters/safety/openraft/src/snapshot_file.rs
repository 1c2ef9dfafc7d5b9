//! The file with the last snapshot: its metadata as one line of JSON, then its bytes as openraft sends them.
use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File};
use std::io::{ErrorKind, Write};
use std::path::{Path, PathBuf};

use openraft::{BasicNode, CommittedLeaderId, LogId, Membership, SnapshotMeta, StoredMembership};

use crate::Result;

pub type Meta = SnapshotMeta<u64, BasicNode>;

/// Term, leader and index.
type Position = (u64, u64, u64);
/// The snapshot's id, its last entry, its membership entry, the voters, and the address of each node.
type Header = (String, Option<Position>, Option<Position>, Vec<BTreeSet<u64>>, BTreeMap<u64, String>);

#[derive(Clone)]
pub struct SnapshotFile {
    directory: PathBuf,
}

impl SnapshotFile {
    pub fn new(directory: &Path) -> Self {
        SnapshotFile { directory: directory.into() }
    }

    /// Replaces the file atomically and durably: openraft purges the log as soon as the snapshot is built.
    pub fn save(&self, meta: &Meta, data: &[u8]) -> Result<()> {
        let temporary = self.directory.join("snapshot.tmp");
        let mut file = File::create(&temporary)?;
        file.write_all(&[&serde_json::to_vec(&header_of(meta))?[..], b"\n", data].concat())?;
        file.sync_all()?;
        fs::rename(temporary, self.directory.join("snapshot"))?;
        Ok(File::open(&self.directory)?.sync_all()?)
    }

    pub fn load(&self) -> Result<Option<(Meta, Vec<u8>)>> {
        let bytes = match fs::read(self.directory.join("snapshot")) {
            Err(error) if error.kind() == ErrorKind::NotFound => return Ok(None),
            read => read?,
        };
        let end = bytes.iter().position(|&byte| byte == b'\n').ok_or("the snapshot file has no header")?;
        Ok(Some((meta_of(serde_json::from_slice(&bytes[..end])?), bytes[end + 1..].to_vec())))
    }
}

fn header_of(meta: &Meta) -> Header {
    let position = |id: LogId<u64>| (id.leader_id.term, id.leader_id.node_id, id.index);
    let members = meta.last_membership.membership();
    (
        meta.snapshot_id.clone(),
        meta.last_log_id.map(position),
        meta.last_membership.log_id().map(position),
        members.get_joint_config().clone(),
        members.nodes().map(|(id, node)| (*id, node.addr.clone())).collect(),
    )
}

fn meta_of((snapshot_id, last, membership_entry, voters, addresses): Header) -> Meta {
    let log_id = |(term, leader, index): Position| LogId::new(CommittedLeaderId::new(term, leader), index);
    let nodes: BTreeMap<_, _> = addresses.into_iter().map(|(id, addr)| (id, BasicNode { addr })).collect();
    let last_membership = StoredMembership::new(membership_entry.map(log_id), Membership::new(voters, nodes));
    Meta { last_log_id: last.map(log_id), last_membership, snapshot_id }
}
