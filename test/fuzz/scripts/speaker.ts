/** A speaker that sends most of its commands inside scripts. Some are run twice, and some must leave no trace. */
import type { Random } from '../../support/random.js';
import { elementsOf } from '../../support/resp.js';
import type { Expected } from '../model/index.js';
import type { Words } from '../privacy.js';
import { type Connected, Speaker, type SpeakerParts } from '../speaker.js';
import { type Ending, scriptFor } from './program.js';

/** Lua unpacks no more values. */
const WORDS_MAX = 7900;
const ENDINGS: readonly Ending[] = ['return', 'return', 'return', 'return', 'error', 'limit'];
const ERRORS = { error: /^-ERR user_script:\d+: as planned/, limit: /^-.*script-max-memory/ };
/** A logged script may not call these. */
const NODE_DEPENDENT = /^(dbsize|randomkey|dump|object|memory|pfdebug)$/i;
const NIL = Buffer.from('$-1\r\n');
const NIL_ARRAY = Buffer.from('*-1\r\n');

export class ScriptSpeaker<Client extends Connected> extends Speaker<Client> {
  readonly #random: Random;
  readonly #hasLog: boolean;

  constructor(parts: SpeakerParts<Client>, random: Random, hasLog = false) {
    super(parts);
    this.#random = random;
    this.#hasLog = hasLog;
  }

  override ask(count: number, suits: (words: Words) => boolean = () => true): Buffer {
    const next = () => (this.#random.chance(0.5) ? this.#askScript(suits) : super.ask(1, suits));
    return Buffer.concat(Array.from({ length: count }, next));
  }

  #askScript(suits: (words: Words) => boolean): Buffer {
    const { model } = this;
    const { protocol, selected } = model;
    const ending = this.#random.pick(ENDINGS);
    const commands: Words[] = [];
    const replies: Expected[] = [];
    model.protocol = 2;
    for (const count = this.#random.between(1, 10); commands.length < count;) {
      const words = this.requests.next(model);
      if (!suits(words) || words.length > WORDS_MAX || (this.#hasLog && NODE_DEPENDENT.test(`${words[0]}`))) continue;
      commands.push(words);
      if (ending !== 'limit') replies.push(this.predict(words));
    }
    Object.assign(model, { protocol, selected });
    const expected = ending === 'return' ? allOf(commands, replies) : errorLike(ERRORS[ending]);
    return this.askFor(scriptFor(this.#random, commands, ending), expected);
  }
}

function errorLike(pattern: RegExp): Expected {
  return { text: `${pattern}`, accepts: (reply) => pattern.test(reply.toString('latin1')) };
}

function allOf(commands: readonly Words[], replies: readonly Expected[]): Expected {
  const choice = {
    text: `${replies.length} replies`,
    accepts(reply: Buffer): boolean {
      const received = elementsOf(reply).map(throughLua);
      if (received.length !== replies.length) return false;
      const wrong = replies.findIndex((expected, i) => !matches(expected, received[i] as Buffer));
      if (wrong < 0) return true;
      const [words, got] = [commands[wrong]?.join(' '), received[wrong]].map((text) => `${text}`.slice(0, 200));
      choice.text = `another reply to call ${wrong + 1}, ${JSON.stringify(words)}, than ${JSON.stringify(got)}`;
      return false;
    },
  };
  return choice;
}

function matches(expected: Expected, reply: Buffer): boolean {
  if (Buffer.isBuffer(expected)) return throughLua(expected).equals(reply);
  return expected.accepts(reply) || (reply.equals(NIL) && expected.accepts(NIL_ARRAY));
}

/** What is left of a reply in Lua, which has one kind of null and whose integers are doubles. */
function throughLua(reply: Buffer): Buffer {
  const head = reply.toString('latin1', 0, reply.indexOf('\r\n'));
  if (head === '*-1' || head === '_') return NIL;
  // Scripts have their own text for this error.
  if (/^-ERR wrong number of arg/i.test(head)) return Buffer.from('-ERR arity\r\n');
  if (head.startsWith(':')) return Buffer.from(`:${BigInt.asIntN(64, BigInt(Number(head.slice(1))))}\r\n`);
  return head.startsWith('*')
    ? Buffer.concat([Buffer.from(`${head}\r\n`), ...elementsOf(reply).map(throughLua)])
    : reply;
}
