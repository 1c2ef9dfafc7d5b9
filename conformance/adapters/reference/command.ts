/**
 * Command of the reference as an adapter: `main.js [--aead node|noble] [--composition NAME] [--profile proposal|repaired] [--virtual] [--safety]`. It is
 * what `cutcheck run` drives when it is given no command. It composes itself to the profile that the run judges, and claims that one,
 * unless it is told otherwise; the names of compositions are those of the rule table.
 */
import { parseArgs } from 'node:util';
import type { Composition } from '../../../spec/rules.js';
import { compositions } from './designs/compositions.js';
import { designOf, type Design } from '../../../src/node/design.js';
import type { Profile } from '../../protocol/messages.js';
import { serveAdapter } from '../safety/kit.js';
import { serve, type Streams } from '../serve.js';
import { aeadByName, compositionByName, profileByName, referenceAdapter } from './adapter.js';
import { endingAbandonedCalls } from './abandoned-calls.js';
import { elastickvAdapter } from './elastickv.js';

const OPTIONS = {
  aead: { type: 'string' }, composition: { type: 'string' }, profile: { type: 'string' },
  virtual: { type: 'boolean' }, safety: { type: 'boolean' }, syncs: { type: 'boolean' },
} as const;

/** What the whole designs claim to be; a part of one claims what is judged. */
const CLAIMS: Readonly<Partial<Record<Composition, Profile>>> = {
  proposal: 'proposal', upstream: 'proposal', repaired: 'repaired',
};

/** Serves until `bye`. @param streams replace stdin and stdout, except with `--safety` */
export async function serveCommand(args: readonly string[], streams?: Streams): Promise<void> {
  const { values } = parseArgs({ args: [...args], options: OPTIONS });
  const aead = await aeadByName(values.aead);
  const composition = compositionByName(values.composition);
  const pinned = profileByName(values.profile);
  if (values.safety === true) {
    const { safetyReference } = await import('./safety.js');
    return serveAdapter(safetyReference(aead, composition ?? 'repaired', values.syncs));
  }
  const claim = composition === null ? undefined : CLAIMS[composition];
  const claimed = claim === undefined ? {} : { profile: claim };
  const options = { ...claimed, ...pinned, virtual: values.virtual === true };
  if (composition === 'upstream') {
    return serve(elastickvAdapter(aead, compositions.upstream, { ...options, around: endingAbandonedCalls }), streams);
  }
  const compose = (profile: Profile): Design => designOf(compositions[composition ?? pinned.profile ?? profile]);
  return serve(referenceAdapter(aead, compose, options), streams);
}
