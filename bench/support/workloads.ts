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

function shaOf(script: string): string {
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
const EVALSHA_PIPELINED: Workload = { name: 'EVALSHA-p16', ...EVALSHA, ...PIPELINED };
const EVALSHA_SINGLE: Workload = { name: 'EVALSHA-p1', ...EVALSHA, ...SINGLE };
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

/** With a log, plain writes are measured too, and one client, which pays for a whole commit with each request. */
export const LOGGED_REQUESTS: readonly Workload[] = [
  { name: 'SET-c1', ...SET, ...ALONE },
  { name: 'EVALSHA-c1', ...EVALSHA, ...ALONE },
  { name: 'SET-p1', ...SET, ...SINGLE },
  { name: 'SET-p16', ...SET, ...PIPELINED },
  EVALSHA_SINGLE,
  EVALSHA_PIPELINED,
  MULTI,
];

export const REQUESTS: readonly Workload[] = [
  EVALSHA_PIPELINED,
  EVALSHA_SINGLE,
  { name: 'GET-p1', ...GET, ...SINGLE },
  MULTI,
  lua(
    'calls',
    500 * VALUE.length,
    `local bytes = 0
     for i = 1, 500 do
       bytes = bytes + #redis.call('GET', KEYS[1])
       redis.call('SET', KEYS[1], ARGV[1])
     end
     return bytes`,
    VALUE,
  ),
];

function lua(name: string, result: number, script: string, argument = ''): Workload {
  const sha = shaOf(script);
  const commands: Workload['commands'] = (key) => [['EVALSHA', sha, '1', key(), argument]];
  return { name, script, commands, reply: `:${result}\r\n`, connections: 4, depth: 1, share: 1 / 200 };
}

/** About 10 kB. */
const DOCUMENT = JSON.stringify(
  Array.from({ length: 100 }, (_, id) => ({
    id,
    name: `user ${id}`,
    email: `user${id}@example.com`,
    score: id + 0.25,
    active: id % 2 === 0,
    tags: ['a', 'bc'],
  })),
);

export const PLAIN_LUA: readonly Workload[] = [
  lua(
    'loops',
    60_000,
    `local function weight(n) if n % 2 == 0 then return n % 5 else return 4 end end
     local sum = 0
     for i = 1, 20000 do sum = sum + weight(i) end
     return sum`,
  ),
  lua(
    'tables',
    500_500,
    `local rows, totals, sum = {}, {}, 0
     for i = 1, 1000 do table.insert(rows, { id = i, group = 'g' .. i % 50 }) end
     for _, row in ipairs(rows) do totals[row.group] = (totals[row.group] or 0) + row.id end
     for _, total in pairs(totals) do sum = sum + total end
     return sum`,
  ),
  lua(
    'strings',
    500 * 15 - 1,
    `local parts = {}
     for i = 100, 599 do parts[#parts + 1] = 'job:' .. i .. string.format('=%06d', i) end
     return #table.concat(parts, ','):upper():gsub(':', '/')`,
  ),
  lua('cjson', DOCUMENT.length, 'return #cjson.encode(cjson.decode(ARGV[1]))', DOCUMENT),
  lua(
    'cmsgpack',
    5050,
    `local job, sum = { name = 'resize', opts = { attempts = 3, delay = 1.5, tags = { 'a', 'bc' } } }, 0
     for i = 1, 100 do
       job.id = i
       sum = sum + cmsgpack.unpack(cmsgpack.pack(job)).id
     end
     return sum`,
  ),
];
