/**
 * Pub/sub between groups: at most once, and without making the publisher wait. A node sends its clients' messages to one
 * node of each other group, which passes them on to its peers. Only one batch is on its way to a group at a time, so
 * messages stay in order even when the next batch goes to another node.
 */

import type { Environment } from '../../../acceptor/environment.js';
import { BATCH_BYTES, type Forward, HEAD_BYTES, type Message } from '../../../acceptor/pubsub/publisher.js';
import { asBuffer } from '../../../base/system/bytes.js';
import type { Groups } from '../groups.js';
import { type GroupId, liveGroups } from '../protocol/map.js';

/** With more than this waiting for a group, it misses further messages, and so closes its subscribers. */
const BACKLOG_BYTES = 32 * 1024 ** 2;
const OPTIONS = { purpose: 'publish', timeoutMs: 2000 };

interface Backlog {
  readonly batches: Buffer[];
  bytes: number;
  hasOverflowed: boolean;
}

type Peers = Pick<Groups, 'map' | 'state'> & { readonly links: Pick<Groups['links'], 'callGroup'> };

export class Relay {
  readonly #log: Environment['log'];
  readonly #groups: Peers;
  /** Has the groups to which a batch is on its way. */
  readonly #backlogs = new Map<GroupId, Backlog>();

  constructor({ log }: Pick<Environment, 'log'>, groups: Peers) {
    this.#log = log;
    this.#groups = groups;
  }

  get isSending(): boolean {
    return this.#backlogs.size !== 0;
  }

  readonly forward: Forward = (messages) => {
    const { map, state } = this.#groups;
    let batch: Buffer | undefined;
    for (const { id } of map === undefined ? [] : liveGroups(map)) {
      if (id === state?.id) continue;
      batch ??= pack(messages);
      this.#enqueue(id, batch);
    }
  };

  #enqueue(group: GroupId, batch: Buffer): void {
    const backlog = this.#backlogs.get(group);
    if (backlog === undefined) void this.#send(group, { batches: [batch], bytes: batch.length, hasOverflowed: false });
    else if (backlog.bytes < BACKLOG_BYTES) {
      backlog.batches.push(batch);
      backlog.bytes += batch.length;
    } else if (!backlog.hasOverflowed) {
      backlog.hasOverflowed = true;
      this.#log.warning('a group is too slow for the published messages, so its subscribers are closed', {
        group,
        action: "publish less, or check that group's load and network",
      });
    }
  }

  async #send(group: GroupId, backlog: Backlog): Promise<void> {
    this.#backlogs.set(group, backlog);
    while (backlog.batches.length !== 0) {
      const batch = takeBatch(backlog);
      // Gossip reports a group that does not answer. Its nodes learn of a loss from the next mark.
      await this.#groups.links.callGroup(group, ['GROUP', 'PUBLISH', batch], OPTIONS).catch(() => {});
    }
    this.#backlogs.delete(group);
  }
}

/** Joins the oldest small batches. */
function takeBatch(backlog: Backlog): Buffer {
  let count = 0;
  let bytes = 0;
  while (count < backlog.batches.length && bytes < BATCH_BYTES) bytes += (backlog.batches[count++] as Buffer).length;
  backlog.bytes -= bytes;
  const taken = backlog.batches.splice(0, count);
  return count === 1 ? (taken[0] as Buffer) : Buffer.concat(taken, bytes);
}

/** A message is a flag for shard channels, the lengths of channel and payload as u32, and these two. */
function pack(messages: readonly Message[]): Buffer {
  const bytes = messages.reduce((sum, [, channel, payload]) => sum + HEAD_BYTES + channel.length + payload.length, 0);
  const batch = Buffer.allocUnsafe(bytes);
  let at = 0;
  for (const [isShard, channel, payload] of messages) {
    batch[at] = Number(isShard);
    at = batch.writeUInt32LE(payload.length, batch.writeUInt32LE(channel.length, at + 1));
    at += batch.write(channel, at, 'latin1');
    batch.set(payload, at);
    at += payload.length;
  }
  return batch;
}

/** Throws if the batch is malformed. */
export function* unpack(bytes: Uint8Array): Generator<Message, void> {
  const batch = asBuffer(bytes);
  const { length } = bytes;
  for (let at = 0; at < length;) {
    const name = at + HEAD_BYTES;
    const start = name > length ? name : name + batch.readUInt32LE(at + 1);
    const end = name > length ? name : start + batch.readUInt32LE(at + 5);
    if (end > length) throw new Error('this is no batch of messages');
    yield [batch[at] === 1, batch.toString('latin1', name, start), batch.subarray(start, end)];
    at = end;
  }
}
