/**
 * The shell script that runs a TLC worker on another host.
 *
 * Server and worker call each other through Java RMI, so each needs an address that the other can reach. A host name
 * often is none: an alias exists only in ssh's configuration, and a laptop has no DNS entry. Where a name does not
 * resolve, the script takes that end's address from SSH_CONNECTION.
 */
import { shellQuote, shellWords } from '../../../spec/common/text.js';

/** Lines that the script prints on stderr as it goes. */
export const LOGGED_IN = 'cutcheck: logged in';
export const STARTING_JAVA = 'cutcheck: starting Java';

export interface RemoteWorker {
  /** The script reads this many bytes from stdin, and pipes them to `unpack`, which writes them into `$d`. */
  readonly uploadBytes: number;
  readonly unpack: string;
  /** Paths in `$d`. */
  readonly classPath: string;
  /** The worker's host name, and whether the server can resolve it. */
  readonly name: string;
  readonly nameResolves: boolean;
  readonly server: string;
  /** Of Java. */
  readonly options: readonly string[];
  readonly mainClass: string;
}

/** The command line for the remote shell. The worker is killed when stdin closes, as it does with the connection. */
export function remoteCommand(worker: RemoteWorker): string {
  const { uploadBytes, unpack, classPath, name, nameResolves, server, options, mainClass } = worker;
  const script = [
    `echo ${LOGGED_IN} >&2`,
    'd=$(mktemp -d) || exit',
    'trap "rm -rf \\"$d\\"" EXIT',
    `head -c ${uploadBytes} | ${unpack} || exit`,
    `own=${shellQuote(name)} server=${shellQuote(server)} hosts=`,
    // Its fields are the client's address and port, then this host's. Another remote shell may pass on our own value.
    `[ "$SSH_CONNECTION" = ${shellQuote(process.env['SSH_CONNECTION'] ?? '')} ] || set -- $SSH_CONNECTION`,
    `if [ $# = 4 ]; then ${[
      ...nameResolves ? [] : ['own=$3'],
      'address=$(getent ahosts "$server" 2>/dev/null | head -n 1)',
      'case $address in ""|127.*|::1*) address=$1;; esac',
      // The server sends its name to every worker, so Java gets a hosts file that resolves it.
      '{ echo "${address%% *} $server"; echo "127.0.0.1 localhost $(uname -n)"; } > "$d/hosts"',
      'hosts=-Djdk.net.hosts.file=$d/hosts',
    ].join('; ')}; fi`,
    `echo ${STARTING_JAVA} >&2`,
    // A background job gets /dev/null as its stdin.
    'exec 3<&0',
    `java \${hosts:+"$hosts"} "-Djava.rmi.server.hostname=$own" "-Djava.io.tmpdir=$d" ${shellWords(options)} `
      + `-cp "${classPath}" ${mainClass} "$server" & worker=$!`,
    '{ trap "" HUP TERM; read -r closed <&3; kill -9 $worker; rm -rf "$d"; } >/dev/null 2>&1 & watchdog=$!',
    'wait $worker',
    'code=$?',
    'kill -9 $watchdog',
    'exit $code',
  ];
  // The login shell need not be a POSIX shell.
  return `exec sh -c ${shellQuote(script.join('; '))}`;
}
