/**
 * An archive of TLC's loaded classes, with which Java gets ready in two thirds of the time. Java makes it at the end of a run and keeps to it
 * only where it fits; it is never needed, and nothing fails without it.
 */
import { createHash, randomUUID } from 'node:crypto';
import { copyFile, mkdir, rename, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { cacheFolder, type Jar } from './jar.js';
import type { Java } from './java.js';

/** What Java says of archives must not come between TLC's messages; an older Java does not know the options. */
const QUIET = ['-XX:+IgnoreUnrecognizedVMOptions', '-Xlog:disable', '-Xlog:all=error:stderr'];

export interface ClassArchive {
  readonly options: readonly string[];
  /** After the run: keeps the archive that it made. */
  keep(): Promise<void>;
}

/** @param own a folder of the run, which can be written to */
export async function classArchive(java: Java, jar: Jar, own: string, env?: NodeJS.ProcessEnv): Promise<ClassArchive> {
  // Without a base archive, as in a runtime from jlink, Java 17 refuses to start when it is asked to make one.
  if (!/\bsharing\b/.test(java.version)) return { options: [], keep: async () => undefined };
  const fitting = createHash('sha256').update(JSON.stringify([java, jar.path, jar.sha256])).digest('hex').slice(0, 16);
  const folder = cacheFolder(env);
  const path = join(folder, `classes-${fitting}.jsa`);
  if (await stat(path).then(() => true, () => false)) return { options: [...QUIET, `-XX:SharedArchiveFile=${path}`], keep: async () => undefined };
  const made = join(own, 'classes.jsa');
  return {
    options: [...QUIET, `-XX:ArchiveClassesAtExit=${made}`],
    async keep() {
      const unfinished = `${path}.${randomUUID()}.part`;
      try {
        await mkdir(folder, { recursive: true });
        await copyFile(made, unfinished);
        await rename(unfinished, path);
      } catch {
        // Java made none, or there is no place for it: the next run starts as this one did.
        await rm(unfinished, { force: true }).catch(() => undefined);
      }
    },
  };
}
