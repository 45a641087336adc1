/** Commands that change users, or write them down: in slices, and one after the other. */
import type { Steps } from '../../scheduling/slices.js';
import type { Answer, CommandContext, Handler } from '../context.js';
import { inSlices } from '../in-slices.js';

export function changing(work: (context: CommandContext) => Steps<Answer>): Handler {
  const handler = inSlices(work);
  return (context) => context.server.access.changes.run(() => handler(context));
}
