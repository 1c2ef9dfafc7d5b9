/**
 * The order of the book. Parts 1 to 4 are one evening for somebody who knows Raft; the rest is for look-up.
 *
 * A page of the spec that stands nowhere here is an error of the build, so that none is forgotten.
 */
import { readFileSync, readdirSync } from 'node:fs';
import { join, posix } from 'node:path';
import { clauses } from '../../../spec/clauses.js';
import { MILESTONES, milestones, type Milestone } from '../../../spec/milestones.js';
import { DESIGN_MAP, MANUAL } from './places.js';

export interface Part {
  readonly id: string;
  readonly title: string;
  readonly says: string;
  /** Paths from the root of the repository, in reading order. */
  readonly pages: readonly string[];
}

const spec = (...names: readonly string[]): string[] => names.map((name) => `spec/${name}.md`);

const PARTS: readonly Part[] = [
  {
    id: 'index', title: 'One index decides', says: 'The whole protocol, and then what a replica does with an entry.',
    pages: spec('one-page', '6E-2/apply-hook', '6E-1/apply-cutover-entry', '6E-2/wrap-on-propose', '6E-2/cold-start'),
  },
  {
    id: 'steps', title: 'Six steps on the leader', says: 'How the leader keeps plaintext below the cutover index.',
    pages: spec('6E-2/intake', '6E-2/quiescence-barrier', '6E-2/liveness', '6E-1/enable-raft-envelope'),
  },
  {
    id: 'repair', title: 'When leaders change', says: 'Where the six steps fail, and the rules that hold without them.',
    pages: spec('repair/append-rule', 'repair/switch-by-apply', 'repair/gate', 'repair/refuse-before-append', 'repair/snapshot-adoption', 'repair/replay', 'repair/invariants'),
  },
  {
    id: 'restarts', title: 'When nodes come back', says: 'Restarts, backups, copies and new members.',
    pages: spec('repair/fresh-epoch', 'repair/keys-first', 'repair/log-identity', 'repair/log-decides', 'repair/bound-evidence', 'repair/no-early-index', '6E-3/start-up-guards', 'repair/groups', 'repair/README', 'repair/rolling-upgrade'),
  },
  {
    id: 'base', title: 'Bytes, keys and files', says: 'What an implementation reads and writes. For look-up.',
    pages: spec(
      'base/notation', 'base/proposal-envelope', 'base/aead-envelope', 'base/cipher', 'base/key-store', 'base/nonce', 'base/node-ids', 'base/raft-envelope', 'base/storage-envelope', 'base/storage-read',
      'base/fsm-entries', 'base/fsm-dispatch', 'base/apply-entries', 'base/writer-registry', 'base/kek', 'base/sidecar', 'base/sidecar-json', 'base/sidecar-file', 'base/snapshot-header',
      'base/snapshot-container', 'base/replica', 'base/leader', '6E-1/admin-service',
    ),
  },
  { id: 'safety', title: 'Any design', says: 'What a store must guarantee, whatever its design.', pages: spec('safety/properties', 'safety/disk') },
  { id: 'reviews', title: 'Reviews', says: 'What can go wrong in each milestone, and what tests it.', pages: spec('6E-1/review', '6E-2/review', '6E-3/review') },
  { id: 'spec', title: 'The spec as one document', says: 'All of its pages in one table, and how to read a clause.', pages: spec('README') },
];

/** The milestone that a page of the spec belongs to, or that it repairs. */
export function milestoneOf(path: string): { readonly id: Milestone; readonly repairs: boolean } | null {
  const repairs = path.startsWith('spec/repair/');
  const isRepaired = (id: Milestone): boolean => milestones[id].sections.flatMap((section) => section.repairs ?? [])
    .some((clause) => `spec/${clauses[clause].page}` === path);
  const id = MILESTONES.find((one) => repairs ? isRepaired(one) : path.startsWith(`spec/${one}/`));
  return id === undefined ? null : { id, repairs };
}

/** The parts that belong to one evening. */
export const EVENING = 4;

/** The pages that the index of the manual links, in its order. The spec and the design map have other places. */
function guidesOf(index: string): string[] {
  const linked = [...index.matchAll(/\]\(([^)]+\.md)\)/g)].map(([, path = '']) => posix.join('docs', path));
  return [...new Set(linked)].filter((path) => !path.startsWith('spec/') && path !== DESIGN_MAP);
}

const STORES = 'conformance/adapters/stores';

const markdownIn = (root: string, folder: string): string[] => readdirSync(join(root, folder)).filter((name) => name.endsWith('.md')).sort().map((name) => `${folder}/${name}`);

/** The chapters, then the findings in the order of their index, then the guides. @throws Error for a page that has no place */
export function contentsOf(root: string): { readonly chapters: readonly Part[]; readonly findings: Part; readonly guides: Part } {
  const placed = new Set(PARTS.flatMap(({ pages }) => pages));
  const chapters = ['6E-1', '6E-2', '6E-3', 'base', 'repair', 'safety'].flatMap((chapter) => markdownIn(root, `spec/${chapter}`));
  const lost = chapters.filter((page) => !placed.has(page));
  if (lost.length > 0) throw new Error(`docs/book/pages/contents.ts: expected a place for every page of the spec, and found none for ${lost.join(', ')}`);
  const table = readFileSync(join(root, 'spec/findings/README.md'), 'utf8');
  const indexed = [...new Set([...table.matchAll(/^\| (?:↳ )?\[[HN]\d+[a-z]?\]\(([^)]+)\)/gm)].map(([, name]) => `spec/findings/${name}`))];
  const guides = guidesOf(readFileSync(join(root, MANUAL), 'utf8'));
  const unlisted = markdownIn(root, 'docs')
    .filter((page) => page !== DESIGN_MAP && page !== MANUAL && !guides.includes(page));
  if (unlisted.length > 0) throw new Error(`${MANUAL}: expected a link to every page of docs/, and found none of ${unlisted.join(', ')}`);
  return {
    chapters: PARTS,
    findings: { id: 'findings', title: 'Findings', says: 'The flaws of the design and of its implementations, root causes first.', pages: ['spec/findings/README.md', ...indexed] },
    guides: {
      id: 'guides', title: 'Guides', says: 'How to test a store, run a node, and work on cutcheck.',
      pages: [...guides, 'README.md',
        'conformance/adapters/safety/hashicorp/README.md', 'conformance/adapters/safety/openraft/README.md',
        ...readdirSync(join(root, STORES)).sort().flatMap((store) => markdownIn(root, `${STORES}/${store}`)),
        'conformance/adapters/safety/etcd-raft/README.md', 'conformance/adapters/go-codec/README.md',
        'conformance/adapters/go-store/README.md', 'conformance/adapters/safety/templates/go/README.md'],
    },
  };
}
