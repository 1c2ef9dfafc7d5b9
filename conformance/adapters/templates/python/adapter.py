"""The adapter: cutcheck starts it, and it answers with your store."""
from cutcheck import replicas, serve
from store import MyStore

serve(replicas(
    name="my-store",
    open=MyStore,
    # Your classes of errors, and what cutcheck calls them: `cutcheck explain REASON`, docs/reasons.md.
    reasons={
        # DecryptError: "authentication-failed",
    },
    # What your store can do beyond the five functions, and where its files are: docs/protocol.md, under `hello`.
    declare={
        # "caps": ["disk.dir"], "files": {"log": "log/**", "fsm": "db/**"},
        # "stateEncrypted": True,  # the state is encrypted from the cutover on, so cutcheck searches these files for plaintext
    },
))
