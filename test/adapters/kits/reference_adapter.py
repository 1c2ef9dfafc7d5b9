"""The reference behind the five functions of the Python kit: `reference_adapter.py KIT [--own] -- COMMAND`.

KIT is the folder that has the kit. COMMAND starts reference-server.js, which has the replicas. With `--own` their log entries have another
layout, the one of own-layout.ts.
"""
import json
import subprocess
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, sys.argv[1])

from cutcheck import replicas, serve  # noqa: E402
from cutcheck.aes_gcm import decrypt, encrypt  # noqa: E402
from cutcheck.key_entries import key_entry  # noqa: E402

AAD = b"a log entry of another store"
IN_MEMORY = "--in-memory" in sys.argv
FILES = {"sidecar": "encryption/keys.json", "identity": "encryption/log-id", "log": "log/**"}
server = subprocess.Popen(sys.argv[sys.argv.index("--") + 1:], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)


reasons = {}


def error_of(names):
    """What a store of its own would raise: a class for each reason, the cause innermost."""
    error = None
    for name in names:
        known = {reason: kind for kind, reason in reasons.items()}
        kind = known.get(name) or type(name, (Exception,), {})
        reasons[kind] = name
        outer = kind(name)
        outer.__cause__ = error
        error = outer
    return error


def call(*message, give=None):
    server.stdin.write(json.dumps(message) + "\n")
    server.stdin.flush()
    answer = json.loads(server.stdout.readline())
    for payload in answer.pop("given"):
        give(bytes.fromhex(payload))
    if "no" in answer:
        raise error_of(answer["no"])
    return answer


class ReferenceStore:
    def __init__(self, place):
        self.id = place.directory
        call("open", self.id, {"directory": place.directory, "node": place.node, "kek": place.kek.hex(), "sync": place.sync})

    def close(self):
        call("close", self.id)

    def append(self, entries):
        call("append", self.id, [{**entry._asdict(), "data": entry.data.hex()} for entry in entries])

    def apply(self, index, give):
        return error_of(call("apply", self.id, index, give=give)["refused"])

    again = apply

    def commit(self, index):
        call("commit", self.id, index)

    def state(self):
        state = call("state", self.id)
        return {**state, **{name: int(state[name]) for name in ("applied", "first", "last")}}


class CheckingStore(ReferenceStore):
    """It compares what `key_entry` reads in each applied payload with the keys that it then has."""

    def __init__(self, place):
        super().__init__(place)
        self.place = place

    def apply(self, index, give):
        payloads = []

        def note(payload):
            payloads.append(payload)
            give(payload)

        refusal = super().apply(index, note)
        entry = key_entry(payloads[0]) if payloads and refusal is None else None
        if entry is not None and entry["is"] == "rotation":
            key_id, wrapped = entry["key"]
            assert key_id in [key["id"] for key in self.state()["keys"]], "key_entry has read an unknown key"
            assert len(decrypt(self.place.kek, wrapped[:12], wrapped[12:])) == 32
        self.place.passed("applied")
        return refusal


class Own:
    def write(self, index, content):
        payload = content.payload
        if content.sealed is not None:
            key_id, key, nonce = content.sealed
            payload = b"\1\0" + encrypt(key, nonce, payload, AAD) + nonce + key_id.to_bytes(4, "little") + b"\xee"
        return b"P" + payload + content.id.to_bytes(8, "little")


serve(replicas(
    name="reference behind five functions", open=CheckingStore, reasons=reasons, in_memory=IN_MEMORY,
    format=Own() if "--own" in sys.argv else None, decides=["log", "halts"] if "--decides" in sys.argv else [],
    operations={"compact": lambda store, args: call("compact", store.id)},
    declare={
        "caps": ["disk.dir", "crash.points"] + ([] if IN_MEMORY else ["compact"]), "crashPoints": ["applied"],
        "files": FILES if IN_MEMORY else {**FILES, "fsm": "fsm/**"},
        "choices": {"base/sidecar-json": "strict"},
    },
))
