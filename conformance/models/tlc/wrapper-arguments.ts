/** Splits the arguments of `tlc`, `sany` and `pcal` into those for this wrapper, for Java, and for the tool itself. */
import { SetUpError } from './errors.js';

export interface Split {
  /** Folders and jars with modules. */
  readonly lib: readonly string[];
  readonly community: boolean;
  /** The chosen build of TLC: a file, or the pre-release. */
  readonly jar: string | null;
  readonly preRelease: boolean;
  readonly java: readonly string[];
  readonly tool: readonly string[];
  readonly help: boolean;
}

export const HELP = `Options of cutcheck; all others are those of the tool itself (tlc -h):
  --lib DIR|JAR     also use the modules in a folder or a jar; may be repeated. TLA2TOOLS_LIB names more
  --with community  also use the community modules, which are downloaded once
  --jar FILE        use this build of TLC, as TLA2TOOLS_JAR does
  --tlc 1.8         use the current pre-release of TLC, which is downloaded once
  -Xmx8g, -Dx=y     options that begin with -X, and -D with a value, are passed to Java

--with community selects TLC 1.8, unless you name a jar. tlc checks a PROPERTY with one worker, unless the build
is known to be sound with several.

Exit codes:
  0         no error found; with -continue, also after a violation
  10 to 14  false ASSUME, deadlock, violated invariant, violated property, failed Assert
  75, 76    evaluation error
  150, 151  parse error, configuration that does not match the module
  1, 255    bad arguments, out of memory, or errors found by sany
  2, 101, 102, 103  from cutcheck: bad option, no Java, missing file, wrong SHA-256
`;

/** The only value that each of these options accepts. */
const ONLY = { '--with': 'community', '--tlc': '1.8' } as const;

/** @throws SetUpError for an option with a missing or unknown value */
export function splitArguments(args: readonly string[]): Split {
  const [lib, java, tool]: [string[], string[], string[]] = [[], [], []];
  let [jar, community, preRelease, help]: [string | null, boolean, boolean, boolean] = [null, false, false, false];
  for (let at = 0; at < args.length; at += 1) {
    const [, option = '', joined] = /^(--(?:lib|with|jar|tlc|help))(?:=(.*))?$/.exec(args[at] ?? '') ?? [];
    if (option === '') {
      // SANY has a -D of its own, without a value.
      (/^-(X|D[^=]+=)/.test(args[at] ?? '') ? java : tool).push(args[at] ?? '');
      continue;
    }
    if (option === '--help') {
      help = true;
      continue;
    }
    const value = joined ?? args[at += 1] ?? '';
    if (value === '') throw new SetUpError('USAGE', `${option}: expected a value, got none`);
    if (option === '--lib') lib.push(value);
    else if (option === '--jar') jar = value;
    else {
      const expected = ONLY[option as keyof typeof ONLY];
      if (value !== expected) throw new SetUpError('USAGE', `${option}: expected ${expected}, got "${value}"`);
      if (option === '--with') community = true;
      else preRelease = true;
    }
  }
  return { lib, community, jar, preRelease, java, tool, help };
}
