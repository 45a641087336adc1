/** Collects the work that has built up since the last ready() into one batch for network, disk and state machine. */
import { maybeLeaveJoint, maybePromote, maybeStepDown } from './change.js';
import type { Core } from './core.js';
import type { HardState } from './entry.js';
import { maybeRevoke } from './grant.js';
import type { Message } from './message.js';
import { maybeAnswerReads } from './read.js';
import type { Ready, StorageAppend } from './ready.js';
import { sendAppends, sendHeartbeats } from './replicate.js';

const NOTHING: readonly never[] = [];

export class Collector {
  readonly #core: Core;
  #sequence = 0;
  /** The hard state last handed to the disk. */
  #written: HardState;

  constructor(core: Core, written: HardState) {
    this.#core = core;
    this.#written = written;
  }

  /** Returns undefined if there is no work. */
  collect(): Ready | undefined {
    const core = this.#core;
    core.isDeaf = false;
    lead(core);
    const append = this.#takeAppend();
    const apply = core.log.takeApply(core.options.maxApplyBytes);
    const { messages, reads, chunks } = core;
    if (append === undefined && apply === undefined && messages.length + reads.length + chunks.length === 0) {
      return undefined;
    }
    // Reuse empty arrays: most batches have no reads and no chunks.
    if (messages.length > 0) core.messages = [];
    if (reads.length > 0) core.reads = [];
    if (chunks.length > 0) core.chunks = [];
    return {
      messages,
      append,
      apply,
      chunks: chunks.length > 0 ? chunks : NOTHING,
      reads: reads.length > 0 ? reads : NOTHING,
    };
  }

  #takeAppend(): StorageAppend | undefined {
    const core = this.#core;
    const { log, chunk, term, votedFor } = core;
    const isVoteNew = term !== this.#written.term || votedFor !== this.#written.votedFor;
    const isWrite = isVoteNew || chunk !== undefined || log.unstable.hasUnhanded;
    if (!isWrite && core.durable.length === 0) return undefined;
    if (!isWrite && !log.unstable.isSyncing) {
      // Everything that these messages acknowledge is already durable.
      for (const message of takeDurable(core)) core.messages.push(message);
      return undefined;
    }
    const sequence = ++this.#sequence;
    const { entries, snapshot } = log.unstable.hand(sequence);
    const hardState = this.#takeHardState(isVoteNew || entries.length > 0 || snapshot !== undefined);
    if (core.selfVote === 'due') core.selfVote = sequence;
    if (isVoteNew) core.disk.noteVote(sequence, core.tick);
    core.chunk = undefined;
    const mustSync = isVoteNew || entries.length > 0 || snapshot !== undefined;
    return { sequence, chunk, snapshot, entries, hardState, mustSync, messages: takeDurable(core) };
  }

  /** A change of the commit index alone does not justify a write. */
  #takeHardState(isWorthIt: boolean): HardState | undefined {
    const { term, votedFor, log } = this.#core;
    const commit = log.committed;
    const old = this.#written;
    if (!isWorthIt || (old.term === term && old.votedFor === votedFor && old.commit === commit)) return undefined;
    this.#written = { term, votedFor, commit };
    return this.#written;
  }
}

function takeDurable(core: Core): readonly Message[] {
  if (core.durable.length === 0) return NOTHING;
  const messages = core.durable;
  core.durable = [];
  return messages;
}

/** The leader's once-per-batch work. */
function lead(core: Core): void {
  const { leadership } = core;
  if (leadership === undefined) return;
  maybeLeaveJoint(core, leadership);
  maybePromote(core, leadership);
  maybeRevoke(core, leadership);
  sendAppends(core, leadership);
  sendHeartbeats(core, leadership);
  // A single-node group confirms its own reads.
  maybeAnswerReads(core, leadership);
  maybeStepDown(core, leadership);
}
