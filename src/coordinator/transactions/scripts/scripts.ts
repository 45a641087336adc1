/** The acceptor's part before and after a script: turns a request into a run, and a run's result into a reply. */

import { textOf } from '../../../acceptor/acl/latin1.js';
import type { Client } from '../../../acceptor/clients/client.js';
import type { RequestParts } from '../../../acceptor/internal/parts.js';
import type { Counts } from '../../../acceptor/pubsub/registry.js';
import { OOM } from '../../../acceptor/scheduling/gate.js';
import type { Command } from '../../../config/commands/table.js';
import { evictsAnywhere } from '../../../config/index.js';
import { NO_DATABASE } from '../../../config/options/leaderless.js';
import { PAGE } from '../../../engine/layout/memory.js';
import { Failure } from '../../../rings/messages/value.js';
import type { ClusterParts } from '../../topology/parts.js';
import {
  ALLOW_OOM,
  CONFINED,
  EXPECTS_ALL,
  NO_CLUSTER,
  NO_WRITES,
  REACH_FLAGS,
  UNDECLARED,
  UNDIVIDED,
} from '../runner/flags.js';
import type { Code, Conditions, ScriptResult, ScriptRun } from '../runner/run.js';
import { type CachedScript, ScriptCache } from './cache.js';
import { type EffectParts, EffectQueue } from './effect-queue.js';
import { scriptUserOf } from './script-user.js';

export interface ScriptParts {
  readonly scripts: Scripts;
}

/** A script, or a function of a library. */
export interface Program {
  readonly code: Code;
  readonly flags: number;
  readonly functionName?: string;
}

export interface ScriptsOptions {
  /** Answers a script's acceptor command: see `ScriptHost.ask`. `counts` replace this node's subscriptions. */
  readonly ask: (
    client: Client,
    command: Command,
    args: readonly string[],
    protocol: number,
    counts?: Counts,
  ) => string;
  readonly findFunction: (name: string) => Program | undefined;
  /** Undefined unless a script keeps to its declared keys (runner/declared-keys.ts), and until Lua is loaded. */
  readonly callsOf: (code: Code) => readonly Command[] | undefined;
}

type Parts = EffectParts & RequestParts & Pick<ClusterParts, 'replication' | 'cluster' | 'groups'>;

export const NO_SCRIPT: Failure = new Failure('NOSCRIPT No matching script. Please use EVAL.');
const NO_FUNCTION = new Failure('ERR Function not found');
const NO_CODE_GENERATION = new Failure(
  'ERR Lua scripts are compiled to JavaScript, which this process forbids: ' +
    'start Node.js without --disallow-code-generation-from-strings',
);
const INTEGER = /^(0|-?[1-9]\d{0,18})$/;

export class Scripts {
  readonly cache: ScriptCache = new ScriptCache();
  readonly ask: ScriptsOptions['ask'];
  readonly findFunction: ScriptsOptions['findFunction'];
  readonly callsOf: ScriptsOptions['callsOf'];
  /** DEBUG SET-DISABLE-DENY-SCRIPTS */
  allowsDebug = false;
  readonly #server: Parts;
  readonly effects: EffectQueue;
  #canCompile: boolean | undefined;

  constructor(server: Parts, { ask, findFunction, callsOf }: ScriptsOptions) {
    this.#server = server;
    this.effects = new EffectQueue(server);
    this.ask = ask;
    this.findFunction = findFunction;
    this.callsOf = callsOf;
  }

  /** For EVAL, EVALSHA, FCALL and their _RO forms. `words` are the arguments, with one byte per character. */
  prepare(client: Client, command: Command, words: readonly string[]): ScriptRun | Failure {
    const [name = '', count = ''] = words;
    const isCall = command.name.startsWith('fcall');
    const called = isCall ? this.findFunction(name) : undefined;
    if (isCall && called === undefined) return NO_FUNCTION;
    if (!INTEGER.test(count)) {
      return new Failure(isCall ? 'ERR Bad number of keys provided' : 'ERR value is not an integer or out of range');
    }
    const end = 2 + Number(count);
    if (end > words.length) return new Failure("ERR Number of keys can't be greater than number of args");
    if (end < 2) return new Failure("ERR Number of keys can't be negative");
    const program = called ?? this.findScript(name, command.name.startsWith('evalsha'));
    if (program instanceof Failure) return program;
    return this.describe(client, program, command.flags.has('readonly'), words.slice(2, end), words.slice(end));
  }

  /** A new source enters the cache at once, for requests that follow it. It leaves again if it does not compile. */
  findScript(text: string, isSha: boolean): CachedScript | Failure {
    const script = isSha ? (this.cache.find(text) ?? NO_SCRIPT) : this.cache.remember(text);
    if (!(script instanceof Failure)) this.cache.touch(script);
    return script;
  }

  /** Like `findScript`, for a script that another group runs. */
  sourceOf(text: string, isSha: boolean): string | undefined {
    const script = this.findScript(text, isSha);
    return script instanceof Failure ? undefined : script.code.source;
  }

  /** Returns the run, or the error if the program's flags forbid it now. */
  describe(
    client: Client,
    program: Program,
    isReadOnly: boolean,
    keys: readonly string[],
    args: readonly string[],
  ): ScriptRun | Failure {
    this.#canCompile ??= canCompile();
    if (!this.#canCompile) return NO_CODE_GENERATION;
    const { acceptor, monitors } = this.#server;
    const { connection } = client;
    const { code, flags, functionName } = program;
    const database = acceptor.records.database(connection);
    const conditions = this.#conditions(database);
    const refusal = (flags & UNDECLARED) === 0 ? this.#refusal(flags, isReadOnly, conditions) : undefined;
    if (refusal !== undefined) return new Failure(refusal);
    return {
      code,
      functionName,
      flags: flags | (isReadOnly ? NO_WRITES : 0) | this.#reachFlag(client, program),
      keys,
      args,
      database,
      protocol: acceptor.records.protocol(connection),
      user: scriptUserOf(connection.user),
      conditions: connection.screen?.hasSlotRules ? { ...conditions, hasSlotRules: true } : conditions,
      seed: drawSeed(),
      isMonitored: monitors.isActive,
    };
  }

  #reachFlag(client: Client, { code, functionName }: Program): number {
    const { routing, groups } = this.#server;
    if (!routing.isDivided) return groups.isPartitioned ? UNDIVIDED : 0;
    const mode = routing.crossSlot.modeOf(client);
    if (mode !== 'split') return mode === undefined ? 0 : EXPECTS_ALL;
    return functionName === undefined && this.callsOf(code) !== undefined ? 0 : CONFINED;
  }

  /** Performs a committed run's effects and counts its error. Only the node that has the client does this. */
  release(client: Client, run: ScriptRun, { effects, failure }: ScriptResult): void {
    if (effects !== undefined) this.effects.add(client, run, effects);
    if (failure === undefined) return;
    const { stats, log } = this.#server;
    if (failure.isInvalid) this.cache.remove(run.code.sha);
    if (!failure.isCounted) stats.noteError(failure.text);
    if (failure.sourceLine !== undefined && log.isEnabled('verbose')) {
      log.verbose('a script has failed', { error: textOf(failure.text), source: textOf(failure.sourceLine) });
    }
  }

  /** Like `release`, and returns the reply. */
  finish(client: Client, run: ScriptRun, result: ScriptResult): Buffer {
    this.release(client, run, result);
    const { reply } = result;
    return typeof reply === 'string' ? Buffer.from(reply, 'latin1') : Buffer.from(reply.buffer, 0, reply.length);
  }

  #conditions(database: number): Conditions {
    const { gate, config, replication } = this.#server;
    const hasLog = replication() !== undefined;
    const leaderless = config.current.leaderlessDatabase;
    return {
      level: gate.level,
      writeRefusal: gate.writeRefusal,
      isFull: gate.isFullIn(database),
      databases: config.current.databases,
      leaderless: leaderless === NO_DATABASE ? undefined : leaderless,
      hasLog,
      allowsDebug: this.allowsDebug,
    };
  }

  #refusal(flags: number, isReadOnly: boolean, conditions: Conditions): string | undefined {
    if ((flags & NO_CLUSTER) !== 0 && this.#server.cluster.isEnabled) {
      return "ERR Can not run script on cluster, 'no-cluster' flag is set.";
    }
    if ((flags & NO_WRITES) !== 0) return undefined;
    if ((flags & ALLOW_OOM) === 0 && (conditions.isFull || (!conditions.hasLog && this.exceedsMemory()))) return OOM;
    return isReadOnly ? 'ERR Can not execute a script with write flag using *_ro command.' : conditions.writeRefusal;
  }

  /**
   * Whether memory is certainly full. Closer to the limit, or with an eviction policy, the shard of the script's first
   * write decides.
   */
  exceedsMemory(): boolean {
    const { config, counters } = this.#server;
    const { maxmemory } = config.current;
    return !evictsAnywhere(config.current) && maxmemory !== 0 && counters.liveBytes + PAGE > maxmemory;
  }
}

/** Another run of the same program, at the same time and for a client in the same state. Spreading `run` would be slower. */
export function repeat(run: ScriptRun, keys: readonly string[], args: readonly string[]): ScriptRun {
  const { code, functionName, flags, database, protocol, user, conditions, isMonitored } = run;
  return { code, functionName, flags, keys, args, database, protocol, user, conditions, seed: drawSeed(), isMonitored };
}

function drawSeed(): number {
  return (Math.random() * 2 ** 30) | 0;
}

function canCompile(): boolean {
  try {
    new Function('');
    return true;
  } catch {
    return false;
  }
}

/**
 * Looks a function up again, because its library may have been replaced or deleted while the call waited for the log.
 * `flags` are those that the call was admitted with: one that was read-only or confined stays so.
 */
export function currentFunction(scripts: Scripts, name: string, flags: number): Program | Failure {
  const found = scripts.findFunction(name);
  if (found === undefined) return NO_FUNCTION;
  return {
    code: found.code,
    functionName: found.functionName ?? name,
    flags: found.flags | (flags & (NO_WRITES | REACH_FLAGS)),
  };
}

/** Returns `run` itself unless it calls a function that has changed. */
export function currentRun(scripts: Scripts, run: ScriptRun): ScriptRun | Failure {
  if (run.functionName === undefined) return run;
  const program = currentFunction(scripts, run.functionName, run.flags);
  if (program instanceof Failure) return program;
  return program.code === run.code ? run : { ...run, ...program };
}
