/** One queued command, decoded, and the rules for running it inside EXEC. */

import { refusalInSteps } from '../../../acceptor/acl/check.js';
import type { Client } from '../../../acceptor/clients/client.js';
import type { CommandQueue } from '../../../acceptor/connection/command-queue.js';
import type { Steps } from '../../../acceptor/scheduling/slices.js';
import { lazyArray } from '../../../base/lazy-array.js';
import { latin1 } from '../../../config/commands/ascii.js';
import { runsScript } from '../../../config/commands/queueing.js';
import type { Spelled } from '../../../config/commands/spelling.js';
import { type Command, subcommandByName } from '../../../config/commands/table.js';
import { textOfBytes } from '../../../config/index.js';
import { COMMAND_PAUSABLE, COMMAND_UNIT } from '../../../engine/layout/command.js';
import { ACCESS_READ } from '../../../engine/layout/rights.js';
import { FrameArguments } from '../../../rings/messages/frames.js';
import { Failure } from '../../../rings/messages/value.js';
import { copyOf } from '../../../shards/wasm/copy.js';
import { decodeArguments } from '../../request/decode-arguments.js';
import { failureOf } from '../../request/measure.js';
import { DEFINITION_BYTES_MAX } from '../../search/create.js';
import { noSuchIndex, readsIndex } from '../../search/reads.js';
import { byteStrings } from '../eval/eval.js';
import { NO_WRITES } from '../runner/flags.js';
import type { ScriptRun } from '../runner/run.js';
import type { TransactionParts } from './parts.js';

/** The arguments exclude the names. They are views of the queue. */
export interface QueuedCommand extends Spelled {
  readonly command: Command;
  readonly args: readonly Uint8Array[];
  readonly words: readonly string[];
}

export function* decodeQueued(server: TransactionParts, queue: CommandQueue, frame: number): Steps<QueuedCommand> {
  const command = queue.commandOf(frame);
  const { args, words, spelling } = yield* decodeArguments(server.acceptor.engine.bytes, frame);
  if (command.subcommands.size === 0 || args.length === 0) return { command, args, words, spelling };
  const subcommand = subcommandByName(command, words[0] as string) as Command;
  return { command: subcommand, args: args.slice(1), words: words.slice(1), spelling, subcommandWord: args[0] };
}

const ARGS_PER_STEP = 128;

/** The commands, with arguments that outlive the queue. */
export function* copyQueue(server: TransactionParts, queue: CommandQueue): Steps<QueuedCommand[]> {
  const commands: QueuedCommand[] = [];
  let copied = 0;
  for (const frame of queue.frames()) {
    const cursor = new FrameArguments(server.acceptor.engine.bytes, frame);
    const args: Uint8Array[] = [];
    for (; cursor.left !== 0; cursor.skip()) {
      const arg = cursor.peek();
      args.push(copyOf(arg, 0, arg.length));
      if (++copied % ARGS_PER_STEP === 0) yield;
    }
    const outer = queue.commandOf(frame);
    const hasSubcommand = outer.subcommands.size !== 0 && args.length !== 0;
    const command = hasSubcommand
      ? (subcommandByName(outer, textOfBytes(args.shift() as Uint8Array)) as Command)
      : outer;
    commands.push({ command, args, words: lazyArray((i) => textOfBytes(args[i] as Uint8Array), 0, args.length) });
  }
  return commands;
}

const LOST_RIGHTS = {
  command: 'no permission to execute the command or subcommand',
  key: 'no permission to touch the specified keys',
  channel: 'no permission to access one of the channels used as arguments',
  auth: 'no permission',
};

/** Checks the command against the user's current rules, and a search's index against their key patterns. */
export function* checkAgain(
  { access, indexes }: TransactionParts,
  { connection }: Client,
  { command, args }: QueuedCommand,
): Steps<Failure | undefined> {
  const { user } = connection;
  if (user === undefined) return undefined;
  const refusal = yield* refusalInSteps(user, command, args);
  if (refusal === undefined) {
    if (!readsIndex(command) || user.coversPrefixes(command, [''], ACCESS_READ)) return undefined;
    const name = latin1((args[0] as Uint8Array).subarray(0, DEFINITION_BYTES_MAX));
    const prefixes = indexes.find(name)?.definition.prefixes;
    return prefixes
      ? access.prefixRefusal(connection, command, prefixes, ACCESS_READ, 'multi')
      : noSuchIndex(command, name);
  }
  access.noteDenial(connection, user.name, refusal, 'multi');
  return new Failure(
    'NOPERM ACLs rules changed between the moment the transaction was accumulated and the EXEC call. ' +
      `This command is no longer allowed for the following reason: ${LOST_RIGHTS[refusal.reason]}`,
  );
}

export function* prepareScript(
  server: TransactionParts,
  client: Client,
  { command, args }: QueuedCommand,
): Steps<ScriptRun | Failure> {
  let words: string[];
  try {
    words = yield* byteStrings(args);
  } catch (error) {
    return failureOf(server, error);
  }
  return server.scripts.prepare(client, command, words);
}

/** Whether CLIENT PAUSE WRITE delays the transaction. */
export function* mayWrite(server: TransactionParts, client: Client, queue: CommandQueue): Steps<boolean> {
  if (queue.has(COMMAND_PAUSABLE)) return true;
  for (const frame of queue.has(COMMAND_UNIT) ? queue.frames() : []) {
    yield;
    if (!runsScript(queue.commandOf(frame))) continue;
    const run = yield* prepareScript(server, client, yield* decodeQueued(server, queue, frame));
    // An earlier command may yet load a script that is missing.
    if (run instanceof Failure || (run.flags & NO_WRITES) === 0) return true;
  }
  return false;
}

export function setsOption({ command, words }: QueuedCommand, option: string): boolean {
  return command.name === 'config|set' && words.some((word) => word.toLowerCase() === option);
}

const WAITING = ['bgsave', 'bgrewriteaof', 'wait', 'waitaof', 'hotkeys', 'hotkeys|count', 'bigkeys', 'memory|purge'];
const WAITING_DEBUG = ['reload', 'digest', 'set-active-expire', 'shard', 'config-rewrite-force-all'];

/** Whether an acceptor command may wait for the shards' threads or the log. It then runs when the shards are free. */
export function mustFollow({ access, replication }: TransactionParts, queued: QueuedCommand): boolean {
  const { name, container } = queued.command;
  if (name === 'debug') return WAITING_DEBUG.includes((queued.words[0] as string).toLowerCase());
  if (setsOption(queued, 'appendonly')) return true;
  // These would wait for another client's change, which may be that one.
  if (container === 'config' || container === 'acl') return !access.changes.isIdle;
  if (container === 'script' || container === 'function') return replication() !== undefined;
  return container === 'cluster' || container === 'raft' || WAITING.includes(name);
}
