/** `cutcheck log DIR`: the log of a node, an entry a line. */
import { isUtf8 } from 'node:buffer';
import type { Command } from 'commander';
import { InputError, UsageError } from '../../../spec/common/errors.js';
import { withRemedy } from '../../../src/6E-3/remedies.js';
import { Refusal } from '../../../src/base/errors.js';
import { KeyStore } from '../../../src/base/key-store.js';
import { hydrateKeyStore } from '../../../src/base/sidecar-hydrate.js';
import { sidecarAtPath } from '../../../src/base/sidecar-file.js';
import { replicaPaths } from '../../../src/node/replica-paths.js';
import { nodeAead } from '../../../src/ports/aead-node.js';
import { posixFiles } from '../../../src/ports/files-posix.js';
import { FIRST_GROUP, groupDirectory, groupOf, storedGroups } from '../../../src/server/groups.js';
import { withLog, type SeenEntry, type SeenLog } from '../../../src/server/log-reader.js';
import { jsonText } from '../../../spec/common/text.js';
import { printAll } from '../../shared/print.js';
import { bytesAsJson } from './bytes.js';
import { givenBy, kekOf } from './flags.js';

interface Flags { readonly group?: string; readonly values?: boolean; readonly kek?: string; readonly json?: boolean }

const HELP = `
The node may run meanwhile: the command reads a copy. It shows values only with --values, and those of encrypted entries only with --kek too.

  index  term  form       what
      1     1  plaintext  begin of term
      2     1  plaintext  put "greeting", 5 bytes
      3     1  cutover    later entries are encrypted, first with key 2
      4     1  encrypted  key 2, nonce d4c0 0000 5f1c29a7d0e3b846

A cutover entry whose key was not active any more changes nothing. It is shown as plaintext when the node has recorded a later one.

Exit codes:
  0    the log was printed
  2    usage or input error, or a log that cannot be read
  70   an internal error of cutcheck`;

export function register(program: Command): void {
  program.command('log').argument('<dir>', 'the directory of a node')
    .description('print the log of a node: which entries are plaintext, which are encrypted, and where the cutover is')
    .option('--group <name>', 'the group, where the node has several (default: a)', groupOf)
    .option('--values', 'show the values of puts')
    .option('--kek <file>', 'the key-encryption key, to decrypt entries')
    .option('--json', 'print it as JSON')
    .addHelpText('after', HELP)
    .action(print);
}

async function print(data: string, { group = FIRST_GROUP, values = false, kek, json = false }: Flags): Promise<void> {
  if (data === '') throw new UsageError('expected the directory of a node, got nothing');
  const [directory, stored] = [groupDirectory(data, group), storedGroups(data)];
  if (!stored.includes(group)) throw new InputError(`${data}: expected the directory of a node with a group ${group}, got one with ${stored.join(', ')}`);
  await withLog(directory, kek === undefined ? null : keysOf(directory, kek), ({ last, entries }) => {
    const log = { last, entries: withOneCutover(entries, recordedCutover(directory)) };
    return printAll(json ? jsonOf(log, values, stored.length > 1 ? { group } : {}) : tableOf(log, values));
  })
    .catch((error: unknown) => {
      if (!(error instanceof Refusal)) throw error;
      throw new InputError(`${directory}: ${withRemedy(error, replicaPaths(directory).sidecar).message}`);
    });
}

/** The cutover that the node has recorded; 0: none, or it has no sidecar that can be read. */
function recordedCutover(directory: string): bigint {
  try {
    return sidecarAtPath(posixFiles, replicaPaths(directory).sidecar).read()?.raftEnvelopeCutover ?? 0n;
  } catch (error) {
    if (error instanceof Refusal) return 0n;
    throw error;
  }
}

/** 6E-1/stale-key-no-op: an entry before the one that was recorded changed nothing. One after it is a fault, and shows. */
async function* withOneCutover(entries: AsyncIterable<SeenEntry>, recorded: bigint): AsyncGenerator<SeenEntry> {
  for await (const entry of entries) {
    yield entry.form !== 'cutover' || entry.index >= recorded ? entry : { ...entry, form: 'plain', kind: 'cutover that changed nothing', keyId: null };
  }
}

/** The forms in words, of which the first is as long as any. */
const FORMS: Readonly<Record<SeenEntry['form'], string>> = { plain: 'plaintext', sealed: 'encrypted', cutover: 'cutover' };

/** One line at a time: the columns are as wide as the last entry needs them, and the longest form. */
async function* tableOf({ last, entries }: SeenLog, values: boolean): AsyncGenerator<string> {
  const [index, term, form] = [Math.max('index'.length, `${last.index}`.length), Math.max('term'.length, `${last.term}`.length), FORMS.plain.length];
  const line = (...[one, two, three, four]: readonly [string, string, string, string]): string => `${one.padStart(index)}  ${two.padStart(term)}  ${three.padEnd(form)}  ${four}\n`;
  yield line('index', 'term', 'form', 'what');
  for await (const entry of entries) yield line(`${entry.index}`, `${entry.term}`, FORMS[entry.form], whatOf(entry, values));
}

/** One array, as `JSON.stringify` indents it. @param more what each entry says of itself beside the rest: of a node with several groups, which one it is of */
async function* jsonOf({ entries }: SeenLog, values: boolean, more: object): AsyncGenerator<string> {
  let before = '[';
  for await (const entry of entries) {
    yield `${before}\n  ${jsonText({ ...more, ...asJson(entry, values) }, 2).replaceAll('\n', '\n  ')}`;
    before = ',';
  }
  yield before === '[' ? '[]\n' : '\n]\n';
}

/** The data keys in the sidecar of a node. @throws InputError */
function keysOf(directory: string, path: string): KeyStore {
  const [keys, kek] = [new KeyStore(nodeAead), kekOf(path)];
  return givenBy(directory, () => {
    const sidecar = sidecarAtPath(posixFiles, replicaPaths(directory).sidecar).read();
    if (sidecar !== null) hydrateKeyStore(keys, kek, sidecar);
    return keys;
  });
}

/** In quotes, where they are text. */
const text = (bytes: Uint8Array): string => isUtf8(bytes) ? JSON.stringify(Buffer.from(bytes).toString()) : `hex ${Buffer.from(bytes).toString('hex')}`;

function whatOf({ form, kind, keyId, nonce, put }: SeenEntry, values: boolean): string {
  const inside = put === null ? kind : `put ${text(put.key)}, ${values ? text(put.value) : `${put.value.length} bytes`}`;
  switch (form) {
    case 'plain': return inside;
    case 'cutover': return `later entries are encrypted, first with key ${keyId}`;
    case 'sealed': return `key ${keyId}, nonce ${nonceText(nonce ?? '')}${kind === 'sealed' ? '' : `: ${inside}`}`;
  }
}

/** Node, epoch, count. */
const nonceText = (nonce: string): string => [nonce.slice(0, 4), nonce.slice(4, 8), nonce.slice(8)].join(' ');

const asJson = ({ index, term, put, ...entry }: SeenEntry, values: boolean): object => ({
  index: String(index), term: String(term), ...entry,
  put: put && { ...bytesAsJson('key', put.key), bytes: put.value.length, ...(values && bytesAsJson('value', put.value)) },
});
