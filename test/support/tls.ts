/** Fixtures for TLS tests: a CA, certificates, their files, servers and clients. */

import { spawnSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import type { ConnectionOptions } from 'node:tls';
import { type CreateServerOptions, createServer, type EmbeddedServer } from 'ringshard';
import { afterAll, afterEach, beforeAll } from 'vitest';
import { type Authority, type Identity, makeAuthority, writeFiles } from './certificates.js';
import { IO_THREAD_OPTIONS } from './io-threads.js';
import { RawClient } from './raw-client.js';

/** There is a redis-cli, and it was built with TLS. */
export const hasRedisCli = /--tls/.test(spawnSync('redis-cli', ['--help']).output?.join('') ?? '');

interface TlsWorld {
  readonly authority: Authority;
  readonly client: Identity;
  /** Signed by a CA that the server does not trust. */
  readonly stranger: Identity;
  readonly expired: Identity;
  /** `ca.crt`, `server.crt`, `server.key`, `old.crt`, `old.key`. */
  readonly path: (name: string) => string;
  /** The file paths as `createServer` options. */
  readonly files: Pick<CreateServerOptions, 'tlsCertFile' | 'tlsKeyFile' | 'tlsCaCertFile'>;
}

export interface TlsTests {
  world(): TlsWorld;
  /** Starts a server with a TLS port. By default clients need no certificate. */
  start(options?: CreateServerOptions): Promise<EmbeddedServer>;
  /** Opens a client that trusts the CA. */
  open(port: number, options?: ConnectionOptions): Promise<RawClient>;
}

async function makeWorld(): Promise<TlsWorld & { readonly folder: string }> {
  const [authority, unknown] = await Promise.all([makeAuthority(), makeAuthority('Somebody else')]);
  const [server, old, client, expired, stranger] = await Promise.all([
    authority.issue('server'),
    authority.issue('old', -1),
    authority.issue('client'),
    authority.issue('late', -1),
    unknown.issue('stranger'),
  ]);
  const { folder, path } = writeFiles({
    'ca.crt': authority.cert,
    'server.crt': server.cert,
    'server.key': server.key,
    'old.crt': old.cert,
    'old.key': old.key,
  });
  const files = { tlsCertFile: path('server.crt'), tlsKeyFile: path('server.key'), tlsCaCertFile: path('ca.crt') };
  return { authority, client, stranger, expired, path, files, folder };
}

/** To be called at the top of a test file. */
export function useTls(): TlsTests {
  let world: Awaited<ReturnType<typeof makeWorld>> | undefined;
  const servers: EmbeddedServer[] = [];
  const clients: RawClient[] = [];
  const made = () => world as Awaited<ReturnType<typeof makeWorld>>;
  beforeAll(async () => {
    world = await makeWorld();
  });
  afterEach(async () => {
    for (const client of clients.splice(0)) client.close();
    await Promise.all(servers.splice(0).map((server) => server.close()));
  });
  afterAll(() => rmSync(made().folder, { recursive: true }));
  return {
    world: made,
    async start(options = {}) {
      const { files } = made();
      const server = await createServer({
        ...IO_THREAD_OPTIONS,
        tlsPort: 'any',
        tlsAuthClients: 'no',
        ...files,
        ...options,
      });
      servers.push(server);
      return server;
    },
    async open(port, options = {}) {
      const client = await RawClient.openSecure({ port, ca: made().authority.cert, ...options });
      clients.push(client);
      return client;
    },
  };
}
