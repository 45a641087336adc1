/**
 * The fast path of a connection in the leaderless database, from the frame to the reply. Each request gets a slot
 * (acceptor/turn/unit-replies.ts) and the connection does not wait, so a pipeline's requests run concurrently. Any request
 * that might be refused or delayed is left to the router and handlers/leaderless.ts.
 */

import { refusalOf } from '../../acceptor/acl/check.js';
import type { ClientParts } from '../../acceptor/clients/parts.js';
import type { Connection } from '../../acceptor/connection/connection.js';
import { QUICK_LEADERLESS } from '../../acceptor/connection/special-states.js';
import type { RequestParts } from '../../acceptor/internal/parts.js';
import type { SchedulingParts } from '../../acceptor/scheduling/parts.js';
import { isRefusal } from '../../acceptor/stats/command-stats.js';
import type { StatsParts } from '../../acceptor/stats/parts.js';
import { ARGS_AT_ONCE } from '../../acceptor/turn/acceptor-requests.js';
import { refusalOfKeyed } from '../../config/commands/leaderless.js';
import { runsScript } from '../../config/commands/queueing.js';
import { type Command, commandById } from '../../config/commands/table.js';
import { ARG_EXTERNAL, FRAME_ARGC, FRAME_COMMAND, FRAME_HEADER } from '../../engine/layout/batch.js';
import { Failure } from '../../rings/messages/value.js';
import { bufferOver } from '../../shards/wasm/buffer-over.js';
import { textAt } from '../transactions/runner/convert/text.js';
import type { ScriptParts } from '../transactions/scripts/scripts.js';
import { callOf, errorOf } from './calls.js';
import type { LeaderlessParts } from './leaderless.js';

type Parts = RequestParts & SchedulingParts & ClientParts & StatsParts & ScriptParts & LeaderlessParts;

/** The router checks the size of a request with more. */
const BYTES_MAX = 256 * 1024;
/** Requests in flight per connection. Replies are copies, and a run of short ones says nothing about the next. */
const UNIT_LIMIT_MAX = 256;

export class QuickLeaderless {
  readonly #server: Parts;
  /** The acceptor's memory. */
  #bytes!: Buffer;

  constructor(server: Parts) {
    this.#server = server;
    const { engine } = server.acceptor;
    engine.follow(() => {
      this.#bytes = bufferOver(engine.bytes);
    });
  }

  /** Returns whether it has taken the request at address `frame`. Only its arity and the login have been checked. */
  take(connection: Connection, frame: number): boolean {
    const server = this.#server;
    const { engine, units } = server.acceptor;
    const command = commandById(engine.halves[(frame + FRAME_COMMAND) >>> 1] as number) as Command;
    const args = this.#mayTake(connection, command) ? this.#readArguments(frame) : undefined;
    if (args === undefined || refusalOfKeyed(command, args) !== undefined) return false;
    const { user } = connection;
    if (user?.isUnrestricted === false && refusalOf(user, command, args) !== undefined) return false;
    const call = callOf(server, connection, command, args);
    if (call instanceof Failure) return false;
    const slot = units.open(connection);
    connection.units.scaleLimit(1, UNIT_LIMIT_MAX);
    server.leaderless.submit(call, (reply) => {
      this.#count(command, errorOf(reply));
      units.answer(connection, slot, [Buffer.from(reply, 'latin1')]);
    });
    return true;
  }

  #mayTake(connection: Connection, command: Command): boolean {
    const { leaderless, acceptor, gate } = this.#server;
    if (!leaderless.hasRegisters || gate.isSecond || !acceptor.states.allow(QUICK_LEADERLESS, connection)) return false;
    return runsScript(command) || (command.place === 'shard' && command.keys.length !== 0);
  }

  /** Undefined for a long request. */
  #readArguments(frame: number): string[] | undefined {
    const { unsigned } = this.#server.acceptor.engine;
    const count = unsigned[(frame + FRAME_ARGC) >>> 2] as number;
    if (count > ARGS_AT_ONCE) return undefined;
    const args: string[] = [];
    for (let at = frame + FRAME_HEADER; args.length < count;) {
      const length = unsigned[at >>> 2] as number;
      if ((length & ARG_EXTERNAL) !== 0 || at - frame > BYTES_MAX) return undefined;
      args.push(textAt(this.#bytes, at + 4, length));
      at += 4 + ((length + 3) & ~3);
    }
    return args;
  }

  /** The time of a call is spent waiting, so it counts as none. */
  #count(command: Command, error: string | undefined): void {
    const { stats } = this.#server;
    if (error !== undefined) stats.noteError(error);
    if (error !== undefined && isRefusal(error)) stats.noteRejected(command);
    else stats.note(command, 0, error !== undefined);
  }
}
