/** Which steps an adapter can be asked for: one that declares less gets other histories. */
import { ENABLE_RPCS } from '../../protocol/admin-operations.js';
import { hasCapability } from '../../protocol/operations.js';
import type { HelloReply } from '../../protocol/messages.js';
import type { Cluster } from '../cluster/cluster.js';
import { needsOf } from '../../suite/scenarios/library.js';
import type { NodeName, Step } from '../../suite/scenarios/schema.js';
import { scenarioOf } from './drawn.js';

const MOST_NODES = 4;

export class Able {
  /** That of the histories that it gets. */
  readonly level: 'L1' | 'L2';
  /** So many at most. */
  readonly nodes: number;
  readonly #hello: HelloReply;
  readonly #known = new Map<string, boolean>();

  constructor(hello: HelloReply) {
    this.#hello = hello;
    this.level = hello.level === 'L0' || hello.level === 'L1' ? 'L1' : 'L2';
    this.nodes = Math.min(MOST_NODES, hello.limits.maxNodes ?? MOST_NODES);
  }

  can(step: Step, cluster: Cluster): boolean {
    const { caps, files } = this.#hello;
    if ('file' in step && !Object.hasOwn(files, step.file)) return false;
    // On real files a node that dies takes its process with it, and what the others lead lives in memory.
    if ('op' in step && step.op === 'crash.now' && !caps.includes('disk.virtual') && othersRun(cluster, step.on)) return false;
    if ('op' in step && step.op === 'admin' && !ENABLE_RPCS.includes(step.rpc)) return hasCapability(caps, 'admin');
    const kind = 'op' in step ? `${step.op}${step.op === 'open' && step.as !== undefined ? ' as' : ''}` : 'file' in step ? 'file' : 'find';
    const known = this.#known.get(kind);
    if (known !== undefined) return known;
    const can = needsOf(scenarioOf({ steps: [step], level: this.level })).every((need) => hasCapability(caps, need));
    this.#known.set(kind, can);
    return can;
  }
}

const othersRun = ({ running }: Cluster, node: NodeName): boolean => [...running.keys()].some((other) => other !== node);
