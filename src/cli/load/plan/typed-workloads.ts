/** The workloads whose keys are not strings. Each has its own key prefix, which avoids WRONGTYPE errors. */
import { readCommand } from './command.js';
import type { Preset } from './presets.js';
import { parseWord } from './template.js';
import type { Word, Workload } from './workload.js';

/** The data type of each workload. */
export const TYPED_WORKLOADS: ReadonlyMap<string, string> = new Map([
  ['hash', 'hash'],
  ['leaderboard', 'sorted set'],
  ['queue', 'list'],
]);
export const DEFAULT_FIELDS = 10;
export const DEFAULT_MEMBERS = 1000;
/** Fields or members per key. One request preloads them all. */
export const MAX_ELEMENTS = 10_000;

/** Hashes with the fields `field:0`, `field:1` and so on. */
export function hashPreset(fields: number): Preset {
  const field = `field:{int:0:${fields - 1}}`;
  return {
    operations: [
      readCommand(`HGET {key} ${field}`, 60, 'redis'),
      readCommand(`HSET {key} ${field} {value}`, 30, 'redis'),
      readCommand('HGETALL {key}', 10, 'redis'),
    ],
    fields,
    keyPrefix: 'hash:',
    preload: true,
  };
}

/** Sorted sets with the members `player:0`, `player:1` and so on. */
export function leaderboardPreset(members: number): Preset {
  const player = `player:{int:0:${members - 1}}`;
  return {
    operations: [
      readCommand(`ZINCRBY {key} {int:1:100} ${player}`, 50, 'redis'),
      readCommand(`ZREVRANK {key} ${player}`, 30, 'redis'),
      readCommand('ZREVRANGE {key} 0 9 WITHSCORES', 20, 'redis'),
    ],
    members,
    keys: 100,
    keyPrefix: 'board:',
    preload: true,
  };
}

/** engine/jobs.ts relies on the order of the operations. Every pop gets a push, so it needs no timeout of its own. */
export function queuePreset(): Preset {
  return {
    operations: [readCommand('BRPOP {key} 0', 1, 'redis'), readCommand('LPUSH {key} {value}', 1, 'redis')],
    isQueue: true,
    keys: 1,
    keyPrefix: 'queue:',
  };
}

/** The connections that a thread needs to each node. A queue has a consumer and a producer. */
export function leastConnections({ isQueue }: Workload): number {
  return isQueue ? 2 : 1;
}

/** The command that preloads one key, unless that is a string. */
export function preloadCommand({ fields, members }: Workload): Word[] | undefined {
  const command = (name: string, length: number, pair: (i: number) => string[]): Word[] =>
    [name, '{key}', ...Array.from({ length }, (_, i) => pair(i)).flat()].map(parseWord);
  if (fields !== undefined) return command('HSET', fields, (i) => [`field:${i}`, '{value}']);
  if (members !== undefined) return command('ZADD', members, (i) => ['{int:0:9999}', `player:${i}`]);
  return undefined;
}
