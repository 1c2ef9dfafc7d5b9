/**
 * Shows the bug Q1 without cutcheck: after a kill during PRAGMA rekey, neither key opens the database. It exits with 0
 * while the bug exists. The cipher and the journal have their defaults.
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { openDatabase } from './database.mjs';

const ROWS = 100;
const SALT_BYTES = 16;

const [, script, role, given] = process.argv;
if (role === 'rekey') open(given, 'old').pragma("rekey='new'");
else witness();

function witness() {
  const home = mkdtempSync(join(tmpdir(), 'rekey-'));
  const copyOf = (folder, name) => {
    cpSync(folder, join(home, name), { recursive: true });
    return join(home, name);
  };
  try {
    const killed = join(home, 'killed');
    create(killed);

    const finished = copyOf(killed, 'finished');
    spawnSync(process.execPath, [script, 'rekey', finished]);
    assert.equal(read(finished, 'new'), ROWS, 'a rekey without a kill keeps all rows');

    rekeyAndKill(killed);
    for (const keys of [['old', 'new'], ['new', 'old']]) {
      const copy = copyOf(killed, keys.join('-'));
      for (const key of [...keys, ...keys]) {
        const got = read(copy, key);
        console.log(`after the kill, the ${key} key gives: ${got}`);
        assert.match(`${got}`, /^SQLITE_(NOTADB|CORRUPT)$/);
      }
      console.log(`the journal is ${existsSync(join(copy, 'db-journal')) ? 'still there' : 'gone'}`);
    }

    restoreSalt(killed);
    assert.equal(read(killed, 'old'), ROWS, 'the old salt recovers all rows');
    console.log(`with the old salt copied back from the journal, the old key reads all ${ROWS} rows`);
  } finally {
    rmSync(home, { recursive: true });
  }
}

function open(folder, key) {
  const db = openDatabase(join(folder, 'db'));
  db.pragma(`key='${key}'`);
  return db;
}

function create(folder) {
  mkdirSync(folder);
  const db = open(folder, 'old');
  db.exec(`create table t(v);
    with recursive n(i) as (select 1 union all select i + 1 from n where i < ${ROWS})
    insert into t select hex(randomblob(100)) from n`);
  db.close();
}

/** The number of rows, or the code of the error. */
function read(folder, key) {
  const db = open(folder, key);
  try {
    return db.prepare('select count(v) from t').pluck().get();
  } catch (error) {
    return error.code;
  } finally {
    db.close();
  }
}

/** strace kills the process before its third write to the database file. */
function rekeyAndKill(folder) {
  const kill = ['-P', join(folder, 'db'), '-e', 'trace=pwrite64', '-e', 'inject=pwrite64:signal=KILL:when=3'];
  const { signal, stderr } = spawnSync('strace', [...kill, process.execPath, script, 'rekey', folder]);
  assert.equal(signal, 'SIGKILL', `expected strace to kill the rekey, got: ${stderr}`);
  assert.ok(existsSync(join(folder, 'db-journal')), 'the kill leaves a rollback journal');
}

/** The journal's first record follows its header of one sector: a page number, and the old page 1 with its salt. */
function restoreSalt(folder) {
  const journal = readFileSync(join(folder, 'db-journal'));
  const page = journal.readUInt32BE(20) + 4;
  writeFileSync(join(folder, 'db'), journal.subarray(page, page + SALT_BYTES), { flag: 'r+' });
}
