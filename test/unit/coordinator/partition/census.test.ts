/** When the keys of a shard are weighed. */
import { expect, it } from 'vitest';
import type { DataParts } from '../../../../src/coordinator/partition/data/calls.js';
import { Census } from '../../../../src/coordinator/partition/data/census.js';
import { BINS } from '../../../../src/engine/layout/bins.js';
import { WEIGHT_ENTRY } from '../../../../src/engine/layout/transfer.js';

/** A shard whose keys have the same size, and are all weighed in one step. */
async function weighedShard() {
  const shard = { keys: [1000], keyBytes: 100, requests: 0, weighings: 0 };
  const exports = {
    keysInBin: (bin: number) => shard.keys[bin] ?? 0,
    requestsInBin: () => shard.requests,
    liveBytes: () => shard.keys.reduce((sum, keys) => sum + keys * shard.keyBytes, 0),
  };
  const call = async () => {
    shard.weighings++;
    const weights = Buffer.alloc(BINS * WEIGHT_ENTRY);
    weights.set(
      new Uint8Array(new Float64Array(shard.keys.flatMap((keys) => [keys, keys * shard.keyBytes, 0])).buffer),
    );
    return { payload: Buffer.from(`*2\r\n:0\r\n$${weights.length}\r\n${weights.toString('latin1')}\r\n`, 'latin1') };
  };
  const census = new Census({ ports: [{ shard: 0, engine: { exports } }], internal: { call } } as unknown as DataParts);
  expect((await census.sizes()).bytes[0]).toBe(100_000);
  shard.weighings = 0;
  return { shard, census };
}

it.each([
  ['never while it is idle', 0, 0],
  ['now and then while it keeps its size', 500, 2],
])('%s', async (_, requests, weighings) => {
  const { shard, census } = await weighedShard();
  for (let i = 0; i < 16; i++) {
    shard.requests += requests;
    expect((await census.sizes()).requests[0]).toBe(shard.requests);
  }
  expect(shard.weighings).toBe(weighings);
});

it.each([
  ['its values grow', { keyBytes: 110 }, [110_000, 0]],
  ['smaller keys take the place of others', { keys: [2000], keyBytes: 50 }, [100_000, 0]],
  ['a bin gets its first keys', { keys: [1000, 1], keyBytes: 101 }, [101_000, 101]],
])('at once when %s', async (_, change, bytes) => {
  const { shard, census } = await weighedShard();
  Object.assign(shard, change, { requests: 1 });
  expect((await census.sizes()).bytes.slice(0, 2)).toEqual(bytes);
});
