"""The adapter: cutcheck starts this program, which passes each request on to your store."""
from cutcheck import replicas, serve
from store import MyStore

serve(replicas(
    name="my-store",
    open=MyStore,
    # Map your exception classes to cutcheck's reasons: `cutcheck explain REASON`, docs/reasons.md.
    reasons={
        # DecryptError: "authentication-failed",
    },
    # The capabilities of your store, and the patterns of its files: see `hello` in docs/protocol.md.
    declare={
        # "caps": ["disk.dir"], "files": {"log": "log/**", "fsm": "db/**"},
        # "stateEncrypted": True,  # the state is encrypted from the cutover on, so cutcheck searches these files for plaintext
    },
))
