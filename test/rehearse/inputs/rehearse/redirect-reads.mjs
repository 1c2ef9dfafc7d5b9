// The reads at the end of redirect.json, with as many keys as a fast machine writes. The leader answers, and the others say 307.
// An answer takes about 1 ms on a simulated clock, so the load of the machine plays no part. Usage: node redirect-reads.mjs BUILT_CLONE
import { syncBuiltinESMExports } from 'node:module';
import { resolve } from 'node:path';
import timers from 'node:timers/promises';

let now = 0;
const waiting = [];
performance.now = () => now;
const after = timers.setTimeout = (ms, value) => new Promise((done) => waiting.push({ at: now + ms, done: () => done(value) }));
syncBuiltinESMExports();
globalThis.fetch = (url) => after(0.5 + Math.random(), { ...url === 'n1' ? { status: 200, ok: true } : { status: 307, ok: false }, text: async () => 'v' });
const [{ urlClient }, { readAll }] = await Promise.all(['clients/url-client', 'checks/old-keys'].map((name) => import(resolve(process.argv[2], `dist/conformance/rehearse/${name}.js`))));

for (const nodes of [3, 5]) for (const keys of [1000, 2000, 3000, 5000]) {
  const cluster = { file: { client: 'http://{address}/{key}' }, members: Array.from({ length: nodes }, (_, at) => ({ id: `n${at + 1}` })), fill: (_url, { id }) => id };
  const read = readAll(urlClient(cluster, () => {}), new Map(Array.from({ length: keys }, (_, at) => [`o${at}`, 'v'])));
  while (waiting.length > 0) {
    const next = waiting.sort((one, other) => one.at - other.at).shift();
    now = next.at;
    next.done();
    await timers.setImmediate();
  }
  console.log(`${nodes} nodes, ${keys} keys: ${(await read).lost.length} could not be read`);
}
