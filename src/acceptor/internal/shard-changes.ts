/** Changes of several keys that shards make without the acceptor: how it learns that none is half made (long-changes.ts). */
import { setTimeout as after, setImmediate as nextTurn } from 'node:timers/promises';
import { commandId } from '../../commands/table.js';
import type { Gate } from '../scheduling/gate.js';
import type { ShardChanges } from '../scheduling/long-changes.js';
import type { InternalRequests } from './internal-requests.js';

const HALF_MADE = commandId('_half-made');
const YES = ':1\r\n';
/** Milliseconds between two questions: what is waited for is made in slices. */
const PAUSE_MS = 1;

export interface ShardChangesParts {
  readonly gate: Gate;
  readonly internal: InternalRequests;
  readonly ports: readonly { readonly shard: number }[];
}

export function shardChanges({ gate, internal, ports }: ShardChangesParts): ShardChanges {
  const areHalfMade = async () => {
    const replies = await Promise.all(ports.map(({ shard }) => internal.call(shard, HALF_MADE, [])));
    return replies.some(({ payload }) => payload.toString('latin1') === YES);
  };
  return {
    divert: (on) => gate.set({ divertsSplit: on }),
    async made() {
      // What has been framed before is with the shards then.
      await nextTurn();
      while (await areHalfMade()) await after(PAUSE_MS);
    },
  };
}
