/**
 * Runs a transaction as its commands, for `cluster-cross-slot split`.
 *
 * Consecutive commands on one slot are a *part*, which stays a transaction. Each part has ended before the next begins,
 * so other clients see them in order. The exception is a *series*: the same commands for many keys, which stand for an
 * MSET or DEL and leave together like those.
 *
 * Next: `scatter` in partition/routing/single-forwarder.ts, and own-connection.ts beside it for the rest.
 */
import { type Answer, type CommandContext, type Handlers, Pieces } from '../../../acceptor/clients/handler.js';
import type { Steps } from '../../../acceptor/scheduling/slices.js';
import { settled, type Work } from '../../../acceptor/scheduling/work.js';
import { takeBytes } from '../../../acceptor/shards/reference.js';
import { runsScript } from '../../../config/commands/queueing.js';
import { NO_SLOT, slotOfRequest } from '../../../config/commands/request-slot.js';
import { ROUTE_ELSEWHERE } from '../../../engine/layout/bins.js';
import { Failure } from '../../../rings/messages/value.js';
import { errorOf, type GroupRequest, groupRequest, type Received, type Words } from '../../partition/routing/call.js';
import { OwnConnection } from '../../partition/routing/own-connection.js';
import { MAY_REACH } from '../../partition/routing/refusals.js';
import { hasKeys } from '../../partition/routing/route-table.js';
import { mayWrite, SHARED_MAX } from '../../partition/routing/single-forwarder.js';
import { encodeAnswer } from '../../request/measure.js';
import { failedPartWay, isInterruption, mayFailPartly } from '../eval/split.js';
import { runLocal } from './local-commands.js';
import type { TransactionParts } from './parts.js';
import { checkAgain, type QueuedCommand } from './queued-command.js';
import { execAbort } from './state.js';

/** Fewer like parts may depend on their order, as a value and the flag that announces it do. */
const SERIES_MIN = 5;
/** A word counts for this many bytes more than it has, which bounds the words that are encoded in one step. */
const WORD_BYTES = 128;

interface Part {
  readonly commands: QueuedCommand[];
  /** Negative for a single command without keys, or with those of several slots. */
  readonly slot: number;
  /** The names of its commands. */
  names: string;
  bytes: number;
  /** The part may use a shared relay: it never takes long, and uses only keys that this node has checked. */
  isPlain: boolean;
}

const isOnAcceptor = ({ command }: QueuedCommand): boolean => command.place === 'acceptor' && !hasKeys(command);

function* partsOf(commands: readonly QueuedCommand[], database: number): Steps<Part[]> {
  const parts: Part[] = [];
  for (const queued of commands) {
    const { command, args } = queued;
    const keyed = hasKeys(command) && !runsScript(command);
    const slot = keyed ? (database === 0 ? slotOfRequest(command, args) : 0) : NO_SLOT;
    if (slot < 0 || slot !== parts.at(-1)?.slot)
      parts.push({ commands: [], slot, names: '', bytes: 0, isPlain: slot >= 0 });
    const part = parts.at(-1) as Part;
    part.commands.push(queued);
    part.names += `${command.name} `;
    part.bytes += args.reduce((sum, { length }) => sum + length + WORD_BYTES, 0);
    part.isPlain &&= command.place === 'shard' && !MAY_REACH.includes(command.name) && part.bytes <= SHARED_MAX;
    yield;
  }
  return parts;
}

/** The series that begins at `from`, or else that one part. */
function nextParts(parts: readonly Part[], from: number): Part[] {
  const isLike = (part: Part | undefined): boolean => part?.isPlain === true && part.names === parts[from]?.names;
  let end = from;
  for (let bytes = 0; isLike(parts[end]) && (bytes < SHARED_MAX || end - from < SERIES_MIN); end++)
    bytes += (parts[end] as Part).bytes;
  return parts.slice(from, end - from < SERIES_MIN ? from + 1 : end);
}

/** In a transaction, a blocking command does not wait. */
const isWrapped = ({ commands }: Part): boolean =>
  commands.length > 1 || commands[0]?.command.flags.has('blocking') === true;
const writes = ({ commands }: Part): boolean => commands.some(({ command }) => mayWrite(command));

function requestsOf(part: Part): Words[] {
  const requests = part.commands.map(({ command, args }): Words => [command.name, args]);
  return isWrapped(part) ? [['multi', []], ...requests, ['exec', []]] : requests;
}

export class SplitTransaction<Parts extends TransactionParts> {
  readonly #context: CommandContext<Parts>;
  readonly #handlers: Handlers<Parts>;
  #own: OwnConnection | undefined;
  readonly #reply: Buffer[] = [];
  #mayHaveWritten = false;

  constructor(context: CommandContext<Parts>, handlers: Handlers<Parts>) {
    this.#context = context;
    this.#handlers = handlers;
  }

  /** Returns EXEC's reply. `isSuspect`: the user's rules may have changed since the commands were queued. */
  *run(commands: readonly QueuedCommand[], isSuspect: boolean): Work<Answer> {
    const { server, client, connection } = this.#context;
    for (const queued of isSuspect ? commands : []) {
      const refusal = yield* checkAgain(server, client, queued);
      if (refusal !== undefined) return execAbort(refusal.text);
    }
    server.routing.crossSlot.splitUnits++;
    connection.isDiverted = true;
    this.#reply.push(Buffer.from(`*${commands.length}\r\n`));
    const database = `${server.acceptor.records.database(connection)}`;
    try {
      // A SELECT changes the slots of the commands after it.
      for (let from = 0, end = 0; from < commands.length; from = end) {
        do end++;
        while (end < commands.length && commands[end - 1]?.command.name !== 'select');
        const error = yield* this.#runAll(commands.slice(from, end), end === commands.length);
        if (error === undefined) continue;
        // The client cannot tell which of its SELECTs have run.
        const select = commands[from - 1];
        if (select !== undefined)
          yield* runLocal(server, this.#handlers, client, {
            ...select,
            args: [Buffer.from(database)],
            words: [database],
          });
        return this.#mayHaveWritten ? failedPartWay('transaction', error) : new Failure(error);
      }
      return new Pieces(this.#reply);
    } finally {
      this.#own?.close();
    }
  }

  /** Returns the error that has stopped it, if any. */
  *#runAll(commands: readonly QueuedCommand[], isLast: boolean): Work<string | undefined> {
    const { server, client, connection } = this.#context;
    const parts = yield* partsOf(commands, server.acceptor.records.database(connection));
    for (let from = 0; from < parts.length; ) {
      const next = nextParts(parts, from);
      const first = (next[0] as Part).commands[0] as QueuedCommand;
      from += next.length;
      // This node's parts run on another connection, so they would overtake the client's requests that are in the log.
      if (connection.awaitsForwarded || !connection.isDoneHere || next[0]?.isPlain !== true)
        yield* settled(server.routing.singles.afterEarlier(connection));
      if (isOnAcceptor(first)) {
        const answer = yield* runLocal(server, this.#handlers, client, first);
        this.#reply.push(...encodeAnswer(server, connection, answer).map(takeBytes));
        this.#mayHaveWritten ||= first.command.name.endsWith('publish');
        yield;
        continue;
      }
      const error = this.#take(next, yield* settled(this.#send(next, isLast && from === parts.length)));
      if (error !== undefined) return error;
    }
    return undefined;
  }

  /** Resolves to the reply of each part. */
  async #send(parts: readonly Part[], isLast: boolean): Promise<Received[]> {
    const { server, client, connection } = this.#context;
    const { table, singles } = server.routing;
    const { records } = server.acceptor;
    const database = records.database(connection);
    const outgoing: GroupRequest[] = [];
    const others: Words[][] = [];
    const places = parts.map((part) => {
      const route = part.isPlain ? table.routeOfSlot(database, part.slot) : 0;
      for (const { command, args } of part.commands) singles.forbidCaching(client, command, args);
      if (route < ROUTE_ELSEWHERE) return { isSent: false, at: others.push(requestsOf(part)) - 1 };
      return {
        isSent: true,
        at: outgoing.push(groupRequest(table.ownerOf(route), requestsOf(part), writes(part))) - 1,
      };
    });
    const runOthers = (): Received[] | Promise<Received[]> => {
      if (others.length === 0) return [];
      this.#own ??= new OwnConnection(server, client);
      return this.#own.ask(others, database, records.protocol(connection));
    };
    const [sent, own] = await singles.scatter(connection, outgoing, runOthers, isLast && !client.isSubscribed);
    return places.map(({ isSent, at }) => (isSent ? sent : own)[at] as Received);
  }

  /** Adds the parts' replies to that of EXEC. Returns the first error that is not a command's own. */
  #take(parts: readonly Part[], replies: readonly Received[]): string | undefined {
    let stop: string | undefined;
    for (const [i, part] of parts.entries()) {
      const error = errorOf(replies[i] as Received);
      if (error !== undefined && (isWrapped(part) || isInterruption(error))) {
        stop ??= error;
        this.#mayHaveWritten ||= part.commands.some(({ command, args }) => mayFailPartly(command, args, error));
        continue;
      }
      const reply = Buffer.concat(replies[i] as Buffer[]);
      this.#reply.push(isWrapped(part) ? reply.subarray(reply.indexOf('\n') + 1) : reply);
      this.#mayHaveWritten ||= writes(part);
    }
    return stop;
  }
}
