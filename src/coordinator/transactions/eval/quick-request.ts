/**
 * A script on the fast path (quick.ts): submits it, sends its reply and records its time.
 *
 * Next: `submitScript` in eval.ts. The reply goes from `done` to acceptor/turn/unit-replies.ts.
 */

import type { Client } from '../../../acceptor/clients/client.js';
import { Pieces } from '../../../acceptor/clients/handler.js';
import type { ClientParts } from '../../../acceptor/clients/parts.js';
import { encodeReply } from '../../../acceptor/connection/resp.js';
import type { Environment } from '../../../acceptor/environment.js';
import type { RequestParts } from '../../../acceptor/internal/parts.js';
import type { SchedulingParts } from '../../../acceptor/scheduling/parts.js';
import { isRefusal } from '../../../acceptor/stats/command-stats.js';
import type { StatsParts } from '../../../acceptor/stats/parts.js';
import type { ReplySlot } from '../../../acceptor/turn/unit-replies.js';
import { asBuffer, fromLatin1 } from '../../../base/system/bytes.js';
import { spelledNames } from '../../../config/commands/spelling.js';
import type { Command } from '../../../config/commands/table.js';
import { Failure } from '../../../rings/messages/value.js';
import { isLow, noteSizes } from '../../request/sizes.js';
import { noteTime, reachesSlowThreshold } from '../../request/timing.js';
import type { ClusterParts } from '../../topology/parts.js';
import type { ScriptResult, ScriptRun } from '../runner/run.js';
import type { ScriptParts } from '../scripts/scripts.js';
import type { ScriptRequest } from '../scripts/task.js';
import { type SubmitParts, submitScript } from './eval.js';

export type QuickParts = Environment &
  RequestParts &
  SchedulingParts &
  ClientParts &
  Pick<ClusterParts, 'routing'> &
  StatsParts &
  ScriptParts &
  SubmitParts;

export class QuickRequest implements ScriptRequest {
  readonly client: Client;
  readonly run: ScriptRun;
  /** Set in a burst with a log, for a script that is not known to write. */
  isProbe = false;
  readonly #server: QuickParts;
  readonly #command: Command;
  /** The reply's place in the connection's order. It is opened only if the script does not end at once. */
  #slot: ReplySlot | undefined;
  #isDone = false;

  constructor(server: QuickParts, client: Client, command: Command, run: ScriptRun) {
    this.#server = server;
    this.client = client;
    this.#command = command;
    this.run = run;
  }

  submit(): void {
    submitScript(this.#server, this);
    if (!this.#isDone) this.#slot = this.#server.acceptor.units.open(this.client.connection);
  }

  /** The function is made on demand, because few scripts call a command of the acceptor. */
  get ask(): ScriptRequest['ask'] {
    return (...question) => this.#server.scripts.ask(this.client, ...question);
  }

  done(outcome: ScriptResult | Failure, micros: number): void {
    const { client, run } = this;
    const { scripts, stats, acceptor } = this.#server;
    this.#isDone = true;
    if (outcome instanceof Failure) {
      stats.noteError(outcome.text);
      if (isRefusal(outcome.text)) stats.noteRejected(this.#command);
      else this.#note(micros, true);
      this.#answer(encodeReply(outcome, run.protocol));
      return;
    }
    const { reply, failure } = outcome;
    this.#note(micros, failure !== undefined);
    this.#noteIfLarge(reply, micros);
    if (this.#slot !== undefined || typeof reply !== 'string') {
      this.#answer(scripts.finish(client, run, outcome));
      return;
    }
    scripts.release(client, run, outcome);
    acceptor.units.writeText(client.connection, reply);
  }

  #answer(reply: Buffer): void {
    const { units } = this.#server.acceptor;
    if (this.#slot === undefined) units.write(this.client.connection, reply, 0, reply.length);
    else units.answer(this.client.connection, this.#slot, [reply]);
  }

  #note(micros: number, failed: boolean): void {
    const command = this.#command;
    if (reachesSlowThreshold(this.#server.config.current, micros)) this.#noteSlow(command, micros, failed);
    else this.#server.stats.note(command, micros, failed);
  }

  #noteSlow(command: Command, micros: number, failed: boolean): void {
    noteTime(this.#server, command, this.client, micros, failed, () => ({
      words: [...this.#names(), ...this.#args()],
    }));
  }

  #noteIfLarge(reply: ScriptResult['reply'], micros: number): void {
    const { commandlogRequestLargerThan, commandlogReplyLargerThan: largeReply } = this.#server.config.current;
    let argumentBytes = 0;
    for (const word of this.run.args) argumentBytes += word.length;
    if (!isLow(commandlogRequestLargerThan, argumentBytes) && (largeReply < 0 || reply.length < largeReply)) return;
    const request = { server: this.#server, command: this.#command, client: this.client, args: this.#args() };
    const encoded = new Pieces([typeof reply === 'string' ? fromLatin1(reply) : asBuffer(reply)]);
    noteSizes(request, encoded, micros, () => ({ words: [...this.#names(), ...request.args] }));
  }

  #names(): (string | Uint8Array)[] {
    return spelledNames(this.#command, {
      spelling: this.#server.acceptor.records.lastSpelling(this.client.connection),
    });
  }

  #args(): Buffer[] {
    return argumentsOf(this.#command, this.run).map(fromLatin1);
  }
}

function argumentsOf({ name }: Command, { code, functionName, keys, args }: ScriptRun): string[] {
  return [functionName ?? (name.startsWith('evalsha') ? code.sha : code.source), `${keys.length}`, ...keys, ...args];
}
