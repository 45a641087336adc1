/** Reads of several shards see whole log entries. The test plays the consensus thread. */
import { describe, expect, it } from 'vitest';
import { entriesOf } from '../../../../src/acceptor/replication/batches.js';
import { LogLane } from '../../../../src/acceptor/replication/log-lane.js';
import { Slices } from '../../../../src/acceptor/scheduling/slices.js';
import { monotonicMs } from '../../../../src/base/system/clocks.js';
import { commandId } from '../../../../src/config/commands/table.js';
import { ShardCommits } from '../../../../src/consensus/apply/shard-commits.js';
import { BATCH_LOGGED } from '../../../../src/engine/layout/batch.js';
import { LaneMemory, reserveLane } from '../../../../src/rings/lane-memory.js';
import { PLACES_MAX } from '../../../../src/rings/messages/commit.js';
import { writeBatch } from '../../../../src/rings/messages/frames.js';
import { type Arg, request } from '../../../support/resp.js';
import { runShortSlices } from '../../../support/short-slices.js';
import { Stack } from '../../../support/stack.js';
import { names } from '../../../support/values.js';

const HEADER = { connection: 0, exchange: 0, flags: BATCH_LOGGED, database: 0, protocol: 2 };
const HOUR_MS = 3_600_000;

async function setUp(dispatch: 'direct' | 'ring') {
  const stack = new Stack({ shards: 2, dispatch });
  const { engine, ports, dispatcher, acceptor } = stack;
  const keys = stack.keyOfEach() as [string, string];
  await stack.ask('MSET', keys[0], 'x', keys[1], 'x');
  const lane = new LaneMemory(reserveLane());
  // Short slices have a clock of their own, so a pause of this thread would look like a suspend of the machine.
  lane.isFresh = () => true;
  const unused = (): never => expect.unreachable();
  dispatcher.log = new LogLane({
    stringMax: () => 0,
    end: {},
    level: () => 8,
    now: () => stack.clock.now(),
    arrivalOf: (connection) => connection?.lastRead ?? 0,
    admit: () => 0,
    release: () => {},
    missesLocks: () => false,
    areLocksElsewhere: () => false,
    ...{ post: unused, fail: unused, refused: unused, waitForRoom: unused, failInternal: unused },
    engine,
    ports,
    lane,
    slices: new Slices(),
    connection: (id) => acceptor.connections[id],
    send: (port, batches) => dispatcher.sendShort(port, batches, true),
    runCommitted: dispatcher.runCommitted,
    turn: dispatcher.turn,
  });
  /** Gives a shard its share of an entry that deletes all keys. */
  const commit = (shard: number): void => {
    const commits = new ShardCommits(shard, stack.shards[shard]?.memory as WebAssembly.Memory, engine, 0);
    const batch = writeBatch(HEADER, commandId('flushdb'), [], 0n);
    commits.mark({ index: 1, timeMs: stack.clock.now(), aheadMs: 0, databases: 16 });
    commits.push(batch, 0, batch.byteLength, true);
    commits.publish();
  };
  const send = (...words: readonly Arg[]) => {
    const client = stack.connect();
    client.connection.readsStale = true;
    client.send(request(...words));
    return client;
  };
  return { stack, keys, lane, lock: lane.commitLock, commit, send };
}

describe.each(['direct', 'ring'] as const)('while only one shard has an entry (%s)', (dispatch) => {
  it.each<[string, (keys: string[]) => string[], string]>([
    ['split', (keys) => ['MGET', ...keys], '*2\r\n$-1\r\n$-1\r\n'],
    ['divided', (keys) => ['EXISTS', ...keys, ...names('other', 6000)], ':0\r\n'],
    ['lent', (keys) => ['SUNION', ...keys], '*0\r\n'],
    ['keyless', () => ['DBSIZE'], ':0\r\n'],
  ])('a %s read waits, and so does only its own client', async (_, words, expected) => {
    const { stack, keys, lock, commit, send } = await setUp(dispatch);
    lock.tryApply();
    commit(0);
    const reader = send(...words(keys));
    await runShortSlices(stack, 100);
    reader.send(request('STRLEN', keys[1]));
    const other = send('STRLEN', keys[1]);
    await runShortSlices(stack, 5);
    expect(other.takeBytes().toString()).toBe(':1\r\n');
    commit(1);
    expect(lock.endApply()).toBe(true);
    await stack.settle();
    expect(reader.takeBytes().toString()).toBe(`${expected}:0\r\n`);
    expect(lock.tryApply()).toBe(true);
  });
});

it('pauses until every shard has taken the read, and then gives the log a turn', async () => {
  const { stack, keys, lock, send } = await setUp('ring');
  send('EXISTS', ...keys).flush();
  stack.dispatcher.turn();
  stack.stepShard(0);
  stack.dispatcher.turn();
  expect(lock.tryApply()).toBe(false);
  const later = send('EXISTS', ...keys);
  await runShortSlices(stack, 5);
  expect(later.takeBytes()).toHaveLength(0);
  expect([lock.tryApply(), lock.endApply(), lock.tryApply()]).toEqual([true, true, false]);
  await stack.settle();
  expect(later.takeBytes().toString()).toBe(':2\r\n');
});

it('does not count a lease while an entry may be in only some commit rings', () => {
  const lane = new LaneMemory(reserveLane());
  lane.setLease(monotonicMs(), HOUR_MS);
  expect([lane.hasLease(), lane.commitLock.tryApply(), lane.hasLease()]).toEqual([true, true, false]);
});

it('keeps an exchange in one entry if only one of its shards has too many batches', () => {
  const batchOf = (shard: number, connection: number) => ({
    shard,
    bytes: writeBatch({ ...HEADER, connection }, commandId('ping'), [], 0n),
  });
  const single = Array.from({ length: PLACES_MAX }, (_, connection) => batchOf(0, connection));
  const split = [batchOf(0, PLACES_MAX), batchOf(1, PLACES_MAX)];
  expect(entriesOf([...single, ...split]).slice(1)).toEqual([split]);
});
