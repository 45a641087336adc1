/**
 * The per-key work that precedes a large MGET, MSET, DEL, UNLINK, EXISTS or TOUCH: matching a restricted user's key
 * patterns, and recording a tracking client's reads. It runs in slices, on the keys in the request's frame.
 *
 * Next: back to ../router.ts.
 */
import { type KeySpec, keyAccess } from '../../../commands/key-spec.js';
import type { Command } from '../../../commands/table.js';
import { FrameArguments } from '../../../message/frames.js';
import type { Failure } from '../../../message/value.js';
import type { User } from '../../acl/user.js';
import type { ClientParts } from '../../clients/parts.js';
import type { Connection } from '../../connection/connection.js';
import type { RequestParts } from '../../internal/parts.js';
import type { Steps } from '../../scheduling/slices.js';
import type { TrackingParts } from '../../tracking/parts.js';
import { nameOf } from '../../tracking/tracking.js';
import { tracksReads } from './remember-keys.js';

type Parts = RequestParts & ClientParts & TrackingParts;

const KEYS_PER_STEP = 64;

interface LargeRequest {
  readonly server: Parts;
  readonly connection: Connection;
  readonly command: Command;
  /** Address in the acceptor's memory. */
  readonly frame: number;
}

/**
 * Returns the work, which results in an error if the user is refused, or undefined if there is none to do. `isAllowed`
 * means that the request has passed the engine's ACL check.
 */
export function screenKeys(request: LargeRequest, isAllowed: boolean): Steps<Failure | undefined> | undefined {
  const { server, connection, command } = request;
  const user = isAllowed || connection.user?.isUnrestricted !== false ? undefined : connection.user;
  const client = server.clients.of(connection);
  // Read now: CLIENT CACHING expires before the next slice.
  const isTracked = tracksReads({ server, client, connection, command });
  function* screen(): Steps<Failure | undefined> {
    const refusal = user === undefined ? undefined : yield* check(request, user);
    if (refusal === undefined && isTracked) yield* eachKey(request, (key) => server.tracking.remember(client, key));
    return refusal;
  }
  return user !== undefined || isTracked ? screen() : undefined;
}

/**
 * Reduces the request to the keys that decide: the first, for rules on first arguments, and the first that each selector
 * refuses. The ordinary check gives the same result for those as for all keys.
 */
function* check(request: LargeRequest, user: User): Steps<Failure | undefined> {
  const { server, connection, command } = request;
  const { uses, step } = command.keys[0] as KeySpec;
  const access = keyAccess(uses);
  const values = new Array<string>(step - 1).fill('');
  while (!connection.closed) {
    const [root] = user.selectors;
    const allowing = new Set(user.selectors);
    const args: string[] = [];
    yield* eachKey(request, (key) => {
      const before = allowing.size;
      for (const selector of allowing) if (!selector.allowsKey(key, access)) allowing.delete(selector);
      if (args.length === 0 || allowing.size !== before) args.push(key, ...values);
    });
    // A change of rules replaces all selectors. Other keys may then decide, so start again.
    if (user.selectors[0] === root && !connection.closed) return server.access.refusal(connection, command, args);
  }
  return undefined;
}

/** Passes each key as a latin1 string. */
function* eachKey({ server, command, frame }: LargeRequest, visit: (key: string) => void): Steps<void> {
  const { step } = command.keys[0] as KeySpec;
  const args = new FrameArguments(server.acceptor.engine.bytes, frame);
  for (let keys = 1; args.left !== 0; keys++) {
    visit(nameOf(args.peek()));
    for (let i = 0; i < step; i++) args.skip();
    if (keys % KEYS_PER_STEP === 0) yield;
  }
}
