/** ACL SETUSER and DELUSER. */

import { latin1 } from '../../../commands/ascii.js';
import { Failure, OK } from '../../../message/value.js';
import { textOf } from '../../acl/latin1.js';
import { DEFAULT_USER, type User } from '../../acl/user.js';
import type { ClientParts } from '../../clients/parts.js';
import type { Answer, CommandContext, Handlers } from '../../handler.js';
import type { RequestParts } from '../../internal/parts.js';
import type { SchedulingParts } from '../../scheduling/parts.js';
import type { Steps } from '../../scheduling/slices.js';
import { inSlices } from '../in-slices.js';
import { disconnectRevoked } from './disconnect.js';
import { serialized } from './serialized.js';

type Parts = RequestParts & SchedulingParts & ClientParts;

/** Arguments to convert between yields. */
const ARGS_PER_STEP = 256;

/** Converts arguments to latin1 strings, yielding because there may be very many. */
function* textsOf(args: readonly Uint8Array[]): Steps<readonly string[]> {
  const texts: string[] = [];
  for (const arg of args) {
    texts.push(latin1(arg));
    if (texts.length % ARGS_PER_STEP === 0) yield;
  }
  return texts;
}

/** All rules take effect, or none. */
function* setuser(context: CommandContext<Parts>): Steps<Answer> {
  const { access } = context.server;
  const texts = yield* textsOf(context.args);
  const draft = yield* access.users.draft(texts[0] ?? '', texts.slice(1));
  if (typeof draft === 'string') return new Failure(`ERR ${textOf(draft)}`);
  const user = access.users.put(draft);
  yield* access.changed(user);
  yield* disconnectRevoked(context, new Set(), user);
  return OK;
}

function* deluser(context: CommandContext<Parts>): Steps<Answer> {
  const { access } = context.server;
  const names = yield* textsOf(context.args);
  if (names.includes(DEFAULT_USER)) return new Failure("ERR The 'default' user cannot be removed");
  const gone = new Set<User>();
  for (const name of names) {
    const user = access.users.delete(name);
    if (user !== undefined) gone.add(user);
    yield;
  }
  yield* access.forget(gone);
  yield* disconnectRevoked(context, gone);
  return gone.size;
}

export const ACL_USER_HANDLERS: Handlers<Parts> = {
  'acl|setuser': serialized(inSlices(setuser)),
  'acl|deluser': serialized(inSlices(deluser)),
};
