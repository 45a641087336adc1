/** Wraps commands that change or save users, so that they run one at a time. */
import type { ClientParts } from '../../clients/parts.js';
import type { Handler } from '../../clients/handler.js';

export function serialized<Parts>(handler: Handler<Parts>): Handler<Parts & ClientParts> {
  return (context) => context.server.access.changes.run(() => handler(context));
}
