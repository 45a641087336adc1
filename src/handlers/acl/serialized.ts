/** Wraps commands that change or save users, so that they run one at a time. */

import type { Handler } from '../../clients/handler.js';
import type { ClientParts } from '../../clients/parts.js';

export function serialized<Parts>(handler: Handler<Parts>): Handler<Parts & ClientParts> {
  return (context) => context.server.access.changes.run(() => handler(context));
}
