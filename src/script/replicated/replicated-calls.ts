/**
 * The engine commands of a script on a server with a log (docs/replicated-scripts.md). A script can store whatever it
 * sees, so in a logged run every reply must be the same on all replicas. Replies, charges and estimates are part of the
 * stored format: changing one needs a feature level.
 */
import { Abort } from '../../atomic/abort.js';
import type { Session } from '../../atomic/session.js';
import type { Reply } from '../../atomic/types.js';
import { isDeterministic, notDeterministic } from '../../commands/deterministic.js';
import { COMMANDS, type Command, commandByName } from '../../commands/table.js';
import { allocate, step } from '../../lua/index.js';
import type { Callable } from '../callable.js';
import { isError, replyOf } from '../convert/from-resp.js';
import { copyReply, headerOf, listReply, numberOf, stringsOf } from './replies.js';
import { scanPage } from './scan.js';
import { isSearch, SearchWork } from './search-work.js';
import { sortFields } from './sort-fields.js';
import { bytesOfWords, mayHaveMeter, meterOf } from './stored-bytes.js';

type Rewrite = (session: Session, command: Command, args: readonly string[]) => Reply;

const HGETALL = commandByName('hgetall') as Command;
const SORT_STEPS = 40;
const DRAW_STEPS = 100;
/** For a command whose work its reply does not show. */
const SEARCH_STEPS = 10_000;

function chargeSorting(reply: Reply): void {
  step(numberOf(reply) * SORT_STEPS);
  allocate(reply.end - reply.start);
}

const sortedNames: Rewrite = (session, command, args) => {
  if (command.name === 'keys') step(SEARCH_STEPS);
  const reply = session.call(command, args, 0);
  if (numberOf(reply) < 2) return reply;
  chargeSorting(reply);
  return listReply(headerOf(reply), stringsOf(reply).sort());
};

/** HVALS follows the order of the fields, so that it matches HKEYS. */
const sortedFields: Rewrite = (session, command, args) => {
  const reply = session.call(HGETALL, args, 0);
  if (isError(reply)) return reply;
  chargeSorting(reply);
  return sortFields(reply, command !== HGETALL);
};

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

const scanned: Rewrite = (session, command, args) => {
  step(SEARCH_STEPS);
  // The number of engine calls differs between replicas.
  const { sequence } = session;
  const reply = scanPage(session, command, args);
  session.sequence = sequence + 1;
  return reply;
};

const rule = (names: string, rewrite: Rewrite) => names.split(' ').map((name) => [name, rewrite] as const);

const REWRITES: ReadonlyMap<string, Rewrite> = new Map([
  ...rule('keys hkeys smembers sinter sunion sdiff', sortedNames),
  ...rule('hgetall hvals', sortedFields),
  ...rule('srandmember hrandfield zrandmember', drawn),
  ...rule('scan sscan hscan zscan', scanned),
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
  readonly #isLogged: boolean;
  readonly #searches = new SearchWork();
  readonly #storeLimit: number;
  storedBytes = 0;

  /** Only a logged run has a `storeLimit`. */
  constructor(session: Session, storeLimit: number | undefined) {
    this.#session = session;
    this.#isLogged = storeLimit !== undefined;
    this.#storeLimit = storeLimit ?? 0;
  }

  call(callable: Callable, words: readonly (string | number)[]): Reply {
    if (isOrdinary(callable.command)) {
      if (this.#isLogged) this.#admit(callable, words);
      return this.#session.call(callable.command, words, callable.first);
    }
    const reply = this.#run(callable, words);
    return this.#isLogged ? this.#searches.charge(this.#session, callable.command, words, reply) : reply;
  }

  #run(callable: Callable, words: readonly (string | number)[]): Reply {
    const { command, first, needsMemory } = callable;
    const session = this.#session;
    const rewrite = REWRITES.get(command.name);
    // A cursor may pass between runs that write and runs that don't.
    if (rewrite !== undefined && (this.#isLogged || rewrite === scanned)) {
      return rewrite(session, command, words.slice(first).map(String));
    }
    if (!this.#isLogged) return session.call(command, words, first);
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
