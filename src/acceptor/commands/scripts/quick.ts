/**
 * The fast path of EVAL, EVALSHA and FCALL, from the framer's stop to the reply. It reads the frame in place and does
 * not hold the connection. Any request that might be refused or delayed is left to the router and eval.ts.
 *
 * Next: submit.ts.
 */
import { type Command, commandByName } from '../../../commands/table.js';
import { ARG_EXTERNAL, FRAME_ARGC, FRAME_HEADER } from '../../../engine/layout/batch.js';
import { CONN_REDIRECTED, CONN_SINGLE, CONN_SUBSCRIBED } from '../../../engine/layout/connection.js';
import { SCRATCH_LIST } from '../../../engine/layout/memory.js';
import { Failure } from '../../../message/value.js';
import { textAt } from '../../../script/convert/text.js';
import type { ScriptResult, ScriptRun } from '../../../script/run.js';
import { refusalOf } from '../../acl/check.js';
import type { ScriptRequest } from '../../atomic/script-task.js';
import type { Client } from '../../clients/client.js';
import type { ClientParts } from '../../clients/parts.js';
import type { Connection } from '../../connection/connection.js';
import { encodeReply } from '../../connection/resp.js';
import type { Environment } from '../../environment.js';
import type { RequestParts } from '../../internal/parts.js';
import type { SchedulingParts } from '../../scheduling/parts.js';
import type { Program, ScriptParts } from '../../scripts/scripts.js';
import { isRefusal } from '../../stats/command-stats.js';
import type { StatsParts } from '../../stats/parts.js';
import type { ReplySlot } from '../../turn/unit-replies.js';
import { noteTime, reachesSlowThreshold } from '../timing.js';
import { RecentScripts } from './recent-scripts.js';
import { type SubmitParts, submitScript } from './submit.js';

type Parts = Environment & RequestParts & SchedulingParts & ClientParts & StatsParts & ScriptParts & SubmitParts;

const ARGS_MAX = 1024;
const UNUSUAL = CONN_REDIRECTED | CONN_SINGLE | CONN_SUBSCRIBED;

/** One of the commands that run a script. */
interface Kind {
  readonly command: Command;
  readonly isReadOnly: boolean;
  readonly recent: RecentScripts | undefined;
}

class QuickRequest implements ScriptRequest {
  readonly client: Client;
  readonly run: ScriptRun;
  readonly #server: Parts;
  readonly #command: Command;
  #slot: ReplySlot | undefined;
  #isDone = false;

  constructor(server: Parts, client: Client, command: Command, run: ScriptRun) {
    this.#server = server;
    this.client = client;
    this.#command = command;
    this.run = run;
  }

  submit(): void {
    submitScript(this.#server, this);
    if (!this.#isDone) this.#slot = this.#server.acceptor.units.open(this.client.connection);
  }

  readonly ask: ScriptRequest['ask'] = (...question) => this.#server.scripts.ask(this.client, ...question);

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
      words: [command.name, ...argumentsOf(command, this.run).map((word) => Buffer.from(word, 'latin1'))],
    }));
  }
}

function argumentsOf({ name }: Command, { code, functionName, keys, args }: ScriptRun): string[] {
  return [functionName ?? (name.startsWith('evalsha') ? code.sha : code.source), `${keys.length}`, ...keys, ...args];
}

export class QuickScripts {
  readonly #server: Parts;
  readonly #bytes: Buffer;
  readonly #words: Int32Array;
  readonly #digests: RecentScripts;
  readonly #sources: RecentScripts;
  /** The index of the next argument's length word. */
  #at = 0;
  /** The last request's command, which a burst continues with. */
  #kind: Kind | undefined;

  constructor(server: Parts) {
    const { bytes, words } = server.acceptor.engine;
    this.#server = server;
    this.#bytes = Buffer.from(bytes.buffer, 0, bytes.length);
    this.#words = words;
    this.#digests = new RecentScripts(words);
    this.#sources = new RecentScripts(words);
    server.scripts.cache.onRemoved = () => {
      this.#digests.clear();
      this.#sources.clear();
    };
  }

  /** The handler returns whether it has taken the request at address `frame`. */
  handlerOf(name: string): (connection: Connection, frame: number) => boolean {
    const command = commandByName(name) as Command;
    const isReadOnly = command.flags.has('readonly');
    const recent = name.startsWith('fcall') ? undefined : name.startsWith('evalsha') ? this.#digests : this.#sources;
    const kind = { command, isReadOnly, recent };
    return (connection, frame) => {
      const request = this.#isOrdinary(connection) ? this.#read(connection, frame, kind) : undefined;
      request?.submit();
      this.#kind = kind;
      connection.hasRunScript = request !== undefined && connection.units === 0;
      return request !== undefined;
    };
  }

  /** Right after a script, runs further requests of the same command as a burst. Returns where the rest begins. */
  takeScripts(connection: Connection, start: number, end: number): number {
    const { acceptor, clients, ladder, replication } = this.#server;
    if (replication() !== undefined) return start;
    const kind = this.#kind as Kind;
    let at = start;
    let next = 0;
    ladder.runBurst(clients.of(connection), {
      peek: () => {
        next = acceptor.engine.exports.peekRequest(connection.id, at, end, kind.command.id) >>> 0;
        return next === 0 ? undefined : this.#read(connection, SCRATCH_LIST, kind);
      },
      take: () => {
        at = next;
      },
    });
    return at;
  }

  #isOrdinary(connection: Connection): boolean {
    const { pause, monitors, gate, acceptor } = this.#server;
    if (pause.mode !== undefined || monitors.isActive || gate.isLoading) return false;
    return (acceptor.records.flags(connection) & UNUSUAL) === 0;
  }

  #read(connection: Connection, frame: number, { command, isReadOnly, recent }: Kind): QuickRequest | undefined {
    const count = (this.#words[(frame + FRAME_ARGC) >>> 2] as number) - 2;
    const first = (frame + FRAME_HEADER) >>> 2;
    this.#at = first;
    const length = this.#skip();
    const keyCount = length < 0 || count > ARGS_MAX ? -1 : this.#readCount();
    if (keyCount < 0 || keyCount > count) return undefined;
    const keys = this.#readStrings(keyCount);
    const args = keys && this.#readStrings(count - keyCount);
    if (keys === undefined || args === undefined) return undefined;
    const { user } = connection;
    if (user?.isUnrestricted === false) {
      const name = textAt(this.#bytes, 4 * (first + 1), length);
      if (refusalOf(user, command, [name, `${keyCount}`, ...keys]) !== undefined) return undefined;
    }
    const server = this.#server;
    const client = server.clients.of(connection);
    if (client.debugMode !== undefined) return undefined;
    const program = this.#find(first + 1, length, recent);
    const run = program && server.scripts.describe(client, program, isReadOnly, keys, args);
    if (run === undefined || run instanceof Failure) return undefined;
    client.lastLocal = command;
    return new QuickRequest(server, client, command, run);
  }

  #find(at: number, length: number, recent: RecentScripts | undefined): Program | undefined {
    const { scripts } = this.#server;
    const known = recent?.find(at, length);
    if (known !== undefined) {
      scripts.cache.touch(known);
      return known;
    }
    const text = textAt(this.#bytes, 4 * at, length);
    if (recent === undefined) return scripts.findFunction(text);
    const script = scripts.findScript(text, recent === this.#digests);
    if (script instanceof Failure) return undefined;
    recent.add(at, length, script);
    return script;
  }

  /** Passes an argument and returns its length, or -1 if it is stored outside the frame. */
  #skip(): number {
    const length = this.#words[this.#at] as number;
    if ((length & ARG_EXTERNAL) !== 0) return -1;
    this.#at += 1 + ((length + 3) >> 2);
    return length;
  }

  /** Returns -1 unless the argument is a small number in its usual form. */
  #readCount(): number {
    const start = 4 * (this.#at + 1);
    const length = this.#skip();
    if (length < 1 || length > 4) return -1;
    let count = 0;
    for (let i = 0; i < length; i++) {
      const digit = (this.#bytes[start + i] as number) - 0x30;
      if (digit < 0 || digit > 9 || (i !== 0 && count === 0)) return -1;
      count = 10 * count + digit;
    }
    return count;
  }

  #readStrings(count: number): string[] | undefined {
    let strings: string[] | undefined;
    for (let i = 0; i < count; i++) {
      const start = 4 * (this.#at + 1);
      const length = this.#skip();
      if (length < 0) return undefined;
      const text = textAt(this.#bytes, start, length);
      // The first `push` would allocate 17 elements.
      if (strings === undefined) strings = [text];
      else strings.push(text);
    }
    return strings ?? [];
  }
}
