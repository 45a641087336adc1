/**
 * A plain client's script under `cluster-cross-slot split` (partition/routing/cross-slot.ts). It is first tried as an
 * atomic script, which leaves no trace if it reaches beyond one slot.
 *
 * Next: split-script.ts, which then runs it call by call.
 */
import { setTimeout as after } from 'node:timers/promises';
import { type Answer, type CommandContext, Pieces } from '../../../acceptor/clients/handler.js';
import { PLACE_CROSS } from '../../../engine/layout/routes.js';
import { Failure } from '../../../rings/messages/value.js';
import type { Claim } from '../../partition/protocol/map.js';
import { answerOf, errorOf, type Words } from '../../partition/routing/call.js';
import { BEYOND_SLOT, IN_OTHER_BIN, STILL_MOVING } from '../../partition/routing/refusals.js';
import { measure } from '../../request/measure.js';
import { mayReach } from './may-reach.js';
import { runSplit, type SplitParts } from './split-script.js';

type Context = CommandContext<SplitParts>;

/** The map may have yet to show a move. */
const RETRY_MS = 10;

function errorIn(answer: Answer): string {
  if (answer instanceof Failure) return answer.text;
  return (answer instanceof Pieces && answer.pieces.every(Buffer.isBuffer) && errorOf(answer.pieces)) || '';
}

/**
 * Takes the answer of a confined run. Resolves to the final one, or to undefined if the request must be split. Scripts
 * without declared keys may only have begun in the wrong group: `requests`, if given, are then sent to the right one.
 */
export async function followConfined(
  { server, connection }: Context,
  first: Answer,
  requests: (() => readonly Words[]) | undefined,
): Promise<Answer | undefined> {
  const { routing, everywhere, elapsed, config } = server;
  const deadline = elapsed() + config.current.clusterWriteTimeout;
  const wanted = errorIn(first);
  for (let answer = first; ;) {
    const error = errorIn(answer);
    if (!error.startsWith(IN_OTHER_BIN)) return error === BEYOND_SLOT.text ? undefined : answer;
    if (requests === undefined || error !== wanted) return undefined;
    if (elapsed() > deadline) return STILL_MOVING;
    connection.command.setDiverted(true);
    if (answer !== first) await after(RETRY_MS);
    const claim: Claim | undefined = everywhere.map.claims[Number(error.slice(IN_OTHER_BIN.length))];
    if (claim === undefined) return answer;
    const { relay, end } = routing.singles.relays.exclusive(claim.owner, connection, connection.user);
    const all = requests();
    answer = answerOf(await routing.singles.ask(relay, connection, all, { writes: true, count: all.length }));
    end();
  }
}

/** Undefined for a script that keeps to one slot for certain. `attempt` runs it where its declared keys are. */
export function splitIfNeeded(context: Context, attempt: () => Answer | Promise<Answer>): Promise<Answer> | undefined {
  const { server, client, connection, command, args } = context;
  const { table, singles } = server.routing;
  const isCross = (table.locate(command, { args }, server.acceptor.records.database(connection)) & PLACE_CROSS) !== 0;
  if (!isCross && !mayReach(server, command, args)) return undefined;
  const run = async (): Promise<Answer> => {
    const first = isCross ? BEYOND_SLOT : await attempt();
    const answer = await followConfined(context, first, () => [singles.withSource(command, args)]);
    // The keys of a script that has run elsewhere are not known.
    if (answer !== first && client.tracking !== undefined) server.tracking.notify(client, null);
    return answer === undefined ? measure(runSplit, context) : answer;
  };
  return server.routing.runAlone(connection)?.then(run) ?? run();
}
