/** The shape of an entry in the option table, and its constructors. The option's name is its key in the table. */
import type { Machine } from '../machine/machine.js';
import type { Sizes } from '../machine/shard-memory.js';
import type { OptionType } from '../types/type.js';

/**
 * `effective`: the server acts on it. `accepted`: a Redis option that is validated, stored and shown by CONFIG GET, but
 * has no effect. It refuses the values whose absent effect could matter.
 */
type OptionStatus = 'effective' | 'accepted';

export interface Option<T = unknown, P = unknown> {
  readonly type: OptionType<T, P>;
  readonly status: OptionStatus;
  /** A function if the default depends on the machine. */
  readonly default: T | ((machine: Machine, sizes: Sizes) => T);
  /** One line for --help and the docs. Empty for accepted options, which Redis documents. */
  readonly summary: string;
  /** How --help describes a computed or empty default. */
  readonly defaultText?: string;
  /** The unit of a numeric value. */
  readonly unit?: string;
  /** Whether CONFIG SET may change it while the server runs. */
  readonly live: boolean;
  /** A sentinel value that selects `automatic`, or without that the default. */
  readonly auto?: T;
  automatic?(machine: Machine, sizes: Sizes): T;
  /** The option's former name in Redis, or its name in Valkey. */
  readonly alias?: string;
  /** CONFIG GET returns it only by exact name, not for a pattern. */
  readonly hidden: boolean;
  /** Unknown to CONFIG GET and CONFIG SET, for example because its startup value may be out of date. */
  readonly unlisted: boolean;
  /** CONFIG GET never returns it. */
  readonly writeOnly?: boolean;
  /** Its value is kept out of logs and messages. */
  readonly secret: boolean;
  /** CONFIG SET may change it only if `enable-protected-configs` allows. */
  readonly protected: boolean;
  /** Setting it reads a file, so CONFIG SET calls the listeners even if the value is unchanged. */
  readonly readsFile: boolean;
  /** Returns why a value that Redis accepts is unsupported here, or undefined if it is supported. */
  refuse?(value: T, when: 'start' | 'live'): string | undefined;
  /** Returns a startup warning about the value, in addition to the general "no effect" warning. */
  note?(value: T): string | undefined;
}

interface Traits<T> {
  readonly alias?: string;
  readonly hidden?: boolean;
  readonly unlisted?: boolean;
  readonly writeOnly?: boolean;
  readonly secret?: boolean;
  readonly protected?: boolean;
  readonly readsFile?: boolean;
  refuse?(value: T, when: 'start' | 'live'): string | undefined;
  note?(value: T): string | undefined;
}

interface EffectiveTraits<T> extends Traits<T> {
  readonly default: Option<T>['default'];
  readonly summary: string;
  readonly defaultText?: string;
  readonly unit?: string;
  readonly live?: boolean;
  readonly auto?: T;
  automatic?(machine: Machine, sizes: Sizes): T;
}

interface AcceptedTraits<T> extends Traits<T> {
  /** Redis does not let CONFIG SET change it. */
  readonly fixed?: boolean;
}

const NONE = { hidden: false, unlisted: false, secret: false, protected: false, readsFile: false };

/** Defines an option that the server acts on. */
export function effective<T, P>(type: OptionType<T, P>, traits: EffectiveTraits<NoInfer<T>>): Option<T, P> {
  return { ...NONE, live: false, ...traits, type, status: 'effective' };
}

/** Defines an option that is stored but has no effect. */
export function accepted<T, P>(
  type: OptionType<T, P>,
  initial: NoInfer<T> | ((machine: Machine) => NoInfer<T>),
  { fixed = false, ...traits }: AcceptedTraits<NoInfer<T>> = {},
): Option<T, P> {
  return { ...NONE, summary: '', ...traits, live: !fixed, default: initial, type, status: 'accepted' };
}

/** Defines an option whose feature is missing. It refuses every value but `initial`, for this `reason`. */
export function onlyDefault<T, P>(
  type: OptionType<T, P>,
  initial: NoInfer<T>,
  reason: string,
  traits: AcceptedTraits<NoInfer<T>> = {},
): Option<T, P> {
  const refuse = (value: T): string | undefined => (type.format(value) === type.format(initial) ? undefined : reason);
  return accepted(type, initial, { ...traits, refuse });
}

/** The option's default on this machine. */
export function defaultOf<T>(option: Option<T>, machine: Machine, sizes: Sizes): T {
  const initial = option.default;
  return typeof initial === 'function' ? (initial as (machine: Machine, sizes: Sizes) => T)(machine, sizes) : initial;
}
