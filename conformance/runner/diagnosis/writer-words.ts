/** What a story says about the writers that a key entry or an admin call names. The usual ones go unmentioned. Pure. */
import { nodeId16 } from '../../suite/oracle/keys.js';
import { nodeIdOf } from '../../suite/scenarios/expand.js';
import { NODES, type Payload } from '../../suite/scenarios/payloads.js';
import { KNOWN_WRITER } from '../../suite/tables/entries.js';

interface Writer { readonly node: string; readonly epoch: number; readonly key?: string | undefined }

function writersIn(payload: Payload): readonly Writer[] {
  if ('bootstrap' in payload) return payload.bootstrap.writers;
  if ('registration' in payload) return [payload.registration];
  if ('rotation' in payload) return [proposerOf(payload.rotation)];
  if ('storage_cutover' in payload) return [proposerOf(payload.storage_cutover)];
  return 'cutover' in payload ? [proposerOf(payload.cutover)] : [];
}

const proposerOf = ({ key, proposer }: { key: string; proposer: Writer }): Writer =>
  ({ ...proposer, key: proposer.key ?? key });

const id16Of = (node: string): number => nodeId16(nodeIdOf(node));
const isMember = (node: string): boolean => NODES.some((member) => member === node);
const isUsual = ({ node, epoch }: Writer): boolean => isMember(node) && epoch === 0;
const isSame = (left: Writer, right: Writer): boolean => left.node === right.node && left.epoch === right.epoch;

function writerText({ node, epoch }: Writer): string {
  if (node.startsWith('n')) return `${node} with epoch ${epoch}`;
  const member = NODES.find((one) => id16Of(one) === id16Of(node));
  return `node ${node}${member === undefined ? '' : `, which has the 16-bit id of ${member},`} with epoch ${epoch}`;
}

/** The unusual rows of a bootstrap. That of the tables' known writer is told with the entry that conflicts with it. */
function bootstrapRows(rows: readonly Writer[]): string[] {
  const texts = new Set(rows.filter((row) => !isUsual(row) && !isSame(row, KNOWN_WRITER)).map(writerText));
  return texts.size === 0 ? [] : [`with a registry row for ${[...texts].join(', and for ')}`];
}

/** The last earlier row that makes the registry refuse this writer. */
function conflictOf(writer: Writer, earlier: readonly Payload[]): string[] {
  const row = earlier.flatMap(writersIn).filter(({ key }) => key === writer.key).findLast(({ node, epoch }) =>
    id16Of(node) === id16Of(writer.node) && (nodeIdOf(node) !== nodeIdOf(writer.node) || epoch > writer.epoch));
  if (row === undefined) return [];
  const collides = row.node !== writer.node && row.node.startsWith('n');
  return [`an earlier entry has registered ${writerText(row)}${collides ? ' and the same 16-bit id' : ''}`];
}

/** A parenthesis to follow the name of the entry, or nothing. @param earlier the accepted payloads before it */
export function writerWords(payload: Payload | undefined, earlier: readonly Payload[]): string {
  if (payload === undefined) return '';
  const writers = writersIn(payload);
  const conflicts = writers.flatMap((writer) => conflictOf(writer, earlier)).slice(0, 1);
  // The name of a registration has its writer already.
  const proposers = 'registration' in payload ? [] : writers.filter((one) => !isUsual(one) || conflicts.length > 0);
  const own = 'bootstrap' in payload
    ? bootstrapRows(writers)
    : proposers.map((one) => `it registers ${writerText(one)}`);
  const facts = [...own, ...conflicts];
  return facts.length === 0 ? '' : ` (${facts.join('; ')})`;
}

/** The proposer that the request of an admin call names, unless it is the called node with epoch 0. */
export function requestWords(on: string, request: Readonly<Record<string, unknown>> = {}): string {
  const { proposer_node_id: id, proposer_local_epoch: epoch } = request;
  const node = typeof id === 'object' && id !== null && '$node' in id ? id.$node : id;
  const facts = [
    ...typeof node === 'string' && node !== on ? [`the proposer ${node}`] : [],
    ...typeof epoch === 'number' && epoch !== 0 ? [`epoch ${epoch}`] : [],
  ];
  return facts.length === 0 ? '' : `, naming ${facts.join(' and ')}`;
}
