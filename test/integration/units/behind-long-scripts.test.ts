/** The requests that wait for a long script take effect after it, in the order of their arrival. */
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { InProcessClient } from '../../../dist/acceptor/clients/in-process/client.js';
import { LONG, UnitServer } from '../../support/unit-server.js';

const APPEND = "redis.call('APPEND', KEYS[1], ARGV[1])";

/** Each appends its own letter. */
const WRITES: Record<string, (key: string) => string[][]> = {
  c: (key) => [['APPEND', key, 'c']],
  t: (key) => [['MULTI'], ['APPEND', key, 't'], ['EXEC']],
  s: (key) => [['EVAL', APPEND, '1', key, 's']],
  l: (key) => [['EVAL', LONG + APPEND, '1', key, 'l']],
};
const LETTERS = 'ctcstsclct';

describe.each([
  { shards: 1 },
  { shards: 4 },
  { shards: 1, appendonly: true },
  { shards: 4, appendonly: true },
  { shards: 4, appendonly: true, appendfsync: 'always' },
] as const)('with %j', (options) => {
  let s: UnitServer;
  let key: string;
  beforeAll(async () => {
    s = await UnitServer.start(options);
    key = s.keys.at(-1) as string;
    for (const letter of 'sl') await send(WRITES[letter](key));
  });
  beforeEach(() => s.call('FLUSHALL'));
  afterAll(() => s.close());

  async function send(requests: string[][]): Promise<void> {
    const client = new InProcessClient(s.server.parts);
    await Promise.all(requests.map((words) => client.call(words)));
    client.close();
  }

  const readAll = (): string => s.keys.map((each) => `redis.call('GET', '${each}')`).join(' ');
  const write = (): string => `redis.call('APPEND', '${key}', '-')`;

  /** Sends the writes of LETTERS, lets the running script end, and returns the key's value. */
  async function race(end: () => Promise<unknown>): Promise<unknown> {
    // The first request waits for another shard than the other commands.
    const sent = [send([['GET', s.keys[0]]]), ...[...LETTERS].map((letter) => send(WRITES[letter](key)))];
    await s.waiting(sent.length + 1);
    await end();
    await Promise.all(sent);
    return s.call('GET', key);
  }

  it('commands, transactions and scripts keep their order behind a new script that writes at its end', async () => {
    const script = await s.stall(readAll(), write());
    expect(await race(script.finish)).toBe(`-${LETTERS}`);
  });

  it.runIf('appendonly' in options)('they keep it behind a script that has written and is killed', async () => {
    await s.stall(`${readAll()} ${write()}`);
    expect(await race(() => s.call('SCRIPT', 'KILL'))).toBe(LETTERS);
  });
});
