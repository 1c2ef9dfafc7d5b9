/** Fills in the placeholders of commands, such as the addresses and directories of the nodes. */
import { fileURLToPath } from 'node:url';
import { shellQuote } from '../../../spec/common/text.js';
import type { ClusterFile } from './schema.js';
import { PLACEHOLDER, portsOf } from './rules.js';

const main = fileURLToPath(new URL('../../cli/main.js', import.meta.url));

export type Values = Readonly<Record<string, string>>;

/** The first port is that of {port} and {address}. */
export interface Named { readonly id: string; readonly dir: string; readonly ports: readonly number[] }

interface Context<Node extends Named> {
  readonly file: ClusterFile;
  readonly home: string;
  readonly members: readonly Node[];
  /** Returns the port of a node's relay, at which the other nodes reach it. */
  readonly relayOf: (id: string, nth: number) => number;
}

export class Placeholders<Node extends Named> {
  readonly #context: Context<Node>;
  readonly #ports: number;

  constructor(context: Context<Node>) {
    this.#context = context;
    this.#ports = portsOf(context.file);
  }

  /** Fills in a command. A command for one node gets the relay addresses of the others. */
  fill(command: string, member?: Node, more: Values = {}): string {
    const { file, home, members, relayOf } = this.#context;
    const ofPort = (nth: number, suffix: string): { readonly all: Values; readonly own: (one: Node) => Values } => {
      const announced = ({ id }: Node): string => `127.0.0.1:${relayOf(id, nth)}`;
      const direct = ({ ports }: Node): string => `127.0.0.1:${ports[nth]}`;
      const address = (one: Node): string => member !== undefined && (one !== member || command.includes('{announced')) ? announced(one) : direct(one);
      return {
        all: { [`addresses${suffix}`]: members.map(address).join(','), ...Object.fromEntries(members.map((one) => [named(one.id, nth), address(one)])) },
        own: (one) => ({ [`address${suffix}`]: one === member ? direct(one) : address(one), [`announced${suffix}`]: announced(one), [`port${suffix}`]: String(one.ports[nth]) }),
      };
    };
    const ports = this.#eachPort(ofPort);
    const own = (one: Node): Values => ({ id: one.id, dir: shellQuote(one.dir), ...merged(ports.map((port) => port.own(one))) });
    const peers = member === undefined ? '' : members.filter((other) => other !== member).map((other) => filled(file.peer ?? '', own(other))).join(' ');
    return filled(command, {
      home: shellQuote(home), cutcheck: `${shellQuote(process.execPath)} ${shellQuote(main)}`, peers, ...merged(ports.map(({ all }) => all)), ...member && own(member), ...more,
    });
  }

  /** Returns placeholders that point only at these nodes. The placeholders of other nodes point at the first. */
  only(nodes: readonly Node[]): Values {
    const { members } = this.#context;
    const [first = members[0]] = nodes;
    return merged(this.#eachPort((nth, suffix) => {
      const address = (one?: Node): string => `127.0.0.1:${one?.ports[nth]}`;
      return {
        [`addresses${suffix}`]: nodes.map(address).join(','), [`address${suffix}`]: address(first), [`port${suffix}`]: String(first?.ports[nth]),
        ...Object.fromEntries(members.map((one) => [named(one.id, nth), address(nodes.includes(one) ? one : first)])),
      };
    }));
  }

  /** Returns placeholders with the nodes rotated by `number`, since many programs call the first address. */
  beginningWith(number: number): Values {
    const { members } = this.#context;
    const first = number % members.length;
    const turned = [...members.slice(first), ...members.slice(0, first)];
    return merged(this.#eachPort((nth, suffix) => {
      const addresses = turned.map(({ ports }) => `127.0.0.1:${ports[nth]}`);
      return { [`addresses${suffix}`]: addresses.join(','), [`address${suffix}`]: addresses[0] ?? '', [`port${suffix}`]: String(turned[0]?.ports[nth]) };
    }));
  }

  #eachPort<T>(work: (nth: number, suffix: string) => T): readonly T[] {
    return Array.from({ length: this.#ports }, (_, nth) => work(nth, nth === 0 ? '' : String(nth + 1)));
  }
}

/** The placeholder for a port of a node: n1, n1_2 and so on. */
const named = (id: string, nth: number): string => nth === 0 ? id : `${id}_${nth + 1}`;

const filled = (text: string, values: Values): string => text.replace(PLACEHOLDER, (all, name: string) => values[name] ?? all);

const merged = (records: readonly Values[]): Values => Object.fromEntries(records.flatMap((record) => Object.entries(record)));
