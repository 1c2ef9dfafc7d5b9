// Calls etcd by its JSON interface: with TLS, or in plaintext where a node has none yet.
// Usage: client.mjs CA ADDRESSES             takes calls as lines of JSON (conformance/rehearse/README.md)
//        client.mjs CA ADDRESSES healthy     exits with 0 when these nodes know a leader, and none lags
//        client.mjs CA ADDRESSES leader      prints the name of the node that leads
//        client.mjs CA ADDRESSES lead NAME   hands the leadership over
import { readFileSync } from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import { createInterface } from 'node:readline';

const [authority, addresses = '', command, argument] = process.argv.slice(2);
const ca = readFileSync(authority);
const nodes = addresses.split(',');
let turn = 0;

const post = (protocol, url, body) => new Promise((resolve, reject) => {
  const request = protocol.request(url, { method: 'POST', ca, timeout: 3_000 }, async (answer) => {
    try {
      resolve({ status: answer.statusCode, text: (await answer.setEncoding('utf8').toArray()).join('') });
    } catch (error) {
      reject(error);
    }
  });
  request.once('timeout', () => request.destroy(new Error('no answer in time'))).once('error', reject).end(JSON.stringify(body));
});

/** Then nothing was sent yet. */
const noHandshake = ({ code, message }) => code === 'EPROTO' || /before secure TLS connection/.test(message);

/** One call to one node. It is never repeated: nobody could tell then which of the two was stored. */
async function call(path, body, node = nodes[turn++ % nodes.length]) {
  const { status, text: said } = await post(https, `https://${node}/v3/${path}`, body).catch((error) => {
    if (noHandshake(error)) return post(http, `http://${node}/v3/${path}`, body);
    throw error;
  });
  if (status === 200) return JSON.parse(said);
  let why;
  try {
    // Since 3.6 there is no "error" any more.
    why = JSON.parse(said).message ?? JSON.parse(said).error;
  } catch { /* It is no JSON. */ }
  throw new Error(why ?? `status ${status}: ${said.trim().slice(0, 200)}`);
}

/** Asks one node after the other. */
async function first(path, body) {
  let why;
  for (const node of nodes) {
    try {
      return await call(path, body, node);
    } catch (error) {
      why = error;
    }
  }
  throw why;
}

const base64 = (text) => Buffer.from(text).toString('base64');
const text = (bytes) => Buffer.from(bytes, 'base64').toString();

const put = (key, value) => call('kv/put', { key: base64(key), value: base64(value) });
const get = async (key) => {
  const { kvs: [found] = [] } = await call('kv/range', { key: base64(key) });
  return found === undefined ? null : text(found.value ?? '');
};

async function members() {
  const [{ leader }, { members: all }] = [await first('maintenance/status', {}), await first('cluster/member/list', {})];
  return all.map(({ ID, name, clientURLs: [url = ''] = [] }) => ({ id: ID, name, node: url.replace(/^https?:\/\//, ''), leads: ID === leader }));
}

const leader = async () => (await members()).find(({ leads }) => leads);

async function lead(name) {
  const target = (await members()).find((member) => member.name === name);
  // Only the leader can hand it over.
  await call('maintenance/transfer-leadership', { targetID: target?.id }, (await leader())?.node);
}

/** A node may lack the entries that are under way. */
const UNDER_WAY = 100;

async function healthy() {
  const all = await Promise.all(nodes.map((node) => call('maintenance/status', {}, node)));
  const applied = all.map(({ raftAppliedIndex }) => Number(raftAppliedIndex));
  if (all.some(({ leader: id = '0' }) => id === '0') || Math.max(...applied) - Math.min(...applied) > UNDER_WAY) throw new Error('not all nodes have caught up');
}

/** The line for cutcheck. What this program does not do, the cluster file does. */
async function answer({ write, value, read, leader: who, lead: next }) {
  if (write !== undefined) return void await put(write, value);
  if (read !== undefined) return { value: await get(read) };
  if (who === true) return { value: (await leader())?.name ?? null };
  if (next !== undefined) return void await lead(next);
  return { ok: false, unsupported: true };
}

if (command === 'healthy') await healthy();
else if (command === 'leader') console.log((await leader())?.name ?? '');
else if (command === 'lead') await lead(argument);
else {
  for await (const line of createInterface({ input: process.stdin })) {
    const { id, ...asked } = JSON.parse(line);
    // Many calls are under way at a time: nobody waits here.
    void answer(asked).catch((error) => ({ ok: false, error: error.message })).then((said) => console.log(JSON.stringify({ id, ok: true, ...said })));
  }
}
