/** The measurements of bench:clients. Each needs a new server, whose peak of memory is then its own. */
import { once } from 'node:events';
import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { peakBytes, residentBytes, totalCpuSeconds } from '../support/process-stats.js';
import { encode, RespClient, withClient } from '../support/resp-client.js';
import type { RunningServer } from '../support/servers.js';
import type { Options } from './options.js';

interface Result {
  readonly ms: number;
  readonly cpuMs?: number | undefined;
  /** Of resident memory, in bytes. */
  readonly growth?: number | undefined;
}

const KEY = 'catalogue:product:1234';
/** Ends a pipeline for which the server and the client wait for each other. */
const SILENCE_MS = 30_000;
const BUSY_CLIENTS = 60;
const SCRIPT = "local n = 0 for i = 1, 300 do n = n + #tostring(i / 3) end return redis.call('INCRBY', KEYS[1], n)";

const bulk = (value: string): string => `$${value.length}\r\n${value}\r\n`;

/** Writes `count` copies of the requests, and only then reads their replies. */
async function pipeline(
  { port, pid }: RunningServer,
  count: number,
  requests: string,
  replies: string,
): Promise<Result> {
  const bytes = Buffer.alloc(count * requests.length, requests);
  const socket = connect(port, '127.0.0.1').pause();
  socket.setTimeout(SILENCE_MS, () => socket.destroy(new Error('the pipeline hangs')));
  const [resident, cpu, began] = [residentBytes(pid), totalCpuSeconds(pid), performance.now()];
  socket.write(bytes, () => socket.resume());
  socket.on('data', () => socket.bytesRead >= count * replies.length && socket.destroy());
  await once(socket, 'close');
  if (socket.bytesRead !== count * replies.length) throw new Error(`${socket.bytesRead} bytes of replies have come`);
  const [peak, cpuAfter] = [peakBytes(pid), totalCpuSeconds(pid)];
  const cpuMs = cpu && cpuAfter && 1000 * (cpuAfter - cpu);
  return { ms: performance.now() - began, cpuMs, growth: peak && resident && peak - resident };
}

async function gets(server: RunningServer, options: Options): Promise<Result> {
  const value = 'v'.repeat(1000);
  await withClient(server.port, (client) => client.send('SET', KEY, value));
  return pipeline(server, options.gets, `${encode(['GET', KEY])}`, bulk(value));
}

function pairs(server: RunningServer, options: Options): Promise<Result> {
  const value = 'v'.repeat(10_000);
  const requests = `${encode(['SET', KEY, value])}${encode(['GET', KEY])}`;
  return pipeline(server, options.pairs, requests, `+OK\r\n${bulk(value)}`);
}

/** The time until the last new client has its first reply, while others keep the server busy with scripts. */
async function connections({ port }: RunningServer, options: Options): Promise<Result> {
  const open = (count: number) => Array.from({ length: count }, () => RespClient.connect(port));
  const busy = await Promise.all(open(BUSY_CLIENTS));
  let isOver = false;
  const load = Promise.all(
    busy.map(async (client) => {
      while (!isOver) await client.integer('EVAL', SCRIPT, 1, KEY);
    }),
  );
  await Promise.race([load, sleep(1000 * options.warmup)]);
  const began = performance.now();
  const fresh = open(options.clients);
  await Promise.race([load, Promise.all(fresh.map(async (client) => (await client).integer('EXISTS', KEY)))]);
  const ms = performance.now() - began;
  isOver = true;
  await load;
  for (const client of [...busy, ...(await Promise.all(fresh))]) client.close();
  return { ms };
}

interface Case {
  readonly label: (options: Options) => string;
  readonly run: (server: RunningServer, options: Options) => Promise<Result>;
}

const number = (n: number): string => n.toLocaleString('en-US');

export const CASES: Readonly<Record<string, Case>> = {
  gets: { label: (options) => `a pipeline of ${number(options.gets)} GETs of 1 kB`, run: gets },
  pairs: { label: (options) => `a pipeline of ${number(options.pairs)} SETs and GETs of 10 kB`, run: pairs },
  connections: { label: (options) => `${number(options.clients)} new clients of a busy server`, run: connections },
};
