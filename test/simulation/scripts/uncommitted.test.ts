/** A script that the leader runs before earlier writes are committed sees what those writes then really leave. */
import { expect, it } from 'vitest';
import { NEWEST_LEVEL } from '../../../src/config/commands/levels.js';
import { commandId } from '../../../src/config/commands/table.js';
import { CONN_AUTHENTICATED, CONN_MEMCACHED } from '../../../src/engine/layout/connection.js';
import { KEY_KINDS } from '../../support/key-kinds.js';
import { request } from '../../support/resp.js';
import type { SimulatedNode } from './node.js';
import { inWorld, type World } from './play.js';

const SCRIPT = ['EVAL', "redis.call('INCR', 'runs') return redis.call(unpack(ARGV))", 0];
const KEYS = 'a b c d e f';
const MSET = 'MSET a 1 b 2 c 3 d 4 e 5 f 6';

/** Writes, and reads that they change. */
const CASES: (readonly [readonly string[], readonly string[]])[] = [
  ...KEY_KINDS.filter(({ writes }) => writes.join().length < 500).map(
    ({ name, writes, reads }) =>
      [writes, Object.keys(reads)].map((lines) => lines.map((line) => line.replaceAll('@', name))) as [
        string[],
        string[],
      ],
  ),
  [[MSET, 'DEL a c e', 'RENAME b a', 'COPY d c', 'RENAME f e'], [`MGET ${KEYS}`]],
  [[`SADD drawn ${KEYS} g h i j k l`, 'SPOP drawn 3', 'MULTI', 'SPOP drawn 3', 'EXEC'], ['SORT_RO drawn ALPHA']],
  [
    ['XADD timed * f v', 'EXPIRE timed 1000'],
    ['XRANGE timed - +', 'PEXPIRETIME timed'],
  ],
  [['CACHE.SET page v TAGS t', 'CACHE.INVALIDATE t'], ['EXISTS page']],
  [[MSET, 'MOVE a 1', 'SWAPDB 0 1'], [`MGET ${KEYS}`]],
  [[MSET, 'FLUSHALL'], [`MGET ${KEYS}`]],
];

async function pipeline(world: World, node: SimulatedNode, writes: readonly string[], reads: readonly string[]) {
  const words = (line: string) => line.split(' ');
  const all = [...writes.map(words), ...reads.flatMap((line) => [[...SCRIPT, ...words(line)], words(line)])];
  const client = node.stack.connect();
  const replies: string[] = [];
  client.send(Buffer.concat(all.map((args) => request(...args))));
  await world.until('the replies', () => replies.push(...client.takeReplies().map(String)) === all.length);
  expect(
    replies.filter((reply) => reply.startsWith('-')),
    `${writes}`,
  ).toEqual([]);
  for (let i = writes.length; i < all.length; i += 2) expect(replies[i], `${all[i + 1]}`).toBe(replies[i + 1]);
  return replies.at(-1);
}

it.each([1, 5, 9])('whatever the writes and the shards of their nodes (seed %i)', { timeout: 300_000 }, (seed) =>
  inWorld(seed, async (world) => {
    world.isFaulty = false;
    world.level = NEWEST_LEVEL;
    await world.settle();
    for (const { id } of world.nodes) world.delays.set(id, 20);
    const node = world.nodes.find(({ raft }) => raft?.role !== 'leader') as SimulatedNode;
    for (const [writes, reads] of CASES) await pipeline(world, node, writes, reads);

    await pipeline(world, node, [MSET, 'EXPIRE a 100'], []);
    const { internal } = node.stack.parts;
    for (const [onlyVolatile, key] of ['1a', '1b', '0c']) {
      const args = [Buffer.from(onlyVolatile), Buffer.from(key)];
      const shard = internal.shardOf(args[1]);
      void internal.callThroughLog(shard, commandId('_evict'), args, {}, (bytes) =>
        node.log.lane.proposeOwn([{ shard, bytes }]),
      );
    }
    expect(await pipeline(world, node, [], ['EXISTS a b c'])).toBe(':1\r\n');

    node.stack.connect(CONN_AUTHENTICATED | CONN_MEMCACHED).send(Buffer.from('incr d 10\r\n'));
    expect(await pipeline(world, node, ['INCR d'], ['GET d'])).toBe('$2\r\n15\r\n');
  }),
);
