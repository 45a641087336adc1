/**
 * The fast path of EVAL, EVALSHA and FCALL. It reads the frame in place, and the connection does not wait. Any request
 * that might be refused or delayed is left to the router and eval.ts.
 *
 * A client's first script comes from the framer, to `handlerOf`. The next ones are offered to `takeScripts` before they
 * are framed (acceptor/turn/script-intake.ts), and run as a burst. What a burst does not answer takes the framer again.
 *
 * Next: quick-request.ts, which calls `submitScript` in eval.ts and later sends the reply. A burst goes to
 * scripts/script-burst.ts, or with a log to logged/dry-runs/direct-burst.ts.
 */

import { refusalOf } from '../../../acceptor/acl/check.js';
import type { Client } from '../../../acceptor/clients/client.js';
import type { Connection } from '../../../acceptor/connection/connection.js';
import { QUICK_SCRIPT } from '../../../acceptor/connection/special-states.js';
import type { AfterBurst, ScriptInput } from '../../../acceptor/turn/acceptor-requests.js';
import { type Command, commandByName } from '../../../config/commands/table.js';
import { FRAME_HASH, FRAME_HEADER } from '../../../engine/layout/batch.js';
import { SCRIPT_INPUT_END, SCRIPT_IS_REPEATED, SCRIPT_NO_KEY, SCRIPT_SHARD } from '../../../engine/layout/burst.js';
import { SCRATCH_LIST } from '../../../engine/layout/memory.js';
import { Failure } from '../../../rings/messages/value.js';
import { seemsFull } from '../../request/catch-up.js';
import { CONFINED } from '../runner/flags.js';
import type { ScriptRun } from '../runner/run.js';
import { type Program, repeat } from '../scripts/scripts.js';
import { UpcomingKeys } from '../scripts/upcoming-keys.js';
import { type QuickParts, QuickRequest } from './quick-request.js';
import { RecentScripts } from './recent-scripts.js';
import { ScriptFrames } from './script-frames.js';

/** The most scripts in a burst. It bounds the replies that bypass the check for a slow reader. */
const BURST_MAX = 32;

/** One of the commands that run a script. */
interface Kind {
  readonly command: Command;
  readonly isReadOnly: boolean;
  /** Finds the script by the command's first argument. Undefined for FCALL. */
  readonly recent: RecentScripts | undefined;
}

export class QuickScripts {
  readonly #server: QuickParts;
  readonly #frames: ScriptFrames;
  readonly #digests: RecentScripts;
  readonly #sources: RecentScripts;
  /** The last request's command, which a burst continues with. */
  #kind: Kind | undefined;
  /**
   * How many requests the next burst reads. Those that it does not get to are read again, so this follows what the last
   * one answered.
   */
  #burstSize = BURST_MAX;
  /** Where the input of each request of the burst ends. */
  readonly #inputEnds = new Uint32Array(BURST_MAX);
  readonly #keys = new UpcomingKeys(BURST_MAX);

  constructor(server: QuickParts) {
    const { engine } = server.acceptor;
    this.#server = server;
    this.#frames = new ScriptFrames(engine);
    this.#digests = new RecentScripts(engine);
    this.#sources = new RecentScripts(engine);
    server.scripts.cache.onRemoved = () => {
      this.#digests.clear();
      this.#sources.clear();
    };
  }

  /** Returns the fast path of one of the commands. That returns whether it has taken the request at address `frame`. */
  handlerOf(name: string): (connection: Connection, frame: number) => boolean {
    const command = commandByName(name) as Command;
    const isReadOnly = command.flags.has('readonly');
    const recent = name.startsWith('fcall') ? undefined : name.startsWith('evalsha') ? this.#digests : this.#sources;
    const kind = { command, isReadOnly, recent };
    return (connection, frame) => {
      const client = this.#server.clients.of(connection);
      const run = this.#mayTake(connection) ? this.#readOne(client, frame, kind) : undefined;
      if (run === undefined) return false;
      client.lastLocal = command;
      const request = new QuickRequest(this.#server, client, command, run);
      if (!this.#commitsAtOnce(request)) request.submit();
      this.#kind = kind;
      connection.runsScripts = true;
      return true;
    };
  }

  /**
   * Runs scripts from the first `count` inputs as one burst, sends their replies, and advances the inputs past them.
   * The clients must have no request in flight.
   */
  takeScripts(inputs: readonly ScriptInput[], count: number, mayYield: boolean): AfterBurst {
    const { acceptor, executor, units, replication, loggedUnits } = this.#server;
    const hasLog = replication() !== undefined;
    if (hasLog && !loggedUnits.requests.commitsAlone) return 'framer';
    if (!mayYield) units.beginSlice();
    else if (units.hasUsedSlice((inputs[0] as ScriptInput).connection.id)) return 'next turn';
    const kind = this.#kind as Kind;
    const requests = this.#readBurst(inputs, this.#frameBurst(inputs, count, kind), kind);
    if (requests.length === 0) return 'framer';
    const burst = hasLog ? loggedUnits.requests.burst(requests, this.#keys) : executor.runBurst(requests, this.#keys);
    if (burst === undefined) return 'framer';
    const { answered, ms, hasAborted } = burst;
    if (answered !== 0) acceptor.units.letWait(ms);
    if (answered < requests.length) this.#burstSize = Math.max(answered, 1);
    else if (answered === this.#burstSize) this.#burstSize = Math.min(2 * answered, BURST_MAX);
    for (let i = 0, from = 0; i < answered; i++) {
      const input = inputs[from] as ScriptInput;
      input.at = this.#inputEnds[i] as number;
      if (input.at === input.end) from++;
    }
    return answered === 0 || hasAborted ? 'framer' : 'burst';
  }

  /** On a single node with a log, a lone script is a burst of one. Returns whether it has been answered. */
  #commitsAtOnce(request: QuickRequest): boolean {
    const { replication, loggedUnits, dispatcher } = this.#server;
    if (replication() === undefined || !loggedUnits.requests.commitsAlone) return false;
    if (!request.client.connection.isDoneHere || !dispatcher.order.isAllPlaced) return false;
    this.#keys.clear();
    const isAnswered = loggedUnits.requests.burst([request], this.#keys)?.answered === 1;
    request.isProbe = false;
    return isAnswered;
  }

  #mayTake(connection: Connection): boolean {
    const { acceptor, routing } = this.#server;
    if (!acceptor.states.allow(QUICK_SCRIPT, connection)) return false;
    // Another group has all keys, so it also gets the scripts that declare none.
    return (!routing.isDivided || routing.table.hasSlotRules) && !seemsFull(this.#server, connection);
  }

  #readOne(client: Client, frame: number, kind: Kind): ScriptRun | undefined {
    const frames = this.#frames;
    const isUsable = frames.open(frame, frames.endOf(frame)) && frames.read(frame);
    const run = isUsable && this.#isPermitted(client, frame, kind) ? this.#describe(client, frame, kind) : undefined;
    frames.close();
    return run;
  }

  #isPermitted({ connection: { user } }: Client, frame: number, { command }: Kind): boolean {
    if (user?.isUnrestricted !== false) return true;
    const { keys } = this.#frames;
    return refusalOf(user, command, [this.#frames.nameOf(frame), `${keys.length}`, ...keys]) === undefined;
  }

  /**
   * Frames the scripts at SCRATCH_LIST without consuming the input, and returns where the frames end. The engine frames
   * none for a restricted user.
   */
  #frameBurst(inputs: readonly ScriptInput[], count: number, { command }: Kind): number {
    const { acceptor, clients, units } = this.#server;
    const { exports } = acceptor.engine;
    exports.beginScripts(this.#burstSize);
    for (let i = 0; i < count; i++) {
      const { connection, at, end } = inputs[i] as ScriptInput;
      if (!this.#mayTake(connection) || !units.mayRunAtOnce(clients.of(connection))) break;
      if (exports.peekScripts(connection.id, at, end, command.id) === 0) break;
    }
    return exports.scriptsEnd();
  }

  #readBurst(inputs: readonly ScriptInput[], last: number, kind: Kind): QuickRequest[] {
    const server = this.#server;
    const frames = this.#frames;
    const { bytes, words, unsigned } = server.acceptor.engine.low;
    const requests: QuickRequest[] = [];
    if (last === SCRATCH_LIST || !frames.open(SCRATCH_LIST, last)) return requests;
    let run: ScriptRun | undefined;
    this.#keys.clear();
    for (let frame = SCRATCH_LIST, from = 0; frame < last && frames.read(frame); frame = frames.endOf(frame)) {
      const { connection, end } = inputs[from] as ScriptInput;
      const client = server.clients.of(connection);
      // In a partitioned cluster, a run's flags depend on the kind of its client.
      const isRepeated = bytes[frame + SCRIPT_IS_REPEATED] !== 0 && !server.routing.isDivided;
      run = isRepeated ? repeat(run as ScriptRun, frames.keys, frames.args) : this.#describe(client, frame, kind);
      if (run === undefined) break;
      client.lastLocal = kind.command;
      const inputEnd = unsigned[(frame + SCRIPT_INPUT_END) >>> 2] as number;
      this.#inputEnds[requests.length] = inputEnd;
      if (inputEnd === end) from++;
      const shard = bytes[frame + SCRIPT_SHARD] as number;
      if (shard !== SCRIPT_NO_KEY) this.#keys.add(shard, words, (frame + FRAME_HASH) >>> 2);
      requests.push(new QuickRequest(server, client, kind.command, run));
    }
    frames.close();
    return requests;
  }

  #describe(client: Client, frame: number, { isReadOnly, recent }: Kind): ScriptRun | undefined {
    const { keys, args } = this.#frames;
    const program = this.#find(frame, recent);
    const run = program && this.#server.scripts.describe(client, program, isReadOnly, keys, args);
    if (run === undefined || run instanceof Failure) return undefined;
    // The script may have to be split, so no later request must pass it.
    return (run.flags & CONFINED) !== 0 && !client.isLink ? undefined : run;
  }

  #find(frame: number, recent: RecentScripts | undefined): Program | undefined {
    const { scripts } = this.#server;
    const at = (frame + FRAME_HEADER + 4) >>> 2;
    const length = this.#frames.nameLength(frame);
    const known = recent?.find(at, length);
    if (known !== undefined) {
      scripts.cache.touch(known);
      return known;
    }
    const text = this.#frames.nameOf(frame);
    if (recent === undefined) return scripts.findFunction(text);
    const script = scripts.findScript(text, recent === this.#digests);
    if (script instanceof Failure) return undefined;
    recent.add(at, length, script);
    return script;
  }
}
