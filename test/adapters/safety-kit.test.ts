/** The TypeScript kit of the profile `safety`. */
import test from 'ava';
import { served } from '../support/safety-command.js';
import { playTranscript, transcript } from '../support/safety-transcript.js';

for (const kind of ['basic', 'library'] as const) {
  test(`the kit reproduces the transcript of callbacks: ${kind}`, async (t) => {
    t.deepEqual(await playTranscript(kind, served('safety-transcript', 'recorder', kind)), transcript[kind]);
  });
}
