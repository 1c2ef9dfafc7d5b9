/**
 * `cutcheck admin client`: serves concurrent calls as JSON Lines, so that a program need not start a process for each.
 */
import type { Command } from 'commander';
import { printJsonLine } from '../../shared/print.js';
import { CallFailed } from '../../../src/server/client.js';
import { linesOf } from '../../../src/server/json-lines.js';
import { CHANGE, groupService, keyValueService } from '../../../src/server/services.js';
import { asked, callsOf } from './asked.js';

const HELP = `
A line of standard input is a call, and a line of standard output its answer. Answers come in the order in which they are ready.
  {"id": 1, "write": "KEY", "value": "TEXT"}    {"id": 1, "ok": true}
  {"id": 2, "read": "KEY"}                      {"id": 2, "ok": true, "value": "TEXT"}, or null where there is no such key
  {"id": 3, "cutover": true}                    {"id": 3, "ok": true}
  {"id": 3, "encrypt_storage": true}            {"id": 3, "ok": true}
  {"id": 4, "leader": true}                     {"id": 4, "ok": true, "value": "n1"}
  {"id": 5, "lead": "n2"}                       {"id": 5, "ok": true}
                                                {"id": 6, "ok": false, "error": "WHY"}: a write may still take effect`;

interface Line { readonly id?: unknown; readonly write?: unknown; readonly value?: unknown; readonly read?: unknown; readonly cutover?: unknown; readonly encrypt_storage?: unknown; readonly leader?: unknown; readonly lead?: unknown }

/** Adds the subcommand to `admin`. */
export function registerLines(admin: Command): void {
  callsOf(admin)('client', 'take writes and reads as lines of JSON, until standard input ends').addHelpText('after', HELP).action(asked(async ({ client, operator }) => {
    const answer = async (text: string): Promise<object> => {
      let id: unknown = null;
      try {
        const line = JSON.parse(text) as Line | null;
        id = line?.id ?? null;
        if (typeof line?.write === 'string' && typeof line.value === 'string') {
          await client.call(keyValueService, 'Put', { key: Buffer.from(line.write), value: Buffer.from(line.value) });
          return { id, ok: true };
        }
        if (line?.cutover === true) {
          await operator.enableRaft();
          return { id, ok: true };
        }
        if (line?.encrypt_storage === true) {
          await operator.enableStorage();
          return { id, ok: true };
        }
        if (line?.leader === true) {
          const { response: { members } } = await client.call(groupService, 'Members', {});
          return { id, ok: true, value: members.find(({ leads }) => leads)?.id ?? null };
        }
        if (typeof line?.lead === 'string') {
          await client.call(groupService, 'ChangeMembers', { change: CHANGE.transfer, id: line.lead, address: '' });
          return { id, ok: true };
        }
        if (typeof line?.read !== 'string') return { id, ok: false, unsupported: true, error: 'expected "write" with "value", "read", "cutover", "encrypt_storage", "leader" or "lead"' };
        const { response: { found, value } } = await client.call(keyValueService, 'Get', { key: Buffer.from(line.read) });
        return { id, ok: true, value: found ? Buffer.from(value).toString() : null };
      } catch (error) {
        if (error instanceof SyntaxError) return { id, ok: false, error: 'expected a line of JSON' };
        if (error instanceof CallFailed) return { id, ok: false, error: error.message };
        throw error;
      }
    };
    const calls = new Set<Promise<void>>();
    for await (const text of linesOf(process.stdin)) {
      if (text.trim() === '') continue;
      const call = answer(text).then((reply) => { printJsonLine(reply); });
      calls.add(call);
      void call.finally(() => calls.delete(call));
    }
    await Promise.all(calls);
    return { lines: [], json: {} };
  }));
}
