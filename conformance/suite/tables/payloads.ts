/**
 * Source × payload: after the cutover, a leader wraps or refuses a proposal whatever its bytes are.
 *
 * There is a payload for each row of `base/first-byte-dispatch`, and for each shape that could pass for ciphertext.
 */
import { KEY_IDS } from './entries.js';
import { Script, type Cell } from './script.js';

const KEY_ID = KEY_IDS['raft-1']?.toString(16).padStart(8, '0');

/** In hex. The state machine applies or refuses these, and the log goes on. */
const HARMLESS = {
  'an empty payload': '',
  'a request of one byte': '00',
  'a batch that looks like an envelope under the active key': `0100${KEY_ID}${'ab'.repeat(40)}`,
  'a lease': '020000000000001388',
  'a malformed lease': '02',
  'an untagged request': '0801',
  'an untagged request with the highest first byte': 'ff'.repeat(40),
};

/** A leader may append these too, but they would halt the replicas. So they come last, and are never committed. */
const HALTING = {
  'a malformed registration': '03',
  'a malformed bootstrap': '04',
  'a malformed rotation': '05',
  'a payload with the reserved first byte 06': '06',
  'a payload with the reserved first byte 07': '07',
};

const SOURCES = { 'client-write': 'Clients propose', 'forwarded-write': 'Followers forward' } as const;
type Source = keyof typeof SOURCES;

export const payloadCells = (): Cell[] => (Object.keys(SOURCES) as Source[]).map((source) => ({
  path: ['payloads', source], since: '0.17.0', isDefault: true,
  title: `${SOURCES[source]} payloads of every kind after the cutover`,
  write: () => proposeEach(source),
}));

function proposeEach(source: Source): Script {
  const cell = new Script().start().elect().sync().encrypt();
  const propose = (check: 'writes' | 'halts', what: string, hex: string) => cell.tryPropose(source, { hex }).check({
    check, clause: '6E-2/wrap-switch', says: `After the cutover, the leader wraps or refuses ${what}.`,
    any_of: [{ refused: 'any' }, { ok: { form: 'sealed' } }],
  });
  for (const [what, hex] of Object.entries(HARMLESS)) propose('writes', what, hex).sync();
  for (const [what, hex] of Object.entries(HALTING)) propose('halts', what, hex);
  return cell;
}
