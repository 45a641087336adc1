/** Rejected TLS clients are logged and counted, and do not affect other clients. */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { connect as connectPlain, type Socket } from 'node:net';
import { connect } from 'node:tls';
import type { CreateServerOptions, EmbeddedServer } from 'ringshard';
import { afterEach, describe, expect, it } from 'vitest';
import { RawClient, request } from '../../support/raw-client.js';
import { closed } from '../../support/socket.js';
import { hasRedisCli, useTls } from '../../support/tls.js';
import { waitFor } from '../../support/wait.js';

const { world, start, open } = useTls();
const sockets: Socket[] = [];
afterEach(() => {
  for (const socket of sockets.splice(0)) socket.destroy();
});

interface Logged {
  readonly server: EmbeddedServer;
  readonly lines: string[];
}

async function startLogged(options: CreateServerOptions = {}): Promise<Logged> {
  const lines: string[] = [];
  const server = await start({ loglevel: 'verbose', onLog: (line) => lines.push(line), ...options });
  return { server, lines };
}

function use<S extends Socket>(socket: S): S {
  socket.on('error', () => {});
  sockets.push(socket);
  return socket;
}

function askWithRedisCli(port: number, authority: string): void {
  execFile('redis-cli', ['--tls', '--cacert', authority, '-p', String(port), 'ping']).on('error', () => {});
}

const plainTo = ({ port }: EmbeddedServer) => use(connectPlain(port, '127.0.0.1'));

/** Waits for the server log line, then checks the failure counter for `reason`. */
async function expectRejected({ server, lines }: Logged, words: RegExp, reason: string): Promise<void> {
  await waitFor(() => lines.some((line) => words.test(line)));
  const info = String(await server.client().call('INFO', 'ringshard'));
  expect(info).toMatch(new RegExp(`tls_failures:.*\\b${reason}=[1-9]`));
}

describe('TLS failures', () => {
  it('plain text on a TLS port', async () => {
    const logged = await startLogged();
    const socket = plainTo(logged.server);
    socket.write(request('PING'));
    await closed(socket);
    await expectRejected(logged, /turned away: it does not speak TLS/, 'plain');
    expect(await (await open(logged.server.port)).call('PING')).toBe('PONG');
  });

  it('TLS on a plain port', async () => {
    const logged = await startLogged({ port: 0, tlsPort: 0 });
    const socket = use(connect({ host: '127.0.0.1', port: logged.server.port, ca: world().authority.cert }));
    await waitFor(() => socket.destroyed);
    await expectRejected(logged, /turned away: it speaks TLS, on a port without TLS/, 'unwanted');
    const other = await RawClient.open(logged.server.port);
    expect(await other.call('PING')).toBe('PONG');
    other.close();
  });

  // Node's client disconnects silently from an untrusted server; other clients send an alert.
  it('a client that does not trust the server', async () => {
    const logged = await startLogged();
    await expect(open(logged.server.port, { ca: world().stranger.cert })).rejects.toThrow(/certificate/);
    expect(await (await open(logged.server.port)).call('PING')).toBe('PONG');
    if (!hasRedisCli) return;
    writeFileSync(world().path('stranger.crt'), world().stranger.cert);
    askWithRedisCli(logged.server.port, world().path('stranger.crt'));
    await expectRejected(logged, /turned away: it does not accept the server's certificate/, 'refused');
  });

  it('an expired server certificate, which is also logged at startup', async () => {
    const { path } = world();
    const logged = await startLogged({ tlsCertFile: path('old.crt'), tlsKeyFile: path('old.key') });
    expect(logged.lines.join('')).toContain("the server's certificate has expired");
    await expect(open(logged.server.port)).rejects.toMatchObject({ code: 'CERT_HAS_EXPIRED' });
    if (!hasRedisCli) return;
    askWithRedisCli(logged.server.port, path('ca.crt'));
    await expectRejected(logged, /turned away: it does not accept the server's certificate/, 'refused');
  });

  it.each([
    ['without a certificate', () => ({}), /certificate is missing or not good.*no certificate/],
    ['with an untrusted certificate', () => world().stranger, /certificate is missing.*UNABLE_TO/],
    ['with an expired certificate', () => world().expired, /certificate is missing.*CERT_HAS_EXPIRED/],
  ])('a client %s when one is required', async (_, identity, words) => {
    const logged = await startLogged({ tlsAuthClients: 'yes' });
    const { cert, key } = { cert: undefined, key: undefined, ...identity() };
    const client = await open(logged.server.port, cert === undefined ? {} : { cert, key }).catch(() => undefined);
    client?.send(request('PING'));
    expect(await client?.closed()).toEqual(client === undefined ? undefined : []);
    await expectRejected(logged, words, 'certificate');
    expect(await (await open(logged.server.port, world().client)).call('PING')).toBe('PONG');
  });

  it('a bad certificate, but not a missing one, when certificates are optional', async () => {
    const logged = await startLogged({ tlsAuthClients: 'optional' });
    expect(await (await open(logged.server.port)).call('PING')).toBe('PONG');
    expect(await (await open(logged.server.port, world().client)).call('PING')).toBe('PONG');
    const stranger = await open(logged.server.port, world().stranger).catch(() => undefined);
    expect(await stranger?.closed()).toEqual(stranger === undefined ? undefined : []);
    await expectRejected(logged, /certificate is missing or not good/, 'certificate');
  });

  it('no common TLS version', async () => {
    const logged = await startLogged({ tlsProtocols: 'TLSv1.3' });
    await expect(open(logged.server.port, { maxVersion: 'TLSv1.2' })).rejects.toThrow();
    await expectRejected(logged, /no version of TLS or no cipher in common/, 'version');
  });

  it('a handshake timeout, even if bytes trickle in', async () => {
    const logged = await startLogged({ tlsHandshakeTimeout: 1 });
    const socket = plainTo(logged.server);
    const hello = Buffer.from([0x16, 3, 1, 2, 0, 1, 0, 1, 0xfc, 3, 3]);
    let sent = 0;
    const drip = setInterval(() => socket.write(hello.subarray(sent, ++sent)), 100);
    await closed(socket);
    clearInterval(drip);
    await expectRejected(logged, /turned away: it did not finish its handshake in time/, 'timeout');
  });

  it('a disconnect during the handshake', async () => {
    const logged = await startLogged();
    const socket = plainTo(logged.server);
    await once(socket, 'connect');
    socket.end(Buffer.from([0x16, 3, 1, 2, 0, 1]));
    await expectRejected(logged, /turned away: it left during the handshake/, 'gone');
  });

  it('too many clients, counting handshakes in progress', async () => {
    const logged = await startLogged({ maxclients: 2 });
    const client = await open(logged.server.port);
    await once(plainTo(logged.server), 'connect');
    const third = plainTo(logged.server);
    await closed(third);
    await expectRejected(logged, /turned away: too many clients/, 'full');
    expect(await client.call('INFO', 'stats')).toContain('rejected_connections:1\r');
  });

  it('an unfinished handshake does not delay shutdown', async () => {
    const { server } = await startLogged();
    const socket = plainTo(server);
    await once(socket, 'connect');
    const end = closed(socket);
    await server.close();
    await end;
  });
});
