/** The loads of bench:network. Each has a caller for every given port, and keys that begin with `prefix`. */
import { Queue, Worker } from 'bullmq';
import { Random } from '../../test/support/random.js';
import { RespClient, withClient } from '../support/resp-client.js';
import { VALUE } from '../support/workloads.js';

const LIMITER =
  "local count = redis.call('INCR', KEYS[1]) if count == 1 then redis.call('PEXPIRE', KEYS[1], 1000) end return count";
/** The application's processes, each with a producer and a worker. */
const PROCESSES = 3;

export interface Callers {
  /** Each call is one request or job. It rejects if that fails. */
  readonly calls: readonly (() => Promise<void>)[];
  close(): Promise<unknown>;
}

export type Load = (ports: readonly number[], prefix: string) => Promise<Callers>;
type Request = (key: string, sha: string) => (string | number)[];

const GET: Request = (key) => ['GET', key];
const SET: Request = (key) => ['SET', key, VALUE];
const LIMIT: Request = (key, sha) => ['EVALSHA', sha, 1, `${key}:count`];

/** `isShared`: the callers at one node use the same connection, as those of a Node.js application do. */
function requests(kinds: readonly Request[], isShared = false): Load {
  return async (ports, prefix) => {
    const sha = String(await withClient(ports[0] as number, (client) => client.send('SCRIPT', 'LOAD', LIMITER)));
    const opened = isShared ? [...new Set(ports)] : ports;
    const clients = await Promise.all(opened.map((port) => RespClient.connect(port)));
    const random = new Random(1);
    const calls = ports.map((port, i) => async () => {
      const client = clients[isShared ? opened.indexOf(port) : i] as RespClient;
      const reply = await client.send(...random.pick(kinds)(`${prefix}:${i}`, sha));
      if (reply instanceof Error) throw reply;
    });
    return { calls, close: async () => clients.map((client) => client.close()) };
  };
}

/** Each caller adds a job to the one queue, and waits until a worker has completed it. */
const jobs: Load = async (ports, name) => {
  const connections = ports.slice(0, PROCESSES).map((port) => ({ host: '127.0.0.1', port }));
  const concurrency = Math.ceil(ports.length / PROCESSES);
  const queues = connections.map((connection) => new Queue(name, { connection }));
  const workers = connections.map((connection) => new Worker(name, async () => {}, { connection, concurrency }));
  const waiting = new Map<number, { resolve(): void; reject(error: Error): void }>();
  for (const worker of workers) {
    worker.on('completed', ({ data }) => waiting.get(data.caller)?.resolve());
    worker.on('error', (error) => {
      for (const { reject } of waiting.values()) reject(error);
    });
  }
  const all = [...workers, ...queues];
  await Promise.all(all.map((one) => one.waitUntilReady()));
  const calls = ports.map(
    (_, caller) => () =>
      new Promise<void>((resolve, reject) => {
        waiting.set(caller, { resolve, reject });
        queues[caller % queues.length]?.add('job', { caller }, { removeOnComplete: true }).catch(reject);
      }),
  );
  return { calls, close: () => Promise.all(all.map((one) => one.close())) };
};

export const LOADS: Readonly<Record<string, Load>> = {
  SET: requests([SET]),
  mixed: requests([GET, SET, LIMIT], true),
  limiter: requests([LIMIT]),
  BullMQ: jobs,
};
