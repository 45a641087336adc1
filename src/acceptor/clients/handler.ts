/**
 * The contract of a command that the acceptor answers itself. `Parts` names the groups of server parts that a handler
 * uses, for example `ClientParts & Environment`.
 */

import type { Spelled } from '../../config/commands/spelling.js';
import type { Command } from '../../config/commands/table.js';
import { Failure, type Value } from '../../rings/messages/value.js';
import type { Connection } from '../connection/connection.js';
import type { Reference } from '../shards/reference.js';
import type { Client } from './client.js';

export interface CommandContext<Parts = object> extends Spelled {
  readonly server: Parts;
  readonly client: Client;
  readonly connection: Connection;
  /** The command, or the subcommand that was named. */
  readonly command: Command;
  /** The arguments, without the command and subcommand names. */
  readonly args: readonly Uint8Array[];
  /** Address of the request's frame in the acceptor's memory. Faster than `args`, which allocates per argument. */
  readonly frame?: number | undefined;
  /** The arguments as text. */
  readonly words: readonly string[];
  /** The command is applied from the log: on every node, with its entry's time (replication/local-changes.ts). */
  readonly isLogged?: boolean;
  /** The command is part of a transaction or a script, and must not block. */
  readonly isQueued?: boolean;
  /** Milliseconds spent waiting, which do not count as execution time. Set by handlers that wait. */
  waited?: number;
  /** With a log: the FRAME_BOUND of a write that has been measured, or is being applied. */
  bound?: number | undefined;
}

/** Returned by a handler that sends no reply. */
export const NO_REPLY = Symbol('no reply');

/** An already encoded reply. Long values are referenced, not copied. */
export class Pieces {
  readonly pieces: readonly (Buffer | Reference)[];
  /** The call counts as failed. The handler has counted the error itself. */
  readonly isError: boolean;
  constructor(pieces: readonly (Buffer | Reference)[], isError = false) {
    this.isError = isError;
    this.pieces = pieces;
  }
}

/** The answer of a command that has waited, and whose keys may have moved meanwhile. It is routed again with `args`. */
export class Displaced extends Failure {
  readonly args: readonly Uint8Array[];
  constructor(args: readonly Uint8Array[]) {
    super('TRYAGAIN the keys have moved to another group');
    this.args = args;
  }
}

export type Answer = Value | Failure | Pieces | typeof NO_REPLY;

/** Answers a command, now or later; the client's next request waits until then. */
export type Handler<Parts = object> = (context: CommandContext<Parts>) => Answer | Promise<Answer>;

/** Handlers by the full names of their commands, such as `config|get`. */
export type Handlers<Parts = object> = Readonly<Record<string, Handler<Parts>>>;

export function wrapHandlers<Parts>(
  handlers: Handlers<Parts>,
  wrap: (handler: Handler<Parts>) => Handler<Parts>,
): Handlers<Parts> {
  return Object.fromEntries(Object.entries(handlers).map(([name, handler]) => [name, wrap(handler)]));
}

/**
 * Answers a request through turn/unit-replies.ts, or returns false to leave it to the handler. Only its arity and the
 * login have been checked. The frame is valid during the call.
 */
export type QuickHandler = (connection: Connection, frame: number) => boolean;
