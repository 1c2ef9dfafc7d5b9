/** Files and directories as the running processes see them. */
import { Content } from './content.js';

export class File {
  content = new Content();
}

export class Directory {
  readonly names = new Map<string, Inode>();
}

export type Inode = File | Directory;

/** A name in a directory gets an inode, or is removed. */
export interface NameChange { readonly directory: Directory; readonly name: string; readonly inode: Inode | null }

export function applyTo(names: Map<string, Inode>, { name, inode }: NameChange): void {
  if (inode === null) names.delete(name);
  else names.set(name, inode);
}

/** The inode, and the directories that lead to it. A file with hard links has several paths. */
export function pathsTo(inode: Inode, from: Directory): Inode[] {
  const leading = (at: Inode): Inode[] => {
    if (at === inode) return [at];
    const below = at instanceof Directory ? [...at.names.values()].flatMap(leading) : [];
    return below.length === 0 ? [] : [at, ...below];
  };
  return [inode, ...leading(from)];
}

/** All inodes below a directory, by path, in order. @param namesOf the names of a directory, now or after a crash */
export function* inodesBelow(
  directory: Directory, namesOf = ({ names }: Directory): ReadonlyMap<string, Inode> => names, prefix = '',
): Generator<[string, Inode]> {
  for (const [name, inode] of [...namesOf(directory)].sort(([one], [other]) => one < other ? -1 : 1)) {
    yield [prefix + name, inode];
    if (inode instanceof Directory) yield* inodesBelow(inode, namesOf, `${prefix}${name}/`);
  }
}
