/** --verify: which read results pass, and how failures are classified. */
import { describe, expect, it } from 'vitest';
import { FAIL_MISSING, FAIL_STALE, FAIL_WRONG } from '../../../../../src/cli/load/engine/layout.js';
import { type Changes, GET, Harness, SET } from './harness.js';
import { bulk, parseCommands } from './requests.js';

/** Plays the server for one connection without pipelining, and records the written values by key. */
class ScriptedServer {
  readonly harness: Harness;
  readonly written = new Map<string, Buffer[]>();

  constructor(changes: Changes = {}) {
    const { workload, ...rest } = changes;
    this.harness = new Harness({
      ...rest,
      workload: { operations: [GET, SET], keys: 1, verify: true, values: { kind: 'fixed', bytes: 100 }, ...workload },
    });
  }

  /** Answers requests correctly until a matching one arrives. Returns its key and leaves it unanswered. */
  until(name: 'GET' | 'SET', key?: string): string {
    for (let i = 0; i < 1000; i++) {
      const [[is, asked, value] = []] = parseCommands(this.harness.fill());
      const found = String(asked);
      if (value !== undefined) this.written.set(found, [...(this.written.get(found) ?? []), Buffer.from(value)]);
      if (String(is) === name && (key === undefined || found === key)) return found;
      if (value === undefined) this.reply(bulk(this.#acknowledged.get(found)));
      else this.acknowledge(found);
    }
    throw new Error(`never a ${name}`);
  }

  readonly #acknowledged = new Map<string, Buffer>();

  acknowledged(key: string): Buffer {
    return this.#acknowledged.get(key) as Buffer;
  }

  acknowledge(key: string): void {
    this.#acknowledged.set(key, this.last(key));
    this.reply(Buffer.from('+OK\r\n'));
  }

  last(key: string): Buffer {
    return this.written.get(key)?.at(-1) as Buffer;
  }

  /** Delivers a reply and returns the FAIL_... codes that it causes. */
  reply(bytes: Buffer): number[] {
    const { failures } = this.harness;
    failures.length = 0;
    this.harness.receive(bytes);
    return failures.map(({ kind }) => kind);
  }

  write(key?: string): Buffer {
    const found = this.until('SET', key);
    this.acknowledge(found);
    return this.last(found);
  }

  read(value: Buffer | undefined | ((key: string) => Buffer), key?: string): number[] {
    const found = this.until('GET', key);
    return this.reply(bulk(typeof value === 'function' ? value(found) : value));
  }
}

describe('the result of a read', () => {
  it('passes if it is the last acknowledged value', () => {
    const server = new ScriptedServer();
    server.write();
    for (let i = 0; i < 100; i++) expect(server.read((key) => server.acknowledged(key))).toEqual([]);
    expect(server.harness.counts()).toMatchObject({ failed: 0 });
  });

  it('must not be older than a write that was acknowledged', () => {
    const server = new ScriptedServer();
    const old = server.write();
    server.write();
    expect(server.read(old)).toEqual([FAIL_STALE]);
    expect(server.read((key) => server.acknowledged(key))).toEqual([]);
    expect(server.harness.counts().failed).toBe(1);
  });

  it('must not be missing', () => {
    const server = new ScriptedServer();
    server.write();
    expect(server.read(undefined)).toEqual([FAIL_MISSING]);
    const lenient = new ScriptedServer({ workload: { allowMisses: true } });
    const old = lenient.write();
    lenient.write();
    expect(lenient.read(undefined)).toEqual([]);
    expect(lenient.read(old)).toEqual([FAIL_STALE]);
  });

  it("must not be another key's", () => {
    const server = new ScriptedServer({ workload: { keys: 2 } });
    server.write('key:000000');
    server.write('key:000001');
    expect(server.read(() => server.acknowledged('key:000001'), 'key:000000')).toEqual([FAIL_WRONG]);
    expect(server.read((key) => server.acknowledged(key), 'key:000000')).toEqual([]);
  });

  it('must not have a flipped bit', () => {
    const server = new ScriptedServer();
    server.write();
    for (let i = 0; i < 100; i++) {
      const corrupt = (key: string) => {
        const value = Buffer.from(server.acknowledged(key));
        value[i] = (value[i] ?? 0) ^ (1 << (i % 8));
        return value;
      };
      expect(server.read(corrupt), `byte ${i}`).toEqual([FAIL_WRONG]);
    }
  });

  it.each([0, 1, 15, 16, 17, 99])('must not be cut to %d bytes', (length) => {
    const server = new ScriptedServer();
    server.write();
    server.until('GET');
    expect(server.reply(bulk(server.last('key:000000').subarray(0, length)))).toEqual([FAIL_WRONG]);
  });

  it('must not be longer, or of another type', () => {
    const server = new ScriptedServer();
    server.write();
    server.until('GET');
    expect(server.reply(bulk(Buffer.concat([server.last('key:000000'), Buffer.from('x')])))).toEqual([FAIL_WRONG]);
    for (const other of ['+OK\r\n', ':1\r\n', '*1\r\n$1\r\nx\r\n']) {
      server.until('GET');
      expect(server.reply(Buffer.from(other))).toEqual([FAIL_WRONG]);
    }
  });

  it('must not have a version that was never issued', () => {
    const ahead = new ScriptedServer({ seed: 5 });
    for (let i = 0; i < 20; i++) ahead.write();
    const server = new ScriptedServer({ seed: 5 });
    server.write();
    server.until('GET');
    expect(server.reply(bulk(ahead.last('key:000000')))).toEqual([FAIL_WRONG]);
  });

  it('must not come from another run', () => {
    const other = new ScriptedServer({ seed: 6 });
    other.write();
    const server = new ScriptedServer({ seed: 5 });
    server.write();
    server.until('GET');
    expect(server.reply(bulk(other.last('key:000000')))).toEqual([FAIL_WRONG]);
  });

  it('is not checked before the first write is acknowledged', () => {
    const server = new ScriptedServer({ workload: { operations: [GET, { ...SET, weight: 0.0001 }] } });
    expect(server.read(Buffer.from('what another run has left'))).toEqual([]);
    expect(server.read(undefined)).toEqual([]);
  });

  it('may be the old or the new value after a rejected write', () => {
    const server = new ScriptedServer();
    server.write();
    for (const find of [(key: string) => server.acknowledged(key), (key: string) => server.last(key)]) {
      for (let tested = false; !tested;) {
        const key = server.until('SET');
        const refused = server.last(key);
        expect(server.reply(Buffer.from('-OOM full\r\n'))).toHaveLength(1);
        const failures = server.read(find, key);
        // Another write may have come between the two.
        tested = server.last(key) === refused;
        expect(failures).toEqual([]);
      }
    }
  });
});
