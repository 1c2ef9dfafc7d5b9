//! Errors and panics of the store as halts.
use std::panic::{self, AssertUnwindSafe};
use std::{backtrace::Backtrace, sync::Mutex};

use crate::Result;

pub struct Halt {
    pub reason: String,
    /// Only a panic has one.
    pub stack: Option<String>,
}

/// The first panic on any thread that no reply has reported yet.
static PANIC: Mutex<Option<Halt>> = Mutex::new(None);

pub fn record_panics() {
    let print_panic = panic::take_hook();
    panic::set_hook(Box::new(move |info| {
        PANIC.lock().unwrap().get_or_insert_with(|| Halt {
            reason: info.to_string().replace('\n', " "),
            stack: frames_of_store(&Backtrace::force_capture().to_string()),
        });
        print_panic(info);
    }));
}

pub fn catch_halt<T>(work: impl FnOnce() -> Result<T>) -> Result<T, Halt> {
    let result = panic::catch_unwind(AssertUnwindSafe(work));
    if let Some(halt) = PANIC.lock().unwrap().take() {
        return Err(halt);
    }
    // The store may have replaced the panic hook.
    let result = result.unwrap_or_else(|_| Err("panicked".into()));
    result.map_err(|error| Halt { reason: error.to_string(), stack: None })
}

/// One line for each frame of the store, innermost first. In a backtrace, a frame is a line `N: function`, and with
/// debug info a second line `at file:line:column`. With line tables alone, the function has no path.
fn frames_of_store(backtrace: &str) -> Option<String> {
    let mut frames = Vec::new();
    let mut lines = backtrace.lines().map(str::trim).peekable();
    while let Some(line) = lines.next() {
        let function = line.split_once(": ").map_or(line, |(_, function)| function);
        let place = lines.next_if(|next| next.starts_with("at ")).map(|next| &next[3..]);
        if function.starts_with("cutcheck::transport::") || place.is_some_and(|at| is_in_kit(at, "transport.rs")) {
            break;
        }
        match place {
            _ if is_of_runtime(function) => {}
            Some(place) if is_in_store(place) => frames.push(format!("at {function} ({place})")),
            None if function.contains("::") => frames.push(format!("at {function}")),
            _ => {}
        }
    }
    (!frames.is_empty()).then(|| frames.join("\n"))
}

fn is_of_runtime(function: &str) -> bool {
    let crates = ["std::", "core::", "alloc::", "__rust", "tokio::", "cutcheck::"];
    crates.iter().any(|name| function.trim_start_matches(['<', '&']).starts_with(name))
}

fn is_in_kit(place: &str, file: &str) -> bool {
    place.contains(&format!("cutcheck/src/{file}"))
}

fn is_in_store(place: &str) -> bool {
    let of_runtime = ["/rustc/", "/rustlib/", "/tokio-"].iter().any(|folder| place.contains(folder));
    place.contains(".rs:") && !of_runtime && !is_in_kit(place, "")
}
