/**
 * Sends the steps of a split command, transaction or script, under the locks of their slots (partition/locks).
 *
 * Next: partition/locks/lock-client.ts, and lifetimes.ts. A command on keys of several slots goes through over-slots.ts.
 */
import { setTimeout as after } from 'node:timers/promises';
import type { Client } from '../../../acceptor/clients/client.js';
import type { Answer, CommandContext } from '../../../acceptor/clients/handler.js';
import type { Environment } from '../../../acceptor/environment.js';
import type { Steps } from '../../../acceptor/scheduling/slices.js';
import { eachKey } from '../../../config/commands/find-keys.js';
import type { Command } from '../../../config/commands/table.js';
import { Failure } from '../../../rings/messages/value.js';
import { askAll, type Channel, type Dialect, type Placed } from '../../partition/locks/channel.js';
import { type LockClient, START_OVER } from '../../partition/locks/lock-client.js';
import { type LockId, lockOfKey, locksOfDatabase, locksOfRequest } from '../../partition/locks/lock-id.js';
import type { NodeLocks } from '../../partition/locks/node-locks.js';
import { errorOf, type Received, type Words } from '../../partition/routing/call.js';
import { OwnConnection } from '../../partition/routing/own-connection.js';
import { MAY_REACH, reachRefusal } from '../../partition/routing/refusals.js';
import { hasKeys } from '../../partition/routing/route-table.js';
import { type ForwardingParts, mayWrite } from '../../partition/routing/single-forwarder.js';
import { divide, join, type Share, splitOf } from '../../partition/routing/split.js';
import type { ClusterParts } from '../../topology/parts.js';
import { coversDatabase, coversEveryDatabase } from '../runner/reach.js';
import type { Ask } from './copies.js';
import { asFailure, failedPartWay } from './errors.js';
import { LAPSED, Lifetimes, type PlacedStep, type Step } from './lifetimes.js';
import { runOverSlots } from './over-slots.js';

export type UnitParts = Environment & ForwardingParts & ClusterParts;

export type Sender = Pick<CommandContext<UnitParts>, 'server' | 'client' | 'connection'>;

export function dialectOf({ server, connection }: Pick<Sender, 'server' | 'connection'>): Dialect {
  const { records } = server.acceptor;
  return { database: records.database(connection), protocol: records.protocol(connection) };
}

/** A step within one slot. */
export interface SlotStep extends Step {
  readonly lock: LockId;
}

type Place = (channelOf: (lock: LockId) => Channel) => PlacedStep[] | Promise<PlacedStep[]>;
type IsReused = Step['isReused'];

/** A group refuses a flush between the two last steps of a move. */
const RETRY_MS = 10;

/** No command of these groups gives a key an expiry. */
const WITHOUT_EXPIRY: readonly Command['group'][] = ['hash', 'list', 'set', 'sorted-set', 'stream'];

export const NEVER: IsReused = () => false;
export const ALWAYS: IsReused = () => true;

export function keysOf(command: Command, args: readonly Uint8Array[]): Uint8Array[] {
  const keys: Uint8Array[] = [];
  for (const { key } of eachKey(command, args)) keys.push(key);
  return keys;
}

const locksCoveredBy = (command: Command, database: number): readonly LockId[] =>
  locksOfDatabase(coversEveryDatabase(command) ? undefined : database);

/** The slots that a command needs: those of its keys, or all that it covers. */
export function locksOfCall(
  { slices }: ForwardingParts,
  command: Command,
  args: readonly Uint8Array[],
  database: number,
): Iterable<LockId> | Promise<Iterable<LockId>> {
  if (coversDatabase(command)) return locksCoveredBy(command, database);
  return hasKeys(command) ? slices.run(locksOfRequest(database, command, args)) : [];
}

/** The reply to an MGET, DEL or the like, from those to its shares. */
export function* joinReplies(
  command: Command,
  shares: readonly Share<unknown>[],
  replies: readonly Received[],
): Steps<Received> {
  const errors = replies.flatMap((reply) => errorOf(reply) ?? []);
  const isPartial = mayWrite(command) && errors.length !== 0 && errors.length < replies.length;
  return isPartial ? failedPartWay('command', errors[0] as string) : yield* join(command, shares, replies);
}

export class SplitUnit {
  readonly #server: UnitParts;
  readonly #client: Client;
  readonly locks: LockClient<Channel>;
  readonly #lifetimes: Lifetimes;
  /** That of the present step. */
  #dialect: Dialect = { database: 0, protocol: 2 };
  #own: OwnConnection | undefined;
  /** The locks of its last SCAN, which the next page need not ask for again. */
  #scanned: readonly LockId[] | undefined;

  constructor(server: UnitParts, client: Client, isReadOnly: boolean) {
    const { routing, elapsed, now, toWallClock } = server;
    this.#server = server;
    this.#client = client;
    this.#lifetimes = new Lifetimes({ elapsed, wall: () => toWallClock(now()) }, !isReadOnly);
    this.locks = (routing.locks as NodeLocks).clientFor(client, {
      isShared: isReadOnly,
      dialect: () => this.#dialect,
      beforeRelease: () => this.#lifetimes.restore(),
    });
  }

  /**
   * Calls `attempt` until it returns anything but START_OVER. `fail` makes the answer for an error that only shows
   * afterwards.
   */
  async run(attempt: () => Answer | Promise<Answer>, fail: (error: Failure) => Failure): Promise<Answer> {
    for (;;) {
      try {
        const answer = await attempt();
        const error = answer instanceof Failure ? answer : await this.locks.validate().catch(asFailure);
        if (error !== START_OVER) return error === undefined || error === answer ? answer : fail(error);
      } finally {
        await this.#lifetimes.restore();
        this.locks.release();
        this.#own?.close();
        this.#own = undefined;
      }
    }
  }

  /** Sends the steps together. Resolves to the reply of each, or to the error that ends this attempt. */
  send(steps: readonly SlotStep[], dialect: Dialect, writes: boolean): Promise<Received[] | Failure> {
    const locks = steps.map(({ lock }) => lock);
    const place: Place = (channelOf) => steps.map((step) => ({ ...step, channel: channelOf(step.lock) }));
    return this.#send(locks, place, dialect, writes).catch(asFailure);
  }

  /**
   * Keeps keys from expiring that the unit may use later. Of two with the same expiry, it could otherwise find one, and then
   * miss the other. Resolves to whether all that it has asked for exist, or to the error that ends this attempt.
   */
  async keep(keys: readonly Uint8Array[], dialect: Dialect): Promise<boolean | Failure> {
    const unseen = this.#lifetimes.unknown(dialect.database, keys);
    if (unseen.length === 0) return true;
    const lockOf = (key: Uint8Array): LockId => lockOfKey(dialect.database, key);
    const place: Place = (channelOf) =>
      Array.from(
        Map.groupBy(unseen, (key) => channelOf(lockOf(key))),
        ([channel, some]) => ({
          channel,
          commands: [['ping', []]],
          isTransaction: false,
          keys: some,
          isReused: ALWAYS,
        }),
      );
    try {
      await this.#send(unseen.map(lockOf), place, dialect, false);
      if (this.#lifetimes.hasNear) await this.#postponeNear(new Set(unseen));
      return this.#lifetimes.wereFound(dialect.database, unseen);
    } catch (error) {
      return asFailure(error);
    }
  }

  /** Sends the unit's only step, which needs the `wanted` locks. Resolves like `send`. */
  sendOnly(
    place: (channelOf: (lock: LockId) => Channel) => readonly Placed[],
    dialect: Dialect,
    writes: boolean,
  ): Promise<Received[] | Failure> {
    this.#dialect = dialect;
    return this.locks
      .step([], writes, (channelOf) => askAll(place(channelOf), { dialect, writes, isLast: true }))
      .then((replies) => this.#checked(replies))
      .catch(asFailure);
  }

  #checked(replies: Received[]): Received[] {
    if (replies.some((reply) => reply instanceof Failure)) this.locks.checkChannels();
    return replies;
  }

  /** Like `send`, for any one command but a script. `isReused`: whether a later step may use a key. */
  call(
    command: Command,
    args: readonly Uint8Array[],
    dialect: Dialect,
    isReused = NEVER,
  ): Promise<Received[] | Failure> {
    return this.#call(command, args, dialect, isReused).then((reply) => [reply], asFailure);
  }

  async #call(command: Command, args: readonly Uint8Array[], dialect: Dialect, isReused: IsReused): Promise<Received> {
    const request: Words = [command.name, args];
    if (coversDatabase(command)) {
      const all = locksCoveredBy(command, dialect.database);
      if (mayWrite(command)) return this.#writeAll(all, request, dialect);
      if (all !== this.#scanned) for (const lock of all) this.locks.wanted.add(lock);
      this.#scanned = all;
      return this.readBeside(() => this.#sendPlain(request, dialect), dialect);
    }
    const locks = [...(await locksOfCall(this.#server, command, args, dialect.database))];
    // An MSET that lacks a value is refused as a whole.
    const isIncomplete = splitOf(command) !== undefined && args.length % (command.keys[0]?.step ?? 1) !== 0;
    if (locks.length === 0 || isIncomplete) return this.#sendPlain(request, dialect);
    // These leave no expiry to keep.
    const reuses = command.keys[0]?.access === 'RM' || command.name === 'mset' ? NEVER : isReused;
    if (locks.length === 1) {
      const keys = keysOf(command, args);
      const setsNoExpiry = WITHOUT_EXPIRY.includes(command.group);
      const step = { commands: [request], isTransaction: false, keys, isReused: reuses, setsNoExpiry };
      const place: Place = (channelOf) => [{ ...step, channel: channelOf(locks[0] as LockId) }];
      return (await this.#send(locks, place, dialect, mayWrite(command)))[0] as Received;
    }
    if (splitOf(command) !== undefined) return this.#sendShares(locks, command, args, dialect, reuses);
    const refusal = MAY_REACH.includes(command.name) ? reachRefusal(command, args, dialect.database) : undefined;
    for (const lock of locks) this.locks.wanted.add(lock);
    return refusal ?? runOverSlots(this.#server, this.keyed(dialect, reuses), command, args, dialect.protocol);
  }

  /** Sends commands that each have one key. */
  keyed(dialect: Dialect, isReused: IsReused): Ask {
    return (requests, writes) => {
      const locks = requests.map(([key]) => lockOfKey(dialect.database, key));
      const place: Place = (channelOf) =>
        requests.map(([key, ...commands], i) => ({
          channel: channelOf(locks[i] as LockId),
          commands,
          isTransaction: commands.length > 1,
          keys: [key],
          isReused,
        }));
      return this.#send(locks, place, dialect, writes);
    };
  }

  /** For a request that meets no lock. It is routed like any client's. */
  async #sendPlain(request: Words, { database, protocol }: Dialect): Promise<Received> {
    this.#own ??= new OwnConnection(this.#server, this.#client);
    return (await this.#own.ask([[request]], database, protocol))[0] as Received;
  }

  /** No lock holds back SCAN and its like. They bypass the channels, so the unit must prove later that it had its locks. */
  async readBeside<T>(read: () => Promise<T>, dialect: Dialect): Promise<T> {
    await this.#send([], () => [], dialect, false);
    const reply = await read();
    this.locks.doubt();
    return reply;
  }

  /** Each group runs a flush or an invalidation for itself. */
  async #writeAll(locks: readonly LockId[], request: Words, dialect: Dialect): Promise<Received> {
    const { elapsed, config } = this.#server;
    const step = { commands: [request], isTransaction: false, keys: [], isReused: NEVER };
    const place: Place = (channelOf) => Array.from(new Set(locks.map(channelOf)), (channel) => ({ ...step, channel }));
    // A key that is gone afterwards has not lapsed.
    await this.#lifetimes.restore();
    for (const until = elapsed() + config.current.clusterWriteTimeout; ; await after(RETRY_MS)) {
      const replies = await this.#send(locks, place, dialect, true);
      const refused = replies.find((reply) => errorOf(reply) !== undefined);
      if (refused === undefined) return replies[0] as Received;
      if (!errorOf(refused)?.startsWith('TRYAGAIN ') || elapsed() > until) return refused;
    }
  }

  /** An MGET, DEL or the like is divided among the groups that have granted its locks. */
  async #sendShares(
    locks: readonly LockId[],
    command: Command,
    args: readonly Uint8Array[],
    dialect: Dialect,
    isReused: IsReused,
  ): Promise<Received> {
    const { slices } = this.#server;
    const { database } = dialect;
    let shares: readonly Share<unknown>[] = [];
    const place: Place = async (channelOf) => {
      // A transaction must stay within one slot.
      const placeOf = (key: Uint8Array): LockId | Channel => {
        const lock = lockOfKey(database, key);
        return this.#lifetimes.wraps(database, key, { isReused }, mayWrite(command)) ? lock : channelOf(lock);
      };
      const divided = await slices.run(divide(command, args, placeOf));
      shares = divided;
      return divided.map(({ group, args: words }) => ({
        channel: typeof group === 'number' ? channelOf(group) : group,
        commands: [[command.name, words]],
        isTransaction: false,
        keys: keysOf(command, words),
        isReused,
      }));
    };
    const replies = await this.#send(locks, place, dialect, mayWrite(command));
    return slices.run(joinReplies(command, shares, replies));
  }

  /** Rejects with START_OVER, or with the error that ends the unit. */
  async #send(locks: readonly LockId[], place: Place, dialect: Dialect, writes: boolean): Promise<Received[]> {
    const lifetimes = this.#lifetimes;
    this.#dialect = dialect;
    if (lifetimes.hasNear) await this.#postponeNear();
    let steps: PlacedStep[] = [];
    const replies = await this.locks.step(locks, writes, async (channelOf) => {
      steps = await place(channelOf);
      return lifetimes.send(steps, dialect, writes).catch((error) => {
        throw error === LAPSED ? this.locks.interrupt(LAPSED) : error;
      });
    });
    this.#checked(replies);
    if (writes || !this.locks.hasEffects || !lifetimes.hasNear) return replies;
    // The unit cannot start over any more, so it must not see a key that it is too late to keep.
    await this.#postponeNear();
    const keys = steps.flatMap((step) => step.keys);
    return lifetimes.forgetLapsed(dialect.database, keys) ? this.#send(locks, place, dialect, writes) : replies;
  }

  async #postponeNear(unseen?: ReadonlySet<Uint8Array>): Promise<void> {
    const areAlive = await this.locks.step([], false, () => this.#lifetimes.postponeNear(unseen));
    if (!areAlive && !this.locks.hasEffects) throw this.locks.interrupt(LAPSED);
  }
}
