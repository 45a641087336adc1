/** Throughput of Bloom filters, as a share of that of SADD to one set of as many elements. */

import { ourCommand } from '../support/contestants.js';
import { batchesOf, drive } from '../support/drive.js';
import { countText } from '../support/format.js';
import { compare, recordShare, type Workload } from './compare.js';
import type { Context } from './context.js';
import { elementName, type Fill, OK, ONE, store, VALUE } from './data.js';

export const BLOOM_WORKLOADS = ['BF.ADD', 'BF.EXISTS'] as const;
const ITEM_BYTES = VALUE.length;

export async function measureBloom(context: Context): Promise<void> {
  const { elements, requests, rounds, shards } = context.options;
  const item = (index: number): string => elementName(index, ITEM_BYTES);
  const fill: Fill = async (server) => {
    const reserve = ['BF.RESERVE', 'filter', '0.01', `${elements + (rounds + 1) * requests}`];
    await drive(
      server,
      batchesOf(1, 1, () => reserve),
      OK,
      1,
    );
    await drive(
      server,
      batchesOf(elements, 500, (i) => ['BF.ADD', 'filter', item(i)]),
      { type: ':', bytes: ONE.length },
      1,
    );
  };
  const workloads: Workload[] = [
    {
      name: 'SADD',
      fill: (server) => store(server, { prefix: 'pool:', keys: 1, size: elements, nameBytes: ITEM_BYTES }),
      request: (_, serial) => ['SADD', 'pool:0', item(elements + serial)],
      reply: ONE,
      isFresh: true,
    },
    {
      name: 'BF.ADD',
      fill,
      request: (_, serial) => ['BF.ADD', 'filter', item(elements + serial)],
      reply: { type: ':', bytes: ONE.length },
      isFresh: true,
    },
    // A hit reads all the item's bits, and a miss about two.
    { name: 'BF.EXISTS', fill, request: (random) => ['BF.EXISTS', 'filter', item(random.below(elements))], reply: ONE },
  ];
  const title = `A Bloom filter and a set of ${countText(elements, 'item')}`;
  await compare(context, [ourCommand(shards)], { id: 'bloom', title, workloads, pipelined: requests });
  for (const name of BLOOM_WORKLOADS) recordShare(context, { id: 'bloom', title }, name, 'SADD');
}
