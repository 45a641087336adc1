/** memcached's protocols and HTTP over TLS, on the same keys. */
import { request as httpsRequest } from 'node:https';
import { text as textOf } from 'node:stream/consumers';
import { connect } from 'node:tls';
import { describe, expect, it } from 'vitest';
import { freePort } from '../../support/free-port.js';
import { useTls } from '../../support/tls.js';
import { soon, waitFor } from '../../support/wait.js';

const { world, start, open } = useTls();

interface Answer {
  readonly status: number | undefined;
  readonly text: string;
}

function ask(url: string, options: { method?: string; body?: string; cert?: string; key?: string } = {}) {
  const { body, ...rest } = options;
  return soon(
    new Promise<Answer>((resolve, reject) => {
      const req = httpsRequest(url, { ...rest, ca: world().authority.cert, agent: false }, (res) => {
        let text = '';
        res.on('data', (piece) => {
          text += piece;
        });
        res.on('end', () => resolve({ status: res.statusCode, text }));
      });
      req.on('error', reject);
      req.end(body);
    }),
  );
}

describe('HTTPS', () => {
  it('shares its keys with Redis and plain HTTP clients', async () => {
    const server = await start({ httpTlsPort: 'any', httpPort: 'any' });
    expect(server.httpsUrl).toMatch(/^https:\/\/127\.0\.0\.1:\d+$/);
    const value = 'v'.repeat(100_000);
    expect(await ask(`${server.httpsUrl}/v1/keys/a`, { method: 'PUT', body: value })).toMatchObject({ status: 201 });
    expect(await ask(`${server.httpsUrl}/v1/keys/a`)).toEqual({ status: 200, text: value });
    const client = await open(server.port);
    expect(await client.call('GET', 'a')).toBe(value);
    expect(await (await fetch(`${server.httpUrl}/v1/keys/a`)).text()).toBe(value);
    expect((await ask(`${server.httpsUrl}/metrics`)).text).toMatch(/^ringshard_tls_handshakes_total [1-9]/m);
    expect((await ask(`${server.httpsUrl}/metrics`)).text).toMatch(/^ringshard_tls_certificate_expiry_seconds \d{10}/m);
  });

  it('answers a client that has closed its sending side', async () => {
    const server = await start({ httpTlsPort: 'any' });
    const admin = await open(server.port);
    await admin.call('CLIENT', 'PAUSE', 600_000, 'WRITE');
    const socket = connect({ port: Number(new URL(server.httpsUrl as string).port), ca: world().authority.cert });
    const response = textOf(socket.end('PUT /v1/keys/a HTTP/1.1\r\nHost: localhost\r\nContent-Length: 1\r\n\r\nx'));
    await waitFor(async () => String(await admin.call('INFO', 'clients')).includes('blocked_clients:1'));
    await admin.call('CLIENT', 'UNPAUSE');
    expect(await response).toMatch(/^HTTP\/1.1 201 /);
  });

  it('works with plain HTTP disabled', async () => {
    const server = await start({ httpTlsPort: 'any' });
    expect(server.httpUrl).toBeUndefined();
    expect(await ask(`${server.httpsUrl}/livez`)).toMatchObject({ status: 200 });
  });

  it('requires a client certificate with tls-auth-clients', async () => {
    const server = await start({ httpTlsPort: 'any', tlsAuthClients: 'yes' });
    await expect(ask(`${server.httpsUrl}/livez`)).rejects.toThrow();
    const { cert, key } = world().client;
    expect(await ask(`${server.httpsUrl}/livez`, { cert, key })).toMatchObject({ status: 200 });
  });

  it('times out a slow request', async () => {
    const server = await start({ httpTlsPort: 'any', httpHeaderTimeout: 1, httpRequestTimeout: 1 });
    const socket = connect({ port: Number(new URL(server.httpsUrl as string).port), ca: world().authority.cert });
    let text = '';
    socket.on('data', (piece) => {
      text += piece;
    });
    socket.on('error', () => {});
    socket.write('GET /livez HTTP/1.1\r\nHost: localhost\r\n');
    await waitFor(() => socket.destroyed);
    expect(text).toContain('408');
  });
});

describe('memcached over TLS', () => {
  async function converse(port: number, text: string, isEnough: (reply: string) => boolean): Promise<string> {
    const socket = connect({ host: '127.0.0.1', port, ca: world().authority.cert });
    let reply = '';
    socket.on('data', (piece) => {
      reply += piece.toString('latin1');
    });
    socket.write(text, 'latin1');
    await waitFor(() => isEnough(reply));
    socket.destroy();
    return reply;
  }

  it('serves the text, meta and binary protocols', async () => {
    const port = await freePort();
    const server = await start({ memcachedTlsPort: port });
    const text = await converse(port, 'set a 5 0 3\r\nabc\r\nget a\r\n', (reply) => reply.endsWith('END\r\n'));
    expect(text).toBe('STORED\r\nVALUE a 5 3\r\nabc\r\nEND\r\n');
    expect(await converse(port, 'mg a v\r\n', (reply) => reply.endsWith('abc\r\n'))).toBe('VA 3\r\nabc\r\n');
    const noop = Buffer.alloc(24);
    noop[0] = 0x80;
    noop[1] = 0x0a;
    const answer = await converse(port, noop.toString('latin1'), (reply) => reply.length >= 24);
    expect(answer.charCodeAt(0)).toBe(0x81);
    const client = await open(server.port);
    expect(await client.call('GET', 'a')).toBe('abc');
  });
});
