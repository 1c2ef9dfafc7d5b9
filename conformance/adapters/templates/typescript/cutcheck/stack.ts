/**
 * Stack traces that point into the store's source. Node maps a stack only if it was started with
 * `--enable-source-maps`, and the kit is loaded too late to turn that on.
 */
import { readFileSync } from 'node:fs';
import { SourceMap, type SourceMapPayload } from 'node:module';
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
