/** Fills in the placeholders of commands: addresses of the nodes, their directories, and what belongs to the run. */
import { fileURLToPath } from 'node:url';
import { shellQuote } from '../../../spec/common/text.js';
import type { ClusterFile } from './schema.js';
import { PLACEHOLDER, portsOf } from './rules.js';

const main = fileURLToPath(new URL('../../cli/main.js', import.meta.url));

export type Values = Readonly<Record<string, string>>;

/** A node as commands name it. The first port is that of {port} and {address}. */
export interface Named { readonly id: string; readonly dir: string; readonly ports: readonly number[] }

interface Ways<Node extends Named> {
  readonly file: ClusterFile;
  readonly home: string;
  readonly members: readonly Node[];
  /** Where the other nodes reach one: the port of its relay. */
  readonly relayOf: (id: string, nth: number) => number;
}

export class Placeholders<Node extends Named> {
  readonly #ways: Ways<Node>;
  readonly #ports: number;

  constructor(ways: Ways<Node>) {
    this.#ways = ways;
    this.#ports = portsOf(ways.file);
  }

  /** A command with its placeholders filled in. What is meant for a node names the others by the addresses of their relays. */
  fill(command: string, member?: Node, more: Values = {}): string {
    const { file, home, members, relayOf } = this.#ways;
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

  /** For a command that reaches these nodes alone. The first of them has to answer for the others too. */
  only(nodes: readonly Node[]): Values {
    const { members } = this.#ways;
    const [first = members[0]] = nodes;
    return merged(this.#eachPort((nth, suffix) => {
      const address = (one?: Node): string => `127.0.0.1:${one?.ports[nth]}`;
      return {
        [`addresses${suffix}`]: nodes.map(address).join(','), [`address${suffix}`]: address(first), [`port${suffix}`]: String(first?.ports[nth]),
        ...Object.fromEntries(members.map((one) => [named(one.id, nth), address(nodes.includes(one) ? one : first)])),
      };
    }));
  }

  /** For a command that reaches all nodes, another one first for each number: programs often ask the first one. */
  beginningWith(number: number): Values {
    const { members } = this.#ways;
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
