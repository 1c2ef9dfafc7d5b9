/**
 * Stack traces that point into the store's source. Node maps a stack only if it was started with
 * `--enable-source-maps`, and the kit is loaded too late to turn that on.
 */
import { existsSync, readFileSync } from 'node:fs';
import { SourceMap, type SourceMapPayload } from 'node:module';
import { dirname, extname, join, relative } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';

/** A frame in a JavaScript file: what precedes the file, the file, the line and the column. */
const FRAME = /^(\s+at (?:async )?(?:.*? \()??)((?:file:\/\/)?\/.*\.[cm]?js):(\d+):(\d+)/gm;
const MAP_COMMENT = /^\/\/# sourceMappingURL=(.+)$/m;

/** The stacks of an error and of its causes. Their other properties are left out, since they may hold keys. */
export function traceOf(error: unknown): string {
  const chain = new Set<Error>();
  for (let link = error; link instanceof Error && !chain.has(link); link = link.cause) chain.add(link);
  if (chain.size === 0) return String(error);
  const stacks = [...chain].map((link) => link.stack ?? String(link));
  return stacks.join('\nCaused by: ').replace(FRAME, mapFrame);
}

const PLACE = /^\s+at (?:async )?(?:.*? \()??((?:file:\/\/)?\/.*):(\d+):\d+\)?$/;
/** By frame. Reading a source map takes long, and schedules pass the same frames again and again. */
const storePlaces = new Map<string, string | null>();

/** The frames of a stack in the store's own code, the innermost first, each as `file:line`. */
export function storeFrames({ stack = '' }: Error): string[] {
  return stack.split('\n').flatMap((frame) => {
    if (!storePlaces.has(frame)) storePlaces.set(frame, storePlaceOf(frame));
    return storePlaces.get(frame) ?? [];
  });
}

function storePlaceOf(frame: string): string | null {
  const script = placeIn(frame);
  const source = placeIn(frame.replace(FRAME, mapFrame));
  if (script === null || source === null || script.file.includes('/node_modules/')) return null;
  // The folder of the kit may have any name. Its sources may be absent, or its scripts bundled.
  const isOfKit = [script, source].some(({ file }) => existsSync(join(dirname(file), `wait-points${extname(file)}`)));
  return isOfKit ? null : `${relative('.', source.file)}:${source.line}`;
}

function placeIn(frame: string): { readonly file: string; readonly line: string } | null {
  const [, name, line = ''] = PLACE.exec(frame) ?? [];
  if (name === undefined) return null;
  return { file: name.startsWith('file:') ? fileURLToPath(name) : name, line };
}

/** A frame without a readable source map stays as it is. */
function mapFrame(frame: string, prefix: string, file: string, line: string, column: string): string {
  try {
    const { map, base } = readSourceMap(file.startsWith('file:') ? new URL(file) : pathToFileURL(file));
    const entry = map.findEntry(Number(line) - 1, Number(column) - 1);
    if (!('originalSource' in entry)) return frame;
    const source = fileURLToPath(new URL(entry.originalSource, base));
    return `${prefix}${source}:${entry.originalLine + 1}:${entry.originalColumn + 1}`;
  } catch {
    return frame;
  }
}

/** `base` is the URL to which the map's sources are relative. */
function readSourceMap(script: URL): { readonly map: SourceMap; readonly base: URL } {
  const reference = MAP_COMMENT.exec(readFileSync(script, 'utf8'))?.[1] ?? `${script.href}.map`;
  const isInline = reference.startsWith('data:');
  const base = isInline ? script : new URL(reference, script);
  const json = isInline ? Buffer.from(reference.slice(reference.indexOf(',') + 1), 'base64') : readFileSync(base);
  return { map: new SourceMap(JSON.parse(json.toString()) as SourceMapPayload), base };
}
