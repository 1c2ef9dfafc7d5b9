//! Requests from stdin, and replies to stdout.
use std::fs::File;
use std::io::{self, Write};
use std::os::fd::AsFd;

use serde_json::{json, Value};

use crate::cluster::Cluster;
use crate::halt::{catch_halt, record_panics, Halt};
use crate::messages::{hello, ok, Operation};
use crate::{NodeAdapter, Result};

/// Serves a store until the suite ends. From this call on, all that the process prints goes to stderr.
pub fn serve<S: NodeAdapter>() -> io::Result<()> {
    let mut replies = take_stdout()?;
    record_panics();
    let mut cluster = Cluster::new::<S>();
    for line in io::stdin().lines() {
        let request: Value = serde_json::from_str(&line?)?;
        let mut reply = respond::<S>(&mut cluster, &request)
            .unwrap_or_else(|error| json!({ "fault": { "message": error.to_string() } }));
        reply["id"] = request["id"].clone();
        replies.write_all(format!("{reply}\n").as_bytes())?;
        if request["op"] == "bye" {
            break;
        }
    }
    Ok(())
}

/// Redirects the file descriptor, so it also covers C libraries and child processes.
fn take_stdout() -> io::Result<File> {
    let replies = io::stdout().as_fd().try_clone_to_owned()?;
    // SAFETY: dup2 takes no pointer, and leaves both descriptors open.
    match unsafe { libc::dup2(libc::STDERR_FILENO, libc::STDOUT_FILENO) } {
        -1 => Err(io::Error::last_os_error()),
        _ => Ok(replies.into()),
    }
}

/// An error is a request that does not match the protocol.
fn respond<S: NodeAdapter>(cluster: &mut Cluster, request: &Value) -> Result<Value> {
    let (op, id) = (request["op"].as_str().unwrap_or_default(), request["node"].as_str().unwrap_or_default());
    if op == "hello" {
        return Ok(json!({ "ok": hello::<S>() }));
    }
    if op == "reset" || op == "bye" {
        while let Some(id) = cluster.nodes.keys().next().cloned() {
            // A node that has halted may panic again.
            _ = catch_halt(|| {
                cluster.close(&id);
                Ok(())
            });
        }
        *cluster = Cluster::new::<S>();
        return Ok(json!({ "ok": {} }));
    }
    let Some(operation) = Operation::parse(op, &request["args"])? else {
        return Ok(json!({ "unsupported": { "what": op } }));
    };
    cluster.check(id, &operation)?;
    Ok(match catch_halt(|| Ok(ok(cluster.run(id, operation)?, cluster.settle()))) {
        Ok(fields) => json!({ "ok": fields }),
        Err(Halt { reason, stack: None }) => json!({ "halted": { "reasons": [reason] } }),
        Err(Halt { reason, stack }) => json!({ "halted": { "reasons": [reason], "trace": stack } }),
    })
}
