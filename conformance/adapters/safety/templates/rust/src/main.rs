//! The store as a process, for `cutcheck run`, `explore` and `replay`.
mod store;

fn main() -> std::io::Result<()> {
    cutcheck::serve::<store::Store>()
}
