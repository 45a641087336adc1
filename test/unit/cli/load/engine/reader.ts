/** Feeds replies to the engine, whole or in chunks, and returns the resulting counts. */
import * as fc from 'fast-check';
import { expect } from 'vitest';
import { EVENT_BROKEN, FAIL_PROTOCOL, FAIL_RESET } from '../../../../../src/cli/load/engine/layout.js';
import type { Protocol } from '../../../../../src/cli/load/plan/target.js';
import type { Operation } from '../../../../../src/cli/load/plan/workload.js';
import { GET, Harness } from './harness.js';

/** A reply and its expected outcome. The outcome is undefined for a push. */
export interface Reply {
  readonly bytes: Buffer;
  readonly outcome: 'hit' | 'miss' | 'error' | undefined;
  /** The expected error text. */
  readonly text?: string;
}

export interface Reading {
  readonly hits: number;
  readonly misses: number;
  readonly failed: number;
  readonly bytes: number;
  /** Failure texts. Protocol errors are in angle brackets. */
  readonly texts: readonly string[];
  readonly events: number;
}

const IN_FLIGHT = 12;

export class Reader {
  readonly harness: Harness;
  /** Fills the memory after the input. It must not affect the result. */
  readonly #padding: number;

  constructor(
    protocol: Protocol,
    { padding = 0x0a, operation = GET }: { padding?: number; operation?: Operation } = {},
  ) {
    this.harness = new Harness({ protocol, pipeline: IN_FLIGHT, workload: { operations: [operation] } });
    this.#padding = padding;
  }

  /** Sends a batch, parses `bytes` split at the offsets `cuts`, then resets the connection. */
  read(bytes: Buffer, cuts: readonly number[] = [], { ends = false } = {}): Reading {
    const { harness } = this;
    const before = harness.counts();
    harness.failures.length = 0;
    harness.fill();
    let events = 0;
    let at = 0;
    for (const cut of [...cuts, bytes.length]) {
      if (cut <= at || events !== 0) continue;
      events = harness.receive(bytes.subarray(at, cut), 0, 0, this.#padding);
      at = cut;
    }
    if (ends) harness.exports.receivedEnd(0, 0);
    const after = harness.counts();
    const texts = harness.failures.map(({ kind, text }) => (kind === FAIL_PROTOCOL ? `<${text}>` : text));
    harness.exports.dropped(0, FAIL_RESET, 0);
    harness.exports.opened(0, 0, 0, 0);
    return {
      hits: after.hits - before.hits,
      misses: after.misses - before.misses,
      failed: after.failed - before.failed,
      bytes: after.bytesReceived - before.bytesReceived,
      texts,
      events,
    };
  }
}

function expectedOf(replies: readonly Reply[]): Reading {
  const count = (outcome: Reply['outcome']) => replies.filter((reply) => reply.outcome === outcome).length;
  return {
    hits: count('hit'),
    misses: count('miss'),
    failed: count('error'),
    bytes: replies.reduce((sum, { bytes }) => sum + bytes.length, 0),
    texts: replies.flatMap(({ text }) => (text === undefined ? [] : [text])),
    events: 0,
  };
}

/** Split offsets: either dense or a few random ones. */
function cutsOf(length: number): fc.Arbitrary<readonly number[]> {
  if (length === 0) return fc.constant([]);
  // Limit the number of splits, to keep long inputs fast.
  const step = Math.ceil(length / 1500);
  const everywhere = Array.from({ length: Math.ceil(length / step) }, (_, i) => i * step);
  return fc.oneof(
    fc.constant(everywhere),
    fc.uniqueArray(fc.nat(length), { maxLength: 12 }).map((cuts) => [...cuts].sort((a, b) => a - b)),
  );
}

/** Sequences of replies with split offsets. */
function streams(
  reply: fc.Arbitrary<Reply>,
): fc.Arbitrary<{ replies: Reply[]; bytes: Buffer; cuts: readonly number[] }> {
  return fc.array(reply, { minLength: 1, maxLength: IN_FLIGHT }).chain((replies) => {
    const bytes = Buffer.concat(replies.map((one) => one.bytes));
    return cutsOf(bytes.length).map((cuts) => ({ replies, bytes, cuts }));
  });
}

/**
 * Checks that parsing depends neither on how the input is split nor on the memory after it. The two readers must have
 * different padding.
 */
export function expectSameForAnySplit(
  reader: Reader,
  otherPadding: Reader,
  reply: fc.Arbitrary<Reply>,
  seed: number,
): void {
  fc.assert(
    fc.property(streams(reply), ({ replies, bytes, cuts }) => {
      const expected = expectedOf(replies);
      expect(reader.read(bytes)).toEqual(expected);
      expect(reader.read(bytes, cuts)).toEqual(expected);
      expect(otherPadding.read(bytes, cuts)).toEqual(expected);
    }),
    { seed, numRuns: 100 },
  );
}

export const isBroken = ({ events }: Reading): boolean => (events & EVENT_BROKEN) !== 0;

/** A random mix of protocol fragments and arbitrary bytes. */
export function garbage(words: readonly string[]): fc.Arbitrary<Buffer> {
  const piece = fc.oneof(
    { weight: 4, arbitrary: fc.constantFrom(...words).map((word) => Buffer.from(word, 'latin1')) },
    { weight: 2, arbitrary: fc.uint8Array({ maxLength: 12 }).map((bytes) => Buffer.from(bytes)) },
    { weight: 1, arbitrary: fc.bigInt({ min: -(2n ** 70n), max: 2n ** 70n }).map((n) => Buffer.from(String(n))) },
    { weight: 1, arbitrary: fc.nat(3000).map((n) => Buffer.alloc(n, 'x')) },
  );
  return fc.array(piece, { maxLength: 30 }).map((pieces) => Buffer.concat(pieces));
}
