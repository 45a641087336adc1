/** The permission check for every subscribe and publish over HTTP. */

import type { User } from '../../acceptor/acl/user.js';
import type { ClientParts } from '../../acceptor/clients/parts.js';
import type { Environment } from '../../acceptor/environment.js';
import type { Name } from '../../acceptor/pubsub/delivery.js';
import type { TopicKind } from '../../acceptor/pubsub/registry.js';
import { type Command, commandByName } from '../../config/commands/table.js';
import { assertMayWriteKeys } from '../key-access.js';
import { Problem } from '../problem.js';

function named(name: string): Command {
  return commandByName(name) as Command;
}

/** The Redis command whose ACL permission applies. */
const COMMANDS: Readonly<Record<'publish' | 'subscribe', Readonly<Record<TopicKind, Command>>>> = {
  publish: { channel: named('publish'), pattern: named('publish'), shard: named('spublish') },
  subscribe: { channel: named('subscribe'), pattern: named('psubscribe'), shard: named('ssubscribe') },
};

/** Throws a Problem if `http-api` or the user's ACL forbids the access. */
export function checkChannel(
  { server }: { readonly server: Environment & ClientParts },
  access: 'publish' | 'subscribe',
  kind: TopicKind,
  name: Name,
  user: User,
): void {
  if (access === 'publish') assertMayWriteKeys(server);
  const refusal = server.access.refusalTo(user, COMMANDS[access][kind], [name], () => 'name=http');
  if (refusal !== undefined) throw new Problem(403, refusal.text, {}, 'NOPERM');
}
