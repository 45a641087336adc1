/** The chat room: browsers over a WebSocket, terminals over the Redis protocol, in the same rooms. */

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { type HttpOptions, type HttpServer, startHttpServer } from '../../support/http-server.js';
import { waitFor } from '../../support/wait.js';
import { WebClient } from '../../support/web-client.js';

const TERMINAL = join(import.meta.dirname, '../../../examples/chat/chat.mjs');

const undo: (() => unknown)[] = [];
afterEach(async () => {
  for (const step of undo.splice(0).reverse()) await step();
});

async function start(options: HttpOptions = {}): Promise<HttpServer> {
  const http = await startHttpServer(options);
  undo.push(() => http.server.close());
  return http;
}

async function browser({ url }: HttpServer): Promise<WebClient> {
  const client = await WebClient.open(`${url}/chat/socket`, { origin: url });
  undo.push(() => client.close());
  return client;
}

async function enter(http: HttpServer, name: string, room = 'lobby') {
  const client = await browser(http);
  client.send({ type: 'enter', room, name });
  return { client, entered: await client.until('entered') };
}

/** Speeds up setInterval 20 times in this process, including the server's presence renewals. */
function hurry(): void {
  const timer = setInterval(() => vi.advanceTimersByTime(1000), 50);
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  undo.push(() => {
    vi.useRealTimers();
    clearInterval(timer);
  });
}

/** Runs the terminal client and collects its output. */
class Terminal {
  readonly process: ChildProcess;
  text = '';

  constructor(url: string, ...args: string[]) {
    this.process = spawn(process.execPath, [TERMINAL, '--url', url, ...args], { stdio: 'pipe' });
    for (const stream of [this.process.stdout, this.process.stderr]) {
      stream?.on('data', (piece) => {
        this.text += piece;
      });
    }
    undo.push(() => this.process.kill('SIGKILL'));
  }

  type(line: string): void {
    this.process.stdin?.write(`${line}\n`);
  }

  async shows(text: string): Promise<void> {
    await waitFor(() => this.text.includes(text));
  }
}

describe('browsers', () => {
  it('see the messages and presence of their own room only', async () => {
    const http = await start({ shards: 2 });
    const { client: ada, entered } = await enter(http, ' Ada ', 'Tea');
    expect(entered).toMatchObject({ room: 'tea', name: 'Ada', people: ['Ada'], messages: [], rooms: ['tea'] });
    const { client: eve } = await enter(http, 'Eve', 'other');
    ada.send({ type: 'say', text: 'first' });
    expect(await ada.until('message')).toMatchObject({ n: 1, name: 'Ada', text: 'first' });
    const { client: bob, entered: second } = await enter(http, 'Bob', 'tea');
    expect(second).toMatchObject({
      people: ['Ada', 'Bob'],
      messages: [{ n: 1, text: 'first' }],
      rooms: ['other', 'tea'],
    });
    expect(await ada.until('people')).toMatchObject({ people: ['Ada', 'Bob'], come: ['Bob'], gone: [] });
    bob.send({ type: 'say', text: '<b>hi</b>' });
    for (const one of [ada, bob])
      expect(await one.until('message')).toMatchObject({ n: 2, name: 'Bob', text: '<b>hi</b>' });
    bob.close();
    expect(await ada.until('people')).toMatchObject({ people: ['Ada'], come: [], gone: ['Bob'] });
    eve.send({ type: 'say', text: 'alone' });
    expect(await eve.until('message')).toMatchObject({ n: 1, text: 'alone' });
  });

  it('leave no keys behind when they change rooms', async () => {
    const http = await start();
    const { client } = await enter(http, 'Ada', 'one');
    client.send({ type: 'enter', room: 'two', name: 'Ada' });
    expect(await client.until('entered')).toMatchObject({ room: 'two', people: ['Ada'], rooms: ['two'] });
    client.send({ type: 'leave' });
    const inner = http.server.client();
    await waitFor(async () => ((await inner.call('KEYS', 'chat:*')) as string[]).length === 0);
    client.send({ type: 'say', text: 'x' });
    expect(await client.until('error')).toMatchObject({ status: 422, detail: 'enter a room first' });
  });

  it.each([
    [{ type: 'enter', room: 'a b', name: 'Ada' }, 422, /^a room's name/],
    [{ type: 'enter', room: 'lobby', name: '<script>' }, 422, /^a name is made of/],
    [{ type: 'enter', room: 'lobby', name: 'Taken' }, 422, /^somebody in lobby is called Taken already$/],
    [{ type: 'enter', room: 'lobby' }, 400, /^name: /],
    [{ type: 'say', text: 'x' }, 422, /^enter a room first$/],
    [{ type: 'shout' }, 400, /^type: type must be enter, say, leave or rooms$/],
  ])('get an error for %j', async (document, status, detail) => {
    const http = await start();
    await enter(http, 'Taken');
    const client = await browser(http);
    client.send(document);
    expect(await client.until('error')).toMatchObject({ status, detail: expect.stringMatching(detail) });
  });

  it('can list the rooms that their user may read, without entering one', async () => {
    const http = await start();
    await http.server.client().call('ACL', 'SETUSER', 'guest', 'on', '>pw', '&chat:{tea}', '+@pubsub');
    for (const room of ['tea', 'staff']) await enter(http, 'Ada', room);
    const { url } = http;
    const guest = await WebClient.open(`${url}/chat/socket`, {
      origin: url,
      headers: { Authorization: `Basic ${btoa('guest:pw')}` },
    });
    undo.push(() => guest.close());
    for (const [client, rooms] of [
      [await browser(http), ['staff', 'tea']],
      [guest, ['tea']],
    ] as const) {
      client.send({ type: 'rooms' });
      expect(await client.until('rooms')).toMatchObject({ rooms });
    }
  });

  it('are limited in message length and rate', async () => {
    const http = await start();
    const { client } = await enter(http, 'Ada');
    client.send({ type: 'say', text: 'x'.repeat(1001) });
    expect((await client.until('error')).detail).toBe('the message has 1001 characters, and at most 1000 are allowed');
    for (let i = 0; i < 10; i++) client.send({ type: 'say', text: `${i}` });
    expect((await client.until('error')).detail).toBe('not so fast: wait a moment');
  });

  it('are refused if the API is read-only or the chat is disabled', async () => {
    const http = await start({ httpApi: 'read-only' });
    const client = await browser(http);
    client.send({ type: 'enter', room: 'lobby', name: 'Ada' });
    expect(await client.until('error')).toMatchObject({ status: 403, detail: 'the API is read-only (http-api)' });
    await http.server.client().call('CONFIG', 'SET', 'http-chat', 'no');
    expect((await http.ask('GET', '/chat')).status).toBe(404);
    await expect(browser(http)).rejects.toThrow('404');
  });

  it('do not receive invalid messages published directly to the channel', async () => {
    const http = await start();
    const { client } = await enter(http, 'Ada');
    const inner = http.server.client();
    for (const text of ['x', '{"type":"message","n":1,"name":"<b>","text":"x","at":1}']) {
      await inner.call('PUBLISH', 'chat:{lobby}', text);
    }
    client.send({ type: 'say', text: 'fine' });
    expect(await client.until('message')).toMatchObject({ text: 'fine' });
  });

  it('see a crashed user leave when its presence expires', async () => {
    hurry();
    const http = await start();
    const { client } = await enter(http, 'Ada');
    const inner = http.server.client();
    // Ada has a random seat.
    const seat = (await inner.call('EXISTS', 'chat:{lobby}:seat:63')) === 0 ? 63 : 62;
    await inner.call('SET', `chat:{lobby}:seat:${seat}`, 'token Ghost', 'EX', '30');
    expect(await client.until('people')).toMatchObject({ come: ['Ghost'] });
    http.server.clock.advance('15s');
    await waitFor(async () => (await inner.call('TTL', 'chat:{lobby}:name:ada')) === 30);
    http.server.clock.advance('16s');
    expect(await client.until('people')).toMatchObject({ people: ['Ada'], gone: ['Ghost'] });
  });
});

describe('terminals', () => {
  it('and browsers see each other', async () => {
    const http = await start();
    const { client } = await enter(http, 'Ada');
    client.send({ type: 'say', text: 'before' });
    const bob = new Terminal(http.server.url, 'Bob');
    await bob.shows('Bob in lobby, with Ada, Bob.');
    expect(await client.until('people')).toMatchObject({ people: ['Ada', 'Bob'] });
    await bob.shows('Ada: before');
    bob.type('from the terminal');
    await waitFor(async () => (await client.until('message')).text === 'from the terminal');
    await bob.shows('Bob: from the terminal');
    client.send({ type: 'say', text: 'from a browser' });
    await bob.shows('Ada: from a browser');
    bob.type('/who');
    await bob.shows('here: Ada, Bob');
    const carl = new Terminal(http.server.url, 'Carl');
    await bob.shows('Carl has come.');
    carl.type('bye');
    carl.process.stdin?.end();
    expect(await once(carl.process, 'exit')).toEqual([0, null]);
    await bob.shows('Carl: bye');
    await bob.shows('Carl is gone.');
    client.close();
    await bob.shows('Ada is gone.');
    bob.type('/quit');
    expect(await once(bob.process, 'exit')).toEqual([0, null]);
    expect(await http.server.client().call('KEYS', 'chat:*:seat:*')).toEqual([]);
  });

  it('report errors in one line', async () => {
    const http = await start();
    await enter(http, 'Ada');
    const cases: [string[], number, string][] = [
      [[], 2, 'usage: node examples/chat/chat.mjs'],
      [['--nosuch', 'Bob'], 2, "Unknown option '--nosuch'"],
      [['Ada'], 1, 'somebody in lobby is called Ada already'],
      [['--url', 'redis://127.0.0.1:1', 'Bob'], 1, "can't enter lobby at redis://127.0.0.1:1: "],
    ];
    for (const [args, code, text] of cases) {
      const terminal = new Terminal(http.server.url, ...args);
      expect(await once(terminal.process, 'exit')).toEqual([code, null]);
      await terminal.shows(text);
      expect(terminal.text.trimEnd().split('\n').length).toBeLessThanOrEqual(2);
    }
  });
});
