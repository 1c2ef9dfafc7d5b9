"""The adapter's main loop: it reads requests from stdin and writes replies to stdout, one JSON object per line.

A handler returns the fields of an `ok` reply. If it raises `Refused`, `Halted`, `Unknown` or `Unsupported`, the reply
is the outcome of that name. Any other error becomes a `fault`, which always fails the check.
"""
import json
import os
import struct
import sys
import threading
import traceback


class Refused(Exception):
    """The node refused the request, which had no effect. The reasons begin with the innermost cause."""

    def __init__(self, *reasons):
        super().__init__(", ".join(reasons))
        self.reasons = list(reasons)


class Halted(Refused):
    """The node halted before the entry at this index. `results` are those of the earlier entries."""

    def __init__(self, reasons, index, results):
        super().__init__(*reasons)
        self.index = index
        self.results = results


class Unknown(Exception):
    """The node cannot know whether a proposal, a cutover or an admin call will take effect."""


class Unsupported(Exception):
    """The store does not implement this operation."""


def reasons_of(error, reasons):
    """Returns the reasons of an error and its causes, the innermost first. A `Refused` carries its own reasons."""
    found = []
    while error is not None:
        if isinstance(error, Refused):
            found = error.reasons + found
        for known, reason in reasons.items():
            if isinstance(error, known) and reason not in found:
                found.insert(0, reason)
        error = error.__cause__
    return found


# Integers of 64 bits, which the protocol writes as text.
WIDE = {
    "after", "applied", "applied_after", "applied_before", "applied_index", "ceiling_ms", "commit", "commit_ts",
    "committed", "compacted_through", "consumed_before", "cutover", "cutover_after", "cutover_index",
    "cutover_indexes", "dispatch_cutover", "durable_applied", "expire_at", "first", "firstIndex", "full_node_id",
    "full_node_ids", "index", "last", "latest_applied_index", "leader_latest_applied_index", "lease_ms", "log_first",
    "peer_node_id",
    "proposal_id", "raft_applied_index", "raft_envelope_cutover_index", "raft_index", "read_ts", "request_id", "restored",
    "restored_cutover", "set_index", "sidecar_cutover", "sidecar_index", "sidecar_index_after", "start_after",
    "start_ceiling_ms", "start_cutover", "start_lease_ms", "storage_cutover", "storage_envelope_cutover_index",
    "lost_entry", "term", "through", "write_count",
}


def written(value, name=None):
    """Converts a value for the protocol, which writes bytes as hex, and 64-bit integers as decimal text."""
    if isinstance(value, (bytes, bytearray)):
        return value.hex()
    if isinstance(value, dict):
        return {key: written(inner, key) for key, inner in value.items()}
    if isinstance(value, (list, tuple)):
        return [written(inner, name) for inner in value]
    return str(value) if name in WIDE and type(value) is int else value


# What Python raises for a mistake in the code, where Go would panic. Any other error may be a refusal without a reason,
# and so may a subclass that the store defines.
_BUGS = (
    AssertionError, AttributeError, IndexError, KeyError, NameError, OverflowError, RecursionError, StopIteration,
    TypeError, UnboundLocalError, ZeroDivisionError, struct.error,
)


def _outcome(handler, op, args, node):
    try:
        if handler is None:
            raise Unsupported(op)
        return {"ok": handler(args, node) or {}}
    except Unsupported as error:
        return {"unsupported": {"what": str(error)}}
    except Unknown as error:
        return {"unknown": {"detail": str(error)}}
    except Halted as error:
        return {"halted": {"reasons": error.reasons, "index": error.index, "results": error.results, **_detail(error)}}
    except Refused as error:
        return {"refused": {"reasons": error.reasons, **_detail(error)}}
    except Exception as error:
        traceback.print_exc()
        is_bug = type(error) in _BUGS
        advice = "" if is_bug else ' (if the store refuses with this error, add it to "reasons")'
        return {"fault": {"message": f"{error!r}{advice}", "trace": traceback.format_exc(), "panic": is_bug}}


def _detail(error):
    """The field `detail`: the message of the store's own error behind a refusal."""
    while isinstance(error, Refused):
        error = error.__cause__
    return {} if error is None else {"detail": str(error)}


def _exit_with_trace(failure):
    """An exception in a thread ends the process, which fails the run. Python would only print it."""
    if failure.exc_type is SystemExit:
        return
    traceback.print_exception(failure.exc_type, failure.exc_value, failure.exc_traceback)
    sys.stderr.flush()
    os._exit(1)


def serve(handlers):
    """Serves until cutcheck says `bye`. What your store prints goes to stderr, since stdout belongs to the protocol."""
    replies = os.fdopen(os.dup(1), "w", newline="\n")
    # Redirect the descriptor, to catch C libraries, child processes, and loggers that have kept the old stdout.
    os.dup2(2, 1)
    sys.stdout.flush()
    sys.stdout = sys.stderr
    if threading.excepthook.__module__ in ("_thread", "threading"):  # the store has no hook of its own
        threading.excepthook = _exit_with_trace
    handlers = {"reset": lambda args, node: {}, "bye": lambda args, node: {}, **handlers}
    for line in sys.stdin.buffer:
        request = json.loads(line)
        op = request["op"]
        outcome = _outcome(handlers.get(op), op, request["args"], request.get("node", ""))
        replies.write(json.dumps(written({"id": request["id"], **outcome})) + "\n")
        replies.flush()
        if op == "bye":
            return
