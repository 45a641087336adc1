/** The load client. It sends encoded batches in a closed loop, and compares the replies without parsing them. */
import { type Connection, type ConnectionOptions, openConnections } from '../server/generator/connection.js';
import type { Outcome } from '../server/generator/messages.js';
import { RunMeter } from '../server/generator/meter.js';
import { deferred } from '../server/generator/run.js';
import { encodeRequest } from '../support/requests.js';
import type { RunningServer } from '../support/servers.js';

/** Replies that are too short show only as silence. */
const SILENCE_LIMIT_MS = 60_000;

export interface Batch {
  readonly bytes: Buffer;
  readonly requests: number;
}

/** The exact reply to every request, or its type and length if its content varies. */
export type Expected = string | { readonly type: '$' | '*'; readonly bytes: number };

/** Encodes requests 0 to `count - 1` on demand, `depth` to a batch. */
export function* batchesOf(count: number, depth: number, request: (i: number) => string[]): Iterable<Batch> {
  for (let from = 0; from < count; from += depth) {
    const requests = Math.min(depth, count - from);
    let text = '';
    for (let i = 0; i < requests; i++) text += encodeRequest(request(from + i));
    yield { bytes: Buffer.from(text, 'latin1'), requests };
  }
}

/** Sends every batch once, with one in flight per connection. Rejects on a wrong reply. */
export async function drive(
  { port, pid }: RunningServer,
  batches: Iterable<Batch>,
  reply: Expected,
  connections: number,
): Promise<Outcome> {
  const { promise, resolve, reject } = deferred<void>();
  const isExact = typeof reply === 'string';
  const replyBytes = isExact ? reply.length : reply.bytes;
  const firstByte = isExact ? (reply[0] as ConnectionOptions['firstByte']) : reply.type;
  const source = batches[Symbol.iterator]();
  let expected: Buffer | undefined;
  let active = connections;
  const send = (connection: Connection): void => {
    const next = source.next();
    if (next.done) {
      if (--active === 0) resolve();
      return;
    }
    const { bytes, requests } = next.value;
    if (isExact && (expected?.length ?? 0) < requests * replyBytes) expected = Buffer.from(reply.repeat(requests));
    meter.count(requests);
    connection.send(bytes, requests * replyBytes, expected);
  };
  const pool = await openConnections(connections, { port, firstByte, onAnswered: send, onError: reject });
  const meter = new RunMeter(pid);
  let seen = 0;
  const watchdog = setInterval(() => {
    if (meter.requests === seen) reject(new Error('replies are missing or too short'));
    seen = meter.requests;
  }, SILENCE_LIMIT_MS);
  try {
    for (const connection of pool) send(connection);
    await promise;
    return meter.end();
  } finally {
    clearInterval(watchdog);
    for (const connection of pool) connection.close();
  }
}

/** Sends one command, whose words are separated by spaces. */
export function call(server: RunningServer, line: string, reply: Expected): Promise<Outcome> {
  return drive(
    server,
    batchesOf(1, 1, () => line.split(' ')),
    reply,
    1,
  );
}
