/**
 * A simulated group in which one member gets an older disk back, with its last vote. Raft may lose what was confirmed before. What is confirmed afterwards has
 * to stay, and each read has to return it, also when members come back that have the lost entries.
 */
import { Draws } from '../../../conformance/shared/faults/draws.js';
import { Kek } from '../../../src/base/kek.js';
import { voteRow } from '../../../src/group/core-start.js';
import { designOf } from '../../../src/node/design.js';
import { replicaPaths } from '../../../src/node/replica-paths.js';
import { nodeAead } from '../../../src/ports/aead-node.js';
import { KEY_LENGTH } from '../../../src/ports/aead.js';
import { leaderMessage } from '../../../src/ports/raft-core-message.js';
import { bundledCore } from '../../../src/ports/raft-core-module.js';
import type { StartCore } from '../../../src/ports/raft-core.js';
import { SimulatedGroup } from './group.js';
import { DIRECTORY, type DiskImage } from './machine.js';
import { VOTERS } from './plan.js';
import { Life, World } from './world.js';

const WRITE_MS = [20, 120] as const;
const [FAULT_MS, DOWN_MS] = [[300, 1_500], [50, 1_000]] as const;
/** So long the group runs before the copy, until the disk is back, and until the missing member comes back. */
const [BEFORE_MS, BETWEEN_MS, WITHOUT_MS, AFTER_MS] = [[500, 2_000], [1_000, 4_000], [1_000, 4_000], [4_000, 8_000]] as const;
/** A disk is changed in no less time: what the member has answered has arrived by then. */
const CHANGE_MS = 1_000;
const [JOIN_MS, PATIENCE_MS] = [200, 20_000];
/** In so many of 100 groups, the member that has everything is away while the others go on with the older disk. */
const AWAY = 70;
/** In so many of 100 groups, a member is removed while no other member reaches it. It goes on as if it belonged to the group. */
const REMOVED = 60;

/** In so many of 100 groups, no entries reach the member that comes back, for a while. Heartbeats and answers to reads do. */
const NO_ENTRIES = 30;

/** So many of 100 groups grow from one node, and in so many the member that has everything is killed, not stopped. */
const [GROWN, KILLED] = [50, 60];

export interface OlderDiskReport {
  /** So many writes were confirmed after the disk was back. */
  readonly confirmed: number;
  /** Those of them that are lost. */
  readonly lost: readonly string[];
  /** Reads that did not return a write which was confirmed before them. */
  readonly stale: readonly string[];
  /** Members that replaced an entry which they had applied, and did not stop. */
  readonly overwrote: readonly string[];
  /** Members that stopped because they differ from their leader. */
  readonly stopped: readonly string[];
  /** A member that failed in another way; null: none did. */
  readonly failed: string | null;
  /** The member that was removed; null: none was. */
  readonly removed: string | null;
  /** Is there a leader in the end? Two members may have stopped. */
  readonly led: boolean;
}

/** @param tell takes what happens, line by line */
export async function simulateOlderDisk(seed: number, startCore: StartCore = bundledCore, tell: (line: string) => void = () => {}): Promise<OlderDiskReport> {
  const [world, draws, reads] = [new World(), new Draws(seed, 'older disk'), new Draws(seed, 'reads')];
  const say = (line: string): void => tell(`${(world.now / 1000).toFixed(3).padStart(8)} s  ${line}`);
  const stopped = new Set<string>();
  let failed: string | null = null;
  const history = new Draws(seed, 'history');
  const [isGrown, isKilled] = [history.percent(GROWN), history.percent(KILLED)];
  const applied = new AppliedEntries(startCore);
  const group: SimulatedGroup = new SimulatedGroup({
    world, seed, design: designOf(), kek: new Kek(nodeAead, 'simulated', new Uint8Array(KEY_LENGTH).fill(7)), tell: say,
    // As in the server, no lease flushes the state. So a killed member has stored far less of it than it has applied.
    ...isGrown && { options: { longestLog: 2_000 }, quiet: true },
    watch: {
      watched: (design) => design, cores: (name) => applied.cores(name), gone: () => {}, settled: () => true,
      halted: (name, refusal) => {
        say(`${name} halts: ${refusal.message}`);
        if (refusal.reason !== 'state-differs') failed ??= `${name}: ${refusal.message}`;
        stopped.add(name);
        group.retire(name);
      },
      refusedStart: (name, error) => {
        failed ??= `${name} does not start: ${String(error)}`;
        return null;
      },
    },
  }, isGrown ? ['n1'] : VOTERS);
  const until = (holds: () => boolean, most = PATIENCE_MS): Promise<boolean> => world.until(() => failed !== null || holds(), most, () => {});
  const goOn = async (range: readonly [number, number]): Promise<void> => {
    const end = world.now + draws.between(...range);
    world.after(end - world.now, () => {});
    await until(() => world.now >= end);
  };
  /** It ends cleanly, so that all that it has applied counts at its next start. */
  const stop = async (name: string): Promise<void> => {
    let closed = group.node(name) === null;
    void group.node(name)?.close().catch(() => {}).then(() => { closed = true; });
    await until(() => closed);
    group.kill(name, 'process');
  };

  let [writes, isBack, over] = [0, false, false];
  const [confirmed, stale]: [string[], string[]] = [[], []];
  const write = (): void => {
    if (over) return;
    const key = `k${writes += 1}`;
    group.leader?.put({ key: Buffer.from(key), value: Buffer.from(key) }).then(() => { if (isBack) confirmed.push(key); }, () => {}); // Only what is confirmed counts.
    world.after(draws.between(...WRITE_MS), write);
  };
  /** Any member that answers a read has the last write that was confirmed. */
  const read = (): void => {
    if (over) return;
    const [name, key] = [reads.pick(VOTERS), confirmed.at(-1)];
    if (key !== undefined) {
      const answered = (value: Uint8Array | null): void => { if (value === null) stale.push(`${key} at ${name}`); };
      group.node(name)?.read(Buffer.from(key)).then(answered, () => {}); // A member may refuse, or never answer.
    }
    world.after(reads.between(...WRITE_MS), read);
  };
  /** Members that the plan below has stopped; faults leave them alone. */
  const away = new Set<string>();
  const start = (name: string): void => { if (!away.has(name)) group.start(name); };
  const fault = (): void => {
    if (over) return;
    const [name, lasts] = [draws.pick(VOTERS), draws.between(...DOWN_MS)];
    if (draws.percent(50)) group.trouble(name, 'cut', lasts);
    else if (!away.has(name)) {
      say(`${name} is stopped`);
      void group.node(name)?.close().catch(() => {}).then(() => {
        group.kill(name, 'process');
        world.after(lasts, () => start(name));
      });
    }
    world.after(draws.between(...FAULT_MS), fault);
  };

  for (const name of group.members.keys()) group.start(name);
  await until(() => group.leader !== null);
  for (const name of isGrown ? ['n2', 'n3'] : []) {
    let isVoter = false;
    void join(group, world, name).then(() => { isVoter = true; }, (error: unknown) => { failed = String(error); });
    await until(() => isVoter);
  }
  write();
  read();
  await goOn(BEFORE_MS);
  // 1. A copy of the disks of one member. One lags from here on, and the third has everything.
  const [older = '', lags = '', whole = ''] = draws.pick([['n1', 'n2', 'n3'], ['n2', 'n3', 'n1'], ['n3', 'n1', 'n2']]);
  await stop(older);
  const image = group.members.get(older)?.machine.image();
  group.start(older);
  await until(() => group.node(older)?.standing.leader != null);
  away.add(lags);
  await stop(lags);
  await goOn(BETWEEN_MS);
  // 2. The older disk is put back.
  const isAway = draws.percent(AWAY);
  for (const name of isAway ? [older, whole] : [older]) {
    away.add(name);
    if (name === whole && isKilled) group.kill(name, 'process');
    else await stop(name);
  }
  await goOn([CHANGE_MS, CHANGE_MS]);
  if (image !== undefined) await restoreWithVote(group, older, image);
  applied.forget(older);
  say(`${older} has an older disk`);
  isBack = true;
  for (const name of [older, lags]) {
    away.delete(name);
    group.start(name);
  }
  await goOn(WITHOUT_MS);
  // 3. The member with the lost entries comes back, and all go through faults.
  away.clear();
  const returning = group.members.get(whole);
  const entriesFrom = world.now + reads.between(...WITHOUT_MS);
  if (returning !== undefined && reads.percent(NO_ENTRIES)) {
    returning.loses = (message) => world.now < entriesFrom && (leaderMessage(message)?.entries().length ?? 0) > 0;
  }
  group.start(whole);
  const removal = new Draws(seed, 'removal');
  let removed: string | null = null;
  if (removal.percent(REMOVED)) {
    const [name, { signal }] = [removal.pick(VOTERS), new AbortController()];
    await until(() => group.leader !== null);
    group.trouble(name, 'cut', removal.between(...WITHOUT_MS));
    const remove = (): void => {
      // An operator does not remove a member that runs while another one has stopped for good.
      if (over || removed !== null || stopped.size > 0) return;
      group.leader?.changeMember('remove', name, signal).then(() => {
        removed = name;
        say(`${name} is removed, and goes on`);
      }, () => {}); // Without a majority there is no change.
      world.after(CHANGE_MS, remove);
    };
    remove();
  }
  fault();
  await goOn(AFTER_MS);
  over = true;
  // 4. All come back that have not stopped for good, and have what was confirmed.
  group.heal();
  await goOn(DOWN_MS);
  for (const name of VOTERS) group.start(name);
  let lost: readonly string[] | null = null;
  const look = (): void => {
    const { leader } = group;
    if (leader === null) return world.after(CHANGE_MS, look);
    leader.read(Buffer.from('k1')).then(() => { lost = confirmed.filter((key) => leader.get(Buffer.from(key)) === null); }, () => { world.after(CHANGE_MS, look); });
  };
  look();
  await until(() => lost !== null);
  for (const name of VOTERS) group.kill(name, 'process');
  return {
    confirmed: confirmed.length, lost: lost ?? [], stale, overwrote: [...applied.overwrote], stopped: [...stopped],
    removed, failed, led: lost !== null,
  };
}

/** Makes an empty node a voter of a group without faults. */
async function join(group: SimulatedGroup, world: World, name: string): Promise<void> {
  const [{ leader }, { signal }] = [group, new AbortController()];
  if (leader === null) throw new Error(`nobody leads when ${name} joins`);
  group.start(name, { joins: () => Promise.resolve(leader.members.kept) });
  for (const change of ['add', 'promote'] as const) {
    await world.sleep(JOIN_MS);
    await leader.changeMember(change, name, signal);
  }
}

/** How far each member has applied its log, over all its starts. It must stop before it replaces such an entry. */
class AppliedEntries {
  readonly overwrote = new Set<string>();
  readonly #applied = new Map<string, bigint>();
  readonly #startCore: StartCore;

  constructor(startCore: StartCore) {
    this.#startCore = startCore;
  }

  cores(name: string): StartCore {
    return (start, host) => {
      const core = this.#startCore(start, host);
      const [work, applied] = [core.work.bind(core), core.applied.bind(core)];
      const highest = (): bigint => this.#applied.get(name) ?? 0n;
      core.applied = (index) => {
        if (index > highest()) this.#applied.set(name, index);
        applied(index);
      };
      core.work = () => {
        const found = work();
        if (found?.entries.some(({ index }) => index <= highest())) this.overwrote.add(name);
        return found;
      };
      return core;
    };
  }

  /** The member has got an older disk. */
  forget(name: string): void {
    this.#applied.delete(name);
  }
}

/** Puts older disks back under a member that is down. It still knows for whom it has voted: otherwise it could vote twice. */
async function restoreWithVote(group: SimulatedGroup, name: string, image: DiskImage): Promise<void> {
  const machine = group.members.get(name)?.machine;
  const { key } = voteRow({ term: 0n, vote: 0n, commit: 0n });
  const open = async (): ReturnType<ReturnType<NonNullable<typeof machine>['ports']>['openStore']> => {
    if (machine === undefined) throw new Error(`there is no member ${name}`);
    return await machine.ports(new Life()).openStore(replicaPaths(DIRECTORY).log);
  };
  const last = await open();
  const value = last.get(key);
  await last.close();
  machine?.restore(image);
  const restored = await open();
  await restored.batch([{ key, value }], { sync: false });
  await restored.close();
}
