/** Certificates for the servers of a benchmark. */
import { rmSync } from 'node:fs';
import { makeAuthority, writeFiles } from '../../test/support/certificates.js';
import { onEnd } from '../../test/support/child.js';

/** Returns the TLS options for all servers and the path of the CA certificate. */
export async function makeCertificates(): Promise<{ options: readonly string[]; tlsAuthority: string }> {
  const authority = await makeAuthority();
  const { cert, key } = await authority.issue('localhost');
  const { folder, path } = writeFiles({ 'ca.crt': authority.cert, 'server.crt': cert, 'server.key': key });
  onEnd(() => rmSync(folder, { recursive: true, force: true }));
  const options = [
    ...['--port', '0', '--tls-port', '{port}', '--tls-auth-clients', 'no', '--tls-ca-cert-file', path('ca.crt')],
    ...['--tls-cert-file', path('server.crt'), '--tls-key-file', path('server.key')],
  ];
  return { options, tlsAuthority: path('ca.crt') };
}
