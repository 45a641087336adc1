/** Disconnects clients whose user was deleted or has lost access to a channel they subscribe to. */

import { mayListen } from '../../../acceptor/acl/check.js';
import type { User } from '../../../acceptor/acl/user.js';
import type { Client } from '../../../acceptor/clients/client.js';
import type { CommandContext } from '../../../acceptor/clients/handler.js';
import type { ClientParts } from '../../../acceptor/clients/parts.js';
import type { RequestParts } from '../../../acceptor/internal/parts.js';
import type { Steps } from '../../../acceptor/scheduling/slices.js';
import { endClients } from '../client/end-client.js';

/**
 * Disconnects all clients of the `gone` users, and those clients of the `changed` users that have a subscription
 * which is now forbidden. Must be the last step of a command.
 */
export function* disconnectRevoked(
  context: CommandContext<RequestParts & ClientParts>,
  gone: ReadonlySet<User>,
  changed: ReadonlySet<User> = new Set(),
): Steps<void> {
  const limited = new Set([...changed].filter(({ selectors }) => !selectors.some(({ allChannels }) => allChannels)));
  if (gone.size === 0 && limited.size === 0) return;
  yield* endClients(context, ({ connection: { user }, subscriber }) => {
    if (user === undefined) return false;
    return gone.has(user) || (limited.has(user) && listensToForbidden(subscriber, user));
  });
}

function listensToForbidden(subscriber: Client['subscriber'], user: User): boolean {
  if (subscriber === undefined) return false;
  const { channel, shard, pattern } = subscriber.subscriptions;
  return (
    [...channel.keys(), ...shard.keys()].some((name) => !mayListen(user, name, false)) ||
    [...pattern.keys()].some((name) => !mayListen(user, name, true))
  );
}
