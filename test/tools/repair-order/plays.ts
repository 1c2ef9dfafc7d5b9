/** Plays scenarios in this process, on the published design with some of the repairs, and finds their harms. */
import { isDeepStrictEqual } from 'node:util';
import { endingAbandonedCalls } from '../../../conformance/adapters/reference/abandoned-calls.js';
import { aeadByName, referenceAdapter } from '../../../conformance/adapters/reference/adapter.js';
import { compositions } from '../../../conformance/adapters/reference/designs/compositions.js';
import { serve, type OperationHandlers } from '../../../conformance/adapters/serve.js';
import { Directories } from '../../../conformance/driver/directories.js';
import { kekOf } from '../../../conformance/driver/process/handshake.js';
import { startsServed } from '../../../conformance/driver/process/in-process.js';
import { Sessions } from '../../../conformance/driver/process/sessions.js';
import type { Moment, Played } from '../../../conformance/runner/cluster/played.js';
import { brokenIn } from '../../../conformance/runner/excuses/published-design.js';
import type { BrokenInvariants } from '../../../conformance/runner/invariants/index.js';
import { ScenarioAsked } from '../../../conformance/runner/scenarios/ledger.js';
import { playOnce, prepared } from '../../../conformance/runner/scenarios/play-once.js';
import { needsOf } from '../../../conformance/suite/scenarios/library.js';
import type { LoadedScenario } from '../../../conformance/suite/scenarios/load.js';
import type { StageHarm } from '../../../spec/repair-order.js';
import { designOf } from '../../../src/node/design.js';
import { repairedRules, type Rules } from '../../../src/node/rules.js';
import { repairedOnly, unrepairedIn, type Decision } from './decisions.js';

export interface Build {
  readonly base: 'proposal' | 'upstream' | 'repaired';
  readonly repaired: readonly Decision[];
  /** These are repaired from the first restart on. */
  readonly upgrade?: readonly Decision[];
}

export interface Outcome extends Played {
  readonly broken: BrokenInvariants;
  /** The decisions that the repaired design may have made otherwise. Repairing any other gives the same outcome. */
  readonly differing: ReadonlySet<Decision>;
}

export const REPAIRED: Build = { base: 'repaired', repaired: [] };
const SEED = '5e1f02';

/** @throws Error if the adapter fails, since that would hide every later harm */
export async function play(loaded: LoadedScenario, build: Build): Promise<Outcome> {
  const { scenario } = loaded;
  const differing = new Set<Decision>();
  const adapter = await adapterOf(build, differing);
  const directories = Directories.below(null);
  const sessions = new Sessions({
    command: ['reference'], start: startsServed({ serveCommand: (_, streams) => serve(adapter, streams) }),
    profile: 'repaired', seed: SEED, slow: 60, digest: '', out: null, dataRoot: directories.root, onEvent: () => {},
  });
  try {
    const ready = prepared({ loaded, checks: [], invariants: [], ofCrashes: [] }, Buffer.from(kekOf(SEED), 'hex'));
    const { played } = await playOnce(ready, { sessions, directories }, {
      disk: needsOf(scenario).includes('disk.dir') ? 'dir' : 'virtual', sync: scenario.sync,
      asked: new ScenarioAsked(scenario.id), impatient: false, discarded: true,
    });
    if (played.stopped !== null && !['setup', 'not-run'].includes(played.stopped.kind)) {
      throw new Error(`${scenario.id} on ${build.base}: ${played.stopped.kind}: ${played.stopped.got}`);
    }
    // On `upstream`, repairing this decision also removes `endingAbandonedCalls`.
    if (played.moments.some(({ op }) => op === 'cutover.expire')) differing.add('holdReleased');
    return { ...played, broken: brokenIn(ready, played), differing };
  } finally {
    await sessions.close();
    directories.end();
  }
}

async function adapterOf({ base, repaired, upgrade = [] }: Build, differing: Set<Decision>) {
  const design = designOf({ ...watched(compositions[base], differing), ...repairedOnly(repaired) });
  const started = new Set<string>();
  const around = (handlers: OperationHandlers): OperationHandlers => {
    const hasH12 = base === 'upstream' && !repaired.includes('holdReleased');
    const { open, ...others } = hasH12 ? endingAbandonedCalls(handlers) : handlers;
    if (open === undefined) throw new Error('expected the handlers of a replica');
    return {
      ...others,
      open: (args, node) => {
        if (started.has(node)) Object.assign(design, repairedOnly(upgrade));
        started.add(node);
        return open(args, node);
      },
    };
  };
  return referenceAdapter(await aeadByName(undefined), design, { around });
}

type Rule = (...args: unknown[]) => unknown;

/** The same rules, which note in `differing` when the repaired rule decides otherwise. */
function watched(rules: Rules, differing: Set<Decision>): Rules {
  const watch = (name: Decision): Rule => (...args) => {
    const own = rules[name] as Rule;
    // A trial of `usedAtFirst` would draw random bytes.
    if (name === 'usedAtFirst' || !agree(own, repairedRules[name] as Rule, args)) differing.add(name);
    return own(...args);
  };
  return { ...rules, ...Object.fromEntries(unrepairedIn(rules).map((name) => [name, watch(name)])) };
}

/** A refusal counts as a difference, which at worst costs a play. */
function agree(one: Rule, other: Rule, args: unknown[]): boolean {
  try {
    return isDeepStrictEqual(one(...args), other(...args));
  } catch {
    return false;
  }
}

/** The harms that the repaired reference avoids. Where that stops a node, a halt and a refused start are alike. */
export function harmsOf(outcome: Outcome, repaired: Outcome): StageHarm[] {
  const dueStops = repaired.moments.filter((moment) => stopOf(moment) !== undefined);
  const isDue = ({ node, step }: Moment): boolean => dueStops.some((due) => due.node === node && due.step <= step);
  const stops = outcome.moments.filter((moment) => !isDue(moment)).flatMap((moment) => stopOf(moment) ?? []);
  return [...new Set(stops), ...dataHarms(outcome).filter((harm) => !dataHarms(repaired).includes(harm))];
}

function stopOf({ op, outcome }: Moment): StageHarm | undefined {
  if ('halted' in outcome) return 'halt';
  return op === 'open' && 'refused' in outcome ? 'refused start' : undefined;
}

function dataHarms({ broken }: Outcome): StageHarm[] {
  const harms: StageHarm[] = [];
  if (broken.has('I13')) harms.push('lost write');
  // A wrapped entry before the cutover breaks I1 too.
  if (broken.has('I15') || broken.get('I1')?.got.includes('plaintext') === true) harms.push('plaintext entry');
  if (broken.has('I14')) harms.push('repeated nonce');
  return harms;
}
