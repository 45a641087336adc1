/**
 * Requests that no shard answers but the acceptor's own commands. Each is run when everything that its client has asked for
 * before has been answered; and what comes behind it waits until it has been answered itself.
 */
import { commandById } from '../../commands/table.js';
import { FRAME_COMMAND } from '../../engine/layout/batch.js';
import { LOCAL_COMMAND } from '../../engine/layout/connection.js';
import { type Request, readFrame } from '../../message/frames.js';
import type { Engine } from '../../wasm/engine.js';
import type { Connection } from '../connection/connection.js';
import type { Reference } from '../shards/reference.js';
import type { Dispatcher } from './dispatcher.js';

/** A request that is answered here. */
export interface LocalRequest extends Request {
  /** Why it was not staged: LOCAL_... */
  readonly reason: number;
  /** Where its frame lies in the acceptor's memory, until it has been answered; undefined: its arguments are all there is. */
  readonly frame?: number;
}

/** Answers requests that are not for one shard. A promise holds the client up until it is settled. */
export interface LocalCommands {
  run(connection: Connection, request: LocalRequest): LocalReply | Promise<LocalReply>;
  /** Answers the request in the frame at that address, if it can be done with less ado; nothing is due before it. */
  runQuickly(connection: Connection, frame: number): boolean;
  /** Id of the command that the framer may gather the client's next requests of (engine/layout/publish.ts), 0: none. */
  gathered(connection: Connection): number;
  /** Answers the requests that it has gathered; `isLast`: they end what has come from the client. */
  runGathered(connection: Connection, isLast: boolean): void;
}

/** What is to be sent, in order; nothing for commands that have no reply. */
export type LocalReply = readonly (Buffer | Reference)[];

/** One that may have many keys: an object for each would take longer than all else, so its arguments are read only for who asks. */
class FramedRequest implements LocalRequest {
  readonly command: number;
  readonly reason: number;
  readonly frame: number;
  readonly #bytes: Uint8Array;
  #args: readonly Uint8Array[] | undefined;

  constructor(bytes: Uint8Array, frame: number, command: number, reason: number) {
    this.#bytes = bytes;
    this.frame = frame;
    this.command = command;
    this.reason = reason;
  }

  get args(): readonly Uint8Array[] {
    this.#args ??= readFrame(this.#bytes, this.frame).args;
    return this.#args;
  }
}

export class AcceptorRequests {
  readonly #engine: Engine;
  readonly #dispatcher: Dispatcher;
  readonly #commands: LocalCommands;
  #arePaused = false;
  /** Those whose turn has come since. */
  #afterPause: (() => void)[] = [];

  /** `engine` is the acceptor's. */
  constructor(engine: Engine, dispatcher: Dispatcher, commands: LocalCommands) {
    this.#engine = engine;
    this.#dispatcher = dispatcher;
    this.#commands = commands;
  }

  /** Begins none that has waited for others, until it is called with false. */
  pause(on: boolean): void {
    this.#arePaused = on;
    if (on) return;
    const waiting = this.#afterPause;
    this.#afterPause = [];
    for (const go of waiting) go();
  }

  /** Takes the request that the framer has stopped at. */
  take(connection: Connection): void {
    const { exports } = this.#engine;
    const frame = exports.stoppedFrame() >>> 0;
    const reason = exports.stoppedReason();
    const isInHeap = exports.stoppedInHeap() !== 0;
    const isNext = connection.staged === 0 && connection.exchanges.length === 0;
    const isAnswered = isNext && reason === LOCAL_COMMAND && this.#commands.runQuickly(connection, frame);
    const request = isAnswered ? undefined : this.#read(frame, isInHeap, reason);
    if (isInHeap && request?.frame === undefined) exports.releaseRequest(frame);
    if (request === undefined) return;
    connection.waitingFrame = request.frame ?? 0;
    this.#dispatcher.turn();
    if (connection.closed) return;
    if (connection.exchanges.length === 0) {
      this.#run(connection, request);
      return;
    }
    connection.hold();
    const run = () => {
      this.#run(connection, request);
      connection.release();
    };
    connection.onIdle = () => {
      if (this.#arePaused) this.#afterPause.push(() => !connection.closed && run());
      else run();
    };
  }

  #read(frame: number, isInHeap: boolean, reason: number): LocalRequest {
    const { bytes, halves } = this.#engine;
    const command = halves[(frame + FRAME_COMMAND) >> 1] as number;
    const staysThere = isInHeap && commandById(command)?.spec.split !== undefined;
    return staysThere ? new FramedRequest(bytes, frame, command, reason) : { ...readFrame(bytes, frame), reason };
  }

  #run(connection: Connection, request: LocalRequest): void {
    const { muted } = connection;
    connection.waitingFrame = 0;
    connection.isInCommand = true;
    const reply = this.#commands.run(connection, request);
    if (!(reply instanceof Promise)) {
      this.#release(request);
      connection.reply(reply, muted && connection.muted);
      connection.endCommand();
      return;
    }
    connection.hold();
    void reply.then((pieces) => {
      this.#release(request);
      connection.reply(pieces, muted);
      connection.endCommand();
      connection.release();
    });
  }

  #release({ frame }: LocalRequest): void {
    if (frame !== undefined) this.#engine.exports.releaseRequest(frame);
  }
}
