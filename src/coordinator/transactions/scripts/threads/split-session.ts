/**
 * The calls of a split script, on its thread. The acceptor runs them one by one and in order (eval/split-script.ts), but the
 * script does not wait for a reply that is known: from scanned-keys.ts, or from copied-keys.ts.
 */
import type { Command } from '../../../../config/commands/table.js';
import type { ScriptRun } from '../../runner/run.js';
import { Abort } from '../../session/abort.js';
import type { Argument, Reply, SessionHost } from '../../session/contract.js';
import { hasFailed } from '../../session/private-shard.js';
import { Session } from '../../session/session.js';
import type { Dumps, SplitCall } from '../task.js';
import { CopiedKeys } from './copied-keys.js';
import type { Question } from './messages.js';
import { ScannedKeys } from './scanned-keys.js';

function countReply(count: number): Reply {
  const bytes = Buffer.from(`:${count}\r\n`);
  return { bytes, start: 0, end: bytes.length };
}

const ONE = countReply(1);

export class SplitSession extends Session {
  /** Returns undefined if the script must end. */
  readonly #ask: (question: Question) => unknown;
  readonly #scanned = new ScannedKeys((call) => this.#send(call));
  readonly #copied: CopiedKeys;
  /** Answered writes. They leave with the next call that is waited for. */
  readonly #unsent: SplitCall[] = [];
  /** Until then, the script waits for each write, since it may catch a refusal for memory. */
  #hasWritten = false;

  constructor(module: WebAssembly.Module, host: SessionHost, ask: (question: Question) => unknown) {
    super([], host);
    this.#ask = ask;
    this.#copied = new CopiedKeys(module, (keys) => this.#answerTo({ type: 'dumps', keys }) as Dumps);
  }

  #answerTo(question: Question): unknown {
    const answer = this.#ask(question);
    if (answer === undefined) throw new Abort('killed');
    return answer;
  }

  #send(call: SplitCall): Reply {
    const calls = [...this.#unsent.splice(0), call];
    const bytes = Buffer.from((this.#answerTo({ type: 'calls', calls }) as Uint8Array).buffer);
    return { bytes, start: 0, end: bytes.length };
  }

  beginScript(run: ScriptRun): void {
    this.#hasWritten = false;
    this.#unsent.length = 0;
    this.#copied.begin(run);
  }

  override call(command: Command, words: readonly Argument[], first: number): Reply {
    const { database, protocol } = this;
    const call = { command: command.id, args: words.slice(first).map(String), database, protocol };
    const writes = command.flags.has('write');
    let reply = this.#copied.run(command, call);
    const others = this.#scanned.defer(command, call);
    const listed = call.args.length - others.length;
    if (listed !== 0 && others.length === 0) return listed === 1 ? ONE : countReply(listed);
    this.#scanned.flush();
    if (listed !== 0) {
      const rest = this.#send({ ...call, args: [...others] });
      return hasFailed(rest) ? rest : countReply(listed + Number(rest.bytes.toString('latin1', 1)));
    }
    if (reply === undefined || (writes && !this.#hasWritten)) {
      reply = this.#send(call);
      if (writes && hasFailed(reply)) this.#copied.drop();
      else this.#hasWritten ||= writes;
    } else if (writes) this.#unsent.push({ ...call, isAnswered: true });
    this.#scanned.noteReply(command, call, reply.bytes);
    return reply;
  }

  /** Call however the script has ended. Throws like a call. */
  endScript(): void {
    this.#copied.end();
    this.#scanned.end();
    const last = this.#unsent.pop();
    if (last !== undefined) this.#send(last);
  }

  /** The connection that runs a search checks its index against the user's rules. */
  override prefixesOf(): readonly string[] {
    return [];
  }
}
