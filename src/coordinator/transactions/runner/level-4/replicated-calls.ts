/**
 * The engine commands of a script that every replica runs, as feature levels 4 to 7 log them. A script can store whatever
 * it sees, so every reply must be the same everywhere. Replies, charges and estimates are part of that stored format, and
 * must never change.
 */

import { isDeterministic, notDeterministic } from '../../../../config/commands/deterministic.js';
import { COMMANDS, type Command } from '../../../../config/commands/table.js';
import { allocate, step } from '../../../lua/index.js';
import { Abort } from '../../session/abort.js';
import type { Reply } from '../../session/contract.js';
import type { Session } from '../../session/session.js';
import type { Callable } from '../callable.js';
import { isError, replyOf } from '../convert/from-resp.js';
import { copyReply, headerOf, numberOf } from '../ordered/replies.js';
import { ORDERED, type Rewrite, rule, SCANS } from '../ordered/rewrites.js';
import { isSearch, SearchWork } from './search-work.js';
import { bytesOfWords, mayHaveMeter, meterOf } from './stored-bytes.js';

const DRAW_STEPS = 100;

/** The engine limits a negative count by the size of the value's form, so those draws are made one by one. */
const drawn: Rewrite = (session, command, args) => {
  if (!/^-[1-9]\d{0,18}$/.test(args[1] ?? '')) return session.call(command, args, 0);
  const single = args.with(1, '1');
  let count = 0;
  let elements = '';
  for (let left = -Number(args[1]); left > 0; left--) {
    const reply = session.call(command, single, 0);
    if (numberOf(reply) <= 0) return reply;
    count += numberOf(reply);
    allocate(DRAW_STEPS + reply.end - reply.start);
    elements += reply.bytes.toString('latin1', reply.start + headerOf(reply).length, reply.end);
    step(DRAW_STEPS);
  }
  return replyOf(`*${count}\r\n${elements}`);
};

/** The number of engine calls differs between replicas. */
const scanned: Rewrite = (session, command, args) => {
  const { sequence } = session;
  const reply = (SCANS.get(command.name) as Rewrite)(session, command, args);
  session.sequence = sequence + 1;
  return reply;
};

const REWRITES: ReadonlyMap<string, Rewrite> = new Map([
  ...ORDERED,
  ...rule('srandmember hrandfield zrandmember', drawn),
  ...rule([...SCANS.keys()].join(' '), scanned),
]);

/** By command id: whether its calls need no rewrite, meter or charge. Saves several lookups by name for each call. */
const IS_ORDINARY = new Array<boolean | undefined>(COMMANDS.length + 1).fill(undefined);

function isOrdinary(command: Command): boolean {
  IS_ORDINARY[command.id] ??=
    isDeterministic(command) && !REWRITES.has(command.name) && !mayHaveMeter(command) && !isSearch(command);
  return IS_ORDINARY[command.id] as boolean;
}

export class ReplicatedCalls {
  readonly #session: Session;
  readonly #searches = new SearchWork();
  readonly #storeLimit: number;
  storedBytes = 0;

  constructor(session: Session, storeLimit: number) {
    this.#session = session;
    this.#storeLimit = storeLimit;
  }

  call(callable: Callable, words: readonly (string | number)[]): Reply {
    if (isOrdinary(callable.command)) {
      this.#admit(callable, words);
      return this.#session.call(callable.command, words, callable.first);
    }
    const reply = this.#run(callable, words);
    return this.#searches.charge(this.#session, callable.command, words, reply);
  }

  #run(callable: Callable, words: readonly (string | number)[]): Reply {
    const { command, first, needsMemory } = callable;
    const session = this.#session;
    const rewrite = REWRITES.get(command.name);
    if (rewrite !== undefined) return rewrite(session, command, words.slice(first).map(String));
    if (!isDeterministic(command)) return replyOf(notDeterministic(command));
    this.#admit(callable, words);
    const meter = needsMemory ? meterOf(session, command, words) : undefined;
    const reply = session.call(command, words, first);
    if (meter === undefined || isError(reply)) return reply;
    const kept = copyReply(reply);
    this.#store(meter());
    return kept;
  }

  #admit({ needsMemory }: Callable, words: readonly (string | number)[]): void {
    // The entry says whether memory is full.
    this.#session.allowsOom = true;
    if (needsMemory) this.#store(bytesOfWords(words));
  }

  #store(bytes: number): void {
    this.storedBytes += bytes;
    if (this.storedBytes > this.#storeLimit) throw new Abort('stored');
  }
}
