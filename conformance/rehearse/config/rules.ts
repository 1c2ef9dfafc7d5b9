/** What the types of a cluster file cannot say: which placeholders a command may have, what belongs together, and that no command leaves this machine. */
import { greatest } from '../../shared/faults/extremes.js';
import { nearest } from '../../shared/nearest.js';
import { isLoopback } from '../../../src/server/listen.js';
import type { ClusterFile } from './schema.js';

export interface Mistake { readonly entry: string; readonly what: string }

/** A word in braces. After "$" and "%" it belongs to the shell, or to curl. */
export const PLACEHOLDER = /(?<![$%])\{([a-z][a-z0-9_]*)\}/g;

/** Those that any command may have, beside the names of the nodes. */
const OF_ALL = ['home', 'here', 'cutcheck', 'addresses'];
const OF_A_NODE = ['id', 'dir', 'address', 'announced', 'port'];
/** What else a command may have. Those that are not here are about all nodes. */
const OWN: Readonly<Record<string, readonly string[]>> = {
  ...Object.fromEntries(['start', 'restart', 'join', 'ready_command', 'join_ready', 'add', 'compact', 'applied', 'log', 'took_effect'].map((name) => [name, [...OF_A_NODE, 'peers']])),
  peer: OF_A_NODE, lead: ['id'],
  // The node whose turn it is.
  write: ['address', 'port', 'key', 'value'], read: ['address', 'port', 'key'], client: ['address', 'port', 'key'],
};
const KNOWN = [...OF_ALL, ...OF_A_NODE, 'peers', 'key', 'value'];
/** They are looked for in what a command prints, and nothing is filled in. */
const TEXTS = ['ready_text', 'snapshot_text', 'absent'];
const NO_COMMANDS = ['$schema', 'name', 'client_for', 'log_files', ...TEXTS];

/** A node has more than one port where these are used: {port2}, {address2}, {n1_2} and so on. */
const NUMBERED = /^(port|address|announced|addresses|n[1-9]_)([2-9])$/;

/** All commands, each with the entry that it belongs to. */
const commandsOf = (file: ClusterFile): readonly (readonly [entry: string, command: string])[] =>
  Object.entries(file).flatMap(([name, value]) => NO_COMMANDS.includes(name) ? [] : [value].flat().flatMap((text) => typeof text === 'string' ? [[name, text] as const] : []));

const wordsIn = (text: string): readonly string[] => [...text.matchAll(PLACEHOLDER)].map(([, word = '']) => word);

/** So many ports each node needs. */
export const portsOf = (file: ClusterFile): number =>
  greatest([1, ...commandsOf(file).flatMap(([, text]) => wordsIn(text).map((word) => Number(NUMBERED.exec(word)?.[2] ?? 1)))]);

/** @param anyAddress commands may name other machines */
export function mistakeIn(file: ClusterFile, anyAddress: boolean): Mistake | null {
  const mistakes = [...commandsOf(file).map(([entry, text]) => ({ entry, what: wrongPlaceholder(file, entry, text) })), missing(file), ...anyAddress ? [] : commandsOf(file).map(([entry, text]) => ({ entry, what: foreign(text) }))];
  const found = mistakes.find((one) => one?.what != null);
  return found == null ? null : { entry: found.entry, what: found.entry === '' ? found.what ?? '' : `${found.entry}: ${found.what}` };
}

/** Each placeholder is filled in when its command runs, or it is refused here. */
function wrongPlaceholder({ nodes = 3 }: ClusterFile, entry: string, text: string): string | null {
  for (const word of wordsIn(text)) {
    const [, numbered] = NUMBERED.exec(word) ?? [];
    const name = numbered?.replace(/^(n\d)_$/, '$1') ?? word;
    const [, node] = /^n([1-9])$/.exec(name) ?? [];
    if (node === undefined && !KNOWN.includes(name)) return `there is no placeholder {${word}}; did you mean {${nearest(word, KNOWN)[0]}}?`;
    if (node !== undefined && Number(node) > nodes) return `there is no node for {${word}}: the cluster has ${nodes}`;
    // The text of a node becomes a part of "start".
    const allowed = [...entry === 'peer' ? ['here'] : OF_ALL, ...OWN[entry] ?? []];
    if ((node !== undefined && entry !== 'peer') || allowed.includes(name)) continue;
    if (name === 'key' || name === 'value') return `{${word}} belongs to "write"${name === 'key' ? ' and "read"' : ''}, and is not known here`;
    if (entry === 'peer') return `{${word}} is not known here: this text is for one other node, with {id} and {address}`;
    return `{${word}} is that of one node, and this command is for all of them${/^(address|port|announced)$/.test(name) ? `; use {addresses${/\d$/.exec(word)?.[0] ?? ''}}` : ''}`;
  }
  return null;
}

const urlOf = (client: string): boolean => /^[a-z]+:\/\//.test(client);

function missing(file: ClusterFile): { readonly entry: string; readonly what: string } | null {
  const wrong = (entry: string, what: string): Mistake => ({ entry, what });
  const { client, write, read, restart } = file;
  if (client === undefined && (write === undefined || read === undefined)) return wrong('', 'expected "write" and "read", or "client", got neither');
  if (urlOf(client ?? '') && !/^(http:.*\{key\}|redis:)/.test(client ?? '')) return wrong('client', `expected http://{address}/PATH/{key}, redis://{address} or a shell command, got ${client}`);
  if (file.cutover === undefined && restart === undefined) return wrong('', 'expected "cutover" or "restart", got neither');
  if (restart !== undefined && file.healthy === undefined) return wrong('healthy', 'expected a command that tells when the next node can be restarted, since there is "restart", got nothing');
  if (file.downtime === true && restart === undefined) return wrong('downtime', 'expected "restart" beside it, got none');
  if (file.client_for !== undefined) {
    if (client === undefined || urlOf(client)) return wrong('client_for', 'expected a program in "client", got none');
    for (const call of ['write', 'read'] as const) if (!file.client_for.includes(call) && file[call] === undefined) return wrong(call, `expected a command, since "client_for" leaves "${call}" out, got nothing`);
  }
  if (file.ready_text === undefined && file.ready_command === undefined) return wrong('', 'expected "ready_text" or "ready_command", got neither');
  for (const [entry, text] of commandsOf(file).filter(([name]) => name === 'start' || name === 'restart')) {
    if (!wordsIn(text).some((word) => /^(address|port)$/.test(word))) return wrong(entry, 'expected {address} or {port}, where the node has to listen, got neither');
    if (!text.includes('{dir}')) return wrong(entry, 'expected {dir}, the directory for the data of the node, got none: each node needs its own');
  }
  if (file.start.includes('{peers}') && file.peer === undefined) return wrong('peer', 'expected the text for one other node, since "start" has {peers}, got nothing');
  return null;
}

/** A URL may have a user and a password before its host. */
const HOSTS = /(?<![\w.])(\d{1,3}(?:\.\d{1,3}){3})(?![\w.])|:\/\/(?:[^\s/@]*@|(?![^\s/@]*@))([\w.-]+|\[[^\]]*\])/g;

/** An address in a command that is not on this machine. */
function foreign(text: string): string | null {
  const hosts = [...text.matchAll(HOSTS)].map(([, ip, host]) => ip ?? host?.replace(/[[\]]/g, '') ?? '');
  const other = hosts.find((host) => host !== 'localhost' && !isLoopback(host));
  return other === undefined ? null : `expected addresses of this machine only, got ${other}; --any-address allows others`;
}
