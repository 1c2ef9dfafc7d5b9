/** One simulated group from a seed and a timetable: what happens to it, and the first thing that is wrong. */
import { createHash } from 'node:crypto';
import { Draws } from '../../../conformance/shared/faults/draws.js';
import { judgeHistory } from '../../../conformance/shared/faults/history.js';
import { compositions } from '../../../conformance/adapters/reference/designs/compositions.js';
import { designOf } from '../../../src/node/design.js';
import type { GroupNode } from '../../../src/group/group-node.js';
import { KEY_LENGTH } from '../../../src/ports/aead.js';
import { Clients } from './clients.js';
import { SimulatedGroup } from './group.js';
import { IO_STEPS } from './io-errors.js';
import { watchedAead } from './nonces.js';
import { Operator } from './operator.js';
import { otherCluster } from './other-cluster.js';
import { AFTER_MS, BEFORE_MS, GROUPS, VOTERS, type RunPlan } from './plan.js';
import { carryOut, type StepParts } from './steps.js';
import { Watch, type Finding } from './watch.js';
import { World } from './world.js';
import { Kek } from '../../../src/base/kek.js';

const CLIENTS = 3;
/** Longer than a call may hold the gate. */
const GATE_MS = 6_000;
/** So often the gates are looked at. */
const LOOK_MS = 500;
/** So long after the last fault writes succeed again. */
const RECOVERY_MS = 10_000;
const LONGEST_WAIT_MS = 30_000;
/** A call that was refused is made again after this time, and so many times. */
const [AGAIN_MS, TRIES] = [300, 10];
/** The other cluster is in the first term, as this one is at first, or in a higher one than this one. */
const FOREIGN_TERMS = [1, 12];
/** Most groups that grow never compact, so they can rebuild their state. */
const GROWN_LOGS = [12, 2_000, 2_000, 2_000];
/** So many of 100 get their second member before their keys. */
const GROWS_EARLY = 40;

export interface RunReport {
  readonly finding: Finding | null;
  readonly acknowledged: number;
  readonly cutOver: boolean;
  /** The digest of all that was told: two runs are the same when it is. */
  readonly transcript: string;
}

/** One group, and all that is about it: several share the members, and nothing else. */
interface Scene extends StepParts {
  readonly watch: Watch;
}

/** @param tell takes each line of the transcript */
export async function simulate({ seed, composition, groups = 1, grows, steps }: RunPlan, tell: (line: string) => void = () => {}): Promise<RunReport> {
  const world = new World();
  const swaps = steps.some(({ does }) => does === 'swap directory');
  const foreign = swaps ? await otherCluster(VOTERS, new Draws(seed, 'other cluster').pick(FOREIGN_TERMS)) : new Map();
  const digest = createHash('sha256');
  const say = (line: string): void => {
    const timed = `${(world.now / 1000).toFixed(3).padStart(8)} s  ${line}`;
    digest.update(timed);
    tell(timed);
  };
  const scenes: Scene[] = [];
  // Two groups that had one key would repeat nonces too.
  const aead = watchedAead((nonce) => scenes[0]?.watch.found('I14', `the nonce ${nonce} encrypts two texts under one key`, 'H24'));
  const design = designOf(compositions[composition]);
  const kek = new Kek(aead, 'simulated', new Uint8Array(KEY_LENGTH).fill(7));
  for (const name of GROUPS.slice(0, groups)) {
    // What is drawn for the first group does not hang on how many there are.
    const own = seed + scenes.length * 2 ** 32;
    const says = groups === 1 ? say : (line: string): void => say(`${name}: ${line}`);
    const watch = new Watch(composition === 'repaired');
    const options = grows ? { longestLog: new Draws(own, 'growth').pick(GROWN_LOGS) } : {};
    const voters = grows ? ['n1'] : VOTERS;
    const group = new SimulatedGroup({ world, seed: own, design, kek, watch, tell: says, options }, voters);
    const clients = new Clients(world, group, new Draws(own, 'clients'), says);
    const operator = new Operator({ world, group, design, kek, draws: new Draws(own, 'operator'), watch });
    scenes.push({ name, world, group, operator, tell: says, clients, foreign, watch });
  }
  const found = (): boolean => scenes.some(({ watch }) => watch.finding !== null);
  const until = (holds: () => boolean, most = LONGEST_WAIT_MS): Promise<boolean> => world.until(() => found() || holds(), most, () => { for (const { watch } of scenes) watch.look(); });
  /** Waits for a call, and says what it answered. */
  const answer = async (what: string, say: (line: string) => void, call: Promise<string>): Promise<string> => {
    let told: string | null = null;
    void call.then((text) => { told = text; });
    await until(() => told !== null);
    say(`${what}: ${told ?? 'no answer'}`);
    return told ?? 'no answer';
  };
  /** Calls until it is done, or something is wrong. */
  const insists = async (what: string, { tell: says, watch }: Scene, failure: string, call: () => Promise<string>): Promise<void> => {
    for (let tries = 0; tries < TRIES && !found(); tries += 1) {
      if (await answer(what, says, call()) === 'OK') return;
      const again = world.now + AGAIN_MS;
      world.after(AGAIN_MS, () => {});
      await until(() => world.now >= again);
    }
    if (!found()) watch.found('I11', failure);
  };
  const leads = ({ group }: Scene): string => group.leader?.name ?? 'n1';
  const cutOver = async (): Promise<void> => {
    for (const scene of scenes) await insists('cutover', scene, 'the group does not cut over', () => scene.operator.cutOver(leads(scene), LONGEST_WAIT_MS));
  };

  // 1. Groups with keys.
  for (const { group } of scenes) for (const name of group.members.keys()) group.start(name);
  for (const scene of scenes) {
    const { group, watch, operator, clients } = scene;
    if (!await until(() => group.leader !== null)) watch.found('I11', 'nobody is elected');
    const growsEarly = grows && new Draws(seed, 'early growth').percent(GROWS_EARLY);
    if (growsEarly) await answer('grow', scene.tell, operator.grow(['n2']));
    await insists('bootstrap', scene, 'the group takes no keys', () => operator.bootstrap(leads(scene)));
    for (let client = 1; client <= CLIENTS; client += 1) clients.begin(`client ${client}`);
    watchGate(world, group, watch);
  }

  // 2. What the timetable says, before and after the first cutover entry of any group.
  let [appended, over] = [Infinity, false];
  const then: (() => void)[] = [() => { appended = world.now; }];
  for (const { watch } of scenes) watch.whenAppended(() => { for (const happens of then.splice(0)) happens(); });
  for (const step of steps) {
    const does = (): void => { if (!over) carryOut(step, scenes); };
    if (step.after === undefined) world.after(step.at, does);
    // What comes at once comes before the entry is sent.
    else then.push(step.at === 0 ? does : () => world.after(step.at, does));
  }
  const resume = (): void => { for (const { group } of scenes) group.resume(); };
  const calm = (): void => {
    for (const { group } of scenes) {
      group.heal();
      for (const name of group.members.keys()) group.start(name);
    }
  };
  if (!await until(() => appended < Infinity, BEFORE_MS)) {
    say('the first faults end');
    calm();
    resume();
    await cutOver();
  }
  await until(() => world.now >= appended + AFTER_MS, AFTER_MS);

  // 3. All faults end: writes succeed again, and the cutover comes to its end.
  over = true;
  calm();
  // Two of three voters need no third one, so a frozen member stays frozen until they have acknowledged a write.
  const changesMembers = steps.some(({ does }) => does === 'add member' || does === 'remove member');
  if (grows || changesMembers || scenes.some(({ group }) => group.frozen > 1)) resume();
  say('all faults end');
  for (const { clients, watch } of scenes) {
    const before = clients.acknowledged;
    if (!await until(() => clients.acknowledged > before, RECOVERY_MS)) watch.found('I11', 'no write succeeds');
  }
  resume();
  for (const { operator, watch } of scenes) {
    if (!await until(() => !operator.growing)) watch.found('I11', 'the group does not grow');
  }
  await cutOver();
  for (const { clients } of scenes) clients.stopped = true;

  // 4. Every member reads the same, and what clients were answered has an explanation.
  const hasIoErrors = steps.some(({ does }) => IO_STEPS.some((kind) => kind === does));
  for (const { group, clients, watch, tell: says } of scenes) {
    for (const name of group.members.keys()) for (const key of ['a', 'b', 'c']) if (!found()) await answer(name, says, clients.read(name, key));
    const haveCaughtUp = (): boolean => new Set(group.nodes.map(({ standing }) => standing.applied)).size === 1;
    await until(haveCaughtUp, RECOVERY_MS);
    // Other timetables may leave a removed member behind.
    if (!hasIoErrors) continue;
    if (haveCaughtUp() && group.nodes.length === group.members.size) watch.compareKeys();
    else watch.found('I11', 'a member does not catch up');
  }
  for (const { operator, watch, clients } of scenes) {
    if (found()) break;
    operator.check();
    watch.compare();
    const unexplained = judgeHistory(clients.history);
    if (unexplained !== null) watch.found('history', `${unexplained.key}: ${unexplained.why}`);
  }
  let finding: Finding | null = null;
  for (const { watch, tell: says } of scenes) {
    const own = watch.end();
    if (own !== null) says(`${own.broken}: ${own.what}`);
    finding ??= own;
  }
  return {
    finding, acknowledged: scenes.reduce((sum, { clients }) => sum + clients.acknowledged, 0), cutOver: scenes.every(({ watch }) => watch.cutover !== 0n), transcript: digest.digest('hex'),
  };
}

/** A call holds the gate for a bounded time (repair/bounded-hold), and not beyond its end. */
function watchGate(world: World, group: SimulatedGroup, watch: Watch, holds = new WeakMap<GroupNode, { readonly call: string | null; readonly since: number }>()): void {
  // The clock of a frozen member stands still.
  for (const { process } of group.members.values()) if (process?.frozen && process.node) holds.delete(process.node);
  for (const node of group.nodes) {
    const [hold, known] = [watch.hold(node.name), holds.get(node)];
    const [call, since] = [hold?.call ?? null, known?.since ?? world.now];
    if (known?.call !== call) holds.set(node, { call, since: world.now });
    else if (hold !== null && node.standing.role === 'leader' && (hold.over || world.now - since > GATE_MS)) watch.found('I11', `the gate of ${node.name} stays closed for a call that has ended`, 'H12');
  }
  world.after(LOOK_MS, () => watchGate(world, group, watch, holds));
}
