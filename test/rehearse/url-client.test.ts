/** Clients of a rehearsal by URL: what HTTP and the Redis protocol answer, in pieces too, and what they do when a node gives no answer. */
import { createServer as httpServer, type Server as HttpServer } from 'node:http';
import { createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import test, { type ExecutionContext } from 'ava';
import type { Cluster } from '../../conformance/rehearse/cluster/cluster.js';
import { patient, waited } from '../../conformance/rehearse/cluster/patience.js';
import { urlClient } from '../../conformance/rehearse/clients/url-client.js';

/** A port of this machine that the server has. It is closed after the test. */
const listening = async (t: ExecutionContext, server: Server | HttpServer): Promise<number> => {
  await new Promise<void>((resolve) => { server.listen(0, '127.0.0.1', resolve); });
  t.teardown(() => { server.close(); });
  return (server.address() as AddressInfo).port;
};

/** What a client needs of a cluster: the URL, with the address of each node in turn. */
function clientOf(client: string, ports: readonly number[]): NonNullable<ReturnType<typeof urlClient>> {
  const cluster = { file: { client }, members: ports, fill: (text: string, port: number, { key = '' }: Record<string, string>) => text.replace('{address}', `127.0.0.1:${port}`).replace('{key}', key) };
  const found = urlClient(cluster as unknown as Cluster, () => {});
  if (found === null) throw new Error(`${client} is no URL`);
  return found;
}

/** Answers whole commands, a few bytes at a time. */
const redisServer = (answer: (words: readonly string[]) => string): Server => createServer((socket: Socket) => {
  let text = '';
  socket.setEncoding('utf8').on('error', () => {}).on('data', (more: string) => {
    text += more;
    const lines = text.split('\r\n');
    if (lines.length < 2 + 2 * Number(lines[0]?.slice(1))) return;
    const reply = answer(lines.filter((_, at) => at > 0 && at % 2 === 0));
    const writeFrom = (at: number): void => {
      socket.write(reply.slice(at, at + 3));
      if (at + 3 < reply.length) setTimeout(writeFrom, 1, at + 3);
    };
    writeFrom(0);
  });
});

test('HTTP: PUT and GET, 404 for no value, and no redirection is followed', async (t) => {
  const values = new Map<string, string>();
  const followed: string[] = [];
  const elsewhere = await listening(t, httpServer(({ url = '' }, response) => { followed.push(url); response.end('stray'); }));
  const port = await listening(t, httpServer((request, response) => {
    const { url = '', method } = request;
    if (url.endsWith('/moved')) return response.writeHead(307, { location: `http://127.0.0.1:${elsewhere}/` }).end();
    if (url.endsWith('/sick')) return response.writeHead(500).end('stray');
    if (method === 'GET') return values.has(url) ? response.end(`${values.get(url)}\n`) : response.writeHead(404).end('no such key');
    request.setEncoding('utf8').on('data', (value: string) => { values.set(url, value); }).on('end', () => { response.writeHead(204).end(); });
  }));
  const client = clientOf('http://{address}/v/{key}', [port]);
  t.deepEqual([await client.read('a/b'), await client.write('a/b', 'x1'), await client.read('a/b')], [null, true, 'x1']);
  t.deepEqual([...values], [['/v/a%2Fb', 'x1']]);
  t.deepEqual([await client.write('moved', 'x'), await client.read('moved'), await client.write('sick', 'x'), await client.read('sick')], [false, undefined, false, undefined]);
  t.deepEqual(followed, []);
});

test('HTTP: an error comes with the beginning of its body, and 202 acknowledges nothing', async (t) => {
  const port = await listening(t, httpServer(({ method }, response) => { response.writeHead(method === 'PUT' ? 202 : 500).end('no\nleader'); }));
  const said: string[] = [];
  const client = urlClient({ file: { client: 'http://' }, members: [{}], fill: () => `http://127.0.0.1:${port}/` } as unknown as Cluster, (what) => said.push(what));
  t.deepEqual([await client?.write('k', 'v'), await client?.read('k'), said], [false, undefined, ['status 202: no leader', 'status 500: no leader']]);
});

test('Redis: SET and GET, also in pieces; an error is no answer', async (t) => {
  const values = new Map<string, string>();
  const port = await listening(t, redisServer(([does, key = '', value = '']) => {
    if (key === 'moved') return '-MOVED 1 127.0.0.1:1\r\n';
    if (key === 'not stored') return '$-1\r\n';
    if (does === 'SET') return values.set(key, value) && '+OK\r\n';
    const found = values.get(key);
    return found === undefined ? '$-1\r\n' : `$${Buffer.byteLength(found)}\r\n${found}\r\n`;
  }));
  const client = clientOf('redis://{address}', [port]);
  t.deepEqual([await client.read('a'), await client.write('a', 'söme\nvalue'), await client.read('a')], [null, true, 'söme\nvalue']);
  t.deepEqual([await client.write('moved', 'x'), await client.read('moved')], [false, undefined]);
  t.false(await client.write('not stored', 'x'));
});

test('a node that hangs up costs one call, and the next call goes to the next node', async (t) => {
  let asked = 0;
  const dead = await listening(t, createServer((socket) => { asked += 1; socket.destroy(); }));
  const alive = await listening(t, redisServer(() => '+OK\r\n'));
  const client = clientOf('redis://{address}', [dead, alive]);
  t.deepEqual([await client.write('a', '1'), await client.write('a', '2'), await client.write('a', '3')], [false, true, true]);
  t.is(asked, 1);
});

test('time limits are whole numbers at any load, as fetch wants them', (t) => {
  t.deepEqual([0.2, 1, 1.0371, 9.3].map((load) => patient(3_000, load)), [3_000, 3_000, 3_112, 12_000]);
  t.notThrows(() => AbortSignal.timeout(patient(3_000, 1.0371)));
});

test('a container that has used up its share of the processors is busy, whatever else the machine does', (t) => {
  const stat = (periods: number, throttled: number): string => `usage_usec 1\nnr_periods ${periods}\nnr_throttled ${throttled}\nthrottled_usec 1\n`;
  t.is(waited(stat(100, 90), stat(200, 140)), 0.5);
  t.is(waited('', ''), 0);
});

test('reads go to all nodes in turn, and one without an answer is passed over for a while', async (t) => {
  const asked: number[] = [];
  const ports = await Promise.all([0, 1, 2].map((at) => listening(t, redisServer(() => { asked.push(at); return at === 1 ? '-ERR not the leader\r\n' : '$1\r\nv\r\n'; }))));
  const client = clientOf('redis://{address}', ports);
  const values: (string | null | undefined)[] = [];
  for (let read = 0; read < 12; read += 1) values.push(await client.read('k'));
  t.is(values.filter((value) => value === undefined).length, 1);
  t.deepEqual([0, 1, 2].map((at) => asked.filter((one) => one === at).length > 0), [true, true, true]);
  t.true(asked.filter((at) => at === 0).length >= 4 && asked.filter((at) => at === 2).length >= 4, asked.join());
});
