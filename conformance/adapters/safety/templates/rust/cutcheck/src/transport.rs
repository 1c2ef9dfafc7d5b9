//! Requests from stdin, replies to stdout, and panics as halts.
use std::io::{self, Write};
use std::os::fd::AsFd;
use std::panic::{self, AssertUnwindSafe};
use std::{fs::File, sync::Mutex};

use serde_json::{json, Value};

use crate::cluster::Cluster;
use crate::messages::{hello, ok, Operation};
use crate::{NodeAdapter, Result};

/// The first panic on any thread that no reply has reported yet.
static PANIC: Mutex<Option<String>> = Mutex::new(None);

/// Serves a store until the suite ends. From this call on, all that the process prints goes to stderr.
pub fn serve<S: NodeAdapter>() -> io::Result<()> {
    let mut replies = take_stdout()?;
    let print_panic = panic::take_hook();
    panic::set_hook(Box::new(move |info| {
        PANIC.lock().unwrap().get_or_insert(info.to_string().replace('\n', " "));
        print_panic(info);
    }));
    let mut cluster = Cluster::<S>::new();
    for line in io::stdin().lines() {
        let request: Value = serde_json::from_str(&line?)?;
        let mut reply = respond(&mut cluster, &request)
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
fn respond<S: NodeAdapter>(cluster: &mut Cluster<S>, request: &Value) -> Result<Value> {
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
        *cluster = Cluster::new();
        return Ok(json!({ "ok": {} }));
    }
    let Some(operation) = Operation::parse(op, &request["args"])? else {
        return Ok(json!({ "unsupported": { "what": op } }));
    };
    if op != "open" && !cluster.nodes.contains_key(id) {
        return Err(format!("node: expected one that is open, got {id:?}").into());
    }
    Ok(match catch_halt(|| Ok(ok(cluster.run(id, operation)?, cluster.settle()))) {
        Ok(fields) => json!({ "ok": fields }),
        Err(reason) => json!({ "halted": { "reasons": [reason.to_string()] } }),
    })
}

fn catch_halt<T>(work: impl FnOnce() -> Result<T>) -> Result<T> {
    let result = panic::catch_unwind(AssertUnwindSafe(work));
    match PANIC.lock().unwrap().take() {
        Some(message) => Err(message.into()),
        // The store may have replaced the panic hook.
        None => result.unwrap_or_else(|_| Err("panicked".into())),
    }
}
