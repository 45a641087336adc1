/** Commands whose work grows with what there is: others go on meanwhile. */
import type { Steps } from '../scheduling/slices.js';
import type { Answer, CommandContext, Handler } from './context.js';

export function inSlices(work: (context: CommandContext) => Steps<Answer>): Handler {
  return (context) => context.server.slices.run(work(context), context);
}
