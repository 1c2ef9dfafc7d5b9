/**
 * The gaps that `cutcheck init typescript DIR --tutorial` cuts into the example store.
 * The lines that a gap removes are its solution in the tutorial, so the example is the only copy of that code.
 */

export interface Gap {
  /** The gaps are numbered in the order of the tutorial. */
  readonly number: number;
  readonly file: string;
  /** A part of the first line to remove. The gap extends to the end of the block that has this line. */
  readonly from: string;
  readonly task: string;
  /** The code of the open gap. It behaves as the previous milestone does. */
  readonly stub: readonly string[];
}

export const GAPS: readonly Gap[] = [
  {
    file: '6E-1/cutover-entry.ts', from: '// The first cutover wins',
    task: 'record the cutover index', stub: ['encryption.updateSidecar(index, {});'],
  },
  {
    file: '6E-1/enable-raft-envelope.ts', from: '// ErrEncryptionNotBootstrapped',
    task: 'decide whether a cutover is possible and still needed', stub: ['return true;'],
  },
  {
    file: '6E-1/capability-check.ts', from: 'const deadline =',
    task: 'ask every member', stub: ['return [];'],
  },
  {
    file: '6E-2/apply-hook.ts', from: 'const cutover =',
    task: 'decide whether the entry at this index is encrypted', stub: ['return false;'],
  },
  {
    file: '6E-2/apply-hook.ts', from: 'try {',
    task: 'decrypt the payload, or halt', stub: ['return envelope;'],
  },
  {
    file: '6E-2/barrier.ts', from: '// 1. Block',
    task: 'run the six steps',
    stub: ['const proposal = await engine.propose(entry, signal);', 'return awaitCutover(node, proposal);'],
  },
  {
    file: '6E-2/wrap-on-propose.ts', from: '// A nonce is unique only if',
    task: 'encrypt the payload', stub: ['return payload;'],
  },
  {
    file: '6E-2/wrap-on-propose.ts', from: '// The flag is only in memory',
    task: 'set the wrap switch at start-up', stub: ['this.wrapOnPropose = false;'],
  },
  {
    file: '6E-3/guards.ts', from: 'const inSnapshot =',
    task: 'compare the cutover index of the sidecar with that of the snapshot', stub: [],
  },
  {
    file: '6E-3/guards.ts', from: 'if (encryption.raftEnvelopeCutoverIndex === 0n) return;',
    task: 'refuse a raft epoch that an earlier run may have used', stub: [],
  },
].map((gap, at) => ({ ...gap, number: at + 1 }));

/** -1 for a blank line. */
const indentOf = (line: string): number => line.search(/\S/);

/**
 * The text of a gap before and after the reader fills it.
 *
 * @param source the gap's file in the example
 * @throws Error if the example has changed, so that the gap has no single place
 */
export function textsOf(gap: Gap, source: string): { readonly open: string; readonly solution: string } {
  const lines = source.split('\n');
  const [first, ...others] = lines.filter((line) => line.includes(gap.from));
  if (first === undefined || others.length > 0) {
    throw new Error(`${gap.file}: expected exactly one line with "${gap.from}"; update tutorial-gaps.ts`);
  }
  const indent = indentOf(first);
  const rest = lines.slice(lines.indexOf(first));
  const end = rest.findIndex((line) => line.trim() !== '' && indentOf(line) < indent);
  const open = [`// GAP ${gap.number}: ${gap.task}.`, ...gap.stub].map((line) => ' '.repeat(indent) + line);
  return { open: open.join('\n'), solution: rest.slice(0, end).join('\n') };
}

const README_OPENING = `# The store of the tutorial

This store has ${GAPS.length} gaps, each marked with a comment \`GAP\`. The tutorial explains how to fill them:

\`\`\`sh
npm install
npx cutcheck book tutorial
\`\`\`

**Do not copy this store into production.** Stage 6E is unsafe as designed, and the tutorial repairs only part of it.

`;

/** A file of the example as the reader of the tutorial gets it. */
export function withGaps(file: string, source: string): string {
  if (file === 'README.md') return README_OPENING + source.slice(source.indexOf('| path |'));
  return GAPS.filter((gap) => gap.file === file).map((gap) => textsOf(gap, source))
    .reduce((text, { open, solution }) => text.replace(solution, () => open), source);
}
