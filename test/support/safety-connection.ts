/** A connection to an adapter, for tests that send single requests. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ExecutionContext } from 'ava';
import { Connection, MASTER_KEY, type ConnectionOptions } from '../../conformance/safety/adapter/connection.js';

/** Connects, and opens n1. */
export async function connect(
  t: ExecutionContext, target: ConnectionOptions['target'], options: { generation?: number; slow?: number } = {},
) {
  const { generation, slow = 5 } = options;
  const dataRoot = mkdtempSync(join(tmpdir(), 'cutcheck-connection-'));
  const connection = new Connection({ target, dataRoot, slow, nextNumber: () => 1 });
  t.teardown(async () => {
    await connection.close();
    rmSync(dataRoot, { recursive: true });
  });
  const { safety } = await connection.hello();
  await connection.request('open', { directory: dataRoot, kek: MASTER_KEY, generation }, 'n1');
  return { connection, safety, digest: () => connection.request('digest', {}, 'n1') };
}
