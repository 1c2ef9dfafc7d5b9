"""An always-encrypted store with its own log and snapshot, on one of several engines: adapter.py ENGINE [VARIANT...]

Python has SQLite, memory maps and O_TMPFILE, which Node lacks. Only its standard library is used.
"""
import hashlib
import hmac
import itertools
import json
import os
import sys

from engines import ENGINES

ENGINE, VARIANTS = sys.argv[1], set(sys.argv[2:])


def xor_stream(key, nonce, data):
    stream = hashlib.shake_256(key + nonce).digest(len(data))
    return (int.from_bytes(data, 'big') ^ int.from_bytes(stream, 'big')).to_bytes(len(data), 'big')


def seal(key, data):
    """The standard library has no cipher. This one is good enough for a test."""
    nonce = os.urandom(12)
    body = nonce + xor_stream(key, nonce, data)
    return hmac.digest(key, body, 'sha256') + body


def unseal(key, data):
    if data[:32] != hmac.digest(key, data[32:], 'sha256'):
        raise ValueError('the key does not fit')
    return xor_stream(key, data[32:44], data[44:])


class Store:
    """Its rows are log/INDEX, data/KEY, applied and keyring. The engine commits them atomically and durably."""

    def __init__(self, directory, master_key):
        self.master_key = master_key
        self.engine = ENGINES[ENGINE](directory, VARIANTS)
        try:
            self.rows = self.engine.load()
            self.keys = json.loads(unseal(master_key, self.rows['keyring'])) if 'keyring' in self.rows else []
            self.data = {name[5:]: self.decrypt(self.rows[name]).decode() for name in self.named('data/')}
            self.applied = int(self.rows.get('applied', 0))
        except Exception:
            self.engine.close()
            raise

    def named(self, prefix):
        return [name for name in self.rows if name.startswith(prefix)]

    def commit(self, changes):
        """None deletes a row."""
        self.rows = {name: value for name, value in {**self.rows, **changes}.items() if value is not None}
        self.engine.commit(changes)

    def key(self, number):
        return bytes.fromhex(self.keys[number - 1]) if number else self.master_key

    def encrypt(self, data):
        return bytes([len(self.keys)]) + seal(self.key(len(self.keys)), data)

    def decrypt(self, data):
        return unseal(self.key(data[0]), data[1:])

    def keyring(self):
        return seal(self.master_key, json.dumps(self.keys).encode())

    def append(self, entries):
        replaced = {name: None for name in self.named('log/') if int(name[4:]) >= int(entries[0]['index'])}
        self.commit({**replaced, **{f"log/{entry['index']}": json.dumps(entry).encode() for entry in entries}})

    def read_log(self):
        return sorted((json.loads(self.rows[name]) for name in self.named('log/')), key=lambda one: int(one['index']))

    def apply(self, index, data):
        changes = {'applied': b'%d' % index}
        command = json.loads(self.decrypt(data)) if data else {}
        # A crash may have left the keyring ahead of the applied index.
        if 'dek' in command and command['dek'] not in self.keys:
            self.keys.append(command['dek'])
            changes['keyring'] = self.keyring()
        if 'key' in command:
            value = command['value'].encode()
            self.data[command['key']] = command['value']
            changes[f"data/{command['key']}"] = self.encrypt(value)
            if VARIANTS & {'spills-plaintext', 'spills-ciphertext'}:
                self.spill(value if 'spills-plaintext' in VARIANTS else self.encrypt(value))
        self.commit(changes)
        self.applied = index

    def spill(self, data):
        descriptor = os.open(self.engine.directory, os.O_TMPFILE | os.O_RDWR)
        os.write(descriptor, data)
        os.close(descriptor)

    def snapshot(self):
        self.commit({name: None for name in self.named('log/') if int(name[4:]) <= self.applied})
        return seal(self.master_key, json.dumps([self.keys, self.data]).encode())

    def restore(self, snapshot):
        if 'links-in-install' in VARIANTS:
            link = os.path.join(self.engine.directory, 'current')
            os.symlink('.', link)
            os.unlink(link)
        self.keys, self.data = json.loads(unseal(self.master_key, bytes.fromhex(snapshot['data'])))
        self.applied = int(snapshot['index'])
        self.commit({
            **{name: None for name in self.named(('log/', 'data/'))},
            **{f'data/{key}': self.encrypt(value.encode()) for key, value in self.data.items()},
            'keyring': self.keyring(), 'applied': b'%d' % self.applied,
        })


class Node:
    """The part of Raft that a kit would provide. Each `on_` method answers a request of the protocol."""
    tickets = itertools.count()

    def __init__(self):
        self.log, self.snapshot, self.store, self.term = {}, None, None, None
        self.proposed, self.appended = {}, {}

    def add(self, data):
        index = max([*self.log, int(self.snapshot['index']) if self.snapshot else 0]) + 1
        self.on_append({'entries': [{'index': str(index), 'term': self.term, 'data': data}]})
        return index

    def on_open(self, args):
        is_interrupted = os.path.exists(os.path.join(args['directory'], 'keyring.tmp'))
        self.store = Store(args['directory'], bytes.fromhex(args['kek']))
        if self.snapshot and int(self.snapshot['index']) > self.store.applied:
            self.store.restore(self.snapshot)
        return {'applied': '-1' if is_interrupted and 'bad-reply' in VARIANTS else str(self.store.applied)}

    def on_close(self, _):
        if self.store:
            self.store.engine.close()
        self.store, self.term, self.proposed, self.appended = None, None, {}, {}

    def on_role(self, args):
        calls = [*(call for call, _ in self.proposed.values()), *self.appended.values()]
        self.proposed, self.appended = {}, {}
        self.term = args['term'] if args['is'] == 'leader' else None
        if self.term:
            self.add('')
        return {'answers': [{'call': call, 'error': 'deposed'} for call in calls]}

    def on_propose(self, args):
        if not self.term:
            return {'answers': [{'call': args['call'], 'error': 'not the leader'}]}
        is_rotation = args['source'] == 'rotation'
        command = {'dek': os.urandom(32).hex()} if is_rotation else {'key': args['key'], 'value': args['value']}
        self.proposed[f'p{next(self.tickets)}'] = (args['call'], command)

    def on_admit(self, args):
        call, command = self.proposed.pop(args['ticket'])
        data = self.store.encrypt(json.dumps(command).encode()).hex()
        self.appended[self.add(data)] = call
        return {'data': data}

    def on_append(self, args):
        entries = args['entries']
        self.log = {index: entry for index, entry in self.log.items() if index < int(entries[0]['index'])}
        self.log.update((int(entry['index']), entry) for entry in entries)
        self.store.append(entries)

    def on_apply(self, args):
        indexes = range(self.store.applied + 1, int(args['to']) + 1)
        for index in indexes:
            self.store.apply(index, bytes.fromhex(self.log[index]['data']))
        return {'answers': [{'call': self.appended.pop(index)} for index in indexes if index in self.appended]}

    def on_read(self, args):
        return {'values': [self.store.data.get(key) for key in args['keys']]}

    def on_compact(self, _):
        self.snapshot = {'index': str(self.store.applied), 'data': self.store.snapshot().hex()}
        return {'snapshot': self.snapshot}

    def on_snapshot_install(self, args):
        self.store.restore(args)
        self.snapshot, self.log = args, {}
        return {'installed': True}

    def on_log_load(self, args):
        self.log, self.snapshot = {int(entry['index']): entry for entry in args['entries']}, args.get('snapshot')

    def on_log_read(self, _):
        return {'entries': self.store.read_log()}

    def on_cancel(self, _):
        pass


DECLARED = dict(proposalsOutliveTerm=False, encryptsState=True, encryption='always', snapshots=True, rotation=True,
                ownLog=True, loadsLog=True, syncs=True, ownSnapshot=True)
nodes = {}


def reply_to(request):
    op = request['op']
    if op == 'hello':
        return {'ok': {'protocol': 1, 'implementation': {'name': ' '.join(sys.argv[1:])}, 'safety': DECLARED}}
    if op in ('reset', 'bye'):
        while nodes:
            nodes.popitem()[1].on_close({})
        return {'ok': {}}
    method = getattr(Node, 'on_' + op.replace('.', '_'), None)
    if method is None:
        return {'unsupported': {'what': op}}
    try:
        ok = method(nodes.setdefault(request['node'], Node()), request.get('args', {})) or {}
    except Exception as error:
        return {'halted': {'reasons': [f'{type(error).__name__}: {error}']}}
    pending = [{'node': name, 'ticket': ticket} for name, node in nodes.items() for ticket in node.proposed]
    return {'ok': {'answers': [], **ok, 'pending': pending}}


for line in sys.stdin:
    received = json.loads(line)
    print(json.dumps({'id': received['id'], **reply_to(received)}), flush=True)
    if received['op'] == 'bye':
        break
