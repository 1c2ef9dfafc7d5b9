//! Runs the suite from `cargo test`.
use std::{env, process::Command};

/// Runs `cutcheck run --profile safety OPTIONS -- ADAPTER`, which prints the verdict. `adapter` is a program that
/// calls [`serve`](crate::serve). The variable `CUTCHECK` may name the command; otherwise it must be on the `PATH`.
///
/// # Panics
/// If the store does not pass, or the suite cannot be run.
#[track_caller]
pub fn run_suite(adapter: &str, options: &[&str]) {
    let command = env::var_os("CUTCHECK").filter(|path| !path.is_empty()).unwrap_or("cutcheck".into());
    match Command::new(&command).args(["run", "--profile", "safety"]).args(options).args(["--", adapter]).status() {
        Ok(status) => assert!(status.success(), "cutcheck run did not pass ({status}); its output is above"),
        Err(error) => panic!(
            "cannot start {command:?} ({error}); put the command cutcheck on the PATH, or set CUTCHECK to its path"
        ),
    }
}
