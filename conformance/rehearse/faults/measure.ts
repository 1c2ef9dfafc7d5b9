/** Measures the duration of a cutover without faults. Faults that must hit the cutover are timed at fractions of it. */
import { setTimeout as after } from 'node:timers/promises';
import { Draws } from '../../shared/faults/draws.js';
import { Clients } from '../clients/clients.js';
import { Cluster } from '../cluster/cluster.js';
import type { ClusterFile } from '../config/schema.js';
import { SLOW_MS, withinOf, type FaultName, type LinksThen } from './faults.js';
import { patient } from '../cluster/patience.js';
import type { RoundOptions } from '../round.js';
import { storeOf } from '../clients/store.js';
import { Steps } from './take-steps.js';

const [WRITES, WRITTEN_MS, LOOK_MS] = [20, 60_000, 50];
const NAMES: Readonly<Record<LinksThen, string>> = { whole: 'normal', slow: 'slow' };

/**
 * Times one cutover of a fresh cluster under load, in milliseconds.
 * @returns null if it was not confirmed
 * @throws NotDriven if the cluster accepts no writes
 */
export async function cutoverTime(file: ClusterFile, links: LinksThen, { home, processes, seed, tell, printed }: Omit<RoundOptions, 'instead'>): Promise<number | null> {
  tell(`measuring how long a cutover takes on ${NAMES[links]} links without a fault`);
  const cluster = await Cluster.start(file, home, processes, printed, tell);
  const store = storeOf(cluster);
  const clients = new Clients(store, new Draws(seed, 'clients'));
  try {
    clients.begin();
    for (const deadline = clients.now + patient(WRITTEN_MS); clients.since(0, 'write').length < WRITES; await after(LOOK_MS)) {
      const { fatal } = cluster.crashes;
      if (fatal !== null) throw fatal;
      if (clients.now > deadline) throw cluster.notDriven(`fewer than ${WRITES} writes were acknowledged before the cutover`);
    }
    if (links === 'slow') cluster.links.each(cluster.members.map(({ id }) => id), (way) => { way.delayMs = SLOW_MS / 2; });
    const from = clients.now;
    const steps = new Steps({ cluster, clients, store, answers: [], faults: [], happened: () => {}, instead: null });
    const done = await steps.requestCutover();
    if (cluster.portConflict !== null) throw cluster.portConflict;
    const took = Math.round(clients.now - from);
    cluster.links.each(cluster.members.map(({ id }) => id), (way) => { way.delayMs = 0; });
    tell(done ? `a cutover takes ${took} ms on ${NAMES[links]} links` : `a cutover on ${NAMES[links]} links was not confirmed within ${took} ms`);
    return done ? took : null;
  } finally {
    // The clients and the proxies must be stopped explicitly.
    await clients.stop();
    cluster.close();
  }
}

/** Caches the measurements. Each is made on first use. */
export class CutoverTimes {
  readonly #given: number | null;
  readonly #measure: (links: LinksThen) => Promise<number | null>;
  readonly #known = new Map<LinksThen, Promise<number | null>>();

  /** @param given the value of `--cutover-takes`, which replaces all measurements, or null */
  constructor(given: number | null, measure: (links: LinksThen) => Promise<number | null>) {
    [this.#given, this.#measure] = [given, measure];
  }

  /**
   * Returns the duration for a fault: undefined if the fault needs none, and null if no cutover was confirmed on its
   * links.
   */
  async of(fault: FaultName): Promise<number | null | undefined> {
    const links = withinOf(fault);
    if (links === null) return undefined;
    if (this.#given !== null) return this.#given;
    const known = this.#known.get(links) ?? this.#measure(links);
    this.#known.set(links, known);
    return await known;
  }

  learn(links: LinksThen, ms: number): void {
    if (!this.#known.has(links)) this.#known.set(links, Promise.resolve(ms));
  }
}
