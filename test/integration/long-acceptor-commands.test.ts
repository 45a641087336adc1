/** Long-running acceptor commands do not block other clients. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { RawClient, type Word } from '../support/raw-client.js';
import { type ServerProcess, startServer } from '../support/server-process.js';

const MANY = 10_000;
const CLIENTS = 1000;
const names = (prefix: string, count = MANY) => Array.from({ length: count }, (_, i) => `${prefix}${i}`);

describe('during a long acceptor command', () => {
  const folder = mkdtempSync(join(tmpdir(), 'ringshard-many-'));
  const aclfile = join(folder, 'users.acl');
  let server: ServerProcess;
  let asking: RawClient;
  let other: RawClient;
  const clients: RawClient[] = [];

  beforeAll(async () => {
    const users = names('u').map((name) => `user ${name} on nopass ~${name}:* &${name} +@read +set -@dangerous\n`);
    writeFileSync(aclfile, `user default on nopass ~* &* +@all\n${users.join('')}`);
    server = await startServer({ aclfile });
    clients.push(...(await Promise.all(names('', CLIENTS).map(() => RawClient.open(server.port)))));
    [asking, other] = clients as [RawClient, RawClient];
    await clients[2]?.call('SUBSCRIBE', ...names('channel:', 1000));
  });
  afterAll(async () => {
    for (const client of clients) client.close();
    await server.kill();
    rmSync(folder, { recursive: true });
  });

  /** Races a command against another client's PING. Returns its reply and which was answered first. */
  async function race(...words: Word[]): Promise<{ reply: unknown; first: string }> {
    await Promise.all([asking.call('PING'), other.call('PING')]);
    const order: string[] = [];
    const note = (name: string) => (reply: unknown) => {
      order.push(name);
      return reply;
    };
    const reply = asking.call(...words).then(note('it'));
    await other.call('PING').then(note('PING'));
    return { reply: await reply, first: order[0] as string };
  }

  it.each<[string, Word[], (reply: unknown) => unknown, unknown]>([
    ['ACL LOAD', ['ACL', 'LOAD'], String, 'OK'],
    ['ACL LIST', ['ACL', 'LIST'], (reply) => (reply as string[]).length, MANY + 1],
    ['ACL SAVE', ['ACL', 'SAVE'], String, 'OK'],
    ['ACL SETUSER', ['ACL', 'SETUSER', 'many', ...names('~')], String, 'OK'],
    ['ACL DELUSER', ['ACL', 'DELUSER', ...names('u', 5000)], Number, 5000],
    ['CLIENT LIST', ['CLIENT', 'LIST'], (reply) => String(reply).trimEnd().split('\n').length, CLIENTS],
  ])('%s does not block other clients', async (_, words, seen, expected) => {
    const { reply, first } = await race(...words);
    expect([seen(reply), first]).toEqual([expected, 'PING']);
  });

  it('ACL changes are serialized, and ACL LOAD is atomic', async () => {
    await asking.call('ACL', 'LOAD');
    // One argument, so that the command is queued as soon as it arrives.
    const changed = asking.call('ACL', 'SETUSER', 'u1', 'reset', `(${names('~').join(' ')})`);
    const saved = other.call('ACL', 'SAVE');
    expect([await changed, await saved]).toEqual(['OK', 'OK']);
    const line = readFileSync(aclfile, 'latin1')
      .split('\n')
      .find((one) => one.startsWith('user u1 '));
    expect(line?.split('~').length).toBe(MANY + 1);
    writeFileSync(aclfile, `${readFileSync(aclfile, 'latin1')}user wrong on +nix\n`);
    expect(await asking.call('ACL', 'LOAD')).toContain('no change to the previously active ACL rules');
    expect(await asking.call('ACL', 'USERS')).toHaveLength(MANY + 1);
  });

  it('requirepass survives a concurrent change to the default user', async () => {
    const selector = `(${names('~').join(' ')})`;
    const changed = asking.call('ACL', 'SETUSER', 'default', selector);
    const set = other.call('CONFIG', 'SET', 'requirepass', 'secret');
    expect([await changed, await set]).toEqual(['OK', 'OK']);
    expect(await asking.call('ACL', 'GETUSER', 'default')).toMatchObject([
      ...['flags', ['on', 'sanitize-payload']],
      ...['passwords', [expect.any(String)]],
      ...[...Array(8)].map(() => expect.anything()),
    ]);
    await asking.call('CONFIG', 'SET', 'requirepass', '');
  });

  it('CLIENT KILL closes all matching clients and still replies to the caller', async () => {
    expect(await asking.call('CLIENT', 'KILL', 'TYPE', 'normal', 'SKIPME', 'no')).toBe(CLIENTS - 1);
    await expect.poll(() => clients.filter(({ isClosed }) => !isClosed).length).toBe(1);
  });
});
