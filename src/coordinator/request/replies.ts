/** Helpers for handlers that send internal requests to shards on a client's behalf. */

import { type CommandContext, Pieces } from '../../acceptor/clients/handler.js';
import type { CallOptions } from '../../acceptor/internal/internal-requests.js';
import type { InternalResult } from '../../acceptor/internal/internal-result.js';
import type { RequestParts } from '../../acceptor/internal/parts.js';

/** Converts a shard's result into a reply for the client. */
export function piecesOf(result: InternalResult): Pieces {
  return new Pieces(result.pieces);
}

/** Returns the first error among the results of one command, if any. In that case it frees the other results. */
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
  bound = 0,
}: CommandContext<RequestParts>): Required<Omit<CallOptions, 'force' | 'direct' | 'signal'>> {
  const { records } = server.acceptor;
  return { database: records.database(connection), protocol: records.protocol(connection), logged: isLogged, bound };
}
