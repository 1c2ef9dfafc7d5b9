/** Finds the entries of a cluster file that other entries make ineffective. */
import { PLACEHOLDER } from './rules.js';
import { roundsOf, type Call, type ClusterFile } from './schema.js';

/** Returns a note for each group of unused entries. */
export function unusedEntries(file: ClusterFile): readonly string[] {
  const there = (names: readonly (keyof ClusterFile)[]): readonly string[] => names.filter((name) => file[name] !== undefined);
  const byUrl = /^[a-z]+:\/\//.test(file.client ?? '');
  const clients: readonly Call[] = file.client === undefined ? [] : byUrl ? ['write', 'read'] : file.client_for ?? ['write', 'read'];
  const rows: readonly (readonly [entries: readonly string[], why: string])[] = [
    [[...there(clients), ...clients.includes('read') ? there(['absent']) : []], '"client" makes these calls'],
    [file.ready_text === undefined ? [] : there(['ready_command']), 'the file has "ready_text"'],
    [[file.start, file.restart, file.join].some((text) => text?.includes('{peers}')) ? [] : there(['peer']), 'no command has {peers}'],
    [file.join === undefined ? there(['add', 'join_ready']) : [], 'the file has no "join"'],
    [roundsOf(file).some((text) => text.match(PLACEHOLDER) === null) ? ['{port}', '{dir}'] : [], '"restart" has no placeholder'],
  ];
  return rows.flatMap(([entries, why]) => entries.length === 0 ? [] : [`not used: ${entries.join(', ')}; ${why}`]);
}
