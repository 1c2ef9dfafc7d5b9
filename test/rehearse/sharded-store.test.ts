/** A store with several Raft groups is rehearsed as its operators would do it: each group has its own log and cutover, and is judged by itself. */
import { fileURLToPath } from 'node:url';
import test from 'ava';
import { start } from '../support/toy-cluster.js';

const STORE = `${process.execPath} ${fileURLToPath(new URL('../support/sharded-store.js', import.meta.url))}`;

const SHARDED = {
  name: 'two groups', before: 'umask 077; head -c 32 /dev/urandom > {home}/kek',
  start: 'exec {cutcheck} node --data {dir} --kek {home}/kek --groups 2 --id {id} --listen {address} {peers}', peer: '--peer {id}={address}', ready_text: 'ready address=',
  after: '{cutcheck} admin bootstrap --kek {home}/kek --endpoint {addresses}',
  client: `exec ${STORE} client {addresses}`, cutover: 'false', leader: 'false', lead: 'false', log: `${STORE} log {dir}`,
};

test('a sharded store survives its cutover, and the report names the index of each group', async (t) => {
  const { code, output, report } = await start('sharded', SHARDED).ran;
  t.is(code, 0, output);
  const of = (name: string): string => report.rounds[0]?.checks.find(({ check }) => check === name)?.what ?? '';
  t.regex(of('one-cutover'), /^group a: the cutover entry is at index \d+ in all logs that cover that index; group b: the cutover entry is at index \d+ in all logs that cover that index$/);
  t.regex(of('encrypted-after'), /^group a: all \d+ client entries after index \d+ are encrypted; group b: all \d+ client entries after index \d+ are encrypted$/);
  t.regex(of('no-nonce-twice'), /^group a: \d+ nonces, none of them reused; group b: /);
});

test('a sharded store of which one group is not cut over fails, and the report names that group', async (t) => {
  const { code, output } = await start('half', { ...SHARDED, client_for: ['write', 'read', 'leader', 'lead'], cutover: '{cutcheck} admin enable-raft-envelope --group a --endpoint {addresses}' }).ran;
  t.is(code, 1, output);
  t.regex(output, /encrypted-after: group b: n\d has a plaintext entry at \d+, and the cutover was confirmed when the logs ended at \d+/);
});
