/**
 * A Raft store whose log, values and applied index are in one database of SQLite3 Multiple Ciphers. A start with a new
 * key converts the database by PRAGMA rekey. With SALT=fixed in the environment, the keys avoid the bug Q1.
 */
import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { serveAdapter } from 'cutcheck';
import { openDatabase } from './database.mjs';

const SCHEMA = `begin;
  create table if not exists kv(k primary key, v);
  create table if not exists meta(k primary key, v);
  create table if not exists log(i integer primary key, term, data);
  commit`;

await serveAdapter({
  name: 'sqlite3mc',
  proposalsOutliveTerm: true,
  encryptsState: true,
  encryptsBelowRaft: true,
  encryption: 'by-configuration',
  syncs: true,
  earlierGenerations: [
    { name: 'off', open: (context) => openNode(context, [0]) },
    { name: 'first key', encrypts: true, open: (context) => openNode(context, [1, 0]) },
  ],
  open: (context) => openNode(context, [2, 1]),
});

/** `keyNumbers` has the current key, and then the previous one. */
function openNode({ directory, masterKey, raft }, keyNumbers) {
  const db = connect(join(directory, 'db'), keyNumbers.map((number) => keyOf(masterKey, number)));
  db.exec(SCHEMA);
  const put = (key, value) => db.prepare('replace into kv values(?, ?)').run(key, value);
  const setApplied = (index) => db.prepare("replace into meta values('applied', ?)").run(index);
  return {
    applied: db.prepare("select v from meta where k = 'applied'").pluck().get() ?? 0,
    apply: db.transaction((index, data) => {
      if (data.length > 0) put(...JSON.parse(Buffer.from(data).toString()));
      setApplied(index);
    }),
    onLeadership() {},
    write: (key, value) => raft.propose(Buffer.from(JSON.stringify([key, value]))),
    read: (key) => db.prepare('select v from kv where k = ?').pluck().get(key),
    onAppend: db.transaction((entries) => {
      db.prepare('delete from log where i >= ?').run(entries[0].index);
      for (const { index, term, data } of entries) db.prepare('insert into log values(?, ?, ?)').run(index, term, data);
    }),
    readLog: () => db.prepare('select i as "index", term, data from log order by i').all(),
    snapshot: () => Buffer.from(JSON.stringify(db.prepare('select k, v from kv').raw().all())),
    restore: db.transaction(({ index, data }) => {
      db.exec('delete from kv; delete from log');
      for (const [key, value] of JSON.parse(Buffer.from(data).toString())) put(key, value);
      setApplied(index);
    }),
    close: () => void db.close(),
  };
}

/** Key 0 is no key. */
function keyOf(masterKey, number) {
  if (number === 0) return '';
  const key = createHash('sha256').update(masterKey).update(`key ${number}`).digest('hex');
  return process.env.SALT === 'fixed' ? `raw:${key}${'ab'.repeat(16)}` : key;
}

/** Opens the file with the first key that fits, and converts it to the current key. */
function connect(file, keys) {
  const errors = [];
  for (const key of keys) {
    const db = openDatabase(file);
    try {
      // The keys are random, so one round of key derivation is enough.
      db.pragma("cipher='chacha20'");
      db.pragma('kdf_iter=1');
      if (key !== '') db.pragma(`key='${key}'`);
      db.prepare('select count(*) from sqlite_master').get();
    } catch (error) {
      errors.push(error.message);
      db.close();
      continue;
    }
    db.pragma('synchronous=EXTRA');
    if (key !== keys[0]) db.pragma(`rekey='${keys[0]}'`);
    return db;
  }
  throw new Error(`no key opens the database: ${errors.join('; ')}`);
}
