/** The complete ACL check of a request. The engine has a fast check for a subset of the rules (rights.ts). */
import { latin1 } from '../../config/commands/ascii.js';
import type { Word } from '../../config/commands/find-keys.js';
import { eachKey, isWord } from '../../config/commands/find-keys.js';
import { keyAccess } from '../../config/commands/key-spec.js';
import type { Command } from '../../config/commands/table.js';
import { ACCESS_READ } from '../../engine/layout/rights.js';
import { atOnce, type Steps } from '../scheduling/slices.js';
import type { Selector } from './selector.js';
import type { User } from './user.js';

/** In ascending priority. If all selectors refuse, the reason with the highest priority is reported. */
const REASONS = ['command', 'key', 'channel'] as const;

export interface Refusal {
  readonly reason: (typeof REASONS)[number] | 'auth';
  /** Name of the command, key or channel, as a latin1 string. */
  readonly object: string;
  /** The option of SORT that would need to read every key. */
  readonly option?: string;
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

const NAMES_PER_STEP = 32;

/** Returns why the user may not run the command, or undefined if it is allowed. `args` excludes the command name. */
export function refusalOf(user: User, command: Command, args: readonly Word[]): Refusal | undefined {
  return atOnce(refusalInSteps(user, command, args));
}

/** `refusalOf` for any number of arguments. The result holds for the rules at the last step. */
export function* refusalInSteps(user: User, command: Command, args: readonly Word[]): Steps<Refusal | undefined> {
  for (;;) {
    const { selectors } = user;
    const [root] = selectors;
    const refusal = yield* refusalByAll(selectors, command, args);
    // A change of rules replaces all selectors.
    if (user.selectors[0] === root) return refusal;
  }
}

function* refusalByAll(
  selectors: readonly Selector[],
  command: Command,
  args: readonly Word[],
): Steps<Refusal | undefined> {
  let worst: Found = { reason: 'command', object: command.needs ?? command.name, place: 0 };
  let option: string | undefined;
  for (const selector of selectors) {
    const found = yield* refusalBy(selector, command, args);
    if (found === undefined) {
      if (command.spec.keyPatterns !== true || readsEveryKey(selector)) return undefined;
      option = yield* optionWithPattern(args);
      if (option === undefined) return undefined;
      continue;
    }
    const [weight, known] = [weightOf(found), weightOf(worst)];
    if (weight > known || (weight === known && found.place > worst.place)) worst = found;
  }
  return option === undefined ? { reason: worst.reason, object: worst.object } : { reason: 'key', object: '*', option };
}

function weightOf({ reason }: Refusal): number {
  return REASONS.indexOf(reason as (typeof REASONS)[number]);
}

function* refusalBy(selector: Selector, command: Command, args: readonly Word[]): Steps<Found | undefined> {
  const first = args[0];
  if (!command.flags.has('no_auth') && !selector.allowsCommand(command, first === undefined ? first : latin1(first))) {
    return { reason: 'command', object: command.needs ?? command.name, place: 0 };
  }
  const rule = CHANNELS[command.name];
  if (rule === undefined) return selector.allKeys ? undefined : yield* refusedKey(selector, command, args);
  const channels = rule.all ? args.length : 1;
  for (let place = 0; !selector.allChannels && place < channels; place++) {
    const name = latin1(args.at(place) as Word);
    if (!selector.allowsChannel(name, rule.patterns)) return { reason: 'channel', object: name, place };
    if ((place + 1) % NAMES_PER_STEP === 0) yield;
  }
  return undefined;
}

function* refusedKey(selector: Selector, command: Command, args: readonly Word[]): Steps<Found | undefined> {
  let checked = 0;
  for (const { key, place, spec } of eachKey(command, args)) {
    // The command table lists shard channels in key positions.
    if (spec.access === 'not_key') break;
    const name = latin1(key);
    if (!selector.allowsKey(name, keyAccess(spec.uses))) return { reason: 'key', object: name, place };
    if (++checked % NAMES_PER_STEP === 0) yield;
  }
  return undefined;
}

/** Whether any selector allows subscribing to the channel or pattern. */
export function mayListen(user: User, name: string, isPattern: boolean): boolean {
  return user.selectors.some((selector) => selector.allowsChannel(name, isPattern));
}

/** Whether any selector allows reading the key, whose name is a latin1 string. */
export function mayRead(user: User, key: string): boolean {
  return user.selectors.some((selector) => selector.allowsKey(key, ACCESS_READ));
}

/** Redis's message for a refusal. With `inDetail` (ACL DRYRUN), it names the key or channel. */
export function refusalText(user: User, { reason, object }: Refusal, inDetail: boolean): string {
  if (reason === 'command') return `User ${user.name} has no permissions to run the '${object}' command`;
  return inDetail
    ? `User ${user.name} has no permissions to access the '${object}' ${reason}`
    : `No permissions to access a ${reason}`;
}

export function sortDenied(option: string): string {
  return `ERR ${option} option of SORT denied due to insufficient ACL permissions.`;
}

const OPTIONS_PER_STEP = 256;
const STAR = 0x2a;

/** SORT's BY and GET can read any key. As in Redis, they need a selector that allows SORT and may read every key. */
function readsEveryKey(selector: Selector): boolean {
  return selector.allKeys || ((selector.keys.get('*') ?? 0) & ACCESS_READ) !== 0;
}

/** The first option of the request that needs that permission. */
function* optionWithPattern(args: readonly Word[]): Steps<'BY' | 'GET' | undefined> {
  for (let at = 1, options = 1; at + 1 < args.length; at++, options++) {
    const [word, operand] = [args[at], args[at + 1] as Word];
    if (isWord(word, 'get')) return 'GET';
    if (isWord(word, 'by') && (typeof operand === 'string' ? operand.includes('*') : operand.includes(STAR)))
      return 'BY';
    if (isWord(word, 'by') || isWord(word, 'store')) at++;
    if (options % OPTIONS_PER_STEP === 0) yield;
  }
  return undefined;
}

/** Like `refusalOf`, for a command that needs `access` to all keys under the prefixes of a search index. */
export function refusalOfPrefixes(
  user: User,
  command: Command,
  prefixes: readonly string[],
  access: number,
): Refusal | undefined {
  if (user.coversPrefixes(command, prefixes, access)) return undefined;
  const prefix = prefixes.find((one) => !user.coversPrefixes(command, [one], access)) ?? prefixes[0];
  return { reason: 'key', object: `${prefix}*` };
}
