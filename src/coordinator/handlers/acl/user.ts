/** ACL SETUSER and DELUSER. */

import { textOf } from '../../../acceptor/acl/latin1.js';
import { DEFAULT_USER, type User } from '../../../acceptor/acl/user.js';
import type { Answer, CommandContext, Handlers } from '../../../acceptor/clients/handler.js';
import type { ClientParts } from '../../../acceptor/clients/parts.js';
import { nameOf } from '../../../acceptor/clients/tracking/tracking.js';
import type { RequestParts } from '../../../acceptor/internal/parts.js';
import type { SchedulingParts } from '../../../acceptor/scheduling/parts.js';
import type { Steps } from '../../../acceptor/scheduling/slices.js';
import { lazyArray } from '../../../base/lazy-array.js';
import { Failure, OK } from '../../../rings/messages/value.js';
import { inSlices } from '../../request/in-slices.js';
import { disconnectRevoked } from './disconnect.js';
import { serialized } from './serialized.js';

type Parts = RequestParts & SchedulingParts & ClientParts;

function textsOf(args: readonly Uint8Array[]): readonly string[] {
  return lazyArray((i) => nameOf(args.at(i) as Uint8Array), 0, args.length);
}

/** All rules take effect, or none. */
function* setuser(context: CommandContext<Parts>): Steps<Answer> {
  const { access } = context.server;
  const texts = textsOf(context.args);
  const draft = yield* access.users.draft(texts[0] ?? '', texts.slice(1));
  if (typeof draft === 'string') return new Failure(`ERR ${textOf(draft)}`);
  const user = access.users.put(draft);
  yield* access.changed(new Set([user]));
  yield* disconnectRevoked(context, new Set(), new Set([user]));
  return OK;
}

function* deluser(context: CommandContext<Parts>): Steps<Answer> {
  const { access } = context.server;
  const names = textsOf(context.args);
  for (const name of names) {
    if (name === DEFAULT_USER) return new Failure("ERR The 'default' user cannot be removed");
    yield;
  }
  const gone = new Set<User>();
  const before = access.users.size;
  for (const name of names) {
    const user = access.users.delete(name);
    if (user !== undefined) gone.add(user);
    yield;
  }
  yield* access.forget(gone);
  yield* disconnectRevoked(context, gone);
  return before - access.users.size;
}

export const ACL_USER_HANDLERS: Handlers<Parts> = {
  'acl|setuser': serialized(inSlices(setuser)),
  'acl|deluser': serialized(inSlices(deluser)),
};
