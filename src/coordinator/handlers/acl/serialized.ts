/** Wraps commands that change or save users, so that they run one at a time. */

import type { Handler } from '../../../acceptor/clients/handler.js';
import type { ClientParts } from '../../../acceptor/clients/parts.js';

export function serialized<Parts>(handler: Handler<Parts>): Handler<Parts & ClientParts> {
  return (context) => context.server.access.changes.run(() => handler(context));
}
