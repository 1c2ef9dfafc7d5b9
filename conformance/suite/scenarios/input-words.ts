/** What is unusual about the input of a step: start options, payloads, a member's report, an edited file. Pure. */
import type { FileRole } from '../../protocol/operations.js';
import { payloadDetail } from './entry-names.js';
import { backupLabel, type LabelWords } from './label-words.js';
import type { Edit, Payload, Step } from './schema.js';
import { compact, operator } from './words.js';

type Op<Name> = Extract<Step, { op: Name }>;

const code = (text: string): string => `\`${text}\``;

export const FILES: Readonly<Record<FileRole, string>> = {
  sidecar: 'sidecar', identity: 'log identity file', log: 'log', fsm: 'state machine store',
};

/** How a start differs from the usual one. */
export function startWords({ as = {}, fails }: Op<'open'>): string {
  const { encryption, kek, members, groups } = as;
  const options = [
    ...encryption === false ? ['encryption off'] : [],
    ...kek === undefined ? [] : [kek === 'none' ? 'no KEK' : 'a wrong KEK'],
    ...members === undefined ? [] : [members.length === 0 ? 'no known members' : `the members ${members.join(', ')}`],
    ...groups === undefined || groups === 1 ? [] : [`${groups} Raft groups`],
    ...fails === undefined ? [] : [`a disk that cannot fsync ${fails === 'file-sync' ? 'files' : 'directories'}`],
  ];
  return options.length === 0 ? '' : ` with ${options.join(' and ')}`;
}

/** What the kind of a proposal does not say about its payload. */
export function payloadWords(payload: Payload | undefined): string {
  if (payload === undefined) return '';
  if ('hex' in payload) {
    const start = `${payload.hex.slice(0, 16)}${payload.hex.length > 16 ? '…' : ''}`;
    return start === '' ? ' with an empty payload' : ` with the raw payload 0x${start}`;
  }
  if ('cutover' in payload) return ' whose payload is a cutover entry';
  return ('rotation' in payload ? ` (${payload.rotation.purpose} key)` : '') + payloadDetail(payload);
}

/** How a member answers the capability check. */
export function reportWords({ says }: Op<'capability'>, isRunning: boolean): string {
  if (says === undefined && !isRunning) return 'is down and does not answer';
  if (says === null) return 'does not answer';
  const fields = Object.entries(says ?? {}).map(([field, value]) => {
    const [, operand] = operator(value) ?? [];
    return `${field} = ${operand === undefined ? compact(value) : `that of ${compact(operand)}`}`.replaceAll('"', '');
  });
  return `reports ${fields.join(' and ') || 'its capabilities'}`;
}

/** A sentence without its full stop, and a note for a diagram. @param owner the node whose copy is restored */
export function editWords(
  { on, file, edit }: Extract<Step, { file: unknown }>, name: LabelWords, owner: string = on,
): [string, string] {
  const what = FILES[file];
  // Only one of several backups has a letter.
  const letterOf = (backup: string): string | undefined => / ([A-Z]|\d+)$/.exec(name(backupLabel(backup)))?.[1];
  if ('remove' in edit) return [`${on} loses its ${what}`, `loses its ${what}`];
  if ('keep' in edit) {
    const letter = letterOf(edit.keep);
    const as = letter === undefined ? '' : ` as backup ${letter}`;
    return [`The operator backs up the ${what} of ${on}${as}`, `its ${what} is backed up${as}`];
  }
  if ('restore' in edit) {
    const letter = letterOf(edit.restore);
    const only = owner === on ? 'its backup' : `the backup of ${owner}`;
    const backup = letter === undefined ? only : `backup ${letter}${owner === on ? '' : ` of ${owner}`}`;
    return [`The operator restores the ${what} of ${on} from ${backup}`, `its ${what} is restored from ${backup}`];
  }
  return [damageWords(edit, `the ${what} of ${on}`), `its ${what} is changed`];
}

/** A piece of JSON on one line, without the closing braces that only locate it. */
const excerpt = (json: string): string => code(json.replace(/(?<=\S)\n[\s}]*$/, '').replace(/\s+/g, ' '));

function damageWords(edit: Edit, file: string): string {
  if ('replace' in edit) return `In ${file}, ${excerpt(edit.replace.this)} becomes ${excerpt(edit.replace.by)}`;
  if ('truncate' in edit) return `The suite truncates ${file} to ${edit.truncate} bytes`;
  if ('shorten' in edit) return `The suite removes the last ${edit.shorten} bytes of ${file}`;
  if ('flip' in edit) return `The suite flips a bit at offset ${edit.flip} of ${file}`;
  if ('empty' in edit) return `The suite empties ${file}`;
  if ('unreadable' in edit) return `The suite makes ${file} unreadable`;
  if ('pad' in edit) return `The suite puts ${edit.pad} spaces at the start of ${file}`;
  if ('rename' in edit) return `The suite renames ${file} to ${code(`NAME${edit.rename}`)}`;
  if ('temporary' in edit) return `The suite leaves a stale file ${code(`NAME${edit.temporary}`)} beside ${file}`;
  return `The suite overwrites ${file}`;
}
