/** Tells the store's frames in a stack trace of Node, Go or Python from those of its runtime, kit and libraries. */
import { existsSync } from 'node:fs';
import { basename, dirname, extname, isAbsolute, join } from 'node:path';
import { unescape } from 'node:querystring';
import { packageRoot } from '../../../spec/common/package-root.js';

export interface Frame {
  readonly file: string;
  readonly line: string;
  /** In Go, the function with its import path, such as `encoding/binary.Read(...)`. */
  readonly goFunction: string;
}

const PYTHON_FRAME = /^\s+File "(.+)", line (\d+)/;
/** Each captures a file and a line: Node with and without a function's name, Go, and Python. */
const FRAMES = [
  /^\s+at [^(]*\((.+?):(\d+)(?::\d+)?\)/, /^\s+at (?:async )?(.+?):(\d+):\d+/, /^\t(.+\.go):(\d+)/, PYTHON_FRAME,
];
const OF_RUNTIME = [/^node:|^</, /\/node_modules\//, /\/lib\/python\d/, /^_testmain\.go$/];
/** How the import paths of Go's standard library begin. With `-trimpath`, its files look like those of any module. */
const GO_STANDARD = new Set([
  'archive', 'bufio', 'bytes', 'cmp', 'compress', 'container', 'context', 'crypto', 'database', 'debug', 'embed',
  'encoding', 'errors', 'expvar', 'flag', 'fmt', 'go', 'hash', 'html', 'image', 'index', 'internal', 'io', 'iter',
  'log', 'maps', 'math', 'mime', 'net', 'os', 'panic', 'path', 'plugin', 'reflect', 'regexp', 'runtime', 'slices',
  'sort', 'strconv', 'strings', 'sync', 'syscall', 'testing', 'text', 'time', 'unicode', 'unique', 'vendor', 'weak',
]);
const GO_DEPENDENCY = /@v\d[^/]*\/|\/vendor\//;
const KIT_FOLDER = /^(cutcheck|go-kit)(@.+)?$/;

function parseFrames(lines: readonly string[]): Frame[] {
  const ordered = lines.some((line) => PYTHON_FRAME.test(line)) ? lines.toReversed() : lines;
  return ordered.flatMap((text, at) => {
    const [, name, line] = FRAMES.find((frame) => frame.test(text))?.exec(text) ?? [];
    if (name === undefined || line === undefined) return [];
    const file = name.startsWith('file://') ? unescape(name.slice('file://'.length)) : name;
    const goFunction = file.endsWith('.go') ? ordered[at - 1] ?? '' : '';
    return { file, line, goFunction: goFunction.replace(/^created by /, '') };
  });
}

function isOfRuntime({ file, goFunction }: Frame): boolean {
  // The first element of the import path. In `go.etcd.io/raft.Step` that is the whole host name.
  const [root = ''] = /^[^/(]+(?=\/)|^\w+/.exec(goFunction) ?? [];
  return GO_STANDARD.has(root) || OF_RUNTIME.some((pattern) => pattern.test(file));
}

/** A store's folder may be called `cutcheck`, and a kit's may be renamed. So the name is only the last resort. */
function isOfKit({ file, goFunction }: Frame, frames: readonly Frame[]): boolean {
  const folder = dirname(file);
  const recovery = frames.find((frame) => frame.goFunction.includes('.panicFault('));
  if (recovery !== undefined) return folder === dirname(recovery.file);
  if (isAbsolute(file) && existsSync(folder)) {
    return ['serve', 'past'].every((name) => existsSync(join(folder, name + extname(file))));
  }
  return KIT_FOLDER.test(basename(folder)) && !goFunction.startsWith('main.');
}

/** A project that links this package has no `node_modules` in its paths. */
const isOfCutcheck = ({ file }: Frame): boolean =>
  ['src', 'spec', 'conformance', 'dist'].some((folder) => file.startsWith(`${join(packageRoot(), folder)}/`));

/**
 * The store's frames, the innermost first. Those of Go modules that it requires come after them, since an adapter may
 * import the store that way. Those of cutcheck count only if there are no others: the store is then a bundled one.
 */
export function storeFrames(lines: readonly string[]): Frame[] {
  const all = parseFrames(lines);
  const candidates = all.filter((frame) => !isOfRuntime(frame) && !isOfKit(frame, all));
  const dependencies = candidates.filter(({ file }) => file.endsWith('.go') && GO_DEPENDENCY.test(file));
  const own = candidates.filter((frame) => !dependencies.includes(frame) && !isOfCutcheck(frame));
  return own.length === 0 ? candidates : [...own, ...dependencies];
}
