import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { decodeCursor, encodeCursor, PASS_IDS } from '../../../../../src/coordinator/partition/everywhere/cursor.js';
import type { Request } from '../../../../../src/coordinator/partition/everywhere/part.js';
import { Passes } from '../../../../../src/coordinator/partition/everywhere/passes.js';
import { scanPage } from '../../../../../src/coordinator/partition/everywhere/scan.js';
import { binsOfDatabase, firstMap } from '../../../../../src/coordinator/partition/protocol/map.js';
import { tagIn } from '../../../../support/groups.js';

describe('the cursor of a scan over all groups', () => {
  const upTo = (max: number) => fc.integer({ min: 0, max });

  it('keeps what the engine needs, in 64 bits', () => {
    const parts = fc.tuple(upTo(PASS_IDS - 1), upTo(63), upTo(63), upTo(63), upTo(22), upTo(2 ** 32 - 1));
    fc.assert(
      fc.property(parts, ([pass, last, shard, bucket, depth, bits]) => {
        const prefix = bits - (bits % 2 ** (32 - depth));
        const inner = BigInt(Math.min(shard, last) + bucket * 64 + depth * 4096) | (BigInt(prefix) << 17n);
        const cursor = encodeCursor({ pass, shards: last + 1, inner });
        expect(cursor).toBeLessThan((last + 1) * 2 ** depth <= 2 ** 15 ? 10n ** 14n : 2n ** 64n);
        expect(decodeCursor(cursor)).toEqual({ pass, shards: last + 1, inner });
      }),
    );
  });
});

const BINS = Array.from({ length: 12 }, (_, bin) => bin);
const KEYS = BINS.map(tagIn);

/** Three groups with a key in each of the first bins. A page has one bin, and the number of shards decides the order. */
function model() {
  const first = firstMap('id', 1, '0');
  const state = {
    map: { ...first, claims: first.claims.map((_, bin) => ({ owner: `${bin % 3}`, epoch: 1 })) },
    shards: 1,
    passes: new Passes(),
    ask: async (group: string, _database: number, [, cursor]: Request) => {
      const at = Number(cursor) / 64;
      const bin = state.shards === 1 ? at : BINS.length - 1 - at;
      const coverage = state.map.claims.map(({ owner, epoch }) => (owner === group ? epoch : 0));
      const next = Buffer.from(String(((at + 1) % BINS.length) * 64));
      return {
        reply: [next, coverage[bin] === 0 ? [] : [Buffer.from(KEYS[bin] ?? '')]],
        coverage,
        shards: state.shards,
      };
    },
  };
  return state;
}

async function scanAll(state: ReturnType<typeof model>, afterPage: (page: number) => void): Promise<string[]> {
  const found: string[] = [];
  for (let page = 0, cursor = 0n; page === 0 || cursor !== 0n; page++) {
    const [next, keys] = await scanPage(state, { database: 0, bins: binsOfDatabase(0) }, cursor, []);
    found.push(...Array.from(keys, String));
    cursor = next;
    afterPage(page);
    expect(page).toBeLessThan(1000);
  }
  return found.sort();
}

describe('a scan over all groups', () => {
  it('returns each key once while nothing moves, even if each page is asked of another node', async () => {
    const state = model();
    const found = await scanAll(state, () => {
      state.passes = new Passes();
    });
    expect(found).toEqual(KEYS.toSorted());
  });

  it('misses no key through moves, other nodes and other numbers of shards', async () => {
    const kind = fc.constantFrom('move', 'move', 'move', 'node', 'shards');
    const events = fc.array(fc.tuple(fc.nat(60), kind, fc.nat(11), fc.nat(2)), { maxLength: 20 });
    await fc.assert(
      fc.asyncProperty(events, async (all) => {
        const state = model();
        const found = await scanAll(state, (page) => {
          for (const [, what, bin, to] of all.filter(([when]) => when === page)) {
            const { claims } = state.map;
            const claim = { owner: `${to}`, epoch: (claims[bin]?.epoch ?? 0) + 2 };
            if (what === 'move') state.map = { ...state.map, claims: claims.with(bin, claim) };
            else if (what === 'node') state.passes = new Passes();
            else state.shards = 3 - state.shards;
          }
        });
        expect([...new Set(found)]).toEqual(KEYS.toSorted());
      }),
    );
  });
});
