/**
 * The work that precedes a request with very many keys or channels: matching a restricted user's patterns, and
 * recording a tracking client's reads. It runs in slices.
 *
 * Next: back to handlers/router.ts.
 */

import type { Client } from '../../../acceptor/clients/client.js';
import type { ClientParts } from '../../../acceptor/clients/parts.js';
import type { TrackingParts } from '../../../acceptor/clients/tracking/parts.js';
import { nameOf } from '../../../acceptor/clients/tracking/tracking.js';
import type { Connection } from '../../../acceptor/connection/connection.js';
import type { RequestParts } from '../../../acceptor/internal/parts.js';
import type { Steps } from '../../../acceptor/scheduling/slices.js';
import type { AcceptorRequest } from '../../../acceptor/turn/acceptor-requests.js';
import { eachKey } from '../../../config/commands/find-keys.js';
import type { Command } from '../../../config/commands/table.js';
import type { Failure } from '../../../rings/messages/value.js';
import { indexArguments } from '../../request/decode-arguments.js';
import { tracksReads } from '../../request/remember-keys.js';

type Parts = RequestParts & ClientParts & TrackingParts;

const KEYS_PER_STEP = 64;

interface Screened {
  readonly server: Parts;
  readonly connection: Connection;
  readonly command: Command;
  readonly request: AcceptorRequest;
}

/**
 * Returns the work, which results in an error if the user is refused, or undefined if there is none to do. `isAllowed`
 * means that the request has passed the engine's ACL check.
 */
export function screenKeys(screened: Screened, isAllowed: boolean): Steps<Failure | undefined> | undefined {
  const { server, connection, command, request } = screened;
  const { frame } = request;
  const isChecked = !isAllowed && connection.user?.isUnrestricted === false;
  if (frame === undefined) {
    // No subcommand has many keys or channels.
    const isLong = request.args.length > KEYS_PER_STEP && command.subcommands.size === 0;
    return isChecked && isLong && command.place === 'acceptor'
      ? server.access.refusalInSteps(connection, command, request.args)
      : undefined;
  }
  const client = server.clients.of(connection);
  // Read now: CLIENT CACHING expires before the next slice.
  const isTracked = tracksReads({ server, client, connection, command });
  return isChecked || isTracked ? screen(screened, frame, isChecked, isTracked ? client : undefined) : undefined;
}

/** `tracked` is the client, if its reads are tracked. */
function* screen(
  { server, connection, command }: Screened,
  frame: number,
  isChecked: boolean,
  tracked: Client | undefined,
): Steps<Failure | undefined> {
  const names = (yield* indexArguments(server.acceptor.engine.bytes, frame))(nameOf);
  const refusal = isChecked ? yield* server.access.refusalInSteps(connection, command, names) : undefined;
  if (refusal !== undefined || tracked === undefined || connection.closed) return refusal;
  let keys = 0;
  for (const { key } of eachKey(command, names)) {
    server.tracking.remember(tracked, key);
    if (++keys % KEYS_PER_STEP === 0) yield;
  }
  return undefined;
}
