/**
 * `lru_crawler metadump`: what is known of all items, some at a time, so that nobody waits for it. The next ones are
 * looked for when the client has taken those before.
 */
import { commandId } from '../../commands/table.js';
import { type Connection, memcachedError } from '../connection/connection.js';
import { shardOfCursor } from '../shards/scan-cursor.js';
import type { MemcachedParts } from './parts.js';

const METADUMP = commandId('_metadump');
const STEP_KEYS = Buffer.from('500');
const LINE_END = '\r\n';

/** Sends the items; resolves with the line that ends them. For a client that goes meanwhile it may never do so. */
export async function metadump({ server }: MemcachedParts, connection: Connection): Promise<string> {
  let cursor = 0n;
  do {
    const words = [Buffer.from(String(cursor)), STEP_KEYS];
    const { payload, error } = await server.internal.call(shardOfCursor(cursor), METADUMP, words);
    if (error !== undefined) {
      // Whoever reads a dump waits for its END, whatever else is said.
      connection.endAfterReply();
      return memcachedError(payload).toString('latin1');
    }
    const lineEnd = payload.indexOf(LINE_END);
    cursor = BigInt(payload.toString('latin1', 0, lineEnd));
    connection.reply([payload.subarray(lineEnd + LINE_END.length)]);
    await allTaken(connection);
  } while (cursor !== 0n && !connection.closed);
  return 'END';
}

async function allTaken({ output }: Connection): Promise<void> {
  if (!output.isDrained) await new Promise<void>((resolve) => output.whenDrained(resolve));
}
