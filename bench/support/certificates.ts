/** Certificates for the servers of a benchmark. */
import { rmSync } from 'node:fs';
import { makeAuthority, writeFiles } from '../../test/support/certificates.js';
import { onEnd } from '../../test/support/child.js';
import { flagsOf } from './servers.js';

interface Certificates {
  /** The options that name the files, by name. */
  readonly files: Readonly<Record<string, string>>;
  /** The arguments of a server that has only a TLS port. */
  readonly options: readonly string[];
  /** The path of the CA certificate. */
  readonly tlsAuthority: string;
}

export async function makeCertificates(): Promise<Certificates> {
  const authority = await makeAuthority();
  const { cert, key } = await authority.issue('localhost');
  const { folder, path } = writeFiles({ 'ca.crt': authority.cert, 'server.crt': cert, 'server.key': key });
  onEnd(() => rmSync(folder, { recursive: true, force: true }));
  const files = {
    'tls-auth-clients': 'no',
    'tls-ca-cert-file': path('ca.crt'),
    'tls-cert-file': path('server.crt'),
    'tls-key-file': path('server.key'),
  };
  return { files, options: flagsOf({ port: 0, 'tls-port': '{port}', ...files }), tlsAuthority: path('ca.crt') };
}
