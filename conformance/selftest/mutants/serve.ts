/**
 * Mutants and compositions as adapters, by the command line that names them: `--mutant ID`, the reference in the composition that the
 * mutant is made from, with what it decides otherwise; `--composition NAME`, a composition as it is; or both, the mutant made from another
 * composition than its own.
 *
 * A mutant that is an edit is served from the copy of the reference that has all edits.
 */
import { parseArgs } from 'node:util';
import type { Design } from '../../../src/node/design.js';
import { endingAbandonedCalls } from '../../adapters/reference/abandoned-calls.js';
import { serve, type Streams } from '../../adapters/serve.js';
import type { EditedMutant } from './edit.js';
import { mutants } from './index.js';
import { unmasking } from './masked.js';
import type { Mutant } from './mutant.js';
import * as reference from './reference.js';
import { switches } from './switches.js';

const COPY = new URL('../../../edited/conformance/selftest/mutants/reference.js', import.meta.url).href;
const copied = async (): Promise<typeof reference> => await import(COPY) as typeof reference;

/** What the mutants are and claim, and the names of what each of them replaces: decisions, or itself where it is an edit. */
export function listed(): readonly object[] {
  const { designOf, compositions } = reference;
  const replaced = (mutant: Mutant): readonly string[] => Object.keys(mutant.replace(designOf(compositions[mutant.base ?? 'repaired'])));
  return mutants.map((mutant) => 'edits' in mutant ? { ...mutant, replaces: [mutant.id] } : { ...mutant, replaces: replaced(mutant) });
}

const lookedUp = new Set<string>();

/** The decisions that compositions have looked up since this was last asked, and the edits that would have come to something else. */
export function takeLookedUp(): readonly string[] {
  const names = [...lookedUp, ...switches.noted];
  lookedUp.clear();
  switches.noted.clear();
  return names;
}

/** The design notes from here on what is looked up in it. */
function noting(design: Design): Design {
  for (const [name, decision] of Object.entries(design)) {
    Object.defineProperty(design, name, { enumerable: true, get: () => {
      lookedUp.add(name);
      return decision as unknown;
    } });
  }
  return design;
}

/** The mutant that a command line names. @throws Error for one that there is not */
function mutantCalled(id: string): Mutant | EditedMutant {
  const mutant = mutants.find((each) => each.id === id);
  if (mutant === undefined) throw new Error(`--mutant names no mutant: "${id}"; --list prints them`);
  return mutant;
}

/** @throws Error for a mutant or a composition that there is not */
export async function serveCommand(args: readonly string[], streams?: Streams): Promise<void> {
  const { values } = parseArgs({
    args: [...args],
    // `edited`: a composition from the copy with all edits, of which none is on.
    options: { mutant: { type: 'string' }, composition: { type: 'string' }, aead: { type: 'string' }, virtual: { type: 'boolean' }, edited: { type: 'boolean' } },
  });
  const mutant = values.mutant === undefined ? null : mutantCalled(values.mutant);
  const edit = mutant !== null && 'edits' in mutant ? mutant.id : null;
  const fromCopy = edit !== null || (mutant === null && values.edited === true);
  const { aeadByName, compositionByName, compositions, designOf, referenceAdapter } = fromCopy ? await copied() : reference;
  const aead = await aeadByName(values.aead);
  const composition = compositionByName(values.composition) ?? mutant?.base ?? 'repaired';
  const compose = (replaced: Partial<Design> = {}): Design =>
    designOf(compositions[composition], { ...mutant && unmasking(mutant.id), ...replaced });
  const habits = composition === 'upstream' && { around: endingAbandonedCalls };
  const options = { virtual: values.virtual === true, claimsHalts: true, ...habits };
  if (fromCopy) {
    switches.on = edit;
    switches.memory.clear();
  }
  if (mutant === null) await serve(referenceAdapter(aead, noting(compose()), { profile: composition.endsWith('repaired') ? 'repaired' : 'proposal', ...options }), streams);
  else await serve(referenceAdapter(aead, 'edits' in mutant ? compose() : compose(mutant.replace(compose())), { name: `mutant ${mutant.id}`, ...options }), streams);
}
