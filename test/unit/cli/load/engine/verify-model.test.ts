/** --verify has no false positives against a model of a correct server. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { FAIL_MISSING, FAIL_RESET, FAIL_STALE, FAIL_WRONG } from '../../../../../src/cli/load/engine/layout.js';
import { random } from '../report/random.js';
import { type Changes, GET, Harness, INSERT, MODIFY, SET } from './harness.js';
import { bulk, parseCommands } from './requests.js';

const SEED = 51;
const VIOLATIONS: readonly number[] = [FAIL_MISSING, FAIL_STALE, FAIL_WRONG];

interface Request {
  readonly name: string;
  readonly key: string;
  readonly value: Buffer | undefined;
  reply?: Buffer;
}

/**
 * Executes each request atomically at some time between its arrival and its reply: in order per connection, in any
 * order across connections. Writes from a broken connection may still take effect.
 */
class Server {
  readonly store = new Map<string, Buffer>();
  readonly arrived: Request[][];
  readonly #draw: () => number;
  readonly #orphans: Request[] = [];

  constructor(connections: number, draw: () => number) {
    this.arrived = Array.from({ length: connections }, () => []);
    this.#draw = draw;
  }

  take(connection: number, bytes: Buffer): void {
    for (const [name, key, value] of parseCommands(bytes)) {
      this.arrived[connection]?.push({ name: String(name), key: String(key), value: value && Buffer.from(value) });
    }
  }

  execute(connection: number): void {
    const next = this.arrived[connection]?.find(({ reply }) => reply === undefined);
    if (next !== undefined) next.reply = this.#apply(next);
  }

  #apply({ name, key, value }: Request): Buffer {
    if (name === 'GET') return bulk(this.store.get(key));
    if (this.#draw() < 0.1) return Buffer.from('-OOM not now\r\n');
    this.store.set(key, value as Buffer);
    return Buffer.from('+OK\r\n');
  }

  /** Dequeues a random number of finished replies. */
  replies(connection: number): Buffer {
    const queue = this.arrived[connection] ?? [];
    const leaving: Buffer[] = [];
    while (queue[0]?.reply !== undefined && this.#draw() < 0.7) leaving.push(queue.shift()?.reply as Buffer);
    return Buffer.concat(leaving);
  }

  break(connection: number): void {
    this.#orphans.push(...(this.arrived[connection]?.splice(0) ?? []).filter(({ reply }) => reply === undefined));
  }

  executeOrphan(): void {
    const i = Math.floor(this.#draw() * this.#orphans.length);
    const [orphan] = this.#orphans.splice(i, 1);
    if (orphan !== undefined) this.#apply(orphan);
  }
}

const CONNECTIONS = 4;

function simulate(seed: number, rollsBack = false): { violations: number; checked: number } {
  const draw = random(seed);
  const changes: Changes = {
    seed,
    connections: CONNECTIONS,
    pipeline: 1 + Math.floor(draw() * 4),
    workload: { operations: [GET, SET, MODIFY, { ...INSERT, weight: 0.1 }], keys: 3, verify: true },
  };
  const harness = new Harness(changes);
  const server = new Server(CONNECTIONS, draw);
  const past: Buffer[] = [];
  for (let step = 0; step < 1000; step++) {
    const connection = Math.floor(draw() * CONNECTIONS);
    const action = draw();
    if (action < 0.3) {
      harness.exports.fill(connection, step);
      server.take(connection, harness.build(connection));
    } else if (action < 0.6) {
      server.execute(connection);
    } else if (action < 0.97) {
      const bytes = server.replies(connection);
      expect(harness.receive(bytes, step, connection)).toBe(0);
    } else if (action < 0.98) {
      server.break(connection);
      harness.exports.dropped(connection, FAIL_RESET, step);
      harness.exports.opened(connection, 0, 0, step);
    } else {
      server.executeOrphan();
      if (rollsBack) rollBack(server, past, draw);
    }
  }
  const violations = harness.failures.filter(({ kind }) => VIOLATIONS.includes(kind)).length;
  return { violations, checked: harness.exports.checkedValues() };
}

/** The canary: rolls a key back to an old value. */
function rollBack(server: Server, past: Buffer[], draw: () => number): void {
  const old = past[0];
  const key = 'key:000001';
  const now = server.store.get(key);
  if (now !== undefined) past.push(now);
  if (old !== undefined && draw() < 0.5) server.store.set(key, old);
}

describe('verification against a model server', () => {
  it('reports no violation for a correct server', () => {
    let checked = 0;
    fc.assert(
      fc.property(fc.nat(2 ** 31), (seed) => {
        const result = simulate(seed);
        expect(result.violations).toBe(0);
        checked += result.checked;
      }),
      { seed: SEED, numRuns: 30 },
    );
    expect(checked).toBeGreaterThan(1000);
  });

  it('detects a server that rolls values back', () => {
    let violations = 0;
    for (let seed = 0; seed < 15; seed++) violations += simulate(seed, true).violations;
    expect(violations).toBeGreaterThan(10);
  });
});
