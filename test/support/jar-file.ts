import { crc32 } from '@node-rs/crc32';

/** A jar with these files, uncompressed. The tests need only a Java runtime, which has no `jar` command. */
export function jarOf(files: Readonly<Record<string, string>>): Buffer {
  let [entries, directory] = [Buffer.alloc(0), Buffer.alloc(0)];
  for (const [name, text] of Object.entries(files)) {
    const [file, content] = [Buffer.from(name), Buffer.from(text)];
    const about = Buffer.alloc(26);
    about.writeUInt16LE(20);
    about.writeUInt32LE(crc32(content), 10);
    about.writeUInt32LE(content.length, 14);
    about.writeUInt32LE(content.length, 18);
    about.writeUInt16LE(file.length, 22);
    const place = Buffer.alloc(14);
    place.writeUInt32LE(entries.length, 10);
    entries = Buffer.concat([entries, Buffer.from('PK\x03\x04'), about, file, content]);
    directory = Buffer.concat([directory, Buffer.from('PK\x01\x02\x14\x00'), about, place, file]);
  }
  const end = Buffer.alloc(18);
  end.writeUInt16LE(Object.keys(files).length, 4);
  end.writeUInt16LE(Object.keys(files).length, 6);
  end.writeUInt32LE(directory.length, 8);
  end.writeUInt32LE(entries.length, 12);
  return Buffer.concat([entries, directory, Buffer.from('PK\x05\x06'), end]);
}
