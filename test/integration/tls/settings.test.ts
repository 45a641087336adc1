/** Changing TLS settings at runtime: CONFIG SET, SIGHUP and `reloadTls()`. */
import { copyFileSync, writeFileSync } from 'node:fs';
import type { TLSSocket } from 'node:tls';
import { describe, expect, it } from 'vitest';
import type { RawClient } from '../../support/raw-client.js';
import { runProgram, startServer } from '../../support/server-process.js';
import { useTls } from '../../support/tls.js';
import { waitFor } from '../../support/wait.js';

const { world, start, open } = useTls();

/** The common name in the server's certificate. */
const commonName = ({ socket }: RawClient) => (socket as TLSSocket).getPeerCertificate().subject.CN;

describe('CONFIG SET', () => {
  it('replaces the certificate for new connections', async () => {
    const { authority, path } = world();
    const { cert, key } = await authority.issue('another');
    writeFileSync(path('another.crt'), cert);
    writeFileSync(path('another.key'), key);
    const server = await start();
    const before = await open(server.port);
    const set = ['tls-cert-file', path('another.crt'), 'tls-key-file', path('another.key')];
    expect(await before.call('CONFIG', 'SET', ...set)).toBe('OK');
    const after = await open(server.port);
    expect([commonName(before), commonName(after)]).toEqual(['server', 'another']);
    expect(await before.call('PING')).toBe('PONG');
    expect(await after.call('CONFIG', 'GET', 'tls-cert-file')).toEqual(['tls-cert-file', path('another.crt')]);
  });

  it('reloads the files even if their names are unchanged', async () => {
    const { authority, path, files } = world();
    for (const end of ['crt', 'key']) copyFileSync(path(`server.${end}`), path(`same.${end}`));
    const server = await start({ ...files, tlsCertFile: path('same.crt'), tlsKeyFile: path('same.key') });
    const client = await open(server.port);
    const { cert, key } = await authority.issue('renewed');
    writeFileSync(path('same.crt'), cert);
    const set = ['CONFIG', 'SET', 'tls-cert-file', path('same.crt')];
    expect(await client.call(...set)).toMatch(/does not belong to the certificate/);
    writeFileSync(path('same.key'), key);
    expect(await client.call(...set)).toBe('OK');
    expect(commonName(await open(server.port))).toBe('renewed');
    const again = await authority.issue('again');
    writeFileSync(path('same.crt'), again.cert);
    writeFileSync(path('same.key'), again.key);
    expect(await client.call('CONFIG', 'SET', 'tls-key-file-pass', '')).toBe('OK');
    expect(commonName(await open(server.port))).toBe('again');
  });

  it.each([
    [['tls-cert-file', '/nowhere'], "can't read tls-cert-file '/nowhere': no such file or directory"],
    [['tls-protocols', 'TLSv9'], "tls-protocols: 'tlsv9' is none of"],
    [['tls-ciphers', 'nothing'], 'OpenSSL refuses the TLS options'],
  ])('refuses %j and changes nothing', async (set, reason) => {
    const server = await start();
    const client = await open(server.port);
    const [name = ''] = set;
    const before = await client.call('CONFIG', 'GET', name);
    expect(await client.call('CONFIG', 'SET', ...set)).toMatch(
      new RegExp(`^-ERR CONFIG SET failed .*Unable to update TLS configuration: ${reason}`),
    );
    expect(await client.call('CONFIG', 'GET', name)).toEqual(before);
    expect(commonName(await open(server.port))).toBe('server');
  });

  it('chooses versions, ciphers and whether clients need a certificate', async () => {
    const server = await start();
    const client = await open(server.port);
    const set = (...pairs: string[]) => client.call('CONFIG', 'SET', ...pairs);
    await set('tls-protocols', 'TLSv1.2', 'tls-ciphers', 'ECDHE-ECDSA-AES256-GCM-SHA384:ECDHE-ECDSA-AES128-GCM-SHA256');
    const both = 'ECDHE-ECDSA-AES128-GCM-SHA256:ECDHE-ECDSA-AES256-GCM-SHA384';
    const cipherOf = async () => ((await open(server.port, { ciphers: both })).socket as TLSSocket).getCipher().name;
    expect(await cipherOf()).toBe('ECDHE-ECDSA-AES128-GCM-SHA256');
    await set('tls-prefer-server-ciphers', 'yes');
    expect(await cipherOf()).toBe('ECDHE-ECDSA-AES256-GCM-SHA384');
    await expect(open(server.port, { minVersion: 'TLSv1.3' })).rejects.toThrow();
    await set('tls-protocols', '', 'tls-ciphers', '', 'tls-ciphersuites', 'TLS_CHACHA20_POLY1305_SHA256');
    const { socket } = await open(server.port);
    expect((socket as TLSSocket).getCipher().name).toBe('TLS_CHACHA20_POLY1305_SHA256');
    await set('tls-auth-clients', 'yes');
    const refused = await open(server.port).catch(() => undefined);
    expect(await refused?.closed()).toEqual(refused === undefined ? undefined : []);
    expect(await (await open(server.port, world().client)).call('PING')).toBe('PONG');
    expect(await client.call('PING')).toBe('PONG');
  });

  it('controls session resumption', async () => {
    const server = await start({ tlsProtocols: 'TLSv1.2' });
    const first = await open(server.port);
    await first.call('PING');
    const session = (first.socket as TLSSocket).getSession() as Buffer;
    const isReused = async () => {
      const again = await open(server.port, { session });
      await again.call('PING');
      return (again.socket as TLSSocket).isSessionReused();
    };
    expect(await isReused()).toBe(true);
    expect(await first.call('INFO', 'ringshard')).toContain('tls_sessions_resumed:1\r');
    await first.call('CONFIG', 'SET', 'tls-session-caching', 'no');
    expect(await isReused()).toBe(false);
  });
});

describe('certificates replaced on disk', () => {
  it('are used from SIGHUP on; a broken file leaves the old ones in use', async () => {
    const { authority, path } = world();
    for (const end of ['crt', 'key']) copyFileSync(path(`server.${end}`), path(`live.${end}`));
    const server = await startServer({
      'tls-port': 'any',
      'tls-cert-file': path('live.crt'),
      'tls-key-file': path('live.key'),
      'tls-auth-clients': 'no',
    });
    try {
      const first = await open(server.port);
      expect(commonName(first)).toBe('server');
      const renewed = await authority.issue('renewed');
      writeFileSync(path('live.crt'), renewed.cert);
      writeFileSync(path('live.key'), renewed.key);
      server.signal('SIGHUP');
      await waitFor(() => server.output.includes('Certificates and keys were read again'));
      expect(commonName(await open(server.port))).toBe('renewed');
      expect(await first.call('PING')).toBe('PONG');
      writeFileSync(path('live.crt'), 'broken');
      server.signal('SIGHUP');
      await waitFor(() => server.output.includes('The old certificates stay in use: tls-cert-file'));
      expect(commonName(await open(server.port))).toBe('renewed');
    } finally {
      await server.kill();
    }
  });

  it('are loaded by reloadTls()', async () => {
    const { authority, path, files } = world();
    for (const end of ['crt', 'key']) copyFileSync(path(`server.${end}`), path(`own.${end}`));
    const server = await start({ ...files, tlsCertFile: path('own.crt'), tlsKeyFile: path('own.key') });
    const renewed = await authority.issue('renewed');
    writeFileSync(path('own.crt'), renewed.cert);
    expect(() => server.reloadTls()).toThrow(/does not belong to the certificate/);
    expect(commonName(await open(server.port))).toBe('server');
    writeFileSync(path('own.key'), renewed.key);
    server.reloadTls();
    expect(commonName(await open(server.port))).toBe('renewed');
  });
});

describe('a failed start', () => {
  it.each([
    [[], /Could not start: no tls-cert-file configured/],
    [
      ['--tls-cert-file', '/nowhere', '--tls-key-file', '/nowhere'],
      /Could not start: can't read tls-cert-file '\/nowhere'/,
    ],
  ])('says why in one line: %j', async (args, line) => {
    const off = ['--memcached-port', '0', '--http-port', '0', '--shards', '1'];
    const { code, output } = await runProgram(['--port', '0', '--tls-port', 'any', ...off, ...args]);
    expect(code).toBe(1);
    expect(output).toMatch(line);
    expect(output.trim().split('\n')).toHaveLength(1);
  });
});
