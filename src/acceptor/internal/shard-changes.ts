/** Polls the shards until no multi-key change is partly applied, for scheduling/long-changes.ts. */
import { setTimeout as after, setImmediate as nextTurn } from 'node:timers/promises';
import { commandId } from '../../config/commands/table.js';
import type { Gate } from '../scheduling/gate.js';
import type { ShardChanges } from '../scheduling/long-changes.js';
import type { InternalRequests } from './internal-requests.js';

const HALF_MADE = commandId('_half-made');
const YES = ':1\r\n';
/** Polling interval. The changes run in slices, so they take a while. */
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
      // After one turn, all requests framed so far have been dispatched.
      await nextTurn();
      while (await areHalfMade()) await after(PAUSE_MS);
    },
  };
}
