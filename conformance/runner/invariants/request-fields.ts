/** Reads the fields of an admin request as a scenario writes them. Undefined: the suite cannot tell the value. Pure. */
import { nodeIdOf, type ExpandedKey } from '../../suite/scenarios/expand.js';
import type { Request } from './requests.js';

type Fields = Readonly<Record<string, unknown>>;

export interface Writer { readonly node: bigint; readonly epoch: number }

export const fieldsOf = ({ step }: Request): Fields => 'request' in step ? step.request ?? {} : {};

const lookup = (value: unknown, name: string): unknown =>
  typeof value === 'object' && value !== null ? (value as Fields)[name] : undefined;

export const keyIdIn = (value: unknown, keys: readonly ExpandedKey[]): number | undefined =>
  typeof value === 'number' ? value : keys.find(({ name }) => name === lookup(value, '$key'))?.id;

export const wrappedKeyIn = (value: unknown, keys: readonly ExpandedKey[]): ExpandedKey | undefined =>
  keys.find(({ name }) => name === lookup(value, '$wrapped'));

export function nodeIn(value: unknown): bigint | undefined {
  const name = lookup(value, '$node') ?? value;
  return typeof name === 'string' && /^n?\d+$/.test(name) ? nodeIdOf(name) : undefined;
}

export function writersIn(list: unknown): Writer[] {
  return (Array.isArray(list) ? list : []).flatMap((writer) => {
    const [node, epoch = 0] = [nodeIn(lookup(writer, 'full_node_id')), lookup(writer, 'local_epoch')];
    return node === undefined || typeof epoch !== 'number' ? [] : [{ node, epoch }];
  });
}
