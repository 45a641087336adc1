/**
 * XREAD BLOCK with `$` gets the entry of every write that arrives after it. The clients are in-process, because the
 * system does not report two sockets in the order in which they were written.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { InProcessClient } from '../../../dist/acceptor/clients/in-process/client.js';
import type { Replication } from '../../../dist/acceptor/replication/replication.js';
import { LONG, UnitServer } from '../../support/unit-server.js';
import { names } from '../../support/values.js';
import { waitFor } from '../../support/wait.js';

const ADD = "return redis.call('XADD', KEYS[1], '2', 'f', 'first')";
const WRITES: [string, string[][]][] = [
  ['XADD', [['XADD', 's', '2', 'f', 'first']]],
  ['a transaction', [['MULTI'], ['XADD', 's', '2', 'f', 'first'], ['EXEC']]],
  ['a script', [['EVAL', ADD, '1', 's']]],
  ['a long script', [['EVAL', LONG + ADD, '1', 's']]],
];

describe.each([
  { shards: 1 },
  { shards: 4 },
  { shards: 4, dispatch: 'ring' },
  { shards: 1, appendonly: true },
  { shards: 4, appendonly: true },
] as const)('with %j', (options) => {
  let s: UnitServer;
  beforeAll(async () => {
    s = await UnitServer.start(options);
  });
  beforeEach(async () => {
    await s.call('FLUSHALL');
    await s.call('XADD', 's', '1', 'f', 'old');
  });
  afterAll(() => s.close());

  function connect(): InProcessClient {
    const client = new InProcessClient(s.server.parts);
    onTestFinished(() => client.close());
    return client;
  }

  /** Sends the reads and then the writes, in one tick. Returns the ID of each reader's first entry. */
  async function race(readers: number, streams: string[], writes: string[][]): Promise<unknown[]> {
    const reads = Array.from({ length: readers }, () =>
      connect().call(['XREAD', 'COUNT', 1, 'BLOCK', 0, 'STREAMS', ...streams, ...streams.map(() => '$')]),
    );
    let answered = 0;
    for (const read of reads) void read.then(() => answered++);
    const writer = connect();
    await Promise.all(writes.map((words) => writer.call(words)));
    // A second entry wakes the readers that have missed the first.
    await waitFor(() => s.server.parts.blocked.size + answered === readers);
    await writer.call(['XADD', 's', '3', 'f', 'second']);
    return (await Promise.all(reads)).map((reply) => /\d-0/.exec(String([...(reply as Iterable<unknown>)]))?.[0]);
  }

  describe.each(WRITES)('%s does not overtake', (_, writes) => {
    it('a reader', async () => {
      expect(await race(1, ['s'], writes)).toEqual(['2-0']);
    });

    it('a reader of several shards', async () => {
      expect(await race(1, [...s.keys, 's'], writes)).toEqual(['2-0']);
    });

    it('more readers than one lock round starts', async () => {
      expect(new Set(await race(300, ['s'], writes))).toEqual(new Set(['2-0']));
    });

    it('a reader of 64 streams', async () => {
      expect(await race(1, [...names('other', 63), 's'], writes)).toEqual(['2-0']);
    });

    it.runIf('appendonly' in options)('a reader that waits until the node is up to date', async () => {
      const log = s.server.parts.replication() as Replication;
      const readable = log.readable.bind(log);
      vi.spyOn(log, 'mayRead').mockReturnValueOnce(false);
      vi.spyOn(log, 'readable').mockImplementationOnce(() => sleep(20).then(readable));
      onTestFinished(() => void vi.restoreAllMocks());
      expect(await race(1, ['s'], writes)).toEqual(['2-0']);
    });

    it.each([
      ['reads', "redis.call('XLEN', 's')"],
      ['writes', "redis.call('XLEN', 's') redis.call('SET', 'other', 1)"],
    ])('a reader that waits for the end of a script that %s', async (_, source) => {
      const script = await s.stall(source);
      const ids = race(1, ['s'], writes);
      await s.waiting(3);
      await script.finish();
      expect(await ids).toEqual(['2-0']);
    });
  });
});
