/**
 * A plain client's EXEC under `cluster-cross-slot split`. The transaction is first tried as an atomic one.
 *
 * Next: split.ts.
 */
import type { Answer, CommandContext, Handlers } from '../../../acceptor/clients/handler.js';
import type { CommandQueue } from '../../../acceptor/connection/command-queue.js';
import { settled, type Work } from '../../../acceptor/scheduling/work.js';
import { runsScript } from '../../../config/commands/queueing.js';
import { COMMAND_UNIT } from '../../../engine/layout/command.js';
import { transaction, type Words } from '../../partition/routing/call.js';
import { BEYOND_SLOT } from '../../partition/routing/refusals.js';
import { mayReach } from '../eval/may-reach.js';
import { followConfined } from '../eval/split.js';
import { mayHaveLostRights } from './conditions.js';
import type { TransactionParts } from './parts.js';
import { copyQueue } from './queued-command.js';
import { SplitTransaction } from './split.js';
import { discardTransaction } from './state.js';

/** A script may show only as it runs that the transaction must be split. By then the queue is gone. */
export function* execOrSplit<Parts extends TransactionParts>(
  context: CommandContext<Parts>,
  queue: CommandQueue,
  handlers: Handlers<Parts>,
  atomically: () => Work<Answer>,
): Work<Answer> {
  const { server, client, connection } = context;
  const isWatched = client.watcher !== undefined;
  const isSuspect = mayHaveLostRights(server, connection, queue);
  let commands = queue.has(COMMAND_UNIT) ? yield* copyQueue(server, queue) : undefined;
  const scripts = commands?.filter(({ command }) => runsScript(command)) ?? [];
  const isUncertain = scripts.some(({ command, args }) => mayReach(server, command, args));
  if (isUncertain) yield* settled(server.routing.runAlone(connection));
  const first = yield* atomically();
  if (first !== BEYOND_SLOT && (!isUncertain || isWatched)) return first;
  commands ??= yield* copyQueue(server, queue);
  // The split transaction takes the watches along.
  const watcher = first === BEYOND_SLOT ? client.watcher : undefined;
  if (watcher !== undefined) client.watcher = undefined;
  if (connection.queue === queue) discardTransaction(server, client);
  const requests = (): Words[] =>
    transaction(scripts.map(({ command, args }) => server.routing.singles.withSource(command, args)));
  const hasNoKeys = commands.every(({ command, words }) => runsScript(command) && words[1] === '0');
  const answer = isUncertain
    ? yield* settled(followConfined(context, first, hasNoKeys ? requests : undefined))
    : undefined;
  if (answer !== undefined) return answer;
  try {
    return yield* new SplitTransaction(context, handlers, commands, watcher).run(isSuspect);
  } finally {
    if (watcher !== undefined) server.watches.clear(watcher);
  }
}
