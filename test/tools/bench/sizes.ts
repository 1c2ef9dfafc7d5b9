/** What a store costs that has ten times the data: its start, its compaction, and a new member that gets all of it. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fill, keyOf, megabytes, type Data } from '../operate/data.js';
import { LocalGroup } from '../operate/local-group.js';
import { compact, valuesAt, within } from '../operate/steps.js';
import { CallFailed } from '../../../src/server/client.js';
import { addressText } from '../../../src/server/listen.js';
import { CHANGE, groupService } from '../../../src/server/services.js';
import { costRow, table } from './figures.js';

/** The small store, the one with ten times the keys, and one that has as many bytes in few values: of 1 MB, less what goes with them in a call. */
const SIZES: readonly Data[] = [{ keys: 30_000, bytes: 841 }, { keys: 300_000, bytes: 841 }, { keys: 256, bytes: 2 ** 20 - 64 }];
/** A step that takes longer is given up, and so is the whole. */
const [STEP_MS, WHOLE_MS] = [600_000, 3_600_000];

/** Each name with its figure, in the order in which they are printed. */
type Figures = ReadonlyMap<string, number>;

async function measured(home: string, data: Data): Promise<Figures> {
  const figures = new Map<string, number>();
  const group = await LocalGroup.in(home, ['n1', 'n2']);
  /** Seconds, and those of processor time of the members that there are. */
  const step = async (name: string, does: () => Promise<unknown>): Promise<void> => {
    const spent = (): readonly (readonly [string, number])[] => group.running.map((member) => [member, group.nodeOf(member).processorTime()]);
    const [before, began] = [new Map(spent()), performance.now()];
    await does();
    figures.set(`${name}, s`, (performance.now() - began) / 1_000);
    for (const [member, time] of spent()) figures.set(`${name}, CPU time of ${member}, s`, (time - (before.get(member) ?? 0)) / 1_000);
  };
  const memory = (name: string): void => { for (const member of group.running) figures.set(`${name}, peak memory of ${member}, MB`, group.nodeOf(member).peakMemory()); };
  try {
    await fill(group, ['n1'], data);
    await step('start', () => group.start('n1'));
    memory('start');
    await step('compaction', () => compact(group, 'n1', STEP_MS));
    memory('compaction');

    // The most memory is that of a process: another one joins the group, and the leader is another one too.
    await group.stop('n1');
    await group.start('n1');
    await group.start('n2', { joins: ['n1'] });
    const client = group.client(STEP_MS, ['n1']);
    await client.unreached();
    const change = async (what: keyof typeof CHANGE): Promise<unknown> => await client.call(groupService, 'ChangeMembers', { change: CHANGE[what], id: 'n2', address: addressText(group.addressOf('n2')) });
    await step('snapshot', async () => {
      await change('add');
      await valuesAt(group, 'n2', [keyOf(0)], STEP_MS);
    });
    const has = performance.now();
    await within(STEP_MS, 'n2 to vote', () => change('promote').catch((error: unknown) => {
      if (error instanceof CallFailed) return null;
      throw error;
    }));
    figures.set('from there to a vote, s', (performance.now() - has) / 1_000);
    memory('snapshot');
    client.close();
  } finally {
    await group.close();
  }
  return figures;
}

export async function benchSizes(): Promise<void> {
  const home = mkdtempSync(join(tmpdir(), 'cutcheck-bench-'));
  const late = setTimeout(() => {
    console.error(`gave up after ${WHOLE_MS / 60_000} minutes`);
    process.exit(1);
  }, WHOLE_MS);
  try {
    const all: Figures[] = [];
    for (const [at, data] of SIZES.entries()) {
      const place = join(home, `${at}`);
      all.push(await measured(place, data));
      rmSync(place, { recursive: true, force: true });
    }
    const [small, large, long] = all;
    console.log('\nA store of two sizes, n1, and a new member that gets a snapshot of it, n2');
    table(['', ...SIZES.map((data) => `${data.keys} keys, ${megabytes(data).toFixed(0)} MB`).flatMap((name, at) => at === 1 ? [name, 'ratio'] : [name])], [...small?.keys() ?? []].map((name) => {
      const [one, ten, few] = [small, large, long].map((figures) => figures?.get(name) ?? NaN) as [number, number, number];
      return [...costRow(name, [one, ten], 2), few.toFixed(2)];
    }));
  } finally {
    clearTimeout(late);
    rmSync(home, { recursive: true, force: true });
  }
}
