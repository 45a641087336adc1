/**
 * A *batch* is a split request of a single step, such as an MSET or a series of SETs. Those that wait for the same groups
 * at the same time form a *cohort*, which takes all their locks at once and sends their steps in order
 * (docs/internals/partitioning.md#batches). So they share round trips, as writes share a commit.
 *
 * Next: `sendOnly` in unit.ts.
 */
import { type Answer, NO_REPLY } from '../../../acceptor/clients/handler.js';
import { Failure, OK } from '../../../rings/messages/value.js';
import type { Channel, Dialect, Placed } from '../../partition/locks/channel.js';
import type { NodeLocks } from '../../partition/locks/node-locks.js';
import type { Received } from '../../partition/routing/call.js';
import { bytesOf } from '../../partition/routing/call.js';
import { SHARED_MAX } from '../../partition/routing/single-forwarder.js';
import { type Sender, SplitUnit } from './unit.js';

/** Its keys are in database 0, since any other lies in one slot. */
export interface Batch {
  readonly slots: readonly number[];
  readonly bytes: number;
  readonly writes: boolean;
  readonly place: (channelOf: (slot: number) => Channel) => readonly Placed[];
  /** Takes the replies to the result of `place`. */
  readonly answer: (replies: readonly Received[]) => Answer;
}

/** Batches of one connection, in their order. */
interface Member {
  readonly sender: Sender;
  readonly batches: readonly Batch[];
  readonly resolve: (answers: Answer[] | Promise<Answer[]>) => void;
}

/** A cohort takes no further batch once it has this many keys, because other clients wait for its slots. */
const KEYS_MAX = 1024;
/**
 * The next cohort begins after the last one, unless that takes longer than this. The more slots it has, the likelier the
 * next would only wait for them.
 */
const GATHER = { ms: 10, msPerKey: 0.1 } as const;
/** A cohort waits this long for others' locks. Its members then go on by themselves, since most may not need those. */
const WAIT_MS = 50;

/** The size of a cohort. */
export class Load {
  keys = 0;
  #bytes = 0;

  add({ slots, bytes }: Batch): void {
    this.keys += slots.length;
    this.#bytes += bytes;
  }

  get isFull(): boolean {
    return this.keys >= KEYS_MAX || this.#bytes >= SHARED_MAX;
  }
}

/** By node and kind of cohort, while one is in flight: the members of the next. */
const LINES = new WeakMap<object, Map<string, Member[]>>();

/** Resolves to the answer of each batch. No earlier request of the connection may be in flight for their slots. */
export function runBatches(sender: Sender, dialect: Dialect, batches: readonly Batch[]): Promise<Answer[]> {
  const { routing } = sender.server;
  const routes = new Set<number>();
  for (const { slots } of batches) for (const slot of slots) routes.add(routing.table.routeOfSlot(0, slot));
  // No batch waits for a silent group that it does not need, and readers share their locks.
  const kind = `${dialect.protocol} ${batches.some(({ writes }) => writes)} ${[...routes].sort()}`;
  const lines = LINES.getOrInsertComputed(routing, () => new Map());
  return new Promise((resolve) => {
    const member = { sender, batches, resolve };
    if (lines.get(kind)?.push(member) !== undefined) return;
    const line = [member];
    lines.set(kind, line);
    void serve(line, dialect, () => lines.delete(kind));
  });
}

async function serve(line: Member[], dialect: Dialect, end: () => void): Promise<void> {
  while (line.length !== 0) {
    const load = new Load();
    const last = line.findIndex(({ batches }) => {
      for (const batch of batches) load.add(batch);
      return load.isFull;
    });
    const members = line.splice(0, last < 0 ? line.length : last + 1);
    const { promise, resolve } = Promise.withResolvers<void>();
    const timer = setTimeout(resolve, GATHER.ms + GATHER.msPerKey * load.keys);
    const outcome = runTogether(members, dialect).finally(resolve);
    for (const [i, member] of members.entries()) {
      member.resolve(
        outcome.then((all) => {
          if (!(all instanceof Failure)) return all[i] as Answer[];
          return members.length === 1 ? runSingly(member, dialect, all) : runApart(member, dialect);
        }),
      );
    }
    await promise;
    clearTimeout(timer);
  }
  end();
}

type Share = Pick<Member, 'sender' | 'batches'>;

/** A cohort that fails has written nothing. It runs again in smaller parts, so that no batch fails for another's slots. */
async function runApart(member: Share, dialect: Dialect): Promise<Answer[]> {
  const all = await runTogether([member], dialect);
  return all instanceof Failure ? runSingly(member, dialect, all) : (all[0] as Answer[]);
}

async function runSingly({ sender, batches }: Share, dialect: Dialect, error: Failure): Promise<Answer[]> {
  if (batches.length === 1) return [error];
  const answers: Answer[] = [];
  for (const batch of batches) answers.push(...(await runApart({ sender, batches: [batch] }, dialect)));
  return answers;
}

async function runTogether(members: readonly Share[], dialect: Dialect): Promise<Answer[][] | Failure> {
  const { server, client } = (members[0] as Share).sender;
  const writes = members.some(({ batches }) => batches.some((batch) => batch.writes));
  const unit = new SplitUnit(server, client, !writes);
  if (members.length > 1) unit.locks.waitLimitMs = WAIT_MS;
  for (const { batches } of members)
    for (const { slots } of batches) for (const slot of slots) unit.locks.wanted.add(slot);
  let answers: Answer[][] = [];
  const attempt = async (): Promise<Answer> => {
    let placed: (readonly Placed[])[][] = [];
    const place = (channelOf: (slot: number) => Channel): Placed[] => {
      placed = members.map(({ sender, batches }) =>
        sender.client.isKilled ? [] : batches.map((batch) => batch.place(channelOf)),
      );
      return placed.flat(2);
    };
    const replies = await unit.sendOnly(place, dialect, writes);
    if (replies instanceof Failure) return replies;
    const left = replies.values();
    answers = members.map(({ sender, batches }, i) =>
      batches.map((batch, k) => {
        const own = placed[i]?.[k]?.map(() => left.next().value as Received);
        if (own === undefined) return NO_REPLY;
        sender.connection.forwarded.noteReplies(1, bytesOf(own.flatMap((one) => (one instanceof Failure ? [] : one))));
        return batch.answer(own);
      }),
    );
    return OK;
  };
  const outcome = await (server.routing.locks as NodeLocks).admit(() => unit.run(attempt, (error) => error));
  return outcome instanceof Failure ? outcome : answers;
}
