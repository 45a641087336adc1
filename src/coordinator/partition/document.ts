/** The status document of a partitioned cluster, as one node sees it. Used by GROUP STATUS, HTTP and the command line. */

import { majorityOf } from '../../base/majority.js';
import { BINS } from '../../engine/layout/bins.js';
import { hostPortText } from '../../rings/messages/client-address.js';
import { hostAddressOf, isGuest } from '../../rings/messages/guest-address.js';
import type { Gossip, Heard, Reach } from './gossip.js';
import { gatheringOf } from './plan/drain.js';
import { type FullDatabase, fullDatabasesOf } from './plan/full-databases.js';
import { isSeating } from './plan/seats.js';
import { nextStep } from './plan/steps.js';
import { nodeCount, upGroups, type View, zoneOf } from './plan/view.js';
import {
  binsOf,
  type ClusterMap,
  databaseOfBin,
  type Group,
  type GroupId,
  isDraining,
  liveGroups,
  memoryShareOf,
  slotRanges,
} from './protocol/map.js';
import type { MoveReport } from './protocol/report.js';

export interface GroupNodeDocument {
  readonly name: string;
  readonly clientAddress: string;
  /** Absent without TLS. */
  readonly tlsPort?: number;
  readonly peerAddress: string;
  /** The node's `availability-zone`; absent without one. */
  readonly zone?: string;
  readonly role: 'leader' | 'follower' | 'learner';
  /** The node is at home in another group. */
  readonly isGuest: boolean;
  readonly isConnected: boolean;
  /** The node answers, but stores no entries. */
  readonly isStalled: boolean;
  readonly isDraining: boolean;
  /** In log entries; null if it is not known. */
  readonly lag: number | null;
}

export interface GroupDocument {
  readonly id: GroupId;
  readonly isUp: boolean;
  readonly reach: Reach;
  /** Whether this node has a report with the sizes below. They are 0 otherwise. */
  readonly isMeasured: boolean;
  /** The group is the source or the target of a move that has not ended. */
  readonly isMoving: boolean;
  readonly nodes: readonly GroupNodeDocument[];
  readonly bins: readonly number[];
  /** Inclusive ranges of database 0. */
  readonly slots: readonly (readonly [first: number, last: number])[];
  /** The other databases that it has. */
  readonly databases: readonly number[];
  /** From the leader's last report. Each node of the group has all keys and bytes. */
  readonly keys: number;
  readonly bytes: number;
  /** The group's share of its leader's `maxmemory`. A group with all bins has the whole amount. */
  readonly maxBytes: number;
  readonly requestsPerSecond: number;
}

interface ZoneDocument {
  readonly name: string;
  /** The groups with bins that serve now, and would not without the nodes of this zone. */
  readonly stops: readonly GroupId[];
}

export interface GroupsDocument {
  readonly cluster: string;
  /** With `replicas all`, the nodes that are to stay, but at least those that survive a failure. */
  readonly replicas: number;
  /** `replicas all`. */
  readonly isOneGroup: boolean;
  /** The reporting node's group. */
  readonly group: GroupId;
  readonly groups: readonly GroupDocument[];
  /** By name. */
  readonly zones: readonly ZoneDocument[];
  readonly fullDatabases: readonly FullDatabase[];
  /** Groups are getting or exchanging nodes. */
  readonly isSeating: boolean;
  /** Bins are on their way to one group, because there are no more nodes than copies. */
  readonly isGathering: boolean;
  /** Why this node's picture may be an old one, or ''. */
  readonly doubt: string;
  /** Only without disks: whether this node has its lease. */
  readonly hasLease?: boolean;
  /** Running and recent moves, oldest first. */
  readonly moves: readonly MoveReport[];
}

export interface GroupsPicture {
  readonly map: ClusterMap;
  readonly own: GroupId;
  readonly gossip: Gossip;
  readonly view: View;
  readonly doubt: string;
  readonly isDiskless: boolean;
}

export function groupsDocument({ map, own, gossip, view, doubt, isDiskless }: GroupsPicture): GroupsDocument {
  const groups = liveGroups(map);
  const reachOf = (id: GroupId): Reach => {
    const reach = gossip.reachOf(id);
    return doubt === '' || reach === 'up' ? reach : 'unknown';
  };
  const documents = groups.map((group) =>
    groupDocument(map, view.seats, group, gossip.heardOf(group.id), reachOf(group.id), gossip.isUp(group.id)),
  );
  return {
    cluster: map.cluster,
    replicas: view.isOneGroup ? Math.max(view.replicas, nodeCount(view)) : view.replicas,
    isOneGroup: view.isOneGroup,
    group: own,
    groups: documents,
    zones: zoneDocuments(documents, isDiskless, map.replicas),
    fullDatabases: fullDatabasesOf(view),
    isSeating: isSeating(view) || upGroups(view).some((group) => nextStep(view, group) !== undefined),
    isGathering: gatheringOf(view) !== undefined,
    doubt,
    moves: groups.flatMap(({ id }) => gossip.heardOf(id).report?.moves ?? []).sort((a, b) => a.startMs - b.startMs),
  };
}

/** Without disks, no group serves unless most of all nodes run. A sole copy is meant to be forgotten, and stops nothing. */
function zoneDocuments(groups: readonly GroupDocument[], isDiskless: boolean, replicas: number): ZoneDocument[] {
  const residents = groups.flatMap(({ nodes }) => nodes.filter((node) => !node.isGuest));
  const names = [...new Set(residents.flatMap(({ zone }) => zone ?? []))].sort();
  const serving = groups.filter(({ isUp, bins }) => isUp && bins.length !== 0);
  return names.map((name) => {
    const keepsMajority = (nodes: readonly GroupNodeDocument[]): boolean =>
      nodes.filter(({ zone, isConnected }) => zone !== name && isConnected).length >= majorityOf(nodes.length);
    const stopsAll = isDiskless && !keepsMajority(residents);
    if (isDiskless && replicas === 1 && !stopsAll) return { name, stops: [] };
    const stopped = serving.filter(
      ({ nodes }) => stopsAll || !keepsMajority(nodes.filter(({ role }) => role !== 'learner')),
    );
    return { name, stops: stopped.map(({ id }) => id) };
  });
}

function groupDocument(
  map: ClusterMap,
  seats: number,
  group: Group,
  { report }: Heard,
  reach: Reach,
  isUp: boolean,
): GroupDocument {
  const bins = binsOf(map, group.id);
  const maxmemory = report?.maxBytes ?? 0;
  const sum = (field: 'keys' | 'bytes' | 'requests'): number =>
    (report?.bins ?? []).reduce((total, load) => total + (bins.includes(load.bin) ? load[field] : 0), 0);
  const nodes = group.nodes.map((node): GroupNodeDocument => {
    const { name, address, peerAddress, isVoter } = node;
    const zone = zoneOf(map, node);
    const seen = report?.nodes.find((one) => one.name === name);
    return {
      name,
      clientAddress: hostPortText({ host: address.host, port: address.port || address.tlsPort }),
      ...(address.tlsPort === 0 ? {} : { tlsPort: address.tlsPort }),
      peerAddress: hostAddressOf(peerAddress),
      ...(zone !== '' && { zone }),
      role: name === group.leader ? 'leader' : isVoter ? 'follower' : 'learner',
      isGuest: isGuest(node),
      isConnected: isUp && (seen?.silentMs ?? 0) === 0,
      isStalled: isUp && seen?.isStalled === true,
      isDraining: isDraining(map, group, node),
      lag: seen?.lag ?? null,
    };
  });
  return {
    id: group.id,
    isUp,
    reach,
    isMeasured: report !== undefined && (report.bins.length !== 0 || bins.length === 0),
    isMoving: report !== undefined && (report.isExporting || report.isImporting),
    nodes,
    bins,
    slots: slotRanges(bins),
    databases: bins.map(databaseOfBin).filter((database) => database !== 0),
    keys: sum('keys'),
    bytes: sum('bytes'),
    maxBytes: bins.length === BINS ? maxmemory : memoryShareOf(seats, group, maxmemory),
    requestsPerSecond: sum('requests'),
  };
}
