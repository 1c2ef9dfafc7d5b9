/** The connection to a node: checks its certificate, and explains why a connection fails. */
import { isIP } from 'node:net';
import { checkServerIdentity, connect } from 'node:tls';
import { credentials, type ChannelCredentials, type ClientOptions } from '@grpc/grpc-js';
import type { Address } from './listen.js';
import type { TlsMaterial } from './server.js';

/** A placeholder for the TLS server name (SNI), which must not be an IP address. */
const NO_NAME = 'address.invalid';
const LONGEST_ANSWER_MS = 5_000;

/**
 * Keepalive pings, which detect a dead server while a call waits. Only this project's nodes accept so many: a Go server
 * closes the connection after more than one ping in five minutes.
 */
const PINGS = { 'grpc.keepalive_time_ms': 5_000, 'grpc.keepalive_timeout_ms': 20_000 } as const;

/** The credentials and options for an address. @param pings true if the server is a node of this project */
export function connectionTo({ host, name = host }: Address, tls: TlsMaterial | null, pings = false): readonly [ChannelCredentials, ClientOptions] {
  const options = {
    // Proxies in the environment variables are for the web, not for nodes.
    'grpc.enable_http_proxy': 0,
    // A starting node answers in a moment, perhaps at another IP address.
    'grpc.initial_reconnect_backoff_ms': 100, 'grpc.max_reconnect_backoff_ms': 500,
    'grpc.dns_min_time_between_resolutions_ms': 500, 'grpc.service_config_disable_resolution': 1,
    // Every new client opens its own connection.
    'grpc.use_local_subchannel_pool': 1,
    ...pings && PINGS,
  };
  if (tls === null) return [credentials.createInsecure(), options];
  const checked = { checkServerIdentity: (_sent: string, certificate: Parameters<typeof checkServerIdentity>[1]) => checkServerIdentity(name, certificate) };
  return [credentials.createSsl(tls.authority, tls.key, tls.certificate, checked), { ...options, 'grpc.ssl_target_name_override': isIP(name) === 0 ? name : NO_NAME }];
}

/** The transport errors that a retry cannot fix, each with its explanation. */
const REASONS: readonly (readonly [said: RegExp, means: (name: string) => string])[] = [
  [/ERR_TLS_CERT_ALTNAME_INVALID/, (name) => `its certificate is not for ${name}`],
  [/certificate has expired/, () => 'its certificate has expired'],
  [/certificate is not yet valid/, () => 'its certificate is not valid yet'],
  [/alert certificate required/, () => 'it requires a certificate of this side'],
  [/SSL alert/, () => 'it does not accept the certificate of this side'],
  [/self-signed certificate|unable to (?:verify|get)\b.* certificate/, () => 'its certificate was not signed by the authority in --tls-ca'],
  [/wrong version number|packet length too long/, () => 'it does not use TLS, and this side does'],
];

/** The error of the transport when the server closes an open connection. */
const ENDED = /Failed to connect/;

/** Explains a failed connection. Returns null if a retry may succeed. @param said the transport's error message */
export async function whyFailed(address: Address, tls: boolean, said: string): Promise<string | null> {
  const known = REASONS.find(([pattern]) => pattern.test(said));
  if (known !== undefined) return known[1](address.name ?? address.host);
  if (!ENDED.test(said)) return null;
  if (tls) return 'it does not accept the certificate of this side';
  return await speaksTls(address) ? 'it requires TLS: use --tls-cert, --tls-key and --tls-ca' : null;
}

const speaksTls = ({ host, port }: Address): Promise<boolean> => new Promise((resolve) => {
  const socket = connect({ host, port, rejectUnauthorized: false, timeout: LONGEST_ANSWER_MS }, () => end(true));
  const end = (does: boolean): void => {
    resolve(does);
    socket.destroy();
  };
  socket.on('error', () => end(false)).on('timeout', () => end(false));
});
