/** Commands that change users, or write them down: in slices, and one after the other. */
import type { ClientParts } from '../../clients/parts.js';
import type { Answer, CommandContext, Handler } from '../../handler.js';
import type { SchedulingParts } from '../../scheduling/parts.js';
import type { Steps } from '../../scheduling/slices.js';
import { inSlices } from '../in-slices.js';

export function changing<Parts>(
  work: (context: CommandContext<Parts>) => Steps<Answer>,
): Handler<Parts & SchedulingParts & ClientParts> {
  const handler = inSlices(work);
  return (context) => context.server.access.changes.run(() => handler(context));
}
