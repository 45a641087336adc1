/** In a cluster of several groups, HTTP's work on a held key is done by the group that owns it (for-other-groups.ts). */
import { InProcessClient } from '../../../acceptor/clients/in-process/client.js';
import type { InProcessParts } from '../../../acceptor/clients/in-process/connection.js';
import type { Reply } from '../../../acceptor/clients/in-process/reply-parser.js';
import type { Word } from '../../../acceptor/clients/in-process/request-writer.js';
import type { Held } from './hold-key.js';

export interface Inspected extends Held {
  /** The number of a collection's elements. */
  readonly length: number;
  /** The reply to `read`, in RESP2. Empty if that is not a command of the key's type. */
  readonly elements: Buffer;
}

interface Key {
  readonly database: number;
  readonly key: Uint8Array;
}

/** Each request has a client of its own, so that none waits for another. The caller has checked the user's rights. */
async function askOwner(server: InProcessParts, database: number, words: readonly Word[]): Promise<Reply> {
  const client = new InProcessClient(server, { database, name: 'http-owner', isOwn: true });
  try {
    return await client.call(['GROUP', ...words], true);
  } finally {
    void client.close();
  }
}

export async function inspectKey(
  server: InProcessParts,
  { database, key }: Key,
  reads: string,
  read: readonly Word[] = [],
): Promise<Inspected> {
  const reply = await askOwner(server, database, ['INSPECT', key, reads, ...read]);
  const [type, expiry, value, length, elements] = reply as [number, number | bigint, Buffer, number, Buffer];
  return { type, expiry, value, length, elements };
}

/** `args` and the reply are those of `_compare-and-set`. */
export async function changeKey(
  server: InProcessParts,
  database: number,
  args: readonly Uint8Array[],
): Promise<unknown> {
  const reply = await askOwner(server, database, ['CHANGE', ...args]);
  return Array.isArray(reply) ? [reply[0], reply[1] && String(reply[1])] : reply;
}
