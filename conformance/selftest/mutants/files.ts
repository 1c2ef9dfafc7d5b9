/** Mutants of what is read from files and written to them, judged by the vectors of class file. What only a loss of power shows is in durable-write.ts. */
import { edited, type Edit, type EditedMutant } from './edit.js';

const kekFile = (text: string, instead: string): Edit => ['base/kek-file', text, instead];
const sidecarFile = (text: string, instead: string): Edit => ['base/sidecar-file', text, instead];
const write = (text: string, instead: string): Edit => ['base/sidecar-write', text, instead];
const bump = (text: string, instead: string): Edit => ['base/sidecar-epochs', text, instead];
const payload = (text: string, instead: string): Edit => ['base/snapshot-container', text, instead];
const keyRead = 'return orFailed(provider, () => file.read(KEY_LENGTH + 1));';
const raised = 'writeSidecarFile(files, path, { ...state, keys: new Map(state.keys).set(name, { ...entry, localEpoch: raised }) });';

export const fileMutants: readonly EditedMutant[] = [
  ...edited({ format: 'scenarios' }, [
    ['sidecar-read-once', 'base/sidecar-file-state', 'reads only the first 64 KiB of a sidecar',
      sidecarFile('=== CHUNK', '=== CHUNK && chunks.length * CHUNK < 65_536')],
    ['unreadable-identity-missing', 'repair/log-identity', 'treats an identity file that cannot be read as missing',
      ['repair/log-identity-places', "code === 'ENOENT'", 'true']],
    ['identity-keeps-its-temporary-name', 'repair/log-identity', 'does not rename an identity file that still has its temporary name',
      ['node/start-writes', "if (identity === 'finish') publishIdentity(identityPlaces);", '']],
    ['failed-probe-stays', 'base/filesystem-probe', 'leaves the file of a probe that failed',
      ['base/filesystem-probe', 'for (const left of [probe, renamed]) quietly(() => files.remove(left));', '']],
  ]),
  ...edited({ format: 'sidecar' }, [
    ['depth-falls-at-any-character', 'base/sidecar-json', 'lowers the depth at every character that opens nothing',
      ['base/strict-json', 'character === 0x5d', 'true']],
  ]),
  ...edited({ format: 'kek-wrap' }, [
    ['kek-file-permissions-unchecked', 'base/kek-file-checks', 'reads a KEK file that other users may read', kekFile('permissions !== null && (permissions & OTHERS) !== 0', 'false')],
    ['kek-file-length-first', 'base/kek-file-checks', 'checks the length of a KEK file before its permissions',
      kekFile('// 3. Permissions of others than the owner.', `const bytes = orFailed(provider, () => file.read(KEY_LENGTH + 1));
  if (bytes.length !== KEY_LENGTH) refuse('kek-length', { ...detail, expected: '32 bytes', got: 'another length' });`), kekFile(keyRead, 'return bytes;')],
    ['kek-file-line-break-trimmed', 'base/kek-file-checks', 'accepts a KEK with a line break at its end',
      kekFile(keyRead, 'const bytes = orFailed(provider, () => file.read(KEY_LENGTH + 1)); return bytes.at(-1) === 0x0a ? bytes.subarray(0, -1) : bytes;')],
  ]),
  ...edited({ format: 'sidecar' }, [
    ['sidecar-directory-not-found', 'base/sidecar-file-state', 'treats every unreadable file as missing',
      sidecarFile("code === 'ENOENT' ? 'not-found' : 'unreadable'", "'not-found'"), sidecarFile("refuse('unreadable'", "refuse('not-found'")],
    ['sidecar-absent-unreadable', 'base/sidecar-file-state', 'does not distinguish a missing sidecar from an unreadable one', sidecarFile("code === 'ENOENT' ? 'not-found' : 'unreadable'", "'unreadable'")],
    ['sidecar-file-in-place', 'base/sidecar-durable-write', 'removes the old sidecar and writes the new one in its place',
      write('const temporary = sidecarTemporary(path);', 'const temporary = path;'), write('removingOnFailure(files, temporary, () => replaceSidecar(files, temporary, path));', '')],
    ['sidecar-temporary-elsewhere', 'base/sidecar-durable-write', 'uses another temporary name, and leaves a stale file under the right one', write('${path}.tmp', '${path}.new')],
    ['sidecar-temporary-left', 'base/sidecar-durable-write', 'leaves the temporary file when the write fails',
      write('removingOnFailure(files, temporary, () => replaceSidecar(files, temporary, path));', 'replaceSidecar(files, temporary, path);')],
    ['sidecar-readable-by-all', 'base/sidecar-durable-write', 'creates the sidecar with permissions 0644', write('files.create(temporary, permissions)', 'files.create(temporary, 0o644)')],
    ['sidecar-directory-made', 'base/sidecar-durable-write', 'creates the directory of the sidecar', write('clearTemporary(files, temporary);', 'files.makeDirectory(dirname(temporary)); clearTemporary(files, temporary);')],
    // Epochs
    ['bump-all-keys', 'base/sidecar-bump-epoch', 'raises the epochs of all keys, not only of the active ones',
      bump('new Map(state.keys).set(name, { ...entry, localEpoch: raised })', 'new Map([...state.keys].map(([id, key]) => [id, { ...key, localEpoch: (key.localEpoch + 1) & U16_MAX }]))')],
    ['bump-not-written', 'base/sidecar-bump-epoch', 'returns the raised epoch without writing it', bump(raised, '')],
    ['bump-wraps-around', 'base/sidecar-bump-epoch', 'raises 65535 to 0', bump('if (epoch === U16_MAX) refuse(', 'if (epoch === U16_MAX) return 0; if (false) refuse(')],
    ['bump-stops-early', 'base/sidecar-bump-epoch', 'treats 65534 as the last epoch', bump('epoch === U16_MAX', 'epoch >= U16_MAX - 1')],
    ['bump-writes-and-refuses', 'base/sidecar-bump-epoch', 'writes the file again although it refuses',
      bump('// 4. The entry, by the canonical decimal of the id.', 'writeSidecarFile(files, path, state);')],
  ]),
  ...edited({ format: 'snapshot-header' }, [
    ['payload-file-footer-little-endian', 'base/snapshot-payload-file', 'writes and reads the footer in little-endian order',
      payload('u32be(crc32c(payload))', 'u32be(crc32c(payload)).reverse()'), payload('getUint32(payload.length)', 'getUint32(payload.length, true)')],
    ['payload-file-token-first', 'base/snapshot-payload-file', 'compares the token before the footer',
      payload('// 3. A footer that does not fit the payload, before the token is looked at.',
        "if (token !== null && token !== 0 && token !== checksum) refuse('snapshot-token-crc', { clause, field: 'token', expected: 'the checksum of the payload', got: 'another' });")],
    ['payload-file-token-zero-compared', 'base/snapshot-payload-file', 'compares a token checksum of 0 instead of ignoring it', payload('token !== null && token !== 0', 'token !== null')],
    ['payload-file-footer-unchecked', 'base/snapshot-payload-file', 'does not check the footer', payload('view(file).getUint32(payload.length) !== checksum', 'false')],
    ['payload-file-name-unpadded', 'base/snapshot-payload-file', 'writes the index without leading zeros', payload(".padStart(16, '0')", '')],
  ]),
  ...edited({ format: 'sidecar' }, [
    // The port makes new files only: the stale one comes back.
    ['sidecar-temporary-written-over', 'base/sidecar-durable-write', 'overwrites an existing temporary file',
      write('clearTemporary(files, temporary);', 'if ($use.standing(files, temporary) === null) clearTemporary(files, temporary);'),
      write('const file = createTemporary(files, temporary);', 'const file = $use.createOver(files, temporary, () => createTemporary(files, temporary));')],
  ]),
];
