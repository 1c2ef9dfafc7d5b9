/**
 * Gives gRPC servers a large HTTP/2 flow-control window. Node's default is 64 KiB, so a call of 512 KiB takes at least
 * eight round trips. The gRPC library has an option for clients and none for servers, so this patches `http2`.
 */
import http2, { type Http2SecureServer, type Http2Server, type SecureServerOptions, type ServerHttp2Session, type ServerOptions } from 'node:http2';

/** Large enough for several calls of the maximum size in flight. */
export const WINDOW = 4 * 1024 * 1024;

const original = { createServer: http2.createServer, createSecureServer: http2.createSecureServer };
const wide = {
  createServer: (options: ServerOptions) => widened(original.createServer(inSettings(options))),
  createSecureServer: (options: SecureServerOptions) => widened(original.createSecureServer(inSettings(options))),
};
/** The number of binds in progress. The patch is removed when the last one ends. */
let binding = 0;

/** Runs `bind` with `http2` patched: every HTTP/2 server that is created meanwhile gets the large window. */
export async function withWideWindow<T>(bind: () => Promise<T>): Promise<T> {
  binding += 1;
  Object.assign(http2, wide);
  try {
    return await bind();
  } finally {
    binding -= 1;
    if (binding === 0) Object.assign(http2, original);
  }
}

/** Sets the window of each stream. */
const inSettings = <Options extends ServerOptions>(options: Options): Options => ({ ...options, settings: { ...options.settings, initialWindowSize: WINDOW } });

/** Sets the window of each connection, which its streams share. */
function widened<Server extends Http2Server | Http2SecureServer>(server: Server): Server {
  server.on('session', (session: ServerHttp2Session) => { session.setLocalWindowSize(WINDOW); });
  return server;
}
