/** `cutcheck admin`: the operator's calls to a node, one subcommand each. The first word of an answer is meant for scripts. */
import { Option, type Command } from 'commander';
import { status } from '@grpc/grpc-js';
import { UsageError } from '../../../spec/common/errors.js';
import { tell } from '../../shared/exit.js';
import type { Purpose } from '../../../src/base/sidecar.js';
import { CallFailed } from '../../../src/server/client.js';
import { newKey, type WrappedKey, type Writer } from '../../../src/server/operator.js';
import { MESSAGE_LIMIT, metadataOf, outcome } from '../../../src/server/server.js';
import { keyValueService } from '../../../src/server/services.js';
import { answerLines, statusLines } from './admin-text.js';
import { asked, askedOfEach, CALL_HELP, callsOf, numberOf, REFUSED } from './asked.js';
import { bytesAsJson, bytesUpTo } from './bytes.js';
import { kekOf } from './flags.js';
import { registerLines } from './lines.js';
import { registerMembers } from './members.js';

export function register(program: Command): void {
  const admin = program.command('admin').description("admin RPCs: keys, the cutover, put and get").addHelpText('after', CALL_HELP);
  const call = callsOf(admin);

  call('status', 'show the capabilities of the node, and the state of its sidecar').action(askedOfEach(async ({ operator }) => {
    const capability = await operator.capability();
    const sidecar = await operator.sidecar().catch((error: unknown) => {
      if (error instanceof CallFailed && error.code === status.FAILED_PRECONDITION) return error.message;
      throw error;
    });
    return { lines: statusLines(capability, sidecar), json: { capability, sidecar_state: typeof sidecar === 'string' ? null : sidecar } };
  }));

  call('bootstrap', 'create the first two data keys, and send them to the cluster wrapped')
    .requiredOption('--kek <file>', 'the key-encryption key of the cluster')
    .option('--storage-dek-id <id>', 'id of the key for values', idOf, 1)
    .option('--raft-dek-id <id>', 'id of the key for the log', idOf, 2)
    .option('--writer <id:epoch>', 'a member that may write; repeatable (default: all members of the group)', writersOf)
    .addOption(new Option('--adopted-keys', 'use the active keys of a sidecar that came from another log')
      .conflicts(['storageDekId', 'raftDekId']))
    .action(askedOfEach(async ({ operator }, flags: {
      kek: string; storageDekId: number; raftDekId: number; writer?: readonly Writer[]; adoptedKeys?: true;
    }) => {
      const kek = kekOf(flags.kek);
      const writers = flags.writer ?? await operator.members();
      const [storage, raft] = flags.adoptedKeys === true ? await operator.activeKeys()
        : [newKey(kek, flags.storageDekId), newKey(kek, flags.raftDekId)];
      const { appliedIndex, wasAlreadyActive } = await operator.bootstrap(storage, raft, writers);
      return answerLines(wasAlreadyActive ? 'already-bootstrapped' : 'bootstrapped', { storage_dek_id: storage.id, raft_dek_id: raft.id, writers: writers.length, applied_index: appliedIndex });
    }));

  call('rotate-dek', 'rotate an active data key')
    .addOption(new Option('--purpose <purpose>', 'purpose of the key').choices(['storage', 'raft']).makeOptionMandatory())
    .requiredOption('--kek <file>', 'the key-encryption key of the cluster')
    .option('--new-dek-id <id>', 'id of the new key (default: the highest id + 1)', idOf)
    .action(askedOfEach(async ({ operator }, { purpose, kek, newDekId }: { purpose: Purpose; kek: string; newDekId?: number }) => {
      const key: WrappedKey = newKey(kekOf(kek), newDekId ?? highest((await operator.sidecar()).wrappedDeksById.keys()) + 1);
      const { appliedIndex } = await operator.rotate(purpose, key);
      return answerLines('rotated', { purpose, dek_id: key.id, applied_index: appliedIndex });
    }));

  call('register-writer', 'register a member under a data key')
    .requiredOption('--dek-id <id>', 'the key', idOf)
    .option('--writer <id:epoch>', 'the member (default: the node that is called)', writersOf)
    .action(askedOfEach(async ({ operator }, { dekId, writer = [] }: { dekId: number; writer?: readonly Writer[] }) => {
      if (writer.length > 1) throw new UsageError(`--writer: expected one, got ${writer.length}`);
      const { appliedIndex } = await operator.register(dekId, writer[0] ?? null);
      return answerLines('registered', { dek_id: dekId, applied_index: appliedIndex });
    }));

  const enables = [['enable-storage-envelope', 'encrypt new values in the store', 'enableStorage'], ['enable-raft-envelope', 'the cutover: encrypt all later log entries', 'enableRaft']] as const;
  for (const [name, description, method] of enables) {
    call(name, description).action(askedOfEach(async ({ operator }) => {
      const { appliedIndex, wasAlreadyActive, capabilitySummary } = await operator[method]();
      return answerLines(wasAlreadyActive ? 'already-active' : 'enabled', { applied_index: appliedIndex }, capabilitySummary);
    }, { asksAll: true }));
  }

  call('compact', "compact the node's files to erase overwritten values. "
    + 'Copies of damaged files are listed, not erased. A large store needs a longer --timeout')
    .action(askedOfEach(async ({ client }) => {
      const { response: { damagedCopies } } = await client.call(keyValueService, 'Compact', {});
      for (const path of damagedCopies) {
        tell(`${path} may still hold overwritten values, also in plaintext. The node does not use it: delete it`);
      }
      const answer = answerLines('compacted', {});
      if (damagedCopies.length === 0) return answer;
      return { ...answer, json: { ...answer.json, damaged_copies: damagedCopies } };
    }));

  call('put', 'store a value').argument('<key>').argument('[value]', 'text; other bytes come with --file')
    .option('--file <file>', 'the file that holds the value; "-" is standard input. A key has at most 1024 bytes, and the whole request 1 MiB')
    .action(asked(async ({ client }, { file }: { file?: string }, key: string, value?: string) => {
      if ((value === undefined) === (file === undefined)) throw new UsageError(`put: expected a value or --file, got ${file === undefined ? 'neither' : 'both'}`);
      const bytes = file === undefined ? Buffer.from(value ?? '') : await bytesUpTo('--file', file, MESSAGE_LIMIT);
      if (bytes === null) {
        const details = `expected a request of at most ${MESSAGE_LIMIT} bytes, got a longer value from --file`;
        const metadata = metadataOf(outcome('not-appended'));
        throw new CallFailed('Put', { code: status.RESOURCE_EXHAUSTED, details, metadata });
      }
      const { response: { appliedIndex } } = await client.call(keyValueService, 'Put', { key: Buffer.from(key), value: bytes });
      return answerLines('stored', { applied_index: appliedIndex });
    }));

  call('get', 'print a value as raw bytes; on a terminal, a newline follows').argument('<key>').action(asked(async ({ client }, _flags, key: string) => {
    const { response: { found, value } } = await client.call(keyValueService, 'Get', { key: Buffer.from(key) });
    if (found) return { bytes: value, json: { found, ...bytesAsJson('value', value) } };
    tell(`there is no key ${JSON.stringify(key)}`);
    process.exitCode = REFUSED;
    return { lines: [], json: { found } };
  }));
  registerMembers(admin);
  registerLines(admin);
}

function highest(ids: Iterable<number>): number {
  let found = 0;
  for (const id of ids) found = Math.max(found, id);
  return found;
}

const idOf = (text: string): number => numberOf('the id of a key', text, 0xffff_ffff);

function writersOf(text: string, before: readonly Writer[] = []): readonly Writer[] {
  const [, id, epoch] = /^(\d{1,20}):(\d{1,5})$/.exec(text) ?? [];
  if (id === undefined || epoch === undefined) throw new UsageError(`--writer: expected FULL_NODE_ID:EPOCH, got "${text}"`);
  return [...before, { fullNodeId: BigInt(id), localEpoch: Number(epoch) }];
}
