/** A replay gets no housekeeping, and its entries lie in the past. Dead data must not pile up all the same. */
import { expect, it } from 'vitest';
import { commandId } from '../../../src/config/commands/table.js';
import { BATCH_LOGGED, BATCH_SILENT, PROTOCOL_RESP2 } from '../../../src/engine/layout/batch.js';
import { DIRECT_IN, DIRECT_OUT, DIRECT_OUT_SIZE, MIB, PAGE } from '../../../src/engine/layout/memory.js';
import { MARK_SIZE, writeMark } from '../../../src/rings/messages/commit.js';
import { writeBatch } from '../../../src/rings/messages/frames.js';
import type { Engine } from '../../../src/shards/wasm/engine.js';
import { Stack } from '../../support/stack.js';

const ROUNDS = 100;
const ROUND_MS = 100;
const VALUE = 'v'.repeat(8000);
/** 256 KB a round. */
const NAMES = Array.from({ length: 32 }, (_, i) => `n${i}`);
const FIELDS = NAMES.flatMap((name) => [name, VALUE]);
const HEADER = {
  connection: 0,
  exchange: 0,
  flags: BATCH_LOGGED | BATCH_SILENT,
  database: 0,
  protocol: PROTOCOL_RESP2,
};

type Words = readonly (string | number)[];

/** Runs each round's commands as an entry of an hour ago. Returns the size that the heap has reached. */
function replay(round: (i: number) => Words[]): number {
  const stack = new Stack();
  const { exports, bytes, memory } = stack.shards[0] as Engine;
  const now = stack.clock.now();
  const area = [DIRECT_OUT, DIRECT_OUT + DIRECT_OUT_SIZE, now] as const;
  exports.setReplicated(1);
  for (let i = 0; i < ROUNDS; i++) {
    const mark = { index: i + 1, timeMs: now - 3_600_000 + i * ROUND_MS, aheadMs: 0, databases: 16 };
    writeMark(new DataView(memory.buffer), DIRECT_IN, mark);
    exports.execute(DIRECT_IN, DIRECT_IN + MARK_SIZE, ...area);
    for (const [name, ...words] of round(i)) {
      const args = words.map((word) => Buffer.from(String(word)));
      const key = args[0] ?? Buffer.alloc(0);
      bytes.set(key, DIRECT_IN);
      const batch = writeBatch(HEADER, commandId(name as string), args, exports.hashOf(DIRECT_IN, key.length));
      bytes.set(batch, DIRECT_IN);
      exports.execute(DIRECT_IN, DIRECT_IN + batch.length, ...area);
      while (exports.suspendedLogged() !== 0) exports.runJobs(...area);
    }
  }
  expect([exports.logFailures(), exports.logIndex()]).toEqual([0, ROUNDS]);
  return exports.heapPages() * PAGE;
}

const sets = (i: number, ...more: Words): Words[] => NAMES.map((name) => ['set', `${name}:${i}`, VALUE, ...more]);

it('keeps what lives', () => {
  expect(replay((i) => sets(i, 'PX', 7_200_000))).toBeGreaterThan(24 * MIB);
});

it.each<[string, (i: number) => Words[]]>([
  ['expired keys', (i) => sets(i, 'PX', ROUND_MS)],
  [
    'expired fields',
    (i) => [
      ['hset', i, 'kept', 1, ...FIELDS],
      ['hpexpire', i, ROUND_MS, 'FIELDS', NAMES.length, ...NAMES],
    ],
  ],
  ['flushed keys', (i) => [['flushdb'], ...sets(i)]],
  [
    'deleted collections',
    (i) => [
      ['rpush', i, ...FIELDS],
      ['unlink', i - 1],
    ],
  ],
  [
    'evicted collections',
    (i) => [
      ['hset', i, ...FIELDS],
      ['_evict', 0, i - 1],
    ],
  ],
])('frees %s', (_, round) => {
  expect(replay(round)).toBeLessThan(4 * MIB);
});
