/** The GROUP command. Its handlers report a problem by throwing. */
import { Failure } from '../../message/value.js';
import type { ClientParts } from '../../clients/parts.js';
import type { ClusterParts } from '../../cluster/parts.js';
import type { Environment } from '../../acceptor/environment.js';
import { type Answer, type CommandContext, type Handler, type Handlers, wrapHandlers } from '../../clients/handler.js';
import type { RequestParts } from '../../acceptor/internal/parts.js';
import type { LeaderlessParts } from '../../leaderless/requests/leaderless.js';
import type { PubSubParts } from '../../pubsub/parts.js';
import type { SchedulingParts } from '../../acceptor/scheduling/parts.js';
import { inCluster } from '../cluster/helpers.js';
import { waiting } from './everywhere/helpers.js';
import { EVERYWHERE_HANDLERS } from './everywhere/parts-of-groups.js';
import { KEY_HANDLERS } from './keys.js';
import { LINK_HANDLERS } from './link.js';
import { MAP_HANDLERS } from './map.js';
import { MEMBER_HANDLERS } from './members.js';
import { MOVE_HANDLERS } from './moves.js';

type Parts = Environment & RequestParts & SchedulingParts & ClientParts & PubSubParts & ClusterParts & LeaderlessParts;

function reporting(handlers: Handlers<Parts>): Handlers<Parts> {
  return wrapHandlers(handlers, (handler) => (context) => waiting(context, answerOrFailure(handler, context)));
}

async function answerOrFailure(handler: Handler<Parts>, context: CommandContext<Parts>): Promise<Answer> {
  try {
    return await handler(context);
  } catch (error) {
    return error instanceof Failure ? error : new Failure(`ERR ${(error as Error).message}`);
  }
}

export const GROUP_HANDLERS = inCluster(
  reporting({
    ...KEY_HANDLERS,
    ...LINK_HANDLERS,
    ...MAP_HANDLERS,
    ...MEMBER_HANDLERS,
    ...MOVE_HANDLERS,
    ...EVERYWHERE_HANDLERS,
  }),
);
