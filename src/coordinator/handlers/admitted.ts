/** With a log: a write that the framer has not charged for its result waits for replication/memory/admission.ts. */

import type { Answer, CommandContext, Handler } from '../../acceptor/clients/handler.js';
import type { RequestParts } from '../../acceptor/internal/parts.js';
import type { Admission } from '../../acceptor/replication/memory/admission.js';
import { type Growth, isRead } from '../../acceptor/replication/memory/estimate.js';
import type { SchedulingParts } from '../../acceptor/scheduling/parts.js';
import { growthOf } from '../../config/commands/growth.js';
import { FRAME_ARGC, FRAME_BOUND } from '../../engine/layout/batch.js';
import { GROWTH_ELEMENT } from '../../engine/layout/growth-kinds.js';
import { Failure } from '../../rings/messages/value.js';
import type { ClusterParts } from '../topology/parts.js';

type Parts = RequestParts & SchedulingParts & ClusterParts;

export function afterAdmission<P extends Parts>(handler: Handler<P>): Handler<P> {
  return (context) => {
    const kind = growthOf(context.command.id);
    // These are admitted as moves when they are proposed. A blocked client must not keep a reservation.
    const isLater = kind === GROWTH_ELEMENT || context.command.flags.has('blocking');
    const admission = kind === 0 || isLater ? undefined : context.server.replication()?.admission;
    return admission === undefined ? handler(context) : admit(admission, handler, context);
  };
}

async function admit<P extends Parts>(
  admission: Admission,
  handler: Handler<P>,
  context: CommandContext<P>,
): Promise<Answer> {
  const { server, connection, command, frame } = context;
  const { engine, records } = server.acceptor;
  const count = frame === undefined ? context.args.length : (engine.unsigned[(frame + FRAME_ARGC) >>> 2] as number);
  const args = isRead(command, count) ? context.args : undefined;
  let estimate!: Growth;
  const bytes = await admission.admitMeasured((growth) => {
    estimate = growth;
    growth.addArguments(args?.reduce((sum, { length }) => sum + length, 0) ?? 0, count);
    return growth.add(command, records.database(connection), args ?? count);
  });
  if (bytes instanceof Failure) return bytes;
  try {
    if (estimate.bound !== undefined) {
      context.bound = admission.boundCode(estimate.bound + admission.takeTolerance(1, bytes));
      if (frame !== undefined) engine.bytes[frame + FRAME_BOUND] = context.bound;
    }
    const refusal = server.gate.refusal(command, records.database(connection), context);
    return refusal === undefined ? await handler(context) : new Failure(refusal);
  } finally {
    admission.release(bytes);
  }
}
