/**
 * `lru_crawler metadump`: streams the metadata of all items in chunks, so that other clients are not blocked. The next
 * chunk is fetched once the client's output has drained.
 */
import { commandId } from '../../commands/table.js';
import { shardOfCursor } from '../../message/scan-cursor.js';
import { type Connection, memcachedError } from '../../acceptor/connection/connection.js';
import type { MemcachedParts } from './parts.js';

const METADUMP = commandId('_metadump');
const STEP_KEYS = Buffer.from('500');
const LINE_END = '\r\n';

/** Sends the items and resolves with the final line. May never resolve if the client disconnects. */
export async function metadump({ server }: MemcachedParts, connection: Connection): Promise<string> {
  let cursor = 0n;
  do {
    const words = [Buffer.from(String(cursor)), STEP_KEYS];
    const { payload, error } = await server.internal.call(shardOfCursor(cursor), METADUMP, words);
    if (error !== undefined) {
      // Close the connection: clients keep waiting for END even after an error line.
      connection.endAfterReply();
      return memcachedError(payload).toString('latin1');
    }
    const lineEnd = payload.indexOf(LINE_END);
    cursor = BigInt(payload.toString('latin1', 0, lineEnd));
    connection.reply([payload.subarray(lineEnd + LINE_END.length)]);
    await drained(connection);
  } while (cursor !== 0n && !connection.closed);
  return 'END';
}

async function drained({ output }: Connection): Promise<void> {
  if (!output.isDrained) await new Promise<void>((resolve) => output.whenDrained(resolve));
}
