/** A relay passes what it is given, late or not at all where it is told so. */
import { connect, createServer } from 'node:net';
import { setTimeout as after } from 'node:timers/promises';
import test from 'ava';
import { freePorts } from '../../../src/server/free-ports.js';
import { Relay } from '../../../src/server/relay.js';

test('bytes pass both ways, wait while the way is cut, and come late where it is long', async (t) => {
  const echo = createServer((socket) => { socket.pipe(socket); });
  await new Promise<void>((resolve) => { echo.listen(0, '127.0.0.1', resolve); });
  const bound = echo.address();
  const relay = await Relay.start({ host: '127.0.0.1', port: typeof bound === 'object' && bound !== null ? bound.port : 0 });
  const socket = connect(relay.address.port, relay.address.host);
  let came = '';
  socket.on('data', (some: Buffer) => { came += some.toString(); });
  const until = async (text: string): Promise<void> => { while (came !== text) await after(5); };
  socket.write('one');
  await until('one');

  relay.cut();
  socket.write(' two');
  await after(100);
  t.is(came, 'one');
  relay.mend();
  await until('one two');

  relay.delayMs = 100;
  const sent = performance.now();
  socket.write(' three');
  await until('one two three');
  t.true(performance.now() - sent >= 190);

  const closed = new Promise((resolve) => { socket.on('close', resolve); });
  relay.close();
  await closed;
  echo.close();
});

test('what is under way arrives, though its sender has died', async (t) => {
  let came = '';
  const ended = new Promise<void>((resolve) => {
    const server = createServer((socket) => { socket.on('data', (some: Buffer) => { came += some.toString(); }).on('error', () => {}).on('close', () => { server.close(() => resolve()); }); });
    server.listen(0, '127.0.0.1', () => {
      const bound = server.address();
      void Relay.start({ host: '127.0.0.1', port: typeof bound === 'object' && bound !== null ? bound.port : 0 }).then((relay) => {
        relay.delayMs = 100;
        const socket = connect(relay.address.port, relay.address.host);
        socket.write('the last words', () => { setTimeout(() => { socket.resetAndDestroy(); }, 30); });
        void ended.then(() => relay.close());
      });
    });
  });
  await ended;
  t.is(came, 'the last words');
});

test('who has ended its side still gets an answer, from either end', async (t) => {
  // The server ends its side at once, and keeps what comes.
  let came = '';
  const server = createServer({ allowHalfOpen: true }, (socket) => { socket.on('data', (some: Buffer) => { came += some.toString(); }).on('end', () => socket.destroy()).end('over'); });
  await new Promise<void>((resolve) => { server.listen(0, '127.0.0.1', resolve); });
  const bound = server.address();
  const relay = await Relay.start({ host: '127.0.0.1', port: typeof bound === 'object' && bound !== null ? bound.port : 0 });
  const socket = connect({ ...relay.address, allowHalfOpen: true });
  socket.resume();
  await new Promise((resolve) => { socket.once('end', resolve); });
  socket.end('the answer to that');
  await new Promise((resolve) => { socket.once('close', resolve); });
  for (let waits = 0; waits < 100 && came === ''; waits += 1) await after(10);
  t.is(came, 'the answer to that');
  relay.close();
  server.close();
});

test('a caller that comes before the other side listens is kept for a while, where somebody will listen soon', async (t) => {
  const server = createServer((socket) => { socket.end('here'); });
  const [port = 0] = await freePorts(1);
  const relay = await Relay.start({ host: '127.0.0.1', port });
  const said = (): Promise<string> => new Promise((resolve) => {
    let came = '';
    connect(relay.address.port, relay.address.host).on('data', (some: Buffer) => { came += some.toString(); }).on('error', () => {}).on('close', () => resolve(came));
  });
  t.is(await said(), '');
  relay.listensSoon = () => true;
  const early = said();
  await after(200);
  await new Promise<void>((resolve) => { server.listen(port, '127.0.0.1', resolve); });
  t.is(await early, 'here');
  server.close();
  relay.close();
});
