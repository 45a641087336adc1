/** Transactions on a server with real threads. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { shardOfSlot, slotOf } from '../../src/base/slots.js';
import { COMMANDS } from '../../src/config/commands/table.js';
import { plain, type RawClient, request, type Word } from '../support/raw-client.js';
import { useServer } from '../support/servers.js';
import { waitFor } from '../support/wait.js';

type Line = string | readonly Word[];

const ACCOUNTS = ['a', 'b', 'c', 'd', 'e', 'f'];

function transaction(lines: readonly Line[]): Buffer {
  const all = ['MULTI', ...lines, 'EXEC'];
  return Buffer.concat(all.map((line) => request(...(typeof line === 'string' ? line.split(' ') : line))));
}

/** EXEC's reply. */
async function exec(client: RawClient, lines: readonly Line[]): Promise<unknown[] | null> {
  client.send(transaction(lines));
  return plain((await client.replies(lines.length + 2)).at(-1)) as unknown[] | null;
}

describe.each([
  { shards: 1, dispatch: 'auto', appendonly: 'no' },
  { shards: 4, dispatch: 'ring', appendonly: 'no' },
  { shards: 4, dispatch: 'auto', appendonly: 'yes' },
])('$shards shards, dispatch $dispatch, appendonly $appendonly', (options) => {
  const dir = mkdtempSync(join(tmpdir(), 'ringshard-transactions-'));
  afterAll(() => rmSync(dir, { recursive: true }));
  const { open } = useServer({ ...options, dir, 'enable-debug-command': 'yes' });

  it('loses no update among watching and blind writers', async () => {
    const watching = async (): Promise<void> => {
      const client = await open();
      for (let done = 0; done < 15;) {
        await client.call('WATCH', 'n');
        if ((await exec(client, [['SET', 'n', Number(await client.call('GET', 'n')) + 1]])) !== null) done++;
      }
    };
    const all = Promise.all([watching(), watching(), watching()]);
    const blind = await open();
    for (let i = 0; i < 55; i++) await blind.call('INCR', 'n');
    await all;
    expect(await blind.call('GET', 'n')).toBe('100');
  });

  it('shows no part of a long or a pipelined transaction', async () => {
    const [long, short, reader] = await Promise.all([open(), open(), open()]);
    const round = ACCOUNTS.map((key) => `INCR ${key}`);
    const replies = exec(long, Array<string[]>(3000).fill(round).flat());
    short.send(Buffer.concat(Array<Buffer>(500).fill(transaction(round))));
    for (let seen: unknown[] = []; seen[0] !== '3500';) {
      seen = (await reader.call('MGET', ...ACCOUNTS)) as unknown[];
      expect(new Set(seen).size).toBe(1);
    }
    expect(await replies).toHaveLength(18_000);
  });

  it('mixes large values, scripts, subcommands and databases', async () => {
    const value = 'v'.repeat(3_000_000);
    const script = "return redis.call('STRLEN', 'moved')";
    const replies = await exec(await open(), [
      'SELECT 3',
      ['SET', 'large', value],
      'RENAME large moved',
      ['EVAL', script, 0],
      'XGROUP CREATE s g 0 MKSTREAM',
      'PUBLISH c m',
      'GETDEL moved',
      'DBSIZE',
    ]);
    expect(replies?.map((reply) => reply === value || reply)).toEqual([
      'OK',
      'OK',
      'OK',
      value.length,
      'OK',
      0,
      true,
      1,
    ]);
  });

  it('answers a client that kills itself, and then closes', async () => {
    const client = await open();
    expect(await exec(client, [`CLIENT KILL ID ${await client.call('CLIENT', 'ID')} SKIPME no`, 'WAIT 1 0'])).toEqual([
      1, 0,
    ]);
    await client.closed();
  });

  it.runIf(options.appendonly === 'no')('fails after a reload, an eviction or a shard failure', async () => {
    const client = await open();
    const fails = async (cause: () => Promise<unknown>): Promise<void> => {
      await client.call('SET', 'b', 1);
      await client.call('WATCH', 'b');
      await cause();
      expect(await exec(client, ['PING'])).toBeNull();
    };
    await fails(() => client.call('DEBUG', 'RELOAD'));
    await fails(async () => {
      await client.call('CONFIG', 'SET', 'maxmemory-policy', 'allkeys-lru', 'maxmemory', 1);
      await waitFor(async () => (await client.call('DBSIZE')) === 0);
      await client.call('CONFIG', 'SET', 'maxmemory', '256mb');
    });
    await fails(async () => {
      await client.call('DEBUG', 'SHARD', shardOfSlot(slotOf(Buffer.from('b')), options.shards), 'THROW');
      await waitFor(async () => /restarts:1/.test(String(await client.call('INFO', 'everything'))));
    });
  });

  it('answers every acceptor command, also those that need the shards or the log', async () => {
    const simplest = COMMANDS.filter(
      ({ place, internal, group, flags, name }) =>
        place === 'acceptor' &&
        !internal &&
        group !== 'transactions' &&
        !flags.has('no_multi') &&
        !/^(quit|reset)$/.test(name),
    )
      .filter(({ subcommands }) => subcommands.size === 0)
      .map(({ name, arity }) => Array.from({ length: Math.abs(arity) }, (_, i) => name.split('|')[i] ?? '0'));
    const others = [
      ...['OBJECT k', 'SDSLEN k', 'DIGEST-VALUE k', 'DIGEST', 'HTSTATS 0', 'POPULATE 3', 'RELOAD'].map(
        (s) => `DEBUG ${s}`,
      ),
      'INFO everything',
      'WAIT 1 0',
      ['FUNCTION', 'LOAD', "#!lua name=l\nredis.register_function('f', function() end)"],
    ];
    for (const use of ['SET k v', 'GET k']) {
      const lines = [use, ...others, ...simplest, use];
      const replies = await exec(await open(), lines);
      expect(replies).toHaveLength(lines.length);
      expect(lines.filter((_, i) => replies?.[i] === '-ERR internal error')).toEqual([]);
    }
    const toggle = `CONFIG SET appendonly ${options.appendonly === 'no' ? 'yes' : 'no'}`;
    expect(await exec(await open(), ['SET k 1', toggle, 'INCR k'])).toEqual(['OK', 'OK', 2]);
  });
});
