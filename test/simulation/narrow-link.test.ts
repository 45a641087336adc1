/**
 * A leader and a follower on a link with delay and limited bandwidth, in virtual time. As between real nodes, data keeps
 * its order and urgent messages overtake it. Snapshots pass through the server's own sender and receiver.
 */
import { describe, expect, it } from 'vitest';
import { Pace } from '../../src/consensus/compaction/pace.js';
import { Receiver } from '../../src/consensus/compaction/receiver.js';
import { Sender } from '../../src/consensus/compaction/sender.js';
import { INCOMING, SnapshotStore } from '../../src/consensus/compaction/snapshot-store.js';
import { isUrgent } from '../../src/consensus/peers/message-types.js';
import { sizeOf } from '../../src/consensus/peers/write-message.js';
import { NO_MEMBERS } from '../../src/consensus/raft/membership.js';
import type { Message } from '../../src/consensus/raft/message.js';
import { RaftNode } from '../../src/consensus/raft/node.js';
import { RAFT_DEFAULTS, type RaftOptions } from '../../src/consensus/raft/options.js';
import { RULES } from '../../src/consensus/raft/rules.js';
import { Random } from '../support/random.js';
import { SimulatedDisk } from '../support/simulated-disk/simulated-disk.js';
import { StoredLog } from './stored-log.js';
import { Timeline } from './timeline.js';

const TICK_MS = 50;
const ROUND_MS = 0.1;
const ROUND_TRIP_MS = 60;
const CHUNK = 4096;
const EMPTY = { index: 0, term: 0, membership: { ...NO_MEMBERS, voters: ['a', 'b'] } };

interface Setup {
  readonly bytesPerMs: number;
  readonly raft?: Partial<RaftOptions>;
  /** The leader's log begins with this snapshot. */
  readonly snapshot?: Buffer;
  readonly isUrgent?: typeof isUrgent;
  readonly loss?: number;
  readonly seed?: number;
}

class Pair {
  readonly time = new Timeline();
  readonly logs = { a: new StoredLog(EMPTY, Buffer.alloc(0)), b: new StoredLog(EMPTY, Buffer.alloc(0)) };
  readonly a: RaftNode;
  readonly b: RaftNode;
  readonly #setup: Setup;
  readonly #random: Random;
  readonly #disk: SimulatedDisk;
  readonly #sender: Sender;
  readonly #receiver: Receiver;
  #busyUntil = 0;
  dataBytes = 0;

  constructor(setup: Setup) {
    const { snapshot, seed = 1 } = setup;
    this.#setup = setup;
    this.#random = new Random(seed);
    if (snapshot !== undefined) this.logs.a.install({ ...EMPTY, index: 9, term: 1 }, snapshot);
    this.a = this.#node('a', 0);
    this.b = this.#node('b', 0.9);
    const file = {
      size: () => snapshot?.length,
      read: (at: number, length: number, into: Buffer) => into.subarray(0, snapshot?.copy(into, 0, at, at + length)),
      close: () => {},
    };
    this.#sender = new Sender({
      id: 'a',
      store: { at: () => ({}), open: () => file } as unknown as SnapshotStore,
      chunkBytes: CHUNK,
      pace: new Pace({ bytesPerSecond: 1e12, chunkBytes: CHUNK, grown: () => 0 }),
      send: (chunk) => this.#send(chunk),
      missing: (_, error) => expect.unreachable(error),
    });
    // Now and then, chunks pile up before the disk.
    this.#disk = new SimulatedDisk(this.#random, (_, run) => this.time.after(this.#random.chance(0.05) ? 10 : 0, run));
    this.#receiver = new Receiver({
      store: new SnapshotStore(this.#disk),
      name: INCOMING,
      checksum: () => ({ add: () => {}, isValid: () => true }),
      known: (chunk) => this.b.receivedOf(chunk),
      step: (chunk) => this.b.step(chunk),
      failed: (_, error) => expect.unreachable(error),
    });
    this.#tick();
    this.until(() => (snapshot === undefined ? this.a.commit > 0 : this.a.role === 'leader'));
  }

  get received(): Buffer {
    return Buffer.concat([...this.#disk.files.values()]);
  }

  #node(id: 'a' | 'b', chance: number): RaftNode {
    const log = this.logs[id];
    const applied = log.snapshot.index;
    const hardState = { term: 1, votedFor: '', commit: applied };
    return new RaftNode({ ...RAFT_DEFAULTS, ...this.#setup.raft, id, log, hardState, applied, random: () => chance });
  }

  #tick(): void {
    this.a.tick();
    this.b.tick();
    this.time.after(TICK_MS, () => this.#tick());
  }

  #send(message: Message): void {
    const { bytesPerMs, loss = 0, isUrgent: overtakes = isUrgent } = this.#setup;
    if (message.type.startsWith('snapshot') && this.#random.chance(loss)) return;
    let delayMs = ROUND_TRIP_MS / 2;
    if (message.from === 'a' && !overtakes(message)) {
      const bytes = sizeOf(message);
      this.dataBytes += bytes;
      this.#busyUntil = Math.max(this.#busyUntil, this.time.now) + bytes / bytesPerMs;
      delayMs += this.#busyUntil - this.time.now;
    }
    this.time.after(delayMs, () => {
      const isStored = message.type === 'snapshot' && message.meta.index > this.b.commit;
      // Copied only now, so that a buffer that was reused too early shows.
      if (isStored) this.#receiver.take({ ...message, data: Buffer.from(message.data) });
      else this[message.to as 'a' | 'b'].step(message);
    });
  }

  #serve(node: RaftNode, log: StoredLog): void {
    for (let ready = node.ready(); ready !== undefined; ready = node.ready()) {
      const { messages, append, chunks } = ready;
      for (const message of [...messages, ...(append?.messages ?? [])]) this.#send(message);
      this.#sender.ask(chunks, this.time.now);
      if (append === undefined) continue;
      log.write(append, Buffer.alloc(0));
      node.advance({ type: 'appended', sequence: append.sequence });
    }
  }

  /** Returns the milliseconds that it took. Several events may fall into one round. */
  until(holds: () => boolean): number {
    const began = this.time.now;
    for (let roundAt = began; !holds(); this.time.step()) {
      if (this.time.now - began > 600_000) throw new Error('it never happens');
      if (this.time.now < roundAt) continue;
      roundAt = this.time.now + ROUND_MS / 2;
      this.#serve(this.a, this.logs.a);
      this.#serve(this.b, this.logs.b);
      this.#sender.work(this.time.now, 1e9);
    }
    return this.time.now - began;
  }
}

describe('an entry that takes three seconds', () => {
  function replicate(setup: Partial<Setup> = {}, bytes = 900_000, calmMs = 500) {
    const pair = new Pair({ bytesPerMs: bytes / 3000, ...setup });
    const { a } = pair;
    const calmAt = pair.time.now + calmMs;
    pair.until(() => pair.time.now >= calmAt);
    // As after a broken connection.
    a.reportUnreachable('b');
    const index = a.propose([new Uint8Array(bytes)]);
    pair.until(() => a.commit >= index || a.role !== 'leader');
    return { role: a.role, copies: Math.round(pair.dataBytes / bytes) };
  }

  it('is sent once, and the leader stays', () => {
    expect(replicate()).toEqual({ role: 'leader', copies: 1 });
  });

  it('is sent once if it is large, even if an old reply ends the probing', () => {
    expect(replicate({}, 3_000_000, 0).copies).toBe(1);
  });

  it('detects the injected bug that heartbeats wait behind it', () => {
    expect(replicate({ isUrgent: () => false }).role).toBe('follower');
  });

  it('detects the injected bug that every probe carries it', () => {
    expect(replicate({ raft: { rules: { ...RULES, mayProbeWithEntries: () => true } } }).copies).toBeGreaterThan(10);
  });
});

it('commits 500 entries of as many rounds one round trip after the last', () => {
  const pair = new Pair({ bytesPerMs: 125_000 });
  const last = pair.a.lastIndex + 500;
  for (let i = 1; i <= 500; i++) pair.time.after(i * ROUND_MS, () => pair.a.propose([new Uint8Array(200)]));
  pair.until(() => pair.a.lastIndex === last);
  expect(pair.until(() => pair.a.commit === last)).toBeLessThan(ROUND_TRIP_MS + 1);
});

describe('a snapshot', () => {
  function transfer(chunks: number, setup: Setup) {
    const snapshot = Buffer.from(Uint32Array.from({ length: (chunks * CHUNK) / 4 - 1 }, (_, i) => i).buffer);
    const pair = new Pair({ ...setup, snapshot });
    const ms = pair.until(() => pair.b.commit >= 9);
    expect(pair.received.equals(snapshot)).toBe(true);
    return { use: snapshot.length / ms / setup.bytesPerMs, copies: pair.dataBytes / snapshot.length };
  }
  /** As many chunks in a round trip as at 1 Gbit/s with the server's size. */
  const FAST = (29 * CHUNK) / ROUND_TRIP_MS;

  it.each([
    ['a long, fast link', 1000, FAST],
    ['a link on which a chunk outlasts an election timeout', 100, CHUNK / 1200],
  ])('fills %s, and is sent once', (_, chunks, bytesPerMs) => {
    const { use, copies } = transfer(chunks, { bytesPerMs });
    expect(use).toBeGreaterThan(0.8);
    expect(copies).toBeLessThan(1.1);
  });

  it('arrives whole although chunks and replies are lost', () => {
    for (let seed = 1; seed <= 30; seed++) transfer(100, { bytesPerMs: FAST / seed, loss: 0.1, seed });
  });
});
