/**
 * For a store whose log entries have another layout: what stands in an entry of cutcheck, and the same in the layout of the store.
 * docs/adapter-guide.md explains it. You write `write`, and `read` too from level L2 on.
 */
import { createCipheriv, createDecipheriv, createHash } from 'node:crypto';
import { appendFileSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { keysIn } from './key-entries.ts';

/** What an entry holds, whatever its layout. */
export interface Content {
  /** By this a leader finds the caller of a proposal. */
  readonly id: bigint;
  /** As your state machine gets it. */
  readonly payload: Uint8Array;
  /** How the payload is encrypted in the log; null: it is plaintext there. */
  readonly sealed: { readonly keyId: number; readonly key: Uint8Array; readonly nonce: Uint8Array } | null;
}

/** The keys that the log has brought so far under an id. Nearly always there is one. */
export type KeysOf = (id: number) => readonly Uint8Array[];

export interface OwnFormat {
  /** The data of a log entry of yours, as your leader would have made it at this index. */
  write(index: bigint, content: Content): Uint8Array;
  /** What such data hold, null if they are no proposal. Only needed for entries that your node appends as a leader. */
  read?(index: bigint, data: Uint8Array, keysOf: KeysOf): Content | null;
}

const NONCE = 12;
const TAG = 16;
/** Version, flag, key id, nonce. */
const HEAD = 6 + NONCE;

export class Translator {
  readonly #format: OwnFormat;
  readonly #kek: Uint8Array;
  /** The wrapped keys stand in a file too: a process that follows one that ended has not seen the entries. */
  readonly #file: string;
  readonly #keys = new Map<number, Map<string, Uint8Array>>();

  constructor(format: OwnFormat, kek: Uint8Array, dataRoot: string) {
    [this.#format, this.#kek, this.#file] = [format, kek, join(dataRoot, '.keys-of-entries')];
    const exists = statSync(this.#file, { throwIfNoEntry: false }) !== undefined;
    for (const line of exists ? readFileSync(this.#file, 'utf8').split('\n') : []) {
      const [id, wrapped] = line.split(' ');
      if (wrapped !== undefined) this.#learn(Number(id), Buffer.from(wrapped, 'hex'));
    }
  }

  readonly keysOf: KeysOf = (id) => [...this.#keys.get(id)?.values() ?? []];

  /** An entry of cutcheck in the layout of the store. Data that are no proposal stay as they are. */
  toStore(index: bigint, data: Uint8Array): Uint8Array {
    if (data.length < 9 || data[0] !== 0x01) return data;
    const bytes = Buffer.from(data);
    const content = { id: bytes.readBigUInt64BE(1), ...this.#opened(bytes.subarray(9)) };
    this.#learnFrom(content.payload);
    return this.#format.write(index, content);
  }

  /** An entry that the store has made, as cutcheck writes it. */
  toSuite(index: bigint, data: Uint8Array): Uint8Array {
    if (data.length === 0) return data;
    if (this.#format.read === undefined) throw new Error('the format has no "read", which entries of a leader need');
    const content = this.#format.read(index, data, this.keysOf);
    if (content === null) return data;
    this.#learnFrom(content.payload);
    const head = Buffer.alloc(9, 0x01);
    head.writeBigUInt64BE(content.id, 1);
    return Buffer.concat([head, content.sealed === null ? content.payload : sealed(content.payload, content.sealed)]);
  }

  /** An envelope that does not open stays as it is, in a plaintext entry: the store cannot open it either. */
  #opened(payload: Buffer): Omit<Content, 'id'> {
    if (payload.length >= HEAD + TAG && payload[0] === 0x01) {
      const keyId = payload.readUInt32BE(2);
      const nonce = payload.subarray(6, HEAD);
      for (const key of this.keysOf(keyId)) {
        const plain = decrypted(key, nonce, payload.subarray(HEAD), additional(keyId));
        if (plain !== null) return { payload: plain, sealed: { keyId, key, nonce } };
      }
    }
    return { payload, sealed: null };
  }

  #learnFrom(payload: Uint8Array): void {
    for (const { id, wrapped } of keysIn(payload)) {
      if (this.#learn(id, wrapped)) appendFileSync(this.#file, `${id} ${Buffer.from(wrapped).toString('hex')}\n`);
    }
  }

  /** True: the key is a new one. */
  #learn(id: number, wrapped: Uint8Array): boolean {
    const key = wrapped.length < NONCE + TAG ? null : decrypted(this.#kek, wrapped.subarray(0, NONCE), wrapped.subarray(NONCE), null);
    const known = this.#keys.get(id) ?? new Map<string, Uint8Array>();
    if (key === null || id === 0 || known.has(key.toString('hex'))) return false;
    this.#keys.set(id, known.set(key.toString('hex'), key));
    return true;
  }
}

const additional = (keyId: number): Buffer => {
  const bytes = Buffer.from([0x52, 0x01, 0, 0, 0, 0]);
  bytes.writeUInt32BE(keyId, 2);
  return bytes;
};

/** The payload in the envelope of cutcheck. A nonce of another length is represented by its digest. */
function sealed(payload: Uint8Array, { keyId, key, nonce }: NonNullable<Content['sealed']>): Buffer {
  const used = nonce.length === NONCE ? nonce : createHash('sha256').update(nonce).digest().subarray(0, NONCE);
  const aad = additional(keyId);
  const cipher = createCipheriv('aes-256-gcm', key, used).setAAD(aad);
  return Buffer.concat([Uint8Array.of(0x01, 0x00), aad.subarray(2), used, cipher.update(payload), cipher.final(), cipher.getAuthTag()]);
}

/** Null: another key, or changed bytes. */
function decrypted(key: Uint8Array, nonce: Uint8Array, body: Uint8Array, aad: Uint8Array | null): Buffer | null {
  const cipher = createDecipheriv('aes-256-gcm', key, nonce, { authTagLength: TAG }).setAuthTag(body.subarray(-TAG));
  if (aad !== null) cipher.setAAD(aad);
  try {
    return Buffer.concat([cipher.update(body.subarray(0, -TAG)), cipher.final()]);
  } catch {
    return null;
  }
}
