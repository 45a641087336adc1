/** The options of a running server: CONFIG GET, CONFIG SET and CONFIG REWRITE. */

import { replaceFile } from '../base/files/replace-file.js';
import { isGlob, matchesGlob } from '../base/glob.js';
import { ConfigError, systemErrorText } from './error.js';
import { inputTotalBytes, requestBufferBytes } from './machine/buffers.js';
import type { Machine } from './machine/machine.js';
import { thisMachine } from './machine/machine.js';
import { memoryBudget, memoryWhenFull } from './machine/shard-memory.js';
import { defaultOf } from './options/option.js';
import { savePointsWithFile } from './options/snapshots.js';
import {
  type Config,
  findOption,
  type NamedOption,
  namesOf,
  OPTION_LIST,
  type OptionName,
  propertyOf,
  type ValueOf,
} from './options/table.js';
import { type Entry, readOldFile, rewriteText } from './rewrite.js';
import { type Assignment, readAssignment } from './sources/assignment.js';
import { bytesOfText } from './text/byte-text.js';
import { UNMET_OPTIONS } from './unmet-options.js';

/**
 * Called with a new value before CONFIG SET replies. To reject the value, throw without changing anything. If a later
 * listener rejects, this one is called again with the old value, and must not throw then.
 */
export type ConfigListener<N extends OptionName> = (value: ValueOf<N>, previous: ValueOf<N>) => void;

const SHARE_STEPS = 16;

interface Change {
  readonly option: NamedOption;
  /** The name as the client spelled it. */
  readonly name: string;
  readonly value: unknown;
  readonly previous: unknown;
}

/** Runs a generator to its end, possibly in slices. */
interface Scheduler {
  run<T>(steps: Generator<void, T, void>): T | Promise<T>;
}

export interface LiveConfigOptions {
  /** The config file that CONFIG REWRITE writes. */
  readonly file?: string | undefined;
  readonly machine?: Machine;
  /** Defaults that the server was started with in place of the table's. CONFIG REWRITE always writes those options. */
  readonly defaults?: Partial<Config> | undefined;
  /** The options that were set for the start (resolve.ts). */
  readonly chosen?: Iterable<OptionName>;
  /** What included files have set, and the secrets of the environment. The next start reads them beside `file`. */
  readonly elsewhere?: readonly Assignment[];
}

/** Gives an option's lines for CONFIG REWRITE, or throws. `elsewhere` has the values of its lines outside the file. */
type Describe<N extends OptionName> = (elsewhere: readonly ValueOf<N>[]) => Iterable<string>;

export class LiveConfig {
  /** The current values. The object is updated in place, so callers may keep a reference. */
  readonly current: Config;
  readonly #values: Record<string, unknown>;
  readonly #file: string | undefined;
  readonly #machine: Machine;
  readonly #defaults: Partial<Config>;
  readonly #chosen: Set<OptionName>;
  readonly #listeners = new Map<OptionName, Set<ConfigListener<OptionName>>>();

  readonly #described = new Map<OptionName, Describe<OptionName>>();
  readonly #elsewhere: ReadonlyMap<OptionName, readonly Assignment[]>;
  /** The options that CONFIG SET has changed, even if it has changed them back. */
  readonly #changed = new Set<OptionName>();
  readonly #atStart: Config;
  /** The values that `settle` has replaced. */
  readonly #given: Record<string, unknown> = {};

  /** The part of `maxmemory` that other servers of this process leave to this one (lifecycle/guests). */
  #memoryShare = Number.POSITIVE_INFINITY;
  /** The limit when the listeners of `maxmemory` were last called for a share. */
  #announcedLimit = 0;

  /** Rises whenever CONFIG SET has run. */
  version = 0;

  constructor(config: Config, options: LiveConfigOptions = {}) {
    const { file, machine = thisMachine(), defaults = {}, chosen, elsewhere = [] } = options;
    this.#elsewhere = Map.groupBy(elsewhere, ({ option }) => option.name);
    this.#chosen = new Set(chosen);
    this.#defaults = defaults;
    this.#values = { ...config };
    this.current = this.#values as Config;
    this.#file = file;
    this.#machine = machine;
    this.#atStart = config;
  }

  /** The config file that was read, and that CONFIG REWRITE writes. */
  get file(): string | undefined {
    return this.#file;
  }

  /** Whether the option has been set, for the start or since, even to its default. */
  isChosen(name: OptionName): boolean {
    return this.#chosen.has(name);
  }

  /** The bytes that this server's data may take. */
  get memoryLimit(): number {
    return Math.min(this.current.maxmemory, this.#memoryShare);
  }

  /** `memoryLimit`, within what the shards can hold. */
  get memoryBudget(): number {
    return Math.min(memoryBudget(this.current), this.memoryLimit);
  }

  /** The memory of the machine or container. */
  get machineBytes(): number {
    return this.#machine.memoryBytes;
  }

  /** What the machine's memory leaves for data and buffers. */
  get machineBudget(): number {
    const { shards, appendonly, clusterEnabled, diskCache } = this.current;
    return this.#machine.memoryBytes - memoryWhenFull({ shards, appendonly, clusterEnabled, diskCache, maxmemory: 0 });
  }

  /** Memory for the partly received requests of all clients together. */
  get requestBudget(): number {
    return requestBufferBytes(this.#machine);
  }

  /** Memory for the input of all clients that send without reading. */
  get inputTotalLimit(): number {
    const { current } = this;
    return current.clientQueryBufferTotal || inputTotalBytes(this.machineBytes - memoryWhenFull(current));
  }

  /** The share changes all the time, so the listeners of `maxmemory` hear of it only in steps. */
  shareMemory(bytes: number): void {
    if (bytes === this.#memoryShare) return;
    this.#memoryShare = bytes;
    const { memoryLimit, current } = this;
    if (Math.abs(memoryLimit - this.#announcedLimit) < memoryLimit / SHARE_STEPS) return;
    this.#announcedLimit = memoryLimit;
    for (const listener of this.#listeners.get('maxmemory') ?? []) listener(current.maxmemory, current.maxmemory);
  }

  /** Takes the live options of `config`, as CONFIG SET would. */
  follow(config: Config): void {
    const changes = OPTION_LIST.flatMap((option): Change[] => {
      const [previous, value] = [this.#value(option), config[propertyOf(option.name) as keyof Config]];
      const hasChanged = option.live && value !== previous && !same(option, value, previous);
      return hasChanged ? [{ option, name: option.name, value, previous }] : [];
    });
    this.#apply(changes);
  }

  /** Sets options that the server has worked out as it starts. CONFIG REWRITE keeps their given values. */
  settle(values: Partial<Config>): void {
    for (const [property, value] of Object.entries(values)) {
      this.#given[property] ??= this.#values[property];
      this.#values[property] = value;
    }
  }

  /** Overrides the lines that CONFIG REWRITE writes for an option. */
  describe<N extends OptionName>(name: N, lines: Describe<N>): void {
    this.#described.set(name, lines as Describe<OptionName>);
  }

  /** Calls `listener` when CONFIG SET changes the option. Returns a function that unsubscribes. */
  on<N extends OptionName>(name: N, listener: ConfigListener<N>): () => void {
    const listeners = this.#listeners.getOrInsertComputed(name, () => new Set());
    listeners.add(listener as ConfigListener<OptionName>);
    return () => listeners.delete(listener as ConfigListener<OptionName>);
  }

  /** The option names that match a glob pattern or a literal name. */
  namesLike(pattern: string): readonly string[] {
    return matching(pattern).map(([name]) => name);
  }

  /** Names and values of the matching options, without duplicates. A literal name keeps the caller's spelling. */
  get(patterns: readonly string[]): [name: string, value: string][] {
    const found = new Map<string, [string, string]>();
    for (const pattern of patterns) {
      for (const [name, option] of matching(pattern)) {
        const key = name.toLowerCase();
        if (!found.has(key)) found.set(key, [name, option.type.format(this.#value(option))]);
      }
    }
    return [...found.values()];
  }

  /**
   * Sets options atomically and returns a function that undoes the change. `local`: the client is on this machine.
   * Throws a `ConfigError` with Redis's message, without the `ERR ` prefix.
   */
  set(pairs: readonly (readonly [name: string, value: string])[], { local = false } = {}): () => void {
    const wanted = this.#lookUp(pairs, local);
    const changes = wanted.map(({ option, name, text }) => {
      const previous = this.#value(option);
      return { option, name, previous, value: this.#read(option, name, text, previous) };
    });
    const made = changes.filter(({ option, value, previous }) => option.readsFile || !same(option, value, previous));
    this.#refuseUnmet(made);
    this.#apply(made);
    for (const { option } of made) this.#changed.add(option.name);
    for (const { option } of changes) this.#chosen.add(option.name);
    return () => this.#apply(made.map((change) => ({ ...change, value: change.previous, previous: change.value })));
  }

  /**
   * Writes the options to the config file. `force` includes those at their default value. The caller must keep
   * CONFIG SET and other rewrites waiting until it has finished.
   */
  async rewrite(scheduler: Scheduler, { force = false } = {}): Promise<void> {
    if (this.#file === undefined) {
      throw new ConfigError('CONFIG_FILE', 'The server is running without a config file');
    }
    try {
      const text = await scheduler.run(rewriteText(await readOldFile(this.#file), this.#entries(force)));
      await replaceFile(this.#file, [bytesOfText(text)]);
    } catch (error) {
      throw new ConfigError('CONFIG_FILE', `Rewriting config file: ${systemErrorText(error)}`, { cause: error });
    }
  }

  #lookUp(pairs: readonly (readonly [string, string])[], local: boolean) {
    const seen = new Set<OptionName>();
    return pairs.map(([name, text]) => {
      const option = findOption(name);
      if (option === undefined || option.unlisted) {
        throw new ConfigError('CONFIG_SET', `Unknown option or number of arguments for CONFIG SET - '${name}'`);
      }
      if (!option.live && !this.#alreadyIs(option, text)) throw refusal(name, "can't set immutable config");
      if (option.protected && !this.#maySetProtected(local)) throw refusal(name, "can't set protected config");
      if (seen.has(option.name)) throw refusal(name, 'duplicate parameter');
      seen.add(option.name);
      return { option, name, text };
    });
  }

  /** An immutable option may be set to its current value, so that a client can write back the output of CONFIG GET. */
  #alreadyIs(option: NamedOption, text: string): boolean {
    const parsed = option.type.parse(wordsOf(option, text));
    return (
      parsed.ok && same(option, option.type.combine(this.#value(option), parsed.value, false), this.#value(option))
    );
  }

  #maySetProtected(local: boolean): boolean {
    const allowed = this.current.enableProtectedConfigs;
    return allowed === 'yes' || (allowed === 'local' && local);
  }

  #read(option: NamedOption, name: string, text: string, previous: unknown): unknown {
    const parsed = option.type.parse(wordsOf(option, text));
    if (!parsed.ok) throw refusal(name.toLowerCase(), parsed.reason);
    const value = option.type.combine(previous, parsed.value, false);
    const reason = same(option, value, previous) ? undefined : option.refuse?.(value, 'live');
    if (reason !== undefined) throw refusal(name.toLowerCase(), reason);
    return value === option.auto ? this.#defaultOf(option) : value;
  }

  /** Throws if the changes would make a configuration with which the server could not start again. */
  #refuseUnmet(changes: readonly Change[]): void {
    const values = Object.fromEntries(changes.map(({ option, value }) => [propertyOf(option.name), value]));
    const next = { ...this.current, ...values };
    for (const { name, unmet } of UNMET_OPTIONS) {
      const reason = unmet(next);
      if (reason !== false && unmet(this.current) === false) throw refusal(name, reason);
    }
  }

  /** Stores all values before calling any listener, so that each listener sees the complete new configuration. */
  #apply(changes: readonly Change[]): void {
    this.version++;
    for (const { option, value } of changes) this.#values[propertyOf(option.name)] = value;
    const undo: (() => void)[] = [];
    for (const { option, name, value, previous } of changes) {
      for (const listener of this.#listeners.get(option.name) ?? []) {
        try {
          listener(value as never, previous as never);
          undo.push(() => listener(previous as never, value as never));
        } catch (error) {
          for (const change of changes) this.#values[propertyOf(change.option.name)] = change.previous;
          for (const rollBack of undo.reverse()) rollBack();
          throw refusal(name.toLowerCase(), error instanceof Error ? error.message : String(error), error);
        }
      }
    }
  }

  *#entries(force: boolean): Iterable<Entry> {
    for (const option of OPTION_LIST) {
      const { name, type } = option;
      const elsewhere = this.#elsewhere.get(name) ?? [];
      const described = this.#described.get(name)?.(elsewhere.map(readAssignment) as ValueOf<OptionName>[]);
      if (described !== undefined) yield { name, lines: described, force: true };
      else if (elsewhere.length === 0) yield this.#entry(option, force);
      // An unchanged value stays where it is. A copy would show a secret to the file's readers, or count twice.
      else if (this.#changed.has(name)) {
        const lines = new Set([...(type.addsUp ? ['""'] : []), ...this.#entry(option, force).lines]);
        yield { name, lines, force: true, overrides: true };
      }
    }
  }

  #entry(option: NamedOption, force: boolean): Entry {
    const { name, type, auto, automatic } = option;
    const value = this.#given[propertyOf(name)] ?? this.#value(option);
    const isDefault = same(option, value, this.#defaultOf(option));
    // A computed default is written as its `auto` value, because it would differ on another machine.
    const lines = type.lines(isDefault && auto !== undefined && automatic === undefined ? auto : value);
    return { name, lines, force: (force && !option.unlisted) || !isDefault || propertyOf(name) in this.#defaults };
  }

  #value(option: NamedOption): unknown {
    return this.#values[propertyOf(option.name)];
  }

  #defaultOf(option: NamedOption): unknown {
    if (option.name === 'save' && this.#file !== undefined) return savePointsWithFile(this.current.clusterEnabled);
    // CONFIG REWRITE must not take a default for a choice because `maxmemory` or `appendonly` has changed since.
    return defaultOf(option, this.#machine, this.#atStart);
  }
}

function matching(pattern: string): (readonly [string, NamedOption])[] {
  if (!isGlob(pattern)) {
    const option = findOption(pattern);
    return option === undefined || option.unlisted || option.writeOnly ? [] : [[pattern, option]];
  }
  return OPTION_LIST.filter((option) => !option.hidden && !option.writeOnly)
    .flatMap((option) => namesOf(option).map((name) => [name, option] as const))
    .filter(([name]) => matchesGlob(pattern.toLowerCase(), name));
}

/** CONFIG SET passes several words as one string, in which quotes have no special meaning. */
function wordsOf(option: NamedOption, text: string): string[] {
  if (!option.type.manyWords) return [text];
  return text === '' ? [] : text.split(' ');
}

function same(option: NamedOption, a: unknown, b: unknown): boolean {
  return option.type.format(a) === option.type.format(b);
}

/** The error for a CONFIG SET that failed because of option `name`. */
export function refusal(name: string, reason: string, cause?: unknown): ConfigError {
  const message = `CONFIG SET failed (possibly related to argument '${name}') - ${reason}`;
  return new ConfigError('CONFIG_SET', message, cause === undefined ? {} : { cause });
}
