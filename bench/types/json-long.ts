/** The longest wait of another client's GETs beside each kind of long JSON command. */
import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { buildCommands } from '../support/contestants.js';
import { Pacer } from '../support/pacer/pacer.js';
import { type RunningServer, withServers } from '../support/servers.js';
import type { Context } from './context.js';
import { storeStrings, VALUE } from './data.js';

const PACE = { keys: { prefix: 'key:', count: 10_000 }, valueBytes: VALUE.length, connections: 4, rate: 250 };
/** GETs run for this long before a command, and after it, while its garbage is freed. */
const MARGIN_MS = 30;
const SILENCE_LIMIT_MS = 60_000;
const PONG = '+PONG\r\n';
/** Stands for the reply of the last DUMP. */
const PAYLOAD = 'PAYLOAD';

interface JsonWait {
  readonly name: string;
  /** How long the command itself took. */
  readonly ms: number;
  readonly longestWaitMs: number;
}

/** In the order in which they must run. The names give the sizes at a `scale` of 1. */
function longCommands(scale: number): Record<string, string[]> {
  const times = <T>(count: number, make: (i: number) => T): T[] =>
    Array.from({ length: Math.ceil(count * scale) }, (_, i) => make(i));
  const user = (id: number): unknown => ({ id, name: `user ${id}`, score: id % 1000, tags: ['a', 'b'], on: true });
  const users = (count: number): string => JSON.stringify(times(count, user));
  const members = (count: number): string => `{${times(count, (i) => `"m${i}":${i % 10_000}`).join()}}`;
  const mset = (count: number): string[] => ['JSON.MSET', ...times(count, (i) => [`j${i}`, '$', `{"n":${i}}`]).flat()];
  const mget = (count: number): string[] => ['JSON.MGET', ...times(count, (i) => `j${i}`), '$.n'];
  return {
    'SET of 15 MB, one object': ['JSON.SET', 'wide', '$', members(1_000_000)],
    'MERGE of 50,000 members': ['JSON.MERGE', 'wide', '$', members(50_000)],
    OBJKEYS: ['JSON.OBJKEYS', 'wide'],
    'DEL of the document': ['JSON.DEL', 'wide'],
    'SET of 15 MB, one string': ['JSON.SET', 'text', '$', JSON.stringify(times(1_500_000, () => 'a "b" c ').join(''))],
    STRAPPEND: ['JSON.STRAPPEND', 'text', '$', JSON.stringify('x'.repeat(5000))],
    'SET of 15 MB, records': ['JSON.SET', 'users', '$', users(205_000)],
    'GET of 15 MB': ['JSON.GET', 'users'],
    DUMP: ['DUMP', 'users'],
    RESTORE: ['RESTORE', 'copy', '0', PAYLOAD, 'REPLACE'],
    COPY: ['COPY', 'users', 'copy', 'REPLACE'],
    'ARRTRIM to 9 MB': ['JSON.ARRTRIM', 'users', '$', '1', String(Math.ceil(125_000 * scale))],
    'GET with INDENT': ['JSON.GET', 'users', 'INDENT', ' ', 'NEWLINE', '\n'],
    'GET with a filter': ['JSON.GET', 'users', '$[?(@.score > 990 || @.name =~ "r 7+$")].id'],
    'GET with a recursive path': ['JSON.GET', 'users', '$..score'],
    RESP: ['JSON.RESP', 'users'],
    ARRINDEX: ['JSON.ARRINDEX', 'users', '$', JSON.stringify(user(-1))],
    'NUMINCRBY of 125,000 values': ['JSON.NUMINCRBY', 'users', '$[*].score', '1'],
    'DEL of 125,000 values': ['JSON.DEL', 'users', '$..tags'],
    'ARRINSERT of 5 MB': ['JSON.ARRINSERT', 'users', '$', '0', users(70_000)],
    'MSET of 8,000 keys': mset(8000),
    'MGET of 8,000 keys': mget(8000),
    'MSET of 100,000 keys': mset(100_000),
    'MGET of 100,000 keys': mget(100_000),
  };
}

/** A request whose words have a character for each byte, and a PING. */
function withPing(words: readonly string[]): Buffer {
  const parts = words.map((word) => `$${word.length}\r\n${word}\r\n`);
  return Buffer.from(`*${words.length}\r\n${parts.join('')}PING\r\n`, 'latin1');
}

/** Sends bytes that end with a PING, and collects the replies without parsing them. */
async function exchange(port: number, requests: Buffer): Promise<Buffer[]> {
  const socket = connect({ port, host: '127.0.0.1', noDelay: true });
  socket.setTimeout(SILENCE_LIMIT_MS, () => socket.destroy(new Error('no reply')));
  socket.write(requests);
  const chunks: Buffer[] = [];
  let tail = '';
  for await (const chunk of socket as AsyncIterable<Buffer>) {
    chunks.push(chunk);
    tail = (tail + chunk.subarray(-PONG.length).toString('latin1')).slice(-PONG.length);
    if (tail === PONG) return chunks;
  }
  throw new Error('the server has closed the connection');
}

/** Runs each command once, while another process sends a GET every millisecond. The server needs 512 MiB. */
async function jsonWaits(server: RunningServer, scale = 1): Promise<JsonWait[]> {
  const pacer = new Pacer();
  const waits: JsonWait[] = [];
  const margin = (): Promise<void> => sleep(MARGIN_MS);
  let payload = '';
  try {
    await storeStrings(server, PACE.keys.count);
    for (const [name, words] of Object.entries(longCommands(scale))) {
      const bytes = withPing(words.map((word) => (word === PAYLOAD ? payload : word)));
      let chunks: Buffer[] = [];
      let ms = 0;
      const { max } = await pacer.during(server.port, PACE, margin, async () => {
        const began = performance.now();
        chunks = await exchange(server.port, bytes);
        ms = performance.now() - began;
        await margin();
      });
      const reply = Buffer.concat(chunks).toString('latin1');
      if (/^\$?-/.test(reply)) throw new Error(`${name} was answered with ${reply.slice(0, 100)}`);
      if (name === 'DUMP') payload = reply.slice(reply.indexOf('\n') + 1, -PONG.length - 2);
      // Without a single GET, only the command's own time bounds the wait.
      waits.push({ name, ms, longestWaitMs: max === undefined ? ms : max / 1000 });
    }
  } finally {
    await pacer.close();
  }
  return waits;
}

export async function measureJsonLong(context: Context): Promise<void> {
  const { options, metrics } = context;
  const groups = { wait: "Another client's longest wait beside a JSON command", time: 'The time of that command' };
  await withServers(buildCommands(context, options.shards), async (servers) => {
    for (let round = 0; round < Math.min(options.rounds, 2); round++) {
      for (const server of servers) {
        const waits = await jsonWaits(server, Math.min(options.elements / 1_000_000, 1));
        const add = (kind: keyof typeof groups, label: string, ms: number): void =>
          metrics.add(
            { id: `json-long/${kind}/${label}`, group: groups[kind], label, unit: 'ms' },
            server.name,
            round,
            ms,
          );
        for (const { name, longestWaitMs } of waits) add('wait', name, longestWaitMs);
        add('wait', 'any', Math.max(...waits.map(({ longestWaitMs }) => longestWaitMs)));
        for (const { name, ms } of waits) add('time', name, ms);
      }
    }
  });
}
