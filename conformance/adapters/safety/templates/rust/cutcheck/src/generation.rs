//! The releases, configurations or master keys that a node can start with.
use crate::replica::{AnyReplica, Library, Replica};
use crate::{Context, NodeAdapter, Result};

type Open = dyn Fn(Context, Library) -> Result<Box<dyn AnyReplica>>;

/// An element of [`NodeAdapter::earlier_generations`].
pub struct Generation {
    pub(crate) name: String,
    pub(crate) encrypts: bool,
    pub(crate) open: Box<Open>,
}

impl Generation {
    /// `open` takes the place of [`NodeAdapter::open`], and may return another type, as in
    /// `Generation::new("1.0", old::Store::open)`. The constants of that type say which methods it has. All others,
    /// such as `ENCRYPTION` and `READ_INDEX`, are those of the newest generation.
    pub fn new<S: NodeAdapter>(name: &str, open: impl Fn(Context) -> Result<S> + 'static) -> Self {
        let open = move |context: Context, library| -> Result<Box<dyn AnyReplica>> {
            let (id, raft) = (context.id.clone(), context.raft.clone());
            let store = open(context).map_err(|error| format!("open: {error}"))?;
            Ok(Box::new(Replica::start(id, store, raft, library)?))
        };
        Generation { name: name.into(), encrypts: false, open: Box::new(open) }
    }

    /// Only for `Encryption::ByConfiguration`: this earlier generation encrypts already.
    pub fn encrypts(self) -> Self {
        Generation { encrypts: true, ..self }
    }
}
