/** A KEK as released: a name and a key, which a program may write as a literal. The record of operations wraps and opens keys with it. */
import type * as now from '../../src/base/applier.js';
import { Kek, type GivenKek } from '../../src/base/kek.js';
import { nodeAead } from '../../src/ports/aead-node.js';
import type { Aead } from '../../src/ports/aead.js';
import type { RandomBytes } from '../../src/ports/random.js';

/** What a record of operations may have for a KEK. */
export interface KekParts {
  readonly aead?: Aead;
  readonly kekWrap?: (kek: GivenKek, dek: Uint8Array, random: RandomBytes) => Uint8Array;
  readonly kekUnwrap?: (kek: GivenKek, wrapped: Uint8Array) => Uint8Array;
}

/** For each KEK that `kekBy` has made: the one that the program gave. The functions of the program get that one. */
const givenFor = new WeakMap<GivenKek, GivenKek>();

/** The KEK of today for a given one. It wraps and opens keys with the functions of the record, if the record has them. */
export function kekBy({ aead = nodeAead, kekWrap, kekUnwrap }: KekParts, of: GivenKek): Kek {
  const given = givenFor.get(of) ?? of;
  const kek = Object.assign(Object.create(Kek.prototype) as Kek, given, { aead }, {
    wrap: kekWrap === undefined ? Kek.prototype.wrap : (dek: Uint8Array, random: RandomBytes) => kekWrap(given, dek, random),
    unwrap: kekUnwrap === undefined ? Kek.prototype.unwrap : (wrapped: Uint8Array) => kekUnwrap(given, wrapped),
  });
  givenFor.set(kek, given);
  return kek;
}

export interface ApplierParts extends Omit<now.ApplierParts, 'kek'> {
  readonly kek: GivenKek | null;
}

/** The parts of a node, with the KEK of today. */
export const partsBy = (record: KekParts, parts: ApplierParts): now.ApplierParts =>
  Object.setPrototypeOf({ ...parts, kek: parts.kek && kekBy(record, parts.kek) }, parts) as now.ApplierParts;

/** An applier as released: it takes parts with a given KEK. */
export const withGivenKek = <Design, Args extends unknown[], Answer>(applier: (design: Design, parts: now.ApplierParts, ...args: Args) => Answer) =>
  (record: Design & KekParts, parts: ApplierParts, ...args: Args): Answer => applier(record, partsBy(record, parts), ...args);
