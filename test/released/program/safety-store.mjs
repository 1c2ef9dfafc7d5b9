/** A store for `safety` of 25f217b, with two planted mistakes: it turns encryption on in one step, and never fsyncs. */
import { createCipheriv, createDecipheriv, randomBytes } from 'node:crypto';
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { serveAdapter } from 'cutcheck';

const opener = (encrypts) => ({ directory, masterKey, raft }) => {
  function encode(content) {
    const text = Buffer.from(JSON.stringify(content));
    if (!encrypts) return text;
    const nonce = randomBytes(12);
    const cipher = createCipheriv('aes-256-gcm', masterKey, nonce);
    return Buffer.concat([Buffer.of(1), nonce, cipher.update(text), cipher.final(), cipher.getAuthTag()]);
  }
  function decode(bytes) {
    if (bytes[0] !== 1) return JSON.parse(Buffer.from(bytes));
    if (!encrypts) throw new Error('it has no key');
    const cipher = createDecipheriv('aes-256-gcm', masterKey, bytes.subarray(1, 13)).setAuthTag(bytes.subarray(-16));
    return JSON.parse(Buffer.concat([cipher.update(bytes.subarray(13, -16)), cipher.final()]));
  }

  const file = join(directory, 'state');
  if (existsSync(file) && readFileSync(file).length < 30) throw new Error('the state file is cut short');
  let state = existsSync(file) ? decode(readFileSync(file)) : { applied: 0, values: {} };
  function save(next) {
    state = next;
    writeFileSync(`${file}.tmp`, encode({ ...state, format: 'released' }));
    renameSync(`${file}.tmp`, file);
  }
  return {
    applied: state.applied,
    read: (key) => state.values[key],
    onLeadership() {},
    write: (key, value) => raft.propose(encode({ [key]: value })),
    apply: (applied, data) => save({ applied, values: { ...state.values, ...decode(data) } }),
    snapshot: () => encode(state),
    restore: ({ index, data }) => save({ ...decode(data), applied: index }),
  };
};

await serveAdapter({
  name: 'released store', proposalsOutliveTerm: true, encryptsState: true, syncs: true,
  encryption: 'by-configuration', earlierGenerations: [{ name: 'off', open: opener(false) }], open: opener(true),
});
