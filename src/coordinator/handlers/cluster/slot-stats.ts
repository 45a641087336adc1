/** CLUSTER SLOT-STATS, for the slots of this node's group. Only keys are counted by slot. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Answer, CommandContext, Handlers } from '../../../acceptor/clients/handler.js';
import type { RequestParts } from '../../../acceptor/internal/parts.js';
import type { SchedulingParts } from '../../../acceptor/scheduling/parts.js';
import { BIN_SLOTS, SLOTS } from '../../../engine/layout/placement.js';
import { Failure, type Value } from '../../../rings/messages/value.js';
import { integerOf, limitOptions, SYNTAX_ERROR, wrongArguments } from '../../request/arguments.js';
import { arrayOf } from '../../request/long-reply.js';
import type { ClusterParts } from '../../topology/parts.js';
import { waiting } from '../partition/everywhere/helpers.js';
import { inCluster, shardsFor, slotRangeOf } from './helpers.js';
import { keysInSlot } from './slots.js';

type Parts = RequestParts & SchedulingParts & ClusterParts;
type Context = CommandContext<Parts>;
type Count = readonly [slot: number, keys: number];

const DEFAULT_LIMIT = 16;
const BAD_LIMIT = new Failure(`ERR Limit has to lie in between 1 and ${SLOTS} (maximum number of slots).`);

async function countsOf(context: Context, first: number, last: number): Promise<Count[]> {
  const own = shardsFor(context).find(({ nodes }) => nodes.some(({ isSelf }) => isSelf));
  const counts: Count[] = [];
  for (const [low, high] of own?.slots ?? []) {
    const end = Math.min(high, last) + 1;
    for (let from = Math.max(low, first); from < end; from += BIN_SLOTS) {
      const slots = Array.from({ length: Math.min(BIN_SLOTS, end - from) }, (_, i) => from + i);
      const count = async (slot: number): Promise<Count> => [slot, await keysInSlot(context.server, slot)];
      counts.push(...(await Promise.all(slots.map(count))));
      // An idle shard answers within the turn, so other clients would not get one.
      await nextTurn();
    }
  }
  return counts;
}

async function ordered(context: Context, [metric, ...options]: readonly string[]): Promise<Count[]> {
  if (metric !== 'key-count') throw new Failure('ERR Unrecognized sort metric for ORDERBY: only KEY-COUNT is measured');
  let limit = DEFAULT_LIMIT;
  let sign = -1;
  for (let i = 0; i < options.length; i++) {
    if (options[i] === 'limit' && i + 1 < options.length) limit = integerOf(options[++i], BAD_LIMIT, 1);
    else if (options[i] === 'asc' || options[i] === 'desc') sign = options[i] === 'asc' ? 1 : -1;
    else throw SYNTAX_ERROR;
  }
  if (limit > SLOTS) throw BAD_LIMIT;
  // The sort is stable, so equal counts stay in the order of their slots.
  return (await countsOf(context, 0, SLOTS - 1)).sort(([, a], [, b]) => sign * (a - b)).slice(0, limit);
}

async function slotStats(context: Context): Promise<Answer> {
  limitOptions(context.args);
  const [filter, ...rest] = context.words.map((word) => word.toLowerCase());
  const isRange = filter === 'slotsrange' && rest.length === 2;
  if (!isRange && filter !== 'orderby') return wrongArguments(context);
  const counting = isRange ? countsOf(context, ...slotRangeOf(rest[0], rest[1])) : ordered(context, rest);
  const entryOf = ([slot, keys]: Count): Value => [slot, new Map([['key-count', keys]])];
  return context.server.slices.run(arrayOf(context, await waiting(context, counting), entryOf), context);
}

export const CLUSTER_STATS_HANDLERS: Handlers<Parts> = inCluster({ 'cluster|slot-stats': slotStats });
