/** The kits that `cutcheck init` copies into a project: their files, and how to recognise a copy. */
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../spec/common/package-root.js';

/** Where a project has its kit. */
export const KIT_FOLDER = 'cutcheck';

export interface Kit {
  readonly name: string;
  readonly language: string;
  readonly isForSafety: boolean;
  /** Its folder below `conformance/adapters`. */
  readonly source: string;
  /** The files that it shares with the Go kit of Stage 6E. */
  readonly fromGoKit?: readonly string[];
  /** The files that only its earlier releases have. */
  readonly formerFiles?: readonly string[];
  /** Files that every release of this kit has, and that no other kit has all of. */
  readonly markers: readonly string[];
}

export const KITS: readonly Kit[] = [
  {
    name: 'Go kit', language: 'go', isForSafety: false, source: 'go-kit',
    markers: ['serve.go', 'replica.go', 'past.go', 'messages.go'],
  },
  {
    name: 'Python kit', language: 'python', isForSafety: false, source: 'templates/python/cutcheck',
    markers: ['serve.py', 'replica.py', 'past.py', 'crash_points.py'],
  },
  {
    name: 'TypeScript kit', language: 'typescript', isForSafety: false, source: 'templates/typescript/cutcheck',
    markers: ['serve.ts', 'replica.ts', 'past.ts', 'crash-points.ts'],
  },
  {
    name: 'Go kit for safety', language: 'go', isForSafety: true, source: 'safety/templates/go/cutcheck',
    fromGoKit: ['goroutines.go', 'stdout.go', 'stdout_bsd.go', 'stdout_linux.go', 'stdout_other.go'],
    markers: ['serve.go', 'kit.go', 'quiescence.go', 'testing.go'],
  },
  {
    name: 'Rust kit for safety', language: 'rust', isForSafety: true, source: 'safety/templates/rust/cutcheck',
    formerFiles: ['src/node.rs'],
    markers: ['src/adapter.rs', 'src/cluster.rs', 'src/driver.rs', 'src/executor.rs', 'src/transport.rs'],
  },
];

export const adapters = (): string => join(packageRoot(), 'conformance/adapters');

const LEFT_BY_A_RUN = /\/(__pycache__|node_modules)(\/|$)/;
const LEFT_BY_CARGO = /\/target(\/|$)/;

/** The files below a folder, from their paths in it to their full paths. Build output is left out. */
export function filesIn(folder: string): Map<string, string> {
  const isCrate = existsSync(join(folder, 'Cargo.toml'));
  const isOutput = (path: string): boolean => LEFT_BY_A_RUN.test(path) || (isCrate && LEFT_BY_CARGO.test(path));
  const paths = readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => !entry.isDirectory() && !isOutput(entry.parentPath.slice(folder.length)))
    .map((entry) => join(entry.parentPath, entry.name));
  return new Map(paths.sort().map((path) => [path.slice(folder.length + 1), path]));
}

/** The files of a kit, from their paths in a copy to those in the package. */
export const filesOfKit = ({ source, fromGoKit = [] }: Kit): Map<string, string> => new Map([
  ...filesIn(join(adapters(), source)),
  ...fromGoKit.map((file) => [file, join(adapters(), 'go-kit', file)] as const),
]);

/** The kit of which a folder is a copy, of whichever release. */
export const kitIn = (folder: string): Kit | undefined =>
  KITS.find(({ markers }) => markers.every((file) => existsSync(join(folder, file))));
