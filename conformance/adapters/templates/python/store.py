"""Your store, as cutcheck sees it: open, close, append, apply, state.

For now it is an example that keeps its log in one file. It passes the first checks, and decrypts nothing.
"""
import json
import os


class MyStore:
    def __init__(self, place):
        """NEXT: start your store in `place.directory`, and keep it in this object. A start applies nothing. Then replace the other functions."""
        self._path = os.path.join(place.directory, "example.json")
        try:
            with open(self._path) as file:
                self._kept = json.load(file)
        except FileNotFoundError:
            self._kept = {"applied": 0, "log": []}

    def append(self, entries):
        """Truncates your log from the index of the first entry, and appends the entries durably."""
        self._kept["log"][entries[0].index - 1:] = [[entry.type, entry.data.hex()] for entry in entries]
        self._save()

    def apply(self, index, give):
        """Applies the entry at this index of your log.

        Call `give` with its payload just before your state machine gets it, and not at all for an entry without one. Raise an error if the
        replica has to halt.
        """
        kind, data = self._kept["log"][index - 1]
        # The payload follows a version byte and an 8-byte proposal id. After the cutover it is encrypted.
        if kind == "normal" and data.startswith("01") and len(data) >= 18:
            give(bytes.fromhex(data[18:]))
        self._kept["applied"] = index
        self._save()

    def state(self):
        return {"applied": self._kept["applied"], "last": len(self._kept["log"])}

    def close(self):
        """Stop your store."""

    def _save(self):
        with open(self._path, "w") as file:
            json.dump(self._kept, file)
