# Calls ZooKeeper with kazoo.
# Usage: client.py ADDRESSES            takes calls as lines of JSON (conformance/rehearse/README.md)
#        client.py ADDRESSES ready      exits with 0 when these servers serve clients
#        client.py ADDRESSES healthy    the same, and one of them has to lead
#        client.py ADDRESSES leader     prints the name of the server that leads
#        client.py ADDRESSES applied    prints the number of the last change
#        client.py ADDRESS refuses-plaintext    exits with 0 when this port for elections takes only TLS
import json
import socket
import struct
import sys

addresses, command = sys.argv[1], sys.argv[2] if len(sys.argv) > 2 else None


def ask(address, question):
    """One of the words of four letters, to one server."""
    host, port = address.split(":")
    with socket.create_connection((host, int(port)), 2) as connection:
        connection.sendall(question)
        return b"".join(iter(lambda: connection.recv(4096), b"")).decode()


def status(address):
    """What a server says of itself: its mode, and the last change that it has."""
    said = ask(address, b"srvr")
    lines = dict(line.split(": ", 1) for line in said.splitlines() if ": " in line)
    if "Mode" not in lines:
        raise SystemExit(f"{address} does not serve clients: {said.strip()}")
    return lines


def leader():
    for address in addresses.split(","):
        try:
            if status(address)["Mode"] == "leader":
                return "n" + dict(line.split("=", 1) for line in ask(address, b"conf").splitlines() if "=" in line)["serverId"]
        except (OSError, SystemExit):
            pass
    return ""


def refuses_plaintext(address):
    """Asks for the server's vote in plaintext, as a non-voter with a high id. A port that takes only TLS alerts or hangs up."""
    server_id, empty_vote = 1000, bytes(40)
    host, port = address.split(":")
    with socket.create_connection((host, int(port)), 20) as connection:
        try:
            connection.sendall(struct.pack(">qi", server_id, len(empty_vote)) + empty_vote)
            return connection.recv(1) in (b"", b"\x15")
        except ConnectionResetError:
            return True


def say(answer):
    sys.stdout.write(json.dumps(answer) + "\n")
    sys.stdout.flush()


def serve():
    # The other commands run often, and do without.
    from kazoo.client import KazooClient
    from kazoo.exceptions import NodeExistsError, NoNodeError

    # Like most clients, it goes on to the next server when it loses one.
    client = KazooClient(addresses, timeout=4, randomize_hosts=False, connection_retry={"max_tries": -1, "delay": 0.1, "max_delay": 1})
    client.start_async()

    def then(result, number, done, otherwise=()):
        """Answers a call when its result is there. `otherwise`: what to do after an error of this kind."""
        def answer(result):
            try:
                done(result.get())
            except Exception as error:  # The report counts them.
                for kind, work in otherwise:
                    if isinstance(error, kind):
                        return work()
                say({"id": number, "ok": False, "error": f"{type(error).__name__} {error}".strip()})
        result.rawlink(answer)

    def write(number, path, value):
        # Each of the two either takes effect, or says that it has none.
        stored = lambda _: say({"id": number, "ok": True})
        then(client.set_async(path, value), number, stored, [(NoNodeError, lambda: then(
            client.create_async(path, value), number, stored, [(NodeExistsError, lambda: write(number, path, value))]))])

    def read(number, path):
        # A server may lag. After "sync" it has all that its leader has committed. "sync" needs no quorum, so a leader that
        # was replaced may still answer with an old value. The short session timeout of this client makes that unlikely.
        then(client.sync_async(path), number, lambda _: then(
            client.get_async(path), number, lambda found: say({"id": number, "ok": True, "value": found[0].decode()}),
            [(NoNodeError, lambda: say({"id": number, "ok": True, "value": None}))]))

    for line in sys.stdin:
        call = json.loads(line)
        number = call["id"]
        if "write" not in call and "read" not in call:
            say({"id": number, "ok": False, "unsupported": True})
        elif not client.connected:
            say({"id": number, "ok": False, "error": f"no connection to {addresses}"})
        elif "write" in call:
            write(number, "/" + call["write"], call["value"].encode())
        else:
            read(number, "/" + call["read"])


if command is None:
    serve()
elif command == "leader":
    print(leader())
elif command == "refuses-plaintext":
    if not refuses_plaintext(addresses):
        raise SystemExit(f"error: {addresses} still accepts plaintext")
elif command == "applied":
    print(int(status(addresses)["Zxid"], 16))
else:
    modes = [status(address)["Mode"] for address in addresses.split(",")]
    if command == "healthy" and modes.count("leader") != 1:
        raise SystemExit(f"expected one leader, got {', '.join(modes)}")
