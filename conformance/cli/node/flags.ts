/** Flags that the commands of a node share. */
import { createSecureContext } from 'node:tls';
import { Option, type Command } from 'commander';
import { InputError, UsageError } from '../../../spec/common/errors.js';
import { Refusal } from '../../../src/base/errors.js';
import type { Kek } from '../../../src/base/kek.js';
import { compositions } from '../../adapters/reference/designs/compositions.js';
import { groupCountOf } from '../../../src/server/groups.js';
import { kekAt } from '../../../src/server/kek-file.js';
import type { TlsMaterial } from '../../../src/server/server.js';
import { bytesOf } from './bytes.js';

const ADDRESS = 'CUTCHECK_ADDRESS';

/** Where a node listens, and where its operator looks for it. */
export function addressOption(flag: '--endpoint' | '--listen', description: string): Option {
  // CI systems leave a variable empty that is not set.
  if (process.env[ADDRESS]?.trim() === '') delete process.env[ADDRESS];
  return new Option(`${flag} <host:port>`, description).env(ADDRESS).default('127.0.0.1:50051');
}

/** Where the address of such an option came from, for messages. */
export const addressSource = (flag: '--endpoint' | '--listen', command: Command): string => command.getOptionValueSource(flag.slice(2)) === 'env' ? ADDRESS : flag;

/** How many groups a node has. */
export const groupsOption = (): Option =>
  new Option('--groups <n>', 'number of Raft groups per node, named a, b, c and so on; new ones begin empty (default: the groups in its directory, or 1 for a new directory)').argParser(groupCountOf);

/** By which rules a node goes: only the repaired design is sound. */
export const compositionOption = (): Option =>
  new Option('--composition <name>', 'the set of rules that the node follows; all but "repaired" are faulty on purpose').choices(Object.keys(compositions)).default('repaired');

/** Reads a file or directory that the user gave. @throws InputError if it is refused, with the option that named it */
export function givenBy<T>(what: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw error instanceof Refusal ? new InputError(`${what}: ${error.message}`) : error;
  }
}

/** The key-encryption key in a file. @throws InputError */
export const kekOf = (path: string): Kek => givenBy('--kek', () => kekAt(path));

export interface TlsFlags { readonly tlsCert?: string; readonly tlsKey?: string; readonly tlsCa?: string }

export const tlsOptions = (command: Command): Command => command
  .option('--tls-cert <file>', 'TLS certificate, PEM')
  .option('--tls-key <file>', 'its private key, PEM')
  .option('--tls-ca <file>', 'CA certificate that verifies the peer, PEM');

/** All three or none: a node with a certificate alone would serve every caller that reaches it. @throws UsageError, InputError */
export function tlsOf({ tlsCert, tlsKey, tlsCa }: TlsFlags): TlsMaterial | null {
  if (tlsCert === undefined && tlsKey === undefined && tlsCa === undefined) return null;
  if (tlsCert === undefined || tlsKey === undefined || tlsCa === undefined) {
    throw new UsageError('--tls-cert, --tls-key and --tls-ca: expected all three, since TLS is mutual');
  }
  const [certificate, key, authority] = [
    pemOf('--tls-cert', tlsCert, 'a certificate', (cert) => createSecureContext({ cert })),
    pemOf('--tls-key', tlsKey, 'a private key without a passphrase', (key) => createSecureContext({ key })),
    pemOf('--tls-ca', tlsCa, 'a certificate', (cert) => createSecureContext({ cert })),
  ];
  try {
    createSecureContext({ cert: certificate, key });
  } catch {
    throw new InputError(`--tls-key: expected the key of the certificate in ${tlsCert}, got another in ${tlsKey}`);
  }
  return { certificate, key, authority };
}

const BOM = Buffer.from('\ufeff');

/** A file as TLS takes it. @throws InputError */
function pemOf(flag: string, path: string, what: string, take: (pem: Buffer) => unknown): Buffer {
  const bytes = bytesOf(flag, path);
  const pem = bytes.subarray(0, BOM.length).equals(BOM) ? bytes.subarray(BOM.length) : bytes;
  try {
    take(pem);
    return pem;
  } catch {
    throw new InputError(`${flag}: expected ${what} in PEM, got ${path}, which has none`);
  }
}
