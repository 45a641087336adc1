/** The commands of the simulation, and their sequential model. A value is text, with the time at which it expires. */
import type { Machine, Outcome, Value } from '../../../src/consensus/paxos/ports.js';
import type { Model } from '../../support/linearizable/model.js';

export type Command =
  | { readonly op: 'get' | 'delete' }
  /** Appends a word. A command that runs twice shows at once. `lifeMs` replaces the value by one that expires. */
  | { readonly op: 'append'; readonly word: string; readonly lifeMs?: number }
  /** Draws a fencing token. */
  | { readonly op: 'count' };

/** The value before the command; '' if there was none. */
export type Reply = string;

function after(text: string, command: Command): string {
  if (command.op === 'append' && command.lifeMs !== undefined) return `~${command.word} `;
  // The same result whether or not the old value has expired.
  if (command.op === 'append') return `${text.startsWith('~') ? '' : text}${command.word} `;
  if (command.op === 'count') return String(Number(text) + 1);
  return command.op === 'get' ? text : '';
}

/** A value that begins with '~' may have expired before any command. After that it never returns. */
export const model: Model<string, Command, Reply> = {
  initial: '',
  step(state, command, reply) {
    const isExpired = reply === '' && state.startsWith('~');
    if (reply !== undefined && reply !== state && !isExpired) return undefined;
    return after(reply ?? state, command);
  },
  stateText: (state) => state,
  inputText: (command) => JSON.stringify(command),
  outputText: (reply) => JSON.stringify(reply),
};

type Stored = [text: string, expiresAt: number | null];

function read(value: Value): Stored {
  return value === undefined ? ['', null] : JSON.parse(Buffer.from(value).toString());
}

export class TextMachine implements Machine<Command, Reply> {
  readonly now: () => number;
  readonly isSpent: () => boolean;

  constructor(now: () => number, isSpent = () => false) {
    this.now = now;
    this.isSpent = isSpent;
  }

  expiryOf(value: Uint8Array): number {
    return read(value)[1] ?? Number.POSITIVE_INFINITY;
  }

  run(_key: string, value: Value, commands: readonly Command[]): Outcome<Reply> {
    const before = read(value);
    let [text, expiresAt]: Stored = (before[1] ?? Number.POSITIVE_INFINITY) <= this.now() ? ['', null] : before;
    const replies = commands.map((command) => {
      const reply = text;
      text = after(text, command);
      if (command.op === 'append' && command.lifeMs !== undefined) expiresAt = this.now() + command.lifeMs;
      if (!text.startsWith('~')) expiresAt = null;
      return reply;
    });
    if (text === before[0]) return { value, replies };
    return { value: text === '' ? undefined : Buffer.from(JSON.stringify([text, expiresAt])), replies };
  }
}
