/** Reads a file of a LevelDB store through one fixed buffer, so that memory does not grow with the size of the file. */
import { open, type FileHandle } from 'node:fs/promises';
import { join } from 'node:path';
import { crc32c } from '@node-rs/crc32';
import { DamagedStore } from './store.js';

const WINDOW = 1 << 20;

/** The error codes that mean lost data, and how a `DamagedStore` describes them. */
const LOST = { ENOENT: 'no file', EIO: 'an error of the disk' } as const;

/**
 * An open file. It is fastest when read sequentially.
 *
 * @clause base/start
 */
export class LevelFile {
  readonly size: number;
  readonly #handle: FileHandle;
  readonly #buffer = Buffer.allocUnsafe(WINDOW);
  /** The range of file offsets that the buffer holds. */
  #from = 0;
  #to = 0;

  private constructor(handle: FileHandle, size: number) {
    this.#handle = handle;
    this.size = size;
  }

  /** Opens a file, passes it to `use`, and closes it. @throws DamagedStore for ENOENT and EIO; other system errors */
  static async read<T>(store: string, name: string, use: (file: LevelFile) => Promise<T>): Promise<T> {
    try {
      const handle = await open(join(store, name));
      try {
        return await use(new LevelFile(handle, (await handle.stat()).size));
      } finally {
        await handle.close();
      }
    } catch (error) {
      const code = error instanceof Error && 'code' in error ? error.code : null;
      throw code === 'ENOENT' || code === 'EIO' ? new DamagedStore({ file: name, got: LOST[code] }) : error;
    }
  }

  /** Returns up to 1 MiB, and less than `length` only at the end of the file. The next call overwrites the result. */
  async bytes(at: number, length: number): Promise<Buffer> {
    if (at < this.#from || at + length > this.#to) {
      [this.#from, this.#to] = [at, at];
      while (this.#to < at + length) {
        const { bytesRead } = await this.#handle.read(this.#buffer, this.#to - at, WINDOW - (this.#to - at), this.#to);
        if (bytesRead === 0) break;
        this.#to += bytesRead;
      }
    }
    return this.#buffer.subarray(at - this.#from, Math.min(at + length, this.#to) - this.#from);
  }

  /** Returns a copy of a range of any length. */
  async copy(at: number, length: number): Promise<Buffer> {
    const parts: Buffer[] = [];
    for (let done = 0; done < length; done += WINDOW) parts.push(Buffer.from(await this.bytes(at + done, Math.min(WINDOW, length - done))));
    return Buffer.concat(parts);
  }

  /** Returns the CRC-32C of a range of any length. */
  async checksum(at: number, length: number): Promise<number> {
    let sum = 0;
    for (let done = 0; done < length; done += WINDOW) sum = crc32c(await this.bytes(at + done, Math.min(WINDOW, length - done)), sum);
    return sum;
  }
}
