/** The bundled reference as an adapter. It is started by its path: the runner imports nothing of it. */
import { fileURLToPath } from 'node:url';
import type { Composition } from '../../../spec/rules.js';
import type { Profile } from '../../protocol/messages.js';

/** What is said of the bundled reference. */
export interface ReferenceFlags { readonly aead?: 'node' | 'noble'; readonly composition?: Composition }

const MAIN = [process.execPath, fileURLToPath(new URL('../../adapters/reference/main.js', import.meta.url))];

export const referenceCommand = ({ aead = 'node', composition }: ReferenceFlags, profile: Profile): readonly string[] =>
  [...MAIN, '--aead', aead, '--profile', profile, ...composition === undefined ? [] : ['--composition', composition]];

/** The reference under the profile `safety`. @param syncs turns its fsyncs on, which only crash states need */
export const safetyReferenceCommand =
  ({ aead = 'node', composition = 'repaired' }: ReferenceFlags, syncs = false): readonly string[] =>
  [...MAIN, '--aead', aead, '--composition', composition, '--safety', ...syncs ? ['--syncs'] : []];

/** The same as flags of a command. */
export const referenceFlags = ({ aead, composition }: ReferenceFlags): string[] =>
  [...aead === undefined ? [] : ['--aead', aead], ...composition === undefined ? [] : ['--composition', composition]];

/** A composition on virtual disks, which are fast and deterministic. */
export const baseCommand = (base: Composition): readonly string[] => [...MAIN, '--virtual', '--composition', base];

/** The module that serves mutants and compositions without processes. */
export const servedInProcess = new URL('../../selftest/mutants/serve.js', import.meta.url).href;
