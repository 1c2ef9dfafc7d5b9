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
import { serve } from '../serve.js';
import { aeadByName, compositionByName, profileByName, referenceAdapter } from './adapter.js';
import { elastickvAdapter } from './elastickv.js';

const { values } = parseArgs({ options: { aead: { type: 'string' }, composition: { type: 'string' }, profile: { type: 'string' }, virtual: { type: 'boolean' }, safety: { type: 'boolean' }, syncs: { type: 'boolean' } } });
const aead = await aeadByName(values.aead);
const composition = compositionByName(values.composition);
const pinned = profileByName(values.profile);
/** What the whole designs claim to be; a part of one claims what is judged. */
const claims: Readonly<Partial<Record<Composition, Profile>>> = { proposal: 'proposal', upstream: 'proposal', repaired: 'repaired' };
const claim = composition === null ? undefined : claims[composition];
const claimed = claim === undefined ? {} : { profile: claim };
const compose = (profile: Profile): Design => designOf(compositions[composition ?? pinned.profile ?? profile]);
const options = { ...claimed, ...pinned, virtual: values.virtual === true };
if (values.safety === true) await serveAdapter((await import('./safety.js')).safetyReference(aead, composition ?? 'repaired', values.syncs));
else await serve(composition === 'upstream' ? elastickvAdapter(aead, compositions.upstream, options) : referenceAdapter(aead, compose, options));
