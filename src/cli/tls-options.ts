/** The TLS flags of the commands that connect to a server. They match those of `load`. */
import { readFileSync } from 'node:fs';
import type { Command } from 'commander';
import { textOfBytes } from '../config/index.js';
import { tlsOf } from './load/options/tls-of.js';
import { Dialer } from './shared/dialer.js';

export interface TlsFlags {
  readonly cacert?: string;
  readonly cert?: string;
  readonly key?: string;
  readonly sni?: string;
  readonly insecure?: true;
}

export function addTlsOptions(command: Command): Command {
  return command
    .option('--cacert <file>', 'TLS: CA certificates to verify the server with (PEM)')
    .option('--cert <file>', 'TLS: client certificate (PEM)')
    .option('--key <file>', 'TLS: client key (PEM)')
    .option('--sni <name>', 'TLS: server name, if it differs from the host')
    .option('--insecure', 'TLS: skip certificate verification');
}

/** Creates a dialer, with TLS if `isSecure`. Throws a `UsageError` for invalid flags. */
export function dialerOf({ cacert, cert, key, sni, insecure }: TlsFlags, isSecure: boolean): Dialer {
  const values = {
    ...(cacert === undefined ? {} : { caFile: cacert }),
    ...(cert === undefined ? {} : { certFile: cert }),
    ...(key === undefined ? {} : { keyFile: key }),
    ...(sni === undefined ? {} : { serverName: sni }),
    ...(insecure === undefined ? {} : { insecure }),
  };
  return new Dialer(tlsOf(isSecure, values, { readFile: (path) => textOfBytes(readFileSync(path)) }));
}
