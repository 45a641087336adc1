/** Runs over TLS, and certificate verification. */
import { writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { freePort } from '../../support/free-port.js';
import { inconsistenciesOf, load } from '../../support/load/runs.js';
import { runProgram } from '../../support/server-process.js';
import { useTls } from '../../support/tls.js';

const { world, start } = useTls();
const WITH = ['-c', 4, '-T', 2, '-r', 100, '-n', 600] as const;

describe('over TLS', () => {
  it('redis: values are verified, also long ones in pipelines', async () => {
    const server = await start();
    const ca = ['--cacert', world().path('ca.crt')] as const;
    for (const more of [
      ['-P', 8, '-d', '16-300'],
      ['-P', 4, '-d', '20000'],
    ]) {
      const result = await load(server.url, ...ca, ...WITH, '--verify', ...more);
      expect(inconsistenciesOf(result)).toEqual([]);
      expect(result.errors).toEqual([]);
      expect(result.verification).toMatchObject({ passed: true });
      expect(result.settings.protocol).toBe('redis, TLS');
    }
    const named = await load('-p', server.port, '--tls', ...ca, '--sni', 'localhost', ...WITH);
    expect(named.totals).toMatchObject({ sent: 600, succeeded: 600 });
  });

  it("its threads trust the system's certificates if Node.js is told to", async () => {
    const server = await start();
    const env = { NODE_OPTIONS: '--use-system-ca', SSL_CERT_FILE: world().path('ca.crt') };
    const { code, errors } = await runProgram(['load', server.url, ...WITH.map(String)], env);
    expect(code, errors).toBe(0);
  });

  it('http and memcached', async () => {
    const port = await freePort();
    const server = await start({ httpTlsPort: 'any', memcachedTlsPort: port });
    for (const url of [server.httpsUrl as string, `memcacheds://localhost:${port}`]) {
      const result = await load(url, '--insecure', ...WITH, '--verify');
      expect(result.errors).toEqual([]);
      expect(result.verification).toMatchObject({ passed: true });
    }
  });

  it('a certificate error fails the run before it starts, with a hint', async () => {
    const server = await start({ tlsAuthClients: 'yes' });
    const { client, path } = world();
    const failureOf = async (...args: readonly (string | number)[]) =>
      (await load(server.url, ...args, ...WITH)).failure;
    expect(await failureOf()).toMatch(/^can't connect.*\(--cacert names who has signed it/);
    const ca = ['--cacert', path('ca.crt')] as const;
    expect(await failureOf(...ca, '--sni', 'elsewhere')).toMatch(/does not match.*elsewhere/);
    expect(await failureOf(...ca)).toMatch(/^can't connect.*certificate/);
    writeFileSync(path('client.crt'), client.cert);
    writeFileSync(path('client.key'), client.key);
    const own = ['--cert', path('client.crt'), '--key', path('client.key')] as const;
    expect((await load(server.url, ...ca, ...own, ...WITH)).totals.succeeded).toBe(600);
  });
});
