/** Work that could make other clients wait. */
import { setTimeout as sleep } from 'node:timers/promises';
import { shardOfSlot, slotOf } from '../support/built.js';
import { batchesOf, drive, type Expected, storeKeys } from '../support/drive.js';
import { bulkReplyBytes } from '../support/requests.js';
import { withClient } from '../support/resp-client.js';
import type { RunningServer } from '../support/servers.js';
import { OK, storeStrings, stringKey, VALUE, VALUE_REPLY } from '../types/data.js';
import { longCommands } from './long-commands.js';
import type { Options } from './options.js';

type Action = (server: RunningServer) => Promise<unknown>;

export interface Work {
  /** Runs once on each server. */
  readonly fill?: Action;
  /** Runs before each measurement. Work that needs this runs once in a measurement, and all other work in a loop. */
  readonly prepare?: Action;
  readonly run: Action;
  /** Of the other clients' keys, if it matters. */
  readonly prefix?: string;
}

const POLL_MS = 5;
const GIVE_UP_MS = 30_000;
/** Redis has `os.clock` from 7.4 on, and a TIME that advances in scripts before 7.2. */
const SPIN = `local hasClock, clock = pcall(function() return os.clock end)
  if not hasClock then clock = function() local t = redis.call('TIME') return t[1] + t[2] / 1e6 end end
  local finish = clock() + ARGV[1]
  for _ = 1, 50000 do
    for _ = 1, 1000 do redis.call('INCR', KEYS[1]) end
    if clock() > finish then break end
  end
  return 1`;

export function workOf(name: string, { keys, elements, seconds }: Options): Work {
  const long = longCommands(2 * Math.ceil(elements / 2)).find((command) => command.name === name);
  if (long !== undefined) return { fill: long.fill, run: sending([name, ...long.args.split(' ')], long.reply()) };
  if (name === 'script') return script(seconds);
  if (name === 'expiry') return expiry(elements);
  if (name !== 'KEYS') return manyKeys(name, keys);
  const bytes = `*${elements}\r\n`.length + elements * bulkReplyBytes(stringKey(0).length);
  return { fill: (server) => storeStrings(server, elements), run: sending(['KEYS', 'key:*'], { type: '*', bytes }) };
}

/** Encodes the request ahead, so that this does not count. */
function sending(words: string[], reply: Expected): Action {
  const batches = [...batchesOf(1, 1, () => words)];
  return (server) => drive(server, batches, reply, 1);
}

function manyKeys(name: string, count: number): Work {
  const keys = Array.from({ length: count }, (_, i) => stringKey(i));
  const mset = sending(['MSET', ...keys.flatMap((key) => [key, VALUE])], OK);
  if (name === 'MGET')
    return { fill: mset, run: sending([name, ...keys], `*${count}\r\n${VALUE_REPLY.repeat(count)}`) };
  const del = sending(['DEL', ...keys], `:${count}\r\n`);
  return { run: (server) => mset(server).then(() => del(server)) };
}

/** With four shards, the script holds another one than the GETs need. */
function script(seconds: number): Work {
  const shardOf = (key: string): number => shardOfSlot(slotOf(Buffer.from(key)), 4);
  const key = [...'bcdefghij'].find((one) => shardOf(one) !== shardOf('a')) as string;
  // After five seconds, servers would answer the GETs with BUSY.
  return { prefix: '{a}:', run: sending(['EVAL', SPIN, '1', key, `${Math.min(seconds, 2)}`], ':1\r\n') };
}

/** All keys are due in the same millisecond. */
function expiry(count: number): Work {
  const keys = { prefix: 'due:', count };
  let staying = 0;
  return {
    prepare: async (server) => {
      staying = await withClient(server.port, (client) => client.integer('DBSIZE'));
      // If writing takes longer than estimated, it is repeated with a later time.
      for (let aheadMs = 300 + count * 0.006; ; aheadMs *= 2) {
        const due = Date.now() + Math.ceil(aheadMs);
        await storeKeys(server, keys, VALUE, 'PXAT', `${due}`);
        if (Date.now() < due - 100) return sleep(due - Date.now());
      }
    },
    run: ({ port }) =>
      withClient(port, async (client) => {
        const until = performance.now() + GIVE_UP_MS;
        while ((await client.integer('DBSIZE')) !== staying) {
          if (performance.now() > until) throw new Error('the expired keys are not removed');
          await sleep(POLL_MS);
        }
      }),
  };
}
