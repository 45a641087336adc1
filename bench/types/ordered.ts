/** Throughput of lists, sorted sets and streams: updates, access by rank, ranges, and a queue. */

import { floorCommand } from '../support/floor.js';
import { countText } from '../support/format.js';
import type { Random } from '../support/requests.js';
import { CONNECTIONS, compare, type Workload } from './compare.js';
import type { Context } from './context.js';
import { type Fill, INTEGER, ONE, SMALL, VALUE, VALUE_REPLY } from './data.js';
import {
  arrayReply,
  bulk,
  element,
  entriesReply,
  entryFields,
  membersByRank,
  scattered,
  storeLists,
  storeSortedSets,
  storeStreams,
} from './ordered-data.js';
import { getWorkload } from './throughput.js';

/** Elements of the keys that ranges are read from. */
const RANGE_SOURCE = 1000;
const GET_KEYS = 10_000;
const SCORE_LIMIT = 1_000_003;

/** Each pop draws the same keys as its push, so every list returns to its size. */
function listWorkloads(keys: number, size: number): Workload[] {
  const fill: Fill = (server) => storeLists(server, { prefix: 'list:', keys, size }, () => VALUE);
  const key = (random: Random): string => `list:${random.below(keys)}`;
  return (['L', 'R'] as const).flatMap((end): Workload[] => [
    {
      name: `${end}PUSH`,
      fill,
      request: (random) => [`${end}PUSH`, key(random), VALUE],
      reply: INTEGER,
      canned: `:${size}\r\n`,
    },
    {
      name: `${end}POP`,
      needs: `${end}PUSH`,
      request: (random) => [`${end}POP`, key(random)],
      reply: VALUE_REPLY,
      canned: VALUE_REPLY,
    },
  ]);
}

function sortedSetWorkloads(keys: number, size: number): Workload[] {
  const boards: Fill = (server) => storeSortedSets(server, { prefix: 'board:', keys, size });
  // Not drawn from `random`: scores must differ between rounds, and ZPOPMIN must draw the same keys as ZADD.
  const score = (serial: number): string => String(Math.floor((scattered(serial, SCORE_LIMIT) / SCORE_LIMIT) * size));
  return [
    {
      name: 'ZADD',
      fill: (server) => storeSortedSets(server, { prefix: 'pool:', keys, size }),
      request: (random, serial) => ['ZADD', `pool:${random.below(keys)}`, score(serial), element(size + serial)],
      reply: ONE,
      isFresh: true,
    },
    {
      name: 'ZPOPMIN',
      needs: 'ZADD',
      request: (random) => ['ZPOPMIN', `pool:${random.below(keys)}`],
      reply: /\*2\r\n\$16\r\ne\d{15}\r\n\$\d+\r\n\d+\r\n/,
    },
    {
      name: 'ZADD-update',
      fill: boards,
      request: (random, serial) => ['ZADD', `board:${random.below(keys)}`, score(serial), element(random.below(size))],
      reply: ':0\r\n',
      isFresh: true,
    },
    {
      name: 'ZINCRBY',
      fill: boards,
      request: (random) => [
        'ZINCRBY',
        `board:${random.below(keys)}`,
        String(1 + random.below(100)),
        element(random.below(size)),
      ],
      reply: /\$\d+\r\n\d+\r\n/,
    },
  ];
}

function streamWorkload(keys: number, size: number): Workload {
  return {
    name: 'XADD',
    fill: (server) => storeStreams(server, { prefix: 'stream:', keys, size }),
    request: (random, serial) => ['XADD', `stream:${random.below(keys)}`, '*', ...entryFields(serial)],
    reply: /\$\d+\r\n\d{13}-\d+\r\n/,
  };
}

function rankWorkloads(size: number): Workload[] {
  return [
    {
      name: 'ZRANK',
      fill: (server) => storeSortedSets(server, { prefix: 'ranked:', keys: 1, size }),
      request: (random) => ['ZRANK', 'ranked:0', element(random.below(size))],
      reply: { type: ':', to: ([, , member = '']) => `:${scattered(Number(member.slice(1)), size)}\r\n` },
    },
    {
      name: 'LINDEX',
      fill: (server) => storeLists(server, { prefix: 'indexed:', keys: 1, size }),
      request: (random) => ['LINDEX', 'indexed:0', String(Math.floor(size * 0.495) + random.below(size / 100))],
      reply: { type: '$', to: ([, , index]) => bulk(element(Number(index))) },
      canned: bulk(element(0)),
      peerShare: 0.2,
    },
  ];
}

export function measureOrdered(context: Context, id: 'ordered-small' | 'ordered-large'): Promise<void> {
  const { elements, requests } = context.options;
  const size = id === 'ordered-small' ? SMALL : elements;
  const keys = Math.ceil(elements / size);
  const workloads = [...listWorkloads(keys, size), ...sortedSetWorkloads(keys, size), streamWorkload(keys, size)];
  if (id === 'ordered-large') workloads.push(...rankWorkloads(size));
  const title = `Lists, sorted sets and streams, ${countText(keys, 'key')} of ${countText(size, 'element')}`;
  const floor = context.options.floor && id === 'ordered-large' ? [floorCommand(workloads)] : [];
  return compare(context, [...context.contestants, ...floor], { id, title, workloads, pipelined: requests * 0.75 });
}

export function measureRanges(context: Context): Promise<void> {
  const source = { keys: 1, size: RANGE_SOURCE };
  const list: Fill = (server) => storeLists(server, { ...source, prefix: 'list:' });
  const member = membersByRank(RANGE_SOURCE);
  const workloads: Workload[] = [
    ...([100, 300, 600] as const).map(
      (count): Workload => ({
        name: `LRANGE-${count}`,
        fill: list,
        request: () => ['LRANGE', 'list:0', '0', String(count - 1)],
        reply: arrayReply(count, element),
      }),
    ),
    {
      name: 'ZRANGE-100',
      fill: (server) => storeSortedSets(server, { ...source, prefix: 'board:' }),
      request: () => ['ZRANGE', 'board:0', '0', '99', 'WITHSCORES'],
      reply: arrayReply(100, (rank) => [member(rank), String(rank)]),
    },
    {
      name: 'XRANGE-100',
      fill: (server) => storeStreams(server, { ...source, prefix: 'stream:' }),
      request: () => ['XRANGE', 'stream:0', '-', '+', 'COUNT', '100'],
      reply: entriesReply(0, 100),
    },
  ];
  const count = context.options.requests / 25;
  const title = `Ranges from the start of ${countText(RANGE_SOURCE, 'element')}`;
  return compare(context, context.contestants, { id: 'ranges', title, workloads, pipelined: count, single: count });
}

export function measureQueue(context: Context): Promise<void> {
  const jobs: Workload = {
    name: 'BRPOP',
    request: () => ['BRPOP', 'queue', '0'],
    reply: `*2\r\n${bulk('queue')}${VALUE_REPLY}`,
    producer: { request: ['LPUSH', 'queue', VALUE], reply: INTEGER },
  };
  return compare(context, context.contestants, {
    id: 'queue',
    title: `A queue with ${CONNECTIONS} producers and ${CONNECTIONS} consumers (a BRPOP includes its LPUSH)`,
    workloads: [getWorkload(GET_KEYS), jobs],
    single: context.options.requests / 10,
  });
}
