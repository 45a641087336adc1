/** Committed batches are applied in order by the shard's thread or the acceptor, whichever comes first. */
import { beforeEach, describe, expect, it, vi } from 'vitest';
import type { LogLane } from '../../../../src/acceptor/replication/log-lane.js';
import type { ShardPort } from '../../../../src/acceptor/shards/shard-port.js';
import { commandId } from '../../../../src/config/commands/table.js';
import { ShardCommits } from '../../../../src/consensus/apply/shard-commits.js';
import { Doorbell } from '../../../../src/rings/doorbell.js';
import { DOORBELL } from '../../../../src/rings/shard-rings.js';
import { Engine } from '../../../../src/shards/wasm/engine.js';
import { reserveMemory } from '../../../../src/shards/wasm/memory.js';
import { compileEngine } from '../../../support/engine.js';
import { Random } from '../../../support/random.js';
import { Stack } from '../../../support/stack.js';

const KEY = Buffer.from('key');
const MEMORY_NUMBER = 2;
const ROOM_PAGES = 1024;

let stack: Stack;
let port: ShardPort;
let commits: ShardCommits;
let shardBell: Doorbell;
let index: number;

beforeEach(() => {
  stack = new Stack({ shards: 1 });
  const log: Partial<LogLane> = {
    takeTurn: () => {},
    finishExchange: () => {},
    afterDispatch: () => {},
    endTurn: () => {},
  };
  stack.dispatcher.log = log as LogLane;
  port = stack.ports[0] as ShardPort;
  const rooms = new Engine(compileEngine(), reserveMemory());
  rooms.exports.initRooms(ROOM_PAGES);
  const acceptorBell = new Doorbell(stack.engine.words, DOORBELL);
  commits = new ShardCommits(0, port.engine.memory, rooms, MEMORY_NUMBER, acceptorBell);
  shardBell = new Doorbell(port.engine.words, DOORBELL);
  index = 0;
});

/** Commits an entry with one command, and returns its reply as text. */
async function commit(command: string, ...args: Uint8Array[]): Promise<string> {
  const reply = await stack.internal.callThroughLog(0, commandId(command), args, {}, (batch) => {
    commits.mark({ index: ++index, timeMs: stack.clock.now(), aheadMs: 0, databases: 16 });
    commits.push(batch, 0, batch.byteLength, false);
    commits.publish();
  });
  return reply.payload.toString();
}

/** Returns 1 if the acceptor applied anything. */
function runByAcceptor(): number {
  const { isDone } = commits;
  stack.dispatcher.turn();
  return !isDone && commits.isDone ? 1 : 0;
}

describe('a committed batch', () => {
  it('is applied by the acceptor without waking the shard', async () => {
    stack.stepShard(0);
    const reply = commit('append', KEY, Buffer.from('abc'));
    expect(commits.isDone).toBe(false);
    stack.dispatcher.turn();
    expect(await reply).toBe(':3\r\n');
    expect(commits.isDone).toBe(true);
    expect(shardBell.hasSleeper).toBe(true);
    expect(await stack.ask('GET', KEY)).toBe('$3\r\nabc\r\n');
  });

  it('is applied once and in order, by either thread', async () => {
    const random = new Random(7);
    const replies: Promise<string>[] = [];
    let length = 0;
    let byAcceptor = 0;
    const lengths: number[] = [];
    for (let i = 0; i < 3000; i++) {
      // The ring wraps around several times.
      const value = Buffer.alloc(1 + random.below(4000), 97 + (i % 26));
      length = i % 100 === 0 ? value.length : length + value.length;
      lengths.push(length);
      if (i % 100 === 0) replies.push(commit('set', KEY, value).then(() => `:${value.length}\r\n`));
      else replies.push(commit('append', KEY, value));
      const who = random.below(3);
      if (who === 0) byAcceptor += runByAcceptor();
      // The shard's thread keeps ownership until it runs out of work.
      if (who === 1) while (stack.stepShard(0));
    }
    expect(byAcceptor).toBeGreaterThan(200);
    await stack.settle();
    expect(await Promise.all(replies)).toEqual(lengths.map((each) => `:${each}\r\n`));
  });

  it('is left to the shard if it must be fetched', async () => {
    stack.stepShard(0);
    void commit('set', KEY, Buffer.alloc(2 * 1024 * 1024));
    stack.dispatcher.turn();
    expect(commits.isDone).toBe(false);
    expect(shardBell.hasSleeper).toBe(false);
  });

  it('reports an engine failure as fatal, and leaves the shard locked', () => {
    stack.stepShard(0);
    const onFailure = vi.fn();
    stack.dispatcher.onDirectFailure = onFailure;
    vi.spyOn(port.meter, 'execute').mockImplementation(() => {
      throw new Error('unreachable');
    });
    void commit('append', KEY, Buffer.from('abc'));
    stack.dispatcher.turn();
    expect(onFailure).toHaveBeenCalledWith(port, { error: new Error('unreachable'), changing: true, lost: [] });
    expect(port.lock.tryLock()).toBe(false);
  });
});
