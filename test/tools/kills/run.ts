/**
 * Kills a node that runs, again and again, at random moments, while clients write: after each death the log is scanned, and everything that was
 * acknowledged has to be there at the next start.
 */
import { setTimeout as after } from 'node:timers/promises';
import { judgeHistory } from '../../../conformance/shared/faults/history.js';
import { replicaPaths } from '../../../src/node/replica-paths.js';
import { nodeAead } from '../../../src/ports/aead-node.js';
import { posixFiles } from '../../../src/ports/files-posix.js';
import { NodeClient } from '../../../src/server/client.js';
import { readLog } from '../../../src/server/log-reader.js';
import { operate } from './operations.js';
import { startProcess } from './process.js';
import { SeenLogs } from './scan.js';
import { Writer } from './writers.js';
import { sidecarAtPath } from '../../../src/base/sidecar-file.js';
import { readKekFile } from '../../../src/base/kek-file.js';

const CALL_MS = 30_000;
/** So much of the run comes before the cutover. */
const PLAIN_PART = 0.3;

/** What to do, and how often. */
export interface KillPlan {
  /** Directory of the node; its KEK file is made beside it. */
  readonly data: string;
  readonly kills: number;
  readonly writers: number;
  /** A node lives for so many acknowledged writes at the most: on a busy machine that takes longer, and as much has happened. */
  readonly mostWrites: number;
  readonly onKill?: (done: number) => void;
  /** Ends the run after the next kill; what was found so far is reported. */
  readonly signal?: AbortSignal;
}

/** The result of all kills of a run. */
export interface KillReport {
  readonly kills: number;
  readonly acknowledged: number;
  /** That its log has had, and how many of them were seen sealed, under how many keys. */
  readonly entries: number;
  readonly sealed: number;
  readonly keys: number;
  readonly faults: readonly string[];
}

/** @throws Error when the node does not start again */
export async function killRuns({ data, kills, writers: count, mostWrites, onKill, signal }: KillPlan): Promise<KillReport> {
  const writers = Array.from({ length: count }, (_, at) => new Writer(`w${at}`));
  const acknowledged = (): number => writers.reduce((sum, writer) => sum + writer.acknowledged, 0);
  const logs = new SeenLogs();
  let entries = 0;
  let done = 0;
  for (; done <= kills; done += 1) {
    const node = await startProcess(data);
    const client = new NodeClient(node.address, { timeoutMs: CALL_MS });
    try {
      for (const writer of writers) await writer.read(client);
      if (done === kills || signal?.aborted === true) break;
      const busy = Promise.all([
        ...writers.map((writer) => writer.write(client)),
        operate(readKekFile(nodeAead, posixFiles, `${data}.kek`), client, done >= kills * PLAIN_PART),
      ]);
      const enough = acknowledged() + Math.random() * mostWrites;
      let over = false;
      void busy.catch(() => undefined).then(() => { over = true; });
      while (!over && acknowledged() < enough) await after(1);
      await node.kill();
      await busy;
      onKill?.(done + 1);
    } finally {
      client.close();
      await node.kill();
    }
    const log = await readLog(data);
    entries = Number(log.at(-1)?.index ?? entries);
    const recorded = sidecarAtPath(posixFiles, replicaPaths(data).sidecar).read()?.raftEnvelopeCutover;
    logs.add(`node after ${done + 1} kills`, log, recorded);
  }
  const unexplained = judgeHistory(writers.flatMap(({ calls }) => calls));
  const faults = [...logs.faults(), ...unexplained === null ? [] : [`no order of the calls explains the answers for ${unexplained.key}: ${unexplained.why}`]];
  return { kills: done, acknowledged: acknowledged(), faults, entries, sealed: logs.sealed.entries, keys: logs.sealed.keys };
}
