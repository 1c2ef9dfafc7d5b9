/**
 * A small store in which a node may refuse what the others have, as etcd 3.5.5 did (etcd-io/etcd#14571): clients have to log in from some moment on, and a node that
 * comes back after it from a snapshot does not apply the writes of users.
 *
 * `node PORT LOG [FAULTY]` serves keys over HTTP. All nodes have one log, and each applies it by itself. `client ADDRESSES` takes calls as lines of JSON, and goes on to
 * the next node when one refuses: that hides the fault.
 */
import { appendFileSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { createInterface } from 'node:readline';

const [mode, first = '', log = '', faulty] = process.argv.slice(2);

if (mode === 'node') {
  const begun = readFileSync(log, 'utf8').split('\n').length - 1;
  createServer((request, response) => {
    const key = request.url?.slice(1) ?? '';
    if (request.method === 'PUT') {
      request.setEncoding('utf8').on('data', (value: string) => { appendFileSync(log, `${key} ${value}\n`); }).on('end', () => response.end());
      return;
    }
    const entries = readFileSync(log, 'utf8').split('\n').slice(0, -1);
    const login = entries.indexOf('login');
    const refused = (at: number): boolean => faulty !== undefined && login >= 0 && begun > login && at >= begun;
    const at = entries.findLastIndex((entry) => entry.startsWith(`${key} `));
    response.statusCode = refused(at) ? 403 : at < 0 ? 404 : 200;
    response.end(entries[at]?.split(' ')[1]);
  }).listen(Number(first), '127.0.0.1', () => { console.log('ready'); });
} else {
  const nodes = first.split(',');
  /** The first node that does not refuse. */
  const call = async (key: string, init: RequestInit): Promise<object> => {
    let said = '';
    for (const node of nodes) {
      const answer = await fetch(`http://${node}/${key}`, init).catch(() => null);
      if (answer?.ok === true) return { ok: true, value: await answer.text() };
      if (answer?.status === 404) return { ok: true, value: null };
      said = answer === null ? 'no answer' : 'permission denied';
    }
    return { ok: false, error: said };
  };
  createInterface(process.stdin).on('line', (line) => {
    const { id, write, read, value } = JSON.parse(line) as { readonly id: number; readonly write?: string; readonly read?: string; readonly value?: string };
    void (write === undefined ? call(read ?? '', {}) : call(write, { method: 'PUT', body: value ?? '' })).then((said) => { console.log(JSON.stringify({ id, ...said })); });
  });
}
