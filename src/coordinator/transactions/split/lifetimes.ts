/**
 * Keeps a key from expiring between two steps of a unit (docs/internals/partitioning.md#expiry-under-a-lock). An INCR after
 * a successful EXISTS would otherwise create the key anew, without its expiry.
 *
 * A key's expiry is *postponed* when it is near. Each later step on the key is a transaction that first restores the true
 * time, or the next millisecond if that has passed. The unit's end does the same.
 */
import { toLatin1 } from '../../../base/system/bytes.js';
import { Failure } from '../../../rings/messages/value.js';
import { askAll, type Channel, type Dialect } from '../../partition/locks/channel.js';
import {
  elementsOf,
  errorOf,
  integerOf,
  type Received,
  transaction,
  type Words,
} from '../../partition/routing/call.js';

/** A postponed expiry is this far away. So a key outlives its TTL by this much if its holder dies. */
const POSTPONED_MS = 2000;
/** An expiry is postponed once it is this near. */
const NEAR_MS = 1000;
/** Those that are this near go along, so that a unit with many keys postpones only twice a second. */
const ALONG_MS = 1500;
/** `Clocks.elapsed` rounds down, and a group's clock may step ahead by a fraction of a millisecond. */
const ROUNDING_MS = 2;
const [NO_EXPIRY, MISSING] = [-1, -2];

export const LAPSED = new Failure('TRYAGAIN a key may have expired between its steps');

/** Commands for one group. Those of a transaction must stay within one slot. */
export interface Step {
  readonly commands: readonly Words[];
  /** They run as a transaction, whose reply is that of the step. Otherwise there is one command. */
  readonly isTransaction: boolean;
  readonly keys: readonly Uint8Array[];
  /** Whether a later step may use this key. */
  readonly isReused: (key: Uint8Array) => boolean;
  /** It gives no key an expiry. */
  readonly setsNoExpiry?: boolean;
}

export interface PlacedStep extends Step {
  readonly channel: Channel;
}

interface Lifetime {
  readonly key: Uint8Array;
  readonly channel: Channel;
  readonly dialect: Dialect;
  /** The key does not expire before this time of `Clocks.elapsed`. */
  readonly safeUntil: number;
  /** The true expiry, in Unix milliseconds, while it is postponed. */
  readonly expiresAt?: number;
  /** It has expired although the unit has seen it. */
  readonly hasLapsed?: boolean;
  /** It was missing when the unit first asked. */
  readonly isMissing?: boolean;
}

export interface Clocks {
  readonly elapsed: () => number;
  readonly wall: () => number;
}

/** The requests of a step, and how to get its reply from theirs. */
interface Plan {
  readonly channel: Channel;
  readonly lists: readonly (readonly Words[])[];
  readonly read: (replies: readonly Received[]) => Received;
}

const nameOf = (database: number, key: Uint8Array): string => `${database} ${toLatin1(key)}`;

export const requestsOf = ({ commands, isTransaction }: Step): readonly Words[] =>
  isTransaction ? transaction(commands) : commands;

const postponing = (key: Uint8Array): Words[] => [
  ['pexpiretime', [key]],
  ['pexpire', [key, POSTPONED_MS, 'gt']],
];

const restoring = ({ key, expiresAt }: Lifetime): Words[] =>
  expiresAt === undefined
    ? []
    : [
        ['pexpire', [key, 1]],
        ['pexpireat', [key, expiresAt, 'gt']],
      ];

/** The error that a command would have got alone, from the replies to its queueing and to the EXEC that has failed. */
function refusalOf(queued: Received, executed: Received): Received {
  if (executed instanceof Failure) return executed;
  if (errorOf(queued) !== undefined) return queued;
  return [Buffer.from(`-${errorOf(executed)?.replace(/^EXECABORT [^:]*: /, '')}\r\n`, 'latin1')];
}

export class Lifetimes {
  readonly #clocks: Clocks;
  /** A unit with shared locks must not write, and starts over instead. */
  readonly #mayPostpone: boolean;
  readonly #byName = new Map<string, Lifetime>();
  /** No expiry is near before this time. */
  #nearFrom = Number.POSITIVE_INFINITY;

  constructor(clocks: Clocks, mayPostpone: boolean) {
    this.#clocks = clocks;
    this.#mayPostpone = mayPostpone;
  }

  get hasNear(): boolean {
    return this.#mayPostpone && this.#nearFrom <= this.#clocks.elapsed();
  }

  /**
   * Whether a step on this key becomes a transaction that also handles its expiry. After a write, the key could otherwise
   * expire before the unit has asked.
   */
  wraps(database: number, key: Uint8Array, step: Pick<Step, 'isReused' | 'setsNoExpiry'>, writes: boolean): boolean {
    const lifetime = this.#find(database, key);
    if (lifetime === undefined) return writes && step.isReused(key);
    const staysForGood = lifetime.safeUntil === Number.POSITIVE_INFINITY && step.setsNoExpiry === true;
    return lifetime.expiresAt !== undefined || (writes && !staysForGood);
  }

  #find(database: number, key: Uint8Array): Lifetime | undefined {
    return this.#byName.size === 0 ? undefined : this.#byName.get(nameOf(database, key));
  }

  #note(lifetime: Lifetime): void {
    this.#byName.set(nameOf(lifetime.dialect.database, lifetime.key), lifetime);
    if (lifetime.hasLapsed !== true) this.#nearFrom = Math.min(this.#nearFrom, lifetime.safeUntil - NEAR_MS);
  }

  /** Resolves to the reply of each step. Throws LAPSED if one of their keys may have expired since an earlier step. */
  async send(steps: readonly PlacedStep[], dialect: Dialect, writes: boolean): Promise<Received[]> {
    const seen = steps.flatMap(({ keys }) => keys.flatMap((key) => this.#find(dialect.database, key) ?? []));
    if (seen.some(({ hasLapsed }) => hasLapsed)) throw LAPSED;
    const plans = steps.map((step) => this.#plan(step, dialect, writes));
    const replies = await sendAll(plans, dialect, writes);
    const now = this.#clocks.elapsed();
    if (
      seen.some(({ safeUntil }) => safeUntil < now + ROUNDING_MS) &&
      !replies.some((reply) => reply instanceof Failure)
    )
      throw LAPSED;
    return replies;
  }

  #plan(step: PlacedStep, dialect: Dialect, writes: boolean): Plan {
    const { channel } = step;
    const known = (key: Uint8Array): Lifetime | undefined => this.#find(dialect.database, key);
    const keys = step.keys.filter((key) => step.isReused(key) || known(key) !== undefined);
    if (keys.some((key) => this.wraps(dialect.database, key, step, writes)))
      return this.#planRestored(step, keys, dialect);
    const sentAt = this.#clocks.elapsed();
    const unknown = keys.filter((key) => known(key) === undefined);
    const read = (replies: readonly Received[]): Received => {
      for (const [i, key] of unknown.entries()) {
        const leftMs = integerOf(replies[i] as Received) ?? MISSING;
        // PTTL counts the present millisecond as a whole one.
        const safeUntil = leftMs < 0 ? Number.POSITIVE_INFINITY : sentAt + leftMs - 1;
        this.#note({ key, channel, dialect, safeUntil, isMissing: leftMs === MISSING });
      }
      return replies.at(-1) as Received;
    };
    return { channel, lists: [...unknown.map((key): Words[] => [['pttl', [key]]]), requestsOf(step)], read };
  }

  /** The step sees the true expiry of each key, and may change it. */
  #planRestored(step: Omit<PlacedStep, 'keys' | 'isReused'>, keys: readonly Uint8Array[], dialect: Dialect): Plan {
    const { channel, commands } = step;
    const sentAt = this.#clocks.elapsed();
    const distinct = [...new Map(keys.map((key) => [toLatin1(key), key])).values()];
    const before = distinct.flatMap((key) => {
      const lifetime = this.#find(dialect.database, key);
      return lifetime === undefined ? [] : restoring(lifetime);
    });
    const read = ([queued, reply]: readonly Received[]): Received => {
      if (errorOf(reply as Received) !== undefined)
        return step.isTransaction ? (reply as Received) : refusalOf(queued as Received, reply as Received);
      const elements = elementsOf(reply as Buffer[]).slice(before.length);
      const own = elements.splice(0, commands.length).flat();
      this.#notePostponed(distinct, elements, { channel, dialect, sentAt });
      return step.isTransaction ? [Buffer.from(`*${commands.length}\r\n`), ...own] : own;
    };
    const all = transaction([...before, ...commands, ...distinct.flatMap(postponing)]);
    const end = 1 + before.length + commands.length;
    return { channel, lists: [all.slice(0, end), all.slice(end)], read };
  }

  /** `replies` are those of `postponing` for each key. */
  #notePostponed(
    keys: readonly Uint8Array[],
    replies: readonly Received[],
    { sentAt, ...place }: Pick<Lifetime, 'channel' | 'dialect'> & { readonly sentAt: number },
  ): void {
    const { elapsed, wall } = this.#clocks;
    const noted = new Set<string>();
    for (const [i, key] of keys.entries()) {
      // A request may name a key twice, whose second time is the postponed one.
      if (noted.size === noted.add(toLatin1(key)).size) continue;
      const expiresAt = integerOf(replies[2 * i] as Received) ?? NO_EXPIRY;
      const safeUntil = sentAt + POSTPONED_MS;
      if (expiresAt < 0) this.#note({ key, ...place, safeUntil: Number.POSITIVE_INFINITY });
      else if (integerOf(replies[2 * i + 1] as Received) === 1) this.#note({ key, ...place, safeUntil, expiresAt });
      else this.#note({ key, ...place, safeUntil: Math.max(safeUntil, elapsed() + expiresAt - wall()) });
    }
  }

  /** Those of the keys whose expiry it has yet to ask for. */
  unknown(database: number, keys: readonly Uint8Array[]): Uint8Array[] {
    return keys.filter((key) => this.#find(database, key) === undefined);
  }

  /** Whether none of these keys, which it has just asked for, was missing or has expired before it could be kept. */
  wereFound(database: number, keys: readonly Uint8Array[]): boolean {
    return keys.every((key) => {
      const lifetime = this.#find(database, key);
      return lifetime !== undefined && lifetime.isMissing !== true;
    });
  }

  /**
   * Postpones the expiries that are near. Resolves to false if some key has expired first. Such a key is only forgotten if
   * it is among the `unseen`.
   */
  async postponeNear(unseen?: ReadonlySet<Uint8Array>): Promise<boolean> {
    const until = this.#clocks.elapsed() + ALONG_MS;
    const alive = [...this.#byName.values()].filter(({ hasLapsed }) => hasLapsed !== true);
    const near = alive.filter(({ safeUntil }) => safeUntil <= until);
    this.#nearFrom = alive.reduce(
      (least, { safeUntil }) => (safeUntil > until ? Math.min(least, safeUntil - NEAR_MS) : least),
      Number.POSITIVE_INFINITY,
    );
    await sendByDialect(near, ({ key, channel, dialect }) => {
      const plan = this.#planRestored({ channel, commands: [['exists', [key]]], isTransaction: false }, [key], dialect);
      const read = (replies: readonly Received[]): Received => {
        const reply = plan.read(replies);
        if (integerOf(reply) === 1) return reply;
        if (unseen?.has(key) === true) this.#byName.delete(nameOf(dialect.database, key));
        else this.#note({ key, channel, dialect, safeUntil: 0, hasLapsed: true });
        return reply;
      };
      return { ...plan, read };
    });
    return near.every(({ key, dialect }) => this.#find(dialect.database, key)?.hasLapsed !== true);
  }

  /** Forgets those of the keys that have lapsed, and returns whether there were any. Nobody may have seen their values. */
  forgetLapsed(database: number, keys: readonly Uint8Array[]): boolean {
    const lapsed = keys.filter((key) => this.#find(database, key)?.hasLapsed === true);
    for (const key of lapsed) this.#byName.delete(nameOf(database, key));
    return lapsed.length !== 0;
  }

  /** Restores all expiries, and forgets all keys. The unit must still have its locks. */
  async restore(): Promise<void> {
    if (this.#byName.size === 0) return;
    const postponed = [...this.#byName.values()].filter(({ expiresAt }) => expiresAt !== undefined);
    this.#byName.clear();
    this.#nearFrom = Number.POSITIVE_INFINITY;
    await sendByDialect(postponed, (lifetime) => ({
      channel: lifetime.channel,
      lists: [transaction(restoring(lifetime))],
      read: ([reply]) => reply as Received,
    }));
  }
}

/** A channel has one database at a time. */
async function sendByDialect(lifetimes: readonly Lifetime[], plan: (lifetime: Lifetime) => Plan): Promise<void> {
  for (const some of Map.groupBy(lifetimes, ({ dialect }) => dialect.database).values())
    await sendAll(some.map(plan), (some[0] as Lifetime).dialect, true);
}

async function sendAll(plans: readonly Plan[], dialect: Dialect, writes: boolean): Promise<Received[]> {
  const all = plans.flatMap(({ channel, lists }) => lists.map((requests) => ({ channel, requests })));
  const replies = await askAll(all, { dialect, writes });
  let end = 0;
  return plans.map(({ lists: { length }, read }) => {
    end += length;
    return read(replies.slice(end - length, end));
  });
}
