/**
 * Edits of the files of a closed node, by role: the paths come from `files` of the handshake, on a real directory they are
 * edited in place, on a virtual disk through the operations of the disk. Copies are kept by name for the scenario.
 *
 * A role whose pattern finds nothing where a file is due is a fault of the set-up, told in words: an edit that changed
 * nothing would leave a check that passes and says nothing.
 */
import { chmodSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import picomatch from 'picomatch';
import type { FileRole } from '../../protocol/operations.js';
import { count, printable } from '../../../spec/common/text.js';
import type { Edit, Step } from '../../suite/scenarios/schema.js';
import type { Nodes, Stop, Told } from './nodes.js';

/** A file that was there, by its path below the directory of its node. */
interface Held { readonly path: string; readonly bytes: Buffer }

/** The files of one node, wherever they are. What cannot be done is thrown as Trouble. */
interface NodeFiles {
  list(): Promise<string[]>;
  read(path: string): Promise<Buffer>;
  /** A virtual disk ignores `mode`. */
  write(path: string, bytes: Uint8Array, mode?: number): Promise<void>;
  remove(path: string): Promise<void>;
  /** Returns what stands in its place. */
  hide(path: string): Promise<string>;
}

export class Trouble extends Error {
  readonly stop: Stop;
  constructor(stop: Stop) {
    super(stop.got);
    this.stop = stop;
  }
}

const trouble = (got: string): Trouble => new Trouble({ kind: 'setup', got });
const isPattern = (place: string): boolean => /[*?[{]/.test(place);

export class ScenarioFiles {
  readonly #kept = new Map<string, { readonly role: FileRole; readonly files: readonly Held[] }>();
  /** By node and role, what stands in the place of files that were made unreadable. */
  readonly #hidden = new Map<string, readonly string[]>();
  /** The roles whose pattern has found a file at some edit. */
  readonly #matched = new Set<FileRole>();

  /**
   * A remark for a later failure, if this edit was a restore that had no file to copy or remove. That is no failure by
   * itself: the pattern may be wrong, but a store may also save its state only at snapshots.
   */
  emptyRestore(nodes: Nodes, role: FileRole, edit: Edit): { readonly emptyRestore?: string } {
    if (!('restore' in edit) || this.#matched.has(role) || (role !== 'log' && role !== 'fsm')) return {};
    return { emptyRestore: `the role ${role} (${printable(placeOf(nodes, role))}) found no file to restore` };
  }

  /** Does an edit. Null: done. */
  async edit(nodes: Nodes, node: string, role: FileRole, edit: Edit): Promise<Stop | null> {
    return attempt(async () => {
      const place = placeOf(nodes, role);
      const disk = filesOf(nodes, node);
      const there = await matching(disk, place);
      if (there.length > 0) this.#matched.add(role);
      const missing = (): Trouble => trouble(`the role ${role} (${printable(place)}) finds no file of ${node}, and this step needs one`);

      if ('restore' in edit) {
        const kept = this.#kept.get(edit.restore);
        if (kept === undefined) throw trouble(`there is no kept copy "${edit.restore}" to put back`);
        if (kept.role !== role) throw trouble(`the kept copy "${edit.restore}" is one of ${kept.role}, and cannot be restored as ${role}`);
        for (const path of [...there, ...this.#hidden.get(`${node} ${role}`) ?? []]) await disk.remove(path);
        this.#hidden.delete(`${node} ${role}`);
        for (const { path, bytes } of kept.files) await disk.write(path, bytes);
        return;
      }
      if ('text' in edit && there.length === 0 && !isPattern(place)) return disk.write(place, Buffer.from(edit.text));
      // A store that is made by its first write has no file yet: to put such a copy back takes the files away.
      if (there.length === 0 && !('keep' in edit)) throw missing();
      if ('keep' in edit) {
        const files: Held[] = [];
        for (const path of there) files.push({ path, bytes: await disk.read(path) });
        this.#kept.set(edit.keep, { role, files });
      } else if ('remove' in edit) for (const path of there) await disk.remove(path);
      else if ('empty' in edit) for (const path of there) await disk.write(path, Buffer.alloc(0));
      else if ('unreadable' in edit) {
        for (const path of there) this.#hidden.set(`${node} ${role}`, [...this.#hidden.get(`${node} ${role}`) ?? [], await disk.hide(path)]);
      }
      else {
        const { path, bytes } = await largest(disk, there);
        if ('temporary' in edit) await disk.write(path + edit.temporary, Buffer.from('stale'), 0o644);
        else if ('rename' in edit) {
          await disk.write(path + edit.rename, bytes);
          await disk.remove(path);
        } else await disk.write(path, changed(bytes, asWritten(nodes, edit), `${role} of ${node} (${printable(path)})`));
      }
    });
  }

  /** Stops if group or others can access a file of the role. Neither a virtual disk nor Windows has such modes. */
  async checkPrivate(nodes: Nodes, node: string, role: FileRole): Promise<Stop | null> {
    if (nodes.disk !== 'dir' || process.platform === 'win32') return null;
    return attempt(async () => {
      for (const path of await matching(filesOf(nodes, node), placeOf(nodes, role))) {
        const mode = statSync(join(nodes.directoryOf(node), path)).mode & 0o777;
        if ((mode & 0o077) === 0) continue;
        throw trouble(`the ${role} of ${node} (${printable(path)}) has the mode 0${mode.toString(8)} instead of 0600`);
      }
    });
  }

  /** Whether the bytes of a text stand in a file of these roles, or with `names` in the name of a file next to them. */
  async find(nodes: Nodes, node: string, { text, in: roles, names }: Extract<Step, { find: unknown }>['find']): Promise<Told> {
    let found = false;
    const stop = await attempt(async () => {
      const disk = filesOf(nodes, node);
      const wanted = Buffer.from(text);
      for (const role of roles) {
        const place = placeOf(nodes, role);
        if (names === true) {
          const beside = await matching(disk, posix.join(picomatch.scan(posix.dirname(place)).base, '**'));
          found ||= beside.some((path) => posix.basename(path).includes(text));
          continue;
        }
        const there = await matching(disk, place);
        if (there.length === 0) throw trouble(`the role ${role} (${printable(place)}) finds no file of ${node} to search`);
        for (const path of there) found ||= (await disk.read(path)).includes(wanted);
      }
    });
    return stop === null ? { outcome: { ok: { found } } } : { stop };
  }
}

async function attempt(work: () => Promise<void>): Promise<Stop | null> {
  try {
    await work();
    return null;
  } catch (error) {
    if (error instanceof Trouble) return error.stop;
    const { code } = error as NodeJS.ErrnoException;
    if (code === undefined) throw error;
    return { kind: 'setup', got: `the files of the node could not be edited (${code}: ${printable((error as Error).message)})` };
  }
}

function placeOf({ hello }: Nodes, role: FileRole): string {
  const place = Object.hasOwn(hello.files, role) ? hello.files[role] : undefined;
  if (place === undefined) throw trouble(`the handshake has no role ${role} in "files"`);
  // It is joined to a directory of ours: nothing outside is ever edited.
  if (place.startsWith('/') || place.split('/').includes('..')) throw trouble(`the handshake puts the role ${role} outside of the directory of the node: "${printable(place)}"`);
  return place;
}

async function matching(disk: NodeFiles, place: string): Promise<string[]> {
  const matches = isPattern(place) ? picomatch(place, { dot: true, nonegate: true }) : (path: string): boolean => path === place;
  return (await disk.list()).filter((path) => matches(path)).sort();
}

/** Of several files the largest is the one that holds something. */
async function largest(disk: NodeFiles, paths: readonly string[]): Promise<Held> {
  const all: Held[] = [];
  for (const path of paths) all.push({ path, bytes: await disk.read(path) });
  return all.reduce((one, other) => other.bytes.length > one.bytes.length ? other : one);
}

type Change = Exclude<Edit, { keep: string } | { restore: string } | { remove: true } | { empty: true } | { unreadable: true } | { temporary: string } | { rename: string }>;

/** The indexes in a text are those of the node. */
const asWritten = ({ first }: Nodes, edit: Change): Change =>
  first !== null && 'replace' in edit ? { replace: { this: first.inText(edit.replace.this), by: first.inText(edit.replace.by) } } : edit;

function changed(bytes: Buffer, edit: Change, what: string): Buffer {
  if ('text' in edit) return Buffer.from(edit.text);
  if ('pad' in edit) return Buffer.concat([Buffer.alloc(edit.pad, ' '), bytes]);
  if ('truncate' in edit) {
    if (edit.truncate >= bytes.length) throw trouble(`${what} has ${count(bytes.length, 'byte')}, and cannot be cut to ${edit.truncate}`);
    return bytes.subarray(0, edit.truncate);
  }
  if ('shorten' in edit) {
    if (edit.shorten > bytes.length) throw trouble(`${what} has ${count(bytes.length, 'byte')}, and cannot be shortened by ${edit.shorten}`);
    return bytes.subarray(0, bytes.length - edit.shorten);
  }
  if ('flip' in edit) {
    const at = edit.flip < 0 ? bytes.length + edit.flip : edit.flip;
    const old = bytes[at];
    if (old === undefined) throw trouble(`${what} has ${count(bytes.length, 'byte')}, and none at ${edit.flip}`);
    const flipped = Buffer.from(bytes);
    flipped[at] = old ^ 1;
    return flipped;
  }
  const text = bytes.toString('latin1');
  const [wanted, by] = [edit.replace.this, edit.replace.by].map((each) => Buffer.from(each).toString('latin1')) as [string, string];
  // JSON allows any indentation, so white space in the text matches any white space, or none.
  const pattern = new RegExp(wanted.replace(/[^\w\s]/g, '\\$&').replace(/\s+/g, '\\s*'), 'g');
  const places = text.match(pattern)?.length ?? 0;
  if (places !== 1) throw trouble(`expected the text to replace once in ${what}, found it ${count(places, 'time')}`);
  return Buffer.from(text.replace(pattern, () => by), 'latin1');
}

/** @throws an error of the disk, or Trouble */
export const filesOf = (nodes: Nodes, node: string): NodeFiles => nodes.disk === 'dir' ? realFiles(nodes.directoryOf(node)) : virtualFiles(nodes, node);

/**
 * The paths of all files below a directory. A running node may remove a folder meanwhile.
 *
 * @param below the subdirectory to list, with a final `/`
 */
function listFiles(root: string, below = ''): string[] {
  const entries = unlessVanished(() => readdirSync(join(root, below), { withFileTypes: true })) ?? [];
  return entries.flatMap((entry) => {
    if (entry.isDirectory()) return listFiles(root, `${below}${entry.name}/`);
    return entry.isFile() ? [below + entry.name] : [];
  });
}

export function unlessVanished<Value>(read: () => Value): Value | undefined {
  try {
    return read();
  } catch (error) {
    if (['ENOENT', 'ENOTDIR'].includes((error as NodeJS.ErrnoException).code ?? '')) return undefined;
    throw error;
  }
}

function realFiles(directory: string): NodeFiles {
  return {
    list: () => Promise.resolve(listFiles(directory)),
    read: (path) => Promise.resolve(readFileSync(join(directory, path))),
    write: (path, bytes, mode = 0o600) => {
      const target = join(directory, path);
      mkdirSync(dirname(target), { recursive: true });
      // What stands there may be hidden; a new file takes its place.
      rmSync(target, { recursive: true, force: true });
      writeFileSync(target, bytes, { mode });
      // The umask may have cleared bits.
      chmodSync(target, mode);
      return Promise.resolve();
    },
    remove: (path) => Promise.resolve(rmSync(join(directory, path), { recursive: true, force: true })),
    hide: (path) => {
      const target = join(directory, path);
      // The superuser can read a file without permissions. So a directory takes its place.
      if (process.getuid?.() !== 0) chmodSync(target, 0);
      else {
        rmSync(target);
        mkdirSync(target);
      }
      return Promise.resolve(path);
    },
  };
}

function virtualFiles(nodes: Nodes, node: string): NodeFiles {
  const ask = async (op: 'disk.list' | 'disk.read' | 'disk.write' | 'disk.remove', args: Readonly<Record<string, unknown>>): Promise<Readonly<Record<string, unknown>>> => {
    const told = await nodes.ask(op, args, node);
    if ('stop' in told) throw new Trouble(told.stop);
    if ('crashed' in told || !('ok' in told.outcome)) throw trouble(`${op} did not return ok`);
    return told.outcome['ok'] as Readonly<Record<string, unknown>>;
  };
  return {
    list: async () => (await ask('disk.list', {}))['paths'] as string[],
    read: async (path) => {
      const { data } = await ask('disk.read', { path });
      if (typeof data !== 'string') throw trouble(`disk.read finds no file at "${printable(path)}", which disk.list names`);
      return Buffer.from(data, 'hex');
    },
    write: async (path, bytes) => void await ask('disk.write', { path, data: Buffer.from(bytes).toString('hex') }),
    remove: async (path) => void await ask('disk.remove', { path }),
    // A directory in its place, as for the superuser.
    hide: async (path) => {
      await ask('disk.remove', { path });
      await ask('disk.write', { path: `${path}/hidden`, data: '' });
      return `${path}/hidden`;
    },
  };
}
