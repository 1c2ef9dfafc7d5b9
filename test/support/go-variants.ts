/** Variants of the Go store that share one build, since a build costs more than a short run. */
import type { Report } from '../../conformance/driver/report-schema.js';
import { judge, type JudgeOptions } from './judge.js';
import { goStore, type Edit } from './stores.js';

export type JudgeVariant = (run: readonly string[], options?: JudgeOptions) => Promise<Report>;

/** Does the edit only put statements before its text? */
export const isInsertion = ([, text, replacement]: Edit): boolean => replacement.endsWith(`\n${text}`);

/**
 * Returns a function that adds a variant, whose insertions a variable switches on. Call it at the top level of the
 * file, so that the first test builds them all. Each insertion is a block, and declares nothing for another.
 *
 * @param common edits that all variants have
 */
export function goVariants(common: readonly Edit[] = []): (...insertions: readonly Edit[]) => JudgeVariant {
  const reads = 'package main\nimport "os"\nvar variant = os.Getenv("VARIANT")';
  const edits: Edit[] = [['variant.go', null, reads], ...common];
  return (...insertions) => {
    const VARIANT = `${edits.length}`;
    for (const insertion of insertions) {
      const [file, text, replacement] = insertion;
      if (text === null || !isInsertion(insertion)) throw new Error(`${file}: expected an insertion`);
      edits.push([file, text, `if variant == "${VARIANT}" {\n${replacement.slice(0, -text.length)}}\n${text}`]);
    }
    return (run, options) => judge(goStore, edits, run, { ...options, env: { VARIANT } });
  };
}
