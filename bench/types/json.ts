/** Throughput on JSON documents: whole ones against strings, and one number in a large one against that in a small one. */

import { ourCommand } from '../support/contestants.js';
import { batchesOf, drive } from '../support/drive.js';
import { compare, recordShare, type Workload } from './compare.js';
import type { Context } from './context.js';
import { type Fill, OK } from './data.js';
import type { WorkloadName } from './options.js';

const KEYS = 1000;
const KB = 1000;
/** Sums stay seven digits long, and so do the replies. */
const START = 1_000_000;
const SUM = { type: '$', bytes: `$9\r\n[${START}]\r\n`.length } as const;

/** What each workload is compared with. */
export const JSON_SHARES = [
  ['JSON.GET', 'GET'],
  ['JSON.SET', 'SET'],
  ['JSON.NUMINCRBY-nested', 'JSON.NUMINCRBY'],
  ['JSON.NUMINCRBY-wide', 'JSON.NUMINCRBY'],
  ['JSON.NUMINCRBY-long', 'JSON.NUMINCRBY'],
] as const;

/** About 1 kB, with 60 values of all kinds. */
const ORDER = {
  id: 'ord_8f14e45fceea167a',
  status: 'shipped',
  isGift: false,
  coupon: null,
  createdAt: '2026-03-14T09:26:53.589Z',
  customer: { id: 48_213, name: 'Zoe Hartmann', email: 'zoe.hartmann@example.com', tags: ['returning', 'newsletter'] },
  address: { street: 'Lindenstrasse 14', city: 'Leipzig', zip: '04103', position: [51.3397, 12.3731] },
  items: Array.from({ length: 6 }, (_, i) => ({
    sku: `SKU-${4100 + i * 37}`,
    title: `Stoneware mug, glaze no. ${i}`,
    quantity: i + 1,
    price: 12.95 + i,
    inStock: true,
  })),
  note: 'Please leave the parcel with the neighbour, and ring "Hartmann" twice.',
  views: START,
};

function increments(
  name: WorkloadName,
  document: unknown,
  places: number,
  pathOf: (place: number) => string,
): Workload {
  return {
    name,
    fill: async (server) =>
      void (await drive(
        server,
        batchesOf(1, 1, () => ['JSON.SET', name, '$', JSON.stringify(document)]),
        OK,
        1,
      )),
    request: (random) => ['JSON.NUMINCRBY', name, pathOf(random.below(places)), '1'],
    reply: SUM,
  };
}

function workloads(): Workload[] {
  const text = JSON.stringify(ORDER);
  const reply = `$${text.length}\r\n${text}\r\n`;
  const set = (i: number): string[] => ['SET', `text:${i}`, text];
  const jsonSet = (i: number): string[] => ['JSON.SET', `json:${i}`, '$', text];
  const fill: Fill = async (server) => {
    for (const request of [set, jsonSet]) await drive(server, batchesOf(KEYS, 100, request), OK, 1);
  };
  const numbers = (count: number): number[] => Array.from({ length: count }, () => START);
  const [wide, long] = [50 * KB, 125 * KB];
  const members = Object.fromEntries(numbers(wide).map((value, i) => [`user${i}`, value]));
  return [
    { name: 'GET', fill, request: (random) => ['GET', `text:${random.below(KEYS)}`], reply },
    { name: 'JSON.GET', fill, request: (random) => ['JSON.GET', `json:${random.below(KEYS)}`], reply },
    { name: 'SET', fill, request: (random) => set(random.below(KEYS)), reply: OK },
    { name: 'JSON.SET', fill, request: (random) => jsonSet(random.below(KEYS)), reply: OK },
    increments('JSON.NUMINCRBY', ORDER, 1, () => '$.views'),
    increments('JSON.NUMINCRBY-nested', { orders: numbers(KB).map(() => ORDER) }, KB, (i) => `$.orders[${i}].views`),
    increments('JSON.NUMINCRBY-wide', members, wide, (i) => `$.user${i}`),
    increments('JSON.NUMINCRBY-long', numbers(long), long, (i) => `$[${i}]`),
  ];
}

export async function measureJson(context: Context): Promise<void> {
  const { requests, shards } = context.options;
  const title = 'JSON documents of 1 kB, and of 1 MB (nested, wide, long)';
  await compare(context, [ourCommand(shards)], { id: 'json', title, workloads: workloads(), pipelined: requests });
  for (const [name, base] of JSON_SHARES) recordShare(context, { id: 'json', title }, name, base);
}
