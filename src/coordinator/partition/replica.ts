/** This node's copy of its group's state, and the newest map that it has heard of. */

import type { Answer } from '../../acceptor/clients/handler.js';
import type { Environment } from '../../acceptor/environment.js';
import type { Replication } from '../../acceptor/replication/replication.js';
import type { SchedulingParts } from '../../acceptor/scheduling/parts.js';
import { COMMANDS, type Command } from '../../config/commands/table.js';
import { ROUTE_ELSEWHERE } from '../../engine/layout/bins.js';
import { Failure, OK } from '../../rings/messages/value.js';
import type { BinData } from './bin-data.js';
import { applyChange, type Change } from './protocol/changes.js';
import { checkInvariants, checkOwners } from './protocol/invariants.js';
import { type ClusterMap, mergeMaps } from './protocol/map.js';
import type { GroupLog } from './protocol/ports.js';
import { binRoutes, binStates, type GroupState, hasAllBins, isDeparting } from './protocol/state.js';

/** The aux field of the log's snapshots that has the state. */
const STATE_FIELD = 'ringshard-group';
const GROUP_CHANGE = COMMANDS.find(({ name }) => name === '_group') as Command;

export interface ReplicaParts extends Pick<SchedulingParts, 'gate'>, Pick<Environment, 'config'> {
  readonly replication: () => Replication | undefined;
  readonly data: BinData;
}

/** `change` is undefined for a map that was heard of, and for a loaded snapshot. */
type Listener = (change: Change | undefined) => void;

export class GroupReplica implements GroupLog {
  readonly #parts: ReplicaParts;
  readonly #listeners = new Set<Listener>();
  /** What the shards were last given. */
  #shardStates = '';
  /** Undefined unless the cluster is partitioned, like `map` and `routes`. */
  state: GroupState | undefined;
  map: ClusterMap | undefined;
  /** ROUTE_... by bin. */
  routes: Uint8Array | undefined;
  /** This node treats its own group like any other, because it is leaving it. */
  isDeparting = false;

  constructor(parts: ReplicaParts) {
    this.#parts = parts;
  }

  /** Calls `listener` after each change of the state or the map. Returns a function that ends this. */
  onChange(listener: Listener): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  async propose(change: Change): Promise<void> {
    const log = this.#parts.replication();
    if (log === undefined) throw new Error('this server keeps no log');
    const answer = await log.run(GROUP_CHANGE, [Buffer.from(JSON.stringify(change))], { database: 0, protocol: 2 });
    if (answer instanceof Failure) throw new Error(answer.text.replace(/^ERR /, ''));
  }

  applyLogged(json: string): Promise<Answer> {
    return this.apply(JSON.parse(json));
  }

  /** Applies a committed change. Call it only while the log waits; it must have the same result on all replicas. */
  async apply(change: Change): Promise<Answer> {
    const next = applyChange(this.state, change);
    if (typeof next === 'string') return new Failure(`ERR ${next}`);
    checkInvariants(this.state, next, change);
    await this.#adopt(next, change);
    return OK;
  }

  /** Merges another node's map. */
  hear(heard: ClusterMap): void {
    if (this.map?.cluster !== heard.cluster) return;
    checkOwners(this.map, heard);
    const map = mergeMaps(this.map, heard, this.state?.id);
    if (map !== this.map) this.#publish(map, undefined);
  }

  /** The fields for a snapshot of the log. */
  save(): Record<string, string> {
    return this.state === undefined ? {} : { [STATE_FIELD]: JSON.stringify(this.state) };
  }

  load(fields: Readonly<Record<string, Uint8Array>>): Promise<void> {
    const field = fields[STATE_FIELD];
    return this.#adopt(field && JSON.parse(Buffer.from(field).toString()), undefined);
  }

  /** The shards come first, so that no request is routed to a bin that they still refuse. */
  async #adopt(state: GroupState | undefined, change: Change | undefined): Promise<void> {
    const states = state && binStates(state);
    const token = state?.incoming?.token ?? 0;
    const hasAll = state !== undefined && hasAllBins(state);
    const shardStates = states === undefined ? '' : `${states.join('')} ${token} ${hasAll}`;
    if (shardStates !== this.#shardStates) await this.#parts.data.setStates(states, token, hasAll);
    this.#shardStates = shardStates;
    if (state === this.state) return;
    this.state = state;
    const isSame = state !== undefined && this.map?.cluster === state.map.cluster;
    this.#publish(isSame ? mergeMaps(this.map as ClusterMap, state.map, state.id) : state?.map, change);
  }

  #publish(map: ClusterMap | undefined, change: Change | undefined): void {
    this.map = map;
    const { nodeId, clusterBalance } = this.#parts.config.current;
    this.isDeparting = map !== undefined && isDeparting(this.state as GroupState, map, nodeId, clusterBalance);
    this.routes = map && binRoutes(this.state as GroupState, map);
    if (this.isDeparting) this.routes?.fill(ROUTE_ELSEWHERE);
    for (const listener of this.#listeners) listener(change);
  }
}
