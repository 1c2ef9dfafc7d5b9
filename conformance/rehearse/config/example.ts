/** Writes example cluster files: for the bundled server, and for some well-known stores. */
import { cpSync, existsSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { tell } from '../../shared/exit.js';
import { InputError, UsageError } from '../../../spec/common/errors.js';
import { didYouMean } from '../../shared/nearest.js';
import { packageRoot } from '../../../spec/common/package-root.js';
import { shellWords } from '../../../spec/common/text.js';

/** Writes the cluster file of the bundled server. @throws InputError if the file exists */
export function writeExample(path: string): void {
  if (existsSync(path)) throw new InputError(`${path}: the file already exists; delete it, or name another`);
  writeFileSync(path, EXAMPLE);
  tell(`wrote ${path}, for the group that comes with cutcheck. Try it: ${shellWords(['cutcheck', 'rehearse', path])}`);
}

const KNOWN = ['nats', 'etcd', 'zookeeper'];

/** Copies the example of another store. @throws InputError if the directory is not empty */
export function writeExampleOf(name: string, directory: string): void {
  if (!KNOWN.includes(name)) throw new UsageError(`--example: there is no example "${name}"; there are: ${KNOWN.join(', ')}${didYouMean(name, KNOWN)}`);
  if (existsSync(directory) && (!statSync(directory).isDirectory() || readdirSync(directory).length > 0)) throw new InputError(`${directory}: expected a new or an empty directory, got existing files; name another`);
  cpSync(join(packageRoot(), 'conformance/rehearse/examples', name), directory, { recursive: true });
  tell(`wrote the example ${name}. Try it: ${shellWords(['cutcheck', 'rehearse', join(directory, 'cluster.json'), '--faults', 'none'])}`);
}

/** The cluster file of the bundled server. */
export const EXAMPLE = `// How to run the cluster that is rehearsed. This file runs the group that comes with cutcheck. For your own store, change the commands.
// {id}: n1, n2, n3    {dir}: directory of a node    {home}: directory of the run    {here}: directory of this file    {cutcheck}: this command
// {address}, {port}: where a node listens    {addresses}: all of them, with commas    {n1}, {n2}, {n3}: one of them
{
  "name": "bundled group",
  "before": "umask 077; head -c 32 /dev/urandom > {home}/kek",
  "start": "exec {cutcheck} node --data {dir} --kek {home}/kek --id {id} --listen {address} {peers}",
  "peer": "--peer {id}={address}",
  "ready_text": "ready address=",
  "after": "{cutcheck} admin bootstrap --kek {home}/kek --endpoint {addresses}",
  "write": "{cutcheck} admin put {key} {value} --endpoint {addresses}",
  "read": "{cutcheck} admin get {key} --endpoint {addresses}",
  "absent": "there is no key",
  "cutover": "{cutcheck} admin enable-raft-envelope --endpoint {addresses}",
// Faster: one program takes all calls, as lines of JSON. It is asked first, and the commands do what it does not. Delete this entry if you have no such program.
  "client": "exec {cutcheck} admin client --endpoint {addresses}",
// Without these, the report says what was not tested.
  "leader": "{cutcheck} admin members --endpoint {addresses} | awk '/role=leader/ { print substr($1, 4) }'",
  "lead": "{cutcheck} admin transfer-leader {id} --endpoint {addresses}",
  "log_files": ["log"],
  "log": "{cutcheck} log {dir} --json",
  "rotate": "{cutcheck} admin rotate-dek --purpose raft --kek {home}/kek --endpoint {addresses}",
  "encrypt_storage": "{cutcheck} admin enable-storage-envelope --endpoint {addresses}",
  "join": "exec {cutcheck} node --data {dir} --kek {home}/kek --id {id} --listen {address} --join {peers}",
  "add": "{cutcheck} admin add-member {id}={announced} --endpoint {addresses}",
  "compact": "{cutcheck} admin compact --endpoint {address}",
  "snapshot_text": "it has the state of a snapshot"
}
`;
