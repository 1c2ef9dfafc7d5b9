/** What a version of the replica does with each log of logs.ts. */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { packageRoot } from '../../../spec/common/package-root.js';
import { hex } from '../../../src/base/bytes.js';
import { Kek } from '../../../src/base/kek.js';
import { sidecarAtPath } from '../../../src/base/sidecar-file.js';
import type { Replica } from '../../../src/node/replica.js';
import { nodeAead } from '../../../src/ports/aead-node.js';
import type { OpenReplica } from '../../support/earlier-version.js';
import { applied, logOf, machine, opened, sound, type Machine } from '../../support/replica-logs.js';
import { ENTRIES, GROUP_KEK, SITUATIONS, type Situation } from './logs.js';

const SIDECAR = '/n1/encryption/keys.json';

/** By `SITUATION: ENTRY`: the result at first, after a restart, and after a replay onto an empty store. */
const results = z.record(z.string(), z.string());
export type Results = z.infer<typeof results>;

export const recordPath = (commit: string): string => join(packageRoot(), `test/tools/key-entries/${commit}.json`);
export const recordOf = (commit: string): Results =>
  results.parse(JSON.parse(readFileSync(recordPath(commit), 'utf8')));

export const openToday: OpenReplica = (ports, kek) => opened(ports, sound, kek && new Kek(nodeAead, 'test', kek));

/** @param reopen the version that starts on the directory afterwards */
export async function resultsOf(open: OpenReplica, reopen = open): Promise<Results> {
  const found: Results = {};
  for (const [where, situation] of Object.entries(SITUATIONS)) {
    const { before, isWrapped = false, kek = GROUP_KEK } = situation;
    for (const [name, entry] of Object.entries(ENTRIES)) {
      const { ports, stores } = await machineFor(situation, open);
      const replica = await open(ports, kek);
      await replica.append(logOf([...before, isWrapped ? { sealed: entry } : entry]));
      const first = await lastResult(replica);
      const restart = await reopen(ports, kek).then(lastResult, refusedStart);
      stores.remove('/n1/fsm');
      const replay = await reopen(ports, kek).then(lastResult, refusedStart);
      found[`${where}: ${name}`] = [first, restart, replay].join(' | ');
    }
  }
  return found;
}

async function machineFor({ adopts }: Situation, open: OpenReplica): Promise<Machine> {
  const own = machine();
  if (adopts === undefined) return own;
  const other = machine().ports;
  await applied(await open(other, GROUP_KEK), logOf(adopts));
  own.ports.files.makeDirectory('/n1/encryption');
  sidecarAtPath(own.ports.files, SIDECAR).write(sidecarAtPath(other.files, SIDECAR).read()!);
  return own;
}

/** Applies the log, and closes the replica. Returns the result of the last entry, and a digest of the state. */
async function lastResult(replica: Replica): Promise<string> {
  replica.commit(replica.last);
  const { results: all, halted } = await replica.apply();
  const refused = all.find(({ index }) => index === replica.last)?.refused;
  const digest = digestOf(replica);
  await replica.close();
  if (halted !== null) return `halts ${halted.refusal.reason} ${digest}`;
  return refused === undefined ? `ok ${digest}` : `rejects ${refused.reason} ${digest}`;
}

/** Covers the bytes of a snapshot, so it also changes if something local gets into one. */
function digestOf(replica: Replica): string {
  const { applied: index, cutover, wrap, sidecar, keys, registry } = replica.state();
  const snapshot = replica.halted === null ? hex(replica.takeSnapshot().data) : null;
  const text = JSON.stringify([index, cutover, wrap, sidecar, keys, registry, snapshot],
    (_, value: unknown) => typeof value === 'bigint' ? `${value}` : value);
  return createHash('sha256').update(text).digest('hex').slice(0, 6);
}

/** Each version has its own class of refusals. */
const refusedStart = (error: unknown): string => `no start ${z.object({ reason: z.string() }).parse(error).reason}`;
