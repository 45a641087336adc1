/** Wraps commands that change or save users, so that they run in slices and one at a time. */
import type { ClientParts } from '../../clients/parts.js';
import type { Answer, CommandContext, Handler } from '../../handler.js';
import type { SchedulingParts } from '../../scheduling/parts.js';
import type { Steps } from '../../scheduling/slices.js';
import { inSlices } from '../in-slices.js';

export function serialized<Parts>(
  work: (context: CommandContext<Parts>) => Steps<Answer>,
): Handler<Parts & SchedulingParts & ClientParts> {
  const handler = inSlices(work);
  return (context) => context.server.access.changes.run(() => handler(context));
}
