/**
 * Runs a script call by call, on a thread that has no shard.
 *
 * Next: scripts/threads/split-session.ts, and split/unit.ts for the calls.
 */
import type { Client } from '../../../acceptor/clients/client.js';
import { type Answer, type CommandContext, NO_REPLY, Pieces } from '../../../acceptor/clients/handler.js';
import type { Environment } from '../../../acceptor/environment.js';
import type { Steps } from '../../../acceptor/scheduling/slices.js';
import type { StatsParts } from '../../../acceptor/stats/parts.js';
import { isWord } from '../../../config/commands/find-keys.js';
import { type Command, commandById } from '../../../config/commands/table.js';
import { Failure, OK } from '../../../rings/messages/value.js';
import type { Dialect } from '../../partition/locks/channel.js';
import type { DeadlockRisk } from '../../partition/locks/late-scripts.js';
import { START_OVER } from '../../partition/locks/lock-client.js';
import { ESCALATION_LOCK, lockOfKey, locksOfKeys } from '../../partition/locks/lock-id.js';
import type { NodeLocks } from '../../partition/locks/node-locks.js';
import { errorOf, type Received } from '../../partition/routing/call.js';
import { type ForwardingParts, mayWrite } from '../../partition/routing/single-forwarder.js';
import { splitOf } from '../../partition/routing/split.js';
import type { ClusterParts } from '../../topology/parts.js';
import type { UnitParts } from '../parts.js';
import { NO_WRITES } from '../runner/flags.js';
import type { ScriptRun } from '../runner/run.js';
import { ROLLED_BACK } from '../scripts/limits.js';
import { nameOf } from '../scripts/needs.js';
import type { ScriptParts } from '../scripts/scripts.js';
import type { Dumps, SplitCall } from '../scripts/task.js';
import type { ScriptThread } from '../scripts/threads/thread.js';
import { decoded, dumpSmall } from '../split/copies.js';
import { asFailure, failedPartWay, isInterruption } from '../split/errors.js';
import { ALWAYS, SplitUnit } from '../split/unit.js';
import { byteStrings } from './eval.js';

export type SplitParts = Environment & ForwardingParts & StatsParts & ClusterParts & ScriptParts & UnitParts;

/** Each page of a SCAN costs a round trip, so its default of 10 keys is raised. */
const SCAN_COUNT: readonly Buffer[] = [Buffer.from('count'), Buffer.from('1000')];

const LISTINGS: readonly string[] = ['keys', 'scan', 'randomkey'];
/** A script without this in its source only lists and deletes keys, and scanned-keys.ts counts one that expires first. */
const OTHER_CALL = /call(?!\s*\(\s*["'](?:keys|scan|del|unlink)["'])/i;

/** Whether a command may have written in spite of this error. */
export function mayFailPartly(command: Command, args: readonly unknown[], error: string): boolean {
  const isDivided = command.keys.length === 0 || (splitOf(command) !== undefined && args.length > 1);
  return mayWrite(command) && (isDivided || error.startsWith('UNKNOWNOUTCOME '));
}

export async function prepareSplit(
  server: SplitParts,
  client: Client,
  { command, args }: Pick<CommandContext, 'command' | 'args'>,
): Promise<ScriptRun | Failure> {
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

/** Adds the locks of a script's declared keys to those that the unit takes first. Returns its risk of a deadlock. */
export function* planLocks(server: SplitParts, unit: SplitUnit, run: ScriptRun): Steps<DeadlockRisk | 'none'> {
  const { wanted } = unit.locks;
  const used = run.functionName === undefined ? server.executor.inline?.usedKeys(run.code) : undefined;
  const keys = Array.isArray(used) ? used.flatMap((index) => run.keys[index - 1] ?? []) : run.keys;
  for (const lock of yield* locksOfKeys(run.database, keys)) wanted.add(lock);
  return used !== undefined ? 'none' : (server.routing.locks as NodeLocks).lateScripts.riskOf(nameOf(run));
}

export async function runSplit(context: CommandContext<SplitParts>): Promise<Answer> {
  const { server, client, connection } = context;
  connection.command.setDiverted(true);
  // A pause must not wait for this script, whose calls wait for the pause.
  connection.command.setUnit(false);
  const run = await prepareSplit(server, client, context);
  if (run instanceof Failure) return run;
  const isReadOnly = (run.flags & NO_WRITES) !== 0;
  if (!isReadOnly && server.pause.mode !== undefined && !(await server.pause.waitForEnd(client))) return NO_REPLY;
  if (client.isKilled) return NO_REPLY;
  server.routing.crossSlot.splitUnits++;
  const unit = new SplitUnit(server, client, isReadOnly);
  const risk = await server.slices.run(planLocks(server, unit, run));
  if (risk === 'known' && !isReadOnly) unit.locks.wanted.add(ESCALATION_LOCK);
  const script = new SplitScript(server, client, unit, run);
  script.mayEscalate = risk === 'unknown' || risk === 'unlikely';
  const answer = await unit.run(
    () => script.attempt(),
    (error) => script.failure(error),
  );
  if (risk !== 'none') (server.routing.locks as NodeLocks).lateScripts.note(nameOf(run), unit.locks);
  return script.finish(answer);
}

export class SplitScript {
  readonly #server: SplitParts;
  readonly #client: Client;
  readonly #unit: SplitUnit;
  readonly #run: ScriptRun;
  /** Its first write takes ESCALATION_LOCK, unless a deadlock is unlikely by then. */
  mayEscalate = false;
  #mayHaveWritten = false;
  /** The present attempt has made no call yet. */
  #isFresh = true;
  /** Makes the reply of the last attempt, and publishes its messages. */
  #release: (() => Answer) | undefined;

  constructor(server: SplitParts, client: Client, unit: SplitUnit, run: ScriptRun) {
    this.#server = server;
    this.#client = client;
    this.#unit = unit;
    this.#run = run;
  }

  /** Runs the script once. Resolves to the error that has stopped it, or to OK. A transaction passes its `thread`. */
  async attempt(thread?: ScriptThread): Promise<Answer> {
    const { executor, scripts } = this.#server;
    const [client, run] = [this.#client, this.#run];
    this.#isFresh = true;
    const outcome = await executor.runSplit(
      { client, run, ask: (...question) => scripts.ask(client, ...question), call: this.#callEach, dump: this.#dump },
      thread,
    );
    if (outcome instanceof Failure) return this.failure(outcome);
    this.#release = () => new Pieces([scripts.finish(client, run, outcome)], outcome.failure !== undefined);
    return OK;
  }

  /** Turns the outcome of the last attempt into the reply. */
  finish(outcome: Answer): Answer {
    return outcome instanceof Failure ? outcome : (this.#release as () => Answer)();
  }

  failure(error: Failure): Failure {
    if (error === START_OVER || !this.#mayHaveWritten) return error;
    return failedPartWay('script', error.text.replace(ROLLED_BACK, ''));
  }

  /** Those of the keys that the unit locks anyway. A further lock might come too late. */
  #locked(keys: readonly string[]): string[] {
    return keys.filter((key) => this.#unit.locks.wanted.has(lockOfKey(this.#run.database, key)));
  }

  readonly #dump = (keys: readonly string[]): Promise<Dumps | Failure> => {
    const { database } = this.#run;
    const ask = this.#unit.keyed({ database, protocol: 2 }, ALWAYS);
    return dumpSmall(ask, database, this.#locked(keys)).catch(asFailure);
  };

  /** Comes before the first call, which keeps its own keys. */
  async #keepDeclared({ protocol, database: selected, args: [first] }: SplitCall): Promise<boolean | Failure> {
    const { database, keys } = this.#run;
    this.#isFresh = false;
    const locked = this.#locked([...new Set(keys)]);
    if (database === selected && locked.every((key) => key === first)) return false;
    return this.#unit.keep(
      locked.map((key) => Buffer.from(key, 'latin1')),
      { database, protocol },
    );
  }

  /** Keeps the keys that the command names. One may have expired just before that, so the command is repeated then. */
  async #list(command: Command, args: readonly Uint8Array[], dialect: Dialect): Promise<Received[] | Failure> {
    for (;;) {
      const sent = await this.#unit.call(command, args, dialect);
      if (sent instanceof Failure || errorOf(sent[0] as Received) !== undefined) return sent;
      const reply = await decoded(this.#server.slices, sent[0] as Received);
      const keys = [(command.name === 'scan' ? (reply as unknown[])[1] : reply) ?? []].flat() as Uint8Array[];
      const kept = await this.#unit.keep(keys, dialect);
      if (kept !== false) return kept === true ? sent : kept;
    }
  }

  readonly #callEach = async (calls: readonly SplitCall[]): Promise<Uint8Array | Failure> => {
    let reply: Received = [];
    for (const call of calls) {
      reply = await this.#call(call);
      if (reply instanceof Failure) return reply;
    }
    // A copy of its own size, because the thread would get a copy of the whole pool.
    return new Uint8Array(Buffer.concat(reply));
  };

  async #call(asked: SplitCall): Promise<Received> {
    const { locks } = this.#unit;
    const command = commandById(asked.command) as Command;
    const args: Uint8Array[] = asked.args.map((word) => Buffer.from(word, 'latin1'));
    if (command.name === 'scan' && !args.some((arg) => isWord(arg, 'count'))) args.push(...SCAN_COUNT);
    const { lateScripts } = this.#server.routing.locks as NodeLocks;
    const isFirstWrite = !locks.hasEffects && mayWrite(command);
    if (isFirstWrite && this.mayEscalate && lateScripts.riskOf(nameOf(this.#run)) !== 'unlikely')
      locks.wanted.add(ESCALATION_LOCK);
    const kept = this.#isFresh && (await this.#keepDeclared(asked));
    if (kept instanceof Failure) return kept;
    const keepsListed = LISTINGS.includes(command.name) && OTHER_CALL.test(this.#run.code.source);
    const sent = await (keepsListed ? this.#list(command, args, asked) : this.#unit.call(command, args, asked, ALWAYS));
    if (sent instanceof Failure) return sent;
    const reply = sent[0] as Received;
    const error = errorOf(reply);
    this.#mayHaveWritten ||= error === undefined ? mayWrite(command) : mayFailPartly(command, args, error);
    // As on one server, a script may catch the refusal of its first write for memory.
    const isFatal = (text: string): boolean =>
      isInterruption(text) && (this.#mayHaveWritten || !text.startsWith('OOM '));
    return error !== undefined && (asked.isAnswered === true || isFatal(error)) ? new Failure(error) : reply;
  }
}
