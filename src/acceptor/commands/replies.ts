/** Between a client and the requests that are made of shards for it. */

import { type CommandContext, Pieces } from '../handler.js';
import type { CallOptions, InternalResult } from '../internal/internal-requests.js';
import type { RequestParts } from '../internal/parts.js';

/** The reply of a shard as it is to be sent. */
export function piecesOf(result: InternalResult): Pieces {
  const { chunks, references } = result;
  if (references.length === 0) return new Pieces(chunks);
  const { payload } = result;
  const pieces: Pieces['pieces'][number][] = [];
  let at = 0;
  for (const reference of references) {
    pieces.push(payload.subarray(at, reference.at), reference);
    at = reference.at;
  }
  pieces.push(payload.subarray(at));
  return new Pieces(pieces);
}

/** The first error among the replies to the parts of one command: with it nobody will read the others. */
export function errorAmong(results: readonly InternalResult[]): Pieces | undefined {
  const failed = results.find(({ error }) => error !== undefined);
  if (failed === undefined) return undefined;
  for (const result of results) if (result !== failed) result.drop();
  return piecesOf(failed);
}

export function optionsOf({
  server,
  connection,
  isLogged = false,
}: CommandContext<RequestParts>): Required<Omit<CallOptions, 'force'>> {
  const { records } = server.acceptor;
  return { database: records.database(connection), protocol: records.protocol(connection), logged: isLogged };
}
