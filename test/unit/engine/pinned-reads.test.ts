/** A job that has pinned what it reads does not hold those keys. */
import { describe, expect, it } from 'vitest';
import { FakeClock } from '../../support/fake-clock.js';
import { request } from '../../support/resp.js';
import { Stack } from '../../support/stack.js';

/** A string of 40 MiB, which fits into the memory limit only once. */
const LAST_BIT = 40 * 1024 ** 2 * 8 - 1;

/** Sends a command from a new client and runs a few steps. Returns a function that takes its replies. */
function begin(stack: Stack, line: string): () => string {
  const client = stack.connect();
  client.send(request(...line.split(' ')));
  for (let i = 0; i < 3; i++) stack.step();
  return () => String(client.takeBytes());
}

describe.each([
  ['BITCOUNT big', ':1\r\n'],
  ['BITPOS big 1', `:${LAST_BIT}\r\n`],
])('during %s', (read, result) => {
  /** Starts the read and then another client's command. */
  async function overlap(line: string) {
    const stack = new Stack({ dispatch: 'ring', maxmemory: '64mb', clock: new FakeClock(undefined, 0.13) });
    await stack.line(`SETBIT big ${LAST_BIT} 1`);
    return { stack, reader: begin(stack, read), other: begin(stack, line) };
  }

  it.each([
    [`GETBIT big ${LAST_BIT}`, ':1\r\n'],
    ['SET big x', '+OK\r\n'],
    ['DEL big', ':1\r\n'],
  ])('%s does not wait, and the reader keeps its version until it ends', async (line, reply) => {
    const { stack, reader, other } = await overlap(line);
    expect([reader(), other()]).toEqual(['', reply]);
    await stack.settle();
    expect(reader()).toBe(result);
    await stack.line('DEL big');
    expect(await stack.line(`SETBIT next ${LAST_BIT} 1`)).toBe(':0\r\n');
  });

  it.each([
    [`SETBIT big ${LAST_BIT} 0`, ':1\r\n'],
    ['APPEND big x', `:${(LAST_BIT + 1) / 8 + 1}\r\n`],
  ])('%s waits instead of copying the value', async (line, reply) => {
    const { stack, reader, other } = await overlap(line);
    expect([reader(), other()]).toEqual(['', '']);
    await stack.settle();
    expect([reader(), other()]).toEqual([result, reply]);
  });
});

it('SUNIONSTORE holds its destination but not its sources', async () => {
  const stack = new Stack({ dispatch: 'ring', clock: new FakeClock(undefined, 0.13) });
  for (const key of ['a', 'b']) await stack.ask('SADD', key, ...Array.from({ length: 20_000 }, (_, i) => key + i));
  const clients = ['SUNIONSTORE both a b', 'SCARD both', 'DEL b'].map((line) => begin(stack, line));
  expect(clients.map((take) => take())).toEqual(['', '', ':1\r\n']);
  await stack.settle();
  expect(clients.map((take) => take())).toEqual([':40000\r\n', ':40000\r\n', '']);
});
