/** Turns a generator into a handler that runs in slices, so that unbounded work does not block other clients. */

import type { Answer, CommandContext, Handler } from '../../acceptor/clients/handler.js';
import type { SchedulingParts } from '../../acceptor/scheduling/parts.js';
import type { Steps } from '../../acceptor/scheduling/slices.js';

export function inSlices<Parts>(
  work: (context: CommandContext<Parts>) => Steps<Answer>,
): Handler<Parts & SchedulingParts> {
  return (context) => context.server.slices.run(work(context), context);
}
