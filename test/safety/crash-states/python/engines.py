"""Engines for adapter.py. Each is correct, and a variant plants a bug unless a comment says otherwise."""
import json
import mmap
import os
import sqlite3
import struct
import zlib

PAGE = 4096
HEADER = struct.Struct('>II')


def sync_directory(path):
    descriptor = os.open(path, os.O_RDONLY)
    os.fsync(descriptor)
    os.close(descriptor)


class Sqlite:
    JOURNAL_MODE, SYNCHRONOUS = 'delete', 'extra'

    def __init__(self, directory, variants):
        self.directory = directory
        self.db = sqlite3.connect(os.path.join(directory, 'db'), isolation_level=None)
        self.db.execute(f'pragma journal_mode={self.JOURNAL_MODE}')
        self.db.execute(f"pragma synchronous={'off' if 'unsynced' in variants else self.SYNCHRONOUS}")
        self.db.execute('create table if not exists kv(name text primary key, value blob)')

    def load(self):
        return dict(self.db.execute('select * from kv'))

    def commit(self, changes):
        self.db.execute('begin')
        self.db.executemany('replace into kv values(?, ?)', changes.items())
        self.db.execute('delete from kv where value is null')
        self.db.execute('commit')

    def close(self):
        self.db.close()


class SqliteWal(Sqlite):
    JOURNAL_MODE, SYNCHRONOUS = 'wal', 'full'


class Log:
    """Each commit appends a record with a checksum. The keyring has its own file, of several pages."""
    FLAGS = 0
    PADS_RECORDS = False

    def __init__(self, directory, variants):
        self.directory, self.variants, self.end = directory, variants, 0
        self.file = os.open(self.path('log'), os.O_RDWR | os.O_CREAT | self.FLAGS)
        sync_directory(directory)
        if 'first-file-unsynced' in variants and not os.path.exists(self.path('identity')):
            with open(self.path('identity'), 'w') as file:
                file.write('1')

    def path(self, name):
        return os.path.join(self.directory, name)

    def load(self):
        if 'refuses-temporary-file' in self.variants and os.path.exists(self.path('keyring.tmp')):
            raise ValueError('keyring.tmp exists')
        if 'first-file-unsynced' in self.variants and os.path.getsize(self.path('identity')) == 0:
            raise ValueError('the identity is empty')
        rows = {}
        log = os.pread(self.file, min(os.fstat(self.file).st_size, 1 << 20), 0)
        while self.end + HEADER.size <= len(log):
            size, checksum = HEADER.unpack_from(log, self.end)
            body = log[self.end + HEADER.size:self.end + HEADER.size + size]
            if size == 0 or (zlib.crc32(body) != checksum and 'no-checksum' not in self.variants):
                break
            rows.update(json.loads(body))
            self.end += HEADER.size + size
        self.drop_tail()
        if os.path.exists(self.path('keyring')):
            with open(self.path('keyring'), 'rb') as file:
                rows['keyring'] = zlib.decompress(file.read()).strip().decode()
        return {name: bytes.fromhex(value) for name, value in rows.items() if value is not None}

    def drop_tail(self):
        os.ftruncate(self.file, self.end)

    def commit(self, changes):
        rows = {name: value and value.hex() for name, value in changes.items()}
        if 'keyring' in rows:
            keyring = zlib.compress(rows.pop('keyring').encode().ljust(2 * PAGE), level=0)
            # Saving it twice is no bug.
            for _ in range(2 if 'saves-twice' in self.variants else 1):
                self.save_keyring(keyring)
        body = json.dumps(rows).encode()
        if self.PADS_RECORDS:
            body += b' ' * (PAGE + -(len(body) + HEADER.size) % PAGE)
        record = HEADER.pack(len(body), zlib.crc32(body)) + body
        self.write(record)
        self.end += len(record)

    def save_keyring(self, data):
        is_in_place = 'keyring-in-place' in self.variants and os.path.exists(self.path('keyring'))
        descriptor = os.open(self.path('keyring' if is_in_place else 'keyring.tmp'), os.O_RDWR | os.O_CREAT)
        os.write(descriptor, data)
        if 'keyring-unsynced' not in self.variants:
            os.fsync(descriptor)
        os.close(descriptor)
        if not is_in_place:
            os.rename(self.path('keyring.tmp'), self.path('keyring'))
            sync_directory(self.directory)

    def write(self, record):
        os.pwrite(self.file, record, self.end)
        os.fdatasync(self.file)

    def close(self):
        os.close(self.file)


class Extended(Log):
    """It sets the size before it writes, as redb does, and refuses a size that the file never had."""
    PADS_RECORDS = True

    def load(self):
        size = os.fstat(self.file).st_size
        if size % (16 * PAGE):
            raise ValueError(f'the log never had {size} bytes')
        return super().load()

    def drop_tail(self):
        os.pwrite(self.file, bytes(os.fstat(self.file).st_size - self.end), self.end)

    def write(self, record):
        size = self.end + len(record)
        os.ftruncate(self.file, size + -size % (16 * PAGE))
        super().write(record)


class Preallocated(Log):
    """The correct variants `64-mib` and `filled` make the file large, and write all of it."""
    PADS_RECORDS = True

    def __init__(self, directory, variants):
        super().__init__(directory, variants)
        self.size = 64 << 20 if '64-mib' in variants else 1 << 20
        if os.fstat(self.file).st_size == self.size:
            return
        for offset in range(1 << 20, self.size if 'filled' in variants else 0, 1 << 20):
            os.pwrite(self.file, os.urandom(1 << 20), offset)
        os.ftruncate(self.file, self.size)
        os.fsync(self.file)

    def drop_tail(self):
        if any(os.pread(self.file, 4 * PAGE, self.end)):
            os.pwrite(self.file, bytes(4 * PAGE), self.end)
            os.fsync(self.file)


class Dsync(Log):
    FLAGS = os.O_DSYNC
    PADS_RECORDS = True

    def write(self, record):
        if 'header-only' not in self.variants:
            os.pwrite(self.file, record, self.end)
            return
        plain = os.open(self.path('log'), os.O_WRONLY)
        os.pwrite(plain, record, self.end)
        os.close(plain)
        os.pwrite(self.file, record[:HEADER.size], self.end)


class Mapped(Preallocated):
    def __init__(self, directory, variants):
        super().__init__(directory, variants)
        self.map = mmap.mmap(self.file, self.size)

    def write(self, record):
        self.map[self.end:self.end + len(record)] = record
        if 'unsynced' not in self.variants:
            self.map.flush(self.end, len(record))

    def close(self):
        self.map.close()
        super().close()


ENGINES = {'sqlite': Sqlite, 'sqlite-wal': SqliteWal, 'log': Log, 'extended': Extended, 'preallocated': Preallocated,
           'dsync': Dsync, 'mapped': Mapped}
