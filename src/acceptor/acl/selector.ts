/**
 * An ACL selector: a set of commands, key patterns and channel patterns. A request is allowed only if a single selector
 * of the user allows all of it. Strings are latin1, because patterns need not be UTF-8.
 */
import { matchesGlob } from '../../base/glob.js';
import { absentTopic, isAbsentCategory } from '../../config/commands/absent.js';
import { CATEGORIES, type Category } from '../../config/commands/spec.js';
import { type Command, commandByFullName, PUBLIC_COMMANDS } from '../../config/commands/table.js';
import { ACCESS_READ as READ, ACCESS_WRITE as WRITE } from '../../engine/layout/rights.js';
import { CommandSet } from './command-set.js';
import {
  AFTER_ALL_CHANNELS,
  AFTER_ALL_KEYS,
  ALL_DATABASES,
  FIRST_ARG_OF_SUBCOMMAND,
  type Problem,
  SYNTAX,
  UNKNOWN,
} from './problems.js';

const READ_WRITE = READ | WRITE;

const SPACES = /[\s\0]/;

/** Whether a name or pattern contains whitespace or NUL, which would break a line of an ACL file. */
export function hasSpaces(text: string): boolean {
  return SPACES.test(text);
}

/** Cache for `commandsIn`: commands and subcommands by category. */
const byCategory = new Map<string, readonly Command[]>();

function commandsIn(category: string): readonly Command[] {
  let commands = byCategory.get(category);
  if (commands === undefined) {
    commands = PUBLIC_COMMANDS.flatMap((command) => [command, ...command.subcommands.values()]).filter(
      ({ categories }) => categories.includes(category as Category),
    );
    byCategory.set(category, commands);
  }
  return commands;
}

export class Selector {
  allKeys = false;
  allChannels = false;
  /** Whether the command rules start from `+@all` rather than `-@all`. */
  #fromAll = false;
  commands = new CommandSet();
  /** The command rules after `+@all` or `-@all`, without duplicates. Maps each name to true for `+`, false for `-`. */
  #rules = new Map<string, boolean>();
  /** By command id: first arguments that allow an otherwise forbidden command, as in `+select|0`. */
  #firstArguments = new Map<number, Set<string>>();
  /** Maps each key pattern to ACCESS_READ, ACCESS_WRITE or both. */
  #keys = new Map<string, number>();
  #channels = new Set<string>();
  /** Clones share their patterns copy-on-write, because there may be very many. */
  #sharesPatterns = false;
  /** Commands disabled by `rename-command`. They are never allowed and add no rule to the description. */
  readonly #disabled: readonly Command[];

  constructor(off: readonly Command[] = []) {
    this.#disabled = off;
  }

  clone(): Selector {
    const copy = new Selector(this.#disabled);
    copy.allKeys = this.allKeys;
    copy.allChannels = this.allChannels;
    copy.#fromAll = this.#fromAll;
    copy.commands = this.commands.clone();
    copy.#rules = new Map(this.#rules);
    copy.#firstArguments = new Map([...this.#firstArguments].map(([id, words]) => [id, new Set(words)]));
    copy.#keys = this.#keys;
    copy.#channels = this.#channels;
    copy.#sharesPatterns = true;
    this.#sharesPatterns = true;
    return copy;
  }

  get keys(): ReadonlyMap<string, number> {
    return this.#keys;
  }

  get channels(): ReadonlySet<string> {
    return this.#channels;
  }

  #ownPatterns(): void {
    if (!this.#sharesPatterns) return;
    this.#keys = new Map(this.#keys);
    this.#channels = new Set(this.#channels);
    this.#sharesPatterns = false;
  }

  get allowsAll(): boolean {
    return this.allKeys && this.allChannels && this.commands.isFull;
  }

  allowsCommand({ id }: Command, firstArgument: string | undefined): boolean {
    if (this.commands.has(id)) return true;
    if (firstArgument === undefined || this.#disabled.some((command) => command.id === id)) return false;
    return this.#firstArguments.get(id)?.has(firstArgument.toLowerCase()) ?? false;
  }

  /** `access` holds all required access bits. With 0, any matching pattern is enough. */
  allowsKey(key: string, access: number): boolean {
    if (this.allKeys) return true;
    for (const [pattern, allowed] of this.#keys) {
      if ((allowed & access) === access && matchesGlob(pattern, key)) return true;
    }
    return false;
  }

  /**
   * Whether one pattern allows every key that begins with `prefix`. It must match the prefix and end in a wildcard. A
   * final star that is escaped or in an open class is none: it cannot match both itself and NUL, which no pattern has.
   */
  allowsPrefix(prefix: string, access: number): boolean {
    if (this.allKeys) return true;
    for (const [pattern, allowed] of this.#keys) {
      if ((allowed & access) !== access || !pattern.endsWith('*')) continue;
      if (['', '*', '\0'].every((rest) => matchesGlob(pattern, prefix + rest))) return true;
    }
    return false;
  }

  /** A subscription pattern must equal an allowed pattern, because the channels it will match are unknown. */
  allowsChannel(name: string, isPattern: boolean): boolean {
    if (this.allChannels) return true;
    if (isPattern) return this.#channels.has(name);
    for (const pattern of this.#channels) if (matchesGlob(pattern, name)) return true;
    return false;
  }

  apply(rule: string): Problem {
    switch (rule.toLowerCase()) {
      case 'allkeys':
      case '~*':
        return this.#setAllKeys(true);
      case 'resetkeys':
        return this.#setAllKeys(false);
      case 'allchannels':
      case '&*':
        return this.#setAllChannels(true);
      case 'resetchannels':
        return this.#setAllChannels(false);
      case 'allcommands':
      case '+@all':
        return this.#setAllCommands(true);
      case 'nocommands':
      case '-@all':
        return this.#setAllCommands(false);
      // Valkey writes this rule for every user.
      case 'alldbs':
        return undefined;
      case 'resetdbs':
        return ALL_DATABASES;
    }
    if (/^db=/i.test(rule)) return ALL_DATABASES;
    if (rule.startsWith('~')) return this.#addKeys(rule.slice(1), READ_WRITE);
    if (rule.startsWith('%')) return this.#addKeysWithAccess(rule);
    if (rule.startsWith('&')) return this.#addChannels(rule.slice(1));
    const on = rule.startsWith('+');
    if (!on && !rule.startsWith('-')) return SYNTAX;
    const name = rule.slice(1);
    if (name.startsWith('@')) return this.#setCategory(name.slice(1).toLowerCase(), on);
    return on && name.includes('|') ? this.#addPart(name) : this.#setCommand(name, on);
  }

  #setAllKeys(on: boolean): undefined {
    this.allKeys = on;
    this.#ownPatterns();
    this.#keys.clear();
  }

  #setAllChannels(on: boolean): undefined {
    this.allChannels = on;
    this.#ownPatterns();
    this.#channels.clear();
  }

  #setAllCommands(on: boolean): undefined {
    this.commands.setAll(on);
    this.#removeDisabled();
    this.#fromAll = on;
    this.#rules.clear();
    this.#firstArguments.clear();
  }

  #addKeysWithAccess(rule: string): Problem {
    // As in Redis, the tilde may be missing: then the pattern is empty, and matches no key but the empty one.
    const match = /^%([rw]{1,2})(?:~(.*)|)$/is.exec(rule);
    const letters = match?.[1]?.toLowerCase();
    if (letters === undefined || letters === 'rr' || letters === 'ww') return SYNTAX;
    return this.#addKeys(match?.[2] ?? '', (letters.includes('r') ? READ : 0) | (letters.includes('w') ? WRITE : 0));
  }

  #addKeys(pattern: string, access: number): Problem {
    if (this.allKeys) return AFTER_ALL_KEYS;
    if (hasSpaces(pattern)) return SYNTAX;
    this.#ownPatterns();
    this.#keys.set(pattern, (this.#keys.get(pattern) ?? 0) | access);
    return undefined;
  }

  #addChannels(pattern: string): Problem {
    if (this.allChannels) return AFTER_ALL_CHANNELS;
    if (hasSpaces(pattern)) return SYNTAX;
    this.#ownPatterns();
    this.#channels.add(pattern);
    return undefined;
  }

  #setCategory(name: string, on: boolean): Problem {
    if (!CATEGORIES.includes(name as Category) && !isAbsentCategory(name)) return UNKNOWN;
    for (const command of commandsIn(name)) this.#set(command, on);
    this.#recordRule(`@${name}`, on);
    return undefined;
  }

  #setCommand(name: string, on: boolean): Problem {
    const command = commandByFullName(name);
    // Keep rules for Redis commands that are unsupported here. They have no effect.
    if (command === undefined && absentTopic(name) === undefined) return UNKNOWN;
    if (command !== undefined) this.#set(command, on);
    this.#recordRule(name.toLowerCase(), on);
    return undefined;
  }

  #set(command: Command, on: boolean): void {
    this.commands.set(command, on);
    this.#firstArguments.delete(command.id);
    this.#removeDisabled();
  }

  #removeDisabled(): void {
    for (const command of this.#disabled) this.commands.set(command, false);
  }

  /** Allows `command|part`, where `part` is a subcommand or, for a command without subcommands, a first argument. */
  #addPart(name: string): Problem {
    const bar = name.lastIndexOf('|');
    const command = commandByFullName(name.slice(0, bar));
    const part = name.slice(bar + 1).toLowerCase();
    if (command === undefined) return this.#setCommand(name, true);
    if (command.container !== undefined) return FIRST_ARG_OF_SUBCOMMAND;
    if (part === '' || hasSpaces(part)) return SYNTAX;
    if (command.subcommands.size !== 0) return this.#setCommand(name, true);
    const known = this.#firstArguments.get(command.id);
    if (known === undefined) this.#firstArguments.set(command.id, new Set([part]));
    else known.add(part);
    this.#recordRule(`${command.name}|${part}`, true);
    return undefined;
  }

  /** Records a rule and drops those that it overrides: rules for `subject` and for `subject|...`. */
  #recordRule(subject: string, on: boolean): void {
    this.#rules.delete(subject);
    if (!subject.includes('|')) {
      for (const other of this.#rules.keys()) if (other.startsWith(`${subject}|`)) this.#rules.delete(other);
    }
    this.#rules.set(subject, on);
  }

  /** Returns rules that reproduce this selector's command permissions. */
  describeCommands(): string {
    const rules = [...this.#rules].map(([subject, on]) => `${on ? '+' : '-'}${subject}`);
    return [this.#fromAll ? '+@all' : '-@all', ...rules].join(' ');
  }

  describeKeys(): string {
    return this.allKeys ? '~*' : [...this.#keys].map(describePattern).join(' ');
  }

  describeChannels(): string {
    return this.allChannels ? '&*' : [...this.#channels].map((pattern) => `&${pattern}`).join(' ');
  }

  /** Like `describe`, for a reader that does not know which commands are disabled. */
  describeWithDisabled(): string {
    return [this.describe(), ...this.#disabled.map(({ name }) => `-${name}`)].join(' ');
  }

  describe(): string {
    const channels = this.allChannels ? '&*' : `resetchannels ${this.describeChannels()}`.trimEnd();
    return [this.describeKeys(), channels, this.describeCommands()].filter((part) => part !== '').join(' ');
  }
}

function describePattern([pattern, access]: readonly [string, number]): string {
  return `${access === READ_WRITE ? '' : access === READ ? '%R' : '%W'}~${pattern}`;
}
