/** What the commands of an operator print: lines for people and scripts, or JSON. Of keys only their ids are ever shown. */
import { printBytes, printJson, printLines } from '../../shared/print.js';
import type { AdminMessage } from '../../../src/6E-1/admin-messages.js';
import { bytesAsText } from './bytes.js';

/** An answer in both forms. */
export type Answer = { readonly json: object } & ({ readonly lines: readonly string[]; /** Lines that are left out where several groups answer. */ readonly more?: readonly string[] } | { /** A value, which nothing is added to. */ readonly bytes: Uint8Array });

type Fields = Readonly<Record<string, string | number | bigint | boolean>>;

const fieldsText = (fields: Fields): string => Object.entries(fields).map(([name, value]) => `${name}=${value}`).join(' ');

/** One line that begins with the outcome, and a line for each member that was asked. */
export function answerLines(outcome: string, fields: Fields, members: readonly AdminMessage<'CapabilityVerdict'>[] = []): Answer {
  const rows = members.map(({ fullNodeId, encryptionCapable, buildSha, sidecarPresent }): Fields =>
    ({ full_node_id: fullNodeId, encryption_capable: encryptionCapable, build_sha: buildSha, sidecar_present: sidecarPresent }));
  return {
    lines: [`${outcome} ${fieldsText(fields)}`],
    more: rows.length === 0 ? [] : ['capability summary:', ...rows.map((row) => `  ${fieldsText(row)}`)],
    json: { outcome, ...fields, ...(rows.length > 0 && { capability_summary: rows }) },
  };
}

/** @param sidecar its report, or why there is none */
export function statusLines(capability: AdminMessage<'CapabilityReport'>, sidecar: AdminMessage<'SidecarStateReport'> | string): readonly string[] {
  return [
    'capability:', ...linesOf(capability),
    ...(typeof sidecar === 'string' ? [`sidecar_state: unavailable (${sidecar})`] : ['sidecar_state:', ...linesOf(sidecar)]),
  ];
}

const linesOf = (message: object): string[] => Object.entries(shown(message)).map(([name, value]) => `  ${name}=${typeof value === 'object' ? JSON.stringify(value) : value}`);

/** The members under the names of the proto file; of a map of wrapped keys the ids. */
function shown(message: object): Readonly<Record<string, unknown>> {
  return Object.fromEntries(Object.entries(message).map(([name, value]) => {
    const field = name.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
    return name === 'wrappedDeksById' ? ['wrapped_dek_ids', [...(value as ReadonlyMap<number, unknown>).keys()].sort((a, b) => a - b)] : [field, plain(value)];
  }));
}

const plain = (value: unknown): unknown => {
  if (value instanceof Map) return Object.fromEntries([...value].map(([key, one]) => [key, plain(one)]));
  return typeof value === 'bigint' ? String(value) : value;
};

export function printAnswer(answer: Answer, asJson: boolean): void {
  if (asJson) printJson(jsonOf(answer.json));
  else if ('lines' in answer) printLines([...answer.lines, ...answer.more ?? []]);
  else if (process.stdout.isTTY) printBytes(Buffer.from(`${bytesAsText(answer.bytes)}\n`));
  else printBytes(answer.bytes);
}

/** 64-bit integers as text, as the protobuf mapping to JSON has them. */
export const jsonOf = (value: object): object => Object.fromEntries(Object.entries(value).map(([name, one]) =>
  [name, one !== null && typeof one === 'object' && !Array.isArray(one) ? shown(one as object) : Array.isArray(one) ? one.map((each: unknown) => each !== null && typeof each === 'object' ? jsonOf(each) : plain(each)) : plain(one)]));
