/** Tells the node of a script's client that the leader is still running it, so that the request does not time out. */
import type { FromConsensus } from '../../rings/messages/consensus.js';
import type { RunLasts } from '../../rings/messages/leader-run.js';
import type { ControlValue } from '../peers/control.js';
import type { NodeId } from '../raft/entry.js';
import type { RaftNode } from '../raft/node.js';
import type { Transport } from '../transport.js';
import type { OwnWrites } from './own-writes.js';
import type { Sequencer } from './sequencer.js';

/** Kind of the control frames. */
export const RUN_LASTS = 'run-lasts';

export interface LongRunParts {
  readonly id: NodeId;
  readonly raft: RaftNode;
  readonly sequencer: Sequencer;
  readonly own: OwnWrites;
  readonly transport: Transport;
  readonly post: (message: FromConsensus) => void;
  readonly monotonic: () => number;
}

export class LongRuns {
  readonly #parts: LongRunParts;

  constructor(parts: LongRunParts) {
    this.#parts = parts;
  }

  /** Takes the notice of the leader's acceptor. */
  note(lasts: RunLasts): void {
    const { id, sequencer, transport } = this.#parts;
    const node = sequencer.runsFor;
    if (node === id) this.#prolong(lasts);
    else if (node !== undefined) transport.control(node, { kind: RUN_LASTS, ...lasts }, undefined, true);
  }

  takeControl(from: NodeId, { unit, ms, busy }: ControlValue): void {
    const isValid = typeof unit === 'number' && typeof ms === 'number' && typeof busy === 'string';
    if (isValid && from === this.#parts.raft.leader) this.#prolong({ type: 'run-lasts', unit, ms, busy });
  }

  #prolong(lasts: RunLasts): void {
    const { own, post, monotonic } = this.#parts;
    own.prolong(monotonic(), lasts.ms);
    post(lasts);
  }
}
