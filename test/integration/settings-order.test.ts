/** A command that changes a setting of the shards takes effect before the next request, whichever lane that takes. */
import { once } from 'node:events';
import { connect } from 'node:net';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { type Mode, Racers } from '../support/racers.js';
import { waitFor } from '../support/wait.js';

const ROUNDS = 20;
const MODES: Mode[] = [
  { shards: 1 },
  { shards: 4, dispatch: 'ring' },
  { shards: 1, appendonly: true },
  { shards: 4, appendonly: true, dispatch: 'ring' },
  { shards: 2, role: 'leader' },
  { shards: 2, role: 'follower' },
];
const inTransaction = (...lines: string[]) => ['MULTI', ...lines, 'EXEC'];
const FORMS = {
  'a pipeline': (...lines: string[]) => lines,
  'a transaction': inTransaction,
  'a pipeline that begins with a transaction': (first: string, ...rest: string[]) => [...inTransaction(first), ...rest],
};

describe.each(MODES)('with %j', (mode) => {
  let racers: Racers;

  beforeAll(async () => {
    racers = await Racers.start(mode);
  }, 90_000);
  afterAll(() => racers.close());

  /** Opens a connection. The function sends a pipeline, and returns its replies and the pushes that it has caused. */
  async function open() {
    const socket = connect(racers.node.server.listeners.addresses[0]?.port as number, '127.0.0.1').setNoDelay(true);
    onTestFinished(() => void socket.destroy());
    let text = '';
    socket.on('data', (bytes) => (text += bytes));
    const ask = async (...lines: string[]) => {
      text = '';
      for (const [i, part] of [lines, []].entries()) {
        socket.write([...part, `ECHO end${i}`, ''].join('\r\n'));
        while (!text.includes(`end${i}`)) await once(socket, 'data');
      }
      return text;
    };
    await ask('HELLO 3');
    return ask;
  }

  it('serves a waiter only after a transaction that changes a setting', async () => {
    const ask = await open();
    const popped = racers.client(0).call(['BLPOP', 'list', 0]);
    await waitFor(() => racers.node.server.parts.blocking.hasWaiters);
    await ask(...inTransaction('LPUSH list early', 'CONFIG SET notify-keyspace-events ""', 'LSET list 0 late'));
    expect(String(await popped)).toBe('list,late');
  });

  describe.each(Object.entries(FORMS))('%s', (_, form) => {
    // A transaction changes the shards' options after its last command.
    const outside = it.skipIf(form === inTransaction);

    it('tracks the read that follows CLIENT TRACKING ON', async () => {
      const ask = await open();
      for (let round = 0; round < ROUNDS; round++) {
        await ask('CLIENT TRACKING OFF', 'SET a 1');
        const text = await ask(...form('CLIENT TRACKING ON', 'GET a', 'SET {a}other 1'));
        expect(text + (await ask('INCR a'))).toContain('invalidate');
      }
      await ask('CLIENT TRACKING OFF');
    });

    it('broadcasts the write that follows CLIENT TRACKING ON BCAST', async () => {
      const ask = await open();
      for (let round = 0; round < ROUNDS; round++) {
        await ask('CLIENT TRACKING OFF', 'SET a 1');
        expect(await ask(...form('CLIENT TRACKING ON BCAST', 'INCR a'))).toContain('invalidate');
      }
      await ask('CLIENT TRACKING OFF');
    });

    it('announces the write that follows a change of notify-keyspace-events', async () => {
      const ask = await open();
      await ask('SUBSCRIBE __keyspace@0__:a');
      for (let round = 0; round < ROUNDS; round++) {
        expect(await ask(...form('CONFIG SET notify-keyspace-events KA', 'SET a 1'))).toContain('message');
        expect(await ask(...form('CONFIG SET notify-keyspace-events ""', 'SET a 1'))).not.toContain('message');
      }
    });

    it('announces the write that precedes a change of notify-keyspace-events', async () => {
      const ask = await open();
      await ask('SUBSCRIBE __keyspace@0__:a');
      for (let round = 0; round < ROUNDS; round++) {
        expect(await ask(...form('SET a 1', 'CONFIG SET notify-keyspace-events KA'))).not.toContain('message');
        expect(await ask(...form('SET a 1', 'CONFIG SET notify-keyspace-events ""'))).toContain('message');
      }
    });

    it('announces only the writes between two changes of notify-keyspace-events, beside tracking', async () => {
      const ask = await open();
      await ask('CLIENT TRACKING ON BCAST', 'SUBSCRIBE __keyspace@0__:a');
      const [on, off] = ['CONFIG SET notify-keyspace-events KA', 'CONFIG SET notify-keyspace-events ""'];
      await ask(off);
      const text = await ask(...form('SET a 1', on, 'INCR a', off, 'APPEND a 1'));
      expect(text.match(/^(set|incrby|append)\b/gm)).toEqual(['incrby']);
      expect(text).toContain('invalidate');
      await ask('CLIENT TRACKING OFF');
    });

    it('announces only the writes between SUBSCRIBE and UNSUBSCRIBE', async () => {
      const ask = await open();
      await ask('CONFIG SET notify-keyspace-events KA');
      const text = await ask(...form('SET a 1', 'SUBSCRIBE __keyspace@0__:a', 'INCR a', 'UNSUBSCRIBE', 'APPEND a 1'));
      expect(text.match(/^(set|incrby|append)\b/gm)).toEqual(['incrby']);
      await ask('CONFIG SET notify-keyspace-events ""');
    });

    outside("encodes the write that follows a change of an encoding's limit", async () => {
      const ask = await open();
      for (let round = 0; round < ROUNDS; round++) {
        const [entries, encoding] = round % 2 === 0 ? [0, 'hashtable'] : [128, 'listpack'];
        await ask('DEL h');
        await ask(...form(`CONFIG SET hash-max-listpack-entries ${entries}`, 'HSET h f v'));
        expect(await ask('OBJECT ENCODING h')).toContain(encoding);
      }
    });

    outside('counts the use of a key that follows a change to LFU', async () => {
      const ask = await open();
      for (let round = 0; round < ROUNDS; round++) {
        await ask('CONFIG SET maxmemory-policy allkeys-lru');
        const text = await ask(...form('CONFIG SET maxmemory-policy allkeys-lfu', 'SET a 1', 'OBJECT FREQ a'));
        expect(text).not.toContain('-ERR');
      }
    });
  });
});
