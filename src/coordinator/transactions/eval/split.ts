/**
 * A plain client's script under `cluster-cross-slot split` (partition/routing/cross-slot.ts). It is first tried as an
 * atomic script, which leaves no trace if it reaches beyond one slot. Then it runs on a thread that has no shard, and
 * each of its calls is an ordinary request.
 *
 * Next: scripts/threads/worker.ts, and partition/routing/own-connection.ts for the calls.
 */
import { setTimeout as after } from 'node:timers/promises';
import type { Client } from '../../../acceptor/clients/client.js';
import { type Answer, type CommandContext, NO_REPLY, Pieces } from '../../../acceptor/clients/handler.js';
import type { Environment } from '../../../acceptor/environment.js';
import type { StatsParts } from '../../../acceptor/stats/parts.js';
import { isWord } from '../../../config/commands/find-keys.js';
import { type Command, commandById } from '../../../config/commands/table.js';
import { PLACE_CROSS } from '../../../engine/layout/routes.js';
import { Failure } from '../../../rings/messages/value.js';
import type { Claim } from '../../partition/protocol/map.js';
import { answerOf, errorOf, type Received, type Words } from '../../partition/routing/call.js';
import { OwnConnection } from '../../partition/routing/own-connection.js';
import { BEYOND_SLOT, IN_OTHER_BIN, STILL_MOVING } from '../../partition/routing/refusals.js';
import { type ForwardingParts, mayWrite, SCRIPT_MAX } from '../../partition/routing/single-forwarder.js';
import { splitOf } from '../../partition/routing/split.js';
import { measure } from '../../request/measure.js';
import type { ClusterParts } from '../../topology/parts.js';
import type { UnitParts } from '../parts.js';
import type { ScriptRun } from '../runner/run.js';
import { ROLLED_BACK } from '../scripts/limits.js';
import type { ScriptParts } from '../scripts/scripts.js';
import type { SplitCall } from '../scripts/task.js';
import { byteString, byteStrings } from './eval.js';

type Parts = Environment & ForwardingParts & StatsParts & ClusterParts & ScriptParts & UnitParts;
type Context = CommandContext<Parts>;

/** The map may have yet to show a move. */
const RETRY_MS = 10;
/** Each page of a SCAN costs a round trip, so its default of 10 keys is raised. */
const SCAN_COUNT = 1000;
/** These errors are about the cluster and not the command. An atomic transaction or script could not meet them midway. */
const INTERRUPTION =
  /^(?:EXECABORT [^:]*: )?(?:CLUSTERDOWN|UNKNOWNOUTCOME|TRYAGAIN|LOADING|MISCONF|BUSY|OOM|CROSSSLOT) /;

export const isInterruption = (error: string): boolean => INTERRUPTION.test(error);

/** Client libraries would find the cause's code anywhere in the text, and send the request again. */
export function failedPartWay(what: 'script' | 'transaction', cause: string): Failure {
  const text = cause.replace(/^(?:EXECABORT [^:]*: )?[A-Z]+ (?:the script was split[^:]*: )?/, '');
  return new Failure(
    `UNKNOWNOUTCOME the ${what} was split and has failed part-way, so some of its writes may be done: ${text}`,
  );
}

/** Whether a command may have written in spite of this error. */
export function mayFailPartly(command: Command, args: readonly unknown[], error: string): boolean {
  const isDivided = command.keys.length === 0 || (splitOf(command) !== undefined && args.length > 1);
  return mayWrite(command) && (isDivided || error.startsWith('UNKNOWNOUTCOME '));
}

/** Whether an EVAL, FCALL or the like may turn out to use other keys than it declares. */
export function mayReach({ scripts }: ScriptParts, { name }: Command, [word]: readonly Uint8Array[]): boolean {
  if (name.startsWith('fcall') || word === undefined || word.length > SCRIPT_MAX) return true;
  const script = scripts.findScript(byteString(word), name.startsWith('evalsha'));
  return script instanceof Failure || !scripts.keepsToDeclaredKeys(script.code);
}

/** Makes the client's current command wait for its earlier requests, and the later ones for its reply. */
export function runAlone({ routing }: ClusterParts, { connection }: Client): Promise<void> | undefined {
  connection.onProposed = undefined;
  if (connection.exchanges.length === 0) return undefined;
  connection.isDiverted = true;
  return routing.singles.afterEarlier(connection)?.then(() => {
    connection.isDiverted = false;
  });
}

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
  for (let answer = first; ; ) {
    const error = errorIn(answer);
    if (!error.startsWith(IN_OTHER_BIN)) return error === BEYOND_SLOT.text ? undefined : answer;
    if (requests === undefined || error !== wanted) return undefined;
    if (elapsed() > deadline) return STILL_MOVING;
    connection.isDiverted = true;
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
  return runAlone(server, client)?.then(run) ?? run();
}

async function prepare({ server, client, command, args }: Context): Promise<ScriptRun | Failure> {
  const words = await server.slices.run(byteStrings(args));
  const run = server.scripts.prepare(client, command, words);
  if (!(run instanceof Failure)) return run;
  // Another node may have acknowledged the loading of this script or function.
  await server
    .replication()
    ?.readable()
    .catch(() => {});
  return server.scripts.prepare(client, command, words);
}

async function runSplit(context: Context): Promise<Answer> {
  const { server, client, connection } = context;
  connection.isDiverted = true;
  // A pause must not wait for this script, whose calls wait for the pause.
  connection.isInUnit = false;
  const run = await prepare(context);
  if (run instanceof Failure) return run;
  if (client.isKilled) return NO_REPLY;
  server.routing.crossSlot.splitUnits++;
  const own = new OwnConnection(server, client);
  let mayHaveWritten = false;
  const call = async (asked: SplitCall): Promise<Uint8Array | Failure> => {
    const { command: id, args: words, database, protocol, isAnswered = false } = asked;
    const command = commandById(id) as Command;
    const args = words.map((word) => Buffer.from(word, 'latin1'));
    const more = command.name === 'scan' && !args.some((arg) => isWord(arg, 'count')) ? ['count', SCAN_COUNT] : [];
    const [reply] = (await own.ask([[[command.name, [...args, ...more]]]], database, protocol)) as [Received];
    const error = errorOf(reply);
    mayHaveWritten ||= error === undefined ? mayWrite(command) : mayFailPartly(command, args, error);
    // As on one server, a script may catch the refusal of its first write for memory.
    const ends =
      error !== undefined && (isAnswered || (isInterruption(error) && (mayHaveWritten || !error.startsWith('OOM '))));
    // A copy of its own size, because the thread would get a copy of the whole pool.
    return ends ? new Failure(error) : new Uint8Array(Buffer.concat(reply as Buffer[]));
  };
  const outcome = await server.executor
    .runSplit({ client, run, ask: (...question) => server.scripts.ask(client, ...question), call })
    .finally(() => own.close());
  if (!(outcome instanceof Failure))
    return new Pieces([server.scripts.finish(client, run, outcome)], outcome.failure !== undefined);
  return mayHaveWritten ? failedPartWay('script', outcome.text.replace(ROLLED_BACK, '')) : outcome;
}
