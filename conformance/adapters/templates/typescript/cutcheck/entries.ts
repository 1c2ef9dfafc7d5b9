/**
 * Translates log entries between cutcheck's layout and the store's own, as docs/adapter-guide.md explains. You
 * implement `OwnFormat.write`, and from level L2 on also `read`.
 */
import { createCipheriv, createDecipheriv, createHash } from 'node:crypto';
import { appendFileSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { keysIn } from './key-entries.ts';

/** What an entry holds, whatever its layout. */
export interface Content {
  /** The proposal id, by which a leader finds the waiting caller. */
  readonly id: bigint;
  /** The decrypted payload, as your state machine gets it. */
  readonly payload: Uint8Array;
  /** How the log encrypts the payload; null for a plaintext entry. */
  readonly sealed: { readonly keyId: number; readonly key: Uint8Array; readonly nonce: Uint8Array } | null;
}

/** Returns the data keys that the log has introduced under an id. An id nearly always has one key. */
export type KeysOf = (id: number) => readonly Uint8Array[];

export interface OwnFormat {
  /** Encodes content in your layout, as your leader would have done at this index. */
  write(index: bigint, content: Content): Uint8Array;
  /** Decodes an entry that your node appends as leader. Returns null if the data are not a proposal. */
  read?(index: bigint, data: Uint8Array, keysOf: KeysOf): Content | null;
}

const NONCE_LENGTH = 12;
const TAG_LENGTH = 16;
/** The length of an envelope's header: version, flag, key id and nonce. */
const HEADER_LENGTH = 6 + NONCE_LENGTH;

export class Translator {
  readonly #format: OwnFormat;
  readonly #kek: Uint8Array;
  /** Persists the wrapped keys, since a process that restarts after a crash has not seen the key entries. */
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

  /** Translates an entry of cutcheck into the store's layout. Data that are not a proposal stay as they are. */
  toStore(index: bigint, data: Uint8Array): Uint8Array {
    if (data.length < 9 || data[0] !== 0x01) return data;
    const bytes = Buffer.from(data);
    const content = { id: bytes.readBigUInt64BE(1), ...this.#decrypt(bytes.subarray(9)) };
    this.#learnFrom(content.payload);
    return this.#format.write(index, content);
  }

  /** Translates an entry that the store has proposed into cutcheck's layout. */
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

  /** Decrypts an envelope. If no known key fits, the bytes count as plaintext: the store cannot decrypt them either. */
  #decrypt(payload: Buffer): Omit<Content, 'id'> {
    if (payload.length >= HEADER_LENGTH + TAG_LENGTH && payload[0] === 0x01) {
      const keyId = payload.readUInt32BE(2);
      const nonce = payload.subarray(6, HEADER_LENGTH);
      for (const key of this.keysOf(keyId)) {
        const plain = decrypt(key, nonce, payload.subarray(HEADER_LENGTH), aadOf(keyId));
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

  /** Unwraps and remembers a key. Returns whether it was new. */
  #learn(id: number, wrapped: Uint8Array): boolean {
    const key = wrapped.length < NONCE_LENGTH + TAG_LENGTH ? null : decrypt(this.#kek, wrapped.subarray(0, NONCE_LENGTH), wrapped.subarray(NONCE_LENGTH), null);
    const known = this.#keys.get(id) ?? new Map<string, Uint8Array>();
    if (key === null || id === 0 || known.has(key.toString('hex'))) return false;
    this.#keys.set(id, known.set(key.toString('hex'), key));
    return true;
  }
}

const aadOf = (keyId: number): Buffer => {
  const bytes = Buffer.from([0x52, 0x01, 0, 0, 0, 0]);
  bytes.writeUInt32BE(keyId, 2);
  return bytes;
};

/**
 * Encrypts a payload into cutcheck's envelope. A nonce that does not have 12 bytes is replaced by its truncated
 * SHA-256.
 */
function sealed(payload: Uint8Array, { keyId, key, nonce }: NonNullable<Content['sealed']>): Buffer {
  const used = nonce.length === NONCE_LENGTH ? nonce : createHash('sha256').update(nonce).digest().subarray(0, NONCE_LENGTH);
  const aad = aadOf(keyId);
  const cipher = createCipheriv('aes-256-gcm', key, used).setAAD(aad);
  return Buffer.concat([Uint8Array.of(0x01, 0x00), aad.subarray(2), used, cipher.update(payload), cipher.final(), cipher.getAuthTag()]);
}

/** Decrypts with AES-256-GCM. Returns null if authentication fails. */
function decrypt(key: Uint8Array, nonce: Uint8Array, body: Uint8Array, aad: Uint8Array | null): Buffer | null {
  const cipher = createDecipheriv('aes-256-gcm', key, nonce, { authTagLength: TAG_LENGTH }).setAuthTag(body.subarray(-TAG_LENGTH));
  if (aad !== null) cipher.setAAD(aad);
  try {
    return Buffer.concat([cipher.update(body.subarray(0, -TAG_LENGTH)), cipher.final()]);
  } catch {
    return null;
  }
}
