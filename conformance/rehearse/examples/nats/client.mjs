// A key-value bucket in NATS JetStream: a stream that keeps the last message of each key.
// Usage: client.mjs ADDRESSES             takes calls as lines of JSON (conformance/rehearse/README.md)
//        client.mjs ADDRESSES create      makes the bucket
//        client.mjs ADDRESSES healthy     exits with 0 when all replicas are there and have caught up
//        client.mjs ADDRESSES leader      prints the name of the node that leads the bucket
//        client.mjs ADDRESSES lead NAME   hands the leadership on until this node has it
import { createInterface } from 'node:readline';
import { setTimeout as after } from 'node:timers/promises';
import { Connection } from './connection.mjs';

const [addresses = '', command, argument] = process.argv.slice(2);
const nodes = addresses.split(',').map((address) => new Connection(address));
/** With DIRECT=1 any replica answers reads. This is what most clients of NATS do, and a read may be stale then. */
const direct = process.env.DIRECT === '1';

/** Asks the first node that can be reached. A request that was sent is not repeated. */
async function ask(subject, body) {
  for (const node of nodes) {
    try {
      return await node.request(subject, body);
    } catch (error) {
      if (error.code !== 'ECONNREFUSED') throw error;
    }
  }
  throw new Error('no node can be reached');
}

async function api(name, body = {}) {
  const { headers, text } = await ask(`$JS.API.${name}`, JSON.stringify(body));
  if (headers.includes(' 503')) throw new Error('nobody answers such requests now');
  const said = JSON.parse(text);
  if (said.error !== undefined) throw Object.assign(new Error(said.error.description), { code: said.error.err_code });
  return said;
}

const create = () => api('STREAM.CREATE.KV_cut', {
  name: 'KV_cut', subjects: ['$KV.cut.>'], num_replicas: nodes.length, storage: 'file', max_msgs_per_subject: 1, discard: 'new', allow_rollup_hdrs: true, allow_direct: direct,
});

async function put(key, value) {
  const { headers, text } = await ask(`$KV.cut.${key}`, value);
  if (headers.includes(' 503')) throw new Error('nobody takes writes now');
  const { error } = JSON.parse(text);
  if (error !== undefined) throw new Error(error.description);
}

const NO_MESSAGE = 10_037;

async function get(key) {
  const wanted = { last_by_subj: `$KV.cut.${key}` };
  if (direct) {
    const { headers, text } = await ask('$JS.API.DIRECT.GET.KV_cut', JSON.stringify(wanted));
    if (headers.startsWith('NATS/1.0 404 Message')) return null;
    if (/^NATS\/1.0 \d/.test(headers)) throw new Error(headers.trim());
    return text;
  }
  try {
    return Buffer.from((await api('STREAM.MSG.GET.KV_cut', wanted)).message.data ?? '', 'base64').toString();
  } catch (error) {
    // "Stream not found" has status 404 too, and says nothing of the key.
    if (error.code === NO_MESSAGE) return null;
    throw error;
  }
}

const cluster = async () => (await api('STREAM.INFO.KV_cut')).cluster;
const leader = async () => (await cluster()).leader ?? null;

async function lead(name) {
  for (let tries = 0; tries < 20 && await leader() !== name; tries += 1) {
    await api('STREAM.LEADER.STEPDOWN.KV_cut', { placement: { preferred: name } }).catch(() => api('STREAM.LEADER.STEPDOWN.KV_cut'));
    do await after(100); while (await leader().catch(() => null) === null);
  }
}

async function healthy() {
  const { leader: first, replicas = [] } = await cluster();
  if (!first || replicas.length + 1 < nodes.length || replicas.some(({ current, offline, lag = 0 }) => !current || offline || lag > 0)) throw new Error('not all replicas have caught up');
}

/** The line for cutcheck. What this program does not do, the cluster file does. */
async function answer({ write, value, read, leader: who, lead: next }) {
  if (write !== undefined) return void await put(write, value);
  if (read !== undefined) return { value: await get(read) };
  if (who === true) return { value: await leader() };
  if (next !== undefined) return void await lead(next);
  return { ok: false, unsupported: true };
}

if (command === undefined) {
  for await (const line of createInterface({ input: process.stdin })) {
    const { id, ...asked } = JSON.parse(line);
    // Many calls are under way at a time: nobody waits here.
    void answer(asked).catch((error) => ({ ok: false, error: error.message })).then((said) => console.log(JSON.stringify({ id, ok: true, ...said })));
  }
} else {
  const said = await { create, healthy, leader, lead }[command](argument);
  if (typeof said === 'string') console.log(said);
}
process.exit();
