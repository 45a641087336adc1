/**
 * Compares a node's log with what the other groups know of it. A starting node serves nothing until it has asked them:
 * its group may have been forgotten meanwhile, or its directory may be an old copy.
 */
import { within } from '../../../base/system/within.js';
import type { ConsensusStatus } from '../../../rings/messages/consensus.js';
import type { ClusterMap } from '../protocol/map.js';
import { type GroupState, unappliedBins } from '../protocol/state.js';
import type { MembershipParts, OwnGroup } from './own-group.js';

/** A node must be able to start while the other groups are down. */
const SURVEY_MS = 2000;
const CATCHING_UP = 'this node is still loading its data, or waits for a leader';
const REMEDY = "restore a newer copy of 'dir', or go on with this one: ringshard cluster recover";

/**
 * - due: the node has not asked the others yet.
 * - outdated: the group has gained bins by entries that its log no longer has.
 */
type Phase = 'due' | 'passed' | 'outdated';

export class LogCheck {
  readonly #parts: MembershipParts;
  readonly #own: OwnGroup;
  #phase: Phase = 'passed';
  #hasState = false;
  /** The map gives this group bins that the log has not. That is usual on a node that lags. */
  #isBehind = false;
  #isRunning = false;

  constructor(parts: MembershipParts, own: OwnGroup) {
    this.#parts = parts;
    this.#own = own;
    own.onChange(() => this.#note());
  }

  /** Whether this node may act as a leader. A node that is behind the map would take over bins without their keys. */
  get isClear(): boolean {
    return this.#phase === 'passed' && !this.#isBehind;
  }

  get isOutdated(): boolean {
    return this.#phase === 'outdated';
  }

  /** Why this node's picture of the cluster may be an old one, or ''. */
  get doubt(): string {
    if (this.isOutdated) return `this node serves nothing, because ${this.#loss}. Either ${REMEDY}`;
    return this.#phase === 'due' || this.#parts.replication()?.isRecovered !== true ? CATCHING_UP : '';
  }

  get #loss(): string {
    const state = this.#own.state as GroupState;
    const { length } = unappliedBins(state, this.#own.map as ClusterMap);
    return `its data is an old copy: it lacks ${length} of the bins that group ${state.id} has gained since`;
  }

  #note(): void {
    const { state, map } = this.#own;
    const isLoaded = state !== undefined && !this.#hasState && this.#parts.replication()?.isRecovered === false;
    this.#hasState = state !== undefined;
    this.#isBehind = state !== undefined && unappliedBins(state, map as ClusterMap).length !== 0;
    if (isLoaded) this.#enter('due');
    else if (state === undefined || (this.isOutdated && !this.#isBehind)) this.#enter('passed');
  }

  #enter(phase: Phase): void {
    if (phase === this.#phase) return;
    this.#phase = phase;
    this.#parts.gate.set({ isUnchecked: phase !== 'passed' });
  }

  /** Called periodically, once the log is recovered. */
  review({ role }: ConsensusStatus): void {
    const isDue = this.#phase === 'due' || (this.#phase === 'passed' && this.#isBehind && role === 'leader');
    if (!isDue || this.#isRunning) return;
    this.#isRunning = true;
    // Without a leader the check fails, and is repeated.
    void Promise.allSettled([this.#check()]).then(() => {
      this.#isRunning = false;
    });
  }

  async #check(): Promise<void> {
    const { replication, log } = this.#parts;
    const own = this.#own;
    const committed = (): number => replication()?.status?.commitIndex ?? 0;
    const reported = (await within(SURVEY_MS, this.#phase === 'due' ? own.gossip.survey() : 0)) ?? 0;
    const { map } = own;
    if (this.#isBehind || reported > committed()) await replication()?.confirmed();
    if (own.state === undefined || map === undefined || replication()?.isRecovered !== true) return;
    const isOutdated = unappliedBins(own.state, map).length !== 0;
    this.#enter(isOutdated ? 'outdated' : 'passed');
    if (isOutdated) log.warning(`This node serves nothing, because ${this.#loss}`, { action: REMEDY });
    else if (reported > committed() && replication()?.status?.role === 'leader') {
      log.warning("This node's data is an old copy: its group's later writes are lost", {
        entries: reported - committed(),
        action: "if there is a newer copy of 'dir', stop this node and restore that",
      });
    }
  }

  /** Goes on with the old data. The bins that were gained since are served empty. */
  async accept(): Promise<void> {
    const loss = this.#loss;
    await this.#own.propose({ type: 'learn', map: this.#own.map as ClusterMap });
    this.#parts.log.warning(`This node serves again, although ${loss}`, { action: 'write the lost keys again' });
  }
}
