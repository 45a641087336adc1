/** ACL LOG: lists denied commands and failed logins. */

import type { AclLogEntry } from '../../../acceptor/acl/acl-log.js';
import type { Answer, CommandContext, Handlers } from '../../../acceptor/clients/handler.js';
import type { ClientParts } from '../../../acceptor/clients/parts.js';
import type { Environment } from '../../../acceptor/environment.js';
import type { RequestParts } from '../../../acceptor/internal/parts.js';
import type { SchedulingParts } from '../../../acceptor/scheduling/parts.js';
import type { Steps } from '../../../acceptor/scheduling/slices.js';
import { fromLatin1 } from '../../../base/system/bytes.js';
import { Double, OK, type Value } from '../../../rings/messages/value.js';
import { integerOf, wrongArguments } from '../../request/arguments.js';
import { inSlices } from '../../request/in-slices.js';
import { arrayOf } from '../../request/long-reply.js';

type Parts = Environment & RequestParts & SchedulingParts & ClientParts;

const DEFAULT_COUNT = 10;
const SECOND = 1000;

function* log(context: CommandContext<Parts>): Steps<Answer> {
  const { server, words } = context;
  const { access, now, toWallClock } = server;
  if (words.length > 1) return wrongArguments(context);
  if (words[0]?.toLowerCase() === 'reset') {
    access.log.clear();
    return OK;
  }
  const count = words.length === 0 ? DEFAULT_COUNT : Math.max(0, integerOf(words[0]));
  return yield* arrayOf(context, access.log.newest(count), (entry) => describe(entry, now(), toWallClock));
}

function describe(entry: AclLogEntry, now: number, toWallClock: (at: number) => number): Value {
  return new Map<Value, Value>([
    ['count', entry.count],
    ['reason', entry.reason],
    ['context', entry.context ?? 'toplevel'],
    ['object', fromLatin1(entry.object)],
    ['username', fromLatin1(entry.username)],
    ['age-seconds', new Double((now - entry.updated) / SECOND)],
    ['client-info', entry.clientInfo],
    ['entry-id', entry.id],
    ['timestamp-created', toWallClock(entry.created)],
    ['timestamp-last-updated', toWallClock(entry.updated)],
  ]);
}

export const ACL_LOG_HANDLERS: Handlers<Parts> = { 'acl|log': inSlices(log) };
