/** The options that choose a build of TLC and further modules, for the commands that run a spec of the user. */
import type { Command } from 'commander';
import { UsageError } from '../../spec/common/errors.js';
import { announceDownload } from '../models/tlc/jar.js';
import { findJava } from '../models/tlc/java.js';
import { chosenJar, COMMUNITY, communityChoosesTlc, fetched, librariesOf } from '../models/tlc/libraries.js';
import type { Tools } from '../models/tlc/sany.js';
import { tell } from '../shared/exit.js';

export interface TlcOptions {
  readonly lib: readonly string[];
  readonly with?: string;
  readonly jar?: string;
  readonly tlc?: string;
}

export const withTlcOptions = (command: Command): Command => command
  .option('--lib <path>', 'also use the modules in a folder or a jar; may be repeated',
    (path: string, before: readonly string[]) => [...before, path], [])
  .option('--with <modules>', 'also use the community modules: "community"')
  .option('--jar <file>', 'use this build of TLC, as TLA2TOOLS_JAR does')
  .option('--tlc <version>', 'use the current pre-release of TLC, which is downloaded once: "1.8"');

/** Downloads what the options name. @throws UsageError, SetUpError */
export async function toolsOf({ lib, with: modules, jar: file, tlc }: TlcOptions) {
  if (modules !== undefined && modules !== 'community') {
    throw new UsageError(`--with: expected "community", got "${modules}"`);
  }
  if (tlc !== undefined && tlc !== '1.8') throw new UsageError(`--tlc: expected "1.8", got "${tlc}"`);
  // Without Java, the downloads would be useless.
  if (tlc !== undefined || modules !== undefined) await findJava();
  announceDownload(tell);
  const preRelease = tlc !== undefined || (modules !== undefined && communityChoosesTlc(file ?? null, false, tell));
  const jar = await chosenJar(file ?? null, preRelease, tell);
  const community = modules === undefined ? []
    : [await fetched(COMMUNITY, process.env['COMMUNITY_MODULES_URL'], { onFetch: tell })];
  const libraries = librariesOf([...lib, process.env['TLA2TOOLS_LIB'] ?? '', ...community]);
  const tools: Tools = { libraries, ...jar !== undefined && { jar } };
  return { tools, preRelease };
}
