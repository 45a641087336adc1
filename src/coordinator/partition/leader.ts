/** A group leader's duties besides moves: keeping the group's log up to date with the map, and reporting its load. */

import type { Environment } from '../../acceptor/environment.js';
import { memoLast } from '../../base/memo.js';
import type { ConsensusStatus } from '../../rings/messages/consensus.js';
import type { BinSizes } from './bin-data.js';
import { MemberWatch } from './member-watch.js';
import { type Change, mapAfter, ownGroup } from './protocol/changes.js';
import { binsOf, type ClusterMap, type GroupNode, newsOf } from './protocol/map.js';
import type { Mover } from './protocol/mover.js';
import type { BinLoad, DatabaseCount, GroupReport } from './protocol/report.js';
import type { GroupState } from './protocol/state.js';
import type { GroupReplica, ReplicaParts } from './replica.js';

/** The time constant of the smoothed request rates. */
const SMOOTHING_MS = 5000;

/** Turns a node's counters into the load of each bin. */
class LoadMeter {
  #sizes: BinSizes = { keys: [], bytes: [], diskBytes: [], requests: [] };
  #rates: readonly number[] = [];
  #at: number | undefined;

  note(sizes: BinSizes, at: number): void {
    const ms = at - (this.#at ?? at);
    const weight = 1 - Math.exp(-ms / SMOOTHING_MS);
    this.#rates = sizes.requests.map((requests, bin) => {
      const rate = ms > 0 ? (1000 * Math.max(0, requests - (this.#sizes.requests[bin] ?? 0))) / ms : 0;
      const before = this.#rates[bin] ?? 0;
      return before + weight * (rate - before);
    });
    this.#sizes = sizes;
    this.#at = at;
  }

  /** The loads of a group's bins, or none before the first measurement. Every view of the cluster asks for them. */
  loadsOf(state: GroupState): readonly BinLoad[] {
    return this.#at === undefined ? [] : this.#loadsOf(state, this.#rates);
  }

  readonly #loadsOf = memoLast(({ map, id }: GroupState, _rates: readonly number[]) =>
    binsOf(map, id).map((bin) => this.loadOf(bin)),
  );

  loadOf(bin: number): BinLoad {
    const { keys, bytes, diskBytes } = this.#sizes;
    const load = { bin, keys: keys[bin] ?? 0, bytes: bytes[bin] ?? 0, requests: Math.round(this.#rates[bin] ?? 0) };
    return diskBytes[bin] ? { ...load, diskBytes: diskBytes[bin] } : load;
  }
}

export class Leader {
  readonly meter = new LoadMeter();
  readonly members = new MemberWatch();
  readonly #parts: Environment & ReplicaParts;
  readonly #replica: GroupReplica;
  readonly #mapAfter = memoLast(mapAfter);
  #databases: readonly DatabaseCount[] = [];
  #isProposing = false;

  constructor(parts: Environment & ReplicaParts, replica: GroupReplica) {
    this.#parts = parts;
    this.#replica = replica;
  }

  async measure(): Promise<void> {
    const { data, elapsed } = this.#parts;
    this.meter.note(await data.sizes(), elapsed());
    this.#databases = data.databases();
  }

  review(state: GroupState, status: ConsensusStatus): void {
    const change = this.#isProposing ? undefined : this.#nextChange(state, status);
    if (change === undefined) return;
    this.#isProposing = true;
    void Promise.allSettled([this.#replica.propose(change)]).then(() => {
      this.#isProposing = false;
    });
  }

  #nextChange(state: GroupState, { id: leader, peers }: ConsensusStatus): Change | undefined {
    const known = ownGroup(state);
    const nodes = peers.map(({ id: name, peerAddress, clientAddress, isVoter }): GroupNode => {
      // A member that this leader has never met keeps its last address.
      const last = known.nodes.find((node) => node.name === name)?.address;
      const isKnown = clientAddress.port !== 0 || clientAddress.tlsPort !== 0;
      return { name, peerAddress, address: isKnown ? clientAddress : (last ?? clientAddress), isVoter };
    });
    if (leader !== known.leader || JSON.stringify(nodes) !== JSON.stringify(known.nodes))
      return { type: 'describe', nodes, leader };
    const map = this.#replica.map as ClusterMap;
    return this.#mapAfter(state, map) === state.map ? undefined : { type: 'learn', map: newsOf(map, state.map) };
  }

  report(state: GroupState, status: ConsensusStatus, mover: Mover): GroupReport {
    const { config, elapsed, data } = this.#parts;
    return {
      group: state.id,
      leader: status.id,
      exports: state.exports,
      isExporting: state.outgoing !== undefined,
      isImporting: state.incoming !== undefined,
      maxBytes: config.current.maxmemory,
      fill: Number((data.liveBytes() / config.memoryBudget).toFixed(2)),
      evicts: data.evicts(),
      knowsGuests: true,
      level: status.level,
      commit: status.commitIndex,
      bins: this.meter.loadsOf(state),
      databases: this.#databases,
      nodes: this.members.reports(status, elapsed()),
      moves: mover.reports.filter(({ from }) => from === state.id),
    };
  }
}
