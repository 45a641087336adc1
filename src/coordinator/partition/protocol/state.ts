/** A group's replicated partitioning state. Only changes in the group's log alter it (changes.ts). */
import {
  BIN_ABSENT,
  BIN_IMPORTING,
  BIN_OWNED,
  BIN_SEALED,
  ROUTE_ELSEWHERE,
  ROUTE_HERE,
  ROUTE_WAIT,
} from '../../../engine/layout/bins.js';
import { isGuest } from '../../../rings/messages/guest-address.js';
import {
  binsOf,
  type Claim,
  type ClusterMap,
  findGroup,
  type Group,
  type GroupId,
  liveGroups,
  residentsOf,
  soleOwnerOf,
} from './map.js';

/** A move is named by its source and a number that the source counts up. */
export interface MoveId {
  readonly from: GroupId;
  readonly number: number;
}

/**
 * - copying: clients are served.
 * - closing: nodes hold new requests for the bins, and finish earlier ones.
 * - sealed: the engine refuses the bins. Only the target's decision ends the move now.
 */
export type MovePhase = 'copying' | 'closing' | 'sealed';

export interface Outgoing {
  readonly number: number;
  readonly to: GroupId;
  readonly bins: readonly number[];
  /** The claims' epochs once the target owns the bins. */
  readonly epoch: number;
  readonly phase: MovePhase;
}

export interface Incoming extends MoveId {
  readonly bins: readonly number[];
  readonly epoch: number;
  /** Differs for each import of this group. The engine refuses keys that come with another one. */
  readonly token: number;
}

export interface GroupState {
  readonly id: GroupId;
  /** Exact about the bins of this group. The rest is what the group has heard. */
  readonly map: ClusterMap;
  /** The numbers of moves begun, as source and as target. */
  readonly exports: number;
  readonly imports: number;
  readonly outgoing?: Outgoing | undefined;
  readonly incoming?: Incoming | undefined;
  /** By source, the number of the last move that this group has accepted or refused. */
  readonly decided: Readonly<Record<GroupId, number>>;
}

/** BIN_... by bin. */
export function binStates({ id, map, outgoing, incoming }: GroupState): Uint8Array {
  const states = Uint8Array.from(map.claims, ({ owner }) => (owner === id ? BIN_OWNED : BIN_ABSENT));
  if (outgoing?.phase === 'sealed') for (const bin of outgoing.bins) states[bin] = BIN_SEALED;
  for (const bin of incoming?.bins ?? []) states[bin] = BIN_IMPORTING;
  return states;
}

/** Whether the group has every key, and gives none away. Commands may then mix keys as without partitioning. */
export function hasAllBins({ id, map, outgoing }: GroupState): boolean {
  return outgoing === undefined && soleOwnerOf(map) === id;
}

/** The bins that `map` gives to the group by entries that `state` lacks. Only the group's own log makes such claims. */
export function unappliedBins({ id, map: applied }: GroupState, map: ClusterMap): number[] {
  if (findGroup(map, id)?.isRetired === true) return [];
  return binsOf(map, id).filter((bin) => (map.claims[bin] as Claim).epoch > (applied.claims[bin] as Claim).epoch);
}

/**
 * Whether a follower has left its group, or may be about to. It then forwards the requests for that group too, so that
 * none depends on its log when that ends. `isAutomatic`: residents are released (plan/seats.ts).
 */
export function isDeparting({ id }: GroupState, map: ClusterMap, name: string, isAutomatic: boolean): boolean {
  const group = findGroup(map, id) as Group;
  if (group.leader === '' || group.leader === name) return false;
  const own = group.nodes.find((node) => node.name === name);
  if (own === undefined) return true;
  // Not every transaction can be forwarded, and a cluster of one group must take them all.
  if (liveGroups(map).length === 1) return false;
  if (group.draining.includes(name)) return true;
  const isCrowded = residentsOf(group).length > 1 && liveGroups(map).flatMap(residentsOf).length > map.replicas;
  return isAutomatic && isCrowded && !isGuest(own) && (group.nodes.length > map.replicas || group.nodes.some(isGuest));
}

/** ROUTE_... by bin, on a node that has applied `state` and has heard of `map`, which includes the state's. */
export function binRoutes(state: GroupState, map: ClusterMap): Uint8Array {
  const closed = state.outgoing === undefined || state.outgoing.phase === 'copying' ? [] : state.outgoing.bins;
  return Uint8Array.from(map.claims, ({ owner, epoch }, bin) => {
    if (owner !== state.id) return ROUTE_ELSEWHERE;
    const isApplied = (state.map.claims[bin] as Claim).epoch === epoch;
    return isApplied && !closed.includes(bin) ? ROUTE_HERE : ROUTE_WAIT;
  });
}
