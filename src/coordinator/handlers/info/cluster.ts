/** INFO cluster. */

import type { ClientParts } from '../../../acceptor/clients/parts.js';
import type { Environment } from '../../../acceptor/environment.js';
import { isDiskless } from '../../../config/index.js';
import { binsOf, liveGroups, staysOneGroup } from '../../partition/protocol/map.js';
import type { ClusterParts } from '../../topology/parts.js';
import { toleratedFailures } from '../../topology/tolerance.js';
import type { Fields, Section } from './section.js';

function groupFields({ groups: { map, state, guests }, config }: ClusterParts & Environment): Fields {
  if (map === undefined || state === undefined) return {};
  const lines = guests
    .list()
    .map(({ group, role, usedBytes }, i) => [
      `cluster_guest${i}`,
      `group=${group},role=${role},used_memory=${usedBytes}`,
    ]);
  return {
    cluster_groups: liveGroups(map).length,
    cluster_replicas: staysOneGroup(map) ? 'all' : map.replicas,
    cluster_group: state.id,
    cluster_group_bins: binsOf(map, state.id).length,
    cluster_group_maxmemory: config.memoryLimit,
    cluster_redirect: config.current.clusterRedirect,
    cluster_guests: lines.length,
    ...Object.fromEntries(lines),
  };
}

function storageFields({ groups, config }: ClusterParts & Environment): Fields {
  if (!isDiskless(config.current)) return {};
  return { cluster_storage: config.current.clusterStorage, cluster_forgotten: groups.standing.forgotten };
}

type Parts = ClusterParts & ClientParts & Environment;

function plainClientFields({ routing: { crossSlot }, misses, config }: Parts): Fields {
  return {
    cluster_cross_slot: config.current.clusterCrossSlot,
    cluster_cross_slot_splits: crossSlot.splitUnits,
    cluster_cross_slot_refusals: crossSlot.refusals,
    cluster_miss_when_down: config.current.clusterMissWhenDown ? 'yes' : 'no',
    cluster_down_misses: misses.count,
  };
}

export const CLUSTER: Section<Parts> = {
  names: ['cluster'],
  title: 'Cluster',
  isDefault: true,
  fields: (parts) => ({
    cluster_enabled: parts.cluster.isShown ? 1 : 0,
    ...(parts.cluster.isEnabled && { cluster_tolerated_failures: toleratedFailures(parts) }),
    ...storageFields(parts),
    ...groupFields(parts),
    ...(parts.cluster.isEnabled && plainClientFields(parts)),
  }),
};
