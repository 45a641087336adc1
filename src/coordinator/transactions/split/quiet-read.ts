/**
 * An MGET over several groups (docs/internals/partitioning.md#reads-over-several-groups). Its shares take no locks, and
 * overlap with the client's other requests. They can have seen half of a unit only if that has ended while they were on
 * their way. So each group refuses its share unless the slots have been *quiet* for longer than the whole MGET takes, and
 * the MGET is then repeated under shared locks.
 *
 * Next: engine/wire/quiet.ts at each group's leader.
 */
import type { Answer } from '../../../acceptor/clients/handler.js';
import type { Connection } from '../../../acceptor/connection/connection.js';
import { atOnce } from '../../../acceptor/scheduling/slices.js';
import { assert } from '../../../base/assert.js';
import { slotOf } from '../../../base/slots.js';
import { monotonic } from '../../../base/system/clocks.js';
import { Failure } from '../../../rings/messages/value.js';
import type { NodeLocks } from '../../partition/locks/node-locks.js';
import type { GroupId } from '../../partition/protocol/map.js';
import { elementsOf, errorOf, groupRequest, type Received } from '../../partition/routing/call.js';
import { waitForReplies } from '../../partition/routing/send-window.js';
import { type Here, runShare } from '../../partition/routing/single-forwarder.js';
import { divide, type Share } from '../../partition/routing/split.js';
import { type Context, callUnderLocks, splitCommand, withoutMiss } from './command.js';
import { followsBatch } from './pipelined-batches.js';

/** The bounds of the time for which the slots must have been quiet, in milliseconds. */
const [QUIET_MIN_MS, QUIET_MAX_MS] = [10, 1000];
/** The share of the slowest recent MGET's time that is remembered after each further one. */
const DECAY = 0.99;

/** Of this node's recent MGETs. */
let slowestMs = 0;

/** By connection: resolves when its latest MGET in flight has its first replies, to the repetition that it has joined, if any. */
const LATEST = new WeakMap<Connection, Promise<Repetition | undefined>>();

const isDown = (reply: Received): boolean => errorOf(reply)?.startsWith('CLUSTERDOWN ') === true;

export function readQuietly(context: Context, ownerOf: (slot: number) => GroupId, here: Here): Promise<Answer> {
  const { server, connection, command, args } = context;
  const { forwarded } = connection;
  if (followsBatch(connection, args)) return splitCommand(context);
  const earlier = LATEST.get(connection);
  const { promise, resolve } = Promise.withResolvers<Repetition | undefined>();
  LATEST.set(connection, promise);
  forwarded.beginPending();
  const shares = atOnce(
    divide(command, args, (key) => {
      const slot = slotOf(key);
      forwarded.markPending(slot);
      return ownerOf(slot);
    }),
  );
  const read = async (): Promise<Answer> => {
    try {
      const { replies, isQuiet } = await scatter(context, shares, here);
      // A repeated MGET sees newer values than a later one that has not been repeated.
      const repetition = (earlier && (await earlier)) ?? (isQuiet ? undefined : new Repetition(context));
      resolve(repetition);
      const final = repetition ? await repetition.add(shares, replies, LATEST.get(connection) === promise) : replies;
      if (final instanceof Failure) return final;
      return await server.routing.singles.joinShares(context.client, command, args, shares, final);
    } finally {
      if (LATEST.get(connection) === promise) LATEST.delete(connection);
      forwarded.endPending();
      server.routing.singles.relays.releaseSender(connection);
      resolve(undefined);
    }
  };
  return read();
}

async function scatter(
  { server: { routing }, connection }: Context,
  shares: readonly Share[],
  here: Here,
): Promise<{ replies: Received[]; isQuiet: boolean }> {
  const quietMs = Math.min(QUIET_MIN_MS + Math.ceil(2 * slowestMs), QUIET_MAX_MS);
  const own = shares.find(({ group }) => group === here.group);
  const locks = routing.locks as NodeLocks;
  const term = locks.certainTerm;
  const outgoing = shares
    .filter((share) => share !== own)
    .map(({ group, args }) => groupRequest(group, [['group|quiet', [quietMs, ...args]]], false));
  const sentAt = monotonic();
  const runOwn = own && (() => runShare(connection, () => here.run(own.args)));
  const [others, reply] = await routing.singles.scatter(connection, outgoing, runOwn);
  const ms = monotonic() - sentAt;
  slowestMs = Math.max(Math.min(ms, QUIET_MAX_MS), DECAY * slowestMs);
  // This node's share began first, so it saw no later holder's writes, provided that this node has led throughout.
  const isOwnQuiet = own === undefined || (term !== undefined && term === locks.certainTerm);
  const isRefused = others.some((one) => errorOf(one) !== undefined && !isDown(one));
  const replies = own === undefined ? others : others.toSpliced(shares.indexOf(own), 0, reply as Received);
  // The groups count in whole milliseconds.
  return { replies, isQuiet: isOwnQuiet && !isRefused && ms < quietMs - 1 };
}

/** Reads a connection's MGETs in flight again, all in one step under shared locks. */
class Repetition {
  readonly #context: Context;
  readonly #keys: Uint8Array[] = [];
  readonly #values = Promise.withResolvers<Buffer[][] | Failure>();
  #hasBegun = false;

  constructor(context: Context) {
    this.#context = context;
    waitForReplies(context.connection);
    context.server.routing.crossSlot.splitUnits++;
  }

  /** Resolves to the shares' new replies. Those of groups that are down stay. The last MGET begins the step. */
  async add(shares: readonly Share[], first: readonly Received[], isLast: boolean): Promise<Received[] | Failure> {
    assert(!this.#hasBegun, 'a connection begins no MGET while it waits for a repetition');
    const ends = shares.map(({ args }, i) => (isDown(first[i] as Received) ? undefined : this.#keys.push(...args)));
    if (isLast) this.#values.resolve(this.#read());
    const values = await this.#values.promise;
    if (values instanceof Failure) return values;
    return shares.map(({ args: { length } }, i) => {
      const end = ends[i];
      if (end === undefined) return first[i] as Received;
      return [Buffer.from(`*${length}\r\n`), ...values.slice(end - length, end).flat()];
    });
  }

  async #read(): Promise<Buffer[][] | Failure> {
    const { server, client, connection, command } = this.#context;
    const args = this.#keys;
    this.#hasBegun = true;
    if (args.length === 0) return [];
    const reply = await callUnderLocks({ server, client, connection, command, args });
    const error = errorOf(reply);
    return error === undefined ? elementsOf(reply as Buffer[]) : withoutMiss(new Failure(error));
  }
}
