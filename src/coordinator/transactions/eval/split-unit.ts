/**
 * Sends the steps of a split transaction or script, under the locks of their slots (partition/locks). Once it has given
 * those up, the steps are ordinary requests of an in-process connection.
 *
 * Next: partition/locks/lock-client.ts.
 */
import type { Client } from '../../../acceptor/clients/client.js';
import type { Answer } from '../../../acceptor/clients/handler.js';
import { encodeReply } from '../../../acceptor/connection/resp.js';
import type { Environment } from '../../../acceptor/environment.js';
import type { Command } from '../../../config/commands/table.js';
import { Failure } from '../../../rings/messages/value.js';
import type { Channel, Dialect } from '../../partition/locks/channel.js';
import { type LockClient, START_OVER, type Unisolated } from '../../partition/locks/lock-client.js';
import { type LockId, lockOfKey, locksOfRequest } from '../../partition/locks/lock-id.js';
import type { NodeLocks } from '../../partition/locks/node-locks.js';
import type { Received, Words } from '../../partition/routing/call.js';
import { OwnConnection } from '../../partition/routing/own-connection.js';
import { CROSS_SLOT } from '../../partition/routing/refusals.js';
import { hasKeys } from '../../partition/routing/route-table.js';
import { type ForwardingParts, mayWrite } from '../../partition/routing/single-forwarder.js';
import { divide, join, splitOf } from '../../partition/routing/split.js';
import type { ClusterParts } from '../../topology/parts.js';
import { coversDatabase } from '../runner/reach.js';

type Parts = Environment & ForwardingParts & ClusterParts;

/** Requests that stay within one slot. Only the last reply matters. */
export interface Step {
  readonly lock: LockId;
  readonly requests: readonly Words[];
}

export interface UnitOptions {
  /** For the server log: the SHA-1 of a script, a function's name, or `transaction`. */
  readonly name: string;
  readonly isReadOnly: boolean;
  /** The unit sends whole scripts, which need its user's rules. Its other commands have been checked. */
  readonly sendsScripts: boolean;
}

type Cause = Unisolated | 'batch' | 'expiry';

const WARNINGS: Readonly<Record<Cause, readonly [why: string, action: string]>> = {
  long: [
    'it has over 1000 steps, computes for over a second, or has slow steps',
    'divide it, or give its keys one hash tag',
  ],
  deadlock: ['it has waited in vain for an undeclared key', 'declare all its keys in KEYS'],
  'all keys': ['it calls a command on all keys, such as SCAN, DBSIZE or FLUSHDB', 'none, if it only clears a cache'],
  batch: ['it only sets or deletes many keys, like an MSET', 'none, if it only fills a cache'],
  expiry: ['a key may have expired between its steps', 'set the expiry after the last write to the key'],
};

export class SplitUnit {
  readonly #server: Parts;
  readonly #client: Client;
  readonly #name: string;
  readonly locks: LockClient<Channel>;
  /** That of the present step. */
  #dialect: Dialect = { database: 0, protocol: 2 };
  #own: OwnConnection | undefined;
  #isIsolated = true;

  constructor(server: Parts, client: Client, { name, isReadOnly, sendsScripts }: UnitOptions) {
    const { routing } = server;
    this.#name = name;
    this.#server = server;
    this.#client = client;
    this.locks = (routing.locks as NodeLocks).clientFor(client, {
      isShared: isReadOnly,
      checksUser: sendsScripts,
      dialect: () => this.#dialect,
      onUnisolated: (reason) => {
        const error = this.loseIsolation(reason);
        if (error !== undefined) throw error;
      },
    });
  }

  /** Counts a unit that goes on without isolation. With `cluster-cross-slot-strict`, returns the error that ends it instead. */
  loseIsolation(cause: Cause): Failure | undefined {
    const { routing, log, config } = this.#server;
    const [why, action] = WARNINGS[cause];
    if (config.current.clusterCrossSlotStrict)
      return new Failure(`CROSSSLOT this request cannot be isolated, because ${why} (see 'cluster-cross-slot-strict')`);
    if (this.#isIsolated) routing.crossSlot.unisolatedUnits++;
    this.#isIsolated = false;
    log.warningOnce(`A split transaction or script is not isolated, because ${why}`, { name: this.#name, action });
    return undefined;
  }

  /**
   * Calls `attempt` until it returns anything but START_OVER. `fail` makes the answer for an error that only shows
   * afterwards.
   */
  async run(attempt: () => Answer | Promise<Answer>, fail: (error: Failure) => Failure): Promise<Answer> {
    try {
      for (; ; this.locks.release()) {
        const answer = await attempt();
        const error = answer instanceof Failure ? answer : await this.locks.validate().catch(asFailure);
        if (error !== START_OVER) return error === undefined || error === answer ? answer : fail(error);
      }
    } finally {
      this.close();
    }
  }

  close(): void {
    this.locks.release();
    this.#own?.close();
  }

  /** Sends the steps together. Resolves to the reply of each, or to the error that has kept all from being sent. */
  async send(steps: readonly Step[], dialect: Dialect, writes: boolean): Promise<Received[] | Failure> {
    this.#dialect = dialect;
    const locks = steps.map(({ lock }) => lock);
    const sent = await this.#step(locks, writes, (channelOf) => sendByChannel(steps, channelOf, dialect, writes));
    const lists = (): (readonly Words[])[] => steps.map(({ requests }) => requests);
    return sent ?? this.sendUnlocked(lists(), dialect);
  }

  /** The lists of requests must need no locks, or the unit must have given those up. */
  sendUnlocked(lists: readonly (readonly Words[])[], { database, protocol }: Dialect): Promise<Received[]> {
    this.#own ??= new OwnConnection(this.#server, this.#client);
    return this.#own.ask(lists, database, protocol);
  }

  /** Like `send`, for any one command but a script. */
  async call(command: Command, args: readonly Uint8Array[], dialect: Dialect): Promise<Received[] | Failure> {
    const requests: Words[] = [[command.name, args]];
    const locks = hasKeys(command)
      ? [...(await this.#server.slices.run(locksOfRequest(dialect.database, command, args)))]
      : [];
    const [lock] = locks;
    // An MSET that lacks a value is refused as a whole.
    const isIncomplete = splitOf(command) !== undefined && args.length % (command.keys[0]?.step ?? 1) !== 0;
    if (lock === undefined || isIncomplete || this.locks.isUnlocked) {
      const error = coversDatabase(command) ? await this.locks.unlock('all keys').catch(asFailure) : undefined;
      return error ?? this.sendUnlocked([requests], dialect);
    }
    if (locks.length === 1) return this.send([{ lock, requests }], dialect, mayWrite(command));
    if (splitOf(command) === undefined && this.#server.routing.table.hasSlotRules)
      return [this.#server.routing.crossSlot.refuse(this.#client)];
    this.#dialect = dialect;
    const send = (channelOf: (lock: LockId) => Channel): Promise<Received[]> =>
      splitOf(command) === undefined
        ? sendWhole(new Set(locks.map(channelOf)), requests, dialect, mayWrite(command))
        : this.#sendShares(command, args, dialect, channelOf);
    return (await this.#step(locks, mayWrite(command), send)) ?? this.sendUnlocked([requests], dialect);
  }

  /** An MGET, DEL or the like is divided among the groups that have granted its locks. */
  async #sendShares(
    command: Command,
    args: readonly Uint8Array[],
    dialect: Dialect,
    channelOf: (lock: LockId) => Channel,
  ): Promise<Received[]> {
    const { slices } = this.#server;
    const ask = (channel: Channel, words: readonly Uint8Array[]): Promise<Received[]> =>
      channel.ask([[[command.name, words]]], dialect, mayWrite(command));
    const shares = await slices.run(divide(command, args, (key) => channelOf(lockOfKey(dialect.database, key))));
    const replies = (await Promise.all(shares.map((share) => ask(share.group, share.args)))).flat();
    const joined = await slices.run(join(command, shares, replies));
    return [replies.find((reply) => reply === joined) ?? [encodeReply(joined, dialect.protocol)]];
  }

  async #step(
    locks: readonly LockId[],
    writes: boolean,
    send: (channelOf: (lock: LockId) => Channel) => Promise<Received[]>,
  ): Promise<Received[] | Failure | undefined> {
    try {
      const replies = await this.locks.step(locks, writes, send);
      if (replies?.some((reply) => reply instanceof Failure)) this.locks.checkChannels();
      return replies;
    } catch (error) {
      return asFailure(error);
    }
  }
}

function asFailure(error: unknown): Failure {
  if (error instanceof Failure) return error;
  throw error;
}

/** While one group has all keys, any command may mix slots. */
async function sendWhole(
  channels: ReadonlySet<Channel>,
  requests: Words[],
  dialect: Dialect,
  writes: boolean,
): Promise<Received[]> {
  const [channel, other] = channels;
  return other === undefined ? (channel as Channel).ask([requests], dialect, writes) : [CROSS_SLOT];
}

async function sendByChannel(
  steps: readonly Step[],
  channelOf: (lock: LockId) => Channel,
  dialect: Dialect,
  writes: boolean,
): Promise<Received[]> {
  const byChannel = new Map<Channel, number[]>();
  for (const [i, { lock }] of steps.entries()) {
    const channel = channelOf(lock);
    if (byChannel.get(channel)?.push(i) === undefined) byChannel.set(channel, [i]);
  }
  const replies = new Array<Received>(steps.length);
  const send = async ([channel, indexes]: [Channel, number[]]): Promise<void> => {
    const lists = indexes.map((i) => (steps[i] as Step).requests);
    for (const [j, reply] of (await channel.ask(lists, dialect, writes)).entries())
      replies[indexes[j] as number] = reply;
  };
  await Promise.all([...byChannel].map(send));
  return replies;
}
