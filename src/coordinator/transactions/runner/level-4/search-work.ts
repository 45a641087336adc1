/**
 * Charges a logged script for commands that read a whole value but have a short reply. Otherwise an endless loop of
 * them could stop the cluster for hours before it reaches the step limit. The charges follow from the data alone.
 */

import { eachKey } from '../../../../config/commands/find-keys.js';
import type { Command } from '../../../../config/commands/table.js';
import { step } from '../../../lua/index.js';
import type { Reply } from '../../session/contract.js';
import type { Session } from '../../session/session.js';
import { copyReply, numberOf } from '../ordered/replies.js';
import { countOf } from './stored-bytes.js';

/** Ordinary scripts stay below this many searches, and never measure a value. */
const FREE_SEARCHES = 16;
/** The number of keys differs between replicas. So the nth sweep of the keys costs n times this: about 1000 may run. */
const SWEEP_STEPS = 400;

/** Returns the steps of one call. `sizes` measures its source keys, in elements or bytes. */
type Cost = (sizes: () => number[], args: readonly string[], result: number) => number;

const sum: Cost = (sizes) => sizes().reduce((a, b) => a + b, 0);
const smallest: Cost = (sizes) => sizes().sort((a, b) => a - b)[0] ?? 0;
const first: Cost = (sizes) => sizes()[0] ?? 0;
const bytes: Cost = (...call) => sum(...call) / 64;

const COSTS: ReadonlyMap<string, Cost> = new Map(
  Object.entries<Cost>({
    'sort sort_ro sunion sunionstore sunioncard zunion zunionstore': sum,
    'sinter sinterstore sintercard zinter zinterstore zintercard': smallest,
    'sdiff sdiffstore sdiffcard zdiff zdiffstore': first,
    'bitop digest pfcount pfmerge': bytes,
    'bitcount bitpos': (sizes, args, result) => (args.length > 2 ? 0 : bytes(sizes, args, result)),
    lcs: (sizes) => sizes().reduce((a, b) => a * b, 1) / 8,
    // A search that succeeds may have stopped early.
    'lrem linsert': (sizes, args, result) => (result > 0 && args[1] !== '0' ? 0 : first(sizes, args, result)),
    lpos: (sizes, args, result) => (result >= 0 && args.length === 2 ? 0 : first(sizes, args, result)),
  }).flatMap(([names, cost]) => names.split(' ').map((name) => [name, cost] as const)),
);

/** Whether `charge` may count it. */
export function isSearch({ name }: Command): boolean {
  return COSTS.has(name) || name === 'keys' || name === 'scan';
}

export class SearchWork {
  #searches = 0;
  #sweeps = 0;

  /** Call after each search. Returns its reply, which may have been copied. */
  charge(session: Session, command: Command, words: readonly (string | number)[], reply: Reply): Reply {
    const { name } = command;
    if (name === 'keys' || (name === 'scan' && Number(words[1]) === 0)) step(SWEEP_STEPS * this.#sweeps++);
    const cost = COSTS.get(name);
    if (cost === undefined || ++this.#searches <= FREE_SEARCHES) return reply;
    const kept = copyReply(reply);
    const args = words.slice(1).map(String);
    const keys = [...eachKey(command, args)].slice(name.endsWith('store') ? 1 : 0);
    const sizes = (): number[] => keys.map(({ key }) => countOf(session, key));
    step(cost(sizes, args, numberOf(reply)));
    return kept;
  }
}
