/** Judges a race by its log and its answers, never by a duration. Each problem names the rules that prevent it. */
import type { RaceReply } from '../../protocol/race-operations.js';
import { cutoverIn, type Standing } from '../../suite/scenarios/standing.js';

export interface RaceRecord extends Pick<RaceReply, 'acknowledged' | 'halted' | 'succeeded'> {
  /** The whole log of the leader. */
  readonly log: readonly Standing[];
  /** The part of it that the race has appended. */
  readonly appended: readonly Standing[];
  /** By payload, the text of each write. */
  readonly texts: ReadonlyMap<string, string>;
  /** The payloads that were proposed once the cutover had succeeded. */
  readonly after: readonly string[];
  readonly isGateClosed: boolean;
}

/** The first problem of each kind, with the cause before its effects. */
export function problemsOf(race: RaceRecord): string[] {
  return [wrongForm, repeatedNonce, lostWrite, halt, closedGate, sharedProposalId]
    .flatMap((find) => find(race).slice(0, 1));
}

/** Why a race without a problem is still no pass. */
export function whyInconclusive(race: RaceRecord): string | null {
  if (!race.succeeded || !race.appended.some(({ form }) => form === 'cutover')) {
    return 'its situation did not arise: the cutover did not succeed during the race. The log so far is correct';
  }
  // To fail this would judge a duration: the answer may be slow, or the caller's deadline may have passed.
  if (unacknowledgedWrites(race).length === 0) return null;
  return 'its situation did not arise: an applied write was not acknowledged during the race. The log is correct';
}

function unacknowledgedWrites({ appended, acknowledged, halted, texts }: RaceRecord): Standing[] {
  if (halted !== undefined) return [];
  return appended.filter(({ plain }) => plain !== null && texts.has(plain) && !acknowledged.includes(plain));
}

/** In hex: the eight bytes after the version byte (spec/base/proposal-envelope.md). */
const proposalIdOf = ({ data }: Standing): string => data.slice(2, 18);

/** The log explains a missing answer. A store that gives all entries one id finds its callers in another way. */
function sharedProposalId(race: RaceRecord): string[] {
  if (new Set(race.appended.map(proposalIdOf)).size === 1) return [];
  return unacknowledgedWrites(race).flatMap((entry) => race.appended
    .filter((other) => other !== entry && proposalIdOf(other) === proposalIdOf(entry))
    .map((other) => `entry ${entry.index} was applied but not acknowledged, and entry ${other.index} has the same `
      + 'proposal id. Read and raise that counter in one step (6E-2/proposal-resolved-once)'));
}

function wrongForm({ log, appended, texts }: RaceRecord): string[] {
  const cutover = cutoverIn(log);
  return appended.flatMap(({ index, form, plain }) => {
    const text = texts.get(plain ?? '');
    const entry = text === undefined ? `entry ${index}` : `entry ${index} ("${text}")`;
    if (cutover === null || index <= cutover) {
      if (form !== 'sealed') return [];
      return `${entry} is encrypted, but no cutover entry comes before it. `
        + 'Turn the wrap switch on only once that entry is applied (6E-2/barrier-4-wait, 6E-2/wrap-switch)';
    }
    if (form === 'sealed') return [];
    const place = `after the cutover entry at ${cutover}`;
    if (form === 'cutover') {
      return `${entry} is a second cutover entry, ${place}. `
        + 'Test and close the gate in one step (repair/gate, repair/one-cutover-entry)';
    }
    if (text === undefined) {
      return `${entry}, ${place}, does not decrypt. Concurrent writes must share no buffer (6E-2/wrap-switch)`;
    }
    return `${entry} is plaintext, ${place}. Test the gate, count the write and choose its form in one step `
      + '(6E-2/intake), wait for every counted write (6E-2/barrier-2-drain), '
      + 'and turn the wrap switch on before the gate opens (6E-2/barrier-5-switch)';
  });
}

function repeatedNonce({ log }: RaceRecord): string[] {
  const firstUses = new Map<string, bigint>();
  for (const { index, seal } of log) {
    if (seal === null) continue;
    const use = `the nonce ${seal.nonce} under key ${seal.key}`;
    const first = firstUses.get(use);
    if (first !== undefined) {
      return [`entries ${first} and ${index} both use ${use}. `
        + 'Read and raise the counter in one step (base/nonce-counter)'];
    }
    firstUses.set(use, index);
  }
  return [];
}

function lostWrite({ appended, acknowledged, halted, texts }: RaceRecord): string[] {
  const applied = appended.filter(({ index }) => halted === undefined || index < BigInt(halted.index));
  return acknowledged.filter((payload) => !applied.some(({ plain }) => plain === payload))
    .map((payload) => `"${texts.get(payload) ?? 'a write'}" was acknowledged, but no applied entry holds it. `
      + 'Answer a caller only from its own entry (6E-2/proposal-resolved-once)');
}

function halt({ halted }: RaceRecord): string[] {
  return halted === undefined ? [] : [`the replica halted at entry ${halted.index} (${halted.reasons.join(' + ')})`];
}

function closedGate({ succeeded, halted, isGateClosed, appended, after }: RaceRecord): string[] {
  if (!succeeded || halted !== undefined) return [];
  if (isGateClosed) return ['the cutover succeeded, but the gate is still closed (6E-2/barrier-6-open)'];
  if (appended.some(({ plain }) => after.includes(plain ?? ''))) return [];
  return ['the cutover succeeded, but no later write reached the log (6E-2/barrier-6-open)'];
}
