/**
 * The contract of a command that the acceptor answers itself. `Parts` names the groups of server parts that a handler
 * uses, for example `ClientParts & Environment`.
 */

import type { Command } from '../commands/table.js';
import type { Failure, Value } from '../message/value.js';
import type { Client } from './clients/client.js';
import type { Connection } from './connection/connection.js';
import type { Reference } from './shards/reference.js';

export interface CommandContext<Parts = object> {
  readonly server: Parts;
  readonly client: Client;
  readonly connection: Connection;
  /** The command, or the subcommand that was named. */
  readonly command: Command;
  /** Arguments without the names. */
  readonly args: readonly Uint8Array[];
  /** Where the request lies in the acceptor's memory: who can do without `args`, which makes an object of each, is faster. */
  readonly frame?: number | undefined;
  /** The arguments as text. */
  readonly words: readonly string[];
  /** It is made because the log says so: on every node, at the time of its entry (acceptor/replicated). */
  readonly isLogged?: boolean;
  /** Milliseconds for which the client only waited: the command is not slow for that. A handler that waits sets it. */
  waited?: number;
}

/** Nothing is sent. */
export const NO_REPLY = Symbol('no reply');

/** A reply that is already protocol text, with long values where they lie. */
export class Pieces {
  readonly pieces: readonly (Buffer | Reference)[];
  constructor(pieces: readonly (Buffer | Reference)[]) {
    this.pieces = pieces;
  }
}

export type Answer = Value | Failure | Pieces | typeof NO_REPLY;

/** Answers a command, now or later; the client's next request waits until then. */
export type Handler<Parts = object> = (context: CommandContext<Parts>) => Answer | Promise<Answer>;

/** Handlers by the full names of their commands, such as `config|get`. */
export type Handlers<Parts = object> = Readonly<Record<string, Handler<Parts>>>;
