/** The commands that one run calls: checks each in Redis's order, runs it and converts its reply. */

import { slotOfText } from '../../../base/slots.js';
import { refusalToEnter } from '../../../config/commands/leaderless.js';
import { levelRefusal } from '../../../config/commands/levels.js';
import { commonSlot, NO_SLOT, SEVERAL_SLOTS, slotOfRequest } from '../../../config/commands/request-slot.js';
import type { Command } from '../../../config/commands/table.js';
import { TEXTS } from '../../../config/commands/texts.js';
import { LuaError, type LuaTable, type LuaValue, step } from '../../lua/index.js';
import { readsIndex } from '../../search/reads.js';
import { Abort } from '../session/abort.js';
import type { Reply } from '../session/contract.js';
import type { Recording } from '../session/recording.js';
import type { Session } from '../session/session.js';
import { type Callable, findCallable, matchesArity } from './callable.js';
import { commandError, errorTable, fail } from './convert/errors.js';
import { fromResp, isError, replyOf } from './convert/from-resp.js';
import { doubleToText } from './convert/text.js';
import { Effects } from './effects.js';
import { ALLOW_CROSS_SLOT, ALLOW_OOM, CONFINED, EXPECTS_ALL, NO_WRITES, UNDECLARED, UNDIVIDED } from './flags.js';
import { ReplicatedCalls } from './level-4/replicated-calls.js';
import { ORDERED, type Rewrite, SCANS } from './ordered/rewrites.js';
import { abortIfAnyMoved, abortIfMoved, Confinement, isNotOwned, seesOnlyPart } from './reach.js';
import type { CheckAccess, Denial, ScriptHost, ScriptRun } from './run.js';

/** A command's name and arguments. The numbers are 32-bit integers. */
type Words = readonly (string | number)[];

const CALL_STEPS = 10;
const WORD_STEPS = 2;
const DOUBLE_STEPS = 20;
const ACL_STEPS = 100;
const LOCAL_STEPS = 50;
/** For commands such as INFO. */
const ASK_STEPS = 10_000;

const OOM = TEXTS.OUT_OF_MEMORY.slice(1, -2);
const WRONG_ARITY = 'Wrong number of args calling Redis command from script';

export class Calls {
  readonly run: ScriptRun;
  readonly session: Session;
  readonly host: ScriptHost;
  readonly #checkAccess: CheckAccess;
  #effects: Effects | undefined;
  /** The host's answers that stay the same for the whole run. */
  #answers: Map<string, string> | undefined;
  readonly #replicated: ReplicatedCalls | undefined;
  readonly #rewrites: ReadonlyMap<string, Rewrite> | undefined;
  /** The feature level, or -1 if every call is checked, rewritten or shown. */
  readonly #uncheckedLevel: number;
  /** Nothing refuses a write. */
  readonly #mayWrite: boolean;
  /** With `hasSlotRules`: the slot of the calls so far. */
  #slot = NO_SLOT;
  readonly #confinement: Confinement | undefined;
  hasWritten = false;

  constructor(run: ScriptRun, session: Session, host: ScriptHost, checkAccess: CheckAccess) {
    this.run = run;
    this.session = session;
    this.host = host;
    this.#checkAccess = checkAccess;
    const { hasLog, storeLimit, level, writeRefusal, isFull, leaderless, hasSlotRules } = run.conditions;
    this.#replicated = storeLimit === undefined ? undefined : new ReplicatedCalls(session, storeLimit);
    if (hasLog) this.#rewrites = session.recording === undefined || host.isProbe === true ? SCANS : ORDERED;
    const isChecked = storeLimit !== undefined || run.user !== undefined || run.isMonitored || leaderless !== undefined;
    this.#confinement = (run.flags & CONFINED) === 0 ? undefined : new Confinement(run);
    this.#uncheckedLevel = isChecked || hasSlotRules || this.#confinement !== undefined ? -1 : level;
    this.#mayWrite = (run.flags & NO_WRITES) === 0 && writeRefusal === undefined && !isFull;
  }

  get effects(): Effects {
    this.#effects ??= new Effects();
    return this.#effects;
  }

  get storedBytes(): number {
    return this.#replicated?.storedBytes ?? 0;
  }

  get hasEffects(): boolean {
    return this.#effects !== undefined;
  }

  /** `redis.call` if `raises`, or else `redis.pcall`. Changes `args`. */
  call(args: LuaValue[], raises: boolean): LuaValue {
    const problem = toWords(args);
    if (problem !== undefined) return failed(errorTable(`ERR ${problem}`), raises);
    const words = args as Words;
    const callable = findCallable(words);
    if (callable === undefined || !this.#needsNoCheck(callable, words.length)) return this.#callChecked(words, raises);
    if (callable.isWrite && !this.hasWritten) this.#beginWriting();
    return this.#resultOf(this.session.call(callable.command, words, callable.first), callable, words, raises);
  }

  /** Whether `#callChecked` would only pass the command to the session. */
  #needsNoCheck(callable: Callable, words: number): boolean {
    const isAdmitted = callable.level <= this.#uncheckedLevel && callable.isInEngine && !callable.isForbidden;
    if (callable.coversDatabase || (callable.isOrdered && this.#rewrites !== undefined)) return false;
    return isAdmitted && (this.#mayWrite || !callable.hasEffects) && matchesArity(callable, words);
  }

  #beginWriting(): void {
    this.host.beforeWrite?.();
    this.hasWritten = true;
  }

  #callChecked(words: Words, raises: boolean): LuaValue {
    const callable = this.#find(words);
    if (callable === undefined) return this.#refuse(0, 'ERR Unknown Redis command called from script', raises);
    const refusal = this.#refusal(callable, words) ?? this.#slotRefusal(callable, words);
    // The key may be in another group, which has room.
    if (callable.isInEngine && (refusal === undefined || refusal === OOM)) this.#checkReach(callable, words);
    if (refusal !== undefined) return this.#refuse(callable.command.id, refusal, raises);
    if (callable.isWrite && !this.hasWritten) this.#beginWriting();
    const reply = callable.isInEngine ? this.#callEngine(callable, words) : this.#callAcceptor(callable, words);
    if (this.run.isMonitored) this.#show(callable, words);
    return this.#resultOf(reply, callable, words, raises);
  }

  #resultOf(reply: Reply, { command, first }: Callable, words: Words, raises: boolean): LuaValue {
    if (!isError(reply)) return fromResp(reply);
    // A script that is itself in the log must end as it once did.
    if (this.#replicated === undefined && isNotOwned(reply))
      abortIfMoved(this.run, this.session, command, words.slice(first).map(String));
    return failed(fromResp(reply) as LuaTable, raises);
  }

  #checkReach({ command, first, coversDatabase }: Callable, words: Words): void {
    this.#confinement?.check(this.session, command, words.slice(first).map(String));
    if (coversDatabase && (this.run.flags & UNDIVIDED) !== 0) abortIfAnyMoved(this.session);
    // An invalidation has an error of its own.
    const needsAll = coversDatabase && command.group !== 'cache';
    if (needsAll && (this.run.flags & EXPECTS_ALL) !== 0 && seesOnlyPart(this.session, command))
      throw new Abort('all keys');
  }

  /** `redis.acl_check_cmd` */
  isPermitted(args: LuaValue[]): boolean {
    const problem = toWords(args);
    if (problem !== undefined) fail(problem);
    const callable = this.#find(args as Words) ?? fail('Invalid command passed to redis.acl_check_cmd()');
    if (!matchesArity(callable, args.length)) fail('Wrong number of args for redis.acl_check_cmd()');
    return this.#denial(callable, args as Words) === undefined;
  }

  /** In the log, a command of a higher level is as unknown as it is to the release that wrote the entry. */
  #find(words: Words): Callable | undefined {
    const callable = findCallable(words);
    const { storeLimit, level } = this.run.conditions;
    return storeLimit !== undefined && callable !== undefined && callable.level > level ? undefined : callable;
  }

  #callEngine(callable: Callable, words: Words): Reply {
    if (this.#replicated !== undefined) return this.#replicated.call(callable, words);
    const { command, first, isOrdered } = callable;
    const rewrite = isOrdered ? this.#rewrites?.get(command.name) : undefined;
    if (rewrite !== undefined && !SCANS.has(command.name)) (this.session.recording as Recording).sorted++;
    return rewrite?.(this.session, command, words.slice(first).map(String)) ?? this.session.call(command, words, first);
  }

  #refusal(callable: Callable, words: Words): string | undefined {
    const { conditions, flags, user } = this.run;
    if (!matchesArity(callable, words.length)) return `ERR ${WRONG_ARITY}`;
    if (callable.isForbidden && !(conditions.allowsDebug && callable.command.name === 'debug')) {
      return 'ERR This Redis command is not allowed from script';
    }
    const denial = user && this.#denial(callable, words);
    if (denial !== undefined) {
      this.effects.deny(denial);
      return denial.error;
    }
    if (callable.level > conditions.level)
      return levelRefusal(`'${callable.command.name}'`, callable.level, conditions.level);
    const intrusion = this.#intrusion(callable, words);
    if (intrusion !== undefined || !callable.hasEffects) return intrusion;
    if ((flags & NO_WRITES) !== 0) return 'ERR Write commands are not allowed from read-only scripts.';
    // A script that has begun to write must be able to finish.
    if (this.hasWritten || !callable.isWrite) return undefined;
    // A script that is itself in the log must fail again where it once did.
    const needsRoom = conditions.storeLimit === undefined ? callable.command.isRefusedWhenFull : callable.needsMemory;
    const lacksMemory = conditions.isFull && needsRoom && (flags & ALLOW_OOM) === 0;
    return conditions.writeRefusal ?? (lacksMemory ? OOM : undefined);
  }

  #slotRefusal({ command, first }: Callable, words: Words): string | undefined {
    const { conditions, flags, keys } = this.run;
    if (!conditions.hasSlotRules) return undefined;
    const own = slotOfRequest(command, words.slice(first).map(String));
    if (own === SEVERAL_SLOTS)
      return `ERR Command '${command.name}' in script attempted to access keys that don't hash to the same slot`;
    if ((flags & (UNDECLARED | ALLOW_CROSS_SLOT)) !== 0) return undefined;
    const slot = commonSlot(keys[0] === undefined ? this.#slot : slotOfText(keys[0]), own);
    if (slot === SEVERAL_SLOTS) return 'ERR Script attempted to access keys that do not hash to the same slot';
    this.#slot = slot;
    return undefined;
  }

  #intrusion({ command, first }: Callable, words: Words): string | undefined {
    const { leaderless } = this.run.conditions;
    if (leaderless === undefined) return undefined;
    return refusalToEnter(command, () => words.slice(first).map(String), leaderless, true);
  }

  #denial({ command, first }: Callable, words: Words): Denial | undefined {
    const { user } = this.run;
    if (user === undefined) return undefined;
    step(ACL_STEPS + CALL_STEPS * words.length);
    const args = words.slice(first).map(String);
    return this.#checkAccess(user, command, readsIndex(command) ? this.session.prefixesOf(args[0] as string) : args);
  }

  #refuse(command: number, error: string, raises: boolean): LuaValue {
    this.effects.count(command, false, error);
    return failed(commandError(error), raises);
  }

  #show({ command }: Callable, words: Words): void {
    if (!command.flags.has('admin')) this.effects.monitor(this.session.database, words.map(String));
  }

  #callAcceptor({ command, first }: Callable, words: Words): Reply {
    step(LOCAL_STEPS);
    const resp = this.#answer(command, words.slice(first).map(String));
    this.effects.count(command.id, true, resp.startsWith('-') ? resp.slice(1) : undefined);
    return replyOf(resp);
  }

  #answer(command: Command, args: readonly string[]): string {
    const [first = '', second = ''] = args;
    switch (command.name) {
      case 'select':
        return this.#select(first);
      case 'time':
        return this.#askOnce(command, args);
      case 'publish':
      case 'spublish': {
        const receivers = this.#askOnce(command, [first]);
        this.effects.publish(command.name === 'spublish', first, second);
        return receivers;
      }
      default:
        step(ASK_STEPS);
        return this.host.ask(command, args, this.session.protocol);
    }
  }

  #askOnce(command: Command, args: readonly string[]): string {
    const question = `${command.name} ${args[0]}`;
    this.#answers ??= new Map();
    const answer = this.#answers.get(question) ?? this.host.ask(command, args, this.session.protocol);
    this.#answers.set(question, answer);
    return answer;
  }

  #select(word: string): string {
    if (!/^(0|-?[1-9]\d{0,17})$/.test(word)) return '-ERR value is not an integer or out of range\r\n';
    const database = Number(word);
    if (database < 0 || database >= this.run.conditions.databases) return '-ERR DB index is out of range\r\n';
    this.session.database = database;
    return '+OK\r\n';
  }
}

function failed(error: LuaTable, raises: boolean): LuaTable {
  if (raises) throw new LuaError(error);
  return error;
}

/** Turns the arguments into `Words` in place and charges the call, or says what is wrong with them. */
function toWords(args: LuaValue[]): string | undefined {
  if (args.length === 0) return 'Please specify at least one argument for this redis lib call';
  let steps = CALL_STEPS + WORD_STEPS * args.length;
  for (let i = 0; i < args.length; i++) {
    const arg = args[i];
    if (typeof arg === 'string') steps += arg.length >> 5;
    else if (typeof arg !== 'number') return 'Lua redis lib command arguments must be strings or integers';
    else if ((arg | 0) !== arg) {
      args[i] = doubleToText(arg);
      steps += DOUBLE_STEPS;
    }
  }
  step(steps);
  return undefined;
}
