/** The blocks of commands on the pages, and which test runs them. A comment in the line before a block says what it is for. */
import { readdirSync, readFileSync } from 'node:fs';
import { join, normalize } from 'node:path';
import { packageRoot } from '../../spec/common/package-root.js';

const root = packageRoot();

/** The Markdown files of the repository. */
export const documents = ['.', 'spec', 'src', 'conformance', 'docs', 'tla'].flatMap((folder) =>
  readdirSync(join(root, folder), { recursive: folder !== '.', encoding: 'utf8' })
    .filter((name) => name.endsWith('.md')).sort().map((name) => normalize(join(folder, name))));

export interface Block {
  readonly kind: string;
  readonly text: string;
  /** `not run: REASON`, `save as FILE`, `prints` (the block before it prints these lines), or empty. */
  readonly mark: string;
  /** The text of the page before the block. */
  readonly before: string;
}

export function blocksOf(page: string): readonly Block[] {
  const markdown = readFileSync(join(root, page), 'utf8');
  return [...markdown.matchAll(/^(?:<!-- (.+) -->\n)? *```(\w*)\n([^]*?)^ *```$/gm)]
    .map(({ 1: mark = '', 2: kind = '', 3: text = '', index }) => ({ kind, text, mark, before: markdown.slice(0, index) }));
}

export const hasCommands = ({ kind }: Block): boolean => kind === 'sh' || kind === 'console';
export const isRun = (block: Block): boolean => hasCommands(block) && !block.mark.startsWith('not run: ');

/** Pages whose blocks another test than `page-commands` runs, by the kind of the block. */
const RUN_BY: readonly (readonly [page: RegExp, kind: string, test: string])[] = [
  [/^src\/server\/README\.md$/, 'console', 'guide'],
  [/^src\/server\/README\.md$/, 'sh', 'guide'],
  [/^tla\/README\.md$/, 'console', 'questions'],
  [/^docs\/ci\.md$/, 'sh', 'baseline'],
  [/^docs\/walk-through\.md$/, 'sh', 'walk-through'],
  [/^docs\/tutorial\.md$/, 'sh', 'tutorial'],
  [/^conformance\/adapters\/go-store\//, 'sh', 'go-store-whole'],
  [/^conformance\/adapters\/go-etcd-raft\//, 'sh', 'go-etcd-raft-whole'],
  [/^conformance\/adapters\/templates\//, 'sh', 'init'],
  [/^conformance\/adapters\/typescript-store\//, 'sh', 'install'],
  [/^conformance\/adapters\/safety\/templates\/go\//, 'sh', 'safety-go'],
  [/^conformance\/adapters\/safety\/templates\/rust\//, 'sh', 'safety-rust'],
  [/^conformance\/adapters\/safety\/templates\/typescript\//, 'sh', 'install'],
  [/^conformance\/rehearse\/examples\/(nats|etcd|zookeeper)\//, 'sh', 'rehearse-examples'],
];

/** The test file that runs a block; null: none does. */
export const testOf = (page: string, { kind }: Block): string | null =>
  RUN_BY.find((row) => row[0].test(page) && row[1] === kind)?.[2] ?? (kind === 'sh' ? 'page-commands' : null);
