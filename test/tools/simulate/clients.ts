/** Clients of a simulated group: they write to the leader, read from any member, and remember the answers. */
import type { ClientCall } from '../../../conformance/shared/faults/history.js';
import type { Draws } from '../../../conformance/shared/faults/draws.js';
import { isRefusal, type SimulatedGroup } from './group.js';
import { KEYS } from './keys.js';
import type { World } from './world.js';

const PAUSE_MS = [50, 600] as const;
const PATIENCE_MS = 2_000;
const CLIENT_HAS_GONE = new Error('the client has gone');
/** In a burst, so many writes come within the first time, and reads at every member within the second. */
const [BURST, WRITES_MS, READS_MS] = [3, 30, 400];
const [encoder, decoder] = [new TextEncoder(), new TextDecoder()];

export class Clients {
  /** What can be judged: calls without an answer that matters are not in it. */
  history: ClientCall[] = [];
  /** So many writes were acknowledged. */
  acknowledged = 0;
  stopped = false;
  readonly #world: World;
  readonly #group: SimulatedGroup;
  readonly #draws: Draws;
  readonly #tell: (line: string) => void;
  #values = 0;

  constructor(world: World, group: SimulatedGroup, draws: Draws, tell: (line: string) => void) {
    this.#world = world;
    this.#group = group;
    this.#draws = draws;
    this.#tell = tell;
  }

  /** One that calls again and again. */
  begin(name: string): void {
    this.#world.after(this.#draws.between(...PAUSE_MS), () => {
      if (this.stopped) return;
      const key = this.#draws.pick(KEYS);
      const [node, leader] = [this.#draws.pick([...this.#group.members.keys()]), this.#group.leader?.name];
      const call = this.#draws.percent(60) ? this.write(leader ?? node, key) : this.read(node, key);
      void call.then((told) => {
        this.#tell(`${name} ${told}`);
        this.begin(name);
      });
    });
  }

  /** Writes to one member at nearly the same time, and reads their keys at all members soon after. */
  burst(at: string): void {
    const soon = (ms: number, call: () => Promise<string>): void => {
      this.#world.after(this.#draws.below(ms), () => { void call().then((told) => this.#tell(`a client ${told}`)); });
    };
    for (const key of KEYS.slice(0, BURST)) {
      soon(WRITES_MS, () => this.write(at, key));
      for (const name of this.#group.members.keys()) soon(READS_MS, () => this.read(name, key));
    }
  }

  /** Writes a value that no other write has, and returns the result in words. */
  async write(at: string, key: string): Promise<string> {
    const value = `v${this.#values += 1}`;
    const start = this.#world.moment();
    const [answer, end] = await this.#call(at, async (node, gone) => await node.put({ key: encoder.encode(key), value: encoder.encode(value) }, gone));
    if (!answer.refused) this.history.push({ key, does: 'write', value, start, end: 'value' in answer ? end : null });
    if ('value' in answer) this.acknowledged += 1;
    return `writes ${key}=${value} at ${at}: ${answer.told}`;
  }

  async read(at: string, key: string): Promise<string> {
    const start = this.#world.moment();
    const [answer, end] = await this.#call(at, async (node, gone) => await node.read(encoder.encode(key), gone));
    if (!('value' in answer)) return `reads ${key} at ${at}: ${answer.told}`;
    const value = answer.value && decoder.decode(answer.value);
    this.history.push({ key, does: 'read', value, start, end });
    return `reads ${key}=${value} at ${at}`;
  }

  /** Calls a node until it answers, it dies, or the client loses its patience. */
  async #call<Value>(at: string, ask: (node: NonNullable<ReturnType<SimulatedGroup['node']>>, gone: AbortSignal) => Promise<Value>): Promise<[Answer<Value>, number]> {
    const member = this.#group.members.get(at);
    const process = member?.process;
    const node = process?.node;
    if (!member || !node) return [{ refused: true, told: 'nobody is there' }, this.#world.moment()];
    const gone = new AbortController();
    const answer = await new Promise<Answer<Value>>((answered) => {
      this.#group.network.deliver(member, () => {
        if (process.life.over) return;
        ask(node, gone.signal).then((value) => answered({ refused: false, told: 'done', value }), (error: unknown) => {
          answered({ refused: isRefusal(error), told: isRefusal(error) ? error.reason : `unknown, ${error instanceof Error ? error.name : 'error'}` });
        });
      });
      process.life.whenOver(() => answered({ refused: false, told: 'unknown, the node died' }));
      this.#world.after(PATIENCE_MS, () => {
        gone.abort(CLIENT_HAS_GONE);
        if (process.frozen !== null) answered({ refused: false, told: 'unknown, the node is frozen' });
      }, process.life);
    });
    return [answer, this.#world.moment()];
  }
}

type Answer<Value> = { readonly refused: boolean; readonly told: string } | { readonly refused: boolean; readonly told: string; readonly value: Value };
