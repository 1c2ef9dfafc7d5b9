/** Copies the directory of a node. */
import { cpSync, lstatSync } from 'node:fs';

/**
 * Skips sockets and pipes: they hold no data, Node refuses to copy them, and a process recreates them when it starts.
 */
export const copyDirectory = (from: string, to: string): void => cpSync(from, to, {
  recursive: true, preserveTimestamps: true, verbatimSymlinks: true,
  filter: (path) => {
    const stat = lstatSync(path);
    return stat.isFile() || stat.isDirectory() || stat.isSymbolicLink();
  },
});
