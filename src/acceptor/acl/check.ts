/** The complete ACL check of a request. The engine has a fast check for a subset of the rules (rights.ts). */

import { latin1 } from '../../commands/ascii.js';
import type { Word } from '../../commands/find-keys.js';
import { eachKey, type FoundKey } from '../../commands/find-keys.js';
import { keyAccess } from '../../commands/key-spec.js';
import type { Command } from '../../commands/table.js';
import type { Selector } from './selector.js';
import type { User } from './user.js';

/** In ascending priority. If all selectors refuse, the reason with the highest priority is reported. */
const REASONS = ['command', 'key', 'channel'] as const;

export interface Refusal {
  readonly reason: (typeof REASONS)[number] | 'auth';
  /** Name of the command, key or channel, as a latin1 string. */
  readonly object: string;
}

/** A key or channel argument and its position. */
interface Named {
  readonly name: string;
  readonly place: number;
}

interface Found extends Refusal {
  readonly place: number;
}

/** Commands that take channels, either in all arguments or only in the first. */
const CHANNELS: Readonly<Record<string, { readonly all: boolean; readonly patterns: boolean }>> = {
  publish: { all: false, patterns: false },
  spublish: { all: false, patterns: false },
  subscribe: { all: true, patterns: false },
  ssubscribe: { all: true, patterns: false },
  psubscribe: { all: true, patterns: true },
};

/** Extracts the parts of a request that ACL rules apply to. */
class Request {
  readonly command: Command;
  readonly args: readonly Word[];
  #keys: readonly FoundKey[] | undefined;

  constructor(command: Command, args: readonly Word[]) {
    this.command = command;
    this.args = args;
  }

  get firstArgument(): string | undefined {
    const [first] = this.args;
    return first === undefined ? undefined : latin1(first);
  }

  /** Excludes shard channels, which the command table lists in key positions. */
  get keys(): readonly FoundKey[] {
    const { command, args } = this;
    this.#keys ??= [...eachKey(command, args)];
    return this.#keys.filter(({ spec }) => spec.access !== 'not_key');
  }

  get channels(): readonly Named[] {
    const rule = CHANNELS[this.command.name];
    if (rule === undefined) return [];
    const named = rule.all ? this.args : this.args.slice(0, 1);
    return named.map((arg, place) => ({ name: latin1(arg), place }));
  }

  get hasPatterns(): boolean {
    return CHANNELS[this.command.name]?.patterns ?? false;
  }
}

/** Returns why the user may not run the command, or undefined if it is allowed. `args` excludes the command name. */
export function refusalOf(user: User, command: Command, args: readonly Word[]): Refusal | undefined {
  const request = new Request(command, args);
  let worst: Found = { reason: 'command', object: command.needs ?? command.name, place: 0 };
  for (const selector of user.selectors) {
    const found = refusalBy(selector, request);
    if (found === undefined) return undefined;
    const [weight, known] = [weightOf(found), weightOf(worst)];
    if (weight > known || (weight === known && found.place > worst.place)) worst = found;
  }
  return { reason: worst.reason, object: worst.object };
}

function weightOf({ reason }: Refusal): number {
  return REASONS.indexOf(reason as (typeof REASONS)[number]);
}

function refusalBy(selector: Selector, request: Request): Found | undefined {
  const { command } = request;
  if (!command.flags.has('no_auth') && !selector.allowsCommand(command, request.firstArgument)) {
    return { reason: 'command', object: command.needs ?? command.name, place: 0 };
  }
  if (!selector.allKeys) {
    for (const { key, place, spec } of request.keys) {
      const name = latin1(key);
      if (!selector.allowsKey(name, keyAccess(spec.uses))) return { reason: 'key', object: name, place };
    }
  }
  if (!selector.allChannels) {
    for (const { name, place } of request.channels) {
      if (!selector.allowsChannel(name, request.hasPatterns)) return { reason: 'channel', object: name, place };
    }
  }
  return undefined;
}

/** Whether any selector allows subscribing to the channel or pattern. */
export function mayListen(user: User, name: string, isPattern: boolean): boolean {
  return user.selectors.some((selector) => selector.allowsChannel(name, isPattern));
}

/** Redis's message for a refusal. With `inDetail` (ACL DRYRUN), it names the key or channel. */
export function refusalText(user: User, { reason, object }: Refusal, inDetail: boolean): string {
  if (reason === 'command') return `User ${user.name} has no permissions to run the '${object}' command`;
  return inDetail
    ? `User ${user.name} has no permissions to access the '${object}' ${reason}`
    : `No permissions to access a ${reason}`;
}
