/** Eviction loses keys without an error reply, so the tools compare a server's counts before and after a copy. */
import type { Dialer } from '../shared/dialer.js';
import type { Address } from './address.js';
import { findGroups, useMember } from './backup/groups.js';

type Side = 'source' | 'destination';
/** Rejects if keys have been evicted since the watch began. */
export type EvictionCheck = () => Promise<void>;

export interface EvictionOptions {
  readonly dialer: Dialer;
  /** `--skip-evicted`. Undefined for a command without that flag. */
  readonly skipsEvicted?: boolean;
}

const LOSSES: Readonly<Record<Side, string>> = {
  source: 'the source has evicted keys during the copy',
  destination: 'the destination has evicted keys: raise its maxmemory',
};

export async function watchEvictions(
  side: Side,
  address: Address,
  { dialer, skipsEvicted }: EvictionOptions,
): Promise<EvictionCheck> {
  if (skipsEvicted) return async () => {};
  const advice = skipsEvicted === undefined ? '' : '; --skip-evicted accepts evictions';
  const count = (): Promise<Map<string, number>> =>
    countEvicted(address, dialer).catch((cause: Error) => {
      throw new Error(`the evictions of the ${side} cannot be counted: ${cause.message}${advice}`, { cause });
    });
  const before = await count();
  return async () => {
    for (const [member, evicted] of await count()) {
      if (evicted > (before.get(member) ?? 0)) throw new Error(`${LOSSES[side]}${advice}`);
    }
  };
}

/** Resolves to the count of each member that answers. A group's members evict the same keys, so one of them suffices. */
async function countEvicted(address: Address, dialer: Dialer): Promise<Map<string, number>> {
  const counts = new Map<string, number>();
  for (const group of await findGroups(address, dialer)) {
    const members = group.nodes.map((node) =>
      useMember(group, node, dialer, async (link) => {
        counts.set(`${link.name} ${group.id}`, Number((await link.info('stats')).get('evicted_keys')));
      }),
    );
    const outcomes = await Promise.allSettled(members);
    if (outcomes.every(({ status }) => status === 'rejected')) await members[0];
  }
  return counts;
}
