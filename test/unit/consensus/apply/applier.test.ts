import { beforeEach, describe, expect, it } from 'vitest';
import { Applier } from '../../../../src/consensus/apply/applier.js';
import { Origins } from '../../../../src/consensus/apply/origins.js';
import type { ShardCommits } from '../../../../src/consensus/apply/shard-commits.js';
import { ENTRY_COMMANDS, ENTRY_EMPTY, type Entry } from '../../../../src/consensus/raft/entry.js';
import { CommitLock } from '../../../../src/rings/commit-lock.js';
import type { Mark } from '../../../../src/rings/messages/commit.js';
import { writeGenesis } from '../../../../src/rings/messages/genesis.js';
import {
  ENTRY_HEADER,
  LOG_BATCHES,
  LOG_GENESIS,
  LOG_LOCAL,
  LOG_TICK,
  SECTION_BYTES,
  SECTION_HEADER,
  SECTION_SHARD,
  writeEntryHead,
} from '../../../../src/rings/messages/log-entry.js';

const BYTES = 16;

/** Records the calls to a shard as text. */
class FakeShard {
  readonly seen: string[] = [];
  isDone = true;
  hasBacklog = false;
  waitingBytes = 0;
  needsTime(): boolean {
    return false;
  }
  mark({ index, timeMs }: Mark): void {
    this.seen.push(`mark ${index} at ${timeMs}`);
  }
  push(_: Uint8Array, start: number, end: number, isSilent: boolean): void {
    this.seen.push(`${end - start} bytes${isSilent ? ', silent' : ''}`);
  }
  copySome(): boolean {
    return false;
  }
  flush(): void {}
  publish(isAwaited: boolean): void {
    this.seen.push(isAwaited ? 'ring' : 'show');
  }
}

let shards: FakeShard[];
let applier: Applier;
let applied: number[];
let locals: number[];
let localData: Uint8Array;
let rerouted: Mark[];
let hashKeys: string[];

beforeEach(() => {
  shards = [new FakeShard(), new FakeShard()];
  applied = [];
  locals = [];
  rerouted = [];
  hashKeys = [];
  applier = new Applier({
    shards: shards as unknown as ShardCommits[],
    origins: new Origins(),
    rerouter: {
      *route(_, mark) {
        rerouted.push(mark);
        yield;
        yield new Uint8Array(0);
      },
    },
    lock: new CommitLock(new Int32Array(1), 0),
    paused: () => {},
    wake: () => {},
    isOwn: ({ origin }) => origin === 'a',
    ownApplied: () => true,
    local: (next) => {
      locals.push(next.index);
      if (next.type === 'local') localData = next.data;
    },
    genesis: (index, { hashKey }) => hashKeys.push(`${index}: ${hashKey}`),
    compare: () => {},
    applied: (index) => applied.push(index),
  });
  applier.genesis = { clusterId: '', hashKey: [1n, 2n], shards: 2, databases: 7, level: 1 };
});

/** An entry of a node, with a section for each of these shards. */
function entryOf(index: number, kind: number, origin: string, sequence = 0, sections: readonly number[] = []): Entry {
  const data = new Uint8Array(ENTRY_HEADER + sections.length * (SECTION_HEADER + BYTES));
  writeEntryHead(data, { kind, timeMs: 1000 + index, sequence, boot: 1n, origin, shards: 2, databases: 16 });
  const view = new DataView(data.buffer);
  for (const [i, shard] of sections.entries()) {
    const at = ENTRY_HEADER + i * (SECTION_HEADER + BYTES);
    view.setUint32(at + SECTION_SHARD, shard, true);
    view.setUint32(at + SECTION_BYTES, BYTES, true);
  }
  return { index, term: 1, kind: ENTRY_COMMANDS, data };
}

function run(...entries: Entry[]): string[][] {
  for (const shard of shards) shard.seen.length = 0;
  applier.add(entries);
  applier.step();
  return shards.map(({ seen }) => [...seen]);
}

describe('an applier', () => {
  it('gives each shard its part, with the index and the time of the entry', () => {
    const seen = run(entryOf(1, LOG_BATCHES, 'a', 1, [1]), entryOf(2, LOG_BATCHES, 'b', 1, [0, 1]));
    expect(seen).toEqual([
      ['mark 2 at 1002', '16 bytes, silent', 'ring'],
      ['mark 1 at 1001', '16 bytes', 'mark 2 at 1002', '16 bytes, silent', 'ring'],
    ]);
    expect(applied).toEqual([2]);
  });

  it.each([
    ['another shard count', { shards: 3, databases: 4 }, 4],
    ['an earlier release', {}, 7],
  ])('finishes rerouting an entry of %s before a cut, a restore or the next entry', (_, placement, databases) => {
    const entry = entryOf(1, LOG_BATCHES, 'b', 1, [0]);
    writeEntryHead(entry.data, { kind: LOG_BATCHES, timeMs: 1, sequence: 1, boot: 1n, origin: 'b', ...placement });
    run(entry, entryOf(2, LOG_TICK, ''));
    expect(rerouted).toMatchObject([{ index: 1, databases }]);
    expect([applier.cut([]), applier.isQuiet, applier.isBehind, applied]).toEqual([false, false, true, []]);
    applier.hold();
    applier.step();
    expect([locals, applied]).toEqual([[1], []]);
    applier.localDone(1);
    expect([applier.isQuiet, applied]).toEqual([true, [1]]);
  });

  it('skips duplicate and out-of-order entries', () => {
    const entries = [1, 1, 3, 2].map((sequence, i) => entryOf(i + 1, LOG_BATCHES, 'b', sequence, [0]));
    expect(run(...entries)[0]?.filter((line) => line.startsWith('mark'))).toEqual(['mark 1 at 1001', 'mark 4 at 1004']);
    expect(applier.index).toBe(4);
  });

  it('stops when its byte budget is spent', () => {
    const entries = [1, 2, 3].map((index) => entryOf(index, LOG_BATCHES, 'b', index, [0]));
    applier.budget = 1 + (entries[0] as Entry).data.byteLength;
    run(...entries);
    expect([applier.index, applier.isWaiting, applier.isBehind]).toEqual([2, true, true]);
    applier.budget = Number.POSITIVE_INFINITY;
    run();
    expect([applier.index, applier.isWaiting]).toEqual([3, false]);
  });

  it('passes tick entries to all shards and skips no-ops', () => {
    const empty: Entry = { index: 1, term: 1, kind: ENTRY_EMPTY, data: new Uint8Array(0) };
    expect(run(empty, entryOf(2, LOG_TICK, ''))).toEqual([
      ['mark 2 at 1002', 'ring'],
      ['mark 2 at 1002', 'ring'],
    ]);
  });

  it('starts a local change once the backlogs are empty, and waits for it to finish', () => {
    (shards[1] as FakeShard).hasBacklog = true;
    run(entryOf(1, LOG_LOCAL, 'b', 1), entryOf(2, LOG_BATCHES, 'b', 2, [0]));
    expect([locals, applied, applier.isWaiting, applier.isBehind]).toEqual([[], [], true, true]);
    (shards[1] as FakeShard).hasBacklog = false;
    expect(run()[0]).toEqual(['ring']);
    expect([locals, applier.isWaiting, applier.isBehind]).toEqual([[1], false, true]);
    applier.localDone(1);
    expect([applier.index, applier.isBehind]).toEqual([2, false]);
    expect(shards[0]?.seen).toContain('mark 2 at 1002');
  });

  it('copies a large local change in steps', () => {
    const data = Uint8Array.from({ length: 600_000 }, (_, i) => i % 251);
    const entry = entryOf(1, LOG_LOCAL, 'b', 1);
    data.set(entry.data);
    run({ ...entry, data });
    expect([locals, applier.isWaiting]).toEqual([[], true]);
    while (applier.isWaiting) run();
    expect([locals, Buffer.compare(localData, data), localData.buffer === data.buffer]).toEqual([[1], 0, false]);
  });

  it('waits at the genesis entry until all engines have its hash key', () => {
    const genesis = { clusterId: 'c'.repeat(40), hashKey: [1n, 2n], shards: 2, databases: 16, level: 1 } as const;
    const data = writeGenesis(genesis);
    writeEntryHead(data, { kind: LOG_GENESIS, timeMs: 0, sequence: 0, boot: 0n, origin: '' });
    run(
      { index: 1, term: 1, kind: ENTRY_COMMANDS, data },
      entryOf(2, LOG_BATCHES, 'b', 1, [0]),
      entryOf(3, LOG_TICK, ''),
    );
    expect(run()).toEqual([['ring'], ['ring']]);
    expect([hashKeys, applied, applier.isBehind, applier.isQuiet]).toEqual([['1: 1,2'], [], true, false]);
    applier.localDone(1);
    expect([applier.index, applier.isBehind]).toEqual([3, false]);
    expect(shards[0]?.seen).toContain('mark 2 at 1002');
  });

  it('skips entries that a snapshot covers, and rejects gaps', () => {
    applier.hold();
    expect(run(entryOf(1, LOG_BATCHES, 'b', 1, [0]), entryOf(2, LOG_TICK, ''))[0]).toEqual(['ring']);
    applier.restored(1, 1001);
    expect(run()[0]).toEqual(['mark 2 at 1002', 'ring']);
    expect(() => run(entryOf(4, LOG_TICK, ''))).toThrow('entry 4 of the log comes behind entry 2');
  });

  it('pauses while too much is queued for a shard', () => {
    const shard = shards[0] as FakeShard;
    shard.waitingBytes = 1024 ** 3;
    run(entryOf(1, LOG_BATCHES, 'b', 1, [0]));
    expect([applier.index, applier.isWaiting]).toEqual([0, true]);
    shard.waitingBytes = 0;
    run();
    expect(applier.index).toBe(1);
  });

  it('on an idle follower, wakes shards only for its own writes', () => {
    applier.mayDelayWake = true;
    expect(run(entryOf(1, LOG_BATCHES, 'b', 1, [0]))[0]?.at(-1)).toBe('show');
    expect(run(entryOf(2, LOG_BATCHES, 'a', 1, [0]))[0]?.at(-1)).toBe('ring');
    expect(run(entryOf(3, LOG_BATCHES, 'b', 2, [0]))[0]?.at(-1)).toBe('show');
  });
});
