/** The load client. It sends encoded batches in a closed loop, and compares the replies without parsing them. */

import { type Connection, type ConnectionOptions, openConnections } from './connection.js';
import { MatchingConnection } from './matching-connection.js';
import { encodeRequest, type Keys, keyOf } from './requests.js';
import type { RunningServer } from './servers.js';

/** Replies that are too short show only as silence. */
const SILENCE_LIMIT_MS = 60_000;

export interface Batch {
  readonly bytes: Buffer;
  readonly requests: number;
  /** The exact replies, if they depend on the requests. */
  readonly replies: Buffer | undefined;
}

type ReplyType = ConnectionOptions['firstByte'];

export type Expected =
  /** The exact reply to every request. */
  | string
  /** The exact reply to request `i`. `batchesOf` needs it too. */
  | { readonly type: ReplyType; readonly to: (request: string[], i: number) => string }
  /** Its content varies. */
  | { readonly type: ReplyType; readonly bytes: number }
  /** Its length varies too. */
  | RegExp;

/** Encodes requests 0 to `count - 1` on demand, `depth` to a batch. */
export function* batchesOf(
  count: number,
  depth: number,
  request: (i: number) => string[],
  reply?: Expected,
): Iterable<Batch> {
  const replyTo = typeof reply === 'object' && 'to' in reply ? reply.to : undefined;
  for (let from = 0; from < count; from += depth) {
    const requests = Math.min(depth, count - from);
    let text = '';
    let replies = '';
    for (let i = from; i < from + requests; i++) {
      const args = request(i);
      text += encodeRequest(args);
      if (replyTo !== undefined) replies += replyTo(args, i);
    }
    yield { bytes: Buffer.from(text, 'latin1'), requests, replies: replyTo && Buffer.from(replies, 'latin1') };
  }
}

/** Opens connections that, once started, send the `next` batch whenever their last one has been answered. */
async function openLoops(
  port: number,
  count: number,
  reply: Expected,
  next: () => Batch | undefined,
  onError: (error: Error) => void,
): Promise<{ start(): void; close(): void }[]> {
  if (reply instanceof RegExp) {
    const send = (connection: MatchingConnection): void => {
      const batch = next();
      if (batch !== undefined) connection.send(batch.bytes, batch.requests);
    };
    const opening = Array.from({ length: count }, () => new MatchingConnection(port, reply, send, onError).opened());
    return (await Promise.all(opening)).map((one) => ({ start: () => send(one), close: () => one.close() }));
  }
  const isConstant = typeof reply === 'string';
  let repeated = Buffer.from(isConstant ? reply : '');
  const send = (connection: Connection): void => {
    const batch = next();
    if (batch === undefined) return;
    const { bytes, requests, replies } = batch;
    if (isConstant) {
      if (repeated.length < requests * reply.length) repeated = Buffer.from(reply.repeat(requests));
      connection.send(bytes, requests * reply.length, repeated);
    } else connection.send(bytes, 'bytes' in reply ? requests * reply.bytes : (replies as Buffer).length, replies);
  };
  const firstByte = isConstant ? (reply[0] as ReplyType) : reply.type;
  const pool = await openConnections(count, { port, firstByte, onAnswered: send, onError });
  return pool.map((one) => ({ start: () => send(one), close: () => one.close() }));
}

/** A promise with the functions that settle it. */
function deferred<T>(): { promise: Promise<T>; resolve(value: T): void; reject(error: Error): void } {
  let settle: { resolve(value: T): void; reject(error: Error): void } | undefined;
  const promise = new Promise<T>((resolve, reject) => {
    settle = { resolve, reject };
  });
  return { promise, ...(settle as unknown as { resolve(value: T): void; reject(error: Error): void }) };
}

/** Connections that stay open between runs. */
export interface LoadClient {
  /** Sends every batch once, with one in flight per connection. Resolves to the requests; rejects on a wrong reply. */
  run(batches: Iterable<Batch>): Promise<number>;
  close(): void;
}

export async function openClient(port: number, reply: Expected, connections: number): Promise<LoadClient> {
  const failure = deferred<never>();
  // A failure between two runs rejects the next one.
  failure.promise.catch(() => {});
  let next = (): Batch | undefined => undefined;
  const pool = await openLoops(port, connections, reply, () => next(), failure.reject);
  const run = async (batches: Iterable<Batch>): Promise<number> => {
    const done = deferred<void>();
    const source = batches[Symbol.iterator]();
    let active = connections;
    let requests = 0;
    let seen = 0;
    next = () => {
      const batch: Batch | undefined = source.next().value;
      if (batch !== undefined) requests += batch.requests;
      else if (--active === 0) done.resolve();
      return batch;
    };
    const watchdog = setInterval(() => {
      if (requests === seen) failure.reject(new Error('replies are missing or too short'));
      seen = requests;
    }, SILENCE_LIMIT_MS);
    try {
      for (const connection of pool) connection.start();
      await Promise.race([failure.promise, done.promise]);
      return requests;
    } finally {
      clearInterval(watchdog);
    }
  };
  return {
    run,
    close: () => {
      for (const connection of pool) connection.close();
    },
  };
}

/** One run on connections of its own. */
export async function drive(
  { port }: RunningServer,
  batches: Iterable<Batch>,
  reply: Expected,
  connections: number,
): Promise<void> {
  const client = await openClient(port, reply, connections);
  await client.run(batches).finally(client.close);
}

/** Stores every key once. `words` follow the key in each SET. */
export function storeKeys(server: RunningServer, keys: Keys, ...words: string[]): Promise<void> {
  const sets = batchesOf(keys.count, 500, (i) => ['SET', keyOf(keys, i), ...words]);
  return drive(server, sets, '+OK\r\n', 4);
}

/** Sends one command, whose words are separated by spaces. */
export function call(server: RunningServer, line: string, reply: Expected): Promise<void> {
  return drive(
    server,
    batchesOf(1, 1, () => line.split(' '), reply),
    reply,
    1,
  );
}
