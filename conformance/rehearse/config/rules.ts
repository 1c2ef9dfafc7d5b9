/**
 * Validates a cluster file beyond its schema: the placeholders of each command, the entries that require each other,
 * and that no command names another machine.
 */
import { greatest } from '../../shared/faults/extremes.js';
import { nearest } from '../../shared/nearest.js';
import { isLoopback } from '../../../src/server/listen.js';
import type { ClusterFile } from './schema.js';

export interface Mistake { readonly entry: string; readonly what: string }

/** The entries of a cluster file that have the right type. */
type Entries = { readonly [Name in keyof ClusterFile]?: ClusterFile[Name] | undefined };

/** A word in braces. After "$" or "%", the braces belong to the shell or to curl. */
export const PLACEHOLDER = /(?<![$%])\{([a-z][a-z0-9_]*)\}/g;

/** The placeholders that any command may use, besides the names of the nodes. */
const OF_ALL = ['home', 'here', 'cutcheck', 'addresses'];
const OF_A_NODE = ['id', 'dir', 'address', 'announced', 'port'];
/** The further placeholders of each entry. A command that is not listed runs once for the whole cluster. */
const OWN: Readonly<Record<string, readonly string[]>> = {
  ...Object.fromEntries(['start', 'restart', 'join', 'ready_command', 'join_ready', 'add', 'compact', 'applied', 'log', 'took_effect'].map((name) => [name, [...OF_A_NODE, 'peers']])),
  peer: OF_A_NODE, lead: ['id'],
  // Here {address} and {port} are those of the node whose turn it is.
  write: ['address', 'port', 'key', 'value'], read: ['address', 'port', 'key'], client: ['address', 'port', 'key'],
};
const KNOWN = [...OF_ALL, ...OF_A_NODE, 'peers', 'key', 'value'];
/** The entries that are texts to search for in output. They have no placeholders. */
const TEXTS = ['ready_text', 'snapshot_text', 'absent'];
const NO_COMMANDS = ['$schema', 'name', 'client_for', 'log_files', ...TEXTS];

/** The placeholders that give a node further ports: {port2}, {address2}, {n1_2} and so on. */
const NUMBERED = /^(port|address|announced|addresses|n[1-9]_)([2-9])$/;

/** All commands, each with the entry that it belongs to. */
const commandsOf = (file: Entries): readonly (readonly [entry: string, command: string])[] =>
  Object.entries(file).flatMap(([name, value]) => NO_COMMANDS.includes(name) ? [] : [value].flat().flatMap((text) => typeof text === 'string' ? [[name, text] as const] : []));

const wordsIn = (text: string): readonly string[] => [...text.matchAll(PLACEHOLDER)].map(([, word = '']) => word);

/** Returns the number of ports that each node needs. */
export const portsOf = (file: ClusterFile): number =>
  greatest([1, ...commandsOf(file).flatMap(([, text]) => wordsIn(text).map((word) => Number(NUMBERED.exec(word)?.[2] ?? 1)))]);

/** @param given the names of all entries, also of those with a wrong type @param anyAddress commands may name other machines */
export function mistakesIn(file: Entries, given: ReadonlySet<string>, anyAddress: boolean): readonly Mistake[] {
  const nodes = file.nodes ?? (given.has('nodes') ? 9 : 3);
  const inCommands = commandsOf(file).flatMap(([entry, text]) =>
    [...[...new Set(wordsIn(text))].flatMap((word) => wrongPlaceholder(nodes, entry, word) ?? []), ...anyAddress ? [] : foreign(text)]
      .map((what) => ({ entry, what })));
  return [...inCommands, ...missing(file, given)].map(({ entry, what }) => ({ entry, what: entry === '' ? what : `${entry}: ${what}` }));
}

/** Describes a placeholder that would not be filled in for this entry, or returns null. */
function wrongPlaceholder(nodes: number, entry: string, word: string): string | null {
  const [, numbered, port = ''] = NUMBERED.exec(word) ?? [];
  const name = numbered?.replace(/^(n\d)_$/, '$1') ?? word;
  const [, node] = /^n([1-9])$/.exec(name) ?? [];
  if (node === undefined && !KNOWN.includes(name)) {
    const [like] = nearest(word, KNOWN);
    return `there is no placeholder {${word}}${like === undefined ? '' : `; did you mean {${like}}?`}`;
  }
  if (node !== undefined && Number(node) > nodes) return `there is no node for {${word}}: the cluster has ${nodes}`;
  // "peer" is substituted into "start", and describes only one other node.
  const allowed = [...entry === 'peer' ? ['here'] : OF_ALL, ...OWN[entry] ?? []];
  if ((node !== undefined && entry !== 'peer') || allowed.includes(name)) return null;
  if (name === 'key' || name === 'value') return `{${word}} belongs to "write"${name === 'key' ? ' and "read"' : ''}, and is not known here`;
  if (entry === 'peer') return `{${word}} is not known here: this text is for one other node, with {id} and {address}`;
  const hint = `; use {n1${port === '' ? '' : `_${port}`}} for the address of one node, or {addresses${port}} for all, with commas`;
  return `{${word}} refers to one node, but this command runs once for the whole cluster${/^(address|port|announced)$/.test(name) ? hint : ''}`;
}

const urlOf = (client: string): boolean => /^[a-z]+:\/\//.test(client);

function* missing(file: Entries, given: ReadonlySet<string>): Generator<Mistake> {
  const wrong = (entry: string, what: string): Mistake => ({ entry, what });
  const has = (name: keyof ClusterFile): boolean => given.has(name);
  const { client = '' } = file;
  if (!has('client') && !(has('write') && has('read'))) yield wrong('', 'expected "write" and "read", or "client", got neither');
  if (urlOf(client) && !/^(http:.*\{key\}|redis:)/.test(client)) yield wrong('client', `expected http://{address}/PATH/{key}, redis://{address} or a shell command, got ${client}`);
  if (!has('cutover') && !has('restart')) yield wrong('', 'expected "cutover" or "restart", got neither');
  if (has('restart') && !has('healthy')) yield wrong('healthy', 'expected a command that tells when the next node can be restarted, since there is "restart", got nothing');
  if (file.downtime === true && !has('restart')) yield wrong('downtime', 'expected "restart" beside it, got none');
  if (file.client_for !== undefined) {
    if (!has('client') || urlOf(client)) yield wrong('client_for', 'expected a program in "client", got none');
    for (const call of ['write', 'read'] as const) if (!file.client_for.includes(call) && !has(call)) yield wrong(call, `expected a command, since "client_for" leaves "${call}" out, got nothing`);
  }
  if (!has('ready_text') && !has('ready_command')) yield wrong('', 'expected "ready_text" or "ready_command", got neither');
  for (const [entry, text] of commandsOf(file).filter(([name]) => name === 'start' || name === 'restart')) {
    // A restart without any placeholder gets a note (unused.ts), and is run.
    if (entry === 'restart' && wordsIn(text).length === 0) continue;
    if (!wordsIn(text).some((word) => /^(address|port)$/.test(word))) yield wrong(entry, 'expected {address} or {port}, where the node has to listen, got neither');
    if (!text.includes('{dir}')) yield wrong(entry, 'expected {dir}, the directory for the data of the node, got none: each node needs its own');
  }
  if (file.start?.includes('{peers}') === true && !has('peer')) yield wrong('peer', 'expected the text for one other node, since "start" has {peers}, got nothing');
}

/** A URL may have a user and a password before its host. */
const HOSTS = /(?<![\w.])(\d{1,3}(?:\.\d{1,3}){3})(?![\w.])|:\/\/(?:[^\s/@]*@|(?![^\s/@]*@))([\w.-]+|\[[^\]]*\])/g;

/** A sentence for each address in a command that is not on this machine. */
function foreign(text: string): readonly string[] {
  const hosts = [...text.matchAll(HOSTS)].map(([, ip, host]) => ip ?? host?.replace(/[[\]]/g, '') ?? '');
  return hosts.filter((host) => host !== 'localhost' && !isLoopback(host))
    .map((host) => `expected addresses of this machine only, got ${host}; --any-address allows others`);
}
