/**
 * The state machine of a group: every replica applies the same changes in log order. The changes are stored format.
 *
 * Two groups never own a bin at once. The source stops serving at `seal`, before the target may `accept`. It serves
 * again only after the target's log has refused the move for good, or the target has retired.
 */
import {
  binsOf,
  type Claim,
  type ClusterMap,
  findGroup,
  firstMap,
  type Group,
  type GroupId,
  type GroupNode,
  mergeMaps,
  newGroup,
  withGroup,
} from './map.js';
import type { GroupState, MoveId, MovePhase } from './state.js';

export type Change =
  /** Makes this group the first of a partitioned cluster, or an empty group of an existing one. */
  | { readonly type: 'found'; readonly id: GroupId; readonly cluster: string; readonly replicas: number }
  | { readonly type: 'enter'; readonly id: GroupId; readonly map: ClusterMap }
  | { readonly type: 'learn'; readonly map: ClusterMap }
  | { readonly type: 'describe'; readonly nodes: readonly GroupNode[]; readonly leader: string }
  | { readonly type: 'drain'; readonly node: string; readonly isDraining: boolean }
  | { readonly type: 'retire' }
  /** An operator has declared a group lost. This one takes its bins, without their keys. */
  | { readonly type: 'adopt'; readonly lost: GroupId }
  /** Without disks (roster/inheritance.ts): ends all moves from and to lost groups; takes their bins, without the keys. */
  | { readonly type: 'fence'; readonly lost: readonly GroupId[] }
  | {
      readonly type: 'inherit';
      readonly lost: readonly GroupId[];
      readonly bins: readonly number[];
      readonly epoch: number;
    }
  /** The source's steps. `finish` has the target's map from after its decision. */
  | { readonly type: 'export'; readonly number: number; readonly to: GroupId; readonly bins: readonly number[] }
  | { readonly type: 'close' | 'seal' | 'cancel'; readonly number: number }
  | { readonly type: 'finish'; readonly number: number; readonly map: ClusterMap }
  /** The target's steps. */
  | ({ readonly type: 'import'; readonly bins: readonly number[]; readonly epoch: number } & MoveId)
  | ({ readonly type: 'accept' | 'refuse' } & MoveId);

/** A move raises an epoch by more than an adoption, so a lost group's last move counts even if it is heard of late. */
const MOVE_STEP = 2;
const ADOPTION_STEP = 1;

/** In `decided`, this refuses all moves of a group. */
const FENCED = Number.MAX_SAFE_INTEGER;

export const CANCELLED = 'the move was cancelled';

/** Returns the next state, or why the change has no effect. */
export function applyChange(state: GroupState | undefined, change: Change): GroupState | string {
  if (change.type === 'found' || change.type === 'enter') {
    if (state !== undefined) return 'this group is already part of a partitioned cluster';
    const { id } = change;
    const map = change.type === 'found' ? firstMap(change.cluster, change.replicas, id) : withNewGroup(change.map, id);
    return { id, map, exports: 0, imports: 0, decided: {} };
  }
  if (state === undefined) return 'this cluster is not partitioned';
  switch (change.type) {
    case 'learn':
      return learn(state, change.map);
    case 'describe':
      return redescribe(state, describe(ownGroup(state), change.nodes, change.leader));
    case 'drain':
      return drain(state, change.node, change.isDraining);
    case 'retire':
      return retire(state);
    case 'adopt':
      return adopt(state, change.lost);
    case 'fence':
      return change.lost.reduce(fence, state);
    case 'inherit':
      return inherit(state, change);
    case 'export':
      return beginExport(state, change.number, change.to, change.bins);
    case 'close':
      return advance(state, change.number, 'copying', 'closing');
    case 'seal':
      return advance(state, change.number, 'closing', 'sealed');
    case 'cancel':
      if (state.outgoing?.number !== change.number) return state;
      return state.outgoing.phase === 'sealed' ? 'only the target can end this move' : endExport(state);
    case 'finish':
      return learn(state.outgoing?.number === change.number ? endExport(state) : state, change.map);
    case 'import':
      return beginImport(state, change);
    default:
      return decide(state, change, change.type === 'accept' && !ownGroup(state).isRetired);
  }
}

export function ownGroup({ map, id }: GroupState): Group {
  return findGroup(map, id) as Group;
}

function withNewGroup(map: ClusterMap, id: GroupId): ClusterMap {
  const { generation } = map;
  return withGroup(map, { ...newGroup(id), ...(generation !== undefined && { generation }) });
}

/** The group's map once it has learned of `heard`. No group is dropped during a move: only its target may end that. */
export function mapAfter({ id, map, outgoing }: GroupState, heard: ClusterMap): ClusterMap {
  return mergeMaps(map, outgoing === undefined ? heard : { ...heard, generation: undefined }, id);
}

/** Also ends a move whose outcome the map shows. */
function learn(state: GroupState, heard: ClusterMap): GroupState {
  const map = mapAfter(state, heard);
  const { outgoing } = state;
  const isOver =
    outgoing !== undefined &&
    (findGroup(map, outgoing.to)?.isRetired === true ||
      outgoing.bins.some((bin) => (map.claims[bin] as Claim).owner !== state.id));
  return { ...(isOver ? endExport(state) : state), map };
}

function redescribe(state: GroupState, parts: Partial<Group>): GroupState {
  const group = ownGroup(state);
  return { ...state, map: withGroup(state.map, { ...group, ...parts, version: group.version + 1 }) };
}

function describe({ draining }: Group, nodes: readonly GroupNode[], leader: string): Partial<Group> {
  return { nodes, leader, draining: draining.filter((name) => nodes.some((node) => node.name === name)) };
}

function drain(state: GroupState, node: string, isDraining: boolean): GroupState | string {
  const { nodes, draining } = ownGroup(state);
  if (!nodes.some(({ name }) => name === node)) return `group ${state.id} has no node ${node}`;
  if (draining.includes(node) === isDraining) return state;
  return redescribe(state, { draining: isDraining ? [...draining, node] : draining.filter((name) => name !== node) });
}

function retire(state: GroupState): GroupState | string {
  if (binsOf(state.map, state.id).length !== 0) return `group ${state.id} still owns bins`;
  if (state.incoming !== undefined) return `group ${state.id} is receiving bins`;
  return redescribe(state, { isRetired: true });
}

function adopt(state: GroupState, lost: GroupId): GroupState | string {
  const group = findGroup(state.map, lost);
  if (group === undefined || lost === state.id) return `there is no other group ${lost}`;
  const refusal = whyNoRoom(state);
  if (refusal !== undefined) return refusal;
  const claims = state.map.claims.map((claim) =>
    claim.owner === lost ? { owner: state.id, epoch: claim.epoch + ADOPTION_STEP } : claim,
  );
  return learn(state, withGroup({ ...state.map, claims }, { ...group, isRetired: true }));
}

/** A sealed move may have been accepted, and its keys changed since. So its bins count as the lost group's. */
function fence(before: GroupState, lost: GroupId): GroupState {
  const state = decide(before, { from: lost, number: FENCED }, false);
  const { outgoing, map } = state;
  if (outgoing?.to !== lost) return state;
  const { phase, bins, epoch } = outgoing;
  const claims = map.claims.map((claim, bin) =>
    phase === 'sealed' && bins.includes(bin) ? { owner: lost, epoch } : claim,
  );
  return { ...endExport(state), map: { ...map, claims } };
}

function inherit(state: GroupState, { lost, bins, epoch }: Extract<Change, { type: 'inherit' }>): GroupState | string {
  if (ownGroup(state).isRetired) return `group ${state.id} has retired`;
  const claims = state.map.claims.map((claim, bin) =>
    bins.includes(bin) && lost.includes(claim.owner)
      ? { owner: state.id, epoch: Math.max(epoch, claim.epoch + 1) }
      : claim,
  );
  const groups = state.map.groups.map((group) => (lost.includes(group.id) ? { ...group, isRetired: true } : group));
  return { ...state, map: { ...state.map, claims, groups } };
}

function whyNoRoom(state: GroupState): string | undefined {
  if (ownGroup(state).isRetired) return `group ${state.id} has retired`;
  return state.incoming === undefined ? undefined : `group ${state.id} is already receiving bins`;
}

function beginExport(state: GroupState, number: number, to: GroupId, bins: readonly number[]): GroupState | string {
  if (state.outgoing !== undefined || number !== state.exports + 1) return `group ${state.id} is already moving bins`;
  if (to === state.id || findGroup(state.map, to)?.isRetired !== false || state.decided[to] === FENCED)
    return `there is no other group ${to}`;
  const claims = bins.map((bin) => state.map.claims[bin]);
  if (claims.length === 0 || claims.some((claim) => claim?.owner !== state.id))
    return `group ${state.id} does not own all of these bins`;
  const epoch = Math.max(...claims.map((claim) => (claim as Claim).epoch)) + MOVE_STEP;
  return { ...state, exports: number, outgoing: { number, to, bins, epoch, phase: 'copying' } };
}

function advance(state: GroupState, number: number, from: MovePhase, phase: MovePhase): GroupState | string {
  const { outgoing } = state;
  if (outgoing?.number !== number || outgoing.phase !== from) return CANCELLED;
  return { ...state, outgoing: { ...outgoing, phase } };
}

function endExport(state: GroupState): GroupState {
  return { ...state, outgoing: undefined };
}

function beginImport(state: GroupState, change: Extract<Change, { type: 'import' }>): GroupState | string {
  const { from, number, bins, epoch } = change;
  if (number <= (state.decided[from] ?? 0)) return 'the move was refused';
  // A source's next move implies that its last one has ended.
  const isSuperseded = state.incoming?.from === from && state.incoming.number < number;
  const ready = isSuperseded ? decide(state, state.incoming as MoveId, false) : state;
  const refusal = whyNoRoom(ready);
  if (refusal !== undefined) return refusal;
  const claims = bins.map((bin) => state.map.claims[bin] as Claim);
  if (claims.some((claim) => claim.owner === state.id || claim.epoch >= epoch))
    return `group ${state.id} has other claims to these bins`;
  const token = state.imports + 1;
  return { ...ready, imports: token, incoming: { from, number, bins, epoch, token } };
}

/** The first decision on a move is final. A move that is not being imported can only be refused. */
function decide(state: GroupState, { from, number }: MoveId, accepts: boolean): GroupState {
  if (number <= (state.decided[from] ?? 0)) return state;
  const { id, map, incoming } = state;
  const decided = { ...state.decided, [from]: number };
  if (incoming?.from !== from || incoming.number > number) return { ...state, decided };
  const taken = accepts && incoming.number === number ? incoming.bins : [];
  const claims = map.claims.map((claim, bin) => (taken.includes(bin) ? { owner: id, epoch: incoming.epoch } : claim));
  return { ...state, decided, incoming: undefined, map: { ...map, claims } };
}
