/** The requests and scripts whose throughput is measured, each with its exact reply. */
import { createHash } from 'node:crypto';
import type { Expected } from './drive.js';
import { valueText } from './requests.js';

export const KEYS = 10_000;
export const VALUE = valueText(64);
const VALUE_REPLY = `$${VALUE.length}\r\n${VALUE}\r\n`;

export interface Workload {
  readonly name: string;
  readonly script?: string;
  /** The commands that count as one request. `key` draws an existing key. */
  readonly commands: (key: () => string) => string[][];
  readonly reply: Expected;
  readonly connections: number;
  readonly depth: number;
  /** Its share of `--requests`. */
  readonly share: number;
  /** The floor (floor.ts) runs it too, if that is among the servers. */
  readonly hasFloor?: boolean;
  /** Each round draws other keys. */
  readonly isFresh?: boolean;
  /** Adds the element that a request removes, and replies with 1. These run before each round, unmeasured. */
  readonly supply?: (i: number) => string[];
  /** What Redis and Valkey get instead, if they need other commands for the same effect. */
  readonly forPeers?: Pick<Workload, 'commands' | 'reply'>;
}

export function shaOf(script: string): string {
  return createHash('sha1').update(script).digest('hex');
}

const SWAP = "local old = redis.call('GET', KEYS[1]) redis.call('SET', KEYS[1], ARGV[1]) return old";
const SWAP_SHA = shaOf(SWAP);
export const PIPELINED = { connections: 50, depth: 16, share: 1 };
export const SINGLE = { connections: 50, depth: 1, share: 1 / 5 };
export const ALONE = { connections: 1, depth: 1, share: 1 / 20 };
const swap: Workload['commands'] = (key) => [['EVALSHA', SWAP_SHA, '1', key(), VALUE]];

export const GET = { commands: (key: () => string) => [['GET', key()]], reply: VALUE_REPLY };
export const SET = { commands: (key: () => string) => [['SET', key(), VALUE]], reply: '+OK\r\n' };
export const EVALSHA = { script: SWAP, commands: swap, reply: VALUE_REPLY };
export const MULTI: Workload = {
  name: 'MULTI-p16',
  commands: (key) => [
    ['MULTI'],
    ...Array.from({ length: 10 }, (_, i) => (i % 2 === 0 ? ['GET', key()] : ['SET', key(), VALUE])),
    ['EXEC'],
  ],
  reply: `+OK\r\n${'+QUEUED\r\n'.repeat(10)}*10\r\n${`${VALUE_REPLY}+OK\r\n`.repeat(5)}`,
  ...PIPELINED,
  share: 1 / 4,
};
