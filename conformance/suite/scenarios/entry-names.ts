/** Names a log entry by its kind: "entry 5, a plaintext registration". */
import { PURPOSES } from '../oracle/entries.js';
import { keyChange } from '../oracle/read.js';
import type { Payload } from './payloads.js';
import type { Standing } from './standing.js';

/** The recordings in report.html have no payloads, so they carry the words instead. */
type Entry = Standing & { readonly noun?: string; readonly kind?: string };

/** By the first byte of the payload. */
const NOUNS: Readonly<Record<string, string>> = {
  '00': 'write', '01': 'write', '02': 'lease', '03': 'registration', '04': 'bootstrap', '05': 'rotation',
};

const changeIn = ({ plain }: Entry): ReturnType<typeof keyChange> => keyChange(Buffer.from(plain ?? '', 'hex'));

/** A word or two, for a cell of a diagram. */
export function entryNoun(entry: Entry): string {
  if (entry.noun !== undefined) return entry.noun;
  if (entry.form === 'empty') return 'no-op';
  if (entry.type === 'conf-change') return 'membership';
  return changeIn(entry)?.does.replace('-', ' ') ?? NOUNS[entry.plain?.slice(0, 2) ?? ''] ?? 'entry';
}

/** The form and the content, with an article. */
export function entryKind(entry: Entry): string {
  if (entry.kind !== undefined) return entry.kind;
  if (entry.form === 'empty') return 'a no-op';
  if (entry.type === 'conf-change') return 'a membership change';
  if (entry.plain === null) return 'an undecodable entry';
  if (entry.form === 'cutover') return isMalformed(entry) ? 'a malformed cutover entry' : 'the cutover entry';
  if (entry.form === 'other' && entry.by !== null && entry.plain === entry.standing) {
    return 'an envelope that does not decrypt';
  }
  const content = contentOf(entry) + detailOf(entry);
  if (entry.form === 'other') return `a garbled ${content}`;
  const article = isMalformed(entry) ? 'a malformed' : 'a';
  if (entry.form === 'plain') return `${article} plaintext ${content}`;
  return `${article} wrapped ${content}${entry.opens ? '' : ' that does not decrypt'}`;
}

function isMalformed(entry: Entry): boolean {
  const change = changeIn(entry);
  if (change === null) return ['bootstrap', 'rotation'].includes(entryNoun(entry));
  return change.does !== 'bootstrap' && !change.sound;
}

function contentOf(entry: Entry): string {
  const change = changeIn(entry);
  if (change?.does === 'cutover') return 'cutover entry';
  if (change?.does !== 'rotation') return entryNoun(entry);
  const purpose = Object.entries(PURPOSES).find(([, code]) => code === change.purpose)?.[0];
  return `rotation to ${purpose === undefined ? 'key' : `${purpose} key`} ${change.key}`;
}

/** What a reader needs to see why a replica accepts or rejects a payload. */
export function payloadDetail(payload: Payload): string {
  if ('registration' in payload) return ` of ${payload.registration.node} with epoch ${payload.registration.epoch}`;
  if (!('bootstrap' in payload || 'rotation' in payload)) return '';
  const { wrapped } = 'bootstrap' in payload ? payload.bootstrap : payload.rotation;
  return wrapped === 'broken' || wrapped === 'empty' ? ` with ${wrapped} key material` : '';
}

function detailOf({ source }: Entry): string {
  if (source === undefined) return '';
  if ('sealed' in source) return payloadDetail(source.sealed.payload);
  if (!('plain' in source)) return '';
  return source.damage === undefined ? payloadDetail(source.plain) : ' with damaged bytes';
}

/** As `entryKind`, but tells a later cutover entry of the log from its first. */
export function kindIn(log: readonly Standing[], entry: Standing): string {
  const isLater = log.some(({ form, index }) => form === 'cutover' && index < entry.index);
  return isLater ? entryKind(entry).replace('the cutover', 'another cutover') : entryKind(entry);
}

export function entryName(index: bigint, log: Iterable<Standing> | null): string {
  const entries = [...log ?? []];
  const entry = entries.find((one) => one.index === index);
  return entry === undefined ? `entry ${index}` : `entry ${index}, ${kindIn(entries, entry)}`;
}
